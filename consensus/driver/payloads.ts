/** Caches a contiguous suffix of the log in memory, so that replicating and applying new entries needs no disk. */
import type { Entry } from '../core/types.ts'

/** Estimated memory use of an entry apart from its payload. */
const overheadBytes = 200
const bytesOf = ({ data }: Entry): number => data.length + overheadBytes

/** A payload is usually a view of a read buffer or of Node's pool, and would keep all 64 KiB of it alive. */
function withOwnMemory(entry: Entry): Entry {
  const { data } = entry
  if (data.buffer.byteLength <= 2 * bytesOf(entry)) return entry
  const copy = Buffer.allocUnsafeSlow(data.length)
  copy.set(data)
  return { ...entry, data: copy }
}

export class PayloadCache {
  readonly #maxBytes: number
  /** The cached entries start at `#entries[#head]`. */
  #entries: Entry[] = []
  #head = 0
  #bytes = 0
  /** Bytes of the evicted entries before `#head`, which the array still keeps alive. */
  #evictedBytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Appends an entry, replacing any from its index on. If it leaves a gap, the cache is cleared first. */
  put(entry: Entry): void {
    const last = this.#entries.at(-1)
    if (last !== undefined && this.#head < this.#entries.length) {
      if (entry.index > last.index + 1 || entry.index < this.#entries[this.#head]!.index) this.clear()
      else
        while (this.#head < this.#entries.length && this.#entries.at(-1)!.index >= entry.index)
          this.#bytes -= bytesOf(this.#entries.pop()!)
    }
    this.#entries.push(withOwnMemory(entry))
    this.#bytes += bytesOf(entry)
  }

  /** Evicts the oldest entries, but none after `stableIndex`: those are not on disk yet. */
  trim(stableIndex: number): void {
    while (
      this.#bytes > this.#maxBytes &&
      this.#head < this.#entries.length &&
      this.#entries[this.#head]!.index <= stableIndex
    ) {
      const bytes = bytesOf(this.#entries[this.#head]!)
      this.#bytes -= bytes
      this.#evictedBytes += bytes
      this.#head += 1
    }
    // Compacting the array is O(n), so do it only when enough evicted entries have accumulated.
    if (this.#evictedBytes > this.#maxBytes / 8 || (this.#head > 1024 && this.#head * 2 > this.#entries.length)) {
      this.#entries.splice(0, this.#head)
      this.#head = 0
      this.#evictedBytes = 0
    }
  }

  clear(): void {
    this.#entries = []
    this.#head = 0
    this.#bytes = 0
    this.#evictedBytes = 0
  }

  /** Entries `from` to `to`: as many as fit in `maxBytes`, but at least one. Undefined if the first is not cached. */
  range(from: number, to: number, maxBytes: number): Entry[] | undefined {
    const first = this.#entries[this.#head]
    if (first === undefined || from < first.index || from > this.#entries.at(-1)!.index) return undefined
    const start = this.#head + from - first.index
    const limit = Math.min(start + to - from + 1, this.#entries.length)
    let end = start
    let bytes = 0
    while (end < limit) {
      bytes += this.#entries[end]!.data.length
      if (end > start && bytes > maxBytes) break
      end += 1
    }
    return this.#entries.slice(start, end)
  }
}
