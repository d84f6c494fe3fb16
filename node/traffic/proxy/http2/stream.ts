/** One stream on the wire, on either side: its state (RFC 9113 §5.1), and flow control in both directions (§5.2). */
import { writeLines } from '../../../base/hpack/encoder.ts'
import { SlowPeer } from '../transport/slow-peer.ts'
import { largeBodyBytes } from '../transport/unsent-limit.ts'
import { ByteQueue } from '../shared/byte-queue.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import { BlockQueue, recycleBlock } from '../shared/block-queue.ts'
import { ReceiveWindow } from '../shared/receive-window.ts'
import { lossDelayMs } from '../transport/delivery.ts'
import { DiscardBudget, maxDiscardBytes } from '../http/discard-budget.ts'
import type { FieldBlock } from '../http/message/field-block.ts'
import { Code, defaultWindow, maxFrameBytes, maxWindow } from '../../../base/http2/frames.ts'
import { discardIdleMs } from './limits.ts'
import type { Session } from './session.ts'
import { blockFor } from './write-head.ts'

/**
 * Who ended a stream early. `local`: the peer broke the protocol. `goaway`: the peer will not process it. `budget`: the
 * worker cannot buffer its data.
 */
export type ResetSource = 'peer' | 'local' | 'goaway' | 'connection' | 'budget'

/** The user of a stream. It gets no events after `onReset`, or after it has called `finish` or `abort`. */
export interface StreamHandler {
  /** The size limit of a field block. */
  readonly maxHeadBytes: number
  /** A head. The handler calls `expectBody` with the final one. */
  onHead(fields: FieldBlock, last: boolean): void
  /** No DATA frame came together with the head. */
  onHeadAlone(): void
  onData(bytes: Buffer, start: number, end: number, last: boolean): void
  onTrailers(lines: Buffer): void
  /** After `send` has returned false. */
  onWritable(): void
  /** @param code one of `Code` */
  onReset(code: number, source: ResetSource): void
  /** Looks at the handler's deadlines. Without it, the client's idle timeout applies. */
  sweep?(nowMs: number): void
  /** The proxy closes the client's connection: the handler records why, and leaves. */
  cut?(code: ErrorCode): void
}

const ignore = (): void => undefined
export const noHandler: StreamHandler = {
  maxHeadBytes: 0,
  onHead: ignore,
  onHeadAlone: ignore,
  onData: ignore,
  onTrailers: ignore,
  onWritable: ignore,
  onReset: ignore,
}

const nothing = Buffer.alloc(0)

/** The rest of a message that cannot be passed on yet. */
class Backlog extends ByteQueue {
  ends = false
  trailers: Buffer | undefined = undefined
}

/** Received data that waits for a paused handler. */
class Input extends BlockQueue {
  ends = false
  trailers: Buffer | undefined = undefined
  isDelivering = false
}

export class Http2Stream {
  readonly id: number
  readonly session: Session
  handler: StreamHandler = noHandler
  /** The client that is charged for the receive window, as `Peer.address`. */
  clientAddress: Uint8Array = nothing
  /** The session has removed the stream. Received data may still wait for the handler. */
  closed = false
  headSent = false
  /** The final head has been received. */
  inBody = false
  paused = false
  /** It is in the session's list of streams that wait to send. */
  blocked = false
  #localEnded = false
  #remoteEnded = false
  /** The handler is gone, and the stream ends when its output has been written. */
  #finishing = false
  /** Set while a finishing stream stays open for the rest of the peer's message. */
  #discard: DiscardBudget | undefined

  #sendWindow: number
  /** The bytes given to `send`, counted until the body is known to be large. */
  #bodyBytes = 0
  #output: Backlog | undefined
  /** When queued output last made progress. */
  #movedMs = 0
  #slow: SlowPeer | undefined

  #window: ReceiveWindow | undefined
  #receiveWindow = defaultWindow
  /** Bytes that Content-Length still promises; -1: there is none. */
  #remaining = -1
  #input: Input | undefined

  constructor(session: Session, id: number, sendWindow: number) {
    this.session = session
    this.id = id
    this.#sendWindow = sendWindow
  }

  // — sending —

  /** No output waits. */
  get flushed(): boolean {
    return this.#output === undefined
  }
  /** The end of this side's message has been sent, or waits to be. */
  get ending(): boolean {
    return this.#localEnded || this.#output?.ends === true
  }

  /** @param block the field block is `[0, length)` */
  sendHead(block: Buffer, length: number, last: boolean): void {
    if (this.closed) return
    this.session.writeHeaders(this, block, length, last)
    this.headSent = true
    if (last) this.#sent()
  }

