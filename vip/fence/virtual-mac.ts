/**
 * Virtual MAC addresses (RFC 5798 §7.3), in nft's words: a VIP's frames have a link-layer address that moves with it, so that
 * neighbours need to learn nothing. Encoding only, no I/O.
 *
 *   table netdev haechi {
 *     map mac4 { type ipv4_addr : ether_addr }   map mac6 { type ipv6_addr : ether_addr }   set macs { type ether_addr }
 *     chain dress_N { hook egress device N, after the fence's own chain
 *       ip saddr @lease4: ether saddr set ip saddr map @mac4, and the same for IPv6
 *       ARP and neighbour discovery by a leased address: the link-layer address inside the packet as well }
 *     chain take_N { hook ingress device N
 *       ether daddr @macs, to a leased address (IP or ARP): meta pkttype set host }
 *   }
 *
 * nft lists most of these fields as raw bytes, and loads such a rule again only if the set's type is raw too. That is why
 * ARP (`mac4_arp`) and the target of an advertisement (`mac6_nd`, chain `dress_nd_N`) have maps of their own.
 *
 * Everything depends on the lease sets. So a node without a lease neither sends a frame from such an address, from which a switch
 * would learn a wrong port, nor takes one in.
 */
import {
  addElements,
  flushSet,
  ifEqual,
  ifInSet,
  ifMeta,
  load,
  lookUp,
  newChain,
  newMacMap,
  newRule,
  takeAsOwn,
  write,
  type NftMessage,
  jump,
  newFieldSet,
  newRegularChain,
  rawField,
  sourceAddress,
} from './nftables.ts'
import { keyOf, ndTargetField } from './ruleset.ts'

const priority = -490
const NF_NETDEV_INGRESS = 0
const NF_NETDEV_EGRESS = 1
const ICMPV6 = 58
const ipv4 = ifMeta('etherType', Buffer.from('0800', 'hex'))
const ipv6 = ifMeta('etherType', Buffer.from('86dd', 'hex'))
const arp = ifMeta('etherType', Buffer.from('0806', 'hex'))

/** The link-layer address that goes with a VIP: 00:00:5e:00:01:xx for IPv4, 00:00:5e:00:02:xx for IPv6. `id`: 1 to 255, VRRP's VRID. */
export function virtualMac(address: string, id: number): Buffer {
  return Buffer.of(0, 0, 0x5e, 0, address.includes(':') ? 2 : 1, id)
}

/** Makes exactly these VIPs have these link-layer addresses. */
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
  const elements = [...macs].map(([address, value]) => ({ key: keyOf(address), value }))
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

/** The chains of one device. After `macsOf`. */
export function macChains(table: string, device: string, index: number): NftMessage[] {
  const dress = `dress_${index}`
  const dressTarget = `dress_nd_${index}`
  const take = `take_${index}`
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
  // Its only option, or the first one: type, length 1, address (RFC 4861 §4.6.1).
  const writeOption = (type: number): Buffer[] => [
    load('transport', 24, 2),
    ifEqual(Buffer.of(type, 1)),
    write('transport', 26, 6, 2),
  ]
  const rule = (chain: string, ...expressions: readonly Buffer[]): NftMessage =>
    newRule('netdev', table, chain, expressions)
  const toVirtual = [load('link', 0, 6), ifInSet('macs', true)]
  return [
    newRegularChain('netdev', table, dressTarget),
    rule(dressTarget, load('transport', 8, 16), ifInSet('lease6_nd', true), lookUp('mac6_nd'), ...writeOption(2)),
    newChain('netdev', table, dress, { number: NF_NETDEV_EGRESS, priority, device }),
    rule(dress, ...ipv4, sender4, ...leased4, write('link', 6, 6)),
    rule(dress, ...ipv6, sender6, ...leased6, write('link', 6, 6)),
    rule(
      dress,
      ...arp,
      load('network', 14, 4),
      ...leased4,
      write('link', 6, 6),
      lookUp('mac4_arp'),
      write('network', 8, 6),
    ),
    rule(dress, ...neighbourMessage(136), jump(dressTarget)),
    rule(dress, ...neighbourMessage(135), sender6, ...leased6, ...writeOption(1)),
    newChain('netdev', table, take, { number: NF_NETDEV_INGRESS, priority, device }),
    rule(take, ...toVirtual, ...ipv4, load('network', 16, 4), ifInSet('lease4', true), ...takeAsOwn()),
    rule(take, ...toVirtual, ...ipv6, load('network', 24, 16), ifInSet('lease6', true), ...takeAsOwn()),
    rule(take, ...toVirtual, ...arp, load('network', 24, 4), ifInSet('lease4', true), ...takeAsOwn()),
  ]
}
