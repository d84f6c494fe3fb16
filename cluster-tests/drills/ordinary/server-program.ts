/**
 * The web applications and databases of one backend host. The first command for a port starts its server.
 *
 *   node server-program.ts HOST FORM_LOG
 */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { appendFileSync } from 'node:fs'
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer, type Server, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { monotonicMs } from '../measure/clock.ts'
import { polledPath, type ServerCommand, type ServerMode, type ServerType, type SessionRecord } from './records.ts'
import { serveCommands } from './remote.ts'

const [host = '', formLog = ''] = process.argv.slice(2)
const downloadChunk: Buffer = Buffer.alloc(1000)
const chunkEveryMs: number = 1000
/** RFC 6455, sections 1.3 and 5.5.3. */
const webSocketGuid: string = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11'
const pongFrame: Buffer = Buffer.from([0x8a, 0])

class Service {
  readonly sessions: SessionRecord[] = []
  readonly #port: number
  readonly #listener: Server
  readonly #sockets = new Set<Socket>()
  #mode: ServerMode = 'healthy'

  constructor(port: number, type: ServerType) {
    this.#port = port
    const http = createHttpServer((request, response) =>
      request.resume().on('end', () => this.#respond(request, response)),
    )
    http.on('upgrade', acceptWebSocket)
    // The listener is separate, because closing an HTTP server also closes its idle connections.
    this.#listener = createServer({ noDelay: true }, (socket) => {
      this.#sockets.add(socket)
      socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket))
      if (type === 'web') return void http.emit('connection', socket)
      if (type === 'limited') this.#recordSession(socket)
      socket.write(type === 'limited' ? (socket.remoteAddress ?? '') : host)
      socket.pipe(socket)
    })
  }

  async setMode(mode: ServerMode): Promise<void> {
    this.#mode = mode
    if (mode === 'refusing' || mode === 'stopped') this.#listener.close()
    else if (!this.#listener.listening) await once(this.#listener.listen(this.#port, '0.0.0.0'), 'listening')
    if (mode === 'stopped') for (const socket of this.#sockets) socket.destroySoon()
  }

  #recordSession(socket: Socket): void {
    const nodeAddress = socket.remoteAddress ?? ''
    const session: SessionRecord = { serverPort: this.#port, nodeAddress, openedMs: monotonicMs() }
    this.sessions.push(session)
    for (const name of ['end', 'error', 'close']) socket.on(name, () => (session.closedMs ??= monotonicMs()))
  }

  #status(path: string): number {
    if (this.#mode === 'deploying') return 503
    if (this.#mode === 'broken') return path === '/' ? 200 : 500
    return this.#mode === 'poll-fails' && path === polledPath ? 500 : 200
  }

  #respond({ method, url = '' }: IncomingMessage, response: ServerResponse): void {
    response.statusCode = this.#status(url)
    response.setHeader('X-Server', `${host}:${this.#port}`)
    if (method === 'POST' && response.statusCode === 200) appendFileSync(formLog, `${url}\n`)
    if (url !== '/download') return void response.end('page\n')
    response.setHeader('Content-Length', 2 ** 30)
    response.write(downloadChunk)
    const timer = setInterval(() => response.write(downloadChunk), chunkEveryMs)
    response.on('close', () => clearInterval(timer))
  }
}

function acceptWebSocket(request: IncomingMessage, socket: Duplex): void {
  const accept = createHash('sha1').update(`${request.headers['sec-websocket-key']}${webSocketGuid}`).digest('base64')
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
  )
  socket.on('data', () => socket.write(pongFrame))
}

const services = new Map<number, Service>()
serveCommands(async ({ port, type, mode }: ServerCommand): Promise<SessionRecord[]> => {
  if (!services.has(port)) services.set(port, new Service(port, type))
  const service = services.get(port)!
  if (mode !== undefined) await service.setMode(mode)
  return service.sessions
})
