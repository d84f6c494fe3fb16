/** Finds where a change sends traffic to other pools: in routes, default pools and pool maps. Pure. */
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import { mappedPools } from '../../config/rules/pool-maps.ts'
import type {
  ConfigurationDocument,
  EffectiveDocument,
  ExpandedDocument,
  Listener,
  Route,
} from '../../config/schema/document.ts'
import { isServing } from '../../config/schema/maintenance.ts'
import { reachedRoutes } from '../../config/sites/reach.ts'
import { isUnconditional, namesOf } from '../../config/sites/route-hosts.ts'
import { formerRoutes, type ListenerChange } from './predecessors.ts'

/** Each pool's share of some traffic, above 0 and up to 1. */
export type Shares = ReadonlyMap<string, number>

export interface Shift {
  readonly listener: string
  /** Undefined: the listener's default pool. */
  readonly route: string | undefined
  readonly before: Shares
  readonly after: Shares
  /** It concerns only some entries of the route's pool map. */
  readonly isMapped?: boolean
  /** The listener served none of this traffic before, as with a new site. */
  readonly isNew?: boolean
}

export const wholly = (pool = ''): Shares => new Map(pool === '' ? [] : [[pool, 1]])

export function sharesOf({ pool, pools = [] }: Pick<Route, 'pool' | 'pools'> = {}): Shares {
  if (pools.length === 0) return wholly(pool)
  const total = pools.reduce((sum, { weight }) => sum + weight, 0)
  return new Map(pools.filter(({ weight }) => weight > 0).map((one) => [one.pool, one.weight / total]))
}

/** The pools whose share grows, and by how much. */
export const gainsOf = ({ before, after }: Shift): (readonly [pool: string, gain: number])[] =>
  [...after].map(([pool, share]) => [pool, share - (before.get(pool) ?? 0)] as const).filter(([, gain]) => gain > 0)

/**
 * Whether a route that is not paired with an earlier one to a pool takes a whole host from a working route. The
 * replay finds the clients of other new routes.
 */
function wasServed(route: Route | undefined, former: Listener | undefined): boolean {
  if (route === undefined || former === undefined || !isUnconditional(route)) return false
  return namesOf(route).some((host) =>
    reachedRoutes(former, host).some((old) => old.hosts.length > 0 && isServing(old)),
  )
}

export function* trafficShifts(
  before: ExpandedDocument,
  after: ExpandedDocument,
  changes: readonly ListenerChange[],
): Steps<Shift[]> {
  const shifts: Shift[] = []
  const comparedMaps = new Set<string>()
  for (const change of changes) {
    const { listener, former } = change
    if (former === listener && before.maps === after.maps) continue
    const add = (route: Route | undefined, from: Shares, to: Shares, isMapped = false): void => {
      const shift = { listener: listener.name, route: route?.name, before: from, after: to, isMapped }
      if (gainsOf(shift).length === 0) return
      shifts.push({ ...shift, isNew: from.size === 0 && (isMapped || !wasServed(route, former)) })
    }
    add(undefined, wholly(former?.pool), wholly(listener.pool))
    const formerOf = yield* formerRoutes(change)
    for (const route of listener.routes) {
      yield
      const old = formerOf(route)
      if (old !== route) add(route, sharesOf(old), sharesOf(route))
      if (route.poolMap === undefined || comparedMaps.has(`${old?.poolMap} ${route.poolMap}`)) continue
      comparedMaps.add(`${old?.poolMap} ${route.poolMap}`)
      const moves = yield* movesInMap(mapOf(before, old), mapOf(after, route), old?.pool)
      for (const [from, to] of moves) yield add(route, wholly(from), wholly(to), true)
    }
  }
  return shifts
}

type PoolMap = NonNullable<ConfigurationDocument['maps']>[number]
type Move = readonly [from: string | undefined, to: string | undefined]

const mapOf = ({ maps }: ExpandedDocument, route: Route | undefined): PoolMap | undefined =>
  maps?.find(({ name }) => name === route?.poolMap)

const keyOf = ({ exact, prefix, suffix, regex, network }: PoolMap['entries'][number]): string =>
  exact ?? [prefix, suffix, regex, network].join('\n')

function* movesInMap(old: PoolMap | undefined, map: PoolMap | undefined, oldPool: string | undefined): Steps<Move[]> {
  if (map === undefined || old === map) return []
  const oldDefault = old?.default ?? oldPool
  const known = new Map<string, string>()
  yield* mapSteps(old?.entries ?? [], (entry) => known.set(keyOf(entry), entry.value))
  const moves = new Map<string, Move>([['', [oldDefault, map.default]]])
  for (const entry of map.entries) {
    const { value } = entry
    const from = known.get(keyOf(entry)) ?? oldDefault
    if (from !== value) moves.set(`${from} ${value}`, [from, value])
    yield
  }
  return [...moves.values()]
}

/** For each pool that listeners send traffic to, the number of routes, default pools and maps that do. */
export function* poolUsers({ listeners, maps = [] }: EffectiveDocument): Steps<Map<string, number>> {
  const users = new Map<string, number>()
  const count = (pools: Iterable<string>): void => {
    for (const pool of pools) users.set(pool, (users.get(pool) ?? 0) + 1)
  }
  for (const { pool, routes } of listeners) {
    yield count([...wholly(pool).keys(), ...mappedPools(routes, maps)])
    for (const route of routes) yield count(sharesOf(route).keys())
  }
  return users
}
