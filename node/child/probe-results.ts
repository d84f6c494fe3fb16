/** Adds the results of health checks to the members of a status report. Unchanged members stay the same objects. */
import type { HealthMonitor, MemberHealthStatus } from '../traffic/health/monitor.ts'
import type { MemberCounters } from '../observe/counters.ts'
import { isSameData } from '../observe/rows/diff.ts'
import { changedPositions, NextList } from '../observe/rows/next-list.ts'

/**
 * Reports and live updates go out every second, and a coded result is several times as long as its text. A node with
 * more members sends codes only for members that are not up, and only for this many.
 */
export const maxCodedProbes = 200
/**
 * The text of a result changes with nearly every probe (`200 in 3 ms`). Each report refreshes it for this many members
 * in rotation, and for every member whose health or counters have changed.
 */
export const refreshedPerReport = 500

export class ProbeResults {
  #counters: readonly MemberCounters[] = []
  #members: readonly MemberCounters[] = []
  #refreshFrom = 0
  #slowPools: ReadonlySet<string> = new Set()
  /** By position, 1: the member has a coded result or flows in the kernel, so each report must look at it. */
  #isSpecial = new Uint8Array(0)

  /**
   * @param kernelFlows the flows that the kernel forwards to a member, which count as `active`; undefined: none
   * @param slowPools the pools with slow members, which the counters show only as up
   * @param standbyChanges the pools whose standbys have changed, which the counters show only as down
   */
  addTo(
    counters: readonly MemberCounters[],
    statusOf: (pool: string, member: string) => MemberHealthStatus | undefined,
    kernelFlows: ((member: MemberCounters) => number) | undefined,
    slowPools: ReadonlySet<string> = new Set(),
    standbyChanges: ReadonlySet<string> = new Set(),
  ): readonly MemberCounters[] {
    const refreshFrom = this.#refreshFrom < counters.length ? this.#refreshFrom : 0
    const refreshEnd = refreshFrom + refreshedPerReport
    const shift = this.#counters.length - counters.length
    const next = new NextList(this.#members)
    const isSpecial = new Uint8Array(counters.length)
    const changedPools = slowPools.symmetricDifference(this.#slowPools).union(standbyChanges)
    this.#slowPools = slowPools
    let codes = 0
    const toVisit = this.#toVisit(counters, kernelFlows !== undefined || changedPools.size > 0)
    toVisit.fill(1, refreshFrom, refreshEnd)
    for (let at = toVisit.indexOf(1); at >= 0; at = toVisit.indexOf(1, at + 1)) {
      const one = counters[at]!
      const known = Object.is(this.#counters[at], one) ? at : at + shift
      const isKnown = Object.is(this.#counters[known], one)
      const isDue = (at >= refreshFrom && at < refreshEnd) || (changedPools.size > 0 && changedPools.has(one.pool))
      if (isKnown && !isDue && kernelFlows === undefined && this.#isSpecial[known] === 0) {
        next.set(at, this.#members[known]!)
        continue
      }
      const active = one.active + (kernelFlows?.(one) ?? 0)
      let member = isKnown ? this.#members[known] : undefined
      const hasSurplusCode = codes >= maxCodedProbes && member?.lastProbeCoded !== undefined
      if (member?.active !== active || hasSurplusCode || isDue) {
        const status = statusOf(one.pool, one.member)
        const wantsCode = counters.length <= maxCodedProbes || (status?.health !== 'up' && codes < maxCodedProbes)
        const fresh = withStatus(one, active, status, wantsCode)
        if (member?.lastProbe !== fresh.lastProbe || !isSameData(fresh, member)) member = fresh
      }
      if (member.lastProbeCoded !== undefined) codes++
      if (member.lastProbeCoded !== undefined || active !== one.active) isSpecial[at] = 1
      next.set(at, member)
    }
    this.#refreshFrom = refreshEnd
    this.#isSpecial = isSpecial
    this.#counters = counters
    return (this.#members = next.finish(counters.length))
  }

  /** By position, 1: the member is special, or its counters may have changed. */
  #toVisit(counters: readonly MemberCounters[], wantsAll: boolean): Uint8Array {
    const changed = changedPositions(this.#counters, counters)
    if (wantsAll || changed === undefined || counters.length !== this.#counters.length)
      return new Uint8Array(counters.length).fill(1)
    const toVisit = this.#isSpecial.slice()
    for (const at of changed) toVisit[at] = 1
    return toVisit
  }
}

/** Adds `slow` and `standby`, which the proxy does not know, to the members of a scrape. */
export function* withHealthFlags(
  members: Iterable<MemberCounters>,
  monitor: Pick<HealthMonitor, 'slowPools' | 'statusOf'>,
): Generator<MemberCounters> {
  const slowPools = monitor.slowPools()
  for (const one of members) {
    const mayHaveFlag = one.health === 'down' || (one.health === 'up' && slowPools.has(one.pool))
    const status = mayHaveFlag ? monitor.statusOf(one.pool, one.member) : undefined
    yield status?.standby ? { ...one, standby: true } : status?.slow ? { ...one, slow: true } : one
  }
}

function withStatus(
  counters: MemberCounters,
  active: number,
  status: MemberHealthStatus | undefined,
  wantsCode: boolean,
): MemberCounters {
  const member = { ...counters }
  member.active = active
  if (status === undefined) return member
  member.lastProbe = status.lastProbe
  if (wantsCode && status.lastProbeCoded !== undefined) member.lastProbeCoded = status.lastProbeCoded
  // Only the proxy knows the results of passive health checks.
  if (counters.health === 'ejected') return member
  member.health = status.health
  if (status.slow) member.slow = true
  if (status.standby) member.standby = true
  member.healthSinceEpochMs = status.sinceEpochMs
  return member
}
