/**
 * The early checks of a listener's connections and requests: access lists, connection limits per client
 * address, rate limits. One object for each listener and table; where nothing is configured, one flag says so.
 */
import { readClientAddress } from '../guards/address-lists.ts'
import { refusingList, type AddressRules } from '../guards/address-rules.ts'
import type { GeoAccess } from '../geo/access.ts'
import type { Head } from '../http/message/head.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { FiltersPlan, RateLimitPlan } from '../route/filter-plan.ts'
import { openBuckets, type RateBuckets } from '../shared/pooled-rate-table.ts'
import type { OtherNodes } from '../shared/other-nodes.ts'
import type { KeyHash } from '../shared/rate-table.ts'
import type { SourceConnections } from '../shared/source-connections.ts'
import type { ClusterRates } from './cluster-rates.ts'
import { TrustedProxies } from './trusted-proxies.ts'

/** Kinds of keys, so that an address and a header value of the same bytes are not one key. */
const Kind = { source: 1, header: 2, listener: 3, request: 4 } as const

/** A connection that is not counted by its address. */
export const uncounted = -2

export interface Limit {
  readonly plan: RateLimitPlan
  readonly table: RateBuckets
  readonly header: Uint8Array
}

export interface AdmissionContext {
  readonly hash: KeyHash
  readonly sources: SourceConnections
  readonly otherNodes: OtherNodes
  /** Add it to this worker's `performance.now()` to get the clock that all workers share, in milliseconds. */
  readonly zeroMs: number
  readonly clusterRates?: Pick<ClusterRates, 'taken'>
}

/** The rate-limit key of a client's address. It is kept with the connection, because every request needs it. */
export interface SourceKey {
  readonly high: number
  readonly low: number
}

export class Admission {
  /** Whether `enter` has to be asked about a connection. */
  readonly atAccept: boolean
  /** Set on a listener with `clientAddress`. */
  readonly proxies: TrustedProxies | undefined
  readonly #plan: FiltersPlan
  readonly #lists: AddressRules
  readonly #connectionRate: Limit | undefined
  readonly #slot: number
  /** The listener's name. Unlike its slot, it gives the same keys on all nodes. */
  readonly #name: Buffer
  readonly #around: AdmissionContext
  readonly #rate: Limit | undefined
  readonly #routeRates: readonly (Limit | undefined)[]
  /** The rate limit counts connections, because the listener has no requests. */
  readonly #rateAtAccept: boolean
  /** Only for a listener without HTTP. With HTTP, routes can differ, so a filter decides. */
  readonly #geo: GeoAccess | undefined
  readonly #words = new Uint32Array(4)
  /** The slot of the last admitted connection, for `SourceConnections.close`; `uncounted`: none. */
  place: number = uncounted

