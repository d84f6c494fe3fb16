/**
 * Workers that do not serve: dead ones whose successors have not got the table yet. One that comes back at once is nobody's
 * concern, as long as others serve. Pure: instants come as arguments, milliseconds.
 */

/** A worker that has not come back after this time stays away, as far as the clients are concerned. */
const comesBackMs = 2000

export class AbsentWorkers {
  readonly #count: number
  readonly #sinceMs = new Map<number, number>()

  /** `count`: workers that there should be. All serve, to begin with. */
  constructor(count: number) {
    this.#count = count
  }

  ended(worker: number, nowMs: number): void {
    if (!this.#sinceMs.has(worker)) this.#sinceMs.set(worker, nowMs)
  }

  serves(worker: number): void {
    this.#sinceMs.delete(worker)
  }

  /** What clients notice of it, or an empty text. */
  problem(nowMs: number): string {
    if (this.#sinceMs.size === this.#count) return 'no proxy worker serves'
    const away = [...this.#sinceMs].filter(([, sinceMs]) => nowMs - sinceMs >= comesBackMs)
    if (away.length === 0) return ''
    return `${away.length} of ${this.#count} proxy workers ${away.length === 1 ? 'does' : 'do'} not come back`
  }
}
