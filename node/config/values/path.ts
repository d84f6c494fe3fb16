/**
 * The canonical form of a URL path, in which requests are compared with configured paths: printable ASCII is decoded,
 * every other byte is an upper-case escape, and `//` is `/`. Only `%`, `/`, `?` and `#` keep their escapes. Pure.
 */

const slash = 0x2f
const backslash = 0x5c
const percent = 0x25
const semicolon = 0x3b

/** Options of `CanonicalPath.read`, as bits. The first four are the points on which servers disagree. */
export const Reading = {
  /** `%2F` separates segments. */
  encodedSlash: 1,
  /** `\` and `%5C` separate segments. */
  backslash: 2,
  /** Parameters are dropped before decoding: from a `;` to the next `/`. */
  parameters: 4,
  /** Parameters are dropped after decoding: from a `;` or `%3B` to the next separator. */
  decodedParameters: 8,
  /** Letters become lower case. */
  ignoreCase: 16,
  /** Nothing is decoded or merged. */
  verbatim: 32,
} as const

const hexDigits = '0123456789ABCDEF'

/** The value of a hexadecimal digit, or -1. */
export function hex(byte: number | undefined): number {
  if (byte === undefined) return -1
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30
  const lower = byte | 0x20
  return lower >= 0x61 && lower <= 0x66 ? lower - 0x57 : -1
}

/** The byte that an escape at `at` stands for, or -1. */
export function escapedByte(buffer: Uint8Array, at: number, end: number): number {
  if (at + 2 >= end) return -1
  const high = hex(buffer[at + 1])
  const low = hex(buffer[at + 2])
  return high < 0 || low < 0 ? -1 : high * 16 + low
}

/** A reusable buffer for the canonical form of one path of less than 64 KiB. */
export class CanonicalPath {
  bytes: Uint8Array = new Uint8Array(0)
  length = 0
  /** For each byte of `bytes`: the length of the source up to the end of the character that it came from. */
  sourceLengths: Uint16Array = new Uint16Array(0)
  /** The bits of `Reading` that make a difference for the source. Complete only if it was read without any of them. */
  ambiguities = 0

  /** @param reading bits of `Reading` */
  read(source: Uint8Array, start: number, end: number, reading: number): void {
    this.#reset(3 * (end - start))
    const ignoresCase = (reading & Reading.ignoreCase) !== 0
    const decodes = (reading & Reading.verbatim) === 0
    let inParameter = false
    for (let at = start; at < end;) {
      const from = at
      const escaped = decodes && source[at] === percent ? escapedByte(source, at, end) : -1
      let byte = escaped < 0 ? source[at]! : escaped
      at += escaped < 0 ? 1 : 3
      if (ignoresCase && byte >= 0x41 && byte <= 0x5a) byte |= 0x20
      if (!decodes) {
        this.#put(byte, at - start)
        continue
      }
      const ambiguity = ambiguityOf(byte, escaped >= 0)
      this.ambiguities |= ambiguity
      const applies = (ambiguity & reading) !== 0
      if (source[from] === slash || (applies && byte !== semicolon)) {
        if (inParameter && source[from] !== slash && (reading & Reading.decodedParameters) === 0) continue
        inParameter = false
        if (this.length === 0 || this.bytes[this.length - 1] !== slash) this.#put(slash, at - start)
      } else if (applies || inParameter) inParameter = true
      else {
        const folded = ignoresCase && escaped >= 0xc2 ? this.#putLowerCase(source, start, from, end) : 0
        if (folded > 0) at = from + folded
        else this.#putCharacter(byte, at - start)
      }
    }
  }

