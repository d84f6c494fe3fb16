/**
 * Persistence by a prefix in the application's cookie: the member sets `ID=value`, and the client holds
 * `ID=prefix~value`. This is the format of HAProxy's `cookie ID prefix`, so each accepts the other's cookies.
 */
import { ascii, find } from '../http/message/bytes.ts'
import { FieldKind, fieldStride, type Head } from '../http/message/head.ts'
import type { PoolPlan } from '../route/table.ts'
import { startsWithPair } from './cookie-pairs.ts'
import type { PoolPersistence, Stick } from './stick.ts'

const SPACE = 0x20
const TAB = 0x09
const SEMICOLON = 0x3b
const TILDE = 0x7e

const cookieField = ascii('cookie')
const setCookieField = ascii('set-cookie')
const setCookieName = ascii('Set-Cookie')

export class PrefixCookie implements PoolPersistence {
  readonly #name: Uint8Array
  /** For each member, with the tilde. */
  readonly #prefixes: readonly Buffer[]
  readonly #members = new Map<string, number>()

  constructor({ persistence, members }: PoolPlan) {
    this.#name = ascii(persistence!.cookieName)
    const sharing = Map.groupBy(members, ({ name, cookiePrefix = name }) => cookiePrefix)
    this.#prefixes = members.map(({ name, cookiePrefix = name }, index) => {
      // Both forms are always accepted, because a DNS name may gain or lose addresses.
      const unique = `${cookiePrefix}/${name}`
      this.#members.set(unique, index)
      if (!this.#members.has(cookiePrefix)) this.#members.set(cookiePrefix, index)
      return ascii(`${sharing.get(cookiePrefix)!.length > 1 ? unique : cookiePrefix}~`)
    })
  }

  read(stick: Stick, head: Head, buffer: Buffer): void {
    stick.reset()
    this.#stripAll(stick, head, buffer)
  }

  /** A copy of the request with the cookie that a member gets. */
  withoutPrefix(head: Head): Head {
    const copy = head.retain()
    this.#stripAll({ named: -1 }, copy, copy.buffer)
    return copy
  }

  #stripAll(stick: Pick<Stick, 'named'>, head: Head, buffer: Buffer): void {
    for (let field = head.find(cookieField); field >= 0; field = head.find(cookieField, field + 1)) {
      const oldEnd = head.valueEnd(field)
      const end = this.#strip(stick, buffer, head.valueStart(field), oldEnd)
      // Codecs copy whole lines, so spaces pad the value (RFC 9110 §5.5).
      buffer.fill(SPACE, end, oldEnd)
      head.fields[field * fieldStride + 3] = end
    }
    // A filter that edits cookies has moved them to the overlay.
    for (let at = head.findAdded(cookieField); at >= 0; at = head.findAdded(cookieField, head.addedLineEnd(at))) {
      const oldEnd = head.addedLineEnd(at) - 2
      const end = this.#strip(stick, head.added, at + cookieField.length + 1, oldEnd)
      head.added.copyWithin(end, oldEnd, head.addedLength)
      head.addedLength -= oldEnd - end
    }
  }

  /**
   * Removes the prefixes from a list of cookies in place. An unknown prefix is removed too: its member may have left,
   * and the others may share its sessions. @returns the new end
   */
  #strip(stick: Pick<Stick, 'named'>, buffer: Buffer, start: number, end: number): number {
    let to = start
    let from = start
    for (let at = start; at < end; at++) {
      const pairStart = skipSpace(buffer, at, end)
      while (at < end && buffer[at] !== SEMICOLON) at++
      if (!startsWithPair(buffer, pairStart, at, this.#name)) continue
      const valueStart = pairStart + this.#name.length + 1
      const tilde = find(buffer, TILDE, valueStart, at)
      if (tilde < 0) continue
      if (stick.named < 0) stick.named = this.#members.get(buffer.toString('latin1', valueStart, tilde)) ?? -1
      if (to < from) buffer.copyWithin(to, from, valueStart)
      to += valueStart - from
      from = tilde + 1
    }
    if (to < from) buffer.copyWithin(to, from, end)
    return to + end - from
  }

  readAddress(stick: Stick): void {
    stick.reset()
  }

  chosen(): boolean {
    return true
  }

  onResponse(_stick: Stick, index: number, head: Head): void {
    // After a failed retry, the index may belong to an earlier version of the pool.
    const prefix = this.#prefixes[index]
    if (prefix === undefined) return
    const { buffer } = head
    for (let field = head.find(setCookieField); field >= 0; field = head.find(setCookieField, field + 1)) {
      const start = head.valueStart(field)
      const end = head.valueEnd(field)
      if (head.kinds[field] !== FieldKind.keep || !startsWithPair(buffer, start, end, this.#name)) continue
      head.remove(field)
      if (!head.namedByConnection(buffer, field)) head.add(setCookieName, buffer, start, end)
    }
    for (let at = head.findAdded(setCookieField); at >= 0; at = head.findAdded(setCookieField, head.addedLineEnd(at))) {
      const start = skipSpace(head.added, at + setCookieField.length + 1, head.addedLength)
      if (!startsWithPair(head.added, start, head.addedLength, this.#name)) continue
      const valueStart = start + this.#name.length + 1
      const added = head.reserve(prefix.length)
      added.copyWithin(valueStart + prefix.length, valueStart, head.addedLength)
      added.set(prefix, valueStart)
      head.addedLength += prefix.length
    }
  }
}

function skipSpace(buffer: Buffer, start: number, end: number): number {
  let at = start
  while (at < end && (buffer[at] === SPACE || buffer[at] === TAB)) at++
  return at
}
