/**
 * Dynamic quorum (safety rule 11). When so many voters are silent that one more failure would end the majority, the
 * leader commits a membership that names it as the *anchor*: its lease then needs no other voter, and no election
 * succeeds without its vote. docs/internals/leases.md has the safety argument. One instance per leadership. Pure.
 */
import { onlyNodeOf } from './membership.ts'
import type { Progress } from './progress.ts'
import { majority } from './quorum.ts'
import { atLeastBalanced, longestPromiseMs } from './timing.ts'
import type { Membership, NodeId, Timing } from './types.ts'

/** How long a returning voter must respond before it counts again: just after a start, it cannot support leases. */
const returnMs = longestPromiseMs + 200
/** How long a voter counts as silent after it has announced its stop, although it still responds. */
const stoppingMs = 2000

/** How long a voter must be silent before the leader may drop the need for a majority; `unknown` until configured. */
export type DynamicQuorum = { readonly afterMs: number } | 'off' | 'unknown'

export interface AnchorView {
  readonly membership: Membership
  readonly setting: DynamicQuorum
  readonly timing: Timing
  readonly progressOf: (id: NodeId) => Progress | undefined
}

export class Anchor {
  readonly #self: NodeId
  /** A voter's silence counts from this time at the earliest. */
  electedMs: number
  /** When this leader learned that the entry making it the anchor had committed; `Infinity` if it is not the anchor. */
  sinceMs = Infinity
  /** Expiry time of the lease that this leader, as the anchor, grants itself without a majority. */
  leaseUntilMs = -Infinity
  /** The node must stay the anchor and refuse votes until this time: the end of its self-granted lease, plus margin. */
  promisedUntilMs = -Infinity
  /** Like `promisedUntilMs`, for per-resource leases. They outlive a leadership transfer, so it must wait for them. */
  namesPromisedUntilMs = -Infinity
  /** Set when the anchor role is about to end. The leader then renews a lease by itself only just before expiry. */
  #releasing = false
  #deferredUntilMs = -Infinity
  #stopping = { id: '', untilMs: -Infinity }

  constructor(self: NodeId, electedMs: number) {
    this.#self = self
    this.electedMs = electedMs
  }

  /** Records that the voter `id` is about to stop, so that this leader becomes the anchor while it still has its vote. */
  expectStop(id: NodeId, now: number): void {
    this.#stopping = { id, untilMs: now + stoppingMs }
  }

  /** Until `untilMs`, lets this leader's self-granted leases run out, because a leadership transfer waits for that. */
  deferRenewal(untilMs: number): void {
    this.#deferredUntilMs = untilMs
  }

  /** Whether a majority-backed lease that ends at `untilMs` is so close to expiry that this leader should extend it. */
  needsRenewal(untilMs: number, timing: Timing, now: number): boolean {
    const isDeferred = this.#releasing || now < this.#deferredUntilMs
    const marginMs = 1.5 * timing.heartbeatMs
    return untilMs - now < (isDeferred ? marginMs : timing.leaseMs - marginMs)
  }

  /** The voter that should keep its lease without a majority (the anchor), or undefined for none. Never a witness. */
  wanted({ membership, setting, timing, progressOf }: AnchorView, now: number): NodeId | undefined {
    const { voters, anchor } = membership
    const recentMs = now - atLeastBalanced(timing).minElectionMs
    let silent = 0
    let responding = 0
    let steady = 0
    for (const { id } of voters) {
      const progress = progressOf(id)
      const ackedMs = id === this.#self ? now : (progress?.ackedSentMs ?? -Infinity)
      if (ackedMs > recentMs) responding += 1
      if (typeof setting === 'object' && id === this.#stopping.id && now < this.#stopping.untilMs) {
        silent += 1
        continue
      }
      if (id === this.#self || (ackedMs > recentMs && now - progress!.answeringSinceMs >= returnMs)) steady += 1
      if (typeof setting === 'object' && now - Math.max(ackedMs, this.electedMs) >= setting.afterMs) silent += 1
    }
    const needed = majority(voters.length)
    // A witness serves nothing, so as the leader it ends the role instead of taking it over.
    const mayHold = voters.some(({ id, role }) => id === this.#self && role === 'node')
    // Without a majority, a change of anchor could not commit, and merely appending it would end the anchor's lease.
    const mayChange = responding >= needed
    this.#releasing = mayChange && (setting === 'off' || !mayHold || steady > needed || steady === voters.length)
    if (!mayChange) return anchor
    if (onlyNodeOf(membership) === this.#self) {
      // The only node is the anchor without an entry, until a learner is promoted.
      this.#releasing = membership.learners.length > 0
      return undefined
    }
    if (this.#releasing) return undefined
    // A new leader takes over the anchor role at once, because the previous anchor may be about to stop.
    if (anchor !== undefined) return this.#self
    const losesPeer = voters.length === 2 && now < this.#stopping.untilMs
    return silent > 0 && (voters.length - silent === needed || losesPeer) ? this.#self : undefined
  }
}
