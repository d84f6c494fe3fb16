/**
 * The main thread's side of the session table. It replicates the entries that workers have written, applies committed
 * ones, expires old ones, and divides the table among the pools.
 */
import type { SessionUpdate } from '../types.ts'
import { evictExcess } from './eviction.ts'
import { fairShare } from './fair-share.ts'
import {
  hashKey,
  hashOfText,
  hashOfValue,
  hashText,
  parseEntryKey,
  persistenceNameOf,
  serverNames,
  type EntryType,
  type Named,
  type Server,
} from './keys.ts'
import { SessionTableWriter } from './table-writer.ts'
import { ticksPerSecond } from './table.ts'
import { readUpdates, removedMember, type SessionUpdateRecord } from './updates.ts'

export type { SessionUpdate }

/** A pool's scope or a persistence group that uses the table. A `slot` is the number that the table has for it or its member. */
export interface KeptPool {
  /** As entries have it. */
  readonly name: string
  /** The pool that has it, which may have several. */
  readonly configuredName?: string
  readonly slot: number
  readonly type: EntryType
  readonly ttlMs: number
  readonly maxEntries: number
  readonly members: readonly (Named & { readonly slot: number })[]
  /** Only for a group, whose `members` are its servers. */
  readonly pools?: readonly { readonly name: string; readonly members: readonly Server[] }[]
}

export interface SessionKeeperOptions {
  readonly buffer: SharedArrayBuffer
  readonly workers: number
  readonly secret: Uint8Array
  /** Called for each entry that this node sets or refreshes. Undefined without a cluster. */
  readonly replicate: ((update: SessionUpdate) => void) | undefined
  /** Called when a pool begins to lose entries for lack of room. */
  readonly onFull?: (pool: string) => void
}

export interface SessionTableCounters {
  /** Live entries by pool. */
  readonly pools: readonly { readonly pool: string; readonly entries: number }[]
  /** Live entries that were evicted to make room for others. */
  readonly evictedTotal: number
  /** Clients that got no entry, because their pool was over its limit and the whole table was full. */
  readonly fullTotal: number
  /** Updates that workers had to drop because the main thread did not keep up. */
  readonly busyTotal: number
}

interface Pool extends KeptPool {
  readonly ttlTicks: number
  /** Derived at its first use. */
  hashing: Int32Array | undefined
  readonly names: ReadonlyMap<number, string>
  readonly slots: ReadonlyMap<string, number>
}

const tickMs = 1000 / ticksPerSecond
/** A sweep of the whole table takes one minute. */
const sweepTicks = 60 * ticksPerSecond
/** For this long, a worker's choice outranks committed entries, which precede it in the log. */
const confirmTicks = 2 * ticksPerSecond
/** The part of the capacity that pools compete for. The rest holds evicted entries until the log has deleted them. */
const sharedPart = 0.9
/** A pool counts as full for this long after an eviction. */
const fullTicks = 60 * ticksPerSecond

export class SessionKeeper {
  readonly #options: SessionKeeperOptions
  readonly #table: SessionTableWriter
  readonly #startMs: number
  readonly #hash = new Int32Array(2)
  #bySlot = new Map<number, Pool>()
  #byName = new Map<string, Pool>()
  /** The round of eviction that is under way. */
  #eviction: Generator<void, void> | undefined
  /** By the name of a pool: until which tick it counts as full. */
  readonly #fullUntil = new Map<string, number>()
  /** Whether the pools' limits add up to more than the capacity. */
  #isOverbooked = false

  /** `nowMs` starts the table's clock. It must come from the same monotonic clock as the times passed to `tick`. */
  constructor(options: SessionKeeperOptions, nowMs: number) {
    this.#options = options
    this.#table = new SessionTableWriter(options.buffer)
    this.#startMs = nowMs
  }

  /** Sets the pools that use the table. Returns true if a pool or member is new, so that the table needs a refill. */
  configure(pools: readonly KeptPool[]): boolean {
    const before = this.#byName
    this.#bySlot = new Map()
    this.#byName = new Map()
    let fresh = false
    for (const pool of pools) {
      const known = before.get(pool.name)
      const same = known !== undefined && known.type === pool.type && known.slot === pool.slot
      const hasSameMembers = known?.members === pool.members
      const kept: Pool = {
        ...pool,
        ttlTicks: Math.ceil(pool.ttlMs / tickMs),
        hashing: same ? known.hashing : undefined,
        names: hasSameMembers ? known.names : new Map(pool.members.map((one) => [one.slot, persistenceNameOf(one)])),
        slots: hasSameMembers ? known.slots : new Map(pool.members.map((one) => [persistenceNameOf(one), one.slot])),
      }
      fresh ||=
        !same || (!hasSameMembers && pool.members.some((one) => known.slots.get(persistenceNameOf(one)) !== one.slot))
      this.#bySlot.set(pool.slot, kept)
      this.#byName.set(pool.name, kept)
    }
    this.#isOverbooked = pools.reduce((sum, { maxEntries }) => sum + maxEntries, 0) > this.#table.capacity
    this.#publish(before)
    // It may have counted the entries of a pool whose slot another one has now.
    if (pools.some(({ name, slot }) => before.get(name)?.slot !== slot)) this.#eviction = undefined
    return fresh
  }

