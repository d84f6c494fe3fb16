/**
 * Virtual time: one event queue for the cluster, and a slightly drifting clock for each machine. As in a real event
 * loop, all microtasks run between two events.
 */
import { setFlagsFromString } from 'node:v8'
import type { Clock, Timer } from '../../../consensus/contract/environment.ts'
import { EventQueue } from '../../../consensus/scenarios/events.ts'

setFlagsFromString('--allow-natives-syntax')
/** Runs all microtasks now. (An event loop turn for each event would cost seven times as much.) */
const settlePromises = new Function('%PerformMicrotaskCheckpoint()') as () => void
setFlagsFromString('--no-allow-natives-syntax')

export class VirtualTime {
  /** Events run so far. */
  events = 0
  readonly #queue = new EventQueue()
  #now = 0
  /** The time that runs this one's events since `resumeIn`, and how far it is ahead. */
  #outer: { readonly time: VirtualTime; readonly aheadMs: number } | undefined

  constructor() {
    let settled = false
    void Promise.resolve().then(() => {
      settled = true
    })
    settlePromises()
    if (!settled) throw new Error('promises cannot be settled from within a promise: run this from a timer or an event')
  }

  /** True time, milliseconds. */
  get now(): number {
    return this.#outer === undefined ? this.#now : this.#outer.time.now - this.#outer.aheadMs
  }

  at(instant: number, run: () => void): void {
    if (this.#outer === undefined) this.#queue.add(Math.max(instant, this.#now), run)
    else this.#outer.time.at(instant + this.#outer.aheadMs, run)
  }

  /** Continues within a later `time`, like a resumed virtual machine: its clock has stood still, or else it jumps. */
  resumeIn(time: VirtualTime, hasStoodStill: boolean): void {
    this.#outer = { time, aheadMs: hasStoodStill ? time.now - this.#now : 0 }
    while (this.#queue.nextAt < Infinity) {
      const { at, run } = this.#queue.take()
      this.at(at, run)
    }
  }

  after(ms: number, run: () => void): void {
    this.at(this.now + ms, run)
  }

  /** Runs the next event, if it is due by `until`. */
  step(until: number): boolean {
    if (this.#queue.nextAt > until) {
      this.#now = Math.max(this.#now, until)
      return false
    }
    const event = this.#queue.take()
    this.#now = event.at
    this.events += 1
    event.run()
    settlePromises()
    return true
  }

  /** Runs the microtasks that were queued outside an event. */
  settle(): void {
    settlePromises()
  }
}

/** One run of a process. Its timers are cancelled when it dies, and deferred while it is frozen. */
export class Life implements Clock {
  readonly #time: VirtualTime
  readonly #rate: number
  readonly #offsetMs: number
  #over = false
  #frozen: (() => void)[] | undefined
  #frozenTimers: (() => void)[] = []

  /** `rate`: local milliseconds for each true one. */
  constructor(time: VirtualTime, rate: number, offsetMs: number) {
    this.#time = time
    this.#rate = rate
    this.#offsetMs = offsetMs
  }

  get over(): boolean {
    return this.#over
  }
  get frozen(): boolean {
    return this.#frozen !== undefined
  }

  end(): void {
    this.#over = true
    this.#frozen = undefined
  }

  freeze(): void {
    this.#frozen ??= []
  }

  /** What was due meanwhile runs now; timers first, which is the worst order for a process that has slept. */
  thaw(): void {
    const waiting = this.#frozen
    if (waiting === undefined) return
    this.#frozen = undefined
    const timers = this.#frozenTimers
    this.#frozenTimers = []
    for (const run of [...timers, ...waiting]) this.#time.at(this.#time.now, () => this.#run(run))
  }

  now(): number {
    return this.#offsetMs + this.#time.now * this.#rate
  }

  toTrue(localMs: number): number {
    return (localMs - this.#offsetMs) / this.#rate
  }

  after(ms: number, run: () => void): Timer {
    const timer = { cancelled: false }
    const guarded = () => {
      if (timer.cancelled || this.#over) return
      if (this.#frozen !== undefined) this.#frozenTimers.push(guarded)
      else run()
    }
    // A real timer is never early and a little late.
    this.#time.at(this.#time.now + Math.max(ms, 0) / this.#rate + 1e-6, guarded)
    return timer
  }

  cancel(timer: Timer | undefined): void {
    if (timer !== undefined) (timer as { cancelled: boolean }).cancelled = true
  }

  soon(run: () => void): void {
    this.arrive(0, run)
  }

  /** Something from outside reaches the process, `ms` true milliseconds from now. */
  arrive(ms: number, run: () => void): void {
    this.#time.at(this.#time.now + ms, () => this.#run(run))
  }

  #run(run: () => void): void {
    if (this.#over) return
    if (this.#frozen !== undefined) this.#frozen.push(run)
    else run()
  }
}
