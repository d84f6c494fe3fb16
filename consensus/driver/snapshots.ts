/** Stores, sends and receives snapshots, and compacts the log entries that they cover. */
import type { ConsensusOptions } from '../contract/consensus.ts'
import type { Raft } from '../core/raft.ts'
import type { HardState, NodeId, NodeRole, SnapshotMeta } from '../core/types.ts'
import {
  type Clock,
  pause,
  type SnapshotMessage,
  type SnapshotPayload,
  type SnapshotSink,
  type Timer,
} from '../contract/environment.ts'
import { StorageError, type LogStorage, type SnapshotDraft } from '../storage/storage.ts'

/** Limits on the entries kept in the log after a snapshot covers them, so that a lagging peer can still catch up. */
const trailingEntries = 1000
const trailingBytes = 16 * 1024 * 1024
/**
 * A snapshot is due when the log since the last one exceeds half the snapshot's size, clamped to these bounds. So below
 * the upper bound, snapshots add at most two written bytes per log byte, and a restarted node never replays a log much
 * larger than the snapshot or the upper bound.
 */
const minLogCost = 8 * 1024 * 1024
const maxLogCost = 64 * 1024 * 1024
/** Minimum time between snapshots until the log reaches `maxLogCost`; else small entries could cause many a second. */
const minIntervalMs = 2000
/** Bytes added to each entry's payload size to estimate the cost of replaying it. */
const entryCost = 420
/** A witness asks its leader for a snapshot at most this often. */
const requestEveryMs = 10_000
/**
 * Pauses after every 256 KiB of snapshot data, so that log writes to the same disk are not delayed. They limit a local
 * snapshot to 64 MiB/s and a received one to 32 MiB/s.
 */
const storePauseMs = 4
const storePauseBytes = 256 * 1024
const receivePauseMs = 8
/** How long a partly received snapshot is kept for its transfer to resume. */
const draftKeptMs = 10 * 60_000
/** After a snapshot is sent to a peer, the entries that follow it are protected from compaction for this long. */
const sentKeptMs = 10_000
/** Entries kept for a peer that was sent a snapshot are compacted anyway once they exceed this size. */
const sentKeptBytes = 256 * 1024 * 1024

export interface SnapshotsOptions {
  readonly role: NodeRole
  readonly raft: Raft
  readonly storage: LogStorage
  readonly clock: Clock
  readonly pump: () => void
  readonly send: (message: SnapshotMessage, payload: SnapshotPayload) => Promise<boolean>
  /** Called if the stored snapshot is damaged. */
  readonly failed: (error: Error) => void
  /** Copies the log before a snapshot that cannot be compared with it replaces it. It never rejects. */
  readonly keepLog: (() => Promise<void>) | undefined
  readonly log: ConsensusOptions['log']
}

interface Incoming {
  /** Settles when this transfer's last disk operation ends. The next transfer waits for it. */
  idle: Promise<unknown>
}

export class Snapshots {
  readonly #options: SnapshotsOptions
  readonly #raft: Raft
  readonly #storage: LogStorage
  /** A received snapshot that the core has asked to install. */
  #received: { readonly meta: SnapshotMeta; readonly draft: SnapshotDraft } | undefined
  #incoming: Incoming | undefined
  #expiry: Timer | undefined
  /** Snapshots being sent or recently sent, by peer: the index, and until when the entries after it are kept. */
  readonly #outgoing = new Map<NodeId, { readonly index: number; untilMs: number }>()
  #requestedMs = -Infinity
  #storing = false
  #storedMs = -Infinity
  #stopped = false

  constructor(options: SnapshotsOptions) {
    this.#options = options
    this.#raft = options.raft
    this.#storage = options.storage
    this.#expire()
  }

  stop(): void {
    this.#stopped = true
    this.#options.clock.cancel(this.#expiry)
  }

  // — sending —

