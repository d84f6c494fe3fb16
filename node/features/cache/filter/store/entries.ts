/**
 * Cache entries: their layout, hash chains, pins and eviction. An entry is named by its first block, and holds a
 * header, its key, its variant, its tags, the response head and the body, in that order.
 *
 * Eviction is SIEVE: a hand moves from old entries to new ones, and spares those that had a hit since it last passed.
 * Methods that change something need the lock.
 */
import { Blocks, Control, Counter, type Cursor, type CacheMemory } from './blocks.ts'

/**
 * `fetching`: a placeholder for a request in flight to a member. `writing`: an incomplete response.
 * `pass`: a hit-for-pass marker. `removed`: unlinked, and freed with its last pin.
 */
export const State = { removed: 0, fetching: 1, writing: 2, ready: 3, pass: 4 } as const

/**
 * How far the response of an entry has arrived. Unlike the state, a purge does not change it. `begun`: of a claim whose
 * response head has arrived, and has an entry of its own.
 */
export const Progress = { open: 0, complete: 1, failed: 2, begun: 3 } as const

/** The first doubles of the header, in milliseconds of `cacheNowMs`. `born`: when the age of the response was 0. */
export const Time = { born: 0, freshUntil: 1, revalidateUntil: 2, errorUntil: 3 } as const

/** The words of the header. Each worker's own share of `pins` follows them. */
export const Field = {
  urlHash: 8,
  chain: 9,
  newer: 10,
  older: 11,
  state: 12,
  visited: 13,
  pins: 14,
  lastBlock: 15,
  blocks: 16,
  /** The key begins with the URL. */
  urlBytes: 17,
  keyBytes: 18,
  /** The variant begins with the names of the Vary field. */
  namesBytes: 19,
  variantBytes: 20,
  tagsBytes: 21,
  headBytes: 22,
  bodyBytes: 23,
  /** The worker that has made the entry. */
  owner: 24,
  /** Counts the responses. A compressed form has the number of its source. */
  serial: 25,
  /** One of `Progress`. */
  progress: 26,
  /** Of an entry that is being written: the length of the whole body; -1: unknown. */
  expectedBytes: 27,
  /** Of a claim: how many other requests have found it. In the disk's index: the hits. */
  arrivals: 28,
  /** `Control.invalidations` when the entry was last known to be current. */
  invalidations: 29,
  /** In the disk's index. 1: the entry is known to have a lifetime under the current rules. */
  hasLifetime: 30,
} as const
const sharesAt = 31

export class Entries {
  readonly blocks: Blocks
  readonly headerBytes: number
  readonly #words: Int32Array
  readonly #thread: number
  readonly #listsRemoved: boolean

  constructor(memory: CacheMemory, thread: number) {
    this.blocks = new Blocks(memory, thread)
    this.#words = this.blocks.words
    this.#thread = thread
    this.#listsRemoved = memory.isDiskIndex === true
    this.headerBytes = 4 * (sharesAt + memory.workers)
  }

  get(entry: number, field: number): number {
    return this.#words[this.blocks.wordOf(entry) + field]!
  }

  set(entry: number, field: number, value: number): void {
    this.#words[this.blocks.wordOf(entry) + field] = value
  }

  time(entry: number, which: number): number {
    return this.blocks.doubles[this.blocks.wordOf(entry) / 2 + which]!
  }

  setTime(entry: number, which: number, atMs: number): void {
    this.blocks.doubles[this.blocks.wordOf(entry) / 2 + which] = atMs
  }

  /** Needs no lock for a pinned entry. */
  state(entry: number): number {
    return this.load(entry, Field.state)
  }

