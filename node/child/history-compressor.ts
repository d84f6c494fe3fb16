/**
 * Compresses the long texts of the revision history on the thread pool, one at a time. The texts are nearly equal
 * documents or parts of them, so one of them is the dictionary for the others.
 */
import { promisify } from 'node:util'
import { zstdCompress } from 'node:zlib'
import type { StoredText } from '../state/stored-text.ts'

/** Zstandard's default level finds few matches in a longer dictionary. */
const maxDictionaryLength: number = 1024 * 1024

export class HistoryCompressor {
  readonly #next: () => StoredText | undefined
  /** It is compressed without a dictionary, so that a read decompresses at most two texts. */
  #dictionary: { readonly text: StoredText; readonly compressedBytes: number } | undefined
  #isRunning = false

  /** @param next returns each uncompressed text once */
  constructor(next: () => StoredText | undefined) {
    this.#next = next
  }

  /** Call it after the history has changed. Never rejects: if memory is short, a text stays as it is. */
  async run(): Promise<void> {
    if (this.#isRunning) return
    this.#isRunning = true
    for (let stored = this.#next(); stored !== undefined; stored = this.#next())
      await this.#compress(stored).catch(() => undefined)
    this.#isRunning = false
  }

  async #compress(stored: StoredText): Promise<void> {
    const bytes = Buffer.from(stored.read())
    const mayBeDictionary = stored.length <= maxDictionaryLength
    if (mayBeDictionary && this.#dictionary !== undefined) {
      const { text, compressedBytes } = this.#dictionary
      const frame = await compress(bytes, text.asDictionary())
      // A whole document that differs much from the dictionary replaces it.
      const isOutdated = stored.length > text.length / 2 && frame.length > compressedBytes / 4
      if (!isOutdated) return stored.useCompressed(frame, text)
    }
    const frame = await compress(bytes)
    stored.useCompressed(frame)
    if (mayBeDictionary) this.#dictionary = { text: stored, compressedBytes: frame.length }
  }
}

async function compress(bytes: Buffer, dictionary?: Buffer): Promise<Uint8Array> {
  const options = { pledgedSrcSize: bytes.length, ...(dictionary && { dictionary }) }
  // The copy frees the rest of zlib's output buffer.
  return new Uint8Array(await promisify(zstdCompress)(bytes, options))
}
