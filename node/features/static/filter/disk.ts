/** Opens and reads files below a root, off the worker's thread. */
import { constants, type Stats } from 'node:fs'
import { otherFormsOf } from './paths.ts'
import type { Entry, FileReader } from './root.ts'
import { waitingDisk, type DiskFile } from '../../../base/disk/disk.ts'

/** libuv's few threads also resolve names and write logs, so a slow disk must not collect a backlog there. */
const maxRunning = 2
const readBytes = 256 * 1024

export interface OpenFile {
  readonly handle: DiskFile
  readonly stats: Stats
  readonly realPath: string
}

/** Opens a regular file whose real path is below `root`. The root may itself be a link. Throws system errors. */
export async function openBelow(root: string, path: string): Promise<OpenFile | 'directory' | 'missing'> {
  const target = await resolve(root, path, otherFormsOf(path))
  const base = (await waitingDisk.realpath(root)).replace(/\/$/, '')
  if (!`${target}/`.startsWith(`${base}/`)) return 'missing'
  const found = await waitingDisk.stat(target)
  if (!found.isFile()) return found.isDirectory() ? 'directory' : 'missing'
  const handle = await waitingDisk.open(target, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
  let file: OpenFile | undefined
  try {
    // A directory on the way may have become a link since `realpath`. The kernel knows what was opened.
    const opened = await waitingDisk.readlink(`/proc/self/fd/${handle.fd}`)
    const stats = await handle.stat()
    if (stats.isFile() && (opened === target || opened === `${target} (deleted)`))
      file = { handle, stats, realPath: target.slice(base.length) }
    return file ?? 'missing'
  } finally {
    if (file === undefined) await handle.close()
  }
}

/** The real path of `path`, or else of the first alternative that exists. */
async function resolve(root: string, path: string, [next, ...rest]: readonly string[]): Promise<string> {
  try {
    return await waitingDisk.realpath(root + path)
  } catch (error) {
    if (next === undefined || entryOfError(error as Error) !== 'missing') throw error
    return resolve(root, next, rest)
  }
}

export function entryOfError({ code = '', message }: NodeJS.ErrnoException): Entry {
  if (['ENOENT', 'ENOTDIR', 'ELOOP', 'ENAMETOOLONG'].includes(code)) return 'missing'
  return code === 'EACCES' || code === 'EPERM' ? 'forbidden' : new Error(code || message)
}

/** Fills `buffer`. Throws if the file has been written to, because a response must not mix two versions. */
export async function readExactly({ handle, stats }: OpenFile, buffer: Buffer, position: number): Promise<Buffer> {
  const { bytesRead } = await handle.read(buffer, 0, buffer.length, position)
  const now = await handle.stat()
  // A file that has grown is taken for a log that is appended to.
  if (bytesRead < buffer.length || (now.mtimeMs !== stats.mtimeMs && now.size <= stats.size))
    throw new Error('the file changed while it was read')
  return buffer
}

/** Runs a worker's disk operations in order, a few at a time. */
export class DiskQueue {
  readonly #waiting: (() => Promise<void>)[] = []
  readonly #spareBuffers: Buffer[] = []
  #running = 0

  add(job: () => Promise<void>): void {
    this.#waiting.push(job)
    if (this.#running < maxRunning) void this.#run()
  }

  readerOf(file: OpenFile): FileReader {
    return (start, end, callback) =>
      this.add(async () => {
        const buffer = this.#spareBuffers.pop() ?? Buffer.allocUnsafeSlow(readBytes)
        callback(await readExactly(file, buffer.subarray(0, end - start), start).catch(() => undefined))
        this.#spareBuffers.push(buffer)
      })
  }

  async #run(): Promise<void> {
    this.#running++
    for (let job = this.#waiting.shift(); job !== undefined; job = this.#waiting.shift()) await job()
    this.#running--
  }
}
