/**
 * This node's recent log lines, for the API: in memory, and in a bounded file, so that they survive a crash. Nothing
 * waits for the file: while the disk is slow, lines are buffered up to a limit, then dropped.
 */
import { LogSink, RotatingFile } from './log-sink.ts'
import { disk, DiskStalledError, type DiskFile } from '../../base/disk/disk.ts'
import { atStartup, type StartupFiles } from '../../base/disk/startup.ts'

const keptLines = 2000
/** The total length of the lines in memory, in UTF-16 code units. */
const keptLength = 1024 * 1024
/** At this size the file is rotated to `.1`, replacing the previous one. */
const fileBytes = 8 * 1024 * 1024
const startBytes = 256 * 1024

export class RecentLog {
  /** The newest file; `.1` is the one before it. */
  readonly path: string
  readonly #watchers = new Set<(line: string) => void>()
  readonly #file: RotatingFile
  readonly #sink: LogSink
  #lines: string[]
  #length: number

  /** @param bytes size at which the file is rotated; default 8 MiB */
  constructor(path: string, bytes = fileBytes) {
    this.path = path
    const text = atStartup((fs) => tailSync(fs, path, startBytes))
    this.#lines = linesOf(text)
    this.#length = text.length
    this.#file = new RotatingFile(path, bytes)
    this.#sink = new LogSink(this.#file)
  }

  /** One line of JSON with its line end. */
  readonly add = (line: string): void => {
    this.#sink.add(line)
    const text = line.trimEnd()
    this.#lines.push(text)
    this.#length += text.length
    // Trim in batches, because removing from the front of an array is expensive.
    if (this.#lines.length >= 2 * keptLines || this.#length >= 2 * keptLength) this.#forget()
    for (const watcher of this.#watchers) watcher(text)
  }

  has(line: string): boolean {
    return this.#lines.includes(line.trimEnd())
  }

  /** Oldest first. */
  get lines(): readonly string[] {
    return this.#lines.slice(-keptLines)
  }

  /** Passes each further line to `listener`. Returns a function that unsubscribes. */
  watch(listener: (line: string) => void): () => void {
    this.#watchers.add(listener)
    return () => this.#watchers.delete(listener)
  }

  close(): void {
    void this.#sink.end().then(() => this.#file.close())
  }

  #forget(): void {
    let from = Math.max(0, this.#lines.length - keptLines)
    let length = this.#lines.slice(from).reduce((sum, line) => sum + line.length, 0)
    while (length > keptLength) length -= this.#lines[from++]!.length
    this.#lines = this.#lines.slice(from)
    this.#length = length
  }
}

/** The last bytes of a file, from the beginning of a line on; empty when there is none. */
export async function tailOf(path: string, bytes: number): Promise<string> {
  let file: DiskFile
  try {
    file = await disk.open(path, 'r')
  } catch (error) {
    if (error instanceof DiskStalledError) throw error
    return ''
  }
  try {
    const { size } = await file.stat()
    const piece = Buffer.alloc(Math.min(size, bytes))
    const { bytesRead } = await file.read(piece, 0, piece.length, size - piece.length)
    return wholeLines(piece.toString('utf8', 0, bytesRead), size > bytes)
  } finally {
    await file.close()
  }
}

const wholeLines = (text: string, isCut: boolean): string => (isCut ? text.slice(text.indexOf('\n') + 1) : text)

function tailSync(fs: StartupFiles, path: string, bytes: number): string {
  let descriptor: number
  try {
    descriptor = fs.openSync(path, 'r')
  } catch {
    return ''
  }
  try {
    const { size } = fs.fstatSync(descriptor)
    const from = Math.max(0, size - bytes)
    const piece = Buffer.alloc(size - from)
    const text = piece.toString('utf8', 0, fs.readSync(descriptor, piece, 0, piece.length, from))
    return wholeLines(text, from > 0)
  } finally {
    fs.closeSync(descriptor)
  }
}

export const linesOf = (text: string): string[] => text.split('\n').filter((line) => line !== '')
