/** The WAF in `block` mode: pauses a request until its body has been buffered and an engine has inspected it. */
import { ExchangeSlot } from '../../http/exchange-slot.ts'
import type { Exchange } from '../../http/exchange.ts'
import { Verdict, type BodyFilter, type Filter } from '../../http/filter.ts'
import type { Head } from '../../http/message/head.ts'
import type { BodyStream } from '../../http/stream.ts'
import type { ErrorCode } from '../../shared/memory.ts'
import type { BodyHolder } from './body-budget.ts'
import type { Inspection } from './engine-queue.ts'
import { GrpcBodyCheck, notGrpc, type GrpcEncoding } from './grpc-call.ts'
import type { Guard } from './guard.ts'
import { encodeHead, withBody, type Failure, type Finding } from './protocol.ts'

const requests = new ExchangeSlot<PausedRequest>()

export function blockFilter(guard: Guard): Filter {
  return {
    onRequestHead(exchange, head) {
      const request = new PausedRequest(guard, exchange, head)
      requests.set(exchange, request)
      const code = request.begin(head)
      if (code === undefined) return Verdict.pause
      if (code === '') return Verdict.continue
      exchange.fail(code)
      return Verdict.replied
    },
    requestBody: (exchange, _head, next) => requests.get(exchange)?.bodyStage(next),
    onFinish: (exchange) => requests.get(exchange)?.cancel(),
  }
}

class PausedRequest implements Inspection, BodyHolder {
  readonly isBackground = false
  readonly policy: string
  readonly timeoutMs: number
  frame: Buffer
  readonly #guard: Guard
  readonly #exchange: Exchange
  readonly #id: number
  readonly #headFrame: Buffer
  readonly #grpc: GrpcEncoding | undefined
  #isEvicted = false

  constructor(guard: Guard, exchange: Exchange, head: Head) {
    this.policy = guard.policy
    this.timeoutMs = guard.timeoutMs
    this.#guard = guard
    this.#exchange = exchange
    this.#id = exchange.id
    this.#grpc = guard.grpcEncoding(head)
    this.frame = this.#headFrame = encodeHead(head, exchange.client.address, this.#grpc !== undefined)
  }

  /** @returns undefined: the request has to wait. Otherwise its error; empty: it passes. */
  begin(head: Head): ErrorCode | '' | undefined {
    const { maxInspectedBytes, oversizedBody } = this.#guard.settings
    if (!this.#exchange.hasBody || this.#grpc !== undefined) return this.#submit()
    if (head.contentLength > maxInspectedBytes && oversizedBody === 'reject') return this.#judge('body-too-large')
    this.#exchange.collectBody(
      maxInspectedBytes,
      (body, complete) => this.#collected(body, complete),
      (bytes) => {
        if (!this.#isEvicted) this.#guard.bodies.hold(this, bytes)
      },
    )
    return undefined
  }

  bodyStage(next: BodyStream): BodyFilter | undefined {
    if (this.#grpc === undefined) return undefined
    return new GrpcBodyCheck(this.#grpc, next, () => {
      this.#guard.report(this.#headFrame, notGrpc)
      setImmediate(() => {
        if (requests.get(this.#exchange) === this) this.#exchange.fail('waf-blocked')
      })
      return true
    })
  }

  evict(): void {
    this.#isEvicted = true
    this.#proceedSoon(this.#judge('queue-full'))
  }

  finish(outcome: Finding | Failure | undefined): void {
    this.#proceed(this.#judge(outcome))
  }

  cancel(): void {
    this.#guard.bodies.release(this)
    this.#guard.cancel(this)
  }

  #collected(body: Buffer, complete: boolean): void {
    if (this.#isEvicted) return
    this.#guard.bodies.release(this)
    if (!complete && this.#guard.settings.oversizedBody === 'reject')
      return this.#proceedSoon(this.#judge('body-too-large'))
    this.frame = withBody(this.#headFrame, body, !complete)
    const code = this.#submit()
    if (code !== undefined) this.#proceedSoon(code)
  }

  /** @returns as `begin` */
  #submit(): ErrorCode | '' | undefined {
    const failure = this.#guard.submit(this)
    return failure === undefined ? undefined : this.#judge(failure)
  }

  /** Reports the outcome. @returns the error for the request; empty: it passes */
  #judge(outcome: Finding | Failure | 'body-too-large' | undefined): ErrorCode | '' {
    // A long response must not keep the body.
    this.frame = this.#headFrame
    this.#guard.report(this.frame, outcome)
    if (outcome === undefined) return ''
    if (outcome === 'body-too-large') return outcome
    if (typeof outcome === 'object') return 'waf-blocked'
    return this.#guard.settings.failurePolicy === 'closed' ? 'waf-unavailable' : ''
  }

  /** An exchange must not go on or end while a codec is delivering a body. */
  #proceedSoon(code: ErrorCode | ''): void {
    setImmediate(() => this.#proceed(code))
  }

  #proceed(code: ErrorCode | ''): void {
    const exchange = this.#exchange
    if (code === '') return exchange.resume(this.#id)
    const head = exchange.pausedHead(this.#id)
    if (head === undefined) return
    if (!this.#isEvicted || head.major < 2) return exchange.fail(code)
    // A client that is still sending may not read a response, and would keep its stream open.
    exchange.abort(code)
    exchange.client.reset(code)
  }
}
