/** Whether a response may be stored (RFC 9111 §3), and how long it is fresh (§4.2) or usable stale (RFC 5861). */
import type { Lifetime } from '../store/store.ts'
import { deltaMs, parseCacheControl, parseTargeted, type Directives } from './directives.ts'
import { valueOf, type FieldLine } from './fields.ts'
import { parseHttpDate } from './http-date.ts'

export interface TtlRule {
  /** Inclusive ranges. */
  readonly statuses: readonly (readonly [number, number])[]
  readonly ms: number
  readonly override: boolean
}

export interface FreshnessRules {
  readonly ttl: readonly TtlRule[]
  /** A response that is not `public` may get its lifetime from Last-Modified too. */
  readonly heuristicFreshness: boolean
  readonly staleWhileRevalidateMs: number
  readonly staleIfErrorMs: number
}

export interface Received {
  readonly status: number
  readonly fields: readonly FieldLine[]
  readonly authenticated: boolean
  /** Milliseconds of `Store.nowMs`. */
  readonly requestMs: number
  readonly responseMs: number
  /** The wall clock at `responseMs`, only for comparisons with the dates in the response. */
  readonly wallMs: number
}

/** RFC 9110 §15.1. */
const heuristicStatuses = new Set([200, 203, 204, 300, 301, 308, 404, 405, 410, 414, 501])
const understoodStatuses = new Set([...heuristicStatuses, 302, 303, 307])
/** Responses to request fields that are no part of the key. */
const requestSpecificStatuses = new Set([206, 304, 401, 407, 412, 416, 417, 421, 431])
const maxHeuristicMs = 24 * 3600_000

/** The statuses that `stale-if-error` covers (RFC 5861 §4). */
export function isServerFailure(status: number): boolean {
  return status === 500 || (status >= 502 && status <= 504)
}

/** @returns undefined: the response is not stored */
export function lifetimeOf(response: Received, rules: FreshnessRules): Lifetime | undefined {
  const { status, fields, responseMs } = response
  const basis = basisOf(status, fields, rules, response.wallMs)
  if (basis === undefined || !mayStore(response, basis.directives)) return undefined

  const { directives, dateMs, explicitMs, ruleMs } = basis
  const heuristicMs = Math.min(maxHeuristicMs, Math.max(0, dateMs - dateOf(fields, 'last-modified') || 0) / 10)
  const freshMs = directives.has('no-cache') ? 0 : (ruleMs ?? explicitMs ?? heuristicMs)

  const born = responseMs - (ruleMs === undefined ? initialAgeMs(response, dateMs) : 0)
  const freshUntil = born + freshMs
  const forbidsStale =
    directives.has('no-cache') || directives.has('must-revalidate') || directives.has('proxy-revalidate')
  // s-maxage forbids stale responses too (§5.2.2.10), except those that the response itself allows.
  const takesDefaults = freshMs > 0 && !directives.has('s-maxage')
  const staleUntil = (name: string, defaultMs: number): number =>
    freshUntil + (forbidsStale ? 0 : (deltaMs(directives.get(name)) ?? (takesDefaults ? defaultMs : 0)))
  const revalidateUntil = staleUntil('stale-while-revalidate', rules.staleWhileRevalidateMs)
  const errorUntil = staleUntil('stale-if-error', rules.staleIfErrorMs)
  const hasValidator = fields.some(({ name }) => name === 'etag' || name === 'last-modified')
  if (!hasValidator && Math.max(revalidateUntil, errorUntil) <= responseMs) return undefined
  return { born, freshUntil, revalidateUntil, errorUntil }
}

/** What the lifetime of a response follows from. With neither `explicitMs` nor `ruleMs`, it is heuristic. */
interface Basis {
  readonly directives: Directives
  readonly dateMs: number
  /** From the member. */
  readonly explicitMs: number | undefined
  /** From the `ttl` rule that applies. */
  readonly ruleMs: number | undefined
}

/**
 * A response without a lifetime may be one user's: the cache cannot see a login by cookie or by signed URL. It is not
 * even stored for revalidation, because another user's request can get a 304 for its date.
 * @returns undefined: neither the member nor the operator allows the response to be shared
 */
function basisOf(
  status: number,
  fields: readonly FieldLine[],
  rules: FreshnessRules,
  wallMs: number,
): Basis | undefined {
  const targeted = parseTargeted(valueOf(fields, 'cdn-cache-control') ?? '')
  const directives = targeted ?? parseCacheControl(valueOf(fields, 'cache-control') ?? '')
  const dateMs = dateOf(fields, 'date') || wallMs
  const expires = targeted === undefined && valueOf(fields, 'expires') !== undefined
  const explicitMs =
    deltaMs(directives.get('s-maxage') ?? directives.get('max-age')) ??
    (expires ? Math.max(0, dateOf(fields, 'expires') - dateMs || 0) : undefined)
  const rule = rules.ttl.find(({ statuses }) => statuses.some(([from, to]) => status >= from && status <= to))
  const ruleMs = explicitMs === undefined || rule?.override === true ? rule?.ms : undefined
  const mayGuess = directives.has('public') || (rules.heuristicFreshness && heuristicStatuses.has(status))
  if (ruleMs === 0 || ((ruleMs ?? explicitMs) === undefined && !mayGuess)) return undefined
  return { directives, dateMs, explicitMs, ruleMs }
}

/** Whether the member or the operator gives a response a lifetime, or allows a heuristic one. */
export function hasLifetime(status: number, fields: readonly FieldLine[], rules: FreshnessRules): boolean {
  return basisOf(status, fields, rules, 0) !== undefined
}

function mayStore({ status, fields, authenticated }: Received, directives: Directives): boolean {
  if (requestSpecificStatuses.has(status) || directives.has('private')) return false
  if (directives.has('must-understand') ? !understoodStatuses.has(status) : directives.has('no-store')) return false
  if (fields.some(({ name }) => name === 'set-cookie')) return false
  if (/^text\/event-stream/i.test(valueOf(fields, 'content-type') ?? '')) return false
  // §3.5 also allows must-revalidate, but applications send that with personal pages.
  return !authenticated || directives.has('public') || directives.has('s-maxage')
}

/** §4.2.3. Date is rounded down to a second, so the first second of the apparent age does not count. */
function initialAgeMs({ fields, requestMs, responseMs, wallMs }: Received, dateMs: number): number {
  const ageMs = deltaMs(valueOf(fields, 'age')?.split(',')[0]!.trim()) ?? 0
  return Math.max(0, wallMs - dateMs - 1000, ageMs + responseMs - requestMs)
}

/** NaN: missing or invalid. */
function dateOf(fields: readonly FieldLine[], name: string): number {
  const bytes = Buffer.from(valueOf(fields, name) ?? '', 'latin1')
  return parseHttpDate(bytes, 0, bytes.length)
}
