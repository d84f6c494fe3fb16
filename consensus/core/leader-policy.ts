/**
 * Decides when a leader acts on its own initiative: it promotes learners, reverts an abandoned removal, and hands over
 * to a better leader. It acts through `Raft`'s public methods, which enforce the safety rules, and cannot change the
 * term, vote or log directly. One instance per leadership. Pure.
 */
import { caughtUpEntries, type Leadership } from './leadership.ts'
import { encodeMembership } from './membership.ts'
import type { Preferred } from './preference.ts'
import type { Raft } from './raft.ts'
import { probeEveryMs, type Probe } from './succession.ts'
import { atLeastBalanced } from './timing.ts'
import type { NodeId } from './types.ts'

export interface LeaderPolicyOptions {
  readonly raft: Raft
  readonly leading: Leadership
  readonly preferred: Preferred
  readonly isDiskStalled: () => boolean
  /** Asks the driver to stop serving VIPs and then transfer leadership to `to` (safety rule 4). */
  readonly requestTransfer: (to: NodeId) => void
}

export class LeaderPolicy {
  readonly #options: LeaderPolicyOptions
  /** The no-op entry appended after a local disk stall to test the peers' disks. Cleared by a transfer request. */
  #stallProbe: Probe | undefined

  constructor(options: LeaderPolicyOptions) {
    this.#options = options
  }

  afterHeartbeat(now: number): void {
    this.probeIfStalled(now)
    this.#expireLeaving(now)
    this.#promoteLearner(now)
    this.transferIfWitness(now)
    this.#transferToPreferred(now)
  }

  /** Called when a peer's match index has advanced. */
  afterReplication(now: number): void {
    this.#transferIfStalled(now)
    this.#promoteLearner(now)
    this.transferIfWitness(now)
  }

  /** While the local disk is stalled, looks for a successor every `probeEveryMs` (safety rule 9). */
  probeIfStalled(now: number): void {
    const { raft, leading, isDiskStalled } = this.#options
    if (!isDiskStalled() || now < (leading.probe?.sentMs ?? -Infinity) + probeEveryMs) return
    this.#stallProbe = raft.probe(now)
  }

  /** A witness cannot serve VIPs, so as leader it transfers leadership to a regular node as soon as it can. */
  transferIfWitness(now: number): void {
    const { raft, leading, preferred } = this.#options
    if (!this.#isEstablished || raft.nodeRole !== 'witness') return
    const target = raft.transferTarget(undefined, now)
    // Give the preferred node one heartbeat interval to respond and catch up.
    const isEarly = now < leading.electedMs + raft.timing.heartbeatMs && preferred.mayLead(raft.membership)
    if (!target.ok || (isEarly && target.to !== preferred.id)) return
    // The target may not reach the anchor, whose vote it would need. This leader ends that role within a heartbeat.
    if ((raft.membership.anchor ?? target.to) !== target.to) return
    if (this.#hasCaughtUp(target.to, now)) raft.transfer(target.to, now)
  }

  /** Requests a leadership transfer if the local disk is stalled and a quorum has just stored a test entry quickly. */
  #transferIfStalled(now: number): void {
    const { raft, isDiskStalled, requestTransfer } = this.#options
    const probe = this.#stallProbe
    if (probe === undefined || !isDiskStalled()) return
    if (now - probe.sentMs > atLeastBalanced(raft.timing).minElectionMs / 2) return
    const target = raft.transferTarget(undefined, now)
    if (!target.ok || !raft.couldWin(target.to, probe)) return
    this.#stallProbe = undefined
    requestTransfer(target.to)
  }

  #transferToPreferred(now: number): void {
    const { raft, leading, preferred, requestTransfer } = this.#options
    const { id } = preferred
    if (!this.#isEstablished || !this.#hasCaughtUp(id, now)) return
    if (preferred.shouldPreempt(raft.membership, leading.replication.get(id)!, now)) requestTransfer(id)
  }

  /** Promotes one learner that has caught up: one change at a time, after an entry of this term (safety rule 8). */
  #promoteLearner(now: number): void {
    const { raft } = this.#options
    if (!this.#isEstablished || raft.membershipIndex > raft.commitIndex) return
    const learner = raft.membership.learners.find(({ id }) => this.#hasCaughtUp(id, now))
    if (learner !== undefined) raft.changeMembership({ type: 'promote', id: learner.id }, now)
  }

  /** Unmarks a `leaving` node whose removal did not follow in time. If refused, the next heartbeat retries. */
  #expireLeaving(now: number): void {
    const { raft, leading } = this.#options
    const { leaving, ...members } = raft.membership
    if (leaving === undefined || now < leading.leavingUntilMs) return
    raft.propose([{ type: 'membership', data: encodeMembership(members) }], now)
  }

  /** Whether this leader has committed an entry of its term and is not handing over. */
  get #isEstablished(): boolean {
    const { raft, leading } = this.#options
    return raft.role === 'leader' && !raft.transferring && raft.commitIndex >= leading.noopIndex
  }

  #hasCaughtUp(id: NodeId, now: number): boolean {
    const { raft, leading } = this.#options
    const progress = leading.replication.get(id)
    if (progress?.state !== 'replicate' || !leading.responds(progress, now)) return false
    return raft.lastIndex - progress.matchIndex <= caughtUpEntries && progress.matchIndex >= raft.membershipIndex
  }
}
