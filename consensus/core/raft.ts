/**
 * The Raft core: one member's state machine. Its inputs are `step` (messages), `tick` (time), `propose` and the
 * driver's I/O completions. Its output is `ready`. It has no clock, timers, randomness or I/O of its own, so the same
 * inputs give the same outputs.
 *
 * Section numbers refer to Ongaro's dissertation, "Consensus: Bridging Theory and Practice" (2014): §3 the algorithm,
 * §3.10 leadership transfer, §4 membership, §6.2 check-quorum, §6.4.1 leases, §9.6 pre-vote. `../README.md` lists the
 * safety rules, and docs/internals/raft.md the arguments that go beyond the dissertation.
 */
import { clusterMessages } from '../../messages/en/cluster.ts'
import { coded, messageAt, type Message as UserMessage } from '../../messages/message.ts'
import type { DynamicQuorum } from './anchor.ts'
import { Election } from './election.ts'
import { checkpointsOf, History } from './history.ts'
import { LeaderPolicy } from './leader-policy.ts'
import { Leadership, type TransferResult } from './leadership.ts'
import { checkTiming } from './lease.ts'
import { Log } from './log.ts'
import {
  anchoredAt,
  anchorOf,
  changed,
  decodeMembership,
  encodeMembership,
  find,
  isPair,
  isSingleChange,
  isVoter,
  type MembershipChange,
  MembershipHistory,
  onlyNodeOf,
} from './membership.ts'
import type {
  CoreProposeResult,
  Preference,
  ProgressStatus,
  ProposeRefusal,
  RaftOptions,
  ReadAcceptance,
  ReadRefusal,
} from './options.ts'
import { Outbox } from './outbox.ts'
import { Preferred } from './preference.ts'
import type { Progress } from './progress.ts'
import { isQuorum, tally } from './quorum.ts'
import { Replication } from './replication.ts'
import { Stable } from './stable.ts'
import { couldWin, type Probe } from './succession.ts'
import { atLeastBalanced, longestPromiseMs, timingOf } from './timing.ts'
import type {
  Checkpoint,
  Entry,
  EntryType,
  HardState,
  Membership,
  Message,
  NodeId,
  NodeRole,
  Ready,
  Role,
  SnapshotMeta,
  Timing,
} from './types.ts'
import { isValidMessage } from './validate.ts'

/** Proposals beyond these limits are refused until earlier ones commit. */
const maxUncommittedEntries = 65_536
const maxUncommittedBytes = 64 * 1024 * 1024

/** How long a node of a two-node cluster stays marked as `leaving` if its removal does not follow. */
const leavingTimeoutMs = 5000

/** How long elections may skip the dynamic quorum anchor's vote after an operator confirms that it is off. */
const overrideMs = 10_000
const noOverride = { anchor: '', untilMs: -Infinity }

/** While a lost log is being restored, heartbeats may rest on acknowledgements from before the loss for this long. */
const lateHeartbeatMs = 5000

/**
 * How long a witness that was handed the leadership looks for another node before it hands back. That node must first
 * store the entries that it missed, which a shorter time would not allow on a slow disk. A longer one delays the
 * return to the previous holder if the other node has just failed.
 */
const onwardTransferMs = 2000

/**
 * How long a candidate that waits for its disk keeps its voters from deposing the last leader. That leader serves
 * meanwhile, but cannot commit. With less, a stall of both nodes' disks after a pause becomes an outage sooner.
 */
const stalledCampaignMs = 30_000

const noBytes = new Uint8Array(0)

const leaderOrCandidateTypes: ReadonlySet<Message['type']> = new Set([
  'pre-vote',
  'vote',
  'heartbeat',
  'append',
  'snapshot',
  'timeout-now',
])

export class Raft {
  readonly id: NodeId
  #now: number

  #role: Role = 'follower'
  #term: number
  #vote: NodeId
  /** The newest term known to be durable. No vote of this node in a later term has counted anywhere. */
  #storedTerm: number
  #leader: NodeId = ''

  readonly #log: Log
  readonly history: History
  readonly #checksum: RaftOptions['checksum']
  readonly #stable: Stable
  readonly #memberships: MembershipHistory
  readonly #outbox: Outbox
  #snapshot: SnapshotMeta | undefined
  #commitIndex: number
  /** Entries up to here are never replaced, although no leader has told this process that they are committed. */
  #protectedIndex: number
  /** This node does not campaign until then, because a member with another history serves. */
  defersUntilMs = -Infinity
  #contradiction: { readonly from: NodeId; readonly index: number } | undefined
  /** The last index reported in `Ready.committed`. */
  #deliveredIndex: number
  /** A received snapshot that is being written to disk. Appends are ignored until it is durable. */
  #installing: SnapshotMeta | undefined
  #snapshotWanted = false

  readonly #election: Election
  /** The timing profile that this node uses as leader. If undefined, it keeps the previous leader's. */
  #ownTiming: Timing | undefined
  #leading: Leadership | undefined
  /** This term's leadership after check-quorum has ended it. It continues if a majority is still in this term. */
  #suspended: Leadership | undefined
  #policy: LeaderPolicy | undefined
  readonly #preferred: Preferred
  #lostEntries = false
  /** Since when every heartbeat has named a commit index beyond the end of the log. */
  #lackingSinceMs = Infinity
  /** Until this time, this node may be serving without a majority, so it supports no other leader or candidate. */
  #aloneUntilMs = -Infinity
  /** Whether this node uses the lease from `standAlone`. `letGo` can clear this before `#aloneUntilMs`. */
  #standsAlone = false
  #dynamicQuorum: DynamicQuorum = 'unknown'
  /** The dynamic quorum anchor that an operator confirmed to be off. Elections skip its vote until `untilMs`. */
  #override = noOverride

  /** This node neither votes nor campaigns until its log reaches this index (see `RaftOptions.demotedAtIndex`). */
  readonly #demotedAtIndex: number
  readonly #restoreTerm: number | undefined
  #lastReadId = 0
  #invalidMessages = 0
  #violations = 0