  /** Streams the stored snapshot, which may be newer than the one that the core asked for. */
  send(message: SnapshotMessage): void {
    const { to } = message
    // The core timed out and asked again, but the snapshot is still being sent, and its result will be reported.
    if (this.#outgoing.get(to)?.untilMs === Infinity) return
    const reading = this.#storage.needsSnapshot ? undefined : this.#storage.readSnapshot()
    if (reading === undefined) return this.#sent(to, false, undefined)
    const { meta, sha256 } = reading
    this.#outgoing.set(to, { index: meta.index, untilMs: Infinity })
    const payload: SnapshotPayload = { sha256, open: (from) => this.#whileLeading(message.term, reading.open(from)) }
    this.#options
      .send({ ...message, meta }, payload)
      .finally(() => reading.close())
      .then(
        (ok) => this.#sent(to, ok, meta.index),
        (error: unknown) => {
          if (error instanceof StorageError) return this.#options.failed(error)
          this.#options.log('warn', `the snapshot cannot be read: ${(error as Error).message}`)
          this.#sent(to, false, meta.index)
        },
      )
  }

  #sent(to: NodeId, ok: boolean, index: number | undefined): void {
    const now = this.#options.clock.now()
    const outgoing = this.#outgoing.get(to)
    if (ok && outgoing !== undefined) outgoing.untilMs = now + sentKeptMs
    else this.#outgoing.delete(to)
    if (this.#stopped) return
    this.#options.log(ok ? 'info' : 'debug', `snapshot to ${to} ${ok ? 'sent' : 'not sent'}`, { index })
    this.#raft.snapshotSent(to, ok, now)
    this.#options.pump()
  }

  /** Stops yielding chunks when this node's leadership ends, because the new leader may have a newer snapshot. */
  async *#whileLeading(term: number, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      if (this.#stopped || this.#raft.role !== 'leader' || this.#raft.term !== term) return
      yield chunk
    }
  }

  // — receiving —

