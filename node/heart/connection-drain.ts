/** Lets requests in flight finish before a planned hand-over, and prepares the drain of longer connections. */
import type { LocalNode } from '../failover/local-node.ts'
import type { Peers } from '../failover/peers.ts'
import type { ChildChannel } from './child-channel.ts'

/** How long a hand-over waits for requests in flight. */
const finishMs = 200

interface Dependencies {
  readonly node: LocalNode<'vips'>
  readonly peers: Peers
  readonly own: { readonly ready: boolean }
  readonly channel: Pick<ChildChannel, 'request'>
}

export class ConnectionDrain {
  readonly #deps: Dependencies
  /** `failover.drainTimeout`; 0: connections do not outlive a hand-over. */
  timeoutMs = 0

  constructor(deps: Dependencies) {
    this.#deps = deps
  }

  /** New connections are left to the next holder. Without `addresses`: on all VIPs. */
  async finishRequests(addresses?: readonly string[]): Promise<void> {
    const { node, peers, own } = this.#deps
    // A node that clients cannot reach has nothing to finish.
    if (!own.ready || peers.cutOff !== '' || node.vips?.admitNobody(2 * finishMs, addresses) !== true) return
    const ready = peers.otherNodes().filter((id) => peers.reports.best([id], performance.now()) !== undefined)
    const drain = { timeoutMs: this.timeoutMs, peers: ready, limitMs: 1.5 * finishMs, only: addresses }
    await Promise.all([this.#closeKeepAlives(addresses), node.vips.prepareDrain(drain)])
  }

  /** Catches clients that were still in their handshake at the hand-over. */
  tick(): void {
    const draining = this.#deps.node.vips?.status().filter(({ drain }) => drain !== undefined) ?? []
    if (draining.length > 0) void this.#closeKeepAlives(draining.map(({ address }) => address))
  }

  /** Idle HTTP connections are closed now, the others after their current response. */
  async #closeKeepAlives(addresses?: readonly string[]): Promise<void> {
    const only = addresses === undefined ? {} : { addresses }
    await this.#deps.channel.request((id) => ({ type: 'finish', id, limitMs: finishMs, ...only }), 1.5 * finishMs)
  }
}
