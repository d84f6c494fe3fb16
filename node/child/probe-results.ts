/** Adds the results of health checks to the members of a status report. Pure. */
import type { Coded } from '../../messages/message.ts'
import type { MemberCounters, MemberHealth } from '../observe/counters.ts'
import { MemberFinder } from '../observe/members/finder.ts'

/**
 * Reports and live updates go out every second, and a coded result is several times as long as its text. A node with
 * more members sends codes only for members that are not up, and only for this many.
 */
export const maxCodedProbes = 200

type ProbeResult = Coded<'lastProbe'> & {
  readonly pool: string
  readonly member: string
  readonly health: MemberHealth
  readonly sinceEpochMs: number
}

export function withProbeResults(
  members: readonly MemberCounters[],
  results: readonly ProbeResult[],
): MemberCounters[] {
  const finder = new MemberFinder(results)
  let codes = 0
  return members.map((member) => {
    const result = finder.find(member.pool, member.member)
    if (result === undefined) return member
    const { health, sinceEpochMs, lastProbe } = result
    const wantsCode = members.length <= maxCodedProbes || (health !== 'up' && codes < maxCodedProbes)
    const lastProbeCoded = wantsCode ? result.lastProbeCoded : undefined
    if (lastProbeCoded !== undefined) codes++
    // Only the proxy knows the results of passive health checks.
    const probed =
      member.health === 'ejected'
        ? { ...member, lastProbe }
        : { ...member, health, healthSinceEpochMs: sinceEpochMs, lastProbe }
    return lastProbeCoded === undefined ? probed : { ...probed, lastProbeCoded }
  })
}
