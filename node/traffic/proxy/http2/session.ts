/**
 * One HTTP/2 connection, on either side (RFC 9113): frames to streams, settings, the connection's flow control, and the
 * limits on what a client may send.
 */
import { HpackDecoder, maxBlockBytes } from '../../../base/hpack/decoder.ts'
import { deliveryOf } from '../transport/delivery.ts'
import type { Connection } from '../transport/transport.ts'
import { UnsentLimit } from '../transport/unsent-limit.ts'
import { ByteQueue } from '../shared/byte-queue.ts'
import type { WindowPath } from '../shared/receive-window.ts'
import type { Runtime } from '../runtime/runtime.ts'
import { FieldBlock, maxDecodedBytes } from '../http/message/field-block.ts'
import { FrameReader, type FrameSink } from '../../../base/http2/frame-reader.ts'
import { FrameWriter } from './frame-writer.ts'
import {
  Code,
  defaultWindow,
  Flag,
  Frame,
  frameFault,
  maxFrameBytes,
  maxStreamId,
  maxWindow,
  preface,
  read31,
} from '../../../base/http2/frames.ts'
import * as limits from './limits.ts'
import { PeerSettings, settingsPayload } from './settings.ts'
import { Http2Stream, type ResetSource, type StreamHandler } from './stream.ts'
import { StreamTable } from './stream-table.ts'

type SessionRuntime = Pick<Runtime, 'nowMs' | 'windows'>

export interface SessionOwner {
  /** The size limit of a request head. */
  readonly maxHeadBytes: number
  /** Server side: returns the handler of a new stream. */
  accept(stream: Http2Stream): StreamHandler
  onSettings(): void
  onPingAck(): void
  onGoaway(): void
  onStreamClosed(): void
  /** The peer has broken the protocol or a limit. The session is over. @param code one of `Code` */
  onFailure(code: number): void
}

/** Blocks are decoded and used one at a time. */
const fields = new FieldBlock(2)
const nothing = Buffer.alloc(0)

/** A field block whose CONTINUATION frames are arriving. */
class PartialBlock extends ByteQueue {
  frames = 0
}

export class Session implements FrameSink, WindowPath {
  readonly connection: Connection
  readonly runtime: SessionRuntime
  readonly isServer: boolean
  readonly streams = new StreamTable()
  readonly peer = new PeerSettings()
  /** Nothing more is read or written. */
  over = false
  sendWindow = defaultWindow
  shortestRoundTripMs = Infinity
  /** The highest stream id so far. */
  lastId = 0

  readonly #owner: SessionOwner
  readonly #reader = new FrameReader(this)
  readonly #writer: FrameWriter
  readonly #decoder = new HpackDecoder(fields)
  readonly #maxStreams: number
  readonly #resets: limits.Budget | undefined
  readonly #control: limits.Budget | undefined
  /** Bytes of the client's preface that have not arrived yet. */
  #prefaceLeft: number
  /** Received since the connection's window was last renewed. */
  #receivedBytes = 0
  /** From this side's GOAWAY: later streams are refused. */
  #lastAcceptedId = maxStreamId
  readonly #recentResets: number[] = []
  /** Streams that wait to send, in the order of their turns. */
  readonly #blocked: Http2Stream[] = []
  #readingPaused = false
  #hopRoundTripMs: number | undefined
  #unsent: UnsentLimit | undefined

  // The HEADERS frame of the current field block.
  #blockId = 0
  #blockEndsStream = false
  #blockDependsOnItself = false
  #partial: PartialBlock | undefined
  /** The stream whose head was delivered last, with no data after it yet. */
  #afterHead: Http2Stream | undefined

  /** Sends this side's preface. @param maxStreams that a client may open; 0: this side is the client */
  constructor(connection: Connection, owner: SessionOwner, runtime: SessionRuntime, maxStreams: number) {
    this.connection = connection
    this.isServer = maxStreams > 0
    this.#owner = owner
    this.runtime = runtime
    this.#maxStreams = maxStreams
    this.#writer = new FrameWriter(connection)
    this.#prefaceLeft = this.isServer ? preface.length : 0
    this.#resets = this.isServer ? limits.resetBudget(maxStreams) : undefined
    this.#control = this.isServer ? limits.controlBudget() : undefined
    if (!this.isServer) this.#writer.preface(preface)
    this.#writer.frame(Frame.settings, 0, 0, settingsPayload(maxStreams, owner.maxHeadBytes))
    this.writeWindowUpdate(0, limits.connectionWindow - defaultWindow)
  }

