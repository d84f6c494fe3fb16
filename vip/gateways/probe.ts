/**
 * The sockets that probe one address, by ARP or neighbour discovery and by ICMP echo. None of them sees TCP or UDP
 * packets, so they cost client traffic nothing.
 */
import { randomInt } from 'node:crypto'
import ipaddr from 'ipaddr.js'
import { libc } from '../../libc/libc.ts'
import { AF, IPPROTO, SO, SOCK, socketAddress, SOL } from '../../libc/sockets.ts'
import { jumpIfEqual, loadByte, loadHalf, loadWord, ret } from '../kernel/bpf.ts'
import { checksum } from '../kernel/frames.ts'
import { checked, filterProgram, type BpfInstruction } from '../kernel/syscalls.ts'
import type { Replies } from './reachability.ts'

const IPV6_UNICAST_HOPS = 16
const IPV6_MULTICAST_HOPS = 18
const SIOCGIFNAME = 0x8910
const SIOCGIFHWADDR = 0x8927
const ETH_P_ARP = 0x0806
/** The offset at which a filter reads the packet type (SKF_AD_OFF + SKF_AD_PKTTYPE). 0: addressed to this host. */
const packetType = 0xffff_f004
const icmp = { echo: 8, echoReply: 0 } as const
const icmpv6 = { echo: 128, echoReply: 129, solicitation: 135, advertisement: 136, solicitedFlag: 0x40 } as const
const ipv4HeaderBytes = 20
const noAddress: Buffer = Buffer.alloc(4)
const broadcast: Buffer = Buffer.alloc(6, 0xff)
const solicitedNodePrefix: Buffer = Buffer.from('ff0200000000000000000001ff', 'hex')
/** Packets read per socket and probe. Replies to the VIPs' requests arrive too, and must not count for later probes. */
const maxPackets: number = 1024
const received: Buffer = Buffer.alloc(64)

type Condition = readonly [load: number, offset: number, value: number]

/** A filter that passes the packets that meet all conditions of one of the alternatives. */
function filterOf(...alternatives: readonly (readonly Condition[])[]): BpfInstruction[] {
  const compile = (conditions: readonly Condition[]): BpfInstruction[] => [
    ...conditions.flatMap(([load, offset, value], at): BpfInstruction[] => [
      [load, 0, 0, offset],
      [jumpIfEqual, 0, 2 * (conditions.length - at) - 1, value],
    ]),
    [ret, 0, 0, received.length],
  ]
  return [...alternatives.flatMap(compile), [ret, 0, 0, 0]]
}

function setOption(fd: number, level: number, name: number, value: number): void {
  checked('setsockopt', libc.setsockopt(fd, level, name, Buffer.from(Int32Array.of(value).buffer), 4))
}

function localAddressOf(fd: number): Buffer {
  const address = Buffer.alloc(32)
  libc.getsockname(fd, address, Buffer.of(address.length, 0, 0, 0))
  return address
}

/** A request that cannot be sent gets no reply, which is the right measurement. */
function send(fd: number, packet: Buffer, to: Buffer): void {
  libc.sendto(fd, packet, packet.length, 0, to, to.length)
}

function drain(fd: number, onPacket: (packet: Buffer) => void): void {
  for (let count = 0; count < maxPackets && libc.recv(fd, received, received.length, 0) > 0; count++) onPacket(received)
}

export class Probe {
  /** The host has no address in the target's subnet. Some routers then reply only to ARP requests without a sender. */
  isOffSubnet: boolean = false
  readonly #target: Buffer
  readonly #index: number
  readonly #isV6: boolean
  /** The target as struct sockaddr_in or sockaddr_in6. */
  readonly #destination: Buffer
  /** The target as struct sockaddr_ll, with the MAC address of its last reply. */
  readonly #linkDestination: Buffer = Buffer.alloc(20)
  readonly #echoId: number = randomInt(0x10000)
  readonly #descriptors: number[] = []
  readonly #icmp: number
  readonly #arp: number | undefined
  #arpSender: Buffer = noAddress
  /** The last sender that has got a reply. */
  #acceptedSender: Buffer = noAddress
  #sequence: number = 0

