/** Measures whether a proxy worker keeps up with its clients, by the idle time of its event loop. */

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

  /** Call once a second with `Shared.idleMs` and `Shared.work`. */
  update(nowMs: number, idleMs: number, work: number): void {
    const last = this.#last
    this.#last = { nowMs, idleMs, work }
    // The idle time starts again at 0 when a worker is replaced.
    if (last === undefined || idleMs < last.idleMs) return
    this.busyRatio = Math.max(0, 1 - (idleMs - last.idleMs) / (nowMs - last.nowMs))
    this.#calmSeconds = this.busyRatio < saturatedRatio ? this.#calmSeconds + 1 : 0
    if (this.#calmSeconds >= recoverySeconds) this.saturatedSeconds = 0
    // A warm-up, a large table or a hang is no overload.
    else if (this.#calmSeconds === 0 && work !== last.work) this.saturatedSeconds++
  }
}
