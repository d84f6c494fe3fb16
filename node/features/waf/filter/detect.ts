/** The WAF in `detect` mode: forwards a request at once, and has an engine inspect a copy of it. */
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import { Verdict, type BodyFilter, type Filter, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'
import type { BodyHolder } from '../../../traffic/proxy/filters/core/body-budget.ts'
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import type { Inspection } from './engine-queue.ts'
import { forwardedEncoding, GrpcBodyCheck, notGrpc, type GrpcEncoding } from './grpc-call.ts'
import type { Guard, Outcome } from './guard.ts'
import { encodeHead, withBody, type Failure, type Finding } from './protocol.ts'
import { UploadForm } from './upload-form.ts'

const nothing = Buffer.alloc(0)
const requests = new ExchangeSlot<ObservedRequest>()

export function detectFilter(guard: Guard): Filter {
  return {
    onRequestHead(exchange, head) {
      exchange.trail.waive(guard.rule, 'detect-only')
      requests.set(exchange, new ObservedRequest(guard, exchange, head))
      return Verdict.continue
    },
    requestBody: (exchange, _head, next) => requests.get(exchange)?.bodyStage(next),
    onReroute(exchange) {
      const request = requests.get(exchange)
      requests.set(exchange, undefined)
      return (
        request && {
          requestBody: (_exchange, _head, next) => request.bodyStage(next),
          onResponseHead: (_exchange, head) => request.setStatus(head.status),
          onFinish: ({ status }) => request.end(status),
        }
      )
    },
    onResponseHead: (exchange, head) => requests.get(exchange)?.setStatus(head.status),
    onFinish: (exchange) => requests.get(exchange)?.end(exchange.status),
  }
}

/** Its inspection can outlast the exchange. */
class ObservedRequest implements Inspection, BodyHolder {
  readonly isBackground = true
  readonly client: string
  readonly policy: string
  readonly timeoutMs: number
  readonly hasBody: boolean
  frame: Buffer
  bodyBytes = 0
  /** The review needs the outcome and the status, which arrive in either order. Each is null until then. */
  #outcome: Outcome | null = null
  #status: number | null = null
  readonly #guard: Guard
  readonly #exchange: FilterExchange
  readonly #headFrame: Buffer
  readonly #limit: number
  readonly #grpc: GrpcEncoding | undefined
  /** The copy is `[0, #length)`. Undefined: the request has been submitted. */
  #body: Buffer | undefined = nothing
  #length = 0
  /** In place of the copy, for a multipart body that may be large. */
  #form: UploadForm | undefined
  #isOversized: boolean

  constructor(guard: Guard, exchange: FilterExchange, head: Head) {
    this.client = clientNameOf(exchange.client.addressText)
    this.hasBody = exchange.hasBody
    this.policy = guard.policy
    this.timeoutMs = guard.timeoutMs
    this.#guard = guard
    this.#exchange = exchange
    const isFile = guard.hasFile(exchange, head)
    this.#grpc = isFile ? undefined : guard.grpcEncoding(head)
    this.#limit = guard.limitOf(exchange, head)
    const boundary = isFile ? undefined : guard.uploadBoundary(head, this.#limit)
    if (boundary !== undefined) this.#form = new UploadForm(boundary)
    this.#isOversized =
      !isFile && this.#grpc === undefined && boundary === undefined && head.contentLength > this.#limit
    this.frame = this.#headFrame = encodeHead(head, exchange.client.address, this.#grpc !== undefined)
    if (!exchange.hasBody || isFile || this.#grpc !== undefined) this.submit(false)
  }

  bodyStage(next: BodyStream): BodyFilter {
    if (this.#grpc !== undefined)
      return new GrpcBodyCheck(forwardedEncoding(this.#exchange, this.#grpc), next, () => {
        this.#guard.report(this.#headFrame, notGrpc, this.#limit)
        return false
      })
    return {
      keepsLength: true,
      data: (bytes, start, end, last) => {
        this.#copy(bytes, start, end, last)
        return next.data(bytes, start, end, last)
      },
      trailers: (fields) => {
        this.submit(false)
        next.trailers(fields)
      },
    }
  }

  /** Submits the request with as much of its body as has arrived. A later call does nothing. */
  submit(isPartial: boolean): void {
    if (this.#body === undefined) return
    const body = this.#form?.whole().subarray(0, this.#limit) ?? this.#body.subarray(0, this.#length)
    if (body.length > 0 || isPartial) this.frame = withBody(this.#headFrame, body, isPartial)
    this.#body = this.#form = undefined
    this.#guard.bodies.release(this)
    const failure = this.#guard.submit(this)
    if (failure !== undefined) this.finish(failure)
  }

  /** `block` mode would refuse the body for its size. */
  get isOversized(): boolean {
    return this.#isOversized && this.#guard.settings.oversizedBody === 'reject'
  }

  setStatus(status: number): void {
    if (this.#status !== null) return
    this.#status = status
    if (this.#outcome !== null) this.#guard.observe(this, this.#outcome, status)
  }

  /** @param status the exchange's status. A local reply says nothing about the application. */
  end(status: number): void {
    this.submit(true)
    this.setStatus(status === 101 ? status : 0)
  }

  evict(): void {
    this.submit(true)
  }

  finish(outcome: Finding | Failure | undefined): void {
    // A long response must not keep the body.
    this.frame = this.#headFrame
    // The size needs no engine, and the largest bodies are the first to time out.
    this.#outcome = typeof outcome !== 'object' && this.isOversized ? 'body-too-large' : outcome
    this.#guard.report(this.frame, this.#outcome, this.#limit)
    if (this.#status !== null) this.#guard.observe(this, this.#outcome, this.#status)
  }

  #copy(bytes: Buffer, start: number, end: number, last: boolean): void {
    this.bodyBytes += end - start
    if (this.#body === undefined) return
    const limit = this.#limit
    if (this.#form !== undefined) {
      this.#form.add(bytes.subarray(start, end))
      return this.#grew(this.#form.length, this.#form.length > limit, last)
    }
    const exceeds = this.#length + end - start > limit
    const length = exceeds ? limit : this.#length + end - start
    if (length > this.#body.length) {
      const grown = Buffer.allocUnsafe(last ? length : Math.min(limit, 2 * length))
      this.#body.copy(grown, 0, 0, this.#length)
      this.#body = grown
    }
    bytes.copy(this.#body, this.#length, start, start + length - this.#length)
    this.#length = length
    this.#grew(length, exceeds, last)
  }

  #grew(length: number, exceeds: boolean, last: boolean): void {
    this.#isOversized ||= exceeds
    if (last || exceeds) this.submit(exceeds)
    else this.#guard.bodies.hold(this, length)
  }
}
