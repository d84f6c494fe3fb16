/**
 * Encodes nf_tables netlink messages (linux/netfilter/nf_tables.h): batches, tables, sets, chains and rules. No I/O.
 *
 * The `nft` program is not used, for three reasons. A frozen or starved subprocess could commit a renewal long after it
 * was computed. The table must belong to the socket that renews it. And a root process must not run whichever `nft`
 * comes first in PATH.
 */
import { AF } from '../../libc/sockets.ts'
import {
  attribute,
  attributesOf,
  NLM_F_ACK,
  NLM_F_APPEND,
  NLM_F_CREATE,
  NLM_F_REQUEST,
  netlinkMessage,
} from '../kernel/syscalls.ts'

const subsystem = 10
const BATCH_BEGIN = 0x10
const BATCH_END = 0x11
const nested = 0x8000

const family = { inet: 1, ip: 2, arp: 3, netdev: 5, ip6: 10 } as const
export type Family = keyof typeof family

/** Kinds of message, in the order of `enum nf_tables_msg_types`. */
const message = {
  newTable: 0,
  getTable: 1,
  deleteTable: 2,
  newChain: 3,
  newRule: 6,
  newSet: 9,
  deleteSet: 11,
  newElements: 12,
  getElements: 13,
  deleteElements: 14,
} as const
export type MessageKind = keyof typeof message

/** Netlink type of a kind of message. */
export function typeOf(kind: MessageKind): number {
  return (subsystem << 8) | message[kind]
}

/** Only the owning socket may change the table, which is deleted with that socket. */
const NFT_TABLE_F_OWNER = 2
/** Keeps an owned table after its socket has closed (Linux ≥ 6.9). */
const NFT_TABLE_F_PERSIST = 4
const NFT_SET_MAP = 0x8
export const NFT_SET_TIMEOUT = 0x10
export const NFT_SET_EVAL = 0x20
/** nft's numbers for the key types, so that `nft list` shows addresses. */
const keyTypes = { 4: 7, 6: 9, 16: 8 } as const

export function u32(value: number): Buffer {
  const out = Buffer.alloc(4)
  out.writeInt32BE(value | 0)
  return out
}
function u64(value: number): Buffer {
  const out = Buffer.alloc(8)
  out.writeBigUInt64BE(BigInt(value))
  return out
}
export function text(value: string): Buffer {
  return Buffer.from(`${value}\0`)
}
export function nest(type: number, ...parts: readonly Buffer[]): Buffer {
  return attribute(type | nested, Buffer.concat(parts))
}
/** Encodes struct nfgenmsg, the header of every nf_tables message. */
function generic(familyNumber: number, resource = 0): Buffer {
  const out = Buffer.alloc(4)
  out[0] = familyNumber
  out.writeUInt16BE(resource, 2)
  return out
}

/** One message without its sequence number, which it gets in its batch. */
export interface NftMessage {
  readonly kind: MessageKind
  readonly flags: number
  readonly body: Buffer
}

export function make(kind: MessageKind, flags: number, in_: Family, ...attributes: readonly Buffer[]): NftMessage {
  return { kind, flags, body: Buffer.concat([generic(family[in_]), ...attributes]) }
}

/**
 * Encodes one atomic transaction. `first` is the sequence number of its begin marker, and `last` that of its last
 * message. The kernel acknowledges only the last message, but reports every error.
 */
export function batch(
  messages: readonly NftMessage[],
  first: number,
): { readonly bytes: Buffer; readonly last: number } {
  const parts = [netlinkMessage(BATCH_BEGIN, NLM_F_REQUEST, first, generic(0, subsystem))]
  let sequence = first
  for (const [index, { kind, flags, body }] of messages.entries()) {
    const acknowledge = index === messages.length - 1 ? NLM_F_ACK : 0
    parts.push(netlinkMessage(typeOf(kind), NLM_F_REQUEST | flags | acknowledge, ++sequence, body))
  }
  parts.push(netlinkMessage(BATCH_END, NLM_F_REQUEST, sequence + 1, generic(0, subsystem)))
  return { bytes: Buffer.concat(parts), last: sequence }
}

