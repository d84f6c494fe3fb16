/** Limits the share of a worker's time that invalid tokens can take. Beyond it, new tokens wait for their turn. */
import { CheckQueue, type Waiting } from './waiting.ts'

const share = 0.25
/** The most that can be saved up, and the longest turn of waiting requests. */
const burstMs = 2
/** A longer check was interrupted: that time is not the token's cost. */
const maxChargeMs = 50

export class FailureBudget {
  readonly #queue = new CheckQueue<Waiting>()
  #creditMs = burstMs
  #atMs = performance.now()
  #isScheduled = false

  /** Whether a token may be verified at once. */
  get isOpen(): boolean {
    return this.#queue.size === 0 && this.#credit() > 0
  }

  /** Called after a failed check, with the `performance.now()` of its start. */
  charge(beganMs: number): void {
    this.#creditMs = this.#credit() - Math.min(maxChargeMs, performance.now() - beganMs)
  }

  /** @returns false: too many requests are waiting */
  enqueue(request: Waiting): boolean {
    this.#schedule()
    return this.#queue.add(request)
  }

  #credit(): number {
    const nowMs = performance.now()
    this.#creditMs = Math.min(burstMs, this.#creditMs + (nowMs - this.#atMs) * share)
    this.#atMs = nowMs
    return this.#creditMs
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    setTimeout(() => this.#serve(), Math.max(1, -this.#credit() / share))
  }

  #serve(): void {
    this.#isScheduled = false
    const untilMs = performance.now() + burstMs
    while (this.#queue.size > 0 && this.#credit() > 0) {
      this.#queue.next()?.proceed()
      if (performance.now() >= untilMs) break
    }
    if (this.#queue.size > 0) this.#schedule()
  }
}
