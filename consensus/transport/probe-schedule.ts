/** When the paths are probed. Waking a process costs more than a datagram, so probes leave with heartbeats. */
import type { Clock, Timer } from '../contract/environment.ts'

/** The average interval. */
const probeEveryMs = 100
/** The default heartbeat interval, so that a heartbeat falls within this time before each probe is due. */
const earlyMs = 40

export class ProbeSchedule {
  readonly #clock: Clock
  readonly #probe: () => void
  #dueMs = -Infinity
  #timer: Timer | undefined

  constructor(clock: Clock, probe: () => void) {
    this.#clock = clock
    this.#probe = probe
    this.#advance()
  }

  /** A probe that is nearly due follows the datagrams of this turn, so that it delays none of them. */
  datagramSent(): void {
    if (this.#clock.now() >= this.#dueMs - earlyMs) this.#run()
  }

  stop(): void {
    this.#dueMs = Infinity
    this.#clock.cancel(this.#timer)
  }

  #run(): void {
    this.#advance()
    this.#clock.soon(() => {
      if (this.#dueMs !== Infinity) this.#probe()
    })
  }

  #advance(): void {
    const now = this.#clock.now()
    this.#dueMs = Math.max(this.#dueMs, now) + probeEveryMs
    this.#clock.cancel(this.#timer)
    this.#timer = this.#clock.after(Math.ceil(this.#dueMs - now), () => this.#run())
  }
}
