/** V8 and allocator settings that keep the heart small. README.md gives the reasons. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { supervisionVariables } from './systemd.ts'
import { poolSizeFor } from '../../base/disk/queue.ts'
import { defaultWorkers } from '../../traffic/proxy/control/default-workers.ts'

export interface HeartOptions {
  readonly directory: string
  /** host:port for consensus; default: from the identity. */
  readonly listen?: string
  /** host:port for the API; default: from the identity. */
  readonly api?: string
  /** Proxy worker threads; default: one per core, within CPU and memory limits. */
  readonly workers?: number
  /** Stop when standard input ends, which means that the parent process has exited. */
  readonly stopOnStdinEnd?: boolean
}

/** For V8, whose defaults suit large heaps: they let garbage grow to a multiple of the live data before collecting. */
const nodeFlags: readonly string[] = [
  '--disable-sigusr1',
  '--disable-warning=ExperimentalWarning',
  // MiB of one semi-space: the young generation does not grow to tens of MiB under load.
  '--max-semi-space-size=2',
  // Start the next full collection (mostly concurrent) when the heap, including buffers, has grown by a third.
  '--heap-growing-percent=30',
  '--external-memory-accounted-in-global-limit',
]

/** V8 flags by role. A witness has little work, so it trades speed for memory. */
export const heartFlags = {
  node: nodeFlags,
  witness: [...nodeFlags, '--max-semi-space-size=1', '--v8-pool-size=1'],
} as const

/** For the child. `../../child/heap.ts` has its other heap settings. */
export const childFlags: readonly string[] = [
  '--disable-sigusr1',
  '--disable-warning=ExperimentalWarning',
  // With less, the garbage of a change to a large site gets old, and full collections are frequent. With more, each of
  // them pauses the thread for longer, because it copies the young generation. The space shrinks when the node is idle.
  '--max-semi-space-size=8',
  '--min-semi-space-size=4',
  // On a busy machine, a thread would wait for helper threads that get no core.
  '--no-parallel-scavenge',
]

/**
 * For glibc: few arenas, and freed blocks the size of a session batch or snapshot chunk return to the kernel. By
 * default the first large block raises that threshold, up to 32 MiB, and they are kept. The threshold is just above a
 * socket's 64 KiB read buffer, which is allocated and freed too often for that.
 */
const memory: Readonly<Record<string, string>> = {
  MALLOC_ARENA_MAX: '2',
  MALLOC_MMAP_THRESHOLD_: '73728',
  MALLOC_TRIM_THRESHOLD_: '1048576',
}

/**
 * The child keeps an arena for each busy thread, and larger blocks. By default, one large snapshot or document would
 * let each arena keep up to 64 MiB of free memory at its end, where malloc_trim(3) does not reach.
 */
const childMemory = { MALLOC_MMAP_THRESHOLD_: '1048576', MALLOC_TRIM_THRESHOLD_: '2097152' }

/**
 * A stalled disk holds one thread of libuv's pool for each writer (log, history, access log, probes). Name lookups and
 * hashing share that pool, and its default of 4 would leave them none.
 */
const threadPool = { UV_THREADPOOL_SIZE: '16' }

/** The heart's environment, in which the operator's variables take precedence. Creates the compile cache folder. */
export function heartEnvironment(directory: string): NodeJS.ProcessEnv {
  // In the node's own data directory, because cached code is executed. Having no cache (full disk) only costs memory.
  const cache = join(directory, 'compile-cache')
  try {
    mkdirSync(cache, { mode: 0o700 })
  } catch {
    // The folder exists already, or cannot be created.
  }
  return { ...memory, ...threadPool, NODE_COMPILE_CACHE: cache, ...process.env }
}

/** The child's environment: without `becomeHeart`'s settings (the child is large), and without systemd's socket. */
export function environmentOfChild(workers: number = defaultWorkers(() => undefined)): NodeJS.ProcessEnv {
  const environment = { ...process.env }
  for (const [name, value] of Object.entries(memory)) if (environment[name] === value) delete environment[name]
  if (environment['UV_THREADPOOL_SIZE'] === threadPool.UV_THREADPOOL_SIZE)
    environment['UV_THREADPOOL_SIZE'] = String(poolSizeFor(workers))
  for (const name of supervisionVariables) delete environment[name]
  return { ...childMemory, ...environment }
}
