/**
 * Responses, errors and latency of each listener and pool: what a node puts into its status report, and how the reports
 * of all nodes become the `service` figures of the overview. Pure.
 */
import type { ServiceCounters } from '../counters.ts'
import { bucketCount, countOf, emptyHistogram, type Histogram, quantile, slowCounts } from '../traffic/histogram.ts'
import { keptEveryMs, LatencyWindow } from '../traffic/latency.ts'
import { diffRows, isSameData } from '../rows/diff.ts'
import { withRows } from '../rows/next-list.ts'
import type { ServiceView } from '../schemas.ts'
import type { TrafficCounters, TrafficReport } from '../traffic/traffic.ts'

export type ServiceKind = ServiceCounters['kind']

/** Rates are averaged over this many one-second samples, so that the error rate of light traffic does not flicker. */
export const serviceSamples = 5

export const serviceKey = (kind: ServiceKind, name: string): string => `${kind}/${name}`

/** Requests, server errors, responses from 1xx to 5xx, then Haechi's own redirects and refusals: as totals or per second. */
export type Tally = readonly number[]
export const noTally: Tally = [0, 0, 0, 0, 0, 0, 0, 0]

interface Totals {
  readonly window: LatencyWindow
  readonly firstByte: Histogram
  row: ServiceCounters
  /** The index in the list of rows. */
  position: number
}

/** Builds `NodeReport.services`. The counters of a source row that is the same object as before are not read again. */
export class ServiceReporter {
  /** By `serviceKey`, in the order of their first request. */
  readonly #totals = new Map<string, Totals>()
  /** Those with recent responses, and when their windows have to move on. Monotonic milliseconds. */
  readonly #dueMs = new Map<Totals, number>()
  #listeners: TrafficReport['listeners'] = []
  #pools: TrafficReport['pools'] = []
  /** The last list of rows. It is undefined after a removal, which changes the positions. */
  #rows: readonly ServiceCounters[] | undefined

