/** Measures how busy the cores are that all hosts of a lab share. */
import { cpus } from 'node:os'

function cpuTimes(): { readonly busy: number; readonly all: number } {
  let busy = 0
  let all = 0
  for (const { times } of cpus()) {
    const sum = times.user + times.nice + times.sys + times.irq
    busy += sum
    all += sum + times.idle
  }
  return { busy, all }
}

/** The returned function gives the percentage of the machine's CPU time that was used since this call. */
export function measureCpuUse(): () => number {
  const before = cpuTimes()
  return () => {
    const { busy, all } = cpuTimes()
    return Math.round((1000 * (busy - before.busy)) / (all - before.all)) / 10
  }
}
