/**
 * The nftables table that notes traffic through some gateways. It changes no packet, tracks no connection, and exists
 * only while a gateway is watched. In nft syntax, where VIA is `oifname DEVICE rt nexthop GATEWAY daddr != GATEWAY`:
 *
 *   table inet haechi-gateways {
 *     chain postrouting { after source NAT and the fence
 *       VIA, not a probe: note "sent"
 *       SYN-ACK from a VIP, VIA: note "offered", and remember the connection }
 *     chain prerouting { after the fence, before destination NAT
 *       ACK of a remembered connection: note "completed", and forget the connection } }
 *
 * For QUIC, the server's first packet stands for the SYN-ACK, and a short header from the client for the ACK.
 * A note is an element of the set `events`, whose remaining time tells when it was made.
 */
import { loadFlow } from '../../../vip/fence/flows.ts'
import {
  changeKeys,
  declareSet,
  expression,
  ifEqual,
  ifInSet,
  ifMeta,
  ipv4Only,
  ipv6Only,
  jump,
  keepBits,
  load,
  loadMark,
  nest,
  newChain,
  newRegularChain,
  newRule,
  newSet,
  text,
  u32,
  type NftMessage,
} from '../../../vip/fence/nftables.ts'
import { bytesOf } from '../../../vip/kernel/parsed-addresses.ts'
import { attribute, SyscallError } from '../../../vip/kernel/syscalls.ts'
import { OwnedTable } from './owned-table.ts'
import { echoPort } from './packets.ts'
import { trafficEvents, type TrafficEvent, type TrafficSource, type TrafficTimes, type Watch } from './results.ts'

const table = 'haechi-gateways'
const eventMs: number = 60_000
/** How long, and how many, handshakes wait for their ACK. Further ones are not observed. */
const pending = { timeoutMs: 2000, max: 16_384 } as const
/** A table that the kernel has refused is tried again after this time. */
const retryMs: number = 300_000

const families = {
  4: { only: ipv4Only, bytes: 4, source: 12, destination: 16, nextHopKey: 1, addressType: 7 },
  6: { only: ipv6Only, bytes: 16, source: 8, destination: 24, nextHopKey: 2, addressType: 8 },
} as const
type Version = keyof typeof families
const versionOf = (address: string): Version => (address.includes(':') ? 6 : 4)

const [SYN, RST, ACK] = [0x02, 0x04, 0x10]
const NFT_META_OIFNAME = 7
const NFT_CMP_NEQ = 1
/** NFT_SET_TIMEOUT and NFT_SET_EVAL. */
const dynamic = 0x30
const operations = { update: 1, delete: 2 } as const
const [portType, markType] = [13, 19]
const register = u32(1)

const hostOrder = (value: number): Buffer => Buffer.from(Uint32Array.of(value).buffer)
const rule = (chain: string, ...expressions: readonly Buffer[]): NftMessage =>
  newRule('inet', table, chain, expressions)
const ifNotEqual = (value: Buffer): Buffer =>
  expression('cmp', attribute(1, register), attribute(2, u32(NFT_CMP_NEQ)), nest(3, attribute(1, value)))
const tcp = ifMeta('transportProtocol', Buffer.of(6))
const ifFlags = (flags: number): Buffer[] => [
  ...tcp,
  load('transport', 13, 1),
  keepBits(SYN | RST | ACK),
  ifEqual(Buffer.of(flags)),
]
const ifQuicByte = (mask: number, value: number): Buffer[] => [
  ...ifMeta('transportProtocol', Buffer.of(17)),
  load('transport', 8, 1),
  keepBits(mask),
  ifEqual(Buffer.of(value)),
]
/** RFC 9000 §17: an Initial packet of version 1, and a short header, whose keys come from the server's handshake. */
const quic = {
  initial: [...ifQuicByte(0xb0, 0x80), load('transport', 9, 4), ifEqual(u32(1))],
  short: ifQuicByte(0x80, 0),
} as const

/** Puts the loaded key into a set for `timeoutMs`. Without a timeout, removes it. */
function change(set: string, timeoutMs?: number): Buffer {
  const operation = timeoutMs === undefined ? operations.delete : operations.update
  const timeout = timeoutMs === undefined ? [] : [attribute(6, Buffer.concat([u32(0), u32(timeoutMs)]))]
  return expression('dynset', attribute(1, text(set)), attribute(3, u32(operation)), attribute(4, register), ...timeout)
}

const eventKey = (at: number, event: TrafficEvent): number => at * trafficEvents.length + trafficEvents.indexOf(event)

/** nft cannot list a constant key, hence `mark & 0 ^ KEY`. */
function note(at: number, event: TrafficEvent): Buffer[] {
  const operands = [nest(4, attribute(1, u32(0))), nest(5, attribute(1, hostOrder(eventKey(at, event))))]
  const key = expression('bitwise', attribute(1, register), attribute(2, register), attribute(3, u32(4)), ...operands)
  return [loadMark(), key, change('events', eventMs)]
}

