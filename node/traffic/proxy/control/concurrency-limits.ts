/** Runs the control law of each pool that has a concurrency limit, and publishes the result to the workers. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { ConcurrencyCounters } from '../../../observe/counters.ts'
import { LimitLaw } from '../pool/limit/law.ts'
import { allocateLimiter, Limiter } from '../pool/limit/limiter.ts'
import { Priority } from '../route/filter-plan.ts'
import type { PoolPlan, RouteTable } from '../route/table.ts'

const updateEveryMs = 50
/** A pool without requests for this long is updated only this often, or when it has one in flight. */
const idleMs = 1000
/** Until the baseline is known, a client that gives up sooner than this is no sign of overload. */
const initialSlowMs = 100

interface Limited {
  /** The settings in the document. */
  readonly source: object
  readonly memory: SharedArrayBuffer
  readonly limiter: Limiter
  readonly law: LimitLaw
  /** Completed requests at the last update, and when that number last changed. */
  completed: number
  activeMs: number
  nextUpdateMs: number
}

export class ConcurrencyLimits {
  readonly #workers: number
  #pools = new Map<string, Limited>()
  /** An unchanged pool keeps its plan object. */
  readonly #plans = new WeakMap<PoolPlan, PoolPlan>()
  #timer: NodeJS.Timeout | undefined

  constructor(workers: number) {
    this.#workers = workers
  }

  /** A pool's learned limit carries over by pool name. @returns the table with the memory of each limit */
  configure(document: EffectiveDocument, table: RouteTable): RouteTable {
    const before = this.#pools
    this.#pools = new Map()
    for (const { name, concurrencyLimit } of document.pools) {
      if (concurrencyLimit === undefined) continue
      if (before.get(name)?.source === concurrencyLimit) {
        this.#pools.set(name, before.get(name)!)
        continue
      }
      const settings = { ...concurrencyLimit, tolerance: concurrencyLimit.tolerance / 100 }
      const memory = before.get(name)?.memory ?? allocateLimiter(this.#workers)
      const law = before.get(name)?.law ?? new LimitLaw(settings, performance.now())
      law.settings = settings
      this.#pools.set(name, {
        source: concurrencyLimit,
        memory,
        law,
        limiter: before.get(name)?.limiter ?? new Limiter(memory, 0),
        completed: -1,
        activeMs: 0,
        nextUpdateMs: 0,
      })
    }
    if (this.#pools.size === 0) {
      this.stop()
      return table
    }
    this.#update()
    this.#timer ??= setInterval(() => this.#update(), updateEveryMs).unref()
    const pools = table.pools.map((pool) => {
      const limited = this.#pools.get(pool.name)
      if (limited === undefined) return pool
      if (this.#plans.get(pool)?.limiter !== limited.memory) this.#plans.set(pool, { ...pool, limiter: limited.memory })
      return this.#plans.get(pool)!
    })
    return { ...table, pools }
  }

  #update(): void {
    const nowMs = performance.now()
    for (const pool of this.#pools.values()) {
      const { law, limiter } = pool
      if (nowMs < pool.nextUpdateMs && limiter.inFlight === 0) continue
      const totals = limiter.totals()
      law.update(nowMs, totals, limiter.inFlight)
      const completed = totals.successes + totals.failures
      if (completed !== pool.completed || law.isLimiting) pool.activeMs = nowMs
      pool.completed = completed
      pool.nextUpdateMs = nowMs - pool.activeMs < idleMs ? 0 : nowMs + idleMs
      limiter.publish(law.limit, law.settings.maximum, law.baselineMs * law.settings.tolerance || initialSlowMs)
    }
  }

  workerEnded(worker: number): void {
    for (const { limiter } of this.#pools.values()) limiter.giveBack(worker)
  }

  counters(): ConcurrencyCounters[] {
    return [...this.#pools].map(([pool, { law, limiter }]) => ({
      pool,
      limit: law.limit,
      limiting: law.isLimiting,
      inFlight: limiter.inFlight,
      baselineMs: Math.round(law.baselineMs * 100) / 100,
      shedTotal: {
        high: limiter.shed(Priority.high),
        normal: limiter.shed(Priority.normal),
        low: limiter.shed(Priority.low),
      },
    }))
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }
}
