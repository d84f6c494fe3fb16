/** The head of a forward auth subrequest: a GET with the client's headers, and X-Forwarded-* about its request. */
import type { ForwardProvider } from '../schema.ts'
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii, copy, equalsIgnoreCase, headerNameMatches, put } from '../../../traffic/proxy/http/message/bytes.ts'
import { FieldKind, fieldStride, Head, maxFields } from '../../../traffic/proxy/http/message/head.ts'
import { connectionNames } from '../../../traffic/proxy/http/forwarding.ts'
import { isNormal, normalize, pathEndOf, type PathMode } from '../../../traffic/proxy/route/path.ts'
import { otherPaths } from '../../../traffic/proxy/rules/readings.ts'
import { usesHttps } from './browser.ts'

const crlf = ascii('\r\n')
const slash = ascii('/')
const authorization = ascii('authorization')
const methodName = ascii('X-Forwarded-Method')
const hostName = ascii('X-Forwarded-Host')
const uriStart = ascii('X-Forwarded-Uri: ')
const originalMethod = ascii('X-Original-Method')
const originalUri = ascii('X-Original-URI: ')
const originalHttp = ascii('X-Original-URL: http://')
const originalHttps = ascii('X-Original-URL: https://')
const protoHttp = ascii('X-Forwarded-Proto: http\r\n')
const protoHttps = ascii('X-Forwarded-Proto: https\r\n')
const forwardedHost = ascii('x-forwarded-host')

/** The codec passes these on, or replaces them, as it does for members. */
const copiedKinds =
  (1 << FieldKind.keep) |
  (1 << FieldKind.via) |
  (1 << FieldKind.forwardedFor) |
  (1 << FieldKind.forwardedOther) |
  (1 << FieldKind.clientCertificate)

/** Services read the first two to learn what was requested. The others would apply to the service's own response. */
const omittedPrefixes = ['x-forwarded-', 'x-original-', 'if-', 'range', 'accept-encoding', 'trailer'].map(ascii)

const noPaths: readonly string[] = []

let bytes = Buffer.alloc(0)
let subrequest: Head | undefined

/** The request line and a Host. */
export function startOf({ path, host }: ForwardProvider): Buffer {
  return ascii(`GET ${path} HTTP/1.1\r\nHost: ${host ?? ''}`)
}

/**
 * The other paths that a member may take the request's path for, such as `/admin` for `/%61dmin` or `/admin;x`. The
 * service must admit each of them too. @returns undefined: the path has dot segments or escapes that routes refuse too
 */
export function otherReadingsOf(head: Head, mode: PathMode): readonly string[] | undefined {
  const { buffer, targetStart } = head
  const end = pathEndOf(buffer, targetStart, head.targetEnd)
  if (mode === 'off' || isNormal(buffer, targetStart, end)) return noPaths
  const normal = Buffer.allocUnsafe(end - targetStart)
  const length = normalize(buffer, targetStart, end, normal, mode === 'forward')
  if (length < 0) return undefined
  const sent = mode === 'forward' ? normal.toString('latin1', 0, length) : undefined
  return otherPaths(head).filter((path) => path !== sent)
}

/**
 * @param start from `startOf`
 * @param path in place of the request's own
 * @returns valid until the next call; undefined: no Host, or too many fields
 */
export function subrequestHead(
  exchange: FilterExchange,
  head: Head,
  start: Buffer,
  provider: ForwardProvider,
  path?: string,
): Head | undefined {
  const { buffer, fields, hostStart, hostEnd } = head
  if (hostEnd === hostStart) return undefined
  const room = start.length + head.size + 64
  if (bytes.length < room) bytes = Buffer.allocUnsafeSlow(2 * room)
  let at = put(bytes, 0, start)
  if (provider.host === undefined) at = copy(bytes, at, buffer, hostStart, hostEnd)
  at = put(bytes, at, crlf)
  at = put(bytes, at, usesHttps(head, exchange.client) ? protoHttps : protoHttp)
  const hasOptions = connectionNames(head)
  for (let i = 0; i < head.count; i++) {
    if (!isCopied(head, i) || (hasOptions && head.namedByConnection(buffer, i))) continue
    at = put(bytes, copy(bytes, at, buffer, fields[i * fieldStride]!, head.valueEnd(i)), crlf)
  }
  const result = (subrequest ??= new Head())
  if (result.parseRequest(bytes, 0, put(bytes, at, crlf), maxFields) !== 0) return undefined
  result.addLines(head.added.subarray(0, head.addedLength))
  result.add(methodName, buffer, head.start, head.methodEnd)
  result.add(hostName, buffer, hostStart, hostEnd)
  addUri(result, exchange, head, path, uriStart)
  if (provider.originalHeaders === true) {
    result.add(originalMethod, buffer, head.start, head.methodEnd)
    addUri(result, exchange, head, path, originalUri)
    addUri(result, exchange, head, path, usesHttps(head, exchange.client) ? originalHttps : originalHttp, true)
  }
  return result
}

function isCopied({ buffer, fields, kinds }: Head, field: number): boolean {
  const start = fields[field * fieldStride]!
  const end = fields[field * fieldStride + 1]!
  const kind = kinds[field]!
  // As an identity header it is removed for members, but the service needs it.
  if (equalsIgnoreCase(buffer, start, end, authorization)) return true
  if ((copiedKinds & (1 << kind)) === 0) return false
  if (kind !== FieldKind.keep) return !equalsIgnoreCase(buffer, start, end, forwardedHost)
  for (let i = 0; i < omittedPrefixes.length; i++) {
    const prefix = omittedPrefixes[i]!
    if (headerNameMatches(buffer, start, Math.min(end, start + prefix.length), prefix)) return false
  }
  return true
}

/** With `normalizePath: forward`, the service judges the normalized path, because that is what the member gets. */
function addUri(
  result: Head,
  { action: { matcher } }: FilterExchange,
  head: Head,
  path: string | undefined,
  start: Buffer,
  withHost = false,
): void {
  const added = result.reserve(
    start.length + head.hostEnd - head.hostStart + 3 * (head.targetEnd - head.targetStart) + (path?.length ?? 0) + 3,
  )
  let at = put(added, result.addedLength, start)
  if (withHost) at = copy(added, at, head.buffer, head.hostStart, head.hostEnd)
  const queryStart = pathEndOf(head.buffer, head.targetStart, head.targetEnd)
  if (path !== undefined) at = put(added, at, ascii(path))
  else if (matcher.pathChanged) at = put(added, at, matcher.path.subarray(matcher.pathStart, matcher.pathEnd))
  else if (head.targetEmpty) at = put(added, at, slash)
  else at = copy(added, at, head.buffer, head.targetStart, queryStart)
  at = copy(added, at, head.buffer, queryStart, head.targetEnd)
  result.addedLength = put(added, at, crlf)
}