  constructor(options: RaftOptions) {
    checkTiming(options.timing)
    this.id = options.id
    this.#now = options.now
    this.#preferred = new Preferred(options.id, options.timing)
    this.#term = this.#storedTerm = options.hardState.term
    this.#vote = options.hardState.vote
    this.#demotedAtIndex = options.demotedAtIndex ?? 0
    this.#restoreTerm = options.restoreTerm
    this.#snapshot = options.snapshot
    const base = options.snapshot?.index ?? 0
    this.#log = new Log(base, options.snapshot?.term ?? 0)
    this.history = new History(this.#log, options.snapshot)
    this.#checksum = options.checksum
    this.#protectedIndex = options.commitIndex ?? 0
    this.#memberships = new MembershipHistory(base, options.snapshot?.membership ?? options.membership)
    for (const entry of options.entries) {
      if (entry.index <= base) {
        this.history.recall(entry)
        continue
      }
      if (entry.index !== this.#log.lastIndex + 1) {
        throw new Error(`raft: stored log has ${entry.index} after ${this.#log.lastIndex}`)
      }
      this.#log.append(entry.term, entry.bytes)
      this.history.appended(entry.type, entry.checksum)
      if (entry.type !== 'membership') continue
      const membership = entry.data && decodeMembership(entry.data)
      if (membership === undefined) throw new Error(`raft: stored membership entry ${entry.index} is not readable`)
      this.#memberships.append(entry.index, membership)
    }
    if (this.#log.lastTerm > this.#term) {
      throw new Error(`raft: stored log has term ${this.#log.lastTerm}, but the stored term is ${this.#term}`)
    }
    // The disk may have been reverted since the last run.
    this.history.mayBranchAt(this.#log.lastIndex)
    this.#stable = new Stable(this.#log.lastIndex)
    this.#commitIndex = base
    this.#deliveredIndex = base
    this.#outbox = new Outbox('follower', this.#term)
    // A restarted node does not know which heartbeats it acknowledged, so it refuses votes as if it had just
    // acknowledged one (safety rule 3). Only a sole voter that is new or was the last leader need not wait. Any other
    // sole voter may be left over from a leader that removed itself, and that leader may still hold its lease.
    const wasLeader = this.#term === 0 || (this.#vote === this.id && this.#log.lastTerm === this.#term)
    const stickyMs = this.#isSoleVoter() && wasLeader ? 0 : options.promisedMs
    this.#election = new Election(options.timing, options.random, options.now + stickyMs)
    this.#election.dueMs = this.#nextElection()
  }

  // ---- status -------------------------------------------------------------------------------------------------------

  get role(): Role {
    return this.#role
  }
  /** The active timing profile: this node's own while it leads, else the leader's. */
  get timing(): Timing {
    return this.#leading?.timing.wanted ?? this.#election.timing
  }
  get term(): number {
    return this.#term
  }
  /** Whom this node voted for in `term`; empty string for nobody. */
  get vote(): NodeId {
    return this.#vote
  }
  /** The current leader's id; empty string when unknown. */
  get leader(): NodeId {
    return this.#leader
  }
  get commitIndex(): number {
    return this.#commitIndex
  }
  /** Like `commitIndex`, but includes what this node knew before its restart. */
  get knownCommitIndex(): number {
    return Math.max(this.#commitIndex, this.#protectedIndex)
  }
  get lastIndex(): number {
    return this.#log.lastIndex
  }
  get firstIndex(): number {
    return this.#log.firstIndex
  }
  /** The highest index that is durable on this node. */
  get stableIndex(): number {
    return this.#stable.index
  }
  get snapshotIndex(): number {
    return this.#snapshot?.index ?? 0
  }
  /** The active membership: that of the newest membership entry in the log, committed or not. */
  get membership(): Membership {
    return this.#memberships.current
  }
  /** Index of the entry that holds the active membership. */
  get membershipIndex(): number {
    return this.#memberships.index
  }
  get committedMembership(): Membership {
    return this.#memberships.committed(this.#commitIndex)
  }
  /** Like `committedMembership`, but also uses that only the newest membership can be uncommitted (safety rule 8). */
  get certainMembership(): Membership {
    return this.#memberships.committed(Math.max(this.#commitIndex, this.membershipIndex - 1))
  }
  /** Whether the log shows that the cluster has never had another member. */
  get hasAlwaysBeenAlone(): boolean {
    return this.membershipIndex === 1 && this.#isSoleVoter() && this.#demotedAtIndex === 0
  }
  get nodeRole(): NodeRole | undefined {
    return find(this.membership, this.id)?.role
  }
  get transferring(): boolean {
    return this.#leading?.transfer !== undefined
  }
  get invalidMessages(): number {
    return this.#invalidMessages
  }
  /** Number of messages dropped for contradicting a committed entry or an election. Nonzero: a peer lost state. */
  get violations(): number {
    return this.#violations
  }
  get lostEntries(): boolean {
    return this.#lostEntries
  }
  /** Term of the entry at `index`; undefined outside the log. */
  termAt(index: number): number | undefined {
    return this.#log.termAt(index)
  }
  /** Payload bytes of the entries in `(after, to]`, both within the log. */
  bytesBetween(after: number, to: number): number {
    return this.#log.bytesBetween(after, to)
  }
  /** The replication progress of peer `id`; undefined if this node does not lead or `id` is not a peer. */
  progress(id: NodeId): ProgressStatus | undefined {
    return this.#leading?.replication.get(id)
  }

  /**
   * The leader's lease, counted from the *sending* of the newest heartbeat that a majority acknowledged (safety rule
   * 2). Undefined until earlier terms' entries have committed, once a transfer has begun, and on a witness. Expiry is
   * checked against `now`, so the result is correct even after a process pause (safety rule 6).
   */
  lease(now: number): { readonly term: number; readonly untilMs: number } | undefined {
    const leading = this.#leading
    // No lease for a witness, or for a leader that is removing itself from the cluster (its `nodeRole` is undefined).
    if (leading === undefined || this.#commitIndex < leading.leaseIndex || this.nodeRole !== 'node') return undefined
    const untilMs = leading.quorumLeaseMs(this.membership, now)
    return untilMs > now ? { term: this.#term, untilMs } : undefined
  }

  // ---- time ---------------------------------------------------------------------------------------------------------

  /** When `tick` must next be called. Any input can change it. */
  nextDeadline(): number {
    if (this.#leading !== undefined) return this.#leading.nextDeadline(this.membership, this.#now)
    if (this.#lostEntries) return Infinity
    return Math.min(this.#election.dueMs, this.#election.resendMs)
  }

  /** Runs the timers that are due. May be called at any time. */
  tick(now: number): void {
    this.#advance(now)
    const leading = this.#leading
    if (leading !== undefined) {
      this.#tickLeader(leading)
    } else if (this.#lostEntries) {
      return
    } else if (this.#isElected()) {
      this.#becomeLeader()
    } else if (this.#now >= this.#election.dueMs) {
      this.#startPreVote()
    } else if (this.#now >= this.#election.resendMs) {
      this.#sendVotes()
    }
  }

  /** Reports that this process did not run for a while. The leader may have been paused with it, so it gets time. */
  resumed(now: number): void {
    this.#advance(now)
    if (this.#leading === undefined) this.#election.yieldToLastLeader(this.timing.minElectionMs, this.#now)
  }

  /** Whether this node waits for the last holder to return after a pause or a network outage. */
  #yields(): boolean {
    const { lastLeader, yieldsUntilMs } = this.#election
    return this.#now < yieldsUntilMs && lastLeader !== this.id && find(this.membership, lastLeader)?.role === 'node'
  }

  #tickLeader(leading: Leadership): void {
    if (!leading.isAnchor && this.#now >= leading.quorumDueMs(this.membership, this.#now)) return this.#suspend(leading)
    const { transfer } = leading
    if (transfer !== undefined && this.#now >= transfer.deadlineMs) {
      this.#preferred.avoid(transfer.to, this.#now)
      return this.#stepDownForOthers()
    }
    if (this.#now < leading.heartbeatDueMs) return
    leading.replication.expire(this.#now)
    if (transfer !== undefined) transfer.asked = false
    leading.sendHeartbeats(this.#outbox, this.#commitIndex, this.#stable.index, this.#now)
    // After a member's removal, the leader may be the only voter. No acknowledgement would then confirm the reads.
    leading.confirmReads(this.membership, this.#outbox)
    this.#considerAnchor(leading)
    this.#renewAsAnchor(leading)
    this.#policy?.afterHeartbeat(this.#now)
  }

  /**
   * ReadIndex: requests an index that covers every entry committed before this call. A node that has applied up to it
   * may serve a linearizable read. The result appears in `Ready.reads`: at once while a majority's acknowledgements
   * rule out another leader (also on a witness), otherwise after the next heartbeat round (§6.4, §6.4.1).
   */
  read(now: number): ReadAcceptance {
    this.#advance(now)
    const leading = this.#leading
    const refuse = (code: ReadRefusal, reason: UserMessage) =>
      ({ ok: false, code, ...coded('detail', reason) }) as const
    if (leading === undefined) return refuse('not-leader', clusterMessages.notLeader())
    if (this.#commitIndex < leading.noopIndex) {
      return refuse('term-not-committed', clusterMessages.leaderNotReady())
    }
    const id = this.#lastReadId + 1
    if (leading.quorumLeaseMs(this.membership, this.#now) > this.#now) {
      this.#outbox.read(id, this.#commitIndex, true)
    } else {
      if (!leading.canQueueRead) return refuse('overloaded', clusterMessages.tooManyReads())
      leading.waitToRead(id, this.#commitIndex, this.#now)
      // A sole voter is a majority by itself, so it needs no acknowledgement.
      leading.confirmReads(this.membership, this.#outbox)
      this.#tickLeader(leading)
    }
    this.#lastReadId = id
    return { ok: true, id }
  }

  #advance(now: number): void {
    if (now > this.#now) this.#now = now
  }

  #isSoleVoter(): boolean {
    const { voters } = this.membership
    return voters.length === 1 && voters[0]!.id === this.id
  }

  #nextElection(): number {
    if (this.#isSoleVoter()) return Math.max(this.#now, this.#election.stickyUntilMs)
    // A witness times out later than other voters, because as leader it would only transfer leadership again.
    if (this.nodeRole === 'witness') return this.#now + this.#election.timeout() + this.timing.maxElectionMs
    return this.#now + this.#election.timeout(this.#preferred.turn(this.membership, this.#leader))
  }

  // ---- changes of role ----------------------------------------------------------------------------------------------

  #becomeFollower(term: number, leader: NodeId): void {
    const before = this.#role
    const leading = this.#leading
    if (leading !== undefined && !leading.leaseGivenUp) {
      // The leader counted itself in its heartbeat majority. Like the other voters in it, it must not help to elect
      // another leader while the lease may still be valid.
      this.#election.refuseVotesUntil(leading.quorumPromisedMs(this.membership, this.#now))
    }
    leading?.failReads(this.#outbox)
    this.#outbox.transferWanted = undefined
    this.#role = 'follower'
    this.#leader = leader
    this.#leading = undefined
    this.#policy = undefined
    this.#election.end()
    if (term > this.#term) this.#enterTerm(term, '')
    if (before === 'leader') this.#election.dueMs = this.#nextElection()
    else if (before !== 'follower') this.#election.dueMs = this.#now + this.#election.retryDelay()
  }

  #enterTerm(term: number, vote: NodeId): void {
    this.#term = term
    this.#vote = vote
    this.#suspended = undefined
    this.#election.writingSinceMs = this.#now
    this.#outbox.hardState({ term, vote })
  }

  /** Reports that `Ready.hardState` is durable. Only now can the vote count, and the election's timers start. */
  hardStateStored({ term, vote }: HardState, now: number): void {
    this.#advance(now)
    this.#storedTerm = term
    const { writingSinceMs } = this.#election
    if (writingSinceMs === undefined || term !== this.#term || vote !== this.#vote) return
    this.#election.writingSinceMs = undefined
    if (vote === '') return
    const writeMs = this.#now - writingSinceMs
    if (this.#leader === '' && !this.#isSoleVoter()) this.#election.voteStored(writeMs, this.#now)
    else this.#election.voteWriteMs = writeMs
    if (vote !== this.id) this.#grantVote()
    else if (this.#isElected()) this.#becomeLeader()
    else if (this.#role === 'candidate') this.#sendVotes()
  }

  /** Whether this node's vote may count: it is durable (safety rule 7), and breaks no promise (safety rule 3). */
  #mayUseVote(): boolean {
    return this.#election.writingSinceMs === undefined && (this.#election.isTransfer || !this.#isSticky())
  }

  #isElected(): boolean {
    const { votes } = this.#election
    return votes.size > 0 && this.#mayUseVote() && this.#hasWon(votes)
  }

  /**
   * Whether this node still supports `from` as the leader of `term`, although it is writing a later term. No vote of a
   * later term has left it, so a holder that returns from a pause can serve while the election waits for disks.
   */
  #stillSupports(from: NodeId, term: number): boolean {
    return this.#hasLost(from, term) && term === this.#storedTerm
  }

  /** Whether `from` led `term` as this node's last leader, and this node has since begun a later term without one. */
  #hasLost(from: NodeId, term: number): boolean {
    const { lastLeader, followedTerm } = this.#election
    return from === lastLeader && term === followedTerm && term < this.#term && this.#leader === ''
  }

  /**
   * Whether this node hides its later term from the leader of `term`, because its candidate is still writing. That
   * leader can serve with the candidate's support, but would need a write of its own once it is deposed.
   */
  #awaitsCandidate(term: number): boolean {
    const { followedTerm, candidateHeardMs, isTransfer } = this.#election
    if (term !== followedTerm || term >= this.#term || this.#leader !== '' || isTransfer) return false
    return this.#now < candidateHeardMs + this.timing.minElectionMs
  }

  /** Steps down for lack of a quorum. A node that could still serve asks for pre-votes at once, to resume its term. */
  #suspend(leading: Leadership): void {
    this.#stepDown()
    if (leading.leaseGivenUp || this.nodeRole !== 'node') return
    this.#suspended = leading
    this.#election.dueMs = this.#now
  }

  /** Steps down without changing the term, so this node cannot vote a second time in this term. */
  #stepDown(): void {
    this.#becomeFollower(this.#term, '')
  }

  /** Steps down and delays its own next campaign, so that another node wins the election. */
  #stepDownForOthers(): void {
    this.#stepDown()
    if (!this.#isSoleVoter()) this.#election.dueMs += this.timing.maxElectionMs
  }

  /** Whether a node that lost its log has regained every entry that it may have acknowledged. True for other nodes. */
  get isLogRestored(): boolean {
    return this.#coversLostLog(this.#log)
  }

  #coversLostLog({ lastIndex, lastTerm }: Pick<Log, 'lastIndex' | 'lastTerm'>): boolean {
    const term = this.#restoreTerm ?? lastTerm
    return lastTerm > term || (lastTerm === term && lastIndex >= this.#demotedAtIndex)
  }

  #mayVoteFor(candidate: Pick<Log, 'lastIndex' | 'lastTerm'>): boolean {
    return this.isLogRestored || (this.#restoreTerm !== undefined && this.#coversLostLog(candidate))
  }

  #mayCampaign(): boolean {
    if (this.#installing !== undefined || !this.isLogRestored) return false
    // Resuming a term that can have a lease needs no write.
    const needsDisk = this.#commitIndex < (this.#suspended?.leaseIndex ?? Infinity)
    if (needsDisk && this.#now < this.#election.stalledUntilMs) return false
    if (this.#now < this.defersUntilMs) return false
    // A voter whose removal is not known to be committed still campaigns: it may be the only electable one (§4.2.2).
    return this.#memberships.mayVote(this.id, this.#commitIndex)
  }

  /** Whether a majority voted for this node, including the dynamic quorum anchor unless overridden (safety rule 11). */
  #hasWon(answers: ReadonlyMap<NodeId, boolean>): boolean {
    const { voters, anchor } = this.membership
    if (tally(voters, answers) !== 'won') return false
    if (anchor === undefined || answers.get(anchor) === true) return true
    return anchor === this.#override.anchor && this.#now < this.#override.untilMs
  }

  /** Runs on an election timeout. The pre-vote keeps a node that cannot win from raising the term (§9.6). */
  #startPreVote(): void {
    this.#leader = ''
    if (this.#election.writingSinceMs !== undefined) {
      // No vote counts before it is durable, so a new campaign could only undo the current one.
      this.#election.dueMs = this.#now + this.#election.retryDelay()
      return
    }
    if (!this.#mayCampaign()) {
      this.#role = 'follower'
      this.#election.end()
      this.#election.dueMs = this.#now + this.#election.timeout()
      return
    }
    if (this.#now < this.#election.stickyUntilMs) {
      this.#election.dueMs = this.#election.stickyUntilMs
      return
    }
    if (this.#yields()) {
      this.#election.dueMs = this.#election.yieldsUntilMs
      return
    }
    this.#role = 'pre-candidate'
    this.#election.beginPreVote(this.id, this.#now)
    if (this.#hasWon(this.#election.preVotes)) return this.#onPreVoteWon()
    for (const { id } of this.membership.voters) {
      if (id === this.id) continue
      this.#outbox.send({
        type: 'pre-vote',
        from: this.id,
        to: id,
        term: this.#term + 1,
        lastIndex: this.#log.lastIndex,
        lastTerm: this.#log.lastTerm,
      })
    }
    this.#election.dueMs = this.#now + this.#election.retryDelay()
  }

  /** A majority is in no later term, so a suspended leader continues without an election, and so without a write. */
  #onPreVoteWon(): void {
    const leading = this.#suspended
    if (leading === undefined) {
      // A last leader that backs this campaign will not resume its term. Supporting it could only split the vote.
      const { preVotes, lastLeader } = this.#election
      if (preVotes.has(lastLeader)) this.#election.followedTerm = -1
      return this.#startElection(false)
    }
    this.#suspended = undefined
    leading.resume(this.#log.lastIndex, this.#now)
    this.#lead(leading)
    leading.sendHeartbeats(this.#outbox, this.#commitIndex, this.#stable.index, this.#now)
  }

  #startElection(transfer: boolean): void {
    this.#role = 'candidate'
    this.#leader = ''
    this.#enterTerm(this.#term + 1, this.id)
    this.#election.begin(this.id)
    this.#election.isTransfer = transfer
    if (this.#hasWon(this.#election.votes)) return this.#becomeLeader()
    this.#election.voted(this.#now)
    this.#election.dueMs = this.#now + this.#election.campaignTimeout()
    this.#sendVotes()
  }

  /** Requests a vote from every voter that has not replied. Repeated, because datagrams can be lost. */
  #sendVotes(): void {
    const { votes, writingSinceMs } = this.#election
    this.#election.resendMs = this.#now + this.timing.heartbeatMs
    // The voters write while this node does. After a crash it may use their votes in a second campaign for this term,
    // so the log that they judge must be durable.
    const isWriting = writingSinceMs !== undefined
    if (isWriting && this.#stable.index < this.#log.lastIndex) return
    // A repeated request tells a voter that this node will still use its vote (see `#awaitsCandidate`).
    const isPending = isWriting ? this.#now < writingSinceMs + stalledCampaignMs : !this.#mayUseVote()
    for (const { id } of this.membership.voters) {
      if (id === this.id || (votes.has(id) && !(isPending && votes.get(id) === true))) continue
      // The last leader can serve during the write if it returns, but not once it has voted.
      if (this.#stillSupports(id, this.#storedTerm)) continue
      this.#outbox.sendIndependent({
        type: 'vote',
        from: this.id,
        to: id,
        term: this.#term,
        lastIndex: this.#log.lastIndex,
        lastTerm: this.#log.lastTerm,
        transfer: this.#election.isTransfer,
      })
    }
  }

  #becomeLeader(): void {
    const replication = new Replication(this.id, this.#log, this.timing)
    replication.follow(this.membership, this.membershipIndex, this.#now)
    const leading = new Leadership({
      self: this.id,
      timing: this.#election.timing,
      term: this.#term,
      replication,
      now: this.#now,
      noopIndex: this.#log.lastIndex + 1,
      votesDurable: this.#election.votes.size > 1,
    })
    this.#lead(leading)
    this.#appendOwn('noop', noBytes)
    leading.sendHeartbeats(this.#outbox, this.#commitIndex, this.#stable.index, this.#now)
  }

  #lead(leading: Leadership): void {
    this.#role = 'leader'
    this.#leader = this.id
    this.#election.leaderKnown(this.id)
    this.#leading = leading
    this.#policy = new LeaderPolicy({
      raft: this,
      leading,
      preferred: this.#preferred,
      isDiskStalled: () => this.#now < this.#election.stalledUntilMs,
      requestTransfer: (to) => (this.#outbox.transferWanted = to),
    })
    if (this.#ownTiming !== undefined) leading.setTiming(this.#ownTiming, this.#now)
  }

  // ---- messages -----------------------------------------------------------------------------------------------------

  /** Processes one message. Malformed messages are dropped and counted. */
  step(message: Message, now: number): void {
    this.#advance(now)
    if (this.#lostEntries) return
    if (!isValidMessage(message, this.id)) {
      this.#invalidMessages += 1
      return
    }
    // A message from the node that an operator declared off proves that it runs, so elections need its vote again.
    if (message.from === this.#override.anchor) this.#override = noOverride
    // While this node may be serving without a majority, it must not help its peer to get one, or both would serve.
    if (this.inSoloPeriod(now) && leaderOrCandidateTypes.has(message.type)) return
    if (message.type === 'pre-vote') return this.#onPreVote(message)
    if (message.type === 'pre-vote-reply') return this.#onPreVoteReply(message)
    if (message.term > this.#term) {
      if (!this.#adoptTermOf(message)) return
    } else if (message.term < this.#term) {
      return this.#onOldTerm(message)
    }
    switch (message.type) {
      case 'vote':
        return this.#onVote(message)
      case 'vote-reply':
        return this.#onVoteReply(message)
      case 'heartbeat':
        return this.#onHeartbeat(message)
      case 'heartbeat-ack':
        return this.#onHeartbeatAck(message)
      case 'append':
        return this.#onAppend(message)
      case 'append-reply':
        return this.#onAppendReply(message)
      case 'snapshot':
        return void this.#acceptLeader(message.from)
      case 'snapshot-reply':
        return this.#onSnapshotReply(message)
      case 'timeout-now':
        return this.#onTimeoutNow(message)
      case 'snapshot-request':
        return this.#onSnapshotRequest(message)
    }
  }

  /** Moves this node to the message's later term where that is allowed. Returns whether it did. */
  #adoptTermOf(message: Exclude<Message, { type: 'pre-vote' | 'pre-vote-reply' }>): boolean {
    switch (message.type) {
      case 'heartbeat':
      case 'append':
      case 'snapshot':
        this.#becomeFollower(message.term, message.from)
        return true
      case 'vote':
        // Leader stickiness also protects the term: a partitioned or removed node must not depose the leader by
        // requesting votes (safety rule 3, §4.2.3). A transfer is exempt, because the leader itself started it.
        if ((!message.transfer && this.#isSticky()) || !this.#mayVoteFor(message)) return false
        this.#becomeFollower(message.term, '')
        return true
      case 'timeout-now':
      case 'snapshot-request':
        return false
      default:
        // A reply with a later term deposes the leader only if it comes from a peer that the leader replicates to.
        if (this.#leading !== undefined && this.#leading.replication.get(message.from) === undefined) return false
        if (this.#leading?.isAnchor === true && !this.#couldBeReelected(this.#leading, message.from)) return false
        return this.#onDeposed(message.term)
    }
  }

  /**
   * Handles a reply with a later term, and returns whether this node is now in that term. A lease proves that nobody
   * has won it, so its holder campaigns at once, and stores the new term and its vote in one write.
   */
  #onDeposed(term: number): boolean {
    const hadLease = this.lease(this.#now) !== undefined
    this.#becomeFollower(term, '')
    if (!hadLease || !this.#mayCampaign()) return true
    this.#startElection(false)
    return false
  }

  /**
   * Whether this leader, the dynamic quorum anchor, would win a new election. No one else can win without its vote, so
   * a later term only shows that `from` once lost one. The anchor steps down, losing its lease, only if this is true.
   */
  #couldBeReelected(leading: Leadership, from: NodeId): boolean {
    leading.replication.get(from)!.heardMs = this.#now
    const recentMs = this.#now - atLeastBalanced(this.timing).maxElectionMs
    const isHeard = (id: NodeId): boolean =>
      id === this.id || (leading.replication.get(id)?.heardMs ?? -Infinity) > recentMs
    return this.#now >= this.#election.stalledUntilMs && isQuorum(this.membership, isHeard)
  }

  /** Replies to a stale leader or candidate with the current term, so that it steps down. */
  #onOldTerm(message: Message): void {
    const { from } = message
    const election = this.#election
    if (this.#stillSupports(from, message.term)) {
      if (message.type === 'heartbeat') this.#supportLastLeader(message)
      return
    }
    if (this.#awaitsCandidate(message.term)) return
    // The election is about to end. A holder that learned of it would stop serving, and start another.
    const endsMs = Math.max(election.stickyUntilMs, election.graceUntilMs)
    if (this.#hasLost(from, message.term) && this.#vote !== '' && this.#now < endsMs) return
    if (message.type === 'vote') {
      this.#outbox.sendDurable({ type: 'vote-reply', from: this.id, to: from, term: this.#term, granted: false })
    } else if (message.type === 'heartbeat') {
      // The last leader is back and will campaign. Its voters refuse for a minimum election timeout, so wait longer.
      if (from === election.lastLeader) election.yieldsUntilMs = this.#now + this.timing.maxElectionMs
      this.#outbox.sendDurable({
        type: 'heartbeat-ack',
        from: this.id,
        to: from,
        term: this.#term,
        sequence: message.sequence,
        lastIndex: this.#log.lastIndex,
      })
    } else if (message.type === 'append' || message.type === 'snapshot') {
      this.#outbox.sendDurable({
        type: 'append-reply',
        from: this.id,
        to: from,
        term: this.#term,
        ok: false,
        matchIndex: 0,
        hintIndex: 0,
        hintTerm: 0,
      })
    }
  }

  /** Acknowledges a heartbeat in its own, earlier term. The promise also holds back the vote that is being written. */
  #supportLastLeader({ from, term, sequence, profile }: Message & { type: 'heartbeat' }): void {
    const election = this.#election
    election.timing = timingOf(profile)
    election.refuseVotesUntil(this.#now + election.timing.minElectionMs)
    election.dueMs = Math.max(election.dueMs, election.stickyUntilMs + election.timeout())
    this.#outbox.sendIndependent({
      type: 'heartbeat-ack',
      from: this.id,
      to: from,
      term,
      sequence,
      lastIndex: this.#log.lastIndex,
      profile: election.timing.profile,
    })
  }

  /** Whether this node must refuse votes, because a leader (possibly itself) may hold a lease that it supported. */
  #isSticky(): boolean {
    if (this.#now < this.#election.stickyUntilMs) return true
    const leading = this.#leading
    return (
      leading !== undefined && !leading.leaseGivenUp && this.#now < leading.quorumPromisedMs(this.membership, this.#now)
    )
  }

  #isUpToDate(lastIndex: number, lastTerm: number): boolean {
    return lastTerm > this.#log.lastTerm || (lastTerm === this.#log.lastTerm && lastIndex >= this.#log.lastIndex)
  }

  #onPreVote(message: Message & { type: 'pre-vote' }): void {
    const election = this.#election
    if (isVoter(this.membership, message.from)) election.heardVoter(this.#now)
    if (this.#stillSupports(message.from, message.term - 1)) {
      const { from, term } = message
      return this.#outbox.sendIndependent({ type: 'pre-vote-reply', from: this.id, to: from, term, granted: true })
    }
    if (this.#awaitsCandidate(message.term - 1)) return
    // A reply would wait for the disk. If it then overtook the vote request, the voter would need one more write.
    if (election.writingSinceMs !== undefined && this.#vote !== '') return
    // This node waits for the sake of the last leader, so not if that one asks. A vote still obeys safety rule 3.
    const isLastLeader = message.from === election.lastLeader
    // A leader that was cut off first tries to resume its term, while the others wait for it.
    const isResuming = this.#suspended !== undefined && this.#now < election.yieldsUntilMs
    const granted =
      !isResuming &&
      this.#mayVoteFor(message) &&
      message.term > this.#term &&
      this.#role !== 'leader' &&
      (isLastLeader || !(this.#isSticky() || this.#yields())) &&
      // After a vote, other candidates wait so that the chosen one can win. If that one asks again, it has lost.
      (this.#now >= election.graceUntilMs || message.from === this.#vote) &&
      this.#isUpToDate(message.lastIndex, message.lastTerm)
    // Of two nodes whose requests cross, one leaves this round to the other: a split vote costs each a write.
    const goesFirst = isLastLeader || (election.lastLeader !== this.id && message.from < this.id)
    if (granted && goesFirst) election.preVotes.clear()
    // The sender misses the leader, so a holder shows at once that it is there.
    if (this.#suspended !== undefined) election.dueMs = this.#now
    else if (this.#leading !== undefined) this.#leading.heartbeatSoon(this.#now)
    // A refusal carries this node's term, so that a candidate with an older term catches up and can succeed later.
    this.#outbox.send({
      type: 'pre-vote-reply',
      from: this.id,
      to: message.from,
      term: granted ? message.term : this.#term,
      granted,
    })
  }

  #onPreVoteReply(message: Message & { type: 'pre-vote-reply' }): void {
    if (this.#role !== 'pre-candidate') return
    this.#election.heardVoter(this.#now)
    if (message.granted) {
      const { preVotes } = this.#election
      if (message.term !== this.#term + 1 || preVotes.size === 0 || this.#yields()) return
      preVotes.set(message.from, true)
      if (this.#hasWon(preVotes)) this.#onPreVoteWon()
    } else if (message.term > this.#term) {
      this.#becomeFollower(message.term, '')
    }
  }

  #onVote(message: Message & { type: 'vote' }): void {
    const granted =
      this.#vote === message.from ||
      (this.#mayVoteFor(message) &&
        this.#vote === '' &&
        this.#leader === '' &&
        this.#leading === undefined &&
        (message.transfer || !this.#isSticky()) &&
        this.#isUpToDate(message.lastIndex, message.lastTerm))
    if (!granted)
      return this.#outbox.send({ type: 'vote-reply', from: this.id, to: message.from, term: this.#term, granted })
    // A repeated request moves no timer, or a candidate with a stalled disk would keep the others from campaigning.
    if (this.#vote === '') {
      if (this.#role !== 'follower') this.#becomeFollower(this.#term, '')
      this.#enterTerm(this.#term, message.from)
      this.#election.voted(this.#now)
      this.#election.dueMs = this.#nextElection()
    }
    this.#election.candidateHeardMs = this.#now
    // A witness could only hand over again, and the last leader's vote for it would end that leader's term.
    if (this.nodeRole === 'witness') this.#election.dueMs = this.#nextElection()
    this.#election.isTransfer = message.transfer
    // A leader that transfers has no lease to support.
    if (message.transfer && this.#leader === '') this.#election.lastLeader = ''
    this.#grantVote()
  }

  /** Sends this node's vote if it may count. Otherwise the end of the write or a repeated request sends it. */
  #grantVote(): void {
    if (!this.#mayUseVote()) return
    if (this.#leader === '' && this.#vote !== this.#election.lastLeader) this.#election.lastLeader = ''
    this.#outbox.send({ type: 'vote-reply', from: this.id, to: this.#vote, term: this.#term, granted: true })
  }

  #onVoteReply(message: Message & { type: 'vote-reply' }): void {
    const { votes, graceUntilMs } = this.#election
    if (votes.size === 0) return
    votes.set(message.from, message.granted)
    if (this.#isElected()) return this.#becomeLeader()
    // This voter supports another candidate or has a newer log, so campaign again before the full election timeout.
    if (!message.granted) {
      const again = this.#now + this.#election.retryDelay() + this.timing.heartbeatMs
      this.#election.dueMs = Math.min(this.#election.dueMs, Math.max(again, graceUntilMs))
    }
  }

  /** Follows `from` as this term's leader. Returns false, and counts a violation, if the term has another leader. */
  #acceptLeader(from: NodeId, timing = this.#election.timing): boolean {
    if (this.#role === 'leader' || (this.#leader !== '' && this.#leader !== from)) {
      this.#violations += 1
      return false
    }
    if (this.#role !== 'follower' || this.#leader !== from) this.#becomeFollower(this.#term, from)
    this.#election.timing = timing
    this.#election.followedTerm = this.#term
    this.#election.heardLeader(from, this.#now)
    this.#election.dueMs = this.#nextElection()
    return true
  }

  #onHeartbeat(message: Message & { type: 'heartbeat' }): void {
    if (!this.#acceptLeader(message.from, timingOf(message.profile))) return
    this.#lackingSinceMs = message.commit > this.#log.lastIndex ? Math.min(this.#lackingSinceMs, this.#now) : Infinity
    if (this.#now >= this.#lackingSinceMs + (this.isLogRestored ? 0 : lateHeartbeatMs)) return this.#onLostEntries()
    this.#commitTo(Math.min(message.commit, this.#log.lastIndex))
    this.#outbox.send({
      type: 'heartbeat-ack',
      from: this.id,
      to: message.from,
      term: this.#term,
      sequence: message.sequence,
      lastIndex: this.#log.lastIndex,
      profile: this.#election.timing.profile,
    })
  }

  /**
   * Called when a heartbeat's commit index is beyond the end of the log. That index never exceeds what this node has
   * acknowledged to that leader in this term, and neither a truncation nor a snapshot removes entries that match the
   * leader's log. So the disk has lost confirmed writes, or was restored to an earlier state. (A snapshot that is being
   * installed ends no earlier than the acknowledged entries, so it cannot trigger this.)
   */
  #onLostEntries(): void {
    this.#becomeFollower(this.#term, '')
    this.#lostEntries = true
    this.#outbox.lostEntries()
  }

  #onHeartbeatAck(message: Message & { type: 'heartbeat-ack' }): void {
    const leading = this.#leading
    if (leading === undefined) return
    leading.acknowledged(message.from, message.sequence, message.lastIndex, message.profile, this.#now)
    leading.confirmReads(this.membership, this.#outbox)
  }

  #onTimeoutNow(message: Message & { type: 'timeout-now' }): void {
    // Only the current leader may trigger an election: a stale request would break a later lease (safety rule 4).
    if (this.#role !== 'follower' || this.#leader !== message.from) return
    this.#election.lastLeader = ''
    // A node hands over to a witness only to reach another node through it.
    if (this.nodeRole === 'witness') this.#preferred.avoid(message.from, this.#now, onwardTransferMs)
    if (this.#mayCampaign()) this.#startElection(true)
  }

  // ---- the log ------------------------------------------------------------------------------------------------------

  /** Appends entries if this node leads. A membership entry must be proposed alone; see `changeMembership`. */
  propose(
    entries: readonly { readonly type: 'command' | 'membership'; readonly data: Uint8Array }[],
    now: number,
    commitsAlone = false,
  ): CoreProposeResult {
    this.#advance(now)
    const leading = this.#leading
    if (leading === undefined) return { ok: false, code: 'not-leader', ...coded('detail', clusterMessages.notLeader()) }
    if (leading.transfer !== undefined) {
      return {
        ok: false,
        code: 'transferring',
        ...coded('detail', clusterMessages.handingOver({ node: leading.transfer.to })),
      }
    }
    if (!commitsAlone && leading.isAnchor && this.#now >= leading.quorumDueMs(this.membership, this.#now)) {
      return { ok: false, code: 'no-majority', ...coded('detail', clusterMessages.frozen()) }
    }
    if (entries[0]?.type !== 'membership' && this.#isOverloaded(entries.length)) {
      return {
        ok: false,
        code: 'overloaded',
        ...coded('detail', clusterMessages.entriesWaiting({ count: this.#log.lastIndex - this.#durableCommitIndex })),
      }
    }
    const membershipEntry = entries.find((entry) => entry.type === 'membership')
    if (membershipEntry !== undefined) {
      const refusal = this.#refuseMembership(entries.length, membershipEntry.data, leading)
      if (refusal !== undefined) return refusal
    }
    const firstIndex = this.#log.lastIndex + 1
    for (const entry of entries) this.#appendOwn(entry.type, entry.data)
    return { ok: true, firstIndex, term: this.#term }
  }

  /** The last index both committed and durable here. With a stalled local disk, it lags behind the commit index. */
  get #durableCommitIndex(): number {
    return Math.min(this.#commitIndex, this.#stable.index)
  }

  #isOverloaded(count: number): boolean {
    const { lastIndex } = this.#log
    return (
      lastIndex - this.#durableCommitIndex + count > maxUncommittedEntries ||
      this.#log.bytesBetween(this.#durableCommitIndex, lastIndex) > maxUncommittedBytes
    )
  }

  #refuseMembership(
    count: number,
    data: Uint8Array,
    leading: Leadership,
  ): (CoreProposeResult & { ok: false }) | undefined {
    const refuse = (code: ProposeRefusal, reason: UserMessage) =>
      ({ ok: false, code, ...coded('detail', reason) }) as const
    if (count !== 1) return refuse('invalid-membership', clusterMessages.membershipNotAlone())
    const membership = decodeMembership(data)
    if (membership === undefined || !isSingleChange(this.membership, membership)) {
      return refuse('invalid-membership', clusterMessages.notSingleChange())
    }
    // Wait for an entry of this term to commit (the 2015 raft-dev fix). Until then an earlier leader's uncommitted
    // change could commit instead of this one, and the majorities of the two memberships need not intersect.
    if (this.#commitIndex < leading.noopIndex) {
      return refuse('term-not-committed', clusterMessages.leaderNotReady())
    }
    if (this.membershipIndex > this.#commitIndex) {
      return refuse('membership-pending', clusterMessages.membershipPending())
    }
    // This entry would allow elections without this node's vote, so wait until its self-granted lease has expired.
    const needsOwnVote = (membership.voters.length === 1 ? membership.voters[0]!.id : anchorOf(membership)) === this.id
    if (!needsOwnVote && this.#now < leading.anchor.promisedUntilMs) {
      return refuse('membership-pending', clusterMessages.anchorLease())
    }
    // Refuse while this node may still be serving without a majority: the new membership could form one without it.
    if (this.inSoloPeriod(this.#now)) return refuse('membership-pending', clusterMessages.recentlyAlone())
    return undefined
  }

  /**
   * Proposes one membership change. The leader promotes learners by itself once they have caught up. In a two-node
   * cluster, a removal takes two calls: the first marks the node as `leaving` and returns `membership-pending`.
   */
  changeMembership(change: MembershipChange, now: number): CoreProposeResult {
    const next = changed(this.membership, change)
    if (!next.ok) {
      return this.#leading === undefined
        ? { ok: false, code: 'not-leader', ...coded('detail', clusterMessages.notLeader()) }
        : { ok: false, code: 'invalid-membership', ...coded('detail', messageAt(next, 'detail')) }
    }
    if (change.type === 'demote' && this.#leading !== undefined && change.peer.id === this.id) {
      return { ok: false, code: 'invalid-membership', ...coded('detail', clusterMessages.demotesItself()) }
    }
    const mayServeAlone = (id: NodeId): boolean => isPair(this.membership) || onlyNodeOf(this.membership) === id
    if (change.type === 'remove' && mayServeAlone(change.id) && this.membership.leaving !== change.id) {
      return this.#markLeaving(change.id, now)
    }
    const commitsAlone = change.type === 'demote' && next.membership.voters.length === 1
    const result = this.propose([{ type: 'membership', data: encodeMembership(next.membership) }], now, commitsAlone)
    // Forget what the demoted peer acknowledged. Earlier commits stay valid; docs/internals/raft.md has the proof.
    if (result.ok && change.type === 'demote') {
      this.#leading?.replication.resetPeer(change.peer.id, result.firstIndex, this.#now)
    }
    return result
  }

  /** Stops counting what `id` acknowledged before it lost its log. Every lease that it supported must have expired. */
  forgetAcknowledgements(id: NodeId, now: number): void {
    this.#advance(now)
    this.#leading?.replication.resetPeer(id, this.#log.lastIndex, this.#now)
  }

  /**
   * Marks one node of a two-node cluster as `leaving`, which forbids it to serve without a majority. The mark commits
   * only once that node has stored it. The removal does not, so an unmarked node could miss it and serve by itself.
   */
  #markLeaving(id: NodeId, now: number): CoreProposeResult {
    const result = this.propose(
      [{ type: 'membership', data: encodeMembership({ ...this.membership, leaving: id }) }],
      now,
    )
    if (!result.ok) return result
    this.#leading!.leavingUntilMs = this.#now + leavingTimeoutMs
    return { ok: false, code: 'membership-pending', ...coded('detail', clusterMessages.removalAnnounced({ node: id })) }
  }

  #appendOwn(type: EntryType, data: Uint8Array): void {
    this.#appendEntry({ index: this.#log.lastIndex + 1, term: this.#term, type, data })
  }

  #appendEntry(entry: Entry): void {
    this.#log.append(entry.term, entry.data.length)
    this.history.appended(entry.type, this.#checksum?.(entry.data))
    this.#outbox.append(entry)
    if (entry.type !== 'membership') return
    const membership = decodeMembership(entry.data)
    if (membership === undefined) throw new Error(`raft: membership entry ${entry.index} is not readable`)
    const before = this.membership.anchor
    this.#memberships.append(entry.index, membership)
    // End the operator's override once that node is no longer the anchor, in case it becomes the anchor again.
    if (before === this.#override.anchor && membership.anchor !== before) this.#override = noOverride
    if (this.#leading === undefined) return
    this.#leading.replication.follow(membership, entry.index, this.#now)
    if (anchorOf(membership) !== this.id) this.#leading.anchor.sinceMs = Infinity
  }

  #onAppend(message: Message & { type: 'append' }): void {
    if (!this.#acceptLeader(message.from) || this.#installing !== undefined) return
    const { prevIndex, prevTerm, prevDigest = 0, entries } = message
    const log = this.#log
    if (this.#contradicts(message.from, [[prevIndex, prevTerm, prevDigest]])) return
    if (prevIndex >= log.baseIndex && !this.history.has(prevIndex, prevTerm, prevDigest)) {
      // If only the digests differ, the terms do not show where the logs part.
      const upTo = log.termAt(prevIndex) === prevTerm ? this.knownCommitIndex : Math.min(prevIndex, log.lastIndex)
      const hintIndex = log.lastAtMost(upTo, prevTerm)
      this.#outbox.send({
        type: 'append-reply',
        from: this.id,
        to: message.from,
        term: this.#term,
        ok: false,
        // In a rejection, `matchIndex` identifies the rejected message, so that the leader can ignore stale ones.
        matchIndex: prevIndex,
        hintIndex,
        hintTerm: log.termAt(hintIndex) ?? 0,
      })
      return
    }
    for (const entry of entries) {
      if (entry.index < log.baseIndex) continue
      if (entry.index <= log.lastIndex) {
        const digest = this.history.digestFor(entry.index, entry.type, this.#checksum?.(entry.data))
        if (this.history.has(entry.index, entry.term, digest)) continue
        if (this.#contradicts(message.from, [[entry.index, entry.term, digest]])) return
        log.truncateFrom(entry.index)
        this.#stable.truncateFrom(entry.index)
        this.#memberships.truncateFrom(entry.index)
      }
      this.#appendEntry(entry)
    }
    const agreed = prevIndex + entries.length
    this.#commitTo(Math.min(message.commit, agreed))
    this.#outbox.sendDurable({
      type: 'append-reply',
      from: this.id,
      to: message.from,
      term: this.#term,
      ok: true,
      // Committed entries are in every later leader's log, so report them as matching even beyond this append.
      matchIndex: Math.max(agreed, Math.min(this.#commitIndex, this.#stable.index)),
      hintIndex: 0,
      hintTerm: 0,
    })
  }

  #onAppendReply(message: Message & { type: 'append-reply' }): void {
    const progress = this.#leading?.replication.get(message.from)
    if (progress === undefined) return
    progress.heardMs = this.#now
    if (!message.ok) {
      progress.refused(message.matchIndex, this.#log.lastAtMost(message.hintIndex, message.hintTerm))
    } else if (message.matchIndex > this.#log.lastIndex) {
      this.#invalidMessages += 1
    } else if (progress.acknowledged(message.matchIndex)) {
      this.#maybeCommit()
      this.#policy?.afterReplication(this.#now)
    }
  }

  /** Commits the entries that a majority has stored, if the last is of this term: older ones can be lost (§3.6.2). */
  #maybeCommit(): void {
    const leading = this.#leading
    if (leading === undefined) return
    const index = leading.matchedByMajority(this.membership, this.#stable.index)
    if (index <= this.#commitIndex || this.#log.termAt(index) !== this.#term) return
    this.#commitTo(index)
    if (this.membershipIndex <= index && !isVoter(this.membership, this.id)) {
      // This leader has committed its own removal: send the new commit index, then step down (§4.2.2).
      this.#sendPending(leading)
      this.#stepDown()
    } else if (anchorOf(this.membership) !== undefined) {
      this.#considerAnchor(leading)
    }
  }

  #commitTo(index: number): void {
    if (index <= this.#commitIndex) return
    if (index > this.#log.lastIndex) {
      throw new Error(`raft: commit index ${index} beyond the log's end ${this.#log.lastIndex}`)
    }
    this.#commitIndex = index
  }

  /**
   * Reports that the `Ready` ending with this entry is durable. Call it in order, for each `Ready` with entries or only
   * for the last of several. It is ignored if the entries were truncated meanwhile.
   */
  persisted(lastIndex: number, term: number, now: number): void {
    this.#advance(now)
    this.diskRecovered()
    if (this.#stable.completed(lastIndex, term, (index) => this.#log.termAt(index))) {
      this.#maybeCommit()
      this.#policy?.transferIfWitness(this.#now)
    }
  }

  /**
   * Reports a write that failed or took longer than `diskStallMs` (safety rule 9). This node stops campaigning. A
   * leader that may hold a lease keeps leading and looks for a successor; any other steps down.
   */
  diskStalled(now: number): void {
    this.#advance(now)
    this.#election.stalledUntilMs = this.#now + atLeastBalanced(this.timing).maxElectionMs * 10
    const leading = this.#leading
    if (leading === undefined) return
    // A disk that was as slow for the vote still works. If that ended the term, equally slow disks would end every term.
    if (this.#now < leading.electedMs + 2 * this.#election.voteWriteMs) return
    if (this.nodeRole !== 'node' || this.#commitIndex < leading.leaseIndex) this.#stepDownForOthers()
    else this.#policy?.probeIfStalled(this.#now)
  }

  /** Ends a disk stall. Call it after any write; `persisted` and `installed` call it anyway. */
  diskRecovered(): void {
    this.#election.stalledUntilMs = -Infinity
  }

  // ---- forks (safety rule 12) ---------------------------------------------------------------------------------------

  /** Whether entries of the leader `from` contradict a committed entry. The message must then be dropped. */
  #contradicts(from: NodeId, theirs: readonly Checkpoint[]): boolean {
    const index = this.history.conflict(theirs, this.knownCommitIndex)
    if (index === undefined) return false
    this.#violations += 1
    this.#contradiction = { from, index }
    return true
  }

  /** Takes the sender of the last message that contradicted a committed entry, and the index of that entry. */
  takeContradiction(): { readonly from: NodeId; readonly index: number } | undefined {
    const contradiction = this.#contradiction
    this.#contradiction = undefined
    return contradiction
  }

  /** Protects and compares the whole log as if it were committed. Nothing more is applied. */
  protectLog(): void {
    this.#protectedIndex = this.#log.lastIndex
  }

  /** Stops leading or serving alone, in favour of another node. */
  resign(now: number): void {
    this.#advance(now)
    this.letGo()
    if (this.#leading !== undefined) this.#stepDownForOthers()
  }

  /** Ends this leader's term, and asks for the next one at once, as after a transfer to itself. */
  campaignAgain(now: number): void {
    this.resign(now)
    this.#startElection(true)
  }

  // ---- snapshots ----------------------------------------------------------------------------------------------------

  /**
   * Reports that a snapshot has fully arrived. Returns `install` if it replaces the log (see `Ready.install`), `keep`
   * if the log already covers it and the driver may store it and compact, and `ignore` if it is not needed.
   */
  snapshotReceived(meta: SnapshotMeta, from: NodeId, now: number): 'install' | 'keep' | 'ignore' {
    this.#advance(now)
    if (this.#leading !== undefined || this.#installing !== undefined || this.#lostEntries) return 'ignore'
    const reply = (index: number) =>
      this.#outbox.sendDurable({ type: 'snapshot-reply', from: this.id, to: from, term: this.#term, ok: true, index })
    const checkpoints = checkpointsOf(meta)
    if (this.#contradicts(from, checkpoints)) return 'ignore'
    if (this.history.has(...checkpoints.at(-1)!)) {
      // Keep the log: this node may have acknowledged entries that follow the snapshot.
      this.#commitTo(meta.index)
      reply(Math.min(this.#commitIndex, this.#stable.index))
      const wanted = this.#snapshotWanted && meta.index > this.snapshotIndex && meta.index <= this.#stable.index
      this.#snapshotWanted = false
      return wanted ? 'keep' : 'ignore'
    }
    if (meta.index <= this.#commitIndex) {
      reply(Math.min(this.#commitIndex, this.#stable.index))
      return 'ignore'
    }
    this.#snapshotWanted = false
    this.#installing = meta
    this.#log.reset(meta.index, meta.term)
    this.history.reset(meta)
    this.#stable.replaced()
    this.#memberships.reset(meta.index, meta.membership)
    this.#commitIndex = meta.index
    this.#deliveredIndex = meta.index
    if (this.#role !== 'follower') this.#becomeFollower(this.#term, '')
    this.#outbox.install(meta)
    reply(meta.index)
    return 'install'
  }

  /** Reports that the snapshot from `Ready.install` is durable and has replaced the log. */
  installed(meta: SnapshotMeta, now: number): void {
    this.#advance(now)
    this.diskRecovered()
    if (this.#installing === undefined || this.#installing.index !== meta.index) return
    this.#installing = undefined
    this.#snapshot = meta
    this.#stable.reset(meta.index)
  }

  /**
   * Reports that a snapshot at `meta.index` is stored and the log is compacted up to `through`. A lower `through` keeps
   * entries from which a slightly lagging peer can catch up without the snapshot.
   */
  compacted(meta: SnapshotMeta, through = meta.index): void {
    if (through > meta.index || meta.index > this.#deliveredIndex) {
      throw new Error(`raft: compaction to ${through} with a snapshot at ${meta.index}`)
    }
    if (meta.index > this.snapshotIndex) this.#snapshot = meta
    this.history.compact(through)
    this.#log.compact(through)
    this.#memberships.compact(through)
  }

  /** Reports that the transport has finished sending the snapshot to `to`, or has failed. */
  snapshotSent(to: NodeId, ok: boolean, now: number): void {
    this.#advance(now)
    this.#leading?.replication.get(to)?.snapshotEnded(ok, this.#now)
  }

  #onSnapshotReply(message: Message & { type: 'snapshot-reply' }): void {
    const progress = this.#leading?.replication.get(message.from)
    if (progress === undefined) return
    progress.heardMs = this.#now
    if (!message.ok || message.index > this.#log.lastIndex) return progress.snapshotEnded(false, this.#now)
    if (progress.acknowledged(message.index)) this.#maybeCommit()
    if (progress.state === 'snapshot') progress.becomeProbe()
  }

  /** Asks the leader for a snapshot, so that a witness can compact its log. Returns false unless following a leader. */
  requestSnapshot(now: number): boolean {
    this.#advance(now)
    if (this.#leader === '' || this.#leading !== undefined) return false
    this.#snapshotWanted = true
    this.#outbox.send({ type: 'snapshot-request', from: this.id, to: this.#leader, term: this.#term })
    return true
  }

  #onSnapshotRequest(message: Message & { type: 'snapshot-request' }): void {
    const progress = this.#leading?.replication.get(message.from)
    if (progress === undefined || progress.state === 'snapshot' || this.#snapshot === undefined) return
    if (progress.matchIndex < this.#snapshot.index) return
    this.#outbox.send({ type: 'snapshot', from: this.id, to: message.from, term: this.#term, meta: this.#snapshot })
  }

  // ---- leadership transfer and two-node failover

  /** The node that `transfer` would choose now, or why there is none. Check this before VIP service is stopped. */
  transferTarget(to: NodeId | undefined, now: number): TransferResult {
    const leading = this.#leading
    if (leading === undefined) return { ok: false, ...coded('detail', clusterMessages.notLeader()) }
    return leading.transferTarget(this.membership, to, this.#preferred, now)
  }

  /** Until when this leader is so new that a peer without an acknowledgement may still be responsive. */
  get newLeaderUntilMs(): number {
    return (this.#leading?.electedMs ?? -Infinity) + atLeastBalanced(this.timing).minElectionMs
  }

  /** Sets the preferred leader. There is none until the driver calls this. */
  prefer(preference: Preference, now: number): void {
    this.#advance(now)
    const isOther = this.#preferred.set(preference)
    if (isOther && this.#role === 'follower' && this.#leader === '') this.#election.dueMs = this.#nextElection()
  }

  /** Whether this is one of two nodes, and the other cannot get a lease without it. */
  get isNeededByPeer(): boolean {
    // Serving alone is safe only if the peer cannot get a lease without this node. It could if it has promoted a
    // learner or removed this `leaving` node without this node's knowledge, or if it is the dynamic quorum anchor.
    const isNeeded = (membership: Membership) =>
      isPair(membership) &&
      isVoter(membership, this.id) &&
      membership.leaving !== this.id &&
      (membership.anchor ?? this.id) === this.id
    // If the newest membership is uncommitted, a leader may still exist under the previous one (safety rule 8).
    return isNeeded(this.membership) && isNeeded(this.certainMembership)
  }

  /** Whether this node's only peer is a witness, which cannot have admitted another node without this one. */
  get isOnlyNode(): boolean {
    const isOnly = (membership: Membership): boolean =>
      onlyNodeOf(membership) === this.id && membership.learners.length === 0 && membership.leaving !== this.id
    const committedIndex = Math.max(this.knownCommitIndex, this.membershipIndex - 1)
    return isOnly(this.membership) && isOnly(this.#memberships.committed(committedIndex))
  }

  /**
   * Gives the survivor of a two-node cluster, or a cluster's only node, a lease without a majority until `untilMs`. The
   * caller must know that the other node of a pair is dead. Returns false if another lease may still exist.
   * `isOverride`: an operator has confirmed that the other voters are off, so the cluster may have any shape.
   */
  standAlone(untilMs: number, now: number, isOverride = false): boolean {
    this.#advance(now)
    if (!(isOverride || this.isNeededByPeer || this.isOnlyNode) || this.#lostEntries || !this.isLogRestored)
      return false
    // The requested lease has already expired, for example during a pause of this process.
    if (untilMs <= this.#now) return false
    if (!this.#standsAlone || this.#now >= this.#aloneUntilMs) {
      if (this.#leading !== undefined || this.#leader !== '') return false
      // Wait until this node may vote again, because until then either node may hold a lease that this node supported.
      // After `letGo`, also wait until the previous `standAlone` lease would have expired.
      if (this.#now < this.#election.stickyUntilMs || this.#now < this.#aloneUntilMs) return false
      // Start a new term: the lease of the current one may have been given up for a transfer (safety rule 4).
      this.#becomeFollower(this.#term + 1, '')
      this.#standsAlone = true
      this.#election.lastLeader = this.id
    }
    this.#aloneUntilMs = Math.max(this.#aloneUntilMs, untilMs)
    return true
  }

  /** Ends the lease from `standAlone`. `inSoloPeriod` stays true until its expiry, as VIPs may be slow to stop. */
  letGo(): void {
    this.#standsAlone = false
  }

  /** Whether this node may still be serving without a majority. If so, it must not help its peer to get one. */
  inSoloPeriod(now: number): boolean {
    return now < this.#aloneUntilMs
  }

  /** The lease that `standAlone` granted without a majority, unless it has expired or was ended. */
  alone(now: number): { readonly term: number; readonly untilMs: number; readonly alone: true } | undefined {
    if (!this.#standsAlone || this.#aloneUntilMs <= now) return undefined
    return { term: this.#term, untilMs: this.#aloneUntilMs, alone: true }
  }

  /** Sets the timing profile that this node uses as leader. A follower always uses its leader's profile. */
  setTiming(timing: Timing, now: number): void {
    checkTiming(timing)
    this.#advance(now)
    this.#ownTiming = timing
    if (this.#leading === undefined) return
    this.#leading.setTiming(timing, this.#now)
    this.#election.timing = timing
  }

  /**
   * Transfers leadership. The caller must have stopped serving VIPs, because the lease is given up for the rest of this
   * term even if the transfer fails. If there is no target, or the target does not take over within a minimum election
   * timeout, this node steps down, so that a new term and a new lease can begin.
   */
  transfer(to: NodeId | undefined, now: number): TransferResult {
    this.#advance(now)
    const leading = this.#leading
    const target = this.transferTarget(to, this.#now)
    if (leading === undefined || leading.transfer !== undefined) return target
    leading.leaseGivenUp = true
    this.#standsAlone = false
    const deadlineMs =
      Math.max(this.#now, leading.anchor.namesPromisedUntilMs) + atLeastBalanced(this.timing).minElectionMs
    if (target.ok) leading.transfer = { to: target.to, deadlineMs, asked: false }
    else this.#stepDown()
    return target
  }

  /**
   * Appends a no-op entry whose acknowledgements show which voters' disks work (see `couldWin`). Returns undefined if
   * this node does not lead, or while the previous test entry is uncommitted: a late write says nothing about the next.
   */
  probe(now: number): Probe | undefined {
    this.#advance(now)
    const leading = this.#leading
    if (leading === undefined || leading.transfer !== undefined) return undefined
    // Allow twice the backlog that commands may have: it must not block the leadership transfer that would clear it.
    if (this.#log.lastIndex - this.#durableCommitIndex > 2 * maxUncommittedEntries) return undefined
    if ((leading.probe?.index ?? 0) > this.#commitIndex) return undefined
    this.#appendOwn('noop', noBytes)
    leading.probe = { index: this.#log.lastIndex, sentMs: this.#now }
    return leading.probe
  }

  /** Whether `to` and enough other voters to elect it have stored the test entry `probe`, so their disks work. */
  couldWin(to: NodeId, probe: Probe): boolean {
    const storedBy = (id: NodeId): number =>
      id === this.id ? this.#stable.index : (this.progress(id)?.matchIndex ?? 0)
    return this.#leading !== undefined && couldWin(to, probe, this.membership, storedBy)
  }

  // ---- dynamic quorum -----------------------------------------------------------------------------------------------

  /** Configures dynamic quorum. Until this is called, a leader keeps it active if it is, but never activates it. */
  setDynamicQuorum(setting: DynamicQuorum): void {
    this.#dynamicQuorum = setting
  }

  /** Whether there are two voters and dynamic quorum is on, so that a clean stop makes the other voter the anchor. */
  get anchorsOnStop(): boolean {
    return this.membership.voters.length === 2 && typeof this.#dynamicQuorum === 'object'
  }

  /**
   * Makes this leader the anchor because `id`, the only other voter, is about to stop. Returns since when it has been
   * the anchor, `Infinity` while that is not committed, or undefined if it will not become the anchor.
   */
  peerStopping(id: NodeId, now: number): number | undefined {
    this.#advance(now)
    const leading = this.#leading
    if (leading === undefined || !this.anchorsOnStop || this.nodeRole !== 'node' || !isVoter(this.membership, id))
      return undefined
    leading.anchor.expectStop(id, this.#now)
    this.#considerAnchor(leading)
    return leading.isAnchor ? leading.anchor.sinceMs : Infinity
  }

  /** Lets this node win elections without the vote of `anchor` for `overrideMs`. An operator confirmed it is off. */
  overrideAnchor(anchor: NodeId, now: number): void {
    this.#advance(now)
    this.#override = { anchor, untilMs: this.#now + overrideMs }
  }

  /** Whether this node leads only through dynamic quorum, because no majority responds. */
  lacksMajority(now: number): boolean {
    return this.#leading?.isAnchor === true && now >= this.#leading.quorumDueMs(this.membership, now)
  }

  /**
   * Lets the dynamic quorum anchor extend per-resource leases that a majority has granted only until `supportedMs`.
   * Returns the new expiry time, or `-Infinity` if this node may not or need not extend them.
   */
  renewNamesAsAnchor(supportedMs: number, now: number): number {
    const leading = this.#leading
    if (leading === undefined || !leading.isAnchor || !leading.anchor.needsRenewal(supportedMs, this.timing, now))
      return -Infinity
    // Wait until grants that voters made before this node became the anchor have expired: it may not know of them.
    if (now < leading.anchor.sinceMs + longestPromiseMs) return -Infinity
    leading.anchor.namesPromisedUntilMs = this.#promiseAsAnchor(leading, now)
    return now + this.timing.leaseMs
  }

  /** Before a transfer, lets self-granted leases run out. Returns the earliest time at which the transfer may start. */
  expireSoloLeases(untilMs: number): number {
    this.#leading?.anchor.deferRenewal(untilMs)
    return this.#leading?.anchor.namesPromisedUntilMs ?? -Infinity
  }

  #renewAsAnchor(leading: Leadership): void {
    const { anchor } = leading
    if (
      !leading.isAnchor ||
      !anchor.needsRenewal(leading.majorityLeaseMs(this.membership, this.#now), this.timing, this.#now)
    )
      return
    anchor.leaseUntilMs = Math.max(anchor.leaseUntilMs, this.#now + this.timing.leaseMs)
    this.#promiseAsAnchor(leading, this.#now)
  }

  /** Refuses votes until this leader's self-granted lease has expired, as voters do for a normal lease. */
  #promiseAsAnchor({ anchor }: Leadership, now: number): number {
    anchor.promisedUntilMs = Math.max(anchor.promisedUntilMs, now + this.timing.minElectionMs)
    this.#election.refuseVotesUntil(anchor.promisedUntilMs)
    return anchor.promisedUntilMs
  }

  /** Proposes a dynamic quorum change if one is due: this leader becomes the anchor, or normal majorities return. */
  #considerAnchor(leading: Leadership): void {
    const { membership } = this
    if (this.#commitIndex < leading.noopIndex || this.membershipIndex > this.#commitIndex) return
    if (anchorOf(membership) === this.id) leading.anchor.sinceMs = Math.min(leading.anchor.sinceMs, this.#now)
    const progressOf = (id: NodeId): Progress | undefined => leading.replication.get(id)
    const wanted = leading.anchor.wanted(
      { membership, setting: this.#dynamicQuorum, timing: this.timing, progressOf },
      this.#now,
    )
    if (wanted === membership.anchor) return
    this.propose([{ type: 'membership', data: encodeMembership(anchoredAt(membership, wanted)) }], this.#now)
  }

  // ---- output -------------------------------------------------------------------------------------------------------

  #sendPending(leading: Leadership): void {
    if (!leading.maySend(this.#stable.index)) return
    const state = { term: this.#term, commit: this.#commitIndex, snapshot: this.#snapshot, history: this.history }
    leading.replication.sendPending(this.#outbox, state, this.#now)
    const { transfer } = leading
    if (transfer === undefined || transfer.asked || this.#now < leading.anchor.namesPromisedUntilMs) return
    if (leading.replication.get(transfer.to)?.matchIndex !== this.#log.lastIndex) return
    transfer.asked = true
    this.#outbox.send({ type: 'timeout-now', from: this.id, to: transfer.to, term: this.#term })
  }

  /** Takes the pending output, or undefined if there is none. The driver must process each `Ready` in order. */
  ready(): Ready | undefined {
    if (this.#leading !== undefined) this.#sendPending(this.#leading)
    const last = this.#outbox.lastAppended
    if (last !== undefined) this.#stable.writing(last.index, last.term)
    const to = Math.min(this.#commitIndex, this.#stable.index)
    const committed = to > this.#deliveredIndex ? { from: this.#deliveredIndex + 1, to } : undefined
    if (committed !== undefined) this.#deliveredIndex = to
    return this.#outbox.take(committed, this.#role, this.#term, this.#leader)
  }
}
