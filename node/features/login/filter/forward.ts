/** The guard of forward auth: a subrequest to a pool decides about each request, as with nginx's `auth_request`. */
import { durationMs } from '../../../config/values/duration.ts'
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import { Verdict, type FilterContext, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { hasCredentials } from '../../../traffic/proxy/http/message/authorization.ts'
import { ascii, copy, equalsIgnoreCase, put } from '../../../traffic/proxy/http/message/bytes.ts'
import type { LocalReply } from '../../../traffic/proxy/http/message/errors.ts'
import { fieldStride, type Head } from '../../../traffic/proxy/http/message/head.ts'
import { reasonPhrase } from '../../../traffic/proxy/http/message/reason-phrases.ts'
import { Subrequest, type SubrequestHandler } from '../../../traffic/proxy/http/subrequest.ts'
import { hashValueOf } from '../../../traffic/proxy/http/variables.ts'
import type { PoolRuntime } from '../../../traffic/proxy/pool/pool.ts'
import type { Runtime } from '../../../traffic/proxy/runtime/runtime.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import { unavailableGuard, type Gate, type GuardFactory } from '../../auth/filter/exports.ts'
import { isNavigation, originOf, redirectTo, returnTargetOf } from './browser.ts'
import { connectFaults, ForwardCounter, loginChannel, type ForwardPlan, type LoginChannel } from './channel.ts'
import { probeIfAllowed, recordFault } from './forward-probe.ts'
import { otherReadingsOf, startOf, subrequestHead } from './forward-request.ts'

/** Subrequests of one worker to one provider. */
const maxChecks = 1024
/** A longer body is not read to its end, and is not passed on. */
const maxBodyBytes = 64 * 1024
/** Of the response's headers that go to the client. */
const maxRelayedBytes = 32 * 1024

const relayedStatuses: ReadonlySet<number> = new Set([301, 302, 303, 307, 308, 401, 403])
const setCookie = [ascii('set-cookie')]
const relayedNames = ['location', 'www-authenticate'].map(ascii)
/** Passed on together with the body. */
const bodyNames = [
  'content-type',
  'content-encoding',
  'content-language',
  'content-security-policy',
  'x-content-type-options',
  'x-frame-options',
].map(ascii)

const nothing: Buffer = Buffer.alloc(0)
const crlf = ascii('\r\n')
const noClaims = {}

/** By `Gate.position`, because a site and a route can each have a provider. */
const checkSlots = [new ExchangeSlot<Check>()]
const loads = new WeakMap<Runtime, Map<string, { checks: number }>>()

/** What the checks of one route share. */
interface Guard {
  readonly context: FilterContext
  readonly gate: Gate
  readonly provider: ForwardPlan
  readonly pool: PoolRuntime
  /** From `startOf`. */
  readonly start: Buffer
  readonly timeoutMs: number
  /** The latest check of a request. */
  readonly checks: ExchangeSlot<Check>
  readonly identityNames: readonly Uint8Array[]
  /** `from` is in lower case, and `lead` is the new name with its colon. */
  readonly renamed: readonly { readonly from: Uint8Array; readonly lead: Uint8Array }[]
  readonly load: { checks: number }
}

export const forwardGuard: GuardFactory = (context, gate) => {
  const { runtime, listener } = context
  const provider = runtime.channels.get<LoginChannel>(loginChannel).state?.forward.get(gate.provider)
  const pool = provider === undefined ? undefined : listener.pools.named(provider.pool)
  if (provider === undefined || pool === undefined) return unavailableGuard(gate)
  const identityNames = provider.identityHeaders.map((name) => ascii(name.toLowerCase()))
  const renamed = (provider.renamedHeaders ?? []).map(({ from, to }) => ({
    from: ascii(from.toLowerCase()),
    lead: ascii(`${to}: `),
  }))
  const checks = (checkSlots[gate.position] ??= new ExchangeSlot())
  const start = startOf(provider)
  const timeoutMs = durationMs(provider.authTimeout)
  const load = loadOf(runtime, provider.name)
  const guard: Guard = { context, gate, provider, pool, start, timeoutMs, checks, identityNames, renamed, load }
  const addCookies = (exchange: FilterExchange, head: Head): void =>
    head.addLines(checks.get(exchange)?.cookies ?? nothing)
  return {
    onRequestHead(exchange, head) {
      const paths = otherReadingsOf(head, listener.plan.normalizePath)
      return paths === undefined ? refuse(exchange) : ask(guard, exchange, head, paths)
    },
    onResponseHead: addCookies,
    onLocalReply: addCookies,
    onReroute(exchange) {
      const check = checks.get(exchange)
      checks.set(exchange, undefined)
      const add = (_exchange: FilterExchange, head: Head): void => head.addLines(check?.cookies ?? nothing)
      return { onResponseHead: add, onLocalReply: add, onFinish: () => check?.close() }
    },
    onFinish: (exchange) => checks.get(exchange)?.close(),
  }
}

function refuse(exchange: FilterExchange): number {
  exchange.fail('bad-request')
  return Verdict.replied
}

/**
 * Sends a subrequest for the request's own path or, after the `earlier` check has admitted it, for the next of `paths`.
 * @returns one of `Verdict`
 */
function ask(guard: Guard, exchange: FilterExchange, head: Head, paths: readonly string[], earlier?: Check): number {
  const { pool, timeoutMs } = guard
  if (guard.load.checks >= maxChecks) return unavailable(guard, exchange, 'too many subrequests are in progress')
  const request = subrequestHead(exchange, head, guard.start, guard.provider, earlier && paths[0])
  if (request === undefined) return refuse(exchange)
  const check = new Check(guard, exchange, earlier === undefined ? paths : paths.slice(1), earlier)
  const refusal = check.subrequest.send(pool, request, { timeoutMs, key: hashValueOf(exchange, pool, head) })
  if (refusal !== '') return unavailable(guard, exchange, refusal)
  guard.load.checks++
  guard.checks.set(exchange, check)
  return Verdict.pause
}

function loadOf(runtime: Runtime, provider: string): { checks: number } {
  const byProvider = loads.get(runtime) ?? new Map<string, { checks: number }>()
  const load = byProvider.get(provider) ?? { checks: 0 }
  loads.set(runtime, byProvider.set(provider, load))
  return load
}

function unavailable({ context, gate, provider }: Guard, exchange: FilterExchange, cause: string): number {
  if (connectFaults.includes(cause)) recordFault(provider, cause)
  context.runtime.failures.add(`auth-unavailable from provider ${provider.name}, pool ${provider.pool}: ${cause}`)
  return gate.deny(exchange, 'unavailable')
}

function refusalOf(status: number, request: Head): 'forbidden' | 'invalid' | 'missing' {
  if (status === 403) return 'forbidden'
  return status === 401 && hasCredentials(request) ? 'invalid' : 'missing'
}

/** The fields of these names, as lines. @param names in lower case */
function linesOf(head: Head, names: readonly Uint8Array[]): Buffer {
  const { buffer, fields } = head
  let lines = nothing
  let at = 0
  for (let i = 0; i < head.count; i++) {
    const start = fields[i * fieldStride]!
    for (let j = 0; j < names.length; j++) {
      if (!equalsIgnoreCase(buffer, start, fields[i * fieldStride + 1]!, names[j]!)) continue
      if (at === 0) lines = Buffer.allocUnsafe(head.end - start)
      at = put(lines, copy(lines, at, buffer, start, head.valueEnd(i)), crlf)
    }
  }
  return at === 0 ? nothing : lines.subarray(0, at)
}

/** The lines that members get from a 2xx response. */
function identityLines(head: Head, { identityNames, renamed }: Guard): Buffer {
  const lines = linesOf(head, identityNames)
  if (renamed.length === 0) return lines
  const { buffer, fields } = head
  const parts: Uint8Array[] = [lines]
  for (let i = 0; i < head.count; i++) {
    const at = i * fieldStride
    for (const { from, lead } of renamed) {
      if (equalsIgnoreCase(buffer, fields[at]!, fields[at + 1]!, from))
        parts.push(lead, buffer.subarray(fields[at + 2], head.valueEnd(i)), crlf)
    }
  }
  return Buffer.concat(parts)
}

/** One subrequest, and what its response means for the paused request. */
class Check implements SubrequestHandler {
  readonly subrequest: Subrequest
  /** Set-Cookie lines for the client's response, whatever that will be. */
  cookies: Buffer
  /** The identity headers, from the check of the request's own path. */
  #identity: Buffer | undefined
  /** The other readings of the path that are still to be checked. */
  readonly #paths: readonly string[]
  readonly #guard: Guard
  readonly #exchange: FilterExchange
  readonly #id: number
  #open = true
  #status = 0
  /** Of this response: identity headers, or the fields of a refusal. */
  #lines = nothing
  #bodyFields = nothing
  #body: Buffer[] | undefined
  #bodyBytes = 0

  constructor(guard: Guard, exchange: FilterExchange, paths: readonly string[], earlier: Check | undefined) {
    this.cookies = earlier?.cookies ?? nothing
    this.#identity = earlier === undefined ? undefined : earlier.#identity
    this.#paths = paths
    this.#guard = guard
    this.#exchange = exchange
    this.#id = exchange.id
    this.subrequest = new Subrequest(guard.context, exchange.client, this)
  }

  onHead(head: Head): void {
    const { status } = head
    this.#status = status
    if (status < 300) this.#lines = identityLines(head, this.#guard)
    else if (relayedStatuses.has(status)) {
      this.#lines = linesOf(head, relayedNames)
      this.#bodyFields = linesOf(head, bodyNames)
      this.#body = []
    } else return this.#fail(`status ${status}`)
    const cookies = linesOf(head, setCookie)
    if (cookies.length + this.#lines.length + this.#bodyFields.length > maxRelayedBytes)
      return this.#fail('the response headers are too large')
    if (cookies.length > 0) this.cookies = cookies
  }

  onData(bytes: Buffer, start: number, end: number): void {
    this.#bodyBytes += end - start
    if (this.#bodyBytes <= maxBodyBytes) return void this.#body?.push(Buffer.from(bytes.subarray(start, end)))
    this.#body = undefined
    this.onEnd('')
  }

  onEnd(code: ErrorCode | ''): void {
    if (code !== '') return this.#fail(code)
    this.close()
    const exchange = this.#exchange
    const { gate, provider } = this.#guard
    Atomics.store(provider.counters, ForwardCounter.hasVerdict, 1)
    const head = exchange.pausedHead(this.#id)
    if (head === undefined) return
    if (this.#status >= 300) return void gate.deny(exchange, refusalOf(this.#status, head), this.#refusal(head))
    const lines = (this.#identity ??= this.#lines)
    if (this.#paths.length > 0) ask(this.#guard, exchange, head, this.#paths, this)
    else if (gate.allow(exchange, head, { claims: noClaims, lines }) === Verdict.continue) exchange.resume(this.#id)
  }

  close(): void {
    if (!this.#open) return
    this.#open = false
    this.#guard.load.checks--
    this.subrequest.cancel()
  }

  #fail(cause: string): void {
    this.close()
    const head = this.#exchange.pausedHead(this.#id)
    if (head === undefined) return
    const { context, provider } = this.#guard
    if (!connectFaults.includes(cause)) probeIfAllowed(context, provider, this.#exchange, head)
    unavailable(this.#guard, this.#exchange, cause)
  }

  #refusal(request: Head): LocalReply {
    const status = this.#status
    const { signInUrl } = this.#guard.provider
    if (status === 401 && signInUrl !== undefined && isNavigation(request)) return this.#signIn(signInUrl, request)
    const body = Buffer.concat(this.#body ?? [])
    const own = ascii(`Content-Length: ${body.length}\r\nCache-Control: no-store\r\n`)
    const fields = Buffer.concat([this.#lines, body.length === 0 ? nothing : this.#bodyFields, own])
    return { status, reason: ascii(reasonPhrase(status)), fields, body }
  }

  #signIn(url: string, request: Head): LocalReply {
    const { returnParameter } = this.#guard.provider
    if (returnParameter === '') return redirectTo(url)
    const origin = url.startsWith('/') ? '' : (originOf(request, this.#exchange.client) ?? '')
    // Without an origin, `//` and `/\` would begin a host.
    const back = origin + returnTargetOf(request).replace(/^[/\\]+/, '/')
    return redirectTo(`${url}${url.includes('?') ? '&' : '?'}${returnParameter}=${encodeURIComponent(back)}`)
  }
}
