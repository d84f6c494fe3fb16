/**
 * A clock that the test steps, for everything on this thread: `Date`, `performance.now` and the timers. Time stands still
 * while real work is pending, so that a request to a server of this process takes no time and never times out.
 */
import { createHook } from 'node:async_hooks'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { syncBuiltinESMExports } from 'node:module'
import promisedTimers, { setImmediate as nextTurn } from 'node:timers/promises'
import type { Worker } from 'node:worker_threads'

type Job = { readonly ondone?: unknown; readonly buffer?: unknown }

/** Threads that have not responded to their start or their last message. An idle one can outlast a clock. */
const busyThreads = new Set<Worker>()
const realSleep = promisedTimers.setTimeout
const maxBusyNs = 120_000_000_000n

class Timer {
  dueMs = 0
  readonly #pending: Set<Timer>
  readonly #nowMs: () => number
  readonly delayMs: number
  readonly repeats: boolean
  readonly run: () => void

  constructor(pending: Set<Timer>, nowMs: () => number, delayMs: number, repeats: boolean, run: () => void) {
    this.#pending = pending
    this.#nowMs = nowMs
    this.delayMs = delayMs >= 1 && delayMs < 2 ** 31 ? delayMs : 1
    this.repeats = repeats
    this.run = run
    this.refresh()
  }

  refresh(): this {
    this.dueMs = this.#nowMs() + this.delayMs
    this.#pending.add(this)
    return this
  }

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }
}

export class SteppedClock {
  #nowMs = Math.ceil(performance.now())
  readonly #timers = new Set<Timer>()
  readonly #restores: (() => void)[] = []
  /** Work of the thread pool, which `getActiveResourcesInfo` does not list. */
  readonly #jobs = new Map<number, Job>()
  #cryptoCalls = 0

  constructor(startEpochMs: number) {
    const offsetMs = startEpochMs - this.#nowMs
    const now = (): number => this.#nowMs + offsetMs
    this.#replace(Date, 'now', now)
    const construct = (Real: DateConstructor, values: unknown[], Target: Function): object =>
      Reflect.construct(Real, values.length === 0 ? [now()] : values, Target)
    this.#replace(globalThis, 'Date', new Proxy(Date, { construct }))
    this.#replace(performance, 'now', () => this.#nowMs)
    this.#replaceTimers()
    this.#watchThreadPool()
    // Nagle's algorithm would hold data back for real time.
    const onSocket = (message: unknown): void => void (message as { socket: Socket }).socket.setNoDelay()
    for (const name of ['net.client.socket', 'net.server.socket']) {
      subscribe(name, onSocket)
      this.#restores.push(() => unsubscribe(name, onSocket))
    }
    syncBuiltinESMExports()
  }

