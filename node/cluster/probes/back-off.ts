/** Decides in which rounds to send the probe that a gateway must route back. Firewalls log it as a LAND attack. Pure. */

/** Probes at the full rate: at the start, and before a failure counts again after a pause. */
const probes = { first: 20, afterPause: 5 } as const
const maxPauseRounds: number = 3600

export class BackOff {
  /** The network allows the probe, so it is sent in every round. */
  hasReturned: boolean = false
  #sent: number = 0
  #inRow: number = Infinity
  #pauseRounds: number = 4
  #skipped: number = 0

  /** Whether the probe's failures are too old to compare with another node's results. */
  get isPaused(): boolean {
    return !this.hasReturned && this.#inRow <= probes.afterPause
  }

  /** Call once a round. `isAwaited`: the probe works on another node, so its failure here may be a fault. */
  isDue(isAwaited: boolean): boolean {
    if (!this.hasReturned && !isAwaited && this.#sent >= probes.first) {
      this.#inRow = 0
      if (++this.#skipped < this.#pauseRounds) return false
      this.#skipped = 0
      this.#pauseRounds = Math.min(2 * this.#pauseRounds, maxPauseRounds)
    }
    this.#sent++
    this.#inRow++
    return true
  }
}
