/** One connection to a collector, over UDP (RFC 5426), TCP (RFC 6587) or TLS (RFC 5425). */
import { createSocket, type Socket as DatagramSocket } from 'node:dgram'
import { connect as connectTcp, isIP, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect as connectTls, type ConnectionOptions } from 'node:tls'
import { MessageError, type Message } from '../../../../messages/message.ts'
import { checkHost, collectorRule, ruledLookup } from '../../../base/http-client/responder-address.ts'
import { writeFirstMessage } from '../../../base/http-client/syslog-refusal.ts'
import { syslogMessages } from '../messages/en.ts'
import type { Target } from './thread-messages.ts'
import { trustSystemCas } from '../../../base/x509/system-cas.ts'

const connectSeconds = 10
const stallSeconds = 30
const keepAliveMs = 30_000
/** A longer burst would overflow the default receive buffer of a collector. */
const datagramsPerMs = 48
const lookup = ruledLookup(collectorRule)

/** Call one asynchronous method at a time. Each rejects as soon as the connection has failed or was closed. */
export class Connection {
  readonly target: Target
  #stream: Socket | undefined
  #datagrams: DatagramSocket | undefined
  #connectMs: number = 0
  #firstMessage: 'unsent' | 'pending' | 'accepted' = 'unsent'
  #failure: Error | undefined
  #reject: ((error: Error) => void) | undefined

  constructor(target: Target) {
    this.target = target
  }

  /** Resolves the name again each time. */
  async open(): Promise<void> {
    const { host, transport, missing } = this.target
    if (missing !== undefined) throw new MessageError(syslogMessages.missingCertificate({ name: missing }))
    checkHost(host, collectorRule)
    const startedMs = performance.now()
    await this.#within(connectSeconds, syslogMessages.connectTimeout, (done) =>
      transport === 'udp' ? this.#openDatagrams(done) : this.#openStream(done),
    )
    this.#connectMs = performance.now() - startedMs
  }

  get #tlsOptions(): ConnectionOptions {
    const { host, tls } = this.target
    return { ...(isIP(host) === 0 && { servername: host.replace(/\.$/, '') }), ...tls }
  }

  #openStream(done: () => void): void {
    const { host, port, transport } = this.target
    if (transport === 'tls' && this.#tlsOptions?.ca === undefined) trustSystemCas()
    const socket: Socket =
      transport === 'tls'
        ? connectTls({ host, port, lookup, ...this.#tlsOptions }, done)
        : connectTcp({ host, port, lookup }, done)
    this.#stream = socket
    const fail = (error?: Error): void => {
      // `writeFirstMessage` reports a more precise cause.
      if (!this.hasPendingFirstMessage) this.close(error)
    }
    socket.on('error', fail)
    // Reading notices a collector's restart at once. Otherwise the next message would be lost.
    socket.on('end', fail).resume()
    socket.setKeepAlive(true, keepAliveMs)
  }

  #openDatagrams(done: () => void): void {
    lookup(this.target.host, {}, (error, address, family) => {
      if (error !== null) this.close(error)
      if (this.#failure !== undefined) return
      this.#datagrams = createSocket(family === 6 ? 'udp6' : 'udp4')
      this.#datagrams.on('error', (cause) => this.close(cause)).once('connect', done)
      this.#datagrams.connect(this.target.port, String(address))
    })
  }

  /** Whether a stream's first message was written, and the collector has refused it or still may. */
  get hasPendingFirstMessage(): boolean {
    return this.#firstMessage === 'pending'
  }

  /** Whether the collector has closed the stream. Some do so after each message. */
  get hasEnded(): boolean {
    return this.#stream?.readableEnded === true
  }

  /** Resolves when the kernel has taken the messages. A stream's first one also waits for a possible refusal. */
  async send(messages: readonly string[]): Promise<void> {
    if (this.#stream === undefined) return this.#sendDatagrams(messages)
    if (this.#firstMessage === 'unsent' && messages.length > 0) {
      await this.#sendFirst(this.#framed(messages.slice(0, 1)))
      return this.hasEnded ? this.#sendSingly(messages.slice(1)) : this.send(messages.slice(1))
    }
    await this.#within(stallSeconds, syslogMessages.stalled, (done) =>
      this.#stream!.write(this.#framed(messages), (error) => (error ? this.close(error) : done())),
    )
  }

  #framed(messages: readonly string[]): Buffer {
    const isCounted = this.target.framing === 'octet-counting'
    const text = messages.map((message) => (isCounted ? `${message.length} ${message}` : `${message}\n`)).join('')
    return Buffer.from(text, 'latin1')
  }

  /** A collector that closes after a message may read no second one, so each gets a connection. */
  async #sendSingly(messages: readonly string[]): Promise<void> {
    for (const message of messages) {
      this.check()
      const single = new Connection(this.target)
      try {
        await single.open()
        await single.send([message])
      } finally {
        single.close()
      }
    }
  }

  async #sendFirst(data: Buffer): Promise<void> {
    await this.#within(stallSeconds, syslogMessages.stalled, (done) => {
      this.#firstMessage = 'pending'
      writeFirstMessage(this.#stream!, data, this.#connectMs, this.#tlsOptions).then(done, (error: Error) =>
        this.close(error),
      )
    })
    this.#firstMessage = 'accepted'
  }

  async #sendDatagrams(messages: readonly string[]): Promise<void> {
    for (let at = 0; at < messages.length; at += datagramsPerMs) {
      const burst = messages.slice(at, at + datagramsPerMs)
      await this.#within(stallSeconds, syslogMessages.stalled, (done) => {
        let left = burst.length
        const sent = (error: Error | null): void => {
          if (error) this.close(error)
          else if (--left === 0) done()
        }
        for (const message of burst) this.#datagrams?.send(Buffer.from(message, 'latin1'), sent)
      })
      await sleep(1)
    }
  }

  /** Ends a stream, and waits for the collector to end it too. One that closes with unread data sends a reset. */
  finish(): Promise<void> {
    return this.#within(stallSeconds, syslogMessages.stalled, (done) =>
      this.#stream!.prependListener('end', done).end(),
    )
  }

  /** Throws if the connection has failed or was closed. */
  check(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  close(cause: Error = new MessageError(syslogMessages.closed())): void {
    this.#failure ??= cause
    this.#reject?.(this.#failure)
    this.#stream?.destroy()
    this.#datagrams?.close()
    this.#datagrams = undefined
  }

  async #within(
    seconds: number,
    late: (limit: { seconds: number }) => Message,
    start: (done: () => void) => void,
  ): Promise<void> {
    this.check()
    const timer = setTimeout(() => this.close(new MessageError(late({ seconds }))), seconds * 1000)
    await new Promise<void>((resolve, reject) => {
      this.#reject = reject
      start(resolve)
    }).finally(() => clearTimeout(timer))
  }
}
