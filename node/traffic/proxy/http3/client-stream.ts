/** The client side of an exchange over HTTP/3. A connection uses the object for one stream after the other. */
import { clientRetryMs } from '../http/connection-reuse.ts'
import { DeferredRequest, expectsNoBody } from '../http/deferred-request.ts'
import { DiscardBudget, maxDiscardIdleMs } from '../http/discard-budget.ts'
import { Exchange, Phase } from '../http/exchange.ts'
import { grpcErrorFields } from '../http/grpc.ts'
import { ascii } from '../http/message/bytes.ts'
import { codeOfFault, type LocalReply } from '../http/message/errors.ts'
import { FieldBlock, malformed } from '../http/message/field-block.ts'
import { Fault, Method, type Head } from '../http/message/head.ts'
import { addRequestFraming, grpcReplyFields, offersConnectionAuth } from '../http/multiplexed.ts'
import type { Router } from '../http/router.ts'
import type { Downstream } from '../http/stream.ts'
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import { ReceiveWindow, type WindowPath } from '../shared/receive-window.ts'
import { ListenerField } from '../shared/memory.ts'
import type { Coalescing } from '../tls/coalescing.ts'
import {
  H3Code,
  type QuicFields,
  type QuicResetSource,
  type QuicStream,
  type QuicStreamHandler,
} from '../transport/quic/quic.ts'
import type { ConnectionFacts } from '../transport/transport.ts'
import type { QuicPeer } from './peer.ts'
import { linesFor, writeReplyLines, writeResponseLines } from './write-head.ts'
import type { Destination } from '../runtime/destinations.ts'

/** What the streams of a connection share. */
export interface ClientConnection {
  /** Undefined: the connection was not made for a server name. */
  readonly coalescing: Coalescing | undefined
  /** A request on it has had credentials that authenticate a connection. */
  triedSignIn: boolean
  /** Until then, a request may be the retry of a refused stream. */
  expectsRetryUntilMs: number
  readonly destination: Destination | undefined
  /** What is recorded for a request that ends early. */
  readonly abortCode: ErrorCode
  /** Charges a useless request to the connection's budget. */
  countReset(): void
  /** Takes back the charge for a request that the client has cancelled after a long wait. */
  refundReset(): void
  /** Sends GOAWAY, and closes the connection after its open requests. */
  drain(): void
  /** The exchange is over. */
  recycle(stream: ClientStream): void
}

const resetCodes: Partial<Record<ErrorCode, number>> = {
  'http3-protocol-error': H3Code.MESSAGE_ERROR,
  'http1-required': H3Code.VERSION_FALLBACK,
  'client-timeout': H3Code.REQUEST_CANCELLED,
}

/** More than in the other versions, because beyond it Chromium loses the response. */
export const maxDiscardBytes = 256 * 1024 * 1024

const headBlock = new FieldBlock(3)
/** Separate, because one exchange can resume another stream while its own head is still in use. */
const trailerBlock = new FieldBlock(3)

export class ClientStream implements Downstream, QuicStreamHandler {
  readonly connection: ConnectionFacts
  address: Uint8Array
  forwarded: Downstream['forwarded'] = undefined
  readonly port: number
  isTrustedProxy: boolean | undefined = undefined
  secure = true
  readonly certificateFields: Uint8Array | undefined
  readonly relaysChunks = false
  reused = false
  requestComplete = false
  /** Unused here, because a stream carries only one exchange. */
  lastExchange = false
  activeMs = 0
  /** Its position among the connection's open streams; -1: it has no stream. */
  index = -1
  readonly #runtime: Runtime
  readonly #listener: ListenerRuntime
  readonly #client: ClientConnection
  readonly #exchange: Exchange
  #stream!: QuicStream
  #method = 0
  #deferred: DeferredRequest | undefined
  /** Bytes that Content-Length still promises; -1: there is none. */
  #remaining = -1
  #responseComplete = false
  /** Set after an early response, until the request has ended. */
  #discard: DiscardBudget | undefined
  /** Response bytes that the client had acknowledged at the last sweep. */
  #acknowledged = 0

  constructor(router: Router, client: ClientConnection, peer: QuicPeer) {
    this.#runtime = router.runtime
    this.#listener = router.listener
    this.#client = client
    this.connection = peer.connection
    this.address = peer.address
    this.port = peer.port
    this.certificateFields = peer.certificateFields
    this.#exchange = new Exchange(router, this)
  }

  attach(stream: QuicStream, index: number): void {
    this.#stream = stream
    this.index = index
  }

  /** No stream will follow. */
  close(): void {
    this.#exchange.close()
  }

  get addressText(): string {
    return (this.forwarded ?? this.connection).remoteAddress
  }
  get replaceForwarded(): boolean {
    return this.#listener.plan.replaceForwarded || this.isTrustedProxy === false
  }

  // — the request, from the stream —

