/** The routes that the requests for a host can reach, including wildcard and hostless ones and the default pool. Pure. */
import { matchesHost } from '../overlap/overlap.ts'
import type { ExpandedDocument, Listener, Route, Sections } from '../schema/document.ts'
import { isServing } from '../schema/maintenance.ts'
import type { SitePolicy } from '../schema/site.ts'
import { isWildcard } from '../values/address.ts'
import { isEnabled } from '../values/guards.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'
import { contentOf, isCatchAll, isUnconditional, nameLike, namesOf, poolsOf } from './route-hosts.ts'
import { holdsOn, siteIndexOf } from './site-index.ts'
import { placeNamesOf } from '../values/listener-address.ts'
import { regexOf } from '../values/regex.ts'

export type HttpListener = Listener & { readonly protocol: 'http' | 'https' }
type Listeners = Sections<ExpandedDocument, 'listeners' | 'sites'>

export const isHttp = (listener: Listener): listener is HttpListener =>
  listener.protocol === 'http' || listener.protocol === 'https'

/** Unlike `perPart`, this also caches the parts of a draft, which are replaced but never modified. */
function cached<Part extends object, Result>(compute: (part: Part) => Result): (part: Part) => Result {
  const results = new WeakMap<Part, Result>()
  return (part) => results.get(part) ?? results.set(part, compute(part)).get(part)!
}

function append<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [item])
  else if (list.at(-1) !== item) list.push(item)
}

const routeIndexOf = cached(({ routes: written, pool }: Listener) => {
  const routes: readonly Route[] =
    pool === undefined ? written : [...written, { name: 'default', hosts: [], paths: [], pool }]
  const byName = new Map<string, number[]>()
  const unnamed: number[] = []
  for (const [position, route] of routes.entries()) {
    for (const name of route.hosts) append(byName, name.toLowerCase(), position)
    if (route.hosts.length === 0 || route.match?.hostRegex !== undefined) unnamed.push(position)
  }
  return { routes, byName, unnamed }
})

/** A listener's routes, and a last one that stands for its default pool. */
export const routesWithDefault = (listener: Listener): readonly Route[] => routeIndexOf(listener).routes

export const namesOn = (listener: Listener): string[] => [...routeIndexOf(listener).byName.keys()]

const excludedHostsOf = cached(({ match }: Route) =>
  (match?.headers ?? []).flatMap(({ name, regex, not }) =>
    not && regex !== undefined && name.toLowerCase() === 'host' ? regexOf(regex) : [],
  ),
)

/** Whether a condition on the Host header keeps a name from a route. */
const excludesHost = (route: Route, host: string): boolean =>
  excludedHostsOf(route).some((regex) => regex.test(new TextEncoder().encode(host), 0, host.length))

/** The routes in `routesWithDefault` that match a host, in order. */
export function coveringRoutes(listener: Listener, host: string): Route[] {
  const { routes, byName, unnamed } = routeIndexOf(listener)
  const positions = new Set([
    ...routeHostsCovering(host).flatMap((name) => byName.get(name) ?? []),
    ...unnamed.filter((at) => matchesHost(routes[at]!, host) && !excludesHost(routes[at]!, host)),
  ])
  return [...positions].sort((a, b) => a - b).map((position) => routes[position]!)
}

/** The enabled routes for a host, up to the first that takes all its requests. */
export function reachedRoutes(listener: Listener, host: string): Route[] {
  if (listener.redirectToHttps !== undefined && listener.clientAddress === undefined) return []
  const routes = coveringRoutes(listener, host).filter(isEnabled)
  return routes.slice(0, routes.findIndex(isCatchAll) + 1 || routes.length)
}

const listenerIndexOf = cached((listeners: Listeners['listeners']) => {
  const all = listeners.filter(isHttp)
  const byName = new Map<string, HttpListener[]>()
  for (const listener of all) for (const name of namesOn(listener)) append(byName, name, listener)
  const unmanaged = all.filter(({ managedBy }) => managedBy === undefined)
  const byPlace = new Map<string, HttpListener[]>()
  for (const listener of unmanaged) for (const place of placeKeysOf(listener)) append(byPlace, place, listener)
  return { byName, unmanaged, byPlace, aliases: new Map<string, string[]>() }
})

const everywhere = '*'
const placeKeysOf = (one: Listener): string[] => placeNamesOf(one).map((name) => (isWildcard(name) ? everywhere : name))

/** The names that HTTP routes list. */
export const siteNames = ({ listeners }: Listeners): string[] => [...listenerIndexOf(listeners).byName.keys()]

/** The entry of `sites` that stands for a host: of those for different listeners, the one with the fewest names. */
export function entryOf({ sites }: Listeners, host: string): SitePolicy | undefined {
  return siteIndexOf(sites)
    .byHost.get(host)
    ?.toSorted((a, b) => a.hosts.length - b.hosts.length)[0]
}

