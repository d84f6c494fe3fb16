/** Reads a log's database as the next start would find it, without changing it and without free disk space. */
import { open, readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { fileVersion, ifPresent } from './durable-file.ts'
import { type Manifest, parseManifest, parseTable, parseWriteAhead, type RowVisitor } from './level-format.ts'
import { decodeState, stateKey, StorageError } from './records.ts'
import { currentWhileFull, readReserve, reserveFile } from './reserve.ts'
import type { Operation } from './store.ts'

/** The newest state record in a file. `isComplete`: every row could be read. */
interface Scan {
  version: number
  state: Buffer | undefined
  isComplete: boolean
}

/** A file that seems unchanged is read again after this many verifications. */
const rereadAfter: number = 2000

const fileName = (number: number, extension: string): string => `${String(number).padStart(6, '0')}.${extension}`
const isTable = (name: string): boolean => name.endsWith('.ldb')

export class LevelFiles {
  /** Counts what was read from the disk. */
  bytesRead = 0
  readonly #directory: string
  readonly #results = new Map<string, { readonly version: string; readonly result: unknown }>()
  #verifications = 0
  /** The tables of the last manifest that could be used. */
  #tables: readonly string[] = []

  constructor(directory: string) {
    this.#directory = directory
  }

  /**
   * Verifies the files that have changed since the last call. LevelDB may be writing meanwhile. Rejects with a
   * `StorageError` if one is damaged, or if they end before the state record with the number `sequence`.
   */
  async verify(sequence: number): Promise<void> {
    if (++this.#verifications % rereadAfter === 0) this.#results.clear()
    const { manifest, usesReserve } = await this.#current()
    const before = await fileVersion(join(this.#directory, manifest))
    try {
      const scans: Scan[] = []
      for (const name of await this.#liveFiles(manifest)) scans.push(await this.#scan(name))
      if (scans.some(({ isComplete }) => !isComplete)) return
      const { state } = scans.toSorted((a, b) => b.version - a.version)[0] ?? {}
      if (state === undefined) throw new StorageError('the record of term and vote is missing')
      let found = decodeState(state).sequence
      const reserve = await this.#reserveSpan()
      if (reserve === undefined && usesReserve) throw new StorageError(`log/${reserveFile} is missing or damaged`)
      if (reserve !== undefined && reserve.after > found) throw shorter(found, reserve.after)
      if (reserve?.after === found) found = reserve.last
      if (found < sequence) throw shorter(found, sequence)
    } catch (error) {
      // LevelDB deletes a file only after it has recorded that in the manifest.
      if (before === (await fileVersion(join(this.#directory, manifest)))) throw error
      await this.verify(sequence)
    }
  }

  /** Whether a table was changed in place. LevelDB maps tables into memory, so reading it could end the process. */
  async hasAlteredTable(): Promise<boolean> {
    for (const name of this.#tables) {
      try {
        await this.#scan(name)
      } catch (error) {
        if (!(error instanceof StorageError)) throw error
        if ((await fileVersion(join(this.#directory, name))) !== undefined) return true
      }
    }
    return false
  }

  /** The rows of the database, without the reserve's. `recent`: only those in the write-ahead files. */
  async rows(which: 'all' | 'recent'): Promise<Operation[]> {
    const names = which === 'all' ? await this.#liveFiles((await this.#current()).manifest) : await this.#logs(0)
    const newest = new Map<string, { readonly version: number; readonly value: Buffer | undefined }>()
    const visit: RowVisitor = (key, value, version) => {
      const id = key.toString('latin1')
      if (version > (newest.get(id)?.version ?? -1)) newest.set(id, { version, value: value && Buffer.from(value) })
    }
    for (const name of names) {
      if (!(await this.#visit(name, visit)))
        throw new StorageError(`log/${name} is compressed, and needs free disk space to be read`, 'unusable')
    }
    return [...newest].flatMap(([id, { value }]): Operation[] =>
      value === undefined ? [] : [{ type: 'put', key: Buffer.from(id, 'latin1'), value }],
    )
  }

  async #current(): Promise<{ readonly manifest: string; readonly usesReserve: boolean }> {
    // In this order, because a write can rename the first to the second meanwhile.
    for (const name of ['CURRENT', currentWhileFull]) {
      const text = await this.#cached(name, () => this.#parse(name, async (data) => data.toString('latin1', 0, 64)))
      if (text === undefined) continue
      if (!/^MANIFEST-\d+\n$/.test(text)) throw new StorageError(`log/${name} is damaged`)
      return { manifest: text.trim(), usesReserve: name === currentWhileFull }
    }
    throw new StorageError(`there is no log in ${this.#directory}: CURRENT is missing`)
  }

  async #liveFiles(manifest: string): Promise<string[]> {
    const { firstLog, tables }: Manifest =
      (await this.#cached(manifest, () => this.#parse(manifest, parseManifest))) ?? missing(manifest)
    const names = [...tables.keys()].map((number) => fileName(number, 'ldb'))
    this.#tables = [...new Set([...this.#tables, ...names])]
    const logs = await this.#logs(firstLog)
    // LevelDB would open without this file, and return to an earlier state.
    if (firstLog > 0 && !logs.includes(fileName(firstLog, 'log'))) missing(fileName(firstLog, 'log'))
    for (const [number, bytes] of tables) {
      const name = fileName(number, 'ldb')
      const { size } = (await ifPresent(stat(join(this.#directory, name)))) ?? missing(name)
      if (size !== bytes) throw new StorageError(`log/${name} has ${size} bytes instead of ${bytes}`)
    }
    this.#tables = names
    const live = [...logs, ...names]
    for (const name of this.#results.keys())
      if (/\d/.test(name) && name !== manifest && !live.includes(name)) this.#results.delete(name)
    return live
  }

  async #logs(first: number): Promise<string[]> {
    const names = (await ifPresent(readdir(this.#directory))) ?? []
    return names.filter((name) => /^\d+\.log$/.test(name) && Number.parseInt(name, 10) >= first)
  }

  #reserveSpan(): Promise<{ readonly after: number; readonly last: number } | undefined> {
    return this.#cached(reserveFile, async () => {
      const content = await readReserve(this.#directory)
      return content && { after: content.after, last: content.last }
    })
  }

  async #scan(name: string): Promise<Scan> {
    const read = async (): Promise<Scan> => {
      const scan: Scan = { version: -1, state: undefined, isComplete: true }
      scan.isComplete = await this.#visit(name, (key, value, version) => {
        if (version < scan.version || !stateKey.equals(key)) return
        scan.version = version
        scan.state = value && Buffer.from(value)
      })
      return scan
    }
    return (await this.#cached(name, read)) ?? missing(name)
  }

  async #visit(name: string, visit: RowVisitor): Promise<boolean> {
    const parse = (data: Buffer): Promise<boolean> =>
      isTable(name) ? parseTable(data, visit) : parseWriteAhead(data, visit).then(() => true)
    return (await this.#parse(name, parse)) ?? missing(name)
  }

  /** Forgets the results, for a write that may have changed neither a file's size nor its time. */
  forget(): void {
    this.#results.clear()
  }

  async #cached<T>(name: string, read: () => Promise<T>): Promise<T | undefined> {
    const version = await fileVersion(join(this.#directory, name))
    if (version === undefined) return undefined
    const known = this.#results.get(name)
    if (known?.version === version) return known.result as T
    const result = await read()
    this.#results.set(name, { version, result })
    return result
  }

  async #parse<T>(name: string, parse: (data: Buffer) => Promise<T>): Promise<T | undefined> {
    await using file = await ifPresent(open(join(this.#directory, name), 'r'))
    if (file === undefined) return undefined
    const memory = new ArrayBuffer((await file.stat()).size)
    const data = Buffer.from(memory)
    try {
      let length = 0
      while (length < data.length) {
        const { bytesRead } = await file.read(data, length, data.length - length, length)
        if (bytesRead === 0) break
        length += bytesRead
      }
      this.bytesRead += length
      return await parse(data.subarray(0, length))
    } catch (error) {
      throw error instanceof RangeError ? new StorageError(`log/${name} is damaged (${error.message})`) : error
    } finally {
      // Frees the memory now, instead of at the next garbage collection.
      memory.transfer(0)
    }
  }
}

function missing(name: string): never {
  throw new StorageError(`log/${name} is missing`)
}

function shorter(found: number, expected: number): StorageError {
  return new StorageError(`the log's files have only ${found} of its ${expected} writes`)
}
