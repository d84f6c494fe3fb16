/**
 * Limits how many probes run at once, so that the node's own backlog never makes one time out. A probe that only waits for the
 * network gives up its slot. Waiting is measured in idle time of the event loop, which stands still while the node is overloaded.
 */

/** Idle milliseconds after which a probe counts as waiting. */
export const patienceMs = 25

export class ProbeSlots<Probe> {
  readonly #slots: number
  readonly #maxWaiting: number
  readonly #idleMs: () => number
  /** Probes that have a slot, with the idle time at their start, oldest first. */
  readonly #working = new Map<Probe, number>()
  #waiting = 0

  /** @param maxWaiting how many probes may run without a slot */
  constructor(slots: number, maxWaiting: number, idleMs: () => number) {
    this.#slots = slots
    this.#maxWaiting = maxWaiting
    this.#idleMs = idleMs
  }

  hasRoom(): boolean {
    if (this.#working.size < this.#slots) return true
    const [probe, startMs] = this.#working.entries().next().value!
    if (this.#waiting >= this.#maxWaiting || this.#idleMs() - startMs < patienceMs) return false
    this.#working.delete(probe)
    this.#waiting++
    return true
  }

  start(probe: Probe): void {
    this.#working.set(probe, this.#idleMs())
  }

  finish(probe: Probe): void {
    if (!this.#working.delete(probe)) this.#waiting--
  }
}
