/**
 * The nftables rules for connection draining. Encoding only, no I/O.
 * FLOW is `ip saddr . tcp sport . ip daddr . tcp dport` of a client's packet; IPv6 has the same rules.
 *
 * On the draining node, in the fence's table and before its drop rules:
 *
 *   set drain4 { type ipv4_addr; flags timeout }   the permit, which the kernel ends like a lease
 *   set flows4 { type FLOW }                       the connections that were open at the hand-over
 *   set quic4 { type ipv4_addr . inet_service }    the HTTP/3 ports of the draining VIPs
 *   prerouting: ip daddr @drain4, no SYN, FLOW @flows4 accept
 *   output: ip saddr @drain4, the reverse of FLOW @flows4 accept
 *   output: ip saddr @drain4, ip saddr . udp sport @quic4 accept
 *
 * QUIC packets need no rule at prerouting: the holder forwards them to the draining node's own address.
 *
 * On a new holder, while the old one may only be paused (`../handover/takeover.ts`):
 *
 *   set hold_resets { type mark; flags timeout }
 *   output: tcp flags & (rst | ack) == rst, meta mark & 0 @hold_resets, ip saddr @guarded4 drop
 *
 * A reset without ACK is the reply to a segment of an unknown connection. A refused or aborted connection has both flags.
 *
 * On every other node, one table per draining node, interface and IP version. It ends with the control process:
 *
 *   table netdev haechi_relay_N { chain relay { hook ingress, after the chain for virtual MAC addresses
 *     SYN, FLOW @handshakes drop        a retransmission; the draining node retransmits its SYN-ACK by itself
 *     SYN: delete @flows { FLOW }       a client that reuses its port has a new connection, with this node
 *     ether saddr MEMBER accept         a frame is relayed once, so there are no loops
 *     FLOW @flows: ether daddr set DRAINING_NODE, ether saddr set THIS_NODE, fwd to the same device } }
 */
import {
  addElements,
  changeKeys,
  countAndDrop,
  declareSet,
  expression,
  type Family,
  flushSet,
  ifEqual,
  ifInSet,
  ifMeta,
  ifTimer,
  ipv4Only,
  ipv6Only,
  keepBits,
  load,
  make,
  nest,
  newChain,
  newRule,
  newSet,
  newTimerSet,
  NFT_SET_TIMEOUT,
  type NftMessage,
  text,
  u32,
  write,
} from './nftables.ts'
import { attribute, NLM_F_CREATE } from '../kernel/syscalls.ts'

type Version = 4 | 6
const versions: readonly Version[] = [4, 6]
const layout = {
  4: { bytes: 4, source: 12, destination: 16, type: 7, etherType: '0800', only: ipv4Only },
  6: { bytes: 16, source: 8, destination: 24, type: 8, etherType: '86dd', only: ipv6Only },
} as const
/** nft's number for the type inet_service. */
const portType = 13
const NFT_REG32_00 = 8
const NFT_SET_EVAL = 0x20
const NFT_DYNSET_OP_DELETE = 2
const NFT_TABLE_F_OWNER = 2
const NFT_META_PKTTYPE = 19
const NF_NETDEV_INGRESS = 0
const relayPriority = -480
const SYN = 0x02
const RST = 0x04
const ACK = 0x10
const holdSet = 'hold_resets'
/** Covers the SYN-ACK's retransmissions after 1 and 3 s. A client that reuses such a port sooner has to wait. */
const handshakeMs = 5000

/** The most connections written in one nftables transaction, so that it takes only a few milliseconds. */
export const flowsPerMessage = 500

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

function versionOf(address: string): Version {
  return address.includes(':') ? 6 : 4
}

