/** Priority of single threads of this process. */
import { getPriority, setPriority } from 'node:os'
import { waitingDisk } from '../../../base/disk/disk.ts'
import { readKernelLink } from '../../../base/disk/kernel-files.ts'

/**
 * A nice value: a lower priority than the control process, and the same as BIRD. At -5, other threads still ran for
 * milliseconds at a time.
 */
const loopPriority = -10

/**
 * Raises the calling thread above V8's garbage collection and compiler threads, which would delay connections for
 * milliseconds. The proxy threads and the one that manages them, the fence and the checks all do so, so that none waits
 * for another. Best effort: an unprivileged process keeps its priority.
 *
 * Threads inherit their creator's priority. libuv's, which hash passwords, start with their first job: this one.
 */
export function raiseThisThread(): void {
  void waitingDisk.exists('/')
  try {
    // "PID/task/TID"; setpriority(2) takes the number of a thread on Linux.
    setPriority(Number(readKernelLink('/proc/thread-self').split('/').at(-1)), loopPriority)
  } catch {
    // Not permitted.
  }
}

/** Drops an inherited raised priority, so that long background work does not delay threads that serve traffic. */
export function lowerThisThread(): void {
  // On Linux this affects only the calling thread. Lowering the priority is always permitted.
  if (getPriority() < 0) setPriority(0)
}
