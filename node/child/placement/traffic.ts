/**
 * The last seconds of one node's traffic, by listener and pool, from its status reports. Only the rows that have changed
 * cost time. Pure.
 */
import type { ListenerCounters, ServiceCounters } from '../../observe/counters.ts'
import type { NodeReport } from '../../observe/report.ts'
import { diffRows } from '../../observe/rows/diff.ts'
import { serviceKey } from '../../observe/rates/services.ts'
import { clientsKey } from './services.ts'

export type TrafficReport = Pick<
  NodeReport,
  'id' | 'atEpochMs' | 'startedEpochMs' | 'listeners' | 'services' | 'incomplete' | 'wildcardClients'
>

/** The traffic of a listener or pool between two reports. */
export interface Sample {
  readonly seconds: number
  /** Requests, sessions or flows. A listener counts them when they begin, and a pool when they end. */
  readonly requests: number
  /** Server errors, and clients that gave up. */
  readonly failures: number
  /** New connections, and those that were open at the end. */
  readonly connections: number
  readonly open: number
  /** The bytes that members sent through the kernel, which sees no failures. */
  readonly forwardedBytes: number
  /** The TCP segments that the whole node sent again, where known. */
  readonly retransmits: number
}

/** A period of traffic without a pause. Its times are those of the reporting node. */
export interface Run {
  /** The end of the first interval with a request, and of the last one. */
  readonly firstEpochMs: number
  readonly lastEpochMs: number
  /** The length of the longest run that ended by itself. */
  readonly longestBurstMs: number
}

const keptSamples = 14
/** A shorter silence does not end a run. */
const pauseMs = 1500
/** How long the bursts of a wildcard listener's VIP are remembered after its row has left the reports. */
const burstMemoryMs = 300_000
/** A run that ends within this time after the node has given up VIPs was ended by that. */
const releaseMs = 4000

const Field = { requests: 0, failures: 1, connections: 2, forwardedBytes: 3, open: 4 } as const
const fields = 5

interface Series extends Record<keyof Run, number> {
  /** The newest sample that `ring` has. */
  number: number
  readonly ring: Float32Array
}

interface Interval {
  readonly fromEpochMs: number
  readonly toEpochMs: number
  readonly retransmits: number
}

const offsetOf = (number: number): number => (number % keptSamples) * fields
const abortsOf = ({ errorsTotal }: ListenerCounters): number =>
  (errorsTotal['client-closed'] ?? 0) + (errorsTotal['client-timeout'] ?? 0)

export class NodeTraffic {
  /** Of the newest sample. */
  number = 0
  #report: TrafficReport | undefined
  #retransmitsTotal = 0
  #intervals: Interval[] = []
  /** By `serviceKey`. */
  readonly #series = new Map<string, Series>()
  /** When rows of wildcard listeners left the reports. */
  readonly #idle = new Map<string, number>()
  #releasedEpochMs = -Infinity

  /** Returns false if the report is not new. */
  add(report: TrafficReport, retransmitsTotal: number): boolean {
    const before = this.#report
    if (before?.atEpochMs === report.atEpochMs) return false
    const retransmits = retransmitsTotal - this.#retransmitsTotal
    this.#retransmitsTotal = retransmitsTotal
    this.#report = report
    this.number++
    if (before?.startedEpochMs !== report.startedEpochMs || report.atEpochMs < before.atEpochMs) {
      this.#series.clear()
      this.#intervals = []
      return true
    }
    const interval = { fromEpochMs: before.atEpochMs, toEpochMs: report.atEpochMs, retransmits }
    this.#intervals = [...this.#intervals.slice(1 - keptSamples), interval]
    diffRows(
      before.listeners,
      report.listeners,
      (row, old) => this.#addListener(row, old ?? row),
      ({ name }) => this.#series.delete(serviceKey('listener', name)),
    )
    diffRows(
      before.services ?? [],
      report.services ?? [],
      // A row is missing until its first request, or while the report is incomplete.
      (row, old) => this.#addService(row, old ?? (before.incomplete === true ? row : undefined)),
      ({ kind, name }) => kind === 'pool' && this.#series.delete(serviceKey(kind, name)),
    )
    this.#addWildcards(before, report)
    return true
  }

  /** Records that the node has given up VIPs, so that the end of their traffic is not taken for that of a burst. */
  released(): void {
    this.#releasedEpochMs = this.#report?.atEpochMs ?? -Infinity
  }

  runOf(key: string): Run | undefined {
    return this.#series.get(key)
  }

