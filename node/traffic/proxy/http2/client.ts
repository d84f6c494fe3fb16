/** The client side of HTTP/2: one connection, its streams' exchanges, and its graceful end (RFC 9113 §6.8). */
import { unpooledAscii } from '../http/message/bytes.ts'
import type { Router } from '../http/router.ts'
import type { ListenerRuntime, Runtime, Timed } from '../runtime/runtime.ts'
import { noEntry } from '../shared/linked-list.ts'
import { ListenerField } from '../shared/memory.ts'
import { Coalescing } from '../tls/coalescing.ts'
import { certificateFields } from '../tls/client-certificate.ts'
import { SlowPeer } from '../transport/slow-peer.ts'
import type { Connection, ConnectionOwner } from '../transport/transport.ts'
import { ClientStream, type ClientConnection } from './client-stream.ts'
import { Code, maxStreamId } from '../../../base/http2/frames.ts'
import { Session, type SessionOwner } from './session.ts'
import { noHandler, type Http2Stream, type StreamHandler } from './stream.ts'
import type { Destination } from '../runtime/destinations.ts'

/** `announced`: the first GOAWAY is sent, and requests that were on their way are still accepted. */
const State = { open: 0, announced: 1, draining: 2, lingering: 3, closed: 4 } as const

/** The longest wait for the PING that tells that the client has seen the first GOAWAY. */
const announceMs = 2000
/** How long the client has to read the last frames, before a close could overtake them with a reset. */
const lingerMs = 2000
/** An idle connection lets go of all but one of its exchanges after this time. */
const spareMs = 1000
/** A handover does not wait for a connection that has been silent this long. */
const longRequestMs = 1000

export class Http2Client implements ConnectionOwner, SessionOwner, ClientConnection, Timed {
  readonly connection: Connection
  readonly address: Uint8Array
  readonly port: number
  readonly secure: boolean
  readonly certificateFields: Uint8Array | undefined
  readonly coalescing: Coalescing | undefined
  triedSignIn = false
  /** Set on a wildcard listener. */
  destination: Destination | undefined
  readonly #router: Router
  readonly #runtime: Runtime
  readonly #listener: ListenerRuntime
  readonly #session: Session
  readonly #gone: () => void
  readonly #spares: ClientStream[] = []
  #timed = noEntry
  #state: number = State.open
  #stateSinceMs: number
  /** When a stream last began or ended. */
  #activeMs: number
  #slow: SlowPeer | undefined

  constructor(router: Router, connection: Connection, port: number, gone: () => void) {
    const { runtime, listener } = router
    const { tls } = connection
    this.#router = router
    this.#runtime = runtime
    this.#listener = listener
    this.#gone = gone
    this.connection = connection
    this.port = port
    this.address = unpooledAscii(connection.remoteAddress)
    this.secure = tls !== undefined
    this.certificateFields =
      tls !== undefined && listener.plan.tls?.forwardHeaders === true ? certificateFields(tls) : undefined
    this.coalescing = tls === undefined || tls.serverName === '' ? undefined : new Coalescing(tls.serverName)
    this.#stateSinceMs = this.#activeMs = runtime.nowMs
    this.#session = new Session(connection, this, runtime, listener.plan.http2.maxStreams)
    runtime.shared.addListener(listener.plan.slot, ListenerField.http2Connections, 1)
    connection.owner = this
    this.#timed = runtime.timed.add(this)
  }

  // — streams —

  get maxHeadBytes(): number {
    return this.#listener.plan.maxHeadBytes
  }

