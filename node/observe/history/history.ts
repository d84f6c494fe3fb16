/**
 * This node's history on disk: one fixed-size ring file per series. A block of seconds or a minute is valid only with
 * its time and checksum, so a write cut off by a power loss leaves a gap and needs no repair.
 *
 * Nothing waits for the disk. A minute stays in memory until it is written; when that fails, it is lost.
 */
import { constants } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import { isBusy, kindOf, minutesKeptMs, Points, quantities, sampleValues, stepFor, type Sample } from './series.ts'
import type { HistoryView } from '../schemas.ts'
import { disk, DiskStalledError, waitingDisk, type DiskFile } from '../../base/disk/disk.ts'

/** Series that have a file. With 1.41 MiB each they take 255 MiB, whatever the configuration. */
export const maxSeries = 180
/** A listener or pool that is idle for this long loses its series slot to an active one. */
const idleMs = 24 * 3600_000
/** Disk space that is left free for the Raft log and other files. */
const defaultReserveBytes = 256 * 1024 * 1024

const minuteMs = 60_000
/** A head (checksum, minute), then 60 samples. */
const blockBytes = 8 + 60 * sampleValues * 4
/** A head and one sample: 32 bytes, so that none lies in two sectors of a disk. */
const recordBytes = 8 + sampleValues * 4
/** Blocks begin at sectors, too. */
const blockStride = 1536
/** Enough blocks for an hour, the minute being written, and a few partial ones. */
const blocksKept = 64
const minutesKept = minutesKeptMs / minuteMs
/** The file begins with a record whose minute is that of the first data. */
const blocksAt = 512
const minutesAt = blocksAt + blocksKept * blockStride
export const fileBytes = minutesAt + minutesKept * recordBytes
/** Change it with the file layout, so that files of other versions fail their checksums. */
const formatSeed = 1
/** Records that are checked without a break: about a millisecond. */
const recordsAtOnce = 4096
/** Pause between writes, so that they do not delay the Raft log on the same disk. */
const pauseMs = 100

/** One minute of one series, second by second, as it is in the file. */
class Block {
  readonly data = Buffer.from(new ArrayBuffer(blockBytes))
  readonly samples = new Float32Array(this.data.buffer, 8)
  readonly minute: number

  constructor(minute: number) {
    this.minute = minute
    this.samples.fill(NaN)
  }
}

interface Series {
  readonly name: string
  /** Minute of the first data. */
  readonly since: number
  /** When the series last had traffic, in epoch milliseconds. */
  busyAt: number
  /** The minute that is running. */
  current: Block | undefined
  /** The previous minute, until it is written. */
  finished: Block | undefined
}

export interface HistoryOptions {
  readonly directory: string
  readonly log: (level: 'warn' | 'info', message: string, fields?: Record<string, unknown>) => void
  /** Nothing is written while fewer bytes than this are free. */
  readonly reserveBytes?: number
  readonly maxSeries?: number
}

export type HistoryRange = Omit<HistoryView, 'series' | 'node'>

export class History {
  readonly #options: HistoryOptions
  readonly #maxSeries: number
  readonly #series = new Map<string, Series>()
  /** Files of evicted series. */
  readonly #leaving = new Set<string>()
  #isOpen = false
  /** No series can be evicted before this time, in epoch milliseconds. */
  #fullUntil = 0
  /** The newest second and its minute, since the epoch. */
  #second = 0
  #minute = 0
  #writing: Promise<void> | undefined
  #isClosing = false
  /** Why something is not written, or empty. */
  #failure = ''

  constructor(options: HistoryOptions) {
    this.#options = options
    this.#maxSeries = options.maxSeries ?? maxSeries
  }