  /** Reads a word of a pinned entry without the lock. What its writer did before `publish` is then visible. */
  load(entry: number, field: number): number {
    return Atomics.load(this.#words, this.blocks.wordOf(entry) + field)
  }

  publish(entry: number, field: number, value: number): void {
    Atomics.store(this.#words, this.blocks.wordOf(entry) + field, value)
  }

  /** Needs no lock for a pinned entry. Only the first call counts. @param progress one of `Progress` */
  endProgress(entry: number, progress: number): void {
    Atomics.compareExchange(this.#words, this.blocks.wordOf(entry) + Field.progress, Progress.open, progress)
  }

  /** Tells a response from a claim or a marker, even after its removal. */
  hasHead(entry: number): boolean {
    return this.get(entry, Field.headBytes) > 0
  }

  /** Needs no lock for a pinned claim. */
  countArrival(claim: number): void {
    Atomics.add(this.#words, this.blocks.wordOf(claim) + Field.arrivals, 1)
  }

  /** @param offset from the start of the key */
  seek(cursor: Cursor, entry: number, offset: number): Cursor {
    cursor.block = entry
    cursor.offset = 0
    this.blocks.skip(cursor, this.headerBytes + offset)
    return cursor
  }

  tagsOffset(entry: number): number {
    return this.get(entry, Field.keyBytes) + this.get(entry, Field.variantBytes)
  }

  headOffset(entry: number): number {
    return this.tagsOffset(entry) + this.get(entry, Field.tagsBytes)
  }

  bodyOffset(entry: number): number {
    return this.headOffset(entry) + this.get(entry, Field.headBytes)
  }

  /** The newest entry of the bucket; `Field.chain` leads to the others. */
  first(urlHash: number): number {
    const { buckets } = this.blocks
    return buckets[urlHash & (buckets.length - 1)]!
  }

  /** The size of an entry with so many bytes after its header. */
  blocksFor(bytes: number): number {
    return Math.ceil((this.headerBytes + bytes) / this.blocks.blockBytes)
  }

  /** A linked and pinned entry with room for so many bytes after its header. @returns 0: there is no room */
  create(urlHash: number, state: number, bytes: number): number {
    const { blocks } = this
    const words = this.#words
    if (!this.#makeRoom(this.blocksFor(bytes))) return 0
    const entry = blocks.take(0)
    words.fill(0, blocks.wordOf(entry), blocks.wordOf(entry) + this.headerBytes / 4)
    this.set(entry, Field.urlHash, urlHash)
    this.set(entry, Field.state, state)
    this.set(entry, Field.owner, this.#thread)
    this.set(entry, Field.lastBlock, entry)
    this.set(entry, Field.blocks, 1)
    this.set(entry, Field.chain, this.first(urlHash))
    blocks.buckets[urlHash & (blocks.buckets.length - 1)] = entry
    const newest = words[Control.newest]!
    this.set(entry, Field.older, newest)
    if (newest === 0) words[Control.oldest] = entry
    else this.set(newest, Field.newer, entry)
    words[Control.newest] = entry
    this.pin(entry)
    this.grow(entry, bytes)
    return entry
  }

  /** Extends a pinned entry to so many bytes after its header. @returns false: there is no room */
  grow(entry: number, bytes: number): boolean {
    const missing = this.blocksFor(bytes) - this.get(entry, Field.blocks)
    if (missing <= 0) return true
    if (!this.#makeRoom(missing)) return false
    let last = this.get(entry, Field.lastBlock)
    for (let i = 0; i < missing; i++) last = this.blocks.take(last)
    this.set(entry, Field.lastBlock, last)
    this.set(entry, Field.blocks, this.get(entry, Field.blocks) + missing)
    this.#words[Control.pinned]! += missing
    return true
  }

  markReady(entry: number): void {
    this.endProgress(entry, Progress.complete)
    this.set(entry, Field.state, State.ready)
    this.#words[Control.entries]!++
  }

  /** The blocks of a pinned entry are not reused, even if it is removed. */
  pin(entry: number): void {
    const at = this.blocks.wordOf(entry)
    if (this.#words[at + Field.pins]!++ === 0) this.#words[Control.pinned]! += this.#words[at + Field.blocks]!
    this.#words[at + sharesAt + this.#thread]!++
  }

  unpin(entry: number, count = 1): void {
    const at = this.blocks.wordOf(entry)
    this.#words[at + sharesAt + this.#thread]! -= count
    if ((this.#words[at + Field.pins]! -= count) !== 0) return
    this.#words[Control.pinned]! -= this.#words[at + Field.blocks]!
    if (this.#words[at + Field.state] === State.removed) this.#free(entry)
  }

  /** Hides the entry from lookups. While pinned, it stays in the list by age, where `releaseThread` finds it. */
  remove(entry: number): void {
    const state = this.get(entry, Field.state)
    if (state === State.removed) return
    if (state === State.ready) this.#words[Control.entries]!--
    this.set(entry, Field.state, State.removed)
    const { buckets } = this.blocks
    const bucket = this.get(entry, Field.urlHash) & (buckets.length - 1)
    let before = buckets[bucket]!
    if (before === entry) buckets[bucket] = this.get(entry, Field.chain)
    else {
      while (this.get(before, Field.chain) !== entry) before = this.get(before, Field.chain)
      this.set(before, Field.chain, this.get(entry, Field.chain))
    }
    if (this.get(entry, Field.pins) === 0) this.#free(entry)
    else if (this.#listsRemoved && state === State.ready) {
      this.set(entry, Field.chain, this.#words[Control.removed]!)
      this.#words[Control.removed] = entry
    }
  }

  /** In the disk's index: the stored entries that were removed since the last call, linked by `Field.chain`. */
  takeRemoved(): number {
    return Atomics.exchange(this.#words, Control.removed, 0)
  }

  /** Gives back the pins and unfinished entries of an earlier worker with this thread's index. */
  releaseThread(): void {
    for (let entry = this.#words[Control.oldest]!, next; entry !== 0; entry = next) {
      next = this.get(entry, Field.newer)
      const pins = this.get(entry, sharesAt + this.#thread)
      if (pins === 0) continue
      const state = this.get(entry, Field.state)
      if (this.get(entry, Field.owner) === this.#thread) {
        this.endProgress(entry, Progress.failed)
        if (state === State.fetching || state === State.writing) this.remove(entry)
      }
      this.unpin(entry, pins)
    }
  }

  #free(entry: number): void {
    const words = this.#words
    const newer = this.get(entry, Field.newer)
    const older = this.get(entry, Field.older)
    if (newer === 0) words[Control.newest] = older
    else this.set(newer, Field.older, older)
    if (older === 0) words[Control.oldest] = newer
    else this.set(older, Field.newer, newer)
    if (words[Control.hand] === entry) words[Control.hand] = newer
    this.blocks.free(entry, this.get(entry, Field.lastBlock), this.get(entry, Field.blocks))
  }

  #makeRoom(wanted: number): boolean {
    const words = this.#words
    if (wanted > this.blocks.totalBlocks) return false
    // After two full rounds, all that is left is pinned.
    for (let rounds = 0; this.blocks.freeBlocks < wanted;) {
      let entry = words[Control.hand]!
      if (entry === 0) entry = words[Control.oldest]!
      if (entry === 0 || (words[Control.hand] === 0 && ++rounds > 2)) return false
      words[Control.hand] = this.get(entry, Field.newer)
      if (this.get(entry, Field.pins) > 0) continue
      if (this.get(entry, Field.visited) === 1) this.set(entry, Field.visited, 0)
      else {
        if (this.get(entry, Field.state) === State.ready) this.blocks.count(Counter.evictions)
        this.remove(entry)
      }
    }
    return true
  }
}
