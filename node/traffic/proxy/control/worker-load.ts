/** Measures whether a proxy worker keeps up with its clients, by its event loop and by the kernel's scheduler. */
import type { Threads } from '../../../../libc/scheduler.ts'

/** From this share of busy time on, clients queue. */
const saturatedRatio: number = 0.9
/** Saturation ends after this many seconds in a row below that share. */
const recoverySeconds: number = 2

export class WorkerLoad {
  /** The share of the last second in which the worker ran, or had work and waited for a CPU. */
  busyRatio: number = 0
  /** For how long clients have kept it saturated; 0 while it keeps up. */
  saturatedSeconds: number = 0
  #calmSeconds: number = 0
  #last: { readonly nowMs: number; readonly idleMs: number; readonly work: number } | undefined
  readonly #threads: Threads
  #states: ReturnType<Threads> = []

  constructor(threads: Threads) {
    this.#threads = threads
  }

  /** Call once a second with `Shared.idleMs` and `Shared.work`. */
  update(nowMs: number, idleMs: number, work: number): void {
    const last = this.#last
    this.#last = { nowMs, idleMs, work }
    // The idle time starts again at 0 when a worker is replaced.
    if (last === undefined || idleMs < last.idleMs) return
    const elapsedMs = nowMs - last.nowMs
    const busyMs = Math.max(elapsedMs - (idleMs - last.idleMs), this.#runnableMs(work !== last.work))
    this.busyRatio = Math.min(1, busyMs / elapsedMs)
    this.#calmSeconds = this.busyRatio < saturatedRatio ? this.#calmSeconds + 1 : 0
    if (this.#calmSeconds >= recoverySeconds) this.saturatedSeconds = 0
    // A warm-up, a large table or a hang is no overload.
    else if (this.#calmSeconds === 0 && work !== last.work) this.saturatedSeconds++
  }

  /**
   * How long the thread ran or waited for a CPU since the previous call. The event loop counts a wait that begins
   * during its poll as idle time. Without traffic, nothing is read.
   */
  #runnableMs(hasTraffic: boolean): number {
    const previous = this.#states
    this.#states = hasTraffic ? this.#threads() : []
    const timesMs = this.#states.map((now, at) => {
      const before = previous[at]
      return now && before ? now.cpuMs - before.cpuMs + (now.queuedMs - before.queuedMs) : 0
    })
    return Math.max(0, ...timesMs)
  }
}
