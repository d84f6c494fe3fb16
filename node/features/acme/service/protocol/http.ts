/** One HTTP request with limits on time, size and address. Redirects are not followed. */
import type { IncomingHttpHeaders } from 'node:http'
import { acmeProtocolMessages } from '../../messages/protocol-en.ts'
import { MessageError, type Message } from '../../../../../messages/message.ts'
import type { Reason } from '../../../../../messages/reason.ts'
import { sendOutbound } from '../../../../base/http-client/outbound.ts'
import { readBody } from '../../../../base/http-client/send.ts'
import { explainConnectionError } from '../../../../base/http-client/connection-error.ts'
import type { ClientSettings } from './types.ts'

const maxResponseBytes = 256 * 1024
const defaultTimeoutMs = 30_000
const maxQuoteLength = 500
const cutOffCodes: ReadonlySet<string | undefined> = new Set(['ETIMEDOUT', 'ECONNRESET', 'EPIPE'])

export interface HttpRequest {
  readonly method: 'GET' | 'HEAD' | 'POST'
  readonly url: URL
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
}

export interface HttpResponse {
  readonly ok: true
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

type HttpResult = HttpResponse | { readonly ok: false; readonly reason: Message; readonly isCutOff: boolean }

/** Never rejects. A reason names the host but not the path, which may hold a secret. */
export async function send(request: HttpRequest, settings: Omit<ClientSettings, 'directoryUrl'>): Promise<HttpResult> {
  const { method, url, headers, body } = request
  const { allowed, authorities, signal, timeoutMs = defaultTimeoutMs } = settings
  const late = new MessageError(acmeProtocolMessages.timeout({ seconds: timeoutMs / 1000 }))
  try {
    signal?.throwIfAborted()
    const response = await sendOutbound(url, {
      method,
      headers: { 'user-agent': `haechi node/${process.versions.node}`, ...headers },
      body,
      allowed,
      signal,
      ...(authorities === undefined ? {} : { ca: authorities, allowPartialTrustChain: true }),
      timeoutMs,
      timeoutError: () => late,
    })
    const tooLarge = (): Error => new MessageError(acmeProtocolMessages.tooLarge({ bytes: maxResponseBytes }))
    const bytes = await readBody(response.body, maxResponseBytes, tooLarge)
    return { ok: true, status: response.status, headers: response.headers, body: bytes.toString() }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    // `aborted` is Node's error for a connection that ends inside the body.
    const cause =
      message === 'aborted'
        ? acmeProtocolMessages.closed()
        : (explainConnectionError(error, url.protocol === 'http:') ?? networkCause(error, signal))
    const isCutOff = error === late || cutOffCodes.has(code)
    return { ok: false, reason: acmeProtocolMessages.requestFailed({ server: url.host, cause }), isCutOff }
  }
}

/** The cause of a socket's error. When all addresses of a name fail, Node's error has a code but no message. */
export function networkCause(error: unknown, signal: AbortSignal | undefined): Reason {
  if (signal?.aborted === true) return acmeProtocolMessages.cancelled()
  if (error instanceof MessageError) return error.coded
  const { message, code } = error as NodeJS.ErrnoException
  return quoted(message || String(code))
}

/** Text from another server as one line of bounded length. */
export function quoted(text: string): string {
  const line = text.replaceAll(/[\p{Cc}\p{Cf}\s]+/gu, ' ').trim()
  return line.length > maxQuoteLength ? `${line.slice(0, maxQuoteLength).toWellFormed()}…` : line
}
