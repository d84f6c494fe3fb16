/** Runs per-VIP work in short slices, between which the event loop handles heartbeats and lease renewals. */
const sliceMs = 4

export class Slices {
  readonly #step: () => boolean
  readonly #minSteps: number
  #busy = false

  /**
   * @param step does one piece of work, or returns false if there is none
   * @param minSteps the fewest steps in a slice. By default, the work for a few VIPs is always done synchronously.
   */
  constructor(step: () => boolean, minSteps = 8) {
    this.#minSteps = minSteps
    this.#step = step
  }

  /** Runs the first slice now, unless the work is already under way. */
  run(): void {
    if (!this.#busy) this.#slice()
  }

  /** Like `run`, but starts in the next turn of the event loop, for callers that add work in bursts. */
  runSoon(): void {
    if (!this.#busy) setImmediate(() => this.#slice())
    this.#busy = true
  }

  #slice(): void {
    this.#busy = true
    const endMs = performance.now() + sliceMs
    for (let steps = 1; this.#step(); steps++)
      if (steps >= this.#minSteps && performance.now() >= endMs) return void setImmediate(() => this.#slice())
    this.#busy = false
  }
}

/** Calls `visit` for each item, in slices. The first slice runs synchronously. */
export function forEachInSlices<Item>(
  items: readonly Item[],
  visit: (item: Item) => void,
  minSteps?: number,
): Promise<void> {
  let next = 0
  return new Promise((resolve) => {
    new Slices(() => {
      if (next < items.length) visit(items[next++]!)
      if (next === items.length) resolve()
      return next < items.length
    }, minSteps).run()
  })
}

/** Removes and returns the oldest item of a set that is used as a queue without duplicates. */
export function takeFirst<Item>(queue: Set<Item>): Item | undefined {
  const { done, value } = queue.values().next()
  if (done !== true) queue.delete(value)
  return value
}
