/**
 * Notices that a crowd of slow readers has left. Their buffers lived long, so only a full garbage collection frees
 * them, and a worker with light traffic may not run one for hours.
 */

/** Fewer readers hold only a few MiB. */
const minCrowd = 32
/** The crowd has left when this share of it remains. */
const leftShare = 0.25
/** A collection pauses the worker, so clients must not be able to cause one more often. */
const goneForMs = 30_000

export class SlowReaders {
  #counted = 0
  #peak = 0
  #crowdedMs = 0

  /** Call in each sweep, for each response that waits for its client. */
  count(): void {
    this.#counted++
  }

  /** Call between sweeps. @returns true once for each crowd, when its memory should be released */
  haveLeft(nowMs: number): boolean {
    this.#peak = Math.max(this.#peak, this.#counted)
    if (this.#counted > leftShare * this.#peak) this.#crowdedMs = nowMs
    this.#counted = 0
    if (this.#peak < minCrowd || nowMs - this.#crowdedMs < goneForMs) return false
    this.#peak = 0
    return true
  }
}
