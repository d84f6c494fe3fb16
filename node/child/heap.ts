/** V8's heap settings in a data plane. With the defaults, garbage takes most of the memory at the large site. */
import { setFlagsFromString } from 'node:v8'
import { measureMemory } from 'node:vm'
import { trimHeap } from '../../libc/free-memory.ts'
import { HeapTrimmer } from './heap-trimmer.ts'

/** A start allocates much that stays, so early collections would be wasted. */
const startMs = 10_000

const trimEveryMs = 10_000

/** Call it before any thread starts. */
export function configureHeap(): void {
  // The sizes in `childFlags` are for the main thread. They would override the `resourceLimits` of the others.
  setFlagsFromString('--max-semi-space-size=0')
  setFlagsFromString('--min-semi-space-size=0')
  // Not on the command line: this flag invalidates the code cache of Node.js, which costs each new thread 50 ms.
  setTimeout(limitGrowth, startMs).unref()
  const trimmer = new HeapTrimmer(() => process.memoryUsage.rss(), trimHeap)
  // It fails without glibc, and while no file descriptor is free.
  setInterval(() => void trimmer.check().catch(() => undefined), trimEveryMs).unref()
}

function limitGrowth(): void {
  setFlagsFromString('--heap-growing-percent=25')
  // V8 reads the flag only after a full collection. Until then the heap may grow fourfold, and a busy process keeps
  // those pages. This call starts an incremental collection, so the thread does not pause as it would for `gc()`.
  measureMemory({ execution: 'eager' }).catch(() => undefined)
}