  /** @param requests the listener's rate limit counts requests, not connections */
  constructor(
    plan: FiltersPlan,
    listener: { readonly name: string; readonly slot: number },
    requests: boolean,
    around: AdmissionContext,
    geo?: GeoAccess,
  ) {
    this.#geo = geo
    this.#plan = plan
    this.#lists = {
      allow: plan.allow.length > 0 ? plan.allow : undefined,
      deny: plan.deny.length > 0 ? plan.deny : undefined,
    }
    this.#slot = listener.slot
    this.#name = Buffer.from(listener.name)
    this.#around = around
    this.#rate = limitOf(plan.rate)
    this.#connectionRate = limitOf(plan.connectionRate)
    this.proxies = plan.clientAddress && new TrustedProxies(plan.clientAddress)
    this.#routeRates = plan.routeRates.map(limitOf)
    this.#rateAtAccept = this.#rate !== undefined && !requests
    this.atAccept =
      plan.allow.length > 0 ||
      plan.deny.length > 0 ||
      plan.maxPerSource > 0 ||
      this.#rateAtAccept ||
      geo !== undefined ||
      plan.connectionRate !== undefined ||
      plan.clientAddress?.trustedOnly === true
  }

  /**
   * Whether a connection from this address (after a PROXY header: the address in it) is let in.
   * A trusted proxy always is, because each of its requests is checked with `enterRequest`.
   * @param isVerified false: the address may be forged, so it does not count towards the connection rate
   * @returns '' or why not; `place` is to be given back at its end
   */
  enter(address: string, isVerified = true): ErrorCode | '' {
    this.place = uncounted
    if (this.proxies?.has(address) === true) return ''
    const { hash } = this.#around
    const family = this.#read(address)
    const refusal = this.#guardAgainst(address)
    if (refusal !== '') return refusal
    if (this.#rateAtAccept) {
      this.#hashSource(family)
      if (this.#take(this.#rate!, hash, performance.now()) > 0) return 'rate-limited'
    }
    if (this.#connectionRate !== undefined && isVerified) {
      this.#hashSource(family)
      if (this.#take(this.#connectionRate, hash, performance.now()) > 0) return 'rate-limited'
    }
    return this.#count(family)
  }

  /** As `enter`, without the limits: for a connection that is already open. */
  refusalOf(address: string): ErrorCode | '' {
    return this.proxies?.has(address) === true ? '' : this.#guardAgainst(address)
  }

  #guardAgainst(address: string): ErrorCode | '' {
    if (this.proxies?.plan.trustedOnly === true || this.refusingList(address) !== '') return 'address-denied'
    return this.#geo?.admitsAddress(address) === false ? 'geo-denied' : ''
  }

  /** As `enter`, for a request on a listener with `clientAddress`. A forwarded request counts as one connection. */
  enterRequest(address: string, isForwarded: boolean): ErrorCode | '' {
    this.place = uncounted
    if (!this.atAccept) return ''
    if (!isForwarded && this.proxies?.plan.trustedOnly === true && !this.proxies.has(address)) return 'address-denied'
    const family = this.#read(address)
    if (this.refusingList(address) !== '') return 'address-denied'
    if (!isForwarded) return ''
    const refusal = this.#count(family)
    if (!this.isOverLimit(this.place)) return refusal
    this.closeRequest(this.place)
    this.place = uncounted
    return 'source-connection-limit'
  }

  /** Whether the client that has this slot is over the limit together with its connections on other nodes. */
  isOverLimit(place: number, limit = this.#plan.maxPerSource): boolean {
    if (place < 0 || limit === 0) return false
    const { sources, otherNodes } = this.#around
    return otherNodes.countOn(this.#slot) && sources.isOverLimit(place, limit, otherNodes)
  }

  /** The setting whose access lists refuse the address; empty: none. */
  refusingList(address: string): 'allow' | 'deny' | '' {
    return refusingList(this.#lists, address)
  }

  #count(family: number): ErrorCode | '' {
    const { maxPerSource } = this.#plan
    const { hash, sources } = this.#around
    if (maxPerSource > 0) {
      hash.begin(Kind.listener)
      this.#source(family)
      hash.bytes(this.#name, 0, this.#name.length)
      hash.end()
      const place = sources.open(hash.high, hash.low, maxPerSource)
      if (place === -1) return 'source-connection-limit'
      this.place = place
    }
    return ''
  }

  /** Counts a client's concurrent requests within a scope. @returns the slot for `closeRequest`; -1: over the limit */
  openRequest(scope: Buffer, address: string, limit: number): number {
    const { hash, sources } = this.#around
    hash.begin(Kind.request)
    this.#source(this.#read(address))
    hash.bytes(scope, 0, scope.length)
    hash.end()
    return sources.open(hash.high, hash.low, limit)
  }

  closeRequest(slot: number = uncounted): void {
    if (slot >= 0) this.#around.sources.close(slot)
  }

  /** Whether a route's rate limit refuses a connection that has no requests. `enter` checks the listener's limit. */
  refusesConnection(route: number, address: string): boolean {
    const limit = route >= 0 && route < this.#routeRates.length ? this.#routeRates[route] : undefined
    if (limit === undefined) return false
    this.#hashSource(this.#read(address))
    return this.#take(limit, this.#around.hash, performance.now()) > 0
  }

  /** An IPv4 address, or the /64 of an IPv6 address: a client usually controls its whole /64. */
  #source(family: number): void {
    this.#around.hash.word(this.#words[0]!)
    if (family === 6) this.#around.hash.word(this.#words[1]!)
  }

  /** Parses into `#words`, ignoring a zone (`%eth0`). An invalid address (disconnected client) becomes all zeros. */
  #read(address: string): 4 | 6 | 0 {
    const family = readClientAddress(address, this.#words)
    if (family === 0) this.#words.fill(0)
    return family
  }

  /** The client's key for `take`. */
  sourceOf(address: string): SourceKey {
    this.#hashSource(this.#read(address))
    const { high, low } = this.#around.hash
    return { high, low }
  }

  /** Hashes the address in `#words`. */
  #hashSource(family: number): void {
    const { hash } = this.#around
    hash.begin(Kind.source)
    this.#source(family)
    hash.end()
  }

  /** The rate limit of a route, or with -1 that of the listener. */
  requestLimit(route: number): Limit | undefined {
    return route < 0 ? this.#rate : this.#routeRates[route]
  }

  /**
   * Counts a request against a limit.
   * @param nowMs `performance.now()`
   * @returns 0, or the time after which it would be let through, milliseconds. Negative: it passes after that delay
   */
  take(limit: Limit, head: Head, source: SourceKey, nowMs: number): number {
    const { hash } = this.#around
    const field = limit.header.length === 0 ? -1 : head.find(limit.header)
    if (field < 0) return this.#take(limit, source, nowMs)
    hash.begin(Kind.header)
    hash.bytes(head.buffer, head.valueStart(field), head.valueEnd(field))
    hash.end()
    return this.#take(limit, hash, nowMs)
  }

  /** As `take`, for the value of a template. */
  takeValue(limit: Limit, value: string, source: SourceKey, nowMs: number): number {
    if (value === '') return this.#take(limit, source, nowMs)
    const { hash } = this.#around
    hash.begin(Kind.header)
    hash.bytes(Buffer.from(value, 'latin1'), 0, value.length)
    hash.end()
    return this.#take(limit, hash, nowMs)
  }

  #take({ plan, table }: Limit, { high, low }: SourceKey, nowMs: number): number {
    const waitMs = table.take(plan.rate, high, low, this.#around.zeroMs + nowMs)
    if (plan.clusterId !== undefined && waitMs <= 0) this.#around.clusterRates?.taken(plan.clusterId, high, low)
    return waitMs
  }
}

export function limitOf(plan: RateLimitPlan | undefined): Limit | undefined {
  return plan === undefined
    ? undefined
    : { plan, table: openBuckets(plan.table), header: Buffer.from(plan.header, 'latin1') }
}