  /** Returns the sink for an incoming snapshot, or undefined to refuse it. The core must have seen `message` first. */
  receive(from: NodeId, message: SnapshotMessage, sha256: string): SnapshotSink | undefined {
    // Accept a snapshot only from the leader that the core recognizes, and only one at a time.
    if (this.#stopped || this.#raft.leader !== from || this.#raft.term !== message.term || this.#received !== undefined)
      return undefined
    const { meta } = message
    const { index, term, bytes } = meta
    const before = this.#incoming?.idle
    const incoming: Incoming = { idle: Promise.resolve() }
    this.#incoming = incoming
    this.#options.clock.cancel(this.#expiry)
    let draft: SnapshotDraft | undefined
    const next = <T>(work: () => Promise<T>): Promise<T> => {
      // A newer snapshot transfer has taken over the temporary file, or this node is stopping.
      if (this.#incoming !== incoming || this.#stopped) return Promise.reject(new Error('superseded'))
      const result = work()
      incoming.idle = result.catch(() => undefined)
      return result
    }
    return {
      start: () =>
        next(async () => {
          await before
          // The previous snapshot transfer completed while this one was waiting for the disk.
          if (this.#received !== undefined) throw new Error('another snapshot is being installed')
          draft = await this.#storage.receiveSnapshot({ index, term, bytes, sha256 })
          if (draft.chunks > 0)
            this.#options.log('info', `going on with the snapshot at ${index} from chunk ${draft.chunks}`, {
              index,
              from,
            })
          return draft.chunks
        }),
      write: (data) =>
        next(async () => {
          if (draft!.bytes + data.length > bytes) throw new Error('the snapshot is larger than announced')
          await draft!.write(data)
          // Pause before the chunk is acknowledged, so that the sender slows down too.
          await pause(this.#options.clock, receivePauseMs)
        }),
      end: () =>
        next(async () => {
          await draft!.finish()
          // The sender stopped early. Keep the partial file, so that the next transfer can resume it.
          if (draft!.bytes < bytes) throw new Error('the snapshot is not complete')
          if (draft!.sha256 !== sha256) {
            this.#options.log('warn', `the snapshot at ${index} arrived damaged and is fetched anew`, { index, from })
            await draft!.abort()
            throw new Error('the snapshot is damaged')
          }
          await this.#take(meta, from, draft!)
        }).finally(() => this.#ended(incoming)),
      abort: () => this.#ended(incoming),
    }
  }

  #ended(incoming: Incoming): void {
    if (this.#incoming !== incoming) return
    this.#expire()
  }

  /** Restarts the timer that deletes a partly received snapshot whose transfer never resumes. */
  #expire(): void {
    const { clock } = this.#options
    clock.cancel(this.#expiry)
    if (this.#storage.draft === undefined || this.#stopped) return
    this.#expiry = clock.after(
      draftKeptMs,
      () => {
        if (this.#received !== undefined || this.#stopped) return
        this.#incoming = undefined
        // If this fails, the next start or the next snapshot deletes the partial file.
        this.#storage.dropDraft().catch(() => undefined)
      },
      true,
    )
  }

  async #take(meta: SnapshotMeta, from: NodeId, draft: SnapshotDraft): Promise<void> {
    const { keepLog } = this.#options
    const { history, knownCommitIndex } = this.#raft
    // Not part of `install`, where a long copy would count as a disk stall.
    if (keepLog !== undefined && !this.#stopped && history.cannotCompare(meta, knownCommitIndex)) await keepLog()
    if (this.#stopped) throw new Error('this node is stopping')
    const verdict = this.#raft.snapshotReceived(meta, from, this.#options.clock.now())
    if (verdict === 'install') this.#received = { meta, draft }
    this.#options.pump()
    if (verdict === 'ignore') await draft.abort()
    else if (verdict === 'keep') await this.#adopt(meta, draft)
  }

  /** Persists the snapshot of `Ready.install` and replaces the log atomically. Rejects if the write fails. */
  async install(meta: SnapshotMeta, hardState: HardState | undefined): Promise<void> {
    const received = this.#received
    if (received === undefined || received.meta.index !== meta.index)
      throw new StorageError(`the snapshot at ${meta.index} is not there`)
    await this.#storage.adoptSnapshot(received.draft, meta, { replaceLog: true, hardState })
    this.#received = undefined
    this.#options.log('info', `installed the snapshot at ${meta.index}`, { index: meta.index, bytes: meta.bytes })
  }

  // — storing and compacting —

  /** Makes `draft` the current snapshot and compacts the log, which must already contain the snapshot's entries. */
  async #adopt(meta: SnapshotMeta, draft: SnapshotDraft): Promise<void> {
    if (!this.#storage.acceptsSnapshot(meta.index)) return draft.abort()
    await this.#storage.adoptSnapshot(draft, meta, { replaceLog: false })
    const through = this.#storage.needsSnapshot ? meta.index : this.#removable(meta.index)
    this.#raft.compacted(meta, through)
    if (through > 0) await this.#storage.compact(through)
    this.#options.log('debug', `snapshot at ${meta.index} stored`, { index: meta.index, bytes: meta.bytes })
  }

  /** The index up to which the log may be compacted, given a snapshot at `index`. */
  #removable(index: number): number {
    const gone = this.#raft.firstIndex - 1
    let through = Math.max(index - trailingEntries, gone)
    // Binary search for the longest tail that fits in `trailingBytes`.
    if (this.#raft.bytesBetween(through, index) > trailingBytes) {
      let high = index
      while (high - through > 1) {
        const middle = through + Math.floor((high - through) / 2)
        if (this.#raft.bytesBetween(middle, index) > trailingBytes) through = middle
        else high = middle
      }
      through = high
    }
    const now = this.#options.clock.now()
    for (const [id, sent] of this.#outgoing) {
      const kept = sent.untilMs > now && this.#raft.role === 'leader'
      if (!kept) this.#outgoing.delete(id)
      else if (sent.index >= gone && this.#raft.bytesBetween(sent.index, this.#raft.lastIndex) <= sentKeptBytes)
        through = Math.min(through, sent.index)
    }
    return through
  }

  /** Whether the log from the last snapshot up to index `reached` is long enough for a new snapshot. */
  wanted(reached: number): boolean {
    const { snapshot } = this.#storage
    const covered = snapshot?.index ?? 0
    if (this.#storing || !this.#storage.acceptsSnapshot(reached)) return false
    const cost = this.#storage.bytesSinceSnapshot + entryCost * (reached - covered)
    if (cost <= maxLogCost && this.#options.clock.now() - this.#storedMs < minIntervalMs) return false
    if (this.#storage.needsSnapshot) return true
    return cost > Math.min(Math.max(minLogCost, (snapshot?.bytes ?? 0) / 2), maxLogCost)
  }

  /** Stores the state machine's snapshot at `index`, which must be committed and already delivered. */
  async store(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    if (this.#stopped) throw new Error('consensus is stopped')
    if (this.#storing) throw new Error('another snapshot is being stored')
    const term = this.#raft.termAt(index)
    if (term === undefined || !this.#storage.acceptsSnapshot(index))
      throw new Error(`there is a newer snapshot than ${index} already`)
    this.#storing = true
    const draft = this.#storage.beginSnapshot()
    try {
      const membership = this.#storage.membershipAt(index)
      const history = this.#raft.history.checkpoints(index)
      let sincePause = 0
      for await (const chunk of chunks) {
        if (this.#stopped) throw new Error('consensus is stopped')
        await draft.write(chunk)
        sincePause += chunk.length
        if (sincePause < storePauseBytes) continue
        sincePause = 0
        await pause(this.#options.clock, storePauseMs)
      }
      await draft.finish()
      await this.#adopt({ index, term, membership, bytes: draft.bytes, history }, draft)
    } catch (error) {
      // The file stays if it has become the current snapshot and only the log compaction failed.
      await draft.abort().catch(() => undefined)
      throw error
    } finally {
      this.#storing = false
      this.#storedMs = this.#options.clock.now()
    }
  }

  /** A witness has no state machine to snapshot, so it requests the leader's snapshot when its log is too long. */
  considerRequest(): void {
    if (this.#options.role !== 'witness' || !this.wanted(this.#raft.commitIndex)) return
    const now = this.#options.clock.now()
    if (now - this.#requestedMs < requestEveryMs) return
    if (this.#raft.requestSnapshot(now)) this.#requestedMs = now
  }
}
