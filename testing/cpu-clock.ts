/**
 * A clock for waits on other processes. It skips the time in which this process or one of its descendants was ready to
 * run but got no CPU, from the kernel or from a hypervisor. `steady-clock.ts` does the same for peers within one process.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { processTree } from './process-tree.ts'

const sampleEveryMs: number = 2000
/** The clock advances by at least this share of the real time, so that every wait ends. */
const minRate: number = 0.25

/** How long a hypervisor has withheld the average core since the boot: the steal time of proc_stat(5). */
export function stolenMs(stat: string = existsSync('/proc/stat') ? readFileSync('/proc/stat', 'latin1') : ''): number {
  const hundredths = [...stat.matchAll(/^cpu\d+ (?:\d+ ){7}(\d+)/gm)].map((found) => Number(found[1]))
  return (10 * hundredths.reduce((sum, one) => sum + one, 0)) / Math.max(1, hundredths.length)
}

/** How long each thread has waited on a run queue: field 2 of /proc/PID/task/TID/schedstat. */
function queuedMsByThread(): Map<string, number> {
  // A thread whose core the hypervisor withholds is on no run queue.
  const queued = new Map<string, number>([['hypervisor', stolenMs()]])
  for (const pid of existsSync('/proc') ? processTree(process.pid) : []) {
    try {
      for (const thread of readdirSync(`/proc/${pid}/task`))
        queued.set(thread, Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1').split(' ')[1]) / 1e6)
    } catch {
      // It has ended, or the kernel keeps no such statistics.
    }
  }
  return queued
}

/** Returns a clock in milliseconds. It advances in steps, and a wait that ends before the first costs nothing. */
export function cpuClock(realNow = (): number => performance.now(), sample = queuedMsByThread): () => number {
  let nowMs = 0
  let sampledMs = realNow()
  let before: Map<string, number> | undefined
  return () => {
    const passedMs = realNow() - sampledMs
    if (passedMs < sampleEveryMs) return nowMs
    const queued = sample()
    const earlier = before ?? queued
    const lostMs = Math.max(0, ...[...queued].map(([thread, ms]) => ms - (earlier.get(thread) ?? 0)))
    nowMs += Math.max(passedMs - lostMs, passedMs * minRate)
    sampledMs += passedMs
    before = queued
    return nowMs
  }
}
