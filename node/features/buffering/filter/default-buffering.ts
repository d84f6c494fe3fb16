/**
 * What happens to a body without a length on a route without `requestBuffering`. An HTTP/1.1 member would get it in
 * chunks, which a WSGI application reads as empty. So it is held until it ends, and sent with a Content-Length.
 *
 * Only a pool of WSGI servers waits for all of it. For others, the client may be waiting for a response, so the body is
 * streamed unless it ends soon. No size is refused: a body above `maxDiskBytes` is streamed too. One that finds the
 * disk full or failing gets 503, because its application might take it for empty and report success.
 */
import type { Message } from '../../../../messages/message.ts'
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import {
  Verdict,
  type BodyFilter,
  type Filter,
  type FilterContext,
  type FilterExchange,
} from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'
import type { PoolRuntime } from '../../../traffic/proxy/pool/pool.ts'
import { needsLength } from '../../../traffic/proxy/pool/server-software.ts'
import { MemberProtocol } from '../../../traffic/proxy/route/member-protocol.ts'
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import { Result } from './channel.ts'
import { OverflowingBody, type OverflowOwner } from './overflowing-body.ts'
import { probeServers } from './server-probe.ts'
import { WorkerBuffers } from './worker-buffers.ts'

/**
 * How long a body is held for a server that is not known to need its length. With more, a two-way stream would start
 * later. With less, more bodies would reach an unrecognized server, such as uWSGI, in chunks.
 */
const holdMs = 200

/** Marks an S3 upload in chunks, whose signature may cover Transfer-Encoding. */
const s3LengthName = ascii('x-amz-decoded-content-length')

const nothing = Buffer.alloc(0)
const requests = new ExchangeSlot<HeldRequest>()

export function defaultBuffering(context: FilterContext): Filter | undefined {
  const buffers = WorkerBuffers.of(context.runtime)
  if (!buffers.isConfigured) return undefined
  return {
    onlyWithoutLength: true,
    onRequestHead: (exchange, head) => begin(context, buffers, exchange, head),
    requestBody: (exchange, head, next) => requests.get(exchange)?.bodyStage(head, next),
    onResponseHead: (exchange) => requests.get(exchange)?.releaseMemory(),
    onFinish: (exchange) => requests.get(exchange)?.close(),
  }
}

function begin(context: FilterContext, buffers: WorkerBuffers, exchange: FilterExchange, head: Head): number {
  if (!exchange.hasBody || exchange.isGrpc || (head.upgrade && head.major > 1)) return Verdict.continue
  const pools = (exchange.chosenPool === undefined ? context.pools : [exchange.chosenPool])
    .map(({ current }) => current)
    .filter(({ plan }) => plan.protocol !== MemberProtocol.http2)
  // To hold the body, Haechi would have to send `100 Continue` for a member that may want to refuse it.
  const mayHold = !head.expectContinue && head.find(s3LengthName) < 0
  if (pools.length === 0 || (!mayHold && needsLength(pools) === false)) return Verdict.continue
  const request = new HeldRequest(context, buffers, exchange, pools)
  requests.set(exchange, request)
  request.start(mayHold)
  return Verdict.pause
}

class HeldRequest implements OverflowOwner {
  readonly client: string
  readonly #context: FilterContext
  readonly #buffers: WorkerBuffers
  readonly #exchange: FilterExchange
  readonly #id: number
  readonly #pools: readonly PoolRuntime[]
  /** `full`: the body gets no more memory. `left`: it is on disk, or on its way to a member. */
  #state: 'unread' | 'reading' | 'full' | 'complete' | 'left' = 'unread'
  #length = 0
  #hasTrailers = false
  #timer: NodeJS.Timeout | undefined
  #probe: 'unsent' | 'sent' | 'ended' = 'unsent'
  #cancelProbe: (() => void) | undefined
  #stored: OverflowingBody | undefined

  constructor(context: FilterContext, buffers: WorkerBuffers, exchange: FilterExchange, pools: readonly PoolRuntime[]) {
    this.client = clientNameOf(exchange.client.addressText)
    this.#context = context
    this.#buffers = buffers
    this.#exchange = exchange
    this.#id = exchange.id
    this.#pools = pools
  }

