/** Opens and creates logs in directories. README.md describes the files. */
import { mkdirSync } from 'node:fs'
import type { Entry, HardState } from '../core/types.ts'
import { DiskStore } from './disk-store.ts'
import { LevelDatabase } from './level-database.ts'
import type { OwnerRecord } from './records.ts'
import { LogStorage } from './storage.ts'

/** Opens and verifies the log in `directory`. Rejects with `StorageError` if it is missing, locked or damaged. */
export function openLog(directory: string, owner: OwnerRecord): Promise<LogStorage> {
  return LogStorage.open(() => DiskStore.open(directory), owner)
}

/** Makes a new log in `directory`, which must not exist yet, starting with `entries` (index 1, 2, …). */
export async function createLog(
  directory: string,
  owner: OwnerRecord,
  hardState: HardState,
  entries: readonly Entry[],
): Promise<void> {
  mkdirSync(directory, { recursive: true, mode: 0o700 })
  const database = await LevelDatabase.open(directory, 'new')
  try {
    await LogStorage.create(database, owner, hardState, entries)
  } finally {
    await database.close()
  }
}
