/** The shared routes that a site's requests take, and the copies that a filter switch makes of them. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../../../../api/contract/types.ts'
import { sameValue } from '../../../../../webui/src/draft/model/difference.ts'
import type { SiteSettings } from '../../api-schemas.ts'
import type { SiteRoute } from './model.ts'

/** Copies of a shared route. They are in the draft only while the site's copy differs from the shared route. */
export interface Split {
  /** The name of the shared route. Null: the default pool. */
  readonly before: string | null
  /** The site's copy is the last. The others keep the sites below its wildcard name unchanged. */
  readonly copies: readonly Route[]
}

type Inherited = NonNullable<SiteSettings['inherited']>[number]

function find({ listeners }: ConfigurationDocument, one: Inherited, defaultName: string): SiteRoute | undefined {
  const i = listeners.findIndex(({ name }) => name === one.listener)
  const listener = listeners[i]
  if (listener === undefined) return undefined
  const { pool, routes } = listener
  const k = one.route === null ? routes.length : routes.findIndex(({ name }) => name === one.route)
  const route: Route | undefined =
    one.route === null && pool !== undefined ? { name: defaultName, hosts: [], paths: [], pool } : routes[k]
  if (route === undefined) return undefined
  const otherHosts = route.hosts.length > 0 ? route.hosts : [route.match?.hostRegex ?? '*']
  return { listener, route, id: `${listener.name}/${route.name}`, pointer: `/listeners/${i}/routes/${k}`, otherHosts }
}

/** The routes that get requests of the site without listing it. A default pool is shown as a route named `defaultName`. */
export function inheritedRoutes(
  document: ConfigurationDocument,
  inherited: readonly Inherited[],
  defaultName: string,
): SiteRoute[] {
  return inherited.flatMap((one) => find(document, one, defaultName) ?? [])
}

/** The site's own routes, and a copy of each shared one, whether or not the draft has that copy yet. */
export function switchedRoutes(
  document: ConfigurationDocument,
  own: readonly SiteRoute[],
  inherited: readonly Inherited[],
  host: string,
): SiteRoute[] {
  const copied = inherited.flatMap((one): SiteRoute[] => {
    const shared = find(document, one, '')
    if (shared === undefined || one.copies === undefined) return []
    const original = { ...forNoHost(shared.route), ...(one.paths && { paths: [...one.paths] }) }
    const split = {
      before: one.route,
      copies: one.copies.map(({ name, hosts }) => ({ ...original, name, hosts: [...hosts] })),
    }
    const route = split.copies.at(-1)!
    const id = `${one.listener}/${route.name}`
    const otherHosts = route.hosts.filter((name) => name !== host)
    return [{ ...(own.find((drafted) => drafted.id === id) ?? { ...shared, route, id, otherHosts }), split }]
  })
  return [...own.filter(({ id }) => !copied.some((one) => one.id === id)), ...copied]
}

/** Whether a shared route has its own setting for a filter, which a switch for the whole site must not replace. */
export const keepsSharedSetting = ({ split }: SiteRoute, field: string): boolean =>
  split !== undefined && field in split.copies.at(-1)!

function forNoHost(route: Route): Route {
  if (route.match === undefined) return route
  const { hostRegex: _hostRegex, ...match } = route.match
  return { ...route, match }
}

/** Applies `change` to a listener's routes with all copies in place, and keeps the copies that then differ. */
export function withCopies({ routes }: Listener, splits: readonly Split[], change: (route: Route) => Route): Route[] {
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
