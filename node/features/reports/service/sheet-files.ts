/**
 * The sheets of all nodes, one file each. A name is `DAY.SOURCE.VERSION`, and a higher version replaces a lower one.
 * A sheet is served from memory until it has been written, so a disk that fails only delays its file.
 */
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { ifPresent, replaceFile } from '../../../../consensus/storage/durable-file.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import { keptMonths } from '../values.ts'
import type { Sheet } from './sheet.ts'
import { disk, waitingDisk } from '../../../base/disk/disk.ts'
import { completesWithin } from '../../../base/disk/deadline.ts'

export const maxDiskBytes: number = 256 * 1024 * 1024
const maxUnwrittenBytes = 16 * 1024 * 1024
const maxSheetBytes = 16 * 1024 * 1024
const blockBytes = 4096
const diskLimitMs = 3000
const namePattern = /^\d{4}-\d\d-\d\d\.[0-9a-f]{16}\.\d{1,15}$/

/** A file that is needed could not be read. */
export class DiskFault extends Error {}

interface Entry {
  readonly name: string
  readonly size: number
  /** Until it has been written. */
  bytes?: Uint8Array | undefined
}

export const isSheetName = (name: unknown): name is string => typeof name === 'string' && namePattern.test(name)
export const dayOfName = (name: string): string => name.slice(0, 10)
/** The day and the source. */
export const keyOfName = (name: string): string => name.slice(0, name.lastIndexOf('.'))
export const versionOfName = (name: string): number => Number(name.slice(name.lastIndexOf('.') + 1))

export const encodeSheet = (sheet: Sheet): Uint8Array => gzipSync(JSON.stringify(sheet), { level: 1 })

/** Undefined: it is damaged. */
export function decodeSheet(bytes: Uint8Array): Sheet | undefined {
  try {
    const sheet = JSON.parse(gunzipSync(bytes, { maxOutputLength: maxSheetBytes }).toString()) as Sheet
    return [sheet.spans, sheet.counts, sheet.failovers, sheet.incidents].every(Array.isArray) ? sheet : undefined
  } catch {
    return undefined
  }
}

export class SheetFiles {
  readonly #directory: string
  readonly #log: Log
  readonly #maxBytes: number
  /** By day and source. */
  readonly #entries = new Map<string, Entry>()
  /** Files that are to be deleted. */
  readonly #obsolete = new Set<string>()
  /** This day and earlier ones have been deleted for lack of room. */
  #fullUntilDay = ''
  #operation: Promise<void> | undefined
  #isListed = false
  #failure: string | undefined

  constructor(directory: string, log: Log, maxBytes = maxDiskBytes) {
    this.#directory = directory
    this.#log = log
    this.#maxBytes = maxBytes
  }