/** A table comment of at most 128 characters. `nft list` prints it, so it appears in every saved ruleset. */
const tableComment =
  'Managed by Haechi. Leave this table out of saved rulesets: it can make nft -f reject the whole file.'

function tableAttributes(table: string, flags: number): Buffer[] {
  return [attribute(1, text(table)), attribute(2, u32(flags)), attribute(6, userData(0, text(tableComment)))]
}
/** `owned`: only the socket that sends this may change the table, and it outlives that socket (Linux ≥ 6.9). */
export function newTable(in_: Family, table: string, owned: boolean): NftMessage {
  return make(
    'newTable',
    NLM_F_CREATE,
    in_,
    ...tableAttributes(table, owned ? NFT_TABLE_F_OWNER | NFT_TABLE_F_PERSIST : 0),
  )
}
/** Only the socket that sends this may change the table, which is deleted with that socket (Linux ≥ 5.12). */
export function newTransientTable(in_: Family, table: string): NftMessage {
  return make('newTable', NLM_F_CREATE, in_, ...tableAttributes(table, NFT_TABLE_F_OWNER))
}
/**
 * Rewrites a message to apply to the table `copy`, which is like one from `newTransientTable`.
 * Relies on the table's name being the first attribute of every message.
 */
export function forOwnedCopy(original: NftMessage, copy: string): NftMessage {
  const { kind, body } = original
  const rest = body.subarray(4 + ((body.readUInt16LE(4) + 3) & ~3))
  const attributes = kind === 'newTable' ? tableAttributes(copy, NFT_TABLE_F_OWNER) : [attribute(1, text(copy)), rest]
  return { ...original, body: Buffer.concat([body.subarray(0, 4), ...attributes]) }
}
export function deleteTable(in_: Family, table: string): NftMessage {
  return make('deleteTable', 0, in_, attribute(1, text(table)))
}
export function getTable(in_: Family, table: string): NftMessage {
  return make('getTable', 0, in_, attribute(1, text(table)))
}

/** A dump request for the tables of a family. `parseTableName` reads each reply. */
export function getTables(in_: Family): NftMessage {
  return make('getTable', 0, in_)
}
export function parseTableName(body: Buffer): string {
  return new Map(attributesOf(body, 4)).get(1)!.subarray(0, -1).toString()
}

/** A set of addresses of `keyBytes` bytes; `timeouts`: its elements expire. `id` is unique in the batch. */
export function newSet(
  in_: Family,
  table: string,
  set: string,
  keyBytes: 4 | 6 | 16,
  timeouts: boolean,
  id: number,
): NftMessage {
  return declareSet(in_, table, set, {
    flags: timeouts ? NFT_SET_TIMEOUT : 0,
    keyType: keyTypes[keyBytes],
    keyBytes,
    id,
  })
}

type SetLayout = Readonly<Record<'flags' | 'keyType' | 'keyBytes' | 'id', number>>

/** Creates a set. `data` has further attributes, such as its size or those that describe the values of a map. */
export function declareSet(
  in_: Family,
  table: string,
  set: string,
  layout: SetLayout,
  data: Buffer[] = [],
): NftMessage {
  return make(
    'newSet',
    NLM_F_CREATE,
    in_,
    attribute(1, text(table)),
    attribute(2, text(set)),
    attribute(3, u32(layout.flags)),
    attribute(4, u32(layout.keyType)),
    attribute(5, u32(layout.keyBytes)),
    ...data,
    attribute(10, u32(layout.id)),
  )
}

/** A set of marks that can have timeouts. `ifTimer` tests whether it has the key 0. */
export function newTimerSet(in_: Family, table: string, set: string, id: number): NftMessage {
  const markType = 19
  return declareSet(in_, table, set, { flags: NFT_SET_TIMEOUT, keyType: markType, keyBytes: 4, id })
}

/** A map from addresses of `keyBytes` bytes to link-layer addresses. */
export function newMacMap(in_: Family, table: string, map: string, keyBytes: 4 | 16, id: number): NftMessage {
  const data = [attribute(6, u32(keyTypes[6])), attribute(7, u32(6))]
  return declareSet(in_, table, map, { flags: NFT_SET_MAP, keyType: keyTypes[keyBytes], keyBytes, id }, data)
}

