/** A member or client of the layer 4 cluster test. It reads one command per line, and prints each result as JSON. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { connect as connectTls } from 'node:tls'
import { rdpRequest } from '../../../node/traffic/proxy/testing/rdp.ts'

export interface Request {
  readonly host: string
  readonly port: number
  readonly localAddress?: string
  /** Selects TLS. */
  readonly servername?: string
  readonly cookie?: string
  /** Keeps the connection open for later requests to the same port that set this too. */
  readonly persistent?: boolean
}

const connections = new Map<number, Socket>()
const sender = createSocket('udp4')

/** @returns the next message, or an error code */
const receive = (source: NodeJS.EventEmitter, event: string): Promise<string> =>
  once(source, event, { signal: AbortSignal.timeout(3000) }).then(
    ([data]) => String(data),
    (error: NodeJS.ErrnoException) => String(error.code),
  )

function open(request: Request): Socket {
  const socket: Socket =
    request.servername === undefined ? connect(request) : connectTls({ ...request, rejectUnauthorized: false })
  if (request.persistent) connections.set(request.port, socket)
  return socket.on('error', () => undefined)
}

const commands = {
  /** Responds to everything with `name`, over TCP and UDP. */
  async serve({ name, ports }: { name: string; ports: readonly number[] }): Promise<true> {
    for (const port of ports) {
      const server = createServer((socket) => socket.on('error', () => undefined).on('data', () => socket.write(name)))
      const udp = createSocket('udp4')
      udp.on('message', (_data, from) => udp.send(name, from.port, from.address))
      await Promise.all([once(server.listen(port), 'listening'), once(udp.bind(port), 'listening')])
    }
    return true
  },

  async tcp(request: Request): Promise<string> {
    const socket = (request.persistent && connections.get(request.port)) || open(request)
    socket.write(rdpRequest(request.cookie ?? ''))
    const response = await receive(socket, 'data')
    if (!request.persistent) socket.destroy()
    return response
  },

  /** All datagrams have the same source port. */
  udp({ host, port }: Request): Promise<string> {
    sender.send('line', port, host)
    return receive(sender, 'message')
  },
}
export type PeerCommands = typeof commands

for await (const line of createInterface({ input: process.stdin })) {
  const [name, options] = JSON.parse(line) as [keyof PeerCommands, never]
  console.log(JSON.stringify(await commands[name](options)))
}
process.exit(0)
