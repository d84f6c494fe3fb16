/** What a process uses, from /proc. */
import { readdirSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { commandLine } from '../../lab/processes.ts'
import { cpuTimeUs } from '../traffic/cpu-time.ts'

export interface Usage {
  readonly program: string
  /** Of one core, including the programs that the process ran and waited for. */
  readonly cpuPercent: number
  /** Voluntary context switches of all threads. */
  readonly wakeUpsPerSecond: number
  /** Resident memory without mapped files, at the end. */
  readonly memoryMiB: number
}

const microsecondsPerTick = 10_000

function statusField(folder: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readFileSync(`${folder}/status`, 'utf8'))?.[1])
}

function cpuWithChildrenUs(pid: number): number {
  // cutime and cstime, fields 16 and 17 in proc(5).
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ').slice(13, 15)
  return cpuTimeUs([pid]) + (Number(user) + Number(system)) * microsecondsPerTick
}

function wakeUpsByThread(pid: number): Map<string, number> {
  const counts = new Map<string, number>()
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      counts.set(thread, statusField(`/proc/${pid}/task/${thread}`, 'voluntary_ctxt_switches'))
    } catch {
      // The thread has just ended.
    }
  }
  return counts
}

/** The returned function gives the usage since this call. It throws if the process has ended. */
export function watchUsage(pid: number): () => Usage {
  const command = commandLine(pid)
  const program = basename(/\S+\.js\b/.exec(command)?.[0] ?? command.split(' ')[0]!)
  const [startMs, startCpuUs, startWakeUps] = [performance.now(), cpuWithChildrenUs(pid), wakeUpsByThread(pid)]
  return () => {
    const seconds = (performance.now() - startMs) / 1000
    let wakeUps = 0
    for (const [thread, count] of wakeUpsByThread(pid)) wakeUps += count - (startWakeUps.get(thread) ?? 0)
    return {
      program,
      cpuPercent: (cpuWithChildrenUs(pid) - startCpuUs) / 10_000 / seconds,
      wakeUpsPerSecond: wakeUps / seconds,
      memoryMiB: (statusField(`/proc/${pid}`, 'VmRSS') - statusField(`/proc/${pid}`, 'RssFile')) / 1024,
    }
  }
}
