/** An HTTP/1.1 member that reads whole request bodies and reports what it received. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { ExecutionContext } from 'ava'

export interface Received {
  readonly version: string
  readonly headers: IncomingHttpHeaders
  readonly bytes: number
  readonly sha256: string
}

export const sha256 = (data: Uint8Array): string => createHash('sha256').update(data).digest('hex')

/** Responds with `Received` as JSON. */
export const report: RequestListener = (request, response) => {
  const hash = createHash('sha256')
  let bytes = 0
  request.on('data', (data: Buffer) => {
    bytes += data.length
    hash.update(data)
  })
  request.on('end', () => {
    const { httpVersion: version, headers } = request
    response.end(JSON.stringify({ version, headers, bytes, sha256: hash.digest('hex') } satisfies Received))
  })
}

export async function startMember(
  t: ExecutionContext,
  respond: RequestListener = report,
): Promise<{ server: Server; port: number }> {
  // Each concurrent stream becomes a connection, and thousands would overflow the default backlog.
  const server = createServer({ keepAliveTimeout: 60_000 }, respond).listen(0, '127.0.0.1', 4096)
  await once(server, 'listening')
  t.teardown(() => server.close().closeAllConnections())
  return { server, port: (server.address() as AddressInfo).port }
}
