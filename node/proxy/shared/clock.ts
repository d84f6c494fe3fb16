/** A monotonic clock that all threads share. The zero of `performance.now()` is another one in each worker. */

const zeroMs = Number(process.hrtime.bigint()) / 1e6 - performance.now()

/** @param threadMs a reading of `performance.now()` on this thread */
export function sharedClockMs(threadMs: number): number {
  return zeroMs + threadMs
}
