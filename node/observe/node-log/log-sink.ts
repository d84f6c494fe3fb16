/**
 * Writes log lines in the background, so that a stalled disk or a pipe that nobody reads never blocks the event loop.
 * A sink has one write in flight, and so occupies at most one thread of libuv's pool. Lines wait in a bounded buffer;
 * what does not fit is dropped and counted.
 */
import { close, fstat, open, rename, write, writeSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'

/** Characters that may wait for one sink. */
export const maxBufferedLength = 1024 * 1024
/** A full pipe is tried again after this time; a full disk after ten times as long. */
const retryMs = 20
/** A write that has taken this long is stuck: the exit of the process does not add another one. */
const stuckMs = 250

/** Where a sink writes to. */
export interface LogTarget {
  /** Resolves with the number of bytes written. */
  write(data: Buffer): Promise<number>
  /** For the last lines at exit; undefined while no file is open. */
  readonly descriptor: number | undefined
}

const writeTo = (descriptor: number, data: Buffer): Promise<number> =>
  new Promise((resolve, reject) => {
    write(descriptor, data, (error, written) => (error === null ? resolve(written) : reject(error)))
  })

let droppedTotal = 0

/** Lines that the sinks of this process have dropped. */
export const droppedLogLines = (): number => droppedTotal

export class LogSink {
  readonly #target: LogTarget
  #buffered = ''
  #writing: Promise<void> | undefined
  #progressMs = 0

  constructor(target: LogTarget) {
    this.#target = target
    process.on('exit', this.#flushAtExit)
  }

  /** Takes one line with its line end. Never throws or waits. */
  add(line: string): void {
    if (this.#buffered.length + line.length > maxBufferedLength) {
      droppedTotal++
      return
    }
    this.#buffered += line
    this.#writing ??= this.#writeAll()
  }

  /** Resolves when everything is written, or after `limitMs`. */
  async drain(limitMs: number): Promise<void> {
    await Promise.race([this.#writing, sleep(limitMs, undefined, { ref: false })])
  }

  /** Resolves when everything is written. No line may be added afterwards. */
  async end(): Promise<void> {
    await this.#writing
    process.off('exit', this.#flushAtExit)
  }

  async #writeAll(): Promise<void> {
    do {
      let data = Buffer.from(this.#buffered)
      this.#buffered = ''
      this.#progressMs = performance.now()
      while (data.length > 0) {
        try {
          data = data.subarray(await this.#target.write(data))
          this.#progressMs = performance.now()
        } catch (error) {
          const isFullPipe = (error as NodeJS.ErrnoException).code === 'EAGAIN'
          await sleep(isFullPipe ? retryMs : 10 * retryMs, undefined, { ref: false })
        }
      }
    } while (this.#buffered !== '')
    this.#writing = undefined
  }

  readonly #flushAtExit = (): void => {
    const { descriptor } = this.#target
    if (descriptor === undefined || performance.now() - this.#progressMs > stuckMs) return
    try {
      for (let data = Buffer.from(this.#buffered); data.length > 0;) data = data.subarray(writeSync(descriptor, data))
    } catch {
      // The pipe or the disk is full, and the process is ending.
    }
  }
}

let stderr: LogSink | undefined

/** The one sink of this process for standard error. */
export function stderrSink(): LogSink {
  return (stderr ??= new LogSink({ descriptor: 2, write: (data) => writeTo(2, data) }))
}

/** A file that is renamed to `.1` when it has reached `maxBytes`. */
export class RotatingFile implements LogTarget {
  descriptor: number | undefined
  readonly #path: string
  readonly #maxBytes: number
  #size = 0

  constructor(path: string, maxBytes: number) {
    this.#path = path
    this.#maxBytes = maxBytes
  }

  async write(data: Buffer): Promise<number> {
    if (this.#size >= this.#maxBytes) {
      // If the rename fails the file grows on, and the next write tries again.
      await promisify(rename)(this.#path, `${this.#path}.1`).catch(() => undefined)
      await this.close()
    }
    if (this.descriptor === undefined) {
      this.#size = 0
      this.descriptor = await promisify(open)(this.#path, 'a', 0o640)
      this.#size = (await promisify(fstat)(this.descriptor)).size
    }
    // Up to the end of the line that fills the file.
    const end = data.indexOf('\n', Math.max(0, this.#maxBytes - this.#size - 1)) + 1
    const written = await writeTo(this.descriptor, end === 0 ? data : data.subarray(0, end))
    this.#size += written
    return written
  }

  async close(): Promise<void> {
    const { descriptor } = this
    this.descriptor = undefined
    if (descriptor !== undefined) await promisify(close)(descriptor).catch(() => undefined)
  }
}