  #reset(size: number): void {
    this.length = 0
    this.ambiguities = 0
    if (this.bytes.length >= size) return
    this.bytes = new Uint8Array(Math.max(size, 2 * this.bytes.length))
    this.sourceLengths = new Uint16Array(this.bytes.length)
  }

  #put(byte: number, sourceLength: number): void {
    this.sourceLengths[this.length] = sourceLength
    this.bytes[this.length++] = byte
  }

  #putCharacter(byte: number, sourceLength: number): void {
    const isDelimiter = byte === percent || byte === slash || byte === 0x3f || byte === 0x23
    if (byte > 0x20 && byte < 0x7f && !isDelimiter) return this.#put(byte, sourceLength)
    this.#put(percent, sourceLength)
    this.#put(hexDigits.charCodeAt(byte >> 4), sourceLength)
    this.#put(hexDigits.charCodeAt(byte & 15), sourceLength)
  }

  /** Writes the escaped UTF-8 character at `from` in lower case. @returns its source length; 0: not UTF-8 */
  #putLowerCase(source: Uint8Array, start: number, from: number, end: number): number {
    const lead = escapedByte(source, from, end)
    const count = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4
    let code = lead & (0x7f >> count)
    for (let at = from + 3; at < from + 3 * count; at += 3) {
      const byte = source[at] === percent ? escapedByte(source, at, end) : -1
      if (byte >> 6 !== 2) return 0
      code = (code << 6) | (byte & 0x3f)
    }
    if (lead > 0xf4 || code > 0x10ffff || utf8Length(code) !== count) return 0
    const lower = lowerCaseOf(code)
    const last = utf8Length(lower) - 1
    const sourceLength = from + 3 * count - start
    this.#putCharacter(last === 0 ? lower : ((0xff80 >> last) & 0xff) | (lower >> (6 * last)), sourceLength)
    for (let i = last - 1; i >= 0; i--) this.#putCharacter(0x80 | ((lower >> (6 * i)) & 0x3f), sourceLength)
    return 3 * count
  }
}

/** The bits of `Reading` that give a character a special meaning. */
function ambiguityOf(byte: number, isEscaped: boolean): number {
  if (byte === semicolon) return Reading.decodedParameters | (isEscaped ? 0 : Reading.parameters)
  if (byte === backslash) return Reading.backslash
  return byte === slash && isEscaped ? Reading.encodedSlash : 0
}

const utf8Length = (code: number): number => (code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4)

/** Via upper case, as Java and Windows compare: `ſ` is `s`, and `ς` is `σ`. `ß` stays, as `SS` is two letters. */
function lowerCaseOf(code: number): number {
  const character = String.fromCodePoint(code)
  const upper = character.toUpperCase()
  return (upper.length === character.length ? upper : character).toLowerCase().codePointAt(0)!
}

/** Requests with one are refused or resolved before routes see them. */
export const dotSegment = /(\/|%2f)(\.|%2e){1,2}(\/|%2f|$)/i

/** Percent-encodes non-ASCII characters, as browsers do. Spaces and invisible characters are left as they are. */
export function encodeNonAscii(text: string): string {
  return text.replace(/[^\p{ASCII}\p{Z}\p{C}]+/gu, encodeURIComponent)
}

/** The canonical form of a path given as text. @param reading bits of `Reading` */
export function canonicalPath(text: string, reading = 0): string {
  if (reading === 0 && !/[^!"$&->@-~]|\/\//.test(text)) return text
  const source = new TextEncoder().encode(text)
  const path = new CanonicalPath()
  path.read(source, 0, source.length, reading)
  return new TextDecoder().decode(path.bytes.subarray(0, path.length))
}

const characterClass = String.raw`\[\^?(?:\\.|[^\]\\])*\]`
const typedToken = new RegExp(String.raw`${characterClass}|\\.|(\P{ASCII})(?=([?*+{])?)`, 'gu')
const pathToken = new RegExp(
  String.raw`${characterClass}|((?:\\?%[\da-fA-F]{2})+)(?![?*+{])|(\\? )|\\x([01][\da-fA-F]|20|[89a-fA-F][\da-fA-F])|\\.`,
  'g',
)

/** `encodeNonAscii` for a regular expression. Character classes match single bytes, and are left as they are. */
export function encodeNonAsciiInPattern(pattern: string): string {
  return pattern.replace(typedToken, (token, character?: string, quantifier?: string) => {
    if (character === undefined) return token
    return quantifier === undefined ? encodeNonAscii(character) : `(?:${encodeNonAscii(character)})`
  })
}

/** A regular expression with its literal escapes, spaces and non-ASCII bytes in canonical form. */
export function canonicalPathPattern(pattern: string, reading = 0): string {
  return pattern.replace(pathToken, (token, escapes?: string, space?: string, byte?: string) => {
    if (escapes !== undefined)
      return canonicalPath(escapes.replaceAll('\\', ''), reading).replace(/[$()*+.[\\\]^{|}]/g, '\\$&')
    if (space !== undefined) return '(?:%20)'
    return byte === undefined ? token : `(?:%${byte.toUpperCase()})`
  })
}

/** Strips trailing slashes, so that `/api/` and `/api` compare as the same prefix. */
export const withoutSlash = (path: string): string => path.replace(/\/+$/, '')
