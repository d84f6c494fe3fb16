/**
 * Lets the child ask whether a file can be read without waiting, before it does something that would block its event
 * loop or a thread of libuv's pool on a stalled disk: starting a program, or reading a file for an API request.
 */
import { constants } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { setStallTimeout, threadPool } from '../../../libc/scheduler.ts'
import { isStorageStalled } from '../../base/threads/storage-flag.ts'

/** Reads by path. They run one after the other, so that a stalled disk holds a single thread. */
const reads = new Map<string, Promise<void>>()
let queue = Promise.resolve()

/** Whether opening and reading the file completes within `limitMs`. An error, such as a missing file, is a response. */
export function fileResponds(path: string, limitMs: number): Promise<boolean> {
  let read = reads.get(path)
  if (read === undefined) {
    read = queue = queue
      .then(() => readStart(path))
      .catch(() => undefined)
      .then(() => void reads.delete(path))
    reads.set(path, read)
  }
  return completesWithin(read, limitMs)
}

const dataLimitMs: number = 3000

/** Whether the data directory can be read. It tries a file, because the write probe needs seconds to find a stall. */
export async function dataResponds(directory: string): Promise<boolean> {
  return !isStorageStalled() && (await fileResponds(join(directory, 'identity.json'), dataLimitMs))
}

/** Callers that wait, by operation. One that gives up is removed: an operation that hangs collects nothing. */
const waiters = new WeakMap<Promise<unknown>, Set<(hasCompleted: boolean) => void>>()

/** Whether `operation`, which must not reject, completes within `limitMs`. Waits for a CPU do not count. */
export function completesWithin(operation: Promise<unknown>, limitMs: number): Promise<boolean> {
  const waiting = waiters.get(operation) ?? new Set()
  if (!waiters.has(operation)) {
    waiters.set(operation, waiting)
    void operation.then(() => {
      waiters.delete(operation)
      for (const end of waiting) end(true)
    })
  }
  return new Promise((resolve) => {
    const end = (hasCompleted: boolean): void => {
      clearTimeout(timer)
      waiting.delete(end)
      resolve(hasCompleted)
    }
    const timer = setStallTimeout(threadPool, limitMs, () => end(false))
    waiting.add(end)
  })
}

async function readStart(path: string): Promise<void> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK)
  try {
    await file.read(Buffer.allocUnsafe(4096), 0, 4096, 0)
  } finally {
    await file.close()
  }
}
