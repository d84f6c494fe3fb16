/**
 * Finds out which members were paused or silent, for the status and alarms: no move depends on it. A process knows of its own
 * pause if its clock kept running. Otherwise only the others notice that they did not hear it, and they cannot tell a
 * paused machine from a silent port. Pure; times are monotonic milliseconds.
 */
import type { PeerStatus } from '../../../consensus/contract/consensus.ts'
import type { NodeId } from '../../../consensus/core/types.ts'
import type { Pause } from '../../observe/pause.ts'
import { tickMs } from '../failover/gossip.ts'
import type { Gap, Lifecycle } from './lifecycle-report.ts'

/** The interval of `GapDetector.sample`, and so the precision of a duration. Peers send probes at the same interval. */
export const sampleEveryMs = 100
/** Shorter silences are a lost probe or two, and cause no failover. */
const minSilenceMs = 300
/** A peer without probed paths is only sure to be heard twice a second. */
const minUnprobedSilenceMs = 1000
/** A gap is gossiped for this long, which outlasts the reconnection after a pause. */
const gossipedMs = 20_000
const maxGaps = 32
/** Long enough to explain in the morning what the night's backup did. */
const shownMs: number = 24 * 3600_000

export interface Sample {
  readonly nowMs: number
  /** The total time in which the event loop has run code or was blocked in it. */
  readonly activeMs: number
  /** How long the thread has lately waited for a CPU. Called only after a late sample. */
  readonly queuedMs: () => number
  readonly peers: readonly Pick<PeerStatus, 'peer' | 'lastHeardAgoMs' | 'paths'>[]
}

/** Collects this member's own pauses, and the silences of its peers. */
export class GapDetector {
  gaps: readonly Gap[] = []
  readonly #self: NodeId
  #last: Pick<Sample, 'nowMs' | 'activeMs'> | undefined
  #heardMs = new Map<NodeId, number>()
  /** The last time in which this process did not listen, for whatever reason. */
  #deaf = { endMs: -Infinity, forMs: 0 }

  constructor(self: NodeId) {
    this.#self = self
  }

  /** Returns whether it has found a new gap. */
  sample({ nowMs, activeMs, queuedMs, peers }: Sample): boolean {
    const last = this.#last ?? { nowMs, activeMs }
    this.#last = { nowMs, activeMs }
    const found: Gap[] = []
    const lateMs = nowMs - last.nowMs - sampleEveryMs
    if (lateMs >= sampleEveryMs) {
      this.#deaf = { endMs: nowMs, forMs: lateMs + sampleEveryMs / 2 }
      // A loop that was busy, blocked or short of CPU has stalled, which is a finding.
      if (activeMs - last.activeMs + queuedMs() < lateMs / 2) found.push({ node: this.#self, ...this.#deaf })
    }
    const before = this.#heardMs
    this.#heardMs = new Map()
    for (const { peer, lastHeardAgoMs, paths = [] } of peers) {
      if (lastHeardAgoMs === null) continue
      const endMs = nowMs - lastHeardAgoMs
      this.#heardMs.set(peer.id, endMs)
      const silence = { node: peer.id, endMs, forMs: endMs - (before.get(peer.id) ?? endMs) }
      if (silence.forMs < (paths.length > 0 ? minSilenceMs : minUnprobedSilenceMs)) continue
      if (overlapMs(silence, this.#deaf) < silence.forMs / 2)
        found.push({ ...silence, forMs: silence.forMs - sampleEveryMs })
    }
    this.gaps = [...this.gaps.filter(({ endMs }) => nowMs - endMs < gossipedMs), ...found].slice(-maxGaps)
    return found.length > 0
  }

  /** Whether a pause explains the longest gap of the event loop, which is reported for up to three ticks. */
  isPause(loopGapMs: number, nowMs: number): boolean {
    return this.gaps.some(
      ({ node, endMs, forMs }) =>
        node === this.#self && nowMs - endMs < 4 * tickMs && Math.abs(loopGapMs - forMs) < 2 * sampleEveryMs,
    )
  }
}

type Span = Pick<Gap, 'endMs' | 'forMs'>

/** Negative if they are apart. */
function overlapMs(a: Span, b: Span): number {
  return Math.min(a.endMs, b.endMs) - Math.max(a.endMs - a.forMs, b.endMs - b.forMs)
}

/** A report's times are late by its time in transit, which a retransmission after a silence makes long. */
const coincide = (a: Span, b: Span): boolean => overlapMs(a, b) > -2 * tickMs

/** Keeps the last pause of each member. */
export class PauseRecord {
  readonly #last = new Map<NodeId, Span & Pick<Pause, 'kind'>>()

  /** @param reports the latest report of each member, this one included */
  update(reports: ReadonlyMap<NodeId, Lifecycle>, nowMs: number): void {
    for (const [id, { endMs }] of this.#last) if (nowMs - endMs > shownMs || !reports.has(id)) this.#last.delete(id)
    for (const [id, own] of reports) {
      const others = [...reports].filter(([other, { atMs }]) => other !== id && nowMs - atMs < gossipedMs)
      const paused = own.gaps.findLast(({ node }) => node === id)
      if (paused !== undefined) this.#record(id, paused, 'paused')
      const silent = silenceOf(id, own, others)
      if (silent !== undefined) this.#record(id, silent, 'silent')
    }
  }

  view(nowMs: number): Record<NodeId, Pause & { readonly agoMs: number }> {
    const rows = [...this.#last].map(([id, { kind, endMs, forMs }]) => {
      const roundedMs = Math.round(forMs / sampleEveryMs) * sampleEveryMs
      return [id, { kind, forMs: roundedMs, agoMs: Math.max(0, Math.round(nowMs - endMs)) }] as const
    })
    return Object.fromEntries(rows)
  }

  #record(id: NodeId, { endMs, forMs }: Span, kind: Pause['kind']): void {
    const last = this.#last.get(id)
    const next = { kind, endMs, forMs }
    if (last === undefined) this.#last.set(id, next)
    else if (!coincide(last, next)) this.#last.set(id, endMs > last.endMs ? next : last)
    // The member's own knowledge of a pause outweighs the others' view of it.
    else if (kind === 'paused' || last.kind === 'silent') this.#last.set(id, next)
  }
}

/**
 * The last time in which no other member heard `id`, although its process went on. One observer is not enough while
 * there are more, because a member whose own port is silent hears nobody.
 */
function silenceOf(id: NodeId, own: Lifecycle, others: readonly [NodeId, Lifecycle][]): Span | undefined {
  const seen = others.flatMap(([, { gaps }]) => gaps.filter(({ node }) => node === id))
  const isConfirmed = (gap: Gap): boolean => {
    const startMs = gap.endMs - gap.forMs
    if (own.atMs < gap.endMs || own.startedMs > startMs) return false
    return others.every(([other, { gaps, startedMs }]) => {
      const agrees = gaps.some((one) => (one.node === id || one.node === other) && coincide(one, gap))
      return agrees || startedMs > startMs
    })
  }
  const confirmed = seen.filter(isConfirmed).sort((a, b) => b.endMs - a.endMs)
  // Of the observers' figures for the last silence, the shortest is the time in which nobody heard it.
  return confirmed.filter((gap) => overlapMs(gap, confirmed[0]!) > 0).sort((a, b) => a.forMs - b.forMs)[0]
}
