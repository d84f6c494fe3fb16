/**
 * A pool that leaves service often returns with another version of the application, as in blue-green deployments and
 * repeated canaries. Its entries must not return with it. Pure.
 */
import type { EffectiveDocument } from '../../../config/schema/document.ts'

/** Whether a route or listener sends requests to each pool, by name. */
export type PoolsInService = ReadonlyMap<string, boolean>

export function poolsInService({ pools, listeners }: EffectiveDocument): PoolsInService {
  const result = new Map(pools.map(({ name }) => [name, false]))
  for (const listener of listeners) {
    if (listener.pool !== undefined) result.set(listener.pool, true)
    for (const route of listener.routes) {
      if (route.pool !== undefined) result.set(route.pool, true)
      for (const { pool, weight } of route.pools ?? []) if (weight > 0) result.set(pool, true)
    }
  }
  return result
}

/** The pools that leave service, and those that return: their last requests may have stored entries since they left. */
export function switchedPools(before: PoolsInService, after: PoolsInService): string[] {
  return [...before].flatMap(([name, wasInService]) => (wasInService === (after.get(name) === true) ? [] : name))
}
