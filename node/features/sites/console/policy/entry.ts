/** Which entry of `sites` a site's page edits, and how an edit is stored. Pure. */
import type { AnyDocument, ConfigurationDocument, ExpandedDocument } from '../../../../api/contract/types.ts'
import { siteNames } from '../../../../config/sites/reach.ts'
import { routeHostCovers } from '../../../../config/values/host-patterns.ts'
import { sameValue } from '../../../../../webui/src/draft/model/difference.ts'
import { freeName, withOptional } from '../../../../../webui/src/draft/model/operations.ts'
import { holdsOn, type SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import type { SiteRoute } from '../page/model.ts'

export const covers = ({ hosts }: SitePolicy, host: string): boolean =>
  hosts.some((pattern) => routeHostCovers(pattern.toLowerCase(), host))

const specificity = ({ hosts }: SitePolicy, host: string): number =>
  Math.max(...hosts.filter((one) => routeHostCovers(one.toLowerCase(), host)).map((one) => one.replace('*', '').length))

/** The entries that apply to the host on a listener of `routes` (without routes: on any), the least specific first. */
export const policiesOf = ({ sites = [] }: AnyDocument, host: string, routes: readonly SiteRoute[]): SitePolicy[] =>
  sites
    .filter(
      (site) =>
        covers(site, host) && (routes.length === 0 || routes.some(({ listener }) => holdsOn(site, listener.name))),
    )
    .sort((a, b) => specificity(a, host) - specificity(b, host))

/**
 * The entry that lists the page's host, or a new one for the names that no entry lists.
 * @param hosts the names of the site in lower case, the page's first
 * @param preferred names of entries that take precedence
 */
export function entryOf(
  { sites = [] }: ConfigurationDocument,
  hosts: readonly string[],
  preferred: readonly (string | null | undefined)[] = [],
): SitePolicy {
  const listing = (host: string) => sites.find((site) => site.hosts.some((one) => one.toLowerCase() === host))
  const words = hosts[0]!
    .replace('*', 'any')
    .slice(0, 56)
    .match(/[a-z0-9]+/g) ?? ['site']
  const [chosen] = preferred.flatMap((name) => sites.find((site) => site.name === name) ?? [])
  return (
    chosen ??
    listing(hosts[0]!) ?? { name: freeName(words.join('-'), sites), hosts: hosts.filter((host) => !listing(host)) }
  )
}

export function withoutEntry(document: ConfigurationDocument, name: string): ConfigurationDocument {
  const sites = document.sites?.filter((site) => site.name !== name) ?? []
  return withOptional(document, 'sites', sites.length === 0 ? undefined : sites)
}

/** Adds or replaces an entry. One that has nothing but the site's `hosts` is removed. */
export function withEntry(
  document: ConfigurationDocument,
  entry: SitePolicy,
  hosts: readonly string[],
): ConfigurationDocument {
  if (sameValue(entry, { name: entry.name, hosts: entry.hosts }) && entry.hosts.every((host) => hosts.includes(host)))
    return withoutEntry(document, entry.name)
  const sites = document.sites ?? []
  const at = sites.findIndex(({ name }) => name === entry.name)
  return { ...document, sites: at < 0 ? [...sites, entry] : sites.with(at, entry) }
}

/** The entries that the list of sites does not lead to, because no route lists one of their hosts. */
export function unroutedPolicies(document: ExpandedDocument): SitePolicy[] {
  const routed = new Set(siteNames(document))
  return document.sites?.filter(({ hosts }) => !hosts.some((host) => routed.has(host.toLowerCase()))) ?? []
}
