/** A name or value of a request with what is known about it, and the cache of those that repeat. */
import { classesOf, type ByteClasses } from './byte-classes.ts'

/** What a match stores in TX:0, TX:1 and so on. Undefined: the group took no part. */
export type Captures = readonly (Value | undefined)[]

/** A list of the results of transformations. */
interface Transformed {
  readonly index: number
  readonly result: Value
  readonly next: Transformed | undefined
}

export class Value {
  /** latin1 */
  readonly text: string
  readonly classes: ByteClasses
  transformed: Transformed | undefined
  /** A bit for each test that does not match. Only a value that outlives its request remembers results. */
  readonly misses: number[] | undefined
  matches: Map<number, Captures> | undefined
  #integer: number | undefined

  constructor(text: string, isRemembered = false) {
    this.text = text
    this.classes = classesOf(text)
    this.misses = isRemembered ? [] : undefined
  }

  isKnownMiss(testId: number): boolean {
    const { misses } = this
    return misses !== undefined && testId >> 5 < misses.length && (misses[testId >> 5]! & (1 << (testId & 31))) !== 0
  }

  rememberMiss(testId: number): void {
    const { misses } = this
    if (misses === undefined) return
    while (misses.length <= testId >> 5) misses.push(0)
    misses[testId >> 5]! |= 1 << (testId & 31)
  }

  /** As `atoll` and `stoi` read the text. NaN: it needs more than 32 bits, where the two differ. */
  get integer(): number {
    if (this.#integer !== undefined) return this.#integer
    const number = Number(/^[\t-\r ]*([+-]?\d+)/.exec(this.text)?.[1] ?? 0)
    return (this.#integer = (number | 0) === number ? number : NaN)
  }
}

const maxCachedValues = 2048
const maxCachedLength = 256

/** A text enters when it is seen a second time, so that unique values displace nothing. A full cache starts again. */
export class ValueCache {
  readonly #values = new Map<string, Value>()
  readonly #recentHashes = new Int32Array(maxCachedValues)

  get(text: string): Value {
    return text.length > maxCachedLength ? new Value(text) : (this.#values.get(text) ?? this.#create(text))
  }

  #create(text: string): Value {
    // FNV-1a
    let hash = 0x811c_9dc5 | 0
    for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x0100_0193)
    const slot = (hash ^ (hash >>> 16)) & (maxCachedValues - 1)
    const isRepeated = this.#recentHashes[slot] === hash
    this.#recentHashes[slot] = hash
    if (!isRepeated) return new Value(text)
    if (this.#values.size === maxCachedValues) this.#values.clear()
    // A copy, because a substring keeps its whole request in memory.
    const value = new Value(Buffer.from(text, 'latin1').toString('latin1'), true)
    this.#values.set(value.text, value)
    return value
  }
}
