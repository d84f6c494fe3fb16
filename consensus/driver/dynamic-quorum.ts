/**
 * The driver's part of dynamic quorum, in which one voter, the anchor, keeps its lease without a majority and every
 * election needs its vote. Covers the status, the operator's override for a lost anchor, and clean stops.
 */
import { clusterMessages } from '../../messages/en/cluster.ts'
import { coded, type Message } from '../../messages/message.ts'
import type { ConsensusOptions, Outcome, QuorumStatus } from '../contract/consensus.ts'
import { majority } from '../core/quorum.ts'
import type { Raft } from '../core/raft.ts'
import { longestPromiseMs } from '../core/timing.ts'
import type { NodeId } from '../core/types.ts'
import { pause, type Clock, type Network } from '../contract/environment.ts'

/** How often a leaderless node asks other voters whose vote elections need, since its own log may be stale. */
const askEveryMs = 1000
/** Timeouts: for the election after an operator's override, and (`leaveMs`) for giving up the anchor role on stop. */
const electionMs = 8000
const leaveMs = 1500
/** How long one of two voters delays its stop for the other to become the anchor, and how often it asks. */
const anchorPeerMs = 2500
const anchorPeerEveryMs = 25

export interface DynamicQuorumOptions {
  readonly raft: Raft
  readonly clock: Clock
  readonly log: ConsensusOptions['log']
  readonly network: () => Network
  /** Called when the voters may elect a leader without the anchor. */
  readonly overridden: () => void
  /** Whether a connected peer has lost its log, and so neither votes nor serves. */
  readonly isRepairing: (id: NodeId) => boolean
  /** Resolves with true as soon as the condition holds after an input to the core, with false after the timeout. */
  readonly until: (condition: () => boolean, timeoutMs: number) => Promise<boolean>
}

/** The end of one voter's log, and the anchor (the voter that every election needs) according to that log. */
export interface LogEnd {
  readonly anchor: NodeId | undefined
  readonly lastTerm: number
  readonly lastIndex: number
}

export class DynamicQuorum {
  readonly #options: DynamicQuorumOptions
  readonly #raft: Raft
  #status: QuorumStatus | undefined
  /** The most up-to-date log end that another voter has reported since this node last knew a leader. */
  #reported: LogEnd | undefined
  #askMs = Infinity
  #waivedMs = -Infinity

  constructor(options: DynamicQuorumOptions) {
    this.#options = options
    this.#raft = options.raft
  }

  get status(): QuorumStatus | undefined {
    return this.#status
  }

  /** Updates the dynamic quorum status and returns whether it changed. Call after every input to the core. */
  follow(): boolean {
    const now = this.#options.clock.now()
    if (this.#raft.leader !== '') {
      this.#reported = undefined
      this.#askMs = Infinity
    } else if (this.#askMs === Infinity) {
      this.#askMs = now + askEveryMs
    } else if (now >= this.#askMs) {
      this.#askMs = now + askEveryMs
      for (const id of this.#reachableVoters()) void this.#ask(id)
    }
    const before = this.#status
    const status = this.#statusNow(now)
    if (status?.state === before?.state && status?.anchor === before?.anchor) return false
    this.#status = status
    this.#options.log(status === undefined ? 'info' : 'warn', describe(status))
    return true
  }

  #statusNow(now: number): QuorumStatus | undefined {
    const raft = this.#raft
    const reported = this.#reported
    const { anchor } = reported !== undefined && isNewer(reported, this.#logEnd()) ? reported : raft.membership
    const isAlone = raft.lacksMajority(now) || (raft.isOnlyNode && raft.alone(now) !== undefined)
    if (isAlone) return { state: 'alone', anchor: raft.id }
    if (anchor === undefined) return undefined
    const isBlocked = raft.leader === '' && anchor !== raft.id && !this.#options.network().connected(anchor)
    return { state: isBlocked ? 'blocked' : 'anchored', anchor }
  }

  #logEnd(): LogEnd {
    const { membership, lastIndex } = this.#raft
    return { anchor: membership.anchor, lastIndex, lastTerm: this.#raft.termAt(lastIndex) ?? 0 }
  }

  #takesPart(id: NodeId): boolean {
    return this.#options.network().connected(id) && !this.#options.isRepairing(id)
  }

