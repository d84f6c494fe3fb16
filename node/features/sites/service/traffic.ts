/** Samples the traffic of sites, for this node's metrics and the cluster's history. */
import { setTimeout as delay } from 'node:timers/promises'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { byFigure, figures } from '../../../observe/traffic/route-totals.ts'
import type { RouteTable } from '../../../traffic/proxy/route/table.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import type { SiteStatus, SiteTraffic } from '../api-status-schemas.ts'
import { figureTexts } from '../figures.ts'
import { SiteHistory } from './history.ts'
import { hostsOf, Sampler, type SiteCounts } from './sampler.ts'
import { rings, type Range } from './series.ts'

/** Samples are taken at multiples of this on the wall clock, so that each lies within one step of every range. */
const sampleMs = 5000
/** With the longest host names and the largest counts, a message has 200 KiB. */
const sitesPerMessage = 500
const messageGapMs = 10
/** The steps of the shortest range that make a minute. */
const stepsPerMinute = 60_000 / rings['5m'].stepMs

export class SiteTrafficService implements Service {
  readonly history: SiteHistory
  /** Gets this node's counts of each sample, in one or more parts, and those of `allListeners`. */
  onSample: ((atEpochMs: number, sites: readonly SiteCounts[]) => void) | undefined
  /** `haechi run` has no API that could read the history. */
  readonly #keepsHistory: boolean
  readonly #sampler: Sampler
  /** This node's counts since its start, by host. */
  readonly #totals = new Map<string, number[]>()
  #listeners: RouteTable['listeners'] = []
  #hasNewDocument = false
  #timer: NodeJS.Timeout | undefined

  constructor({ peers, proxy, cluster }: ServiceContext) {
    this.history = new SiteHistory(peers)
    this.#keepsHistory = cluster !== undefined
    this.#sampler = new Sampler(proxy.routeCounters)
  }

  start(): void {
    // A timer can fire a little early, and must not be set for the same instant again.
    const dueEpochMs = Math.ceil((Date.now() + 100) / sampleMs) * sampleMs
    this.#timer = setTimeout(() => {
      this.start()
      if (dueEpochMs % rings['24h'].stepMs === 0) this.history.removeExpired(dueEpochMs)
      void this.sample(dueEpochMs - 1)
    }, dueEpochMs - Date.now()).unref()
  }

  configure(): void {
    this.#hasNewDocument = true
  }

  extendTable(_document: EffectiveDocument, table: RouteTable): RouteTable {
    this.#listeners = table.listeners
    return table
  }

  everySecond(): void {
    if (this.#keepsHistory && this.#listeners.some(({ routes }) => routes.length > 0)) void this.history.catchUp()
  }

  /** Records what the workers have counted since the last call. */
  async sample(atEpochMs: number): Promise<void> {
    if (this.#hasNewDocument && this.#totals.size > 0) this.#forgetRemovedSites()
    this.onSample?.(atEpochMs, [...this.#sampler.listenerChanges(this.#listeners)])
    let sites: SiteCounts[] = []
    for (const site of this.#sampler.changes(this.#listeners)) {
      if (sites.push(site) < sitesPerMessage) continue
      this.#record(atEpochMs, sites)
      sites = []
      await delay(messageGapMs)
    }
    if (sites.length > 0) this.#record(atEpochMs, sites)
  }

  #record(atEpochMs: number, sites: readonly SiteCounts[]): void {
    this.onSample?.(atEpochMs, sites)
    if (this.#keepsHistory) this.history.record({ atEpochMs, sites })
    for (const [host, counts] of sites) {
      const totals = this.#totals.get(host)
      if (totals === undefined) this.#totals.set(host, [...counts])
      else for (let i = 0; i < totals.length; i++) totals[i]! += counts[i]!
    }
  }

  #forgetRemovedSites(): void {
    this.#hasNewDocument = false
    const hosts = new Set(this.#listeners.flatMap(({ routes }) => routes.flatMap((route) => [...hostsOf(route)])))
    for (const host of this.#totals.keys()) if (!hosts.has(host)) this.#totals.delete(host)
  }

  /** @param host in lower case */
  async view(host: string, range: Range): Promise<SiteTraffic> {
    const { series, sinceEpochMs, missing } = await this.history.read(host)
    const untilEpochMs = Math.floor(Date.now() / sampleMs) * sampleMs
    const steps = series.read(range, untilEpochMs)
    const totals = byFigure((figure) => steps.values[figure].reduce((sum, count) => sum + count))
    const lookups = totals.cacheHits + totals.cacheMisses
    const cacheHitRatio = lookups === 0 ? null : totals.cacheHits / lookups
    return { range, sinceEpochMs, untilEpochMs, totals, cacheHitRatio, missing, ...steps }
  }

  /** The means of the last minute, in whole steps. @param host in lower case */
  ratesOf(host: string): Pick<SiteStatus, 'requestsPerSecond' | 'serverErrorsPerSecond'> {
    const { stepMs } = rings['5m']
    const values = this.history.local(host)?.read('5m', Math.floor(Date.now() / stepMs) * stepMs).values
    const rateOf = (counts: readonly number[] = []): number =>
      counts.slice(-stepsPerMinute).reduce((sum, count) => sum + count, 0) / 60
    return { requestsPerSecond: rateOf(values?.requests), serverErrorsPerSecond: rateOf(values?.serverErrors) }
  }

  metrics(page: Page): void {
    const sites = page.rows(this.#totals)
    for (const [i, figure] of figures.entries()) {
      const perUnit = figure === 'firstByteUs' ? 1e6 : 1
      sites.counter(...figureTexts[figure], ([host, totals]) =>
        totals[i] === 0 ? [] : [[{ host }, totals[i]! / perUnit]],
      )
    }
  }

  stop(): void {
    clearTimeout(this.#timer)
  }
}
