/**
 * Sizes the receive window of an HTTP/2 or HTTP/3 stream from the rate at which its consumer takes data, and from the
 * round-trip time. A stream gets this object only when it has used half of its initial window.
 *
 * The round trip is the shortest time from a window update to the first byte that needed it. Unlike the kernel's
 * estimate, it includes TCP proxies on the way, and unlike PING, it cannot violate a gRPC server's keepalive policy.
 */
import { clientNameOf } from './client-name.ts'
import { noEntry } from './linked-list.ts'
import type { WindowBudget } from './window-budget.ts'

/** Every stream may have this much without a charge. */
const initialBytes = 65_535
/** Below this round-trip time, the window follows only the sustained rate. */
const nearMs = 2
/**
 * A rush of slow readers delays the samples, and socket buffers make each reader look fast at first. So for this many
 * bytes of a stream among them, the kernel's round-trip time counts.
 */
const startBytes = 256 * 1024
const maxRoundTripMs = 500
/** On any path, a window may be an eighth of what was consumed in about this time, up to `maxSustainedBytes`. */
const sustainedMs = 2000
const maxSustainedBytes = 2 ** 20
/** Credit cannot be revoked, but it takes no memory. A stream that is idle for this time is no longer charged for it. */
const idleMs = 1000

/** What the streams of a connection share. */
export interface WindowPath {
  /** Infinity before the first sample. */
  shortestRoundTripMs: number
  /** To the next TCP hop, by the kernel; 0 or absent: unknown. */
  readonly hopRoundTripMs?: number
  /** The smallest window while many streams of the worker wait for their consumers. */
  readonly minWindow: number
}

export class ReceiveWindow {
  readonly client: string
  /** Resets the stream, which may have ended by then. */
  onEvicted: (() => void) | undefined
  readonly #budget: WindowBudget
  readonly #path: WindowPath
  #entry = noEntry
  #size = initialBytes
  /** The peer's credit plus the buffered bytes, after the last renewal. Above `#size` while the window shrinks. */
  #outstanding = initialBytes
  #buffered = 0
  #charged = 0
  #totalBytes = 0
  #renewedMs = performance.now()
  /** By the coarse clock; Infinity from a renewal until the next sweep. */
  #idleSinceMs = Infinity
  /** Consumed bytes, decaying over one round trip and over `sustainedMs`. */
  #recentBytes = 0
  #sustainedBytes = 0
  /** The credit granted since `#sampleMs`; 0: no round trip is being timed. */
  #sampleCredit = 0
  #sampleMs = 0

  /** @param address of the client that is charged, as ASCII text */
  constructor(budget: WindowBudget, path: WindowPath, address: Uint8Array) {
    this.#budget = budget
    this.#path = path
    this.client = clientNameOf(String.fromCharCode(...address))
  }

  /** Call when data has arrived. @param credit what the peer may still send */
  received(credit: number): void {
    if (credit >= this.#sampleCredit) return
    this.#sampleCredit = 0
    this.#path.shortestRoundTripMs = Math.min(this.#path.shortestRoundTripMs, performance.now() - this.#sampleMs)
  }

  /** @param bytes all that waits for the consumer. @returns false: that exceeds the budget, so reset the stream */
  buffer(bytes: number): boolean {
    this.#setBuffered(bytes)
    if (bytes - initialBytes <= this.#charged) return true
    this.#charge(bytes)
    return this.#budget.makeRoom(this.client)
  }

  /** Call when the consumer has taken data. @returns the credit to add; 0: none yet */
  renew(credit: number, buffered: number, paused: boolean): number {
    this.#setBuffered(buffered)
    const outstanding = credit + buffered
    const consumed = this.#outstanding - outstanding
    if (consumed < Math.max(Math.min(this.#size, initialBytes) >> 1, this.#size >> 3)) return 0
    // A large window is renewed during a pause too, or its consumer would afterwards wait for a whole round trip.
    if (paused && this.#size <= initialBytes) return 0
    const nowMs = performance.now()
    const wanted = this.#wantedSize(consumed, nowMs)
    const allowed = initialBytes + this.#budget.allowance(this.client, this.#charged)
    const keepsUp = buffered <= this.#size >> 2
    this.#size = Math.floor(Math.min(wanted, allowed, keepsUp ? Infinity : this.#size))
    this.#outstanding = Math.max(this.#size, outstanding)
    this.#charge(Math.max(this.#size, Math.min(outstanding, initialBytes + this.#charged)))
    const increment = this.#outstanding - outstanding
    if (this.#sampleCredit === 0) this.#sampleMs = nowMs
    this.#sampleCredit += increment
    return increment
  }

  /** Call instead of `renew` once the peer has ended its message. */
  drain(buffered: number): void {
    this.#setBuffered(buffered)
    this.#charge(buffered)
  }

  /** At a steady rate, this is four times the bandwidth-delay product, which leaves room for the sender to speed up. */
  #wantedSize(consumed: number, nowMs: number): number {
    const { isCrowded } = this.#budget
    this.#totalBytes += consumed
    const hopMs = isCrowded && this.#totalBytes < startBytes ? this.#path.hopRoundTripMs : 0
    const roundTripMs = Math.min(hopMs || this.#path.shortestRoundTripMs, maxRoundTripMs)
    const elapsedMs = nowMs - this.#renewedMs
    this.#renewedMs = nowMs
    this.#sustainedBytes = decayed(this.#sustainedBytes, consumed, elapsedMs / sustainedMs)
    const sustained = Math.min(this.#sustainedBytes / 8, maxSustainedBytes)
    if (roundTripMs < nearMs) return Math.max(sustained, isCrowded ? this.#path.minWindow : initialBytes)
    this.#recentBytes = decayed(this.#recentBytes, consumed, elapsedMs / roundTripMs)
    return Math.max(sustained, initialBytes, 4 * this.#recentBytes)
  }

  #setBuffered(bytes: number): void {
    this.#budget.buffering += Math.sign(bytes) - Math.sign(this.#buffered)
    this.#buffered = bytes
  }

  #charge(windowBytes: number): void {
    const charged = Math.max(0, windowBytes - initialBytes)
    this.#idleSinceMs = Infinity
    if (charged === this.#charged) return
    if (this.#charged === 0) this.#entry = this.#budget.active.add(this)
    else if (charged === 0) this.#entry.remove()
    this.#budget.charge(this, charged)
    this.#charged = charged
  }

  sweep(nowMs: number): void {
    this.#idleSinceMs = Math.min(this.#idleSinceMs, nowMs)
    if (this.#buffered === 0 && nowMs - this.#idleSinceMs >= idleMs) this.release()
  }

  evict(): void {
    this.release()
    // Deferred, because another stream's data is being delivered.
    queueMicrotask(() => this.onEvicted?.())
  }

  /** Refunds the stream's charge. */
  release(): void {
    this.#size = Math.min(this.#size, initialBytes)
    this.drain(0)
  }
}

/** @param added evenly since `sum` was taken. @param age of `sum`, in time constants */
function decayed(sum: number, added: number, age: number): number {
  return age === 0 ? sum + added : sum * Math.exp(-age) - (added * Math.expm1(-age)) / age
}
