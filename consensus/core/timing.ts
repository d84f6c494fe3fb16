/**
 * The timing profiles, and how a leader switches between them at run time. A switch needs no election, and no lease
 * outlasts the time for which its supporters refuse to vote. docs/internals/leases.md has the safety argument. Pure.
 */
import { balancedTiming, type Timing, type TimingProfile } from './types.ts'

/** The timing profiles. A profile's position is its number on the wire, so add new ones at the end. */
export const timings: { readonly [Profile in TimingProfile]: Timing } = {
  balanced: balancedTiming,
  fast: { profile: 'fast', heartbeatMs: 20, minElectionMs: 100, maxElectionMs: 125, leaseMs: 85 },
  wan: { profile: 'wan', heartbeatMs: 100, minElectionMs: 600, maxElectionMs: 900, leaseMs: 500 },
}

/** Looks up a timing profile. A missing or unknown name gives `balanced`, which versions without profiles use. */
export function timingOf(name: string | undefined): Timing {
  return name !== undefined && Object.hasOwn(timings, name) ? timings[name as TimingProfile] : balancedTiming
}

/** The longest time for which any profile refuses votes after a heartbeat. A restarted node waits this long. */
export const longestPromiseMs = Math.max(...Object.values(timings).map(({ minElectionMs }) => minElectionMs))

/**
 * A write that takes longer is a disk stall (safety rule 9). Shared storage needs up to 2 s for a sync during a backup,
 * so a lower limit moves VIPs for nothing. A higher one delays the hand-over from a node whose disk has failed.
 */
export const diskStallMs: number = 2500

/** A disk is reported as slow from this time per write, at which the writes of an election double a failover's time. */
export const slowDiskMs: number = 100

/** `timing`, or `balanced` if that is slower. For timeouts that include a disk write, which no profile speeds up. */
export function atLeastBalanced(timing: Timing): Timing {
  return timing.minElectionMs < balancedTiming.minElectionMs ? balancedTiming : timing
}

/** A leader's timing: the configured profile, and the one requested from voters, which can lag during a switch. */
export class LeaderTiming {
  #wanted: Timing
  #asked: Timing
  /** When the last lease granted under an earlier, longer profile expires. */
  #shorterAtMs = -Infinity

  constructor(timing: Timing) {
    this.#wanted = timing
    this.#asked = timing
  }

  /** The configured profile. It sets the heartbeat interval and the lease time. */
  get wanted(): Timing {
    return this.#wanted
  }

  /** The profile that heartbeats ask voters to follow. Its election timeout covers every unexpired lease. */
  asked(now: number): Timing {
    if (now >= this.#shorterAtMs) this.#asked = this.#wanted
    return this.#asked
  }

  change(timing: Timing, now: number): void {
    // For a faster profile, shorten leases at once, but the voters' election timeouts only after the last long lease
    // has expired. For a slower one, lengthen timeouts at once, but leases only as voters confirm the new profile.
    if (timing.leaseMs < this.#wanted.leaseMs)
      this.#shorterAtMs = Math.max(this.#shorterAtMs, now + this.#wanted.leaseMs)
    this.#wanted = timing
    if (timing.minElectionMs > this.#asked.minElectionMs) this.#asked = timing
  }
}
