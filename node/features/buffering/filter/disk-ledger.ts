/**
 * What each worker holds on disk, and the lock that lets one of them use the disk at a time. A stalled disk therefore
 * holds one thread of libuv's pool, and no other body is written between a check of the free space and its write.
 */
import { maxFiles } from './channel.ts'
import type { ListedFile } from './disk-shares.ts'

export interface DiskUsage {
  bytes: number
  files: number
}

const maxWorkers = 1024
/** A worker that has died no longer counts after this time. Its files were closed with it. */
const validSeconds = 5n
const handOverMs = 20
const evictionWaitMs = 2000
/** The lock has the first cell of its holder's row, or 0. */
const Cell = { lock: 0, lastRow: 1, progress: 2, firstRow: 3 } as const
/** `evict`: 1 + the slot of a file that the lock's holder wants closed, or 0. */
const Column = { expires: 0, bytes: 1, files: 2, evict: 3, count: 4 } as const

const nowSeconds = (): bigint => process.hrtime.bigint() / 1_000_000_000n
const rowOf = (worker: number): number => Cell.firstRow + worker * Column.count
const rowBytes = rowOf(maxWorkers) * BigInt64Array.BYTES_PER_ELEMENT
/** Each worker's list of files follows the rows. A file has two words: its client, or 0, and its size in KiB. */
const wordOf = (worker: number, slot: number): number => 2 * (worker * maxFiles + slot)

export class DiskLedger {
  readonly memory: SharedArrayBuffer
  readonly #cells: BigInt64Array<SharedArrayBuffer>
  readonly #lists: Uint32Array

  constructor(memory = new SharedArrayBuffer(rowBytes + wordOf(maxWorkers, 0) * Uint32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory
    this.#cells = new BigInt64Array(memory)
    this.#lists = new Uint32Array(memory, rowBytes)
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

  /** Adds or updates a file in the worker's list. Call it with the lock. @returns its slot */
  list(worker: number, slot: number | undefined, client: number, bytes: number): number {
    if (slot === undefined) for (slot = 0; this.#lists[wordOf(worker, slot)] !== 0;) slot++
    this.#lists.set([client, Math.ceil(bytes / 1024)], wordOf(worker, slot))
    return slot
  }

  unlist(worker: number, slot: number): void {
    this.#lists[wordOf(worker, slot)] = 0
  }

  /** The files of all workers. Call it with the lock. */
  files(): ListedFile[] {
    const files: ListedFile[] = []
    for (let worker = 0; rowOf(worker) <= this.#read(Cell.lastRow); worker++) {
      if (!this.#isValid(rowOf(worker))) continue
      for (let slot = 0; slot < maxFiles; slot++) {
        const client = this.#lists[wordOf(worker, slot)]!
        if (client !== 0) files.push({ worker, slot, client, bytes: 1024 * this.#lists[wordOf(worker, slot) + 1]! })
      }
    }
    return files
  }

  /**
   * Has another worker close a file. The caller keeps the lock meanwhile, so that no other upload takes the room.
   * @returns false: that worker has not responded in time
   */
  async requestEviction({ worker, slot }: ListedFile): Promise<boolean> {
    const cell = rowOf(worker) + Column.evict
    Atomics.store(this.#cells, cell, BigInt(slot + 1))
    Atomics.notify(this.#cells, cell)
    await Atomics.waitAsync(this.#cells, cell, BigInt(slot + 1), evictionWaitMs).value
    return Atomics.exchange(this.#cells, cell, 0n) === 0n
  }

  /** Clears the list of the worker's predecessor, and serves `requestEviction` for the life of the worker. */
  async serveEvictions(worker: number, evict: (slot: number) => Promise<void>): Promise<never> {
    const cell = rowOf(worker) + Column.evict
    this.#lists.fill(0, wordOf(worker, 0), wordOf(worker + 1, 0))
    for (;;) {
      await Atomics.waitAsync(this.#cells, cell, 0n).value
      const request = Atomics.load(this.#cells, cell)
      if (request === 0n) continue
      await evict(Number(request) - 1)
      if (Atomics.compareExchange(this.#cells, cell, request, 0n) === request) Atomics.notify(this.#cells, cell)
    }
  }

  /** Changes with each finished file operation of any worker. */
  get progress(): number {
    return this.#read(Cell.progress)
  }

  addProgress(): void {
    Atomics.add(this.#cells, Cell.progress, 1n)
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
