/**
 * Election timers of one node: when it campaigns, until when it must not vote, and who has replied. Pure. `Raft` itself
 * keeps the role, the term and the vote.
 */
import { diskStallMs } from './timing.ts'
import type { NodeId, Timing } from './types.ts'

export class Election {
  /** The timing profile of the current leader, or of the last known one. */
  timing: Timing
  readonly #random: () => number
  /** When this node campaigns unless it hears from a leader. */
  dueMs = Infinity
  /** When a candidate resends its vote request to the voters that have not replied. */
  resendMs = Infinity
  /** No votes before this time, because a leader may hold a lease that this node acknowledged (safety rule 3). */
  stickyUntilMs: number
  /** No pre-votes before this time, so that the candidate that got this node's vote has time to win. */
  graceUntilMs = -Infinity
  /** No campaigns before this time, because the local disk is considered stalled (safety rule 9). */
  stalledUntilMs = -Infinity
  /** Pre-votes received in the current round. Empty if this node has left the round to another. */
  readonly preVotes: Map<NodeId, boolean> = new Map()
  /** Votes received as this term's candidate. They outlast its timeout, because a voter's disk may be slow. */
  readonly votes: Map<NodeId, boolean> = new Map()
  /** Since when the term and vote are being written. Undefined once they are durable. */
  writingSinceMs: number | undefined
  /** How long the write of this node's last vote took: its only estimate of the other voters' disks. */
  voteWriteMs: number = 0
  /** The last leader that this node has followed or been; empty string if none, or once it has backed a successor. */
  lastLeader: NodeId = ''
  /** The term in which this node followed `lastLeader`; -1 if that leader is not expected to resume it. */
  followedTerm: number = -1
  /** When the candidate that has this node's vote last asked for it. */
  candidateHeardMs: number = -Infinity
  /** Before this time, this node neither campaigns nor grants pre-votes to others than `lastLeader`. */
  yieldsUntilMs: number = -Infinity
  /** When the first pre-vote round began that no voter has responded to. */
  #unansweredSinceMs: number | undefined
  /** The time from that round to the latest one. */
  #cutOffMs: number = 0
  /** The campaign that has this node's vote was started by a leadership transfer. */
  isTransfer = false
  /** Votes cast since a leader was last known. It grows when votes split, or when disks or the network are slow. */
  #votesCast = 0

  constructor(timing: Timing, random: () => number, stickyUntilMs: number) {
    this.timing = timing
    this.#random = random
    this.stickyUntilMs = stickyUntilMs
  }

  /**
   * A randomized election timeout in milliseconds. `first` uses the first half of the range. `second` uses the second
   * half plus half a heartbeat, so that a `first` node (the preferred leader) wins unless it is down.
   */
  timeout(turn: 'any' | 'first' | 'second' = 'any'): number {
    const { heartbeatMs, minElectionMs, maxElectionMs } = this.timing
    const range = maxElectionMs - minElectionMs
    const at = this.#random() * range
    if (turn === 'any') return minElectionMs + at
    return minElectionMs + at / 2 + (turn === 'first' ? 0 : range / 2 + heartbeatMs / 2)
  }

  /** A candidate's election timeout. It grows while elections keep failing. */
  campaignTimeout(): number {
    return this.timeout() * this.#backoffFactor()
  }

  /** Milliseconds before a failed campaign is retried. Short, because the election timeout has already passed. */
  retryDelay(): number {
    return this.timing.heartbeatMs * (0.5 + this.#random()) * this.#backoffFactor()
  }

  /** Records a message from the leader, and refuses votes for a minimum election timeout. */
  heardLeader(leader: NodeId, now: number): void {
    this.leaderKnown(leader)
    this.refuseVotesUntil(now + this.timing.minElectionMs)
  }

  /** Refuses votes until `untilMs`. Never shortens an earlier deadline, because a lease may depend on it. */
  refuseVotesUntil(untilMs: number): void {
    this.stickyUntilMs = Math.max(this.stickyUntilMs, untilMs)
  }

  /** Called when a leader is known, so that the next election starts without backoff or waits. */
  leaderKnown(leader: NodeId): void {
    this.lastLeader = leader
    this.#votesCast = 0
    this.#cutOffMs = 0
    this.#unansweredSinceMs = undefined
    this.graceUntilMs = this.yieldsUntilMs = -Infinity
    this.end()
  }

  /**
   * Gives the last leader `ms` to be heard again, because its silence may have been this node's own. This happens once
   * per lost leader, so that repeated pauses cannot prevent an election.
   */
  yieldToLastLeader(ms: number, now: number): void {
    if (this.yieldsUntilMs === -Infinity) this.yieldsUntilMs = now + ms
  }

  /**
   * Records a pre-vote request or reply. If earlier rounds got no response, this node was cut off. It then yields for
   * as long as that lasted, so that one lost datagram costs little, and at most for a minimum election timeout.
   */
  heardVoter(now: number): void {
    if (this.#cutOffMs > 0) this.yieldToLastLeader(Math.min(this.#cutOffMs, this.timing.minElectionMs), now)
    this.#cutOffMs = 0
    this.#unansweredSinceMs = undefined
  }

  /** Records a vote, possibly for this node, and starts the grace period in which that candidate can win. */
  voted(now: number): void {
    this.#votesCast += 1
    this.graceUntilMs = now + this.timing.heartbeatMs * 1.5 * this.#backoffFactor()
  }

  /**
   * Moves the timers of an election by the time for which the disk has held this node's vote back. It also leaves the
   * other voters twice that time, for a write in progress and for their vote: with less, candidates on slow disks
   * outbid each other, and with more, a split vote is repeated later.
   */
  voteStored(writeMs: number, now: number): void {
    const othersMs = 2 * Math.min(writeMs, diskStallMs)
    this.voteWriteMs = writeMs
    this.graceUntilMs += writeMs + othersMs
    this.dueMs = Math.max(this.dueMs, now + othersMs, this.graceUntilMs)
  }

  /** Starts a pre-vote round with this node's own grant. */
  beginPreVote(self: NodeId, now: number): void {
    this.preVotes.clear()
    this.preVotes.set(self, true)
    this.resendMs = Infinity
    this.#unansweredSinceMs ??= now
    this.#cutOffMs = now - this.#unansweredSinceMs
  }

  /** Starts a campaign with this node's own vote. */
  begin(self: NodeId): void {
    this.end()
    this.votes.set(self, true)
  }

  end(): void {
    this.preVotes.clear()
    this.votes.clear()
    this.resendMs = Infinity
  }

  /** Multiplies the timeouts after repeated failed elections: 1, 2, 4, 8, then 16. */
  #backoffFactor(): number {
    return 2 ** Math.max(0, Math.min(this.#votesCast - 1, 4))
  }
}
