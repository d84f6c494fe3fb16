/**
 * Writes heads as HTTP/1.1: the start line, the fields that pass (copied in runs), what a proxy adds or removes
 * (RFC 9110 §7.6), and the overlay. The target must have room for `Head.size` and `headRoomBytes`.
 */
import { ascii, copy, put } from '../http/message/bytes.ts'
import type { LocalReply } from '../http/message/errors.ts'
import { FieldKind, fieldStride, type Head } from '../http/message/head.ts'
import type { Peer } from '../http/stream.ts'

const crlf = ascii('\r\n')
const http11 = ascii(' HTTP/1.1\r\n')
const statusStart = ascii('HTTP/1.1 ')
const forwardedFor = ascii('X-Forwarded-For: ')
const forwardedProtoHttp = ascii('X-Forwarded-Proto: http\r\n')
const forwardedProtoHttps = ascii('X-Forwarded-Proto: https\r\n')
const viaName = ascii('Via: ')
const viaSeparator = ascii(', ')
const hostName = ascii('Host: ')
const connectionUpgrade = ascii('Connection: upgrade\r\n')
const connectionClose = ascii('Connection: close\r\n')
const connectionKeepAlive = ascii('Connection: keep-alive\r\n')
const transferChunked = ascii('Transfer-Encoding: chunked\r\n')
const slash = ascii('/')

/** At most this much is added to a head. */
export const headRoomBytes = 1024

/** Appends to the field of that kind if there is one (the last of them), else makes one. Existing lines were dropped. */
function appendList(
  target: Buffer,
  from: number,
  name: Uint8Array,
  head: Head,
  source: Buffer,
  kind: number,
  own: Uint8Array,
): number {
  let at = put(target, from, name)
  for (let i = 0; i < head.count; i++) {
    if (head.kinds[i] !== kind) continue
    const start = head.fields[i * fieldStride + 2]!
    const end = head.fields[i * fieldStride + 3]!
    if (start === end) continue
    at = copy(target, at, source, start, end)
    at = put(target, at, viaSeparator)
  }
  at = put(target, at, own)
  return put(target, at, crlf)
}

function anyOf(head: Head, kind: number): boolean {
  for (let i = 0; i < head.count; i++) if (head.kinds[i] === kind) return true
  return false
}

/** Copies fields in runs, leaving out those that `drops` names. */
function copyFields(target: Buffer, from: number, head: Head, source: Buffer, drops: number, named: boolean): number {
  const { fields, kinds, count } = head
  const fieldsEnd = head.end - 2
  let at = from
  let runStart = count > 0 ? fields[0]! : fieldsEnd
  for (let i = 0; i < count; i++) {
    const kind = kinds[i]!
    // Upgrade is named by Connection by rule; whether it passes is decided by `drops`.
    const drop =
      (drops & (1 << kind)) !== 0 || (named && kind !== FieldKind.upgrade && head.namedByConnection(source, i))
    if (!drop) continue
    const line = fields[i * fieldStride]!
    if (line > runStart) at = copy(target, at, source, runStart, line)
    runStart = i + 1 < count ? fields[(i + 1) * fieldStride]! : fieldsEnd
  }
  return fieldsEnd > runStart ? copy(target, at, source, runStart, fieldsEnd) : at
}

/** Whether Connection may name fields at all: decided once per head, most have only `close` or `keep-alive`. */
function connectionNames(head: Head, source: Buffer): boolean {
  for (let i = 0; i < head.count; i++) {
    if (head.kinds[i] !== FieldKind.connection) continue
    const start = head.fields[i * fieldStride + 2]!
    const length = head.fields[i * fieldStride + 3]! - start
    // `close`, `keep-alive`, `upgrade` alone name nothing.
    const first = source[start]! | 0x20
    if ((length === 5 && first === 0x63) || (length === 10 && first === 0x6b) || (length === 7 && first === 0x75))
      continue
    return true
  }
  return false
}

const always =
  (1 << FieldKind.keepAlive) |
  (1 << FieldKind.connection) |
  (1 << FieldKind.hopByHop) |
  (1 << FieldKind.upgrade) |
  (1 << FieldKind.transferEncoding)
const requestDrops =
  always | (1 << FieldKind.forwardedFor) | (1 << FieldKind.forwardedProto) | (1 << FieldKind.memberQuestion)
const certificateBit = 1 << FieldKind.clientCertificate
const forwardedProtoBit = 1 << FieldKind.forwardedProto
const forwardedOtherBit = 1 << FieldKind.forwardedOther
const upgradeBit = 1 << FieldKind.upgrade

