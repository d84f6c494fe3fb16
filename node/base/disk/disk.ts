/**
 * The only way to the disk for the data plane's main thread and the proxy's workers after startup: files, programs and
 * code. Nothing here blocks the event loop. See `../../state/disk-stalls/README.md`.
 */
import { execFile, spawn } from 'node:child_process'
import { constants, write } from 'node:fs'
import * as fs from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { apiMessages } from '../../../messages/en/api.ts'
import { MessageError } from '../../../messages/message.ts'
import { isStorageStalled } from '../threads/storage-flag.ts'
import { completesWithin } from './deadline.ts'
import { DiskQueue } from './queue.ts'

/** The API responds to it with 503 `not-ready`. A write that had already started may still complete. */
export class DiskStalledError extends MessageError {
  constructor() {
    super(apiMessages.storageStalled())
  }
}

const limitMs: number = 3000
const fileFunctions = [
  'access',
  'appendFile',
  'chmod',
  'chown',
  'lstat',
  'mkdir',
  'readdir',
  'readFile',
  'readlink',
  'realpath',
  'rename',
  'rm',
  'stat',
  'statfs',
  'unlink',
  'writeFile',
] as const

export type DiskFile = Pick<fs.FileHandle, 'fd' | 'read' | 'write' | 'writev' | 'stat' | 'close'>
type Programs = { readonly execFile: typeof execFile; readonly spawn: typeof spawn }

/** The functions of `node:fs/promises`, and some more. */
interface Disk extends Pick<typeof fs, (typeof fileFunctions)[number]> {
  open(path: string, flags: string | number, mode?: number): Promise<DiskFile>
  exists(path: string): Promise<boolean>
  /** Resolves when the disk responds to a read of `path`. An error, such as a missing file, is a response. */
  probe(path: string): Promise<void>
  /** Runs a library's asynchronous file operations on `path`. They must run one at a time, and not use this module. */
  run<Result>(path: string, operation: () => Promise<Result>): Promise<Result>
  /** Starting a program blocks the thread until its file is read, so this reads it first. Use the result at once. */
  prepareProgram(program: string, env?: NodeJS.ProcessEnv): Promise<Programs>
  /** Wraps an `import()`, which reads synchronously. Once it has succeeded, the result needs no disk. */
  lazy<Module>(load: () => Promise<Module>): () => Promise<Module>
}

// Two queues, so that a stalled data directory does not hold up the console's files, /etc/hosts or programs.
const dataQueue = new DiskQueue()
const otherQueue = new DiskQueue()
let dataPrefix: string | undefined

/** Names the directory that the control process's write probe reports on. */
export function setDataDirectory(directory: string): void {
  dataPrefix = join(directory, '/')
}

const queueOf = (path: string): DiskQueue =>
  dataPrefix !== undefined && join(path, '/').startsWith(dataPrefix) ? dataQueue : otherQueue

/** `discard` gets a result that arrives after the caller has given up. */
type Run = <Result>(
  queue: DiskQueue,
  operation: () => Promise<Result>,
  discard?: (result: Result) => unknown,
) => Promise<Result>

const ignore = (): void => undefined

const runWithinLimit: Run = async (queue, operation, discard) => {
  if (queue === dataQueue && isStorageStalled()) throw new DiskStalledError()
  const cancel = new AbortController()
  const result = queue.run(operation, cancel.signal)
  if (await completesWithin(result.catch(ignore), limitMs)) return result
  cancel.abort()
  result.then(discard).catch(ignore)
  throw new DiskStalledError()
}

async function readStart(path: string): Promise<void> {
  const file = await fs.open(path, constants.O_RDONLY | constants.O_NONBLOCK)
  try {
    await file.read(Buffer.allocUnsafe(4096), 0, 4096, 0)
  } finally {
    await file.close()
  }
}

const succeeds = (operation: Promise<unknown>): Promise<boolean> =>
  operation.then(
    () => true,
    () => false,
  )

