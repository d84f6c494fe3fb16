/** The number of workers without `--workers`: one per core, within the machine's memory and the limits of the cgroup. */
import { readFileSync } from 'node:fs'
import { availableParallelism, totalmem } from 'node:os'

/** Of the node's memory. It also covers the worker's connections and its share of the other threads and the cache. */
const bytesPerWorker = 256 * 1024 * 1024
/** The most that `--workers` accepts. */
const maxWorkers = 256

export interface Machine {
  readonly cores: number
  readonly memoryBytes: number
  /** @returns '': the file cannot be read */
  readonly read: (path: string) => string
}

/** @param log is told why there are fewer workers than cores */
export function defaultWorkers(log: (text: string) => void, machine: Machine = thisMachine()): number {
  const { cores, read } = machine
  const quotas = cgroupsOf(machine, 'cpu').map((directory) => {
    const v1 = `${read(`${directory}/cpu.cfs_quota_us`)} ${read(`${directory}/cpu.cfs_period_us`)}`
    const [quota, period] = (read(`${directory}/cpu.max`) || v1).split(/\s+/)
    return Number(quota) / Number(period)
  })
  const memoryLimits = cgroupsOf(machine, 'memory').flatMap((directory) =>
    ['memory.max', 'memory.high', 'memory.limit_in_bytes'].map((name) => Number(read(`${directory}/${name}`))),
  )
  const cpus = lowest([cores, maxWorkers, ...quotas])
  const memoryBytes = lowest([machine.memoryBytes, ...memoryLimits])
  const workers = Math.max(1, Math.floor(Math.min(cpus, memoryBytes / bytesPerWorker)))
  if (workers < cores) {
    const limits = `${Number(cpus.toFixed(2))} CPUs and ${Math.round(memoryBytes / 1024 / 1024)} MiB of memory`
    log(`the number of workers is ${workers}, to fit ${limits}; --workers overrides it`)
  }
  return workers
}

/** Skips what means no limit: a missing file (0), `max` (NaN) and -1. */
function lowest(limits: readonly number[]): number {
  return Math.min(...limits.filter((limit) => limit > 0))
}

/**
 * The directories of this process's cgroup and its ancestors, in cgroup v1 or v2. Node's own figures miss some limits of
 * ancestors, such as those of a systemd slice. In a container, only the topmost directory may exist.
 */
function cgroupsOf({ read }: Machine, controller: string): string[] {
  return read('/proc/self/cgroup')
    .split('\n')
    .flatMap((line) => {
      const [, controllers, path] = /^\d+:([^:]*):(\/.*)$/.exec(line) ?? []
      if (controllers === undefined || (controllers !== '' && !controllers.split(',').includes(controller))) return []
      const directories = [controllers === '' ? '/sys/fs/cgroup' : `/sys/fs/cgroup/${controller}`]
      for (const name of path!.split('/')) if (name !== '') directories.push(`${directories.at(-1)}/${name}`)
      return directories
    })
}

function thisMachine(): Machine {
  const read = (path: string): string => {
    try {
      return readFileSync(path, 'utf8')
    } catch {
      return ''
    }
  }
  return { cores: availableParallelism(), memoryBytes: totalmem(), read }
}
