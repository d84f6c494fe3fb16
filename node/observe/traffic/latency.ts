/** Latency percentiles of each pool over the last 30 seconds, for the overview. Pure. */
import { countOf, isSame, quantile, since, type Histogram } from './histogram.ts'
import type { ServiceCounters } from '../counters.ts'

/** Time to first byte over about the last 30 seconds, in milliseconds. */
export interface Latency {
  readonly p50Ms: number
  readonly p90Ms: number
  readonly p99Ms: number
}

export const keptEveryMs = 5000
const windowMs = 30_000

/** Remembers the running totals of half a minute. */
export class LatencyWindow {
  /** The oldest one first. */
  readonly #kept: { readonly atMs: number; readonly histogram: Histogram }[] = []
  /** The last result, and the totals between which it lies. */
  #last: { readonly from: Histogram | undefined; readonly to: Histogram; readonly recent: Histogram } | undefined

  /** Without new responses, `recent` need not be called before this instant. */
  get dueMs(): number {
    return Math.min((this.#kept.at(-1)?.atMs ?? 0) + keptEveryMs, (this.#kept[1]?.atMs ?? Infinity) + windowMs)
  }

  /** Takes the running total as it is now, and returns the histogram of the window. */
  recent(histogram: Histogram, nowMs: number): Histogram {
    const kept = this.#kept
    // The window begins at the newest snapshot that is at least one window old.
    while (kept.length > 1 && kept[1]!.atMs <= nowMs - windowMs) kept.shift()
    const from = kept[0]?.histogram
    if (this.#last?.to !== histogram || this.#last.from !== from)
      this.#last = { from, to: histogram, recent: since(histogram, from) }
    const newest = kept.at(-1)
    if (newest === undefined || nowMs - newest.atMs >= keptEveryMs) {
      // An idle pool keeps one histogram, not one for every five seconds.
      const isIdle = newest !== undefined && isSame(histogram, newest.histogram)
      kept.push({ atMs: nowMs, histogram: isIdle ? newest.histogram : histogram })
    }
    return this.#last.recent
  }
}

export interface PoolLatency extends Latency {
  readonly pool: string
}

/** @param counts by bucket @returns undefined if all are zero */
export function latencyOf(counts: readonly number[]): Latency | undefined {
  const recent = { counts, sumMs: 0 }
  if (countOf(recent) === 0) return undefined
  return { p50Ms: quantile(recent, 0.5)!, p90Ms: quantile(recent, 0.9)!, p99Ms: quantile(recent, 0.99)! }
}

/** `NodeReport.latencies` is sent whole each second. The overview takes further pools from `NodeReport.services`. */
const maxPools = 256

/** An unchanged row of a report stays the same object. */
const latencies = new WeakMap<ServiceCounters, PoolLatency>()

/** The latencies of the first pools with recent responses. */
export function poolLatencies(services: readonly ServiceCounters[]): PoolLatency[] {
  const found: PoolLatency[] = []
  for (const row of services) {
    if (row.kind !== 'pool' || row.latencyBuckets === undefined) continue
    let known = latencies.get(row)
    if (known === undefined) {
      const latency = latencyOf(row.latencyBuckets)
      if (latency === undefined) continue
      latencies.set(row, (known = { pool: row.name, ...latency }))
    }
    if (found.push(known) === maxPools) break
  }
  return found
}
