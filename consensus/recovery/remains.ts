/** Reads whatever passes its checksum in a log that may be damaged. It works on a copy, because LevelDB writes as it opens. */
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm, statfs } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { ClassicLevel } from 'classic-level'
import type { Entry } from '../core/types.ts'
import {
  chunkOffset,
  decodeChunk,
  decodeRun,
  decodeSnapshot,
  decodeState,
  entryKey,
  snapshotKey,
  stateKey,
  StorageError,
} from '../storage/records.ts'
import { readLastWrite } from '../storage/last-write.ts'
import { readReserve } from '../storage/reserve.ts'

export interface Remains {
  /** The intact leading chunks of each snapshot file. Only the state machine can tell whether they are all. */
  readonly snapshots: readonly (readonly Uint8Array[])[]
  /** By index, possibly with gaps. */
  readonly entries: ReadonlyMap<number, Entry>
  /** The term of each index for which it is known. */
  readonly terms: ReadonlyMap<number, number>
  /** The highest index that any record mentions. */
  readonly lastIndex: number
}

const ampleBytes = 512 * 1024 * 1024
const logFolder = /^log(?:\.damaged-[\w-]+)?$/

/** Excludes LOCK: a process that closes any descriptor of that file loses its lock. */
const dataFile = /^(?!LOCK|LOG|snapshots$)(?:snapshots\/)?\w[\w.-]*$/

export function isLogFile(path: string): boolean {
  const [folder = '', ...rest] = path.split('/')
  return logFolder.test(folder) && dataFile.test(rest.join('/'))
}

/** The log of a data directory, and those that were set aside as damaged. */
export async function logFolders(directory: string): Promise<string[]> {
  return (await readdir(directory)).filter((name) => logFolder.test(name))
}

/** The files of all `logFolders`, relative to the data directory. */
export async function logFiles(directory: string): Promise<string[]> {
  const paths: string[] = []
  for (const folder of await logFolders(directory))
    for (const name of await filesIn(join(directory, folder))) paths.push(`${folder}/${name}`)
  return paths
}

async function filesIn(log: string): Promise<string[]> {
  const found = (await readdir(log, { recursive: true, withFileTypes: true }).catch(unlessGone)) ?? []
  const names = found.filter((one) => one.isFile()).map(({ parentPath, name }) => relative(log, join(parentPath, name)))
  return names.filter((name) => dataFile.test(name))
}

/** Runs `work` with a private temporary directory. It is in memory if the usual one is on a full disk. */
export async function withScratch<T>(work: (scratch: string) => Promise<T>): Promise<T> {
  const free = (path: string): Promise<number> =>
    statfs(path).then(
      ({ bavail, bsize }) => bavail * bsize,
      () => 0,
    )
  const isFull = (await free(tmpdir())) < Math.min(ampleBytes, await free('/dev/shm'))
  const scratch = await mkdtemp(join(isFull ? '/dev/shm' : tmpdir(), 'haechi-recover-'))
  try {
    return await work(scratch)
  } finally {
    await rm(scratch, { recursive: true, force: true })
  }
}

/** Runs `work` on a temporary copy of the log in the folder `log`. */
export function withCopyOf<T>(log: string, work: (copy: string) => Promise<T>): Promise<T> {
  return withScratch(async (copy) => {
    await mkdir(join(copy, 'snapshots'))
    for (const name of await filesIn(log)) await copyFile(join(log, name), join(copy, name)).catch(unlessGone)
    return work(copy)
  })
}

/** Rejects if a later version wrote the log. */
export const readRemains = (log: string): Promise<Remains> => withCopyOf(log, readCopy)

async function readCopy(copy: string): Promise<Remains> {
  const entries = new Map<number, Entry>()
  const terms = new Map<number, number>()
  let lastIndex = (await readLastWrite(copy))?.lastIndex ?? 0
  for (const [key, value] of await readRows(copy)) {
    try {
      if (stateKey.equals(key)) lastIndex = Math.max(lastIndex, decodeState(value).lastIndex)
      else if (snapshotKey.equals(key)) {
        const { index, term } = decodeSnapshot(value).meta
        terms.set(index, term)
      } else if (key.length === entryKey(0).length) {
        for (const entry of decodeRun(key, value)) entries.set(entry.index, entry)
      }
    } catch (error) {
      if (!(error instanceof StorageError) || error.kind !== 'damaged') throw error
    }
  }
  for (const { index, term } of entries.values()) {
    if (!terms.has(index)) terms.set(index, term)
    lastIndex = Math.max(lastIndex, index)
  }
  const files = await readdir(join(copy, 'snapshots'))
  const snapshots = await Promise.all(
    files.map(async (name) => chunksOf(await readFile(join(copy, 'snapshots', name)))),
  )
  return { snapshots, entries, terms, lastIndex }
}

/** Rebuilds the database from its data files, and adds the writes that were made while the disk was full. */
async function readRows(copy: string): Promise<Iterable<readonly [Uint8Array, Uint8Array]>> {
  const rows = new Map<string, readonly [Uint8Array, Uint8Array]>()
  const idOf = (key: Uint8Array): string => Buffer.from(key).toString('latin1')
  await ClassicLevel.repair(copy)
  const db = new ClassicLevel<Uint8Array, Uint8Array>(copy, { keyEncoding: 'view', valueEncoding: 'view' })
  try {
    // After a repair only an iterator, and not `get`, is sure to find the newest value of a key.
    for await (const row of db.iterator()) rows.set(idOf(row[0]), row)
  } catch (error) {
    if ((error as { code?: string }).code !== 'LEVEL_CORRUPTION') throw error
  } finally {
    await db.close()
  }
  const reserve = await readReserve(copy)
  if (reserve === undefined || reserve.after < sequenceOf(rows.get(idOf(stateKey))?.[1])) return rows.values()
  for (const write of reserve.operations) {
    if (write.type === 'put') rows.set(idOf(write.key), [write.key, write.value])
    else rows.delete(idOf(write.key))
  }
  return rows.values()
}

function sequenceOf(state: Uint8Array = new Uint8Array()): number {
  try {
    return decodeState(state).sequence
  } catch {
    return 0
  }
}

function chunksOf(file: Uint8Array): Uint8Array[] {
  const chunks: Uint8Array[] = []
  for (;;) {
    const chunk = decodeChunk(chunks.length, file.subarray(chunkOffset(chunks.length)))
    if (chunk === undefined) return chunks
    chunks.push(chunk)
  }
}

/** A missing or unreadable file is damage. Other errors, such as a full disk, must not be mistaken for it. */
function unlessGone(error: NodeJS.ErrnoException): undefined {
  if (error.code === 'ENOENT' || error.code === 'ENOTDIR' || error.code === 'EIO') return undefined
  throw error
}
