/** Measures how long this thread's event loop was blocked, by how late a timer runs. */
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { every } from '../../../libc/ticker.ts'

const windowMs = 60_000

/** Uses native timers, because entering JavaScript for each sample costs as much again as waking the thread. */
export class LoopDelay {
  readonly #resolutionMs: number
  /** A reset loses the sample in progress, so the two are reset in turn. The older one is first. */
  readonly #histograms: ReturnType<typeof monitorEventLoopDelay>[]
  /** Peak delays, each later and shorter than the one before it. */
  readonly #peaks: { readonly atMs: number; readonly delayMs: number }[] = []

  /** @param resolutionMs a stall can appear shorter by up to this time */
  constructor(resolutionMs: number) {
    this.#resolutionMs = resolutionMs
    this.#histograms = [0, 1].map(() => monitorEventLoopDelay({ resolution: resolutionMs }))
    for (const histogram of this.#histograms) histogram.enable()
  }

  /** The longest delay since the `tick` before the last one. */
  get recentMs(): number {
    return Math.max(0, this.#histograms[0]!.max / 1e6 - this.#resolutionMs)
  }

  /** The longest delay of the last minute. */
  get longestMs(): number {
    return Math.max(this.recentMs, this.#peaks[0]?.delayMs ?? 0)
  }

  /** Call it at regular intervals, well above the resolution. */
  tick(atMs: number): void {
    const peaks = this.#peaks
    const delayMs = this.recentMs
    while (peaks.length > 0 && peaks.at(-1)!.delayMs <= delayMs) peaks.pop()
    peaks.push({ atMs, delayMs })
    while (atMs - peaks[0]!.atMs > windowMs) peaks.shift()
    // After a stall, the other one may not have started its next sample.
    if (this.#histograms[1]!.count > 0) this.#histograms.reverse()[1]!.reset()
  }
}

/** Starts measuring. The result returns the longest delay of the last minute, in milliseconds. */
export function watchLoopDelay(): () => number {
  const delay = new LoopDelay(25)
  every(1000, () => delay.tick(performance.now()))
  return () => Math.round(delay.longestMs)
}
