/** What a login needs to know about a browser's request, and the replies that send the browser elsewhere. */
import { ascii, equalsIgnoreCase } from '../../../traffic/proxy/http/message/bytes.ts'
import { localReply, type LocalReply } from '../../../traffic/proxy/http/message/errors.ts'
import { Method, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { Peer } from '../../../traffic/proxy/http/stream.ts'

const forwardedProto = ascii('x-forwarded-proto')
const fetchMode = ascii('sec-fetch-mode')
const fetchSite = ascii('sec-fetch-site')
const accept = ascii('accept')
const https = ascii('https')

/** Whether the browser uses https. A trusted proxy in front knows that better than this connection does. */
export function usesHttps(head: Head, client: Peer): boolean {
  // With `clientAddress`, `secure` already reflects the header.
  const field = client.replaceForwarded || client.isTrustedProxy === true ? -1 : head.find(forwardedProto)
  if (field < 0) return client.secure
  const start = head.valueStart(field)
  return equalsIgnoreCase(head.buffer, start, Math.min(start + https.length, head.valueEnd(field)), https)
}

/** Scheme, host and port as a browser writes them; undefined: the request has no usable host. */
export function originOf(head: Head, client: Peer): string | undefined {
  const host = head.originalHost ?? head.buffer.toString('latin1', head.hostStart, head.hostEnd)
  return URL.parse(`${usesHttps(head, client) ? 'https' : 'http'}://${host}`)?.origin
}

/** Path and query as the client sent them. */
export function targetOf(head: Head): string {
  return (
    head.originalTarget ??
    (head.targetEmpty ? '/' : '') + head.buffer.toString('latin1', head.targetStart, head.targetEnd)
  )
}

/** A login cookie has to hold it, and a sign-in URL grows to three times its length. */
const maxReturnBytes = 2000

/** The target if it fits, else only its path, else the root. */
export function shortenTarget(target: string, maxBytes: number): string {
  const shortened = Buffer.byteLength(target) > maxBytes ? target.split('?', 1)[0]! : target
  return Buffer.byteLength(shortened) > maxBytes || !shortened.startsWith('/') ? '/' : shortened
}

/** Where a user returns after a login. */
export const returnTargetOf = (head: Head): string => shortenTarget(targetOf(head), maxReturnBytes)

/** Whether a browser is loading a page, so that a user can log in and return. Plain HTTP has no Sec-Fetch-Mode. */
export function isNavigation(head: Head): boolean {
  if ((head.method !== Method.get && head.method !== Method.head) || head.upgrade) return false
  const mode = head.firstValue(fetchMode)
  return mode === undefined ? head.firstValue(accept)?.includes('text/html') === true : mode === 'navigate'
}

/** Whether the browser says that a page of another site has caused the request. */
export const isCrossSite = (head: Head): boolean => head.firstValue(fetchSite) === 'cross-site'

/** @param fields further lines of `name: value` and CRLF */
export function redirectTo(location: string, fields = ''): LocalReply {
  return localReply(302, '', '', `Location: ${location}\r\nCache-Control: no-store\r\n${fields}`)
}
