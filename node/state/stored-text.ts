/** A text that is rarely read, and is compressed in the background. The content never depends on when that happens. */
import { promisify } from 'node:util'
import { constants, deflateRaw, inflateRawSync } from 'node:zlib'

const deflate = promisify(deflateRaw)
/** Shorter texts would save too little. */
const minLength = 16 * 1024

export class StoredText {
  #content: string | Uint8Array

  constructor(text: string) {
    this.#content = text
  }

  /** The memory that it takes now. */
  get storedBytes(): number {
    return this.#content.length
  }

  read(): string {
    return typeof this.#content === 'string' ? this.#content : inflateRawSync(this.#content).toString()
  }

  /** Never rejects: if memory is short, the text stays as it is. */
  async compress(): Promise<void> {
    const text = this.#content
    if (typeof text !== 'string' || text.length < minLength || !text.isWellFormed()) return
    try {
      // The copy frees the rest of zlib's output buffer.
      this.#content = new Uint8Array(await deflate(text, { level: constants.Z_BEST_SPEED }))
    } catch {
      // It can be read either way.
    }
  }
}
