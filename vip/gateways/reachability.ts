/** Turns the results of the probes to one address into its state and loss. Pure: times are arguments. */

/** An address is down after this long without a reply, if at least `downProbes` probes were sent in that time. */
const downMs: number = 900
const downProbes: number = 8
/**
 * An unbroken run of lost probes after `calmMs` without any loss counts as at most `probes`, because the pause of a switch
 * would otherwise be a fault for the whole window. With less calm, a link that keeps dropping out would pass. With fewer
 * probes, a gateway that begins to limit its replies would look healthy.
 */
const silence = { probes: 2, calmMs: 5000 } as const
const windowMs: number = 10_000
const intervalsMs = { idle: 250, afterLoss: 100, down: 500 } as const

/** Which requests of one probe got a reply. */
export interface Replies {
  /** ARP or neighbour discovery. */
  readonly neighbour: boolean
  readonly echo: boolean
}

export interface Reach {
  readonly state: 'unknown' | 'up' | 'down'
  /** The probes of the last 10 s. Those of an outage are left out, so that it does not look like loss afterwards. */
  readonly sent: number
  readonly lost: number
}

interface Sample extends Replies {
  readonly sentMs: number
}

export class Reachability {
  #state: Reach['state'] = 'unknown'
  #samples: Sample[] = []
  /** The probes since the last reply. The next reply makes them loss; without one they become an outage. */
  #missed: Sample[] = []
  /** When replies last resumed after a lost probe. */
  #resumedMs: number = -Infinity

  /** Records the result of the probe that was sent at `sentMs`. */
  record({ neighbour, echo }: Replies, sentMs: number, nowMs: number): void {
    const sample: Sample = { neighbour, echo: this.wantsEcho ? echo : neighbour, sentMs }
    if (neighbour || echo) {
      const missed = this.#missed
      const followsCalm = (missed[0]?.sentMs ?? sentMs) - this.#resumedMs >= silence.calmMs
      const lost = this.#state === 'up' ? missed.slice(followsCalm ? -silence.probes : 0) : []
      if (missed.length > 0) this.#resumedMs = sentMs
      this.#samples = [...this.#samples, ...lost, sample].filter((one) => nowMs - one.sentMs < windowMs)
      this.#missed = []
      this.#state = 'up'
    } else if (this.#state !== 'down') {
      this.#missed.push(sample)
      if (this.#missed.length < downProbes || nowMs - this.#missed[0]!.sentMs < downMs) return
      this.#samples = []
      this.#state = 'down'
    }
  }

  /** A router may limit either kind of reply, while a bad link loses both. So the kind with less loss counts. */
  get reach(): Reach {
    const lost = (kind: keyof Replies): number => this.#samples.filter((sample) => !sample[kind]).length
    return { state: this.#state, sent: this.#samples.length, lost: Math.min(lost('neighbour'), lost('echo')) }
  }

  /** Whether the next probe includes an ICMP echo request. A healthy gateway gets none. */
  get wantsEcho(): boolean {
    return this.#missed.length > 0 || this.#samples.some(({ neighbour }) => !neighbour)
  }

  /** Whether the next request is broadcast or multicast, because the address may have moved to another machine. */
  get wantsBroadcast(): boolean {
    return this.#missed.length >= 3
  }

  /** The mean time until the next probe. */
  get intervalMs(): number {
    if (this.#state === 'down') return intervalsMs.down
    return this.#missed.length > 0 || this.reach.lost > 0 ? intervalsMs.afterLoss : intervalsMs.idle
  }
}