  start(mayHold: boolean): void {
    if (!mayHold) return this.#decideSoon()
    this.#timer = setTimeout(() => this.#decideSoon(), holdMs)
    this.#read()
  }

  #read(): void {
    this.#state = 'reading'
    this.#exchange.collectBody(
      this.#buffers.limits.memoryBytesPerBody,
      ({ length }, isComplete, hasTrailers) => {
        this.#length = length
        this.#hasTrailers = hasTrailers
        this.#buffers.hold(this, length)
        this.#stopReading(isComplete ? 'complete' : 'full')
      },
      (bytes) => {
        if (!this.#buffers.hold(this, bytes) && this.#state === 'reading') this.#stopReading('full')
      },
    )
  }

  #stopReading(state: 'full' | 'complete'): void {
    this.#state = state
    this.#decideSoon()
  }

  /** An exchange must not continue while a codec is delivering a body. */
  #decideSoon(): void {
    setImmediate(() => {
      const head = this.#exchange.pausedHead(this.#id)
      if (head !== undefined && this.#state !== 'left') this.#decide(head)
    })
  }

  #decide(head: Head): void {
    clearTimeout(this.#timer)
    const isComplete = this.#state === 'complete'
    if (isComplete && !this.#hasTrailers) return this.#send(this.#length, Result.buffered)
    const isNeeded = needsLength(this.#pools)
    if (isNeeded === undefined && this.#probe !== 'ended') return this.#sendProbe(head)
    if (isNeeded !== true) return this.#send(-1, Result.streamed)
    if (isComplete) this.#send(this.#length, Result.buffered)
    else if (this.#state === 'unread') this.#read()
    else if (this.#state === 'full') this.#store()
  }

  #sendProbe(head: Head): void {
    if (this.#probe === 'sent') return
    this.#probe = 'sent'
    this.#cancelProbe = probeServers(this.#context, this.#exchange.client, head, this.#pools, () => {
      this.#probe = 'ended'
      this.#decideSoon()
    })
  }

  #store(): void {
    this.#state = 'left'
    this.releaseMemory()
    this.#context.runtime.shared.countDescriptors(1)
    this.#exchange.storeBody((this.#stored = new OverflowingBody(this.#buffers.disk, this)))
  }

  /** @param length -1: the body is streamed. @param result one of `Result` */
  #send(length: number, result: number): void {
    const head = this.#exchange.pausedHead(this.#id)
    if (head === undefined) return
    this.#state = 'left'
    if (length >= 0) head.setLength(length)
    this.#buffers.count(result)
    this.#exchange.resume(this.#id)
  }

  /** Drops trailers: the filters that remove forged ones do not expect any after a Content-Length. */
  bodyStage(head: Head, next: BodyStream): BodyFilter | undefined {
    if (!this.#hasTrailers || head.chunked) return undefined
    return { keepsLength: true, data: next.data.bind(next), trailers: () => void next.data(nothing, 0, 0, true) }
  }

  onReady(): void {
    this.#exchange.resumeRequest()
  }

  onStored(length: number): void {
    setImmediate(() => this.#send(length, Result.spooled))
  }

  onOverflow({ text }: Message): void {
    this.#log(`sent without Content-Length, which some applications read as empty: ${text}`)
    setImmediate(() => this.#send(-1, Result.streamed))
  }

  onLost(result: number, { text }: Message): void {
    const exchange = this.#exchange
    this.#buffers.count(result)
    this.#log(`refused: ${text}`)
    setImmediate(() => {
      if (exchange.id === this.#id && exchange.isInProgress) exchange.fail('resource-limit')
    })
  }

  #log(outcome: string): void {
    const { runtime, listener } = this.#context
    runtime.failures.add(`request body on listener ${listener.plan.name} ${outcome}`)
  }

  releaseMemory(): void {
    this.#buffers.held.delete(this)
  }

  close(): void {
    clearTimeout(this.#timer)
    this.#cancelProbe?.()
    this.releaseMemory()
    if (this.#stored === undefined) return
    this.#stored.close()
    this.#context.runtime.shared.countDescriptors(-1)
  }
}
