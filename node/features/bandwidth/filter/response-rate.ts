/** Limits the rate of each response body with a token bucket. The stage holds one read, and pauses the sender. */
import { performance } from 'node:perf_hooks'
import { settingsOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import type { BodyFilter, FilterExchange, FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'

const tickMs = 100
const stages = new ExchangeSlot<LimitedBody>()

export const responseRate: FilterFactory = (context) => {
  const settings = settingsOf(context, 'responseRate')
  if (settings === undefined) return undefined
  const { bytesPerSecond, afterBytes = 0 } = settings
  return {
    responseBody(exchange, { contentLength }, next) {
      if (contentLength >= 0 && contentLength <= afterBytes + bytesPerSecond) return undefined
      const stage = new LimitedBody(exchange, next, bytesPerSecond, afterBytes)
      stages.set(exchange, stage)
      return stage
    },
    onFinish: (exchange) => stages.get(exchange)?.close(),
  }
}

class LimitedBody implements BodyFilter {
  readonly keepsLength = true
  readonly #exchange: FilterExchange
  readonly #next: BodyStream
  readonly #bytesPerSecond: number
  readonly #held: Buffer[] = []
  #creditBytes: number
  #refilledMs = performance.now()
  /** The last held piece ends the body. */
  #hasEnded = false
  #trailers: Buffer | undefined
  #isClientFull = false
  #isClosed = false
  #timer: NodeJS.Timeout | undefined

  constructor(exchange: FilterExchange, next: BodyStream, bytesPerSecond: number, afterBytes: number) {
    this.#exchange = exchange
    this.#next = next
    this.#bytesPerSecond = bytesPerSecond
    this.#creditBytes = afterBytes + bytesPerSecond
  }

  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    if (this.#isClosed) return false
    if (this.#timer === undefined) this.#refill()
    if (this.#held.length === 0 && end - start <= this.#creditBytes) return this.#send(bytes, start, end, last)
    this.#held.push(Buffer.from(bytes.subarray(start, end)))
    this.#hasEnded = last
    if (this.#sendHeld()) return true
    if (!last && !this.#isClosed) this.#exchange.pauseResponse()
    return false
  }

  trailers(fields: Buffer): void {
    if (this.#held.length === 0) this.#next.trailers(fields)
    else this.#trailers = Buffer.from(fields)
  }

  drained(): boolean {
    this.#isClientFull = false
    return this.#sendHeld()
  }

  close(): void {
    this.#isClosed = true
    this.#held.length = 0
    clearTimeout(this.#timer)
  }

  /** A pause earns at most the bytes of one second. */
  #refill(): void {
    const nowMs = performance.now()
    const earned = ((nowMs - this.#refilledMs) / 1000) * this.#bytesPerSecond
    this.#refilledMs = nowMs
    if (this.#creditBytes < this.#bytesPerSecond)
      this.#creditBytes = Math.min(this.#bytesPerSecond, this.#creditBytes + earned)
  }

  #send(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    this.#creditBytes -= end - start
    this.#isClientFull = !this.#next.data(bytes, start, end, last)
    return !this.#isClientFull
  }

  /** @returns whether the sender may continue */
  #sendHeld(): boolean {
    const held = this.#held
    while (held.length > 0 && !this.#isClientFull) {
      const piece = held[0]!
      const length = Math.min(piece.length, Math.floor(this.#creditBytes))
      if (length === piece.length) held.shift()
      else if (length > 0) held[0] = piece.subarray(length)
      else {
        this.#timer ??= setTimeout(() => this.#tick(), tickMs)
        return false
      }
      this.#send(piece, 0, length, this.#hasEnded && held.length === 0)
      if (held.length === 0 && this.#trailers !== undefined) this.#next.trailers(this.#trailers)
    }
    return !this.#isClientFull && !this.#isClosed
  }

  #tick(): void {
    this.#timer = undefined
    this.#refill()
    // This wait is not the client's fault, so it must not run into the idle timeout.
    this.#exchange.onProgress()
    if (this.#sendHeld()) this.#exchange.resumeResponse()
  }
}
