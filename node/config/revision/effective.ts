/**
 * The effective document: the part of a document that acts on traffic. Its sites are expanded, it has no disabled
 * listeners or routes and no descriptions, and its members have the states of their `servers`. Pure.
 */
import type { EffectiveDocument, ExpandedDocument } from '../schema/document.ts'
import { activeParts } from '../schema/effective.ts'
import type { SitePolicy } from '../schema/site.ts'
import { openHostsOf } from '../sites/maintenance-scope.ts'
import { hasPolicy } from '../sites/policy.ts'
import { isEnabled } from '../values/guards.ts'
import { same } from '../values/same.ts'

/** The document itself if there is nothing to add or leave out. */
export function effectiveDocument(expanded: ExpandedDocument): EffectiveDocument {
  const active = activeParts(expanded)
  const sites = active.sites?.filter(hasPolicy).map((site) => withOpenHosts(expanded, site))
  return (sites === undefined || isSameList(sites, active.sites!) ? active : { ...active, sites }) as EffectiveDocument
}

const isSameList = (a: readonly object[], b: readonly object[]): boolean =>
  a.length === b.length && a.every((item, at) => item === b[at])

function withOpenHosts(document: ExpandedDocument, site: SitePolicy): SitePolicy {
  const openHosts = isEnabled(site.maintenance) ? openHostsOf(document, site) : []
  return same(openHosts, site.openHosts ?? []) ? site : { ...site, openHosts }
}
