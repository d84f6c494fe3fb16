/** Resource limits of one HTTP/2 connection. `docs/reference/limits.md` states these limits to operators. */

/** CONTINUATION frames of one field block. */
export const maxContinuations = 32

/** The smallest receive window of a member's stream. `shared/receive-window.ts` sizes the windows. */
export const minMemberWindow = 16 * 1024
/** Stream windows bound the memory, so the connection's window is renewed as data arrives. */
export const connectionWindow = 16 * 1024 * 1024

/** After an early response, a stream is reset once its client is silent this long. Some clients wait for that. */
export const discardIdleMs = 1000

/** The bytes of short responses that may pass the waiting streams, each time that a connection is congested. */
export const maxOvertakingBytes = 32 * 1024

/** Reading from a client pauses while this many bytes of heads and control frames wait to be sent to it. */
export const maxBacklogBytes = 1024 * 1024
/** Streams that this side has reset, and whose late frames are ignored. */
export const maxRememberedResets = 256

/** The most tokens that useful work can add to a budget, as a multiple of its burst. */
const maxEarnedBursts = 50

/** A token bucket that useful work refills too, so that a busy connection may do proportionally more. */
export class Budget {
  readonly #burst: number
  readonly #perMs: number
  #tokens: number
  #refilledMs = 0

  constructor(burst: number, perSecond: number) {
    this.#burst = this.#tokens = burst
    this.#perMs = perSecond / 1000
  }

  earn(tokens: number): void {
    if (this.#tokens < maxEarnedBursts * this.#burst) this.#tokens += tokens
  }

  /** @returns false: the budget is used up */
  spend(nowMs: number): boolean {
    const refill = Math.floor((nowMs - this.#refilledMs) * this.#perMs)
    if (refill > 0) {
      this.#tokens = Math.max(this.#tokens, Math.min(this.#burst, this.#tokens + refill))
      this.#refilledMs = nowMs
    }
    return --this.#tokens >= 0
  }
}

/** Streams that are cancelled, refused or invalid before their response begins. Each response of a member earns one. */
export const resetBudget = (maxStreams: number): Budget => new Budget(400 + maxStreams, 50)
/** Frames that carry no request or body. Each frame that does, in either direction, earns `controlPerFrame`. */
export const controlBudget = (): Budget => new Budget(1000, 100)
export const controlPerFrame = 4
/** Streams that this side cancels on a member connection. Servers close one with too many (Netty: 200 in 30 s). */
export const cancelBudget = (): Budget => new Budget(100, 3)
