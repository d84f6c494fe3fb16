/** Recognizes a change that gives hosts their own copies of shared routes, or removes such copies. Pure. */
import type { Listener, Route } from '../../config/schema/document.ts'
import { coveringRoutes } from '../../config/sites/reach.ts'
import { contentOf, isNamedAfter, listsOnly, namesOf, withoutNames } from '../../config/sites/route-hosts.ts'

/** The hosts of the routes that only one of the two listeners has. */
export function splitHosts(before: Listener, after: Listener): string[] {
  return [...new Set([...onlyIn(before.routes, after.routes), ...onlyIn(after.routes, before.routes)].flatMap(namesOf))]
}

function onlyIn(routes: readonly Route[], others: readonly Route[]): Route[] {
  const names = new Set(others.map(({ name }) => name))
  return routes.filter(({ name }) => !names.has(name))
}

/** The first route that lists a further host. That could make the host an alias of another site, and so widen its grants. */
export function routeGainingHost(before: Listener, after: Listener): Route | undefined {
  const old = new Map(before.routes.map((route) => [route.name, route]))
  return after.routes.find((route) => {
    const earlier = old.get(route.name) ?? route
    return earlier !== route && !new Set(namesOf(route)).isSubsetOf(new Set(namesOf(earlier)))
  })
}

/** The routes as all other hosts see them. */
export const routesWithout = ({ routes }: Listener, hosts: readonly string[]): Route[] =>
  routes.flatMap((route) => withoutNames(route, hosts))

/**
 * Pairs each route of `host` with the one that takes its place. Undefined: they differ in more than maintenance and
 * weights. A wildcard is never paired, because its copy would also take the requests of the sites below it.
 */
export function pairedRoutes(
  before: Listener,
  after: Listener,
  host: string,
  hosts: readonly string[],
): [Route, Route][] | undefined {
  const [old, next] = [runsOf(before, host), runsOf(after, host)]
  const areCopies = (run: Route[], others: Route[]): boolean =>
    onlyIn(run, others).every((route) => listsOnly(route, hosts) && others.some((other) => isNamedAfter(route, other)))
  const isAlike = (from: Route[], to: Route[]): boolean =>
    fixedPartOf(from[0]!) === fixedPartOf(to[0]!) &&
    areCopies(to, from) &&
    // One copy goes before a shared route. A route of the site's own stays, unless it is such a copy.
    to.length <= from.length + Number(!listsOnly(from[0]!, hosts)) &&
    areCopies(
      from.filter((route) => listsOnly(route, hosts)),
      to,
    )
  if (host.startsWith('*.') || old.length !== next.length || !old.every((run, at) => isAlike(run, next[at]!)))
    return undefined
  return old.map((run, at) => [run[0]!, next[at]![0]!])
}

const fixedPartOf = ({ maintenance: _maintenance, ...route }: Route): string =>
  contentOf({ ...route, pools: route.pools?.map(({ pool }) => ({ pool, weight: 0 })) ?? [] })

/** The routes of a host, grouped where they repeat each other. Only the first of a group gets requests. */
function runsOf(listener: Listener, host: string): Route[][] {
  const runs: Route[][] = []
  for (const route of coveringRoutes(listener, host)) {
    const last = runs.at(-1)
    if (last !== undefined && fixedPartOf(last[0]!) === fixedPartOf(route)) last.push(route)
    else runs.push([route])
  }
  return runs
}