  onHead(fields: QuicFields, last: boolean): void {
    const { plan, tls } = this.#listener
    const { shared, requestHead: head } = this.#runtime
    this.activeMs = this.#runtime.nowMs
    this.reused = this.#stream.id > 0 && this.activeMs >= this.#client.expectsRetryUntilMs
    this.lastExchange = this.#responseComplete = false
    this.requestComplete = last
    this.#method = Method.other
    this.#deferred = this.#discard = undefined
    this.#acknowledged = 0
    headBlock.begin(plan.maxHeadBytes, false)
    fields.feed(headBlock)
    shared.addListener(plan.slot, ListenerField.requests, 1)
    this.#client.destination?.countRequest()
    shared.addListener(plan.slot, ListenerField.http3Requests, 1)
    shared.addListener(plan.slot, ListenerField.bytesIn, headBlock.size)
    if (fields.truncated) return this.#refuse(Fault.tooManyFields)
    // The extended CONNECT is not offered, so browsers open WebSockets over TCP.
    if (headBlock.protocol !== undefined) return this.#refuse(malformed)
    const fault = headBlock.parseRequest(head, plan.maxHeaders)
    if (fault !== 0 || (last && head.contentLength > 0)) return this.#refuse(fault === 0 ? malformed : fault)
    this.#method = head.method
    this.#remaining = head.contentLength
    if (head.signsIn) {
      this.#client.triedSignIn = true
      return this.#exchange.refuse('http1-required', head)
    }
    if (this.#client.coalescing?.isMisdirected(head, tls) === true)
      return this.#exchange.refuse('misdirected-request', head)
    if (!last && expectsNoBody(head)) {
      this.#deferred = new DeferredRequest(this, this.#exchange, head)
      return
    }
    addRequestFraming(head, last)
    this.#exchange.begin(head, last)
  }

  #refuse(fault: number): void {
    this.#exchange.refuse(fault === malformed ? 'http3-protocol-error' : codeOfFault(fault), undefined, fault)
    if (fault === malformed || fault === Fault.tooManyFields) this.#client.countReset()
  }

