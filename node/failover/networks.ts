/**
 * What the state of the networks between the members means for this node. Pure.
 */
import type { ConsensusStatus } from '../../consensus/contract/consensus.ts'
import type { NodeId, TimingProfile } from '../../consensus/core/types.ts'

type Peers = ConsensusStatus['peers']

/** With longer round trips the `fast` timing would lose its lease whenever a heartbeat or two are lost. Milliseconds. */
const fastRoundTripMs = 20

/**
 * An interface on which this node is cut off while heartbeats still arrive over another one: the lease goes on then, but nobody reaches
 * the VIPs here. Empty if there is none. `interfaces`: those that carry VIPs.
 */
export function cutOff(peers: Peers, interfaces: ReadonlySet<string>): string {
  const paths = peers.flatMap((peer) => peer.paths ?? [])
  for (const name of interfaces) {
    const own = paths.filter((path) => path.name === name)
    if (own.length > 0 && own.every(({ up }) => !up) && paths.some((path) => path.name !== name && path.up)) return name
  }
  return ''
}

/** On how many of the interfaces that carry VIPs this node reaches some other member. */
export function reached(peers: Peers, interfaces: ReadonlySet<string>): number {
  const paths = peers.flatMap((peer) => peer.paths ?? [])
  const isUp = (wanted: string): boolean => paths.some(({ name, up }) => up && name === wanted)
  // One that listens everywhere does not know by which interface it is reached.
  return [...interfaces].filter((name) => isUp(name) || (isUp('main') && !paths.some((path) => path.name === name)))
    .length
}

/** Longer than another node takes to notice that it is cut off as well, or no longer, and to say so. Milliseconds. */
const othersNoticeMs = 1000
/** What was said longer ago counts for nothing: that node may be dead. Two words may get lost. */
const freshMs = 1200

/**
 * Which nodes are cut off on the networks of the VIPs while others are not. Of two nodes alone on a network each is cut off from the other one,
 * whoever's cable it is; but one of them notices first, and would give what it holds to a node that nobody reaches either. So what they say has to last.
 */
export class Isolated {
  readonly #said = new Map<
    NodeId,
    { readonly count: number; readonly sinceMs: number; readonly isFirst: boolean; heardMs: number }
  >()

  /** What a node says of itself (`reached`), again and again. */
  heard(id: NodeId, count: number, nowMs: number): void {
    const before = this.#said.get(id)
    if (before?.count === count) before.heardMs = nowMs
    else this.#said.set(id, { count, sinceMs: nowMs, isFirst: before === undefined, heardMs: nowMs })
  }

  /** Who of `ids` should hold nothing as long as there are others: nobody, unless some reach more than others. */
  among(ids: readonly NodeId[], nowMs: number): ReadonlySet<NodeId> {
    const lasting = ids.flatMap((id) => {
      const said = this.#said.get(id)
      return said !== undefined && nowMs - said.sinceMs >= othersNoticeMs ? [{ id, ...said }] : []
    })
    const best = Math.max(0, ...lasting.filter(({ heardMs }) => nowMs - heardMs <= freshMs).map(({ count }) => count))
    if (lasting.every(({ count }) => count >= best)) return new Set()
    const good = new Set(lasting.filter(({ count }) => count >= best).map(({ id }) => id))
    return new Set(ids.filter((id) => !good.has(id)))
  }

  /** For how long a node has reached what it reaches now; Infinity if that was its first word. */
  steadyMs(id: NodeId, nowMs: number): number {
    const said = this.#said.get(id)
    return said === undefined || said.isFirst ? Infinity : nowMs - said.sinceMs
  }
}

/**
 * The timing to lead by. `fast` only where the nearest majority answers soon enough: else there would hardly be a leader any more, and
 * nobody could take the setting back. `now`: what was chosen before, which stays while nothing is known.
 */
export function affordable(wanted: TimingProfile, peers: Peers, now: TimingProfile): TimingProfile {
  if (wanted !== 'fast') return wanted
  const voters = peers.filter(({ voter }) => voter)
  const trips = voters
    .map(({ paths = [] }) => Math.min(...paths.filter(({ up }) => up).map(({ roundTripMs }) => roundTripMs)))
    .toSorted((a, b) => a - b)
  // This node itself is one of the majority.
  const needed = Math.floor((voters.length + 1) / 2)
  const tripMs = needed === 0 ? 0 : trips[needed - 1]!
  if (tripMs === Infinity) return now === 'fast' ? 'fast' : 'balanced'
  // Not back and forth for a millisecond.
  return tripMs <= (now === 'fast' ? fastRoundTripMs * 1.5 : fastRoundTripMs) ? 'fast' : 'balanced'
}
