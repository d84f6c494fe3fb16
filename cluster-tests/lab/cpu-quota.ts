/** Limits a test's own processes to a share of a core, with a cgroup of either version. */
import { accessSync, constants, existsSync, mkdtempSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { signal } from './processes.ts'
import type { Owner } from './program.ts'
import { waitFor } from './wait.ts'

const isVersion1: boolean = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us')
const root: string = isVersion1 ? '/sys/fs/cgroup/cpu' : '/sys/fs/cgroup'
/** The kernel's default. */
const periodUs: number = 100_000

/** Empty if `createCpuQuota` can work. */
export function whyNoCpuQuota(): string {
  try {
    accessSync(root, constants.W_OK)
    if (isVersion1 || /\bcpu\b/.test(readFileSync(join(root, 'cgroup.subtree_control'), 'utf8'))) return ''
  } catch {
    // Not mounted, or read-only.
  }
  return 'needs a writable cgroup with the cpu controller'
}

export const isCgroup = (directory: string): boolean =>
  directory.startsWith(`${root}/`) && existsSync(join(directory, 'cgroup.procs'))

/** Kills the processes of a cgroup, and removes it. */
export async function removeCgroup(directory: string): Promise<void> {
  const killAll = (): true | string => {
    const pids = readFileSync(join(directory, 'cgroup.procs'), 'utf8').split('\n').map(Number).filter(Boolean)
    for (const pid of pids) signal(pid, 'SIGKILL')
    return pids.length === 0 || pids.join()
  }
  await waitFor('an empty cgroup', killAll, { timeoutMs: 30_000 })
  rmdirSync(directory)
}

/** When `owner` ends, the processes that were added are killed and the cgroup is removed. */
export function createCpuQuota(owner: Owner, cores: number): { directory: string; add: (pid: number) => void } {
  const directory = mkdtempSync(join(root, 'haechi-test-'))
  owner.teardown(() => removeCgroup(directory))
  writeFileSync(join(directory, isVersion1 ? 'cpu.cfs_quota_us' : 'cpu.max'), String(Math.round(cores * periodUs)))
  return { directory, add: (pid) => writeFileSync(join(directory, 'cgroup.procs'), String(pid)) }
}
