/**
 * The method, host and path of a request as the top lists and the live view show them: visible ASCII only, truncated,
 * and without the query string or path parameters, which can hold secrets.
 */
import type { RequestNote } from '../../../observe/access-log/access-line.ts'
import { maxHostLength, maxPathLength } from '../../../observe/requests/limits.ts'

const maxMethodLength = 16
const hexDigits = '0123456789ABCDEF'

const isVisible = (byte: number): boolean => byte > 0x20 && byte < 0x7f
/** `?`, `#` or `;`. */
const endsPath = (byte: number): boolean => byte === 0x3f || byte === 0x23 || byte === 0x3b
const lowerCase = (byte: number): number => (byte >= 0x41 && byte <= 0x5a ? byte + 0x20 : byte)

function textOf(bytes: Buffer, start: number, end: number, limit: number): string {
  return bytes
    .toString('latin1', start, Math.min(end, start + limit))
    .replaceAll(/[^!-~]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`)
    .slice(0, limit)
}

export function methodOf(note: RequestNote | undefined): string {
  return note === undefined ? '' : textOf(note.bytes, 0, note.methodEnd, maxMethodLength)
}

export function hostOf(note: RequestNote | undefined): string {
  return note === undefined ? '' : textOf(note.bytes, note.targetEnd, note.hostEnd, maxHostLength).toLowerCase()
}

export function pathOf(note: RequestNote | undefined): string {
  if (note === undefined || note.methodEnd === 0) return ''
  const { bytes, methodEnd: start } = note
  const last = Math.min(note.targetEnd, start + maxPathLength)
  let end = start
  while (end < last && !endsPath(bytes[end]!)) end++
  return end === start ? '/' : textOf(bytes, start, end, maxPathLength)
}

// The comparisons below run for every request while the live view is open, so they make no strings.

export function bytesEqual(bytes: Uint8Array, length: number, text: string): boolean {
  if (length !== text.length) return false
  for (let i = 0; i < length; i++) if (bytes[i] !== text.charCodeAt(i)) return false
  return true
}

export function hostStartsWith({ bytes, targetEnd, hostEnd }: RequestNote, prefix: string): boolean {
  if (hostEnd - targetEnd < prefix.length) return false
  for (let i = 0; i < prefix.length; i++)
    if (lowerCase(bytes[targetEnd + i]!) !== lowerCase(prefix.charCodeAt(i))) return false
  return true
}

/** Never looks beyond the path: a filter must not be able to guess a query string. */
export function pathStartsWith({ bytes, methodEnd, targetEnd }: RequestNote, prefix: string): boolean {
  for (let at = methodEnd, i = 0; i < prefix.length; at++) {
    if (at >= targetEnd || endsPath(bytes[at]!)) return false
    const byte = bytes[at]!
    if (isVisible(byte)) {
      if (byte !== prefix.charCodeAt(i++)) return false
    } else if (prefix[i++] !== '%' || prefix[i++] !== hexDigits[byte >> 4] || prefix[i++] !== hexDigits[byte & 15])
      return false
  }
  return true
}
