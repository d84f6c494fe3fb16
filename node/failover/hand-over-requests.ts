/** Hand-overs that an operator or consensus asks for. The leader grants them according to the status reports. */
import type { Outcome, Preference } from '../../consensus/contract/consensus.ts'
import type { NodeId } from '../../consensus/core/types.ts'
import type { LocalNode } from './local-node.ts'
import type { LocalReadiness } from './local-readiness.ts'
import type { Peers } from './peers.ts'
import { readiness } from './readiness.ts'

type Node = LocalNode<'id' | 'log' | 'consensus' | 'groups'>
type Standby = Pick<LocalReadiness, 'standbyTerm' | 'announce'>

export class HandOverRequests {
  readonly #node: Node
  readonly #peers: Peers
  readonly #own: Standby
  #preference: Preference | undefined

  constructor(node: Node, peers: Peers, own: Standby) {
    this.#node = node
    this.#peers = peers
    this.#own = own
  }

  /** A changed preference ends the standby. A restarted child repeats the old one, which does not. */
  prefer({ preferred, preempt, preemptDelayMs }: Preference): void {
    const preference = { preferred, preempt, preemptDelayMs }
    if (JSON.stringify(preference) === JSON.stringify(this.#preference)) return
    this.#preference = preference
    this.#own.standbyTerm = -1
    this.#node.consensus.prefer(preference)
  }

  /** `to`: empty for the best other node. `group`: empty for everything. */
  async byOperator(to: string, group: string): Promise<Outcome> {
    const { id, consensus, groups } = this.#node
    const status = consensus.status()
    if (status.role !== 'leader') return consensus.requestTransfer(to, group)
    if (groups?.divided === true) {
      const result = await groups.handOver(group, to)
      // The leadership follows, and with it the VIPs without a group.
      return result.ok && group === '' && result.to !== id ? this.#transferAndStandBy(result.to) : result
    }
    if (group !== '') return { ok: false, detail: 'no VIP is in a group' }
    const target = to === '' ? this.#peers.readyPeer() : to
    if (target === undefined) return { ok: false, detail: 'no other node is fit to serve' }
    if (target === id) return { ok: false, detail: `${target} leads already` }
    const peer = status.peers.find((candidate) => candidate.peer.id === target)
    if (peer === undefined) return { ok: false, detail: `there is no node ${target}` }
    if (peer.peer.role === 'witness') return { ok: false, detail: `${target} is a witness and cannot hold VIPs` }
    if (this.#peers.reports.of(target, performance.now()) === readiness.notReady)
      return { ok: false, detail: `${target} is not fit to serve` }
    return this.#transferAndStandBy(target)
  }

  /** The preferred node gets the leadership only if it has recently reported that it is ready and not on standby. */
  async toPreferred(to: NodeId): Promise<Outcome> {
    const { cutOff, reports } = this.#peers
    const isolated = this.#peers.isolatedNodes()
    if (isolated.has(to)) return { ok: false, detail: `${to} is cut off on the network of the VIPs` }
    // While each is cut off from the other, neither knows which one the clients reach.
    if (cutOff !== '' && !isolated.has(this.#node.id))
      return { ok: false, detail: `${to} is not reached over ${cutOff}` }
    const detail = reports.againstPreferred(to, performance.now(), this.#preference?.preemptDelayMs ?? 0)
    if (detail !== '') return { ok: false, detail }
    this.#node.log('info', `handing leadership over to ${to}: it is preferred`)
    return this.#node.consensus.transfer(to)
  }

  /** A bad disk stops no traffic, so only a node that serves at least as well takes over. */
  async fromBadDisk(): Promise<Outcome> {
    const to = this.#peers.reports.bestVips(this.#peers.otherNodes(), performance.now())
    return to === undefined ? { ok: false, detail: 'no other node is fit to serve' } : this.#node.consensus.transfer(to)
  }

  /** On standby, a preferred node does not get the leadership straight back. */
  async #transferAndStandBy(to: NodeId): Promise<Outcome> {
    const { consensus } = this.#node
    const before = this.#own.standbyTerm
    this.#own.standbyTerm = consensus.status().term
    this.#own.announce()
    const result = await consensus.transfer(to)
    if (!result.ok && consensus.status().role === 'leader') this.#own.standbyTerm = before
    return result
  }
}