  /** Drops all pending timers. */
  restore(): void {
    for (const restore of this.#restores.toReversed()) restore()
    syncBuiltinESMExports()
  }

  /** Each timeout runs at its time. An interval, or a timeout that sets itself again, runs at most once in a step, as if the event loop were late. */
  async advance(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms
    for (;;) {
      let next: Timer | undefined
      for (const timer of this.#timers)
        if (timer.dueMs <= endMs && timer.dueMs < (next?.dueMs ?? Infinity)) next = timer
      if (next === undefined) break
      this.#nowMs = Math.max(this.#nowMs, next.dueMs)
      if (next.repeats) next.dueMs = Math.max(this.#nowMs + next.delayMs, endMs + 1)
      else this.#timers.delete(next)
      const before = new Set(this.#timers)
      next.run()
      for (const timer of this.#timers)
        if (!before.has(timer) && timer.delayMs === next.delayMs) timer.dueMs = Math.max(timer.dueMs, endMs + 1)
      await this.settle()
    }
    this.#nowMs = endMs
  }

  /** Returns when nothing more happens without time passing. Loopback delivers data before the next poll. */
  async settle(): Promise<void> {
    const startNs = process.hrtime.bigint()
    for (let quietTurns = 0; quietTurns < 2;) {
      if (process.hrtime.bigint() - startNs > maxBusyNs)
        throw new Error(
          `Still busy with ${this.#jobs.size} jobs, ${busyThreads.size} threads and ${[...new Set(process.getActiveResourcesInfo())]}`,
        )
      const { events } = performance.nodeTiming.uvMetricsInfo
      // A wait for a thread must not use a processor.
      await (busyThreads.size > 0 ? realSleep(1) : nextTurn())
      quietTurns = events === performance.nodeTiming.uvMetricsInfo.events && !this.#isBusy() ? quietTurns + 1 : 0
    }
  }

  #isBusy(): boolean {
    for (const [id, { ondone, buffer }] of this.#jobs) if (!ondone && !buffer) this.#jobs.delete(id)
    if (this.#jobs.size + busyThreads.size + this.#cryptoCalls > 0) return true
    return process.getActiveResourcesInfo().some((type) => /Req|Immediate|ConnectWrap|ProcessWrap/.test(type))
  }

  #replace(owner: object, name: string, value: unknown): void {
    const before: unknown = Reflect.get(owner, name)
    Reflect.set(owner, name, value)
    this.#restores.push(() => Reflect.set(owner, name, before))
  }

  #replaceTimers(): void {
    const start =
      (repeats: boolean) =>
      (run: (...values: unknown[]) => void, delayMs = 1, ...values: unknown[]): Timer =>
        new Timer(
          this.#timers,
          () => this.#nowMs,
          delayMs,
          repeats,
          () => run(...values),
        )
    const clearReal = clearTimeout
    const clear = (timer: Timer | NodeJS.Timeout | undefined): void =>
      timer instanceof Timer ? void this.#timers.delete(timer) : clearReal(timer)
    const after = start(false)
    const timers = { setTimeout: after, setInterval: start(true), clearTimeout: clear, clearInterval: clear }
    for (const [name, value] of Object.entries(timers)) this.#replace(globalThis, name, value)
    this.#replace(
      promisedTimers,
      'setTimeout',
      (delayMs: number, value: unknown, { signal }: { signal?: AbortSignal } = {}) =>
        new Promise((resolve, reject) => {
          const timer = after(() => {
            signal?.removeEventListener('abort', abort)
            resolve(value)
          }, delayMs)
          const abort = (): void => {
            clear(timer)
            reject(new DOMException('The operation was aborted', 'AbortError'))
          }
          if (signal?.aborted === true) abort()
          else signal?.addEventListener('abort', abort, { once: true })
        }),
    )
    this.#replace(AbortSignal, 'timeout', (delayMs: number): AbortSignal => {
      const controller = new AbortController()
      after(() => controller.abort(new DOMException('The operation timed out', 'TimeoutError')), delayMs)
      return controller.signal
    })
  }

  #watchThreadPool(): void {
    const callbacks = {
      init: (id: number, type: string, _trigger: number, job: Job): void => {
        if (type === 'ZLIB' || type.endsWith('REQUEST')) this.#jobs.set(id, job)
      },
      before: (id: number): void => void (this.#jobs.get(id)?.ondone && this.#jobs.delete(id)),
      trackPromises: false,
    }
    const hook = createHook(callbacks).enable()
    this.#restores.push(() => hook.disable())
    const onThread = (thread: Worker): void => {
      const post = thread.postMessage.bind(thread)
      const done = (): boolean => busyThreads.delete(thread)
      thread.postMessage = (...values) => {
        busyThreads.add(thread)
        post(...values)
      }
      busyThreads.add(thread.on('message', done).on('exit', done))
    }
    process.on('worker', onThread)
    this.#restores.push(() => process.off('worker', onThread))
    const { subtle } = crypto
    for (const name of ['generateKey', 'importKey', 'exportKey', 'sign', 'verify', 'digest'] as const) {
      const real = subtle[name].bind(subtle) as (...values: unknown[]) => Promise<unknown>
      this.#replace(subtle, name, (...values: unknown[]) => {
        this.#cryptoCalls++
        return real(...values).finally(() => this.#cryptoCalls--)
      })
    }
  }
}
