/** Persistence by application cookie, header or source address, with entries in the session table. */
import { sipHash } from '../../../state/sessions/hash.ts'
import { hashKey, serverNames, type EntryType } from '../../../state/sessions/keys.ts'
import { anyMember, refreshShare, type SessionTableWriter } from '../../../state/sessions/table-writer.ts'
import { ticksPerSecond } from '../../../state/sessions/table.ts'
import { maxTextBytes, removedMember, type SessionUpdates } from '../../../state/sessions/updates.ts'
import { ascii, equalsIgnoreCase } from '../http/message/bytes.ts'
import { fieldStride, type Head } from '../http/message/head.ts'
import type { TableNumbers } from '../route/persistence-plan.ts'
import type { PoolPlan } from '../route/table.ts'
import { parseAddress } from '../shared/address.ts'
import { xxHash32 } from './balance/hash.ts'
import { findCookie, pair, startsWithPair, trimValue, value } from './cookie-pairs.ts'
import { Stick, type PoolPersistence } from './stick.ts'

const SEMICOLON = 0x3b
const setCookieField = ascii('set-cookie')
const nothing = new Uint8Array(0)

/** The result of the last lookup in an earlier scope. */
const inherited = new Stick()

/** The scope or group that the entries belong to. */
interface Owner extends TableNumbers {
  readonly name: string
}

export const numbersOf = (plan: PoolPlan): TableNumbers =>
  plan.persistence?.numbers ?? { slot: plan.slot, servers: plan.members.map(({ slot }) => slot) }

export class Entries implements PoolPersistence {
  readonly seeds: readonly number[] | undefined
  readonly #plan: PoolPlan
  #replacementSeeds: readonly number[] | undefined
  readonly #type: EntryType
  /** The name of the cookie or header field. */
  readonly #name: Uint8Array
  readonly #ipv6PrefixLength: number
  readonly #pool: number
  readonly #ttlTicks: number
  readonly #refreshBelow: number
  readonly #slots: readonly number[]
  readonly #indexes: ReadonlyMap<number, number>
  readonly #hashing: Int32Array
  readonly #hash = new Int32Array(2)
  readonly #table: SessionTableWriter
  readonly #updates: SessionUpdates
  /** Asked for a client without an entry, which then gets one. Their members have the same indexes. */
  readonly #earlier: readonly Entries[]
  /** The last client address, cached for consecutive requests on one connection. */
  #lastAddress: Uint8Array = nothing
  #lastText: Uint8Array = nothing
  #lastLow = 0
  #lastHigh = 0

  constructor(
    plan: PoolPlan,
    owner: Owner,
    secret: Uint8Array,
    table: SessionTableWriter,
    updates: SessionUpdates,
    earlier: readonly Entries[] = [],
  ) {
    const { type, cookieName, header, ttlMs, ipv6PrefixLength, isHashed } = plan.persistence!
    this.#plan = plan
    this.seeds = isHashed ? this.replacementSeeds : undefined
    this.#type = type as EntryType
    this.#name = ascii(type === 'header' ? header : cookieName)
    this.#ipv6PrefixLength = ipv6PrefixLength
    this.#pool = owner.slot
    this.#ttlTicks = Math.ceil((ttlMs * ticksPerSecond) / 1000)
    this.#refreshBelow = this.#ttlTicks * refreshShare
    this.#slots = owner.servers
    this.#indexes = new Map(this.#slots.map((slot, index) => [slot, index]))
    this.#hashing = hashKey(secret, owner.name, this.#type)
    this.#table = table
    this.#updates = updates
    this.#earlier = earlier
  }

