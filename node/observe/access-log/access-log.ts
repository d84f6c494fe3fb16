/**
 * Writes the lines from the workers' rings to the access log: a file, or standard output. Nothing waits
 * for it: during a write the rings fill up, and when they are full the workers drop and count lines.
 */
import { constants } from 'node:fs'
import { dirname } from 'node:path'
import { LineRing } from '../rings/line-ring.ts'
import { waitingDisk, writeStdout, type DiskFile } from '../../base/disk/disk.ts'

/** The file is rotated at this size: it becomes `.1`, `.1` becomes `.2` and so on, and the oldest is deleted. */
const fileBytes = 64 * 1024 * 1024
export const oldFiles = 4
const readEveryMs = 100
const pieceBytes = 256 * 1024
/** A full pipe is tried again this often. */
const retryMs = 100
/** The same for a full disk or a file that cannot be written, which may stay so for days. */
const faultRetryMs = 500
/**
 * The log leaves this much of its disk free, or a tenth of a small disk. Sites log by default, so their requests must not
 * take the space that the configuration needs. With less, the log itself would raise the critical finding `disk-full`.
 */
const reserveBytes = 256 * 1024 * 1024
const reserveShare = 0.1
/** The free space is read again after this many bytes. */
const spaceCheckBytes = 1024 * 1024

export interface AccessLogOptions {
  /** Rings by worker. */
  readonly file: readonly SharedArrayBuffer[]
  readonly stdout: readonly SharedArrayBuffer[]
  /** Path of the file. */
  readonly path: string
  readonly log: (level: 'warn' | 'info', message: string, fields?: Record<string, unknown>) => void
  /** Another program rotates the file, so no line is deleted here. */
  readonly isRotatedExternally?: boolean
  /** Size at which the file is rotated, in bytes; default 64 MiB. */
  readonly fileBytes?: number
  /** Reads the size and the free space of the file's disk. */
  readonly statfs?: (directory: string) => Promise<{ bavail: number; blocks: number; bsize: number }>
}

/** One destination: its rings, and the write that is under way. */
class Outlet {
  readonly #rings: readonly LineRing[]
  readonly #write: (data: Buffer) => Promise<void>
  /** The write buffer, allocated on first use. Writes are sequential, so one is enough. */
  #piece: Buffer | undefined
  #running: Promise<void> | undefined
  #task: (() => Promise<void>) | undefined

  constructor(buffers: readonly SharedArrayBuffer[], write: (data: Buffer) => Promise<void>) {
    this.#rings = buffers.map((buffer) => new LineRing(buffer))
    this.#write = write
  }

  get dropped(): number {
    return this.#rings.reduce((sum, ring) => sum + ring.dropped, 0)
  }

  get hasWork(): boolean {
    return this.#task !== undefined || this.#rings.some((ring) => !ring.empty)
  }

  /** Writes the pending lines, unless a write is already running. */
  pump(): Promise<void> {
    this.#running ??= this.#all().finally(() => (this.#running = undefined))
    return this.#running
  }

  /** Runs `task` between two writes, in the next pump. */
  betweenWrites(task: () => Promise<void>): void {
    this.#task = task
  }

  async #all(): Promise<void> {
    // In turns: a worker that logs faster than the disk writes must not keep the others' lines from being written.
    for (let more = true; more;) {
      more = false
      const task = this.#task
      this.#task = undefined
      if (task !== undefined) await task()
      for (const ring of this.#rings) {
        if (ring.empty) continue
        this.#piece ??= Buffer.allocUnsafeSlow(pieceBytes)
        const length = ring.read(this.#piece)
        await this.#write(this.#piece.subarray(0, length))
        // Lines that arrived during a small write wait for the next pump, or steady traffic would never end this one.
        more ||= length >= pieceBytes / 2
      }
    }
  }
}

export class AccessLog {
  readonly #options: AccessLogOptions
  readonly #file: Outlet
  readonly #stdout: Outlet
  #timer: NodeJS.Timeout | undefined
  #handle: DiskFile | undefined
  #inode = 0
  #size = 0
  #bytesUntilSpaceCheck = 0
  #out: DiskFile | 'as it is' | undefined
  #lastFault = ''
  #ending = false
  readonly #watchers = new Set<(piece: Buffer) => void>()

  constructor(options: AccessLogOptions) {
    this.#options = options
    this.#file = new Outlet(options.file, (data) => this.#toFile(this.#shown(data)))
    this.#stdout = new Outlet(options.stdout, (data) => this.#toStdout(this.#shown(data)))
  }

  /**
   * Passes all further lines to `listener`, in buffers that it must not retain. Returns a function that unsubscribes.
   */
  watch(listener: (piece: Buffer) => void): () => void {
    this.#watchers.add(listener)
    return () => this.#watchers.delete(listener)
  }

  #shown(data: Buffer): Buffer {
    for (const watcher of this.#watchers) watcher(data)
    return data
  }

  /** Lines that were dropped because the writer was slower than the workers. */
  get dropped(): number {
    return this.#file.dropped + this.#stdout.dropped
  }

