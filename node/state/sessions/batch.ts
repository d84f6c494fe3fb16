/**
 * Collects a node's session updates into batches, each of which becomes one log entry. Everything is bounded, so a
 * flood drops session updates but cannot exhaust memory or the log. The caller sends the batches.
 */
import type { SessionUpdate } from '../types.ts'

export interface BatchLimits {
  /** The most session updates in one batch. */
  readonly entries: number
  /** Encoded size of one batch. Must stay below the 256 KiB that consensus allows for a bulk entry. */
  readonly bytes: number
  /** The longest time that an update waits for its batch to fill. */
  readonly waitMs: number
  /** The total of queued updates. Beyond it, the oldest are dropped. */
  readonly pending: number
}

export const defaultBatchLimits: BatchLimits = { entries: 2000, bytes: 192 * 1024, waitMs: 50, pending: 100_000 }

/** The most that encoding adds to an update: two lengths, a member index and a lifetime (state/session-store/session-block.ts). */
const overheadBytes = 14

interface Pending {
  readonly update: SessionUpdate
  /** When the key was first queued, which determines when its batch is due. */
  readonly sinceMs: number
  /** When this update was made. Its lifetime counts from here. */
  readonly atMs: number
}

export class SessionBatch {
  readonly #limits: BatchLimits
  readonly #pending = new Map<string, Pending>()
  #bytes = 0
  #dropped = 0

  constructor(limits: BatchLimits = defaultBatchLimits) {
    this.#limits = limits
  }

  get size(): number {
    return this.#pending.size
  }

  /** Updates that were dropped because the queue was full or they were too large. */
  get dropped(): number {
    return this.#dropped
  }

  /**
   * Queues an update. It replaces a queued update of the same key and keeps its position, so that a busy key is not
   * postponed forever. `nowMs` is on the same monotonic clock as in `due` and `take`. Returns false if the update is
   * larger than a whole batch and was dropped.
   */
  add(update: SessionUpdate, nowMs: number): boolean {
    const bytes = bytesOf(update)
    if (bytes > this.#limits.bytes) {
      this.#dropped++
      return false
    }
    const waiting = this.#pending.get(update.key)
    if (waiting !== undefined) this.#bytes -= bytesOf(waiting.update)
    this.#pending.set(update.key, { update, sinceMs: waiting?.sinceMs ?? nowMs, atMs: nowMs })
    this.#bytes += bytes
    if (this.#pending.size > this.#limits.pending) {
      this.#remove(this.#pending.keys().next().value!)
      this.#dropped++
    }
    return true
  }

  /** Milliseconds until a batch should be taken: 0 now, undefined when nothing waits. */
  due(nowMs: number): number | undefined {
    const oldest = this.#pending.values().next()
    if (oldest.done === true) return undefined
    if (this.#pending.size >= this.#limits.entries || this.#bytes >= this.#limits.bytes) return 0
    return Math.max(0, oldest.value.sinceMs + this.#limits.waitMs - nowMs)
  }

  /** The next batch, oldest first, with remaining lifetimes as of now; empty when nothing waits. */
  take(nowMs: number): SessionUpdate[] {
    const batch: SessionUpdate[] = []
    let bytes = 0
    for (const [key, { update, atMs }] of this.#pending) {
      bytes += bytesOf(update)
      if (batch.length >= this.#limits.entries || bytes > this.#limits.bytes) break
      this.#remove(key)
      batch.push(aged(update, nowMs - atMs))
    }
    return batch
  }

  #remove(key: string): void {
    this.#bytes -= bytesOf(this.#pending.get(key)!.update)
    this.#pending.delete(key)
  }
}

/** Subtracts the waiting time from the lifetime. An expired update becomes a deletion (`ttlMs` 0). */
function aged(update: SessionUpdate, waitedMs: number): SessionUpdate {
  return update.ttlMs === 0
    ? update
    : { ...update, ttlMs: Math.max(0, Math.floor(update.ttlMs - Math.max(0, waitedMs))) }
}

/** An upper bound of the encoded size: it ignores that a batch stores each member name only once. */
function bytesOf({ key, member }: SessionUpdate): number {
  return utf8Bytes(key) + utf8Bytes(member) + overheadBytes
}

function utf8Bytes(text: string): number {
  let bytes = text.length
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    // `length` counts one byte per UTF-16 unit. Each half of a surrogate pair adds one more, for four in total.
    if (code >= 0x80) bytes += code < 0x800 || (code >= 0xd800 && code <= 0xdfff) ? 1 : 2
  }
  return bytes
}
