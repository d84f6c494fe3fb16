/** The rate of events in the last 5 to 10 s, which is also how a guard measures the traffic just before a change. */
const windowMs = 5000

export class RecentRate {
  #window = 0
  #current = 0
  #previous = 0

  add(count: number, nowMs: number): void {
    this.#advance(nowMs)
    this.#current += count
  }

  perSecond(nowMs: number): number {
    this.#advance(nowMs)
    return (1000 * (this.#previous + this.#current)) / (windowMs + (nowMs % windowMs))
  }

  #advance(nowMs: number): void {
    const window = Math.floor(nowMs / windowMs)
    if (window === this.#window) return
    this.#previous = window === this.#window + 1 ? this.#current : 0
    this.#current = 0
    this.#window = window
  }
}
