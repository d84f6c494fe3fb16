/** Priority of single threads of this process. */
import { readlinkSync, stat } from 'node:fs'
import { getPriority, setPriority } from 'node:os'

/** As `nice` counts: behind the heart, beside BIRD. With -5 the others still had a few milliseconds at a time. */
const loopPriority = -10

/**
 * Puts the calling thread before those that V8 collects garbage and compiles with, which have the processor for milliseconds at a time:
 * connections would wait for them. Both the proxies' threads and the one that manages them, the fence and the checks: none waits for the others.
 * Best effort: an unprivileged process keeps its place.
 *
 * Threads inherit the place of the one that starts them. libuv's, which stretch passwords, are started by the first work for them: this one.
 */
export function raiseThisThread(): void {
  stat('/', () => undefined)
  try {
    // "PID/task/TID"; setpriority(2) takes the number of a thread on Linux.
    setPriority(Number(readlinkSync('/proc/thread-self').split('/').at(-1)), loopPriority)
  } catch {
    // Not permitted.
  }
}

/** For a thread that works long on one thing, started by a raised one: those that serve go before it. */
export function lowerThisThread(): void {
  // Of this thread alone, on Linux. Down is always permitted.
  if (getPriority() < 0) setPriority(0)
}
