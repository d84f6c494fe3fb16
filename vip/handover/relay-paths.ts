/**
 * Checks that the other nodes can relay packets to this one. A relay sends frames straight to this node's MAC address,
 * which port isolation prevents even where heartbeats pass through a router or another network. So each node asks the
 * others for such a frame. It has an EtherType of its own, because switches limit the rate of ARP. Some networks pass
 * only IP and ARP, so after a loss the probes also use ARP or neighbour discovery between the nodes' own addresses.
 */
import { randomUUID } from 'node:crypto'
import { isIP } from 'node:net'
import { routeAnchor } from '../../libc/rtnetlink.ts'
import type { Addresses } from '../kernel/addresses.ts'
import { ethernet, jumpIfEqual, loadByte, loadWord, oneOf, ret } from '../kernel/bpf.ts'
import { neighbourUnicast } from '../kernel/frames.ts'
import { FilteredSocket, PacketSocket, SyscallError, type BpfInstruction } from '../kernel/syscalls.ts'
import type { MissingRelay, VipSpec } from '../kernel/types.ts'
import { hasOwnAddress } from './local-delivery.ts'
import type { PathProbes } from './messages.ts'
import { silenceMs, type RelaysOptions } from './relays.ts'

interface Kind {
  readonly etherType: number
  readonly payloadAt: number
  /** Drops the packets of clients. */
  readonly match: readonly BpfInstruction[]
}

const onlyIcmpv6: readonly BpfInstruction[] = [
  [loadByte, 0, 0, ethernet + 6],
  [jumpIfEqual, 1, 0, 58],
  [ret, 0, 0, 0],
]
const kinds: Readonly<Record<'plain' | 'arp' | 'solicitation', Kind>> = {
  // Local Experimental EtherType 1 of IEEE 802.
  plain: { etherType: 0x88b5, payloadAt: ethernet, match: [] },
  arp: { etherType: 0x0806, payloadAt: ethernet + 28, match: [] },
  solicitation: { etherType: 0x86dd, payloadAt: ethernet + 72, match: onlyIcmpv6 },
}
/** The payload is this mark and two UUIDs: the sender's and the link's. */
const mark = 'haechi: '
const markWord = Buffer.from(mark).readUInt32BE(0)
const payloadBytes = 80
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
  /** The links that were judged in this round. Delayed messages come together, after their probes, and count once. */
  readonly judged: Set<string>
  /** The probes lost in a row, by interface. */
  readonly lost: Map<string, number>
}

export class RelayPaths {
  readonly #linkOf: RelaysOptions['linkOf']
  readonly #sender = randomUUID()
  readonly #output = new PacketSocket()
  readonly #addresses: Pick<Addresses, 'foreign'>
  readonly #inputs = new Map<Kind, FilteredSocket>()
  /** The interfaces on which a probe has been lost. */
  #doubted = new Set<string>()
  #vips: ReadonlySet<string> = new Set()
  readonly #peers = new Map<string, Peer>()
  /** One VIP of each interface, by a random id. Other nodes may name the interface differently. */
  #links = new Map<string, VipSpec>()
  /** One VIP of each interface and prefix length. */
  #samples: readonly VipSpec[] = []
  /** The interfaces on which this node has no address to drain from. */
  readonly #unaddressed = new Set<string>()
  #nextLink = 0
  readonly #probed = new Set<string>()

  constructor(linkOf: RelaysOptions['linkOf'], addresses: Pick<Addresses, 'foreign'>) {
    this.#addresses = addresses
    this.#linkOf = linkOf
  }

