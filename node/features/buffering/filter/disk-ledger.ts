/**
 * What each worker holds on disk, and the lock that lets one of them use the disk at a time. A stalled disk therefore
 * holds one thread of libuv's pool, and no other body is written between a check of the free space and its write.
 */
export interface DiskUsage {
  bytes: number
  files: number
}

const maxWorkers = 1024
/** A worker that has died no longer counts after this time. Its files were closed with it. */
const validSeconds = 5n
const handOverMs = 20
/** The lock has the first cell of its holder's row, or 0. */
const Cell = { lock: 0, lastRow: 1, firstRow: 2 } as const
const Column = { expires: 0, bytes: 1, files: 2, count: 3 } as const

const nowSeconds = (): bigint => process.hrtime.bigint() / 1_000_000_000n
const rowOf = (worker: number): number => Cell.firstRow + worker * Column.count

export class DiskLedger {
  readonly memory: SharedArrayBuffer
  readonly #cells: BigInt64Array<SharedArrayBuffer>

  constructor(memory = new SharedArrayBuffer(rowOf(maxWorkers) * BigInt64Array.BYTES_PER_ELEMENT)) {
    this.memory = memory
    this.#cells = new BigInt64Array(memory)
  }

  /** A worker that has files or the lock calls it every second. */
  record(worker: number, { bytes, files }: DiskUsage): void {
    const row = rowOf(worker)
    Atomics.store(this.#cells, row + Column.bytes, BigInt(bytes))
    Atomics.store(this.#cells, row + Column.files, BigInt(files))
    Atomics.store(this.#cells, row + Column.expires, nowSeconds() + validSeconds)
  }

  total(): DiskUsage {
    const total = { bytes: 0, files: 0 }
    for (let row = rowOf(0); row <= this.#read(Cell.lastRow); row += Column.count) {
      if (!this.#isValid(row)) continue
      total.bytes += this.#read(row + Column.bytes)
      total.files += this.#read(row + Column.files)
    }
    return total
  }

  async lock(worker: number): Promise<void> {
    const cells = this.#cells
    const row = BigInt(rowOf(worker))
    for (;;) {
      const holder = Atomics.load(cells, Cell.lock)
      // A lock with the worker's own row was left by the worker that it has replaced.
      const isFree = holder === 0n || holder === row || !this.#isValid(Number(holder))
      if (isFree && Atomics.compareExchange(cells, Cell.lock, holder, row) === holder) break
      await Atomics.waitAsync(cells, Cell.lock, holder, 1000).value
    }
    if (row > this.#read(Cell.lastRow)) Atomics.store(cells, Cell.lastRow, row)
  }

  /** Resolves when a waiting worker has had the time to take the lock. */
  async unlock(worker: number): Promise<void> {
    const cells = this.#cells
    Atomics.compareExchange(cells, Cell.lock, BigInt(rowOf(worker)), 0n)
    if (Atomics.notify(cells, Cell.lock, 1) > 0) await Atomics.waitAsync(cells, Cell.lock, 0n, handOverMs).value
  }

  #read(cell: number): number {
    return Number(Atomics.load(this.#cells, cell))
  }

  #isValid(row: number): boolean {
    return this.#read(row + Column.expires) > nowSeconds()
  }
}
