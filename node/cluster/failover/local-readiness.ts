/** Tracks whether and how well this node can serve traffic, and reports it to the other nodes. */
import { nodeMessages } from '../../../messages/en/node.ts'
import { CatchUp } from './catch-up.ts'
import { gossipTag } from './gossip.ts'
import type { LocalNode } from './local-node.ts'
import { OwnMeasurement } from './own-measurement.ts'
import type { Peers } from './peers.ts'
import { Liveness, readiness, type Readiness } from './readiness.ts'

type Node = LocalNode<'log' | 'consensus' | 'vips' | 'groups' | 'stopping'>

export class LocalReadiness {
  readonly #node: Node
  readonly #networks: Pick<Peers, 'cutOff' | 'reached'>
  readonly liveness = new Liveness()
  readonly measurement = new OwnMeasurement()
  readonly catchUp: CatchUp
  /** The data plane is ready, and has applied what the node missed while it was away. */
  ready = false
  #isDataPlaneReady = false
  /** The term in which an operator handed over from this node, or -1. The node is on standby until it leads again. */
  standbyTerm = -1

  /** @param onCatchUp called when `catchUp` has changed */
  constructor(node: Node, networks: Pick<Peers, 'cutOff' | 'reached'>, onCatchUp: () => void) {
    this.#node = node
    this.#networks = networks
    const changed = (): void => {
      if (!this.setReady(this.#isDataPlaneReady, nodeMessages.catchingUp().text)) this.announce()
      onCatchUp()
    }
    this.catchUp = new CatchUp({ consensus: () => node.consensus, now: () => performance.now(), changed })
  }

  /** Sets whether the data plane is ready: updates the VIPs, then tells the other nodes. True if a change was announced. */
  setReady(isDataPlaneReady: boolean, reason: string): boolean {
    this.#isDataPlaneReady = isDataPlaneReady
    const ready = isDataPlaneReady && this.catchUp.behindIndex === undefined
    this.#node.vips?.setReady(ready, isDataPlaneReady)
    if (ready === this.ready) return false
    this.ready = ready
    if (this.#node.stopping) return false
    this.#node.log(ready ? 'info' : 'warn', ready ? 'fit to serve' : `not fit to serve: ${reason}`)
    this.announce()
    this.#node.groups?.look()
    return true
  }

  current(): Readiness {
    if (!this.ready || this.#node.stopping) return readiness.notReady
    if (this.measurement.degraded) return readiness.degraded
    return this.#networks.cutOff === '' ? readiness.ready : readiness.cutOff
  }

  /** A holder that reported itself as not ready would lose its VIPs. */
  #isNoStandby(): boolean {
    if (!this.catchUp.isUnconfirmed) return false
    const status = this.#node.consensus?.status()
    return status?.role !== 'leader' && status?.leaseRemainingMs === 0
  }

  /** Gossips the status report. A witness, which has no VIPs, sends none. */
  announce(): void {
    const { consensus, vips } = this.#node
    if (vips === undefined) return
    const own = this.liveness.suspect || this.#isNoStandby() ? readiness.notReady : this.current()
    const flags = (this.standbyTerm < 0 ? 0 : 1) | (Math.min(this.#networks.reached, 63) << 1)
    consensus?.gossip(Buffer.from([gossipTag.readiness, own, flags, ...vips.macs()]))
  }
}
