/**
 * The connections of other nodes that count toward this node's limits. The main thread writes them
 * (`node/services/connection-limits`), and a worker reads them only where a limit is set.
 */

/** How often a node reports its counts. */
export const reportEveryMs = 100
/**
 * How long a client waits for a newer report before the other nodes' counts refuse it. With less, a client at its limit
 * could not replace a connection that it has just closed there.
 */
export const recheckAfterMs = 3 * reportEveryMs
/** The most client addresses in a report. */
export const maxReportedSources = 2048

/** The key of a client address in `SourceConnections`, and its connections. */
export type SourceCount = readonly [high: number, low: number, count: number]

export interface OtherCounts {
  /** By slot. */
  readonly pools: ReadonlyMap<number, number>
  readonly members: ReadonlyMap<number, number>
  /** The slots of the listeners on which `sources` count. */
  readonly listeners: ReadonlySet<number>
  /** Each key once. */
  readonly sources: readonly SourceCount[]
}

export type OtherNodesBuffers = Readonly<Record<keyof OtherCounts, SharedArrayBuffer>>

/** An open-addressing table, as in `SourceConnections`. It has room for the old and new keys of several nodes. */
const places = 8 * maxReportedSources
const window = 16
const stride = 3

export function allocateOtherNodes(slots: Record<'listeners' | 'pools' | 'members', number>): OtherNodesBuffers {
  return {
    pools: new SharedArrayBuffer(4 * slots.pools),
    members: new SharedArrayBuffer(4 * slots.members),
    listeners: new SharedArrayBuffer(4 * slots.listeners),
    sources: new SharedArrayBuffer(4 * stride * places),
  }
}

/** Counts that are replaced one by one, so that a reader never sees zero in place of a count that stays. */
class Cells {
  readonly words: Int32Array
  #used: ReadonlyMap<number, number> = new Map()

  constructor(buffer: SharedArrayBuffer) {
    this.words = new Int32Array(buffer)
  }

  replace(counts: ReadonlyMap<number, number>): void {
    for (const [at, count] of counts) Atomics.store(this.words, at, count)
    for (const at of this.#used.keys()) if (!counts.has(at)) Atomics.store(this.words, at, 0)
    this.#used = counts
  }
}

export class OtherNodes {
  readonly #pools: Cells
  readonly #members: Cells
  readonly #listeners: Cells
  readonly #sources: Cells

  constructor(buffers: OtherNodesBuffers) {
    this.#pools = new Cells(buffers.pools)
    this.#members = new Cells(buffers.members)
    this.#listeners = new Cells(buffers.listeners)
    this.#sources = new Cells(buffers.sources)
  }

  ofPool(slot: number): number {
    return Atomics.load(this.#pools.words, slot)
  }

  ofMember(slot: number): number {
    return Atomics.load(this.#members.words, slot)
  }

  /** Whether the limits per client address of this listener count the other nodes. */
  countOn(listenerSlot: number): boolean {
    return this.#listeners.words[listenerSlot] === 1
  }

  ofSource(high: number, low: number): number {
    const at = this.#find(high, low)
    return at < 0 ? 0 : Atomics.load(this.#sources.words, at + 2)
  }

  /** Only one thread may call it, and always on the same object. */
  replace({ pools, members, listeners, sources }: OtherCounts): void {
    this.#pools.replace(pools)
    this.#members.replace(members)
    const { words } = this.#sources
    const counts = new Map<number, number>()
    for (const [high, low, count] of sources) {
      let at = this.#find(high, low)
      for (let i = 0; at < 0 && i < window; i++) {
        const place = ((low + i) & (places - 1)) * stride
        if (words[place + 2] === 0) at = place
      }
      if (at < 0) continue
      words[at] = high
      words[at + 1] = low
      Atomics.store(words, at + 2, count)
      counts.set(at + 2, count)
    }
    this.#sources.replace(counts)
    this.#listeners.replace(new Map(Array.from(listeners, (slot) => [slot, 1])))
  }

  #find(high: number, low: number): number {
    const { words } = this.#sources
    for (let i = 0; i < window; i++) {
      const at = ((low + i) & (places - 1)) * stride
      // Read the count before the key, because the writer stores the key first.
      if (Atomics.load(words, at + 2) > 0 && words[at] === high && words[at + 1] === low) return at
    }
    return -1
  }
}
