/**
 * The receiving side of a drain: forwards the packets of another node's connections to that node. Every node sets the
 * relay up before the hand-over, so it does not matter which of them takes the VIP, now or later.
 *
 * The tables outlive a killed process, because its lease does. Without them, its kernel would reset the connections.
 */
import type { Link } from '../kernel/addresses.ts'
import { Slices } from '../kernel/slices.ts'
import type { Fence } from '../fence/fence.ts'
import { deleteTable, type NftMessage } from '../fence/nftables.ts'
import { flowKeyBytes } from '../fence/flows.ts'
import { relayErrors, relayFlows, relayHandshakes, relayTable, stopRelayingFlows } from '../fence/relay-rules.ts'
import { keysOf, type DrainMessage, type Offer, type Progress } from './messages.ts'

/** A relay outlasts at least this much silence of its draining node. After its end, the holder resets the clients. */
export const silenceMs = 3000
/** Limits on the batches of connections that wait to be written to nftables. Others are dropped and requested again. */
const maxQueued = 8192
const maxQueuedBytes = 8 * 1024 * 1024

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
  /** The last batch of a drain's connections is forwarded. */
  readonly completed: () => void
}

/** A batch of draining connections, and the node that asks for them to be forwarded. */
export interface NodeOffer extends Offer {
  readonly node: string
  /** The `Connection.name` of this node's own connections, which are not forwarded. */
  readonly own?: ReadonlySet<string>
}

/** An nftables table, shared by the drains that take the same route. Each table costs every packet a hook. */
interface Table {
  readonly name: string
  readonly route: string
  /** The newest relay of each VIP. */
  readonly relays: Map<string, Relay>
}

interface Relay {
  readonly node: string
  readonly address: string
  readonly table: Table
  heardMs: number
  /** The batches of connections that are in the table, as they were offered. */
  readonly parts: string[]
}

type Change = (owned: boolean) => readonly NftMessage[]

export class Relays {
  readonly #options: RelaysOptions
  readonly #relays = new Map<string, Relay>()
  readonly #tables = new Map<string, Table>()
  #tableNumber = 0
  #queue: NodeOffer[] = []
  /** The size of the batches that were queued since the queue was last empty. */
  #queuedBytes = 0
  /** Relays that have ended, but whose connections are still in a shared table. */
  #ended: Relay[] = []
  readonly #slices = new Slices(() => this.#forgetNext() || this.#relayNext(), 1)

  constructor(options: RelaysOptions) {
    this.#options = options
  }

  /**
   * Deletes the tables of an earlier process, and tests the forwarding rules, which also preloads their modules.
   * Returns an error code, or empty.
   */
  prepare(): string {
    const { fence, table: prefix } = this.#options
    const leftovers = fence.tableNames('netdev').filter((name) => name.startsWith(`${prefix}_relay_`))
    fence.changeOtherTables(leftovers.map((name) => deleteTable('netdev', name)))
    const table = `${prefix}_relay_0`
    const mac = Buffer.alloc(6)
    const route = { address: '192.0.2.1', device: 'lo', index: 1, from: mac, to: mac, members: [] }
    return fence.changeLastingTable(table, (owned) => relayTable(table, route, owned)) || this.#delete(table)
  }