  get replacementSeeds(): readonly number[] | undefined {
    const { balance, members } = this.#plan
    // These methods choose the same member on every node already.
    if (balance === 'hash' || balance === 'first-available' || balance === 'single-active') return undefined
    return (this.#replacementSeeds ??= serverNames(members).map((name) => xxHash32(ascii(name), 0, name.length, 0)))
  }

  read(stick: Stick, head: Head, buffer: Buffer, address: Uint8Array): void {
    if (this.#type === 'source') return this.readAddress(stick, address)
    stick.reset()
    if (this.#type === 'header') {
      const { fields, count } = head
      const { length } = this.#name
      for (let base = 0; base < count * fieldStride; base += fieldStride) {
        if (
          fields[base + 1]! - fields[base]! !== length ||
          !equalsIgnoreCase(buffer, fields[base]!, fields[base + 1]!, this.#name)
        )
          continue
        this.#look(stick, buffer, fields[base + 2]!, fields[base + 3]!)
        return
      }
    } else if (findCookie(head, buffer, this.#name, 0, 0)) {
      trimValue(buffer, pair.valueStart, pair.end)
      this.#look(stick, buffer, value.start, value.end)
    }
  }

  peek(stick: Stick, head: Head, address: Uint8Array): void {
    this.read(stick, head, head.buffer, address)
  }

  readAddress(stick: Stick, address: Uint8Array): void {
    stick.reset()
    if (this.#type !== 'source') return
    if (address !== this.#lastAddress) {
      this.#lastAddress = address
      this.#lastText = sourceText(address, this.#ipv6PrefixLength)
      sipHash(this.#hashing, this.#lastText, 0, this.#lastText.length, this.#hash)
      this.#lastLow = this.#hash[0]!
      this.#lastHigh = this.#hash[1]!
    }
    stick.text = this.#lastText
    this.#find(stick, this.#lastLow, this.#lastHigh)
    for (let i = 0; i < this.#earlier.length && stick.slot < 0 && stick.named < 0; i++) {
      this.#earlier[i]!.readAddress(inherited, address)
      inherit(stick)
    }
  }

  readKey(stick: Stick, key: Buffer): void {
    stick.reset()
    this.#look(stick, key, 0, key.length)
  }

  #look(stick: Stick, buffer: Buffer, start: number, end: number): void {
    if (start === end) return
    sipHash(this.#hashing, buffer, start, end, this.#hash)
    this.#find(stick, this.#hash[0]!, this.#hash[1]!)
    for (let i = 0; i < this.#earlier.length && stick.slot < 0 && stick.named < 0; i++) {
      inherited.reset()
      this.#earlier[i]!.#look(inherited, buffer, start, end)
      inherit(stick)
    }
  }

  #find(stick: Stick, low: number, high: number): void {
    stick.keyed = true
    stick.low = low
    stick.high = high
    if (this.#table.find(low, high) && this.#table.pool === this.#pool) this.#adopt(stick)
  }

  /** Copies the entry that the table has just found. */
  #adopt(stick: Stick): void {
    stick.slot = this.#table.member
    stick.stale = !this.#table.isReused || this.#table.remaining < this.#refreshBelow
    stick.named = this.#indexes.get(stick.slot) ?? -1
  }

  /** For a group's entries: whether the client's server is only in other pools. */
  lacksServer({ slot }: Stick): boolean {
    return slot >= 0 && !this.#indexes.has(slot) && this.#table.hasServer(slot)
  }

  chosen(stick: Stick, index: number): boolean {
    const slot = this.#slots[index]!
    if (!stick.keyed || (slot === stick.slot && !stick.stale)) return true
    if (!this.#assign(stick.low, stick.high, slot, stick.slot, stick.text)) {
      this.#adopt(stick)
      return false
    }
    stick.slot = slot
    stick.stale = false
    return true
  }

  forget({ slot, low, high, text }: Stick): void {
    if (slot < 0) return
    this.#table.remove(low, high)
    this.#updates.add(this.#pool, removedMember, low, high, text)
  }

  /** @returns false: the entry has neither this member nor the expected one */
  #assign(low: number, high: number, slot: number, expected: number, text: Uint8Array): boolean {
    const result = this.#table.assign(low, high, this.#pool, slot, this.#ttlTicks, expected)
    if (result === 'written') this.#updates.add(this.#pool, slot, low, high, text)
    return result !== 'conflict'
  }

  onResponse(_stick: Stick, index: number, head: Head): void {
    if (this.#type !== 'app-cookie') return
    const { buffer, fields, count } = head
    for (let base = 0; base < count * fieldStride; base += fieldStride) {
      if (
        fields[base + 1]! - fields[base]! !== 10 ||
        !equalsIgnoreCase(buffer, fields[base]!, fields[base + 1]!, setCookieField)
      )
        continue
      const start = fields[base + 2]!
      let end = start
      while (end < fields[base + 3]! && buffer[end] !== SEMICOLON) end++
      if (startsWithPair(buffer, start, end, this.#name))
        this.#learn(buffer, start + this.#name.length + 1, end, this.#slots[index]!)
    }
  }

  /** Learns a cookie value that a member has set. An empty value deletes the cookie. */
  #learn(buffer: Buffer, start: number, end: number, slot: number): void {
    trimValue(buffer, start, end)
    if (value.start === value.end) return
    sipHash(this.#hashing, buffer, value.start, value.end, this.#hash)
    const low = this.#hash[0]!
    const high = this.#hash[1]!
    // Some applications set the cookie in every response, which must not take a lock.
    const known = this.#table.find(low, high) && this.#table.pool === this.#pool && this.#table.member === slot
    if (known && this.#table.remaining >= this.#refreshBelow) return
    this.#assign(low, high, slot, anyMember, nothing)
  }
}

function inherit(stick: Stick): void {
  stick.named = inherited.named
  stick.isAmbiguous = stick.isInherited = inherited.named >= 0
}

const words = new Uint32Array(4)

/** A client's address as it stands in an entry: of IPv6 only the prefix. Never longer than `maxTextBytes`. */
function sourceText(address: Uint8Array, ipv6PrefixLength: number): Uint8Array {
  if (!address.includes(0x3a) || ipv6PrefixLength === 128) return address.subarray(0, maxTextBytes)
  const text = Buffer.from(address.buffer, address.byteOffset, address.byteLength)
    .toString('latin1')
    .replace(/%.*$/, '')
  if (parseAddress(text, words) !== 6) return address.subarray(0, maxTextBytes)
  const groups: string[] = []
  for (let bit = 0; bit < ipv6PrefixLength; bit += 16) {
    const group = (words[bit >>> 5]! >>> (bit % 32 === 0 ? 16 : 0)) & 0xffff
    const kept = Math.min(16, ipv6PrefixLength - bit)
    groups.push((group & (0xffff << (16 - kept))).toString(16))
  }
  while (groups.at(-1) === '0') groups.pop()
  return ascii(`${groups.join(':')}${groups.length < 8 ? '::' : ''}/${ipv6PrefixLength}`)
}
