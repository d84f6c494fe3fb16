/** Applies the configured VIPs, and starts groups and the pair's survivor when the configuration first needs them. */
import type { VipSpec } from '../../vip/kernel/types.ts'
import type { Groups } from '../failover/groups.ts'
import type { LocalNode } from '../failover/local-node.ts'
import type { Peers } from '../failover/peers.ts'
import type { Readiness } from '../failover/readiness.ts'
import type { Survivor } from '../failover/survivor.ts'
import type { GroupsMessage } from '../ipc/link.ts'

interface Dependencies {
  readonly node: LocalNode<'id' | 'log' | 'consensus' | 'vips' | 'groups'>
  readonly peers: Peers
  readonly own: { current(): Readiness }
  readonly drain: { finishRequests(addresses: readonly string[]): Promise<void> }
  readonly pairChanged: () => void
}

export class VipConfiguration {
  readonly #deps: Dependencies
  #optional!: typeof import('./optional.ts')
  #vips: readonly VipSpec[] = []
  /** Set from the first configuration with groups on. */
  #groups: GroupsMessage | undefined
  #configuring: Promise<void> = Promise.resolve()
  /** Present once `failover.pair` has been on. */
  survivor: Survivor | undefined

  constructor(deps: Dependencies) {
    this.#deps = deps
  }

  /** A node calls this during its start, because its disk may stall later. A witness never does. */
  async load(): Promise<void> {
    this.#optional = await import('./optional.ts')
  }

  /** Takes effect with the next `setVips`. */
  setGroups(message: GroupsMessage): void {
    if (this.#groups !== undefined || message.groups.length > 0) this.#groups = message
  }

  setVips(vips: readonly VipSpec[]): void {
    const { node, peers } = this.#deps
    peers.vipInterfaces = new Set(vips.map((vip) => vip.interface))
    this.#vips = vips
    this.survivor?.carry(vips)
    const groups = this.#groups
    const done =
      groups === undefined ? node.vips?.configure(vips) : this.#configuring.then(() => this.#configure(vips, groups))
    this.#configuring = Promise.resolve(done).catch((error: Error) => node.log('error', `VIPs: ${error.message}`))
  }

  setPair(wanted: boolean, gateway: string): void {
    const { node, pairChanged } = this.#deps
    if (wanted && this.survivor === undefined) {
      this.survivor = new this.#optional.Survivor({ consensus: node.consensus, log: node.log, changed: pairChanged })
      this.survivor.carry(this.#vips)
    }
    this.survivor?.configure(wanted, gateway)
  }

  async #configure(vips: readonly VipSpec[], groups: GroupsMessage): Promise<void> {
    const { node } = this.#deps
    node.groups ??= await this.#openGroups()
    node.groups.configure(groups, vips)
    await node.vips?.configure(vips)
  }

  async #openGroups(): Promise<Groups> {
    const { node, peers, own, drain } = this.#deps
    const groups = new this.#optional.Groups({
      self: node.id,
      consensus: node.consensus,
      reports: peers.reports,
      ownReadiness: () => own.current(),
      otherNodes: () => peers.otherNodes(),
      isolated: () => peers.isolatedNodes(),
      steadyMs: (id) => peers.isolation.steadyMs(id, performance.now()),
      finish: (addresses) => drain.finishRequests(addresses),
      log: node.log,
    })
    const { leader, term } = node.consensus.status()
    groups.follow(leader, term)
    return groups
  }
}