/** The listeners of a site. A host that only `sites` lists is wherever its requests are served. */
export function listenersOf(document: Listeners, host: string): HttpListener[] {
  const routed = listenersByRoutes(document, host)
  const entry = routed.length === 0 ? entryOf(document, host) : undefined
  if (entry === undefined) return routed
  const near = new Set(
    [...routeHostsCovering(host), ...namesOf(entry)].flatMap((name) => listenersByRoutes(document, name)),
  )
  return (near.size > 0 ? [...near] : listenerIndexOf(document.listeners).unmanaged).filter(
    (listener) => holdsOn(entry, listener.name) && reachedRoutes(listener, host).some(isServing),
  )
}

/**
 * The listeners that name a host, and those on the same address that send it to one of the same pools.
 * @param isOwn whether the pools of a route count
 */
export function listenersByRoutes(
  { listeners }: Listeners,
  host: string,
  isOwn: (route: Route) => boolean = () => true,
): HttpListener[] {
  const { byName, unmanaged, byPlace } = listenerIndexOf(listeners)
  const named = byName.get(host) ?? unmanaged.filter((listener) => hasDefaultServer(listener, host))
  const places = new Set(named.flatMap(placeKeysOf))
  const beside = places.has(everywhere)
    ? unmanaged
    : [...new Set([...places, everywhere].flatMap((place) => byPlace.get(place) ?? []))]
  const routes = named.flatMap((listener) => reachedRoutes(listener, host))
  const pools = new Set(routes.filter(isOwn).flatMap(poolsOf))
  const targets = routes.flatMap(({ redirect }) =>
    redirect?.scheme === 'https' && redirect.host === undefined ? (redirect.port ?? 443) : [],
  )
  const serves = (listener: Listener): boolean =>
    reachedRoutes(listener, host)
      .filter(isOwn)
      .flatMap(poolsOf)
      .some((pool) => pools.has(pool) || targets.includes(listener.port))
  return [...named, ...beside.filter((listener) => !named.includes(listener) && serves(listener))]
}

/** Up to 0.4.0, the name of nginx's default server was imported only into the names of its routes. */
function hasDefaultServer(listener: Listener, host: string): boolean {
  const last = /^[a-z0-9-]+(\.[a-z0-9-]+)+$/.test(host) ? reachedRoutes(listener, host).at(-1) : undefined
  return last?.hosts.length === 0 && last.name.startsWith(`${nameLike(host.slice(0, 22))}-`)
}

/** The route that lists a host and stands for it. */
function namingRoute({ listeners }: Listeners, host: string): Route | undefined {
  const rank = (route: Route): number =>
    (isEnabled(route) ? 0 : 4) + (isServing(route) ? 0 : 2) + (isUnconditional(route) ? 0 : 1)
  return (listenerIndexOf(listeners).byName.get(host) ?? [])
    .flatMap((listener) =>
      routeIndexOf(listener)
        .byName.get(host)!
        .map((position) => listener.routes[position]!),
    )
    .sort((a, b) => rank(a) - rank(b))[0]
}

const cachedContentOf = cached(contentOf)
export const conditionsOf = cached(({ paths, match }: Route) =>
  contentOf({ name: '', hosts: [], paths, ...(match && { match }) }),
)

/** Only the first of several routes with equal conditions gets requests. */
const servingRoutes = (listener: Listener, host: string): Route[] =>
  [...Map.groupBy(reachedRoutes(listener, host), conditionsOf).values()].map(([first]) => first!).filter(isServing)

/** All names of a host's site: those of its entry in `sites`, or else those that routes join. Empty: nothing lists it. */
export function aliasesOf(document: Listeners, host: string): readonly string[] {
  if (document.sites === undefined) return aliasesByRoutes(document, host)
  const entry = entryOf(document, host)
  const names = entry === undefined ? aliasesByRoutes(document, host) : [...new Set(namesOf(entry))]
  return names.filter((name) => entryOf(document, name) === entry)
}

/**
 * The names that one route lists together with a host, and that are served alike. Unrelated sites often share a
 * route for one path, so that joins only a name and its `www.` form. Empty: no route lists the host.
 */
function aliasesByRoutes(document: Listeners, host: string): readonly string[] {
  const { aliases } = listenerIndexOf(document.listeners)
  if (aliases.has(host)) return aliases.get(host)!
  const route = namingRoute(document, host)
  if (route === undefined || route.hosts.length === 1) return route === undefined ? [] : [host]
  const keyOf = (name: string): string =>
    listenersOf(document, name)
      .flatMap((listener) => servingRoutes(listener, name).map((one) => listener.name + cachedContentOf(one)))
      .join() + (isUnconditional(route) ? '' : name.replace(/^www\./, ''))
  const names = [...new Set(namesOf(route))].filter((name) => namingRoute(document, name) === route)
  for (const group of Map.groupBy(names, keyOf).values()) for (const name of group) aliases.set(name, group)
  return aliases.get(host)!
}
