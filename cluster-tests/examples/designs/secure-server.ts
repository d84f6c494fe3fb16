/** A member that speaks HTTP/1.1 and HTTP/2 over TLS, for the tests of the reference designs. */
import { once } from 'node:events'
import {
  createSecureServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
  type SecureServerOptions,
} from 'node:http2'
import type { Socket } from 'node:net'
import type { ExecutionContext } from 'ava'

/** Serves port 9443 of `address` until the test ends. */
export async function startSecureServer(
  t: ExecutionContext,
  address: string,
  options: SecureServerOptions,
  handle: (request: Http2ServerRequest, response: Http2ServerResponse) => void,
): Promise<void> {
  const sockets = new Set<Socket>()
  const server = createSecureServer({ ...options, allowHTTP1: true }, handle)
  server.on('connection', (socket: Socket) => sockets.add(socket))
  await once(server.listen(9443, address), 'listening')
  t.teardown(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
}
