/**
 * Checks that the other nodes can relay packets to this one. A relay sends frames straight to this node's MAC address,
 * which port isolation prevents even where heartbeats pass through a router or another network. So each node asks the
 * others for such a frame. It is no IP packet: it has no VIP as its sender, and its socket sees no client traffic.
 */
import { randomUUID } from 'node:crypto'
import { ethernet, ret } from '../kernel/bpf.ts'
import { FilteredSocket, PacketSocket } from '../kernel/syscalls.ts'
import type { MissingRelay, VipSpec } from '../kernel/types.ts'
import type { PathProbes } from './messages.ts'
import { silenceMs, type RelaysOptions } from './relays.ts'

/** Local Experimental EtherType 1 of IEEE 802. */
const etherType = 0x88b5
/** The payload is two UUIDs: the sender's and the link's. */
const frameBytes = ethernet + 72
/** A path is missing after this many probes in a row were sent and did not arrive. */
const maxLost = 6
/** Further interfaces take turns. */
const linksPerRound = 16
const maxFrames = 256

interface Peer {
  sender: string
  heardMs: number
  /** The ids of the links on which a probe has arrived that the peer has not reported yet. */
  readonly arrived: Set<string>
  /** The probes lost in a row, by interface. */
  readonly lost: Map<string, number>
}

export class RelayPaths {
  readonly #linkOf: RelaysOptions['linkOf']
  readonly #sender = randomUUID()
  readonly #output = new PacketSocket()
  readonly #input = new FilteredSocket(etherType, [[ret, 0, 0, frameBytes]], frameBytes)
  readonly #peers = new Map<string, Peer>()
  /** One VIP of each interface, by a random id. Other nodes may name the interface differently. */
  #links = new Map<string, VipSpec>()
  #nextLink = 0
  #probed: string[] = []

  constructor(linkOf: RelaysOptions['linkOf']) {
    this.#linkOf = linkOf
  }

  configure(specs: readonly VipSpec[]): void {
    const byDevice = new Map(specs.map((spec) => [spec.interface, spec]))
    this.#links = new Map([...byDevice.values()].map((spec) => [randomUUID(), spec]))
    for (const { arrived, lost } of this.#peers.values()) {
      arrived.clear()
      for (const device of lost.keys()) if (!byDevice.has(device)) lost.delete(device)
    }
  }

  /** This node's part of its next status message. */
  nextRound(): PathProbes {
    for (const [node, { heardMs }] of this.#peers) if (performance.now() - heardMs > silenceMs) this.#peers.delete(node)
    if (this.#nextLink >= this.#links.size) this.#nextLink = 0
    const due = [...this.#links].slice(this.#nextLink, (this.#nextLink += linksPerRound))
    const links = due.flatMap(([id, { address }]) => {
      const link = this.#linkOf(address)
      return link?.running === true ? { id, address, mac: link.mac.toString('hex') } : []
    })
    return { sender: this.#sender, links, probed: [...new Set(this.#probed.splice(0))] }
  }

  /** Sends the probes that a node asks for, and checks those that it has sent. A stalled node thus loses none. */
  heard(node: string, { sender, links, probed }: PathProbes): void {
    const peer: Peer = this.#peers.get(node) ?? { sender, heardMs: 0, arrived: new Set(), lost: new Map() }
    this.#peers.set(node, Object.assign(peer, { sender, heardMs: performance.now() }))
    for (const link of links.slice(0, linksPerRound)) this.#probe(link)
    this.#receive()
    for (const id of probed) {
      const device = this.#links.get(id)?.interface
      if (device === undefined) continue
      if (peer.arrived.delete(id)) peer.lost.delete(device)
      else peer.lost.set(device, (peer.lost.get(device) ?? 0) + 1)
    }
  }

  /** False without evidence, as for a node of an older release. */
  isMissing(node: string, device: string): boolean {
    return (this.#peers.get(node)?.lost.get(device) ?? 0) >= maxLost
  }

  missing(): MissingRelay[] {
    return [...this.#peers].flatMap(([node, { lost }]) => {
      const interfaces = [...lost.keys()].filter((device) => this.isMissing(node, device))
      return interfaces.length === 0 ? [] : { node, interfaces }
    })
  }

  close(): void {
    this.#output.close()
    this.#input.closeAside()
  }

  #probe({ id, address, mac }: PathProbes['links'][number]): void {
    const link = this.#linkOf(address)
    if (link?.running !== true) return
    const frame = Buffer.alloc(frameBytes)
    frame.write(mac, 'hex')
    link.mac.copy(frame, 6)
    frame.writeUInt16BE(etherType, 12)
    frame.write(this.#sender + id, ethernet, 'latin1')
    if (this.#output.send(link.index, frame) === '') this.#probed.push(id)
  }

  #receive(): void {
    for (const frame of this.#input.receive(maxFrames)) {
      const payload = frame.toString('latin1', ethernet)
      for (const { sender, arrived } of this.#peers.values()) {
        const id = payload.slice(sender.length)
        if (payload.startsWith(sender) && this.#links.has(id)) arrived.add(id)
      }
    }
  }
}
