/**
 * Persistence on a worker: maps a request to its client's member, and back. As much as possible is prepared when a
 * table is applied, so a request costs one field search, and one comparison or shared-memory lookup.
 */
import { cookieValue, cookieValueLength, persistenceNameOf } from '../../../state/sessions/keys.ts'
import { SessionTableWriter } from '../../../state/sessions/table-writer.ts'
import { SessionUpdates } from '../../../state/sessions/updates.ts'
import { ascii, equalsIgnoreCase } from '../http/message/bytes.ts'
import { fieldStride, Method, type Head } from '../http/message/head.ts'
import { findCookie, pair, trimValue, value } from './cookie-pairs.ts'
import { PersistenceByHost, planInScope } from './persistence-by-host.ts'
import { Entries, numbersOf } from './persistence-entries.ts'
import { GroupEntries } from './persistence-group.ts'
import type { PoolRuntime } from './pool.ts'
import type { MemberPlan, PoolPlan } from '../route/table.ts'
import { RestoredCookies } from './restored-cookies.ts'
import { Stick, type PoolPersistence } from './stick.ts'
import { PrefixCookie } from './prefix-cookie.ts'

const SPACE = 0x20
const TAB = 0x09
const SEMICOLON = 0x3b

/** No pool's name has a dot, so the copy's name is not the default name of another pool's cookie. */
const copySuffix = '.cross-site'
const fetchSiteField = ascii('sec-fetch-site')
const crossSite = ascii('cross-site')
/** Takes the result of a read that only removes a cookie. */
const unused = new Stick()

interface MemberCookie {
  readonly value: Buffer
  readonly line: Buffer
  readonly secureLine: Buffer
  /** Sets the cross-site copy, if the pool has one. */
  readonly copyLine: Buffer | undefined
  /** What it was made from, besides the member. */
  readonly settings?: string
}

function cookieOf(name: string, text: string, attributes: string, copyAttributes: string | undefined): MemberCookie {
  const line = `Set-Cookie: ${name}=${text}${attributes}`
  const copyLine =
    copyAttributes === undefined
      ? undefined
      : ascii(`Set-Cookie: ${name}${copySuffix}=${text}${copyAttributes}; Secure\r\n`)
  return { value: ascii(text), line: ascii(`${line}\r\n`), secureLine: ascii(`${line}; Secure\r\n`), copyLine }
}

const expiring = (attributes: string): string => `${attributes.replace(/; Max-Age=\d+/, '')}; Max-Age=0`

