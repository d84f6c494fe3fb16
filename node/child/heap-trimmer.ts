/** Decides when to return the memory that malloc keeps after compilations, changes, snapshots and ended threads. */

const trimAfterBytes = 8 * 1024 * 1024
/** Trimming locks malloc for a time that grows with its heap, which would delay the requests of a large process. */
const maxTrimmedBytes = 1024 * 1024 * 1024
/**
 * The checks after a growth that trim again. The first trim may come while the memory is still in use, and freeing it
 * later does not change the resident size.
 */
const followUpChecks: readonly number[] = [1, 2, 4, 8]

export class HeapTrimmer {
  readonly #residentBytes: () => number
  readonly #trim: () => Promise<void>
  #lowestBytes = 0
  #checksSinceGrowth = 0

  constructor(residentBytes: () => number, trim: () => Promise<void>) {
    this.#residentBytes = residentBytes
    this.#trim = trim
  }

  /** Call it at a fixed interval. */
  async check(): Promise<void> {
    const bytes = this.#residentBytes()
    this.#lowestBytes = Math.min(this.#lowestBytes, bytes)
    const hasGrown = bytes >= this.#lowestBytes + trimAfterBytes
    this.#checksSinceGrowth = hasGrown ? 0 : this.#checksSinceGrowth + 1
    if (bytes > maxTrimmedBytes || !(hasGrown || followUpChecks.includes(this.#checksSinceGrowth))) return
    await this.#trim()
    this.#lowestBytes = this.#residentBytes()
  }
}
