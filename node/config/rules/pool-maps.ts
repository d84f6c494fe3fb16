/** The pools that routes reach through their `poolMap`. */
import type { ConfigurationDocument, ExpandedDocument, Listener } from '../schema/document.ts'
import { poolsOfRoute } from './route.ts'

type PoolMap = NonNullable<ConfigurationDocument['maps']>[number]

const known = new WeakMap<PoolMap, ReadonlyMap<string, number>>()

/** The distinct values of a map, each with the index of an entry that has it; -1 for the default. */
export function poolsOfMap(map: PoolMap): ReadonlyMap<string, number> {
  if (known.has(map)) return known.get(map)!
  const pools = new Map([[map.default ?? '', -1]])
  for (let index = 0; index < map.entries.length; index++) pools.set(map.entries[index]!.value, index)
  pools.delete('')
  known.set(map, pools)
  return pools
}

/** Every pool that these routes may send to, by name or through a map. */
export function poolsOfRoutes(routes: Listener['routes'], { maps = [] }: Pick<ExpandedDocument, 'maps'>): string[] {
  return [...routes.flatMap(poolsOfRoute), ...mappedPools(routes, maps)]
}

/** The pools that the maps of these routes name. */
export function mappedPools(routes: Listener['routes'], maps: readonly PoolMap[]): string[] {
  const names = new Set(routes.map(({ poolMap }) => poolMap))
  return maps.flatMap((map) => (names.has(map.name) ? [...poolsOfMap(map).keys()] : []))
}
