/** The connection of a protocol check: buffered reads as promises, with a limit on what a server can make it hold. */
import type { Socket } from 'node:net'
import { verbatim } from '../../../../messages/en/common.ts'
import { healthMessages } from '../../../../messages/en/health.ts'
import { MessageError, type Message } from '../../../../messages/message.ts'
import type { FoundServer, ProbeTarget } from '../probe/target.ts'
import { checkIdentity, errorText, openPlain, openTls, printable, serverName, tlsFailure } from '../probe/sockets.ts'

/** What one probe may receive in all. */
export const maxReceivedBytes = 256 * 1024

/** Ends a check as failed. The message is the probe's detail. */
export class CheckFailure extends MessageError {}

/** The server has responded with an error. After a query, the connection is still usable. */
export class ServerError extends CheckFailure {}

/** Runs one protocol. Resolves with the role of the server, if the check asks for one; rejects with `CheckFailure`. */
export type Protocol = (channel: Channel, target: ProbeTarget) => Promise<FoundServer | void>

/** The server sent something that the protocol does not allow here. */
export function unexpected(bytes: Uint8Array): CheckFailure {
  return new CheckFailure(healthMessages.unexpectedResponse({ response: printable(bytes) }))
}

/** The server reported an error in its protocol. */
export function serverError(text: string): CheckFailure {
  return new ServerError(healthMessages.serverError({ text: printable(Buffer.from(text), 120) }))
}

export class Channel {
  readonly #target: ProbeTarget
  #socket: Socket
  #state: 'connecting' | 'handshake' | 'open' = 'connecting'
  #buffer: Buffer = Buffer.alloc(0)
  #receivedBytes = 0
  #failure: CheckFailure | undefined
  #wake: (() => void) | undefined

  constructor(target: ProbeTarget) {
    this.#target = target
    this.#socket = openPlain(target).on('connect', () => this.#opened())
    this.#listen()
  }

  get state(): 'connecting' | 'handshake' | 'open' {
    return this.#state
  }

  get localAddress(): string {
    return this.#socket.localAddress ?? ''
  }

  /** Received and not yet read. */
  get buffered(): Buffer {
    return this.#buffer
  }

  /** Waits until the connection, or its TLS handshake, is complete. */
  async ready(): Promise<void> {
    while (this.#state !== 'open') await this.more()
  }

  /** Changes to TLS. Rejects if the certificate must be verified and is invalid. */
  async startTls(): Promise<void> {
    const failure = await this.startTlsUnverified()
    if (failure !== undefined) throw failure
  }

  /** Changes to TLS, and keeps the connection whatever the certificate is. Resolves with the failure to verify it. */
  async startTlsUnverified(): Promise<CheckFailure | undefined> {
    // Bytes from before the handshake must not pass for protected ones.
    if (this.#buffer.length > 0) throw unexpected(this.#buffer)
    const { verify, address } = this.#target
    this.#socket.off('data', this.#received)
    this.#state = 'handshake'
    // The identity is checked below, because the socket would keep only the text of the error.
    const { spiffeIds: _spiffeIds, ...target } = this.#target
    const socket = openTls({ ...target, verify: false, anyName: true }, this.#socket).on('secureConnect', () =>
      this.#opened(),
    )
    this.#socket = socket
    this.#listen()
    await this.ready()
    if (verify !== true) return undefined
    const error = socket.authorized
      ? checkIdentity(this.#target, serverName(this.#target) || address, socket.getPeerCertificate())
      : Object.assign(new Error(), { code: String(socket.authorizationError) })
    return error === undefined ? undefined : new CheckFailure(tlsFailure(error))
  }

  write(data: Uint8Array | string): void {
    if (this.#socket.writable) this.#socket.write(data)
  }

  /** Waits for the next event of the connection. Rejects once it has failed or ended. */
  async more(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    await new Promise<void>((resolve) => (this.#wake = resolve))
  }

  /** The next `length` bytes, which stay in the buffer. */
  async peek(length: number): Promise<Buffer> {
    if (length < 0 || length > maxReceivedBytes) throw unexpected(this.#buffer)
    while (this.#buffer.length < length) await this.more()
    return this.#buffer.subarray(0, length)
  }

  async read(length: number): Promise<Buffer> {
    const bytes = await this.peek(length)
    this.#buffer = this.#buffer.subarray(length)
    return bytes
  }

  /** The next line, without its CRLF or LF. */
  async readLine(): Promise<string> {
    while (!this.#buffer.includes(10)) await this.more()
    return (await this.read(this.#buffer.indexOf(10) + 1)).toString('latin1').replace(/\r?\n$/, '')
  }

  discard(): void {
    this.#buffer = Buffer.alloc(0)
  }

  /** Closes the sending side after what was written. `closed` is called when the connection is gone. */
  end(closed: () => void): void {
    if (this.#socket.destroyed) closed()
    else this.#socket.once('close', closed).end()
  }

  /** The connection no longer keeps the process alive. */
  unref(): void {
    this.#socket.unref()
  }

  destroy(): void {
    this.#fail(healthMessages.connectionClosed())
    this.#socket.destroy()
  }

  #listen(): void {
    this.#socket.on('data', this.#received)
    this.#socket.on('error', (error) => {
      this.#fail(errorText(error, this.#state !== 'connecting', this.#state === 'handshake'))
    })
    this.#socket.on('end', () => this.#fail(healthMessages.connectionClosed()))
    this.#socket.on('close', () => this.#fail(healthMessages.connectionClosed()))
  }

  readonly #received = (data: Buffer): void => {
    this.#receivedBytes += data.length
    if (this.#receivedBytes > maxReceivedBytes) {
      this.#fail(healthMessages.responseTooLarge({ limit: maxReceivedBytes }))
      this.#socket.destroy()
      return
    }
    this.#buffer = Buffer.concat([this.#buffer, data])
    this.#wake?.()
  }

  #opened(): void {
    this.#state = 'open'
    this.#wake?.()
  }

  #fail(detail: Message | string): void {
    this.#failure ??= new CheckFailure(verbatim(detail))
    this.#wake?.()
  }
}