  /** @returns false: the bytes were taken, but the sender must wait for `onWritable` */
  send(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    if (this.closed || this.ending) return true
    if (this.#bodyBytes <= largeBodyBytes && (this.#bodyBytes += end - start) > largeBodyBytes)
      this.session.limitUnsent()
    let at = start
    if (this.#output === undefined) {
      at = this.#write(bytes, start, end, last)
      if (at === end) {
        if (last) this.#sent()
        else if (this.#mustWait(0)) this.#block()
        return !this.blocked
      }
    }
    this.#output ??= new Backlog()
    this.#output.add(bytes, at, end)
    this.#output.ends = last
    this.#block()
    return false
  }

  /** @param lines of `name: value` and CRLF */
  sendTrailers(lines: Buffer): void {
    if (this.closed || this.ending) return
    if (this.#output !== undefined) {
      this.#output.trailers = Buffer.from(lines)
      this.#output.ends = true
    } else if (lines.length === 0) this.send(nothing, 0, 0, true)
    else {
      const block = blockFor(2 * lines.length)
      this.sendHead(block, writeLines(block, 0, lines), true)
    }
  }

  /** Writes what the windows allow. @returns where the rest begins */
  #write(bytes: Buffer, start: number, end: number, last: boolean): number {
    const { session } = this
    if (start === end && last) session.writeData(this.id, bytes, start, end, true)
    let at = start
    while (at < end && !this.#mustWait(end - at)) {
      const length = Math.min(end - at, maxFrameBytes, this.#sendWindow, session.sendWindow)
      if (length <= 0) break
      this.#sendWindow -= length
      session.writeData(this.id, bytes, at, at + length, last && at + length === end)
      at += length
    }
    return at
  }

  #mustWait(bytes: number): boolean {
    return this.session.congested && !(this.#bodyBytes <= maxFrameBytes && this.session.mayOvertake(bytes))
  }

  #block(): void {
    if (this.blocked) return
    this.#movedMs = this.session.nowMs
    this.session.block(this)
  }

  /** Called by the session when it is this stream's turn to send. */
  flush(): void {
    const output = this.#output
    if (output !== undefined) {
      const last = output.ends && output.trailers === undefined
      const at = this.#write(output.bytes, output.start, output.end, last)
      if (at > output.start) this.#movedMs = this.session.nowMs
      output.dropTo(at)
      if (output.length > 0) return this.session.block(this)
      this.#output = undefined
      if (last) this.#sent()
      else if (output.trailers !== undefined) this.sendTrailers(output.trailers)
    }
    this.handler.onWritable()
  }

  #sent(): void {
    this.#localEnded = true
    if (this.#remoteEnded) this.session.remove(this)
    else if (this.#finishing && this.#discard === undefined) this.abort(Code.NO_ERROR)
  }

  /** @param bytes may be negative. @returns false: the window would overflow */
  addSendWindow(bytes: number): boolean {
    return (this.#sendWindow += bytes) <= maxWindow
  }

  /** Whether nothing has moved for `idleMs` since then. A peer that still reads the connection is only slow. */
  isIdle(sinceMs: number, nowMs: number, idleMs: number): boolean {
    const since = Math.max(sinceMs, this.#movedMs)
    if (!this.blocked || !this.session.congested) return nowMs - since >= idleMs
    return (this.#slow ??= new SlowPeer()).isIdle(this.session.connection, since, nowMs, idleMs)
  }

  // — receiving, from the session —

  /** The final head has arrived. @param length of the body; -1: unknown */
  expectBody(length: number): void {
    this.inBody = true
    this.#remaining = length
  }

  receiveFields(fields: FieldBlock, last: boolean): void {
    if (this.#remoteEnded) return this.fail(Code.STREAM_CLOSED)
    const trailers = !this.inBody ? undefined : this.session.isServer ? fields.requestTrailers : fields.trailers
    if (this.inBody && (trailers === undefined || !last || this.#remaining > 0)) return this.fail(Code.PROTOCOL_ERROR)
    if (last) this.#received()
    if (trailers === undefined) this.handler.onHead(fields, last)
    else if (this.paused || this.#input !== undefined) {
      this.#input ??= new Input()
      this.#input.trailers = Buffer.from(trailers)
    } else this.handler.onTrailers(trailers)
  }

  /** @param frameBytes what the frame takes of the window, padding included */
  receiveData(bytes: Buffer, start: number, end: number, frameBytes: number, last: boolean): void {
    if (this.#remoteEnded) return this.fail(Code.STREAM_CLOSED)
    if ((this.#receiveWindow -= frameBytes) < 0) return this.fail(Code.FLOW_CONTROL_ERROR)
    if (!this.inBody) return this.fail(Code.PROTOCOL_ERROR)
    if (this.#remaining >= 0 && ((this.#remaining -= end - start) < 0 || (last && this.#remaining > 0)))
      return this.fail(Code.PROTOCOL_ERROR)
    if (last) this.#received()
    if (this.#finishing) {
      if (this.#discard?.spend(frameBytes, this.session.nowMs) === false) this.#stopDiscarding()
      return
    }
    this.#window?.received(this.#receiveWindow)
    if (this.paused || this.#input !== undefined) {
      this.#input ??= new Input()
      this.#input.add(bytes, start, end)
      this.#input.ends = last
      if (this.#window?.buffer(this.#input.length) === false) this.#shed()
      return
    }
    if (end > start || last) this.handler.onData(bytes, start, end, last)
    this.#renewWindow()
  }

  #received(): void {
    this.#remoteEnded = true
    // curl 7.88 notices that its own last frame has closed the stream only when another frame arrives.
    if (this.#discard !== undefined) this.session.renewWindow()
    if (this.#localEnded) this.session.remove(this)
  }

  /** Delivers what has arrived while `paused` was set, until the handler pauses again. */
  resume(): void {
    this.paused = false
    const input = this.#input
    if (input?.isDelivering === true) return
    if (input !== undefined) this.#deliver(input)
    this.#renewWindow()
  }

  #deliver(input: Input): void {
    input.isDelivering = true
    while (this.#input === input && !this.paused) {
      const length = input.firstLength
      const block = input.shift()
      const isRest = input.length === 0
      if (isRest) this.#input = undefined
      if (length > 0 || input.ends) this.handler.onData(block, 0, length, isRest && input.ends)
      recycleBlock(block)
      if (isRest && input.trailers !== undefined) this.handler.onTrailers(input.trailers)
    }
    input.isDelivering = false
  }

  /** The peer gets credit only for data that has been passed on. */
  #renewWindow(): void {
    const { session } = this
    const buffered = this.#input?.length ?? 0
    if (this.#remoteEnded || this.closed || this.#finishing) return this.#window?.drain(buffered)
    if (this.#window === undefined && this.#receiveWindow > defaultWindow >> 1) return
    this.#window ??= new ReceiveWindow(session.runtime.windows, session, this.clientAddress)
    this.#window.onEvicted ??= this.#shed.bind(this)
    const increment = this.#window.renew(this.#receiveWindow, buffered, this.paused)
    if (increment > 0) session.writeWindowUpdate(this.id, increment)
    this.#receiveWindow += increment
  }

  #shed(): void {
    const { handler } = this
    if (handler === noHandler) return
    this.abort(Code.ENHANCE_YOUR_CALM)
    handler.onReset(Code.ENHANCE_YOUR_CALM, 'budget')
  }

  // — closing —

  /** The handler has sent its whole message and leaves. The rest of the peer's message is not wanted (§8.1). */
  finish(): void {
    if (this.#output === undefined) return this.abort(this.#localEnded ? Code.NO_ERROR : Code.INTERNAL_ERROR)
    this.#finishing = true
    this.#release()
  }

  /**
   * As `finish`, but the peer may complete its message, which is discarded. Some clients lose a response if a reset
   * follows it while they are still sending.
   */
  finishAndDiscard(): void {
    if (this.#remoteEnded || this.closed || !this.ending) return this.finish()
    // A body that cannot end within the budget gets no more window, so its client falls silent and is reset soon.
    if (this.#remaining <= maxDiscardBytes) {
      this.session.writeWindowUpdate(this.id, maxDiscardBytes)
      this.#receiveWindow += maxDiscardBytes
    }
    // curl ends its stream short of Content-Length when it has seen an error status.
    this.#remaining = -1
    this.#discard = new DiscardBudget(
      this.session.nowMs,
      discardIdleMs + Math.floor(lossDelayMs(this.session.connection)),
    )
    this.#finishing = true
    this.#release()
  }

  /** Ends the discarding if its time is over. */
  expireDiscard(nowMs: number): void {
    if (this.#discard?.isExhausted(nowMs) === true) this.#stopDiscarding()
  }

  #stopDiscarding(): void {
    this.#discard = undefined
    if (this.#localEnded) this.abort(Code.NO_ERROR)
  }

  /** The handler leaves; a stream that is still open is reset. @param code one of `Code` */
  abort(code: number): void {
    this.#release()
    this.#output = undefined
    if (!this.closed) this.session.reset(this, code)
  }

  /** The peer has broken the protocol on this stream. */
  fail(code: number): void {
    const { handler, session } = this
    this.abort(code)
    handler.onReset(code, 'local')
    session.countReset()
  }

  /**
   * Called by the session after it has removed the stream. A complete response stays readable, and its request is
   * dropped (§8.1).
   */
  lost(code: number, source: ResetSource): void {
    const { handler } = this
    this.#output = undefined
    if (this.#remoteEnded && !this.session.isServer) return handler.onWritable()
    this.#release()
    handler.onReset(code, source)
  }

  #release(): void {
    this.handler = noHandler
    this.#input = undefined
    this.#window?.release()
  }
}
