/** Detects a proxy worker that makes no progress. Time is counted in checks, so a pause of the process is no hang. */

/** A worker hangs if its counter has not changed for this many checks. */
const hangChecks: number = 4
/** The same for a worker that is still starting. Loading its code counts no progress, and is slow on a busy machine. */
const hangChecksAtStart: number = 30
/** A worker that has not ended this many checks later is stuck in a system call or in native code. */
const endChecks: number = 5
/** The same for a worker that is still starting. It has no clients, and may only be waiting for the disk. */
const endChecksAtStart: number = 120

export class WorkerWatchdog {
  /** Set when the worker has its listeners. */
  isServing: boolean = false
  #turns: number = -1
  #silence: number = 0
  /** Counts down once the worker hangs. */
  #checksToEnd: number | undefined

  /** Its clients have been waiting since the check before the last one. It may still recover. */
  get isSilent(): boolean {
    return this.isServing && this.#silence > 0
  }

  /** Call once a second with the worker's progress counter, until it ends. Returns each finding once. */
  check(turns: number): 'hangs' | 'stuck' | undefined {
    if (this.#checksToEnd !== undefined) return --this.#checksToEnd === 0 ? 'stuck' : undefined
    this.#silence = turns === this.#turns ? this.#silence + 1 : 0
    this.#turns = turns
    if (this.#silence < (this.isServing ? hangChecks : hangChecksAtStart)) return undefined
    this.#checksToEnd = this.isServing ? endChecks : endChecksAtStart
    return 'hangs'
  }
}
