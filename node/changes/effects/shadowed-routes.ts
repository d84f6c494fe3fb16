/** Reports the routes whose requests an earlier route takes. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { matchesAllPaths } from '../../config/overlap/overlap.ts'
import { partsOfRoute, RouteSequence } from '../../config/overlap/route-sequence.ts'
import type { Listener, Route } from '../../config/schema/document.ts'
import { isServing } from '../../config/schema/maintenance.ts'
import { mayReroute } from '../../config/schema/rule-parts.ts'
import { keepsRefusals } from '../../config/sites/rule-effects.ts'
import { guardsOf, isDenyRoute, isGuard } from '../../config/values/guards.ts'
import { same } from '../../config/values/same.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'
import { formerRoutes, type ListenerChange } from './predecessors.ts'

interface Shadow {
  readonly route: Route
  readonly winner: Route
  readonly host: string
  readonly path: string
  /** The winner admits requests that the route would refuse. */
  readonly isBypass: boolean
}

/** The most combinations of a route's hosts and paths that are tested. */
const maxCombinations = 1024

/** @param isDown whether a pool serves nobody now */
export function* shadowedRoutes(
  changes: readonly ListenerChange[],
  isDown: (pool: string) => boolean,
): Steps<Hazard[]> {
  const [hard, soft]: [Hazard[], Hazard[]] = [[], []]
  for (const change of changes) {
    const { listener, former, field } = change
    if (former === listener || same(former?.routes, listener.routes)) continue
    const shadows = yield* shadowsIn(listener)
    if (shadows.size === 0) continue
    const known = former && (yield* shadowsIn(former))
    const formerOf = yield* formerRoutes(change)
    for (const [route, own] of shadows) {
      yield
      const old = formerOf(route)
      const oldKeys = new Set(old && known?.get(old)?.map(keyOf))
      const shadow = own.find((one) => !oldKeys.has(keyOf(one)))
      if (shadow === undefined || (!shadow.isBypass && oldKeys.size > 0)) continue
      const { winner, host, path, isBypass } = shadow
      const hasClients = old !== undefined && (old.pool === undefined || !isDown(old.pool))
      const isHard = isBypass || (hasClients && !actsAlike(route, winner))
      const list = isHard ? hard : soft
      if (list.length === maxHazards) continue
      const names = { listener: listener.name, route: route.name, winner: winner.name }
      const message = isBypass
        ? reviewMessages.guardShadowed({ ...names, target: `${host}${path.replace(/^=/, '') || '/'}` })
        : reviewMessages.routeShadowed(names)
      const object = `${listener.name}/${route.name}`
      const position = listener.routes.indexOf(route)
      list.push({ kind: 'route-shadowed', object, field: `${field}/routes/${position}`, isHard, message })
    }
  }
  return [...hard, ...soft]
}

const isForAllHosts = ({ hosts, match }: Route): boolean => hosts.length === 0 && match?.hostRegex === undefined

/** A route for all hosts is reported once, not again for every new site in front of it. */
const keyOf = ({ route, host, path, isBypass }: Shadow): string =>
  `${isForAllHosts(route) ? '' : host} ${path} ${isBypass}`

function* shadowsIn({ routes, pool, protocol, normalizePath }: Listener): Steps<Map<Route, Shadow[]>> {
  const shadows = new Map<Route, Shadow[]>()
  const earlier = new RouteSequence<Route>(normalizePath)
  const lastServing = pool === undefined ? routes.findLastIndex((route) => !isDenyRoute(route)) : Infinity
  const site = routes.find((route) => route.paths.length === 0 && route.match === undefined && !isDenyRoute(route))
  for (const [position, route] of routes.entries()) {
    // These are chosen before the handshake, and see no requests.
    if (protocol === 'https' && route.passthrough === true) continue
    // A route for all hosts after the last serving route never gets a site's requests, so compare it under a site's names.
    const isIdle = position > lastServing && isForAllHosts(route) && !matchesAllPaths(route)
    const own = yield* shadowsOf(route, isIdle ? site?.hosts : undefined, earlier)
    if (own.length > 0) shadows.set(route, own)
    // A request that is routed again can still reach a later route.
    if (!mayReroute(route)) earlier.add(route)
  }
  return shadows
}

/**
 * Each host and path for which a guard is bypassed; or else one entry if the route gets no request at all.
 * @param hosts the names to test instead of the route's own
 */
function* shadowsOf(route: Route, hosts: string[] | undefined, earlier: RouteSequence<Route>): Steps<Shadow[]> {
  const guards = isGuard(route)
  const found: Shadow[] = []
  let count = 0
  for (const part of partsOfRoute(hosts === undefined ? route : { ...route, hosts })) {
    if (++count > maxCombinations) break
    yield
    const winner = guards ? earlier.firstCoveringAsWritten(part) : earlier.firstCovering(part)
    const { host, path } = part
    if (winner !== undefined) found.push({ route, winner, host, path, isBypass: bypasses(winner, route) })
    else if (!guards) return []
  }
  const bypassed = found.filter(({ isBypass }) => isBypass)
  const isWhole = hosts === undefined && found.length === count
  return bypassed.length === 0 && isWhole ? found.slice(0, 1) : bypassed
}

function bypasses(winner: Route, route: Route): boolean {
  if (winner.respond !== undefined || !isServing(winner)) return false
  return (
    isDenyRoute(route) ||
    !keepsRefusals(route, winner) ||
    Object.entries(guardsOf(route)).some(([name, guard]) => !same(guard, winner[name as keyof Route]))
  )
}

const actionOf = ({ name: _name, hosts: _hosts, paths: _paths, match: _match, ...action }: Route): object => action

const actsAlike = (a: Route, b: Route): boolean => (isDenyRoute(a) && isDenyRoute(b)) || same(actionOf(a), actionOf(b))
