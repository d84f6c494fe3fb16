/** Implements `Database` on LevelDB. */
import { ClassicLevel } from 'classic-level'
import { inUse } from './directory-lock.ts'
import { StorageError } from './records.ts'
import type { Database, KeyRange, Operation, Rows } from './store.ts'

type Db = ClassicLevel<Uint8Array, Uint8Array>

// Small buffers keep the control process small; the log is written once and mostly read from the payload cache. LevelDB
// can hold two write buffers at a time.
const options = {
  keyEncoding: 'view',
  valueEncoding: 'view',
  writeBufferSize: 2 * 1024 * 1024,
  cacheSize: 1024 * 1024,
  compression: false,
} as const

export class LevelDatabase implements Database {
  readonly #db: Db

  private constructor(db: Db) {
    this.#db = db
  }

  /** Rejects with a `StorageError`. */
  static async open(directory: string, how: 'existing' | 'new'): Promise<LevelDatabase> {
    const isNew = how === 'new'
    const db: Db = new ClassicLevel(directory, { ...options, createIfMissing: isNew, errorIfExists: isNew })
    try {
      await db.open()
    } catch (error) {
      const { code, message } = ((error as Error).cause ?? error) as NodeJS.ErrnoException
      if (code === 'LEVEL_LOCKED') throw inUse(directory)
      const kind = code === 'LEVEL_CORRUPTION' ? 'damaged' : 'unusable'
      throw new StorageError(`the log in ${directory} cannot be opened: ${message}`, kind)
    }
    return new LevelDatabase(db)
  }

  get(key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#db.get(key).catch(rethrow)
  }

  write(operations: readonly Operation[]): Promise<void> {
    return this.#db.batch(operations as Operation[], { sync: true }).catch(rethrow)
  }

  rows({ from, to }: KeyRange): Rows {
    const iterator = this.#db.iterator({ gte: from, lte: to })
    return { next: (limit) => iterator.nextv(limit).catch(rethrow), close: () => iterator.close() }
  }

  clear({ from, to }: KeyRange): Promise<void> {
    return this.#db.clear({ gte: from, lte: to })
  }

  close(): Promise<void> {
    return this.#db.close()
  }
}

/** Rethrows a LevelDB error, as a `StorageError` of kind `damaged` if LevelDB detected corruption. */
function rethrow(error: unknown): never {
  for (let at = error; at instanceof Error; at = at.cause) {
    if ((at as { code?: string }).code === 'LEVEL_CORRUPTION')
      throw new StorageError(`the log's database is damaged: ${at.message}`)
  }
  throw error
}
