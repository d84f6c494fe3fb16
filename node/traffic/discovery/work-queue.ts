/** Runs a job for each queued item in order, a limited number at once. An item has at most one running job. */
export class WorkQueue<Item> {
  readonly #limit: number
  readonly #job: (item: Item) => Promise<void>
  readonly #waiting = new Set<Item>()
  readonly #running = new Set<Item>()

  /** `job` must not reject. */
  constructor(limit: number, job: (item: Item) => Promise<void>) {
    this.#limit = limit
    this.#job = job
  }

  /** The number of waiting items. */
  get size(): number {
    return this.#waiting.size
  }

  /** The item waits for `start`, or for the end of a running job. */
  add(item: Item): void {
    this.#waiting.add(item)
  }

  delete(item: Item): void {
    this.#waiting.delete(item)
  }

  start(): void {
    for (const item of this.#waiting) {
      if (this.#running.size >= this.#limit) return
      if (this.#running.has(item)) continue
      this.#waiting.delete(item)
      this.#running.add(item)
      void this.#job(item).finally(() => {
        this.#running.delete(item)
        this.start()
      })
    }
  }
}
