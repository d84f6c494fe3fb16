/** Adds up the sheets of a month. Pure. */
import { mapSteps, type Steps } from '../../../base/slices/steps.ts'
import { allListeners } from '../../sites/service/exports.ts'
import { dayMs, dayOf, monthOf } from '../values.ts'
import { addCounts, joinFailovers, joinIncidents, joinSpans, type Sheet } from './sheet.ts'
import type { Failover, Figures, Incident, MonthReport, Span } from './views.ts'

/** The last sample of a running node is at most this old. */
const sampleLagMs = 10_000

export class MonthSum {
  readonly #month: string
  readonly #site: string | null
  readonly #bySite = new Map<string, number[]>()
  readonly #byDay = new Map<string, number[]>()
  readonly #spans: Span[] = []
  readonly #failovers: Failover[] = []
  readonly #incidents: Incident[] = []
  #isTruncated = false

  constructor(month: string, site: string | null) {
    this.#month = month
    this.#site = site
  }

  add(day: string, sheet: Sheet): void {
    for (const [host, counts] of sheet.counts) {
      if (this.#site === null || host === this.#site) addCounts(this.#bySite, host, counts)
      if (host === (this.#site ?? allListeners)) addCounts(this.#byDay, day, counts)
    }
    this.#spans.push(...sheet.spans)
    this.#failovers.push(...sheet.failovers)
    this.#incidents.push(...sheet.incidents)
    this.#isTruncated ||= sheet.isTruncated
  }

  *report(nowEpochMs: number, missing: readonly string[]): Steps<MonthReport> {
    const fromEpochMs = Date.parse(this.#month)
    const recorded = joinSpans(this.#spans)
    // The seconds since the last sample are not a gap.
    const lastMs = recorded.at(-1)?.untilEpochMs ?? 0
    const presentMs = Math.abs(nowEpochMs - lastMs) <= sampleLagMs ? lastMs : nowEpochMs
    const untilEpochMs = Math.min(Date.parse(monthOf(fromEpochMs, 1)), presentMs)
    const gaps = gapsOf(recorded, { fromEpochMs, untilEpochMs })
    const days = Array.from({ length: Math.ceil((untilEpochMs - fromEpochMs) / dayMs) }, (_, index) => {
      const startMs = fromEpochMs + index * dayMs
      const endMs = Math.min(startMs + dayMs, untilEpochMs)
      const [day, noDataMs] = [dayOf(startMs), lengthWithin(gaps, startMs, endMs)]
      const counts = this.#byDay.get(day)
      return { day, noDataMs, figures: counts === undefined && noDataMs === endMs - startMs ? null : figuresOf(counts) }
    })
    const hosts = [...this.#bySite.keys()].filter((host) => host !== allListeners).sort()
    const sites = yield* mapSteps(hosts, (host) => ({ host, figures: figuresOf(this.#bySite.get(host)) }))
    const hasData = days.some(({ figures }) => figures !== null)
    return {
      month: this.#month,
      site: this.#site,
      fromEpochMs,
      untilEpochMs,
      totals: hasData ? figuresOf(this.#bySite.get(this.#site ?? allListeners)) : null,
      noDataMs: lengthWithin(gaps, fromEpochMs, untilEpochMs),
      gaps,
      missing,
      isTruncated: this.#isTruncated,
      days,
      sites: sites.sort((a, b) => b.figures.requests - a.figures.requests),
      failovers: joinFailovers(this.#failovers),
      incidents: joinIncidents(this.#incidents),
    }
  }
}

function figuresOf(counts: readonly number[] = []): Figures {
  const [requests = 0, clientErrors = 0, serverErrors = 0, bytesIn = 0, bytesOut = 0, timed = 0, firstByteUs = 0] =
    counts
  const redirectedOrRefused = counts[7] ?? 0
  const admitted = Math.max(serverErrors, requests - redirectedOrRefused)
  // Rounded down, so that errors never show as 100%.
  const availabilityPercent =
    admitted === 0 ? null : Math.floor(((admitted - serverErrors) * 100_000) / admitted) / 1000
  const meanLatencyMs = timed === 0 ? null : Math.round(firstByteUs / timed / 100) / 10
  return {
    availabilityPercent,
    requests,
    serverErrors,
    clientErrors,
    meanLatencyMs,
    bytesIn,
    bytesOut,
    redirectedOrRefused,
  }
}

/** @param recorded sorted, without overlaps */
function gapsOf(recorded: readonly Span[], { fromEpochMs, untilEpochMs }: Span): Span[] {
  const starts = [fromEpochMs, ...recorded.map((span) => span.untilEpochMs)]
  return starts
    .map((start, i) => ({
      fromEpochMs: Math.max(start, fromEpochMs),
      untilEpochMs: Math.min(recorded[i]?.fromEpochMs ?? Infinity, untilEpochMs),
    }))
    .filter((gap) => gap.untilEpochMs > gap.fromEpochMs)
}

const lengthWithin = (spans: readonly Span[], startMs: number, endMs: number): number =>
  spans.reduce(
    (sum, span) => sum + Math.max(0, Math.min(span.untilEpochMs, endMs) - Math.max(span.fromEpochMs, startMs)),
    0,
  )
