/**
 * The difference between two texts as a list of inserted and copied ranges, so that scattered edits stay small.
 * A delta's size decides which revisions are dropped, so a change to `deltaBetween` needs a new command level.
 */
import type { Steps } from '../../base/slices/steps.ts'
import {
  commonEnds,
  commonLength,
  commonLengthBefore,
  copied,
  isHighSurrogate,
  isLowSurrogate,
  type Splice,
} from './splice.ts'
import { StoredText } from './stored-text.ts'

export interface Delta {
  /**
   * A JSON list with three numbers for each operation: take so many characters of `inserted`, then copy from this
   * position of the previous text, with this length.
   */
  readonly operations: StoredText
  readonly inserted: StoredText
  /** What it counts against the history's limit. It does not depend on compression. */
  readonly bytes: number
}

const bytesPerOperation = 16
/** The previous text is indexed in blocks of this length. */
const blockLength = 32
/** Shorter matches are mostly the field names of some other object. */
const minCopyLength = 64
/** How far a match is followed back into earlier ones. */
const maxOverlap = 4096
const charactersPerStep = 256 * 1024
const hashBase = 0x01000193
/** The factor of a block's first character in its hash. */
const firstFactor = Array.from({ length: blockLength - 1 }).reduce<number>((factor) => Math.imul(factor, hashBase), 1)

function deltaOf(operations: readonly number[], inserted: string): Delta {
  return {
    operations: new StoredText(JSON.stringify(operations)),
    inserted: new StoredText(inserted),
    bytes: inserted.length + (operations.length / 3) * bytesPerOperation,
  }
}

/** @param length that of the text which the splice applies to */
export function deltaOfSplice({ keepStart, keepEnd, insert }: Splice, length: number): Delta {
  return deltaOf([0, 0, keepStart, insert.length, length - keepEnd, keepEnd], insert)
}

/** The `length` characters at `at` in the new text equal those at `from` in the previous one. */
interface Copy {
  readonly at: number
  readonly from: number
  readonly length: number
}

const endOf = ({ at, length }: Copy): number => at + length

/** Takes time in proportion to the range between the first and the last change. Moved ranges are found too. */
export function* deltaBetween(before: string, after: string): Steps<Delta> {
  const { keepStart, keepEnd } = commonEnds(before, after)
  const last = { at: after.length - keepEnd, from: before.length - keepEnd, length: keepEnd }
  const between = last.at - keepStart < minCopyLength ? [] : yield* copiesBetween(before, after, keepStart, last)
  const operations: number[] = []
  const inserts: string[] = []
  let done = 0
  for (const copy of [{ at: 0, from: 0, length: keepStart }, ...between, last]) {
    inserts.push(after.slice(done, copy.at))
    operations.push(copy.at - done, copy.from, copy.length)
    done = endOf(copy)
  }
  return deltaOf(operations, copied(inserts.join('')))
}

/** Finds the copies after the position `start` of both texts, and before the copy `last`. */
function* copiesBetween(before: string, after: string, start: number, last: Copy): Steps<Copy[]> {
  const index = new BlockIndex(before)
  yield* index.add(start, last.from)
  const copies: Copy[] = []
  const done = (): number => (copies.length === 0 ? start : endOf(copies.at(-1)!))
  let hash = hashAt(after, start)
  for (let at = start, pauseAt = at + charactersPerStep; at + blockLength <= last.at;) {
    if (at >= pauseAt) {
      pauseAt = at + charactersPerStep
      yield
    }
    const from = index.find(hash)
    if (from >= 0) {
      let ahead = commonLength(before, from, after, at, Math.min(before.length - from, last.at - at))
      let back = commonLengthBefore(before, from, after, at, Math.min(from, at - start, at - done() + maxOverlap))
      if (isHighSurrogate(after.charCodeAt(at + ahead - 1))) ahead--
      if (isLowSurrogate(after.charCodeAt(at - back))) back--
      if (ahead > 0 && Math.min(back, at - done()) + ahead >= minCopyLength) {
        // This match replaces the shorter ones that it covers, which were found in similar objects.
        while (copies.length > 0 && copies.at(-1)!.at >= at - back) copies.pop()
        back = Math.min(back, at - done())
        copies.push({ at: at - back, from: from - back, length: back + ahead })
        hash = hashAt(after, (at += ahead))
        continue
      }
    }
    const rest = hash - Math.imul(after.charCodeAt(at), firstFactor)
    hash = (Math.imul(rest, hashBase) + after.charCodeAt(at + blockLength)) | 0
    at++
  }
  return copies
}