  onData(bytes: Buffer, start: number, end: number, last: boolean): void {
    const exchange = this.#exchange
    if (this.#discard !== undefined) return this.#discardData(end - start, last)
    // nghttp3 checks this too. A byte too many would be the start of another request to an HTTP/1.1 member.
    if (this.#remaining >= 0 && ((this.#remaining -= end - start) < 0 || (last && this.#remaining > 0)))
      return this.#failMalformed()
    if (this.#deferred?.isWaiting === true) return this.#deferred.data(bytes, start, end, last)
    this.#received(end - start)
    if (last) this.requestComplete = true
    if ((end === start && !last) || !exchange.admitBody(end - start)) return
    if (!exchange.requestBody.data(bytes, start, end, last) && this.#discard === undefined) this.#stream.paused = true
  }

  onTrailers(fields: QuicFields): void {
    if (this.#discard !== undefined) return this.#finish()
    trailerBlock.begin(this.#listener.plan.maxHeadBytes, true)
    fields.feed(trailerBlock)
    const lines = trailerBlock.requestTrailers
    if (lines === undefined || fields.truncated || this.#remaining > 0) return this.#failMalformed()
    // Trailers alone do not make a body.
    if (lines.length === 0 || this.#deferred?.isWaiting === true) return this.onData(lines, 0, 0, true)
    this.#received(lines.length)
    this.requestComplete = true
    this.#exchange.requestBody.trailers(lines)
  }

  #failMalformed(): void {
    this.#stream.abort(H3Code.MESSAGE_ERROR)
    this.onReset(H3Code.MESSAGE_ERROR, 'local')
    this.#client.countReset()
  }

  #received(bytes: number): void {
    this.activeMs = this.#runtime.nowMs
    this.#runtime.shared.addListener(this.#listener.plan.slot, ListenerField.bytesIn, bytes)
    this.#exchange.bytesIn += bytes
  }

  openWindow(path: WindowPath): ReceiveWindow {
    return new ReceiveWindow(this.#runtime.windows, path, this.address)
  }

  pauseRequest(): void {
    this.#stream.paused = true
  }

  resumeRequest(): void {
    const stream = this.#stream
    if (this.#deferred !== undefined) {
      stream.paused = false
      this.#deferred.deliverFirst()
      if (stream.paused) return
    }
    stream.resume()
  }

  onReset(_code: number, source: QuicResetSource): void {
    if (source === 'peer' && this.#exchange.queued?.hasWaitedLong === true) this.#client.refundReset()
    const code = source === 'budget' ? 'resource-limit' : this.#client.abortCode
    if (this.#discard === undefined) this.#exchange.abort(source === 'local' ? 'http3-protocol-error' : code)
    this.#client.recycle(this)
  }

  // — the response, from the exchange —

  /** As in HTTP/2: a client that has authenticated over HTTP/1.1 would take a new challenge here for a failure. */
  needsHttp1(head: Head): boolean {
    return this.#client.triedSignIn && offersConnectionAuth(head)
  }

  head(head: Head, last: boolean): void {
    const lines = linesFor(head, 0)
    this.#sendHead(head.status, lines, writeResponseLines(lines, head), last)
  }

  reply(reply: LocalReply, head: Head, code: ErrorCode | ''): void {
    const { grpcStatus } = this.#exchange
    const isCall = grpcStatus >= 0
    const fields = isCall ? grpcReplyFields(grpcStatus, reply, code) : reply.fields
    const last = isCall || reply.body.length === 0 || this.#method === Method.head
    const lines = linesFor(head, fields.length)
    this.#sendHead(isCall ? 200 : reply.status, lines, writeReplyLines(lines, fields, head), last)
    if (!last) this.data(reply.body, 0, reply.body.length, true)
  }

  #sendHead(status: number, lines: Buffer, length: number, last: boolean): void {
    this.#written(length, last)
    this.#stream.sendHead(status, lines, length, last)
  }

  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    this.#written(end - start, last)
    return this.#stream.send(bytes, start, end, last)
  }

  trailers(fields: Buffer): void {
    if (fields.length === 0) return void this.data(fields, 0, 0, true)
    this.#written(fields.length, true)
    this.#stream.sendTrailers(fields)
  }

  #written(bytes: number, last: boolean): void {
    this.#responseComplete = last
    this.#runtime.shared.addListener(this.#listener.plan.slot, ListenerField.bytesOut, bytes)
    this.#exchange.bytesOut += bytes
  }

  flush(): boolean {
    return true
  }

  onWritable(): void {
    this.activeMs = this.#runtime.nowMs
    this.#exchange.resumeResponse()
  }

  refuseStream(): void {
    this.#client.expectsRetryUntilMs = this.#runtime.nowMs + clientRetryMs
    this.#stream.abort(H3Code.REQUEST_REJECTED)
    this.#client.recycle(this)
  }

  /** A gRPC response that has begun ends with a status that names the cause; any other one is reset. */
  reset(code: ErrorCode): void {
    const { grpcStatus, status } = this.#exchange
    if (grpcStatus > 0 && status === 200 && code !== 'client-timeout' && !this.#responseComplete) {
      this.#stream.sendTrailers(ascii(grpcErrorFields(grpcStatus, code)))
      this.#stream.finish()
    } else this.#stream.abort(resetCodes[code] ?? H3Code.INTERNAL_ERROR)
    this.#client.recycle(this)
  }

  /** After an early response, discards the rest of the request: Chromium reads no response until its upload ends. */
  done(): void {
    if (!this.#responseComplete) {
      this.#stream.abort(H3Code.INTERNAL_ERROR)
      this.#client.recycle(this)
    } else if (this.requestComplete || this.#exchange.isGrpc) this.#finish()
    else if (this.#remaining > maxDiscardBytes) this.#stopUpload()
    else {
      this.#discard = new DiscardBudget(this.#runtime.nowMs, maxDiscardIdleMs, maxDiscardBytes)
      this.resumeRequest()
    }
  }

  #discardData(bytes: number, last: boolean): void {
    this.#runtime.shared.addListener(this.#listener.plan.slot, ListenerField.bytesIn, bytes)
    if (last) this.#finish()
    else if (!this.#discard!.spend(bytes, this.#runtime.nowMs)) this.#stopUpload()
  }

  /** Sends STOP_SENDING (RFC 9114 §4.1). Chromium then waits for as long as the connection stays open. */
  #stopUpload(): void {
    this.#finish()
    this.#client.drain()
  }

  #finish(): void {
    this.#stream.finish()
    this.#client.recycle(this)
  }

  tunnel(): void {
    throw new Error('a request over HTTP/3 cannot ask for an upgrade')
  }

  // — deadlines —

  sweep(nowMs: number): void {
    const exchange = this.#exchange
    if (this.#discard !== undefined) return this.#discard.isExhausted(nowMs) ? this.#stopUpload() : undefined
    if (this.#deferred?.isWaiting === true) return this.#deferred.sweep(nowMs)
    if (exchange.expire(nowMs)) return
    // A streaming call leaves its request open while it waits for the member.
    const awaitsBody = !this.requestComplete && !this.#stream.paused && !exchange.isGrpc
    if (exchange.phase < Phase.awaited || !(awaitsBody || exchange.responsePaused)) return exchange.sweep(nowMs)
    // A client that still acknowledges data is only slow.
    const acknowledged = exchange.responsePaused ? this.#stream.acknowledged() : this.#acknowledged
    if (acknowledged > this.#acknowledged) {
      this.#acknowledged = acknowledged
      this.activeMs = nowMs
    } else if (nowMs - this.activeMs >= this.#listener.plan.clientIdleMs) exchange.fail('client-timeout')
  }
}
