/** Tells whether a worker has fallen behind its clients, so that new requests have to wait for their turn. Pure. */
import type { WorkScheduler } from '../runtime/work-queue.ts'

/** Sweeps this far apart are late, and a request that has waited this long is in a backlog. */
const lateMs = 200
/** A late worker that has used less CPU time was only interrupted. */
const busyMs = 50
const holdMs = 1000

export class Backlog {
  #sweptMs = Infinity
  #cpuMs = 0
  #untilMs = 0

  /** Call it at each sweep. `cpuMs`: of this thread, since its start. @returns whether the worker is behind */
  update(nowMs: number, cpuMs: number, requests: Pick<WorkScheduler, 'hasWaitedSince'>): boolean {
    const isLate = nowMs - this.#sweptMs >= lateMs && cpuMs - this.#cpuMs >= busyMs
    if (isLate || requests.hasWaitedSince(nowMs - lateMs)) this.#untilMs = nowMs + holdMs
    this.#sweptMs = nowMs
    this.#cpuMs = cpuMs
    return nowMs < this.#untilMs
  }
}
