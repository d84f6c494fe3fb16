/** Pauses a request until its body has been read, and gives it a Content-Length. */
import type { Message } from '../../../../messages/message.ts'
import type { SettingsOf } from '../../../config/schema/filter-settings.ts'
import type { BodyHolder } from '../../../traffic/proxy/filters/core/body-budget.ts'
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { isTurnedOff, settingsOf } from '../../../traffic/proxy/filters/core/settings.ts'
import type { BodyMemory } from '../../../traffic/proxy/http/collected-body.ts'
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import {
  Verdict,
  type BodyFilter,
  type FilterExchange,
  type FilterFactory,
} from '../../../traffic/proxy/http/filter.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import type { FilterRule } from '../../../traffic/proxy/telemetry/refusal-record.ts'
import { bufferingMessages } from '../messages/en.ts'
import { Result } from './channel.ts'
import { defaultBuffering } from './default-buffering.ts'
import { PacedBody } from './paced-body.ts'
import { SpooledBody, type SpoolOwner } from './spooled-body.ts'
import { WorkerBuffers } from './worker-buffers.ts'

interface BufferingRoute extends SettingsOf<'requestBuffering'> {
  readonly buffers: WorkerBuffers
  readonly rule: FilterRule
  /** Logs that a body is forwarded without a length. */
  readonly warn: () => void
  readonly logRefusal: (cause: Message) => void
}

const pieceBytes = 64 * 1024
/** A body up to this size fits into the worker's scratch buffer with its head, and so takes one send. */
const onePieceBytes = 128 * 1024
const requests = new ExchangeSlot<BufferedRequest>()

export const requestBuffering: FilterFactory = (context) => {
  if (context.pools.length === 0 && context.hasOtherPools !== true) return undefined
  const settings = settingsOf(context, 'requestBuffering')
  if (settings === undefined) return isTurnedOff(context, 'requestBuffering') ? undefined : defaultBuffering(context)
  const rule = ruleOf(context, 'requestBuffering', ['maxBytes'])
  const { failures } = context.runtime
  const where = `listener ${context.listener.plan.name}${context.route === undefined ? '' : `, route ${context.route.name}`}`
  const warn = (): void =>
    failures.add(
      `request body above requestBuffering.maxBytes (${settings.maxBytes}) on ${where}: sent without Content-Length, which some applications read as empty`,
    )
  const logRefusal = ({ text }: Message): void => failures.add(`request body refused on ${where}: ${text}`)
  const route = { ...settings, rule, warn, logRefusal, buffers: WorkerBuffers.of(context.runtime) }
  return {
    rules: [rule],
    onRequestHead: (exchange, head) => (exchange.hasBody ? begin(route, exchange, head) : Verdict.continue),
    requestBody: (exchange, head, next) => requests.get(exchange)?.bodyStage(head, next),
    onFinish: (exchange) => requests.get(exchange)?.release(),
  }
}

function begin(route: BufferingRoute, exchange: FilterExchange, head: Head): number {
  // Their clients may wait for a response before they end the request.
  if (exchange.isGrpc || (head.upgrade && head.major > 1)) return Verdict.continue
  if (head.contentLength >= 0 && route.bodies !== 'all') return Verdict.continue
  const { memoryBytesPerBody, maxDiskBytes } = route.buffers.limits
  const memoryBytes = route.oversizedBody === 'stream' ? route.maxBytes : Math.min(route.maxBytes, memoryBytesPerBody)
  const maxBytes = Math.max(memoryBytes, Math.min(route.maxBytes, maxDiskBytes))
  if (head.contentLength <= maxBytes) {
    const request = new BufferedRequest(route, exchange, maxBytes)
    requests.set(exchange, request)
    exchange.collectBody(
      head.contentLength > memoryBytes ? 0 : memoryBytes,
      (body, isComplete, _hasTrailers, memory) => request.onCollected(body, isComplete, memory),
      (bytes) => request.reserve(bytes),
    )
    return Verdict.pause
  }
  if (route.oversizedBody === 'stream') {
    route.buffers.count(Result.streamed)
    return Verdict.continue
  }
  refuse(route, exchange, Result.oversized, bufferingMessages.tooLarge())
  return Verdict.replied
}

function refuse(
  { buffers, rule, logRefusal }: BufferingRoute,
  exchange: FilterExchange,
  result: number,
  cause: Message,
): void {
  const isOversized = result === Result.oversized
  buffers.count(result)
  exchange.trail.explain(rule, () => cause)
  if (!isOversized) logRefusal(cause)
  exchange.fail(isOversized ? 'body-too-large' : 'resource-limit')
}

