/**
 * The probes that a node of a two-node cluster sends before it serves alone. They check that a gateway is reachable,
 * and that no other machine holds a VIP or is about to take it. They use ARP and neighbour discovery on packet sockets,
 * because those are the only requests that every host must answer.
 */
import { readFileSync } from 'node:fs'
import { FilteredSocket, interfaceIndex, PacketSocket, type BpfInstruction } from '../kernel/syscalls.ts'
import type { VipSpec } from '../kernel/types.ts'
import { ethernet, ret, jumpIfEqual, loadByte, loadWord, oneOf, passIfOneOf, wordAt } from '../kernel/bpf.ts'
import { Addresses } from '../kernel/addresses.ts'
import { bytesOf } from '../kernel/parsed-addresses.ts'
import { arpProbe, checksum, neighbourProbe } from '../kernel/frames.ts'

/** The number of bytes captured from the start of each received frame. */
const frameBytes = 96
/** Frames read per call and socket. The kernel queues or drops the rest. */
const maxFrames = 256
/** The most VIPs that are probed. The peer holds all VIPs or none, so a sample of each network finds it. */
const maxProbed = 64
/**
 * Distinguishes these probes from those of other hosts. It goes into the padding of an ARP frame, or into a neighbour
 * solicitation as a nonce option (RFC 3971 §5.3.2: type 14, length 8 bytes).
 */
const mark = Buffer.from('\x0e\x01haechi')
const allNodesMac = Buffer.from('333300000001', 'hex')
const allNodes = bytesOf('ff02::1')

const arpSender = ethernet + 14
const arpTarget = ethernet + 24
const icmpv6 = ethernet + 40
const solicitation = 135
const advertisement = 136

const isV6 = (address: string): boolean => address.includes(':')
const drop: BpfInstruction = [ret, 0, 0, 0]

/** Builds a BPF filter that passes ARP packets from `senders`, and ARP probes (sender 0.0.0.0) for the VIP `first`. */
function arpFilter(senders: readonly string[], first: string): BpfInstruction[] {
  return [
    [loadWord, 0, 0, arpSender],
    ...passIfOneOf(
      senders.map((address) => wordAt(address, 0)),
      frameBytes,
    ),
    [jumpIfEqual, 1, 0, 0],
    drop,
    [loadWord, 0, 0, arpTarget],
    ...oneOf(isV6(first) ? [] : [wordAt(first, 0)], frameBytes),
  ]
}

/** Builds a BPF filter that passes neighbour solicitations and advertisements for `targets`, by their last 4 bytes. */
function neighbourFilter(targets: readonly string[]): BpfInstruction[] {
  return [
    [loadByte, 0, 0, ethernet + 6],
    [jumpIfEqual, 1, 0, 58],
    drop,
    [loadByte, 0, 0, icmpv6],
    [jumpIfEqual, 2, 0, advertisement],
    [jumpIfEqual, 1, 0, solicitation],
    drop,
    [loadWord, 0, 0, icmpv6 + 20],
    ...oneOf(
      targets.map((address) => wordAt(address, 12)),
      frameBytes,
    ),
  ]
}

export interface ProbeResults {
  readonly gateway: boolean
  /** Another machine claims one of the VIPs. */
  readonly claimed: boolean
  /** The peer is probing for the VIPs too, and has priority because its MAC address is lower. */
  readonly contested: boolean
}

interface Probe {
  readonly index: number
  readonly frame: Buffer
}

/** The first VIPs of each interface and address family, in their original order. */
function sampleOf(vips: readonly VipSpec[]): readonly VipSpec[] {
  if (vips.length <= maxProbed) return vips
  const networks = [...Map.groupBy(vips, (vip) => `${vip.interface} ${isV6(vip.address)}`).values()]
  const sample = new Set(networks.flatMap((network) => network.slice(0, Math.ceil(maxProbed / networks.length))))
  return vips.filter((vip) => sample.has(vip))
}

/** Any interface of this host that is on a VIP's link replies to ARP probes for that VIP. */
function hostMacs(): Buffer[] {
  const addresses = new Addresses()
  const links = addresses.links()
  addresses.dispose()
  return links.filter(({ announces }) => announces).map(({ mac }) => mac)
}

/** The addresses of which one must respond: `gateway` on each VIP interface, or else their default gateways. */
export function pairGateways(vips: readonly VipSpec[], gateway: string): ReturnType<typeof defaultGateways> {
  const devices = [...new Set(vips.map((vip) => vip.interface))]
  if (gateway !== '' || devices.length === 0) return devices.map((device) => ({ interface: device, address: gateway }))
  return defaultGateways(readFileSync('/proc/net/route', 'utf8')).filter((route) => devices.includes(route.interface))
}

export class PairProbes {
  readonly #sender = new PacketSocket()
  readonly #listeners: readonly FilteredSocket[]
  readonly #probes: readonly Probe[]
  readonly #vips: readonly Buffer[]
  readonly #first: Buffer
  readonly #gateways: readonly Buffer[]
  readonly #ownMacs: readonly Buffer[]

