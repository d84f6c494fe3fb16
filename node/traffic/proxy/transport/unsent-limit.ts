/**
 * Keeps a connection's queue of unsent bytes in proportion to its rate. Without a limit the kernel takes megabytes for
 * a slow client: they cost memory, and every later HTTP/2 frame waits behind them. A fixed limit would instead wake the
 * worker too often for a fast client. Bytes in flight do not count, so a long path stays full.
 */
import { libc } from '../../../../libc/libc.ts'
import { deliveryOf } from './delivery.ts'
import type { Connection } from './transport.ts'

const [IPPROTO_TCP, TCP_NOTSENT_LOWAT] = [6, 25]
const option = new Int32Array(1)

/** A connection gets a limit once one body is larger, so that small responses cost nothing. */
export const largeBodyBytes = 64 * 1024
const minBytes = 16 * 1024
/** From here on, the system's setting applies. */
const maxBytes = 2 * 1024 * 1024
/** A client within this round trip has no slow start to wait for, so each body begins with `nearBytes` as its limit. */
const nearMs = 2
const nearBytes = 1024 * 1024
/** The time over which the rate is averaged. */
const averageMs = 400
/** The limit is within a factor of two of what the connection sends in this time. */
const queueMs = 50
/** Long enough for a member to fill a send buffer. */
export const liftMs = 300

/** The kernel may exceed the limit by one packet buffer of up to 64 KiB. @param bytes Infinity: no limit */
export function setUnsentLimit(descriptor: number, bytes: number): void {
  option[0] = bytes === Infinity ? 0 : bytes
  if (descriptor >= 0) libc.setsockopt(descriptor, IPPROTO_TCP, TCP_NOTSENT_LOWAT, option, option.byteLength)
}

export class UnsentLimit {
  readonly #connection: Connection
  readonly #isNear: boolean
  /** 0: not set yet. */
  #bytes = 0
  /** Bytes written, each weighted by its age. */
  #recentBytes = 0
  #countedMs = 0
  #liftedUntilMs = 0

  constructor(connection: Connection) {
    this.#connection = connection
    const { minRoundTripMs } = deliveryOf(connection)
    this.#isNear = minRoundTripMs > 0 && minRoundTripMs < nearMs
  }

  /** Call when a body turns out to be large. */
  beginBody(nowMs: number): void {
    if (!this.#isNear) return
    this.#recentBytes = Math.max(this.#recentAt(nowMs), (nearBytes * averageMs) / queueMs)
    this.#countedMs = nowMs
  }

  #recentAt(nowMs: number): number {
    return this.#recentBytes * Math.exp((this.#countedMs - nowMs) / averageMs)
  }

  /** The rate is so low that a few more frames in a queue are a noticeable delay. */
  get isSlow(): boolean {
    return this.#bytes <= largeBodyBytes
  }

  /** Removes the limit for at least `liftMs`. @returns whether the kernel may now take bytes that it had refused */
  lift(nowMs: number): boolean {
    if (this.#bytes < maxBytes && this.#connection.limitUnsent !== undefined) {
      this.#bytes = maxBytes
      this.#liftedUntilMs = nowMs + liftMs
      this.#connection.limitUnsent(Infinity)
    }
    return nowMs < this.#liftedUntilMs
  }

  /** Call before each write. */
  count(bytes: number, nowMs: number): void {
    if (nowMs > this.#countedMs) this.#recentBytes = this.#recentAt(nowMs)
    this.#countedMs = nowMs
    this.#recentBytes += bytes
    if (nowMs < this.#liftedUntilMs) return
    const wanted = Math.max(minBytes, (this.#recentBytes * queueMs) / averageMs)
    if (wanted > this.#bytes / 2 && (wanted < 2 * this.#bytes || this.#bytes === maxBytes)) return
    this.#bytes = Math.min(maxBytes, 2 ** Math.round(Math.log2(wanted)))
    this.#connection.limitUnsent?.(this.#bytes === maxBytes ? Infinity : this.#bytes)
  }
}
