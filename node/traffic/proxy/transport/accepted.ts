/**
 * Accepted connections on Node's raw handle, without the socket and two streams that `node:net` creates for each. A
 * connection with one request then costs little more than its system calls. TLS connections, and Node versions without
 * these internals, use the slower sockets (`net.ts`).
 */
import { Socket, type Server, type SocketConstructorOpts } from 'node:net'
import { getSystemErrorName } from 'node:util'
import { announce, unmapped } from './endpoints.ts'
import { native, onClosed, onRead, shutdown, writeTo, type End, type Handle, type HandleOwner } from './handle.ts'
import type { Connection, ConnectionOwner, Endpoints } from './transport.ts'
import { setUnsentLimit } from './unsent-limit.ts'

interface ListeningHandle {
  onconnection: (error: number, handle: Handle | undefined) => void
  setNoDelay(on: boolean): number
}

interface PlainEnd {
  readonly address: string
  readonly port: number
}

/** A placeholder owner, from accept until the real one is set. */
export const noOwner: ConnectionOwner = {
  connected: () => undefined,
  received: () => undefined,
  ended: () => undefined,
  drained: () => undefined,
  closed: () => undefined,
}

export class AcceptedConnection implements Connection, HandleOwner {
  owner: ConnectionOwner = noOwner
  readonly #handle: Handle
  readonly #buffer: Buffer
  readonly #gone: () => void
  /** The client's endpoint, read on first use. */
  #peer: PlainEnd | undefined
  #announced: Endpoints | undefined
  #error = ''
  /** Writes that the kernel has not taken yet. */
  #waiting = 0
  #reading = false
  #paused = false
  /** The peer has sent its last byte. */
  #peerEnded = false
  /** The stages of a half-close: requested by `end`, in progress, and done. */
  #ending = false
  #halfClosing = false
  #ended = false
  /** A reset is to follow the half-close. */
  #resets = false
  /** The connection is closing, or was released to another owner. */
  #over = false

  /**
   * @param buffer where bytes are read to
   * @param gone called when its descriptor has been closed
   */
  constructor(handle: Handle, buffer: Buffer, gone: () => void) {
    this.#handle = handle
    this.#buffer = buffer
    this.#gone = gone
    handle.connection = this
  }

  /** Begins to read, once it has an owner. */
  begin(): void {
    if (this.#over) return
    this.#handle.onread = onRead
    this.#handle.useUserBuffer(this.#buffer)
    if (!this.#paused && !this.#reading) this.#read()
  }

  /** Hands the connection over as a paused socket. The owner gets no more events. */
  release(): Socket {
    this.owner = noOwner
    // Read the endpoints now: the kernel forgets them if the client resets during the handshake.
    const { endpoints } = this
    this.#over = true
    const handle = this.#handle
    if (this.#reading) handle.readStop()
    handle.connection = undefined
    const socket = new Socket({ handle, allowHalfOpen: true, pauseOnCreate: true } as unknown as SocketConstructorOpts)
    announce(socket, endpoints)
    socket.on('close', this.#gone)
    return socket
  }

  get remoteAddress(): string {
    return this.#announced?.source ?? this.#peerEnd.address
  }
  get endpoints(): Endpoints {
    if (this.#announced !== undefined) return this.#announced
    const source = this.#peerEnd
    const destination: End = {}
    if (!this.#over) this.#handle.getsockname(destination)
    return {
      source: source.address,
      sourcePort: source.port,
      destination: unmapped(destination.address),
      destinationPort: destination.port ?? 0,
    }
  }
  get #peerEnd(): PlainEnd {
    if (this.#peer !== undefined) return this.#peer
    const end: End = {}
    if (!this.#over) this.#handle.getpeername(end)
    return (this.#peer = { address: unmapped(end.address), port: end.port ?? 0 })
  }
  announce(endpoints: Endpoints): void {
    this.#announced = endpoints
  }

  get descriptor(): number {
    return this.#over ? -1 : this.#handle.fd
  }
  get flushed(): boolean {
    return this.#waiting === 0
  }
  write(data: Buffer): boolean {
    if (this.#over) return true
    const result = writeTo(this.#handle, data, this)
    if (result > 0) this.#waiting++
    else if (result < 0) this.#fail(result)
    return this.#waiting === 0
  }
  written(status: number): void {
    this.#waiting--
    if (this.#over) return
    if (status !== 0) return this.#fail(status)
    if (this.#waiting > 0) return
    if (this.#ending) this.#halfClose()
    this.owner.drained(this)
  }

  #read(): void {
    this.#reading = true
    const error = this.#handle.readStart()
    if (error !== 0) this.#fail(error)
  }
  received(result: number): void {
    if (this.#over || result === 0) return
    if (result > 0) return this.owner.received(this, this.#buffer, 0, result)
    this.#reading = false
    if (getSystemErrorName(result) !== 'EOF') return this.#fail(result)
    this.#peerEnded = true
    this.owner.ended(this)
    if (this.#ended) this.close()
  }
  limitUnsent(bytes: number): void {
    setUnsentLimit(this.descriptor, bytes)
  }
  pause(): void {
    this.#paused = true
    if (!this.#reading || this.#over) return
    this.#reading = false
    this.#handle.readStop()
  }
  resume(): void {
    this.#paused = false
    if (!this.#reading && !this.#peerEnded && !this.#over) this.#read()
  }

  end(): void {
    if (this.#ending || this.#over) return
    this.#ending = true
    // Wait until the kernel has everything: a pending half-close prevents a reset, and a failed one leaks the fd.
    if (this.#waiting === 0) this.#halfClose()
  }
  #halfClose(): void {
    this.#halfClosing = true
    // An error means that the peer has gone, which the next read reports.
    if (shutdown(this.#handle, this) !== 0) this.ended()
  }
  ended(): void {
    this.#halfClosing = false
    this.#ended = true
    if (this.#resets) return void this.#handle.reset(onClosed)
    if (this.#peerEnded) this.close()
  }

  #fail(error: number): void {
    if (this.#over) return
    this.#error = getSystemErrorName(error)
    this.close()
  }
  close(): void {
    if (this.#over) return
    this.#over = true
    this.#handle.close(onClosed)
  }
  abort(): void {
    if (this.#over) return
    this.#over = true
    if (this.#halfClosing) this.#resets = true
    else this.#handle.reset(onClosed)
  }
  closed(): void {
    this.#gone()
    this.owner.closed(this, this.#error)
  }
}

/**
 * Takes over the accepted connections of a listening server.
 * @param accept gives the connection its owner
 * @returns false: this Node version does not support it, and nothing has changed
 */
export function acceptFrom(
  server: Server,
  buffer: Buffer,
  opened: () => void,
  gone: () => void,
  accept: (connection: AcceptedConnection) => void,
): boolean {
  const { _handle: listening } = server as unknown as { _handle: Partial<ListeningHandle> | null }
  if (!native || typeof listening?.onconnection !== 'function') return false
  // Accepted connections inherit it on Linux, which saves a system call for each.
  const inherits = process.platform === 'linux' && listening.setNoDelay?.(true) === 0
  listening.onconnection = (error, handle) => {
    // A failed accept leaves no connection to handle.
    if (error !== 0 || handle === undefined) return
    if (!inherits) (handle as unknown as ListeningHandle).setNoDelay(true)
    opened()
    const connection = new AcceptedConnection(handle, buffer, gone)
    accept(connection)
    connection.begin()
  }
  return true
}
