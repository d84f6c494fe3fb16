/**
 * The replicated session entries: up to a million, ordered from least to most recently set. To handle that many:
 *
 * - Entries are slots in slabs of parallel arrays (key, member number, lifetime, list links), which takes about a third
 *   of the memory of one object each.
 * - Keys are indexed by many small maps. One large map would block the thread whenever it had to grow.
 * - Slabs are copy-on-write, so a snapshot is taken instantly.
 * - A hash over all entries is updated with each change.
 *
 * Entries do not expire here, because the log has no clock; readers track lifetimes.
 */
import type { SessionUpdate } from '../types.ts'

export interface SessionEntry {
  readonly member: string
  readonly ttlMs: number
}

const slabBits = 12
const slabSlots = 1 << slabBits
const slotMask = slabSlots - 1
const shards = 256
const none = -1

interface Slab {
  /** The snapshot counter when this slab was created. If the counter has advanced, a snapshot shares the slab. */
  readonly round: number
  readonly keys: string[]
  readonly members: Uint32Array
  readonly ttlsMs: Float64Array
  /** The links of the list from oldest to newest. In a free slot, `next` is the next free slot. */
  readonly next: Int32Array
  readonly previous: Int32Array
}

export class SessionEntries {
  readonly #limit: number
  readonly #slots: Map<string, number>[] = []
  readonly #slabs: Slab[] = []
  #round = 0
  #oldest = none
  #newest = none
  #free = none
  #size = 0
  readonly #members: Members
  #hashA = 0
  #hashB = 0

  constructor(limit: number) {
    this.#limit = limit
    this.#members = new Members()
    for (let shard = 0; shard < shards; shard++) this.#slots.push(new Map())
  }

  get size(): number {
    return this.#size
  }

