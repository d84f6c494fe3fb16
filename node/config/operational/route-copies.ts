/**
 * Where a site has no entry in `sites` that could close it alone, its maintenance is set on copies of the routes that it
 * shares. These copies belong to the state. Pure.
 */
import type { Listener, Route } from '../schema/document.ts'
import { routesWithDefault } from '../sites/reach.ts'
import { contentOf, isNamedAfter, namesOf, withoutNames } from '../sites/route-hosts.ts'
import { isExtension } from '../stored-copies/format/extensions.ts'
import { without } from '../values/fields.ts'
import { routeHostCovers } from '../values/host-patterns.ts'
import { follow } from './follow.ts'

/** The fields in which a copy differs from its original. A copy for unknown hosts excludes the known ones in `match`. */
const ownFields = (copy: Route): string[] => [
  'name',
  'hosts',
  'maintenance',
  ...(isExtension(copy) ? ['description', 'match'] : []),
]

/** The later route, or the default pool, of which the route at `at` is a copy. */
export function originalOf(listener: Listener, at: number): Route | undefined {
  const copy = listener.routes[at]!
  const shared = (route: Route): string => contentOf(without(route, ...ownFields(copy)))
  const fits = (route: Route): boolean =>
    isExtension(copy) ? route.hosts.length === 0 && !isExtension(route) : isNamedAfter(copy, route)
  return routesWithDefault(listener).find(
    (route, position) => position > at && fits(route) && shared(route) === shared(copy),
  )
}

/** The routes without the copy at `at`. Its original gets the hosts back. */
export function joinedRoutes(listener: Listener, at: number): Route[] {
  const original = originalOf(listener, at)
  return listener.routes.toSpliced(at, 1).map((route) => {
    if (route !== original || route.hosts.length === 0) return route
    const lacks = (host: string): boolean => !namesOf(route).some((one) => routeHostCovers(one, host))
    return { ...route, hosts: [...namesOf(listener.routes[at]!).filter(lacks), ...route.hosts] }
  })
}

/**
 * Makes the copy at `at` of `source` again in `target`, so that it has the changes of its original.
 * Undefined if the original is gone.
 */
export function splitRoutes(
  source: Listener,
  at: number,
  target: Listener,
): { readonly routes: Route[]; readonly at: number } | undefined {
  const [old, former] = [source.routes[at]!, originalOf(source, at)]
  if (former === undefined || target.routes.some(({ name }) => name === old.name)) return undefined
  const joined = { routes: routesWithDefault({ ...source, routes: joinedRoutes(source, at) }) }
  const routes = routesWithDefault(target)
  const [, position] = follow(joined, ['routes', joined.routes.findIndex(({ name }) => name === former.name)], {
    routes,
  })
  if (typeof position !== 'number') return undefined
  const original = routes[position]!
  const own = Object.entries(old).filter(([field]) => ownFields(old).includes(field))
  const match = original.match && !isExtension(old) && { match: without(original.match, 'hostRegex') }
  const copy = { ...without(original, ...ownFields(old)), ...Object.fromEntries(own), ...match } as Route
  const rest = position < target.routes.length ? withoutNames(original, namesOf(copy)) : []
  return { routes: target.routes.toSpliced(position, 1, copy, ...rest), at: position }
}
