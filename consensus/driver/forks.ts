/**
 * Compares this member's committed history with that of each peer, and keeps members with different histories apart
 * (safety rule 12). To Raft and to leases, a fork then looks like a partition. Nothing is stored: after a restart, the
 * logs show the fork again. docs/internals/raft.md has the reasons.
 */
import type { ConsensusOptions, ForkStatus } from '../contract/consensus.ts'
import type { Clock, Network, Request, Timer } from '../contract/environment.ts'
import { find } from '../core/membership.ts'
import type { Raft } from '../core/raft.ts'
import type { Checkpoint, NodeId, PeerMessage } from '../core/types.ts'
import { areCheckpoints } from '../core/validate.ts'

/** How often a forked or doubtful peer is compared, and how long a reply is awaited. */
const retryMs = 1000
/** How often any other peer is compared, if entries have committed since. */
const routineMs = 10_000
/** How long elections wait for a connected peer that has more committed entries than the candidate. */
const waitForNewerMs = 5000
/** How long this member starts no lease after a forked peer has reported one. */
const deferMs = 3 * retryMs

/** Requests that make sense only within one history. */
const historyBoundRequests: ReadonlySet<Request['type']> = new Set([
  'propose',
  'add-peer',
  'remove-peer',
  'set-address',
  'transfer',
  'read-index',
  'members',
  'anchor',
])

/** Of two forked members that hold a lease, the one with the higher rank keeps it. */
const leaseRanks = { none: 0, solo: 1, majority: 2 } as const

/** What members send each other, in the request and in its reply. */
interface Report {
  readonly term: number
  readonly leaseRank: number
  /** Committed entries, ending with the last one. */
  readonly checkpoints: readonly Checkpoint[]
}

function isReport(value: unknown): value is Report {
  const { term, leaseRank, checkpoints } = (value ?? {}) as Record<string, unknown>
  return Number.isSafeInteger(term) && Number.isSafeInteger(leaseRank) && areCheckpoints(checkpoints)
}

/** The state of the comparison with one process of a peer. */
class Comparison {
  readonly connectedMs: number
  /** The peer's last committed entry. */
  head: Checkpoint = [0, 0, 0]
  askedMs = -Infinity
  askedAtIndex = 0
  /** When the newest request that got a reply was sent. */
  comparedMs = -Infinity
  /** The peer's version cannot compare histories. */
  isOlderVersion = false
  /** Since when this leader has known that it lacks entries that the peer committed in an earlier term. */
  lackingSinceMs = Infinity
  /** The peer is treated as forked until then. */
  apartUntilMs = -Infinity

  constructor(connectedMs: number) {
    this.connectedMs = connectedMs
  }
}

interface Options {
  readonly raft: Raft
  readonly clock: Clock
  readonly log: ConsensusOptions['log']
  readonly network: () => Network
  readonly pump: () => void
  /** Called when a peer enters or leaves `status`. */
  readonly changed: () => void
  /** Called for each report of another history from a non-member, which connected while no leader was known. */
  readonly unlistedDiffers: (id: NodeId) => void
}

export class Forks {
  readonly #options: Options
  readonly #raft: Raft
  readonly #clock: Clock
  readonly #comparisons = new Map<NodeId, Comparison>()
  readonly #forked = new Map<NodeId, ForkStatus['peers'][number]>()
  #announcedRank: number = leaseRanks.none
  #timer: Timer | undefined
  #stopped = false

  constructor(options: Options) {
    this.#options = options
    this.#raft = options.raft
    this.#clock = options.clock
  }