  #reachableVoters(): NodeId[] {
    return this.#raft.membership.voters.map(({ id }) => id).filter((id) => id !== this.#raft.id && this.#takesPart(id))
  }

  get #missingVoters(): number {
    return majority(this.#raft.membership.voters.length) - 1 - this.#reachableVoters().length
  }

  async #ask(id: NodeId, override?: NodeId): Promise<void> {
    const reply = await this.#options
      .network()
      .request(id, { type: 'anchor', ...(override === undefined ? {} : { override }) })
    const { anchor, lastTerm, lastIndex } = (typeof reply === 'object' && reply !== null ? reply : {}) as Record<
      string,
      unknown
    >
    if (typeof lastTerm !== 'number' || typeof lastIndex !== 'number' || this.#raft.leader !== '') return
    const end = { anchor: typeof anchor === 'string' ? anchor : undefined, lastTerm, lastIndex }
    if (this.#reported === undefined || isNewer(end, this.#reported)) this.#reported = end
  }

  /** Returns this log's end. Also lets elections skip the vote of `override`, unless that node still takes part. */
  serve(from: NodeId, override: NodeId | undefined): LogEnd {
    if (override !== undefined && !this.#takesPart(override)) {
      this.#options.log('warn', `${from} reports that the anchor ${override} is off or has lost its log`)
      this.#options.overridden()
      this.#raft.overrideAnchor(override, this.#options.clock.now())
    }
    return this.#logEnd()
  }

  async override(anchor: NodeId): Promise<Outcome> {
    const raft = this.#raft
    const status = this.#status
    const refuse = (reason: Message): Outcome => ({ ok: false, ...coded('detail', reason) })
    if (status === undefined) return refuse(clusterMessages.noAnchor())
    if (status.anchor !== anchor) return refuse(clusterMessages.otherAnchor({ anchor: status.anchor, node: anchor }))
    if (raft.leader !== '') return refuse(clusterMessages.anchorRunning({ node: anchor }))
    // An anchor with a full disk cannot vote, but it is running and must not be overridden.
    if (status.state !== 'blocked' && !this.#options.isRepairing(anchor))
      return refuse(clusterMessages.anchorReachable({ node: anchor }))
    const count = this.#missingVoters
    if (count > 0) return refuse(clusterMessages.votersMissing({ count }))
    this.#waive(anchor, `an operator has confirmed that the anchor ${anchor} is off`)
    const isOver = (): boolean =>
      raft.leader !== '' && raft.committedMembership.anchor !== anchor && raft.termAt(raft.commitIndex) === raft.term
    return (await this.#options.until(isOver, electionMs)) ? { ok: true } : refuse(clusterMessages.electionTimeout())
  }

  /** `id` has lost its log and its leases have expired. If it is the anchor, that proves what an override asserts. */
  logLost(id: NodeId): void {
    const { leader, membership } = this.#raft
    if (leader !== '' || membership.anchor !== id || this.#missingVoters > 0) return
    if (this.#options.clock.now() - this.#waivedMs < askEveryMs) return
    this.#waive(id, `the anchor ${id} has lost its log and serves nothing: a leader is elected without it`)
  }

  #waive(anchor: NodeId, reason: string): void {
    this.#waivedMs = this.#options.clock.now()
    this.#options.log('warn', reason)
    this.#options.overridden()
    this.#raft.overrideAnchor(anchor, this.#waivedMs)
    // Send the override to every voter: the one with the newest log must win, and that may be the witness.
    for (const id of this.#reachableVoters()) void this.#ask(id, anchor)
  }

  /**
   * Before a clean stop, ensures that elections no longer need this node's vote: a new leader becomes the anchor, or
   * normal majorities return. VIP service must have stopped. `hasNames`: per-resource leases are in use.
   */
  async leave(hasNames: boolean): Promise<void> {
    const raft = this.#raft
    const { clock, until } = this.#options
    if (raft.membership.voters.length === 2 && (await this.#anchorPeer())) return
    if (raft.membership.anchor === undefined || raft.lacksMajority(clock.now())) return
    const isNeeded = (): boolean => raft.committedMembership.anchor === raft.id || raft.membership.anchor === raft.id
    raft.setDynamicQuorum('off')
    await until(() => !isNeeded(), leaveMs)
    // Keep voting until earlier lease grants expire: only then can the new anchor renew leases without a majority.
    if (hasNames && raft.membership.anchor !== undefined) await pause(clock, longestPromiseMs + raft.timing.leaseMs)
  }

  /** Asks the only other voter to become the anchor. Resolves with true once it can serve without this one. */
  async #anchorPeer(): Promise<boolean> {
    const raft = this.#raft
    const { clock, network, log } = this.#options
    const endMs = clock.now() + anchorPeerMs
    while (clock.now() < endMs) {
      const [peer] = this.#reachableVoters()
      if (peer === undefined || (raft.role === 'leader' && !raft.transferring)) return false
      // Otherwise a hand-over or an election is still in progress.
      if (raft.leader === peer) {
        const reply = await new Promise<unknown>((resolve) => {
          const timer = clock.after(endMs - clock.now(), () => resolve(undefined))
          void Promise.resolve(network().request(peer, { type: 'anchor', stopping: true })).then((value) => {
            clock.cancel(timer)
            resolve(value)
          })
        })
        const { anchored } = (reply ?? {}) as { readonly anchored?: unknown }
        if (anchored === true) {
          log('info', `${peer} is the anchor node and keeps serving while this node is stopped`)
          return true
        }
        // The peer is stopping too, or has dynamic quorum turned off.
        if (anchored !== false) break
      }
      await pause(clock, anchorPeerEveryMs)
    }
    log('warn', 'the other voter has not become the anchor node: it has no quorum until this node is back')
    return false
  }

  /** Handles the stop of the only other voter. `isWhole`: one lease covers all resources. An empty reply refuses. */
  peerStopping(from: NodeId, isWhole: boolean): { readonly anchored?: boolean } {
    const now = this.#options.clock.now()
    const sinceMs = this.#raft.peerStopping(from, now)
    // Per-resource leases need the peer until the grants from before the anchor have expired.
    return sinceMs === undefined ? {} : { anchored: now >= sinceMs + (isWhole ? 0 : longestPromiseMs) }
  }
}

export function isNewer(a: Omit<LogEnd, 'anchor'>, b: Omit<LogEnd, 'anchor'>): boolean {
  return a.lastTerm > b.lastTerm || (a.lastTerm === b.lastTerm && a.lastIndex > b.lastIndex)
}

function describe(status: QuorumStatus | undefined): string {
  switch (status?.state) {
    case undefined:
      return 'the normal quorum applies again'
    case 'anchored':
      return `${status.anchor} is the anchor node: no leader is elected without it, and while it leads it needs no majority to serve`
    case 'alone':
      return 'no majority responds: this node keeps serving as the anchor node, and the configuration is frozen'
    case 'blocked':
      return `no leader can be elected without the anchor node ${status.anchor}: start it, or see haechi quorum override`
  }
}
