/**
 * Remembers when a worker's event loop was held up, by its own work or by a wait for a CPU. A member's response may
 * have been ready all that time, so it does not count towards the member's timeouts. Pure.
 */

/** Sweeps this far apart are late. */
const lateMs: number = 250
/** Enough turns to connect and finish a TLS handshake. A worker that is always late still detects a dead member. */
const maxGaps: number = 16

export class LoopLag {
  /** The newest first. */
  readonly #gaps: { readonly fromMs: number; readonly toMs: number }[] = []

  /** Call it before each sweep, with the times of the last sweep and of this one. */
  record(fromMs: number, toMs: number): void {
    if (toMs - fromMs < lateMs) return
    if (this.#gaps.unshift({ fromMs, toMs }) > maxGaps) this.#gaps.pop()
  }

  /** The milliseconds to add to a timeout that began at `startMs` on the coarse clock. */
  since(startMs: number): number {
    let lagMs = 0
    for (const { fromMs, toMs } of this.#gaps) {
      if (fromMs < startMs) break
      lagMs += toMs - fromMs
    }
    return lagMs
  }
}
