/**
 * Encodes the fence's tables. No I/O. Without a lease for a guarded address, a node does not answer ARP requests or
 * neighbour solicitations for it, does not announce it, accepts no packet for it (even over `lo`), and sends none from
 * it. In nft syntax:
 *
 *   table inet haechi {
 *     set guarded4 { type ipv4_addr }            set guarded6 { type ipv6_addr }
 *     set lease4 { type ipv4_addr }              set lease6 { type ipv6_addr }     what the lease covers
 *     set lease { type mark; flags timeout }     the lease itself: one element, 0
 *     set leaving4, leaving6 { flags timeout }   still held, but closed to new connections before a hand-over
 *     chain prerouting { type filter hook prerouting priority -500
 *       ip daddr @guarded4 ip daddr != @lease4 drop
 *       ip6 daddr @guarded6 ip6 daddr != @lease6 drop
 *       icmpv6 type nd-neighbor-solicit, target in @guarded6 and not in @lease6: drop
 *       tcp flags syn / fin,syn,rst,ack ip daddr @leaving4 drop, and the same for IPv6 }
 *     chain output { type filter hook output priority -500
 *       the same for saddr, and for the target of nd-neighbor-advert }
 *     chain postrouting { type filter hook postrouting priority 200
 *       meta mark `forwardedMark`: the same for saddr }
 *   }
 *   table arp haechi { guarded4, lease4
 *     chain input { hook input: arp saddr ip != @guarded4 arp daddr ip @guarded4 arp daddr ip != @lease4 drop }
 *     chain output { hook output: arp saddr ip @guarded4 arp saddr ip != @lease4 drop }
 *   }
 *   table netdev haechi { guarded4, lease4, guarded6, lease6
 *     chain egress_N { hook egress device N: claims in ARP and in nd-neighbor-advert, as above,
 *       and the saddr of nd-neighbor-solicit }   (Linux ≥ 5.16)
 *   }
 *
 * Every table has the set `lease`, and each rule that tests `!= @lease4` or `!= @lease6` has a twin that drops the same
 * packets for all guarded addresses once the lease has expired: `meta mark & 0 != @lease ip daddr @guarded4 drop`. So a
 * renewal writes one element per table, whatever the number of VIPs.
 *
 * The chain `nd_target` checks the target of neighbour discovery against `guarded6_nd` and `lease6_nd`, which are
 * copies of the IPv6 sets with an integer key. Only in this form can every version of nft reload the rule it lists.
 *
 * A drain is the one exception: its TCP connections and HTTP/3 ports pass while its permit lasts (`./drain-rules.ts`).
 *
 * The fence filters at prerouting, not at input, so that it also stops `forward: nat` traffic, before connection
 * tracking. That covers both clients and members, which reply to the VIP. With transparent NAT, members reply to the
 * client, and their packets get the VIP as their source only at postrouting. The NAT table marks those packets, so
 * that the fence leaves other routed traffic alone.
 *
 * The arp input rule accepts packets whose sender is a guarded address: they are the current holder's announcements,
 * which must update this host's neighbour table. Packet sockets bypass arp and inet output, but not the egress hook.
 */
import ipaddr from 'ipaddr.js'
import { bytesOf } from '../kernel/parsed-addresses.ts'
import { drainRules, drainSets, quicDrainRules, resetRules } from './drain-rules.ts'
import {
  addElements,
  changeKeys,
  countAndDrop,
  type Family,
  flushSet,
  ifEqual,
  ifInSet,
  ifMeta,
  ifTimer,
  ipv4Only,
  ipv6Only,
  jump,
  keepBits,
  load,
  newChain,
  newFieldSet,
  newRegularChain,
  newRule,
  newSet,
  newTable,
  newTimerSet,
  type NftMessage,
  rawField,
} from './nftables.ts'

/** The name of the fence's nftables tables. */
export const defaultTable = 'haechi'

/** The packet mark of forwarded responses whose source is to be checked against the lease. */
export const forwardedMark = 0x6800_0001
/** The connection mark of `forward: nat`, which a host's firewall must accept: "haec". */
export const connectionMark = 0x68616563

/** The hook priority of the fence's chains: they run before connection tracking and ordinary firewall rules. */
const priority = -500
const NF_INET_PRE_ROUTING = 0
const NF_INET_LOCAL_OUT = 3
const NF_INET_POST_ROUTING = 4
/** The postrouting chain runs after source NAT (priority 100), so that it sees the translated source address. */
const postroutingPriority = 200
const NF_ARP_IN = 0
const NF_ARP_OUT = 1
const NF_NETDEV_EGRESS = 1
const TCP = 6
const ICMPV6 = 58
const neighborSolicitation = 135
const neighborAdvertisement = 136

