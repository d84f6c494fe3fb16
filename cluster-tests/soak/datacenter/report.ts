/** Turns the observations of the datacenter soak into its report. */
import { monotonicMs } from '../../drills/measure/clock.ts'
import { scoreSummary, type Score } from '../../lab/internet/score.ts'
import type { Observers } from './observers.ts'
import { failuresOf, greenTimeOf, isExcused, isFlat, outageOf, quartersOf, type Episode } from './verdict.ts'
import type { Writers } from './writers.ts'

interface Observations {
  readonly startMs: number
  readonly episodes: readonly Episode[]
  readonly observers: Observers
  readonly writers: Writers
  readonly internet: readonly Score[]
  readonly violations: readonly string[]
  readonly certificates: number
}

export type DatacenterReport = ReturnType<typeof reportOf>

/** A shorter run has not reached its steady memory by the second quarter. */
const memoryFromMinutes = 30
const maxPrinted = 40

export function reportOf({ startMs, episodes, observers, writers, internet, certificates, ...found }: Observations) {
  const { anomalies, greenMs } = observers
  const minutes = Math.round((monotonicMs() - startMs) / 60_000)
  const when = (atMs: number): string => {
    const last = episodes.findLast(({ beginMs }) => beginMs <= atMs)
    return `${((atMs - (last?.beginMs ?? startMs)) / 1000).toFixed(1)} s after ${last?.name ?? 'the start'}`
  }
  const rounds = episodes.map((episode) => ({
    fault: episode.name,
    failed_requests: failuresOf(episode, anomalies).length,
    outage_ms: Math.round(outageOf(episode, anomalies)),
    green_ms: Math.round(greenTimeOf(episode, anomalies, greenMs)),
    redundant_after_s: Math.round((episode.endMs - episode.beginMs) / 1000),
  }))
  const memory = [...observers.memory].map(([name, samples]) => [name, quartersOf(samples)] as const)
  const violations = [
    ...found.violations,
    ...Array.from(observers.ended, (name) => `${name} ended`),
    ...writers.lost.map((name) => `the acknowledged change ${name} was lost`),
    ...memory
      .filter(([, mib]) => minutes >= memoryFromMinutes && !isFlat(mib))
      .map(([name]) => `${name} keeps growing`),
    ...rounds
      .filter(({ green_ms }, at) => green_ms > episodes[at]!.detectionMs)
      .map(({ fault, green_ms }) => `${fault}: the status showed served traffic ${green_ms} ms into the outage`),
    ...writers.failures
      .filter(({ fromMs, toMs }) => !episodes.some(({ beginMs, endMs }) => toMs >= beginMs && fromMs <= endMs))
      .map(({ fromMs, detail }) => `${when(fromMs)}: ${detail}`),
    ...anomalies
      .filter((anomaly) => !isExcused(anomaly, episodes))
      .map(({ sentMs, kind, detail }) => `${when(sentMs)}: ${kind}: ${detail}`),
    ...internet
      .flatMap(({ failures }) => failures)
      .filter(
        ({ previousMs, doneMs, detail }) =>
          !isExcused({ kind: 'failed', sentMs: previousMs, doneMs, detail }, episodes),
      )
      .map(({ doneMs, detail }) => `${when(doneMs)}: internet clients, ${detail}`),
  ]
  return {
    verdict: violations.length === 0 ? ('pass' as const) : ('fail' as const),
    minutes,
    requests: observers.requests,
    failed_requests: anomalies.filter(({ kind }) => kind === 'failed').length,
    internet_clients: internet.length === 0 ? 'not measured' : scoreSummary(internet),
    processor_busy: observers.cpuUse(),
    longest_visitor_stall_ms: Math.round(observers.longestStallMs),
    visitor_stalls: observers.stalls.map(({ atMs, lengthMs }) => `${when(atMs)}: ${Math.round(lengthMs)} ms`),
    certificates_issued: certificates,
    changes: writers.acknowledged,
    failed_changes: writers.failures.length,
    memory_mib_by_quarter: memory.map(([name, mib]) => `${name}: ${mib.join(', ')}`),
    rounds,
    violation_count: violations.length,
    violations: violations.slice(0, maxPrinted),
    details: {
      violations,
      episodes,
      anomalies,
      internet,
      writeFailures: writers.failures,
      memory: Object.fromEntries(observers.memory),
    },
  }
}
