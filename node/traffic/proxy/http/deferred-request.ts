/**
 * An HTTP/2 or HTTP/3 request that probably has no body, although its head did not end the stream: some clients end a
 * GET with an empty DATA frame or a separate FIN. The exchange begins when the next frame settles it.
 */
import type { Exchange } from './exchange.ts'
import { Method, type Head } from './message/head.ts'
import { addRequestFraming } from './multiplexed.ts'

/**
 * Allows for one lost packet of a client 300 ms away, whose first retransmission takes three round trips. Then the
 * request is forwarded with a body, as its client may await the response.
 */
const maxDeferMs = 1200

/** The client codec of the request. */
interface DeferringCodec {
  requestComplete: boolean
  pauseRequest(): void
  onData(bytes: Buffer, start: number, end: number, last: boolean): void
}

/** Whether a request whose stream is still open is deferred. */
export function expectsNoBody({ method, contentLength, expectContinue, grpc }: Head): boolean {
  if (contentLength > 0 || expectContinue || grpc) return false
  return method === Method.get || method === Method.head || method === Method.delete || method === Method.options
}

export class DeferredRequest {
  readonly #codec: DeferringCodec
  readonly #exchange: Exchange
  readonly #endMs: number
  /** Undefined: the exchange has begun. */
  #head: Head | undefined
  /** The start of a body, until the exchange is ready for it. */
  #first: { readonly bytes: Buffer; readonly last: boolean } | undefined

  constructor(codec: DeferringCodec, exchange: Exchange, head: Head) {
    this.#codec = codec
    this.#exchange = exchange
    this.#endMs = exchange.nowMs + maxDeferMs
    this.#head = head.retain()
  }

  /** The exchange has not begun. */
  get isWaiting(): boolean {
    return this.#head !== undefined
  }

  /** Takes the frame that follows the head. */
  data(bytes: Buffer, start: number, end: number, last: boolean): void {
    if (end > start) {
      this.#first = { bytes: Buffer.from(bytes.subarray(start, end)), last }
      this.#codec.pauseRequest()
      this.#begin(false)
    } else if (last) this.#begin(true)
  }

  /** Gives the start of the body back to the codec, if there is one. Call it before the stream is resumed. */
  deliverFirst(): void {
    const first = this.#first
    this.#first = undefined
    if (first !== undefined) this.#codec.onData(first.bytes, 0, first.bytes.length, first.last)
  }

  sweep(nowMs: number): void {
    if (nowMs >= this.#endMs) this.#begin(false)
  }

  #begin(last: boolean): void {
    const head = this.#head!
    this.#head = undefined
    this.#codec.requestComplete = last
    addRequestFraming(head, last)
    this.#exchange.begin(head, last)
    head.release()
  }
}
