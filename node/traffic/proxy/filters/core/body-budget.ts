/** Limits the total size of the unfinished request bodies that a filter holds in one worker. */
import { ClientShares, type Holder } from '../../../../base/fair-queue/client-shares.ts'

export interface BodyHolder extends Holder {
  /** The body no longer counts, and its holder has to give it up. Called while a codec delivers another body. */
  evict(): void
}

const stalledAfterMs = 5000

export class BodyBudget {
  readonly #maxBytes: () => number
  readonly #grewAtMs = new WeakMap<BodyHolder, number>()
  /** In the order in which they last grew. */
  readonly held = new ClientShares<BodyHolder>()

  constructor(maxBytes: () => number) {
    this.#maxBytes = maxBytes
  }

  /**
   * Records the new size of a body. Above the limit, stalled bodies go first. Then the largest user loses the body that
   * has been silent longest. If it has only one, the longest silence of any client decides.
   */
  hold(holder: BodyHolder, bytes: number, nowMs = performance.now()): void {
    const { held } = this
    held.set(holder, bytes)
    this.#grewAtMs.set(holder, nowMs)
    while (held.total > this.#maxBytes()) {
      if (this.evictStalled(nowMs)) continue
      const evicted = held.oldestOfLargest ?? held.oldest!
      if (evicted === holder) return
      held.delete(evicted)
      evicted.evict()
    }
  }

  /** Evicts the body that has been silent longest, if it is stalled. @returns whether it was */
  evictStalled(nowMs: number): boolean {
    const { oldest } = this.held
    if (oldest === undefined || nowMs - this.#grewAtMs.get(oldest)! < stalledAfterMs) return false
    this.held.delete(oldest)
    oldest.evict()
    return true
  }

  release(holder: BodyHolder): void {
    this.held.delete(holder)
  }
}