  /** The kept samples after the one with the number `after`, oldest first. */
  samples(key: string, after = 0): (Sample & Interval)[] {
    // Without counts by VIP, any client of a wildcard listener may have come to this one.
    const series = this.#series.get(this.#report?.wildcardClients === undefined ? key.split('@')[0]! : key)
    if (series !== undefined) this.#catchUp(series)
    const first = this.number + 1 - this.#intervals.length
    return this.#intervals.flatMap((interval, at) => {
      if (first + at <= after) return []
      const read = (field: number): number => series?.ring[offsetOf(first + at) + field] ?? 0
      return {
        ...interval,
        seconds: (interval.toEpochMs - interval.fromEpochMs) / 1000,
        requests: read(Field.requests),
        failures: read(Field.failures),
        connections: read(Field.connections),
        forwardedBytes: read(Field.forwardedBytes),
        open: read(Field.open),
      }
    })
  }

  #addListener(row: ListenerCounters, old: ListenerCounters): void {
    const key = serviceKey('listener', row.name)
    this.#count(key, Field.requests, row.requestsTotal - old.requestsTotal)
    this.#count(key, Field.failures, abortsOf(row) - abortsOf(old))
    this.#count(key, Field.connections, row.connectionsTotal - old.connectionsTotal)
    // Only the proxy's listeners have `routing`.
    if (row.routing === undefined) this.#count(key, Field.forwardedBytes, row.bytesOutTotal - old.bytesOutTotal)
    const series = this.#series.get(key)
    if (series !== undefined) this.#catchUp(series).ring[offsetOf(this.number) + Field.open] = row.connections
  }

  #addWildcards(before: TrafficReport, { wildcardClients = [] }: TrafficReport): void {
    if (before.wildcardClients === undefined) return
    const previous = new Map(before.wildcardClients.map((row) => [clientsKey(row.listener, row.vip), row]))
    const offset = offsetOf(this.number)
    for (const row of wildcardClients) {
      const key = clientsKey(row.listener, row.vip)
      const old = previous.get(key)
      previous.delete(key)
      const requests = row.requestsTotal - (old?.requestsTotal ?? 0)
      this.#count(key, Field.requests, requests)
      this.#count(key, Field.connections, row.connectionsTotal - (old?.connectionsTotal ?? 0))
      const [series, whole] = [this.#series.get(key), this.#series.get(serviceKey('listener', row.listener))]
      if (series === undefined || whole === undefined) continue
      this.#catchUp(series).ring[offset + Field.open] = row.connections
      // Only the failures that the clients of other addresses cannot account for.
      const { ring } = this.#catchUp(whole)
      const others = Math.max(0, ring[offset + Field.requests]! - requests)
      this.#count(key, Field.failures, ring[offset + Field.failures]! - others)
    }
    for (const key of previous.keys()) this.#idle.set(key, before.atEpochMs)
    for (const [key, sinceEpochMs] of this.#idle) {
      if (before.atEpochMs - sinceEpochMs < burstMemoryMs) continue
      if ((this.#series.get(key)?.lastEpochMs ?? 0) <= sinceEpochMs) this.#series.delete(key)
      this.#idle.delete(key)
    }
  }

  #addService(row: ServiceCounters, old: ServiceCounters | undefined): void {
    const key = serviceKey(row.kind, row.name)
    if (row.kind === 'pool') this.#count(key, Field.requests, row.requestsTotal - (old?.requestsTotal ?? 0))
    this.#count(key, Field.failures, row.serverErrorsTotal - (old?.serverErrorsTotal ?? 0))
  }

  #count(key: string, field: number, amount: number): void {
    if (amount <= 0) return
    const series = this.#catchUp(this.#series.get(key) ?? this.#create(key))
    series.ring[offsetOf(this.number) + field]! += amount
    if (field === Field.requests) this.#extendRun(series)
  }

  #create(key: string): Series {
    const series = {
      firstEpochMs: -Infinity,
      lastEpochMs: -Infinity,
      longestBurstMs: 0,
      number: this.number,
      ring: new Float32Array(keptSamples * fields),
    }
    this.#series.set(key, series)
    return series
  }

  #extendRun(series: Series): void {
    const { fromEpochMs, toEpochMs } = this.#intervals.at(-1)!
    if (fromEpochMs - series.lastEpochMs >= pauseMs) {
      if (this.#releasedEpochMs < series.lastEpochMs - releaseMs)
        series.longestBurstMs = Math.max(series.longestBurstMs, series.lastEpochMs - series.firstEpochMs)
      series.firstEpochMs = toEpochMs
    }
    series.lastEpochMs = toEpochMs
  }

  /** Fills in the samples in which the row has not changed. */
  #catchUp(series: Series): Series {
    const { ring } = series
    const open = ring[offsetOf(series.number) + Field.open]!
    for (let number = Math.max(series.number, this.number - keptSamples) + 1; number <= this.number; number++) {
      const offset = offsetOf(number)
      ring.fill(0, offset, offset + fields)
      ring[offset + Field.open] = open
    }
    series.number = this.number
    return series
  }
}
