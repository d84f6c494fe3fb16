/**
 * Decides when one node of a two-node cluster may serve the VIPs without a majority (`availability-first`). A node
 * cannot tell a dead peer from cut cables. So it requires that several networks fell silent together, that its gateway
 * responds, and that no other machine claims the VIPs. Times are milliseconds on one monotonic clock.
 */
import { nodeMessages } from '../../../messages/en/node.ts'
import { coded, messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { ConsensusStatus } from '../../../consensus/contract/consensus.ts'
import { isPair } from '../../../consensus/core/membership.ts'
import { atLeastBalanced } from '../../../consensus/core/timing.ts'
import type { PairState, PairStatus } from '../../base/ipc/link.ts'

/** The peer counts as dead only if this many networks fall silent within `togetherMs`. Older faults prove nothing. */
const networksNeeded = 2
const togetherMs = 60_000
/** The probing time before a takeover. During it, the gateway must respond and no machine may claim a VIP. */
const probeMs = 200
/** If the gateway is silent for this long, this node is the one that is cut off, and it releases the VIPs. */
const gatewayMs = 1000
/** When the peer returns, this node must regain a majority within this time, or release the VIPs to the peer. */
const rejoinMs = 1500
/** The interval between calls of `Pair.step`. */
export const stepMs = 50

export interface PairView {
  /** Whether `failover.pair` allows serving alone, and the cluster has exactly two voters and no witness. */
  readonly wanted: boolean
  /** There is a leader with a majority, this node or the other one. */
  readonly led: boolean
  /** The networks over which the peer currently responds. */
  readonly answering: readonly string[]
  /** The length of the lease that this step requests if it decides to serve alone. */
  readonly leaseMs: number
  /** When the gateway last replied, another host claimed a VIP, and the peer probed with priority. -Infinity: never. */
  readonly gatewayMs: number
  readonly claimedMs: number
  readonly contestedMs: number
}

export class Pair {
  #state: PairState = 'together'
  #probingSinceMs = 0
  /** The gateway has been silent for a whole probing time, and has not responded since. */
  #wasCutOff = false
  /** When the lease of the last step ends. */
  #leaseEndMs = -Infinity
  /** When the peer last responded on each network. Kept here, because a path disappears when its link goes down. */
  readonly #answeredMs = new Map<string, number>()
  /** When the peer returned while this node was serving alone; undefined if it has not. */
  #peerBackMs: number | undefined

  /** Decides whether this node probes, serves alone, or works with its peer. Call it every `stepMs`. */
  step(view: PairView, nowMs: number): PairStatus {
    // This process was paused for longer than its lease, so the peer may have taken over. Probe again.
    if (this.#state === 'alone' && nowMs >= this.#leaseEndMs) this.#enter('asking', nowMs)
    this.#leaseEndMs = nowMs + view.leaseMs
    for (const name of view.answering) this.#answeredMs.set(name, nowMs)
    const obstacle = this.#advance(view, nowMs)
    return { state: this.#state, ...coded('obstacle', obstacle) }
  }

  /** Why this node would not serve alone if its peer failed now, or empty. It runs `step` on a copy to find out. */
  obstacleIfPeerFailed(gatewayResponds: boolean, nowMs: number): Reason {
    const copy = new Pair()
    for (const [name, atMs] of this.#answeredMs) copy.#answeredMs.set(name, atMs)
    const gatewayMs = gatewayResponds ? nowMs : -Infinity
    const unclaimed = { claimedMs: -Infinity, contestedMs: -Infinity }
    const view = { wanted: true, led: false, answering: [], leaseMs: Infinity, gatewayMs, ...unclaimed }
    copy.step(view, nowMs)
    return messageAt(copy.step(view, nowMs + probeMs + stepMs), 'obstacle')
  }

  /** Returns to probing after consensus has refused a lease for serving alone. The peer may then still take over. */
  refused(): PairStatus {
    this.#state = 'asking'
    return { state: 'asking', obstacle: '' }
  }

  #advance(view: PairView, nowMs: number): Reason {
    const { wanted, led } = view
    const answering = view.answering.length
    if (!wanted || led) return this.#enter('together', nowMs)
    if (this.#state === 'alone') {
      if (answering === 0) this.#peerBackMs = undefined
      else this.#peerBackMs ??= nowMs
      const failed = this.#peerBackMs !== undefined && nowMs - this.#peerBackMs >= rejoinMs
      if (failed || view.claimedMs >= this.#probingSinceMs || nowMs - view.gatewayMs > gatewayMs)
        return this.#enter('together', nowMs)
      return ''
    }
    if (answering > 0) return this.#enter('together', nowMs)
    const lastMs = Math.max(...this.#answeredMs.values())
    const silent = [...this.#answeredMs.values()].filter((at) => at >= lastMs - togetherMs).length
    if (silent < networksNeeded) {
      this.#enter('together', nowMs)
      return silent === 0 ? nodeMessages.peerNeverSeen() : nodeMessages.singleHeartbeatNetwork()
    }
    if (this.#state === 'together') this.#enter('asking', nowMs)
    if (Math.max(view.claimedMs, view.contestedMs) >= this.#probingSinceMs) {
      // Another machine holds the VIPs or is about to. Restart the probing time, in case it goes away.
      const isClaimed = view.claimedMs >= this.#probingSinceMs
      this.#probingSinceMs = nowMs
      return isClaimed ? nodeMessages.vipClaimed() : nodeMessages.vipContested()
    }
    if (view.gatewayMs < this.#probingSinceMs) {
      if (nowMs - this.#probingSinceMs < probeMs) return ''
      this.#wasCutOff = true
      return nodeMessages.gatewayUnreachable()
    }
    // The probes that were sent while this node was cut off reached nobody, so the probing time starts again.
    if (this.#wasCutOff) this.#probingSinceMs = view.gatewayMs
    this.#wasCutOff = false
    if (nowMs - this.#probingSinceMs >= probeMs) this.#enter('alone', nowMs)
    return ''
  }

  #enter(state: PairState, nowMs: number): '' {
    if (state === this.#state) return ''
    this.#state = state
    this.#peerBackMs = undefined
    this.#wasCutOff = false
    if (state === 'asking') this.#probingSinceMs = nowMs
    return ''
  }
}

type Seen = Pick<PairView, 'wanted' | 'led' | 'answering' | 'leaseMs'>

/** Extracts the inputs of `Pair.step` from the consensus status. VLANs share a cable, so they count as one network. */
export function seen({ id, leader, alone, leaseRemainingMs, membership, peers, timing }: ConsensusStatus): Seen {
  // A peer that waits for a repair responds, but cannot take the VIPs back.
  const paths = peers.find(({ voter, repairing }) => voter && !repairing)?.paths ?? []
  return {
    wanted: isPair(membership),
    led: leader !== '' && (leader !== id || (alone !== true && leaseRemainingMs > 0)),
    answering: [...new Set(paths.filter(({ up }) => up).map(({ name }) => name.split('.')[0]!))],
    // It must span several steps, which that of `fast` does not. No profile's lease outlasts the wait of a restarted node.
    leaseMs: atLeastBalanced(timing).leaseMs,
  }
}
