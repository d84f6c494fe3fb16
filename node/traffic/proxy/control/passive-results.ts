/** Reads what the workers have counted of members' live traffic, as the input of an ejection. Main thread. */
import { MemberComparison } from '../../health/comparison.ts'
import { failsTooOften, type EjectionInput } from '../../health/ejection.ts'
import type { MemberPlan, PoolPlan } from '../route/table.ts'
import { MemberField, type Shared } from '../shared/memory.ts'

/** Requests and failures of a pool's members when a window began, by slot. */
interface Window {
  readonly sinceMs: number
  readonly counted: Map<number, readonly [requests: number, failures: number]>
}

type Failures = Omit<EjectionInput, 'candidate' | 'hasRecovered'>

const nobody: ReadonlySet<number> = new Set()

export class PassiveResults {
  readonly #shared: Shared
  /** The error-rate windows, by pool slot. */
  readonly #windows = new Map<number, Window>()
  /** By slot, for pools with `minimumClients` that have had a failure. */
  readonly #comparisons = new Map<number, MemberComparison>()

  constructor(shared: Shared) {
    this.#shared = shared
  }

  removePool(poolSlot: number): void {
    this.#windows.delete(poolSlot)
    this.#comparisons.delete(poolSlot)
    this.#shared.failedPaths.watch(poolSlot, [])
  }

  /** Forgets a member's failures. @returns how many it had in a row */
  clear(slot: number, poolSlot: number | undefined): number {
    if (poolSlot !== undefined) this.#windows.get(poolSlot)?.counted.delete(slot)
    return Atomics.exchange(this.#shared.failures, slot, 0)
  }

  /** Whether `read` should be called regularly, and not only after the pool's next failure. */
  isUnsettled({ slot, health }: PoolPlan): boolean {
    return health.errorRate !== undefined || this.#comparisons.get(slot)?.hasRecentFailures === true
  }

  /**
   * @param getsTraffic whether a member is in service and not ejected
   * @returns the failures of each member, in the pool's order
   */
  read(pool: PoolPlan, getsTraffic: (member: MemberPlan) => boolean, nowMs: number): Failures[] {
    const { failures, failedClients, failedPaths } = this.#shared
    const failing = this.#failing(pool, nowMs)
    const counts = pool.members.map(({ slot }) => ({
      failures: Atomics.load(failures, slot),
      failing: failing.has(slot),
    }))
    if ((pool.health.ejection!.minimumClients ?? 1) === 1) {
      if (this.#comparisons.delete(pool.slot)) failedPaths.watch(pool.slot, [])
      return counts
    }
    if (!this.#comparisons.has(pool.slot) && counts.every((one) => one.failures === 0 && !one.failing)) return counts
    const verdicts = this.#compare(pool, pool.members.filter(getsTraffic), nowMs)
    return pool.members.map(({ slot }, at) => {
      const { ownFailures = 0, othersWork = false } = verdicts.get(slot) ?? {}
      return {
        failures: counts[at]!.failures,
        failing: counts[at]!.failing && othersWork,
        clients: counts[at]!.failures === 0 ? 0 : failedClients.count(slot),
        ownFailures: failedPaths.mayBeFaultOfPath(pool.slot, slot) ? 0 : ownFailures,
      }
    })
  }

  #compare(pool: PoolPlan, serving: readonly MemberPlan[], nowMs: number): ReturnType<MemberComparison['update']> {
    const shared = this.#shared
    const comparison = this.#comparisons.get(pool.slot) ?? new MemberComparison()
    this.#comparisons.set(pool.slot, comparison)
    const results = serving.map(({ slot }) => ({
      slot,
      successesTotal: shared.memberTotal(slot, MemberField.successes),
      failuresTotal: Atomics.load(shared.failuresTotal, slot),
      consecutiveFailures: Atomics.load(shared.failures, slot),
      isRefusing: Atomics.load(shared.refusals, slot) === 1,
    }))
    const verdicts = comparison.update(results, nowMs)
    const suspects = results.filter((one) => one.consecutiveFailures > 0 && verdicts.get(one.slot)!.othersWork)
    // Workers decode each request's target while a path is watched, so the last update for a while ends that.
    shared.failedPaths.watch(pool.slot, comparison.hasRecentFailures ? suspects.map(({ slot }) => slot) : [])
    return verdicts
  }

  /** Slots of the members whose error rate in the window that has just ended was too high. */
  #failing({ slot: poolSlot, members, health: { errorRate } }: PoolPlan, nowMs: number): ReadonlySet<number> {
    if (errorRate === undefined) {
      this.#windows.delete(poolSlot)
      return nobody
    }
    const window = this.#windows.get(poolSlot)
    if (window !== undefined && nowMs - window.sinceMs < errorRate.windowMs) return nobody
    const shared = this.#shared
    const counted: Window['counted'] = new Map()
    const failing = new Set<number>()
    for (const { slot } of members) {
      const requests =
        shared.memberTotal(slot, MemberField.requests) + shared.memberTotal(slot, MemberField.connectFailures)
      const failures = Atomics.load(shared.failuresTotal, slot)
      counted.set(slot, [requests, failures])
      const before = window?.counted.get(slot)
      if (before !== undefined && failsTooOften(requests - before[0], (failures - before[1]) | 0, errorRate))
        failing.add(slot)
    }
    this.#windows.set(poolSlot, { sinceMs: nowMs, counted })
    return failing
  }
}
