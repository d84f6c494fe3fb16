/** The phrase list of `@pm`: a table of the first bytes, and a binary search where they occur. */
import { lowerCase } from './byte-classes.ts'

const tableBits = 16

export class Phrases {
  /** Sorted, and none is the start of another. So only the last one that is not above a text can start it. */
  readonly #phrases: string[] = []
  /** Those of fewer than three bytes. */
  readonly #short: string[] = []
  /** By a first byte, a bit for each second byte modulo 32. It saves most reads of the larger table. */
  readonly #pairs = new Int32Array(256)
  readonly #starts = new Uint8Array(2 ** tableBits / 8)

  constructor(phrases: readonly string[]) {
    for (const phrase of phrases.map(lowerCase).sort()) {
      const previous = this.#phrases.at(-1)
      if (phrase.length < 3) this.#short.push(phrase)
      else if (previous === undefined || !phrase.startsWith(previous)) {
        const slot = slotOf((phrase.charCodeAt(0) << 16) | (phrase.charCodeAt(1) << 8) | phrase.charCodeAt(2))
        this.#starts[slot >> 3]! |= 1 << (slot & 7)
        this.#pairs[phrase.charCodeAt(0)]! |= 1 << (phrase.charCodeAt(1) & 31)
        this.#phrases.push(phrase)
      }
    }
  }

  /** @param text in lower case */
  occurIn(text: string): boolean {
    const pairs = this.#pairs
    const starts = this.#starts
    for (let i = 0, window = 0; i < text.length; i++) {
      window = ((window << 8) | text.charCodeAt(i)) & 0xff_ffff
      if ((pairs[window >> 16]! & (1 << ((window >> 8) & 31))) === 0) continue
      const slot = slotOf(window)
      if (starts[slot >> 3]! & (1 << (slot & 7)) && i >= 2 && this.#startsAt(text, i - 2)) return true
    }
    for (const phrase of this.#short) if (text.includes(phrase)) return true
    return false
  }

  #startsAt(text: string, start: number): boolean {
    for (let low = 0, high = this.#phrases.length; low < high;) {
      const middle = (low + high) >> 1
      const phrase = this.#phrases[middle]!
      const length = Math.min(phrase.length, text.length - start)
      let same = 0
      while (same < length && phrase.charCodeAt(same) === text.charCodeAt(start + same)) same++
      if (same === phrase.length) return true
      if (same < length && phrase.charCodeAt(same) < text.charCodeAt(start + same)) low = middle + 1
      else high = middle
    }
    return false
  }
}

const slotOf = (threeBytes: number): number => Math.imul(threeBytes, 0x9e37_79b1) >>> (32 - tableBits)
