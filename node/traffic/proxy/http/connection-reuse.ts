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
  readonly client: Pick<Downstream, 'reused'>
}

/** Whether the proxy can send the request again if its pooled connection turns out to be closed. */
export function proxyRetriesOnClose(request: Request): boolean {
  return !request.hasBody && isIdempotent(request.method)
}

/**
 * The same after the reset of a new connection, once: a stopping server resets those that it has not accepted. A client's
 * first request is exempt, so that a request that crashes servers costs no more than its client's own retry would.
 */
export function proxyRetriesOnReset(request: Request, upstream: Pick<Upstream, 'wasReset'>): boolean {
  return upstream.wasReset && request.client.reused && proxyRetriesOnClose(request)
}

/**
 * After a refused stream, the requests of its connection do not count as `reused` for this long. The client's retry then
 * gets a new connection, and a 502 if that fails too, as in HTTP/1.1. It must exceed the round trip to the client.
 */
export const clientRetryMs = 1000

/**
 * Whether the retry is left to the client. Browsers send any request again after a refused stream, and after the silent
 * close of a reused HTTP/1.x connection. So both need proof that the member has not read it.
 */
export function clientRetriesOnClose({ client }: Request, upstream: Pick<Upstream, 'unread'>): boolean {
  return client.reused && upstream.unread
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
