/**
 * The nftables rules with which a node forwards a draining node's packets to it. Encoding only, no I/O. There is one
 * table for each draining node, interface and IP version. FLOW is described in `flows.ts`.
 *
 *   table netdev haechi_relay_N { chain relay { hook ingress, after the chain for virtual MAC addresses
 *     SYN, FLOW @handshakes drop        a retransmission; the draining node retransmits its SYN-ACK by itself
 *     SYN: delete @flows { FLOW }       a client that reuses its port has a new connection, with this node
 *     ether saddr MEMBER accept         a frame is relayed once, so there are no loops
 *     FLOW @flows: ether daddr set DRAINING_NODE, ether saddr set THIS_NODE, fwd to the same device
 *     ICMP error, ip daddr @addresses: the same with dup, then ether saddr set 0 } }
 *
 * An ICMP error goes to both nodes, and the kernel without the connection ignores it. nft could not load a saved rule
 * that looks up the quoted header in `flows`. The last step lets the table of a further draining node copy it too.
 */
import { bytesOf } from '../kernel/parsed-addresses.ts'
import { attribute } from '../kernel/syscalls.ts'
import {
  accept,
  constant,
  forgetOnSyn,
  icmpErrors,
  ifSyn,
  layout,
  loadFlow,
  newFlowSet,
  tcp,
  versionOf,
} from './flows.ts'
import {
  changeKeys,
  countAndDrop,
  expression,
  ifEqual,
  ifInSet,
  ifMeta,
  load,
  newChain,
  newRule,
  newSet,
  newTable,
  NFT_SET_EVAL,
  NFT_SET_TIMEOUT,
  type NftMessage,
  u32,
  write,
} from './nftables.ts'

const NFT_META_PKTTYPE = 19
const NF_NETDEV_INGRESS = 0
/** NFTA_FWD_SREG_DEV and NFTA_DUP_SREG_DEV. */
const deviceAttribute = { fwd: 1, dup: 2 } as const
const relayPriority = -480
/** Covers the SYN-ACK's retransmissions after 1 and 3 s. A client that reuses such a port sooner has to wait. */
const handshakeMs = 5000

export interface RelayRoute {
  /** A VIP, for its IP version. */
  readonly address: string
  readonly device: string
  readonly index: number
  /** MAC addresses of this node, of the draining node, and of all nodes. */
  readonly from: Buffer
  readonly to: Buffer
  readonly members: readonly Buffer[]
}

/** Creates the table. `relayFlows` adds the connections, and `relayErrors` the VIPs. @param owned see `newTable` */
export function relayTable(table: string, route: RelayRoute, owned: boolean): NftMessage[] {
  const { address, device, index, from, to, members } = route
  const version = versionOf(address)
  const { bytes, destination, etherType } = layout[version]
  const rule = (...expressions: readonly Buffer[]): NftMessage => newRule('netdev', table, 'relay', expressions)
  const isForHost = [
    expression('meta', attribute(1, u32(1)), attribute(2, u32(NFT_META_PKTTYPE))),
    ifEqual(Buffer.of(0)),
    ...ifMeta('etherType', Buffer.from(etherType, 'hex')),
  ]
  const match = [...isForHost, ...tcp]
  const deviceIndex = Buffer.alloc(4)
  deviceIndex.writeUInt32LE(index)
  const setSource = (mac: Buffer): Buffer[] => [constant(2, mac), write('link', 6, 6)]
  const send = (how: 'fwd' | 'dup'): Buffer[] => [
    constant(2, to),
    write('link', 0, 6),
    ...setSource(from),
    constant(1, deviceIndex),
    expression(how, attribute(deviceAttribute[how], u32(1))),
  ]
  const isToVip = [load('network', destination, bytes), ifInSet('addresses', true)]
  return [
    newTable('netdev', table, owned),
    newFlowSet('netdev', table, 'flows', version, NFT_SET_EVAL),
    newFlowSet('netdev', table, 'handshakes', version, NFT_SET_TIMEOUT),
    newSet('netdev', table, 'addresses', bytes, false, 1),
    newChain('netdev', table, 'relay', { number: NF_NETDEV_INGRESS, priority: relayPriority, device }),
    // If both nodes responded, the client could acknowledge the other node's SYN-ACK here, and would get a reset.
    rule(...match, ...ifSyn(true), ...loadFlow(version, 'client'), ifInSet('handshakes', true), ...countAndDrop()),
    // Any other SYN starts a new connection. It may come from the previous holder (`SynRelay`), so check it first.
    rule(...match, ...forgetOnSyn(version, 'flows')),
    // One rule per address: nft lists this field as raw bytes, and could not reload a lookup in an address set.
    ...members.map((mac) => rule(load('link', 6, 6), ifEqual(mac), accept)),
    rule(...match, ...loadFlow(version, 'client'), ifInSet('flows', true), ...send('fwd')),
    rule(...tcp, accept),
    ...icmpErrors(version).map((isError) =>
      rule(...isForHost, ...isError, ...isToVip, ...send('dup'), ...setSource(Buffer.alloc(6))),
    ),
  ]
}

/** Starts or stops copying the ICMP errors for a VIP to the draining node. */
export function relayErrors(table: string, address: string, isWanted: boolean): NftMessage[] {
  return changeKeys(isWanted ? 'newElements' : 'deleteElements', 'netdev', table, 'addresses', [bytesOf(address)])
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
