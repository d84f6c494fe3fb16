/** One export request: OTLP/HTTP with binary protobuf and gzip, and what its response means. */
import { Agent as HttpAgent } from 'node:http'
import { Agent as HttpsAgent } from 'node:https'
import { gzipSync } from 'node:zlib'
import { ProtobufTraceSerializer } from '@opentelemetry/otlp-transformer'
import { collectorRule } from '../../../base/http-client/responder-address.ts'
import { readBody, send, type Received } from '../../../base/http-client/send.ts'
import type { CollectorSettings } from '../../../observe/rings/span-queue.ts'
import { version } from '../../../operations/support/version.ts'
import { explainConnectionError } from '../../../base/http-client/connection-error.ts'
import { retryAfterOf } from '../../../observe/budget/outcome.ts'
import { RefusedStream } from '../../../observe/budget/refused-stream.ts'
import type { Span } from './spans.ts'
import { trustSystemCas } from '../../../base/x509/system-cas.ts'

/** OTLP forbids a retry after any other status. */
const retryableStatuses: ReadonlySet<number> = new Set([429, 502, 503, 504])
/** No more of a response is read. */
const maxResponseBytes = 64 * 1024

export type ExportResult =
  /** `rejected`: spans of a partial success, which must not be sent again. */
  | { readonly ok: true; readonly rejected: number }
  | { readonly ok: false; readonly cause: string; readonly retryable: boolean; readonly retryAfterMs: number }

export class Collector {
  readonly settings: CollectorSettings
  readonly #refused = new RefusedStream()
  readonly #url: URL
  readonly #agent: HttpAgent

  constructor(settings: CollectorSettings) {
    this.settings = settings
    this.#url = new URL(settings.endpoint)
    if (this.#url.pathname === '/') this.#url.pathname = '/v1/traces'
    const isSecure = this.#url.protocol === 'https:'
    if (isSecure && settings.tls?.ca === undefined) trustSystemCas()
    this.#agent = isSecure ? new HttpsAgent({ keepAlive: true, ...settings.tls }) : new HttpAgent({ keepAlive: true })
  }

  /** Never rejects. Redirects are not followed, because the headers are secrets. */
  async send(spans: Span[], timeoutMs: number): Promise<ExportResult> {
    const signal = AbortSignal.timeout(timeoutMs)
    try {
      if (this.settings.fault !== '') throw new Error(this.settings.fault)
      const response = await this.#post(gzipSync(ProtobufTraceSerializer.serializeRequest(spans)!), signal)
      // The status decides, even if the body is too long or breaks off.
      const body = await readBody(response.body, maxResponseBytes, Error).catch(() => Buffer.alloc(0))
      const { status } = response
      const refusedMs = this.#refused.pauseAfter(status, performance.now())
      if (status >= 200 && status < 300) return { ok: true, rejected: Math.min(spans.length, rejectedIn(body)) }
      const retryable = retryableStatuses.has(status)
      const retryAfterMs = retryable ? (retryAfterOf(response.headers, Date.now()) ?? 0) : refusedMs
      return { ok: false, cause: `HTTP ${status}`, retryable, retryAfterMs }
    } catch (error) {
      const { message, code = '' } = error as NodeJS.ErrnoException
      const explained = explainConnectionError(error, !(this.#agent instanceof HttpsAgent))
      const cause = signal.aborted
        ? `no response within ${timeoutMs} ms`
        : (explained?.text ?? (message || code).slice(0, 300))
      return { ok: false, cause, retryable: true, retryAfterMs: 0 }
    }
  }

  #post(body: Buffer, signal: AbortSignal): Promise<Received> {
    const headers = {
      'user-agent': `haechi/${version}`,
      ...this.settings.headers,
      'content-type': 'application/x-protobuf',
      'content-encoding': 'gzip',
      'content-length': body.length,
    }
    return send(this.#url, { method: 'POST', headers, body, allowed: collectorRule, agent: this.#agent, signal })
  }

  close(): void {
    this.#agent.destroy()
  }
}

function rejectedIn(body: Buffer): number {
  try {
    const rejected = ProtobufTraceSerializer.deserializeResponse(body).partialSuccess?.rejectedSpans ?? 0
    return Number.isSafeInteger(rejected) && rejected > 0 ? rejected : 0
  } catch {
    // Some receivers respond with JSON or text.
    return 0
  }
}
