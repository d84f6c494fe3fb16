/**
 * The kernel interface for datagrams, on `node:dgram`. Addresses are numeric, so there are no lookups and calls act at
 * once. When too much is queued, further datagrams are dropped, as a network would do.
 */
import { createSocket, type Socket } from 'node:dgram'
import { isWildcard } from '../../../config/values/address.ts'
import { datagramsFrom } from './transparent-socket.ts'
import { codeOf } from './error-code.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

const importWildcardDatagrams = waitingDisk.lazy(() => import('./wildcard-datagrams.ts'))

/** The sender of a datagram. The object stays valid for sending responses. */
export interface DatagramPeer {
  readonly address: string
  readonly port: number
  /** On a wildcard socket: the address that the peer sent to, which is the source of replies to it. */
  readonly local?: string
}

/** Receives the events of a socket. */
export interface DatagramOwner {
  /** The buffer is valid during the call only, and may be sent by a socket of the same transport. */
  received(data: Buffer, from: DatagramPeer): void
  /** `ECONNREFUSED`: nothing listens at a connected socket's peer. For other error names, see `isDropped`. */
  failed(error: string): void
}

const dropped = ['EMSGSIZE', 'EAGAIN', 'ENOBUFS', 'ENOMEM', 'EPERM']
/** Whether a datagram was dropped locally (too large, queue full, or a rule), which says nothing about the peer. */
export function isDropped(error: string): boolean {
  return dropped.includes(error)
}

export interface DatagramSocket {
  /** `to`: for a listening socket; absent for a connected one. @returns false: dropped, because the queue is full */
  send(data: Buffer, to?: DatagramPeer): boolean
  close(): void
}

export interface DatagramTransport {
  /** Listens. Sockets may share a port; the kernel keeps each client on one. Rejects with the system's error. */
  bind(host: string, port: number, owner: DatagramOwner): Promise<DatagramSocket>
  /** A socket on its own port, for this peer only. Throws system errors. @param source see `Transport.connect` */
  connect(host: string, port: number, owner: DatagramOwner, source?: string): DatagramSocket
}

/** The requested kernel buffer for bursts, in bytes. The kernel may grant less. */
const receiveBufferBytes = 1024 * 1024
/** The most bytes that one socket may queue for sending. */
export const maxQueuedBytes = 1024 * 1024

function isNumeric(
  address: string,
  _options: unknown,
  done: (error: Error | null, address: string, family: number) => void,
): void {
  done(null, address, address.includes(':') ? 6 : 4)
}

class NodeDatagrams implements DatagramSocket {
  readonly #socket: Socket
  /** ECONNREFUSED is reported to the next send or read, whichever comes first. */
  readonly #sent: ((error: Error | null) => void) | undefined
  #closed = false

  constructor(socket: Socket, connected: boolean, owner: DatagramOwner) {
    this.#socket = socket
    this.#sent = connected
      ? (error) => {
          if (error !== null && error !== undefined && !this.#closed) owner.failed(codeOf(error))
        }
      : undefined
    socket.on('message', (data, from) => owner.received(data, from))
    socket.on('error', (error) => {
      if (!this.#closed) owner.failed(codeOf(error))
    })
  }

  send(data: Buffer, to?: DatagramPeer): boolean {
    if (this.#closed || this.#socket.getSendQueueSize() + data.length > maxQueuedBytes) return false
    try {
      if (to === undefined) this.#socket.send(data, this.#sent)
      // A failure to send a response (no route, a fence) is a lost datagram.
      else this.#socket.send(data, to.port, to.address)
      return true
    } catch {
      // Sending throws for port 0, and on a socket whose failed connect has not been reported yet.
      return false
    }
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#socket.close()
  }
}

function socketFor(host: string, listens: boolean): Socket {
  return createSocket({
    type: host.includes(':') ? 'udp6' : 'udp4',
    lookup: isNumeric,
    ...(listens ? { reusePort: true, recvBufferSize: receiveBufferBytes } : {}),
  })
}

/** `DatagramTransport.bind` for a wildcard address, on every transport. */
export async function bindWildcard(host: string, port: number, owner: DatagramOwner): Promise<DatagramSocket> {
  const { WildcardDatagrams } = await importWildcardDatagrams()
  return new WildcardDatagrams({ host, port, receiveBufferBytes }, owner)
}

export function createNodeDatagrams(): DatagramTransport {
  return {
    bind(host, port, owner) {
      if (isWildcard(host)) return bindWildcard(host, port, owner)
      return new Promise((resolve, reject) => {
        const socket = socketFor(host, true)
        const failed = (error: Error): void => {
          socket.close()
          reject(error)
        }
        socket.once('error', failed)
        socket.bind({ address: host, port, exclusive: true }, () => {
          socket.off('error', failed)
          resolve(new NodeDatagrams(socket, false, owner))
        })
      })
    },

    connect(host, port, owner, source = '') {
      const fd = source === '' ? undefined : datagramsFrom(source)
      const socket = socketFor(host, false)
      let failure: Error | undefined
      const failed = (error: Error): void => void (failure = error)
      socket.once('error', failed)
      if (fd !== undefined) socket.bind({ fd, exclusive: true })
      socket.connect(port, host)
      socket.off('error', failed)
      if (failure !== undefined) {
        socket.close()
        throw failure
      }
      return new NodeDatagrams(socket, true, owner)
    },
  }
}
