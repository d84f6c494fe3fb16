/** Tells whether a worker has fallen behind its clients, so that new requests have to wait for their turn. Pure. */
import type { WorkScheduler } from './work-queue.ts'

/** Sweeps this far apart are late, and a request that has waited this long is in a backlog. */
const lateMs = 200
/** A late worker that has used less CPU time was only interrupted. */
const busyMs = 50
const holdMs = 1000

export class Backlog {
  readonly #cpuMs: () => number
  #sweptMs = Infinity
  #sweptCpuMs = 0
  #untilMs = 0

  /** @param cpuMs reads the CPU time of this thread */
  constructor(cpuMs: () => number) {
    this.#cpuMs = cpuMs
  }

  /**
   * Whether the worker has been too busy for its next sweep. Each request asks this, because one turn of the event loop
   * can bring many thousands of pipelined or multiplexed requests.
   */
  isOverdue(nowMs: number): boolean {
    return nowMs - this.#sweptMs >= lateMs && this.#cpuMs() - this.#sweptCpuMs >= busyMs
  }

  /** Call it at each sweep. @returns whether the worker is behind */
  update(nowMs: number, requests: Pick<WorkScheduler, 'hasWaitedSince'>): boolean {
    if (this.isOverdue(nowMs) || requests.hasWaitedSince(nowMs - lateMs)) this.#untilMs = nowMs + holdMs
    this.#sweptMs = nowMs
    this.#sweptCpuMs = this.#cpuMs()
    return nowMs < this.#untilMs
  }
}
