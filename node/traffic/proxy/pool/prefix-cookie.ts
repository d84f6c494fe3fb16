/**
 * Persistence by a prefix in the application's cookie: the member sets `ID=value`, and the client holds
 * `ID=prefix~value`. This is the format of HAProxy's `cookie ID prefix`, so each accepts the other's cookies.
 * Where two pools of a split would write the same prefix, each writes `pool:prefix` instead.
 */
import { persistenceNameOf } from '../../../state/sessions/keys.ts'
import { ascii, find } from '../http/message/bytes.ts'
import { FieldKind, fieldStride, type Head } from '../http/message/head.ts'
import type { MemberPlan, PoolPlan } from '../route/table.ts'
import { xxHash32 } from './balance/hash.ts'
import { startsWithPair } from './cookie-pairs.ts'
import type { PoolPersistence, Stick } from './stick.ts'

const SPACE = 0x20
const TAB = 0x09
const SEMICOLON = 0x3b
const TILDE = 0x7e

const cookieField = ascii('cookie')
const setCookieField = ascii('set-cookie')
const setCookieName = ascii('Set-Cookie')

interface Prefix {
  readonly bytes: Buffer
  readonly member: number
  readonly hasPool: boolean
}

type Lookup = Pick<Stick, 'named' | 'isAmbiguous'>

/** Small enough to be stored without allocation. */
const hashOf = (bytes: Uint8Array, start: number, end: number): number => xxHash32(bytes, start, end, 0) & 0x3fff_ffff

export class PrefixCookie implements PoolPersistence {
  readonly #plan: PoolPlan
  readonly #name: Uint8Array
  /** For each member, with the tilde. */
  #prefixes: readonly Buffer[]
  /** Another pool of a split has one of the prefixes. */
  #collides = false
  readonly #byHash = new Map<number, Prefix[]>()

  /** @param earlier the pool in other scopes, whose prefixes are accepted too */
  constructor(plan: PoolPlan, earlier: readonly PoolPlan[] = []) {
    this.#plan = plan
    this.#name = ascii(plan.persistence!.cookieName)
    this.#prefixes = this.#acceptAll(plan)
    for (const one of earlier) this.#acceptAll(one)
  }

  /** @returns the prefix that each member writes */
  #acceptAll(plan: PoolPlan): Buffer[] {
    const { members } = plan
    const sharing = Map.groupBy(members, prefixOf)
    return members.map((member, index) => {
      const prefix = prefixOf(member)
      const unique = `${prefix}/${persistenceNameOf(member)}`
      // All forms are always accepted, because a DNS name may gain or lose addresses, and a split may end.
      for (const text of sharing.get(prefix)![0] === member ? [unique, prefix] : [unique]) {
        this.#accept({ bytes: ascii(text), member: index, hasPool: false })
        this.#accept({ bytes: ascii(`${persistenceNameOf(plan)}:${text}`), member: index, hasPool: true })
      }
      return ascii(`${sharing.get(prefix)!.length > 1 ? unique : prefix}~`)
    })
  }

  #accept(prefix: Prefix): void {
    const hash = hashOf(prefix.bytes, 0, prefix.bytes.length)
    this.#byHash.set(hash, [...(this.#byHash.get(hash) ?? []), prefix])
  }

  joinSplit(others: readonly PoolPlan[]): void {
    const { persistence, members } = this.#plan
    const name = persistenceNameOf(this.#plan)
    if (this.#collides) return
    const own = new Set(members.map(prefixOf))
    this.#collides = others.some(
      (other) =>
        other.persistence?.type === 'prefix-cookie' &&
        other.persistence.cookieName === persistence!.cookieName &&
        other.members.some((member) => own.has(prefixOf(member))),
    )
    if (this.#collides) this.#prefixes = this.#prefixes.map((prefix) => ascii(`${name}:${prefix.toString('latin1')}`))
  }

  read(stick: Stick, head: Head, buffer: Buffer): void {
    stick.reset()
    this.#stripAll(stick, head, buffer)
  }

  peek(stick: Stick, head: Head): void {
    stick.reset()
    for (let field = head.find(cookieField); field >= 0; field = head.find(cookieField, field + 1))
      this.#scan(stick, head.buffer, head.valueStart(field), head.valueEnd(field), false)
    for (let at = head.findAdded(cookieField); at >= 0; at = head.findAdded(cookieField, head.addedLineEnd(at)))
      this.#scan(stick, head.added, at + cookieField.length + 1, head.addedLineEnd(at) - 2, false)
  }

  /** A copy of the request with the cookie that a member gets. */
  withoutPrefix(head: Head): Head {
    const copy = head.retain()
    this.#stripAll({ named: -1, isAmbiguous: false }, copy, copy.buffer)
    return copy
  }

  #stripAll(stick: Lookup, head: Head, buffer: Buffer): void {
    for (let field = head.find(cookieField); field >= 0; field = head.find(cookieField, field + 1)) {
      const oldEnd = head.valueEnd(field)
      const end = this.#scan(stick, buffer, head.valueStart(field), oldEnd, true)
      // Codecs copy whole lines, so spaces pad the value (RFC 9110 §5.5).
      buffer.fill(SPACE, end, oldEnd)
      head.fields[field * fieldStride + 3] = end
    }
    // A filter that edits cookies has moved them to the overlay.
    for (let at = head.findAdded(cookieField); at >= 0; at = head.findAdded(cookieField, head.addedLineEnd(at))) {
      const oldEnd = head.addedLineEnd(at) - 2
      const end = this.#scan(stick, head.added, at + cookieField.length + 1, oldEnd, true)
      head.added.copyWithin(end, oldEnd, head.addedLength)
      head.addedLength -= oldEnd - end
    }
  }

  /**
   * Finds the member in a list of cookies. With `strips`, removes the prefixes in place. An unknown prefix is removed
   * too: its member may have left, and the others may share its sessions. @returns the new end
   */
  #scan(stick: Lookup, buffer: Buffer, start: number, end: number, strips: boolean): number {
    let to = start
    let from = start
    for (let at = start; at < end; at++) {
      const pairStart = skipSpace(buffer, at, end)
      while (at < end && buffer[at] !== SEMICOLON) at++
      if (!startsWithPair(buffer, pairStart, at, this.#name)) continue
      const valueStart = pairStart + this.#name.length + 1
      const tilde = find(buffer, TILDE, valueStart, at)
      if (tilde < 0) continue
      if (stick.named < 0) this.#look(stick, buffer, valueStart, tilde)
      if (!strips) continue
      if (to < from) buffer.copyWithin(to, from, valueStart)
      to += valueStart - from
      from = tilde + 1
    }
    if (to < from) buffer.copyWithin(to, from, end)
    return to + end - from
  }

  #look(stick: Lookup, buffer: Buffer, start: number, end: number): void {
    const candidates = this.#byHash.get(hashOf(buffer, start, end))
    if (candidates === undefined) return
    for (let i = 0; i < candidates.length; i++) {
      const { bytes, member, hasPool } = candidates[i]!
      let at = 0
      while (at < bytes.length && bytes[at] === buffer[start + at]) at++
      if (at !== bytes.length || at !== end - start) continue
      stick.named = member
      stick.isAmbiguous = !hasPool && this.#collides
      return
    }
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

function prefixOf(member: MemberPlan): string {
  return member.cookiePrefix ?? persistenceNameOf(member)
}

function skipSpace(buffer: Buffer, start: number, end: number): number {
  let at = start
  while (at < end && (buffer[at] === SPACE || buffer[at] === TAB)) at++
  return at
}
