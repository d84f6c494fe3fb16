/**
 * The rule for closing a client's connection, whatever the cause:
 * 1. Announce it, with `Connection: close` or GOAWAY, and serve the requests that cross the announcement.
 * 2. Half-close after the last response. A client that could not be told first gets time for one more request.
 * 3. Close when the client has, or when it has acknowledged everything and has had time to react. An earlier close
 *    would respond to its next packet with a reset, which discards what it has not read.
 * 4. At the deadline, or when the client stops reading, reset the connection and record what was cut.
 *
 * The codecs announce, and this file decides when. QUIC takes steps 2 and 3 in `transport/quic/connection.c`.
 */
import { ascii } from '../http/message/bytes.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import { HeldRecords, type Output } from '../telemetry/held-records.ts'
import type { Finished, Observer } from '../telemetry/observer.ts'
import { deliveryOf } from '../transport/delivery.ts'
import type { Connection, ConnectionFacts, Delivery } from '../transport/transport.ts'
import type { ListenerRuntime, Runtime } from './runtime.ts'

/** What a listener can ask of each of its clients. */
export interface Closable {
  /** Since when it has been between two requests; Infinity: it is not, or is closing. */
  readonly idleSinceMs?: number
  /** Announces the close. @param limitMs the time until the deadline. 0: no further request is waited for */
  drain?(limitMs: number): void
  /**
   * As `drain`, for a VIP that is about to move. The first call was `sinceMs` ago.
   * @returns whether the move should wait for this client
   */
  finish?(sinceMs: number, limitMs: number): boolean
  /** Closes at once. What that cuts is recorded with `code`. */
  close(code: ErrorCode): void
}

/** A hand-over does not wait for a request that has been silent this long. */
export const longRequestMs = 1000
/** The least time that a client gets to react to a GOAWAY or a half-close. */
export const reactionMs = 2000
/** The error of a socket that this node has destroyed, as it does at the deadline of a VIP's drain. */
export const destroyedError = 'ECONNABORTED'

/** The least time for a request that follows a response. The kernel's round trip may end at a front proxy. */
const nextRequestMs = 1000
/** The least time for a request that was on its way when the drain began. */
const inFlightMs = 500
/** Added to these times: one round trip, and the retransmission of a lost packet. */
const roundTrips = 4
/** From this round-trip time on, a request is too likely to cross an unannounced close. */
const distantMs = 5
/** An idle connection stays for at most this long, and half of the drain's time. The rest is for the response. */
const maxIdleMs = 15_000
/** A front proxy acknowledges bytes before it passes them on. It is assumed to do that at least at this rate. */
const slowBytesPerMs = 50
/** How often the kernel is asked about a client that is still far from the end. */
const progressCheckMs = 1000
/** A client that acknowledges no retransmission for this long has vanished. */
const vanishedMs = 10_000

/** Made when a connection begins to close, so that others pay nothing. */
export class Closing {
  readonly #runtime: Runtime
  readonly #listener: ListenerRuntime
  readonly #connection: Connection
  #records: HeldRecords | undefined
  #drainSinceMs = Infinity
  #idleMs = maxIdleMs
  /** `isQuiet` need not ask the kernel before this time. */
  #quietAtMs = 0
  #delivery: Delivery | undefined
  /** When output was last found unacknowledged, and when the client last kept up with it. */
  #pendingMs = -Infinity
  #progressMs = 0
  #isOver = false

  constructor(runtime: Runtime, listener: ListenerRuntime, connection: Connection) {
    this.#runtime = runtime
    this.#listener = listener
    this.#connection = connection
  }

