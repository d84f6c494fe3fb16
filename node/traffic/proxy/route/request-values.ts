/** Finds a header, cookie or query parameter by name, and notes when members could read another value. */
import { ascii } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'
import { pathEndOf } from './path.ts'
import { decode, same } from './rules.ts'

/** How a member may read a request: which of repeated values it takes, and how it splits the path. */
export const Reading = { first: 1, last: 2, separators: 4, parameters: 8, spellings: 16 } as const

/** Besides the usual one, in which repeated headers are joined and the first cookie or parameter counts. */
export const alternativeReadings: readonly number[] = [Reading.first, Reading.last]
  .flatMap((value) =>
    [0, Reading.separators, Reading.parameters, Reading.separators | Reading.parameters].map((path) => value | path),
  )
  .concat(Reading.spellings)

const cookieName = ascii('cookie')

export class RequestValues {
  reading = 0
  /** A value that was read is repeated, or has another spelling. */
  isAmbiguous = false
  #decoded: Buffer | undefined

  /** @param name in lower case */
  header(head: Head, name: Uint8Array): string {
    let found: string | undefined
    for (let field = head.find(name); field >= 0; field = head.find(name, field + 1)) {
      const value = head.valueAt(field)
      const chosen = this.#choose(found, value)
      if (found === undefined || this.reading !== 0) found = chosen
      else found += `${cookieName.equals(name) ? ';' : ','} ${value}`
    }
    // To a CGI application, `X_Key` is `X-Key`.
    for (let field = head.findAnySpelling(name); field >= 0; field = head.findAnySpelling(name, field + 1)) {
      if (head.find(name, field) === field) continue
      this.isAmbiguous = true
      if (this.reading === Reading.spellings) found = head.valueAt(field)
    }
    return found ?? ''
  }

  cookie(head: Head, name: Uint8Array): string {
    const { buffer } = head
    let found: string | undefined
    for (let field = head.find(cookieName); field >= 0; field = head.find(cookieName, field + 1)) {
      for (let at = head.valueStart(field), end = head.valueEnd(field); at < end;) {
        while (at < end && buffer[at]! <= 0x20) at++
        const stop = indexOf(buffer, 0x3b, at, end)
        const equals = indexOf(buffer, 0x3d, at, stop)
        if (equals < stop && same(buffer, at, equals, name)) {
          let last = stop
          while (buffer[last - 1]! <= 0x20) last--
          found = this.#choose(found, buffer.toString('latin1', equals + 1, last))
        }
        at = stop + 1
      }
    }
    return found ?? ''
  }

  /** The decoded value of a query parameter. */
  parameter({ buffer, targetStart, targetEnd }: Head, name: Uint8Array): string {
    if (this.#decoded === undefined || this.#decoded.length < targetEnd - targetStart)
      this.#decoded = Buffer.alloc(targetEnd - targetStart)
    const text = this.#decoded
    let found: string | undefined
    for (let at = pathEndOf(buffer, targetStart, targetEnd) + 1; at < targetEnd;) {
      const stop = indexOf(buffer, 0x26, at, targetEnd)
      const equals = indexOf(buffer, 0x3d, at, stop)
      if (same(text, 0, decode(buffer, at, equals, text), name))
        found = this.#choose(found, text.toString('latin1', 0, decode(buffer, equals + 1, stop, text)))
      at = stop + 1
    }
    return found ?? ''
  }

  #choose(earlier: string | undefined, value: string): string {
    if (earlier === undefined) return value
    this.isAmbiguous = true
    return (this.reading & Reading.last) === 0 ? earlier : value
  }
}

/** @returns `end` if the byte is not there */
function indexOf(buffer: Buffer, byte: number, start: number, end: number): number {
  let at = start
  while (at < end && buffer[at] !== byte) at++
  return at
}
