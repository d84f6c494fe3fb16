/**
 * The buckets of one rate limit, by key. They are in shared memory, so a limit holds for the node, across workers. The
 * table has a fixed size and is eight-way set-associative. When a set is full, the fullest bucket is evicted, because
 * its loss matters least. The caller supplies the clock.
 *
 * A set is changed under its lock, for a few dozen instructions.
 */
import { lock, unlock } from './lock.ts'
import { takeToken, waitOf, type Rate } from './token-bucket.ts'

const ways = 8
/** Buckets per limit: the number of client addresses or header values that it tracks at once. */
export const rateTableKeys = 65_536
const sets = rateTableKeys / ways
/** The value of a held lock, the same for all workers. */
const held = 1

/** Locks, then two words of key for each bucket, then their times. */
const keysAt = 4 * sets
const timesAt = keysAt + 8 * rateTableKeys
const tableBytes = timesAt + 8 * rateTableKeys

/** About 1 MiB, of which the system gives only the pages that are used. */
export function allocateRateTable(): SharedArrayBuffer {
  return new SharedArrayBuffer(tableBytes)
}

export function longestRefillMs({ burst, intervalMs, maxDebtMs = 0 }: Rate): number {
  return burst * intervalMs + maxDebtMs
}

export class RateTable {
  readonly #locks: Int32Array
  readonly #keys: Int32Array
  readonly #times: Float64Array

  constructor(buffer: SharedArrayBuffer) {
    this.#locks = new Int32Array(buffer, 0, sets)
    this.#keys = new Int32Array(buffer, keysAt, 2 * rateTableKeys)
    this.#times = new Float64Array(buffer, timesAt, rateTableKeys)
  }

  /**
   * Takes a token of the key's bucket.
   * @param high and `low`: a hash of 64 bits of the key, keyed with a secret
   * @param nowMs the same monotonic clock for all workers
   * @returns 0 when there was one; else the time until there is, milliseconds. Negative: see `waitOf`
   */
  take(rate: Rate, high: number, low: number, nowMs: number): number {
    const set = low & (sets - 1)
    lock(this.#locks, set, held)
    const at = this.#bucketOf(set, high, low)
    // A bucket that filled more slowly under an earlier limit would otherwise stay empty for long.
    const fullAtMs = Math.min(this.#times[at]!, nowMs + longestRefillMs(rate))
    const next = takeToken(rate, fullAtMs, nowMs)
    this.#times[at] = next >= 0 ? next : fullAtMs
    unlock(this.#locks, set, held)
    return waitOf(rate, next, nowMs)
  }

  /** Removes tokens that another node has taken at `takenMs`, even into debt. A negative number returns tokens. */
  charge(rate: Rate, high: number, low: number, tokens: number, takenMs: number): void {
    const set = low & (sets - 1)
    lock(this.#locks, set, held)
    const at = this.#bucketOf(set, high, low)
    const fullAtMs = Math.max(this.#times[at]!, takenMs) + tokens * rate.intervalMs
    this.#times[at] = Math.min(fullAtMs, takenMs + longestRefillMs(rate))
    unlock(this.#locks, set, held)
  }

  /** Makes the key's bucket full. */
  refill(high: number, low: number): void {
    const set = low & (sets - 1)
    lock(this.#locks, set, held)
    this.#times[this.#bucketOf(set, high, low)] = 0
    unlock(this.#locks, set, held)
  }

  /** The index of the key's bucket; a new key gets a full one. The caller holds the set's lock. */
  #bucketOf(set: number, high: number, low: number): number {
    const first = set * ways
    const keys = this.#keys
    const times = this.#times
    let fullest = first
    for (let at = first; at < first + ways; at++) {
      if (keys[2 * at] === high && keys[2 * at + 1] === low) return at
      if (times[at]! < times[fullest]!) fullest = at
    }
    keys[2 * fullest] = high
    keys[2 * fullest + 1] = low
    times[fullest] = 0
    return fullest
  }
}

/** Keyed hash of a key for `RateTable`: two words, each of them seeded. Set by `hashBytes` and `hashWords`. */
export class KeyHash {
  high = 0
  low = 0
  readonly #seedHigh: number
  readonly #seedLow: number

  /** The seeds are the same for all workers. They are secret, or a client could choose keys that share a set. */
  constructor(seedHigh: number, seedLow: number) {
    this.#seedHigh = seedHigh
    this.#seedLow = seedLow
  }

  begin(kind: number): void {
    this.high = this.#seedHigh ^ kind
    this.low = this.#seedLow + kind
  }
  word(word: number): void {
    this.high = mix(this.high, word, 0xcc9e2d51, 0x1b873593)
    this.low = mix(this.low, word, 0x85ebca6b, 0xc2b2ae35)
  }
  bytes(buffer: Uint8Array, start: number, end: number): void {
    let at = start
    for (; at + 4 <= end; at += 4)
      this.word(buffer[at]! | (buffer[at + 1]! << 8) | (buffer[at + 2]! << 16) | (buffer[at + 3]! << 24))
    let rest = end - start
    for (; at < end; at++) rest = (rest << 8) ^ buffer[at]!
    this.word(rest)
  }
  end(): void {
    this.high = finish(this.high ^ this.#seedLow)
    this.low = finish(this.low ^ this.#seedHigh)
  }
}

/** A round of MurmurHash3 (Appleby, public domain). */
function mix(hash: number, word: number, first: number, second: number): number {
  const k = Math.imul(word, first)
  const mixed = hash ^ Math.imul((k << 15) | (k >>> 17), second)
  return (Math.imul((mixed << 13) | (mixed >>> 19), 5) + 0xe6546b64) | 0
}
function finish(hash: number): number {
  let h = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return h ^ (h >>> 16)
}
