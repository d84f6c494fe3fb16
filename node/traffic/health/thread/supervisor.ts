/** Runs the health-check thread, and replaces it when it ends or hangs. Members keep their health meanwhile. */
import { StallClock, threadsNamed } from '../../../../libc/scheduler.ts'
import { Thread } from '../../../base/threads/thread.ts'
import type { HealthMonitorOptions } from '../monitor.ts'
import type { JobKey, Order, Scheduler, SchedulerOwner } from '../orders.ts'
import type { ProbeResult } from '../probe/target.ts'
import { maxWaitingProbes } from '../scheduler.ts'
import type { FromThread, ThreadData, ToThread } from './messages.ts'
import { closeDescriptor } from '../../../base/disk/kernel-files.ts'

type HealthThread = Thread<ToThread, FromThread>
type Options = Pick<HealthMonitorOptions, 'log' | 'checksDirectory' | 'descriptors'>

const watchdog = { intervalMs: 5000, limitMs: 30_000 }
const restartDelay = { firstMs: 100, maxMs: 5000 }
const stopWaitMs = 200

const sharedCells = (count: number): Int32Array => new Int32Array(new SharedArrayBuffer(4 * count))

/** For `HealthMonitorOptions.startScheduler`. */
export function startHealthThread(owner: SchedulerOwner, options: Options): Scheduler {
  return new Supervisor(owner, options)
}

class Supervisor implements Scheduler {
  readonly #owner: SchedulerOwner
  readonly #log: Options['log']
  readonly #data: ThreadData
  /** By serial. */
  readonly #followUps = new Map<number, AbortController>()
  #thread: HealthThread | undefined
  /** The watchdog while the thread runs, else the delay before its restart. */
  #timer: NodeJS.Timeout | undefined
  #restartDelayMs = restartDelay.firstMs
  #hasScripts = false
  #stopped = false

  constructor(owner: SchedulerOwner, { log, checksDirectory, descriptors }: Options) {
    this.#owner = owner
    this.#log = log
    this.#data = {
      checksDirectory,
      descriptors,
      durations: owner.durationsMs.buffer,
      sockets: sharedCells(2 * maxWaitingProbes),
      heartbeat: sharedCells(1),
      stopped: sharedCells(1),
    }
    this.#start()
  }

  update(orders: readonly Order[], cancelled: readonly number[]): void {
    this.#hasScripts ||= orders.some(({ plan }) => plan.target.type === 'script')
    this.#thread?.post({ kind: 'update', orders, cancelled, sentSeconds: process.uptime() })
  }

  stop(): void {
    this.#stopped = true
    clearTimeout(this.#timer)
    this.#thread?.post({ kind: 'stop' })
    // The process may exit next, and the thread has to kill running scripts first.
    if (this.#hasScripts) Atomics.wait(this.#data.stopped, 0, 0, stopWaitMs)
  }

  #start(): void {
    let thread: HealthThread
    try {
      thread = new Thread(new URL('./main.ts', import.meta.url), {
        name: 'health',
        workerData: this.#data,
        // V8 grows a heap more slowly under a low limit.
        resourceLimits: { maxYoungGenerationSizeMb: 3, maxOldGenerationSizeMb: 512 },
        onMessage: (message) => this.#receive(thread, message),
        onExit: (code, error) => this.#onExit(error?.stack ?? `exit code ${code}`),
      })
    } catch (error) {
      return this.#onExit(String(error))
    }
    this.#thread = thread
    const clock = new StallClock(threadsNamed('health'))
    this.#timer = setInterval(() => {
      if (Atomics.exchange(this.#data.heartbeat, 0, 0) !== 0) {
        this.#restartDelayMs = restartDelay.firstMs
        return clock.reset()
      }
      if (clock.add(watchdog.intervalMs) < watchdog.limitMs) return
      clearInterval(this.#timer)
      this.#log?.('error', 'the health-check thread does not respond')
      void thread.terminate()
    }, watchdog.intervalMs)
  }

  #onExit(cause: string): void {
    clearTimeout(this.#timer)
    this.#thread = undefined
    for (const controller of this.#followUps.values()) controller.abort()
    for (const descriptor of this.#data.sockets) if (descriptor !== 0) closeDescriptor(descriptor)
    this.#data.sockets.fill(0)
    if (this.#stopped) return
    this.#log?.('error', `the health-check thread ended and restarts in ${this.#restartDelayMs} ms`, { cause })
    this.#timer = setTimeout(() => {
      this.#start()
      this.#owner.resendOrders()
    }, this.#restartDelayMs)
    this.#restartDelayMs = Math.min(2 * this.#restartDelayMs, restartDelay.maxMs)
  }

  #receive(thread: HealthThread, message: FromThread): void {
    switch (message.kind) {
      case 'reports':
        // Not at once: Node would handle the next batch in this same turn of the event loop.
        setImmediate(() => thread.post({ kind: 'acknowledge' }))
        for (const report of message.reports) this.#owner.report(report)
        break
      case 'follow-up':
        void this.#followUp(thread, message.job, message.result)
        break
      case 'cancel-follow-up':
        this.#followUps.get(message.serial)?.abort()
        break
      case 'warning':
        this.#log?.('warn', message.text)
    }
  }

  async #followUp(thread: HealthThread, job: JobKey, passed: ProbeResult): Promise<void> {
    const controller = new AbortController()
    this.#followUps.set(job.serial, controller)
    const result = await this.#owner.followUp(job, passed, controller.signal)
    this.#followUps.delete(job.serial)
    thread.post({ kind: 'followed-up', serial: job.serial, result })
  }
}
