/** A worker's budget for the part of HTTP/2 and HTTP/3 receive windows that exceeds their initial size. */
import { ClientShares, type Holder } from '../../../base/fair-queue/client-shares.ts'
import { LinkedList } from './linked-list.ts'

const streamBytes = 16 * 2 ** 20
const clientBytes = 64 * 2 ** 20
const workerBytes = 256 * 2 ** 20
/** Idle streams keep credit that is not charged. Data that they must buffer later may exceed a limit by this factor. */
const overdraft = 2
/** With more streams that buffer data, memory matters more than the number of window updates. */
const manyBuffering = 64

interface Charged extends Holder {
  /** Refunds the charge at once, and resets the stream. */
  evict(): void
}

export class WindowBudget {
  /** The windows that are not idle. */
  readonly active = new LinkedList<{ sweep(nowMs: number): void }>()
  /** Streams with data that waits for its consumer. */
  buffering = 0
  readonly #shares = new ClientShares<Charged>()
  #isMemoryShort = false

  get usedBytes(): number {
    return this.#shares.total
  }

  get isCrowded(): boolean {
    return this.buffering > manyBuffering
  }

  /**
   * The most that one stream may be charged. It falls with the square of the unused share, so that streams which came
   * first always leave some for later ones.
   * @param ownBytes what the stream is charged now
   */
  allowance(client: string, ownBytes: number): number {
    const used = Math.max((this.#usedBy(client) - ownBytes) / clientBytes, (this.usedBytes - ownBytes) / workerBytes)
    return used >= 1 || this.#isMemoryShort ? 0 : streamBytes * (1 - used) ** 2
  }

  /** An overdrawn worker resets the streams of its largest user. @returns false: this client must lose a stream */
  makeRoom(client: string): boolean {
    if (this.#usedBy(client) > overdraft * clientBytes) return false
    while (this.usedBytes > overdraft * workerBytes) {
      const largest = this.#shares.newestAbove(this.#usedBy(client))
      if (largest === undefined) return false
      largest.evict()
    }
    return true
  }

  /** @param bytes the window's whole charge */
  charge(window: Charged, bytes: number): void {
    if (bytes === 0) this.#shares.delete(window)
    else this.#shares.set(window, bytes)
  }

  #usedBy(client: string): number {
    return this.#shares.totalOf(client)
  }

  sweep(nowMs: number, isMemoryShort: boolean): void {
    this.#isMemoryShort = isMemoryShort
    if (this.active.size > 0) for (const window of this.active) window.sweep(nowMs)
  }
}
