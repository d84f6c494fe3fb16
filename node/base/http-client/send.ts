/**
 * One outgoing HTTP(S) request with limits on time, size and address. Redirects are not followed. A caller supplies the
 * errors for its limits; errors of the system and of TLS pass unchanged.
 */
import {
  request as requestHttp,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
} from 'node:http'
import { request as requestHttps, type RequestOptions } from 'node:https'
import { checkLiteral, ruledLookup, type ResponderRule } from './responder-address.ts'
import { trustSystemCas } from '../x509/system-cas.ts'

/** Node's options, including those of TLS. Without an `agent`, the request has a connection of its own. */
export interface SendOptions extends RequestOptions {
  /** The addresses that may be called. */
  readonly allowed: ResponderRule | 'any'
  readonly headers?: OutgoingHttpHeaders
  readonly body?: string | Uint8Array | undefined
  /** For the whole exchange, including the response body. Node's `timeout` limits the time without traffic instead. */
  readonly timeoutMs?: number
  /** For the connection, including the TLS handshake. Not for use with an `agent`. */
  readonly connectTimeoutMs?: number
  /** Makes the error for any of the three time limits. */
  readonly timeoutError?: (ms: number) => Error
  /** Idle time before the first TCP keepalive probe. */
  readonly keepAliveMs?: number
}

/** Read `body` to its end or destroy it, to release the connection. */
export interface Received {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: IncomingMessage
  /** Replaces `timeoutMs`, counted from now. */
  restartTimeout(ms: number): void
}

/** Resolves when the response headers have arrived, whatever the status. A later failure is thrown by the body. */
export function send(url: URL, options: SendOptions): Promise<Received> {
  const { allowed, body, timeoutMs, connectTimeoutMs, timeoutError, keepAliveMs, ...rest } = options
  return new Promise((resolve, reject) => {
    if (allowed !== 'any') checkLiteral(url, allowed)
    const isSecure = url.protocol === 'https:'
    if (isSecure && rest.ca === undefined && !rest.agent) trustSystemCas()
    const guard = allowed === 'any' ? {} : { lookup: ruledLookup(allowed) }
    // Node adds the length only for methods that usually have a body.
    const headers = { ...rest.headers, ...(body === undefined ? {} : { 'content-length': Buffer.byteLength(body) }) }
    const outgoing = (isSecure ? requestHttps : requestHttp)(url, { agent: false, ...rest, ...guard, headers })
    let incoming: IncomingMessage | undefined
    const expire = (ms: number): void =>
      void (incoming ?? outgoing).destroy(timeoutError?.(ms) ?? new Error(`no response within ${ms} ms`))
    const expireIn = (ms: number | undefined): NodeJS.Timeout | undefined =>
      ms === undefined || outgoing.destroyed ? undefined : setTimeout(expire, ms, ms)
    let timer = expireIn(timeoutMs)
    const connectTimer = expireIn(connectTimeoutMs)
    const restartTimeout = (ms: number): void => {
      clearTimeout(timer)
      timer = expireIn(ms)
    }
    if (connectTimer !== undefined)
      outgoing.on('socket', (socket) =>
        socket.once(isSecure ? 'secureConnect' : 'connect', () => clearTimeout(connectTimer)),
      )
    if (keepAliveMs !== undefined) outgoing.setSocketKeepAlive(true, keepAliveMs)
    if (rest.timeout !== undefined) outgoing.on('timeout', () => expire(rest.timeout!))
    outgoing.on('close', () => {
      clearTimeout(timer)
      clearTimeout(connectTimer)
      reject(new Error('the connection was closed'))
    })
    outgoing.on('error', (error) => {
      reject(error)
      // Otherwise a body that is delimited by the end of the connection would look complete.
      if (incoming?.complete === false) incoming.destroy(error)
    })
    outgoing.on('response', (response) => {
      // An error before the caller reads the body is thrown by the read.
      incoming = response.on('error', () => {})
      resolve({ status: response.statusCode ?? 0, headers: response.headers, body: response, restartTimeout })
    })
    outgoing.end(body)
  })
}

/** Reads a whole body. Closes the connection and throws `tooLarge()` when the body exceeds `maxBytes`. */
export async function readBody(
  body: AsyncIterable<Buffer>,
  maxBytes: number,
  tooLarge: () => Error,
): Promise<Buffer<ArrayBuffer>> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of body) {
    if ((bytes += chunk.length) > maxBytes) throw tooLarge()
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
