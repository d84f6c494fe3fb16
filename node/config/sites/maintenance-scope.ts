/** The hosts and pools that are in maintenance, by listeners, routes or `sites`. Pure. */
import type { ExpandedDocument, Listener, Route, Sections } from '../schema/document.ts'
import { isInMaintenance, isServing, type MaintenanceScope, noMaintenance } from '../schema/maintenance.ts'
import { isEnabled } from '../values/guards.ts'
import { isHttp, listenersOf, reachedRoutes, routesWithDefault, siteNames } from './reach.ts'
import { namesOf, poolsOf } from './route-hosts.ts'
import { overlaps, isBelow, prefixOf } from './route-paths.ts'
import { siteIndexOf } from './site-index.ts'
import { routeHostCovers } from '../values/host-patterns.ts'
import type { SitePolicy } from '../schema/site.ts'

type Routing = Sections<ExpandedDocument, 'listeners' | 'sites'>

const openHosts = new WeakMap<Routing['listeners'], WeakMap<SitePolicy, string[]>>()

/**
 * The other sites below a wildcard that has routes of its own. Its maintenance concerns its own servers, and leaves them
 * open. A wildcard without routes is a policy for all its names.
 */
export function openHostsOf(document: Routing, site: SitePolicy): string[] {
  const wildcards = site.hosts.filter((host) => host.startsWith('*.'))
  if (wildcards.length === 0) return []
  return openHosts
    .getOrInsertComputed(document.listeners, () => new WeakMap())
    .getOrInsertComputed(site, () => {
      const names = siteNames(document)
      const served = wildcards.filter((host) => names.includes(host))
      return names.filter((name) => !site.hosts.includes(name) && served.some((host) => routeHostCovers(host, name)))
    })
}

/** The entries of `sites` that have a host in maintenance on a listener. */
const closingSites = (document: Routing, host: string, listener: string): SitePolicy[] =>
  siteIndexOf(document.sites)
    .covering(host, listener)
    .filter((site) => isEnabled(site.maintenance) && !openHostsOf(document, site).includes(host))

export const isSiteInMaintenance = (document: Routing, host: string, listener: string): boolean =>
  closingSites(document, host, listener).length > 0

export function maintenanceScopeOf(document: ExpandedDocument): MaintenanceScope {
  const { listeners, maps = [], sites = [] } = document
  const entries = sites.filter(({ maintenance }) => isEnabled(maintenance))
  const hasOwn = (one: Listener): boolean =>
    isInMaintenance(one) || one.routes.some((route) => isInMaintenance(one, route))
  if (entries.length === 0 && !listeners.some(hasOwn)) return noMaintenance
  const closed = { sites: new Set<string>(), pools: new Set<string>(), maps: new Set<string>() }
  const open = { sites: new Set<string>(), pools: new Set<string>(), maps: new Set<string>() }
  for (const listener of listeners.filter(isEnabled)) {
    for (const route of routesWithDefault(listener).filter((one) => isEnabled(one) && isServing(one))) {
      const isClosed = isInMaintenance(listener, route)
      const hasPolicy = entries.length > 0 && isHttp(listener) && route.passthrough !== true
      for (const host of namesOf(route))
        (isClosed || (hasPolicy && isSiteInMaintenance(document, host, listener.name)) ? closed : open).sites.add(host)
      const side = isClosed || (hasPolicy && isClosedBySites(document, listener, route)) ? closed : open
      for (const pool of poolsOf(route)) side.pools.add(pool)
      if (route.poolMap !== undefined) side.maps.add(route.poolMap)
    }
  }
  for (const host of entries.flatMap(namesOf)) {
    const isClosedOn = (listener: Listener): boolean =>
      isEnabled(listener) &&
      isSiteInMaintenance(document, host, listener.name) &&
      reachedRoutes(listener, host).some(isServing)
    if (listenersOf(document, host).some(isClosedOn)) closed.sites.add(host)
  }
  for (const side of [closed, open]) {
    for (const map of maps.filter(({ name }) => side.maps.has(name))) {
      if (map.default !== undefined) side.pools.add(map.default)
      for (const { value } of map.entries) side.pools.add(value)
    }
  }
  const only = (kind: 'sites' | 'pools') => new Set([...closed[kind]].filter((name) => !open[kind].has(name)))
  return { sites: only('sites'), pools: only('pools') }
}

/** A route for every host, or one that serves an excepted path, can still have visitors. */
function isClosedBySites(document: ExpandedDocument, { name }: Listener, route: Route): boolean {
  const serves = (path: string): boolean => overlaps(route, path) || route.paths.some((one) => isBelow(one, path))
  const isClosed = (host: string): boolean =>
    closingSites(document, host, name).some(
      ({ paths = [] }) => !paths.some(({ path, except }) => except?.includes('maintenance') && serves(prefixOf(path))),
    )
  return route.hosts.length > 0 && route.match?.hostRegex === undefined && namesOf(route).every(isClosed)
}
