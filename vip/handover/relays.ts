/**
 * The receiving side of a drain: forwards the packets of another node's connections to that node. Every node sets the
 * relay up before the hand-over, so it does not matter which of them takes the VIP, now or later.
 */
import type { Link } from '../kernel/addresses.ts'
import type { Fence } from '../fence/fence.ts'
import { deleteTable, type NftMessage } from '../fence/nftables.ts'
import type { DrainMessage, Offer, Progress } from './messages.ts'
import { flowKeyBytes, relayFlows, relayTable } from '../fence/drain-rules.ts'

/** A relay ends when its draining node has been silent for this long; the clients then get resets from the holder. */
export const silenceMs = 3000
/** The most batches of connections that may wait to be written to nftables. Others are dropped and requested again. */
const maxQueued = 256

export interface RelaysOptions {
  readonly fence: Fence
  /** Prefix of the tables' names. */
  readonly table: string
  /** The interface of a VIP; undefined when this node has no such VIP. */
  readonly linkOf: (address: string) => (Link & { readonly device: string }) | undefined
  /** MAC addresses of all nodes. */
  readonly members: () => readonly Buffer[]
  readonly send: (message: DrainMessage) => void
  readonly warn: (message: string) => void
}

/** A batch of draining connections, and the node that asks for them to be forwarded. */
type NodeOffer = Offer & { readonly node: string }

interface Relay {
  readonly node: string
  readonly address: string
  readonly table: string
  heardMs: number
  nextPart: number
}

export class Relays {
  readonly #options: RelaysOptions
  readonly #relays = new Map<string, Relay>()
  #queue: NodeOffer[] = []
  #working: NodeJS.Immediate | undefined
  #tables = 0

  constructor(options: RelaysOptions) {
    this.#options = options
  }

  /** Tests the nftables forwarding rules, which also preloads their modules. Returns an error code, or empty. */
  probe(): string {
    const table = `${this.#options.table}_relay_0`
    const mac = Buffer.alloc(6)
    const route = { address: '192.0.2.1', device: 'lo', index: 1, from: mac, to: mac, members: [] }
    return this.#transact(relayTable(table, route)) || this.#transact([deleteTable('netdev', table)])
  }

  /** The drains whose connections are relayed, or are about to be. */
  list(): { readonly node: string; readonly address: string }[] {
    return [...this.#relays.values(), ...this.#queue]
  }

  offered(offer: NodeOffer): void {
    if (this.#queue.length < maxQueued) this.#queue.push(offer)
    this.#working ??= setImmediate(() => this.#work())
  }

  /** Keeps forwarding for these drains, and requests any batches of connections that have not arrived. */
  renew(drains: readonly Progress[]): void {
    for (const { id, parts } of drains) {
      const relay = this.#relays.get(id)
      if (relay !== undefined) relay.heardMs = performance.now()
      if ((relay?.nextPart ?? 0) < parts && this.#queue.length === 0) this.#options.send({ type: 'missing', id })
    }
  }

  end(id: string): void {
    this.#queue = this.#queue.filter((offer) => offer.id !== id)
    const relay = this.#relays.get(id)
    if (relay === undefined) return
    this.#relays.delete(id)
    this.#transact([deleteTable('netdev', relay.table)])
  }

  expire(): void {
    for (const [id, { heardMs }] of this.#relays) if (performance.now() - heardMs > silenceMs) this.end(id)
  }

  /** Stops pending work. The kernel deletes the forwarding tables when the socket that owns them closes. */
  dispose(): void {
    clearImmediate(this.#working)
  }

  /** Writes one queued batch of connections to nftables per turn of the event loop. */
  #work(): void {
    const offer = this.#queue.shift()
    this.#working = this.#queue.length === 0 ? undefined : setImmediate(() => this.#work())
    if (offer === undefined) return
    const relay = this.#relays.get(offer.id) ?? this.#create(offer)
    if (relay === undefined || offer.part !== relay.nextPart) return
    const flows = Buffer.from(offer.flows, 'base64')
    const bytes = flowKeyBytes(offer.address)
    const keys = Array.from({ length: flows.length / bytes }, (_, i) => flows.subarray(i * bytes, (i + 1) * bytes))
    if (!this.#apply(offer, relayFlows(relay.table, keys))) return
    relay.nextPart = offer.part + 1
    if (offer.last) this.#options.send({ type: 'relaying', id: offer.id, parts: relay.nextPart })
  }

  #create(offer: NodeOffer): Relay | undefined {
    const { id, node, address, mac } = offer
    const link = this.#options.linkOf(address)
    if (link === undefined) return undefined
    const table = `${this.#options.table}_relay_${++this.#tables}`
    const route = { ...link, address, from: link.mac, to: Buffer.from(mac, 'hex'), members: this.#options.members() }
    if (!this.#apply(offer, relayTable(table, route))) return undefined
    const relay = { node, address, table, heardMs: performance.now(), nextPart: 0 }
    this.#relays.set(id, relay)
    return relay
  }

  #apply({ address }: Offer, messages: readonly NftMessage[]): boolean {
    const code = this.#transact(messages)
    if (code !== '') this.#options.warn(`connections to ${address} cannot be relayed to the draining node: ${code}`)
    return code === ''
  }

  #transact(messages: readonly NftMessage[]): string {
    return this.#options.fence.changeOtherTables(messages)
  }
}
