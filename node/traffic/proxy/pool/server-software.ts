/** What the `Server` header of a member's response says about the requests that it can take. */
import { ascii } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'
import type { PoolRuntime } from './pool.ts'

const serverName = ascii('server')

/** WSGI servers. They pass a chunked body on without a length, and Django and others then read it as empty. */
const wsgiServers = /gunicorn|wsgi|werkzeug|cheroot/i

/** For each pool that has responded to this worker: the indexes of its members that are WSGI servers. */
const wsgiMembers = new WeakMap<PoolRuntime, Set<number>>()

const serverOf = (response: Head): string => response.firstValue(serverName) ?? ''

/** Call it with the first response of each connection. @param index of the member; -1: unknown */
export function noteServer(pool: PoolRuntime, index: number, response: Head): void {
  const server = serverOf(response)
  // gunicorn's own error pages have no Server header. The response to a probe is all that can be learned, though.
  if (server === '' && response.status >= 400 && index >= 0) return
  let members = wsgiMembers.get(pool)
  if (members === undefined) wsgiMembers.set(pool, (members = new Set()))
  if (wsgiServers.test(server)) members.add(index)
  else if (members.size > 0 && response.status < 400 && !members.delete(index)) members.delete(-1)
}

/** Whether a member of these pools needs a Content-Length to read a body; undefined: a pool has not responded yet. */
export function needsLength(pools: readonly PoolRuntime[]): boolean | undefined {
  const known = pools.map((pool) => wsgiMembers.get(pool))
  if (known.some((members) => members !== undefined && members.size > 0)) return true
  return known.includes(undefined) ? undefined : false
}

/**
 * A gunicorn worker that stops leaves its idle connections open and unread until it exits, and then resets them.
 * That looks the same as a crash after reading a request.
 */
export const abandonsIdleConnections = (response: Head): boolean => serverOf(response).startsWith('gunicorn')