/** @param waitFor waits for an operation that does not reject, and that goes on without its caller */
function diskOf(run: Run, waitFor: (operation: Promise<unknown>) => Promise<unknown>): Disk {
  const canRead = (path: string): Promise<boolean> => run(queueOf(path), () => succeeds(readStart(path)))
  const functions = fileFunctions.map((name) => [
    name,
    (path: string, ...rest: unknown[]) => run(queueOf(path), () => Reflect.apply(fs[name], fs, [path, ...rest])),
  ])
  return {
    ...(Object.fromEntries(functions) as Pick<typeof fs, (typeof fileFunctions)[number]>),
    run: (path, operation) => run(queueOf(path), operation),
    exists: (path) => run(queueOf(path), () => succeeds(fs.stat(path))),
    probe: (path) => canRead(path).then(ignore),
    async open(path, flags, mode) {
      const queue = queueOf(path)
      const close = (late: fs.FileHandle): Promise<void> => queue.run(() => late.close())
      const handle = await run(queue, () => fs.open(path, flags, mode), close)
      const queued = <Name extends keyof DiskFile & ('read' | 'write' | 'writev' | 'stat')>(name: Name) =>
        ((...args: unknown[]) =>
          run(queue, () => Reflect.apply(handle[name], handle, args))) as unknown as DiskFile[Name]
      return {
        fd: handle.fd,
        read: queued('read'),
        write: queued('write'),
        writev: queued('writev'),
        stat: queued('stat'),
        async close() {
          // It stays in the queue, or the descriptor would leak.
          const closed = close(handle)
          await waitFor(closed.catch(ignore))
          return closed
        },
      }
    },
    async prepareProgram(program, env = process.env) {
      const folders = program.includes('/') ? [''] : (env['PATH'] ?? '/usr/bin:/bin').split(':')
      for (const folder of folders) if (await canRead(join(folder, program))) break
      return { execFile, spawn }
    },
    lazy<Module>(load: () => Promise<Module>) {
      let loaded: Promise<Module> | undefined
      let attempt: { readonly result: Promise<Module>; readonly ended: Promise<unknown> } | undefined
      const wait = async (): Promise<Module> => {
        if (attempt === undefined) {
          const result: Promise<Module> = codeResponds().then(load)
          const ended = result.then(() => void (loaded = result), ignore).then(() => (attempt = undefined))
          attempt = { result, ended }
        }
        const { result, ended } = attempt
        await waitFor(ended)
        return result
      }
      return () => loaded ?? wait()
    },
  }
}

async function codeResponds(): Promise<void> {
  // The page cache can serve the probe, but not a module that has never been read.
  while (isStorageStalled()) await sleep(200)
  await waitingDisk.probe(import.meta.filename)
}

/** The default. Rejects with `DiskStalledError` after 3 s, or at once if the data directory is known to be stalled. */
export const disk: Disk = diskOf(runWithinLimit, async (operation) => {
  if (!(await completesWithin(operation, limitMs))) throw new DiskStalledError()
})

/**
 * Waits for as long as a stall lasts. It is for work that no API request waits for, and that must not take a stall for
 * a missing or damaged file. The caller limits how many operations it has pending.
 */
export const waitingDisk: Disk = diskOf(
  (queue, operation) => queue.run(operation),
  (operation) => operation,
)

const servedQueue = new DiskQueue()

/** `access` for a path that routes serve. It may be on a network file system, whose stall must hold up nothing else. */
export const checkAccess = (path: string, mode: number): Promise<void> => servedQueue.run(() => fs.access(path, mode))

/** Writes to standard output, which may be a file. Waits like `waitingDisk`. @returns the bytes written */
export function writeStdout(data: Buffer, from: number): Promise<number> {
  return otherQueue.run(
    () =>
      new Promise<number>((resolve, reject) => {
        write(1, data, from, (error, written) => (error === null ? resolve(written) : reject(error)))
      }),
  )
}