/** The IP versions for which each table family has sets. */
const versionsIn: Readonly<Record<Family, readonly (4 | 6)[]>> = {
  inet: [4, 6],
  ip: [4],
  arp: [4],
  netdev: [4, 6],
  ip6: [6],
}

/** Encodes an IP address as an nftables set key of 4 or 16 bytes. */
export function keyOf(address: string): Buffer {
  return Buffer.from(ipaddr.parse(address).toByteArray())
}
export function addressOf(key: Buffer): string {
  return ipaddr.fromByteArray([...key]).toString()
}

type Version = 4 | 6
/** The set whose one element is the lease. */
export const leaseSet = 'lease'

/** The two rules that drop packets whose `address` is guarded: if the lease does not cover it, or has expired. */
function dropUnleased(
  in_: Family,
  table: string,
  chain: string,
  sets: Version | '6_nd',
  address: Buffer,
  match: readonly Buffer[] = [],
): NftMessage[] {
  const isGuarded = [address, ifInSet(`guarded${sets}`, true)]
  return [
    newRule(in_, table, chain, [...match, ...isGuarded, ifInSet(`lease${sets}`, false), ...countAndDrop()]),
    newRule(in_, table, chain, [...match, ...ifTimer(leaseSet, false), ...isGuarded, ...countAndDrop()]),
  ]
}
const ifIcmpv6 = (type: number): Buffer[] => [
  ...ifMeta('transportProtocol', Buffer.from([ICMPV6])),
  load('transport', 0, 1),
  ifEqual(Buffer.from([type])),
]
const ndTarget = (type: number): Buffer[] => [...ifIcmpv6(type), jump('nd_target')]
/** The target address of a neighbour solicitation or advertisement. */
export const ndTargetField = rawField('transport', 8, 16)
const ndTargetChain = (in_: Family, name: string, id: number): NftMessage[] => [
  newFieldSet(in_, name, 'guarded6_nd', id, { key: ndTargetField }),
  newFieldSet(in_, name, 'lease6_nd', id + 1, { key: ndTargetField }),
  newRegularChain(in_, name, 'nd_target'),
  ...dropUnleased(in_, name, 'nd_target', '6_nd', load('transport', 8, 16)),
]
/** The sets that hold the guarded or the leased addresses of one IP version. */
const setsOf = (kind: 'guarded' | 'lease', version: Version): string[] =>
  version === 4 ? [`${kind}4`] : [`${kind}6`, `${kind}6_nd`]
const arpSender = load('network', 14, 4)
const arpTarget = load('network', 24, 4)

/** Creates the fence's nftables tables. The `guarded` addresses start without a lease, so their traffic is dropped. */
export function tables(
  name: string,
  families: readonly Family[],
  guarded: readonly string[],
  owned: boolean,
): NftMessage[] {
  const messages: NftMessage[] = []
  let id = 0
  for (const in_ of families) {
    messages.push(newTable(in_, name, owned), newTimerSet(in_, name, leaseSet, ++id))
    for (const version of versionsIn[in_]) {
      const bytes = version === 4 ? 4 : 16
      messages.push(
        newSet(in_, name, `guarded${version}`, bytes, false, ++id),
        newSet(in_, name, `lease${version}`, bytes, false, ++id),
      )
    }
    if (versionsIn[in_].includes(6)) messages.push(...ndTargetChain(in_, name, 200 + id))
  }
  messages.push(...changeAddresses('newElements', 'guarded', name, families, guarded))
  const rule = (in_: Family, chain: string, ...expressions: readonly Buffer[]): void => {
    messages.push(newRule(in_, name, chain, expressions))
  }
  messages.push(newChain('inet', name, 'prerouting', { number: NF_INET_PRE_ROUTING, priority }))
  messages.push(...drainSets(name), ...drainRules(name, 'prerouting'))
  messages.push(...dropUnleased('inet', name, 'prerouting', 4, load('network', 16, 4), ipv4Only))
  messages.push(...dropUnleased('inet', name, 'prerouting', 6, load('network', 24, 16), ipv6Only))
  rule('inet', 'prerouting', ...ipv6Only, ...ndTarget(neighborSolicitation))
  for (const [version, only, destination] of [
    [4, ipv4Only, load('network', 16, 4)],
    [6, ipv6Only, load('network', 24, 16)],
  ] as const) {
    messages.push(newSet('inet', name, `leaving${version}`, version === 4 ? 4 : 16, true, ++id))
    rule(
      'inet',
      'prerouting',
      ...ifMeta('transportProtocol', Buffer.of(TCP)),
      load('transport', 13, 1),
      keepBits(0x17),
      ifEqual(Buffer.of(0x02)),
      ...only,
      destination,
      ifInSet(`leaving${version}`, true),
      ...countAndDrop(),
    )
  }
  messages.push(newChain('inet', name, 'output', { number: NF_INET_LOCAL_OUT, priority }))
  messages.push(...resetRules(name), ...drainRules(name, 'output'), ...quicDrainRules(name))
  messages.push(...dropUnleased('inet', name, 'output', 4, load('network', 12, 4), ipv4Only))
  messages.push(...dropUnleased('inet', name, 'output', 6, load('network', 8, 16), ipv6Only))
  rule('inet', 'output', ...ipv6Only, ...ndTarget(neighborAdvertisement))
  messages.push(newChain('inet', name, 'postrouting', { number: NF_INET_POST_ROUTING, priority: postroutingPriority }))
  const isForwarded = ifMeta('mark', Buffer.from(Uint32Array.of(forwardedMark).buffer))
  messages.push(...dropUnleased('inet', name, 'postrouting', 4, load('network', 12, 4), [...isForwarded, ...ipv4Only]))
  messages.push(...dropUnleased('inet', name, 'postrouting', 6, load('network', 8, 16), [...isForwarded, ...ipv6Only]))
  messages.push(newChain('arp', name, 'input', { number: NF_ARP_IN, priority }))
  messages.push(...dropUnleased('arp', name, 'input', 4, arpTarget, [arpSender, ifInSet('guarded4', false)]))
  messages.push(newChain('arp', name, 'output', { number: NF_ARP_OUT, priority }))
  messages.push(...dropUnleased('arp', name, 'output', 4, arpSender))
  return messages
}

