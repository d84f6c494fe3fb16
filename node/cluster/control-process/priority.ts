/** Scheduling priority and out-of-memory protection of the heart and its child. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { setPriority } from 'node:os'
import type { Log } from '../../observe/node-log/log.ts'

/** The `nice` value of the control process. */
export const heartPriority: number = -15

/** Best effort: an unprivileged process keeps its priority and still works. */
export function raisePriority(log: Log): void {
  try {
    setPriority(0, heartPriority)
    // On Linux that affects only this thread, which also waits for the others: libuv's write the log, and V8's collect
    // garbage and compile. Even passing a task to V8's threads can block until an earlier one has had a CPU.
    for (const thread of readdirSync('/proc/self/task')) setPriority(Number(thread), heartPriority)
  } catch {
    log('debug', 'priority not raised: not permitted')
  }
  try {
    // With autogroup scheduling (sched(7)) a priority counts only within its session, and the heart could wait for
    // hundreds of milliseconds on a busy machine. Another process's session, such as a terminal's, is left alone.
    const session = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ')[3]
    if (session === String(process.pid)) writeFileSync('/proc/self/autogroup', String(heartPriority))
  } catch {
    log('debug', 'autogroup priority not raised: not permitted or not available')
  }
  try {
    writeFileSync('/proc/self/oom_score_adj', '-900')
  } catch {
    log('debug', 'out-of-memory protection not set: not permitted')
  }
}

/** The child must be neither as urgent nor as protected as the heart. */
export function lowerChild(pid: number): void {
  try {
    setPriority(pid, 0)
    writeFileSync(`/proc/${pid}/oom_score_adj`, '0')
  } catch {
    // It has ended already, or nothing was raised to begin with.
  }
}
