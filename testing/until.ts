/** Waits for a condition by polling. */
import { setTimeout as delay } from 'node:timers/promises'
import { cpuClock } from './cpu-clock.ts'

export interface UntilOptions {
  /** Default 60 s by `cpuClock`: no test asserts that bound, so a busy machine must not reach it. */
  readonly timeoutMs?: number
  /** The pause between two attempts. Default 5 ms. */
  readonly everyMs?: number
  /** An error counts as "not yet", and the last one is quoted at the timeout. Otherwise it ends the wait. */
  readonly retriesErrors?: boolean
  /** `0`, `''` and `null` are results too; only `false` and `undefined` mean "not yet". */
  readonly acceptsEmpty?: boolean
  /** The clock of the timeout, in milliseconds. Default for a stated timeout: `performance.now`. */
  readonly now?: () => number
}

type Attempt<T> = () => T | false | undefined | Promise<T | false | undefined>

/**
 * `option` is a timeout in milliseconds, or returns details for the timeout's message, such as a log. Without `what`,
 * that message quotes the source of `attempt`.
 */
interface Until {
  <T>(what: string, attempt: Attempt<T>, option?: number | (() => string)): Promise<T>
  <T>(attempt: Attempt<T>): Promise<T>
}

/** Makes an `until` with other options. */
export function untilWith(options: UntilOptions): Until {
  return async <T>(what: string | Attempt<T>, attempt = what as Attempt<T>, option?: number | (() => string)) => {
    const statedMs = typeof option === 'number' ? option : options.timeoutMs
    const timeoutMs = statedMs ?? 60_000
    const now = options.now ?? (statedMs === undefined ? cpuClock() : () => performance.now())
    for (let waitedMs = 0, lastMs = now(); ; await delay(options.everyMs ?? 5)) {
      let cause = ''
      try {
        const result = await attempt()
        if (options.acceptsEmpty === true ? result !== false && result !== undefined : result) return result as T
      } catch (error) {
        if (options.retriesErrors !== true) throw error
        cause = error instanceof Error ? error.message : String(error)
      }
      const nowMs = now()
      // A suspended machine or a frozen container has not waited all that time.
      waitedMs += Math.min(nowMs - lastMs, timeoutMs / 2)
      lastMs = nowMs
      if (waitedMs > timeoutMs) {
        const notes = [cause, typeof option === 'function' ? option() : ''].filter((note) => note !== '').join('; ')
        throw new Error(`${String(what)}: not after ${timeoutMs} ms${notes === '' ? '' : ` (${notes})`}`)
      }
    }
  }
}

/** Repeats `attempt` until its result is truthy, and returns that result. */
export const until: Until = untilWith({})