  /** See `Closable.drain`. A later call can only shorten the time. */
  drain(limitMs: number): void {
    this.#drainSinceMs = Math.min(this.#drainSinceMs, this.#runtime.nowMs)
    if (limitMs / 2 >= this.#idleMs) return
    this.#idleMs = limitMs / 2
    this.#quietAtMs = 0
  }

  get isDraining(): boolean {
    return this.#drainSinceMs !== Infinity
  }

  /** The drain has no more time for a client that does not react. */
  get isLate(): boolean {
    return this.#runtime.nowMs >= this.#drainSinceMs + this.#idleMs
  }

  /**
   * Step 2: whether to stop waiting for a request on an idle connection.
   * @param activeMs when its last response was written
   * @param bytes the size of that response
   * @param pauseMs the client's pause before its last request, which includes its true round trip
   * @param isProxy the peer is known to forward for other clients
   */
  isQuiet(activeMs: number, bytes = 0, pauseMs = 0, isProxy = false): boolean {
    const { nowMs } = this.#runtime
    if (nowMs < this.#quietAtMs) return false
    const { roundTripMs, minRoundTripMs } = this.#measure()
    if (this.#pendingMs === nowMs) return this.#isStalled
    const sinceMs = Math.max(activeMs, this.#pendingMs)
    const neededMs = nextRequestMs + 2 * Math.min(pauseMs, nextRequestMs) + roundTrips * roundTripMs
    const wantedUntilMs =
      isProxy || minRoundTripMs >= distantMs
        ? Infinity
        : Math.max(this.#drainSinceMs + inFlightMs, sinceMs + bytes / slowBytesPerMs)
    this.#quietAtMs = Math.max(
      sinceMs + Math.min(neededMs, this.#idleMs),
      Math.min(wantedUntilMs, this.#drainSinceMs + this.#idleMs),
    )
    return nowMs >= this.#quietAtMs
  }

  /**
   * Step 3: call at each sweep after the half-close.
   * @param sinceMs the time of the half-close
   * @param respondedMs for a client that sends while it reads, as in HTTP/2: when its last response was written
   */
  linger(sinceMs: number, respondedMs = -Infinity): void {
    const { nowMs } = this.#runtime
    const { flushed } = this.#connection
    // While records are held, `sweep` has just measured, and does so every time.
    const isCheckDue = this.#pendingMs === nowMs || nowMs - Math.max(sinceMs, this.#pendingMs) >= progressCheckMs
    if (flushed ? nowMs - sinceMs < reactionMs : !isCheckDue) return
    const { acknowledged, roundTripMs } = this.#measure()
    if (this.#pendingMs === nowMs) return this.#isStalled ? this.cut('client-timeout') : undefined
    const { clientIdleMs } = this.#listener.plan
    const readMs = respondedMs + Math.min(acknowledged / slowBytesPerMs, clientIdleMs)
    const reactedMs = Math.max(sinceMs, this.#pendingMs) + reactionMs + Math.min(roundTrips * roundTripMs, clientIdleMs)
    if (nowMs >= Math.max(readMs, reactedMs)) this.#connection.close()
  }

  /**
   * Step 4. Bytes that are already on their way do not count as cut.
   * @param aborted how many exchanges the caller has aborted, and thereby recorded
   * @param hasOutput the codec holds the rest of a response
   */
  cut(code: ErrorCode, aborted = 0, hasOutput = false): void {
    if (this.#isOver) return
    const { unsent, isRetransmitting } = this.#measure()
    const isLost = isRetransmitting && (this.#records?.size ?? 0) > 0
    // The FIN counts as one byte.
    const losesOutput = hasOutput || isLost || unsent > 1 || !this.#connection.flushed
    this.#settle(losesOutput ? code : '', aborted)
    if (losesOutput || aborted > 0) this.#connection.abort()
    else this.#connection.close()
  }

  /** Whether the connection was closed by the deadline of its VIP's drain. */
  isDeadline(error: string): boolean {
    return error === destroyedError && this.isDraining
  }

  /** The connection has closed. @param aborted as for `cut` */
  closed(error: string, aborted: number): void {
    const wasPending = (this.#records?.size ?? 0) > 0 || (this.#delivery?.unsent ?? 0) > 1
    if (!this.#isOver) this.#settle(this.isDeadline(error) && wasPending ? 'drain-timeout' : '', aborted)
  }

  /** See `Downstream.holdRecord`. */
  hold(observer: Observer, exchange: Finished, client: Uint8Array, output?: Output): boolean {
    if (!this.isDraining || this.#isOver) return false
    return (this.#records ??= new HeldRecords(this.#connection)).add(observer, exchange, client, output)
  }

  /** Call at each sweep. */
  sweep(): void {
    if ((this.#records?.size ?? 0) > 0) this.#measure()
  }

  #measure(): Delivery {
    const { nowMs } = this.#runtime
    const { flushed } = this.#connection
    const before = this.#delivery
    const delivery = (this.#delivery = deliveryOf(this.#connection))
    if (delivery.acknowledged !== before?.acknowledged || (flushed && before.unacknowledged === 0))
      this.#progressMs = nowMs
    if (delivery.unacknowledged > 0 || !flushed) this.#pendingMs = nowMs
    this.#records?.update(delivery, flushed)
    return delivery
  }

  get #isStalled(): boolean {
    const { unsent } = this.#delivery!
    const limitMs = unsent <= 1 && this.#connection.flushed ? vanishedMs : Infinity
    return this.#runtime.nowMs - this.#progressMs >= Math.min(limitMs, this.#listener.plan.clientIdleMs)
  }

  #settle(code: ErrorCode | '', aborted: number): void {
    const held = this.#records?.size ?? 0
    this.#isOver = true
    this.#records?.release(code)
    if (code === '') return
    for (let i = 0; i < held; i++) this.#runtime.error(this.#listener, code)
    if (held + aborted === 0) recordCut(this.#runtime, this.#listener, this.#connection, code)
  }
}

/** The size to record for a response that is cut after `written` bytes. */
export function deliveredBytes(connection: Connection, written: number): number {
  return Math.max(0, written - deliveryOf(connection).unacknowledged)
}

/** Counts and logs a connection that has lost the end of a response whose own record is already written. */
export function recordCut(
  runtime: Runtime,
  listener: ListenerRuntime,
  connection: ConnectionFacts,
  code: ErrorCode,
): void {
  runtime.error(listener, code)
  listener.observer.logConnection(code, connection, ascii(connection.remoteAddress))
}
