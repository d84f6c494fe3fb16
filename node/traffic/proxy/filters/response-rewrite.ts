/**
 * Rewrites the redirects and cookies of a member's response, as nginx's `proxy_redirect` and `proxy_cookie_*` do. The
 * affected fields are removed and added again in their new form.
 */
import type { RewriteResponse } from '../../../config/schema/http.ts'
import type { FilterExchange, FilterFactory } from '../http/filter.ts'
import { ascii, copy, equalsIgnoreCase, find } from '../http/message/bytes.ts'
import { FieldKind, fieldStride, type Head } from '../http/message/head.ts'
import { ByteTemplate } from '../http/variables.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import { withoutPort } from '../route/request-scope.ts'
import { memberOriginOf, rewrittenHosts } from './member-url.ts'
import { noteTarget, repeatsTarget } from './redirect-loop.ts'
import { settingsOf } from './core/settings.ts'

const SEMICOLON = 0x3b
const EQUALS = 0x3d
const DOT = 0x2e
const SLASH = 0x2f
const crlf = ascii('\r\n')
const names = {
  location: ascii('location'),
  contentLocation: ascii('content-location'),
  refresh: ascii('refresh'),
  setCookie: ascii('set-cookie'),
  domain: ascii('domain'),
  path: ascii('path'),
  secure: ascii('secure'),
  httpOnly: ascii('httponly'),
  sameSite: ascii('samesite'),
}
const hostPrefix = ascii('__host-')
const sameSiteValues = { strict: 'Strict', lax: 'Lax', none: 'None' } as const
const requestHost = new ByteTemplate('$http_host')
const noRules: RewriteResponse = { location: [], cookieDomain: [], cookiePath: [] }

interface Replacement<T> {
  readonly from: T
  readonly to: T
}

/** The attributes that are removed from a cookie, and those that are then appended. */
interface FlagEdit {
  readonly removed: readonly Buffer[]
  readonly appended: Buffer
}

function flagEditOf(secure?: boolean, httpOnly?: boolean, sameSite?: keyof typeof sameSiteValues): FlagEdit {
  const flags = [
    [secure, names.secure],
    [httpOnly, names.httpOnly],
    [sameSite, names.sameSite],
  ] as const
  return {
    removed: flags.filter(([setting]) => setting !== undefined).map(([, name]) => name),
    appended: ascii(
      (secure === true ? '; Secure' : '') +
        (httpOnly === true ? '; HttpOnly' : '') +
        (sameSite === undefined ? '' : `; SameSite=${sameSiteValues[sameSite]}`),
    ),
  }
}

/** The rewritten lines of one response. A worker rewrites one response at a time, so all routes share it. */
let lines = Buffer.allocUnsafeSlow(4096)
let length = 0

function reserve(bytes: number): void {
  if (length + bytes > lines.length) lines = Buffer.concat([lines.subarray(0, length)], 2 * (length + bytes))
}

function addRange(source: Buffer, start: number, end: number): void {
  reserve(end - start)
  length = copy(lines, length, source, start, end)
}

function add(bytes: Buffer): void {
  addRange(bytes, 0, bytes.length)
}

export const rewriteResponse: FilterFactory = (context) => {
  const { route, pools } = context
  const settings = settingsOf(context, 'rewriteResponse')
  const redirectPools = route?.rewritesRedirects === true ? pools : undefined
  if (settings === undefined && redirectPools === undefined) return undefined
  // The prefix of an exact path becomes a `target`.
  const replacesPrefix = (route?.rewrite?.prefix ?? route?.rewrite?.target) !== undefined
  const rewriting = new ResponseRewriting(settings ?? noRules, redirectPools, replacesPrefix)
  return {
    usesVariables: true,
    ...(redirectPools && { onArrival: noteTarget }),
    onResponseHead: (exchange, head) => rewriting.rewrite(head, exchange),
  }
}

class ResponseRewriting {
  readonly #locations: readonly Replacement<ByteTemplate>[]
  readonly #domains: readonly Replacement<Buffer>[]
  readonly #paths: readonly Replacement<Buffer>[]
  readonly #namedFlags: readonly (FlagEdit & { readonly name: Buffer })[]
  /** For all other cookies. */
  readonly #flags: FlagEdit
  readonly #changesCookies: boolean
  readonly #changesUrls: boolean
  /** The pools whose members' URLs are rewritten; undefined without `rewriteRedirects`. */
  readonly #pools: readonly PoolRuntime[] | undefined
  /** The route replaces a prefix, so the path of a member's URL is not a path of the site either. */
  readonly #replacesPrefix: boolean

