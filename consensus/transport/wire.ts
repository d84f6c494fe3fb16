/**
 * The wire format: log stream frames (MessagePack arrays) and datagram bodies. Only the outer structure of received
 * data is checked here; the core validates the messages.
 *
 * Newer versions may add frame kinds, request types and trailing fields. Older versions ignore these without closing
 * the stream, and reply to an unknown request with `notSupported`. Any change to existing fields needs a new protocol
 * version (`spokenProtocols` in `../contract/versions.ts`).
 */
import { Buffer } from 'node:buffer'
import { isIP } from 'node:net'
import { Packr } from 'msgpackr'
import type { ClaimMessage, Message, NodeId, PeerMessage, TimingProfile } from '../core/types.ts'
import { packNames, unpackNames } from './name-lists.ts'
import { timings } from '../core/timing.ts'
import { packEntries, unpackEntries } from '../storage/entries.ts'
import { maxProductLength, type Versions } from '../contract/versions.ts'
import type { Request, SnapshotMessage } from '../contract/environment.ts'
import { parseHostPort } from './address.ts'

/** Largest frame: one entry of the largest size and its envelope. */
export const maxFrameBytes = 17 * 1024 * 1024
export const maxGossipBytes = 256 * 1024

export type Frame =
  /** First frame in both directions. `session` and `key` authenticate the sender's future datagrams. */
  | {
      readonly kind: 'hello'
      readonly id: NodeId
      readonly clusterId: string
      readonly session: Uint8Array
      readonly key: Uint8Array
      readonly versions: Versions
    }
  /** Confirms the datagram key from the peer's `hello` frame, so that the peer may start signing with it. */
  | { readonly kind: 'hello-ack' }
  | { readonly kind: 'message'; readonly message: PeerMessage }
  | { readonly kind: 'request'; readonly id: number; readonly request: Request }
  | { readonly kind: 'reply'; readonly id: number; readonly reply: unknown }
  | { readonly kind: 'gossip'; readonly data: Uint8Array }
  /** Keepalive, sent every half second. `datagrams`: whether a datagram has arrived since the last keepalive. */
  | { readonly kind: 'alive'; readonly datagrams: boolean }
  /** Starts a snapshot transfer. `sha256` (hex) covers the whole payload and identifies the snapshot. */
  | {
      readonly kind: 'snapshot-begin'
      readonly stream: number
      readonly message: SnapshotMessage
      readonly sha256: string
    }
  /** Reply to `snapshot-begin`: the receiver already has the chunks before `from`, and asks for the rest. */
  | { readonly kind: 'snapshot-ready'; readonly stream: number; readonly from: number }
  /** One chunk of a snapshot. `checksum` is the CRC-32 of `number` and `data` (`chunkChecksum`). */
  | {
      readonly kind: 'snapshot-chunk'
      readonly stream: number
      readonly number: number
      readonly checksum: number
      readonly data: Uint8Array
    }
  | { readonly kind: 'snapshot-end'; readonly stream: number }
  /** The receiver has stored one snapshot chunk (`ok`), or refuses the rest of the snapshot. */
  | { readonly kind: 'snapshot-credit'; readonly stream: number; readonly ok: boolean }
  /** The sender's IP addresses on additional networks, all with its usual port. Resent regularly and on changes. */
  | { readonly kind: 'paths'; readonly addresses: readonly string[] }

/** A known frame, or a placeholder for a frame or request from a newer version. */
export type ReceivedFrame =
  | Frame
  | { readonly kind: 'unknown'; readonly number: number }
  /** A request of an unknown type. It must get the `notSupported` reply. */
  | { readonly kind: 'unknown-request'; readonly id: number; readonly type: string }

/** The reply to a request type that this version does not know. The request had no effect. */
export interface NotSupported {
  readonly ok: false
  readonly code: 'not-supported'
  readonly retrySafe: true
  readonly detail: string
}

export function notSupported(self: NodeId, { product }: Versions, type: string): NotSupported {
  const version = product === '' ? 'an older version' : `version ${product}`
  return {
    ok: false,
    code: 'not-supported',
    retrySafe: true,
    detail: `${self} runs ${version}, which does not know the request ${JSON.stringify(type)}: upgrade ${self}`,
  }
}

