/** The clients and the member of one round. They do not use the proxy's transport, which would become polymorphic. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls'
import { Http1Codec, Http2Codec } from './clients.ts'
import { host, responseTo, samplesWith, type Sample } from './samples.ts'

export type Protocol = 'plain' | 'http/1.1' | 'h2'

const address = '127.0.0.1'
const ignore = (): void => undefined

export class Peers {
  responses = 0
  /** Sent in every request head and body. The member responds only to requests that have it. */
  readonly #secret = randomUUID()
  readonly #samples: readonly Sample[]
  readonly #sockets = new Set<Socket>()
  readonly #member = createServer({ noDelay: true }, (socket) => this.#serve(socket))
  #context: SecureContext | undefined
  #session: Buffer | undefined
  #isClosed = false

  /** @param cookie is sent with the requests of a browser */
  constructor(cookie: string) {
    this.#samples = samplesWith(this.#secret, cookie)
    this.#member.on('error', ignore).maxConnections = 128
  }

  /** @returns the member's port */
  async listen(): Promise<number> {
    await once(this.#member.listen(0, address), 'listening')
    return (this.#member.address() as AddressInfo).port
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket)
    return socket.on('error', ignore).on('close', () => this.#sockets.delete(socket))
  }

  #serve(socket: Socket): void {
    this.#track(socket).on('data', (data: Buffer) => {
      const text = data.toString('latin1')
      if (!text.includes(this.#secret)) socket.resetAndDestroy()
      else if (text.startsWith('GET') || !text.endsWith('\n')) socket.write(responseTo(text))
    })
  }

  /**
   * Sends requests on a new connection. Resolves when they are done or the connection has closed.
   * @param resumes whether to offer the TLS session of an earlier visit
   */
  visit(port: number, protocol: Protocol, requests: number, resumes = false): Promise<void> {
    // After its round, the port may belong to a configured listener.
    if (this.#isClosed) return Promise.resolve()
    const { promise, resolve } = Promise.withResolvers<void>()
    const codec = protocol === 'h2' ? new Http2Codec() : new Http1Codec()
    const samples = this.#samples
    let sent = 0
    let received = 0
    const send = (): void => {
      const batch: Buffer[] = []
      while (batch.length < codec.depth) batch.push(codec.encode(samples[sent++ % samples.length]!))
      socket.write(Buffer.concat(batch))
    }
    const socket = this.#connect(port, protocol, resumes).on('data', (bytes: Buffer) => {
      const count = codec.countResponses(bytes)
      this.responses += count
      received += count
      if (received >= requests) resolve()
      else if (received === sent) send()
    })
    socket.on('close', () => resolve())
    send()
    return promise
  }

  #connect(port: number, protocol: Protocol, resumes: boolean): Socket {
    const socket = this.#track(connect({ port, host: address, noDelay: true }))
    if (protocol === 'plain') return socket
    // An empty list, so that the root certificates are not loaded. The system's default group may cost ten times as much.
    const secureContext = (this.#context ??= createSecureContext({ ca: [], ecdhCurve: 'X25519:P-256' }))
    return connectTls({
      socket,
      secureContext,
      servername: host,
      ALPNProtocols: [protocol],
      rejectUnauthorized: false,
      ...(resumes && this.#session !== undefined && { session: this.#session }),
    })
      .on('session', (session: Buffer) => (this.#session = session))
      .on('error', ignore)
  }

  /** Half of the peers close in order, so that the proxy sees both kinds of end. */
  async leave(): Promise<void> {
    for (const [i, socket] of [...this.#sockets].entries()) {
      if (socket.readyState !== 'open') continue
      if (i % 2 === 0) socket.end(() => socket.destroyed || socket.resetAndDestroy())
      else socket.resetAndDestroy()
    }
    await delay(2)
  }

  /** Resets the connections, because a port in TIME_WAIT could block a configured listener for a minute. */
  close(): void {
    this.#isClosed = true
    for (const socket of this.#sockets) {
      if (socket.readyState === 'open') socket.resetAndDestroy()
      else socket.destroy()
    }
    this.#member.close()
  }
}
