/** When a leader hands over by itself: it is not ready, degraded, or cut off on the networks of the VIPs. */
import type { NodeId } from '../../consensus/core/types.ts'
import { tickMs } from './gossip.ts'
import type { LocalNode } from './local-node.ts'
import type { LocalReadiness } from './local-readiness.ts'
import type { Peers } from './peers.ts'

/** A leader that still serves waits this long before it tries another hand-over. */
const retryMs = 3000

type Node = LocalNode<'id' | 'log' | 'consensus' | 'groups' | 'stopping'>

export class HandOverPolicy {
  readonly #node: Node
  readonly #peers: Peers
  readonly #own: LocalReadiness
  #retryTimer: NodeJS.Timeout | undefined
  #transferring = false
  #failedMs = -Infinity
  #isolationRetryMs = -Infinity

  constructor(node: Node, peers: Peers, own: LocalReadiness) {
    this.#node = node
    this.#peers = peers
    this.#own = own
  }

  /** A leader that cannot serve hands over as soon as another node can. The fence is already closed. */
  resign(reason: string): void {
    if (this.#retryTimer !== undefined || this.#transferring || this.#node.consensus === undefined) return
    const attempt = (): void => {
      this.#retryTimer = undefined
      if (this.#node.stopping || this.#own.ready || !this.#leads()) return
      const to = this.#peers.readyPeer()
      if (to === undefined) this.#retryTimer = setTimeout(attempt, tickMs)
      else this.#transfer(to, reason)
    }
    attempt()
  }

  /** For a node that was elected while it could not serve: during its start, or after a crash as a follower. */
  checkReadiness(): void {
    if (this.#leads() && !this.#own.ready && this.#peers.readyPeer() !== undefined) this.resign('not fit to serve')
  }

  /** Announces that this node has become better or worse, and hands over to a node that serves better. */
  checkDegradation(): void {
    const reason = this.#own.updateDegradation()
    const { leaving, obstructed } = this.#own.degradation
    if (reason === '' || this.#node.stopping || !this.#leads()) return
    // The status report alone moves groups. A node about to restart also gives up the lead, even to a degraded node.
    if (this.#node.groups?.divided === true && !leaving) return
    if (performance.now() - this.#failedMs < retryMs) return
    const choose = leaving ? 'best' : obstructed ? 'bestThatHolds' : 'bestVips'
    const to = this.#peers.reports[choose](this.#peers.otherNodes(), performance.now())
    if (to !== undefined) this.#transfer(to, reason)
  }

  /** The lease alone would let a node keep VIPs that no client reaches. It hands them to a node that is not cut off. */
  checkIsolation(): void {
    const now = performance.now()
    const isolated = this.#peers.isolatedNodes()
    if (!this.#leads() || !this.#own.ready || !isolated.has(this.#node.id) || now < this.#isolationRetryMs) return
    const connected = this.#peers.otherNodes().filter((id) => !isolated.has(id))
    const to = this.#peers.reports.bestVips(connected, now)
    if (to === undefined) return
    this.#isolationRetryMs = now + retryMs
    this.#transfer(to, `cut off on ${this.#peers.cutOff || 'the network of the VIPs'}, and ${to} is not`)
  }

  #leads(): boolean {
    return this.#node.consensus?.status().role === 'leader'
  }

  #transfer(to: NodeId, reason: string): void {
    if (this.#transferring) return
    this.#transferring = true
    this.#node.log('warn', `handing leadership over to ${to}: ${reason}`)
    void this.#node.consensus.transfer(to).then((result) => {
      this.#transferring = false
      if (result.ok) return
      this.#failedMs = performance.now()
      this.#node.log('warn', `hand-over to ${to} failed: ${result.detail}`)
    })
  }
}
