/** The interface between the `auth` filter and a type of provider. */
import { Verdict, type Filter, type FilterContext, type FilterExchange } from '../../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../../traffic/proxy/http/message/bytes.ts'
import type { ErrorPages, LocalReply } from '../../../../traffic/proxy/http/message/errors.ts'
import type { Head } from '../../../../traffic/proxy/http/message/head.ts'
import type { ErrorCode } from '../../../../traffic/proxy/shared/error-codes.ts'
import { admissionsOf, recordAdmission, type Proof, type Reconfirm } from './admissions.ts'
import { maxIdentityBytes, satisfies, type Claims } from './claims.ts'
import { results, resultsChannel, type Result, type ResultsChannel } from './results.ts'
import { ruleOf } from '../../../../traffic/proxy/filters/core/rule.ts'
import { authMessages } from '../../messages/en.ts'
import type { Message } from '../../../../../messages/message.ts'
import type { FilterRule } from '../../../../traffic/proxy/telemetry/refusal-record.ts'
import { firstApplying, type Requirement } from './requirements.ts'
import { errorPagesOf } from '../../../../traffic/proxy/http/error-pages.ts'

/**
 * Makes one provider's filter for one route. It reruns after a change, so state belongs in a WeakMap by `Runtime`.
 * The filter ends each request with `gate.allow` or `gate.deny`; while its state is missing, with `unavailable`.
 */
export type GuardFactory = (context: FilterContext, gate: Gate) => Guard

interface Guard extends Filter {
  /** For open tunnels, after a change. Left out: the provider's settings cannot revoke an admission. */
  readonly reconfirm?: Reconfirm
}

/** For a provider whose state is missing. */
export const unavailableGuard = (gate: Gate): Guard => ({
  onRequestHead: (exchange) => gate.deny(exchange, 'unavailable'),
})

/** An authenticated user. A guard may cache it. */
export interface Identity {
  readonly claims: Claims
  /** The identity headers, as for `Head.addLines`; see `claimLines`. */
  readonly lines: Uint8Array
  /** Limit of `lines`. Left out: `maxIdentityBytes`. */
  readonly maxBytes?: number
  /** For the guard's `reconfirm`. Only an upgrade needs it. */
  readonly proof?: Proof
}

export type Refusal = Exclude<Result, 'allowed'>

const codes: Readonly<Record<Refusal, ErrorCode>> = {
  missing: 'auth-required',
  invalid: 'auth-required',
  forbidden: 'auth-forbidden',
  unavailable: 'auth-unavailable',
}

const details: Readonly<Record<Refusal, () => Message>> = {
  missing: authMessages.noCredentials,
  invalid: authMessages.wrongCredentials,
  forbidden: authMessages.notPermitted,
  unavailable: authMessages.notChecked,
}

const allowed = results.indexOf('allowed')

/** What all providers share on one route: required claims, identity headers, error responses and counters. */
export class Gate {
  /** The name of the provider. */
  readonly provider: string
  /** How many guards of other providers come before this one. */
  readonly position: number
  /** Undefined: the table does not have the provider. */
  readonly #type: string | undefined
  readonly #rule: FilterRule
  readonly #requirements: readonly Requirement[]
  readonly #requiresClaims: boolean
  readonly #pages: ErrorPages
  readonly #counters: Uint32Array
  /** The requirements whose claims an identity lacks, so that a cached one is checked once. */
  #checked: WeakMap<Identity, readonly Requirement[]> | undefined

  constructor(context: FilterContext, provider: string, requirements: readonly Requirement[], position = 0) {
    const { runtime } = context
    this.provider = provider
    this.position = position
    this.#type = context.listener.plan.auth?.providers.find(({ name }) => name === provider)?.type
    this.#rule = { ...ruleOf(context, 'auth'), values: `provider: ${provider}` }
    this.#requirements = requirements
    this.#requiresClaims = requirements.some(({ claims }) => claims.length > 0)
    this.#pages = errorPagesOf(context)
    const { state } = runtime.channels.get<ResultsChannel>(resultsChannel)
    this.#counters = state?.get(provider) ?? new Uint32Array(results.length)
  }

  /**
   * Checks the claims that the route requires, and adds the identity headers. For a paused request, pass
   * `exchange.pausedHead(id)`, and call `exchange.resume(id)` if the result is `Verdict.continue`.
   * @param forbidden the reply if a claim is missing; undefined: the listener's 403
   * @returns `Verdict.continue`, or `Verdict.replied` after a 403
   */
  allow(exchange: FilterExchange, head: Head, identity: Identity, forbidden?: LocalReply): number {
    const unmet = this.#requiresClaims ? firstApplying(this.#unmetBy(identity), exchange) : undefined
    if (unmet !== undefined) return this.deny(exchange, 'forbidden', forbidden, authMessages.claimMissing, unmet.rule)
    if (identity.lines.length > (identity.maxBytes ?? maxIdentityBytes))
      return this.deny(exchange, 'forbidden', undefined, authMessages.identityTooLarge)
    head.addLines(identity.lines)
    if (head.upgrade) recordAdmission(exchange, { type: this.#type!, claims: identity.claims, proof: identity.proof })
    Atomics.add(this.#counters, allowed, 1)
    return Verdict.continue
  }

  /**
   * Counts the refusal and replies. A reply below 400, such as a redirect to a login page, has no error code.
   * @param reply undefined: the listener's 401, 403 or 503. A 401 needs a challenge: see `reply`.
   * @param detail the reason, for operators
   * @returns `Verdict.replied`
   */
  deny(
    exchange: FilterExchange,
    refusal: Refusal,
    reply = this.#pages.responseFor(codes[refusal])!,
    detail = details[refusal],
    rule = firstApplying(this.#requirements, exchange)?.rule ?? this.#rule,
  ): number {
    exchange.trail.explain(rule, detail)
    Atomics.add(this.#counters, results.indexOf(refusal), 1)
    if (exchange.note !== undefined) exchange.note.hasCredentials = refusal === 'invalid'
    const { status } = reply
    exchange.reply(reply, status >= 400 ? codes[status === 403 ? 'forbidden' : refusal] : '')
    return Verdict.replied
  }

  /** As `Filter.checkClient`. The expiry of a credential ends no tunnel. */
  checkTunnel(exchange: FilterExchange, reconfirm: Reconfirm = ({ claims }) => claims): ErrorCode | '' {
    const required = this.#requirements.filter(({ decide }) => decide(exchange.client) !== 'admit')
    if (required.length === 0) return ''
    const identities = admissionsOf(exchange)
      .filter(({ type }) => type === this.#type)
      .map(reconfirm)
      .filter((claims) => claims !== undefined)
    if (identities.length === 0) return codes.invalid
    const isPermitted = identities.some((own) => required.every(({ claims }) => satisfies(own, claims)))
    return isPermitted ? '' : codes.forbidden
  }

  /** Prepares the listener's error response for a refusal. @param fields further lines of `name: value` and CRLF */
  reply(refusal: Refusal, fields: string): LocalReply {
    const reply = this.#pages.responseFor(codes[refusal])!
    return { ...reply, fields: Buffer.concat([reply.fields, ascii(fields)]) }
  }

  #unmetBy(identity: Identity): readonly Requirement[] {
    return this.#checked?.get(identity) ?? this.#check(identity)
  }

  #check(identity: Identity): readonly Requirement[] {
    const unmet = this.#requirements.filter(({ claims }) => !satisfies(identity.claims, claims))
    ;(this.#checked ??= new WeakMap()).set(identity, unmet)
    return unmet
  }
}
