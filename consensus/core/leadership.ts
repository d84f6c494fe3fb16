/**
 * The state of one term's leader: heartbeats and their acknowledgements (for the lease and
 * check-quorum), replication, and a transfer in progress. Pure.
 */
import { clusterMessages } from '../../messages/en/cluster.ts'
import { coded, type Coded } from '../../messages/message.ts'
import { Anchor } from './anchor.ts'
import { HeartbeatClock } from './lease.ts'
import type { Outbox } from './outbox.ts'
import type { Preferred } from './preference.ts'
import type { Progress } from './progress.ts'
import { reachedByMajority } from './quorum.ts'
import { Reads } from './reads.ts'
import type { Replication } from './replication.ts'
import type { Probe } from './succession.ts'
import { atLeastBalanced, LeaderTiming, timingOf } from './timing.ts'
import type { Membership, NodeId, Timing, TimingProfile } from './types.ts'

/** A peer at most this many entries behind (one message) has caught up: it can be promoted, or take over. */
export const caughtUpEntries = 256

/** Minimum interval between the extra heartbeats that reads and pre-votes trigger, so that many share one. */
const readHeartbeatMs = 2

export interface Transfer {
  readonly to: NodeId
  readonly deadlineMs: number
  /** Whether the target was told to start an election (`timeout-now`) since the last heartbeat. */
  asked: boolean
}

export type TransferResult = { readonly ok: true; readonly to: NodeId } | ({ readonly ok: false } & Coded<'detail'>)

export interface LeadershipOptions {
  readonly self: NodeId
  /** The timing profile that the voters used before this election. */
  readonly timing: Timing
  readonly term: number
  readonly replication: Replication
  readonly now: number
  /** Index of the no-op that starts the term. */
  readonly noopIndex: number
  /** True if other voters took part in the election: this node then stored its own vote before it counted theirs. */
  readonly votesDurable: boolean
}

export class Leadership {
  readonly replication: Replication
  readonly noopIndex: number
  /**
   * The lease needs this entry committed: the last one of earlier terms. This leader then knows the current state, and
   * every later leader has its membership. A sole voter needs its no-op, which is written together with its vote.
   */
  readonly leaseIndex: number
  readonly #self: NodeId
  readonly timing: LeaderTiming
  readonly #term: number
  /** When this leader was elected, or has last resumed its term. */
  electedMs: number
  readonly #votesDurable: boolean
  readonly #clock = new HeartbeatClock()
  readonly #reads = new Reads()
  #lastHeartbeatMs = -Infinity
  heartbeatDueMs: number
  transfer: Transfer | undefined
  /** Set when a leadership transfer starts. This leader then has no lease for the rest of its term (safety rule 4). */
  leaseGivenUp = false
  /** Deadline for removing the node marked as `leaving`. A mark left by an earlier leader is cleared at once. */
  leavingUntilMs = -Infinity
  readonly anchor: Anchor
  /** The newest no-op entry appended to test which voters' disks work (`succession.ts`). */
  probe: Probe | undefined

  constructor(options: LeadershipOptions) {
    this.anchor = new Anchor(options.self, options.now)
    this.#self = options.self
    this.timing = new LeaderTiming(options.timing)
    this.#term = options.term
    this.replication = options.replication
    this.noopIndex = options.noopIndex
    this.leaseIndex = options.votesDurable ? options.noopIndex - 1 : options.noopIndex
    this.electedMs = options.now
    this.#votesDurable = options.votesDurable
    this.heartbeatDueMs = options.now
  }

  /**
   * Continues after a step-down by check-quorum, with a log that ends at `lastIndex`. As after an election, the peers
   * get time to respond, and nothing is assumed about their logs: one may have been lost or reverted meanwhile.
   */
  resume(lastIndex: number, now: number): void {
    for (const [id, { leavingIndex }] of this.replication.peers)
      if (leavingIndex === undefined) this.replication.resetPeer(id, lastIndex, now)
    this.electedMs = this.anchor.electedMs = this.heartbeatDueMs = now
  }

