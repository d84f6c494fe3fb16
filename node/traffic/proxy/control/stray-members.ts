/** Removed members whose connections still drain. No gate covers those, so they could write beside an active member. */
import type { PoolPlan } from '../route/table.ts'
import type { Shared } from '../shared/memory.ts'

/** A worker that still has the old table can connect to a removed member. */
const keepIdleMs = 5000

/** Port 0 stands for every port. */
function sharesServer(a: PoolPlan, b: PoolPlan): boolean {
  return a.members.some(({ address, port }) =>
    b.members.some((other) => other.address === address && (other.port === port || other.port === 0 || port === 0)),
  )
}

export class StrayMembers {
  readonly #shared: Shared
  readonly #bySlot = new Map<number, { readonly pool: PoolPlan; readonly sinceMs: number; isCut: boolean }>()

  constructor(shared: Shared) {
    this.#shared = shared
  }

  add(slot: number, pool: PoolPlan, nowMs: number): void {
    this.#bySlot.set(slot, { pool, sinceMs: nowMs, isCut: false })
  }

  delete(slot: number): void {
    this.#bySlot.delete(slot)
  }

  /**
   * Closes the connections of a single-active pool's predecessors: its own earlier versions, and removed pools that
   * shared a server with it. @returns whether it has any
   */
  cutFor(gated: PoolPlan, present: ReadonlySet<string>): boolean {
    const isPredecessor = new Map<PoolPlan, boolean>()
    for (const [slot, stray] of this.#bySlot) {
      const { pool } = stray
      if (!isPredecessor.has(pool))
        isPredecessor.set(pool, pool.name === gated.name || (!present.has(pool.name) && sharesServer(pool, gated)))
      if (!isPredecessor.get(pool)) continue
      stray.isCut = true
      this.#shared.cut(slot, true)
    }
    return [...isPredecessor.values()].includes(true)
  }

  get isClosing(): boolean {
    return [...this.#bySlot].some(([slot, { isCut }]) => isCut && this.#shared.active(slot) > 0)
  }

  prune(nowMs: number): void {
    for (const [slot, { sinceMs }] of this.#bySlot)
      if (nowMs - sinceMs >= keepIdleMs && this.#shared.active(slot) === 0) this.#bySlot.delete(slot)
  }
}
