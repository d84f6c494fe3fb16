/** Detects a proxy worker that makes no progress. Neither a pause of the process nor a wait for a CPU is a hang. */
import { StallClock, type Threads } from '../../../../libc/scheduler.ts'

const checkEveryMs: number = 1000
/** A worker hangs after a stall of this length. */
const hangMs: number = 4000
/** A worker that spins on a small share of a core hangs sooner: no single piece of work takes this much CPU time. */
const spin = { checks: 9, stalledMs: 250 } as const
/** The limit for a worker that is still starting, and for one that works but never returns to its event loop. */
const longHangMs: number = 30_000
/** A worker that has not ended after both of these is stuck in a system call or in native code. */
const end = { checks: 5, stalledMs: 500 } as const
/** The same for a worker that is still starting. It has no clients, and may only be waiting for the disk. */
const endAtStart = { checks: 120, stalledMs: 12_000 } as const

export class WorkerWatchdog {
  /** Set when the worker has its listeners. */
  isServing: boolean = false
  /** Runs since the last turn. */
  readonly #clock: StallClock
  #turns: number = -1
  #work: number = 0
  /** The clock's reading at the last progress, and the checks since then. */
  #progressMs: number = 0
  #checks: number = 0
  /** Set once the worker hangs. */
  #endLimit: typeof end | typeof endAtStart | undefined
  #isStuck: boolean = false

  constructor(thread: Threads) {
    this.#clock = new StallClock(thread)
  }

  /** It has stalled for a second. It may still recover. */
  get isSilent(): boolean {
    return this.isServing && (this.#endLimit !== undefined || this.#stalledMs >= checkEveryMs)
  }

  get #stalledMs(): number {
    return this.#clock.stalledMs - this.#progressMs
  }

  /** Call once a second with `Shared.turns` and `Shared.work`, until the worker ends. Returns each finding once. */
  check(turns: number, work: number): 'hangs' | 'stuck' | undefined {
    if (this.#isStuck) return undefined
    this.#checks++
    if (this.#endLimit !== undefined) {
      this.#clock.add(checkEveryMs)
      this.#isStuck = this.#hasReached(this.#endLimit)
      return this.#isStuck ? 'stuck' : undefined
    }
    if (turns === this.#turns) this.#clock.add(checkEveryMs)
    else this.#clock.reset()
    if (turns !== this.#turns || work !== this.#work) this.#restart()
    this.#turns = turns
    this.#work = work
    const hasStalled = this.isServing && (this.#stalledMs >= hangMs || this.#hasReached(spin))
    if (!hasStalled && this.#clock.stalledMs < longHangMs) return undefined
    this.#endLimit = this.isServing ? end : endAtStart
    this.#restart()
    return 'hangs'
  }

  #restart(): void {
    this.#progressMs = this.#clock.stalledMs
    this.#checks = 0
  }

  #hasReached(limit: { readonly checks: number; readonly stalledMs: number }): boolean {
    return this.#checks >= limit.checks && this.#stalledMs >= limit.stalledMs
  }
}
