/** How fast each user may have something done that costs others something: that reaches out into the network, or fills the audit log. Pure: instants (monotonic milliseconds) come in. */
export class Pace {
  readonly #burst: number
  readonly #everyMs: number
  /** When the user's burst is whole again. */
  readonly #wholeMs = new Map<string, number>()

  /** `burst` at once, and then one each `everyMs`. */
  constructor(burst: number, everyMs: number) {
    this.#burst = burst
    this.#everyMs = everyMs
  }

  /** Takes one turn. @returns 0, or how long to wait for the next one, milliseconds: then nothing was taken */
  take(user: string, nowMs: number): number {
    for (const [other, wholeMs] of this.#wholeMs) if (wholeMs <= nowMs) this.#wholeMs.delete(other)
    const wholeMs = Math.max(this.#wholeMs.get(user) ?? 0, nowMs) + this.#everyMs
    const tooSoonMs = wholeMs - nowMs - this.#burst * this.#everyMs
    if (tooSoonMs > 0) return tooSoonMs
    this.#wholeMs.set(user, wholeMs)
    return 0
  }
}

/**
 * What everybody may do for himself (tokens, passwords, signing in): each time is an entry of the audit log, whose oldest entries make room. At
 * this pace it takes one user a day at least to push out those of the others.
 */
export const paceForOneself = (): Pace => new Pace(60, 10_000)
