/** The forecasts of this node: computed on demand, one pool at a time, and cached until the next step begins. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { DiskStalledError } from '../../../base/disk/disk.ts'
import type { Pool } from '../../../config/schema/document.ts'
import { minutesKeptMs } from '../../../observe/history/series.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ClusterServiceContext, Service } from '../../../services/context.ts'
import { Forecaster } from './forecaster.ts'
import { forecastMetrics } from './metrics.ts'
import { recommend } from './recommend.ts'
import type { ForecastView } from '../api-schemas.ts'
import { stepMs, stepsPerHour } from './series.ts'
import { type Summary, summaryOf } from './view.ts'

/** The metrics show a forecast for this many steps while the next one is not ready. */
const maxAgeSteps = stepsPerHour

type ForecastPool = Pick<Pool, 'name' | 'forecast'>

interface Entry {
  readonly forecaster: Forecaster
  /** The newest computation, which may still be waiting or running. */
  started?: { readonly step: number; readonly summary: Promise<Summary> }
  finished?: { readonly step: number; readonly summary: Summary }
}

export class ForecastService implements Service {
  readonly #context: ClusterServiceContext
  readonly #now: () => number
  /** By pool name; entries of removed pools are dropped when another is added. */
  readonly #entries = new Map<string, Entry>()
  #queue: Promise<unknown> = Promise.resolve()
  #isRefreshing = false

  /** @param now milliseconds since the epoch */
  constructor(context: ClusterServiceContext, now: () => number = Date.now) {
    this.#context = context
    this.#now = now
  }

  /** The current forecast of a pool; undefined if there is no such pool. */
  async view(name: string): Promise<ForecastView | undefined> {
    const pool = this.#pools().find((candidate) => candidate.name === name)
    return pool && this.#viewOf(pool, await this.#summary(name))
  }

  /** Exports the cached forecasts. Never waits: missing and outdated ones are computed for a later scrape. */
  metrics(page: Page): void {
    const step = this.#step()
    const pools = this.#pools().filter(({ forecast }) => forecast !== undefined)
    const outdated = pools.filter(({ name }) => this.#entries.get(name)?.started?.step !== step)
    if (outdated.length > 0 && !this.#isRefreshing) void this.#refresh(outdated)
    const exported = pools.flatMap((pool) => {
      const finished = this.#entries.get(pool.name)?.finished
      if (finished === undefined || Math.abs(step - finished.step) > maxAgeSteps) return []
      return [{ view: this.#viewOf(pool, finished.summary), settings: pool.forecast! }]
    })
    forecastMetrics(page, exported, this.#now())
  }

  #pools(): readonly ForecastPool[] {
    return this.#context.cluster.state().active.expanded.pools
  }

  #step(): number {
    return Math.floor(this.#now() / stepMs)
  }

  #viewOf({ name, forecast }: ForecastPool, summary: Summary): ForecastView {
    const recommendation = recommend(summary.forecast, forecast, this.#now())
    return { pool: name, node: this.#context.nodeId, ...summary, recommendation }
  }

  /** Queues one pool after the other, so that an API request waits for at most one of them. */
  async #refresh(pools: readonly ForecastPool[]): Promise<void> {
    this.#isRefreshing = true
    for (const { name } of pools) {
      const error = await this.#summary(name).then(
        () => undefined,
        (cause: Error) => cause,
      )
      if (error instanceof DiskStalledError) break
      if (error !== undefined) this.#context.log('error', `the forecast of pool ${name} failed: ${error.message}`)
    }
    this.#isRefreshing = false
  }

  #summary(name: string): Promise<Summary> {
    const step = this.#step()
    const entry = this.#entries.get(name) ?? this.#addEntry(name)
    if (entry.started?.step === step) return entry.started.summary
    const summary = this.#queue.then(() => this.#compute(name, entry, step))
    this.#queue = summary.catch(() => delete entry.started)
    entry.started = { step, summary }
    return summary
  }

  #addEntry(name: string): Entry {
    const configured = new Set(this.#pools().map((pool) => pool.name))
    for (const known of this.#entries.keys()) if (!configured.has(known)) this.#entries.delete(known)
    const entry = { forecaster: new Forecaster() }
    this.#entries.set(name, entry)
    return entry
  }

  async #compute(name: string, entry: Entry, step: number): Promise<Summary> {
    await nextTurn()
    const history = await this.#demand(name, step)
    const work = entry.forecaster.update(history, step)
    let result = work.next()
    while (result.done !== true) {
      await nextTurn()
      result = work.next()
    }
    entry.finished = { step, summary: summaryOf(result.value, history, step) }
    return entry.finished.summary
  }

  /** Served and shed requests. Steps in which the pool had no concurrency limit have only the served ones. */
  async #demand(pool: string, endStep: number): Promise<Float64Array> {
    const served = await this.#read(`pool/${pool}`, endStep)
    const demand = await this.#read(`demand/${pool}`, endStep)
    if (demand.length === 0) return served
    return demand.map((value, step) => (Number.isNaN(value) ? (served[step] ?? NaN) : value))
  }

  /** The complete steps before `endStep`. The history returns 30 days in steps of `stepMs`. */
  async #read(series: string, endStep: number): Promise<Float64Array> {
    const { history } = this.#context.cluster
    if (!history.has(series)) return new Float64Array()
    const { values } = await history.read(series, minutesKeptMs, endStep * stepMs, this.#now())
    return Float64Array.from(values['requestsPerSecond']!, (value) => value ?? NaN)
  }
}