const noEntries: readonly never[] = []

const packr = new Packr({ useRecords: false, structuredClone: false })

const maxTypeLength = 64
/** Limit on the addresses in one `paths` frame. */
const maxPaths = 64
const kinds = [
  'hello',
  'hello-ack',
  'message',
  'request',
  'reply',
  'gossip',
  'alive',
  'snapshot-begin',
  'snapshot-ready',
  'snapshot-chunk',
  'snapshot-end',
  'snapshot-credit',
  'paths',
] as const

export function encodeFrame(frame: Frame): Buffer {
  const kind = kinds.indexOf(frame.kind)
  switch (frame.kind) {
    case 'hello': {
      const { protocol, commandLevel, product } = frame.versions
      return packr.pack([
        kind,
        protocol.max,
        frame.id,
        frame.clusterId,
        frame.session,
        frame.key,
        protocol.min,
        commandLevel,
        product,
      ])
    }
    case 'hello-ack':
      return packr.pack([kind])
    case 'message': {
      const { message } = frame
      if (message.type !== 'append' || message.entries.length === 0) return packr.pack([kind, message])
      // Pack all entries into one buffer, because appends are most of a leader's traffic.
      return packr.pack([kind, { ...message, entries: noEntries }, packEntries(message.entries)])
    }
    case 'request':
      return packr.pack([kind, frame.id, frame.request])
    case 'reply':
      return packr.pack([kind, frame.id, frame.reply])
    case 'gossip':
      return packr.pack([kind, frame.data])
    case 'alive':
      return packr.pack([kind, frame.datagrams])
    case 'snapshot-begin':
      return packr.pack([kind, frame.stream, frame.message, frame.sha256])
    case 'snapshot-ready':
      return packr.pack([kind, frame.stream, frame.from])
    case 'snapshot-chunk':
      return packr.pack([kind, frame.stream, frame.number, frame.checksum, frame.data])
    case 'snapshot-end':
      return packr.pack([kind, frame.stream])
    case 'snapshot-credit':
      return packr.pack([kind, frame.stream, frame.ok])
    case 'paths':
      return packr.pack([kind, frame.addresses])
  }
}

/** Decodes a frame received from a peer. Returns undefined if it is malformed. */
export function decodeFrame(data: Uint8Array): ReceivedFrame | undefined {
  let value: unknown
  try {
    value = packr.unpack(data)
  } catch {
    return undefined
  }
  if (!Array.isArray(value)) return undefined
  const [number, a, b, c, d, e, f, g, h] = value as unknown[]
  const kind = typeof number === 'number' ? kinds[number] : undefined
  const bytes = (field: unknown): field is Uint8Array => field instanceof Uint8Array
  const count = (field: unknown): field is number =>
    typeof field === 'number' && Number.isSafeInteger(field) && field >= 0
  const record = (field: unknown): field is object => typeof field === 'object' && field !== null
  switch (kind) {
    case 'hello':
      if (
        !count(a) ||
        typeof b !== 'string' ||
        typeof c !== 'string' ||
        !bytes(d) ||
        d.length !== 8 ||
        !bytes(e) ||
        e.length !== 32
      )
        return undefined
      if (!count(f) || f > a || !count(g) || typeof h !== 'string' || h.length > maxProductLength) return undefined
      return {
        kind,
        id: b,
        clusterId: c,
        session: d,
        key: e,
        versions: { protocol: { min: f, max: a }, commandLevel: g, product: h },
      }
    case 'hello-ack':
      return { kind }
    case 'message': {
      if (!record(a)) return undefined
      const message = a as PeerMessage
      if (b === undefined || message.type !== 'append') return { kind, message }
      const entries = bytes(b) && count(message.prevIndex) ? unpackEntries(b, message.prevIndex + 1) : undefined
      return entries === undefined ? undefined : { kind, message: { ...message, entries } }
    }
    case 'request': {
      if (!count(a)) return undefined
      if (isRequest(b)) return { kind, id: a, request: b }
      const type = unknownType(b)
      return type === undefined ? undefined : { kind: 'unknown-request', id: a, type }
    }
    case 'reply':
      return count(a) ? { kind, id: a, reply: b } : undefined
    case 'gossip':
      return bytes(a) ? { kind, data: a } : undefined
    case 'alive':
      return typeof a === 'boolean' ? { kind, datagrams: a } : undefined
    case 'snapshot-begin':
      if (!count(a) || !record(b) || (b as Message).type !== 'snapshot' || typeof c !== 'string') return undefined
      return { kind, stream: a, message: b as SnapshotMessage, sha256: c }
    case 'snapshot-ready':
      return count(a) && count(b) ? { kind, stream: a, from: b } : undefined
    case 'snapshot-chunk':
      return count(a) && count(b) && count(c) && bytes(d)
        ? { kind, stream: a, number: b, checksum: c, data: d }
        : undefined
    case 'snapshot-end':
      return count(a) ? { kind, stream: a } : undefined
    case 'snapshot-credit':
      return count(a) && typeof b === 'boolean' ? { kind, stream: a, ok: b } : undefined
    case 'paths':
      return Array.isArray(a) &&
        a.length <= maxPaths &&
        a.every((address) => typeof address === 'string' && isIP(address) !== 0)
        ? { kind, addresses: a }
        : undefined
    case undefined:
      return count(number) ? { kind: 'unknown', number } : undefined
  }
}

