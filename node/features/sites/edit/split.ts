/** Changes routes for one site alone, by copying those that other hosts use too. Pure. */
import type { Listener, Route } from '../../../config/schema/document.ts'
import { aliasesOf, type HttpListener, namesOn, routesWithDefault } from '../../../config/sites/reach.ts'
import { copyName, isCatchAll, listsOnly, withoutNames } from '../../../config/sites/route-hosts.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'
import { same } from '../../../config/values/same.ts'
import { without } from '../../../config/values/fields.ts'
import { siteMessages } from '../messages/en.ts'
import { type PlacedRoute, routesFor, type SiteDraft } from './draft.ts'

const maxRouteHosts = 256

export const notFound = { status: 404, contentType: 'text/plain; charset=utf-8', body: '' }

/** Makes copies of a route for some hosts, under names that the listener does not have. */
export function copierFor({ routes }: Listener): (route: Route, hosts: readonly string[]) => Route[] {
  const taken = new Set(routes.map(({ name }) => name))
  return (route, all) =>
    Array.from({ length: Math.ceil(all.length / maxRouteHosts) }, (_, part) => {
      const hosts = all.slice(part * maxRouteHosts, (part + 1) * maxRouteHosts)
      let name = copyName(hosts, route)
      for (let number = 2; taken.has(name); number++) name = `${copyName(hosts, route)}-${number}`
      taken.add(name)
      return { ...route, name, hosts, ...(route.match && { match: without(route.match, 'hostRegex') }) }
    })
}

/** The other sites below a wildcard of `hosts`, by the routes that they reach. */
export function nestedSites(listener: HttpListener, hosts: readonly string[]): Map<Route, readonly string[]> {
  const wildcards = hosts.filter((host) => host.startsWith('*.'))
  if (wildcards.length === 0) return new Map()
  const nested = namesOn(listener).filter(
    (name) => !hosts.includes(name) && wildcards.some((one) => routeHostCovers(one, name)),
  )
  return new Map(routesFor(listener, nested).map((one) => [one.route, one.hosts]))
}

/** The nested sites that reach a route, with all their names, so that `routedAround` keeps aliases together. */
export function nestedAt(listener: HttpListener, hosts: readonly string[], route: Route): string[] {
  const document = { listeners: [listener] }
  const names = nestedSites(listener, hosts)
    .get(route)
    ?.flatMap((host) => aliasesOf(document, host))
  return [...new Set(names).difference(new Set(hosts))]
}

/** Replaces each route for the site. A copy goes directly before its original, so that it takes the same requests. */
function replaceRoutes(draft: SiteDraft, placed: readonly (PlacedRoute & { readonly next: Route })[]): void {
  for (const [listener, own] of Map.groupBy(placed, (one) => one.listener)) {
    const chosen = new Map(own.map((one) => [one.route, one]))
    const nested = nestedSites(listener, draft.hosts)
    const copy = copierFor(listener)
    const routes = routesWithDefault(listener).flatMap((route, position) => {
      const isDefault = position === listener.routes.length
      const { next, hosts = [] } = chosen.get(route) ?? {}
      if (next === undefined) return isDefault ? [] : route
      const unchanged = copy(route, nested.get(route) ?? [])
      if (listsOnly(route, draft.hosts)) return [...unchanged, next]
      if (hosts.length > 0)
        draft.out.steps.push(siteMessages.splitsRoute({ route: route.name, listener: listener.name }))
      return [...unchanged, ...copy(next, hosts), ...(isDefault ? [] : withoutNames(route, hosts))]
    })
    draft.setListener(listener.name, { routes })
  }
}

export function changeRoutes(
  draft: SiteDraft,
  placed: readonly PlacedRoute[],
  change: (route: Route, listener: Listener) => Route,
): void {
  const changed = placed.map((one) => ({ ...one, next: change(one.route, one.listener) }))
  replaceRoutes(
    draft,
    changed.filter(({ route, next }) => !same(route, next)),
  )
}

/** Gives the site its own copy of each shared route that takes all its remaining requests. */
export function ownCatchAlls(draft: SiteDraft): void {
  const shared = draft.routes.filter(
    ({ route }) => isCatchAll(route) && !listsOnly(route, draft.hosts) && route.redirect === undefined,
  )
  replaceRoutes(
    draft,
    shared.map((one) => ({ ...one, next: one.route })),
  )
}

/** Without its last own route, a site would disappear, or become an alias of one that shares the others. */
export function keepNames(draft: SiteDraft): void {
  if (same(draft.document, draft.original.document)) return
  const isWhole = (document: Parameters<typeof aliasesOf>[0], hosts: readonly string[]): boolean =>
    same(aliasesOf(document, hosts[0]!).toSorted(), hosts.toSorted())
  const { document, hosts, original } = draft
  // The site must also outlast its entry in `sites`.
  const byRoutes = isWhole({ listeners: original.document.listeners }, original.hosts)
  if (!isWhole(byRoutes ? { listeners: document.listeners } : document, hosts)) ownCatchAlls(draft)
}

/**
 * Puts the routes that `hosts` reach from position `at` on before that position, so that they no longer get that far.
 * @param isSkipped the routes that they should no longer take
 * @returns the routes before and from that position
 */
export function routedAround(
  listener: HttpListener,
  at: number,
  hosts: readonly string[],
  isSkipped: (route: Route) => boolean = () => false,
): [Route[], Route[]] {
  const [front, rest] = [listener.routes.slice(0, at), listener.routes.slice(at)]
  if (hosts.length === 0) return [front, rest]
  const copy = copierFor(listener)
  const last = listener.pool === undefined ? [{ name: 'not-found', hosts: [], paths: [], respond: notFound }] : []
  const reached = routesFor({ ...listener, routes: [...rest.filter((route) => !isSkipped(route)), ...last] }, hosts)
  const moved = new Map(reached.map((one) => [one.route, one.hosts]))
  return [
    [...front, ...reached.flatMap((one) => (listsOnly(one.route, one.hosts) ? one.route : copy(one.route, one.hosts)))],
    rest.flatMap((route) => withoutNames(route, moved.get(route) ?? [])),
  ]
}