  /** The drains whose connections are relayed, or are about to be. */
  list(): { readonly node: string; readonly address: string }[] {
    return [...this.#relays.values(), ...this.#queue]
  }

  /** How many batches of a drain are forwarded. Undefined if none has arrived. */
  partsOf(id: string): number | undefined {
    return this.#relays.get(id)?.parts.length
  }

  offered(offer: NodeOffer): void {
    if (this.#queue.length === 0) this.#queuedBytes = 0
    if (this.#queue.length >= maxQueued || this.#queuedBytes >= maxQueuedBytes) return
    this.#queuedBytes += offer.flows.length
    this.#queue.push(offer)
    this.#slices.runSoon()
  }

  /** Keeps forwarding for these drains, and requests any batches of connections that have not arrived. */
  renew(drains: readonly Progress[]): void {
    for (const { id, parts } of drains) {
      const relay = this.#relays.get(id)
      if (relay !== undefined) relay.heardMs = performance.now()
      if ((relay?.parts.length ?? 0) < parts && this.#queue.length === 0) this.#options.send({ type: 'missing', id })
    }
  }

  end(id: string): void {
    this.#queue = this.#queue.filter((offer) => offer.id !== id)
    const relay = this.#relays.get(id)
    if (relay === undefined) return
    this.#relays.delete(id)
    const { table, address } = relay
    if (table.relays.get(address) !== relay) return
    table.relays.delete(address)
    if (table.relays.size > 0) {
      this.#options.fence.changeLastingTable(table.name, () => relayErrors(table.name, address, false))
      this.#ended.push(relay)
      return this.#slices.runSoon()
    }
    this.#tables.delete(table.route)
    this.#delete(table.name)
  }

  expire(isDead: (node: string, heardMs: number) => boolean): void {
    for (const [id, { node, heardMs }] of this.#relays) if (isDead(node, heardMs)) this.end(id)
  }

  /** Stops pending work, and deletes the tables. Close the fence first. */
  dispose(): void {
    for (const { name } of this.#tables.values()) this.#delete(name)
    this.#tables.clear()
    this.#queue = []
    this.#ended = []
  }

  /** Deletes one batch of an ended relay. It goes before new batches, which may list the same connections. */
  #forgetNext(): boolean {
    const relay = this.#ended.at(-1)
    if (relay === undefined) return false
    const flows = relay.parts.pop()
    if (flows === undefined || relay.table.relays.size === 0) this.#ended.pop()
    else this.#forget(relay.table, keysOf({ address: relay.address, flows }))
    return true
  }

  /** Writes one queued batch of connections to nftables. */
  #relayNext(): boolean {
    const offer = this.#queue.shift()
    if (offer === undefined) return false
    const relay = this.#relays.get(offer.id) ?? this.#create(offer)
    if (relay === undefined || offer.part !== relay.parts.length) return true
    const { name } = relay.table
    const keys = keysOf(offer)
    const halfOpen = offer.handshakes.map((at) => keys[at]!)
    const foreign = (some: Buffer[]): Buffer[] => some.filter((key) => offer.own?.has(key.toString('latin1')) !== true)
    const errors = offer.part === 0 ? relayErrors(name, offer.address, true) : []
    const messages = [...errors, ...relayFlows(name, foreign(keys)), ...relayHandshakes(name, foreign(halfOpen))]
    if (!this.#apply(offer, name, () => messages)) return true
    // A node that began to drain earlier may list a closed connection whose port the client has used again.
    for (const other of this.#tables.values())
      if (other !== relay.table && other.relays.has(offer.address)) this.#forget(other, keys)
    relay.parts.push(offer.flows)
    if (!offer.last) return true
    this.#options.send({ type: 'relaying', id: offer.id, parts: relay.parts.length })
    this.#options.completed()
    return true
  }

  #create(offer: NodeOffer): Relay | undefined {
    const { id, node, address } = offer
    const table = this.#tableFor(offer)
    if (table === undefined) return undefined
    const relay: Relay = { node, address, table, heardMs: performance.now(), parts: [] }
    this.#relays.set(id, relay)
    table.relays.set(address, relay)
    return relay
  }

  #tableFor(offer: Offer): Table | undefined {
    const { address, mac } = offer
    const link = this.#options.linkOf(address)
    if (link === undefined) return undefined
    const route = `${mac} ${link.index} ${flowKeyBytes(address)}`
    if (this.#tables.has(route)) return this.#tables.get(route)
    const name = `${this.#options.table}_relay_${++this.#tableNumber}`
    const macs = { from: link.mac, to: Buffer.from(mac, 'hex'), members: this.#options.members() }
    if (this.#apply(offer, name, (owned) => relayTable(name, { ...link, address, ...macs }, owned)))
      this.#tables.set(route, { name, route, relays: new Map() })
    return this.#tables.get(route)
  }

  #apply({ address }: Offer, table: string, change: Change): boolean {
    const code = this.#options.fence.changeLastingTable(table, change)
    if (code !== '') this.#options.warn(`connections to ${address} cannot be relayed to the draining node: ${code}`)
    return code === ''
  }

  #forget({ name }: Table, keys: readonly Buffer[]): void {
    this.#options.fence.changeLastingTable(name, () => stopRelayingFlows(name, keys))
  }

  #delete(table: string): string {
    return this.#options.fence.changeLastingTable(table, () => [deleteTable('netdev', table)])
  }
}