const requestTypes: { readonly [Type in Request['type']]: true } = {
  propose: true,
  'add-peer': true,
  'remove-peer': true,
  'set-address': true,
  transfer: true,
  'read-index': true,
  repair: true,
  members: true,
  history: true,
  anchor: true,
}

const isAddress = (value: unknown): boolean => typeof value === 'string' && parseHostPort(value) !== undefined

/** The type of a request that this version does not know; undefined for a known type or a malformed request. */
function unknownType(value: unknown): string | undefined {
  const { type } = (typeof value === 'object' && value !== null ? value : {}) as { type?: unknown }
  return typeof type === 'string' && type.length <= maxTypeLength && !Object.hasOwn(requestTypes, type)
    ? type
    : undefined
}

function isRequest(value: unknown): value is Request {
  if (typeof value !== 'object' || value === null) return false
  const request = value as Partial<Record<string, unknown>>
  switch (request['type']) {
    case 'propose':
      return (
        request['data'] instanceof Uint8Array && (request['priority'] === 'normal' || request['priority'] === 'bulk')
      )
    case 'add-peer':
      return typeof request['peer'] === 'object' && request['peer'] !== null
    case 'set-address':
      return isAddress(request['address']) && (request['apiAddress'] === '' || isAddress(request['apiAddress']))
    case 'remove-peer':
      return typeof request['id'] === 'string'
    case 'transfer':
      return typeof request['to'] === 'string' && (request['what'] === undefined || typeof request['what'] === 'string')
    case 'read-index':
      return true
    case 'repair':
      return typeof request['fingerprint'] === 'string'
    case 'members':
    case 'history':
      return true
    case 'anchor':
      return request['override'] === undefined || typeof request['override'] === 'string'
    default:
      return false
  }
}

// Datagram bodies: type (1 byte), flag (1 byte), then three doubles. The session identifies the sender. In heartbeats
// and their acknowledgements the flag is the timing profile, which versions without profiles ignore.

/** The type byte of a datagram with a lease request or reply. The rest is JSON, without `from` and `to`. */
export const claimNumber = 255

export function encodeClaim({ from: _from, to: _to, ...fields }: ClaimMessage): Buffer {
  const list = fields.type === 'claim' ? { names: packNames(fields.names) } : { refused: packNames(fields.refused) }
  return Buffer.concat([Buffer.of(claimNumber), Buffer.from(JSON.stringify({ ...fields, ...list }))])
}

/** Decodes a lease request or reply; undefined for any other body. `isValidClaim` checks the fields later. */
export function decodeClaim(body: Buffer, from: NodeId, to: NodeId): ClaimMessage | undefined {
  try {
    const fields = JSON.parse(body.toString('utf8', 1)) as ClaimMessage
    if (fields.type === 'claim') return { ...fields, names: unpackNames(fields.names), from, to }
    return fields.type === 'claim-reply' ? { ...fields, refused: unpackNames(fields.refused), from, to } : undefined
  } catch {
    return undefined
  }
}

