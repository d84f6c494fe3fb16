/**
 * Lets a cluster's only node serve while it cannot be elected, as after a restart without its witness. While it leads,
 * it is the anchor and needs nothing from here. docs/internals/leases.md has the safety argument.
 */
import type { Clock, Timer } from '../contract/environment.ts'
import type { Raft } from '../core/raft.ts'
import { atLeastBalanced } from '../core/timing.ts'
import type { PeerMessage } from '../core/types.ts'
import { isNewer } from './dynamic-quorum.ts'

/**
 * How long the node leaves to a regular election before it serves alone. With less, an ordinary start would be reported
 * as a loss of the quorum, and a node whose disk was reverted would serve before the members that joined since have
 * connected. More prolongs the outage of a restart without the witness.
 */
export const electionWaitMs = 2500

interface Options {
  readonly raft: Raft
  readonly clock: Clock
  readonly standAlone: (untilMs: number) => void
}

export class OnlyNode {
  readonly #options: Options
  #timer: Timer | undefined
  /** When this node last knew a leader with a lease, or a member that could become one. */
  #waitingSinceMs = 0

  constructor(options: Options) {
    this.#options = options
  }

  /** Call after every input to the core. */
  follow(): void {
    const { raft, clock } = this.#options
    if (this.#timer !== undefined || raft.leader !== '' || !raft.isOnlyNode) return
    this.#waitingSinceMs = clock.now()
    this.#renew()
  }

  /** A node that serves alone supports no other member, so it stops for one that leads or has a newer log. */
  heard(message: PeerMessage): void {
    const { raft, clock } = this.#options
    if (this.#timer === undefined) return
    const { lastIndex } = raft
    const isAhead =
      message.type === 'pre-vote' && isNewer(message, { lastIndex, lastTerm: raft.termAt(lastIndex) ?? 0 })
    if (isAhead || message.type === 'heartbeat') this.#waitingSinceMs = clock.now()
  }

  stop(): void {
    this.#options.clock.cancel(this.#timer)
  }

  #renew(): void {
    const { raft, clock, standAlone } = this.#options
    const now = clock.now()
    this.#timer = undefined
    if (!raft.isOnlyNode || raft.lease(now) !== undefined || (raft.leader !== '' && raft.leader !== raft.id)) return
    const { heartbeatMs, leaseMs } = atLeastBalanced(raft.timing)
    this.#timer = clock.after(heartbeatMs, () => this.#renew(), true)
    if (now - this.#waitingSinceMs >= electionWaitMs) standAlone(now + leaseMs)
  }
}
