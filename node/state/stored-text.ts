/** A text that is rarely read, and may be held compressed. Its content does not depend on that. */
import { inflateRawSync } from 'node:zlib'

export class StoredText {
  readonly length: number
  #content: string | Uint8Array

  constructor(text: string) {
    this.length = text.length
    this.#content = text
  }

  read(): string {
    return typeof this.#content === 'string' ? this.#content : inflateRawSync(this.#content).toString()
  }

  /** Frees the text. @param deflated the same text in UTF-8, as a raw DEFLATE stream (RFC 1951) */
  useCompressed(deflated: Uint8Array): void {
    this.#content = deflated
  }
}
