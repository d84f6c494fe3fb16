/** The fallback transport, on `node:net`. It runs anywhere and needs no compiler. */
import { createServer, Socket, type Server } from 'node:net'
import { getSystemErrorName } from 'node:util'
import { wordBuffer } from '../../../base/bytes/words.ts'
import { acceptQueued } from './accept-queue.ts'
import { AcceptedConnection, acceptFrom, noOwner } from './accepted.ts'
import { announce, descriptorOf, endpointsOf, remoteAddressOf } from './endpoints.ts'
import { native, writeTo, type Handle, type Writer } from './handle.ts'
import { DeferredKeepalive, type Keepalive } from './keepalive.ts'
import { readInto } from './reading.ts'
import { connectSecurely, secureServer } from './tls.ts'
import { connectFrom } from './transparent-socket.ts'
import type {
  Acceptor,
  ClientTls,
  Connection,
  ConnectionOwner,
  DescriptorCount,
  Endpoints,
  Handshake,
  ListenOptions,
  ServerTls,
  Transport,
} from './transport.ts'
import { isUnixAddress } from '../../../config/values/unix-address.ts'
import { setUnsentLimit } from './unsent-limit.ts'
import { codeOf } from './error-code.ts'

const readBufferBytes = 64 * 1024

/** The encoding that Node passes internally for buffers; its types omit it. */
const bytes = 'buffer' as BufferEncoding

/**
 * Writes bypass Node's stream queue and go to the socket's handle, or to `Socket._write` in other Node versions. What
 * the kernel takes at once needs no request object, tick or event. A failed write does not destroy the socket: a server
 * that responds early (413) and closes makes the next write fail while its response is still unread.
 */
class NetConnection implements Connection, Writer {
  owner: ConnectionOwner
  socket!: Socket
  #error = ''
  /** Writes that the kernel has not taken yet. */
  #waiting = 0
  #writing = false
  /** No write reaches the peer any more; what it sent before is still read. */
  #broken = false
  /** To be half-closed when the kernel has everything. */
  #ending = false
  readonly #readsOn: boolean
  /** Writes go to the handle. */
  readonly #direct: boolean
  readonly #written = (error?: Error | null): void => {
    this.#waiting--
    if (error !== undefined && error !== null) this.#writeFailed(codeOf(error))
    else if (this.#waiting === 0 && !this.#writing) this.#allWritten()
  }

  /** `readsOn`: after a failed write, what has arrived is delivered before `closed`. */
  constructor(owner: ConnectionOwner, readsOn: boolean, direct: boolean) {
    this.owner = owner
    this.#readsOn = readsOn
    this.#direct = direct
  }