  get status(): ForkStatus | undefined {
    if (this.#forked.size === 0) return undefined
    return { peers: [...this.#forked.values()].sort((a, b) => (a.id < b.id ? -1 : 1)) }
  }

  /** Whether no Raft or lease message may be exchanged with `id`. */
  isApart(id: NodeId): boolean {
    return this.#forked.has(id) || this.#clock.now() < (this.#comparisons.get(id)?.apartUntilMs ?? -Infinity)
  }

  refuses(from: NodeId, { type }: Request): boolean {
    return this.#forked.has(from) && historyBoundRequests.has(type)
  }

  /** Whether the core may see `message`. Raft repeats what is dropped here. */
  admits(message: PeerMessage, now: number): boolean {
    const raft = this.#raft
    const { from, type } = message
    if (this.isApart(from)) return false
    const comparison = this.#comparisons.get(from)
    if (type === 'heartbeat' && message.commit > raft.lastIndex && message.term >= raft.term) {
      // The core would give up its log, which is right only if the leader has all that is committed here.
      if (comparison === undefined) return false
      if (comparison.isOlderVersion || comparison.askedAtIndex === raft.knownCommitIndex)
        return comparison.comparedMs >= comparison.askedMs
      this.#compareSoon(from, comparison)
      return false
    }
    if (comparison?.comparedMs === -Infinity && now < comparison.connectedMs + retryMs) {
      // A peer that may be forked must not end the current leadership, or count towards a commit.
      if (type === 'append-reply' || (message.term > raft.term && raft.leader !== '')) return false
    }
    if (type === 'pre-vote') return !this.#knowsNewerThan(message.lastIndex, message.lastTerm, now)
    if (type !== 'pre-vote-reply' || !message.granted) return true
    return !this.#knowsNewerThan(raft.lastIndex, raft.termAt(raft.lastIndex)!, now)
  }

  /** Only reverted voters would elect a log that lacks a committed entry. If they wait, the intact peer wins instead. */
  #knowsNewerThan(lastIndex: number, lastTerm: number, now: number): boolean {
    for (const [id, { head, connectedMs }] of this.#comparisons) {
      if (now >= connectedMs + waitForNewerMs || this.isApart(id)) continue
      if (head[1] > lastTerm || (head[1] === lastTerm && head[0] > lastIndex)) return true
    }
    return false
  }

  /** Call for every new stream, because the peer may have restarted with another disk. */
  connected(id: NodeId): void {
    if (this.#stopped) return
    const comparison = new Comparison(this.#clock.now())
    this.#comparisons.set(id, comparison)
    void this.#compare(id, comparison)
    this.#timer ??= this.#clock.after(retryMs, () => this.#tick(), true)
  }

  disconnected(id: NodeId): void {
    this.#comparisons.delete(id)
    this.#raft.history.peerLost(id, this.#raft.progress(id)?.matchIndex || this.#raft.knownCommitIndex)
  }

  /** Call after every input to the core, which may have gained a lease or refused a contradicting message. */
  follow(): void {
    if (this.#forked.size > 0 && this.#announcedRank !== this.#leaseRank) {
      this.#announcedRank = this.#leaseRank
      for (const [id, comparison] of this.#comparisons)
        if (this.#forked.has(id) && !comparison.isOlderVersion) void this.#compare(id, comparison)
    }
    const contradiction = this.#raft.takeContradiction()
    if (contradiction === undefined) return
    const { from, index } = contradiction
    const comparison = this.#comparisons.get(from)
    if (comparison === undefined) return
    if (comparison.isOlderVersion) this.#record(from, index, 0)
    else this.#compareSoon(from, comparison)
  }

  /** Handles a peer's report, and returns the reply. */
  serve(from: NodeId, theirs: unknown): Report {
    if (!isReport(theirs)) return this.#report()
    // Finding no conflict ends no fork: the peer may have the evidence, which only its reply is sure to contain.
    this.#findFork(from, theirs)
    const comparison = this.#comparisons.get(from)
    if (comparison !== undefined && this.#raft.role === 'leader' && this.#lacks(theirs.checkpoints))
      this.#compareSoon(from, comparison)
    return this.#report(theirs.checkpoints.at(-1)?.[0])
  }

  /** Ends the fork with `id`, which has given up its history or has left the cluster. */
  forget(id: NodeId): void {
    if (!this.#forked.delete(id)) return
    this.#raft.history.evidence.delete(id)
    if (this.#forked.size === 0) this.#raft.defersUntilMs = -Infinity
    this.#options.log('info', `the fork with ${id} has ended`, { peer: id })
    this.#options.changed()
  }

  stop(): void {
    this.#stopped = true
    this.#comparisons.clear()
    this.#clock.cancel(this.#timer)
  }

  #tick(): void {
    this.#timer = this.#clock.after(retryMs, () => this.#tick(), true)
    for (const id of this.#forked.keys()) if (!this.#isTrusted(id)) this.forget(id)
    for (const [id, comparison] of this.#comparisons) {
      const { askedMs, askedAtIndex, comparedMs, lackingSinceMs, isOlderVersion } = comparison
      const isOpen = this.#forked.has(id) || comparedMs < askedMs || lackingSinceMs < Infinity
      const isDue = this.#clock.now() - askedMs >= routineMs && askedAtIndex !== this.#raft.knownCommitIndex
      if (!isOlderVersion && (isOpen || isDue)) void this.#compare(id, comparison)
    }
  }

  /** A removed machine can stay connected for a while, and must not be able to end a lease with its reports. */
  #isMember(id: NodeId): boolean {
    return find(this.#raft.membership, id) !== undefined || this.#raft.hasAlwaysBeenAlone
  }

  /** Whether a fork with `id` is reported. */
  #isTrusted(id: NodeId): boolean {
    const { leader } = this.#raft
    // Without a leader, the local membership may be out of date.
    return this.#isMember(id) || leader === id || (leader === '' && this.#comparisons.has(id))
  }

  get #leaseRank(): number {
    const now = this.#clock.now()
    // A node that was reverted to before the first join gives way to any other.
    if (this.#raft.hasAlwaysBeenAlone) return leaseRanks.none
    if (this.#raft.lease(now) !== undefined) return leaseRanks[this.#raft.lacksMajority(now) ? 'solo' : 'majority']
    return leaseRanks[this.#raft.alone(now) === undefined ? 'none' : 'solo']
  }

  #report(wantedIndex?: number): Report {
    const { term, history, knownCommitIndex } = this.#raft
    return { term, leaseRank: this.#leaseRank, checkpoints: history.checkpoints(knownCommitIndex, wantedIndex) }
  }

  /** Compares now, unless that has just been done. */
  #compareSoon(id: NodeId, comparison: Comparison): void {
    if (this.#clock.now() - comparison.askedMs >= retryMs / 4) void this.#compare(id, comparison)
  }

  async #compare(id: NodeId, comparison: Comparison): Promise<void> {
    const askedMs = this.#clock.now()
    const known = this.#forked.get(id)
    comparison.askedMs = askedMs
    comparison.askedAtIndex = this.#raft.knownCommitIndex
    const reply = await this.#options.network().request(id, { type: 'history', report: this.#report() })
    if (typeof reply !== 'object' || reply === null || this.#comparisons.get(id) !== comparison) return
    comparison.comparedMs = Math.max(comparison.comparedMs, askedMs)
    comparison.isOlderVersion = (reply as { code?: unknown }).code === 'not-supported'
    if (isReport(reply)) {
      if (this.#findFork(id, reply)) return
      if (this.#isMember(id)) {
        comparison.head = reply.checkpoints.at(-1) ?? comparison.head
        this.#checkLeadership(comparison, reply)
      }
    }
    // A reply without a report comes from a member that has set its log aside.
    if (known !== undefined) this.forget(id)
  }

  #findFork(id: NodeId, theirs: Report): boolean {
    const raft = this.#raft
    const index = raft.history.conflict(theirs.checkpoints, raft.knownCommitIndex)
    if (index === undefined) return false
    if (!this.#isTrusted(id)) {
      this.#options.unlistedDiffers(id)
      return false
    }
    this.#record(id, index, theirs.checkpoints.at(-1)![0])
    if (theirs.leaseRank !== leaseRanks.none && this.#isMember(id)) this.#considerGivingWay(id, theirs)
    return true
  }

  /** Leaves the VIPs to the forked peer `id`, which serves them, unless this node has the better lease. */
  #considerGivingWay(id: NodeId, theirs: Report): void {
    const raft = this.#raft
    // A follower leaves the decision to its leader.
    if (raft.leader !== '' && raft.role !== 'leader') return
    const advantage = this.#leaseRank - theirs.leaseRank || raft.term - theirs.term || (raft.id < id ? 1 : -1)
    if (advantage > 0) return
    const now = this.#clock.now()
    if (now >= raft.defersUntilMs)
      this.#options.log('warn', `this node holds no VIP while ${id} serves with another history`, { peer: id })
    raft.defersUntilMs = now + deferMs
    raft.resign(now)
    this.#options.pump()
  }

  #record(id: NodeId, index: number, commitIndex: number): void {
    const isNew = !this.#forked.has(id)
    this.#forked.set(id, { id, index, commitIndex })
    this.#raft.history.evidence.set(id, index)
    if (!isNew) return
    this.#options.log(
      'error',
      `the cluster has forked: ${id} and this node have committed different changes, because disks were reverted to an earlier state. ` +
        'Both histories are kept. Run haechi recover to choose one',
      { peer: id, index },
    )
    this.#options.changed()
  }

  /** Whether the whole log, committed or not, lacks one of these entries. */
  #lacks(theirs: readonly Checkpoint[]): boolean {
    const { history, lastIndex } = this.#raft
    return (theirs.at(-1)?.[0] ?? 0) > lastIndex || history.conflict(theirs, lastIndex) !== undefined
  }

  /** Handles a leader that lacks a peer's committed entries, although its own committed entries show no fork. */
  #checkLeadership(comparison: Comparison, { term, checkpoints }: Report): void {
    const raft = this.#raft
    const now = this.#clock.now()
    const sinceMs = Math.min(comparison.lackingSinceMs, now)
    comparison.lackingSinceMs = Infinity
    if (raft.role !== 'leader') return
    if (this.#lacks(checkpoints.filter((checkpoint) => checkpoint[1] === raft.term))) {
      // This leader has forgotten entries of its own term, so it must write no more in that term.
      if (checkpoints.some(([index]) => index === raft.knownCommitIndex)) raft.resign(now)
      else {
        // The peer has compacted the entries to compare. If a majority follows this node, a new term proves the fork.
        comparison.apartUntilMs = now + 2 * retryMs
        comparison.comparedMs = -Infinity
        raft.campaignAgain(now)
      }
      this.#options.pump()
    } else if (term <= raft.term && this.#lacks(checkpoints)) {
      // The peer refuses this leader's entries, and cannot win against them. Only an operator can end that.
      comparison.lackingSinceMs = sinceMs
      if (now - sinceMs >= retryMs) raft.protectLog()
    }
  }
}
