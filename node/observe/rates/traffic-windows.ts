/** The requests and errors of the last minute, by pool or listener. An idle one has no entry. Pure. */
import type { ServiceView } from '../schemas.ts'

const windowMs = 60_000
/** The rates of a `ServiceView` are averages over this period. */
const averagedMs = 5000

export class TrafficWindows {
  /** `samples`: flat triples of time, requests and errors, oldest first. Objects would take four times the memory. */
  readonly #windows = new Map<string, { readonly samples: number[]; readonly ignoreUntilMs: number }>()
  #nowMs: number | undefined
  #seconds = 0

  /** Begins a round of samples. */
  advance(nowMs: number): void {
    this.#seconds = Math.min(averagedMs, nowMs - (this.#nowMs ?? nowMs)) / 1000
    this.#nowMs = nowMs
    this.#windows.forEach(({ samples, ignoreUntilMs }, name) => {
      while (samples.length > 0 && samples[0]! <= nowMs - windowMs) samples.splice(0, 3)
      if (samples.length === 0 && nowMs > ignoreUntilMs) this.#windows.delete(name)
    })
  }

  has(name: string): boolean {
    return this.#windows.has(name)
  }

  /** Forgets the traffic so far, and ignores samples until it has left the averaged rates. */
  discard(name: string): void {
    this.#windows.set(name, { samples: [], ignoreUntilMs: this.#nowMs! + averagedMs })
  }

  /** Adds a sample, and returns the sums of the last minute, without Haechi's own redirects and refusals. */
  add(name: string, view: ServiceView | undefined): { requests: number; errors: number } {
    const window = this.#windows.get(name) ?? { samples: [], ignoreUntilMs: -Infinity }
    const { samples } = window
    if (view?.requestsPerSecond && this.#nowMs! > window.ignoreUntilMs) {
      const requestsPerSecond = Math.max(
        view.serverErrorsPerSecond,
        view.requestsPerSecond - (view.redirectedOrRefusedPerSecond ?? 0),
      )
      samples.push(this.#nowMs!, requestsPerSecond * this.#seconds, view.serverErrorsPerSecond * this.#seconds)
      this.#windows.set(name, window)
    }
    const sums = { requests: 0, errors: 0 }
    for (let at = 0; at < samples.length; at += 3) {
      sums.requests += samples[at + 1]!
      sums.errors += samples[at + 2]!
    }
    return sums
  }
}
