/**
 * Builds the key of a request, and its variant for a Vary field. Parts end with a line feed, which no part can contain.
 *
 *     key      URL (lower-case host, path, chosen query); scope; scheme; port; exact host; chosen fields and cookies;
 *              a digest of the `Additions`
 *     variant  names of Vary; the values that the member would see
 */
import { hash } from 'node:crypto'
import { connectionNames, requestDrops } from '../../../../traffic/proxy/http/forwarding.ts'
import { ascii, copy, equalsIgnoreCase, headerNameMatches, put } from '../../../../traffic/proxy/http/message/bytes.ts'
import { fieldStride, maxTargetBytes, type Head } from '../../../../traffic/proxy/http/message/head.ts'
import type { Peer } from '../../../../traffic/proxy/http/stream.ts'
import type { Lookup } from '../store/store.ts'
import type { QueryFilter } from './query.ts'
import { asArrived } from '../../../../traffic/proxy/http/message/retarget.ts'

export interface KeyRules {
  /** Stands for the listener, the route and their settings. */
  readonly scope: Uint8Array
  readonly query: QueryFilter | undefined
  /** In lower case. */
  readonly headers: readonly Uint8Array[]
  readonly cookies: readonly Uint8Array[]
  /** The rewritten target and host are a part of the key, because they have variables. */
  readonly includesRewrite?: boolean
}

/** What scripts, rules and rewrites add to the key of one request. Names are in lower case. */
export interface Additions {
  /** The member gets all parameters, whatever `KeyRules.query` says. */
  readonly wholeQuery: boolean
  /** The key begins with the URL that the client asked for, which is the one that operators purge. */
  readonly hasUrlRules?: boolean
  readonly headers: readonly string[]
  readonly cookies: readonly string[]
}

/** Of the header and cookie values in a key, and of a variant. */
const maxValueBytes = 8192
const maxHostBytes = 512

const LF = 0x0a
const COLON = 0x3a
const cookieName = ascii('cookie')
const forwardedFor = ascii('x-forwarded-for')
/** From a trusted proxy in front, these state the URL that the client asked for. */
const forwardedUrl = ['x-forwarded-proto', 'x-forwarded-host', 'x-forwarded-port'].map(ascii)

/** Writes the URL of a request as it came, before any rewrite. @returns its length; -1: there is no usable host */
export function writeUrl(target: Buffer, head: Head, query: QueryFilter | undefined): number {
  const { buffer, targetStart, targetEnd } = head
  const field = head.hostEnd > head.hostStart ? -1 : originalHost(head)
  const start = field < 0 ? head.hostStart : head.valueStart(field)
  const end = field < 0 ? head.hostEnd : head.valueEnd(field)
  if (end === start || end - start > maxHostBytes) return -1
  let at = 0
  for (let i = start, inBrackets = false; i < end && (inBrackets || buffer[i] !== COLON); i++) {
    const byte = buffer[i]!
    inBrackets = byte === 0x5b || (inBrackets && byte !== 0x5d)
    target[at++] = byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte
  }
  if (head.targetEmpty) target[at++] = 0x2f
  return query === undefined
    ? copy(target, at, buffer, targetStart, targetEnd)
    : query.write(target, at, buffer, targetStart, targetEnd)
}

const hostName = ascii('host')

/** The Host field, even if a rewrite has replaced it. */
function originalHost(head: Head): number {
  return head.hostField >= 0 ? head.hostField : head.find(hostName)
}

/** One per worker. It is valid until the next `build` or `use`. */
export class RequestKey implements Lookup {
  readonly key = Buffer.alloc(maxTargetBytes + 5 * maxHostBytes + maxValueBytes)
  readonly variant = Buffer.alloc(maxValueBytes)
  urlBytes = 0
  keyBytes = 0
  #head!: Head
  #client!: Peer
  #url: Buffer | undefined

  /** Names the request for `selectVariant`. */
  use(head: Head, client: Peer): void {
    this.#head = head
    this.#client = client
  }

  /**
   * @param pool chosen by a split, a map or a script
   * @returns false: the request has no host, or its key is too long
   */
  build(
    head: Head,
    client: Peer,
    { scope, query, headers, cookies, includesRewrite }: KeyRules,
    pool = '',
    additions?: Additions,
  ): boolean {
    const { key } = this
    this.use(head, client)
    const arrived = additions?.hasUrlRules === true ? asArrived(head) : head
    let at = (this.urlBytes = writeUrl(key, arrived, query))
    if (at < 0) return false
    const limit = at + 3 * maxHostBytes + maxValueBytes
    key[at++] = LF
    at = put(key, at, scope)
    for (let i = 0; i < pool.length; i++) key[at++] = pool.charCodeAt(i)
    key[at++] = client.secure ? 1 : 0
    key[at++] = client.port >> 8
    key[at++] = client.port & 255
    // A member may treat another spelling of the host differently, so such a response must not reach other clients.
    const host = originalHost(head)
    if (host >= 0) at = append(key, at, limit, head.buffer, head.valueStart(host), head.valueEnd(host))
    at = append(key, at, limit, head.buffer, head.hostStart, head.hostEnd)
    if (!client.replaceForwarded) for (const name of forwardedUrl) at = this.#writeValues(key, at, limit, name)
    if (includesRewrite === true) {
      for (const part of [head.target, head.host])
        at = append(key, at, limit, Buffer.from(part ?? []), 0, part?.length ?? 0)
    }
    for (const name of headers) at = this.#writeValues(key, at, limit, name)
    for (const name of cookies) at = this.#writeCookies(at, limit, name)
    if (arrived !== head) at = this.#writeCurrentUrl(at, limit, query)
    if (additions !== undefined) at = this.#writeAdditions(at, limit, additions)
    this.keyBytes = at
    return at <= limit
  }

