/**
 * Slows down guessing of passwords. Pure: instants (monotonic milliseconds) come in.
 *
 * After a few free attempts, the wait doubles with each attempt from an address, and for a user from that address;
 * other addresses are not delayed. A slowly refilling budget per user limits distributed guessing. At an address where
 * the user has signed in before, that budget and failures with other names are ignored, so neither remote guessing nor
 * a local program with an old password can lock an administrator out. An attempt counts when it begins, so that a burst
 * of parallel attempts gains nothing.
 */
import ipaddr from 'ipaddr.js'
import { backoff } from '../../../libc/backoff.ts'
import { BoundedMap } from '../../../libc/bounded-map.ts'

interface Count {
  failures: number
  /** Attempts before this time are refused. */
  allowedMs: number
  lastMs: number
}

export interface SignInLimits {
  readonly freePerAddress: number
  /** The attempts without delay for one user from one address. */
  readonly freePerPair: number
  readonly firstDelayMs: number
  readonly maxAddressDelayMs: number
  readonly maxPairDelayMs: number
  /** Attempts for one user from all addresses that are not known; one more after each `refillMs`. */
  readonly budgetPerName: number
  readonly refillMs: number
  /** A count without a further failure is forgotten after this. */
  readonly forgetMs: number
  /** Most addresses, pairs and names remembered, each; the oldest are forgotten first. */
  readonly maxEntries: number
}

export const signInLimits: SignInLimits = {
  freePerAddress: 10,
  freePerPair: 5,
  firstDelayMs: 1000,
  maxAddressDelayMs: 5 * 60_000,
  maxPairDelayMs: 30_000,
  budgetPerName: 60,
  refillMs: 15_000,
  forgetMs: 15 * 60_000,
  maxEntries: 10_000,
}

/** 3 in a million codes are valid at a time, so limits are stricter than for passwords: under 1 in 1,000 per day. */
export const codeLimits: SignInLimits = {
  freePerAddress: 20,
  freePerPair: 5,
  firstDelayMs: 5000,
  maxAddressDelayMs: 15 * 60_000,
  maxPairDelayMs: 15 * 60_000,
  budgetPerName: 20,
  refillMs: 10 * 60_000,
  forgetMs: 24 * 3600_000,
  maxEntries: 10_000,
}

export type SignInPermit = { readonly ok: true } | { readonly ok: false; readonly retryAfterMs: number }

export class SignInLimit {
  readonly #limits: SignInLimits
  readonly #hasSignedIn: (address: string, name: string) => boolean
  readonly #addresses: BoundedMap<string, Count>
  readonly #pairs: BoundedMap<string, Count>
  /** By user name, when the budget is full again. */
  readonly #refilledAtMs = new Map<string, number>()
  /** The pairs of address and user that have signed in on this node. */
  readonly #known: BoundedMap<string, true>

  /** `hasSignedIn`: whether the user has signed in from this address before, on any node. */
  constructor(
    limits: SignInLimits = signInLimits,
    hasSignedIn: (address: string, name: string) => boolean = () => false,
  ) {
    this.#limits = limits
    this.#hasSignedIn = hasSignedIn
    this.#addresses = new BoundedMap(limits.maxEntries)
    this.#pairs = new BoundedMap(limits.maxEntries)
    this.#known = new BoundedMap(limits.maxEntries)
  }

  /** Starts an attempt. If it is allowed, it counts as failed until `succeeded` is called. */
  begin(address: string, name: string, nowMs: number): SignInPermit {
    const { freePerAddress, freePerPair, maxAddressDelayMs, maxPairDelayMs, budgetPerName, refillMs } = this.#limits
    const place = placeOf(address)
    const pair = `${place} ${name}`
    const known = this.#known.has(pair) || this.#hasSignedIn(address, name)
    const byAddress = this.#counted(this.#addresses, place, nowMs)
    const byPair = this.#counted(this.#pairs, pair, nowMs)
    const wholeMs = Math.max(nowMs, this.#refilledAtMs.get(name) ?? nowMs)
    // A user who has signed in from this address before is not delayed by other clients' failures.
    const othersMs = known ? nowMs : Math.max(byAddress.allowedMs, wholeMs - (budgetPerName - 1) * refillMs)
    const waitMs = Math.max(othersMs, byPair.allowedMs) - nowMs
    // Do not record refusals: they are cheap, so a flood of them would evict the failure counts.
    if (waitMs > 0) return { ok: false, retryAfterMs: Math.ceil(waitMs) }
    this.#fail(this.#addresses, place, byAddress, freePerAddress, maxAddressDelayMs, nowMs)
    this.#fail(this.#pairs, pair, byPair, freePerPair, maxPairDelayMs, nowMs)
    if (!known) this.#spend(name, wholeMs + refillMs, nowMs)
    return { ok: true }
  }

  succeeded(address: string, name: string): void {
    const place = placeOf(address)
    const pair = `${place} ${name}`
    this.#addresses.delete(place)
    this.#pairs.delete(pair)
    this.#known.setNewest(pair, true)
  }

  /** The attempt was neither right nor wrong (it could not be checked): it does not count. */
  withdrawn(address: string, name: string): void {
    const place = placeOf(address)
    const pair = `${place} ${name}`
    for (const [map, key] of [
      [this.#addresses, place],
      [this.#pairs, pair],
    ] as const) {
      const count = map.get(key)
      if (count === undefined) continue
      count.failures--
      count.allowedMs = 0
      if (count.failures <= 0) map.delete(key)
    }
    const wholeMs = this.#refilledAtMs.get(name)
    if (wholeMs !== undefined && !this.#known.has(pair) && !this.#hasSignedIn(address, name))
      this.#refilledAtMs.set(name, wholeMs - this.#limits.refillMs)
  }

  #counted(map: ReadonlyMap<string, Count>, key: string, nowMs: number): Count {
    const found = map.get(key)
    return found !== undefined && nowMs - found.lastMs < this.#limits.forgetMs
      ? found
      : { failures: 0, allowedMs: nowMs, lastMs: nowMs }
  }

  #fail(map: BoundedMap<string, Count>, key: string, count: Count, free: number, maxMs: number, nowMs: number): void {
    count.failures++
    count.lastMs = nowMs
    const over = count.failures - free
    if (over >= 0) count.allowedMs = nowMs + backoff(this.#limits.firstDelayMs, over, maxMs)
    map.setNewest(key, count)
  }

  #spend(name: string, wholeMs: number, nowMs: number): void {
    const budgets = this.#refilledAtMs
    budgets.delete(name)
    budgets.set(name, wholeMs)
    if (budgets.size <= this.#limits.maxEntries) return
    // Drop full budgets, so that many names tried once do not evict the name that is being guessed at.
    for (const [other, otherMs] of budgets) if (otherMs <= nowMs) budgets.delete(other)
    if (budgets.size > this.#limits.maxEntries) budgets.delete(budgets.keys().next().value!)
  }
}

/** An address as it is counted: one client has a whole IPv6 /64. */
export function placeOf(address: string): string {
  return ipaddr.IPv6.isValid(address) ? ipaddr.IPv6.parse(address).parts.slice(0, 4).join(':') : address
}
