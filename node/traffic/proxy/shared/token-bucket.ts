/**
 * A token bucket as one number: the time when it will be full again (the generic cell rate algorithm with virtual
 * scheduling, ITU-T I.371 annex A). An unused bucket is any time in the past. Pure.
 */

/** How fast a bucket fills and how much it holds. */
export interface Rate {
  /** The time to refill one token, in milliseconds. */
  readonly intervalMs: number
  /** Tokens that a full bucket holds; at least 1. */
  readonly burst: number
  /** How far below empty other nodes can charge a bucket, as the time to refill that, milliseconds. */
  readonly maxDebtMs?: number
  /** Tokens beyond this many are granted for a later time. Absent: all are granted at once. */
  readonly delayAfter?: number
}

const maxDelayMs = 600_000

/** `requests` in each `perMs` milliseconds, at most `burst` at once. */
export function rateOf(requests: number, perMs: number, burst: number, delayAfter?: number): Rate {
  const intervalMs = perMs / requests
  if (delayAfter === undefined) return { intervalMs, burst: Math.max(1, burst) }
  return { intervalMs, burst: Math.min(burst, delayAfter + Math.floor(maxDelayMs / intervalMs)), delayAfter }
}

/**
 * What a result of `takeToken` means for a request.
 * @returns 0: it passes. Positive: it is refused, and would pass after this time. Negative: it passes after this delay
 */
export function waitOf({ intervalMs, delayAfter }: Rate, taken: number, nowMs: number): number {
  if (taken < 0) return -taken
  if (delayAfter === undefined) return 0
  const delayMs = taken - nowMs - delayAfter * intervalMs
  // No timer is shorter. The bucket has counted the request, so the rate still holds.
  return delayMs < 1 ? 0 : -delayMs
}

/**
 * The rate for a bucket that every node has a copy of. Nodes can take the same token before they hear of each other,
 * and only a debt makes up for that. The bound covers a burst and 250 ms of tokens on each of eight other nodes.
 */
export function withDebt(rate: Rate): Rate {
  return { ...rate, maxDebtMs: 8 * (rate.burst * rate.intervalMs + 250) }
}

/**
 * Takes one token.
 * @param fullAtMs when the bucket would be full
 * @returns when it will now be full, at least `nowMs`; if it is empty, the negated time until the next token
 */
export function takeToken({ intervalMs, burst }: Rate, fullAtMs: number, nowMs: number): number {
  const next = Math.max(fullAtMs, nowMs) + intervalMs
  const waitMs = next - nowMs - burst * intervalMs
  // Rounding errors must not refuse a token that is due.
  return waitMs > 1e-6 * intervalMs ? -waitMs : next
}