  configure(specs: readonly VipSpec[]): void {
    const byDevice = new Map(specs.map((spec) => [spec.interface, spec]))
    this.#links = new Map([...byDevice.values()].map((spec) => [randomUUID(), spec]))
    this.#samples = [...new Map(specs.map((spec) => [`${spec.interface} ${spec.prefixLength}`, spec])).values()]
    for (const device of this.#unaddressed) if (!byDevice.has(device)) this.#unaddressed.delete(device)
    this.#vips = new Set(specs.map(({ address }) => address))
    this.#doubted = this.#doubted.intersection(byDevice)
    for (const { arrived, lost } of this.#peers.values()) {
      arrived.clear()
      for (const device of lost.keys()) if (!byDevice.has(device)) lost.delete(device)
    }
  }

  /** This node's part of its next status message. */
  nextRound(): PathProbes {
    for (const [node, { heardMs }] of this.#peers) if (performance.now() - heardMs > silenceMs) this.#peers.delete(node)
    for (const { judged } of this.#peers.values()) judged.clear()
    if (this.#nextLink >= this.#links.size) this.#nextLink = 0
    const due = [...this.#links].slice(this.#nextLink, (this.#nextLink += linksPerRound))
    const links = due.flatMap(([id, { address, interface: device }]): PathProbes['links'] => {
      const link = this.#linkOf(address)
      if (link?.running !== true || !this.#listen(kinds.plain)) return []
      const samples = this.#samples.filter((spec) => spec.interface === device)
      if (samples.every((spec) => hasOwnAddress(this.#addresses, spec, link.index))) this.#unaddressed.delete(device)
      else this.#unaddressed.add(device)
      const mac = link.mac.toString('hex')
      if (!this.#doubted.has(device)) return [{ id, address, mac }]
      const [host] = this.#ownAddresses(link.index)
      const canReceive = host !== undefined && this.#listen(isIP(host) === 4 ? kinds.arp : kinds.solicitation)
      return canReceive ? [{ id, address, mac, host }] : []
    })
    const probed = [...this.#probed]
    this.#probed.clear()
    return { sender: this.#sender, links, probed }
  }

  /** Sends the probes that a node asks for, and checks those that it has sent. A stalled node thus loses none. */
  heard(node: string, { sender, links, probed }: PathProbes): void {
    const peer: Peer = this.#peers.get(node) ?? {
      sender,
      heardMs: 0,
      arrived: new Set(),
      judged: new Set(),
      lost: new Map(),
    }
    this.#peers.set(node, Object.assign(peer, { sender, heardMs: performance.now() }))
    for (const link of links.slice(0, linksPerRound)) this.#probe(link)
    this.#receive()
    for (const id of probed) {
      const device = this.#links.get(id)?.interface
      if (device === undefined) continue
      if (peer.arrived.delete(id)) peer.lost.delete(device)
      else if (!peer.judged.has(id)) {
        peer.lost.set(device, (peer.lost.get(device) ?? 0) + 1)
        this.#doubted.add(device)
      }
      peer.judged.add(id)
    }
  }

  /** False without evidence. @param tolerated probes that may be lost in any case */
  isMissing(node: string, device: string, tolerated = 0): boolean {
    return (this.#peers.get(node)?.lost.get(device) ?? 0) >= Math.max(maxLost, tolerated + 1)
  }

  missing(): MissingRelay[] {
    return [...this.#peers].flatMap(([node, { lost }]) => {
      const isolated = [...lost.keys()].filter((device) => this.isMissing(node, device))
      const interfaces = [...new Set([...isolated, ...this.#unaddressed])]
      return interfaces.length === 0 ? [] : { node, interfaces }
    })
  }

  close(): void {
    this.#output.close()
    for (const input of this.#inputs.values()) input.closeAside()
  }

  /** The host's addresses on an interface, IPv4 first. */
  #ownAddresses(index: number): string[] {
    return this.#addresses
      .foreign()
      .filter((one) => one.index === index && one.address !== routeAnchor && !this.#vips.has(one.address))
      .map(({ address }) => address)
      .sort((a, b) => isIP(a) - isIP(b))
  }

  /** Opens the socket for a kind of probe when it is first needed, and returns whether it is open. */
  #listen(kind: Kind): boolean {
    const bytes = kind.payloadAt + payloadBytes
    try {
      if (!this.#inputs.has(kind)) {
        const filter: BpfInstruction[] = [...kind.match, [loadWord, 0, 0, kind.payloadAt], ...oneOf([markWord], bytes)]
        this.#inputs.set(kind, new FilteredSocket(kind.etherType, filter, bytes))
      }
    } catch (error) {
      if (!(error instanceof SyscallError)) throw error
    }
    return this.#inputs.has(kind)
  }

  #probe({ id, address, mac, host }: PathProbes['links'][number]): void {
    const link = this.#linkOf(address)
    if (link?.running !== true) return
    const to = Buffer.from(mac, 'hex')
    const payload = Buffer.alloc(payloadBytes, mark + this.#sender + id, 'latin1')
    const frames: Buffer[] = [Buffer.concat([to, link.mac, Buffer.alloc(2), payload])]
    frames[0]!.writeUInt16BE(kinds.plain.etherType, 12)
    if (host !== undefined) {
      const source = this.#ownAddresses(link.index).find((own) => isIP(own) === isIP(host))
      if (source === undefined) return
      frames.push(neighbourUnicast({ address: source, mac: link.mac }, { address: host, mac: to }, payload))
    }
    if (frames.every((frame) => this.#output.send(link.index, frame) === '')) this.#probed.add(id)
  }

  #receive(): void {
    for (const [{ payloadAt }, input] of this.#inputs)
      for (const frame of input.receive(maxFrames)) {
        const payload = frame.toString('latin1', payloadAt + mark.length)
        for (const { sender, arrived } of this.#peers.values()) {
          const id = payload.slice(sender.length)
          if (payload.startsWith(sender) && this.#links.has(id)) arrived.add(id)
        }
      }
  }
}
