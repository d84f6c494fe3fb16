/**
 * The nftables keys of TCP connections, and the expressions that match them. Encoding only, no I/O.
 * A key, FLOW, is `ip saddr . tcp sport . ip daddr . tcp dport` of a client's packet, or the same for IPv6.
 */
import { attribute } from '../kernel/syscalls.ts'
import {
  declareSet,
  expression,
  type Family,
  ifEqual,
  ifMeta,
  ipv4Only,
  ipv6Only,
  keepBits,
  load,
  type NftMessage,
  NFT_SET_EVAL,
  NFT_SET_TIMEOUT,
  nest,
  text,
  u32,
} from './nftables.ts'

export type Version = 4 | 6
export const versions: readonly Version[] = [4, 6]
export const layout = {
  4: { bytes: 4, source: 12, destination: 16, type: 7, etherType: '0800', only: ipv4Only },
  6: { bytes: 16, source: 8, destination: 24, type: 8, etherType: '86dd', only: ipv6Only },
} as const
/** nft's number for the type inet_service. */
const portType = 13
const NFT_REG32_00 = 8
const NFT_DYNSET_OP_DELETE = 2
const NFTA_SET_DESC = 9
const SYN = 0x02
/**
 * The size of a set that rules change. Without one, the kernel stops at 65,535 elements. This is more than the drains
 * of all VIPs can have, and it reserves no memory, because the kernel's size hint keeps only the low 16 bits.
 */
const dynamicSetSize = 2 ** 27

/** Destination Unreachable, Time Exceeded, Parameter Problem, and for IPv6 Packet Too Big (RFC 792, RFC 4443). */
const icmp = { 4: { protocol: 1, errors: [3, 11, 12] }, 6: { protocol: 58, errors: [1, 2, 3, 4] } } as const

/** The most connections written in one nftables transaction, so that it takes only a few milliseconds. */
export const flowsPerMessage = 500

export function versionOf(address: string): Version {
  return address.includes(':') ? 6 : 4
}

/** The length in bytes of a connection's nftables set key (see `flowKey`), for this VIP's address family. */
export const flowKeyBytes = (address: string): number => 2 * layout[versionOf(address)].bytes + 8

/** Encodes a connection's addresses and ports as an nftables set key. Each port is padded to four bytes. */
export function flowKey(client: Buffer, clientPort: number, vip: Buffer, vipPort: number): Buffer {
  const half = client.length + 4
  const key = Buffer.allocUnsafe(2 * half).fill(0)
  key.set(client)
  key.writeUInt16BE(clientPort, client.length)
  key.set(vip, half)
  key.writeUInt16BE(vipPort, half + vip.length)
  return key
}

export const tcp: readonly Buffer[] = ifMeta('transportProtocol', Buffer.of(6))
export const ifSyn = (isSet: boolean): Buffer[] => [
  load('transport', 13, 1),
  keepBits(SYN),
  ifEqual(Buffer.of(isSet ? SYN : 0)),
]
export const accept: Buffer = expression('immediate', attribute(1, u32(0)), nest(2, nest(2, attribute(1, u32(1)))))
export const constant = (register: number, value: Buffer): Buffer =>
  expression('immediate', attribute(1, u32(register)), nest(2, attribute(1, value)))

/** One match for each type of ICMP error. */
export function icmpErrors(version: Version): Buffer[][] {
  const { protocol, errors } = icmp[version]
  const isIcmp = ifMeta('transportProtocol', Buffer.of(protocol))
  return errors.map((type) => [...isIcmp, load('transport', 0, 1), ifEqual(Buffer.of(type))])
}

/** Loads the key of the packet's connection into consecutive registers. */
export function loadFlow(version: Version, from: 'client' | 'vip'): Buffer[] {
  const { bytes, source, destination } = layout[version]
  const sender = [
    [1, source, bytes],
    [2, 0, 2],
  ] as const
  const receiver = [
    [1, destination, bytes],
    [2, 2, 2],
  ] as const
  return loadFields(from === 'client' ? [...sender, ...receiver] : [...receiver, ...sender])
}

/** Loads the packet's source address and port into consecutive registers. */
export function loadSource(version: Version): Buffer[] {
  const { bytes, source } = layout[version]
  return loadFields([
    [1, source, bytes],
    [2, 0, 2],
  ])
}

function loadFields(parts: readonly (readonly [header: number, offset: number, length: number])[]): Buffer[] {
  let register = NFT_REG32_00
  return parts.map(([header, offset, length]) => {
    const fields = [register, header, offset, length].map((value, index) => attribute(index + 1, u32(value)))
    register += Math.ceil(length / 4)
    return expression('payload', ...fields)
  })
}

/** Deletes the connection of a SYN from a set that has NFT_SET_EVAL: its client has reused the port. */
export function forgetOnSyn(version: Version, set: string): Buffer[] {
  const details = [attribute(1, text(set)), attribute(3, u32(NFT_DYNSET_OP_DELETE)), attribute(4, u32(NFT_REG32_00))]
  return [...ifSyn(true), ...loadFlow(version, 'client'), expression('dynset', ...details), accept]
}

/** Creates an nftables set whose key is one or two (`ends`) pairs of an address and a port. */
export function newFlowSet(
  in_: Family,
  table: string,
  set: string,
  version: Version,
  flags: number,
  ends: 1 | 2 = 2,
): NftMessage {
  const { bytes, type } = layout[version]
  const keyType = [type, portType, type, portType].slice(0, 2 * ends).reduce((all: number, one) => (all << 6) | one, 0)
  const id = (ends === 1 ? 320 : flags === NFT_SET_TIMEOUT ? 330 : 300) + version
  const size = flags === NFT_SET_EVAL ? [nest(NFTA_SET_DESC, attribute(1, u32(dynamicSetSize)))] : []
  return declareSet(in_, table, set, { flags, keyType, keyBytes: ends * (bytes + 4), id }, size)
}
