/** Runs per-VIP work in short slices, between which the event loop handles heartbeats and lease renewals. */
const sliceMs = 4
/** A slice has at least this many steps, so that the work for a few VIPs is always done synchronously. */
const minSteps = 8

export class Slices {
  readonly #step: () => boolean
  #busy = false

  /** @param step does one piece of work, or returns false if there is none */
  constructor(step: () => boolean) {
    this.#step = step
  }

  /** Runs the first slice now, unless the work is already under way. */
  run(): void {
    if (!this.#busy) this.#slice()
  }

  #slice(): void {
    this.#busy = true
    const endMs = performance.now() + sliceMs
    for (let steps = 1; this.#step(); steps++)
      if (steps >= minSteps && performance.now() >= endMs) return void setImmediate(() => this.#slice())
    this.#busy = false
  }
}

/** Calls `visit` for each item, in slices. The first slice runs synchronously. */
export function forEachInSlices<Item>(items: readonly Item[], visit: (item: Item) => void): Promise<void> {
  let next = 0
  return new Promise((resolve) => {
    new Slices(() => {
      if (next < items.length) visit(items[next++]!)
      if (next === items.length) resolve()
      return next < items.length
    }).run()
  })
}

/** Removes and returns the oldest item of a set that is used as a queue without duplicates. */
export function takeFirst<Item>(queue: Set<Item>): Item | undefined {
  const { done, value } = queue.values().next()
  if (done !== true) queue.delete(value)
  return value
}