function isCrossSitePost(head: Head): boolean {
  const field = head.method === Method.post ? head.find(fetchSiteField) : -1
  return field >= 0 && equalsIgnoreCase(head.buffer, head.valueStart(field), head.valueEnd(field), crossSite)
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
    const own = this.#inScope(plan, [])
    const byHost = plan.persistence.byHost?.flatMap(({ hosts, scopes }) => {
      const [written, ...earlier] = scopes.map((scope) => planInScope(plan, scope))
      const persistence = this.#inScope(written!, earlier)
      return hosts.map((host) => [host, persistence] as const)
    })
    return byHost === undefined ? own : new PersistenceByHost(own, new Map(byHost))
  }

  /** @param earlier the pool in the scopes that it only reads */
  #inScope(plan: PoolPlan, earlier: readonly PoolPlan[]): PoolPersistence {
    const { type, group, groupNumbers } = plan.persistence!
    if (type === 'cookie') {
      const readers = earlier.map((one) => new InsertedCookie(one, this.#secret, this.#cookies, this.restored, []))
      return new InsertedCookie(plan, this.#secret, this.#cookies, this.restored, readers)
    }
    if (type === 'prefix-cookie') return new PrefixCookie(plan, earlier)
    if (this.#table === undefined || this.#updates === undefined)
      throw new Error(`pool ${plan.name} has entries, and there is no session table`)
    const shared = [this.#secret, this.#table, this.#updates] as const
    const entriesOf = (one: PoolPlan, readers?: readonly Entries[]): Entries =>
      new Entries(one, { name: persistenceNameOf(one), ...numbersOf(one) }, ...shared, readers)
    const readers = earlier.map((one) => entriesOf(one))
    const own = entriesOf(plan, readers)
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

/**
 * Browsers withhold a `SameSite=Lax` cookie from a cross-site POST, with which sign-in and payment pages send visitors
 * back. They accept `SameSite=None` only with `Secure`. So a secure cookie gets a copy with `SameSite=None`, which
 * counts where the cookie itself is missing. A request shows whether its client lacks the copy, whereas it does not
 * show a cookie's attributes. The copy never restores the cookie, or the two would renew each other beyond `maxAge`.
 */
class InsertedCookie implements PoolPersistence {
  readonly #name: Uint8Array
  readonly #copyName: Uint8Array | undefined
  readonly #removed: boolean
  readonly #secure: 'auto' | 'always' | 'never'
  /** Member indexes by the first four bytes of their cookie value. Collisions are rare. */
  readonly #byStart = new Map<number, number[]>()
  readonly #values: readonly Buffer[]
  readonly #cookies: readonly MemberCookie[]
  readonly #expired: MemberCookie
  readonly #plan: PoolPlan
  readonly #restored: RestoredCookies
  /** Read the cookies of earlier scopes. Their members have the same indexes. */
  readonly #earlier: readonly InsertedCookie[]

  constructor(
    plan: PoolPlan,
    secret: Uint8Array,
    known: WeakMap<MemberPlan, MemberCookie>,
    restored: RestoredCookies,
    earlier: readonly InsertedCookie[],
  ) {
    this.#plan = plan
    this.#restored = restored
    this.#earlier = earlier
    const { cookieName, attributes, crossSiteAttributes, secure, removed } = plan.persistence!
    this.#name = ascii(cookieName)
    this.#copyName = crossSiteAttributes === undefined ? undefined : ascii(cookieName + copySuffix)
    this.#removed = removed
    this.#secure = secure
    this.#expired = cookieOf(cookieName, '', expiring(attributes), crossSiteAttributes && expiring(crossSiteAttributes))
    // A member's plan outlives a change of its pool's cookie.
    const pool = persistenceNameOf(plan)
    const settings = `${pool} ${cookieName}${attributes} ${secure}`
    const cookies = plan.members.map((member) => {
      let cookie = known.get(member)
      if (cookie?.settings !== settings) {
        const text = cookieValue(secret, pool, persistenceNameOf(member))
        cookie = { ...cookieOf(cookieName, text, attributes, crossSiteAttributes), settings }
        known.set(member, cookie)
      }
      return cookie
    })
    this.#values = cookies.map((cookie) => cookie.value)
    this.#cookies = cookies
    for (const [index, bytes] of this.#values.entries()) {
      const start = bytes.readInt32LE(0)
      const same = this.#byStart.get(start)
      if (same === undefined) this.#byStart.set(start, [index])
      else same.push(index)
    }
  }

  read(stick: Stick, head: Head, buffer: Buffer): void {
    this.#read(stick, head, buffer, this.#removed)
  }

  peek(stick: Stick, head: Head): void {
    this.#read(stick, head, head.buffer, false)
  }

  #read(stick: Stick, head: Head, buffer: Buffer, removes: boolean): void {
    // Removing a cookie of the same name would hide it from the next reader.
    const earlier = this.#earlier
    let inherited = -1
    let hasCopy = false
    for (let i = 0; i < earlier.length && inherited < 0; i++) {
      earlier[i]!.#readOwn(stick, head, buffer, false)
      inherited = stick.named
      hasCopy = stick.hasCopy
    }
    this.#readOwn(stick, head, buffer, removes)
    for (let i = 0; removes && i < earlier.length; i++) earlier[i]!.#readOwn(unused, head, buffer, true)
    if (stick.named >= 0 || inherited < 0) return
    stick.named = inherited
    stick.hasCopy = hasCopy
    stick.isAmbiguous = stick.isInherited = true
  }

  #readOwn(stick: Stick, head: Head, buffer: Buffer, removes: boolean): void {
    stick.reset()
    stick.named = removes ? this.#findAndRemove(head, buffer, this.#name) : this.#find(head, buffer, this.#name)
    const name = this.#copyName
    if (name === undefined) return
    const byCopy = removes ? this.#findAndRemove(head, buffer, name) : this.#find(head, buffer, name)
    stick.hasOnlyCopy = stick.named < 0 && byCopy >= 0
    if (stick.hasOnlyCopy) stick.named = byCopy
    if (stick.named >= 0) stick.hasCopy = byCopy === stick.named
    else stick.mayWithholdCookie = isCrossSitePost(head)
  }

  /** @returns the member that a cookie of this name names, or -1 */
  #find(head: Head, buffer: Buffer, name: Uint8Array): number {
    let named = -1
    let field = 0
    let from = 0
    while (named < 0 && findCookie(head, buffer, name, field, from)) {
      named = this.#lookUp(buffer)
      field = pair.field
      from = pair.end + 1
    }
    return named
  }

  /** Removes all pairs of the cookie in place: the rest moves up once, and spaces pad the value (RFC 9110 §5.5). */
  #findAndRemove(head: Head, buffer: Buffer, name: Uint8Array): number {
    const { fields } = head
    let named = -1
    let found = findCookie(head, buffer, name, 0, 0)
    while (found) {
      const { field } = pair
      const base = field * fieldStride
      const valueStart = fields[base + 2]!
      const valueEnd = fields[base + 3]!
      let to = pair.start
      let last: boolean
      do {
        if (named < 0) named = this.#lookUp(buffer)
        last = pair.end === valueEnd
        let from = Math.min(pair.end + 1, valueEnd)
        while (from < valueEnd && (buffer[from] === SPACE || buffer[from] === TAB)) from++
        found = findCookie(head, buffer, name, field, from)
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
    return named
  }

  /** Looks up the member for the pair that `findCookie` found. */
  #lookUp(buffer: Buffer): number {
    trimValue(buffer, pair.valueStart, pair.end)
    const index = this.#memberOf(buffer)
    return index >= 0 ? index : this.#restored.memberOf(this.#plan, buffer, value.start, value.end)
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
    if (stick.stays) return
    if (index === stick.named) {
      if (!stick.hasCopy && this.#copyName !== undefined && this.#isSecure(secure))
        head.addLines(this.#cookies[index]!.copyLine!)
      return
    }
    // When all members fail alike, their checks take them down one by one. The client has gained nothing by moving.
    if (stick.named >= 0 && head.status >= 500) return
    this.#set(head, this.#cookies[index]!, secure, stick.mayWithholdCookie)
  }

  expire(head: Head, secure: boolean): void {
    this.#set(head, this.#expired, secure, false)
  }

  #set(head: Head, { line, secureLine, copyLine }: MemberCookie, usesTls: boolean, onlyCopy: boolean): void {
    if (!this.#isSecure(usesTls)) return head.addLines(line)
    if (!onlyCopy) head.addLines(secureLine)
    if (copyLine !== undefined) head.addLines(copyLine)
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
