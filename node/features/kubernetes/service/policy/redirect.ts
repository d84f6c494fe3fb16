/** `policy.redirectToHttps`, with an exception for ACME HTTP-01 solvers: HTTPS may have no certificate yet. Pure. */
import { matchesHost } from '../../../../config/overlap/overlap.ts'
import type { Listener, Route } from '../../../../config/schema/document.ts'
import { isChallengePath, overHttp } from '../model/challenges.ts'
import { fallbackName } from '../model/names.ts'

/** Undefined: the route is not limited to one exact path. It may lack its defaults. */
const exactPathOf = ({ paths = [], match }: Partial<Route>): string | undefined =>
  paths.length === 0 && match?.pathRegex === undefined && match?.pathsExact?.length === 1
    ? match.pathsExact[0]
    : undefined

/** Whether a route leads to a solver, and can move to the front without taking requests from another route. */
function isSolver(route: Route, at: number, routes: readonly Route[]): boolean {
  const path = exactPathOf(route)
  if (path === undefined || !isChallengePath(path) || (route.pool ?? route.pools) === undefined) return false
  const rivals = routes.slice(0, at).filter((earlier) => (exactPathOf(earlier) ?? path) === path)
  return (
    route.hosts.length > 0 &&
    route.hosts.every((host) => !host.startsWith('*') && !rivals.some((one) => matchesHost(one, host)))
  )
}

/** The fields of an HTTP listener. Its other routes stay, because the next plan reads them. */
export function redirectFields(routes: readonly Route[], port: number): Pick<Listener, 'routes' | 'redirectToHttps'> {
  const solvers = new Set(routes.filter(isSolver))
  if (solvers.size === 0) return { routes: [...routes], redirectToHttps: port }
  const redirect = {
    name: fallbackName('to https', 0),
    match: { values: [overHttp] },
    redirect: { status: 308, scheme: 'https', port },
  }
  return { routes: [...solvers, redirect as unknown as Route, ...routes.filter((route) => !solvers.has(route))] }
}
