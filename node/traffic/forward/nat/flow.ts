/**
 * A forwarded connection in the kernel's format (ctnetlink, linux/netfilter/nfnetlink_conntrack.h), and in a compact
 * one for this node's table and for replication. Encoding only, no I/O.
 *
 *   key    protocol, port and address of the VIP; port and address of the client
 *   state  member's port, client's port as the member sees it; member's address; for TCP the window scales and flags
 *          agreed in the handshake; one more byte if the member sees the client's address (no SNAT)
 *
 * Both are strings of one byte a character: as keys of a map they take a third of what buffers would.
 */
import { attribute, attributesOf } from '../../../../vip/kernel/syscalls.ts'
import { connectionMark } from '../../../../vip/fence/ruleset.ts'

export interface Flow {
  readonly key: string
  readonly state: string
}

const nested = 0x8000
const TCP = 6
const UDP = 17

// Netlink attribute types of a connection, including nested ones.
const ORIGINAL = 1
const REPLY = 2
const STATUS = 3
const PROTOCOL_INFO = 4
const NAT_SOURCE = 6
const TIMEOUT = 7
const MARK = 8
const NAT_DESTINATION = 13
const MARK_MASK = 21

/** Status bits: a reply was seen, and the entry must not be evicted from a full table. */
const SEEN_REPLY = 2
const ASSURED = 4
const CONFIRMED = 8

/** Conntrack TCP states: established, and the first state that counts as closed. */
const ESTABLISHED = 3
const TIME_WAIT = 7
const CLOSE = 8
/** Disables TCP window checks, because another node's kernel saw the earlier packets. */
const BE_LIBERAL = 8
/** The flags that the handshake negotiates: window scaling and selective acknowledgement. */
const settled = 3

const u8 = (value: number): Buffer => Buffer.from([value])
const u16 = (value: number): Buffer => Buffer.from([value >> 8, value & 0xff])
function u32(value: number): Buffer {
  const out = Buffer.alloc(4)
  out.writeUInt32BE(value, 0)
  return out
}
const nest = (type: number, ...parts: readonly Buffer[]): Buffer => attribute(type | nested, Buffer.concat(parts))
const bytes = (text: string): Buffer => Buffer.from(text, 'latin1')

interface Tuple {
  source: Buffer
  destination: Buffer
  protocol: number
  sourcePort: Buffer
  destinationPort: Buffer
}
const none: Buffer = Buffer.alloc(0)

function readTuple(data: Buffer): Tuple {
  const tuple: Tuple = { source: none, destination: none, protocol: 0, sourcePort: none, destinationPort: none }
  for (const [part, inner] of attributesOf(data)) {
    for (const [field, value] of attributesOf(inner)) {
      if (part === 1) {
        if (field === 1 || field === 3) tuple.source = value
        else if (field === 2 || field === 4) tuple.destination = value
      } else if (part === 2) {
        if (field === 1) tuple.protocol = value[0]!
        else if (field === 2) tuple.sourcePort = value
        else if (field === 3) tuple.destinationPort = value
      }
    }
  }
  return tuple
}

/**
 * Parses a connection from a conntrack event or dump.
 * @returns undefined if Haechi does not forward it or it is not established yet; `over` if it has ended
 */
export function readFlow(body: Buffer): (Flow & { readonly over: boolean }) | undefined {
  let original = none
  let reply = none
  let information = none
  let status = 0
  let mark = 0
  for (const [type, value] of attributesOf(body, 4)) {
    if (type === ORIGINAL) original = value
    else if (type === REPLY) reply = value
    else if (type === STATUS) status = value.readUInt32BE(0)
    else if (type === MARK) mark = value.readUInt32BE(0)
    else if (type === PROTOCOL_INFO) information = value
  }
  if (mark !== connectionMark || (status & ASSURED) === 0) return undefined
  const { protocol, source, sourcePort, destination, destinationPort } = readTuple(original)
  const { source: member, sourcePort: memberPort, destination: seen, destinationPort: natPort } = readTuple(reply)
  const transparent = seen.equals(destination) ? none : u8(1)
  const agreed = Buffer.alloc(4)
  let tcpState = ESTABLISHED
  for (const [, tcp] of attributesOf(information)) {
    for (const [field, part] of attributesOf(tcp)) {
      if (field === 1) tcpState = part[0]!
      else if (field === 2 || field === 3) agreed[field - 2] = part[0]!
      else if (field === 4 || field === 5) agreed[field - 2] = part[0]! & settled
    }
  }
  return {
    key: Buffer.concat([u8(protocol), destinationPort, destination, sourcePort, source]).toString('latin1'),
    state: Buffer.concat([memberPort, natPort, member, ...(protocol === TCP ? [agreed] : []), transparent]).toString(
      'latin1',
    ),
    over: protocol === TCP && (tcpState === TIME_WAIT || tcpState === CLOSE),
  }
}