  accept(stream: Http2Stream): StreamHandler {
    this.#activeMs = this.#runtime.nowMs
    return (this.#spares.pop() ?? new ClientStream(this.#router, this)).attach(stream)
  }

  recycle(stream: ClientStream): void {
    if (this.#state === State.closed) stream.close()
    else this.#spares.push(stream)
  }

  onStreamClosed(): void {
    this.#activeMs = this.#runtime.nowMs
    if (this.#state === State.draining && this.#session.streams.size === 0) this.#linger()
  }

  onSettings(): void {}
  onGoaway(): void {}

  // — the connection —

  connected(): void {}

  received(_connection: Connection, buffer: Buffer, start: number, end: number): void {
    this.#session.received(buffer, start, end)
  }

  drained(): void {
    this.#session.drained()
  }

  /** A client that can send no window updates can receive no responses. */
  ended(): void {
    if (this.#state !== State.lingering) this.#session.stop()
    if (this.#state !== State.lingering || this.connection.flushed) this.close()
  }

  closed(): void {
    this.#state = State.closed
    this.#session.closed()
    for (const spare of this.#spares.splice(0)) spare.close()
    this.#timed.remove()
    this.#runtime.shared.closeConnection(this.#listener.plan.slot)
    this.#gone()
  }

  onFailure(code: number): void {
    const isLimit = code === Code.ENHANCE_YOUR_CALM
    this.#runtime.error(this.#listener, isLimit ? 'http2-limit' : 'http2-protocol-error')
    this.#linger()
    if (isLimit) this.connection.pause()
  }

  // — closing —

  /** The listener is being removed: send GOAWAY, and complete the requests in flight. */
  drain(): void {
    if (this.#state !== State.open) return
    this.#enter(State.announced)
    this.#session.goaway(maxStreamId)
    this.#session.ping()
  }

  onPingAck(): void {
    if (this.#state === State.announced) this.#stopAccepting()
  }

  #stopAccepting(): void {
    this.#enter(State.draining)
    this.#session.goaway(this.#session.lastId)
    if (this.#session.streams.size === 0) this.#linger()
  }

  /** The VIP goes to another node in a moment. @returns whether it is worth waiting for this client */
  finish(): boolean {
    this.drain()
    const { nowMs } = this.#runtime
    if (this.#state === State.announced) return nowMs - this.#stateSinceMs < longRequestMs
    if (this.#state === State.lingering) return !this.connection.flushed && nowMs - this.#activeMs < longRequestMs
    return this.#session.streams.list.some(
      ({ handler, flushed }) =>
        (handler === noHandler && !flushed) ||
        (handler instanceof ClientStream && nowMs - handler.activeMs < longRequestMs),
    )
  }

  /** Closes at once. */
  close(): void {
    this.#session.stop()
    this.connection.close()
  }

  #linger(): void {
    this.#enter(State.lingering)
    this.#session.stop()
    this.connection.end()
  }

  #enter(state: number): void {
    this.#state = state
    this.#stateSinceMs = this.#runtime.nowMs
  }

  // — deadlines —

  sweep(nowMs: number): void {
    const { plan } = this.#listener
    const { streams, peer } = this.#session
    const inStateMs = nowMs - this.#stateSinceMs
    if (this.#state === State.lingering) {
      this.#slow ??= new SlowPeer()
      const isStuck = this.#slow.isIdle(this.connection, this.#stateSinceMs, nowMs, plan.clientIdleMs)
      if (inStateMs >= lingerMs && (this.connection.flushed || isStuck)) this.close()
    } else if (this.#state === State.announced && inStateMs >= announceMs) this.#stopAccepting()
    else if (streams.size > 0) {
      for (let i = streams.size - 1; i >= 0; i = Math.min(i, streams.size) - 1)
        this.#sweepStream(streams.list[i]!, nowMs)
    } else if (!peer.known && inStateMs >= plan.requestHeadMs) {
      this.#runtime.error(this.#listener, 'request-timeout')
      this.#stopAccepting()
    } else if (nowMs - this.#activeMs >= this.#runtime.memory.keepAliveMs(plan.keepAliveMs)) this.drain()
    else if (this.#spares.length > 1 && nowMs - this.#activeMs >= spareMs)
      for (const spare of this.#spares.splice(1)) spare.close()
  }

  /** A stream without a handler waits for the client to take the end of its response, or to end its request. */
  #sweepStream(stream: Http2Stream, nowMs: number): void {
    if (stream.handler.sweep !== undefined) return stream.handler.sweep(nowMs)
    stream.expireDiscard(nowMs)
    if (stream.flushed || !stream.isIdle(0, nowMs, this.#listener.plan.clientIdleMs)) return
    this.#runtime.error(this.#listener, 'client-timeout')
    stream.abort(Code.CANCEL)
  }
}
