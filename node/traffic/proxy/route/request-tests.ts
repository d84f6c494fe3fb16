/** The conditions of a route or rule on the method, headers, cookies, query and client. Pure. */
import { addressBytes, contains, type Network } from '../../../config/values/cidr.ts'
import { Method, type Head } from '../http/message/head.ts'
import { pathEndOf } from './path.ts'
import type { ConditionPlan, ValueRulePlan } from './plan.ts'
import type { ClientLocator } from './request-scope.ts'
import { same, type ValueMatcher } from './rules.ts'

export type Bytes = (text: string) => Uint8Array
export type ValuesOf = (rules: readonly ValueRulePlan[], bytes: Bytes) => ValueMatcher

/** By the numbers of `Method`. */
export const methodNames: string[] = []
for (const [name, method] of Object.entries(Method)) methodNames[method] = name.toUpperCase()

/** Tells where a client's address belongs. */
export class ClientLookup {
  readonly locator: ClientLocator
  /** For predictions: called when a condition tests the client's address. */
  onRead: (() => void) | undefined
  #source: Uint8Array | undefined
  #sourceBytes: readonly number[] = []

  constructor(locator: ClientLocator) {
    this.locator = locator
  }

  isFrom(sources: readonly Network[], source: Uint8Array): boolean {
    this.onRead?.()
    // A client sends many requests, so parse its address only once.
    if (source !== this.#source) {
      this.#source = source
      this.#sourceBytes = addressBytes(String.fromCharCode(...source)) ?? []
    }
    for (let i = 0; i < sources.length; i++) if (contains(sources[i]!, this.#sourceBytes)) return true
    return false
  }
}

export class RequestTests {
  /** A bit for each of `Method`; 0: every method. */
  readonly #methods: number
  readonly #otherMethods: readonly Uint8Array[]
  readonly #headers: ValueMatcher | undefined
  readonly #cookies: ValueMatcher | undefined
  readonly #query: ValueMatcher | undefined
  readonly #sources: readonly Network[]
  readonly #countries: ReadonlySet<string> | undefined
  readonly #asns: ReadonlySet<number> | undefined

  /** @returns undefined: the plan has no such condition */
  static of(plan: ConditionPlan, bytes: Bytes, valuesOf: ValuesOf): RequestTests | undefined {
    const { methods, headers, cookies, query, sources, countries, asns } = plan
    const hasAny = [methods, headers, cookies, query, sources, countries, asns].some((list) => list.length > 0)
    return hasAny ? new RequestTests(plan, bytes, valuesOf) : undefined
  }

  private constructor(plan: ConditionPlan, bytes: Bytes, valuesOf: ValuesOf) {
    const known = plan.methods.map((name) => methodNames.indexOf(name)).filter((method) => method > 0)
    this.#methods = known.reduce((bits, method) => bits | (1 << method), plan.methods.length > 0 ? 1 << 31 : 0)
    this.#otherMethods = plan.methods.filter((name) => methodNames.indexOf(name) <= 0).map(bytes)
    this.#headers = plan.headers.length === 0 ? undefined : valuesOf(plan.headers, bytes)
    this.#cookies = plan.cookies.length === 0 ? undefined : valuesOf(plan.cookies, bytes)
    this.#query = plan.query.length === 0 ? undefined : valuesOf(plan.query, bytes)
    this.#sources = plan.sources
    this.#countries = plan.countries.length === 0 ? undefined : new Set(plan.countries)
    this.#asns = plan.asns.length === 0 ? undefined : new Set(plan.asns)
  }

  match(head: Head, buffer: Buffer, source: Uint8Array, clients: ClientLookup): boolean {
    if (this.#methods !== 0 && (this.#methods & (1 << head.method)) === 0) {
      if (
        head.method !== Method.other ||
        !this.#otherMethods.some((name) => same(buffer, head.start, head.methodEnd, name))
      )
        return false
    }
    if (this.#headers !== undefined && !this.#headers.headers(head, buffer)) return false
    if (this.#cookies !== undefined && !this.#cookies.cookies(head, buffer)) return false
    if (this.#query !== undefined) {
      const start = pathEndOf(buffer, head.targetStart, head.targetEnd) + 1
      if (!this.#query.query(buffer, Math.min(start, head.targetEnd), head.targetEnd)) return false
    }
    if (this.#countries?.has(clients.locator.ofClient(source).country) === false) return false
    if (this.#asns?.has(clients.locator.ofClient(source).asn) === false) return false
    return this.#sources.length === 0 || clients.isFrom(this.#sources, source)
  }
}