  /** A rule may have put a cookie into it, so it is a digest too. */
  #writeCurrentUrl(from: number, limit: number, query: QueryFilter | undefined): number {
    const url = (this.#url ??= Buffer.alloc(maxTargetBytes + 2 * maxHostBytes))
    const digest = hash('sha256', url.subarray(0, Math.max(0, writeUrl(url, this.#head, query))), 'buffer')
    return append(this.key, from, limit, digest, 0, digest.length)
  }

  /** As a digest, because the values may be credentials, and keys are written to disk. */
  #writeAdditions(from: number, limit: number, { wholeQuery, headers, cookies }: Additions): number {
    if (!wholeQuery && headers.length + cookies.length === 0) return from
    const { key } = this
    const { buffer, target, targetStart, targetEnd } = this.#head
    let at = from
    if (!wholeQuery) at = append(key, at, limit, buffer, 0, 0)
    else if (target === undefined) at = append(key, at, limit, buffer, targetStart, targetEnd)
    else at = append(key, at, limit, target, 0, target.length)
    for (const name of headers.map(ascii))
      at = this.#writeValues(key, append(key, at, limit, name, 0, name.length), limit, name)
    for (const name of cookies.map(ascii)) at = this.#writeCookies(at, limit, name)
    if (at > limit) return at
    const digest = hash('sha256', key.subarray(from, at), 'buffer')
    return append(key, from, limit, digest, 0, digest.length)
  }

  selectVariant(namesBytes: number): number {
    const { variant } = this
    let at = namesBytes
    for (let start = 0, end = 0; end < namesBytes; end++) {
      if (variant[end] !== LF) continue
      at = this.#writeValues(variant, at, variant.length, variant.subarray(start, end))
      start = end + 1
    }
    return at <= variant.length ? at : -1
  }

  /** Each line that the member gets under a name, and then an empty part. An absent field differs from an empty one. */
  #writeValues(target: Buffer, from: number, limit: number, name: Uint8Array): number {
    const head = this.#head
    const client = this.#client
    const { buffer, fields, added } = head
    const isAddress = equalsIgnoreCase(forwardedFor, 0, forwardedFor.length, name)
    let at = from
    for (let i = 0; i < head.count; i++) {
      const nameEnd = fields[i * fieldStride + 1]!
      if (!headerNameMatches(buffer, fields[i * fieldStride]!, nameEnd, name)) continue
      const isDropped = (requestDrops(head, client) & (1 << head.kinds[i]!)) !== 0
      if (
        isAddress ? client.replaceForwarded : isDropped || (connectionNames(head) && head.namedByConnection(buffer, i))
      )
        continue
      // Some members read `_` as `-` and others do not, so such a line counts with its name.
      const start = equalsIgnoreCase(buffer, fields[i * fieldStride]!, nameEnd, name)
        ? head.valueStart(i)
        : fields[i * fieldStride]!
      if (at < limit) target[at] = start > nameEnd ? COLON : 0x5f
      at = append(target, at + 1, limit, buffer, start, head.valueEnd(i))
    }
    for (let line = head.findAdded(name); line >= 0; line = head.findAdded(name, head.addedLineEnd(line)))
      at = append(target, at, limit, added, line, head.addedLineEnd(line) - 2)
    if (isAddress) at = append(target, at, limit, client.address, 0, client.address.length)
    const certificate = client.certificateFields
    if (certificate !== undefined && isCertificateField(name))
      at = append(target, at, limit, certificate, 0, certificate.length)
    return append(target, at, limit, buffer, 0, 0)
  }

  /** Every cookie of a name: members differ in which of several they take. */
  #writeCookies(from: number, limit: number, name: Uint8Array): number {
    const head = this.#head
    const { buffer } = head
    let at = from
    for (let field = head.find(cookieName); field >= 0; field = head.find(cookieName, field + 1)) {
      if (connectionNames(head) && head.namedByConnection(buffer, field)) continue
      for (let i = head.valueStart(field), end = head.valueEnd(field); i < end; i++) {
        while (i < end && buffer[i]! <= 0x20) i++
        const start = i
        while (i < end && buffer[i] !== 0x3b && buffer[i] !== 0x3d && buffer[i]! > 0x20) i++
        const isNamed = equalsIgnoreCase(buffer, start, i, name)
        while (i < end && buffer[i] !== 0x3b) i++
        if (isNamed) at = append(this.key, at, limit, buffer, start, i)
      }
    }
    return append(this.key, at, limit, buffer, 0, 0)
  }
}

const certificatePrefix = ascii('x-client-cert-')

function isCertificateField(name: Uint8Array): boolean {
  return certificatePrefix.every((byte, i) => name[i] === byte)
}

/** Writes a part if it ends within `limit`. @returns the position after it, written or not */
function append(target: Buffer, from: number, limit: number, source: Uint8Array, start: number, end: number): number {
  const to = from + end - start
  if (to >= limit) return to + 1
  for (let i = start, at = from; i < end; i++) target[at++] = source[i]!
  target[to] = LF
  return to + 1
}
