/** Limits the total size of the unfinished request bodies that a filter holds in one worker. */
import { ClientShares, type Holder } from '../../shared/client-shares.ts'

export interface BodyHolder extends Holder {
  /** The body no longer counts, and its holder has to give it up. Called while a codec delivers another body. */
  evict(): void
}

export class BodyBudget {
  readonly #maxBytes: () => number
  /** In the order in which they last grew. */
  readonly held = new ClientShares<BodyHolder>()

  constructor(maxBytes: () => number) {
    this.#maxBytes = maxBytes
  }

  /**
   * Records the new size of a body. Above the limit, the largest user loses the body that has been silent longest. If it
   * has only one, the longest silence of any client decides, so that stalled uploads cannot displace a large active one.
   */
  hold(holder: BodyHolder, bytes: number): void {
    const { held } = this
    held.set(holder, bytes)
    while (held.total > this.#maxBytes()) {
      const evicted = held.oldestOfLargest ?? held.oldest!
      if (evicted === holder) return
      held.delete(evicted)
      evicted.evict()
    }
  }

  release(holder: BodyHolder): void {
    this.held.delete(holder)
  }
}
