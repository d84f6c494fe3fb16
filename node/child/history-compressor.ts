/** Compresses the long texts of old revisions and audit entries on the thread pool, one at a time. */
import { promisify } from 'node:util'
import { constants, deflateRaw } from 'node:zlib'
import type { StoredText } from '../state/codec/stored-text.ts'

const deflate = promisify(deflateRaw)
/** Finding the texts takes a pass over the history, so a burst of changes shares one. */
const delayMs = 200

export class HistoryCompressor {
  readonly #find: () => readonly StoredText[]
  #lastRun: Promise<void> = Promise.resolve()
  #isScheduled = false

  /** @param find returns the texts that are not compressed yet */
  constructor(find: () => readonly StoredText[]) {
    this.#find = find
  }

  /** Call it after the history has changed. */
  runSoon(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    setTimeout(() => void this.run(), delayMs).unref()
  }

  /** Resolves when the present texts are compressed. Never rejects: if memory is short, a text stays as it is. */
  run(): Promise<void> {
    return (this.#lastRun = this.#lastRun.then(() => this.#compress()))
  }

  async #compress(): Promise<void> {
    this.#isScheduled = false
    for (const text of this.#find()) {
      const deflated = await deflate(text.read(), { level: constants.Z_BEST_SPEED }).catch(() => undefined)
      // The copy frees the rest of zlib's output buffer.
      if (deflated !== undefined) text.useCompressed(new Uint8Array(deflated))
    }
  }
}
