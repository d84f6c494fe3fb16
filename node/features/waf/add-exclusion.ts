/** Puts a new exclusion where it holds for the requests that it was made for, and for no others. */
import { coded, type Message } from '../../../messages/message.ts'
import type {
  AnyDocument,
  ConfigurationDocument,
  ExpandedDocument,
  Listener,
  Problem,
} from '../../config/schema/document.ts'
import type { SiteEntry, SitePolicy } from '../../config/schema/site.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { without } from '../../config/values/fields.ts'
import { type Expansion } from '../../config/expansion/expand.ts'
import { originOf } from '../../config/expansion/origins.ts'
import type { WafExclusionRequest } from './api-schemas.ts'
import { mayServe } from './exclusion-host.ts'
import { wafMessages } from './messages/en.ts'
import type { WafExclusion } from './schema.ts'
import { added, storedEdit, withSiteExclusions } from './site-entry.ts'
import {
  hasWafException,
  inheritsExclusions,
  isInspected,
  wafPartsAt,
  wafsOfSite,
  withSiteWafs,
} from './site-settings.ts'
import type { Revision } from '../../config/revision/revision.ts'

type Route = Listener['routes'][number]

/** @returns an equal document if the exclusion exists */
export function withExclusion({ expansion }: Revision, wanted: WafExclusionRequest): ConfigurationDocument | Problem {
  const entry = entryFor(expansion, wanted)
  return entry === undefined
    ? storedEdit(expansion, inExpanded(expansion.document, wanted))
    : inEntry(expansion, entry, wanted)
}

/** The site with a target that the exclusion is meant for, if it is not meant for just one of its routes. */
function entryFor(expansion: Expansion, { listener: name, site, route, exclusion }: WafExclusionRequest) {
  const { document, sites } = expansion
  const firstOf = (found: readonly SitePolicy[]) => found.flatMap((one) => sites.get(one.name)?.site.entry ?? [])[0]
  const index = siteIndexOf(document.sites)
  if (site !== undefined) {
    const named = index.byName.get(site)
    return (name ?? route) === undefined
      ? firstOf(named ? [named] : (index.byHost.get(site.toLowerCase()) ?? []))
      : undefined
  }
  const routes = document.listeners.find((one) => one.name === name)?.routes ?? []
  const ownerOf = (one: Route | undefined): string | undefined => originOf(expansion, one)?.site
  if (route === undefined) {
    const entry = firstOf(index.byHost.get(exclusion.host?.toLowerCase() ?? '') ?? [])
    return entry && routes.some((one) => ownerOf(one) === entry.name) ? entry : undefined
  }
  const entry = sites.get(ownerOf(routes.find((one) => one.name === route)) ?? '')?.site.entry
  if (entry === undefined || (exclusion.path ?? exclusion.pathPattern) !== undefined) return entry
  const others = routes.filter((one) => one.name !== route && one.redirect === undefined)
  return others.some((one) => ownerOf(one) === entry.name) ? undefined : entry
}

/** The names of an entry share its servers. Without `host`, the exclusion covers them all and follows a rename. */
function inEntry(
  expansion: Expansion,
  entry: SiteEntry,
  { site = entry.name, exclusion: wanted }: WafExclusionRequest,
): ConfigurationDocument | Problem {
  const { name, hosts, waf, defaultOn } = entry
  if (defaultOn === undefined && !mayServe(hosts, wanted))
    return fieldProblem('/exclusion/host', wafMessages.hostNotInSite({ host: wanted.host!, name }))
  const isOwnName = hosts.includes(wanted.host?.toLowerCase() ?? '')
  const exclusion =
    site !== name ? { host: site.toLowerCase(), ...wanted } : isOwnName ? without(wanted, 'host') : wanted
  const outer = expansion.document.listeners.flatMap((listener) =>
    listener.routes
      .filter((route) => route.redirect === undefined && originOf(expansion, route)?.site === name)
      .filter((route) => isInspected(listener, route)),
  )
  if (outer.length === 0 && !hasWaf(entry)) return fieldProblem('/site', wafMessages.notEnabled({ name }))
  const isCovered = (route: Route): boolean =>
    isEnabled(waf) && !hasWafException(entry) && inheritsExclusions(entry, route)
  const next = inSites(expansion.stored, [entry], exclusion)
  return outer.every(isCovered) ? next : withSiteExclusions(next, name, [exclusion])
}

function inExpanded(document: ExpandedDocument, wanted: WafExclusionRequest): ExpandedDocument | Problem {
  const { listener: name, site, route, exclusion } = wanted
  if (site !== undefined && (name ?? route) === undefined) return forSite(document, site, exclusion)
  if (site !== undefined || name === undefined) return fieldProblem('/listener', wafMessages.listenerOrSite())
  const listener = document.listeners.find((one) => one.name === name)
  if (listener === undefined) return fieldProblem('/listener', wafMessages.noListener({ name }))
  const changed =
    route === undefined
      ? forListener(listener, exclusion)
      : route === ''
        ? forDefaultPool(document, listener, exclusion)
        : forRoute(document, listener, route, exclusion)
  // An exclusion for one of a site's hosts belongs there too, if the site does not inherit it.
  const host = route === undefined ? exclusion.host?.toLowerCase() : undefined
  const sites =
    host === undefined
      ? []
      : siteIndexOf(document.sites)
          .covering(host, name)
          .filter((one) => hasWaf(one) && !inheritsAll(listener, one))
  const next = inSites(document, sites, exclusion)
  if ('field' in changed) return sites.length === 0 ? changed : next
  return { ...next, listeners: document.listeners.map((one) => (one === listener ? changed : one)) }
}

