/**
 * Keeps a site's identity settings from unrelated listeners. Those may trust an upstream's identity header, or clients
 * of another trust domain. A listener is related if it publishes the site or leads to one of its servers. Pure.
 */
import type { Steps } from '../../base/slices/steps.ts'
import type { EffectiveDocument, Listener, Route } from '../schema/document.ts'
import type { SitePolicy } from '../schema/site.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'
import { perPart } from '../values/per-part.ts'
import { same } from '../values/same.ts'
import { isHttp, listenersOf, namesOn, reachedRoutes, routesWithDefault } from './reach.ts'
import { namesOf } from './route-hosts.ts'
import { RouteServers } from './route-servers.ts'
import { servesSite } from './serving-listeners.ts'
import { holdsOn, siteIndexOf } from './site-index.ts'
import { needsOf, type SiteNeeds } from './site-needs.ts'

const itemsPerStep = 64

/** Equal for sites with the same identity settings and listeners. Empty: the site has no such settings. */
const groupKeyOf = perPart((site: SitePolicy): string => {
  const { providers, spiffeHeaders, spiffeIds } = needsOf(site)
  const lists = [providers, spiffeHeaders, spiffeIds]
  return lists.some((list) => list.length > 0) ? JSON.stringify([lists, site.listeners]) : ''
})

/** @returns a function that leaves out of a listener's needs what only unrelated sites need */
export function* identityNarrowing(
  document: EffectiveDocument,
): Steps<(listener: Listener, needs: SiteNeeds) => SiteNeeds> {
  const groups = Map.groupBy(document.sites ?? [], groupKeyOf)
  groups.delete('')
  const listeners = groups.size === 0 ? [] : document.listeners.filter(isHttp)
  if (listeners.length < 2) return (_listener, needs) => needs
  const relatedTo = yield* relatedListeners(document, listeners, groups)
  return (listener, needs) => {
    const own = [...groups]
      .filter(([, [site]]) => holdsOn(site!, listener.name))
      .map(([key, sites]) => ({ ...needsOf(sites[0]!), sites, isRelated: relatedTo.get(key)!.has(listener) }))
    const related = own.filter(({ isRelated }) => isRelated)
    const spiffeIds = (listener.tls?.clientAuth.mode === 'none' ? own : related)
      .filter((one) => one.spiffeIds.length > 0 && one.sites.some((site) => servesSite(listener, site)))
      .flatMap((one) => one.spiffeIds)
    return {
      ...needs,
      trustedProviders: needs.providers.filter((name) => related.some((one) => one.providers.includes(name))),
      spiffeHeaders: needs.spiffeHeaders.filter((name) => related.some((one) => one.spiffeHeaders.includes(name))),
      spiffeIds: needs.spiffeIds.filter((id) => spiffeIds.some((one) => same(one, id))),
    }
  }
}

/** By the key of a group. A site that names its listeners is related to them all. */
function* relatedListeners(
  document: EffectiveDocument,
  listeners: readonly Listener[],
  groups: ReadonlyMap<string, readonly SitePolicy[]>,
): Steps<Map<string, Set<Listener>>> {
  const servers = new RouteServers(document)
  const index = siteIndexOf(document.sites)
  const related = new Map([...groups].map(([key, [site]]) => [key, new Set(site!.listeners && listeners)]))
  const reached: { readonly homes: Set<Listener>; readonly listener: Listener; readonly name: string }[] = []
  const publish = (listener: Listener, name: string): void => {
    for (const site of index.covering(name)) {
      const homes = related.get(groupKeyOf(site))?.add(listener)
      if (homes !== undefined) reached.push({ homes, listener, name })
    }
  }
  let count = 0
  const listing = new Map<string, Listener[]>()
  for (const listener of listeners)
    for (const name of [...namesOn(listener), ...listener.routes.flatMap((route) => servers.mappedHosts(route))]) {
      listing.set(name, [...(listing.get(name) ?? []), listener])
      publish(listener, name)
      if (count++ % itemsPerStep === 0) yield
    }
  const isPattern = (route: Route): boolean => route.match?.hostRegex !== undefined || servers.hidesHosts(route)
  const withPatterns = listeners.filter(({ routes }) => routes.some(isPattern))
  for (const name of [...groups.values()].flat().flatMap(namesOf)) {
    const others = [
      ...routeHostsCovering(name).flatMap((pattern) => (pattern === name ? [] : (listing.get(pattern) ?? []))),
      ...withPatterns.filter((listener) => reachedRoutes(listener, name).some(isPattern)),
      ...listenersOf(document, name),
    ]
    for (const listener of others) if (!listing.get(name)?.includes(listener)) publish(listener, name)
    if (count++ % itemsPerStep === 0) yield
  }
  const byServer = new Map<string, Set<Set<Listener>>>()
  for (const { homes, listener, name } of reached.filter((one) => one.homes.size < listeners.length)) {
    for (const server of reachedRoutes(listener, name).flatMap((route) => servers.of(route, name)))
      byServer.set(server, (byServer.get(server) ?? new Set()).add(homes))
    if (count++ % itemsPerStep === 0) yield
  }
  for (const [key, sites] of groups)
    for (const server of sites.flatMap(({ formerPools = [] }) => formerPools).flatMap((pool) => servers.ofPool(pool)))
      byServer.set(server, (byServer.get(server) ?? new Set()).add(related.get(key)!))
  for (const listener of listeners) {
    if ([...related.values()].every((homes) => homes.has(listener))) continue
    for (const route of routesWithDefault(listener)) {
      for (const server of servers.ofAllHosts(route))
        for (const homes of byServer.get(server) ?? []) homes.add(listener)
      if (count++ % itemsPerStep === 0) yield
    }
  }
  return related
}
