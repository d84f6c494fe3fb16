/**
 * Persistence on a worker: maps a request to its client's member, and back. As much as possible is prepared when a
 * table is applied, so a request costs one field search, and one comparison or shared-memory lookup.
 */
import { cookieValue, cookieValueLength, persistenceNameOf } from '../../../state/sessions/keys.ts'
import { SessionTableWriter } from '../../../state/sessions/table-writer.ts'
import { SessionUpdates } from '../../../state/sessions/updates.ts'
import { ascii } from '../http/message/bytes.ts'
import { fieldStride, type Head } from '../http/message/head.ts'
import { findCookie, pair, trimValue, value } from './cookie-pairs.ts'
import { Entries } from './persistence-entries.ts'
import { GroupEntries } from './persistence-group.ts'
import type { PoolRuntime } from './pool.ts'
import type { MemberPlan, PoolPlan } from '../route/table.ts'
import { RestoredCookies } from './restored-cookies.ts'
import type { PoolPersistence, Stick } from './stick.ts'
import { PrefixCookie } from './prefix-cookie.ts'

const SPACE = 0x20
const TAB = 0x09
const SEMICOLON = 0x3b

interface MemberCookie {
  readonly value: Buffer
  readonly line: Buffer
  readonly secureLine: Buffer
  /** What it was made from, besides the member. */
  readonly settings?: string
}

function cookieOf(name: string, text: string, attributes: string): MemberCookie {
  const line = `Set-Cookie: ${name}=${text}${attributes}`
  return { value: ascii(text), line: ascii(`${line}\r\n`), secureLine: ascii(`${line}; Secure\r\n`) }
}

/** What all pools of a worker share. */
export class WorkerPersistence {
  readonly restored: RestoredCookies = new RestoredCookies()
  readonly #secret: Uint8Array
  readonly #worker: number
  readonly #post: (batch: Uint8Array) => void
  /** Kept while a member's plan lives, so that an edit of a large pool computes only the new ones. */
  readonly #cookies = new WeakMap<MemberPlan, MemberCookie>()
  #table: SessionTableWriter | undefined
  #updates: SessionUpdates | undefined

  /** `secret`: of the cluster. `post`: takes a batch of updates for the main thread. */
  constructor(secret: Uint8Array, worker: number, post: (batch: Uint8Array) => void) {
    this.#secret = secret
    this.#worker = worker
    this.#post = post
  }

  /** Attaches the session table once it has been created. */
  useTable(buffer: SharedArrayBuffer): void {
    this.#table = new SessionTableWriter(buffer)
    this.#updates = new SessionUpdates(this.#table, this.#worker, this.#post)
  }

  /** Gives a new pool its persistence. */
  equip(pool: PoolRuntime): PoolRuntime {
    pool.persistence = this.#of(pool.plan)
    return pool
  }

