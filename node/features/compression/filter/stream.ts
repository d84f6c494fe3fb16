/**
 * The body stage that compresses. It waits for the others after each `sliceBytes`, and flushes after every turn in
 * which it got data, so a slow response is never held back. A small body takes one call and no further turn.
 */
import type { BodyFilter } from '../../../traffic/proxy/http/filter.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'
import { noEntry } from '../../../traffic/proxy/shared/linked-list.ts'
import type { Capacity } from './capacity.ts'
import { Counter, encodings, type Encoding } from './counters.ts'
import { Encoder, Step, type EncoderSink } from './encoder.ts'
import type { SliceUser } from './slices.ts'

const sliceBytes = 64 * 1024
const nothing = Buffer.alloc(0)

/** Whoever writes to the stream. */
export interface StreamOwner {
  /** The stream takes data again after it has returned false on its own account. */
  resumeResponse(): void
  fail(code: 'compression-failed'): void
}

export class CompressionStream implements BodyFilter, EncoderSink, SliceUser {
  readonly sharesHeadWrite = true
  isOpen = true
  /** Input minus output so far. */
  savedBytes = 0
  sliceMs = 0
  readonly #owner: StreamOwner
  readonly #next: BodyStream
  readonly #capacity: Capacity
  readonly #isEventStream: boolean
  readonly #encoder: Encoder
  /** The index of the encoding in the counters. */
  readonly #column: number
  /** Copies of input beyond the allowance: at most what the sender had read when it was stopped. */
  readonly #backlog: Buffer[] = []
  #allowance = sliceBytes
  /** Set while it waits for its next slice. */
  #sliceEntry = noEntry
  #turn: NodeJS.Immediate | undefined
  #needsFlush = false
  /** The next stage has returned false. */
  #blocked = false
  #ended = false
  #trailers: Buffer | undefined

  /** The caller has acquired a stream from `capacity`. */
  constructor(
    owner: StreamOwner,
    next: BodyStream,
    capacity: Capacity,
    encoding: Encoding,
    level: number,
    isEventStream: boolean,
  ) {
    this.#owner = owner
    this.#next = next
    this.#capacity = capacity
    this.#isEventStream = isEventStream
    this.#encoder = Encoder.take(encoding, level)
    this.#column = encodings.indexOf(encoding)
    capacity.counters[Counter.responses + this.#column]!++
  }

  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    if (!this.isOpen) return false
    const backlog = this.#backlog
    const to = backlog.length > 0 ? start : Math.min(end, start + this.#allowance)
    this.#ended = last
    if (to < end) backlog.push(Buffer.from(bytes.subarray(to, end)))
    const finishes = last && backlog.length === 0
    if (to > start || finishes) this.#encode(bytes, start, to, finishes ? Step.finish : Step.more)
    if (this.isOpen) this.#scheduleTurn()
    return this.#takesData
  }

  trailers(fields: Buffer): void {
    this.#trailers = Buffer.from(fields)
    this.data(nothing, 0, 0, true)
  }

  drained(): boolean {
    this.#blocked = false
    if (this.isOpen && (this.#backlog.length > 0 || this.#allowance === 0)) this.#scheduleTurn()
    return this.#takesData
  }

  get #takesData(): boolean {
    return !this.#blocked && this.#allowance > 0 && this.#backlog.length === 0
  }

  beginSlice(): void {
    this.#sliceEntry.remove()
    this.#sliceEntry = noEntry
    this.#allowance = sliceBytes
    this.sliceMs = 0
    this.#onTurn()
  }

  #scheduleTurn(): void {
    if (this.#turn !== undefined || this.#sliceEntry !== noEntry) return
    if (this.#allowance > 0) this.#turn = setImmediate(() => this.#onTurn())
    else this.#sliceEntry = this.#capacity.slices.wait(this)
  }

  #onTurn(): void {
    const backlog = this.#backlog
    this.#turn = undefined
    while (this.isOpen && backlog.length > 0 && !this.#blocked && this.#allowance > 0) {
      const piece = backlog[0]!
      const length = Math.min(piece.length, this.#allowance)
      if (length < piece.length) backlog[0] = piece.subarray(length)
      else backlog.shift()
      this.#encode(piece, 0, length, this.#ended && backlog.length === 0 ? Step.finish : Step.more)
    }
    if (this.isOpen && this.#needsFlush && backlog.length === 0) this.#encode(nothing, 0, 0, Step.flush)
    if (!this.isOpen || this.#blocked) return
    if (this.#takesData) this.#owner.resumeResponse()
    else this.#scheduleTurn()
  }

  #encode(bytes: Buffer, start: number, end: number, step: number): void {
    const capacity = this.#capacity
    const beganMs = capacity.slices.now()
    this.#allowance -= end - start
    this.#needsFlush = step === Step.more
    capacity.counters[Counter.inputBytes + this.#column]! += end - start
    this.savedBytes += end - start
    this.#encoder.write(bytes, start, end, step, this)
    const elapsedMs = capacity.slices.now() - beganMs
    capacity.spentMs += elapsedMs
    capacity.slices.spentMs += elapsedMs
    this.sliceMs += elapsedMs
    if (!this.isOpen || !this.#encoder.failed) return
    this.close()
    this.#owner.fail('compression-failed')
  }

  onOutput(bytes: Buffer, length: number, last: boolean): void {
    const trailers = last ? this.#trailers : undefined
    this.#capacity.counters[Counter.outputBytes + this.#column]! += length
    this.savedBytes -= length
    if (last) this.close()
    if (!this.#next.data(bytes, 0, length, last && trailers === undefined)) this.#blocked = true
    if (trailers !== undefined) this.#next.trailers(trailers)
  }

  /** Frees the encoder; a second call does nothing. */
  close(): void {
    if (!this.isOpen) return
    this.isOpen = false
    if (this.#turn !== undefined) clearImmediate(this.#turn)
    this.#sliceEntry.remove()
    this.#encoder.release()
    this.#capacity.release(this.#isEventStream)
  }
}