/** A polynomial hash, which can be moved along a text by one character at a time (Rabin and Karp). */
function hashAt(text: string, start: number): number {
  let hash = 0
  for (let at = start; at < start + blockLength; at++) hash = (Math.imul(hash, hashBase) + text.charCodeAt(at)) | 0
  return hash
}

/** Finds blocks by their hash. It omits repeated blocks, which would lead to the wrong one of many similar objects. */
class BlockIndex {
  readonly #text: string
  /** Pairs of a hash and its block's position plus 1. The position is 0 in a free slot, and -1 for a repeated block. */
  #slots = new Int32Array(0)
  #shift = 0

  constructor(text: string) {
    this.#text = text
  }

  *add(start: number, end: number): Steps {
    // At most half of the slots are used.
    this.#shift = Math.clz32(Math.ceil((end - start) / blockLength) + 1) - 1
    const slots = (this.#slots = new Int32Array(2 * 2 ** (32 - this.#shift)))
    for (let at = start; at + blockLength <= end; at += blockLength) {
      if (at > start && (at - start) % charactersPerStep === 0) yield
      const hash = hashAt(this.#text, at)
      const slot = this.#slotOf(hash)
      slots[slot + 1] = slots[slot + 1] !== 0 && slots[slot] === hash ? -1 : at + 1
      slots[slot] = hash
    }
  }

  /** The position of a block with this hash; negative if there is none. */
  find(hash: number): number {
    const slot = this.#slotOf(hash)
    return this.#slots[slot] === hash ? this.#slots[slot + 1]! - 1 : -1
  }

  #slotOf(hash: number): number {
    return 2 * (Math.imul(hash, 0x9e3779b1) >>> this.#shift)
  }
}

/** `length` characters from `start`, of an inserted text or else of the previous text. */
interface Piece {
  readonly source: StoredText | undefined
  readonly start: number
  readonly length: number
}

/** Applies deltas in order. It copies the text only once, and reads no text that later deltas replace. */
export function applyDeltas(base: StoredText, deltas: readonly Delta[]): string {
  if (deltas.length === 0) return base.read()
  const pieces = piecesOf(deltas)
  const sources = new Set(pieces.map(({ source = base }) => source))
  const texts = new Map([...sources].map((source) => [source, source.read()]))
  return pieces.map(({ source = base, start, length }) => texts.get(source)!.slice(start, start + length)).join('')
}

/** Combines halves, so that each piece is visited only once for each doubling of the number of deltas. */
function piecesOf(deltas: readonly Delta[]): Piece[] {
  const half = deltas.length >> 1
  if (half > 0) return combine(piecesOf(deltas.slice(0, half)), piecesOf(deltas.slice(half)))
  const { operations, inserted } = deltas[0]!
  const numbers = JSON.parse(operations.read()) as number[]
  const pieces: Piece[] = []
  for (let at = 0, taken = 0; at < numbers.length; taken += numbers[at]!, at += 3) {
    pieces.push({ source: inserted, start: taken, length: numbers[at]! })
    pieces.push({ source: undefined, start: numbers[at + 1]!, length: numbers[at + 2]! })
  }
  return pieces.filter(({ length }) => length > 0)
}

/** Replaces what `later` copies from its previous text by the pieces that this text consists of. */
function combine(earlier: readonly Piece[], later: readonly Piece[]): Piece[] {
  let total = 0
  const ends = earlier.map(({ length }) => (total += length))
  const pieces: Piece[] = []
  for (const piece of later) {
    if (piece.source !== undefined) {
      pieces.push(piece)
      continue
    }
    const end = piece.start + piece.length
    if (end > total) throw new RangeError('a delta does not fit')
    let index = 0
    for (let high = ends.length - 1; index < high;) {
      const middle = (index + high) >> 1
      if (ends[middle]! > piece.start) high = middle
      else index = middle + 1
    }
    for (let from = piece.start; from < end; from = ends[index++]!) {
      const { source, start, length } = earlier[index]!
      pieces.push({ source, start: start + length - (ends[index]! - from), length: Math.min(end, ends[index]!) - from })
    }
  }
  return pieces
}