  #of(plan: PoolPlan): PoolPersistence | undefined {
    if (plan.persistence === undefined) return undefined
    if (plan.persistence.type === 'cookie') return new InsertedCookie(plan, this.#secret, this.#cookies, this.restored)
    if (plan.persistence.type === 'prefix-cookie') return new PrefixCookie(plan)
    if (this.#table === undefined || this.#updates === undefined)
      throw new Error(`pool ${plan.name} has entries, and there is no session table`)
    const shared = [this.#secret, this.#table, this.#updates] as const
    const servers = plan.members.map(({ slot }) => slot)
    const own = new Entries(plan, { name: persistenceNameOf(plan), slot: plan.slot, servers }, ...shared)
    const { group, groupNumbers } = plan.persistence
    if (groupNumbers === undefined) return own
    return new GroupEntries(new Entries(plan, { name: group!, ...groupNumbers }, ...shared), own)
  }

  /** Flushes pending session updates. */
  stop(): void {
    this.#updates?.flush()
    this.#updates?.stop()
  }
}

// — the cookie that Haechi inserts —

class InsertedCookie implements PoolPersistence {
  readonly #name: Uint8Array
  readonly #removed: boolean
  readonly #secure: 'auto' | 'always' | 'never'
  /** Member indexes by the first four bytes of their cookie value. Collisions are rare. */
  readonly #byStart = new Map<number, number[]>()
  readonly #values: readonly Buffer[]
  readonly #lines: readonly Buffer[]
  readonly #secureLines: readonly Buffer[]
  readonly #expired: MemberCookie
  readonly #plan: PoolPlan
  readonly #restored: RestoredCookies

  constructor(plan: PoolPlan, secret: Uint8Array, known: WeakMap<MemberPlan, MemberCookie>, restored: RestoredCookies) {
    this.#plan = plan
    this.#restored = restored
    const { cookieName, attributes, secure, removed } = plan.persistence!
    this.#name = ascii(cookieName)
    this.#removed = removed
    this.#secure = secure
    this.#expired = cookieOf(cookieName, '', `${attributes.replace(/; Max-Age=\d+/, '')}; Max-Age=0`)
    // A member's plan outlives a change of its pool's cookie.
    const pool = persistenceNameOf(plan)
    const settings = `${pool} ${cookieName}${attributes}`
    const cookies = plan.members.map((member) => {
      let cookie = known.get(member)
      if (cookie?.settings !== settings) {
        cookie = { ...cookieOf(cookieName, cookieValue(secret, pool, persistenceNameOf(member)), attributes), settings }
        known.set(member, cookie)
      }
      return cookie
    })
    this.#values = cookies.map((cookie) => cookie.value)
    this.#lines = cookies.map(({ line }) => line)
    this.#secureLines = cookies.map(({ secureLine }) => secureLine)
    for (const [index, bytes] of this.#values.entries()) {
      const start = bytes.readInt32LE(0)
      const same = this.#byStart.get(start)
      if (same === undefined) this.#byStart.set(start, [index])
      else same.push(index)
    }
  }

  read(stick: Stick, head: Head, buffer: Buffer): void {
    if (this.#removed) this.#readAndRemove(stick, head, buffer)
    else this.#readOnly(stick, head, buffer)
  }

  peek(stick: Stick, head: Head): void {
    this.#readOnly(stick, head, head.buffer)
  }

  #readOnly(stick: Stick, head: Head, buffer: Buffer): void {
    stick.reset()
    let field = 0
    let from = 0
    while (stick.named < 0 && findCookie(head, buffer, this.#name, field, from)) {
      this.#note(stick, buffer)
      field = pair.field
      from = pair.end + 1
    }
  }

  /** Removes all pairs of the cookie in place: the rest moves up once, and spaces pad the value (RFC 9110 §5.5). */
  #readAndRemove(stick: Stick, head: Head, buffer: Buffer): void {
    stick.reset()
    const { fields } = head
    let found = findCookie(head, buffer, this.#name, 0, 0)
    while (found) {
      const { field } = pair
      const base = field * fieldStride
      const valueStart = fields[base + 2]!
      const valueEnd = fields[base + 3]!
      let to = pair.start
      let last: boolean
      do {
        this.#note(stick, buffer)
        last = pair.end === valueEnd
        let from = Math.min(pair.end + 1, valueEnd)
        while (from < valueEnd && (buffer[from] === SPACE || buffer[from] === TAB)) from++
        found = findCookie(head, buffer, this.#name, field, from)
        const until = found && pair.field === field ? pair.start : valueEnd
        buffer.copyWithin(to, from, until)
        to += until - from
      } while (found && pair.field === field)
      // For the last pair, also remove the preceding separator.
      if (last)
        while (to > valueStart && (buffer[to - 1] === SPACE || buffer[to - 1] === TAB || buffer[to - 1] === SEMICOLON))
          to--
      buffer.fill(SPACE, to, valueEnd)
      fields[base + 3] = to
      if (to === valueStart) head.remove(field)
    }
  }

  /** Looks up the member for the pair that `findCookie` found. */
  #note(stick: Stick, buffer: Buffer): void {
    if (stick.named >= 0) return
    trimValue(buffer, pair.valueStart, pair.end)
    stick.named = this.#memberOf(buffer)
    if (stick.named < 0) stick.named = this.#restored.memberOf(this.#plan, buffer, value.start, value.end)
  }

  /** Cookie persistence cannot identify a client by address. */
  readAddress(stick: Stick): void {
    stick.reset()
  }

  chosen(): boolean {
    // The response's cookie names the member.
    return true
  }

  onResponse(stick: Stick, index: number, head: Head, secure: boolean): void {
    if (index === stick.named || stick.stays) return
    // When all members fail alike, their checks take them down one by one. The client has gained nothing by moving.
    if (stick.named >= 0 && head.status >= 500) return
    head.addLines(this.#isSecure(secure) ? this.#secureLines[index]! : this.#lines[index]!)
  }

  expire(head: Head, secure: boolean): void {
    head.addLines(this.#isSecure(secure) ? this.#expired.secureLine : this.#expired.line)
  }

  #isSecure(usesTls: boolean): boolean {
    return this.#secure === 'always' || (this.#secure === 'auto' && usesTls)
  }

  #memberOf(buffer: Buffer): number {
    const { start, end } = value
    if (end - start !== cookieValueLength) return -1
    const candidates = this.#byStart.get(buffer.readInt32LE(start))
    if (candidates === undefined) return -1
    for (let i = 0; i < candidates.length; i++) {
      const bytes = this.#values[candidates[i]!]!
      let different = 0
      for (let at = 0; at < cookieValueLength; at++) different |= bytes[at]! ^ buffer[start + at]!
      if (different === 0) return candidates[i]!
    }
    return -1
  }
}
