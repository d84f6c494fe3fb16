/**
 * HTTP(S) requests to the API of a discovery source, with a private CA, a client certificate, and time and size limits.
 * Redirects are not followed, and link-local and cloud metadata addresses are refused. Every failure is a
 * `MessageError`, except that an aborted request rejects with the reason of its signal.
 */
import type { IncomingHttpHeaders } from 'node:http'
import { discoveryMessages } from '../../../messages/en/discovery.ts'
import { type Message, MessageError } from '../../../messages/message.ts'
import { explainConnectionError } from './connection-error.ts'
import { sendOutbound } from './outbound.ts'
import { collectorRule } from './responder-address.ts'
import { send } from './send.ts'

/** A server and its credentials, in clear text. */
export interface Server {
  /** May have a path, which is put before the path of each request. */
  readonly url: string
  /** Requests use the outbound proxy, if there is one. */
  readonly isOutbound?: boolean
  /** Sent as `Authorization: Bearer`. */
  readonly token?: string | undefined
  /** PEM of the CAs to trust instead of the public ones. */
  readonly ca?: string | undefined
  /** PEM of the client certificate chain, and of its key. */
  readonly cert?: string | undefined
  readonly key?: string | undefined
}

export interface HttpRequest {
  /** Begins with `/`; encoded, with the query. */
  readonly path: string
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
  readonly signal: AbortSignal
  /** For the whole exchange, including the response body. */
  readonly timeoutMs: number
  /** Size limit of the response body; with `lines`, of one line. */
  readonly maxBytes: number
}

/** Call exactly one of `text` and `lines`; that also closes the connection. */
export interface HttpResponse {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  text(): Promise<string>
  /** The non-empty lines of the body, as they arrive. */
  lines(): AsyncGenerator<string, void>
}

/** A response whose status the caller cannot use. */
export class StatusError extends MessageError {
  readonly status: number

  constructor(message: Message, status: number) {
    super(message)
    this.status = status
  }
}

/** Includes the TLS handshake. A long poll has a long `timeoutMs`, which must not hide an unreachable server. */
const connectTimeoutMs = 10_000
/** TCP keep-alive finds a server that vanished during a long poll. */
const keepAliveMs = 10_000

/** Resolves when the response headers have arrived, whatever the status. */
export async function sendRequest(server: Server, request: HttpRequest): Promise<HttpResponse> {
  const { signal, timeoutMs, maxBytes } = request
  signal.throwIfAborted()
  const url = new URL(server.url.replace(/\/+$/, '') + request.path)
  const { host } = url
  const failure = (error: unknown): unknown => {
    if (signal.aborted) return signal.reason
    if (error instanceof MessageError) return error
    const { message, code } = error as NodeJS.ErrnoException
    const cause = explainConnectionError(error, url.protocol === 'http:') ?? (message || String(code))
    return new MessageError(discoveryMessages.requestFailed({ host, cause }))
  }

  const { token, ca, cert, key } = server
  const response = await (server.isOutbound === true ? sendOutbound : send)(url, {
    method: request.method ?? 'GET',
    headers: {
      'user-agent': 'haechi',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      ...request.headers,
    },
    body: request.body,
    allowed: collectorRule,
    signal,
    ca,
    cert,
    key,
    timeoutMs,
    connectTimeoutMs,
    keepAliveMs,
    timeoutError: (ms) => new MessageError(discoveryMessages.requestTimeout({ host, seconds: ms / 1000 })),
  }).catch((error: unknown) => Promise.reject(failure(error)))

  /** The parts of the body between newlines, or the whole body as one part. */
  async function* parts(byLine: boolean): AsyncGenerator<string, void> {
    let pending: Buffer[] = []
    let bytes = 0
    const add = (piece: Buffer): void => {
      bytes += piece.length
      if (bytes > maxBytes) throw new MessageError(discoveryMessages.responseTooLarge({ host, bytes: maxBytes }))
      pending.push(piece)
    }
    try {
      for await (let chunk of response.body as AsyncIterable<Buffer>) {
        for (let end = byLine ? chunk.indexOf(10) : -1; end >= 0; end = chunk.indexOf(10)) {
          add(chunk.subarray(0, end))
          if (bytes > 0) yield Buffer.concat(pending).toString()
          pending = []
          bytes = 0
          chunk = chunk.subarray(end + 1)
        }
        add(chunk)
      }
    } catch (error) {
      throw failure(error)
    }
    if (bytes > 0) yield Buffer.concat(pending).toString()
  }

  return {
    status: response.status,
    headers: response.headers,
    text: async () => (await parts(false).next()).value ?? '',
    lines: () => parts(true),
  }
}
