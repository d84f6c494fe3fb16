/** The routes, hosts and pools that are in maintenance, by listeners, routes or `sites`. Pure. */
import type { ExpandedDocument, Listener, Route } from '../schema/document.ts'
import { isServing, type MaintenanceScope, noMaintenance } from '../schema/maintenance.ts'
import { closingSites, isSiteInMaintenance } from '../sites/maintenance-scope.ts'
import { isHttp, listenersOf, reachedRoutes, routesWithDefault } from '../sites/reach.ts'
import { namesOf, poolsOf } from '../sites/route-hosts.ts'
import { overlaps, isBelow, prefixOf } from '../sites/route-paths.ts'
import { isEnabled } from '../values/guards.ts'
import { entriesWith } from '../values/per-part.ts'
import { resolveFilter } from './resolve.ts'

/** Whether the `maintenance` filter is on for a route, or without one for the listener's default pool. */
export const isInMaintenance = (listener: Listener, route?: Route): boolean =>
  route?.passthrough !== true && resolveFilter('maintenance', listener, route, []).length > 0

export function maintenanceScopeOf(document: ExpandedDocument): MaintenanceScope {
  const { listeners, maps = [], sites = [] } = document
  const entries = sites.filter(({ maintenance }) => isEnabled(maintenance))
  const hasOwn = (one: Listener): boolean =>
    isInMaintenance(one) || entriesWith(one.routes, 'maintenance').some(([, route]) => isInMaintenance(one, route))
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