  start(): void {
    if (this.#timer !== undefined) return
    this.#timer = setInterval(() => {
      if (this.#file.hasWork) void this.#file.pump()
      if (this.#stdout.hasWork) void this.#stdout.pump()
    }, readEveryMs)
    this.#timer.unref()
  }

  /** Closes the file, if it is open, and opens its path again, without waiting for the next line. */
  reopen(): void {
    this.#file.betweenWrites(async () => {
      if (this.#handle === undefined) return
      this.#inode = -1
      await this.#currentFile().then(
        () => this.#options.log('info', 'access log reopened'),
        (error: unknown) => this.#fault('the access log cannot be reopened', error),
      )
    })
  }

  /** Writes what is left, for at most a second, and closes the file. */
  async stop(): Promise<void> {
    clearInterval(this.#timer)
    this.#timer = undefined
    const rest = (async () => {
      // The second pass writes the lines that were added during the first.
      for (let turn = 0; turn < 2; turn++) await Promise.all([this.#file.pump(), this.#stdout.pump()])
    })()
    let timer: NodeJS.Timeout | undefined
    await Promise.race([rest, new Promise((resolve) => (timer = setTimeout(resolve, 1000)))])
    clearTimeout(timer)
    this.#ending = true
    await this.#handle?.close().catch(() => undefined)
    this.#handle = undefined
    if (typeof this.#out === 'object') await this.#out.close().catch(() => undefined)
    this.#out = undefined
  }

  async #toFile(data: Buffer): Promise<void> {
    await this.#keep(
      'the access log cannot be written',
      async (from) => {
        if (this.#bytesUntilSpaceCheck <= 0) await this.#makeRoom()
        const { bytesWritten } = await (await this.#currentFile()).write(data, from)
        this.#size += bytesWritten
        this.#bytesUntilSpaceCheck -= bytesWritten
        return bytesWritten
      },
      data.length,
    )
    if (this.#options.isRotatedExternally) return
    if (this.#size >= (this.#options.fileBytes ?? fileBytes)) await this.#rotate()
  }

  /** Deletes the oldest rotated files until the disk has its reserve. @throws if that is not enough */
  async #makeRoom(): Promise<void> {
    const { path, isRotatedExternally, statfs = (directory) => waitingDisk.statfs(directory) } = this.#options
    for (let age = isRotatedExternally ? 0 : oldFiles; ; age--) {
      // A file system that does not tell its size still gets the log.
      const { bavail, blocks, bsize } = await statfs(dirname(path)).catch(() => ({ bavail: 0, blocks: 0, bsize: 0 }))
      if (bavail * bsize >= Math.min(reserveBytes, reserveShare * blocks * bsize)) break
      if (age === 0) throw new Error('the disk is almost full')
      await waitingDisk.rm(`${path}.${age}`, { force: true })
    }
    this.#bytesUntilSpaceCheck = spaceCheckBytes
  }

  /** The file now at the path. A program such as logrotate may have moved, deleted or truncated the open one. */
  async #currentFile(): Promise<DiskFile> {
    const { path } = this.#options
    let found = await waitingDisk.stat(path).catch(() => undefined)
    if (this.#handle === undefined || found?.ino !== this.#inode) {
      await this.#handle?.close().catch(() => undefined)
      this.#handle = undefined
      this.#handle = await waitingDisk.open(path, 'a', 0o640)
      found = await this.#handle.stat()
    }
    this.#inode = found!.ino
    this.#size = found!.size
    return this.#handle
  }

  async #rotate(): Promise<void> {
    const { path } = this.#options
    try {
      for (let age = oldFiles - 1; age >= 1; age--)
        await waitingDisk.rename(`${path}.${age}`, `${path}.${age + 1}`).catch(() => undefined)
      await waitingDisk.rename(path, `${path}.1`)
      await this.#handle?.close()
    } catch (error) {
      this.#fault('the access log cannot be rotated', error)
    }
    this.#handle = undefined
  }

  async #toStdout(data: Buffer): Promise<void> {
    await this.#keep(
      'the access log cannot be written to standard output',
      async (from) => {
        // Reopened, so that the pipe can be non-blocking without affecting its other users. A socket cannot be.
        this.#out ??= await waitingDisk
          .open('/proc/self/fd/1', constants.O_WRONLY | constants.O_APPEND | constants.O_NONBLOCK)
          .catch(() => 'as it is' as const)
        return this.#out === 'as it is' ? writeStdout(data, from) : (await this.#out.write(data, from)).bytesWritten
      },
      data.length,
    )
  }

  /** Writes all bytes, however long that takes: what comes meanwhile waits in the rings, or is dropped there. */
  async #keep(what: string, write: (from: number) => Promise<number>, length: number): Promise<void> {
    for (let from = 0; from < length && !this.#ending;) {
      try {
        from += await write(from)
        this.#lastFault = ''
      } catch (error) {
        const isBusy = (error as NodeJS.ErrnoException).code === 'EAGAIN'
        if (!isBusy) this.#fault(what, error)
        await new Promise((resolve) => setTimeout(resolve, isBusy ? retryMs : faultRetryMs).unref())
      }
    }
  }

  /** Logs a failure once, not for every write. */
  #fault(what: string, error: unknown): void {
    const { message } = error as Error
    if (message === this.#lastFault) return
    this.#lastFault = message
    this.#options.log('warn', what, { error: message })
  }
}
