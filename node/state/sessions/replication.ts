/**
 * Proposes this node's session updates and deletions to the log in batches, and retries each until it is decided.
 * Without a majority, the newest update of each key waits in a bounded queue. Requests never wait for replication.
 */
import { randomUUID } from 'node:crypto'
import { SessionBatch } from './batch.ts'
import type { SessionUpdate } from './keeper.ts'

export interface SessionReplicationOptions {
  /**
   * Proposes a batch; a retry uses the same `id`. Resolves with `done` if it is committed, `again` if it should be
   * retried (also when the outcome is unknown), or `refused` if it will never be accepted.
   */
  readonly propose: (id: string, entries: readonly SessionUpdate[]) => Promise<'done' | 'again' | 'refused'>
  /**
   * Called before updates are proposed that have waited through a failure. Resolves with those that no other node has
   * replaced meanwhile, or with undefined if this node cannot know that yet.
   */
  readonly withoutReplaced?: (entries: readonly SessionUpdate[]) => Promise<readonly SessionUpdate[] | undefined>
  /** Returns the current time in milliseconds, on a monotonic clock. */
  readonly now?: () => number
  /** The delay before a batch is proposed again. */
  readonly retryMs?: number
}

/** The batches that are usually proposed at once. With two, one can be sent while the other is being written to disk. */
const usualInFlight = 2
/**
 * A proposal also waits for this node's disk, although the others may have committed it. Behind a stalled disk, further
 * batches therefore follow at this interval, so that the next holder knows the sessions.
 */
const overdueMs = 100
/** Enough for a stall until its hand-over, and for a few seconds after it. */
const maxInFlight = 64

export class SessionReplication {
  readonly #propose: SessionReplicationOptions['propose']
  readonly #withoutReplaced: SessionReplicationOptions['withoutReplaced']
  readonly #now: () => number
  readonly #retryMs: number
  readonly #batch = new SessionBatch()
  #inFlight = 0
  /** Those of the batches in flight that have failed once. */
  #retrying = 0
  #sentMs = -Infinity
  #refused = 0
  /** Whether queued updates may have waited through a failed proposal. */
  #isQueueLate = false
  #timer: NodeJS.Timeout | undefined
  #stopped = false

  constructor({ propose, withoutReplaced, now, retryMs }: SessionReplicationOptions) {
    this.#propose = propose
    this.#withoutReplaced = withoutReplaced
    this.#now = now ?? (() => performance.now())
    this.#retryMs = retryMs ?? 500
  }

  /** Updates that did not get into the log. */
  get dropped(): number {
    return this.#batch.dropped + this.#refused
  }

  /** The number of queued updates. */
  get waiting(): number {
    return this.#batch.size
  }

  add(update: SessionUpdate): void {
    this.#batch.add(update, this.#now())
    this.#arm()
  }

  stop(): void {
    this.#stopped = true
    clearTimeout(this.#timer)
  }

  /** The time until the next batch may be proposed. Undefined: not before an update or a result arrives. */
  #due(now: number): number | undefined {
    const due = this.#batch.due(now)
    if (due === undefined || this.#inFlight < usualInFlight) return due
    if (this.#retrying > 0 || this.#inFlight >= maxInFlight) return undefined
    return Math.max(due, this.#sentMs + overdueMs - now)
  }

  #arm(): void {
    if (this.#timer !== undefined || this.#stopped) return
    const due = this.#due(this.#now())
    if (due === undefined) return
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      const now = this.#now()
      if (this.#due(now) === 0) void this.#send(this.#batch.take(now), now)
      this.#arm()
    }, Math.ceil(due))
  }

  async #send(entries: readonly SessionUpdate[], takenMs: number): Promise<void> {
    this.#inFlight++
    this.#sentMs = takenMs
    const id = randomUUID()
    let hasFailed = false
    let isLate = this.#isQueueLate
    if (this.#batch.size === 0) this.#isQueueLate = false
    for (;;) {
      const waitedMs = this.#now() - takenMs
      let current: readonly SessionUpdate[] | undefined = waitedMs < 1000 ? entries : aged(entries, waitedMs)
      if (isLate && this.#withoutReplaced !== undefined) current = await this.#withoutReplaced(current)
      if (current?.length === 0) break
      const result = current === undefined ? 'again' : await this.#propose(id, current)
      if (result === 'refused') this.#refused += entries.length
      if (result !== 'again' || this.#stopped) break
      if (!hasFailed) this.#retrying++
      hasFailed = isLate = this.#isQueueLate = true
      await new Promise((resolve) => setTimeout(resolve, this.#retryMs))
    }
    this.#inFlight--
    if (hasFailed) this.#retrying--
    // The timer may be waiting for this batch to be overdue.
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#arm()
  }
}

/** Subtracts the waiting time from the lifetimes. An expired update becomes a deletion (`ttlMs` 0). */
function aged(entries: readonly SessionUpdate[], waitedMs: number): SessionUpdate[] {
  return entries.map((entry) =>
    entry.ttlMs === 0 ? entry : { ...entry, ttlMs: Math.max(0, Math.floor(entry.ttlMs - waitedMs)) },
  )
}
