/** Which pools get clients from which routes. A split asks before it trusts or removes a pool's cookie or entry. Pure. */
import type { RoutePlan } from '../route/plan.ts'
import type { ListenerPlan } from '../route/table.ts'

/** Equal for routes that give traffic to the same pools, whatever the weights. */
function targetsOf({ pools }: RoutePlan): string {
  return pools
    .flatMap(({ pool, weight }) => (weight > 0 ? pool : []))
    .toSorted((a, b) => a - b)
    .join()
}

/** Stands for users that differ, or that are no splits. */
const mixed: string = 'mixed'

export class PoolUsage {
  readonly listeners: readonly ListenerPlan[]
  /** By pool slot: the targets of the routes that give it traffic. Built on first use. */
  #targets: Map<number, string> | undefined

  constructor(listeners: readonly ListenerPlan[]) {
    this.listeners = listeners
  }

  /** Whether the pool in this slot also gets traffic from a listener or route that has other targets than `route`. */
  isUsedElsewhere(slot: number, route: RoutePlan): boolean {
    const targets = (this.#targets ??= this.#index()).get(slot)
    return targets !== undefined && targets !== targetsOf(route)
  }

  #index(): Map<number, string> {
    const index = new Map<number, string>()
    for (const listener of this.listeners) {
      index.set(listener.pool, mixed)
      for (const route of listener.routes) {
        index.set(route.pool, mixed)
        if (route.pools.length === 0) continue
        const targets = targetsOf(route)
        for (const { pool, weight } of route.pools)
          if (weight > 0) index.set(pool, (index.get(pool) ?? targets) === targets ? targets : mixed)
      }
    }
    return index
  }
}
