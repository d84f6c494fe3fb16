/** Classes of bytes in HTTP/1.1 messages (RFC 9110 §5.6, RFC 9112 §3 and §5), and comparisons in place. */
export { copy } from '../../../../base/bytes/words.ts'

/** tchar: what method and field names are made of. */
export const isToken = new Uint8Array(256)
for (const char of "!#$%&'*+-.^_`|~0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")
  isToken[char.charCodeAt(0)] = 1

/** Field values: visible characters, space, tab, obs-text. No other controls: not CR, LF, NUL, DEL. */
export const isFieldValue = new Uint8Array(256)
for (let byte = 0x20; byte < 0x100; byte++) if (byte !== 0x7f) isFieldValue[byte] = 1
isFieldValue[0x09] = 1

/** Request targets: visible ASCII. */
export const isTarget = new Uint8Array(256)
for (let byte = 0x21; byte < 0x7f; byte++) isTarget[byte] = 1
// A fragment never travels in a request.
isTarget[0x23] = 0

/** Value of a hexadecimal digit, or -1. */
export const hexValue = new Int8Array(256).fill(-1)
for (let digit = 0; digit < 10; digit++) hexValue[0x30 + digit] = digit
for (let digit = 0; digit < 6; digit++) {
  hexValue[0x41 + digit] = 10 + digit
  hexValue[0x61 + digit] = 10 + digit
}

/**
 * Host (RFC 9110 §7.2): a registered name, an IPv4 address or a bracketed IPv6 address, with an optional port. The
 * grammar allows a comma, but a reader that joins fields would see two hosts, so it is refused.
 */
const isHostByte = new Uint8Array(256)
for (const char of "-._~!$&'()*+;=%:[]0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")
  isHostByte[char.charCodeAt(0)] = 1

/** The first whole match in `[start, end)`, or -1. Never reads past `end`: 50 MB of other connections may follow. */
export function find(buffer: Buffer, what: number | Uint8Array, start: number, end: number): number {
  return buffer.indexOf(what, start, end)
}

const emptyLine = Buffer.from('\r\n\r\n')
/** Up to here a search in JavaScript is cheaper than a native call. */
const shortHeadBytes = 256

/** Where the first CRLF CRLF in `[start, end)` begins; -1: nowhere. */
export function findEmptyLine(buffer: Buffer, start: number, end: number): number {
  if (end - start > shortHeadBytes) return find(buffer, emptyLine, start, end)
  // `at` is the last of the four bytes. No match can include a byte above CR.
  for (let at = start + 3; at < end; at += buffer[at]! > 0x0d ? 4 : 1)
    if (buffer[at] === 0x0a && buffer[at - 1] === 0x0d && buffer[at - 2] === 0x0a && buffer[at - 3] === 0x0d)
      return at - 3
  return -1
}

/** Whether `[start, end)` is a host with an optional port. Empty is no host. */
export function isHost(buffer: Buffer, start: number, end: number): boolean {
  if (start >= end) return false
  let at = start
  if (buffer[at] === 0x5b) {
    const close = find(buffer, 0x5d, at, end)
    if (close < 0 || close === at + 1) return false
    for (let i = at + 1; i < close; i++)
      if (hexValue[buffer[i]!]! < 0 && buffer[i] !== 0x3a && buffer[i] !== 0x2e) return false
    at = close + 1
    if (at === end) return true
    if (buffer[at] !== 0x3a) return false
  } else {
    while (at < end && buffer[at] !== 0x3a) {
      const byte = buffer[at]!
      if (isHostByte[byte] === 0 || byte === 0x5b || byte === 0x5d) return false
      at++
    }
    if (at === start) return false
    if (at === end) return true
  }
  // A port: up to five digits (an empty one is allowed by the grammar).
  if (end - at > 6) return false
  for (let i = at + 1; i < end; i++) if (buffer[i]! < 0x30 || buffer[i]! > 0x39) return false
  return true
}

/** Compares `[start, end)` with a lower-case name, ignoring case. */
export function equalsIgnoreCase(buffer: Buffer, start: number, end: number, lower: Uint8Array): boolean {
  if (end - start !== lower.length) return false
  for (let i = 0; i < lower.length; i++) {
    let byte = buffer[start + i]!
    if (byte >= 0x41 && byte <= 0x5a) byte |= 0x20
    if (byte !== lower[i]) return false
  }
  return true
}

/**
 * Like `equalsIgnoreCase`, for names that a client must not be able to send. `-`, `_` and `.` are equal, as they are to
 * servers that turn field names into variables (RFC 3875 §4.1.18, PHP).
 */
export function headerNameMatches(buffer: Buffer, start: number, end: number, lower: Uint8Array): boolean {
  if (end - start !== lower.length) return false
  for (let i = 0; i < lower.length; i++) {
    let byte = buffer[start + i]!
    if (byte >= 0x41 && byte <= 0x5a) byte |= 0x20
    if (byte !== lower[i] && !(isSeparator(byte) && isSeparator(lower[i]!))) return false
  }
  return true
}

function isSeparator(byte: number): boolean {
  return byte === 0x2d || byte === 0x5f || byte === 0x2e
}

/** Bytes of an ASCII text. */
export function ascii(text: string): Buffer {
  return Buffer.from(text, 'latin1')
}

/** As `ascii`, for a short text that a connection keeps. A part of Node's buffer pool would keep all of that alive. */
export function unpooledAscii(text: string): Buffer {
  const bytes = Buffer.alloc(text.length)
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i)
  return bytes
}

/** Writes `bytes` at `at`. @returns the position after them */
export function put(target: Buffer, at: number, bytes: Uint8Array): number {
  // Short: a loop costs less than a call into native code.
  const { length } = bytes
  if (length > 8) target.set(bytes, at)
  else for (let i = 0; i < length; i++) target[at + i] = bytes[i]!
  return at + length
}

/** Parses digits only; -1 for anything else. Up to 15 digits are exact as a number. */
export function decimal(buffer: Buffer, start: number, end: number, maxDigits = 15): number {
  if (end === start || end - start > maxDigits) return -1
  let value = 0
  for (let i = start; i < end; i++) {
    const digit = buffer[i]! - 0x30
    if (digit < 0 || digit > 9) return -1
    value = value * 10 + digit
  }
  return value
}
