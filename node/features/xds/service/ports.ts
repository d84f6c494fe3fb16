/** The listening sockets and their HTTP/2 connections. A connection without an authenticated stream is short-lived. */
import { performServerHandshake, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2'
import { createServer, type Server, type Socket } from 'node:net'
import { createSecureContext, TLSSocket, type SecureContext } from 'node:tls'
import { formatHostPort } from '../../../../consensus/transport/address.ts'
import { limits } from './limits.ts'
import type { PortPlan } from './thread-messages.ts'

export interface Connection {
  readonly address: string
  /** Counts its authenticated streams. */
  addClients(count: 1 | -1): void
  close(): void
}

interface Port {
  readonly plan: PortPlan
  readonly server: Server
  readonly connections: Set<Connection>
  secureContext?: SecureContext
  error: string
}

type OnStream = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, connection: Connection) => void

const keyOf = ({ host, port, tls }: PortPlan): string => `${host} ${port} ${tls !== undefined}`

export class Ports {
  readonly #onStream: OnStream
  readonly #ports = new Map<string, Port>()
  /** Since when each has had no authenticated stream, oldest first. */
  readonly #anonymous = new Map<Connection, number>()

  constructor(onStream: OnStream) {
    this.#onStream = onStream
  }

  /** A new certificate applies to new connections, and closes none. */
  configure(plans: readonly PortPlan[]): void {
    for (const [key, { server, connections }] of this.#ports) {
      if (plans.some((plan) => keyOf(plan) === key)) continue
      server.close()
      for (const connection of connections) connection.close()
      this.#ports.delete(key)
    }
    for (const plan of plans) {
      const port = this.#ports.get(keyOf(plan)) ?? this.#open(plan)
      if (plan.tls !== undefined) port.secureContext = createSecureContext(plan.tls)
    }
  }

  #open(plan: PortPlan): Port {
    const server = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: 30_000 })
    const port: Port = { plan, server, connections: new Set(), error: '' }
    server.on('connection', (socket) => this.#accept(port, socket))
    server.on('error', ({ message }) => (port.error = message))
    server.listen(plan.port, plan.host)
    this.#ports.set(keyOf(plan), port)
    return port
  }

  #accept({ secureContext, connections }: Port, tcp: Socket): void {
    const address = formatHostPort({ host: tcp.remoteAddress ?? '', port: tcp.remotePort ?? 0 })
    const socket =
      secureContext === undefined ? tcp : new TLSSocket(tcp, { isServer: true, secureContext, ALPNProtocols: ['h2'] })
    let clients = 0
    const connection: Connection = {
      address,
      addClients: (count) => {
        clients += count
        if (clients > 0) this.#anonymous.delete(connection)
        else if (connections.has(connection)) this.#addAnonymous(connection)
      },
      close: () => {
        connections.delete(connection)
        this.#anonymous.delete(connection)
        socket.destroy()
      },
    }
    const serve = (): void => {
      const settings = { maxConcurrentStreams: limits.streamsPerConnection, maxHeaderListSize: 8192 }
      performServerHandshake(socket, { settings })
        .on('error', connection.close)
        .on('stream', (stream, headers) => this.#onStream(stream, headers, connection))
    }
    connections.add(connection)
    this.#addAnonymous(connection)
    socket.on('error', connection.close).on('close', connection.close)
    if (socket === tcp) serve()
    // HTTP/2 waits while `secureConnecting` is set, which only a `tls.Server` resets.
    else
      socket.once('secure', () => {
        Object.assign(socket, { secureConnecting: false })
        serve()
      })
  }

  #addAnonymous(connection: Connection): void {
    this.#anonymous.set(connection, performance.now())
    if (this.#anonymous.size > limits.anonymous) this.#anonymous.keys().next().value!.close()
  }

  /** Closes expired connections, and retries the ports that could not be bound. */
  tick(nowMs: number): void {
    for (const [connection, sinceMs] of this.#anonymous) if (nowMs - sinceMs > limits.anonymousMs) connection.close()
    for (const { server, plan, error } of this.#ports.values())
      if (error !== '' && !server.listening) server.listen(plan.port, plan.host)
  }

  status(): { isListening: boolean; error: string; connections: number } {
    const ports = [...this.#ports.values()]
    return {
      isListening: ports.length > 0 && ports.every(({ server }) => server.listening),
      error: ports.find(({ server }) => !server.listening)?.error ?? '',
      connections: ports.reduce((sum, { connections }) => sum + connections.size, 0),
    }
  }
}
