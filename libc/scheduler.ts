/**
 * Tells a thread that waits for a CPU from one that is stuck, by the scheduler's figures in /proc (proc_pid_stat(5)).
 * Watchdogs use it so that a CPU shortage does not trip them. Where /proc cannot be read, all time counts.
 */
import { readdirSync, readFileSync } from 'node:fs'

export interface ThreadState {
  /** It runs, waits for a CPU, or is throttled by a cgroup's quota. */
  readonly isRunnable: boolean
  readonly cpuMs: number
  /** Time in a run queue. It lacks a wait that has not ended, and may lack throttled time. */
  readonly queuedMs: number
}

/** Reads some threads, always in the same order. Undefined: that thread has ended or cannot be read. */
export type Threads = () => readonly (ThreadState | undefined)[]

/** Many requests may wait for the same threads, so they share a reading for this long. */
const reuseMs = 5

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

function stateOf(directory: string): ThreadState | undefined {
  const stat = read(`${directory}/stat`)
  if (stat === '') return undefined
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  const [cpuNs = 0, queuedNs = 0] = read(`${directory}/schedstat`).split(' ').map(Number)
  // Without CONFIG_SCHED_INFO there are only utime and stime, in hundredths of a second.
  const cpuMs = cpuNs > 0 ? cpuNs / 1e6 : 10 * (Number(fields[11]) + Number(fields[12]))
  return { isRunnable: fields[0] === 'R', cpuMs, queuedMs: queuedNs / 1e6 }
}

function directoriesOf(name: string): string[] {
  try {
    const all = readdirSync('/proc/self/task').map((id) => `/proc/self/task/${id}`)
    return all.filter((directory) => read(`${directory}/comm`) === `${name}\n`)
  } catch {
    return []
  }
}

/** The threads of this process that have this name at the first reading that finds any. */
export function threadsNamed(name: string): Threads {
  let directories: string[] = []
  let states: ReturnType<Threads> = []
  let readMs = -Infinity
  return () => {
    if (Math.abs(performance.now() - readMs) < reuseMs) return states
    if (directories.length === 0) directories = directoriesOf(name)
    states = directories.map(stateOf)
    readMs = performance.now()
    return states
  }
}

export function mainThreadOf(pid: number | undefined): Threads {
  return () => (pid === undefined ? [] : [stateOf(`/proc/${pid}/task/${pid}`)])
}

/** The threads that run asynchronous file operations. */
export const threadPool: Threads = threadsNamed('libuv-worker')

/** Whether one of the threads needs only a CPU to continue. */
export function isRunnable(threads: Threads): boolean {
  return threads().some((state) => state?.isRunnable === true)
}

/** Measures a stall: the time without progress in which a thread ran or was blocked, but did not wait for a CPU. */
export class StallClock {
  readonly #threads: Threads
  #last: ReturnType<Threads> = []
  #totalsMs: readonly number[] = []
  #stalledMs = 0

  constructor(threads: Threads) {
    this.#threads = threads
  }

  /** Of several threads, the one that has waited longest for a CPU decides. */
  get stalledMs(): number {
    return this.#stalledMs
  }

  /** Call it after progress. It reads nothing. */
  reset(): void {
    this.#last = this.#totalsMs = []
    this.#stalledMs = 0
  }

  /**
   * Counts a timer interval without progress. A late timer counts as one interval, so a pause of the caller is no stall.
   * @returns `stalledMs`
   */
  add(intervalMs: number): number {
    const states = this.#threads()
    this.#totalsMs = states.map(
      (state, at) => (this.#totalsMs[at] ?? this.#stalledMs) + countedMs(this.#last[at], state, intervalMs),
    )
    this.#last = states
    return (this.#stalledMs = Math.min(this.#stalledMs + intervalMs, ...this.#totalsMs))
  }
}

function countedMs(before: ThreadState | undefined, now: ThreadState | undefined, intervalMs: number): number {
  if (now === undefined) return intervalMs
  const { cpuMs, queuedMs } = before ?? now
  const ownMs = Math.max(now.cpuMs - cpuMs, now.isRunnable ? 0 : intervalMs - (now.queuedMs - queuedMs))
  // Ordinary competition for a core does not stretch a limit.
  return ownMs >= intervalMs / 2 ? intervalMs : ownMs
}

/** Like `setTimeout`, on a `StallClock`. `clearTimeout` cancels it. */
export function setStallTimeout(threads: Threads, limitMs: number, onStall: () => void): NodeJS.Timeout {
  const clock = new StallClock(threads)
  const intervalMs = Math.ceil(limitMs / 20)
  const timer = setInterval(() => {
    if (clock.add(intervalMs) < limitMs) return
    clearInterval(timer)
    onStall()
  }, intervalMs)
  return timer
}