  /** Brings the shared table in line with the configured pools. */
  #publish(before: ReadonlyMap<string, Pool>): void {
    const table = this.#table
    const departed = new Set<number>()
    for (const { name, type, slot, pools, members } of before.values()) {
      const now = this.#byName.get(name)
      if (pools !== undefined && now?.members !== members)
        for (const server of members) if (now?.names.has(server.slot) !== true) table.setServer(server.slot, false)
      if (now?.type === type && now.slot === slot) continue
      // Clear a removed or changed pool's entries, as another may reuse its slot. Replicated ones can be restored.
      table.setLimit(slot, 0)
      if (table.entriesOf(slot) > 0) departed.add(slot)
    }
    if (departed.size > 0) table.clear(departed)
    for (const { name, slot, maxEntries, pools, members } of this.#byName.values()) {
      table.setLimit(slot, maxEntries)
      if (pools !== undefined && before.get(name)?.members !== members)
        for (const server of members) table.setServer(server.slot, true)
    }
  }

  /** Advances the table's clock and sweeps part of the table. Call it every `tickMs`. */
  tick(nowMs: number): void {
    const ticks = 1 + Math.floor((nowMs - this.#startMs) / tickMs)
    if (ticks <= this.#table.ticks) return
    this.#table.setTicks(ticks)
    this.#table.sweep(Math.ceil(this.#table.slots / sweepTicks))
    this.#divide()
    this.#evict()
  }

  /** In a full table, the largest pools give up entries as smaller pools grow. */
  #divide(): void {
    const table = this.#table
    const room = Math.floor(table.capacity * sharedPart)
    if (!this.#isOverbooked || table.size < room / 2) return table.setShare(table.capacity)
    const counts = Int32Array.from(this.#bySlot.keys(), (slot) => table.entriesOf(slot))
    table.setShare(fairShare(counts, room))
  }

  /** Each node evicts from its own table. The leader then deletes from the replicated state what its table lacks. */
  #evict(): void {
    const table = this.#table
    if (this.#eviction === undefined) {
      const lifetimes = new Map<number, number>()
      for (const { slot, ttlTicks } of this.#bySlot.values())
        if (table.entriesOf(slot) > table.limitOf(slot)) lifetimes.set(slot, ttlTicks)
      if (lifetimes.size > 0) this.#eviction = evictExcess(table, lifetimes, (slot) => this.#noteFull(slot))
    }
    if (this.#eviction?.next().done === true) this.#eviction = undefined
    for (const [pool, until] of this.#fullUntil) if (until <= table.ticks) this.#fullUntil.delete(pool)
  }

  #noteFull(slot: number): void {
    const kept = this.#bySlot.get(slot)
    if (kept === undefined) return
    for (const { name } of kept.pools ?? [{ name: kept.configuredName ?? kept.name }]) {
      if (!this.#fullUntil.has(name)) this.#options.onFull?.(name)
      this.#fullUntil.set(name, this.#table.ticks + fullTicks)
    }
  }

  /** The pools that have lost entries for lack of room within the last minute. */
  get fullPools(): string[] {
    return [...this.#fullUntil.keys()]
  }

  /** The number of entries, including expired ones that are not swept yet. */
  get size(): number {
    return this.#table.size
  }

  /** Replicates a batch of updates from a worker. */
  receive(worker: number, batch: Uint8Array): void {
    if (this.#options.replicate !== undefined) readUpdates(batch, (update) => this.#replicate(update))
    this.#table.addTaken(worker)
  }

  #replicate({ pool: slot, member, low, high, text }: SessionUpdateRecord): void {
    const table = this.#table
    const pool = this.#bySlot.get(slot)
    if (pool === undefined) return
    // Workers' batches arrive in any order. If the client has moved since, that move has its own update.
    if (table.find(low, high) && table.member !== member) return
    const key = `${pool.name}/${pool.type}/${text === '' ? hashText(low, high) : text}`
    const name = pool.names.get(member)
    if (member === removedMember) this.#options.replicate?.({ key, member: '', ttlMs: 0 })
    else if (name !== undefined) this.#options.replicate?.({ key, member: `${pool.name}/${name}`, ttlMs: pool.ttlMs })
  }

  /** Writes a session update that the cluster has committed to the local table. */
  apply({ key, member, ttlMs }: SessionUpdate): void {
    const pool = this.#locate(key)
    if (pool === undefined) return
    const [low, high] = [this.#hash[0]!, this.#hash[1]!]
    if (ttlMs === 0) {
      this.#table.remove(low, high)
      return
    }
    const slot = member.startsWith(`${pool.name}/`) ? pool.slots.get(member.slice(pool.name.length + 1)) : undefined
    if (slot === undefined) return
    this.#table.put(low, high, pool.slot, slot, Math.ceil(ttlMs / tickMs), Math.max(0, pool.ttlTicks - confirmTicks))
  }

  /**
   * Like `apply`, for an update that may be outdated. If it contradicts an entry that this node's workers wrote, that
   * entry stays and is replicated again. This happens once per write, so that a node that insists is not overruled forever.
   */
  applyUnlessLocal(update: SessionUpdate): void {
    const { key, ttlMs } = update
    const member = this.memberOf(key)
    const { remaining } = this.#table
    // Each node counts a lifetime from when it applied the entry, so a regular expiry may come slightly early.
    const contradicts = member !== undefined && (ttlMs === 0 ? remaining > confirmTicks : member !== update.member)
    if (contradicts && this.#table.takeLocalFlag(this.#hash[0]!, this.#hash[1]!))
      this.#options.replicate?.({ key, member, ttlMs: remaining * tickMs })
    else this.apply(update)
  }

  /** Like `apply`, but keeps an existing live entry, whose remaining lifetime is more accurate. */
  restore(update: SessionUpdate): void {
    if (this.remainingMs(update.key) === 0) this.apply(update)
  }

  /** The remaining lifetime of an entry; 0 if it has expired or its pool does not use the table. */
  remainingMs(key: string): number {
    return this.#find(key) === undefined ? 0 : this.#table.remaining * tickMs
  }

  /** The member of a live entry, as an update names it. */
  memberOf(key: string): string | undefined {
    const pool = this.#find(key)
    const name = pool?.names.get(this.#table.member)
    return name === undefined ? undefined : `${pool!.name}/${name}`
  }

  /** Whether the entry's pool uses the table, but the entry is not live in it. */
  expired(key: string): boolean {
    return this.#locate(key) !== undefined && this.remainingMs(key) === 0
  }

  /** The entry key for a raw cookie value, header value or address. Undefined if the pool does not use the table. */
  keyOfValue(poolName: string, value: string): string | undefined {
    const pool = this.#byName.get(poolName)
    if (pool === undefined) return undefined
    if (pool.type === 'source') return `${pool.name}/source/${value}`
    hashOfValue(pool.type === 'rdp-cookie' ? value.toLowerCase() : value, this.#hashingOf(pool), this.#hash)
    return `${pool.name}/${pool.type}/${hashText(this.#hash[0]!, this.#hash[1]!)}`
  }

  /** The persistence group of a pool, and the name that the group's entries have for one of its members. */
  groupOf(
    poolName: string,
    member?: string,
  ): { readonly pool: string; readonly member: string | undefined } | undefined {
    for (const { name, pools } of this.#byName.values()) {
      const members = pools?.find((pool) => pool.name === poolName)?.members
      if (members === undefined) continue
      return { pool: name, member: serverNames(members)[members.findIndex((one) => one.name === member)] ?? member }
    }
    return undefined
  }

  /** Empties the table, for when the replicated state was replaced. */
  clear(): void {
    this.#table.clear()
  }

  get counters(): SessionTableCounters {
    let busyTotal = 0
    for (let worker = 0; worker < this.#options.workers; worker++) busyTotal += this.#table.dropped(worker)
    const counts = new Map<string, number>()
    for (const { name, configuredName = name, slot } of this.#byName.values())
      counts.set(configuredName, (counts.get(configuredName) ?? 0) + this.#table.entriesOf(slot))
    return {
      pools: [...counts].map(([pool, entries]) => ({ pool, entries })),
      evictedTotal: this.#table.evicted,
      fullTotal: this.#table.refused,
      busyTotal,
    }
  }

  #hashingOf(pool: Pool): Int32Array {
    return (pool.hashing ??= hashKey(this.#options.secret, pool.name, pool.type))
  }

  /** Returns the pool of a live entry, and leaves the entry's fields in `#table`. */
  #find(key: string): Pool | undefined {
    const pool = this.#locate(key)
    if (pool === undefined || !this.#table.find(this.#hash[0]!, this.#hash[1]!)) return undefined
    return this.#table.pool === pool.slot ? pool : undefined
  }

  /** Returns the pool of an entry key, and leaves the key's hash in `#hash`. */
  #locate(key: string): Pool | undefined {
    const parsed = parseEntryKey(key)
    const pool = parsed === undefined ? undefined : this.#byName.get(parsed.pool)
    if (parsed === undefined || pool === undefined || pool.type !== parsed.type) return undefined
    hashOfText(pool.type, parsed.text, this.#hashingOf(pool), this.#hash)
    return pool
  }
}
