/** A text that is rarely read, and may be held compressed. Its content does not depend on that. */
import { inflateRawSync } from 'node:zlib'
import { FormatError } from './msgpack.ts'

/** A text in a snapshot: plain, or its length and its UTF-8 bytes as a raw DEFLATE stream (RFC 1951). */
export type PackedText = string | readonly [length: number, deflated: Uint8Array]

/** Compressing shorter texts would save too little. */
const minCompressedLength = 512

export class StoredText {
  #content: PackedText
  /** Successive revisions have the same base, which is so inflated only once between two full garbage collections. */
  #inflated: WeakRef<{ readonly text: string }> | undefined

  constructor(content: PackedText) {
    this.#content = content
  }

  /** The inverse of `packed`, which decompresses nothing. Throws `FormatError`. */
  static unpack(value: unknown): StoredText {
    const isCompressed = Array.isArray(value) && typeof value[0] === 'number' && value[1] instanceof Uint8Array
    if (typeof value !== 'string' && !isCompressed) throw new FormatError('a stored text is malformed')
    return new StoredText(value as PackedText)
  }

  get length(): number {
    return typeof this.#content === 'string' ? this.#content.length : this.#content[0]
  }

  get packed(): PackedText {
    return this.#content
  }

  get needsCompression(): boolean {
    return typeof this.#content === 'string' && this.#content.length >= minCompressedLength
  }

  read(): string {
    if (typeof this.#content === 'string') return this.#content
    const inflated = this.#inflated?.deref() ?? { text: inflateRawSync(this.#content[1]).toString() }
    this.#inflated = new WeakRef(inflated)
    return inflated.text
  }

  /** Frees the text. @param deflated the same text, compressed as in `PackedText` */
  useCompressed(deflated: Uint8Array): void {
    this.#content = [this.length, deflated]
  }
}