  /** The size of the sheets on the disk, in whole blocks, and of those that wait in memory. */
  get usage(): { readonly diskBytes: number; readonly unwrittenBytes: number } {
    let [diskBytes, unwrittenBytes] = [0, 0]
    for (const { size, bytes } of this.#entries.values())
      if (bytes === undefined) diskBytes += Math.ceil(size / blockBytes) * blockBytes
      else unwrittenBytes += size
    return { diskBytes, unwrittenBytes }
  }

  /** @param prefix a month or a day */
  names(prefix: string): string[] {
    return [...this.#entries.values()].map(({ name }) => name).filter((name) => name.startsWith(prefix))
  }

  /** Whether the sheet is newer than the one here, and would be kept. */
  wants(name: string): boolean {
    const known = this.#entries.get(keyOfName(name))
    if (known === undefined) return dayOfName(name) > this.#fullUntilDay
    return versionOfName(name) > versionOfName(known.name)
  }

  put(name: string, bytes: Uint8Array): void {
    if (!this.wants(name)) return
    this.#enter({ name, size: bytes.length, bytes })
    this.#trim()
    void this.write()
  }

  /** Undefined: it is gone or replaced. @throws DiskFault */
  async bytesOf(name: string): Promise<Uint8Array | undefined> {
    const entry = this.#entries.get(keyOfName(name))
    if (entry?.name !== name) return undefined
    if (entry.bytes !== undefined) return entry.bytes
    return ifPresent(disk.readFile(join(this.#directory, name))).catch(({ message }: Error) => {
      throw new DiskFault(message)
    })
  }

  /** The current version of a sheet. One that is lost or damaged is forgotten, to be copied again. @throws DiskFault */
  async read(key: string): Promise<Sheet | undefined> {
    for (let entry = this.#entries.get(key); entry !== undefined; entry = this.#entries.get(key)) {
      const bytes = await this.bytesOf(entry.name)
      const sheet = bytes && decodeSheet(bytes)
      if (sheet !== undefined) return sheet
      if (this.#entries.get(key) !== entry) continue
      this.#log('warn', `reports: ${entry.name} is lost or damaged`)
      this.#forget(entry)
    }
    return undefined
  }

  /** Resolves when `names` has the files of the directory. @throws DiskFault */
  async open(): Promise<void> {
    if (!this.#isListed) await this.flush()
    if (!this.#isListed) throw new DiskFault(this.#failure ?? 'the disk does not respond')
  }

  /** Like `write`, but waits for a few seconds at most. */
  async flush(): Promise<void> {
    await completesWithin(this.write(), diskLimitMs)
  }

  /** Makes the directory agree with the entries. Never rejects. */
  write(): Promise<void> {
    return (this.#operation ??= this.#writeAll()
      .then(
        () => void (this.#failure = undefined),
        ({ message }: Error) => {
          if (this.#failure === undefined) this.#log('warn', `reports: the figures are not saved: ${message}`)
          this.#failure = message
        },
      )
      .finally(() => (this.#operation = undefined)))
  }

  async #writeAll(): Promise<void> {
    if (!this.#isListed) await this.#list()
    for (;;) {
      const unwritten = [...this.#entries.values()].find(({ bytes }) => bytes !== undefined)
      // An earlier version stays until its successor has been written.
      const obsolete = [...this.#obsolete].find((name) => this.#entries.get(keyOfName(name))?.bytes === undefined)
      if (obsolete !== undefined) {
        this.#obsolete.delete(obsolete)
        await waitingDisk.rm(join(this.#directory, obsolete), { force: true })
      } else if (unwritten === undefined) return
      else await this.#writeFile(unwritten)
    }
  }

  async #writeFile(entry: Entry): Promise<void> {
    const { name, bytes } = entry
    try {
      await waitingDisk.mkdir(this.#directory, { recursive: true, mode: 0o700 })
      await waitingDisk.run(this.#directory, () => replaceFile(this.#directory, name, bytes!, 0o600))
    } catch (error) {
      this.#obsolete.add(`${name}.new`)
      throw error
    }
    entry.bytes = undefined
    if (this.#entries.get(keyOfName(name))?.name !== name) this.#obsolete.add(name)
  }

  async #list(): Promise<void> {
    for (const name of (await ifPresent(waitingDisk.readdir(this.#directory))) ?? []) {
      if (name.endsWith('.new')) this.#obsolete.add(name)
      if (!namePattern.test(name)) continue
      const { size } = await waitingDisk.stat(join(this.#directory, name))
      if (this.wants(name)) this.#enter({ name, size })
      else if (this.#entries.get(keyOfName(name))?.name !== name) this.#obsolete.add(name)
    }
    this.#isListed = true
    this.#trim()
  }

  #enter(entry: Entry): void {
    const known = this.#entries.get(keyOfName(entry.name))
    if (known !== undefined) this.#forget(known)
    this.#obsolete.delete(entry.name)
    this.#entries.set(keyOfName(entry.name), entry)
  }

  #forget({ name, bytes }: Entry): void {
    this.#entries.delete(keyOfName(name))
    if (bytes === undefined) this.#obsolete.add(name)
  }

  /** Months are counted rather than dated, so that a wrong clock cannot erase them. */
  #trim(): void {
    const months = new Set<string>()
    let [diskBytes, unwrittenBytes] = [0, 0]
    for (const entry of [...this.#entries.values()].sort((a, b) => (a.name < b.name ? 1 : -1))) {
      const day = dayOfName(entry.name)
      diskBytes += Math.ceil(entry.size / blockBytes) * blockBytes
      unwrittenBytes += entry.bytes?.length ?? 0
      const isFull = diskBytes > this.#maxBytes || months.add(day.slice(0, 7)).size > keptMonths
      if (isFull && day > this.#fullUntilDay) this.#fullUntilDay = day
      if (entry.bytes !== undefined && unwrittenBytes > maxUnwrittenBytes) this.#forget(entry)
    }
    // Part of a day would look like a day with less traffic, so all its sheets go.
    for (const entry of this.#entries.values()) if (dayOfName(entry.name) <= this.#fullUntilDay) this.#forget(entry)
  }
}
