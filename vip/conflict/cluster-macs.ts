/** The MAC addresses of the cluster's nodes. A claim from one of them is not an address conflict. */
import { macText } from './claims.ts'

/** The most MAC addresses that are exchanged per node. */
const maxMacs = 32

export class ClusterMacs {
  readonly #others = new Map<string, Buffer>()
  #local: readonly Buffer[] = []
  /** The addresses that this node tells the others, 6 bytes each. */
  own: Buffer = Buffer.alloc(0)
  /** All known addresses as text, virtual ones included. Each change replaces the set. */
  all: ReadonlySet<string> = new Set()
  /** The virtual ones. A VRRP router with the same number has them too, so they do not identify a node. */
  virtual: ReadonlySet<string> = new Set()

  /** The VIP addresses that other nodes hold now, if their reports are passed on. Each change replaces the list. */
  heldElsewhere: readonly string[] | undefined

  /** @param host the addresses of this node's interfaces, the most important first */
  setOwn(host: readonly Buffer[], virtual: readonly Buffer[]): void {
    const distinct = [...new Map(host.map((mac) => [macText(mac), mac])).values()]
    this.own = Buffer.concat(distinct.slice(0, maxMacs))
    this.#local = [...distinct, ...virtual]
    this.virtual = new Set(virtual.map(macText))
    this.#update()
  }

  /** Records the `own` of another node. */
  introduce(node: string, macs: Uint8Array): void {
    const known = macs.subarray(0, 6 * Math.min(maxMacs, Math.floor(macs.length / 6)))
    if (this.#others.get(node)?.equals(known) === true) return
    this.#others.set(node, Buffer.from(known))
    this.#update()
  }

  /** The addresses that the nodes have exchanged. */
  ofNodes(): Buffer[] {
    const joined = Buffer.concat([this.own, ...this.#others.values()])
    return Array.from({ length: joined.length / 6 }, (_, i) => joined.subarray(6 * i, 6 * i + 6))
  }

  #update(): void {
    this.all = new Set([...this.ofNodes(), ...this.#local].map(macText))
  }
}