  get nowMs(): number {
    return this.runtime.nowMs
  }
  get hopRoundTripMs(): number {
    return (this.#hopRoundTripMs ??= deliveryOf(this.connection).minRoundTripMs)
  }
  get minWindow(): number {
    return this.isServer ? defaultWindow : limits.minMemberWindow
  }
  get congested(): boolean {
    return this.#writer.congested
  }

  // — receiving —

  received(bytes: Buffer, start: number, end: number): void {
    let at = start
    for (; this.#prefaceLeft > 0 && at < end && !this.over; at++)
      if (bytes[at] !== preface[preface.length - this.#prefaceLeft--]) this.#fail(Code.PROTOCOL_ERROR)
    if (this.over) return
    this.#reader.read(bytes, at, end)
    this.#headAlone()
    if (!this.isServer || this.#writer.backlog <= limits.maxBacklogBytes || this.over) return
    this.#readingPaused = true
    this.connection.pause()
  }

  #headAlone(): void {
    const stream = this.#afterHead
    this.#afterHead = undefined
    stream?.handler.onHeadAlone()
  }

  onOversizedFrame(): void {
    this.#headAlone()
    this.#fail(this.peer.known ? Code.FRAME_SIZE_ERROR : Code.PROTOCOL_ERROR)
  }

  onFrame(type: number, flags: number, id: number, bytes: Buffer, start: number, end: number): boolean {
    if (this.#afterHead !== undefined && !(type === Frame.data && id === this.#afterHead.id)) this.#headAlone()
    if (this.over) return false
    const isInOrder =
      this.#partial === undefined
        ? type !== Frame.continuation && (this.peer.known || (type === Frame.settings && (flags & Flag.ack) === 0))
        : type === Frame.continuation && id === this.#blockId
    const fault = isInOrder ? frameFault(type, flags, id, bytes, start, end) : Code.PROTOCOL_ERROR
    if (fault !== Code.NO_ERROR) this.#fail(fault)
    else if (type === Frame.data) this.#data(flags, id, bytes, start, end)
    else if (type === Frame.headers) this.#headers(flags, id, bytes, start, end)
    else if (type === Frame.continuation) this.#continuation(flags, bytes, start, end)
    else if (this.#countControl()) this.#controlFrame(type, flags, id, bytes, start, end)
    return !this.over
  }

  /** Only clients open streams, so an even id is never in use. */
  #isIdle(id: number): boolean {
    return id > this.lastId || (id & 1) === 0
  }

  /** Frames that were on their way when this side reset their stream are ignored (§5.1). */
  #wasReset(id: number): boolean {
    return !this.isServer || this.#recentResets.includes(id)
  }

  #data(flags: number, id: number, bytes: Buffer, start: number, end: number): void {
    if (this.#isIdle(id)) return this.#fail(Code.PROTOCOL_ERROR)
    const isPadded = (flags & Flag.padded) !== 0
    const from = isPadded ? start + 1 : start
    const to = isPadded ? end - bytes[start]! : end
    const last = (flags & Flag.endStream) !== 0
    if ((this.#receivedBytes += end - start) >= limits.connectionWindow / 4) this.renewWindow()
    const stream = this.streams.get(id)
    if (to === from && !(last && stream !== undefined) && !this.#countControl()) return
    if (stream !== undefined) {
      if (to > from) this.#control?.earn(limits.controlPerFrame)
      stream.receiveData(bytes, from, to, end - start, last)
    } else if (!this.#wasReset(id)) this.#refuse(id, Code.STREAM_CLOSED)
  }

  #headers(flags: number, id: number, bytes: Buffer, start: number, end: number): void {
    const isPadded = (flags & Flag.padded) !== 0
    const hasPriority = (flags & Flag.priority) !== 0
    const priority = isPadded ? start + 1 : start
    const from = hasPriority ? priority + 5 : priority
    const to = isPadded ? end - bytes[start]! : end
    this.#blockId = id
    this.#blockEndsStream = (flags & Flag.endStream) !== 0
    this.#blockDependsOnItself = hasPriority && read31(bytes, priority) === id
    if ((flags & Flag.endHeaders) !== 0) return this.#fieldBlock(bytes, from, to)
    this.#partial = new PartialBlock()
    this.#partial.add(bytes, from, to)
  }

  #continuation(flags: number, bytes: Buffer, start: number, end: number): void {
    const partial = this.#partial!
    if (++partial.frames > limits.maxContinuations || partial.length + end - start > maxBlockBytes)
      return this.#fail(Code.ENHANCE_YOUR_CALM)
    partial.add(bytes, start, end)
    if ((flags & Flag.endHeaders) === 0) return
    this.#partial = undefined
    this.#fieldBlock(partial.bytes, partial.start, partial.end)
  }

  /** Every block is decoded, even one that is not used, because it changes the dynamic table. */
  #fieldBlock(bytes: Buffer, start: number, end: number): void {
    const id = this.#blockId
    const isNew = this.#isIdle(id)
    if (isNew && !(this.isServer && (id & 1) === 1)) return this.#fail(Code.PROTOCOL_ERROR)
    let stream = isNew ? undefined : this.streams.get(id)
    fields.begin(stream?.handler.maxHeadBytes || this.#owner.maxHeadBytes, stream?.inBody === true)
    if (!this.#decoder.decode(bytes, start, end))
      return this.#fail(fields.size > maxDecodedBytes ? Code.ENHANCE_YOUR_CALM : Code.COMPRESSION_ERROR)
    if (isNew) {
      this.lastId = id
      if (this.#blockDependsOnItself) return this.#refuse(id, Code.PROTOCOL_ERROR)
      if (id > this.#lastAcceptedId || this.streams.size >= this.#maxStreams)
        return this.#refuse(id, Code.REFUSED_STREAM)
      stream = this.#add(id)
      stream.handler = this.#owner.accept(stream)
    } else if (stream === undefined) {
      if (this.#wasReset(id)) this.#countControl()
      else this.#fail(id === this.lastId ? Code.STREAM_CLOSED : Code.PROTOCOL_ERROR)
      return
    }
    stream.receiveFields(fields, this.#blockEndsStream)
    if (!this.isServer && !this.#blockEndsStream) this.#afterHead = stream
  }

  #controlFrame(type: number, flags: number, id: number, bytes: Buffer, start: number, end: number): void {
    const isAck = (flags & Flag.ack) !== 0
    switch (type) {
      case Frame.windowUpdate:
        return this.#windowUpdate(id, read31(bytes, start))
      case Frame.reset:
        return this.#peerReset(id, bytes.readUInt32BE(start))
      case Frame.settings:
        return isAck ? undefined : this.#settings(bytes, start, end)
      case Frame.ping:
        return isAck ? this.#owner.onPingAck() : this.#writer.frame(Frame.ping, Flag.ack, 0, bytes, start, end)
      case Frame.goaway:
        this.#owner.onGoaway()
        return this.isServer ? undefined : this.#loseStreams(read31(bytes, start), Code.REFUSED_STREAM, 'goaway')
      case Frame.priority:
        return read31(bytes, start) === id ? this.#fail(Code.PROTOCOL_ERROR) : undefined
      default:
        // Unknown frames are ignored (§5.5).
        return undefined
    }
  }

  #windowUpdate(id: number, increment: number): void {
    if (id === 0) {
      if (increment === 0) return this.#fail(Code.PROTOCOL_ERROR)
      if ((this.sendWindow += increment) > maxWindow) return this.#fail(Code.FLOW_CONTROL_ERROR)
    } else {
      if (this.#isIdle(id)) return this.#fail(Code.PROTOCOL_ERROR)
      const stream = this.streams.get(id)
      if (stream === undefined) return
      if (increment === 0) return stream.fail(Code.PROTOCOL_ERROR)
      if (!stream.addSendWindow(increment)) return stream.fail(Code.FLOW_CONTROL_ERROR)
    }
    this.#sendBlocked()
  }

  #peerReset(id: number, code: number): void {
    if (this.#isIdle(id)) return this.#fail(Code.PROTOCOL_ERROR)
    const stream = this.streams.get(id)
    if (stream === undefined) return
    this.remove(stream)
    stream.lost(code, 'peer')
    if (!stream.headSent) this.countReset()
  }

  #settings(bytes: Buffer, start: number, end: number): void {
    const { peer } = this
    const before = peer.initialWindow
    const fault = peer.apply(bytes, start, end)
    if (fault !== Code.NO_ERROR) return this.#fail(fault)
    if (peer.shrankTable) this.#writer.resizesTable = true
    if (!this.streams.list.every((stream) => stream.addSendWindow(peer.initialWindow - before)))
      return this.#fail(Code.FLOW_CONTROL_ERROR)
    this.#writer.frame(Frame.settings, Flag.ack, 0, nothing)
    this.#sendBlocked()
    this.#owner.onSettings()
  }

  // — limits —

  #countControl(): boolean {
    if (this.#control?.spend(this.nowMs) === false) this.#fail(Code.ENHANCE_YOUR_CALM)
    return !this.over
  }

  /** Counts a stream that the client cancelled at once or made invalid. */
  countReset(): void {
    if (this.#resets?.spend(this.nowMs) === false) this.#fail(Code.ENHANCE_YOUR_CALM)
  }

  /** A member has responded on a stream. A local reply does not count: it costs a client nothing to get one. */
  countResponse(): void {
    this.#resets?.earn(1)
  }

  #refuse(id: number, code: number): void {
    this.#writeReset(id, code)
    this.countReset()
  }

  // — streams and their output —

  /** Client side: opens the next stream. Its head must be sent before another one is opened. */
  open(handler: StreamHandler): Http2Stream {
    const stream = this.#add((this.lastId += this.lastId === 0 ? 1 : 2))
    stream.handler = handler
    return stream
  }

  #add(id: number): Http2Stream {
    return this.streams.add(new Http2Stream(this, id, this.peer.initialWindow))
  }

  remove(stream: Http2Stream): void {
    stream.closed = true
    this.streams.remove(stream)
    if (stream.blocked) this.#blocked.splice(this.#blocked.indexOf(stream), 1)
    stream.blocked = false
    this.#owner.onStreamClosed()
  }

  reset(stream: Http2Stream, code: number): void {
    this.#writeReset(stream.id, code)
    this.remove(stream)
  }

  #writeReset(id: number, code: number): void {
    if (this.over) return
    this.#writer.number(Frame.reset, id, code)
    if (this.isServer && this.#recentResets.push(id) > limits.maxRememberedResets) this.#recentResets.shift()
  }

  writeHeaders(stream: Http2Stream, block: Buffer, length: number, last: boolean): void {
    if (this.over) return
    this.#writer.headers(stream.id, block, length, last)
    this.#control?.earn(limits.controlPerFrame)
  }

  writeData(id: number, bytes: Buffer, start: number, end: number, last: boolean): void {
    if (this.over) return
    this.sendWindow -= end - start
    this.#writer.frame(Frame.data, last ? Flag.endStream : 0, id, bytes, start, end)
    this.#control?.earn(limits.controlPerFrame)
    const unsent = this.#unsent
    if (unsent === undefined) return
    unsent.count(end - start, this.nowMs)
    // Gathered frames cannot be overtaken, so a slow connection must report congestion after each one.
    if (unsent.isSlow && this.#writer.gathered >= maxFrameBytes) this.#writer.flush()
  }

  /** A stream has a large body. From now on, a client's queues are kept short for the other streams. */
  limitUnsent(): void {
    if (!this.isServer || (this.congested && this.#unsent !== undefined)) return
    this.#unsent ??= new UnsentLimit(this.connection)
    this.#unsent.beginBody(this.nowMs)
  }

  liftLimit(): boolean {
    return this.congested && this.#unsent?.lift(this.nowMs) === true
  }

  /** Whether a congested connection takes these bytes of a short response ahead of the streams that wait. */
  mayOvertake(bytes: number): boolean {
    const { backlog, gathered } = this.#writer
    return this.#unsent !== undefined && backlog + gathered + bytes <= limits.maxOvertakingBytes
  }

  writeWindowUpdate(id: number, increment: number): void {
    if (!this.over) this.#writer.number(Frame.windowUpdate, id, increment)
  }

  /** Renews the connection's window, by at least the one byte that the frame requires. */
  renewWindow(): void {
    const increment = Math.max(1, this.#receivedBytes)
    this.writeWindowUpdate(0, increment)
    this.#receivedBytes -= increment
  }

  block(stream: Http2Stream): void {
    stream.blocked = true
    this.#blocked.push(stream)
  }

  /** Gives each waiting stream one turn. One that has more to send goes to the back. */
  #sendBlocked(): void {
    const blocked = this.#blocked
    for (let turns = blocked.length; turns > 0 && this.sendWindow > 0 && !this.congested; turns--) {
      const stream = blocked.shift()
      if (stream === undefined) return
      stream.blocked = false
      stream.flush()
    }
  }

  drained(): void {
    this.#writer.congested = false
    this.#writer.backlog = 0
    if (this.over) return
    if (this.#readingPaused) this.connection.resume()
    this.#readingPaused = false
    this.#sendBlocked()
  }

  ping(): void {
    if (!this.over) this.#writer.frame(Frame.ping, 0, 0, Buffer.alloc(8))
  }

  // — closing —

  /** @param lastId streams above it are refused */
  goaway(lastId: number, code: number = Code.NO_ERROR): void {
    if (this.over) return
    this.#lastAcceptedId = Math.min(this.#lastAcceptedId, lastId)
    const payload = Buffer.alloc(8)
    payload.writeUInt32BE(this.#lastAcceptedId, 0)
    payload.writeUInt32BE(code, 4)
    this.#writer.frame(Frame.goaway, 0, 0, payload)
  }

  #fail(code: number): void {
    if (this.over) return
    this.goaway(this.isServer ? this.lastId : 0, code)
    this.stop()
    this.#owner.onFailure(code)
    this.#loseStreams(0, code, 'connection')
  }

  /** Writes what has been gathered, and nothing after it. */
  stop(): void {
    if (!this.over) this.#writer.flush()
    this.over = true
  }

  /** The connection is gone. */
  closed(): void {
    this.over = true
    this.#writer.discard()
    this.#loseStreams(0, Code.CANCEL, 'connection')
  }

  #loseStreams(afterId: number, code: number, source: ResetSource): void {
    for (const stream of this.streams.list.filter(({ id }) => id > afterId)) {
      if (stream.closed) continue
      this.remove(stream)
      stream.lost(code, source)
    }
  }
}
