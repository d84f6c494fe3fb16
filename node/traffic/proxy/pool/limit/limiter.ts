/**
 * The shared memory of a pool's concurrency limit, if it has one. Workers admit requests and record how they end; the
 * main thread reads the totals and sets the limit.
 */
import type { Totals } from './windows.ts'

/** High, normal and low, in that order. */
const priorities = 3

/** The share of the limit that a request may use while requests of a higher priority are being shed. */
const yieldingShare = 0.75

/** Words that all threads use, then the requests in flight by priority. `highestShed`: since the last `publish`. */
const Word = { limit: 0, maximum: 1, slowUs: 2, highestShed: 3, inFlight: 4 } as const
/** A worker's row. `held` and `shed` are by priority; `held` is its part of the requests in flight. */
const Cell = { successes: 0, failures: 1, sumMs: 2, sumSquaresMs2: 3, held: 4, shed: 7 } as const
/** Rows do not share cache lines. */
const rowBytes = 128
const rowCells = rowBytes / 8

/** How long a worker remembers its slowest successful response. */
const longestForMs = 120_000

export function allocateLimiter(workers: number): SharedArrayBuffer {
  return new SharedArrayBuffer(rowBytes * (1 + workers))
}

export class Limiter {
  readonly #words: Int32Array
  readonly #cells: Float64Array
  readonly #row: number
  /** The latencies of this worker's latest and slowest successes. */
  #latestMs = 0
  #longestMs = 0
  #longestUntilMs = 0

  /** @param worker whose row this view writes */
  constructor(memory: SharedArrayBuffer, worker: number) {
    this.#words = new Int32Array(memory, 0, Word.inFlight + priorities)
    this.#cells = new Float64Array(memory, rowBytes)
    this.#row = worker * rowCells
  }

  /**
   * Admits or sheds a request. Only requests of the same or a higher priority count against it, so lower priorities get
   * the remainder, and nothing is reserved. The maximum applies to all priorities together.
   */
  admit(priority: number): boolean {
    const words = this.#words
    let ahead = 0
    let all = 0
    this.enter(priority)
    for (let i = 0; i < priorities; i++) {
      all += Atomics.load(words, Word.inFlight + i)
      if (i === priority) ahead = all
    }
    const highestShed = words[Word.highestShed]!
    const limit = words[Word.limit]! * (priority > highestShed ? yieldingShare : 1)
    if (ahead <= limit && all <= words[Word.maximum]!) return true
    if (priority < highestShed) words[Word.highestShed] = priority
    this.leave(priority)
    this.#cells[this.#row + Cell.shed + priority]!++
    return false
  }

  /** Counts a request as in flight, regardless of the limit. */
  enter(priority: number): void {
    Atomics.add(this.#words, Word.inFlight + priority, 1)
    this.#cells[this.#row + Cell.held + priority]!++
  }

  leave(priority: number): void {
    Atomics.sub(this.#words, Word.inFlight + priority, 1)
    this.#cells[this.#row + Cell.held + priority]!--
  }

  record(latencyMs: number, failed: boolean): void {
    const cells = this.#cells
    cells[this.#row + (failed ? Cell.failures : Cell.successes)]!++
    cells[this.#row + Cell.sumMs]! += latencyMs
    cells[this.#row + Cell.sumSquaresMs2]! += latencyMs * latencyMs
  }

  recordSuccess(latencyMs: number, nowMs: number): void {
    this.record((this.#latestMs = latencyMs), false)
    if (latencyMs < this.#longestMs && nowMs < this.#longestUntilMs) return
    this.#longestMs = latencyMs
    this.#longestUntilMs = nowMs + longestForMs
  }

  /** A long wait is no failure if it looks like a long poll: longer ones succeed, and the pool still responds fast. */
  recordDeparture(waitedMs: number): void {
    if (waitedMs > this.slowMs) this.record(waitedMs, waitedMs > this.#longestMs || this.#latestMs > this.slowMs)
  }

  /** A client that gives up after this time has waited longer than is tolerated. */
  get slowMs(): number {
    return this.#words[Word.slowUs]! / 1000
  }

  // — main thread —

  publish(limit: number, maximum: number, slowMs: number): void {
    Atomics.store(this.#words, Word.limit, limit)
    Atomics.store(this.#words, Word.maximum, maximum)
    Atomics.store(this.#words, Word.highestShed, priorities)
    Atomics.store(this.#words, Word.slowUs, Math.min(2 ** 31 - 1, slowMs * 1000))
  }

  get inFlight(): number {
    let sum = 0
    for (let i = 0; i < priorities; i++) sum += Atomics.load(this.#words, Word.inFlight + i)
    return sum
  }

  shed(priority: number): number {
    return this.#sum(Cell.shed + priority)
  }

  totals(): Totals {
    return {
      successes: this.#sum(Cell.successes),
      failures: this.#sum(Cell.failures),
      sumMs: this.#sum(Cell.sumMs),
      sumSquaresMs2: this.#sum(Cell.sumSquaresMs2),
      shed: this.shed(0) + this.shed(1) + this.shed(2),
    }
  }

  /** Subtracts the requests of a dead worker. */
  giveBack(worker: number): void {
    for (let i = 0; i < priorities; i++) {
      const at = worker * rowCells + Cell.held + i
      Atomics.sub(this.#words, Word.inFlight + i, this.#cells[at]!)
      this.#cells[at] = 0
    }
  }

  #sum(cell: number): number {
    let sum = 0
    for (let at = cell; at < this.#cells.length; at += rowCells) sum += this.#cells[at]!
    return sum
  }
}
