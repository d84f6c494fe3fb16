/** How much compression one worker takes on: a limit on open streams, and less CPU while the worker is busy. */
import { performance } from 'node:perf_hooks'
import type { Runtime } from '../../../traffic/proxy/runtime/runtime.ts'
import { Counter, countersPerWorker, type CompressionChannel } from './counters.ts'
import { Slices } from './slices.ts'

export const maxStreams = 128
/** Event streams stay open for hours, so they get only a part of the limit. */
export const maxEventStreams = 64

const windowMs = 200
/** A worker is busy after a window in which its event loop was in use for this share of the time. */
const busyShare = 0.9
/** A busy worker starts no compression after it has spent this share of a window on it. */
const shareWhileBusy = 0.25

const byRuntime = new WeakMap<Runtime, Capacity>()

export class Capacity {
  counters: Float64Array = new Float64Array(countersPerWorker)
  /** Time spent in encoders during this window. */
  spentMs = 0
  /** The worker's total time without work so far. */
  idleMs = (): number => performance.nodeTiming.idleTime
  readonly slices = new Slices()
  readonly #runtime: Runtime
  #streams = 0
  #eventStreams = 0
  #windowStartMs: number
  #idleBeforeMs = this.idleMs()
  #budgetMs = Infinity

  static of(runtime: Runtime): Capacity {
    const capacity = byRuntime.get(runtime) ?? new Capacity(runtime)
    byRuntime.set(runtime, capacity)
    const shared = runtime.channels.get<CompressionChannel>('compression').state
    if (shared !== undefined) capacity.counters = shared.subarray(runtime.shared.worker * countersPerWorker)
    return capacity
  }

  private constructor(runtime: Runtime) {
    this.#runtime = runtime
    this.#windowStartMs = runtime.nowMs
  }

  /** Takes a stream, which `release` gives back. @returns false: the body is to stay uncompressed */
  acquire(isEventStream: boolean, backsOff: boolean): boolean {
    if (backsOff && this.#isOverBudget()) return this.#skip(Counter.skippedBusy)
    if (this.#streams >= maxStreams || (isEventStream && this.#eventStreams >= maxEventStreams))
      return this.#skip(Counter.skippedStreams)
    this.#streams++
    if (isEventStream) this.#eventStreams++
    return true
  }

  release(isEventStream: boolean): void {
    this.#streams--
    if (isEventStream) this.#eventStreams--
  }

  #skip(counter: number): boolean {
    this.counters[counter]!++
    return false
  }

  #isOverBudget(): boolean {
    const elapsedMs = this.#runtime.nowMs - this.#windowStartMs
    if (elapsedMs >= windowMs) {
      const idleMs = this.idleMs()
      const isBusy = 1 - (idleMs - this.#idleBeforeMs) / elapsedMs >= busyShare
      this.#budgetMs = isBusy ? shareWhileBusy * windowMs : Infinity
      this.#windowStartMs += elapsedMs
      this.#idleBeforeMs = idleMs
      this.spentMs = 0
    }
    return this.spentMs >= this.#budgetMs
  }
}
