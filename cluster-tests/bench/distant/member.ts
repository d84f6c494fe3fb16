/**
 * The member of the `distant` benchmark, over HTTP/1.1 and HTTP/2. Its own windows are too large to limit anything.
 *
 *     /bytes/N     responds with N bytes
 *     /idle/N      sends N bytes, and leaves the response open
 *     /upload/MS   counts the request bytes of the first MS milliseconds
 *     /uploaded    responds with that count, and clears it
 */
import { createServer } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import type { Readable, Writable } from 'node:stream'
import { memberPorts } from './proxies.ts'

const piece = Buffer.alloc(65_536, 'x')
const windowBytes = 2 ** 26
let uploadedBytes = 0

function send(response: Writable, bytes: number, ends: boolean): void {
  if (bytes > 0)
    response.write(piece.subarray(0, bytes), (error) => error ?? send(response, bytes - piece.length, ends))
  else if (ends) response.end()
}

function serve(request: Readable & { url?: string | undefined }, response: Writable): void {
  const [, action, amount] = request.url!.split('/')
  if (action === 'upload') {
    const untilMs = performance.now() + Number(amount)
    request.on('data', ({ length }: Buffer) => (uploadedBytes += performance.now() < untilMs ? length : 0))
    request.on('end', () => response.end())
  } else if (action === 'uploaded') {
    response.end(String(uploadedBytes))
    uploadedBytes = 0
  } else send(response, Number(amount), action === 'bytes')
}

createServer(serve).listen({ port: memberPorts.http1, backlog: 4096 })
createHttp2Server({ maxSessionMemory: 1000, settings: { initialWindowSize: windowBytes } }, serve)
  .on('session', (session) => session.setLocalWindowSize(windowBytes))
  .listen({ port: memberPorts.http2, backlog: 4096 })