  /**
   * @param all at least one kernel-mode VIP
   * @param gateway the address to probe on the VIPs' interfaces; empty: the default gateways of those interfaces
   * @throws SyscallError without CAP_NET_RAW, Error if an interface is missing
   */
  constructor(all: readonly VipSpec[], gateway: string) {
    const vips = sampleOf(all)
    const interfaces = [...new Set(vips.map((vip) => vip.interface))].map((name) => ({
      name,
      index: interfaceIndex(name),
      mac: Buffer.from(readFileSync(`/sys/class/net/${name}/address`, 'utf8').trim().replaceAll(':', ''), 'hex'),
    }))
    const probeFor = (address: string, { index, mac }: (typeof interfaces)[number]): Probe => ({
      index,
      frame: isV6(address) ? neighbourProbe(address, mac) : Buffer.concat([arpProbe(address, mac), mark]),
    })
    const gateways = pairGateways(vips, gateway).map(({ address, interface: device }) => ({
      address,
      probe: probeFor(
        address,
        interfaces.find(({ name }) => name === device)!,
      ),
    }))
    const addresses = vips.map(({ address }) => address)
    // A single VIP breaks the tie. With VIPs on several networks, each node could otherwise yield to the other.
    const first = addresses.find((address) => !isV6(address)) ?? addresses[0]!
    const probes = vips.map((vip) =>
      probeFor(
        vip.address,
        interfaces.find(({ name }) => name === vip.interface)!,
      ),
    )
    const { index, frame } = probes[addresses.indexOf(first)]!
    this.#probes = [
      ...gateways.map(({ probe }) => probe),
      ...probes,
      ...(isV6(first) ? [{ index, frame: toAllNodes(frame) }] : []),
    ]
    this.#vips = addresses.map(bytesOf)
    this.#first = bytesOf(first)
    this.#gateways = gateways.map(({ address }) => bytesOf(address))
    const interfaceOfFirst = vips.find(({ address }) => address === first)!.interface
    this.#ownMacs = interfaces
      .toSorted((a, b) => Number(b.name === interfaceOfFirst) - Number(a.name === interfaceOfFirst))
      .map(({ mac }): Buffer => mac)
      .concat(hostMacs())
    const heard = [...addresses, ...gateways.map(({ address }) => address)]
    const [v4, v6] = [heard.filter((address) => !isV6(address)), heard.filter(isV6)]
    this.#listeners = [
      ...(v4.length > 0 ? [new FilteredSocket(0x0806, arpFilter(v4, first), frameBytes)] : []),
      ...(v6.length > 0 ? [new FilteredSocket(0x86dd, neighbourFilter(v6), frameBytes)] : []),
    ]
  }

  get hasGateway(): boolean {
    return this.#gateways.length > 0
  }

  send(): void {
    for (const { index, frame } of this.#probes) this.#sender.send(index, frame)
  }

  /** Summarizes the frames received since the last call. */
  receive(): ProbeResults {
    const answers = { gateway: false, claimed: false, contested: false }
    for (const listener of this.#listeners) for (const frame of listener.receive(maxFrames)) this.#read(frame, answers)
    return answers
  }

  #read(frame: Buffer, answers: { -readonly [Key in keyof ProbeResults]: ProbeResults[Key] }): void {
    const isArp = frame.length >= arpTarget + 4 && frame.readUInt16BE(12) === 0x0806
    if (!isArp && frame.length < icmpv6 + 24) return
    const mac = isArp ? frame.subarray(ethernet + 8, ethernet + 14) : frame.subarray(6, 12)
    if (this.#ownMacs.some((own) => own.equals(mac))) return
    const sender = isArp ? frame.subarray(arpSender, arpSender + 4) : frame.subarray(ethernet + 8, ethernet + 24)
    const target = isArp ? frame.subarray(arpTarget, arpTarget + 4) : frame.subarray(icmpv6 + 8, icmpv6 + 24)
    const isProbe = isArp ? sender.readUInt32BE(0) === 0 : frame[icmpv6] === solicitation
    if (isProbe) {
      const end = isArp ? arpTarget + 4 : icmpv6 + 24
      const isSurvivor = frame.subarray(end, end + mark.length).equals(mark)
      if (isSurvivor && target.equals(this.#first) && Buffer.compare(mac, this.#ownMacs[0]!) < 0)
        answers.contested = true
      return
    }
    const claimed = isArp ? sender : target
    if (this.#gateways.some((address) => address.equals(claimed))) answers.gateway = true
    if (this.#vips.some((address) => address.equals(claimed))) answers.claimed = true
  }

  close(): void {
    this.#sender.close()
    for (const listener of this.#listeners) listener.closeAside()
  }
}

/**
 * Copies a solicitation to the all-nodes group, so that the peer sees it. The peer has not joined the solicited-node
 * group of a VIP that it does not hold, so switches would filter the original. Other hosts ignore the copy (RFC 4861
 * §7.1.1: a solicitation without a source address must go to the solicited-node group).
 */
function toAllNodes(solicitation: Buffer): Buffer {
  const frame = Buffer.concat([solicitation, mark])
  allNodesMac.copy(frame)
  allNodes.copy(frame, ethernet + 24)
  const message = frame.subarray(icmpv6)
  frame.writeUInt16BE(message.length, ethernet + 4)
  message.writeUInt16BE(0, 2)
  const pseudo = Buffer.alloc(8)
  pseudo.writeUInt32BE(message.length, 0)
  pseudo[7] = 58
  message.writeUInt16BE(checksum(Buffer.concat([frame.subarray(ethernet + 8, ethernet + 40), pseudo, message])), 2)
  return frame
}

/** The gateways of the default routes in `/proc/net/route` (addresses in hexadecimal, least significant byte first). */
export function defaultGateways(table: string): { readonly interface: string; readonly address: string }[] {
  return table
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [name = '', destination, gateway = '', flags = '0', , , , mask] = line.trim().split(/\s+/)
      // Keep only default routes that have the flags RTF_UP and RTF_GATEWAY (3).
      if (destination !== '00000000' || mask !== '00000000' || (Number.parseInt(flags, 16) & 3) !== 3) return []
      return [{ interface: name, address: [...Buffer.from(gateway, 'hex')].reverse().join('.') }]
    })
}
