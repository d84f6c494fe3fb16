/** Keeps a copy of a running member's log before a snapshot that could not be compared with it replaces it. */
import { mkdir, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { ConsensusOptions } from '../contract/consensus.ts'
import { syncDirectory } from '../storage/durable-file.ts'
import { FolderFiles } from '../storage/folder-files.ts'
import { LevelDatabase } from '../storage/level-database.ts'
import type { OwnerRecord } from '../storage/records.ts'
import { freeBytes } from '../storage/reserve.ts'
import { LogStorage } from '../storage/storage.ts'

const prefix: string = 'log.replaced-'
const keptCopies: number = 2
const batchBytes: number = 1024 * 1024
/** A copy must leave this much space for the live log. */
const spareBytes: number = 64 * 1024 * 1024

interface Options extends Pick<ConsensusOptions, 'directory' | 'log'> {
  readonly storage: LogStorage
  readonly owner: OwnerRecord
}

export class ReplacedLogs {
  readonly #options: Options
  #copying: Promise<void> = Promise.resolve()

  constructor(options: Options) {
    this.#options = options
  }

  /** Never rejects: nearly every such member is only behind, and must catch up even without a copy. */
  keep(nowEpochMs: number): Promise<void> {
    const { log } = this.#options
    const name = `${prefix}${new Date(nowEpochMs).toISOString().replaceAll(/[-:.]/g, '')}`
    const cause = "this machine's log is too old to be compared with the snapshot that replaces it"
    const effect = 'Nothing is lost unless the other machines were reverted'
    this.#copying = this.#copying
      .then(() => this.#copyTo(name))
      .then(
        () => log('info', `${cause}; a copy is kept in ${name}. ${effect}`),
        (error: unknown) => log('warn', `${cause}, and no copy could be kept: ${(error as Error).message}. ${effect}`),
      )
    return this.#copying
  }

  /** Resolves when no copy is being written. */
  settled(): Promise<void> {
    return this.#copying
  }

  async #copyTo(name: string): Promise<void> {
    const { directory, storage, owner } = this.#options
    const draft = join(directory, 'log.copy')
    await remove(draft)
    const bytes = (storage.snapshot?.bytes ?? 0) + storage.bytesSinceSnapshot
    if ((await freeBytes(directory)) < bytes + spareBytes) throw new Error('the disk has too little free space')
    try {
      await mkdir(draft, { mode: 0o700 })
      const files = new FolderFiles(join(draft, 'snapshots'))
      const store = Object.assign(await LevelDatabase.open(draft, 'new'), { files })
      try {
        await LogStorage.create(store, { ...owner, generation: storage.generation }, storage.hardState, [])
        await copyLog(storage, await LogStorage.open(async () => store, owner))
      } finally {
        await store.close()
      }
      await rename(draft, join(directory, name))
    } finally {
      await remove(draft)
    }
    await syncDirectory(directory)
    // The clock may have gone back, so the new copy is not always the last by name.
    const others = (await readdir(directory)).filter((one) => one.startsWith(prefix) && one !== name).toSorted()
    for (const old of [...others, name].slice(0, -keptCopies)) await remove(join(directory, old))
  }
}

const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true })

/** Copies the snapshot and the later entries. If `source` is compacted meanwhile, its new snapshot is copied. */
async function copyLog(source: LogStorage, target: LogStorage): Promise<void> {
  const { lastIndex, commitIndex, hardState } = source
  while (target.lastIndex < lastIndex) {
    if (target.lastIndex < (source.snapshot?.index ?? 0)) await copySnapshot(source, target)
    else {
      const next = target.lastIndex + 1
      const append = await source.read(next, lastIndex, batchBytes)
      if (append.length === 0 && next >= source.firstIndex) throw new Error(`log entry ${next} is missing`)
      await target.write({ append, commitIndex, hardState })
    }
  }
}

async function copySnapshot(source: LogStorage, target: LogStorage): Promise<void> {
  const reading = source.readSnapshot()!
  try {
    const draft = target.beginSnapshot()
    for await (const chunk of reading.open(0)) await draft.write(chunk)
    await draft.finish()
    await target.adoptSnapshot(draft, reading.meta, { replaceLog: true })
  } finally {
    reading.close()
  }
}
