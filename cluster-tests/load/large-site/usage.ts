/** CPU time, memory and event-loop stalls of a node's processes. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Stall {
  readonly endEpochMs: number
  /** By the clock, so it includes waiting for a core. */
  readonly ms: number
  readonly cpuMs: number
}

/** User and system time of all threads, in seconds. */
export function cpuSeconds(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ')
  return (Number(fields[11]) + Number(fields[12])) / 100
}

export function mainThreadMs(pid: number): number {
  return Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')[0]) / 1e6
}

/** The highest resident set size so far. */
export function peakMib(pid: number): number {
  return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) / 1024
}

/** What `stall-probe.cjs` has recorded. */
export function stallsOf(directory: string, pid: number): Stall[] {
  const file = join(directory, `${pid}.stalls`)
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []
  return lines.map((line) => {
    const [endEpochMs = 0, ms = 0, cpuMs = 0] = line.split(' ').map(Number)
    return { endEpochMs, ms, cpuMs }
  })
}
