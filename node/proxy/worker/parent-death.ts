/**
 * Tells the heart at once that the child has died. The pipe between them ends only when the kernel has given back the child's memory, 20 to
 * 70 ms after a `kill -9`. A small process that the kernel kills when the thread that started it ends (`PR_SET_PDEATHSIG`, prctl(2)) is gone
 * within 4, and a pipe that it alone holds ends with it. The last thread of a process gives back the memory before that: the one that starts
 * the sentinel is a proxy's, which is among the first.
 */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'

/** Of the child, beside 3 for the link. */
export const sentinelDescriptor = 4

/** Whoever calls it closes `descriptor` afterwards. Without `setpriv` (util-linux) nothing is lost but time. */
export function postSentinel(descriptor: number): void {
  // Loaded here, because only the first worker needs it.
  const { spawn } = process.getBuiltinModule('node:child_process')
  // `cat` ends by itself if the child dies before the kernel has been told.
  const sentinel = spawn('setpriv', ['--pdeathsig', 'KILL', 'cat'], {
    stdio: ['pipe', 'ignore', 'ignore', descriptor],
    env: { PATH: process.env['PATH'] ?? '' },
  })
  sentinel.on('error', () => undefined).unref()
  sentinel.stdin!.on('error', () => undefined)
  ;(sentinel.stdin as unknown as { unref(): void }).unref()
}

/** Threads end one after the other: the one that started the sentinel may be the first of all. */
const patienceMs = 50

/**
 * After the end of a sentinel: whether its process ends as well, or only somebody has ended the sentinel. Resolves as soon as that is known.
 * @param matters false: nobody wants to know any more
 */
export async function dies(pid: number, matters: () => boolean): Promise<boolean> {
  for (const beganMs = performance.now(); matters() && performance.now() - beganMs < patienceMs; await sleep(1))
    if (isDying(pid)) return true
  return false
}

/** It has no memory any more, though it may still have open files. */
function isDying(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/statm`, 'utf8').startsWith('0 ')
  } catch (error) {
    return ['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')
  }
}
