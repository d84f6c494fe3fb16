/**
 * The timing profiles, and how a leader changes from one to another while the cluster runs: without an election, and
 * without a lease that outlives the promise of any voter it rests on. docs/internals/leases.md has the argument. Pure.
 */
import { balancedTiming } from './types.ts'
import type { Timing, TimingProfile } from './types.ts'

/** By name. The order is that of their numbers on the wire: new ones go to the end. */
export const timings: { readonly [Profile in TimingProfile]: Timing } = {
  balanced: balancedTiming,
  fast: { profile: 'fast', heartbeatMs: 20, minElectionMs: 100, maxElectionMs: 125, leaseMs: 85 },
  wan: { profile: 'wan', heartbeatMs: 100, minElectionMs: 600, maxElectionMs: 900, leaseMs: 500 },
}

/** What `name` stands for. Whoever says nothing, or something unknown, means `balanced`, as versions before profiles did. */
export function timingOf(name: string | undefined): Timing {
  return name !== undefined && Object.hasOwn(timings, name) ? timings[name as TimingProfile] : balancedTiming
}

/** The longest time for which any voter refuses its vote after a heartbeat. So long waits one that has forgotten what it said. */
export const longestPromiseMs = Math.max(...Object.values(timings).map(({ minElectionMs }) => minElectionMs))

/** For what depends on disks and not on the network: they are not faster because the profile is. */
export function unhurried(timing: Timing): Timing {
  return timing.minElectionMs < balancedTiming.minElectionMs ? balancedTiming : timing
}

/** The timing of one leadership: what is wanted, and what the voters are asked for meanwhile. */
export class Pace {
  #wanted: Timing
  #asked: Timing
  /** From then on no lease is in force that is longer than the wanted profile's. */
  #shorterAtMs = -Infinity

  constructor(timing: Timing) {
    this.#wanted = timing
    this.#asked = timing
  }

  /** Heartbeats leave, and leases last, by this one. */
  get wanted(): Timing {
    return this.#wanted
  }

  /** What heartbeats ask of the voters: not to elect anybody else for its minimum election timeout. Never less than leases need. */
  asked(now: number): Timing {
    if (now >= this.#shorterAtMs) this.#asked = this.#wanted
    return this.#asked
  }

  change(timing: Timing, now: number): void {
    // Shorter leases at once, shorter promises when the last longer lease is over. Longer promises at once, and longer
    // leases from those who have given one.
    if (timing.leaseMs < this.#wanted.leaseMs)
      this.#shorterAtMs = Math.max(this.#shorterAtMs, now + this.#wanted.leaseMs)
    this.#wanted = timing
    if (timing.minElectionMs > this.#asked.minElectionMs) this.#asked = timing
  }
}
