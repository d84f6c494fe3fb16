/**
 * Open client connections by listener and client address. Each worker counts in its own part of shared memory, so a
 * dead worker's part is simply cleared; the limit applies to the sum. One worker at a time sums and increments a key,
 * so two cannot both take the last connection. Decrementing needs no lock.
 *
 * A part is a fixed-size open-addressing table whose entries are reused when their count returns to zero. A key's entry
 * lies within a window; if the window is full, the connection is neither counted nor limited.
 */
import { lock, unlock } from './lock.ts'
import type { OtherNodes, SourceCount } from './other-nodes.ts'

const places = 65_536
const window = 32
/** Two words of key and a count. */
const stride = 3
const partWords = places * stride
/** The locks follow the workers' tables. Keys can share them, because they are held for less than a microsecond. */
const locks = 1024

/** 768 KiB for each worker, of which the system gives only the pages that are used. */
export function allocateSourceConnections(workers: number): SharedArrayBuffer {
  return new SharedArrayBuffer(4 * (partWords * workers + locks))
}

export class SourceConnections {
  readonly #table: Int32Array
  readonly #workers: number
  readonly #own: number
  /** The value that this worker writes into the locks that it holds. */
  readonly #mark: number

  constructor(buffer: SharedArrayBuffer, worker: number) {
    this.#table = new Int32Array(buffer)
    this.#workers = (this.#table.length - locks) / partWords
    this.#own = worker * partWords
    this.#mark = worker + 1
  }

  /**
   * Counts one more connection, unless the limit is reached.
   * @param high and `low`: a hash of 64 bits of listener and address
   * @returns its slot, for `close`; -1: the limit is reached; -2: there is no room to count it
   */
  open(high: number, low: number, limit: number): number {
    const at = this.#workers * partWords + (low & (locks - 1))
    lock(this.#table, at, this.#mark)
    const place = this.#add(high, low, limit)
    unlock(this.#table, at, this.#mark)
    return place
  }

  #add(high: number, low: number, limit: number): number {
    const table = this.#table
    let sum = 0
    let free = -1
    let mine = -1
    for (let worker = 0; worker < this.#workers; worker++) {
      const part = worker * partWords
      for (let i = 0; i < window; i++) {
        const at = part + ((low + i) & (places - 1)) * stride
        // Read the count before the key, because writers store the key first.
        const count = Atomics.load(table, at + 2)
        if (count === 0) {
          if (part === this.#own && free < 0) free = at
        } else if (table[at] === high && table[at + 1] === low) {
          sum += count
          if (part === this.#own) mine = at
          break
        }
      }
    }
    if (sum >= limit) return -1
    if (mine < 0) {
      if (free < 0) return -2
      mine = free
      table[mine] = high
      table[mine + 1] = low
    }
    Atomics.add(table, mine + 2, 1)
    return mine
  }

  /** Whether the client that has this slot is over the limit, given that other nodes have some of its connections. */
  isOverLimit(place: number, limit: number, others: OtherNodes): boolean {
    const high = this.#table[place]!
    const low = this.#table[place + 1]!
    let sum = others.ofSource(high, low)
    if (sum === 0) return false
    for (let worker = 0; worker < this.#workers; worker++) sum += this.#countOf(worker, high, low)
    return sum > limit
  }

  /** The keys with the most connections on all workers together, at most `limit` of them. */
  busiest(limit: number): SourceCount[] {
    const table = this.#table
    const byLow = new Map<number, [high: number, low: number, count: number]>()
    for (let at = 0; at < this.#workers * partWords; at += stride) {
      if (table[at + 2] === 0) continue
      const count = Atomics.load(table, at + 2)
      const high = table[at]!
      // Half of a key finds its row. The rare key that shares that half takes the next number.
      let id = table[at + 1]!
      let row = byLow.get(id)
      while (row !== undefined && row[0] !== high) row = byLow.get(++id)
      if (row === undefined) byLow.set(id, [high, table[at + 1]!, count])
      else row[2] += count
    }
    const rows = [...byLow.values()]
    return rows.length <= limit ? rows : rows.sort((one, other) => other[2] - one[2]).slice(0, limit)
  }

  #countOf(worker: number, high: number, low: number): number {
    const table = this.#table
    for (let i = 0; i < window; i++) {
      const at = worker * partWords + ((low + i) & (places - 1)) * stride
      const count = Atomics.load(table, at + 2)
      if (count > 0 && table[at] === high && table[at + 1] === low) return count
    }
    return 0
  }

  /** Releases the slot of a closed connection. */
  close(place: number): void {
    if (place >= 0) Atomics.sub(this.#table, place + 2, 1)
  }

  /** Clears the counts of a dead worker, so that its successor starts at zero. */
  clear(worker: number): void {
    this.#table.fill(0, worker * partWords, (worker + 1) * partWords)
    for (let at = this.#workers * partWords; at < this.#table.length; at++) unlock(this.#table, at, worker + 1)
  }
}
