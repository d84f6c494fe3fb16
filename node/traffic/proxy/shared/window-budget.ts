/** A worker's budget for the part of HTTP/2 and HTTP/3 receive windows that exceeds their initial size. */
import { LinkedList } from './linked-list.ts'

const streamBytes = 16 * 2 ** 20
const clientBytes = 64 * 2 ** 20
const workerBytes = 256 * 2 ** 20
/** Idle streams keep credit that is not charged. Data that they must buffer later may exceed a limit by this factor. */
const overdraft = 2
/** With more streams that buffer data, memory matters more than the number of window updates. */
const manyBuffering = 64

export class WindowBudget {
  /** The windows that are not idle. */
  readonly active = new LinkedList<{ sweep(nowMs: number): void }>()
  /** Streams with data that waits for its consumer. */
  buffering = 0
  usedBytes = 0
  readonly #usedByClient = new Map<string, number>()
  #isMemoryShort = false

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

  isOverdrawn(client: string): boolean {
    return this.#usedBy(client) > overdraft * clientBytes || this.usedBytes > overdraft * workerBytes
  }

  /** @param bytes negative for a refund */
  charge(client: string, bytes: number): void {
    const used = this.#usedBy(client) + bytes
    if (used === 0) this.#usedByClient.delete(client)
    else this.#usedByClient.set(client, used)
    this.usedBytes += bytes
  }

  #usedBy(client: string): number {
    return this.#usedByClient.get(client) ?? 0
  }

  sweep(nowMs: number, isMemoryShort: boolean): void {
    this.#isMemoryShort = isMemoryShort
    if (this.active.size > 0) for (const window of this.active) window.sweep(nowMs)
  }
}