function flowSet(name: string, version: Version, id: number): NftMessage {
  const { addressType, bytes } = families[version]
  const keyType = [addressType, portType, addressType, portType].reduce((all: number, one) => (all << 6) | one, 0)
  const size = nest(9, attribute(1, u32(pending.max)))
  return declareSet('inet', table, name, { flags: dynamic, keyType, keyBytes: 2 * (bytes + 4), id }, [size])
}

/** Selects the packets of handshakes, so that the cost of other packets does not grow with the gateways. */
function handshakeChains(version: Version, vips: readonly string[]): NftMessage[] {
  const { only, bytes, source } = families[version]
  const addresses = vips.filter((vip) => versionOf(vip) === version).map(bytesOf)
  const isFromVip = [load('network', source, bytes), ifInSet(`vips${version}`, true)]
  const isPending = [...loadFlow(version, 'client'), ifInSet(`pending${version}`, true)]
  return [
    newSet('inet', table, `vips${version}`, bytes, false, version),
    ...changeKeys('newElements', 'inet', table, `vips${version}`, addresses),
    flowSet(`pending${version}`, version, 10 + version),
    newRegularChain('inet', table, `offer${version}`),
    newRegularChain('inet', table, `complete${version}`),
    rule('postrouting', ...ifFlags(SYN | ACK), ...only, ...isFromVip, jump(`offer${version}`)),
    rule('prerouting', ...ifFlags(ACK), ...only, ...isPending, jump(`complete${version}`)),
    rule('postrouting', ...quic.initial, ...only, ...isFromVip, jump(`offer${version}`)),
    rule('prerouting', ...quic.short, ...only, ...isPending, jump(`complete${version}`)),
    rule(`complete${version}`, ...only, ...loadFlow(version, 'client'), change(`pending${version}`)),
  ]
}

function gatewayRules({ address, interface: device, subject }: Watch, at: number): NftMessage[] {
  const version = versionOf(address)
  const { only, bytes, destination, nextHopKey } = families[version]
  const via = [
    expression('meta', attribute(1, register), attribute(2, u32(NFT_META_OIFNAME))),
    ifEqual(Buffer.concat([Buffer.from(device)], 16)),
    ...only,
    load('network', destination, bytes),
    ifNotEqual(bytesOf(address)),
    expression('rt', attribute(1, register), attribute(2, u32(nextHopKey))),
    ifEqual(bytesOf(address)),
  ]
  const isNoProbe = [load('transport', 0, 2), ifNotEqual(u32(echoPort).subarray(2))]
  if (subject === 'use') return [rule('postrouting', ...via, ...isNoProbe, ...note(at, 'sent'))]
  const own = `pending_via${at}`
  const remember = (set: string): Buffer[] => [...loadFlow(version, 'vip'), change(set, pending.timeoutMs)]
  const take = [ifInSet(own, true), change(own)].flatMap((step) => [...loadFlow(version, 'client'), step])
  return [
    flowSet(own, version, 20 + at),
    rule(`offer${version}`, ...via, ...remember(`pending${version}`), ...remember(own), ...note(at, 'offered')),
    rule(`complete${version}`, ...only, ...take, ...note(at, 'completed')),
  ]
}

function ruleset(watches: readonly Watch[], vips: readonly string[]): NftMessage[] {
  const versions = new Set(watches.flatMap(({ subject, address }) => (subject === 'use' ? [] : versionOf(address))))
  return [
    declareSet('inet', table, 'events', { flags: dynamic, keyType: markType, keyBytes: 4, id: 1 }),
    newChain('inet', table, 'postrouting', { number: 4, priority: 300 }),
    ...(versions.size > 0 ? [newChain('inet', table, 'prerouting', { number: 0, priority: -490 })] : []),
    ...[...versions].flatMap((version) => handshakeChains(version, vips)),
    ...watches.flatMap(gatewayRules),
  ]
}

export class TrafficTable implements TrafficSource {
  #table: OwnedTable | undefined
  #watches: readonly Watch[] = []
  #vips: readonly string[] = []
  #refusedMs: number = -Infinity

  watch(watches: readonly Watch[], vips: readonly string[]): boolean {
    if (performance.now() - this.#refusedMs < retryMs) return false
    if (vips === this.#vips && JSON.stringify(watches) === JSON.stringify(this.#watches)) return true
    this.#vips = vips
    this.#watches = watches
    try {
      if (watches.length > 0 && (this.#table ??= new OwnedTable(table)).replace(ruleset(watches, vips))) return true
      this.#table?.remove()
    } catch (error) {
      if (!(error instanceof SyscallError)) throw error
    }
    this.#watches = []
    if (watches.length > 0) this.#refusedMs = performance.now()
    return watches.length === 0
  }

  read(nowMs: number): [Watch, TrafficTimes][] {
    if (this.#watches.length === 0) return []
    const elements = this.#table!.read('events') ?? []
    const times = new Map(elements.map(({ key, expiresMs = 0 }) => [key.readUInt32LE(0), nowMs - eventMs + expiresMs]))
    return this.#watches.map((watch, at) => [
      watch,
      Object.fromEntries(trafficEvents.map((event) => [event, times.get(eventKey(at, event))])),
    ])
  }
}
