/**
 * Log replication for one leadership: a `Progress` per peer, and the messages to send to each. Messages are built when
 * a `Ready` is taken, so that all proposals since the previous `Ready` share a message. Pure.
 */
import type { History } from './history.ts'
import type { Log } from './log.ts'
import { find } from './membership.ts'
import type { Outbox } from './outbox.ts'
import { maxInflight, maxInflightBytes, Progress, type RetryTiming } from './progress.ts'
import { atLeastBalanced } from './timing.ts'
import type { Membership, NodeId, SnapshotMeta, Timing } from './types.ts'

/** Limits on one append message. */
export const maxMessageEntries = 256
export const maxMessageBytes = 256 * 1024

const noEntries: readonly never[] = []

export interface LeaderState {
  readonly term: number
  readonly commit: number
  readonly snapshot: SnapshotMeta | undefined
  readonly history: History
}

export class Replication {
  readonly #self: NodeId
  readonly #log: Log
  /** Shared with every `Progress`, so that a timing change applies to all of them. */
  readonly #retry: { -readonly [Key in keyof RetryTiming]: RetryTiming[Key] } = {
    probeMs: 0,
    replicateMs: 0,
    snapshotMs: 0,
  }
  #leavingMs = 0
  readonly #peers = new Map<NodeId, Progress>()

  constructor(self: NodeId, log: Log, timing: Timing) {
    this.#self = self
    this.#log = log
    this.setTiming(timing)
  }

  setTiming(timing: Timing): void {
    // Appends wait for the peer's disk, so a faster profile must not shorten the retry timeouts.
    const { heartbeatMs, minElectionMs, maxElectionMs } = atLeastBalanced(timing)
    this.#retry.probeMs = heartbeatMs * 2
    this.#retry.replicateMs = minElectionMs
    this.#retry.snapshotMs = maxElectionMs * 100
    this.#leavingMs = maxElectionMs * 20
  }

  get peers(): ReadonlyMap<NodeId, Progress> {
    return this.#peers
  }

  get(id: NodeId): Progress | undefined {
    return this.#peers.get(id)
  }

  /** Updates the peers from the membership entry at `index`. A removed peer is kept until it learns of its removal. */
  follow(membership: Membership, index: number, now: number): void {
    for (const peer of [...membership.voters, ...membership.learners]) {
      if (peer.id === this.#self) continue
      const known = this.#peers.get(peer.id)
      // A peer that is added again after its removal may have an empty disk. Start with fresh progress, and ignore its
      // replies from before this entry.
      if (known === undefined || known.leavingIndex !== undefined) {
        this.#peers.set(
          peer.id,
          new Progress(this.#log.lastIndex + 1, this.#retry, now, known === undefined ? 0 : index),
        )
      }
    }
    for (const [id, progress] of this.#peers) {
      if (find(membership, id) !== undefined || progress.leavingIndex !== undefined) continue
      progress.leavingIndex = index
      progress.leavingUntilMs = now + this.#leavingMs
    }
  }

  /** Forgets the progress of a peer that has lost its log, as recorded by the entry at `index`. */
  resetPeer(id: NodeId, index: number, now: number): void {
    this.#peers.set(id, new Progress(index + 1, this.#retry, now, index))
  }

  /** Whether all entries that the peer lacks fit into one send window, so that it can catch up at once. */
  fitsSendWindow(progress: Progress): boolean {
    const { matchIndex } = progress
    const { baseIndex, lastIndex } = this.#log
    return (
      matchIndex >= baseIndex &&
      lastIndex - matchIndex <= maxInflight * maxMessageEntries &&
      this.#log.bytesBetween(matchIndex, lastIndex) <= maxInflightBytes
    )
  }

  /** Times out lost messages, and drops removed peers that know of their removal or have timed out. */
  expire(now: number): void {
    for (const [id, progress] of this.#peers) {
      progress.expire(now)
      const { leavingIndex } = progress
      if (leavingIndex === undefined) continue
      const knows = progress.matchIndex >= leavingIndex && progress.sentCommit >= leavingIndex
      if (knows || now >= progress.leavingUntilMs) this.#peers.delete(id)
    }
  }

  /** Queues the appends and snapshots that flow control allows for each peer. */
  sendPending(outbox: Outbox, leader: LeaderState, now: number): void {
    for (const [id, progress] of this.#peers) this.#sendPendingTo(id, progress, outbox, leader, now)
  }

  #sendPendingTo(id: NodeId, progress: Progress, outbox: Outbox, leader: LeaderState, now: number): void {
    while (progress.maySend(now) && progress.state !== 'snapshot') {
      const probing = progress.state === 'probe'
      const prevIndex = progress.nextIndex - 1
      const end = this.#log.batchEnd(prevIndex, maxMessageEntries, maxMessageBytes)
      if (end === prevIndex && !probing) {
        // All entries are sent. Send an empty append only to announce a new commit index, and only if no append is in
        // flight. Otherwise the next acknowledgement brings another chance to announce it.
        if (progress.inflight > 0 || progress.sentCommit >= leader.commit) return
      }
      const prevTerm = this.#log.termAt(prevIndex)
      if (prevTerm === undefined) {
        if (leader.snapshot === undefined) {
          throw new Error(`replication: entry ${prevIndex} is compacted, but there is no snapshot`)
        }
        outbox.send({ type: 'snapshot', from: this.#self, to: id, term: leader.term, meta: leader.snapshot })
        progress.snapshotSent(leader.snapshot.index, now)
        return
      }
      outbox.send({
        type: 'append',
        from: this.#self,
        to: id,
        term: leader.term,
        prevIndex,
        prevTerm,
        prevDigest: leader.history.digestAt(prevIndex),
        count: end - prevIndex,
        entries: noEntries,
        commit: leader.commit,
      })
      progress.sentCommit = leader.commit
      progress.sent(end, this.#log.bytesBetween(prevIndex, end), now)
      if (end === prevIndex) return
    }
  }
}