class BufferedRequest implements BodyHolder, SpoolOwner {
  readonly client: string
  readonly #route: BufferingRoute
  readonly #exchange: FilterExchange
  readonly #id: number
  readonly #maxBytes: number
  #spooled: SpooledBody | undefined
  #isRefused = false
  /** The member may have executed the request, so it is too late to refuse it. */
  #isSent = false
  /** A body in memory, until it has been sent. */
  #body: Buffer | undefined
  /** Retained, until the `PacedBody` takes it over. */
  #memory: BodyMemory | undefined

  constructor(route: BufferingRoute, exchange: FilterExchange, maxBytes: number) {
    this.client = clientNameOf(exchange.client.addressText)
    this.#maxBytes = maxBytes
    this.#route = route
    this.#exchange = exchange
    this.#id = exchange.id
  }

  /** Makes room for the body's new size, or refuses the request. */
  reserve(bytes: number): void {
    if (!this.#isRefused && !this.#route.buffers.reserve(this, bytes)) this.evict()
  }

  evict(): void {
    this.refuse(Result.evicted, bufferingMessages.full())
  }

  onCollected(body: Buffer, isComplete: boolean, memory: BodyMemory): void {
    const { buffers, oversizedBody } = this.#route
    if (!isComplete && oversizedBody === 'reject') return this.#spool(body.length)
    this.reserve(body.length)
    if (this.#isRefused) return
    buffers.arriving.release(this)
    buffers.leaving.set(this, body.length)
    this.#body = body
    this.#memory = memory.retain()
    this.#defer((head) => {
      if (isComplete && head.contentLength < 0) head.setLength(body.length)
      else if (!isComplete) this.#route.warn()
      buffers.count(isComplete ? Result.buffered : Result.streamed)
      this.#exchange.resume(this.#id)
    })
  }

  /** @param bytes the body is larger than this */
  #spool(bytes: number): void {
    if (bytes >= this.#maxBytes) return this.refuse(Result.oversized, bufferingMessages.tooLarge())
    this.#defer(() => {
      this.#spooled = new SpooledBody(this.#route.buffers.disk, this, this.#maxBytes)
      this.#exchange.storeBody(this.#spooled)
    })
  }

  onDiskReady(): void {
    this.#exchange.resumeRequest()
  }

  onStored(length: number): void {
    const { buffers } = this.#route
    buffers.arriving.release(this)
    this.#defer((head) => {
      if (head.contentLength < 0) head.setLength(length)
      buffers.count(Result.spooled)
      this.#exchange.resume(this.#id)
    })
  }

  bodyStage(head: Head, next: BodyStream): BodyFilter | undefined {
    if (this.#spooled !== undefined) return undefined
    // An early NTLM challenge keeps its connection only if the whole body has been written to it.
    const { signsIn } = head
    let isWhole: boolean | undefined
    const writesWhole = (): boolean => (isWhole ??= signsIn && this.#route.buffers.mayWriteWhole(this.client))
    const memory = this.#memory
    this.#memory = undefined
    const limit = (this.#body?.length ?? Infinity) <= onePieceBytes ? onePieceBytes : pieceBytes
    return new PacedBody(
      next,
      memory,
      () => (writesWhole() ? Infinity : limit),
      () => this.#onSent(writesWhole()),
    )
  }

  /** @param isWrittenWhole the connection may hold all of the body, so it counts until the exchange ends */
  #onSent(isWrittenWhole: boolean): void {
    const body = this.#body
    if (body === undefined) return
    this.#isSent = true
    this.release()
    if (isWrittenWhole) this.#route.buffers.written.set(this, body.length)
  }

  release(): void {
    const { buffers } = this.#route
    buffers.arriving.release(this)
    buffers.leaving.delete(this)
    buffers.written.delete(this)
    this.#body = this.#memory = undefined
    this.#spooled?.close()
  }

  refuse(result: number, cause: Message): void {
    if (this.#isRefused) return
    this.#isRefused = true
    this.#spooled?.close()
    const exchange = this.#exchange
    setImmediate(() => {
      if (exchange.id === this.#id && exchange.isInProgress && !this.#isSent)
        refuse(this.#route, exchange, result, cause)
    })
  }

  /** An exchange must not continue or end while a codec is delivering a body. */
  #defer(action: (head: Head) => void): void {
    setImmediate(() => {
      const head = this.#exchange.pausedHead(this.#id)
      if (head !== undefined && !this.#isRefused) action(head)
    })
  }
}
