/** Sends probes out of one interface, from the host's own address on it. */
import { libc } from '../../../libc/libc.ts'
import { addressFamily, IPPROTO, SO, SOCK, socketAddress, SOL } from '../../../libc/sockets.ts'
import { addressOf } from '../../../vip/fence/ruleset.ts'
import { bytesOf, sharePrefix } from '../../../vip/kernel/parsed-addresses.ts'
import type { Route } from '../../../vip/gateways/routes.ts'

const SIOCGIFMTU = 0x8921

/** A socket that is bound to an interface; negative on failure. */
function openOn(index: number, family: number, type: number, protocol: number): number {
  const fd = libc.socket(family, type | SOCK.NONBLOCK | SOCK.CLOEXEC, protocol)
  const value = Buffer.from(Int32Array.of(index).buffer)
  if (fd < 0 || libc.setsockopt(fd, SOL.SOCKET, SO.BINDTOIFINDEX, value, 4) === 0) return fd
  libc.close(fd)
  return -1
}

/** The address that the kernel would use as the source towards the host with this number in a connected network. */
function sourceTowards({ index, network }: Route, host: number): Buffer | undefined {
  const target = Buffer.from(bytesOf(network))
  target[target.length - 1] = target.at(-1)! | host
  const fd = openOn(index, addressFamily(target), SOCK.DGRAM, 0)
  if (fd < 0) return undefined
  const address = socketAddress(target, 1)
  const isFound =
    libc.connect(fd, address, address.length) === 0 &&
    libc.getsockname(fd, address, Buffer.of(address.length, 0, 0, 0)) === 0
  libc.close(fd)
  if (!isFound) return undefined
  return target.length === 4 ? address.subarray(4, 8) : address.subarray(8, 24)
}

export class Sender {
  /** 4 or 16 bytes. Never a VIP, which the fence would block on a standby. */
  readonly source: Buffer
  readonly #subnet: Route
  readonly #fd: number

  /** Undefined if the host has no address of its own in the connected network `subnet`, or lacks CAP_NET_RAW. */
  static open(subnet: Route, isVip: (address: string) => boolean): Sender | undefined {
    const source = [1, 2]
      .map((host) => sourceTowards(subnet, host))
      .find((one) => one !== undefined && !isVip(addressOf(one)))
    if (source === undefined || !sharePrefix(addressOf(source), subnet.network, subnet.prefixLength)) return undefined
    const fd = openOn(subnet.index, addressFamily(source), SOCK.RAW, IPPROTO.RAW)
    return fd < 0 ? undefined : new Sender(subnet, source, fd)
  }

  private constructor(subnet: Route, source: Buffer, fd: number) {
    this.#subnet = subnet
    this.source = source
    this.#fd = fd
  }

  isInSubnet(address: string): boolean {
    return sharePrefix(address, this.#subnet.network, this.#subnet.prefixLength)
  }

  /** 0 if the interface is gone. */
  mtu(): number {
    const request = Buffer.alloc(40)
    libc.ifIndextoname(this.#subnet.index, request)
    return libc.ioctl(this.#fd, SIOCGIFMTU, request) < 0 ? 0 : request.readInt32LE(16)
  }

  /** Sends a whole IP packet to the neighbour `nextHop`, whatever its destination. Returns whether it was sent. */
  send(nextHop: Buffer, packet: Buffer): boolean {
    const address = socketAddress(nextHop)
    return libc.sendto(this.#fd, packet, packet.length, 0, address, address.length) >= 0
  }

  close(): void {
    libc.close(this.#fd)
  }
}