/** One entry of the user data that the kernel stores for nft (libnftnl/udata.h): type, length, value. */
function userData(type: number, ...parts: readonly (Buffer | number)[]): Buffer {
  const value = Buffer.concat(parts.map((part) => (typeof part === 'number' ? u32(part).reverse() : part)))
  return Buffer.concat([Buffer.of(type, value.length), value])
}

/** A packet field, as nft describes it in a `typeof` declaration. */
export interface Field {
  readonly dataType: number
  readonly bytes: number
  readonly description: Buffer
}
function field(dataType: number, bytes: number, ...properties: readonly number[]): Field {
  const payloadExpression = 7
  const details = properties.map((value, type) => userData(type, value))
  return { dataType, bytes, description: Buffer.concat([userData(0, payloadExpression), userData(1, ...details)]) }
}
/** `ip saddr` and `ip6 saddr`, by nft's numbers for the protocol and its field. */
export const sourceAddress = { 4: field(keyTypes[4], 4, 12, 11), 6: field(keyTypes[16], 16, 13, 8) } as const
/** Describes packet bytes that nft has no field name for, such as `@th,64,128`. nft treats them as an integer. */
export function rawField(header: keyof typeof headers, offset: number, bytes: number): Field {
  const integer = 4
  return field(integer, bytes, 0, 0, headers[header] + 1, 8 * offset, 8 * bytes)
}

/**
 * A set that nft lists with `typeof`; with `value`, a map. `nft -f` rejects a rule that looks up a raw field in a set
 * of addresses, so such rules need these sets for a saved ruleset to load. Rules can add expiring elements to a dynamic set.
 */
export function newFieldSet(
  in_: Family,
  table: string,
  set: string,
  id: number,
  { key, value, isDynamic }: { readonly key: Field; readonly value?: Field; readonly isDynamic?: boolean },
): NftMessage {
  const bigEndian = 2
  const described = [userData(0, bigEndian), userData(3, key.description)]
  if (value !== undefined) described.push(userData(1, bigEndian), userData(4, value.description))
  return make(
    'newSet',
    NLM_F_CREATE,
    in_,
    attribute(1, text(table)),
    attribute(2, text(set)),
    attribute(
      3,
      u32((value === undefined ? 0 : NFT_SET_MAP) | (isDynamic === true ? NFT_SET_TIMEOUT | NFT_SET_EVAL : 0)),
    ),
    attribute(4, u32(key.dataType)),
    attribute(5, u32(key.bytes)),
    ...(value === undefined ? [] : [attribute(6, u32(value.dataType)), attribute(7, u32(value.bytes))]),
    attribute(10, u32(id)),
    attribute(13, Buffer.concat(described)),
  )
}

/** A chain without a hook, for `jump`. */
export function newRegularChain(in_: Family, table: string, chain: string): NftMessage {
  return make('newChain', NLM_F_CREATE, in_, attribute(1, text(table)), attribute(3, text(chain)))
}

export interface Hook {
  readonly number: number
  readonly priority: number
  /** For the netdev family: the network device to which the chain is attached. */
  readonly device?: string
  /** Left out: filter. */
  readonly type?: 'nat' | 'route'
}
/** A base chain with policy accept. */
export function newChain(in_: Family, table: string, chain: string, hook: Hook): NftMessage {
  return make(
    'newChain',
    NLM_F_CREATE,
    in_,
    attribute(1, text(table)),
    attribute(3, text(chain)),
    nest(
      4,
      attribute(1, u32(hook.number)),
      attribute(2, u32(hook.priority)),
      ...(hook.device === undefined ? [] : [attribute(3, text(hook.device))]),
    ),
    attribute(5, u32(1)),
    attribute(7, text(hook.type ?? 'filter')),
  )
}
export function newRule(in_: Family, table: string, chain: string, expressions: readonly Buffer[]): NftMessage {
  return make(
    'newRule',
    NLM_F_CREATE | NLM_F_APPEND,
    in_,
    attribute(1, text(table)),
    attribute(2, text(chain)),
    nest(4, ...expressions),
  )
}

