/**
 * Encodes the rules for virtual MAC addresses (RFC 5798 §7.3). A VIP's MAC address moves with it, so that neighbours
 * need not update their caches. No I/O. In nft syntax:
 *
 *   table netdev haechi {
 *     map mac4, mac6 { type IP address : ether_addr }   set macs { type ether_addr }
 *     chain dress_N { hook egress device N, after the fence's own chain
 *       ip saddr @lease4: ether saddr set ip saddr map @mac4, and the same for IPv6
 *       ARP and neighbour discovery by a leased address: the link-layer address inside the packet as well }
 *     chain take_N { hook ingress device N
 *       ether daddr @macs, to a leased address (IP or ARP): meta pkttype set host }
 *   }
 *
 * nft lists most of these fields as raw bytes, and can reload such a rule only if the set's type is raw too. So ARP
 * (`mac4_arp`) and the target of an advertisement (`mac6_nd`, chain `dress_nd_N`) have their own maps.
 *
 * Both chains end at once without a lease, and every rule checks that the lease covers the address. So a node without
 * one accepts no frame for a virtual MAC address, and sends none from it, which would teach the switch a wrong port.
 */
import {
  addElements,
  flushSet,
  ifEqual,
  ifInSet,
  ifMeta,
  ifTimer,
  returnFromChain,
  load,
  lookUp,
  newChain,
  newMacMap,
  newRule,
  markAsHostPacket,
  write,
  type NftMessage,
  jump,
  newFieldSet,
  newRegularChain,
  rawField,
  sourceAddress,
} from './nftables.ts'
import { bytesOf } from '../kernel/parsed-addresses.ts'
import { leaseSet, ndTargetField } from './ruleset.ts'

const priority = -490
const NF_NETDEV_INGRESS = 0
const NF_NETDEV_EGRESS = 1
const ICMPV6 = 58
const ipv4 = ifMeta('etherType', Buffer.from('0800', 'hex'))
const ipv6 = ifMeta('etherType', Buffer.from('86dd', 'hex'))
const arp = ifMeta('etherType', Buffer.from('0806', 'hex'))

/** A VIP's virtual MAC address: 00:00:5e:00:01:ID for IPv4, 00:00:5e:00:02:ID for IPv6. `id` is the VRID, 1 to 255. */
export function virtualMac(address: string, id: number): Buffer {
  return Buffer.of(0, 0, 0x5e, 0, address.includes(':') ? 2 : 1, id)
}

/** Replaces the maps from VIPs to virtual MAC addresses. */
export function macsOf(table: string, macs: ReadonlyMap<string, Buffer>): NftMessage[] {
  const rawMac = rawField('link', 6, 6)
  const messages = [
    newFieldSet('netdev', table, 'mac4', 101, { key: sourceAddress[4], value: rawMac }),
    newFieldSet('netdev', table, 'mac6', 102, { key: sourceAddress[6], value: rawMac }),
    newFieldSet('netdev', table, 'macs', 103, { key: rawField('link', 0, 6) }),
    newMacMap('netdev', table, 'mac4_arp', 4, 104),
    newFieldSet('netdev', table, 'mac6_nd', 105, { key: ndTargetField, value: rawMac }),
    ...['mac4', 'mac4_arp', 'mac6', 'mac6_nd', 'macs'].map((set) => flushSet('netdev', table, set)),
  ]
  const elements = [...macs].map(([address, value]) => ({ key: bytesOf(address), value }))
  for (const [map, bytes] of [
    ['mac4', 4],
    ['mac4_arp', 4],
    ['mac6', 16],
    ['mac6_nd', 16],
  ] as const) {
    const own = elements.filter(({ key }) => key.length === bytes)
    if (own.length > 0) messages.push(addElements('netdev', table, map, own))
  }
  if (elements.length > 0)
    messages.push(
      addElements(
        'netdev',
        table,
        'macs',
        elements.map(({ value }) => ({ key: value })),
      ),
    )
  return messages
}

/** Creates the nftables chains that apply virtual MAC addresses on one device. They need the maps of `macsOf`. */
export function macChains(table: string, device: string, index: number): NftMessage[] {
  const egress = `dress_${index}`
  const egressTarget = `dress_nd_${index}`
  const ingress = `take_${index}`
  const sender4 = load('network', 12, 4)
  const sender6 = load('network', 8, 16)
  const leased4 = [ifInSet('lease4', true), lookUp('mac4')]
  const leased6 = [ifInSet('lease6', true), lookUp('mac6')]
  const neighbourMessage = (type: number): Buffer[] => [
    ...ipv6,
    ...ifMeta('transportProtocol', Buffer.of(ICMPV6)),
    load('transport', 0, 1),
    ifEqual(Buffer.of(type)),
  ]
  // Rewrites the link-layer address option if it is the first option: type, length 1, address (RFC 4861 §4.6.1).
  const writeOption = (type: number): Buffer[] => [
    load('transport', 24, 2),
    ifEqual(Buffer.of(type, 1)),
    write('transport', 26, 6, 2),
  ]
  const rule = (chain: string, ...expressions: readonly Buffer[]): NftMessage =>
    newRule('netdev', table, chain, expressions)
  const toVirtual = [load('link', 0, 6), ifInSet('macs', true)]
  return [
    newRegularChain('netdev', table, egressTarget),
    rule(egressTarget, load('transport', 8, 16), ifInSet('lease6_nd', true), lookUp('mac6_nd'), ...writeOption(2)),
    newChain('netdev', table, egress, { number: NF_NETDEV_EGRESS, priority, device }),
    rule(egress, ...ifTimer(leaseSet, false), returnFromChain()),
    rule(egress, ...ipv4, sender4, ...leased4, write('link', 6, 6)),
    rule(egress, ...ipv6, sender6, ...leased6, write('link', 6, 6)),
    rule(
      egress,
      ...arp,
      load('network', 14, 4),
      ...leased4,
      write('link', 6, 6),
      lookUp('mac4_arp'),
      write('network', 8, 6),
    ),
    rule(egress, ...neighbourMessage(136), jump(egressTarget)),
    rule(egress, ...neighbourMessage(135), sender6, ...leased6, ...writeOption(1)),
    newChain('netdev', table, ingress, { number: NF_NETDEV_INGRESS, priority, device }),
    rule(ingress, ...ifTimer(leaseSet, false), returnFromChain()),
    rule(ingress, ...toVirtual, ...ipv4, load('network', 16, 4), ifInSet('lease4', true), ...markAsHostPacket()),
    rule(ingress, ...toVirtual, ...ipv6, load('network', 24, 16), ifInSet('lease6', true), ...markAsHostPacket()),
    rule(ingress, ...toVirtual, ...arp, load('network', 24, 4), ifInSet('lease4', true), ...markAsHostPacket()),
  ]
}