  /**
   * Finds the existing series files. Without a usable directory, only the last minutes are available. Never rejects.
   */
  async open(nowEpochMs: number): Promise<void> {
    const { directory } = this.#options
    try {
      await waitingDisk.mkdir(directory, { recursive: true, mode: 0o700 })
      for (const file of await waitingDisk.readdir(directory)) {
        const name = /^(cluster|node|(?:listener|pool|demand)-[a-z0-9-]{1,63})\.ring$/
          .exec(file)?.[1]
          ?.replace('-', '/')
        if (name === undefined) continue
        // An unreadable file does not affect the others.
        const since = await this.#sinceOf(name).catch(() => undefined)
        if (since === undefined || this.#series.size >= this.#maxSeries) await waitingDisk.rm(join(directory, file))
        else this.#series.set(name, { name, since, busyAt: nowEpochMs, current: undefined, finished: undefined })
      }
    } catch (error) {
      this.#failed((error as Error).message)
    }
    this.#isOpen = true
  }

  async #sinceOf(name: string): Promise<number | undefined> {
    const file = await waitingDisk.open(this.#path(name), 'r')
    try {
      const head = Buffer.alloc(recordBytes)
      const { bytesRead } = await file.read(head, 0, recordBytes, 0)
      return bytesRead === recordBytes && isWhole(head, 0, recordBytes) ? head.readUInt32LE(4) : undefined
    } finally {
      await file.close()
    }
  }

  #path(series: string): string {
    return join(this.#options.directory, `${series.replace('/', '-')}.ring`)
  }

  /** Records the samples of one second. Those of a series without a slot are dropped. */
  add(atEpochMs: number, samples: ReadonlyMap<string, Sample>): void {
    if (!this.#isOpen || this.#isClosing) return
    const second = Math.floor(atEpochMs / 1000)
    // Timer drift occasionally skips a second, which must not appear as a gap.
    if (second - this.#second === 2) this.#put(second - 1, samples)
    this.#put(second, samples)
  }

  #put(second: number, samples: ReadonlyMap<string, Sample>): void {
    const minute = Math.floor(second / 60)
    if (minute !== this.#minute) this.#turn()
    this.#minute = minute
    this.#second = second
    const strangers: string[] = []
    for (const [name, sample] of samples) {
      const series = this.#series.get(name)
      if (series !== undefined) keep(series, second, sample)
      else if (!name.includes('/') || isBusy(name, sample)) strangers.push(name)
    }
    if (this.#series.size >= this.#maxSeries && second * 1000 < this.#fullUntil) return
    // The cluster and the node come first, then the busiest.
    const rank = (name: string): number => (name.includes('/') ? samples.get(name)![0]! : Number.MAX_VALUE)
    for (const name of strangers.toSorted((a, b) => rank(b) - rank(a))) {
      const series = this.#place(name)
      if (series === undefined) return
      keep(series, second, samples.get(name)!)
    }
  }

  /** Finds a slot for a new series: a free one, or that of a long-idle listener or pool. */
  #place(name: string): Series | undefined {
    if (this.#series.size >= this.#maxSeries) {
      let idlest: Series | undefined
      for (const series of this.#series.values())
        if (series.name.includes('/') && (idlest === undefined || series.busyAt < idlest.busyAt)) idlest = series
      this.#fullUntil = (idlest?.busyAt ?? 0) + idleMs
      if (idlest === undefined || this.#second * 1000 < this.#fullUntil) return undefined
      this.#series.delete(idlest.name)
      this.#leaving.add(idlest.name)
    }
    const series: Series = {
      name,
      since: this.#minute,
      busyAt: this.#second * 1000,
      current: undefined,
      finished: undefined,
    }
    this.#series.set(name, series)
    return series
  }

  /** A minute is over. */
  #turn(): void {
    for (const series of this.#series.values()) {
      series.finished = series.current ?? series.finished
      series.current = undefined
    }
    this.#writing ??= this.#write(pauseMs).finally(() => (this.#writing = undefined))
  }

  async #write(pause: number): Promise<void> {
    let failure = ''
    try {
      for (const name of this.#leaving) {
        this.#leaving.delete(name)
        if (!this.#series.has(name)) await waitingDisk.rm(this.#path(name), { force: true })
      }
      // Creates the folder again if it was deleted.
      await waitingDisk.mkdir(this.#options.directory, { mode: 0o700 }).catch(() => undefined)
      const { bavail, bsize } = await waitingDisk.statfs(this.#options.directory)
      if (bavail * bsize < (this.#options.reserveBytes ?? defaultReserveBytes)) failure = 'the disk is almost full'
    } catch (error) {
      failure = (error as Error).message
    }
    const isWritable = failure === ''
    let isWritten = false
    for (const series of this.#series.values()) {
      const block = series.finished
      if (block === undefined) continue
      try {
        if (isWritable) await this.#writeBlock(series, block)
        isWritten = true
      } catch (error) {
        failure = (error as Error).message // Of this file perhaps alone: the others are tried, too.
      }
      if (series.finished === block) series.finished = undefined
      if (isWritable && !this.#isClosing && pause > 0) await sleep(pause)
    }
    if (failure !== '') this.#failed(failure)
    else if (isWritten && this.#failure !== '') {
      this.#options.log('info', 'the history is written again')
      this.#failure = ''
    }
  }

  #failed(reason: string): void {
    if (this.#failure === '') this.#options.log('warn', `the history is not written: ${reason}`)
    this.#failure = reason
  }

  async #writeBlock({ name, since }: Series, { data, samples, minute }: Block): Promise<void> {
    const file = await waitingDisk.open(this.#path(name), constants.O_RDWR | constants.O_CREAT, 0o600)
    try {
      const place = blocksAt + (minute % blocksKept) * blockStride
      const before = Buffer.from(new ArrayBuffer(blockBytes))
      const { bytesRead } = await file.read(before, 0, blockBytes, place)
      if (bytesRead === blockBytes && before.readUInt32LE(4) === minute && isWhole(before, 0, blockBytes)) {
        // The same minute from before a restart.
        const known = new Float32Array(before.buffer, 8)
        for (let i = 0; i < samples.length; i++) if (Number.isNaN(samples[i])) samples[i] = known[i]!
      }
      const head = Buffer.alloc(recordBytes)
      if ((await file.read(head, 0, recordBytes, 0)).bytesRead === 0)
        await file.write(sealed(head, since), 0, recordBytes, 0)
      await file.write(sealed(data, minute), 0, blockBytes, place)
      const record = Buffer.from(new ArrayBuffer(recordBytes))
      rollUp(name, samples, new Float32Array(record.buffer, 8))
      await file.write(sealed(record, minute), 0, recordBytes, minutesAt + (minute % minutesKept) * recordBytes)
    } finally {
      await file.close()
    }
  }

  /** The names of the pools that have a series. */
  pools(): Set<string> {
    const series = [...this.#series.keys()].filter((name) => kindOf(name) === 'pool' || kindOf(name) === 'demand')
    return new Set(series.map((name) => name.slice(name.indexOf('/') + 1)))
  }

  /** Whether there are data of a series. */
  has(series: string): boolean {
    return this.#series.has(series)
  }

  /**
   * Reads a time range of a series at the finest available resolution, in at most 3,600 steps.
   * @param untilEpochMs undefined: until the newest sample
   */
  async read(
    name: string,
    rangeMs: number,
    untilEpochMs: number | undefined,
    nowEpochMs: number,
  ): Promise<HistoryRange> {
    const newest = (this.#second + 1) * 1000
    const until = Math.min(
      untilEpochMs ?? (Math.abs(nowEpochMs - newest) < 3000 ? newest : nowEpochMs),
      nowEpochMs + 1000,
    )
    const stepMs = stepFor(until - rangeMs, until, nowEpochMs)
    const first = Math.floor((until - rangeMs) / stepMs)
    const points = new Points(kindOf(name), Math.ceil(until / stepMs) - first)
    const series = this.#series.get(name)
    if (series !== undefined) {
      await this.#readFile(name, stepMs, first, Math.ceil(until / stepMs), points)
      // A minute that is in the file already counts twice for a moment, with the same values.
      for (const block of [series.finished, series.current])
        if (block !== undefined) addBlock(name, block.minute, block.samples, stepMs, first, points)
    }
    const since = series === undefined ? null : Math.max(series.since * minuteMs, nowEpochMs - minutesKeptMs)
    return { sinceEpochMs: since, fromEpochMs: first * stepMs, stepMs, values: points.columns() }
  }

  async #readFile(name: string, stepMs: number, first: number, end: number, points: Points): Promise<void> {
    let file: DiskFile
    try {
      file = await disk.open(this.#path(name), 'r')
    } catch (error) {
      if (error instanceof DiskStalledError) throw error
      return // Nothing has been written yet, or nothing can be: that is logged there.
    }
    try {
      if (stepMs < minuteMs) await readBlocks(file, name, stepMs, first, points)
      else await readMinutes(file, stepMs, first, end, points)
    } catch (error) {
      if (error instanceof DiskStalledError) throw error
      this.#options.log('warn', `the history of ${name} cannot be read: ${(error as Error).message}`)
    } finally {
      await file.close()
    }
  }

  /** Writes what there is in memory. */
  async close(): Promise<void> {
    this.#isClosing = true
    await this.#writing
    if (!this.#isOpen) return
    await this.#write(0)
    for (const series of this.#series.values()) series.finished = series.current
    await this.#write(0)
  }
}

function keep(series: Series, second: number, sample: Sample): void {
  if (isBusy(series.name, sample)) series.busyAt = second * 1000
  series.current ??= new Block(Math.floor(second / 60))
  series.current.samples.set(sample, (second % 60) * sampleValues)
}

async function readBlocks(file: DiskFile, name: string, stepMs: number, first: number, points: Points): Promise<void> {
  const data = Buffer.from(new ArrayBuffer(blocksKept * blockStride))
  const { bytesRead } = await file.read(data, 0, data.length, blocksAt)
  for (let at = 0; at + blockBytes <= bytesRead; at += blockStride) {
    if (isWhole(data, at, blockBytes))
      addBlock(
        name,
        data.readUInt32LE(at + 4),
        new Float32Array(data.buffer, at + 8, 60 * sampleValues),
        stepMs,
        first,
        points,
      )
  }
}

async function readMinutes(file: DiskFile, stepMs: number, first: number, end: number, points: Points): Promise<void> {
  const perPoint = stepMs / minuteMs
  const data = Buffer.from(new ArrayBuffer(recordsAtOnce * recordBytes))
  const samples = new Float32Array(data.buffer)
  for (let minute = first * perPoint; minute < end * perPoint;) {
    const slot = minute % minutesKept
    const count = Math.min(end * perPoint - minute, minutesKept - slot, recordsAtOnce)
    const { bytesRead } = await file.read(data, 0, count * recordBytes, minutesAt + slot * recordBytes)
    for (let i = 0; (i + 1) * recordBytes <= bytesRead; i++) {
      const at = i * recordBytes
      if (data.readUInt32LE(at + 4) !== minute + i || !isWhole(data, at, recordBytes)) continue
      points.add(Math.floor((minute + i) / perPoint) - first, samples, at / 4 + 2)
    }
    minute += count
  }
}

/** Adds a minute's samples. For steps of a minute or more they are first aggregated, as they are in the file. */
function addBlock(
  name: string,
  minute: number,
  seconds: Float32Array,
  stepMs: number,
  first: number,
  points: Points,
): void {
  if (stepMs >= minuteMs) {
    const whole = new Float32Array(sampleValues)
    rollUp(name, seconds, whole)
    points.add(Math.floor((minute * minuteMs) / stepMs) - first, whole, 0)
    return
  }
  for (let second = 0; second < 60; second++) points.add(minute * 60 + second - first, seconds, second * sampleValues)
}

function rollUp(name: string, seconds: Float32Array, into: Float32Array): void {
  const kind = kindOf(name)
  const points = new Points(kind, 1)
  for (let second = 0; second < 60; second++) points.add(0, seconds, second * sampleValues)
  into.fill(NaN)
  for (let quantity = 0; quantity < quantities[kind].length; quantity++) into[quantity] = points.value(0, quantity)
}

function sealed(data: Buffer, minute: number): Buffer {
  data.writeUInt32LE(minute, 4)
  data.writeUInt32LE(crc32(data.subarray(4), formatSeed), 0)
  return data
}

function isWhole(data: Buffer, at: number, length: number): boolean {
  return data.readUInt32LE(at) === crc32(data.subarray(at + 4, at + length), formatSeed)
}
