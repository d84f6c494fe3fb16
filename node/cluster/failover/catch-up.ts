/**
 * Tracks whether this node may have missed changes, and when it has applied them. A node returns when its control
 * process starts, and when it hears a leader after a partition or a pause. docs/internals/processes.md has the rules.
 */
import type { Consensus, ConsensusStatus, ReadIndexResult } from '../../../consensus/contract/consensus.ts'

/** Longer than an election in any timing profile, so that an ordinary failover is no absence. */
export const absenceMs = 2500
const pollMs = 50

interface Options {
  readonly consensus: () => Pick<Consensus, 'status' | 'readIndex'>
  /** `behindIndex` or `isUnconfirmed` has changed. */
  readonly changed: () => void
  /** Monotonic milliseconds. */
  readonly now: () => number
}

export class CatchUp {
  /** While this is set, the node must not serve: its data plane has to reach this index first. */
  behindIndex: number | undefined = Infinity
  /** No leader has confirmed the node's state since its start or its last absence, so it is no standby. */
  isUnconfirmed = true
  readonly #options: Options
  /** False after an absence in which no other node has been seen to lead. */
  #mayHaveMissed = true
  /** The leader's commit index after the return; `Infinity` until it is known. */
  #targetIndex = Infinity
  /** The data plane serves the log up to here. */
  #servedIndex = 0
  /** The last term that this node led, and the end of its log before that. */
  #elected = { term: -1, lastIndex: 0 }
  #isAsking = false
  #absences = 0
  #updatedMs = -Infinity
  #leaderSeenMs = -Infinity
  /** When the process began to run without a pause. */
  #listeningSinceMs = Infinity

  constructor(options: Options) {
    this.#options = options
  }

  /** A restarted data plane replays at least this far before it reports that it is ready. */
  served(index: number): void {
    this.#servedIndex = Math.max(this.#servedIndex, index)
    if (this.isUnconfirmed) this.update()
  }

  /** Call it at each change of the role or the leader, and at least once a second. */
  update(status: ConsensusStatus = this.#options.consensus().status()): void {
    const { behindIndex, isUnconfirmed } = this
    this.#follow(status)
    if (this.#servedIndex >= this.#targetIndex) this.isUnconfirmed = this.#mayHaveMissed = false
    const neededIndex = this.#mayHaveMissed ? this.#neededIndex(status) : 0
    this.behindIndex = this.#servedIndex < neededIndex ? neededIndex : undefined
    if (this.#targetIndex === Infinity && status.leader !== '' && !this.#isAsking) void this.#askLeader()
    if (behindIndex !== this.behindIndex || isUnconfirmed !== this.isUnconfirmed) this.#options.changed()
  }

  /**
   * The index that a state must include to authorize a request. `mayBeStale`: no leader can tell, so everything in this
   * node's log counts. Waits while a leader may yet be heard.
   */
  async accessIndex(): Promise<ReadIndexResult> {
    const consensus = this.#options.consensus()
    const stored = ({ commitIndex }: ConsensusStatus): ReadIndexResult => {
      return { ok: true, index: commitIndex, mayBeStale: true }
    }
    for (let read: Promise<ReadIndexResult> | undefined; ;) {
      const before = consensus.status()
      this.update(before)
      const silentMs = this.#options.now() - Math.max(this.#leaderSeenMs, this.#listeningSinceMs)
      if (silentMs > absenceMs || before.quorum?.state === 'alone') return stored(before)
      const result = await within(pollMs, (read ??= consensus.readIndex()))
      if (result === undefined) continue
      if (result.ok || result.code === 'stopped' || result.code === 'overloaded') return result
      const after = consensus.status()
      // A leader that cannot commit still has every committed entry. A deposed one has stepped down by now.
      if (after.role === 'leader') return stored(after)
      if (after.leader !== '') return result
      read = undefined
    }
  }

  #follow({ role, term, leader, lastIndex, leaseRemainingMs }: ConsensusStatus): void {
    const nowMs = this.#options.now()
    if (nowMs - this.#updatedMs > absenceMs) this.#listeningSinceMs = nowMs
    this.#updatedMs = nowMs
    if (nowMs - this.#leaderSeenMs > absenceMs) {
      this.isUnconfirmed = true
      this.#targetIndex = Infinity
      this.#absences++
    }
    if (leader === '') return
    this.#leaderSeenMs = nowMs
    if (role === 'leader') {
      // The last entry is the new leader's no-op.
      if (term !== this.#elected.term) this.#elected = { term, lastIndex: lastIndex - 1 }
    } else if (this.isUnconfirmed && leaseRemainingMs === 0) {
      // A node that has kept its VIP groups throughout keeps serving them.
      this.#mayHaveMissed = true
    }
  }

  #neededIndex({ role, leader, commitIndex, storage }: ConsensusStatus): number {
    if (role === 'leader') return Math.min(this.#targetIndex, this.#elected.lastIndex)
    if (leader !== '') return this.#targetIndex
    // Without a leader, a pair's survivor and serve-alone serve what the node has. A stalled disk delivers no more.
    return storage === undefined ? Math.min(this.#targetIndex, commitIndex) : 0
  }

  /** After a failure, the next `update` asks again. */
  async #askLeader(): Promise<void> {
    const absences = this.#absences
    this.#isAsking = true
    // Consensus must not be re-entered from its own hook.
    await Promise.resolve()
    const result = await this.#options.consensus().readIndex()
    this.#isAsking = false
    if (!result.ok) return
    if (absences === this.#absences) this.#targetIndex = result.index
    this.update()
  }
}

/** The result of `promise`, or undefined after `limitMs`. */
async function within<Result>(limitMs: number, promise: Promise<Result>): Promise<Result | undefined> {
  const late = Promise.withResolvers<undefined>()
  const timer = setTimeout(() => late.resolve(undefined), limitMs)
  const result = await Promise.race([promise, late.promise])
  clearTimeout(timer)
  return result
}
