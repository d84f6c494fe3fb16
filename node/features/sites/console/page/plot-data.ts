/** Turns the counts of a site's steps into rates per second and means. Pure. */
import type { PlotData } from '../../../../../webui/src/overview/TrafficPlot.tsx'
import type { SiteTraffic } from '../../api-schemas.ts'

/** Steps before the recording began are gaps. The first and the last step count for the time that they cover. */
export function plotData({ fromEpochMs, untilEpochMs, sinceEpochMs, stepMs, values }: SiteTraffic): PlotData {
  const atEpochMs = values.requests.map((_, i) => fromEpochMs + i * stepMs)
  const seconds = atEpochMs.map((at) => (Math.min(at + stepMs, untilEpochMs) - Math.max(at, sinceEpochMs ?? 0)) / 1000)
  const rates = Object.entries(values).map(
    ([figure, counts]) => [figure, counts.map((count, i) => (seconds[i]! > 0 ? count / seconds[i]! : null))] as const,
  )
  const cacheHitRatio = values.cacheHits.map((hits, i) => {
    const lookups = hits + values.cacheMisses[i]!
    return lookups === 0 ? null : hits / lookups
  })
  const latency = values.timedResponses.map((count, i) => (count === 0 ? null : values.firstByteUs[i]! / 1000 / count))
  return {
    atEpochMs,
    values: { ...Object.fromEntries(rates), cacheHitRatio, latency },
    events: [],
    fromEpochMs,
    untilEpochMs,
    isLive: false,
  }
}