/** A set or map element. Without `restart`, Linux keeps the old expiry if `timeoutMs` has the same value as before. */
export interface Element {
  readonly key: Buffer
  /** The value of a map element. */
  readonly value?: Buffer
  readonly timeoutMs?: number
  readonly restart?: boolean
}
function elements(
  kind: 'newElements' | 'deleteElements',
  flags: number,
  in_: Family,
  table: string,
  set: string,
  list: readonly Element[],
): NftMessage {
  const encoded = list.map(({ key, value, timeoutMs, restart }) =>
    nest(
      1,
      nest(1, attribute(1, key)),
      ...(value === undefined ? [] : [nest(2, attribute(1, value))]),
      ...(timeoutMs === undefined ? [] : [attribute(4, u64(timeoutMs))]),
      ...(timeoutMs === undefined || restart !== true ? [] : [attribute(5, u64(timeoutMs))]),
    ),
  )
  return make(
    kind,
    flags,
    in_,
    attribute(1, text(table)),
    attribute(2, text(set)),
    ...(encoded.length === 0 ? [] : [nest(3, ...encoded)]),
  )
}
/** Adds elements. Existing ones are kept, or restart their timeout (`Element.restart`, Linux ≥ 6.12). */
export function addElements(in_: Family, table: string, set: string, list: readonly Element[]): NftMessage {
  return elements('newElements', NLM_F_CREATE, in_, table, set, list)
}
/** The list of elements is one attribute, whose length has 16 bits. */
const keysPerMessage = 1000
/**
 * Adds or deletes any number of keys of one length (a multiple of 4), without an allocation for each. The whole
 * transaction fails if a key to delete is missing.
 */
export function changeKeys(
  kind: 'newElements' | 'deleteElements',
  in_: Family,
  table: string,
  set: string,
  keys: readonly Buffer[],
  timeoutMs?: number,
): NftMessage[] {
  const timeout = timeoutMs === undefined ? [] : [attribute(4, u64(timeoutMs))]
  const flags = kind === 'newElements' ? NLM_F_CREATE : 0
  const keyOffset = 12
  return Array.from({ length: Math.ceil(keys.length / keysPerMessage) }, (_, part) => {
    const some = keys.slice(part * keysPerMessage, (part + 1) * keysPerMessage)
    const element = nest(1, nest(1, attribute(1, some[0]!)), ...timeout)
    const list = Buffer.alloc(some.length * element.length, element)
    some.forEach((key, index) => list.set(key, index * element.length + keyOffset))
    return make(kind, flags, in_, attribute(1, text(table)), attribute(2, text(set)), nest(3, list))
  })
}
/** Removes all elements from an nftables set. It succeeds even if the set is already empty. */
export function flushSet(in_: Family, table: string, set: string): NftMessage {
  return elements('deleteElements', 0, in_, table, set, [])
}
export function getElements(in_: Family, table: string, set: string): NftMessage {
  return make('getElements', 0, in_, attribute(1, text(table)), attribute(2, text(set)))
}

/** Parses one reply to `getElements`. `expiresMs` is the remaining time; undefined: the element never expires. */
export function parseElements(body: Buffer): { readonly key: Buffer; readonly expiresMs: number | undefined }[] {
  const found: { key: Buffer; expiresMs: number | undefined }[] = []
  for (const [type, list] of attributesOf(body, 4)) {
    if (type !== 3) continue
    for (const [, element] of attributesOf(list)) {
      let key: Buffer | undefined
      let expiresMs: number | undefined
      for (const [field, payload] of attributesOf(element)) {
        if (field === 1) for (const [, value] of attributesOf(payload)) key = Buffer.from(value)
        if (field === 5) expiresMs = Number(payload.readBigUInt64BE())
      }
      if (key !== undefined) found.push({ key, expiresMs })
    }
  }
  return found
}

// Expressions. `load` fills the first register (16 bytes), and `lookUp` fills the second.