  /** A hash of all session entries that does not depend on their order, as 16 hexadecimal digits. */
  get hash(): string {
    return hex(this.#hashA) + hex(this.#hashB)
  }

  get(key: string): SessionEntry | undefined {
    const slot = this.#shard(key).get(key)
    if (slot === undefined) return undefined
    const slab = this.#slabs[slot >> slabBits]!
    const at = slot & slotMask
    return { member: this.#members.name(slab.members[at]!), ttlMs: slab.ttlsMs[at]! }
  }

  apply({ key, member, ttlMs }: SessionUpdate): void {
    const shard = this.#shard(key)
    const known = shard.get(key)
    if (known !== undefined) {
      this.#unlink(known)
      this.#updateHash(known, key, -1)
      this.#members.release(this.#slabs[known >> slabBits]!.members[known & slotMask]!)
      if (ttlMs === 0) {
        shard.delete(key)
        return this.#release(known)
      }
    } else if (ttlMs === 0) return
    const slot = known ?? this.#allocate()
    const slab = this.#writable(slot)
    const at = slot & slotMask
    slab.members[at] = this.#members.hold(member)
    slab.ttlsMs[at] = ttlMs
    if (known === undefined) {
      slab.keys[at] = key
      shard.set(key, slot)
    }
    this.#updateHash(slot, key, 1)
    this.#append(slot)
    if (this.#size > this.#limit) this.#drop(this.#oldest)
  }

  *[Symbol.iterator](): Generator<SessionUpdate> {
    yield* entriesOf(this.#slabs, this.#oldest, this.#members.names)
  }

  /**
   * Calls `each` for the entries in at most `slots` slots, in memory order, until it returns false. Unlike the
   * iterator, a scan can be resumed after changes. It visits every entry that exists throughout exactly once.
   * @param from 0 to start, or the result of the previous call
   * @returns where to resume; -1 at the end
   */
  scan(from: number, slots: number, each: (update: SessionUpdate) => unknown): number {
    const end = this.#slabs.length << slabBits
    const to = Math.min(end, from + slots)
    for (let slot = from; slot < to; slot++) {
      const slab = this.#slabs[slot >> slabBits]!
      const at = slot & slotMask
      const key = slab.keys[at]
      if (key === undefined || key === '') continue
      if (each({ key, member: this.#members.name(slab.members[at]!), ttlMs: slab.ttlsMs[at]! }) === false)
        return slot + 1
    }
    return to < end ? to : -1
  }

  /** A view of the current entries that later updates do not change. */
  freeze(): Iterable<SessionUpdate> {
    this.#round++
    const slabs = [...this.#slabs]
    const oldest = this.#oldest
    const names = [...this.#members.names]
    return { [Symbol.iterator]: () => entriesOf(slabs, oldest, names) }
  }

  // Slot allocation

  #shard(key: string): Map<string, number> {
    let hash = 0
    for (let at = Math.max(0, key.length - 12); at < key.length; at++)
      hash = (Math.imul(hash, 31) + key.charCodeAt(at)) | 0
    return this.#slots[(hash ^ (hash >>> 8) ^ (hash >>> 16)) & (shards - 1)]!
  }

  #writable(slot: number): Slab {
    const number = slot >> slabBits
    const slab = this.#slabs[number]!
    if (slab.round === this.#round) return slab
    const copy: Slab = {
      round: this.#round,
      keys: [...slab.keys],
      members: slab.members.slice(),
      ttlsMs: slab.ttlsMs.slice(),
      next: slab.next.slice(),
      previous: slab.previous.slice(),
    }
    this.#slabs[number] = copy
    return copy
  }

  #allocate(): number {
    this.#size++
    if (this.#free !== none) {
      const slot = this.#free
      this.#free = this.#slabs[slot >> slabBits]!.next[slot & slotMask]!
      return slot
    }
    const last = this.#slabs.at(-1)
    if (last !== undefined && last.keys.length < slabSlots) {
      const slab = this.#writable((this.#slabs.length - 1) << slabBits)
      slab.keys.push('')
      return ((this.#slabs.length - 1) << slabBits) + slab.keys.length - 1
    }
    this.#slabs.push({
      round: this.#round,
      keys: [''],
      members: new Uint32Array(slabSlots),
      ttlsMs: new Float64Array(slabSlots),
      next: new Int32Array(slabSlots),
      previous: new Int32Array(slabSlots),
    })
    return (this.#slabs.length - 1) << slabBits
  }

  #release(slot: number): void {
    const slab = this.#writable(slot)
    slab.keys[slot & slotMask] = ''
    slab.next[slot & slotMask] = this.#free
    this.#free = slot
    this.#size--
  }

  #drop(slot: number): void {
    const slab = this.#slabs[slot >> slabBits]!
    const key = slab.keys[slot & slotMask]!
    this.#unlink(slot)
    this.#updateHash(slot, key, -1)
    this.#members.release(slab.members[slot & slotMask]!)
    this.#shard(key).delete(key)
    this.#release(slot)
  }

  // The list from oldest to newest

  #append(slot: number): void {
    const slab = this.#writable(slot)
    slab.next[slot & slotMask] = none
    slab.previous[slot & slotMask] = this.#newest
    if (this.#newest === none) this.#oldest = slot
    else this.#writable(this.#newest).next[this.#newest & slotMask] = slot
    this.#newest = slot
  }

  #unlink(slot: number): void {
    const slab = this.#slabs[slot >> slabBits]!
    const next = slab.next[slot & slotMask]!
    const previous = slab.previous[slot & slotMask]!
    if (previous === none) this.#oldest = next
    else this.#writable(previous).next[previous & slotMask] = next
    if (next === none) this.#newest = previous
    else this.#writable(next).previous[next & slotMask] = previous
  }

  /** Adds a slot's entry to the hash, or removes it. The hash is a sum, so it does not depend on the order. */
  #updateHash(slot: number, key: string, sign: 1 | -1): void {
    const slab = this.#slabs[slot >> slabBits]!
    const at = slot & slotMask
    const ttlMs = slab.ttlsMs[at]!
    let a = this.#members.hash(slab.members[at]!) ^ (ttlMs | 0)
    let b = a ^ Math.floor(ttlMs / 2 ** 32)
    for (let unit = 0; unit < key.length; unit++) {
      const code = key.charCodeAt(unit)
      a = Math.imul(a ^ code, 0x01000193)
      b = Math.imul(b ^ code, 0x5bd1e995)
      b ^= b >>> 15
    }
    this.#hashA = (this.#hashA + sign * mixed(a)) | 0
    this.#hashB = (this.#hashB + sign * mixed(b)) | 0
  }
}

function* entriesOf(slabs: readonly Slab[], oldest: number, names: readonly string[]): Generator<SessionUpdate> {
  for (let slot = oldest; slot !== none;) {
    const slab = slabs[slot >> slabBits]!
    const at = slot & slotMask
    yield { key: slab.keys[at]!, member: names[slab.members[at]!]!, ttlMs: slab.ttlsMs[at]! }
    slot = slab.next[at]!
  }
}

/** The MurmurHash3 finalizer: every input bit affects every output bit. */
function mixed(value: number): number {
  let hash = value
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) | 0
}

function hex(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0')
}

/** Interns member names as numbers, with reference counts. */
class Members {
  readonly names: string[] = []
  readonly #numbers = new Map<string, number>()
  readonly #references: number[] = []
  readonly #hashes: number[] = []
  readonly #free: number[] = []

  name(number: number): string {
    return this.names[number]!
  }

  hash(number: number): number {
    return this.#hashes[number]!
  }

  hold(name: string): number {
    const known = this.#numbers.get(name)
    if (known !== undefined) {
      this.#references[known]!++
      return known
    }
    const number = this.#free.pop() ?? this.names.length
    let hash = 0x811c9dc5
    for (let unit = 0; unit < name.length; unit++) hash = Math.imul(hash ^ name.charCodeAt(unit), 0x01000193)
    this.names[number] = name
    this.#numbers.set(name, number)
    this.#references[number] = 1
    this.#hashes[number] = hash
    return number
  }

  release(number: number): void {
    if (--this.#references[number]! > 0) return
    this.#numbers.delete(this.names[number]!)
    this.names[number] = ''
    this.#free.push(number)
  }
}
