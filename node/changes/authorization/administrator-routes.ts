/** Finds changes of routing that take requests away from a script, or send new ones to a Unix socket. Pure. */
import { poolsOfMap } from '../../config/rules/pool-maps.ts'
import { poolsOfRoute } from '../../config/rules/route.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { same } from '../../config/values/same.ts'
import { isUnixAddress } from '../../config/values/unix-address.ts'
import {
  mapsReadBy,
  mayIntercept,
  mayRefuse,
  type Reference,
  type Route,
  rulesBeforeRouting,
  selectionOf,
} from './route-scope.ts'
import { siteDenials } from './administrator-sites.ts'
import { isDenyRoute } from '../../config/values/guards.ts'
import { addressesOf } from '../../config/values/listener-address.ts'

const hasScripts = ({ scripts }: Route): boolean => (scripts?.length ?? 0) > 0

/** The first route or listener of `after` by which requests avoid a script that `before` runs for them. */
export function bypassedScript(before: ExpandedDocument, after: ExpandedDocument): Reference | undefined {
  const listeners = new Map(before.listeners.map((listener) => [listener.name, listener]))
  for (const [index, listener] of after.listeners.entries()) {
    const { name, routes } = listener
    const old = listeners.get(name)
    if (old === undefined || !routes.some(hasScripts)) continue
    const positions = new Map(old.routes.map((route, at) => [route.name, at]))
    // Infinity: the route is new, or takes other requests than before.
    const oldPositions = routes.map((route) => {
      const at = positions.get(route.name)
      return at !== undefined && same(selectionOf(old.routes[at]!, before), selectionOf(route, after)) ? at : Infinity
    })
    const readsAlike =
      old.normalizePath === listener.normalizePath &&
      same(old.clientAddress, listener.clientAddress) &&
      same(rulesBeforeRouting(old, before), rulesBeforeRouting(listener, after))
    for (const [position, route] of routes.entries()) {
      if (!hasScripts(route)) continue
      const field = `/listeners/${index}/routes/${position}/scripts`
      const oldPosition = oldPositions[position]!
      if (!readsAlike) return { name, field }
      if (oldPosition === Infinity) return { name: `${name}/${route.name}`, field }
      for (let at = 0; at < position; at++)
        if (oldPositions[at]! > oldPosition && mayIntercept(routes[at]!, route))
          return { name: `${name}/${routes[at]!.name}`, field }
    }
  }
  return undefined
}

interface SocketUse {
  readonly pool: string
  /** Decides which requests are sent. */
  readonly settings: unknown
  /** Earlier routes that refuse some of these requests. */
  readonly denials: readonly unknown[]
  readonly ofSites: ReadonlySet<string>
}

/** By listener, route and pool. */
function socketUses(document: ExpandedDocument, sockets: ReadonlyMap<string, string>): Map<string, SocketUse> {
  const uses = new Map<string, SocketUse>()
  const maps = new Map(
    document.maps?.map((map) => {
      const pools = [...poolsOfMap(map).keys()].filter((pool) => sockets.has(pool))
      const entries = map.entries.filter(({ value }) => sockets.has(value))
      return [map.name, { pools, settings: [{ ...map, entries }, mapsReadBy(map.key, document)] }]
    }),
  )
  for (const listener of document.listeners) {
    const { name, port, portEnd, protocol, normalizePath } = listener
    const addresses = addressesOf(listener, document).sort()
    const rules = rulesBeforeRouting(listener, document)
    const denying: Route[] = []
    const add = (pool: string, route?: Route, map?: unknown): void => {
      if (!sockets.has(pool)) return
      const selection = route && selectionOf(route, document)
      uses.set(`${name}/${route?.name ?? ''}/${pool}`, {
        pool,
        settings: [addresses, port, portEnd, protocol, normalizePath, rules, selection, map],
        denials: denying
          .filter((one) => route === undefined || mayRefuse(one, route))
          .map((one) => selectionOf(one, document)),
        ofSites: new Set(siteDenials(document, name, route)),
      })
    }
    for (const route of listener.routes) {
      const map = maps.get(route.poolMap ?? '')
      for (const pool of [...poolsOfRoute(route), ...(map?.pools ?? [])]) add(pool, route, map?.settings)
      if (isDenyRoute(route) || route.rules?.some(isDenyRoute)) denying.push(route)
    }
    add(listener.pool ?? '')
  }
  return uses
}

/** The first pool with a Unix socket that `after` sends other requests to than `before` does. */
export function exposedSocket(before: ExpandedDocument, after: ExpandedDocument): Reference | undefined {
  const sockets = new Map<string, string>()
  for (const [index, { name, members }] of after.pools.entries()) {
    const position = members.findIndex(({ address }) => isUnixAddress(address))
    if (position >= 0) sockets.set(name, `/pools/${index}/members/${position}/address`)
  }
  if (sockets.size === 0) return undefined
  const known = socketUses(before, sockets)
  for (const [key, { pool, settings, denials, ofSites }] of socketUses(after, sockets)) {
    const old = known.get(key)
    const keepsDenials =
      old?.denials.every((denial) => denials.some((one) => same(one, denial))) === true &&
      old.ofSites.isSubsetOf(ofSites)
    if (!keepsDenials || !same(old?.settings, settings)) return { name: pool, field: sockets.get(pool)! }
  }
  return undefined
}
