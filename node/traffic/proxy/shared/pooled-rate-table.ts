/**
 * The buckets of many rate limits in one set-associative table, so that memory does not grow with their number.
 *
 * A limit never evicts a bucket that another limit still needs, and fills at most a sixteenth of them. A key that
 * finds no room shares one of its limit's overflow buckets with other such keys, which is stricter, never more lenient.
 */
import { lock, unlock } from './lock.ts'
import { longestRefillMs, RateTable, rateTableKeys } from './rate-table.ts'
import { takeToken, waitOf, type Rate } from './token-bucket.ts'

const ways = 16
/** Half of a set, so that a flood of keys on one limit leaves room for the others. */
const waysPerLimit = 8
const ratePoolKeys = 1_048_576
const sets = ratePoolKeys / ways
const setsPerLimit = rateTableKeys / waysPerLimit
/** With fewer buckets of its own in a set, the fullest of them might be that of a throttled client. */
const minWaysToEvict = 4
/** More than a document has rate limits and thresholds. The pages of a row stay untouched until it is needed. */
const overflowRows = 65_536
const overflowBuckets = 64
const held = 1

/** The locks of sets and rows; a flag for each set; each bucket's limit and key; the times of both kinds of bucket. */
const flagsAt = 4 * (sets + overflowRows)
const keysAt = flagsAt + sets
const timesAt = keysAt + 12 * ratePoolKeys

export function allocateRatePool(): SharedArrayBuffer {
  return new SharedArrayBuffer(timesAt + 8 * (ratePoolKeys + overflowRows * overflowBuckets))
}

/** A limit's own table, or the pool and a positive number that no other limit has had in it. */
export type RateMemory = SharedArrayBuffer | { readonly pool: SharedArrayBuffer; readonly id: number }
export type RateBuckets = Pick<RateTable, 'take' | 'charge' | 'refill'>

interface Views {
  readonly locks: Int32Array
  readonly hasOverflowed: Uint8Array
  readonly keys: Int32Array
  readonly times: Float64Array
}
const viewsByPool = new WeakMap<SharedArrayBuffer, Views>()

export function openBuckets(memory: RateMemory): RateBuckets {
  if (!('pool' in memory)) return new RateTable(memory)
  const { pool, id } = memory
  const views = viewsByPool.get(pool) ?? {
    locks: new Int32Array(pool, 0, sets + overflowRows),
    hasOverflowed: new Uint8Array(pool, flagsAt, sets),
    keys: new Int32Array(pool, keysAt, 3 * ratePoolKeys),
    times: new Float64Array(pool, timesAt),
  }
  viewsByPool.set(pool, views)
  return new PooledRateTable(views, id)
}

class PooledRateTable implements RateBuckets {
  readonly #views: Views
  readonly #id: number
  /** The lock that `#acquire` has left held. */
  #lock = 0

  constructor(views: Views, id: number) {
    this.#views = views
    this.#id = id
  }

  take(rate: Rate, high: number, low: number, nowMs: number): number {
    const { times, locks } = this.#views
    const at = this.#acquire(high, low, nowMs)
    const fullAtMs = Math.min(times[at]!, nowMs + longestRefillMs(rate))
    const next = takeToken(rate, fullAtMs, nowMs)
    times[at] = next >= 0 ? next : fullAtMs
    unlock(locks, this.#lock, held)
    return waitOf(rate, next, nowMs)
  }

  charge(rate: Rate, high: number, low: number, tokens: number, takenMs: number): void {
    const { times, locks } = this.#views
    const at = this.#acquire(high, low, takenMs)
    times[at] = Math.min(Math.max(times[at]!, takenMs) + tokens * rate.intervalMs, takenMs + longestRefillMs(rate))
    unlock(locks, this.#lock, held)
  }

  refill(high: number, low: number): void {
    const { times, locks } = this.#views
    const at = this.#acquire(high, low, 0)
    // An overflow bucket also counts other keys.
    if (at < ratePoolKeys) times[at] = 0
    unlock(locks, this.#lock, held)
  }

  /** Finds or creates the key's bucket, and locks it. @returns its index in `times` */
  #acquire(high: number, low: number, nowMs: number): number {
    const { keys, times, locks, hasOverflowed } = this.#views
    const id = this.#id
    // Each limit has its own start and odd stride, so two limits have few sets in common.
    const stride = (Math.imul(id, 0x85ebca6b) >>> 15) | 1
    const set = ((Math.imul(id, 0x9e3779b1) >>> 15) + (low & (setsPerLimit - 1)) * stride) & (sets - 1)
    lock(locks, (this.#lock = set), held)
    let free = -1
    let fullest = -1
    let own = 0
    for (let at = set * ways; at < (set + 1) * ways; at++) {
      if (times[at]! <= nowMs) free = at
      if (keys[3 * at] !== id) continue
      if (keys[3 * at + 1] === high && keys[3 * at + 2] === low) return at
      if (own++ === 0 || times[at]! < times[fullest]!) fullest = at
    }
    const row = id % overflowRows
    const overflow = ratePoolKeys + row * overflowBuckets + (high & (overflowBuckets - 1))
    if (free < 0 && own < minWaysToEvict) {
      hasOverflowed[set] = 1
      unlock(locks, set, held)
      lock(locks, (this.#lock = sets + row), held)
      return overflow
    }
    const at = free < 0 || own >= waysPerLimit ? fullest : free
    keys[3 * at] = id
    keys[3 * at + 1] = high
    keys[3 * at + 2] = low
    // The key may have taken tokens from its overflow bucket.
    times[at] = hasOverflowed[set] === 1 ? times[overflow]! : 0
    return at
  }
}
