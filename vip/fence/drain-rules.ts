/**
 * The nftables rules for connection draining. Encoding only, no I/O.
 * FLOW is described in `flows.ts`. IPv6 has the same rules.
 *
 * On the draining node, in the fence's table and before its drop rules:
 *
 *   set drain4 { type ipv4_addr; flags timeout }   the permit, which the kernel ends like a lease
 *   set flows4 { type FLOW }                       the connections that were open at the hand-over
 *   set quic4 { type ipv4_addr . inet_service }    the HTTP/3 ports of the draining VIPs
 *   prerouting: ip daddr @drain4 jump draining4
 *   draining4: no SYN, FLOW @flows4 accept
 *   draining4: ICMP error accept                    the kernel never replies to one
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
 * These rules come first, because `flows4` may still list a closed connection whose port the client uses again.
 */
import {
  accept,
  icmpErrors,
  ifSyn,
  layout,
  loadFlow,
  loadSource,
  newFlowSet,
  tcp,
  versionOf,
  versions,
} from './flows.ts'
import {
  addElements,
  changeKeys,
  countAndDrop,
  flushSet,
  ifEqual,
  ifInSet,
  ifMeta,
  ifTimer,
  jump,
  keepBits,
  load,
  newRegularChain,
  newRule,
  newSet,
  newTimerSet,
  type NftMessage,
} from './nftables.ts'

const RST = 0x04
const ACK = 0x10
const holdSet = 'hold_resets'
const udp = ifMeta('transportProtocol', Buffer.of(17))

/** Creates the nftables sets that `drainRules` and `quicDrainRules` look up. */
export function drainSets(table: string): NftMessage[] {
  return versions.flatMap((version) => [
    newSet('inet', table, `drain${version}`, layout[version].bytes, true, 310 + version),
    newFlowSet('inet', table, `flows${version}`, version, 0),
    newFlowSet('inet', table, `quic${version}`, version, 0, 1),
  ])
}

/** Builds the rules that accept the packets of draining TCP connections. They must precede the chain's drop rules. */
export function drainRules(table: string, chain: 'prerouting' | 'output'): NftMessage[] {
  return versions.flatMap((version) => {
    const { bytes, source, destination, only } = layout[version]
    const ifDraining = (offset: number): Buffer[] => [
      ...only,
      load('network', offset, bytes),
      ifInSet(`drain${version}`, true),
    ]
    const acceptFlow = (from: 'client' | 'vip'): Buffer[] => [
      ...loadFlow(version, from),
      ifInSet(`flows${version}`, true),
      accept,
    ]
    if (chain === 'output') return newRule('inet', table, chain, [...ifDraining(source), ...tcp, ...acceptFlow('vip')])
    const inbound = `draining${version}`
    return [
      newRegularChain('inet', table, inbound),
      newRule('inet', table, inbound, [...only, ...tcp, ...ifSyn(false), ...acceptFlow('client')]),
      ...icmpErrors(version).map((isError) => newRule('inet', table, inbound, [...isError, accept])),
      newRule('inet', table, chain, [...ifDraining(destination), jump(inbound)]),
    ]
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
