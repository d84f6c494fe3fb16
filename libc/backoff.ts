/** Exponential back-off: `first`, doubled `doublings` times, and at most `max`, in the unit of both. Pure. */
export function backoff(first: number, doublings: number, max: number): number {
  // An unlimited exponent would reach Infinity, and 0 times Infinity is NaN.
  return Math.min(max, first * 2 ** Math.min(doublings, 30))
}
