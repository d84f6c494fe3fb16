/** Waiting for a condition of a lab with a limit, instead of sleeping for a fixed time. */
import { cpuClock } from '../../testing/cpu-clock.ts'
import { untilWith } from '../../testing/until.ts'

/** A `look` throws this to end the wait at once. */
export class Hopeless extends Error {}

export interface WaitOptions {
  readonly timeoutMs: number
  /** Pause between two looks, milliseconds. */
  readonly everyMs?: number
  /** Time in which the machine gave the test's processes no CPU does not count. Not for bounds that a test asserts. */
  readonly allowsForLoad?: boolean
}

/** What a condition returns while it is not met. A string says what is missing. */
type Pending = string | false | 0 | null | undefined

/**
 * Calls `look` until it returns an object, `true` or a number other than 0, and returns that. Every falsy value and
 * every string means "not yet"; wrap such a result in an object. A `look` that throws is called again too, because the
 * service that it queries is often not up yet.
 *
 * @throws Error naming `what` and the last string or error of `look`, when the timeout has passed.
 */
export async function waitFor<T extends object | number | true>(
  what: string,
  look: () => Promise<T | Pending> | T | Pending,
  options: WaitOptions,
): Promise<T> {
  let missing = ''
  const attempt = async (): Promise<T | undefined> => {
    try {
      const found = await look()
      if (found && typeof found !== 'string') return found
      missing = typeof found === 'string' ? found : ''
    } catch (error) {
      if (error instanceof Hopeless) throw error
      missing = error instanceof Error ? error.message : String(error)
    }
    return undefined
  }
  const { timeoutMs, everyMs = 50, allowsForLoad = false } = options
  return untilWith({ timeoutMs, everyMs, ...(allowsForLoad ? { now: cpuClock() } : {}) })(what, attempt, () => missing)
}

/** The process whose start a wait is about. */
export interface Starting {
  hasEnded(): boolean
  log(): string
}

/** As `waitFor`, with allowance for load. Fails at once if the process has ended. Both errors quote its log. */
export function waitForStart<T extends object | number | true>(
  what: string,
  starting: Starting,
  look: () => Promise<T | Pending> | T | Pending,
  options: Partial<WaitOptions> = {},
): Promise<T> {
  const lookOrFail = async (): Promise<T | Pending> => {
    // Asked first, so that a program may meet the condition and then end.
    const hasEnded = starting.hasEnded()
    const found = await Promise.resolve().then(look).catch(String)
    if (hasEnded && (!found || typeof found === 'string')) throw new Hopeless(`${what}: the process has ended:`)
    return found
  }
  return waitFor<T>(what, lookOrFail, { timeoutMs: 60_000, allowsForLoad: true, ...options }).catch((error: Error) => {
    throw new Error(`${error.message}\n${starting.log()}`)
  })
}
