/**
 * One replication connection between two members: a WebSocket over mutual TLS, opened by either. It starts with a
 * handshake (a `hello` frame from each side), then carries frames, and detects a silent peer.
 */
import type { Socket } from 'node:net'
import type { WebSocket } from 'ws'
import type { NodeId } from '../core/types.ts'
import { commonProtocol, noCommonProtocol, peerTooOld, type OldestPeer, type Versions } from '../contract/versions.ts'
import { decodeFrame, encodeFrame, type Frame, type ReceivedFrame } from './wire.ts'

/** The reason for closing a stream when only one side has been through `haechi recover`. */
export const otherGeneration =
  'it is of another generation of this cluster: one of the two has been recovered with haechi recover'

/** A connection is closed after this many consecutive liveness checks without received data. */
const silentChecks = 3

export interface StreamHandlers {
  /** Called once both sides have completed the `hello` handshake. Frames may be sent from then on. */
  ready(stream: Stream, session: Uint8Array, key: Uint8Array): void
  frame(stream: Stream, frame: ReceivedFrame): void
  /** Called if the peer is authenticated but is too old or shares no protocol version with this node. `closed` follows. */
  refused(stream: Stream, versions: Versions, why: string): void
  closed(stream: Stream, why: string): void
}

export interface StreamOptions {
  readonly self: NodeId
  /** The name in the peer's certificate. */
  readonly peer: NodeId
  /** Fingerprint of the peer's certificate. */
  readonly fingerprint: string
  readonly clusterId: string
  readonly versions: Versions
  readonly oldestPeer: OldestPeer | undefined
  /**
   * The peer was too old last time, so its `hello` is awaited before this node sends its own. An old peer that gets
   * one counts the stream as working, and dials again without a back-off.
   */
  readonly awaitsHello: boolean
  /** Whether this node opened the connection. */
  readonly dialled: boolean
  readonly session: Uint8Array
  readonly key: Uint8Array
}

export class Stream {
  readonly peer: NodeId
  /** The node that opened the connection. */
  readonly dialler: NodeId
  readonly session: Uint8Array
  /** SHA-256 (hex) of the peer's certificate. */
  readonly fingerprint: string
  readonly #options: StreamOptions
  readonly #socket: WebSocket
  readonly #raw: Socket
  readonly remoteAddress: string | undefined
  readonly #handlers: StreamHandlers
  /** The peer's versions and the negotiated protocol version; undefined until its `hello` frame arrives. */
  #agreed: { readonly versions: Versions; readonly protocol: number } | undefined
  #closed = false
  #bytesSeen = 0
  readonly #ended = Promise.withResolvers<void>()
  #silent = 0

  constructor(socket: WebSocket, raw: Socket, options: StreamOptions, handlers: StreamHandlers) {
    this.peer = options.peer
    this.dialler = options.dialled ? options.self : options.peer
    this.session = options.session
    this.fingerprint = options.fingerprint
    this.#options = options
    this.#socket = socket
    this.#raw = raw
    this.remoteAddress = raw.remoteAddress
    this.#handlers = handlers
    raw.setNoDelay(true)
    socket.binaryType = 'nodebuffer'
    socket.on('message', (data: Buffer, isBinary: boolean) => this.#received(data, isBinary))
    socket.on('error', (error) => this.#end(error.message))
    socket.on('close', (code, reason) => this.#end(reason.length > 0 ? reason.toString() : `closed (${code})`))
    if (!options.awaitsHello) this.#sendHello()
  }

  #sendHello(): void {
    const { self, clusterId, session, key, versions } = this.#options
    this.send({ kind: 'hello', id: self, clusterId, session, key, versions })
  }

  get ready(): boolean {
    return this.#agreed !== undefined && !this.#closed
  }
  /** The negotiated protocol version; undefined until the peer's `hello` frame arrives. */
  get protocol(): number | undefined {
    return this.#agreed?.protocol
  }
  /** The versions that the peer announced; undefined until its `hello` frame arrives. */
  get versions(): Versions | undefined {
    return this.#agreed?.versions
  }
  get ended(): Promise<void> {
    return this.#ended.promise
  }
  /** The peer's IP address; undefined once the connection has closed. */
  get bufferedBytes(): number {
    return this.#socket.bufferedAmount
  }

  send(frame: Frame, sent?: (error?: Error) => void): void {
    this.sendEncoded(encodeFrame(frame), sent)
  }

  sendEncoded(data: Buffer, sent?: (error?: Error) => void): void {
    if (this.#socket.readyState !== 1) {
      sent?.(new Error('the stream is closed'))
      return
    }
    this.#socket.send(data, { binary: true, compress: false }, sent)
  }

  /** Sends the frames of the rest of the current callback in one write, when it returns. */
  gatherWrites(): void {
    this.#raw.cork()
    process.nextTick(() => this.#raw.uncork())
  }

  /**
   * Call at a regular interval. Ends the stream after `silentChecks` calls without received data. It counts calls
   * rather than time, so that a pause of this process is not mistaken for a silent peer.
   */
  checkAlive(): void {
    const bytes = this.#raw.bytesRead
    this.#silent = bytes === this.#bytesSeen ? this.#silent + 1 : 0
    this.#bytesSeen = bytes
    if (this.#silent >= silentChecks) this.terminate('silent')
  }

  /** Closes the stream after sending the queued frames. */
  close(why: string): void {
    this.#socket.close(1000, why)
    // The peer may be down, so limit the wait for its close frame.
    setTimeout(() => this.terminate(why), 1000).unref()
  }

  terminate(why: string): void {
    this.#socket.terminate()
    this.#end(why)
  }

  #received(data: Buffer, isBinary: boolean): void {
    if (this.#closed) return
    const frame = isBinary ? decodeFrame(data) : undefined
    if (frame === undefined) return this.terminate('an unintelligible frame')
    if (frame.kind === 'hello') {
      const { self, peer, clusterId, versions, oldestPeer, awaitsHello } = this.#options
      if (this.#agreed !== undefined) return this.terminate('a second hello')
      if (isOtherGeneration(frame.clusterId, clusterId)) return this.terminate(otherGeneration)
      if (frame.clusterId !== clusterId || frame.id !== peer || frame.id === self)
        return this.terminate('it is not who it should be')
      if (oldestPeer !== undefined && frame.versions.commandLevel < oldestPeer.commandLevel) {
        this.#handlers.refused(this, frame.versions, peerTooOld(peer, frame.versions, oldestPeer))
        return this.close('too old')
      }
      if (awaitsHello) this.#sendHello()
      const protocol = commonProtocol(versions.protocol, frame.versions.protocol)
      if (protocol === undefined) {
        const why = noCommonProtocol(versions, peer, frame.versions)
        this.#handlers.refused(this, frame.versions, why)
        // Close gracefully, so that the peer still receives this node's `hello` frame and sees the version mismatch.
        return this.close('no common protocol')
      }
      this.#agreed = { versions: frame.versions, protocol }
      this.#handlers.ready(this, frame.session, frame.key)
      return
    }
    if (this.#agreed === undefined) return this.terminate('no hello')
    this.#handlers.frame(this, frame)
  }

  #end(why: string): void {
    if (this.#closed) return
    this.#closed = true
    this.#ended.resolve()
    this.#handlers.closed(this, why)
  }
}

/** Whether two cluster names (`<cluster id>` or `<cluster id>/<recovery count>`) differ only in the count. */
function isOtherGeneration(a: string, b: string): boolean {
  return a !== b && a.split('/')[0] === b.split('/')[0]
}
