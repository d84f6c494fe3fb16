/**
 * Shares timers between a thread's periodic tasks. On an idle machine, waking a thread with cold caches costs more than
 * most tasks do, and separate intervals would each wake it at a time of their own.
 */

/** Periods that are multiples of this share one timer. Any other period has one timer for all its tasks. */
const baseMs: number = 250

interface Task {
  readonly periodMs: number
  readonly run: () => void
}

class Ticker {
  readonly tasks: Set<Task> = new Set()
  readonly timer: NodeJS.Timeout
  readonly #intervalMs: number
  /** When the tasks of each period last ran. Counting ticks instead would add up their delays on a busy thread. */
  readonly ranMs: Map<number, number> = new Map()

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
    this.timer = setInterval(() => this.#tick(), intervalMs).unref()
  }

  #tick(): void {
    const nowMs = performance.now()
    for (const [periodMs, ranMs] of this.ranMs)
      if (nowMs - ranMs >= periodMs - this.#intervalMs / 2) this.ranMs.set(periodMs, nowMs)
    for (const { periodMs, run } of this.tasks) if (this.ranMs.get(periodMs) === nowMs) run()
  }
}

/** The running timers, by their interval. */
const tickers: Map<number, Ticker> = new Map()

/**
 * Like an unreferenced `setInterval`, but all tasks of one period run together, so the first call may come early. Tasks
 * that are due run in one callback, in the order in which they were added. After a pause, each runs once.
 * @returns the function that stops the task
 */
export function every(periodMs: number, run: () => void): () => void {
  const intervalMs = periodMs % baseMs === 0 ? baseMs : periodMs
  const ticker = tickers.get(intervalMs) ?? new Ticker(intervalMs)
  tickers.set(intervalMs, ticker)
  if (!ticker.ranMs.has(periodMs)) ticker.ranMs.set(periodMs, performance.now())
  const task = { periodMs, run }
  ticker.tasks.add(task)
  return () => {
    if (!ticker.tasks.delete(task) || ticker.tasks.size > 0) return
    clearInterval(ticker.timer)
    tickers.delete(intervalMs)
  }
}
