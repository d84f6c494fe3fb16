/**
 * Passes lines from one writer thread to one reader through shared memory, without locks, messages or waits. When the
 * reader is too slow, whole lines are dropped and counted; the writer never blocks.
 */

/** Bytes in a ring; a power of two. At 400 bytes a line and 100 ms between two reads that is 100,000 lines/s. */
const capacity = 4 * 1024 * 1024
const headerBytes = 64
const Word = { written: 0, read: 1, dropped: 2, wanted: 3 } as const

/** The access log rings of one worker. `copy` gets the lines of both others, even while those are full. */
export type LogRings = Readonly<Record<'file' | 'stdout' | 'copy', SharedArrayBuffer>>

/** Virtual memory until it is used. */
export function allocateRing(): SharedArrayBuffer {
  return new SharedArrayBuffer(headerBytes + capacity)
}

export class LineRing {
  readonly #words: Uint32Array
  readonly #bytes: Uint8Array

  constructor(buffer: SharedArrayBuffer) {
    this.#words = new Uint32Array(buffer, 0, headerBytes / 4)
    this.#bytes = new Uint8Array(buffer, headerBytes, capacity)
  }

  /**
   * Writer: adds `[0, length)` of whole lines, all or none of them.
   * @param lines how many lines that are, for the count of dropped ones
   */
  write(data: Uint8Array, length: number, lines: number): boolean {
    const written = this.#words[Word.written]!
    const used = (written - Atomics.load(this.#words, Word.read)) >>> 0
    if (length > capacity - used) {
      Atomics.add(this.#words, Word.dropped, lines)
      return false
    }
    const at = written & (capacity - 1)
    const first = Math.min(length, capacity - at)
    this.#bytes.set(data.subarray(0, first), at)
    if (first < length) this.#bytes.set(data.subarray(first, length), 0)
    // Publish the position only after the data is written.
    Atomics.store(this.#words, Word.written, (written + length) >>> 0)
    return true
  }

  /**
   * Reader: moves as many whole lines as fit into `out`, which must have room for the longest line.
   * @returns the number of bytes
   */
  read(out: Uint8Array): number {
    const read = this.#words[Word.read]!
    const there = (Atomics.load(this.#words, Word.written) - read) >>> 0
    let length = Math.min(out.length, there)
    const at = read & (capacity - 1)
    const first = Math.min(length, capacity - at)
    out.set(this.#bytes.subarray(at, at + first))
    if (first < length) out.set(this.#bytes.subarray(0, length - first), first)
    if (length < there) length = out.lastIndexOf(0x0a, length - 1) + 1 || length
    Atomics.store(this.#words, Word.read, (read + length) >>> 0)
    return length
  }

  /** Reader: whether there is nothing to take. */
  get empty(): boolean {
    return Atomics.load(this.#words, Word.written) === this.#words[Word.read]!
  }

  /** For a ring that has a reader only at times: the writer skips it unless this is set. */
  get isWanted(): boolean {
    return Atomics.load(this.#words, Word.wanted) === 1
  }

  set isWanted(isWanted: boolean) {
    Atomics.store(this.#words, Word.wanted, Number(isWanted))
  }

  /** Lines dropped so far (modulo 2³²). */
  get dropped(): number {
    return Atomics.load(this.#words, Word.dropped)
  }
}
