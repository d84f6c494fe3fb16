/** The drafts of a console before level 9, whose filter switches edit and copy routes. Nodes still accept them. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../../../api/contract/types.ts'
import { sameValue } from '../../../config/values/compare.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import type { SiteSettings } from '../api-schemas.ts'

interface SiteRoute {
  readonly listener: Listener
  readonly route: Route
  /** `LISTENER/ROUTE` */
  readonly id: string
  readonly otherHosts: readonly string[]
  /** Set if the route is the site's copy of a shared one. */
  readonly split?: Split
}

/** Copies of a shared route. They are in the draft only while the site's copy differs from the shared route. */
interface Split {
  /** The name of the shared route. Null: the default pool. */
  readonly before: string | null
  /** The site's copy is the last. The others keep the sites below its wildcard name unchanged. */
  readonly copies: readonly Route[]
}

type Inherited = NonNullable<SiteSettings['inherited']>[number]

/** The site's own routes, and a copy of each shared one, whether or not the draft has that copy yet. */
export function switchedRoutes(
  document: ConfigurationDocument,
  own: readonly SiteRoute[],
  inherited: readonly Inherited[],
  host: string,
): SiteRoute[] {
  const copied = inherited.flatMap((one): SiteRoute[] => {
    const listener = document.listeners.find(({ name }) => name === one.listener)
    const shared = listener && sharedRoute(listener, one.route)
    if (listener === undefined || shared === undefined || one.copies === undefined) return []
    const original = { ...forNoHost(shared), ...(one.paths && { paths: [...one.paths] }) }
    const split = {
      before: one.route,
      copies: one.copies.map(({ name, hosts }) => ({ ...original, name, hosts: [...hosts] })),
    }
    const route = split.copies.at(-1)!
    const id = `${one.listener}/${route.name}`
    const otherHosts = route.hosts.filter((name) => name !== host)
    return [{ ...(own.find((drafted) => drafted.id === id) ?? { listener, route, id, otherHosts }), split }]
  })
  return [...own.filter(({ id }) => !copied.some((one) => one.id === id)), ...copied]
}

/** @param name null: the default pool */
function sharedRoute({ pool, routes }: Listener, name: string | null): Route | undefined {
  if (name !== null) return routes.find((route) => route.name === name)
  return pool === undefined ? undefined : { name: '', hosts: [], paths: [], pool }
}

function forNoHost(route: Route): Route {
  if (route.match === undefined) return route
  const { hostRegex: _hostRegex, ...match } = route.match
  return { ...route, match }
}

/** Applies `change` to a listener's routes with all copies in place, and keeps the copies that then differ. */
function withCopies({ routes }: Listener, splits: readonly Split[], change: (route: Route) => Route): Route[] {
  const missingBefore = (name: string | null): Route[] =>
    splits
      .flatMap(({ before, copies }) => (before === name ? copies : []))
      .filter((copy) => !routes.some((route) => route.name === copy.name))
  const changed = [...routes.flatMap((route) => [...missingBefore(route.name), route]), ...missingBefore(null)].map(
    change,
  )
  const spare = splits
    .filter(({ copies }) => copies.every((copy) => changed.some((route) => sameValue(route, copy))))
    .flatMap(({ copies }) => copies.map(({ name }) => name))
  return changed.filter(({ name }) => !spare.includes(name))
}

/** Sets one field of each of the routes; undefined removes it. */
export function withField(
  document: ConfigurationDocument,
  routes: readonly SiteRoute[],
  field: string,
  valueOf: (one: SiteRoute) => unknown,
): ConfigurationDocument {
  const listeners = document.listeners.map((listener) => {
    const own = new Map(routes.filter((one) => one.listener.name === listener.name).map((one) => [one.route.name, one]))
    const change = (route: Route): Route =>
      own.has(route.name) ? withValue(route, field, valueOf(own.get(route.name)!)) : route
    const splits = [...own.values()].flatMap(({ split }) => split ?? [])
    return own.size === 0 ? listener : { ...listener, routes: withCopies(listener, splits, change) }
  })
  const first = routes[0]!
  const host = first.route.hosts.find((name) => !first.otherHosts.includes(name))!
  return withPlaceholder({ ...document, listeners }, first.listener.name, host, field)
}

function withValue(route: Route, field: string, value: unknown): Route {
  const next = { ...route, [field]: value }
  if (value === undefined) Reflect.deleteProperty(next, field)
  return next
}

const restrictions = new Set(['access', 'auth', 'geo', 'spiffe'])

const takesUnknownHosts = ({ pool, routes }: Listener): boolean =>
  pool !== undefined ||
  routes.some(
    ({ hosts, match, enabled }) => enabled !== false && (hosts.length === 0 || match?.hostRegex !== undefined),
  )

/** Adds or removes the placeholder after `field` has changed on routes of `host`. */
function withPlaceholder(
  document: ConfigurationDocument,
  listenerName: string,
  host: string,
  field: string,
): ConfigurationDocument {
  if (!restrictions.has(field) || !document.listeners.some(takesUnknownHosts)) return document
  const description = `Extends ${field} of ${host.toLowerCase()} to unknown hosts.`
  const needsUpdate = (route: Route): boolean =>
    route.name.startsWith('unknown-hosts-')
      ? route.enabled !== false
      : route.hosts.includes(host) && isEnabled(Reflect.get(route, field))
  const isNeeded = document.listeners.some(({ routes }) => routes.some(needsUpdate))
  const listeners = document.listeners.map((listener) => {
    if (listener.name !== listenerName) return listener
    const routes = listener.routes.filter((route) => route.enabled !== false || route.description !== description)
    return { ...listener, routes: isNeeded ? [...routes, placeholder(description, routes)] : routes }
  })
  return { ...document, listeners }
}

function placeholder(description: string, routes: readonly Route[]): Route {
  const taken = new Set(routes.map(({ name }) => name))
  let name = 'unknown-hosts-pending'
  for (let number = 2; taken.has(name); number++) name = `unknown-hosts-pending-${number}`
  const respond = { status: 403, contentType: 'text/plain; charset=utf-8', body: '' }
  return { name, description, enabled: false, hosts: [], paths: [], respond }
}