const register = u32(1)
const secondRegister = u32(2)
export function expression(name: string, ...data: readonly Buffer[]): Buffer {
  return nest(1, attribute(1, text(name)), nest(2, ...data))
}
const headers = { link: 0, network: 1, transport: 2 } as const
/** Loads bytes of the packet. */
export function load(header: keyof typeof headers, offset: number, length: number): Buffer {
  return expression(
    'payload',
    attribute(1, register),
    attribute(2, u32(headers[header])),
    attribute(3, u32(offset)),
    attribute(4, u32(length)),
  )
}
/** Matches if the loaded value is a key of the map, and puts its value into the second register. */
export function lookUp(map: string): Buffer {
  return expression('lookup', attribute(1, text(map)), attribute(2, register), attribute(3, secondRegister))
}
/** Writes the second register into the packet. `checksumAt`: offset of the checksum to update, in the same header. */
export function write(header: keyof typeof headers, offset: number, length: number, checksumAt?: number): Buffer {
  return expression(
    'payload',
    attribute(5, secondRegister),
    attribute(2, u32(headers[header])),
    attribute(3, u32(offset)),
    attribute(4, u32(length)),
    ...(checksumAt === undefined ? [] : [attribute(6, u32(1)), attribute(7, u32(checksumAt))]),
  )
}
/** Treats the packet as addressed to this host's own MAC address (PACKET_HOST). */
export function markAsHostPacket(): Buffer[] {
  return [
    expression('immediate', attribute(1, register), nest(2, attribute(1, Buffer.of(0)))),
    expression('meta', attribute(2, u32(metaKeys.packetType)), attribute(3, register)),
  ]
}
/** Sets the packet's mark. */
export function setMark(mark: number): Buffer[] {
  return [
    expression('immediate', attribute(1, register), nest(2, attribute(1, Buffer.from(Uint32Array.of(mark).buffer)))),
    expression('meta', attribute(2, u32(metaKeys.mark)), attribute(3, register)),
  ]
}
const metaKeys = { etherType: 1, mark: 3, networkFamily: 15, transportProtocol: 16, packetType: 19 } as const
/** Matches if a metadata field of the packet has this value. */
export function ifMeta(key: Exclude<keyof typeof metaKeys, 'packetType'>, value: Buffer): Buffer[] {
  return [expression('meta', attribute(1, register), attribute(2, u32(metaKeys[key]))), ifEqual(value)]
}
/** Applies a bit mask to each loaded byte. */
export function keepBits(mask: number, bytes = 1): Buffer {
  const data = (byte: number): Buffer => attribute(1, Buffer.alloc(bytes, byte))
  return expression(
    'bitwise',
    attribute(1, register),
    attribute(2, register),
    attribute(3, u32(bytes)),
    nest(4, data(mask)),
    nest(5, data(0)),
  )
}
/** Matches if the loaded value equals `value`. */
export function ifEqual(value: Buffer): Buffer {
  return expression('cmp', attribute(1, register), attribute(2, u32(0)), nest(3, attribute(1, value)))
}
/** Matches if the loaded value is in the set (`isIn`), or if it is not. */
export function ifInSet(set: string, isIn: boolean): Buffer {
  return expression('lookup', attribute(1, text(set)), attribute(2, register), ...(isIn ? [] : [attribute(5, u32(1))]))
}
/** Loads the packet's mark, in host byte order. */
export function loadMark(): Buffer {
  return expression('meta', attribute(1, register), attribute(2, u32(metaKeys.mark)))
}
/** Matches while a timer set's element exists, or while not. nft cannot list a constant key, hence `mark & 0`. */
export function ifTimer(set: string, isRunning: boolean): Buffer[] {
  return [loadMark(), keepBits(0, 4), ifInSet(set, isRunning)]
}
/** Builds the expressions that drop a packet and count it. `nft list` shows the count. */
export function countAndDrop(): Buffer[] {
  return [expression('counter'), expression('immediate', attribute(1, u32(0)), nest(2, nest(2, attribute(1, u32(0)))))]
}
/** Skips the rest of the chain. */
export function returnFromChain(): Buffer {
  const NFT_RETURN = -5
  return expression('immediate', attribute(1, u32(0)), nest(2, nest(2, attribute(1, u32(NFT_RETURN)))))
}
/** Evaluates a regular chain, then continues with the next rule. */
export function jump(chain: string): Buffer {
  const NFT_JUMP = -3
  return expression(
    'immediate',
    attribute(1, u32(0)),
    nest(2, nest(2, attribute(1, u32(NFT_JUMP)), attribute(2, text(chain)))),
  )
}
export const ipv4Only = ifMeta('networkFamily', Buffer.from([2]))
export const ipv6Only = ifMeta('networkFamily', Buffer.from([AF.INET6]))
