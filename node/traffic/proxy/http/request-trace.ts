/** The record of a sampled request in progress. `../../../features/tracing/filter/spans.ts` exports it at the end. */
import { performance } from 'node:perf_hooks'
import type { AttemptRecord, RequestRecord } from '../../../observe/rings/span-queue.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { Finished } from '../telemetry/observer.ts'
import type { RandomWords } from '../telemetry/random-words.ts'
import { withoutSecrets } from '../telemetry/url-secrets.ts'
import { ascii } from './message/bytes.ts'
import type { Head } from './message/head.ts'
import type { Upstream } from './stream.ts'

/** Longer paths and header values are truncated. */
const maxPathBytes = 2048
const maxFieldBytes = 512

const traceparentName = ascii('traceparent')
const tracestateName = ascii('tracestate')
const userAgentName = ascii('user-agent')

/** Positions in `AttemptRecord`. */
const At = { startMs: 5, connectedMs: 6, status: 7, grpcStatus: 8, httpVersion: 9, error: 10 } as const

export class RequestTrace {
  readonly context: RequestRecord[0]
  readonly request: RequestRecord[2]
  readonly attempts: AttemptRecord[] = []
  queuedMs = -1
  readonly #exchange: Finished & { readonly served: boolean }
  readonly #random: RandomWords
  /** The parent id in the request to the member: the span of the current attempt, or of the first one to come. */
  #spanId: string
  /** `Finished.chosenMs` of the current attempt. */
  #chosenMs = 0

  /**
   * Adds the `traceparent` for the member to `head`, in place of the client's.
   * @param traceparent 55 valid bytes
   * @param continued it is the client's, so its parent id names a span
   */
  constructor(
    exchange: Finished & { readonly served: boolean },
    head: Head,
    traceparent: Buffer,
    continued: boolean,
    random: RandomWords,
  ) {
    this.#exchange = exchange
    this.#random = random
    const text = traceparent.toString('latin1')
    // Only the flags `sampled` and `random` are defined; the others must be zero.
    const flags = Number.parseInt(text.slice(53), 16) & 3
    this.context = [text.slice(3, 35), continued ? text.slice(36, 52) : '', flags, continued ? stateOf(head) : '']
    const { buffer } = head
    const path = pathOf(buffer, head.targetStart, head.targetEnd)
    const agent = head.find(userAgentName)
    this.request = [
      buffer.toString('latin1', head.start, head.methodEnd),
      textOf(buffer, head.hostStart, head.hostEnd),
      path,
      path,
      versionOf(head),
      agent < 0 ? '' : textOf(buffer, head.valueStart(agent), head.valueEnd(agent)),
    ]
    this.#spanId = this.#newSpanId()
    head.removeAll(traceparentName)
    head.add(traceparentName, this.#traceparent())
  }

  #newSpanId(): string {
    // An id of zeros is not valid.
    return hex(this.#random.next()) + hex((this.#random.next() | 1) >>> 0)
  }

  #traceparent(): Buffer {
    return ascii(`00-${this.context[0]}-${this.#spanId}-0${this.context[2]}`)
  }

  /** Converts a time of `performance.now()` to milliseconds since the request arrived, to the microsecond. */
  offset(atMs: number): number {
    return Math.round((atMs - this.#exchange.arrivedMs) * 1000) / 1000
  }

  /** The request filters are done with the head. */
  onFiltered({ target }: Head): void {
    if (target !== undefined) this.request[3] = pathOf(Buffer.from(target), 0, target.length)
  }

  onQueued(): void {
    this.queuedMs = this.offset(performance.now())
  }

  /** A member was chosen. A retry gets a span of its own, and the encoded request is changed to name it. */
  onAttempt(pool: PoolRuntime, upstream: Upstream, clientPort: number): void {
    if (this.attempts.length > 0) {
      this.#endAttempt()
      const before = this.#traceparent()
      this.#spanId = this.#newSpanId()
      upstream.replaceValue(before, this.#traceparent())
    }
    const { name, address, port, tls } = pool.plan.members[this.#exchange.member]!
    this.#chosenMs = this.#exchange.chosenMs
    const startMs = this.offset(performance.now())
    this.attempts.push([this.#spanId, name, address, port || clientPort, tls !== undefined, startMs, -1, 0, -1, '', ''])
  }

  /** The member's final response head, whether or not it leads to a retry. */
  onResponse(head: Head, grpcStatus: number): void {
    const attempt = this.attempts.at(-1)!
    attempt[At.status] = head.status
    attempt[At.grpcStatus] = grpcStatus
    attempt[At.httpVersion] = versionOf(head)
    // A stale pooled connection may have been replaced within this attempt.
    attempt[At.error] = ''
  }

  onFailure(code: ErrorCode): void {
    const attempt = this.attempts.at(-1)
    if (attempt !== undefined) attempt[At.error] = code
  }

  /** Completes the last attempt. */
  onFinish(code: ErrorCode | ''): void {
    const attempt = this.attempts.at(-1)
    if (attempt === undefined) return
    this.#endAttempt()
    // A served response may stand in for a failed attempt.
    if (this.#exchange.served) return
    attempt[At.error] = code
    if (code === '') attempt[At.grpcStatus] = this.#exchange.grpcStatus
  }

  #endAttempt(): void {
    const attempt = this.attempts.at(-1)!
    const { connectedMs } = this.#exchange
    // An earlier time is that of an earlier attempt.
    if (connectedMs === this.#chosenMs) attempt[At.connectedMs] = attempt[At.startMs]
    else if (connectedMs > this.#chosenMs) attempt[At.connectedMs] = this.offset(connectedMs)
  }
}

const hex = (word: number): string => word.toString(16).padStart(8, '0')

const versionOf = ({ major, minor }: Head): string => (major === 1 ? `1.${minor}` : String(major))

function textOf(buffer: Buffer, start: number, end: number): string {
  return buffer.toString('latin1', start, Math.min(end, start + maxFieldBytes))
}

/** The query is left out, because applications put secrets there. A path parameter can be a session id. */
function pathOf(buffer: Buffer, start: number, end: number): string {
  const limit = Math.min(end, start + maxPathBytes)
  let at = start
  while (at < limit && buffer[at] !== 0x3f) at++
  return at === start ? '/' : withoutSecrets(buffer.toString('latin1', start, at))
}

/** All `tracestate` fields as one list; empty if that is too long, because a truncated entry would be wrong. */
function stateOf(head: Head): string {
  let state = ''
  for (let field = head.find(tracestateName); field >= 0; field = head.find(tracestateName, field + 1)) {
    if (state !== '') state += ','
    state += head.valueAt(field)
    if (state.length > maxFieldBytes) return ''
  }
  return state
}
