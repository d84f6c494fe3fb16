/** Compresses the long texts of the revision history on the thread pool, one at a time. */
import { promisify } from 'node:util'
import { constants, deflateRaw } from 'node:zlib'
import type { StoredText } from '../state/stored-text.ts'

const deflate = promisify(deflateRaw)

export class HistoryCompressor {
  readonly #next: () => StoredText | undefined
  #isRunning = false

  /** @param next returns each uncompressed text once */
  constructor(next: () => StoredText | undefined) {
    this.#next = next
  }

  /** Call it after the history has changed. Never rejects: if memory is short, a text stays as it is. */
  async run(): Promise<void> {
    if (this.#isRunning) return
    this.#isRunning = true
    for (let stored = this.#next(); stored !== undefined; stored = this.#next()) {
      const deflated = await deflate(stored.read(), { level: constants.Z_BEST_SPEED }).catch(() => undefined)
      // The copy frees the rest of zlib's output buffer.
      if (deflated !== undefined) stored.useCompressed(new Uint8Array(deflated))
    }
    this.#isRunning = false
  }
}
