/** A text that is rarely read, and may be held compressed. Its content does not depend on that. */
import { constants, zstdDecompressSync } from 'node:zlib'

export class StoredText {
  readonly length: number
  #content: string | Uint8Array
  #dictionary: StoredText | undefined
  /** Many texts share a dictionary, and a snapshot reads them all. */
  #cachedBytes: WeakRef<Buffer> | undefined

  constructor(text: string) {
    this.length = text.length
    this.#content = text
  }

  read(): string {
    return typeof this.#content === 'string' ? this.#content : this.#bytes().toString()
  }

  /** The text in UTF-8, to compress or decompress another text with. */
  asDictionary(): Buffer {
    const bytes = this.#cachedBytes?.deref() ?? this.#bytes()
    this.#cachedBytes = new WeakRef(bytes)
    return bytes
  }

  /**
   * Frees the text.
   * @param frame the same text in UTF-8, as a Zstandard frame (RFC 8878)
   * @param dictionary the text that the frame refers to, if any
   */
  useCompressed(frame: Uint8Array, dictionary?: StoredText): void {
    this.#content = frame
    this.#dictionary = dictionary
  }

  #bytes(): Buffer {
    if (typeof this.#content === 'string') return Buffer.from(this.#content)
    const dictionary = this.#dictionary?.asDictionary()
    // One large output buffer returns to the kernel when it is freed. Many small ones would stay with malloc.
    const chunkSize = this.length + constants.Z_MIN_CHUNK
    return zstdDecompressSync(this.#content, { chunkSize, ...(dictionary && { dictionary }) })
  }
}
