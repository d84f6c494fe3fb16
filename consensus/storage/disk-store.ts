/**
 * Implements `Store` on a directory: in LevelDB, or in memory and the reserve while the disk is full. It verifies the
 * files before LevelDB opens them, and rewrites them from the open database if they are damaged later.
 */
import { chmod, mkdir, readdir, rm, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { DirectoryLock } from './directory-lock.ts'
import { ifPresent, syncDirectory } from './durable-file.ts'
import { FolderFiles } from './folder-files.ts'
import { LastWrite, readLastWrite } from './last-write.ts'
import { LevelDatabase } from './level-database.ts'
import { LevelFiles } from './level-files.ts'
import { MemoryDatabase } from './memory-database.ts'
import { decodeState, isEntryKey, stateKey, StorageError } from './records.ts'
import {
  allocateReserve,
  emptyReserve,
  freeBytes,
  hasReserve,
  markReserveUse,
  readReserve,
  reserveFile,
  reserveWriter,
  sequenceOf,
} from './reserve.ts'
import { draftDatabase, installDraft } from './rewrite.ts'
import type { Database, Files, KeyRange, Operation, Rows, Store, StoreCheck } from './store.ts'

/** What LevelDB needs to open and to store an election, besides a table for each write-ahead file. */
const minFreeBytes: number = 256 * 1024
/** The share of the last free space that replaces a missing reserve. */
const shareWhenFull: number = 1 / 2
/** Reopening LevelDB can free space, so that is tried first. */
const maxRefusals: number = 3

const isDiskFull = (error: unknown): boolean => /no space left|quota exceeded/i.test((error as Error).message)
const isDamage = (error: unknown): error is StorageError => error instanceof StorageError && error.kind === 'damaged'

export class DiskStore implements Store {
  readonly files: Files
  readonly #directory: string
  readonly #lock: DirectoryLock
  readonly #lastWrite: LastWrite
  readonly #onDisk: LevelFiles
  /** Undefined after an attempt to reopen it has failed. */
  #database: Database | undefined
  /** The rows that are not log entries, by key, so that no damage can take term and vote from a running member. */
  readonly #records = new Map<string, Operation>()
  /** The newest durable state record. */
  #state: Uint8Array | undefined
  #device = 0
  #rewrites = 0
  /** Consecutive writes to LevelDB that found no space. Under a quota, the file system still reports some. */
  #refusals = 0
  #isClosed = false
  #queue: Promise<unknown> = Promise.resolve()

  private constructor(directory: string) {
    this.#directory = directory
    this.files = new FolderFiles(join(directory, 'snapshots'))
    this.#lock = new DirectoryLock(directory)
    this.#lastWrite = new LastWrite(directory)
    this.#onDisk = new LevelFiles(directory)
  }

  /** Rejects with a `StorageError`. Damaged files are left as they are. */
  static async open(directory: string): Promise<DiskStore> {
    const store = new DiskStore(directory)
    try {
      if ((await ifPresent(stat(directory))) === undefined) throw new StorageError(`there is no log in ${directory}`)
      store.#device = (await stat(dirname(directory))).dev
      await store.#lock.acquire()
      await store.#onDisk.verify((await readLastWrite(directory))?.sequence ?? 0)
      await store.#openDatabase()
      // The log holds password hashes and keys, and LevelDB creates world-readable files.
      await chmod(directory, 0o700)
      return store
    } catch (error) {
      await store.close()
      if (error instanceof StorageError) throw error
      throw new StorageError(`the log in ${directory} cannot be opened: ${(error as Error).message}`, 'unusable')
    }
  }

  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    const value = await this.#open.get(key)
    this.#remember(value === undefined ? { type: 'del', key } : { type: 'put', key, value })
    return value
  }

  async write(operations: readonly Operation[]): Promise<void> {
    try {
      await this.#open.write(operations)
    } catch (error) {
      if (this.#database instanceof LevelDatabase && isDiskFull(error)) this.#refusals += 1
      throw error
    }
    this.#refusals = 0
    for (const operation of operations) this.#remember(operation)
  }

  rows(range: KeyRange): Rows {
    return this.#open.rows(range)
  }

  clear(range: KeyRange): Promise<void> {
    return this.#open.clear(range)
  }

  check(): Promise<StoreCheck> {
    return this.#exclusive(async () => {
      const before = this.#onDisk.bytesRead
      const damage = await this.#findDamage()
      const isFull = this.#database instanceof MemoryDatabase
      if (damage === undefined && this.#database instanceof LevelDatabase)
        await allocateReserve(this.#directory).catch(() => undefined)
      await this.#lastWrite.sync().catch(() => undefined)
      const wantsReopen = damage !== undefined || (isFull && (await this.#hasRoom()))
      const lacksReserve = !(await hasReserve(this.#directory))
      return {
        damage,
        isFull,
        lacksReserve,
        wantsReopen,
        rewrites: this.#rewrites,
        bytesRead: this.#onDisk.bytesRead - before,
      }
    })
  }

  reopen(): Promise<void> {
    return this.#exclusive(async () => {
      const damage = await this.#findDamage()
      if (damage !== undefined && this.#database === undefined) throw new StorageError(damage)
      if (damage !== undefined) await this.#rewrite()
      if (this.#database instanceof LevelDatabase) await this.#closeDatabase()
      await this.#openDatabase()
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#queue
    await this.#closeDatabase()
    await this.#lastWrite.flush()
    await this.#lock.release()
  }

  get #open(): Database {
    if (this.#database === undefined) throw new Error("the log's database is not open")
    return this.#database
  }

  get #sequence(): number {
    return this.#state === undefined ? 0 : decodeState(this.#state).sequence
  }

  #exclusive<T>(work: () => Promise<T>): Promise<T> {
    if (this.#isClosed) return Promise.reject(new Error('the log is closed'))
    const result = this.#queue.then(work)
    this.#queue = result.catch(() => undefined)
    return result
  }

  #remember(operation: Operation): void {
    if (isEntryKey(operation.key)) return
    this.#records.set(String.fromCharCode(...operation.key), operation)
    if (operation.type === 'del' || !stateKey.equals(operation.key)) return
    this.#state = operation.value
    this.#lastWrite.note(operation.value)
  }

  async #findDamage(): Promise<string | undefined> {
    if (!(await this.#lock.isHeld())) return 'the folder log was deleted or replaced'
    try {
      await this.#onDisk.verify(this.#sequence).catch(() => {
        this.#onDisk.forget()
        return this.#onDisk.verify(this.#sequence)
      })
      return undefined
    } catch (error) {
      if (isDamage(error)) return error.message
      throw error
    }
  }

  async #hasRoom(): Promise<boolean> {
    const free = await freeBytes(this.#directory)
    if (free < minFreeBytes) return false
    let needed = minFreeBytes + ((await readReserve(this.#directory))?.end ?? 0)
    for (const name of await readdir(this.#directory))
      if (name.endsWith('.log')) needed += (await ifPresent(stat(join(this.#directory, name))))?.size ?? 0
    return free >= needed
  }

  async #closeDatabase(): Promise<void> {
    const database = this.#database
    this.#database = undefined
    await database?.close()
  }

  async #openDatabase(): Promise<void> {
    const wasRefusedSpace = this.#refusals >= maxRefusals
    if (wasRefusedSpace) this.#refusals = 0
    try {
      if (!wasRefusedSpace && (await this.#hasRoom())) return await this.#openLevel()
    } catch (error) {
      if (!isDiskFull(error)) throw error
    }
    if (this.#database !== undefined) return
    const directory = this.#directory
    // A killed process may have left writes in the page cache, and the reserve's writes will depend on them.
    for (const name of await readdir(directory))
      if (name.endsWith('.log') || name === reserveFile) await syncDirectory(join(directory, name))
    await syncDirectory(directory)
    const rows = await this.#onDisk.rows('all')
    const after = sequenceOf(rows) ?? 0
    const found = await readReserve(directory)
    const reserve = found?.after === after ? found : undefined
    await markReserveUse(directory, reserve !== undefined)
    if (reserve === undefined) await allocateReserve(directory, shareWhenFull).catch(() => undefined)
    const persist = await reserveWriter(directory, after, reserve)
    this.#database = new MemoryDatabase([...rows, ...(reserve?.operations ?? [])], persist)
  }

  /** Opens LevelDB, and moves the reserve's writes into it with one atomic write. */
  async #openLevel(): Promise<void> {
    const directory = this.#directory
    const reserve = await readReserve(directory)
    await markReserveUse(directory, false)
    let database: LevelDatabase | undefined
    try {
      database = await LevelDatabase.open(directory, 'existing')
      if (reserve !== undefined) {
        // From here on, only the files show which of the two has the writes.
        await this.#closeDatabase()
        const state = await database.get(stateKey)
        if (state !== undefined && decodeState(state).sequence === reserve.after)
          await database.write(reserve.operations)
        await emptyReserve(directory)
      }
    } catch (error) {
      await database?.close()
      if ((await readReserve(directory)) !== undefined) await markReserveUse(directory, true)
      throw error
    }
    this.#database = database
    await allocateReserve(directory).catch(() => undefined)
  }

  /** An open database can still read files that were deleted. After a failure, it stays open for another attempt. */
  async #rewrite(): Promise<void> {
    const directory = this.#directory
    if ((await stat(dirname(directory))).dev !== this.#device)
      throw new Error(`the file system of ${directory} is no longer mounted`)
    await mkdir(directory, { recursive: true, mode: 0o700 })
    await syncDirectory(dirname(directory))
    await this.#lock.acquire()
    await this.#draft().catch(async (error: unknown) => {
      if (!isDiskFull(error)) throw error
      await rm(join(directory, reserveFile), { force: true })
      await this.#draft()
    })
    await installDraft(directory, () => this.#closeDatabase())
    await ifPresent(emptyReserve(directory))
    this.#rewrites += 1
    await allocateReserve(directory, shareWhenFull).catch(() => undefined)
  }

  async #draft(): Promise<void> {
    const records = [...this.#records.values()]
    try {
      if (this.#database instanceof MemoryDatabase || !(await this.#onDisk.hasAlteredTable()))
        return await draftDatabase(this.#directory, this.#open, records)
    } catch (error) {
      if (!isDamage(error)) throw error
    }
    // Even an intact table may hold entries that the damaged one replaced. Only the newest writes are certain.
    const recent = await this.#onDisk.rows('recent')
    await draftDatabase(
      this.#directory,
      undefined,
      sequenceOf(recent) === this.#sequence ? [...recent, ...records] : records,
    )
  }
}