const inheritsAll = (listener: Listener, site: SitePolicy): boolean =>
  isEnabled(listener.waf) && [site, ...(site.paths ?? [])].every((part) => inheritsExclusions(listener, part))

const hasWaf = (site: SitePolicy): boolean => wafsOfSite(site).length > 0

function forSite(document: ExpandedDocument, name: string, exclusion: WafExclusion): ExpandedDocument | Problem {
  const index = siteIndexOf(document.sites)
  const [named, host] = [index.byName.get(name), name.toLowerCase()]
  const sites = named === undefined ? index.covering(host) : [named]
  if (sites.length === 0) return fieldProblem('/site', wafMessages.noPolicy({ name }))
  if (!sites.some(hasWaf)) return fieldProblem('/site', wafMessages.notEnabled({ name }))
  if (!mayServe(named?.hosts ?? [host], exclusion))
    return fieldProblem('/exclusion/host', wafMessages.hostNotInSite({ host: exclusion.host!, name }))
  return inSites(document, sites, named === undefined ? { host, ...exclusion } : exclusion)
}

function inSites<Form extends AnyDocument>(document: Form, sites: readonly SitePolicy[], wanted: WafExclusion): Form {
  if (sites.length === 0) return document
  const changed = (site: SitePolicy): SitePolicy =>
    withSiteWafs(site, (waf, inherits) =>
      inherits ? waf : { ...waf, exclusions: added(waf.exclusions, scopedTo(site, wanted)) },
    )
  return { ...document, sites: document.sites!.map((site) => (sites.includes(site) ? changed(site) : site)) }
}

/** The only host of a route or site limits nothing. Without it, the exclusion follows a change of that name. */
function scopedTo({ hosts }: Route | SitePolicy, wanted: WafExclusion): WafExclusion {
  const { host: _host, ...forAllHosts } = wanted
  return hosts.length === 1 && !hosts[0]!.startsWith('*') ? forAllHosts : wanted
}

const fieldProblem = (field: string, message: Message): Problem => ({ field, ...coded('message', message) })

const notEnabled = (field: string, { name }: Listener | Route): Problem =>
  fieldProblem(field, wafMessages.notEnabled({ name }))

function inOwnWaf<Owner extends Listener | Route>(owner: Owner, exclusion: WafExclusion): Owner {
  return { ...owner, waf: { ...owner.waf, exclusions: added(owner.waf!.exclusions, exclusion) } }
}

/** An exclusion for a host is for all routes of that site, so also for those that do not inherit it. */
function forListener(listener: Listener, exclusion: WafExclusion): Listener | Problem {
  const host = exclusion.host?.toLowerCase()
  const isOfSite = (route: Route): boolean =>
    isEnabled(route.waf) &&
    route.hosts.some((one) => one.toLowerCase() === host) &&
    !(isEnabled(listener.waf) && inheritsExclusions(listener, route))
  if (!isEnabled(listener.waf) && !listener.routes.some(isOfSite)) return notEnabled('/listener', listener)
  const routes = listener.routes.map((route) => (isOfSite(route) ? inOwnWaf(route, exclusion) : route))
  return { ...(isEnabled(listener.waf) ? inOwnWaf(listener, exclusion) : listener), routes }
}

function forDefaultPool(document: ExpandedDocument, listener: Listener, exclusion: WafExclusion): Listener | Problem {
  if (!isEnabled(listener.waf) && wafPartsAt(document, listener).length === 0) return notEnabled('/listener', listener)
  return { ...listener, defaultPoolWafExclusions: added(listener.defaultPoolWafExclusions, exclusion) }
}

/** A route without its own `waf` gets no copy of the listener's, which would miss later changes. */
function forRoute(
  document: ExpandedDocument,
  listener: Listener,
  name: string,
  wanted: WafExclusion,
): Listener | Problem {
  const route = listener.routes.find((one) => one.name === name)
  if (route === undefined) return fieldProblem('/route', wafMessages.noRoute({ name }))
  if (!isInspected(listener, route) && wafPartsAt(document, listener, route).length === 0)
    return route.waf === undefined ? notEnabled('/listener', listener) : notEnabled('/route', route)
  if (!mayServe(route.hosts, wanted))
    return fieldProblem('/exclusion/host', wafMessages.hostNotServed({ host: wanted.host! }))
  const exclusion = scopedTo(route, wanted)
  const changed = isEnabled(route.waf)
    ? inOwnWaf(route, exclusion)
    : { ...route, wafExclusions: added(route.wafExclusions, exclusion) }
  return { ...listener, routes: listener.routes.map((one) => (one === route ? changed : one)) }
}
