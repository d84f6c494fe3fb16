/** When a worker warms up: briefly at its start and soon after its first table, and thoroughly once it is idle. */
import { performance } from 'node:perf_hooks'
import { libc } from '../../../../libc/libc.ts'
import { isStorageStalled } from '../../../base/threads/storage-flag.ts'
import { collectGarbage } from '../runtime/memory-pressure.ts'
import type { RouteTable } from '../route/table.ts'
import type { TransportName } from '../transport/names.ts'
import type { Traits } from './traits.ts'
import { WarmUp, type Pace } from './warm-up.ts'

interface WarmingWorker {
  /** The requests of all workers since the start. */
  requests(): number
  /** Whether the active table has an HTTPS listener. */
  usesHttps(): boolean
  /** Calls the features' `Preload` functions. */
  preload(): void
  /** The response is a call of `runIdle`, unless the active table still has these traits. */
  askForTable(warmed: Traits | undefined): void
  /** No table is applied during `work`, whose ports a listener could need. */
  betweenTables<Result>(work: () => Promise<Result>): Promise<Result>
}

/** Enough to compile the code, which would delay the first clients by 10 ms or more. */
const startPace: Pace = { rounds: 1, clients: 3, requests: 10, reconnects: 0, pauseMs: 0, timeoutMs: 500 }
/** The same for TLS and HTTP/2, because a restarted node may take over before the thorough warm-up. */
const earlyPace: Pace = { rounds: 3, clients: 4, requests: 16, reconnects: 0, pauseMs: 100, timeoutMs: 1000 }
/** Enough requests for V8 to optimize the code. More reconnects save a storm 2 %, and keep 5 MiB. */
const idlePace: Pace = { rounds: 30, clients: 8, requests: 40, reconnects: 1, pauseMs: 100, timeoutMs: 1000 }
const checkMs = 60_000
/** The first check after a table comes sooner, because a standby counts as redundant as soon as it has the table. */
const firstCheckMs = 10_000
/** The early warm-up follows a table after a period of `quietMs` with less than this event loop utilization. */
const early = { quietMs: 5000, utilization: 0.2 } as const
/** After this many requests, real traffic has compiled the code. */
const warmRequests = 1000
/** Below this, a node is idle: monitors send requests to a standby too. */
const busyRequestsPerSecond = 50
/** Event loop utilization, which also reflects TCP and UDP traffic. */
const busyUtilization = 0.05
/** Near a memory limit, the warm-up's garbage could make the node shed clients. */
const minAvailableBytes = 128 * 1024 * 1024

export class WarmUpSchedule {
  readonly #transport: TransportName
  readonly #worker: WarmingWorker
  readonly #firstCheckMs: number
  #timer: NodeJS.Timeout | undefined
  #earlyTimer: NodeJS.Timeout | undefined
  #firstCheckTimer: NodeJS.Timeout | undefined
  /** Of the warm-up whose table was asked for last. */
  #pace = idlePace
  /** The last warm-up. It stays referenced, because V8 needs its objects to keep the optimized code. */
  #latest: WarmUp | undefined
  #warmed: Traits | undefined
  #loop = performance.eventLoopUtilization()
  #isRunning = false
  #counted = { requests: 0, atMs: performance.now() }

  constructor(transport: TransportName, worker: WarmingWorker, idleMs = firstCheckMs) {
    this.#firstCheckMs = idleMs
    this.#transport = transport
    this.#worker = worker
  }

  /** Call it before the first table. Without `table`, the worker warms up only once it is idle. */
  async start(table: RouteTable | undefined): Promise<void> {
    this.#timer = setInterval(() => this.#check(), checkMs).unref()
    if (table !== undefined) await new WarmUp(table, this.#transport).run(startPace)
  }

  /** Call it after each table. */
  scheduleEarly(quietMs: number = early.quietMs): void {
    if (this.#timer === undefined || this.#earlyTimer !== undefined) return
    const loop = performance.eventLoopUtilization()
    this.#earlyTimer = setTimeout(() => {
      this.#earlyTimer = undefined
      const isQuiet = performance.eventLoopUtilization(loop).utilization < early.utilization
      // A preload reads code from disk.
      if (isQuiet && !isStorageStalled()) this.#startEarly()
      else this.scheduleEarly(quietMs)
    }, quietMs).unref()
  }

  #startEarly(): void {
    if (process.availableMemory() < minAvailableBytes) return
    const worker = this.#worker
    worker.preload()
    // Frequent tables must not postpone the check.
    if (this.#firstCheckTimer === undefined) this.#scheduleFirstCheck()
    if (this.#latest === undefined && worker.usesHttps() && worker.requests() < warmRequests)
      this.#askForTable(earlyPace)
  }

  /** The check judges only the time from now on, without the work of the start, the table and the early warm-up. */
  #scheduleFirstCheck(): void {
    if (this.#timer === undefined || this.#isRunning) return
    this.#timer.refresh()
    this.#loop = performance.eventLoopUtilization()
    this.#counted = { requests: this.#worker.requests(), atMs: performance.now() }
    clearTimeout(this.#firstCheckTimer)
    this.#firstCheckTimer = setTimeout(() => this.#check(), this.#firstCheckMs).unref()
  }

  #askForTable(pace: Pace): void {
    this.#pace = pace
    this.#worker.askForTable(this.#warmed)
  }

  #check(): void {
    this.#firstCheckTimer = undefined
    const { utilization } = performance.eventLoopUtilization(this.#loop)
    this.#loop = performance.eventLoopUtilization()
    if (!this.#isRunning && this.#hasBeenIdle() && utilization < busyUtilization) this.#askForTable(idlePace)
  }

  /** Whether the node has been idle since the last call. */
  #hasBeenIdle(): boolean {
    const before = this.#counted
    const { requests, atMs } = (this.#counted = { requests: this.#worker.requests(), atMs: performance.now() })
    return requests - before.requests < busyRequestsPerSecond * Math.max(1, (atMs - before.atMs) / 1000)
  }

  /** Ends early when traffic arrives, and is then repeated in the next idle minute. @returns the number of responses */
  async runIdle(table: RouteTable, traits: Traits, pace = this.#pace): Promise<number> {
    if (this.#isRunning) return 0
    this.#isRunning = true
    if (pace !== earlyPace) this.#warmed = traits
    this.#latest = new WarmUp(table, this.#transport)
    const responses = await this.#latest.run(pace, (round) =>
      this.#worker.betweenTables(async () => {
        if (this.#timer !== undefined && this.#hasBeenIdle())
          return process.availableMemory() < minAvailableBytes ? undefined : round()
        this.#warmed = undefined
        return undefined
      }),
    )
    this.#isRunning = false
    if (pace === earlyPace) this.#scheduleFirstCheck()
    if (responses > 0 && this.#warmed !== undefined) releaseMemory()
    return responses
  }

  /** Ends the current round, because a table is waiting to be applied. */
  interrupt(): void {
    this.#latest?.interrupt()
  }

  stop(): void {
    clearInterval(this.#timer)
    clearTimeout(this.#earlyTimer)
    clearTimeout(this.#firstCheckTimer)
    this.#timer = undefined
    this.interrupt()
  }
}

/** An idle process would keep the warm-up's garbage, and the compiler's freed memory, for good. */
function releaseMemory(): void {
  collectGarbage()
  try {
    libc.mallocTrim(0)
  } catch {
    // Only glibc has it.
  }
}