const datagramMessageTypes = [
  'pre-vote',
  'pre-vote-reply',
  'vote',
  'vote-reply',
  'heartbeat',
  'heartbeat-ack',
  'timeout-now',
] as const
const profiles = Object.keys(timings) as TimingProfile[]
export const datagramBodyBytes = 2 + 3 * 8

/** Writes `message` at `offset`; false for types that do not travel as datagrams. */
export function writeDatagramBody(message: Message, out: Buffer, offset: number): boolean {
  let flag: boolean | number = false
  let a = 0
  let b = 0
  switch (message.type) {
    case 'pre-vote':
    case 'vote':
      a = message.lastIndex
      b = message.lastTerm
      flag = message.type === 'vote' && message.transfer
      break
    case 'pre-vote-reply':
    case 'vote-reply':
      flag = message.granted
      a = message.type === 'vote-reply' && message.hasPromised === true ? 1 : 0
      break
    case 'heartbeat':
      a = message.sequence
      b = message.commit
      flag = profiles.indexOf(message.profile ?? 'balanced')
      break
    case 'heartbeat-ack':
      a = message.sequence
      b = message.lastIndex
      flag = profiles.indexOf(message.profile ?? 'balanced')
      break
    case 'timeout-now':
      break
    default:
      return false
  }
  out[offset] = datagramMessageTypes.indexOf(message.type)
  out[offset + 1] = Number(flag)
  out.writeDoubleBE(message.term, offset + 2)
  out.writeDoubleBE(a, offset + 10)
  out.writeDoubleBE(b, offset + 18)
  return true
}

/** Decodes a Raft message from a datagram; undefined for an unknown type. The Raft core validates the numbers. */
export function readDatagramBody(data: Buffer, offset: number, from: NodeId, to: NodeId): Message | undefined {
  const type = datagramMessageTypes[data[offset]!]
  const flag = data[offset + 1] === 1
  const term = data.readDoubleBE(offset + 2)
  const a = data.readDoubleBE(offset + 10)
  const b = data.readDoubleBE(offset + 18)
  switch (type) {
    case 'pre-vote':
      return { type, from, to, term, lastIndex: a, lastTerm: b }
    case 'vote':
      return { type, from, to, term, lastIndex: a, lastTerm: b, transfer: flag }
    case 'pre-vote-reply':
      return { type, from, to, term, granted: flag }
    case 'vote-reply':
      return { type, from, to, term, granted: flag, ...(a === 1 ? { hasPromised: true } : {}) }
    case 'heartbeat':
      return { type, from, to, term, sequence: a, commit: b, profile: profileAt(data[offset + 1]!) }
    case 'heartbeat-ack':
      return { type, from, to, term, sequence: a, lastIndex: b, profile: profileAt(data[offset + 1]!) }
    case 'timeout-now':
      return { type, from, to, term }
    case undefined:
      return undefined
  }
}

/** Tests a network path. The reply echoes `sentMs`, from which the sender computes the round-trip time. */
export type Probe =
  /** `sentMs` is on the clock of the node that sent the probe. */
  { readonly type: 'probe'; readonly sentMs: number } | { readonly type: 'probe-reply'; readonly sentMs: number }

/** The type byte of a path probe. */
const probeType = 0x40

export function writeProbe({ type, sentMs }: Probe, out: Buffer, offset: number): void {
  out.fill(0, offset, offset + datagramBodyBytes)
  out[offset] = probeType
  out[offset + 1] = type === 'probe' ? 0 : 1
  out.writeDoubleBE(sentMs, offset + 2)
}

export function readProbe(data: Buffer, offset: number): Probe | undefined {
  if (data[offset] !== probeType) return undefined
  return { type: data[offset + 1] === 0 ? 'probe' : 'probe-reply', sentMs: data.readDoubleBE(offset + 2) }
}

/** Decodes the timing profile in a heartbeat. One that only a newer version knows is treated as `balanced`. */
function profileAt(number: number): TimingProfile {
  return profiles[number] ?? 'balanced'
}
