/** A listener's pools, computed once for each listener: it may have thousands of routes. Pure. */
import { mappedPools } from '../../config/rules/pool-maps.ts'
import { servingPools } from '../../config/rules/route.ts'
import type { ConfigurationDocument, Listener } from '../../config/schema/document.ts'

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
