/**
 * Releases pages that the heart has touched but does not use: startup code and constants, and log tables that LevelDB
 * keeps mapped. Both are backed by files in the kernel's cache, so a page that is needed again is remapped within
 * microseconds. Pages with process data are never touched. Memory that malloc keeps after a burst is returned too.
 */
import { readFile } from 'node:fs/promises'
import { residentBytes } from '../../../libc/last-known.ts'
import { trimHeap } from '../../../libc/free-memory.ts'
import { libc } from '../../../libc/libc.ts'
import { whileUnlocked } from '../../state/disk-stalls/locked-code.ts'

/** From <asm-generic/mman-common.h>. */
const madvDontneed = 4
/** Linux ≥ 5.4. Unlike MADV_DONTNEED, it is harmless if something else has been mapped at the address meanwhile. */
const madvPageout = 21

const { madvise } = libc

/**
 * Resident memory above which trimming pays, and the growth required since the last trim, in bytes. A witness may run
 * on the smallest machine and is not latency-critical; it touches released pages again within a minute.
 */
const aboveBytes = { node: 72 * 1024 * 1024, witness: 58 * 1024 * 1024 } as const
const grownBytes = { node: 6 * 1024 * 1024, witness: 2 * 1024 * 1024 } as const
const everyMs = 5000
/** malloc itself returns only the end of its heap, so one block in use would keep a burst's memory forever. */
const trimHeapEveryMs = 30_000

/** Checks every few seconds whether pages should be released. */
export function keepWorkingSetSmall(role: keyof typeof aboveBytes): void {
  let leastBytes = 0
  setInterval(() => {
    const bytes = residentBytes()
    // Pages in use return after a trim, so this is the current minimum.
    leastBytes = Math.min(leastBytes, bytes)
    if (bytes <= Math.max(aboveBytes[role], leastBytes + grownBytes[role])) return
    // Skip the trim if no file descriptor is available.
    void trimWorkingSet(0).catch(() => undefined)
    leastBytes = Infinity
    setTimeout(() => {
      leastBytes = residentBytes()
    }, everyMs / 2).unref()
  }, everyMs).unref()
  // It fails without glibc.
  setInterval(() => void trimHeap().catch(() => undefined), trimHeapEveryMs).unref()
}

interface Mapping {
  readonly start: number
  readonly length: number
  /** The offset in the file, in bytes. */
  readonly offset: number
  readonly permissions: string
  readonly path: string
  /** The mapping's further lines in `smaps`; empty for `maps`. */
  readonly details: string
}

/** The mappings of files in the text of /proc/self/maps or smaps. */
function mappingsIn(text: string): Mapping[] {
  const pattern = /^([0-9a-f]+)-([0-9a-f]+) (\S+) ([0-9a-f]+) \S+ [1-9]\d* +(\/.*)$((?:\n[A-Z].*)*)/gm
  return Array.from(text.matchAll(pattern), ([, from, to, permissions, offset, path, details]) => {
    const start = Number.parseInt(from!, 16)
    return {
      start,
      length: Number.parseInt(to!, 16) - start,
      offset: Number.parseInt(offset!, 16),
      permissions: permissions!,
      path: path!,
      details: details!,
    }
  })
}

/** The largest gap that the linker leaves between the segments of a file, in bytes. */
const gapBytes = 1024 * 1024

/**
 * Code and constants of `executable`, from `smaps`. They are never written and stay in place for the life of the
 * process, even if an upgrade replaces the file: the kernel keeps the old one. Excluded are
 * - what the dynamic linker has written to: it has private pages, resident or swapped out, which would be lost;
 * - what V8 has mapped a second time for itself, elsewhere: it may unmap that, and something else may be there by then.
 */
export function partsOfProgram(
  smaps: string,
  executable: string,
): { readonly start: number; readonly length: number }[] {
  const parts = mappingsIn(smaps).filter(({ path }) => path === executable || path === `${executable} (deleted)`)
  const base = parts.find(({ offset }) => offset === 0)?.start ?? Infinity
  return parts.filter(
    ({ start, offset, permissions, details }) =>
      Math.abs(start - offset - base) <= gapBytes &&
      /^r-[-x]p$/.test(permissions) &&
      /^Anonymous: +0 kB$/m.test(details) &&
      /^Swap: +0 kB$/m.test(details),
  )
}

let node: ReturnType<typeof partsOfProgram> | undefined

/**
 * Trims if more than `aboveBytes` are resident, and resolves to whether it did. The kernel's lists are read on another
 * thread, because `smaps` walks every page.
 */
export async function trimWorkingSet(aboveBytes: number): Promise<boolean> {
  if (residentBytes() <= aboveBytes) return false
  node ??= partsOfProgram(await readFile('/proc/self/smaps', 'utf8'), process.execPath)
  for (const part of node) whileUnlocked(part, () => madvise(part.start, part.length, madvDontneed))
  for (const { start, length, permissions, path } of mappingsIn(await readFile('/proc/self/maps', 'utf8'))) {
    // A table may be unmapped at any moment by LevelDB's own thread.
    if (permissions === 'r--s' && path.endsWith('.ldb')) madvise(start, length, madvPageout)
  }
  return true
}
