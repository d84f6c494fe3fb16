/**
 * Limits the authentication challenges that a ban forgives. A challenge may be the rejection of a password that Haechi
 * cannot recognize, so a client gets few until it has answered one. It then gets more, but still a limited number,
 * because a guesser may have an account or an anonymous token. Even a plain request may carry a guess in its path, so
 * its challenge uses a third allowance until the client answers it.
 */
import { sharedClockMs } from '../../../traffic/proxy/shared/clock.ts'
import { openBuckets, type RateBuckets, type RateMemory } from '../../../traffic/proxy/shared/pooled-rate-table.ts'
import { rateOf, type Rate } from '../../../traffic/proxy/shared/token-bucket.ts'
import type { Threshold } from '../plan.ts'
import type { Client } from './clients.ts'
import { noInput } from './request-hashes.ts'

const unconfirmedBurst = 32
const confirmedPerError = 30
const minConfirmed = 300
const maxKnownInputs = 4096
/** A monitor that expects a challenge never answers it, so this allowance refills at least twice a second. */
const maxUnansweredIntervalMs = 500

/** A flag is a bucket of one token, and is set until that has refilled. */
const challengedFlag: Rate = { intervalMs: 120_000, burst: 1 }
const confirmedFlag: Rate = { intervalMs: 3_600_000, burst: 1 }
/** Counts a URL's unanswered challenges. One expires each minute. */
const unansweredCount: Rate = { intervalMs: 60_000, burst: 60 }
/** Taking a token at this rate returns the time that a flag has left, and does not change it. */
const readFlag: Rate = { intervalMs: 0, burst: 1, maxDebtMs: confirmedFlag.intervalMs }
/** A read stores its own time, which another worker's earlier clock reading must not take for a flag. */
const minFlagMs = 5000

/** These values derive further keys from a client's key. */
const salts = { unconfirmed: 1, confirmed: 2, challenged: 3, unanswered: 4 } as const

/** The inputs and requests that recently got 401 on this worker. */
const knownInputs = new Set<number>()

/** All workers of a node share the buckets and flags. Times are `performance.now()`. */
export class AuthAllowance {
  readonly #buckets: RateBuckets
  /** A client can set many flags, so they are kept where they cannot evict its buckets. */
  readonly #flags: RateBuckets
  readonly #unconfirmed: Rate
  readonly #confirmed: Rate
  readonly #unanswered: Rate

  constructor({ rate: { intervalMs, burst }, table }: Threshold, flags: RateMemory) {
    const confirmed = Math.max(minConfirmed, confirmedPerError * burst)
    this.#buckets = openBuckets(table)
    this.#flags = openBuckets(flags)
    this.#unconfirmed = { intervalMs, burst: unconfirmedBurst }
    this.#confirmed = rateOf(confirmed, intervalMs * burst, confirmed)
    this.#unanswered = { intervalMs: Math.min(maxUnansweredIntervalMs, this.#confirmed.intervalMs), burst: confirmed }
  }

  /**
   * Records a challenge, and returns whether it is within the allowance.
   * @param input the request's `inputHash`, or undefined if its body may hold a password
   */
  forgives({ high, low }: Client, target: number, input: number | undefined, nowMs: number): boolean {
    const atMs = sharedClockMs(nowMs)
    this.#flags.charge(challengedFlag, high ^ salts.challenged, low ^ target, 1, atMs)
    if (input === noInput) return this.#takeUnanswered(high, low, target, atMs)
    if (!this.#isSet(high, low, atMs))
      return this.#buckets.take(this.#unconfirmed, high, low ^ salts.unconfirmed, atMs) === 0
    // A browser sends the same cookies with every request, which is no new guess.
    if (input !== undefined && isRepeated(input ^ low)) return this.#takeUnanswered(high, low, target, atMs)
    return this.#buckets.take(this.#confirmed, high, low ^ salts.confirmed, atMs) === 0
  }

  /** Whether the client has recently sent the same request, and is within the allowance for requests without a guess. */
  forgivesRepetition({ high, low }: Client, target: number, input: number, nowMs: number): boolean {
    const request = target ^ input ^ low
    return isRepeated(request) && this.#takeUnanswered(high, low, target, sharedClockMs(nowMs))
  }

  /** Records accepted credentials. They prove nothing at a target that has not asked for them. */
  confirm({ high, low }: Client, target: number, nowMs: number): void {
    const atMs = sharedClockMs(nowMs)
    if (!this.#isSet(high ^ salts.challenged, low ^ target, atMs)) return
    if (!this.#isSet(high, low, atMs)) this.#buckets.refill(high, low ^ salts.unconfirmed)
    this.#flags.charge(confirmedFlag, high, low, 1, atMs)
    this.#refundUnanswered(high, low, target, atMs)
  }

  #takeUnanswered(high: number, low: number, target: number, atMs: number): boolean {
    if (this.#buckets.take(this.#unanswered, high, low ^ salts.unanswered, atMs) > 0) return false
    this.#flags.charge(unansweredCount, high ^ salts.unanswered, low ^ target, 1, atMs)
    return true
  }

  /** The client has access to this target, so guesses in its earlier requests there would gain it nothing. */
  #refundUnanswered(high: number, low: number, target: number, atMs: number): void {
    const leftMs = this.#flags.take(readFlag, high ^ salts.unanswered, low ^ target, atMs)
    const count = Math.ceil((leftMs - minFlagMs) / unansweredCount.intervalMs)
    if (count <= 0) return
    this.#flags.charge(unansweredCount, high ^ salts.unanswered, low ^ target, -count, atMs)
    this.#buckets.charge(this.#unanswered, high, low ^ salts.unanswered, -count, atMs)
  }

  #isSet(high: number, low: number, atMs: number): boolean {
    return this.#flags.take(readFlag, high, low, atMs) > minFlagMs
  }
}

function isRepeated(input: number): boolean {
  if (knownInputs.has(input)) return true
  if (knownInputs.size === maxKnownInputs) knownInputs.clear()
  knownInputs.add(input)
  return false
}
