/**
 * The order in which workers take a full listener's free connection slots. Without it, the worker that closes a
 * connection would always take its slot, and the clients of the others would starve.
 */

/** By listener and worker: a time and a count. Then, by listener: whether a worker wants to be woken. */
export function allocateConnectionTurns(workers: number, listeners: number): SharedArrayBuffer {
  return new SharedArrayBuffer(listeners * (12 * workers + 4))
}

export class ConnectionTurns {
  readonly #sinceMs: Float64Array
  readonly #counts: Int32Array
  readonly #isWatched: Int32Array
  readonly #workers: number
  readonly #worker: number

  constructor(buffer: SharedArrayBuffer, workers: number, worker: number) {
    const cells = (workers * buffer.byteLength) / (12 * workers + 4)
    this.#sinceMs = new Float64Array(buffer, 0, cells)
    this.#counts = new Int32Array(buffer, 8 * cells, cells)
    this.#isWatched = new Int32Array(buffer, 12 * cells)
    this.#workers = workers
    this.#worker = worker
  }

  /** Changes this worker's number of queued connections. */
  add(slot: number, amount: number): void {
    Atomics.add(this.#counts, slot * this.#workers + this.#worker, amount)
  }

  /** Puts this worker behind all others. @param nowMs the clock that all workers share */
  goLast(slot: number, nowMs: number): void {
    this.#sinceMs[slot * this.#workers + this.#worker] = nowMs
  }

  /** How many free slots this worker must leave: one for each worker before it, so a stalled one blocks only one. */
  ahead(slot: number): number {
    const first = slot * this.#workers
    const ownMs = this.#counts[first + this.#worker] === 0 ? Infinity : this.#sinceMs[first + this.#worker]!
    let ahead = 0
    for (let at = first; at < first + this.#workers; at++)
      if (Atomics.load(this.#counts, at) > 0 && this.#sinceMs[at]! < ownMs) ahead++
    return ahead
  }

  /** The queued connections of all workers. */
  waiting(slot: number): number {
    let total = 0
    for (let at = slot * this.#workers; at < (slot + 1) * this.#workers; at++) total += Atomics.load(this.#counts, at)
    return total
  }

  /** Resolves at the next `wake` of any worker. */
  async watch(slot: number): Promise<void> {
    Atomics.store(this.#isWatched, slot, 1)
    await Atomics.waitAsync(this.#isWatched, slot, 1).value
  }

  wake(slot: number): void {
    if (this.#isWatched[slot] !== 1) return
    Atomics.store(this.#isWatched, slot, 0)
    Atomics.notify(this.#isWatched, slot)
  }

  /** Forgets the queues of a dead worker. */
  clear(worker: number): void {
    for (let at = worker; at < this.#counts.length; at += this.#workers)
      if (this.#counts[at] !== 0) this.#counts[at] = 0
  }
}