/** Writes a request head for a member. @returns its length */
export function writeRequestHead(target: Buffer, head: Head, client: Peer): number {
  const { buffer: source, via } = head
  const { replaceForwarded } = client
  let at = copy(target, 0, source, head.start, head.methodEnd)
  target[at++] = 0x20
  if (head.target !== undefined) at = put(target, at, head.target)
  else {
    if (head.targetEmpty) at = put(target, at, slash)
    at = copy(target, at, source, head.targetStart, head.targetEnd)
  }
  at = put(target, at, http11)
  if (head.hostField < 0) {
    at = put(target, at, hostName)
    at =
      head.hostEnd > head.hostStart
        ? copy(target, at, source, head.hostStart, head.hostEnd)
        : put(target, at, head.host!)
    at = put(target, at, crlf)
  }
  let drops = requestDrops
  if (via !== undefined) drops |= 1 << FieldKind.via
  if (head.upgrade) drops &= ~upgradeBit
  // An HTTP/1.0 client does not understand 100-continue.
  if (head.expectContinue && head.minor === 0) drops |= 1 << FieldKind.expect
  // A trusted proxy in front knows the client's protocol better.
  const keepsProto = !replaceForwarded && anyOf(head, FieldKind.forwardedProto)
  if (keepsProto) drops &= ~forwardedProtoBit
  // Members believe these as they believe X-Forwarded-For.
  if (replaceForwarded) drops |= forwardedOtherBit
  // Only a proxy in front that is trusted may say what certificate its client had.
  if (client.secure || replaceForwarded) drops |= certificateBit
  at = copyFields(target, at, head, source, drops, connectionNames(head, source))
  if (head.chunked) at = put(target, at, transferChunked)
  if (head.upgrade) at = put(target, at, connectionUpgrade)
  if (replaceForwarded) {
    at = put(target, at, forwardedFor)
    at = put(target, at, client.address)
    at = put(target, at, crlf)
  } else at = appendList(target, at, forwardedFor, head, source, FieldKind.forwardedFor, client.address)
  if (!keepsProto) at = put(target, at, client.secure ? forwardedProtoHttps : forwardedProtoHttp)
  if (client.certificateFields !== undefined) at = put(target, at, client.certificateFields)
  if (via !== undefined) at = appendList(target, at, viaName, head, source, FieldKind.via, via)
  return endHead(target, at, head)
}

/** `keep-alive` is for HTTP/1.0 clients. */
export type ConnectionOption = '' | 'close' | 'keep-alive'

/** Writes a response head for the client. @param chunked the body is sent in chunks. @returns its length */
export function writeResponseHead(target: Buffer, head: Head, option: ConnectionOption, chunked: boolean): number {
  const { buffer: source, via, status } = head
  let at = writeStatusLine(target, status, source, head.reasonStart, head.reasonEnd)
  let drops = always
  if (via !== undefined) drops |= 1 << FieldKind.via
  if (status < 200 || status === 204) drops |= 1 << FieldKind.contentLength
  const switching = status === 101
  if (switching) drops &= ~upgradeBit
  at = copyFields(target, at, head, source, drops, connectionNames(head, source))
  if (chunked) at = put(target, at, transferChunked)
  if (switching) at = put(target, at, connectionUpgrade)
  else if (option === 'close') at = put(target, at, connectionClose)
  else if (option === 'keep-alive') at = put(target, at, connectionKeepAlive)
  if (via !== undefined) at = appendList(target, at, viaName, head, source, FieldKind.via, via)
  return endHead(target, at, head)
}

/** Writes the head of a local reply. @param head holds the added fields. @returns its length */
export function writeReplyHead(
  target: Buffer,
  { status, reason, fields }: LocalReply,
  head: Head,
  close: boolean,
): number {
  const at = put(target, writeStatusLine(target, status, reason, 0, reason.length), fields)
  return endHead(target, close ? put(target, at, connectionClose) : at, head)
}

function writeStatusLine(target: Buffer, status: number, reason: Buffer, start: number, end: number): number {
  let at = put(target, 0, statusStart)
  target[at++] = 0x30 + ((status / 100) | 0)
  target[at++] = 0x30 + (((status / 10) | 0) % 10)
  target[at++] = 0x30 + (status % 10)
  target[at++] = 0x20
  return put(target, copy(target, at, reason, start, end), crlf)
}

/** The added fields and the empty line. */
function endHead(target: Buffer, at: number, head: Head): number {
  return put(target, copy(target, at, head.added, 0, head.addedLength), crlf)
}