  /**
   * @param index the interface on whose link the address is; 0 for a routed address, which gets only echo requests
   * @throws SyscallError (EPERM without CAP_NET_RAW)
   */
  constructor(address: string, index: number) {
    this.#target = Buffer.from(ipaddr.parse(address).toByteArray())
    this.#index = index
    this.#isV6 = this.#target.length === 16
    this.#destination = socketAddress(this.#target)
    try {
      this.#icmp = this.#isV6 ? this.#openIcmpv6() : this.#openIcmp()
      if (index !== 0) setOption(this.#icmp, SOL.SOCKET, SO.BINDTOIFINDEX, index)
      if (index !== 0 && !this.#isV6) this.#arp = this.#openArp()
    } catch (error) {
      this.close()
      throw error
    }
  }

  /**
   * Looks up the host's address for requests, and returns it. In ARP it is never a VIP: that request would draw the
   * VIP's traffic here. While the kernel prefers a VIP, the earlier address stays, so a holder asks as a standby does.
   */
  chooseSender(vips: ReadonlySet<string>): string | undefined {
    if (this.#index === 0) return undefined
    const fd = libc.socket(this.#isV6 ? AF.INET6 : AF.INET, SOCK.DGRAM | SOCK.NONBLOCK | SOCK.CLOEXEC, 0)
    if (fd < 0) return undefined
    try {
      setOption(fd, SOL.SOCKET, SO.BINDTOIFINDEX, this.#index)
      libc.connect(fd, this.#destination, this.#destination.length)
      const source = this.#isV6 ? localAddressOf(fd).subarray(8, 24) : localAddressOf(fd).subarray(4, 8)
      const address = ipaddr.fromByteArray([...source]).toString()
      if (vips.has(this.#arpSender.join('.'))) this.#arpSender = noAddress
      if (vips.has(address)) return undefined
      if (!this.#isV6) this.#arpSender = source
      return address
    } finally {
      libc.close(fd)
    }
  }

  send({ wantsEcho, wantsBroadcast }: { readonly wantsEcho: boolean; readonly wantsBroadcast: boolean }): void {
    if (this.#arp !== undefined) {
      if (wantsBroadcast) broadcast.copy(this.#linkDestination, 12)
      // RFC 826: Ethernet, IPv4, the two address lengths, a request.
      const head = Buffer.of(0, 1, 8, 0, 6, 4, 0, 1)
      const mac = this.#mac()
      const senders =
        this.isOffSubnet && !this.#arpSender.equals(this.#acceptedSender) && !this.#arpSender.equals(noAddress)
          ? [this.#arpSender, noAddress]
          : [this.#arpSender]
      for (const sender of senders)
        send(this.#arp, Buffer.concat([head, mac, sender, Buffer.alloc(6), this.#target]), this.#linkDestination)
    } else if (this.#index !== 0) {
      // RFC 4861 §4.3, with the option for the source's link-layer address.
      const head = Buffer.of(icmpv6.solicitation, 0, 0, 0, 0, 0, 0, 0)
      const to = Buffer.from(this.#destination)
      if (wantsBroadcast) solicitedNodePrefix.copy(to, 8)
      send(this.#icmp, Buffer.concat([head, this.#target, Buffer.of(1, 1), this.#mac()]), to)
    }
    if (!wantsEcho) return
    const echo = Buffer.alloc(16)
    echo[0] = this.#isV6 ? icmpv6.echo : icmp.echo
    echo.writeUInt16BE(this.#echoId, 4)
    echo.writeUInt16BE(this.#sequence++ & 0xffff, 6)
    // The kernel computes the checksums of ICMPv6.
    if (!this.#isV6) echo.writeUInt16BE(checksum(echo), 2)
    send(this.#icmp, echo, this.#destination)
  }

  /** The replies since the last call. Announcements do not count: they do not show that this host is heard. */
  receive(): Replies {
    const replies = { neighbour: false, echo: false }
    drain(this.#icmp, (packet) => {
      if (!this.#isV6 || packet[0] === icmpv6.echoReply) replies.echo = true
      else if ((packet[4]! & icmpv6.solicitedFlag) !== 0) replies.neighbour = true
    })
    if (this.#arp !== undefined) {
      drain(this.#arp, (packet) => {
        replies.neighbour = true
        if (this.#arpSender.equals(packet.subarray(24, 28))) this.#acceptedSender = this.#arpSender
        packet.copy(this.#linkDestination, 12, 8, 14)
      })
    }
    return replies
  }

  /** Closes on another thread, because closing a packet socket blocks for milliseconds. */
  close(): void {
    for (const fd of this.#descriptors.splice(0)) libc.close.async(fd, () => undefined)
  }

  /** Read for each request, because a bond's MAC address can change at any time (netdevice(7)). */
  #mac(): Buffer {
    const request = Buffer.alloc(40)
    request.writeInt32LE(this.#index, 16)
    libc.ioctl(this.#icmp, SIOCGIFNAME, request)
    libc.ioctl(this.#icmp, SIOCGIFHWADDR, request)
    return request.subarray(18, 24)
  }

  #open(family: number, type: number, protocol: number, filter: readonly BpfInstruction[]): number {
    const fd = checked('socket', libc.socket(family, type | SOCK.NONBLOCK | SOCK.CLOEXEC, protocol))
    this.#descriptors.push(fd)
    checked('setsockopt', libc.setsockopt(fd, SOL.SOCKET, SO.ATTACH_FILTER, filterProgram(filter), 16))
    return fd
  }

  #openIcmp(): number {
    const reply: Condition[] = [
      [loadWord, 12, this.#target.readUInt32BE(0)],
      [loadByte, ipv4HeaderBytes, icmp.echoReply],
      [loadHalf, ipv4HeaderBytes + 4, this.#echoId],
    ]
    return this.#open(AF.INET, SOCK.RAW, IPPROTO.ICMP, filterOf(reply))
  }

  #openIcmpv6(): number {
    const reply: Condition[] = [
      [loadByte, 0, icmpv6.echoReply],
      [loadHalf, 4, this.#echoId],
    ]
    const forTarget = [0, 4, 8, 12].map((at): Condition => [loadWord, 8 + at, this.#target.readUInt32BE(at)])
    const filter = filterOf(reply, [[loadByte, 0, icmpv6.advertisement], ...forTarget])
    const fd = this.#open(AF.INET6, SOCK.RAW, IPPROTO.ICMPV6, filter)
    // A solicitation with another hop limit is discarded (RFC 4861 §7.1.1).
    for (const option of [IPV6_UNICAST_HOPS, IPV6_MULTICAST_HOPS]) setOption(fd, IPPROTO.IPV6, option, 255)
    return fd
  }

  #openArp(): number {
    const reply: Condition[] = [
      [loadWord, packetType, 0],
      [loadHalf, 6, 2],
      [loadWord, 14, this.#target.readUInt32BE(0)],
    ]
    const fd = this.#open(AF.PACKET, SOCK.DGRAM, 0, filterOf(reply))
    const address = this.#linkDestination
    address.writeUInt16LE(AF.PACKET, 0)
    address.writeUInt16BE(ETH_P_ARP, 2)
    address.writeInt32LE(this.#index, 4)
    address[11] = broadcast.copy(address, 12)
    checked('bind', libc.bind(fd, address, address.length))
    return fd
  }
}