const tcp = ifMeta('transportProtocol', Buffer.of(6))
const udp = ifMeta('transportProtocol', Buffer.of(17))
const ifSyn = (isSet: boolean): Buffer[] => [
  load('transport', 13, 1),
  keepBits(SYN),
  ifEqual(Buffer.of(isSet ? SYN : 0)),
]
const accept = expression('immediate', attribute(1, u32(0)), nest(2, nest(2, attribute(1, u32(1)))))
const constant = (register: number, value: Buffer): Buffer =>
  expression('immediate', attribute(1, u32(register)), nest(2, attribute(1, value)))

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
function loadSource(version: Version): Buffer[] {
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

/** Creates an nftables set whose key is one or two (`ends`) pairs of an address and a port. */
function newFlowSet(
  in_: Family,
  table: string,
  set: string,
  version: Version,
  flags: number,
  ends: 1 | 2 = 2,
): NftMessage {
  const { bytes, type } = layout[version]
  const keyType = [type, portType, type, portType].slice(0, 2 * ends).reduce((all: number, one) => (all << 6) | one, 0)
  return declareSet(in_, table, set, {
    flags,
    keyType,
    keyBytes: ends * (bytes + 4),
    id: (ends === 1 ? 320 : flags === NFT_SET_TIMEOUT ? 330 : 300) + version,
  })
}

/** Creates the nftables sets that `drainRules` and `quicDrainRules` look up. */
export function drainSets(table: string): NftMessage[] {
  return versions.flatMap((version) => [
    newSet('inet', table, `drain${version}`, layout[version].bytes, true, 310 + version),
    newFlowSet('inet', table, `flows${version}`, version, 0),
    newFlowSet('inet', table, `quic${version}`, version, 0, 1),
  ])
}

/** Builds the rules that accept packets of draining TCP connections. They must precede the chain's drop rules. */
export function drainRules(table: string, chain: 'prerouting' | 'output'): NftMessage[] {
  return versions.map((version) => {
    const { bytes, source, destination, only } = layout[version]
    const isInbound = chain === 'prerouting'
    return newRule('inet', table, chain, [
      ...only,
      load('network', isInbound ? destination : source, bytes),
      ifInSet(`drain${version}`, true),
      ...tcp,
      ...(isInbound ? ifSyn(false) : []),
      ...loadFlow(version, isInbound ? 'client' : 'vip'),
      ifInSet(`flows${version}`, true),
      accept,
    ])
  })
}

/** Builds the output rules that let a draining VIP send from its HTTP/3 ports. They follow `drainRules`. */
export function quicDrainRules(table: string): NftMessage[] {
  return versions.map((version) => {
    const { bytes, source, only } = layout[version]
    return newRule('inet', table, 'output', [
      ...only,
      load('network', source, bytes),
      ifInSet(`drain${version}`, true),
      ...udp,
      ...loadSource(version),
      ifInSet(`quic${version}`, true),
      accept,
    ])
  })
}

/** Builds the set and the output rules that keep a VIP from resetting connections that this node does not know. */
export function resetRules(table: string): NftMessage[] {
  const isReset = [...tcp, load('transport', 13, 1), keepBits(RST | ACK), ifEqual(Buffer.of(RST))]
  const rules = versions.map((version) => {
    const { bytes, source, only } = layout[version]
    const isFromVip = [...only, load('network', source, bytes), ifInSet(`guarded${version}`, true)]
    return newRule('inet', table, 'output', [...isReset, ...ifTimer(holdSet, true), ...isFromVip, ...countAndDrop()])
  })
  return [newTimerSet('inet', table, holdSet, 340), ...rules]
}

/** Turns `resetRules` on for `timeoutMs`, or off with 0. */
export function holdResets(table: string, timeoutMs: number): NftMessage[] {
  const add = timeoutMs === 0 ? [] : [addElements('inet', table, holdSet, [{ key: Buffer.alloc(4), timeoutMs }])]
  return [flushSet('inet', table, holdSet), ...add]
}

/** Replaces the set of UDP ports that may send QUIC packets while their VIP is draining. */
export function permitQuic(
  table: string,
  ports: readonly { readonly address: Buffer; readonly port: number }[],
): NftMessage[] {
  return versions.flatMap((version) => {
    const set = `quic${version}`
    const keys = ports
      .filter(({ address }) => address.length === layout[version].bytes)
      .map(({ address, port }) => Buffer.concat([address, Buffer.of(port >> 8, port & 0xff, 0, 0)]))
    return [flushSet('inet', table, set), ...changeKeys('newElements', 'inet', table, set, keys)]
  })
}

/** Replaces the set of VIPs that may drain connections. The kernel removes each entry after `timeoutMs`. */
export function permit(table: string, addresses: readonly Buffer[], timeoutMs: number): NftMessage[] {
  return versions.flatMap((version) => {
    const keys = addresses.filter((key) => key.length === layout[version].bytes)
    const set = `drain${version}`
    return [flushSet('inet', table, set), ...changeKeys('newElements', 'inet', table, set, keys, timeoutMs)]
  })
}

/** Deletes the drain permits of these VIPs, so that the nftables transaction fails if one has already expired. */
export function expectPermit(table: string, addresses: readonly Buffer[]): NftMessage[] {
  return versions.flatMap((version) => {
    const keys = addresses.filter((key) => key.length === layout[version].bytes)
    return changeKeys('deleteElements', 'inet', table, `drain${version}`, keys)
  })
}

/** Adds at most `flowsPerMessage` connections to those that may drain. */
export function permitFlows(table: string, address: string, keys: readonly Buffer[]): NftMessage[] {
  return changeKeys('newElements', 'inet', table, `flows${versionOf(address)}`, keys)
}

/** Undoes `permitFlows`. The keys are added first, because deleting a missing one would fail the transaction. */
export function forgetFlows(table: string, address: string, keys: readonly Buffer[]): NftMessage[] {
  const remove = changeKeys('deleteElements', 'inet', table, `flows${versionOf(address)}`, keys)
  return [...permitFlows(table, address, keys), ...remove]
}

export interface RelayRoute {
  /** The VIP. */
  readonly address: string
  readonly device: string
  readonly index: number
  /** MAC addresses of this node, of the draining node, and of all nodes. */
  readonly from: Buffer
  readonly to: Buffer
  readonly members: readonly Buffer[]
}

/** Creates the nftables table that forwards a draining node's connections to it. `relayFlows` adds the connections. */
export function relayTable(table: string, { address, device, index, from, to, members }: RelayRoute): NftMessage[] {
  const version = versionOf(address)
  const rule = (...expressions: readonly Buffer[]): NftMessage => newRule('netdev', table, 'relay', expressions)
  const match = [
    expression('meta', attribute(1, u32(1)), attribute(2, u32(NFT_META_PKTTYPE))),
    ifEqual(Buffer.of(0)),
    ...ifMeta('etherType', Buffer.from(layout[version].etherType, 'hex')),
    ...tcp,
  ]
  const forget = expression(
    'dynset',
    attribute(1, text('flows')),
    attribute(3, u32(NFT_DYNSET_OP_DELETE)),
    attribute(4, u32(NFT_REG32_00)),
  )
  const deviceIndex = Buffer.alloc(4)
  deviceIndex.writeUInt32LE(index)
  return [
    make('newTable', NLM_F_CREATE, 'netdev', attribute(1, text(table)), attribute(2, u32(NFT_TABLE_F_OWNER))),
    newFlowSet('netdev', table, 'flows', version, NFT_SET_EVAL),
    newFlowSet('netdev', table, 'handshakes', version, NFT_SET_TIMEOUT),
    newChain('netdev', table, 'relay', { number: NF_NETDEV_INGRESS, priority: relayPriority, device }),
    // If both nodes responded, the client could acknowledge the other node's SYN-ACK here, and would get a reset.
    rule(...match, ...ifSyn(true), ...loadFlow(version, 'client'), ifInSet('handshakes', true), ...countAndDrop()),
    // Any other SYN starts a new connection. It may come from the previous holder (`SynRelay`), so check it first.
    rule(...match, ...ifSyn(true), ...loadFlow(version, 'client'), forget, accept),
    // One rule per address: nft lists this field as raw bytes, and could not reload a lookup in an address set.
    ...members.map((mac) => rule(load('link', 6, 6), ifEqual(mac), accept)),
    rule(
      ...match,
      ...loadFlow(version, 'client'),
      ifInSet('flows', true),
      constant(2, to),
      write('link', 0, 6),
      constant(2, from),
      write('link', 6, 6),
      constant(1, deviceIndex),
      expression('fwd', attribute(1, u32(1))),
    ),
  ]
}

/** Adds at most `flowsPerMessage` connections to a relay table. */
export function relayFlows(table: string, keys: readonly Buffer[]): NftMessage[] {
  return changeKeys('newElements', 'netdev', table, 'flows', keys)
}

/** Marks relayed connections as half-open, so that a retransmitted SYN does not take them from the draining node. */
export function relayHandshakes(table: string, keys: readonly Buffer[]): NftMessage[] {
  return changeKeys('newElements', 'netdev', table, 'handshakes', keys, handshakeMs)
}

/** Undoes `relayFlows`. The keys are added first, because a SYN may have deleted some. */
export function stopRelayingFlows(table: string, keys: readonly Buffer[]): NftMessage[] {
  return [...relayFlows(table, keys), ...changeKeys('deleteElements', 'netdev', table, 'flows', keys)]
}
