/**
 * Decides when a change of this voter's grants is reported. A leader takes an expired grant as its holder's failure.
 * But grants also expire while the leader itself is stalled, with their renewals unread in its socket. Reports therefore
 * wait briefly after a stall. Leases do not depend on them.
 */
import type { NodeId, Timing } from '../core/types.ts'

type Grants = ReadonlyMap<string, NodeId>

export class GrantReports {
  #reported: Grants = new Map()
  /** The time of the last call, if this node was the leader then. Only a leader runs at every heartbeat. */
  #ledMs: number = Infinity
  #resumeMs: number | undefined

  /** Whether to report `grants` now. Call it after every input. */
  isDue(grants: Grants, leads: boolean, timing: Timing, nowMs: number): boolean {
    // A second stall does not extend the wait, so that a slow leader still notices failures.
    if (nowMs - this.#ledMs > timing.leaseMs / 2) this.#resumeMs ??= nowMs + 2 * timing.heartbeatMs
    this.#ledMs = leads ? nowMs : Infinity
    if (this.#resumeMs !== undefined && nowMs < this.#resumeMs) return false
    this.#resumeMs = undefined
    const before = this.#reported
    if (grants === before) return false
    this.#reported = grants
    return grants.size !== before.size || [...grants].some(([name, holder]) => before.get(name) !== holder)
  }
}
