/** Replaces the database files of a running log by new ones. Snapshots stay where they are. */
import { mkdir, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { syncDirectory } from './durable-file.ts'
import { LevelDatabase } from './level-database.ts'
import { isSealed } from './records.ts'
import type { Database, Operation } from './store.ts'

const batchBytes: number = 1024 * 1024
const draftOf = (directory: string): string => join(directory, 'rewrite')

/** Builds a new database from the intact rows of `source`, followed by `operations`. It changes no existing file. */
export async function draftDatabase(
  directory: string,
  source: Database | undefined,
  operations: readonly Operation[],
): Promise<void> {
  const draft = draftOf(directory)
  await rm(draft, { recursive: true, force: true })
  try {
    const database = await LevelDatabase.open(draft, 'new')
    try {
      if (source !== undefined) await copyRows(source, database)
      await database.write(operations)
    } finally {
      await database.close()
    }
  } catch (error) {
    await rm(draft, { recursive: true, force: true })
    throw error
  }
}

async function copyRows(source: Database, target: Database): Promise<void> {
  const rows = source.rows({ from: Uint8Array.of(0), to: Uint8Array.of(0xff) })
  const batch: Operation[] = []
  let bytes = 0
  try {
    for (let some = await rows.next(256); some.length > 0; some = await rows.next(256)) {
      for (const [key, value] of some) {
        if (isSealed(key, value)) batch.push({ type: 'put', key, value })
        bytes += value.length
      }
      if (bytes < batchBytes) continue
      await target.write(batch.splice(0))
      bytes = 0
    }
    await target.write(batch)
  } finally {
    await rows.close()
  }
}

/**
 * Moves the old files to the folder `replaced`, and the drafted ones into their place. CURRENT leaves first and arrives
 * last, so a start after a crash in between finds a damaged log, as it would have before.
 */
export async function installDraft(directory: string, closeOld: () => Promise<void>): Promise<void> {
  const [draft, aside] = [draftOf(directory), join(directory, 'replaced')]
  await rm(aside, { recursive: true, force: true })
  await mkdir(aside, { mode: 0o700 })
  await closeOld()
  const [current, content] = [/^CURRENT/, /^(MANIFEST-\d+|\d+\.(log|ldb))$/]
  await move(directory, aside, current)
  await move(directory, aside, content)
  await move(draft, directory, content)
  await move(draft, directory, current)
  await rm(draft, { recursive: true })
}

async function move(from: string, to: string, pattern: RegExp): Promise<void> {
  for (const name of await readdir(from)) if (pattern.test(name)) await rename(join(from, name), join(to, name))
  await syncDirectory(to)
}
