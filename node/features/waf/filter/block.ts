/** The WAF in `block` mode: pauses a request until its body has been buffered and an engine has inspected it. */
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import { Verdict, type BodyFilter, type Filter, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import { removeOtherSpellings } from '../../../traffic/proxy/filters/core/spellings.ts'
import { withoutTrailers } from '../../../traffic/proxy/filters/core/trailers.ts'
import type { BodyHolder } from '../../../traffic/proxy/filters/core/body-budget.ts'
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import type { Inspection } from './engine-queue.ts'
import { forwardedEncoding, GrpcBodyCheck, notGrpc, type GrpcEncoding } from './grpc-call.ts'
import type { Guard, Outcome } from './guard.ts'
import { LargeUpload } from './large-upload.ts'
import { encodeHead, withBody } from './protocol.ts'
import { UploadForm } from './upload-form.ts'

/** They decide how the engine reads a body. */
const bodyHeaders = ['content-type', 'content-encoding'].map(ascii)
const requests = new ExchangeSlot<PausedRequest>()

export function blockFilter(guard: Guard): Filter {
  return {
    onRequestHead(exchange, head) {
      removeOtherSpellings(head, bodyHeaders)
      const request = new PausedRequest(guard, exchange, head)
      requests.set(exchange, request)
      const code = request.begin(head)
      if (code === undefined) return Verdict.pause
      if (code === '') return Verdict.continue
      exchange.fail(code)
      return Verdict.replied
    },
    requestBody: (exchange, head, next) => requests.get(exchange)?.bodyStage(head, next),
    onReroute(exchange) {
      const request = requests.get(exchange)
      requests.set(exchange, undefined)
      return (
        request && {
          requestBody: (_exchange, head, next) => request.bodyStage(head, next),
          onFinish: ({ status }) => request.end(status),
        }
      )
    },
    onFinish: (exchange) => requests.get(exchange)?.end(exchange.status),
  }
}

class PausedRequest implements Inspection, BodyHolder {
  readonly isBackground = false
  readonly client: string
  readonly policy: string
  readonly timeoutMs: number
  frame: Buffer
  readonly #guard: Guard
  readonly #exchange: FilterExchange
  readonly #id: number
  readonly #headFrame: Buffer
  readonly #grpc: GrpcEncoding | undefined
  readonly #boundary: string | undefined
  readonly #isFile: boolean
  readonly #limit: number
  readonly #isStream: boolean
  #isEvicted = false
  #hasEnded = false
  /** Of a large upload: how much of its form is inspected while it is paused. 0: the request has its verdict then. */
  #formLength = 0
  #upload: LargeUpload | undefined

  constructor(guard: Guard, exchange: FilterExchange, head: Head) {
    this.client = clientNameOf(exchange.client.addressText)
    this.policy = guard.policy
    this.timeoutMs = guard.timeoutMs
    this.#guard = guard
    this.#exchange = exchange
    this.#id = exchange.id
    this.#isFile = guard.hasFile(exchange, head)
    this.#grpc = this.#isFile ? undefined : guard.grpcEncoding(head)
    this.#limit = guard.limitOf(exchange, head)
    this.#boundary = guard.uploadBoundary(head, this.#limit)
    this.#isStream = head.major >= 2
    this.frame = this.#headFrame = encodeHead(head, exchange.client.address, this.#grpc !== undefined)
  }

  /** @returns undefined: the request has to wait. Otherwise its error; empty: it passes. */
  begin(head: Head): ErrorCode | '' | undefined {
    const { oversizedBody } = this.#guard.settings
    if (!this.#exchange.hasBody || this.#isFile || this.#grpc !== undefined) return this.#submit()
    if (head.contentLength > this.#limit && oversizedBody === 'reject' && this.#boundary === undefined)
      return this.#judge('body-too-large')
    this.#exchange.collectBody(
      this.#limit,
      (body, complete) => this.#collected(body, complete),
      (bytes) => {
        if (!this.#isEvicted) this.#guard.bodies.hold(this, bytes)
      },
    )
    return undefined
  }

  /** The rules do not see trailers, so members get none. */
  bodyStage(head: Head, next: BodyStream): BodyFilter | undefined {
    if (this.#formLength > 0)
      return (this.#upload = new LargeUpload(this.#guard, this.#exchange, next, {
        boundary: this.#boundary!,
        limit: this.#limit,
        passedLength: this.#formLength,
        headFrame: this.#headFrame,
        refuseSoon: (code, isEvicted) => this.#refuseSoon(code, isEvicted),
      }))
    const stage = withoutTrailers(head, next)
    if (this.#grpc === undefined) return stage
    return new GrpcBodyCheck(forwardedEncoding(this.#exchange, this.#grpc), stage ?? next, () => {
      this.#guard.judge(this.#exchange, this.#headFrame, notGrpc, this.#limit)
      this.#refuseSoon('waf-blocked', false)
      return true
    })
  }

  evict(): void {
    this.#isEvicted = true
    this.#proceedSoon(this.#judge('queue-full'))
  }

  finish(outcome: Outcome): void {
    this.frame = this.#headFrame
    this.#proceed(outcome === undefined && this.#formLength > 0 ? '' : this.#judge(outcome))
  }

  end(status: number): void {
    this.#hasEnded = true
    this.#guard.countResponse(this.client, status)
    this.#guard.bodies.release(this)
    this.#guard.cancel(this)
    this.#upload?.cancel()
  }

  #collected(body: Buffer, complete: boolean): void {
    if (this.#isEvicted) return
    this.#guard.bodies.release(this)
    if (complete || this.#guard.settings.oversizedBody === 'partial')
      this.frame = withBody(this.#headFrame, body, !complete)
    else if (!this.#beginUpload(body)) return this.#proceedSoon(this.#judge('body-too-large'))
    const code = this.#submit()
    if (code !== undefined) this.#proceedSoon(code)
  }

  /** @param start of an oversized body. @returns false: it has no file */
  #beginUpload(start: Buffer): boolean {
    if (this.#boundary === undefined) return false
    const form = new UploadForm(this.#boundary)
    form.add(start)
    this.#formLength = form.lengthAtFile
    this.frame = withBody(this.#headFrame, form.upToFile(), false)
    return form.lengthAtFile > 0
  }

  /** @returns as `begin` */
  #submit(): ErrorCode | '' | undefined {
    const failure = this.#guard.submit(this)
    return failure === undefined ? undefined : this.#judge(failure)
  }

  /** Reports the outcome. @returns the error for the request; empty: it passes */
  #judge(outcome: Outcome): ErrorCode | '' {
    // A long response must not keep the body.
    this.frame = this.#headFrame
    this.#formLength = 0
    return this.#guard.judge(this.#exchange, this.frame, outcome, this.#limit)
  }

  /** An exchange must not go on or end while a codec is delivering a body. */
  #proceedSoon(code: ErrorCode | ''): void {
    setImmediate(() => this.#proceed(code))
  }

  #proceed(code: ErrorCode | ''): void {
    if (code === '') this.#exchange.resume(this.#id)
    else this.#refuse(code, this.#isEvicted)
  }

  #refuseSoon(code: ErrorCode, isEvicted: boolean): void {
    setImmediate(() => this.#refuse(code, isEvicted))
  }

  #refuse(code: ErrorCode, isEvicted: boolean): void {
    const exchange = this.#exchange
    if (this.#hasEnded) return
    if (!isEvicted || !this.#isStream) return exchange.fail(code)
    // A client that is still sending may not read a response, and would keep its stream open.
    exchange.resetClient(code)
  }
}
