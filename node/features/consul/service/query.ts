/** Single and blocking queries of Consul's HTTP API. */
import type { IncomingHttpHeaders } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { discoveryMessages } from '../../../../messages/en/discovery.ts'
import { MessageError } from '../../../../messages/message.ts'
import { sendRequest, StatusError, type Server } from '../../../base/http-client/request.ts'
import { consulMessages } from '../messages/en.ts'
import { nextIndex, QueryRate, queryTimeoutMs, readIndex, waitSeconds } from './blocking.ts'
import { excerpt } from './instances.ts'

const maxResponseBytes = 32 * 1024 * 1024

export interface Query {
  readonly path: string
  readonly parameters?: URLSearchParams
  /** Repeats the query at this interval if the response has no index. Without it, such a response is an error. */
  readonly pollMs?: number
  /** The ACL rule to name when Consul refuses the query. */
  readonly needs?: { readonly permission: string; readonly service: string }
}

interface Result {
  readonly body: string
  readonly headers: IncomingHttpHeaders
}

/** Rejects unless the status is 200. With an `index`, it waits for a change. */
export async function sendQuery(server: Server, query: Query, signal: AbortSignal, index = 0n): Promise<Result> {
  const parameters = new URLSearchParams(query.parameters)
  if (index > 0n) {
    parameters.set('index', String(index))
    parameters.set('wait', `${waitSeconds}s`)
  }
  const path = parameters.size > 0 ? `${query.path}?${parameters}` : query.path
  const response = await sendRequest(server, { path, signal, timeoutMs: queryTimeoutMs, maxBytes: maxResponseBytes })
  const { status, headers } = response
  const body = await response.text()
  if (status === 200) return { body, headers }
  // A proxy's error page may repeat the request headers, and a proxy may pass a key on with another status.
  const text = (server.token === undefined ? body : body.replaceAll(server.token, '***')).split('-----BEGIN', 1)[0]
  const cause = discoveryMessages.consulStatus({ status, body: excerpt(text) })
  throw new StatusError(
    status === 403 && query.needs ? consulMessages.permission({ ...query.needs, cause }) : cause,
    status,
  )
}

/** Calls `use` with the result, and again after each change or wait. Rejects on the first failure. */
export async function followQuery(
  server: Server,
  query: Query,
  signal: AbortSignal,
  use: (result: Result, hasIndexRisen: boolean) => void,
): Promise<void> {
  const rate = new QueryRate()
  let index = 0n
  while (!signal.aborted) {
    const result = await sendQuery(server, query, signal, index)
    const received = readIndex(result.headers['x-consul-index'])
    if (received === undefined) {
      if (query.pollMs === undefined) throw new MessageError(discoveryMessages.consulNotConsul())
      use(result, false)
      await sleep(query.pollMs, undefined, { signal })
      continue
    }
    // Also with an unchanged index: a change of the token's rights does not raise it.
    use(result, received > index)
    index = nextIndex(index, received)
    const delayMs = rate.delayMs(performance.now(), result.body.length)
    if (delayMs > 0) await sleep(delayMs, undefined, { signal })
  }
}