  /** Leaves out listeners and pools that have had no requests. */
  take(
    listeners: TrafficReport['listeners'],
    pools: TrafficReport['pools'],
    nowMs: number,
  ): readonly ServiceCounters[] {
    diffRows(
      this.#pools,
      pools,
      ({ pool, counters }) => this.#update('pool', pool, counters, nowMs),
      ({ pool }) => this.#update('pool', pool, undefined, nowMs),
    )
    diffRows(
      this.#listeners,
      listeners,
      ({ listener, counters }) => this.#update('listener', listener, counters, nowMs),
      ({ listener }) => this.#update('listener', listener, undefined, nowMs),
    )
    this.#pools = pools
    this.#listeners = listeners
    const changed = new Map<number, ServiceCounters>()
    this.#dueMs.forEach((dueMs, totals) => {
      if (nowMs < dueMs) return
      moveWindow(totals, nowMs)
      if (totals.row !== this.#rows?.[totals.position]) changed.set(totals.position, totals.row)
      if (totals.row.latencyBuckets === undefined) this.#dueMs.delete(totals)
      else this.#dueMs.set(totals, Math.ceil(totals.window.dueMs))
    })
    if (this.#rows !== undefined)
      return (this.#rows = withRows(this.#rows, [...changed.keys()], (at) => changed.get(at)!))
    const rows: ServiceCounters[] = []
    for (const totals of this.#totals.values()) totals.position = rows.push(totals.row) - 1
    return (this.#rows = rows)
  }

  #update(kind: ServiceKind, name: string, counters: TrafficCounters | undefined, nowMs: number): void {
    const key = serviceKey(kind, name)
    const before = this.#totals.get(key)
    const totals = counters && totalsOf(kind, name, counters, before, nowMs)
    if (isSameData(totals && tallyOf(totals.row), before && tallyOf(before.row))) return
    if (before !== undefined) this.#dueMs.delete(before)
    if (totals === undefined) {
      this.#rows = undefined
      return void this.#totals.delete(key)
    }
    totals.position = before?.position ?? this.#totals.size
    this.#totals.set(key, totals)
    this.#dueMs.set(totals, 0)
  }
}

function totalsOf(
  kind: ServiceKind,
  name: string,
  counters: TrafficCounters,
  before: Totals | undefined,
  nowMs: number,
): Totals | undefined {
  const { duration, firstByte, responsesTotal, serverErrorsTotal = 0, redirectedOrRefusedTotal } = counters
  const requestsTotal = countOf(duration)
  if (requestsTotal === 0) return undefined
  const window = before?.window ?? new LatencyWindow()
  if (before === undefined) window.recent(emptyHistogram, nowMs - keptEveryMs)
  const totals = { kind, name, requestsTotal, serverErrorsTotal, responsesTotal }
  const row = redirectedOrRefusedTotal === undefined ? totals : { ...totals, redirectedOrRefusedTotal }
  const slowTotal = slowCounts((from) =>
    firstByte.counts.reduce((sum, count, at) => (at < from ? sum : sum + count), 0),
  )
  return { window, firstByte, position: 0, row: slowTotal === undefined ? row : { ...row, slowTotal } }
}

function moveWindow(totals: Totals, nowMs: number): void {
  const recent = totals.window.recent(totals.firstByte, nowMs)
  if (recent.counts === totals.row.latencyBuckets) return
  const latencyBuckets = countOf(recent) === 0 ? undefined : recent.counts
  if (isSameData(latencyBuckets, totals.row.latencyBuckets)) return
  const { kind, name, requestsTotal, serverErrorsTotal, responsesTotal, slowTotal, redirectedOrRefusedTotal } =
    totals.row
  const row =
    latencyBuckets === undefined
      ? { kind, name, requestsTotal, serverErrorsTotal, responsesTotal }
      : { kind, name, requestsTotal, serverErrorsTotal, responsesTotal, latencyBuckets }
  const withSlow = slowTotal === undefined ? row : { ...row, slowTotal }
  totals.row = redirectedOrRefusedTotal === undefined ? withSlow : { ...withSlow, redirectedOrRefusedTotal }
}

export const tallyOf = (row: ServiceCounters): Tally => [
  row.requestsTotal,
  row.serverErrorsTotal,
  ...row.responsesTotal,
  row.redirectedOrRefusedTotal ?? 0,
]

/** Adds `tally`, times `weight`, to the entry of `key`. */
export function addTally(sums: Map<string, Tally>, key: string, tally: Tally, weight = 1): void {
  sums.set(
    key,
    (sums.get(key) ?? noTally).map((sum, at) => sum + (tally[at] ?? 0) * weight),
  )
}

/** The sum of the nodes' latency histograms of one service. Percentiles themselves cannot be added. */
export function mergedLatency(rows: readonly (ServiceCounters | undefined)[]): readonly number[] | undefined {
  let merged: readonly number[] | undefined
  for (const row of rows) {
    const counts = row?.latencyBuckets
    if (counts?.length === bucketCount) merged = merged?.map((count, at) => count + counts[at]!) ?? counts
  }
  return merged
}

/** Server errors as a share of the requests that Haechi did not redirect or refuse itself, from 0 to 1. */
function errorRatioOf(serverErrors: number, requests: number, redirectedOrRefused: number): number {
  return serverErrors === 0 ? 0 : serverErrors / Math.max(serverErrors, requests - redirectedOrRefused)
}

/** @param perSecond from `Rates.service` @param counts from `mergedLatency` */
export function serviceView(perSecond: Tally, counts: readonly number[] | undefined): ServiceView {
  const [requestsPerSecond = 0, serverErrorsPerSecond = 0, ...classes] = perSecond
  const redirectedOrRefusedPerSecond = classes[5] ?? 0
  const percentile = (share: number): number => quantile({ counts: counts!, sumMs: 0 }, share) ?? 0
  return {
    requestsPerSecond,
    serverErrorsPerSecond,
    ...(redirectedOrRefusedPerSecond > 0 && { redirectedOrRefusedPerSecond }),
    errorRatio: errorRatioOf(serverErrorsPerSecond, requestsPerSecond, redirectedOrRefusedPerSecond),
    responsesPerSecond: {
      '1xx': classes[0]!,
      '2xx': classes[1]!,
      '3xx': classes[2]!,
      '4xx': classes[3]!,
      '5xx': classes[4]!,
    },
    latency: counts === undefined ? null : { p50Ms: percentile(0.5), p95Ms: percentile(0.95), p99Ms: percentile(0.99) },
  }
}
