/**
 * A pool's `connectionReuse` policy. A member may close an idle pooled connection while a request is on its way. These
 * rules say which requests take that risk, and who sends the request again when it happens (RFC 9112 §9.3.1).
 */
import type { PoolRuntime } from '../pool/pool.ts'
import { isIdempotent } from './message/head.ts'
import type { Downstream, Upstream } from './stream.ts'

interface Request {
  /** One of `Method`. */
  readonly method: number
  readonly hasBody: boolean
  readonly client: Pick<Downstream, 'reused' | 'refuseStream'>
}

/** Whether the proxy can send the request again if its pooled connection turns out to be closed. */
export function proxyRetriesOnClose(request: Request): boolean {
  return !request.hasBody && isIdempotent(request.method)
}

/**
 * After a refused stream, the requests of its connection do not count as `reused` for this long. The client's retry then
 * gets a new connection, and a 502 if that fails too, as in HTTP/1.1. It must exceed the round trip to the client.
 */
export const clientRetryMs = 1000

/**
 * Whether the retry is left to the client, as HAProxy leaves it after every close without a response. An HTTP/1.x client
 * sees its own connection close. A refused stream states that the request was not processed, so it needs evidence.
 */
export function clientRetriesOnClose({ client }: Request, upstream: Pick<Upstream, 'stale' | 'unread'>): boolean {
  return client.reused && (upstream.unread || (upstream.stale && client.refuseStream === undefined))
}

/**
 * Whether the request may use a pooled connection. One that the proxy cannot retry is safe only if it arrived on a
 * reused client connection: that client must expect the same race, and retries by itself.
 */
export function mayReuseConnection(request: Request, pool: PoolRuntime): boolean {
  const policy = pool.plan.connectionReuse
  if (policy === 'safe') return request.client.reused || proxyRetriesOnClose(request)
  return policy === 'always' || (policy === 'retryable' && proxyRetriesOnClose(request))
}
