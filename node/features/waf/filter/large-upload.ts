/**
 * A multipart body above `maxInspectedBytes` in `block` mode. The contents of its files stream to the member. Every
 * other byte, and the end of the body, is held back until an engine has passed the form up to there.
 */
import type { BodyFilter, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'
import { ByteQueue } from '../../../traffic/proxy/shared/byte-queue.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import type { BodyHolder } from '../../../traffic/proxy/filters/core/body-budget.ts'
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import type { Inspection } from './engine-queue.ts'
import type { Guard, Outcome } from './guard.ts'
import { withBody } from './protocol.ts'
import { UploadForm } from './upload-form.ts'

const nothing = Buffer.alloc(0)

export interface UploadStart {
  readonly boundary: string
  /** The request's `maxInspectedBytes`. */
  readonly limit: number
  /** Of the form, as `UploadForm.lengthAtFile`: an engine has passed this much. */
  readonly passedLength: number
  readonly headFrame: Buffer
  refuseSoon(code: ErrorCode, isEvicted: boolean): void
}

export class LargeUpload implements BodyFilter, Inspection, BodyHolder {
  readonly keepsLength = true
  readonly isBackground = false
  readonly client: string
  readonly policy: string
  readonly timeoutMs: number
  frame: Buffer
  readonly #guard: Guard
  readonly #exchange: FilterExchange
  readonly #start: UploadStart
  readonly #next: BodyStream
  /** Undefined: the request has its verdict. */
  #form: UploadForm | undefined
  #passedLength: number
  #held = new ByteQueue()
  #sentBytes = 0
  /** So much of the body may be sent. */
  #allowedBytes = 0
  #hasEnded = false
  /** Nothing more is sent. */
  #isOver = false
  /** What the inspection in progress covers of the form and of the body. Infinity: all of it. */
  #inspected: { readonly length: number; readonly bytes: number } | undefined

  constructor(guard: Guard, exchange: FilterExchange, next: BodyStream, start: UploadStart) {
    this.client = clientNameOf(exchange.client.addressText)
    this.policy = guard.policy
    this.timeoutMs = guard.timeoutMs
    this.frame = start.headFrame
    this.#start = start
    this.#guard = guard
    this.#exchange = exchange
    this.#next = next
    this.#form = new UploadForm(start.boundary)
    this.#passedLength = start.passedLength
  }

  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    if (this.#isOver) return false
    this.#held.add(bytes, start, end)
    this.#form?.add(bytes.subarray(start, end))
    this.#hasEnded = last
    return this.#advance()
  }

  /** The rules do not see trailers. */
  trailers(): void {
    this.data(nothing, 0, 0, true)
  }

  drained(): boolean {
    return this.#inspected === undefined
  }

  finish(outcome: Outcome): void {
    const { length, bytes } = this.#inspected!
    this.#inspected = undefined
    this.frame = this.#start.headFrame
    if (outcome !== undefined || bytes === Infinity) this.#conclude(outcome)
    else [this.#passedLength, this.#allowedBytes] = [length, bytes]
    this.#continue()
  }

  evict(): void {
    this.#conclude('queue-full', true)
    setImmediate(() => this.#continue())
  }

  /** The exchange has ended. */
  cancel(): void {
    if (this.#form !== undefined) this.#conclude(undefined)
    this.#isOver = true
  }

  #continue(): void {
    if (this.#advance()) this.#exchange.resumeRequest()
  }

  /** @returns whether the client may send more */
  #advance(): boolean {
    if (this.#form !== undefined) this.#check(this.#form)
    if (this.#isOver) return false
    const flows = this.#send()
    if (this.#form !== undefined) this.#guard.bodies.hold(this, this.#held.length + this.#form.length)
    return flows && this.#inspected === undefined && this.#exchange.isInProgress
  }

  #check(form: UploadForm): void {
    const { limit } = this.#start
    if (form.length > limit) return this.#conclude('body-too-large')
    if (this.#inspected !== undefined) return
    if (this.#hasEnded) this.#inspect(form.whole(), Infinity, Infinity)
    else if (form.lengthAtFile <= this.#passedLength) this.#allowedBytes = form.coveredBytes
    // Not for every file, so that many small ones cannot multiply the work of the engines.
    else if (form.coveredBytes - this.#sentBytes > limit)
      this.#inspect(form.upToFile(), form.lengthAtFile, form.coveredBytes)
  }

  #inspect(form: Buffer, length: number, bytes: number): void {
    this.frame = withBody(this.#start.headFrame, form, false)
    this.#inspected = { length, bytes }
    const failure = this.#guard.submit(this)
    if (failure !== undefined) this.#conclude(failure)
  }

  #send(): boolean {
    const held = this.#held
    const { bytes, start } = held
    const count = Math.min(held.length, this.#allowedBytes - this.#sentBytes)
    const last = this.#hasEnded && this.#form === undefined
    if (count === 0 && !last) return true
    this.#sentBytes += count
    this.#isOver = last
    held.dropTo(start + count)
    return this.#next.data(bytes, start, start + count, last)
  }

  /** Ends the inspection: the rest of the body passes, or the request is refused. */
  #conclude(outcome: Outcome, isEvicted = false): void {
    const guard = this.#guard
    guard.cancel(this)
    guard.bodies.release(this)
    this.#form = this.#inspected = undefined
    this.frame = this.#start.headFrame
    const code = guard.judge(this.#exchange, this.frame, outcome, this.#start.limit)
    if (code === '') return void (this.#allowedBytes = Infinity)
    this.#isOver = true
    this.#held = new ByteQueue()
    this.#start.refuseSoon(code, isEvicted)
  }
}
