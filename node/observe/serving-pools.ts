/** A listener's pools, computed once for each listener: it may have thousands of routes. Pure. */
import { mappedPools } from '../config/rules/pool-maps.ts'
import { servingPools } from '../config/rules/route.ts'
import type { ConfigurationDocument, Listener } from '../config/schema/document.ts'
import type { PoolView } from './schemas.ts'

const known = new WeakMap<Listener, readonly string[]>()

function poolsOfListener(listener: Listener): readonly string[] {
  let pools = known.get(listener)
  if (pools === undefined) known.set(listener, (pools = servingPools(listener)))
  return pools
}

type Maps = ConfigurationDocument['maps']
const knownWithMaps = new WeakMap<Listener, { readonly maps: Maps; readonly pools: readonly string[] }>()

/** The same with the pools that routes reach through `poolMap`. */
export function allPoolsOfListener(listener: Listener, maps: Maps): readonly string[] {
  const named = poolsOfListener(listener)
  if (maps === undefined) return named
  if (knownWithMaps.get(listener)?.maps !== maps)
    knownWithMaps.set(listener, { maps, pools: [...new Set([...named, ...mappedPools(listener.routes, maps)])] })
  return knownWithMaps.get(listener)!.pools
}

/** Where the pools of a listener were in the last overview. */
const positions = new WeakMap<Listener, number[]>()

/** The views of each listener's pools, by its name. */
export function viewsByListener(
  { listeners, maps }: ConfigurationDocument,
  views: readonly PoolView[],
): Map<string, PoolView[]> {
  let byName: Map<string, number> | undefined
  const viewsOf = (listener: Listener): PoolView[] => {
    const last = positions.get(listener) ?? []
    positions.set(listener, last)
    const found = allPoolsOfListener(listener, maps).map((name, at) => {
      if (last[at] === undefined || views[last[at]]?.name !== name)
        last[at] = (byName ??= new Map(views.map((view, position) => [view.name, position]))).get(name) ?? -1
      return views[last[at]]
    })
    return found.filter((view) => view !== undefined)
  }
  return new Map(listeners.map((listener) => [listener.name, viewsOf(listener)]))
}
