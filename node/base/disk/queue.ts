/** Limits how many threads of libuv's pool a stalled disk can hold. Name lookups, crypto and zlib need the others. */

const threadsPerQueue: number = 3

/**
 * The size of libuv's pool that leaves threads free when every queue is stuck. The main thread has two queues, and a
 * worker has one. Of the remaining six threads, the node log and the health checks may hold three.
 */
export const poolSizeFor = (workers: number): number => (2 + workers) * threadsPerQueue + 6

export class DiskQueue {
  readonly #waiting = new Set<() => void>()
  #running = 0

  /** Runs `operation` in its turn. If `signal` aborts before that, it never runs and the promise never settles. */
  run<Result>(operation: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    if (this.#running < threadsPerQueue) return this.#start(operation)
    return new Promise((resolve) => {
      const start = (): void => resolve(this.#start(operation))
      this.#waiting.add(start)
      signal?.addEventListener('abort', () => this.#waiting.delete(start))
    })
  }

  async #start<Result>(operation: () => Promise<Result>): Promise<Result> {
    this.#running++
    try {
      return await operation()
    } finally {
      this.#running--
      const [next] = this.#waiting
      if (next !== undefined && this.#waiting.delete(next)) next()
    }
  }
}
