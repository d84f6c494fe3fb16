/**
 * Reports the entries that a worker has written to the main thread, in batches, for replication. The backlog is
 * bounded: if the main thread falls behind, further updates are dropped and counted, and their entries stay local.
 *
 * A batch is a sequence of little-endian updates: pool (u16), member (u32), the two halves of the hash, text length
 * (u8), text.
 */
import type { SessionTable } from './table.ts'

/** The length limit of the readable key (the client's address) that a session update carries beside its hash. */
export const maxTextBytes = 128

/** In place of a member: the worker has removed the entry. */
export const removedMember: number = 0xffff_ffff

const headBytes = 15
const batchBytes = 32 * 1024
/** The most batches that may wait for the main thread. */
const maxOutstanding = 4
/** How long an update waits for its batch to fill. */
const gatherMs = 50

export interface SessionUpdateRecord {
  /** `pool` and `member` are slots in shared memory. */
  readonly pool: number
  readonly member: number
  readonly low: number
  readonly high: number
  /** The readable part of the entry key. Empty if the key uses the hash instead. */
  readonly text: string
}

/** A worker's outgoing updates. */
export class SessionUpdates {
  readonly #table: SessionTable
  readonly #worker: number
  readonly #post: (batch: Uint8Array) => void
  readonly #batch = Buffer.allocUnsafe(batchBytes)
  #length = 0
  #posted = 0
  #timer: NodeJS.Timeout | undefined

  constructor(table: SessionTable, worker: number, post: (batch: Uint8Array) => void) {
    this.#table = table
    this.#worker = worker
    this.#post = post
    // Start from the shared counter, because this worker may replace one that has already posted batches.
    this.#posted = table.taken(worker)
  }

  /** Queues a client-to-member assignment. `text` is the client's address, or empty if the key is only a hash. */
  add(pool: number, member: number, low: number, high: number, text: Uint8Array): void {
    if (this.#length + headBytes + text.length > batchBytes) this.flush()
    if (this.#length + headBytes + text.length > batchBytes) return this.#table.addDropped(this.#worker)
    const batch = this.#batch
    let at = this.#length
    at = batch.writeUInt16LE(pool, at)
    at = batch.writeUInt32LE(member, at)
    at = batch.writeInt32LE(low, at)
    at = batch.writeInt32LE(high, at)
    at = batch.writeUInt8(text.length, at)
    batch.set(text, at)
    this.#length = at + text.length
    this.#flushLater()
  }

  #flushLater(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      this.flush()
    }, gatherMs)
  }

  /** Sends the current batch to the main thread, or later if too many are pending. */
  flush(): void {
    const outstanding = this.#posted - this.#table.taken(this.#worker)
    if (this.#length > 0 && outstanding < maxOutstanding) {
      this.#post(new Uint8Array(this.#batch.subarray(0, this.#length)))
      this.#posted++
      this.#length = 0
    }
    if (this.#length > 0) this.#flushLater()
  }

  stop(): void {
    clearTimeout(this.#timer)
  }
}

/** Calls `each` for every update of a batch, in order. */
export function readUpdates(batch: Uint8Array, each: (update: SessionUpdateRecord) => void): void {
  const data = Buffer.from(batch.buffer, batch.byteOffset, batch.byteLength)
  for (let at = 0; at + headBytes <= data.length;) {
    const length = data.readUInt8(at + 14)
    const end = at + headBytes + length
    each({
      pool: data.readUInt16LE(at),
      member: data.readUInt32LE(at + 2),
      low: data.readInt32LE(at + 6),
      high: data.readInt32LE(at + 10),
      text: data.toString('latin1', at + headBytes, end),
    })
    at = end
  }
}