/** Creates a device's egress chain, which drops the ARP and neighbour discovery packets of VIPs without a lease. */
export function egressChain(name: string, device: string, index: number): NftMessage[] {
  const chain = `egress_${index}`
  const etherType = (value: number): Buffer[] => ifMeta('etherType', Buffer.from([value >> 8, value & 0xff]))
  return [
    newChain('netdev', name, chain, { number: NF_NETDEV_EGRESS, priority, device }),
    ...dropUnleased('netdev', name, chain, 4, arpSender, etherType(0x0806)),
    newRule('netdev', name, chain, [...etherType(0x86dd), ...ndTarget(neighborAdvertisement)]),
    ...dropUnleased('netdev', name, chain, 6, load('network', 8, 16), [
      ...etherType(0x86dd),
      ...ifIcmpv6(neighborSolicitation),
    ]),
  ]
}

function perSet(
  families: readonly Family[],
  addresses: readonly string[],
  make: (in_: Family, version: Version, keys: readonly Buffer[]) => NftMessage[],
): NftMessage[] {
  const keys = Object.groupBy(addresses.map(bytesOf), (key) => (key.length === 4 ? 4 : 6))
  return families.flatMap((in_) =>
    versionsIn[in_].flatMap((version) => {
      const own = keys[version] ?? []
      return own.length === 0 ? [] : make(in_, version, own)
    }),
  )
}

/** Adds addresses to those that are guarded or that the lease covers, or deletes them. */
export function changeAddresses(
  change: 'newElements' | 'deleteElements',
  kind: 'guarded' | 'lease',
  name: string,
  families: readonly Family[],
  addresses: readonly string[],
): NftMessage[] {
  return perSet(families, addresses, (in_, version, keys) =>
    setsOf(kind, version).flatMap((set) => changeKeys(change, in_, name, set, keys)),
  )
}

/** Ends the lease, which blocks the traffic of every VIP. */
export function closeAll(name: string, families: readonly Family[]): NftMessage[] {
  return families.map((in_) => flushSet(in_, name, leaseSet))
}

/**
 * Sets the lease to `timeoutMs`, counted from the commit. With `restart`, the timeout is renewed in place (Linux ≥
 * 6.12). Otherwise the set is flushed and refilled in one transaction, which works on every kernel.
 */
export function lease(name: string, families: readonly Family[], timeoutMs: number, restart: boolean): NftMessage[] {
  const add = families.map((in_) => addElements(in_, name, leaseSet, [{ key: Buffer.alloc(4), timeoutMs, restart }]))
  return restart ? add : [...closeAll(name, families), ...add]
}

/** Blocks new TCP connections to these addresses for `timeoutMs`. */
export function blockSyns(name: string, addresses: readonly string[], timeoutMs: number): NftMessage[] {
  return perSet(['inet'], addresses, (in_, version, keys) => [
    flushSet(in_, name, `leaving${version}`),
    ...changeKeys('newElements', in_, name, `leaving${version}`, keys, timeoutMs),
  ])
}

export const allFamilies: readonly Family[] = ['inet', 'arp', 'netdev']
