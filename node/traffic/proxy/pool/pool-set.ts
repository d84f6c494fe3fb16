/** The pools of one route table on one worker, by slot. A pool gets its runtime when it is first used. */
import type { Steps } from '../../../base/slices/steps.ts'
import { MemberProtocol } from '../route/member-protocol.ts'
import type { PoolPlan } from '../route/table.ts'
import type { Shared } from '../shared/memory.ts'
import { unpooled } from '../shared/unpooled.ts'
import { PoolRuntime } from './pool.ts'

/** `before`: the runtime of the same pool in the previous table. */
export type PoolFactory = (plan: PoolPlan, before: PoolRuntime | undefined) => PoolRuntime

/** One version of a pool, shared by all sets that have this plan. */
class Entry {
  readonly plan: PoolPlan
  /** Shared by a pool's versions. Linking each to the next would let one old connection keep them all in memory. */
  readonly versions: { newest: Entry }
  runtime: PoolRuntime | undefined
  readonly #create: PoolFactory

  constructor(plan: PoolPlan, create: PoolFactory, before?: Entry) {
    this.plan = plan
    this.#create = create
    this.versions = before !== undefined && isSuccessor(before.plan, plan) ? before.versions : { newest: this }
    this.runtime = before?.runtime && unpooled(() => create(plan, before.runtime))
  }

  open(): PoolRuntime {
    if (this.runtime !== undefined) return this.runtime
    this.runtime = unpooled(() => this.#create(this.plan, undefined))
    if (this.versions.newest !== this) this.retire()
    return this.runtime
  }

  retire(): void {
    const { versions } = this
    this.runtime?.retire(versions.newest === this ? undefined : () => versions.newest.open())
  }
}

/** Whether a request that was filtered and encoded for `before` can be sent to the members of `after`. */
function isSuccessor(before: PoolPlan, after: PoolPlan): boolean {
  if (before.name !== after.name || before.protocol !== after.protocol) return false
  const [old, next] = [before.members[0], after.members[0]]
  // An HTTP/2 request names its scheme.
  const namesScheme = after.protocol !== MemberProtocol.http1 && old !== undefined && next !== undefined
  return !namesScheme || (old.tls === undefined) === (next.tls === undefined)
}

export class PoolSet {
  readonly #create: PoolFactory
  #entries: (Entry | undefined)[] = []
  #slotsByName: Map<string, number> | undefined

  constructor(create: PoolFactory, plans: readonly PoolPlan[] = []) {
    this.#create = create
    for (const plan of plans) this.#entries[plan.slot] = new Entry(plan, create)
  }

  /** @param slot -1 stands for no pool */
  get(slot: number): PoolRuntime | undefined {
    return slot < 0 ? undefined : this.#entries[slot]?.open()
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
      const before = this.#entries[slot]
      next.#entries[slot] = plan && new Entry(plan, this.#create, before)
      if (before?.runtime !== undefined) yield
    }
    return next
  }

  /** Makes the pools that `next` has in these slots the current ones, also for requests that began with this set. */
  retire(slots: Iterable<number>, next: PoolSet): void {
    for (const slot of slots) {
      const entry = next.#entries[slot]
      if (entry !== undefined) entry.versions.newest = entry
      this.#entries[slot]?.retire()
    }
  }
}

/** A set of pools without persistence. */
export function poolsOf(plans: readonly PoolPlan[], shared: Shared): PoolSet {
  return new PoolSet((plan, before) => new PoolRuntime(plan, shared, before), plans)
}
