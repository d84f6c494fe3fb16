/** Ends a script that runs for too long. QuickJS polls `isOverdue`, but not in every built-in, so V8 is the backstop. */
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { createContext, Script } from 'node:vm'
import { scriptLimits } from '../limits.ts'

export interface Watchdog {
  /** @returns false: the task was stopped at an arbitrary point */
  run(task: () => void): boolean
  isOverdue(): boolean
  /** Until `leaveHost`, the task is not stopped, so the proxy's state stays whole. @returns false: it is too late */
  enterHost(): boolean
  leaveHost(): void
}

interface Addon {
  start(flags: SharedArrayBuffer, softMs: number, hardMs: number): Watchdog['run'] | undefined
}

const Flag = { state: 0, overdue: 1 } as const
const State = { host: 0, guest: 1 } as const

export const addonFile: string = fileURLToPath(new URL('watchdog.node', import.meta.url))

/** Undefined: it is not built. */
export function loadAddon(): Addon | undefined {
  try {
    return createRequire(import.meta.url)(addonFile) as Addon
  } catch {
    return undefined
  }
}

function nativeWatchdog(): Watchdog | undefined {
  const flags = new Int32Array(new SharedArrayBuffer(8))
  const run = loadAddon()?.start(flags.buffer, scriptLimits.cpuMs, scriptLimits.hardCpuMs)
  if (run === undefined) return undefined
  return {
    run,
    isOverdue: () => flags[Flag.overdue] === 1,
    enterHost: () => Atomics.compareExchange(flags, Flag.state, State.guest, State.host) === State.guest,
    leaveHost: () => void Atomics.store(flags, Flag.state, State.guest),
  }
}

export function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

/** Without the addon: the timeout of `node:vm`, which starts a thread for each call and counts elapsed time. */
export function portableWatchdog(): Watchdog {
  const context = createContext({})
  const call = new Script('task()')
  let deadlineMs = Infinity
  return {
    run(task) {
      context['task'] = task
      deadlineMs = threadCpuMs() + scriptLimits.cpuMs
      try {
        call.runInContext(context, { timeout: scriptLimits.hardElapsedMs })
        return true
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return false
        throw error
      } finally {
        context['task'] = undefined
        deadlineMs = Infinity
      }
    },
    isOverdue: () => threadCpuMs() >= deadlineMs,
    enterHost: () => true,
    leaveHost: () => undefined,
  }
}

let shared: Watchdog | undefined

/** The watchdog of this thread. */
export function threadWatchdog(): Watchdog {
  return (shared ??= nativeWatchdog() ?? portableWatchdog())
}
