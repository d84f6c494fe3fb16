/** The other nodes' status reports, the state of the networks to them, and the consensus timing that these allow. */
import type { NodeId, TimingProfile } from '../../../consensus/core/types.ts'
import type { Presence } from '../../../vip/handover/silent-nodes.ts'
import type { ComparedGroup, Comparison } from '../../base/ipc/measurements.ts'
import { tickMs } from './gossip.ts'
import type { LocalNode } from './local-node.ts'
import { safeTiming, cutOff, IsolationTracker, reached } from './networks.ts'
import { defaultGroup } from './placement.ts'
import { readiness, StatusReports } from './readiness.ts'

/** How long a voter must be silent before the leader becomes the anchor: the node that may serve without a majority. */
export const anchorAfterMs = 10_000

type Node = LocalNode<'id' | 'log' | 'storage' | 'consensus' | 'vips' | 'groups' | 'stopping'>

export class Peers {
  readonly #node: Node
  readonly reports = new StatusReports(4 * tickMs)
  readonly isolation = new IsolationTracker()
  /** Kept up to date by `Comparer`. Undefined on a witness. */
  comparison: Comparison | undefined
  vipInterfaces: ReadonlySet<string> = new Set()
  /** A VIP interface on which this node reaches no peer, although it does on another network; otherwise empty. */
  cutOff = ''
  /** The number of VIP interfaces on which this node reaches a peer. */
  reached = 0
  /** The members with another history. Whatever they report, they cannot take over from this node. */
  forked: readonly NodeId[] = []
  /** A node that only the witness reaches serves VIP groups. Kept up to date by `GiveWay`. */
  hasIndirectHolder = false
  #timing: TimingProfile = 'balanced'
  /** The configured Raft timing and dynamic quorum. Undefined until the data plane has read the configuration. */
  #configuredTiming: TimingProfile | undefined
  #dynamicQuorum: boolean | undefined

  constructor(node: Node) {
    this.#node = node
  }

  /** Records a status report in the format of `LocalReadiness.announce`, without the tag. */
  heard(from: NodeId, report: Uint8Array): void {
    const flags = report[1] ?? 0
    const state = this.forked.includes(from) ? readiness.notReady : report[0]
    this.reports.heard(from, state, performance.now(), (flags & 1) !== 0)
    this.isolation.heard(from, flags >> 1, performance.now())
    this.#node.vips?.introduce(from, report.subarray(2))
    this.#node.groups?.look()
  }

  checkNetworks(): void {
    const { id, log, consensus } = this.#node
    const { peers } = consensus.status()
    const before = this.cutOff
    this.cutOff = cutOff(peers, this.vipInterfaces)
    this.reached = reached(peers, this.vipInterfaces)
    this.isolation.heard(id, this.reached, performance.now())
    if (before === '' && this.cutOff !== '')
      log('warn', `no other member is reached over ${this.cutOff}, which carries VIPs, but over another network`)
  }

  /** The other voters that can hold VIPs. Those with a storage fault come last, because they cannot win an election. */
  otherNodes(): NodeId[] {
    const { consensus, storage } = this.#node
    const nodes = consensus.status().peers.filter(({ peer, voter }) => voter && peer.role === 'node')
    const rank = (id: NodeId): number => Number(storage.of(id) !== undefined)
    return nodes.map(({ peer }) => peer.id).toSorted((a, b) => rank(a) - rank(b))
  }

  presenceOf(id: NodeId): Presence | undefined {
    const status = this.#node.consensus?.status().peers.find(({ peer }) => peer.id === id)
    return status && { silentMs: status.lastHeardAgoMs ?? Infinity, hasStopped: status.hasStopped === true }
  }

  /** The best other node that can serve, according to its recent status report. */
  readyPeer(): NodeId | undefined {
    const others = this.otherNodes()
    const { holder = '', standbys = [] } = this.ungrouped() ?? {}
    const ranked = [holder, ...standbys.map(({ id }) => id)].filter((id) => others.includes(id))
    return this.reports.best([...ranked, ...others], performance.now())
  }

  /** The comparison for the VIPs that follow the leader. */
  ungrouped(): ComparedGroup | undefined {
    return this.comparison?.groups.find(({ name }) => name === defaultGroup)
  }

  isolatedNodes(): ReadonlySet<NodeId> {
    return this.isolation.among([this.#node.id, ...this.otherNodes()], performance.now())
  }

  updateTiming(configured = this.#configuredTiming): void {
    this.#configuredTiming = configured
    if (configured === undefined) return
    this.#timing = safeTiming(configured, this.#node.consensus.status().peers, this.#timing)
    this.#node.consensus.setTiming(this.#timing)
  }

  updateDynamicQuorum(configured = this.#dynamicQuorum): void {
    this.#dynamicQuorum = configured
    // A stopping node gives up its dynamic quorum role (the anchor), and must not take it again.
    if (configured === undefined || this.#node.stopping) return
    // Every lease needs the anchor's promise, so an anchor would take the groups of a node that it does not reach.
    const isWanted = configured && !this.hasIndirectHolder
    this.#node.consensus.setDynamicQuorum(isWanted ? anchorAfterMs : undefined)
  }
}