  /** Send time of the newest heartbeat that a majority has acknowledged. The leader counts itself as current. */
  #quorumSentMs(membership: Membership, now: number): number {
    return reachedByMajority(membership.voters, (id) =>
      id === this.#self ? now : (this.replication.get(id)?.ackedSentMs ?? -Infinity),
    )
  }

  /** Check-quorum (safety rule 10): when the leader must step down unless a majority acknowledges a heartbeat. */
  quorumDueMs(membership: Membership, now: number): number {
    return Math.max(this.#quorumSentMs(membership, now), this.electedMs) + this.timing.asked(now).maxElectionMs
  }

  /** Expiry of the lease, whether backed by a majority or by dynamic quorum. No other leader can exist before then. */
  quorumLeaseMs(membership: Membership, now: number): number {
    return this.leaseGivenUp ? -Infinity : Math.max(this.majorityLeaseMs(membership, now), this.anchor.leaseUntilMs)
  }

  /** Expiry of the lease that a majority's acknowledgements support, without any extension by dynamic quorum. */
  majorityLeaseMs(membership: Membership, now: number): number {
    const untilMs = reachedByMajority(membership.voters, (id) =>
      id === this.#self ? Infinity : (this.replication.get(id)?.leaseUntilMs ?? -Infinity),
    )
    return untilMs === Infinity ? now + this.timing.wanted.leaseMs : untilMs
  }

  /** Until when a majority has promised not to elect another leader. Later than the end of any lease it granted. */
  quorumPromisedMs(membership: Membership, now: number): number {
    const untilMs = reachedByMajority(membership.voters, (id) =>
      id === this.#self ? Infinity : (this.replication.get(id)?.promisedUntilMs ?? -Infinity),
    )
    return untilMs === Infinity ? now + this.timing.asked(now).minElectionMs : untilMs
  }

  /** The newest heartbeat that a majority has acknowledged. */
  #quorumSequence(membership: Membership): number {
    return reachedByMajority(membership.voters, (id) =>
      id === this.#self ? Infinity : (this.replication.get(id)?.ackedSequence ?? 0),
    )
  }

  /** Whether this leader may keep its lease without a majority (dynamic quorum). False once a transfer has begun. */
  get isAnchor(): boolean {
    return this.anchor.sinceMs < Infinity && !this.leaseGivenUp
  }

  get canQueueRead(): boolean {
    return !this.#reads.isFull
  }

  /** Queues a read until a majority acknowledges the next heartbeat, and brings that heartbeat forward. */
  waitToRead(id: number, index: number, now: number): void {
    this.#reads.wait(id, index, this.#clock.sequence + 1)
    this.heartbeatSoon(now)
  }

  /** Brings the next heartbeat forward. */
  heartbeatSoon(now: number): void {
    this.heartbeatDueMs = Math.min(this.heartbeatDueMs, Math.max(now, this.#lastHeartbeatMs + readHeartbeatMs))
  }

  /** Completes the reads that a majority has confirmed. */
  confirmReads(membership: Membership, outbox: Outbox): void {
    if (this.#reads.firstSequence === undefined) return
    this.#reads.confirmed(this.#quorumSequence(membership), outbox)
  }

  failReads(outbox: Outbox): void {
    this.#reads.fail(outbox)
  }

  /** The highest index stored on a majority. The leader counts its own log only up to `stableIndex`. */
  matchedByMajority(membership: Membership, stableIndex: number): number {
    return reachedByMajority(membership.voters, (id) =>
      id === this.#self ? stableIndex : (this.replication.get(id)?.matchIndex ?? 0),
    )
  }

  nextDeadline(membership: Membership, now: number): number {
    const quorumDueMs = this.isAnchor ? Infinity : this.quorumDueMs(membership, now)
    return Math.min(this.heartbeatDueMs, quorumDueMs, this.transfer?.deadlineMs ?? Infinity)
  }

  /**
   * A sole voter elects itself before its vote is durable, and writes the vote together with its no-op. Until then it
   * must send nothing to learners: after a crash it would reuse the term with different entries. Any other leader's
   * vote was durable before it won.
   */
  maySend(stableIndex: number): boolean {
    return this.#votesDurable || stableIndex >= this.noopIndex
  }

  /** Registers a heartbeat and sends it to every peer. */
  sendHeartbeats(outbox: Outbox, commitIndex: number, stableIndex: number, now: number): void {
    // Keep a steady interval, but do not make up for heartbeats missed during a pause.
    const asked = this.timing.asked(now)
    const intervalMs = this.#intervalMs(asked, now)
    const next = this.heartbeatDueMs + intervalMs
    this.heartbeatDueMs = next > now ? next : now + intervalMs
    if (!this.maySend(stableIndex)) return
    this.#lastHeartbeatMs = now
    const sequence = this.#clock.sent(now)
    for (const [id, progress] of this.replication.peers) {
      // Cap the commit index at the peer's match index: beyond that, its log may differ from the leader's.
      const commit = Math.min(commitIndex, progress.matchIndex)
      outbox.send({
        type: 'heartbeat',
        from: this.#self,
        to: id,
        term: this.#term,
        sequence,
        commit,
        profile: asked.profile,
      })
    }
  }

  /** Changes the timing profile, and makes the next heartbeat due at once to announce it. */
  setTiming(timing: Timing, now: number): void {
    if (timing === this.timing.wanted) return
    this.timing.change(timing, now)
    this.replication.setTiming(timing)
    this.heartbeatDueMs = Math.min(this.heartbeatDueMs, now)
  }

  /** Milliseconds to the next heartbeat. Stays short while a peer uses a faster profile, which would time out. */
  #intervalMs(asked: Timing, now: number): number {
    let intervalMs = this.timing.wanted.heartbeatMs
    for (const progress of this.replication.peers.values()) {
      if (progress.profile === undefined || progress.profile === asked.profile || !this.responds(progress, now))
        continue
      intervalMs = Math.min(intervalMs, timingOf(progress.profile).heartbeatMs)
    }
    return intervalMs
  }

  /**
   * Records that `from` acknowledged heartbeat `sequence` while its log ended at `lastIndex`. By acknowledging, the
   * peer promised not to vote for the minimum election timeout of `profile`.
   */
  acknowledged(
    from: NodeId,
    sequence: number,
    lastIndex: number,
    profile: TimingProfile | undefined,
    now: number,
  ): void {
    const progress = this.replication.get(from)
    const sentMs = this.#clock.sentAt(sequence)
    if (progress === undefined || sentMs === undefined) return
    // The peer was silent for an election timeout, so assume that the snapshot being sent to it was lost.
    if (progress.state === 'snapshot' && now - progress.heardMs > this.timing.asked(now).maxElectionMs)
      progress.becomeProbe()
    progress.heardMs = now
    // Use the timing profile in the reply: the reply may predate a change, or the peer may not know the new profile.
    const promised = timingOf(profile)
    const leaseMs = Math.min(promised.leaseMs, this.timing.wanted.leaseMs)
    progress.leaseUntilMs = Math.max(progress.leaseUntilMs, sentMs + leaseMs)
    progress.promisedUntilMs = Math.max(progress.promisedUntilMs, sentMs + promised.minElectionMs)
    if (sentMs > progress.ackedSentMs) {
      if (sentMs - progress.ackedSentMs > atLeastBalanced(this.timing.wanted).minElectionMs)
        progress.answeringSinceMs = sentMs
      progress.ackedSentMs = sentMs
      progress.profile = promised.profile
    }
    if (sequence > progress.ackedSequence) progress.ackedSequence = sequence
    progress.observed(lastIndex, sentMs)
  }

  /** Whether the peer needs no snapshot and acknowledged a heartbeat sent within the minimum election timeout. */
  responds(progress: Progress, now: number): boolean {
    return (
      progress.state !== 'snapshot' && progress.ackedSentMs > now - atLeastBalanced(this.timing.wanted).minElectionMs
    )
  }

  /**
   * Chooses the target of a transfer. Without `to`, it considers responsive voters other than witnesses and recently
   * failed targets: the preferred node if it is nearly caught up, otherwise the most up-to-date one.
   */
  transferTarget(membership: Membership, to: NodeId | undefined, preferred: Preferred, now: number): TransferResult {
    if (this.transfer !== undefined)
      return { ok: false, ...coded('detail', clusterMessages.alreadyHandingOver({ node: this.transfer.to })) }
    if (to === this.#self) return { ok: false, ...coded('detail', clusterMessages.alreadyLeader({ node: to })) }
    if (to !== undefined && !membership.voters.some((voter) => voter.id === to)) {
      return { ok: false, ...coded('detail', clusterMessages.notVoter({ node: to })) }
    }
    let best: NodeId | undefined
    let bestMatch = -1
    let isBehind = false
    for (const { id, role } of membership.voters) {
      if (to === undefined ? role !== 'node' || preferred.avoids(id, now) : id !== to) continue
      const progress = this.replication.get(id)
      if (progress === undefined || !this.responds(progress, now)) continue
      if (!this.replication.fitsSendWindow(progress)) {
        isBehind = true
        continue
      }
      const match = progress.matchIndex + (id === preferred.id ? caughtUpEntries : 0)
      if (match <= bestMatch) continue
      best = id
      bestMatch = match
    }
    if (best !== undefined) return { ok: true, to: best }
    // Refuse the transfer rather than stop serving VIPs for a target that could not catch up in time.
    if (to === undefined)
      return { ok: false, ...coded('detail', isBehind ? clusterMessages.allBehind() : clusterMessages.noneResponds()) }
    const reason = isBehind ? clusterMessages.behind({ node: to }) : clusterMessages.notResponding({ node: to })
    return { ok: false, ...coded('detail', reason) }
  }
}