  constructor(
    {
      location,
      cookieDomain,
      cookiePath,
      cookieSecure,
      cookieHttpOnly,
      cookieSameSite,
      cookieFlags = [],
    }: RewriteResponse,
    pools: readonly PoolRuntime[] | undefined,
    replacesPrefix: boolean,
  ) {
    this.#pools = pools
    this.#replacesPrefix = replacesPrefix
    this.#changesUrls = location.length > 0 || pools !== undefined
    this.#locations = location.map(({ from, to }) => ({ from: new ByteTemplate(from), to: new ByteTemplate(to) }))
    this.#domains = cookieDomain.map(({ from, to }) => ({
      from: ascii(from.replace(/^\./, '').toLowerCase()),
      to: ascii(to),
    }))
    this.#paths = cookiePath.map(({ from, to }) => ({ from: ascii(from), to: ascii(to) }))
    this.#flags = flagEditOf(cookieSecure, cookieHttpOnly, cookieSameSite)
    this.#namedFlags = cookieFlags.map(({ name, secure, httpOnly, sameSite }) => ({
      ...flagEditOf(secure, httpOnly, sameSite),
      name: ascii(name.toLowerCase()),
    }))
    this.#changesCookies = cookieDomain.length + cookiePath.length + cookieFlags.length + this.#flags.removed.length > 0
  }

  rewrite(head: Head, exchange: FilterExchange): void {
    const { buffer, fields, kinds, count } = head
    length = 0
    for (let i = 0; i < count; i++) {
      if (kinds[i] !== FieldKind.keep) continue
      const line = fields[i * fieldStride]!
      const nameEnd = fields[i * fieldStride + 1]!
      const start = fields[i * fieldStride + 2]!
      const end = fields[i * fieldStride + 3]!
      const isCookie = this.#changesCookies && equalsIgnoreCase(buffer, line, nameEnd, names.setCookie)
      const url = isCookie || !this.#changesUrls ? -1 : urlStart(buffer, line, nameEnd, start, end)
      if ((!isCookie && url < 0) || head.namedByConnection(buffer, i)) continue
      const lineStart = length
      addRange(buffer, line, isCookie ? start : url)
      if (isCookie) this.#cookie(buffer, start, end)
      else if (!this.#url(buffer, url, end, exchange) && !this.#memberUrl(head, url, end, exchange)) {
        length = lineStart
        continue
      }
      add(crlf)
      head.remove(i)
    }
    head.addedLength = copy(head.reserve(length), head.addedLength, lines, 0, length)
  }

  /** @returns whether a `location` entry matches; the new URL has then been added */
  #url(buffer: Buffer, start: number, end: number, exchange: FilterExchange): boolean {
    const variables = exchange.variables!
    for (const { from, to } of this.#locations) {
      reserve(Math.max(from.maxBytes, to.maxBytes))
      // The prefix is expanded behind the lines, where the replacement then overwrites it.
      const prefixEnd = from.write(lines, length, variables)
      const rest = start + prefixEnd - length
      if (rest > end || buffer.compare(lines, length, prefixEnd, start, rest) !== 0) continue
      length = to.write(lines, length, variables)
      addRange(buffer, rest, end)
      return true
    }
    return false
  }

  /** The same for a URL that leads to a member. */
  #memberUrl(head: Head, start: number, end: number, exchange: FilterExchange): boolean {
    const { buffer } = head
    const { variables, chosenPool } = exchange
    if (this.#pools === undefined || buffer[start] === SLASH) return false
    reserve(requestHost.maxBytes)
    const hostAfterRules = lines.toString('latin1', length, requestHost.write(lines, length, variables!))
    const { originalHost } = variables!
    const host = originalHost || hostAfterRules
    const sentHost = rewrittenHosts.get(exchange)?.toString('latin1') ?? (originalHost ? hostAfterRules : undefined)
    const pools = chosenPool === undefined ? this.#pools : [chosenPool]
    const url = buffer.toString('latin1', start, end)
    const origin = memberOriginOf(url, withoutPort(host), sentHost, pools)
    if (origin === undefined) return false
    const { secure } = exchange.client
    const repeats = repeatsTarget(url, origin.length, head, exchange)
    // A member that is reached by TLS has `https` in all its URLs.
    const isReachedByTls = origin.isInternalName && pools[0]?.plan.members[0]?.tls !== undefined
    const asksForHttps = !secure && /^https/i.test(url) && (repeats || !isReachedByTls)
    // With the request's own origin, these would be loops.
    if (asksForHttps ? !origin.isInternalName : repeats) return false
    add(ascii(asksForHttps ? `https://${withoutPort(host)}` : `${secure ? 'https' : 'http'}://${host}`))
    const path = start + origin.length
    if (!this.#replacesPrefix || !this.#url(buffer, path, end, exchange)) addRange(buffer, path, end)
    return true
  }

  /** The name and value stay as they are; each attribute follows a semicolon (RFC 6265 §5.2). */
  #cookie(buffer: Buffer, start: number, end: number): void {
    let at = endOf(buffer, SEMICOLON, start, end)
    const flags = this.#flagsFor(buffer, start, at)
    // Browsers drop such a cookie unless its path is `/` (RFC 6265bis §4.1.3.2).
    const keepsPath = equalsIgnoreCase(buffer, start, Math.min(start + hostPrefix.length, at), hostPrefix)
    addRange(buffer, start, at)
    while (at < end) {
      const next = endOf(buffer, SEMICOLON, at + 1, end)
      this.#attribute(buffer, at, next, flags, keepsPath && this.#replacesPrefix)
      at = next
    }
    add(flags.appended)
  }

  /** `[start, end)` is the cookie's name and value. */
  #flagsFor(buffer: Buffer, start: number, end: number): FlagEdit {
    if (this.#namedFlags.length === 0) return this.#flags
    const nameEnd = trimEnd(buffer, start, endOf(buffer, EQUALS, start, end))
    for (const flags of this.#namedFlags) if (equalsIgnoreCase(buffer, start, nameEnd, flags.name)) return flags
    return this.#flags
  }

  /** `[start, end)` begins with its semicolon. */
  #attribute(buffer: Buffer, start: number, end: number, flags: FlagEdit, keepsPath: boolean): void {
    const equals = endOf(buffer, EQUALS, start, end)
    const name = skipSpace(buffer, start + 1, equals)
    const nameEnd = trimEnd(buffer, name, equals)
    if (name === end) return
    for (const removed of flags.removed) if (equalsIgnoreCase(buffer, name, nameEnd, removed)) return
    const value = skipSpace(buffer, Math.min(equals + 1, end), end)
    const valueEnd = trimEnd(buffer, value, end)
    if (equalsIgnoreCase(buffer, name, nameEnd, names.domain)) {
      for (const { from, to } of this.#domains) {
        if (!equalsIgnoreCase(buffer, buffer[value] === DOT ? value + 1 : value, valueEnd, from)) continue
        if (to.length > 0) addRange(buffer, start, value)
        return add(to)
      }
    } else if (!keepsPath && equalsIgnoreCase(buffer, name, nameEnd, names.path)) {
      for (const { from, to } of this.#paths) {
        const rest = value + from.length
        if (rest > valueEnd || buffer.compare(from, 0, from.length, value, rest) !== 0) continue
        addRange(buffer, start, value)
        add(to)
        // `/app` to `/` makes `/x` of `/app/x`, not `//x`, which no request path would match.
        return addRange(
          buffer,
          to[to.length - 1] === SLASH && rest < valueEnd && buffer[rest] === SLASH ? rest + 1 : rest,
          valueEnd,
        )
      }
    }
    addRange(buffer, start, end)
  }
}

/** Where the URL begins in a field that has one; -1 for other fields. Refresh is `5; url=…`. */
function urlStart(buffer: Buffer, line: number, nameEnd: number, start: number, end: number): number {
  if (
    equalsIgnoreCase(buffer, line, nameEnd, names.location) ||
    equalsIgnoreCase(buffer, line, nameEnd, names.contentLocation)
  )
    return start
  if (!equalsIgnoreCase(buffer, line, nameEnd, names.refresh)) return -1
  const equals = find(buffer, EQUALS, start, end)
  return equals < 0 ? -1 : equals + 1
}

function endOf(buffer: Buffer, byte: number, start: number, end: number): number {
  const found = find(buffer, byte, start, end)
  return found < 0 ? end : found
}

function skipSpace(buffer: Buffer, start: number, end: number): number {
  let at = start
  while (at < end && (buffer[at] === 0x20 || buffer[at] === 0x09)) at++
  return at
}

function trimEnd(buffer: Buffer, start: number, end: number): number {
  let at = end
  while (at > start && (buffer[at - 1] === 0x20 || buffer[at - 1] === 0x09)) at--
  return at
}
