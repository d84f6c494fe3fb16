/** Hashes of a request, by which bans recognize its repetition. They are small integers, so they need no allocation. */
import { ascii, equalsIgnoreCase, find } from '../../../traffic/proxy/http/message/bytes.ts'
import { fieldStride, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { KeyHash } from '../../../traffic/proxy/shared/rate-table.ts'

/** The `targetHash` of `/v2/`, where a registry client fetches the challenge for all its other requests. */
export const registryPing = 0
/** The `inputHash` of a head that has no place for a password. */
export const noInput = 0

/** Headers of clients and proxies that have a fixed meaning other than credentials. */
const standardHeaders = `host connection keep-alive te upgrade http2-settings expect content-length content-type
  transfer-encoding user-agent accept accept-charset accept-encoding accept-language cache-control pragma priority range
  if-range if-match if-none-match if-modified-since origin referer dnt sec-gpc upgrade-insecure-requests sec-ch-ua
  sec-ch-ua-mobile sec-ch-ua-platform sec-fetch-dest sec-fetch-mode sec-fetch-site sec-fetch-user depth git-protocol
  docker-distribution-api-version via forwarded x-forwarded-for x-forwarded-host x-forwarded-port x-forwarded-proto
  x-real-ip x-request-id traceparent tracestate x-amzn-trace-id x-amz-cf-id cdn-loop cf-connecting-ip cf-ipcountry
  cf-ray cf-visitor`
const headersByLength = Map.groupBy(standardHeaders.split(/\s+/).map(ascii), ({ length }) => length)
const gitQueries = ['?service=git-upload-pack', '?service=git-receive-pack'].map(ascii)
const pingPath = ascii('/v2/')
const questionMark = 0x3f
const cacheBusters = ['?_=', '&_='].map(ascii)

/** Hashes the method, host, path and query. */
export function targetHash(head: Head, hash: KeyHash): number {
  const { buffer, targetStart } = head
  const targetEnd = endOfTarget(head)
  if (equalsIgnoreCase(buffer, targetStart, targetEnd, pingPath)) return registryPing
  hash.begin(head.method)
  hash.bytes(buffer, head.hostStart, head.hostEnd)
  hash.bytes(buffer, targetStart, targetEnd)
  return finish(hash)
}

/** Hashes the parts of a head that may hold a password: the query, cookies, credentials and unknown headers. */
export function inputHash(head: Head, hash: KeyHash): number {
  const { buffer, fields, count, targetStart } = head
  const targetEnd = endOfTarget(head)
  const query = find(buffer, questionMark, targetStart, targetEnd)
  let hasInput = query >= 0 && !isOneOf(gitQueries, buffer, query, targetEnd)
  hash.begin(0)
  if (hasInput) hash.bytes(buffer, query, targetEnd)
  for (let at = 0; at < count * fieldStride; at += fieldStride) {
    const start = fields[at]!
    const nameEnd = fields[at + 1]!
    const names = headersByLength.get(nameEnd - start)
    if (names !== undefined && isOneOf(names, buffer, start, nameEnd)) continue
    hash.bytes(buffer, start, fields[at + 3]!)
    hasInput = true
  }
  return hasInput ? finish(hash) : noInput
}

/** Leaves out a last parameter such as `_=1700000000000`, which scripts add to a poll so that no cache responds. */
function endOfTarget({ buffer, targetStart, targetEnd }: Head): number {
  let digits = targetEnd
  while (digits > targetStart && buffer[digits - 1]! >= 0x30 && buffer[digits - 1]! <= 0x39) digits--
  const start = digits - cacheBusters[0]!.length
  return digits < targetEnd && start > targetStart && isOneOf(cacheBusters, buffer, start, digits) ? start : targetEnd
}

function isOneOf(texts: readonly Buffer[], buffer: Buffer, start: number, end: number): boolean {
  for (const text of texts) if (equalsIgnoreCase(buffer, start, end, text)) return true
  return false
}

function finish(hash: KeyHash): number {
  hash.end()
  return hash.low >> 1 || 1
}
