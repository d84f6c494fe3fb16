/**
 * Locks program code in memory (mlock(2)): a page that the kernel has evicted can only come back from the disk, and a
 * thread that touches it while the disk is stalled stops. Needs CAP_IPC_LOCK or a sufficient RLIMIT_MEMLOCK.
 *
 * The child locks all of Node.js and its libraries. The heart runs the same files and shares their page cache, so it
 * stays small: it locks its addons, and of the rest only the pages that it has touched.
 */
import { libc } from '../../../libc/libc.ts'
import { readKernelFile, readLargeKernelFile } from '../../base/disk/kernel-files.ts'

/** From <asm-generic/mman-common.h>. */
const mlockOnFault = 1

const { mlock2, munlock } = libc

interface Range {
  readonly start: number
  readonly length: number
}

/** From the text of /proc/PID/maps: the readable, private mappings of files that contain code. */
export function codeMappings(maps: string): (Range & { readonly path: string })[] {
  const all = [...maps.matchAll(/^([0-9a-f]+)-([0-9a-f]+) r.(.)p \S+ \S+ [1-9]\d* +(\/.*)$/gm)]
  const programs = new Set(all.filter((match) => match[3] === 'x').map((match) => match[4]))
  return all
    .filter((match) => programs.has(match[4]))
    .map(([, from, to, , path]) => {
      const start = Number.parseInt(from!, 16)
      return { start, length: Number.parseInt(to!, 16) - start, path: path! }
    })
}

let locksTouchedPages = false

/** Resolves with whether everything is locked, and logs if not. Never rejects; pages are read on another thread. */
export async function lockCode(
  extent: 'all' | 'touched',
  log: (level: 'info', message: string) => void,
): Promise<boolean> {
  const mappings = codeMappings(await readLargeKernelFile('/proc/self/maps').catch(() => ''))
  locksTouchedPages = extent === 'touched'
  let isLocked = mappings.length > 0
  for (const { start, length, path } of mappings) {
    const flags = extent === 'all' || path.endsWith('.node') ? 0 : mlockOnFault
    const result = await new Promise((resolve) => {
      mlock2.async(start, length, flags, (_error: unknown, code: number) => resolve(code))
    })
    isLocked &&= result === 0
  }
  if (!isLocked) log('info', 'code is not locked in memory, so a stalled disk can stop this node; raise LimitMEMLOCK')
  return isLocked
}

/** For a process without a thread pool: locks the pages that it has touched, or touches later. Best effort. */
export function lockTouchedCodeSync(): void {
  for (const { start, length } of codeMappings(readKernelFile('/proc/self/maps'))) mlock2(start, length, mlockOnFault)
}

/** Runs `release`, which gives pages of the range back; the kernel refuses that for locked ones. */
export function whileUnlocked({ start, length }: Range, release: () => void): void {
  munlock(start, length)
  release()
  if (locksTouchedPages) mlock2(start, length, mlockOnFault)
}
