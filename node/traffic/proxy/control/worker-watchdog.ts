/** Detects a proxy worker that makes no progress. Time is counted in checks, so a pause of the process is no hang. */

/** A worker hangs if its counter has not changed for this many checks. */
const hangChecks: number = 4
/** A worker that has not ended this many checks later is stuck in a system call or in native code. */
const endChecks: number = 5
/** The same for a worker that is still starting. It has no clients, and may only be waiting for the disk. */
const endChecksAtStart: number = 120

export class WorkerWatchdog {
  /** Set when the worker has its listeners. */
  isServing: boolean = false
  #turns: number = -1
  #silence: number = 0

  /** Its clients have been waiting since the check before the last one. It may still recover. */
  get isSilent(): boolean {
    return this.isServing && this.#silence > 0
  }

  /** Call once a second with the worker's progress counter, until it ends. Returns each finding once. */
  check(turns: number): 'hangs' | 'stuck' | undefined {
    this.#silence = turns === this.#turns || this.#silence >= hangChecks ? this.#silence + 1 : 0
    this.#turns = turns
    if (this.#silence === hangChecks) return 'hangs'
    return this.#silence === hangChecks + (this.isServing ? endChecks : endChecksAtStart) ? 'stuck' : undefined
  }
}
