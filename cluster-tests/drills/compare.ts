/**
 * `npm run drill -- compare`: the same faults against the cluster and against keepalived, on the same hosts, by the
 * same probe. Fault by fault the systems take turns, and only one of them runs at a time.
 */
import type { Lab } from '../lab/lab.ts'
import { comparable, type Drill } from './drills.ts'
import type { DrillNode, DrillSystem } from './faults.ts'
import { KeepalivedPair, type PairProxy } from './keepalived.ts'
import { seededRandom } from './measure/random.ts'
import {
  columns,
  drillReport,
  figure,
  passes,
  runInWords,
  waitingInWords,
  worstWaiting,
  type DrillReport,
} from './report.ts'
import { runDrill } from './run.ts'
import type { RunResult } from './measure/figures.ts'

/** keepalived's advertisement intervals: its default, and a tenth of it. */
export const advertSeconds: readonly number[] = [1, 0.1]
/** Greatest wait before a fault: the longest interval between two adverts. */
const maxPhaseMs = 1000

export interface Compared {
  /** `Haechi`, or `keepalived, advert 1 s`. */
  readonly system: string
  readonly drills: readonly DrillReport[]
}

export interface CompareOptions {
  readonly lab: Lab
  /** Runs of each fault against each system. */
  readonly runs: number
  readonly random: () => number
  /** The faults to run; empty: all that both systems support. */
  readonly only: readonly string[]
  /** A subset of `advertSeconds`. */
  readonly adverts: readonly number[]
  /** The proxy that runs beside keepalived. */
  readonly proxy: PairProxy
  /** Clients that only wait. */
  readonly waiting: number
  readonly log: (line: string) => void
}

/** Leaves the lab as it found it: with a cluster that serves. */
export async function compare(options: CompareOptions): Promise<readonly Compared[]> {
  const { lab, runs, random, only, adverts, proxy, waiting, log } = options
  const pair = new KeepalivedPair(lab, proxy)
  const reports = new Map<string, DrillReport[]>()
  // The same phases for all systems.
  const phases = Array.from({ length: runs }, () => Math.round(random() * maxPhaseMs))
  const measure = async (name: string, system: DrillSystem<DrillNode>, drill: Drill<DrillNode>): Promise<void> => {
    log(`${drill.name}, ${name}`)
    const results: RunResult[] = []
    for (const [i, phaseMs] of phases.entries()) {
      const result = await runDrill({
        lab,
        system,
        drill,
        run: i + 1,
        phaseMs,
        waiting,
        random: seededRandom(i),
        mayStayAway: system === pair,
      })
      results.push(result)
      log(`  ${runInWords(result)}`)
    }
    const drills = reports.get(name) ?? []
    reports.set(name, [...drills, drillReport(drill.name, drill.what, results)])
  }
  for (const drill of comparable.filter(({ name }) => only.length === 0 || only.includes(name))) {
    for (const node of lab.nodes()) await node.stop()
    for (const advert of adverts) {
      try {
        await pair.start(advert)
        await measure(`keepalived${proxy === 'haproxy' ? ' with HAProxy' : ''}, advert ${advert} s`, pair, drill)
      } finally {
        await pair.end()
      }
    }
    for (const node of lab.nodes()) node.launch()
    await measure('Haechi', lab, drill)
  }
  return [...reports].map(([system, drills]) => ({ system, drills })).toReversed()
}

/** Passes if every run was measured, and two Haechi nodes never held the VIP at once. */
export function comparePasses(compared: readonly Compared[]): boolean {
  return compared.every(({ system, drills }) =>
    system === 'Haechi' ? passes(drills) : drills.every((drill) => drill.measured === drill.runs),
  )
}

/** One line for each fault and system, milliseconds. `>`: it had not ended when the probe did. */
export function compareTable(compared: readonly Compared[]): string {
  const rows = [
    [
      'fault',
      'system',
      'runs',
      'blackout_ms min',
      'p50',
      'max',
      'dual_holder_ms min',
      'p50',
      'max',
      'failed',
      'waiting clients reset',
    ],
  ]
  for (const { name } of comparable) {
    for (const { system, drills } of compared) {
      const drill = drills.find((drill) => drill.drill === name)
      if (drill === undefined) continue
      const away = drill.details.some((run) => run.ok && run.details.blackout_open)
      const dual = drill.details.some((run) => run.ok && run.details.dual_holder_open)
      const three = (summary: DrillReport['blackout_ms'], open: boolean): string[] =>
        summary === null
          ? ['-', '-', '-']
          : [summary.min, summary.p50, summary.max].map((value) => `${open && value > 0 ? '>' : ''}${figure(value)}`)
      rows.push([
        name,
        system,
        drill.measured === drill.runs ? String(drill.runs) : `${drill.measured} of ${drill.runs}`,
        ...three(drill.blackout_ms, away),
        ...three(drill.dual_holder_ms, dual),
        String(drill.failed_requests.total),
        waitingInWords(worstWaiting(drill)),
      ])
    }
  }
  return columns(rows, 2)
}
