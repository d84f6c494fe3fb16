/** A stream as a `Connection`, for the tunnel of an extended CONNECT (RFC 8441 §5). */
import type { Connection, ConnectionOwner, Endpoints } from '../transport/transport.ts'
import { noOwner } from '../transport/accepted.ts'
import { Code } from '../../../base/http2/frames.ts'
import type { Http2Stream, StreamHandler } from './stream.ts'

const nothing = Buffer.alloc(0)

export class StreamConnection implements Connection, StreamHandler {
  cut?: NonNullable<StreamHandler['cut']>
  readonly maxHeadBytes = 0
  owner: ConnectionOwner = noOwner
  readonly #stream: Http2Stream
  #paused = true
  #peerEnded = false
  #over = false

  /** It delivers nothing before `resume`. @param peerEnded the head has ended the peer's side */
  constructor(stream: Http2Stream, peerEnded: boolean) {
    this.#stream = stream
    stream.handler = this
    stream.paused = true
    if (peerEnded) process.nextTick(() => this.onTrailers())
  }

  get remoteAddress(): string {
    return this.#stream.session.connection.remoteAddress
  }
  get endpoints(): Endpoints {
    return this.#stream.session.connection.endpoints
  }
  announce(): void {}
  get flushed(): boolean {
    return this.#stream.flushed
  }

  write(data: Buffer): boolean {
    return this.writePart(data, 0, data.length)
  }
  writePart(bytes: Buffer, start: number, end: number): boolean {
    return this.#stream.send(bytes, start, end, false)
  }
  pause(): void {
    this.#paused = this.#stream.paused = true
  }
  /** As on a socket, data is not delivered within the call. */
  resume(): void {
    this.#paused = false
    process.nextTick(() => this.#paused || this.#stream.resume())
  }
  end(): void {
    this.#stream.send(nothing, 0, 0, true)
    this.#closeIfDone()
  }
  close(): void {
    this.#close(this.#stream.ending && this.flushed ? Code.NO_ERROR : Code.CANCEL, '')
  }
  abort(): void {
    this.#close(Code.CONNECT_ERROR, '')
  }

  #closeIfDone(): void {
    if (this.#peerEnded && this.#stream.closed) this.close()
  }

  #close(code: number, error: string): void {
    if (this.#over) return
    this.#over = true
    this.#stream.abort(code)
    process.nextTick(() => this.owner.closed(this, error))
  }

  onHead(): void {}
  onHeadAlone(): void {}
  onData(bytes: Buffer, start: number, end: number, last: boolean): void {
    if (end > start) this.owner.received(this, bytes, start, end)
    if (last) this.onTrailers()
  }
  onTrailers(): void {
    if (this.#over) return
    this.#peerEnded = true
    this.owner.ended(this)
    this.#closeIfDone()
  }
  onWritable(): void {
    this.owner.drained(this)
    this.#closeIfDone()
  }
  onReset(code: number): void {
    this.#close(code, code === Code.NO_ERROR || code === Code.CANCEL ? '' : 'ECONNRESET')
  }
  /** The tunnel has its own timeout. */
  sweep(): void {}
}
