/**
 * Decides which node has a connection that both know. Clients reuse their ports, so an offer of a drain without a
 * deadline can list a connection for which this node has a socket too. The newer socket is the client's:
 *
 * - A socket that this node has kept from an earlier tenure is older than the offered one. It is closed.
 * - Any other was opened here after the offering node fell silent, as by a retransmitted SYN. It is not relayed.
 */
import { cookieOf, resetConnections, type Connection } from './connections.ts'
import { keysOf } from './messages.ts'
import type { NodeOffer } from './relays.ts'

/** Further offers are dropped, and requested again. */
const maxUnchecked = 2048

interface Options {
  /** This node's open connections by VIP address; undefined if they cannot be listed. */
  readonly list: (addresses: readonly string[]) => Promise<Map<string, Connection[]> | undefined>
  /** The connections that this node has kept after it lost the VIP, also if it has just got it back. */
  readonly kept: (address: string) => readonly Connection[]
  readonly relay: (offer: NodeOffer) => void
  readonly warn: (message: string) => void
}

export class OfferCheck {
  readonly #options: Options
  #unchecked: NodeOffer[] = []
  isChecking: boolean = false

  constructor(options: Options) {
    this.#options = options
  }

  add(offer: NodeOffer): void {
    if (this.#unchecked.length < maxUnchecked) this.#unchecked.push(offer)
    if (!this.isChecking) void this.#check()
  }

  /** Drops the waiting offers of one drain, or of all. */
  drop(id?: string): void {
    this.#unchecked = this.#unchecked.filter((offer) => id !== undefined && offer.id !== id)
  }

  async #check(): Promise<void> {
    const { list, kept, relay, warn } = this.#options
    this.isChecking = true
    while (this.#unchecked.length > 0) {
      const addresses = [...new Set(this.#unchecked.map(({ address }) => address))]
      const sockets = [...((await list(addresses))?.values() ?? [])].flat()
      const keptCookies = new Set(addresses.flatMap(kept).map(cookieOf))
      const { older = [], newer = [] } = Object.groupBy(sockets, (one) =>
        keptCookies.has(cookieOf(one)) ? 'older' : 'newer',
      )
      const listed = new Set(addresses)
      const { checked = [], later = [] } = Object.groupBy(this.#unchecked, ({ address }) =>
        listed.has(address) ? 'checked' : 'later',
      )
      this.#unchecked = later
      const own = new Set(newer.map(({ name }) => name))
      for (const offer of checked) relay({ ...offer, own })
      if (older.length === 0) continue
      const offered = new Set(checked.flatMap(keysOf).map((key) => key.toString('latin1')))
      const replaced = older.filter(({ name }) => offered.has(name))
      await resetConnections(replaced, () => true).catch((error: Error) => warn(error.message))
    }
    this.isChecking = false
  }
}
