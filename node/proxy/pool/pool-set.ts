/** The pools of one route table on one worker, by slot. A pool gets its runtime when it is first used. */
import type { Steps } from '../../slices/steps.ts'
import type { PoolPlan } from '../route/table.ts'
import type { Shared } from '../shared/memory.ts'
import { PoolRuntime } from './pool.ts'

/** `before`: the runtime of the same pool in the previous table. */
export type PoolFactory = (plan: PoolPlan, before: PoolRuntime | undefined) => PoolRuntime

/** Shared by all sets that have this plan. */
interface Entry {
  readonly plan: PoolPlan
  runtime: PoolRuntime | undefined
}

export class PoolSet {
  readonly #create: PoolFactory
  #entries: (Entry | undefined)[] = []
  #slotsByName: Map<string, number> | undefined

  constructor(create: PoolFactory, plans: readonly PoolPlan[] = []) {
    this.#create = create
    for (const plan of plans) this.#entries[plan.slot] = { plan, runtime: undefined }
  }

  /** @param slot -1 stands for no pool */
  get(slot: number): PoolRuntime | undefined {
    const entry = slot < 0 ? undefined : this.#entries[slot]
    return entry === undefined ? undefined : (entry.runtime ??= this.#create(entry.plan, undefined))
  }

  named(name: string): PoolRuntime | undefined {
    this.#slotsByName ??= new Map(
      this.#entries.filter((entry) => entry !== undefined).map(({ plan }) => [plan.name, plan.slot]),
    )
    return this.get(this.#slotsByName.get(name) ?? -1)
  }

  planOf(slot: number): PoolPlan | undefined {
    return this.#entries[slot]?.plan
  }

  /** A new set with these plans by slot, where undefined removes a pool. This set stays as it is. */
  *with(changes: ReadonlyMap<number, PoolPlan | undefined>): Steps<PoolSet> {
    if (changes.size === 0) return this
    const next = new PoolSet(this.#create)
    next.#entries = this.#entries.slice()
    for (const [slot, plan] of changes) {
      const before = this.#entries[slot]?.runtime
      next.#entries[slot] = plan && { plan, runtime: before && this.#create(plan, before) }
      if (before !== undefined) yield
    }
    return next
  }

  /** Frees the caches of pools that a newer set has replaced. */
  retire(slots: Iterable<number>): void {
    for (const slot of slots) this.#entries[slot]?.runtime?.retire()
  }
}

/** A set of pools without persistence. */
export function poolsOf(plans: readonly PoolPlan[], shared: Shared): PoolSet {
  return new PoolSet((plan, before) => new PoolRuntime(plan, shared, before), plans)
}
