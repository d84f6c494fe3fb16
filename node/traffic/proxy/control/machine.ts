/** The machine's cores and memory, and the cgroups that limit this process. */
import { availableParallelism, totalmem } from 'node:os'
import { readKernelFile } from '../../../base/disk/kernel-files.ts'

export interface Machine {
  readonly cores: number
  readonly memoryBytes: number
  /** @returns '': the file cannot be read */
  readonly read: (path: string) => string
}

/** Skips what means no limit: a missing file (0), `max` (NaN) and -1. */
export function lowest(limits: readonly number[]): number {
  return Math.min(...limits.filter((limit) => limit > 0))
}

/**
 * The directories of this process's cgroup (v1 or v2) and its ancestors. Node's own figures miss some limits of
 * ancestors, such as a systemd slice. In a container, only the topmost directory may exist.
 */
export function cgroupsOf({ read }: Machine, controller: string): string[] {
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

export function thisMachine(): Machine {
  const read = (path: string): string => {
    try {
      return readKernelFile(path)
    } catch {
      return ''
    }
  }
  return { cores: availableParallelism(), memoryBytes: totalmem(), read }
}

/** In bytes, or Infinity. `memory.high` counts, because the kernel stalls a process above it. */
export function memoryLimitOf({ read }: Machine, directory: string): number {
  return lowest(['max', 'high', 'limit_in_bytes'].map((name) => Number(read(`${directory}/memory.${name}`))))
}
