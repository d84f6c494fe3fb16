/** A request head as if it had come with another target or host, for selecting its route again. */
import { ascii, isHost, isTarget } from './bytes.ts'
import { fieldStride, Head, maxTargetBytes } from './head.ts'

/** How often the route of one request can be selected again. */
export const maxReroutes = 10

const hostName = ascii('host')
const hostLine = ascii('Host: ')
const slash = ascii('/')
const crlf = ascii('\r\n')
const versions = [ascii(' HTTP/1.0\r\n'), ascii(' HTTP/1.1\r\n')]

/**
 * The copy owns its bytes, and keeps the edits of fields. A missing target or host is the one that a member would get.
 * @returns a text: the error for the request
 */
export function retarget(
  head: Head,
  target: Uint8Array = head.target ?? targetOf(head),
  host: Uint8Array = head.host ?? head.buffer.subarray(head.hostStart, head.hostEnd),
): Head | 'bad-request' | 'target-too-long' {
  if (target.length > maxTargetBytes) return 'target-too-long'
  if (
    target[0] !== slash[0] ||
    target.some((byte) => isTarget[byte] !== 1) ||
    (host.length > 0 && !isHost(Buffer.from(host), 0, host.length))
  )
    return 'bad-request'
  const { buffer, fields, count } = head
  const lineStart = (field: number): number => (field < count ? fields[field * fieldStride]! : head.end - crlf.length)
  const found = head.find(hostName)
  const hostField = found < 0 ? count : found
  const bytes = Buffer.concat([
    buffer.subarray(head.start, head.methodEnd + 1),
    target,
    versions[host.length === 0 && found < 0 ? 0 : 1]!,
    buffer.subarray(lineStart(0), lineStart(hostField)),
    ...(host.length === 0 && found < 0 ? [] : [hostLine, host, crlf]),
    buffer.subarray(lineStart(hostField + 1), head.end),
  ])
  const next = new Head(count + 1)
  if (next.parseRequest(bytes, 0, bytes.length, count + 1) !== 0) return 'bad-request'
  for (let field = 0; field < count; field++) if (field !== hostField) next.kinds[field] = head.kinds[field]!
  next.addLines(head.added.subarray(0, head.addedLength))
  next.originalTarget = head.originalTarget ?? targetOf(head).toString('latin1')
  next.originalHost = head.originalHost
  next.beforeRules = head.beforeRules
  next.ownFrom = head.ownFrom
  next.variables = head.variables
  next.readings = head.readings?.map((other) => retarget(other, target, host)).filter((other) => other instanceof Head)
  const { major, minor, grpc, chunked, contentLength, upgrade, expectContinue } = head
  return Object.assign(next, { major, minor, grpc, chunked, contentLength, upgrade, expectContinue })
}

/** The request with the target and host that the client sent, for a URL that the client will ask for again. */
export function asArrived(head: Head): Head {
  const { originalTarget: target, originalHost: host } = head
  if (target === undefined && host === undefined) return head
  const arrived = retarget(head, target === undefined ? undefined : ascii(target), host ? ascii(host) : undefined)
  return typeof arrived === 'string' ? head : arrived
}

function targetOf({ buffer, targetStart, targetEnd, targetEmpty }: Head): Buffer {
  const target = buffer.subarray(targetStart, targetEnd)
  return targetEmpty ? Buffer.concat([slash, target]) : target
}
