/**
 * Pairs the pools and members of a document with their earlier versions. A document does not say what was renamed, so
 * the servers and the routes decide. Pure.
 *
 * The state machine stores what follows from this, so a change of the rules needs a new command level.
 */
import type { ExpandedDocument, Pool } from '../schema/document.ts'
import { hasAffinity } from '../schema/sticky.ts'
import { placeNamesOf } from '../values/listener-address.ts'

/** A member, or a source of discovered members. */
export interface PoolEntry {
  readonly name: string
  /** Equal for entries that lead to the same servers. */
  readonly server: string
}

/** The most removed pools that are compared for one server, which thousands of pools may share. */
const maxCandidates: number = 16

export function entriesOf({ members, discover = [] }: Pool): PoolEntry[] {
  const sourceOf = (source: object): string =>
    Object.entries(source)
      .flatMap(([field, value]) =>
        field === 'name' || field === 'description' || typeof value === 'object' ? [] : `${field}=${String(value)}`,
      )
      .toSorted()
      .join()
  return [
    ...members.map(({ name, address, port }) => ({ name, server: `${address} ${port}` })),
    ...discover.map((source) => ({ name: source.name, server: sourceOf(source) })),
  ]
}

/** The earlier name of each entry that has one. An entry follows its server, or else its name. */
export function formerEntries(before: Pool, after: Pool): Map<string, string> {
  const unpaired = new Set(entriesOf(before))
  const entries = entriesOf(after)
  const former = new Map<string, string>()
  const pairBy = (keyOf: (entry: PoolEntry) => string): void => {
    const candidates = Map.groupBy(unpaired, keyOf)
    for (const entry of entries) {
      const old = former.has(entry.name) ? undefined : candidates.get(keyOf(entry))?.shift()
      if (old === undefined) continue
      unpaired.delete(old)
      former.set(entry.name, old.name)
    }
  }
  pairBy(({ name, server }) => `${name} ${server}`)
  pairBy(({ server }) => server)
  pairBy(({ name }) => name)
  return former
}

function sharesServer(a: Pool, b: Pool): boolean {
  if (a === b) return true
  const servers = new Set(entriesOf(a).map(({ server }) => server))
  return entriesOf(b).some(({ server }) => servers.has(server))
}

/** The places that send traffic to pools. A route is two places, so that it is found by its name or by its hosts. */
class Places {
  readonly poolsAt = new Map<string, Set<string>>()
  readonly ofPool = new Map<string, Set<string>>()

  constructor({ listeners }: ExpandedDocument) {
    for (const listener of listeners) {
      const { name, port, pool, routes } = listener
      const endpoints = placeNamesOf(listener).map((place) => `${place} ${port}`)
      this.#add(pool, name, ...endpoints)
      for (const route of routes)
        for (const target of [route, ...(route.pools ?? [])])
          this.#add(target.pool, `${name}/${route.name}`, ...endpoints.map((one) => `${one}/${route.hosts.join()}`))
    }
  }

  #add(pool: string | undefined, ...places: string[]): void {
    if (pool === undefined) return
    for (const place of places) {
      this.poolsAt.set(place, (this.poolsAt.get(place) ?? new Set<string>()).add(pool))
      this.ofPool.set(pool, (this.ofPool.get(pool) ?? new Set<string>()).add(place))
    }
  }
}

/**
 * The earlier version of each pool with affinity that has one, by name. A pool counts as renamed if it has a server of
 * an earlier pool and has taken over a route from it. If no route names one of the two, the earlier name must be gone.
 * @param successors from `successorsByHost`, which comes first
 */
export function formerPools(
  before: ExpandedDocument,
  after: ExpandedDocument,
  successors: ReadonlyMap<string, ReadonlySet<string>>,
): Map<string, Pool> {
  const unpaired = new Map(before.pools.filter(hasAffinity).map((pool) => [pool.name, pool]))
  const former = new Map<string, Pool>()
  if (unpaired.size === 0) return former
  const pair = (pool: Pool, old: Pool | undefined): void => {
    if (old === undefined) return
    unpaired.delete(old.name)
    former.set(pool.name, old)
  }
  const byName = new Map(after.pools.filter(hasAffinity).map((pool) => [pool.name, pool]))
  for (const [name, heirs] of successors) {
    const old = unpaired.get(name)
    const candidates = [...heirs].flatMap((heir) => (former.has(heir) ? [] : (byName.get(heir) ?? [])))
    const heir = old && candidates.find((pool) => sharesServer(old, pool))
    if (heir !== undefined) pair(heir, old)
    unpaired.delete(name)
  }
  const pools = [...byName.values()].filter(({ name }) => !former.has(name))
  const arrivals = pools.filter((pool) => !unpaired.has(pool.name) || !sharesServer(unpaired.get(pool.name)!, pool))
  if (arrivals.length > 0) {
    const [oldPlaces, places] = [new Places(before), new Places(after)]
    const displacedBy = (pool: Pool): Pool | undefined => {
      for (const place of places.ofPool.get(pool.name) ?? [])
        for (const name of oldPlaces.poolsAt.get(place) ?? []) {
          const old = unpaired.get(name)
          if (old !== undefined && !keepsRoute(name, oldPlaces, places) && sharesServer(old, pool)) return old
        }
      return undefined
    }
    for (const pool of arrivals) pair(pool, displacedBy(pool))
    const names = new Set(after.pools.map(({ name }) => name))
    const removed = [...unpaired.values()].filter(({ name }) => !names.has(name))
    const byServer = Map.groupBy(
      removed.flatMap((old) => entriesOf(old).map(({ server }) => ({ old, server }))),
      ({ server }) => server,
    )
    for (const pool of arrivals.filter(({ name }) => !former.has(name))) {
      const fits = ({ old }: { readonly old: Pool }): boolean =>
        unpaired.has(old.name) && !(oldPlaces.ofPool.has(old.name) && places.ofPool.has(pool.name))
      const candidates = entriesOf(pool).flatMap(({ server }) => byServer.get(server)?.slice(0, maxCandidates) ?? [])
      pair(pool, candidates.find(fits)?.old)
    }
  }
  for (const pool of pools) if (!former.has(pool.name)) pair(pool, unpaired.get(pool.name))
  return former
}

/** Whether a pool of this name is still in one of its places. Routes without hosts are not told apart. */
function keepsRoute(name: string, before: Places, after: Places): boolean {
  const places = after.ofPool.get(name)
  return places !== undefined && !places.isDisjointFrom(before.ofPool.get(name)!)
}