  attach(socket: Socket): void {
    this.socket = socket
    socket.setNoDelay(true)
    socket.on('end', () => {
      // A write consumed the socket error, so this only looks like a clean end.
      if (this.#broken) socket.destroy()
      else this.owner.ended(this)
    })
    socket.on('error', (error) => (this.#error = codeOf(error)))
    socket.on('close', () => this.owner.closed(this, this.#error))
  }

  /** Gives its socket to a TLS handshake; the owner gets no more events. */
  release(): Socket {
    this.owner = noOwner
    this.socket.removeAllListeners('data')
    this.socket.pause()
    return this.socket
  }

  get remoteAddress(): string {
    return remoteAddressOf(this.socket)
  }
  get endpoints(): Endpoints {
    return endpointsOf(this.socket)
  }
  announce(endpoints: Endpoints): void {
    announce(this.socket, endpoints)
  }
  get descriptor(): number {
    return descriptorOf(this.socket)
  }
  get flushed(): boolean {
    return this.#waiting === 0
  }
  write(data: Buffer): boolean {
    if (this.#broken || this.socket.destroyed) return true
    const { _handle: handle } = this.socket as unknown as { readonly _handle: Handle }
    if (this.#direct) {
      const result = writeTo(handle, data, this)
      if (result > 0) this.#waiting++
      else if (result < 0) this.#writeFailed(getSystemErrorName(result))
      return this.#waiting === 0
    }
    this.#waiting++
    this.#writing = true
    this.socket._write(data, bytes, this.#written)
    this.#writing = false
    return this.#waiting === 0
  }
  written(status: number): void {
    this.#waiting--
    if (status !== 0) this.#writeFailed(getSystemErrorName(status))
    else if (this.#waiting === 0) this.#allWritten()
  }
  #allWritten(): void {
    if (this.#broken || this.socket.destroyed) return
    if (this.#ending) this.socket.end()
    this.owner.drained(this)
  }
  #writeFailed(error: string): void {
    if (this.#broken || this.socket.destroyed) return
    this.#broken = true
    this.#error = error
    this.owner.writeFailed?.(error)
    if (!this.#readsOn) this.socket.destroy()
  }
  limitUnsent(bytes: number): void {
    setUnsentLimit(this.descriptor, bytes)
  }
  pause(): void {
    this.socket.pause()
  }
  resume(): void {
    this.socket.resume()
  }
  end(): void {
    // Pending writes are sent first; see `abort`.
    if (this.#waiting > 0 && !this.#broken) this.#ending = true
    else this.socket.end()
  }
  close(): void {
    this.socket.destroy()
  }
  abort(): void {
    const { socket } = this
    // A reset during a half-close, which takes one event loop turn, would make Node leak the socket's descriptor.
    if (socket.destroyed || !socket.writableEnded || socket.writableFinished) return void socket.resetAndDestroy()
    socket.pause()
    socket.once('finish', () => socket.resetAndDestroy())
  }
}

interface KeepaliveHandle {
  setKeepAlive(enable: boolean, idleSeconds: number, intervalSeconds?: number, count?: number): number
}

/** Uses the handle, because `Server` has no keepalive method. */
function setKeepalive(socket: Socket | Server, keepalive: Keepalive | undefined): void {
  const { _handle: handle } = socket as unknown as { readonly _handle: KeepaliveHandle | null }
  if (keepalive === undefined) handle?.setKeepAlive(false, 0)
  else handle?.setKeepAlive(true, keepalive.idleSeconds, keepalive.intervalSeconds, keepalive.count)
}

/** A connection that fails with EMFILE. */
function refused(owner: ConnectionOwner): Connection {
  const connection = new NetConnection(owner, true, false)
  const socket = new Socket()
  connection.attach(socket)
  socket.destroy(Object.assign(new Error('no descriptor is left'), { code: 'EMFILE' }))
  return connection
}

/** `reads`: `events` is for Node versions whose accepted sockets cannot read into a given buffer (`reading.ts`). */
export function createNetTransport(descriptors?: DescriptorCount, reads: 'direct' | 'events' = 'direct'): Transport {
  const opened = (): void => descriptors?.countDescriptors(1)
  const gone = (): void => descriptors?.countDescriptors(-1)
  /** A socket takes a descriptor until it is closed, whoever has it by then. */
  const count = (socket: Socket): void => {
    if (descriptors === undefined) return
    descriptors.countDescriptors(1)
    socket.on('close', gone)
  }
  const deferred = new DeferredKeepalive<Socket>(setKeepalive)
  const track = (socket: Socket, keepalive: Keepalive | undefined): void => {
    count(socket)
    if (keepalive === undefined) return
    const entry = deferred.add(socket, keepalive)
    socket.on('close', () => entry.remove())
  }
  // One buffer serves all reads of this thread: libuv reads into it and the owner takes the bytes before the next read.
  const readBuffer = wordBuffer(readBufferBytes)
  const directBuffer = reads === 'direct' ? readBuffer : undefined
  return {
    listen(options: ListenOptions, accept: (connection: Connection) => void): Promise<Acceptor> {
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
        const connection = new NetConnection(noOwner, false, false)
        connection.attach(socket)
        count(socket)
        const direct = readInto(socket, directBuffer, (length) => {
          connection.owner.received(connection, readBuffer, 0, length)
          return !socket.isPaused()
        })
        if (!direct) socket.on('data', (data: Buffer) => connection.owner.received(connection, data, 0, data.length))
        accept(connection)
      })
      return new Promise((resolve, reject) => {
        server.once('error', reject)
        server.listen(
          { host: options.host, port: options.port, backlog: options.backlog, reusePort: true, exclusive: true },
          () => {
            server.off('error', reject)
            // A connection that could not be accepted is gone. Without a descriptor, libuv closes it silently.
            server.on('error', () => undefined)
            opened()
            if (reads === 'direct') acceptFrom(server, readBuffer, opened, gone, accept)
            resolve({
              setKeepalive: (keepalive) => setKeepalive(server, keepalive),
              close: () => {
                if (!server.listening) return
                const { _handle: handle } = server as unknown as { readonly _handle: Handle }
                acceptQueued(handle.fd, (fd) => server.emit('connection', new Socket({ fd, allowHalfOpen: true })))
                gone()
                server.close()
              },
            })
          },
        )
      })
    },

    secure(connection: Connection, tls: ServerTls, first: Buffer | undefined, handshake: Handshake): () => void {
      if (!(connection instanceof NetConnection || connection instanceof AcceptedConnection))
        throw new Error('only a plain connection of this transport can be secured')
      return secureServer(connection.release(), tls, first, handshake, directBuffer)
    },

    connect(
      host: string,
      port: number,
      owner: ConnectionOwner,
      tls?: ClientTls,
      first?: Buffer,
      source = '',
      keepalive?: Keepalive,
    ): Connection {
      if (descriptors?.mayConnect() === false) return refused(owner)
      if (isUnixAddress(host)) keepalive = undefined
      if (tls !== undefined)
        return connectSecurely(host, port, owner, tls, first, (raw) => track(raw, keepalive), directBuffer, source)
      const connection = new NetConnection(owner, true, native && reads === 'direct')
      const socket: Socket = connectFrom(source, host, port, {
        buffer: readBuffer,
        callback: (length: number) => {
          connection.owner.received(connection, readBuffer, 0, length)
          return !socket.isPaused()
        },
      })
      connection.attach(socket)
      track(socket, keepalive)
      socket.on('connect', () => {
        if (first !== undefined) connection.write(first)
        connection.owner.connected(connection)
      })
      return connection
    },
  }
}