/** Bytes of an address in a key. */
export function addressBytes(key: string): 4 | 16 {
  return key.length === 13 ? 4 : 16
}
/** The service part of a key: protocol, port and address of the VIP. */
export function serviceOf(key: string): string {
  return key.slice(0, 3 + addressBytes(key))
}
/** The key prefix of all connections to this address and port. @param address 4 or 16 bytes */
export function serviceKey(protocol: 'tcp' | 'udp', port: number, address: Buffer): string {
  return Buffer.concat([u8(protocol === 'tcp' ? TCP : UDP), u16(port), address]).toString('latin1')
}
/** Port and address of the member in a state. */
export function memberOf(state: string, length: 4 | 16): string {
  return state.slice(0, 2) + state.slice(4, 4 + length)
}
export function memberKey(port: number, address: Buffer): string {
  return Buffer.concat([u16(port), address]).toString('latin1')
}
/** Validates a key received from another node. */
export function isKey(key: string): boolean {
  return (key.length === 13 || key.length === 37) && (key.charCodeAt(0) === TCP || key.charCodeAt(0) === UDP)
}
/** Validates a key and state received from another node. */
export function isFlow({ key, state }: Flow): boolean {
  return isKey(key) && (state.length === stateBytes(key) || isTransparent({ key, state }))
}

const stateBytes = (key: string): number => 4 + addressBytes(key) + (key.charCodeAt(0) === TCP ? 4 : 0)
const isTransparent = ({ key, state }: Flow): boolean => state.length === stateBytes(key) + 1

function tuple(
  type: number,
  protocol: number,
  source: Buffer,
  sourcePort: Buffer,
  destination: Buffer,
  destinationPort: Buffer,
): Buffer {
  const [from, to] = source.length === 4 ? [1, 2] : [3, 4]
  return nest(
    type,
    nest(1, attribute(from, source), attribute(to, destination)),
    nest(2, attribute(1, u8(protocol)), attribute(2, sourcePort), attribute(3, destinationPort)),
  )
}

/** A NAT range that contains only this address and port. */
function translation(type: number, address: Buffer, port: Buffer): Buffer {
  const [least, most] = address.length === 4 ? [1, 2] : [4, 5]
  return nest(
    type,
    attribute(least, address),
    attribute(most, address),
    nest(3, attribute(1, port), attribute(2, port)),
  )
}

interface Ends {
  readonly protocol: number
  readonly vip: Buffer
  readonly port: Buffer
  readonly client: Buffer
  readonly clientPort: Buffer
}
function endsOf(key: string): Ends {
  const data = bytes(key)
  const length = addressBytes(key)
  return {
    protocol: data[0]!,
    port: data.subarray(1, 3),
    vip: data.subarray(3, 3 + length),
    clientPort: data.subarray(3 + length, 5 + length),
    client: data.subarray(5 + length),
  }
}
const header = (key: string): Buffer => Buffer.from([addressBytes(key) === 4 ? 2 : 10, 0, 0, 0])

/**
 * Body of the message that inserts a connection into conntrack. The reply tuple is untranslated: the kernel applies the
 * two NAT ranges to it, and marks the entry as translated.
 */
export function insertion({ key, state }: Flow, timeoutS: number): Buffer {
  const { protocol, vip, port, client, clientPort } = endsOf(key)
  const data = bytes(state)
  const member = data.subarray(4, 4 + vip.length)
  const agreed = data.subarray(4 + vip.length)
  const flags = (value: number): Buffer => Buffer.from([value | BE_LIBERAL, settled | BE_LIBERAL])
  return Buffer.concat([
    header(key),
    tuple(ORIGINAL, protocol, client, clientPort, vip, port),
    tuple(REPLY, protocol, vip, port, client, clientPort),
    attribute(STATUS, u32(SEEN_REPLY | ASSURED | CONFIRMED)),
    attribute(TIMEOUT, u32(timeoutS)),
    attribute(MARK, u32(connectionMark)),
    translation(NAT_DESTINATION, member, data.subarray(0, 2)),
    translation(NAT_SOURCE, isTransparent({ key, state }) ? client : vip, data.subarray(2, 4)),
    ...(protocol !== TCP
      ? []
      : [
          nest(
            PROTOCOL_INFO,
            nest(
              1,
              attribute(1, u8(ESTABLISHED)),
              attribute(2, u8(agreed[0]!)),
              attribute(3, u8(agreed[1]!)),
              attribute(4, flags(agreed[2]!)),
              attribute(5, flags(agreed[3]!)),
            ),
          ),
        ]),
  ])
}

/** Body of the message that deletes a connection. */
export function removal(key: string): Buffer {
  const { protocol, vip, port, client, clientPort } = endsOf(key)
  return Buffer.concat([header(key), tuple(ORIGINAL, protocol, client, clientPort, vip, port)])
}

/** Body of the dump request for all forwarded connections. */
export function question(): Buffer {
  return Buffer.concat([Buffer.alloc(4), attribute(MARK, u32(connectionMark)), attribute(MARK_MASK, u32(0xffffffff))])
}
