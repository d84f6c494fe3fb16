/** The `grey` drill: runs of grey failures in the reference datacenter, checked against their time bounds. */
import { checkpoint } from '../lab/checkpoint.ts'
import type { Outcome } from './apply-under-kill.ts'
import { casesNamed, greyCases } from './grey-cases.ts'
import { recentLogs, runGreyCase, type GreyRunOptions } from './grey-run.ts'
import { missedBounds, wrongBehaviour, type GreyFigures } from './grey-verdict.ts'

interface GreyDrillOptions extends GreyRunOptions {
  readonly runs: number
  /** Names of cases, sets or faults. Empty: all. */
  readonly only: readonly string[]
  readonly log: (line: string) => void
}

interface Run extends Partial<GreyFigures> {
  readonly case: string
  readonly problems: readonly string[]
}

const columns = ['recovery_ms', 'moves', 'dual_holder_ms', 'alarm_ms', 'redundancy_lost_ms'] as const

function table(runs: readonly Run[]): string {
  const rows = [['case', 'passed', ...columns]]
  for (const [name, own] of Map.groupBy(runs, (run) => run.case)) {
    const ranges = columns.map((column) => {
      const values = own.flatMap((run) => run[column] ?? [])
      return values.length === 0 ? '-' : [...new Set([Math.min(...values), Math.max(...values)])].join(' to ')
    })
    rows.push([name, `${own.filter(({ problems }) => problems.length === 0).length} of ${own.length}`, ...ranges])
  }
  const width = (column: number): number => Math.max(...rows.map((row) => row[column]!.length))
  return rows
    .map((row) =>
      row
        .map((cell, i) => cell.padEnd(width(i)))
        .join('  ')
        .trimEnd(),
    )
    .join('\n')
}

export async function greyDrill(options: GreyDrillOptions): Promise<Outcome> {
  const { lab, only, log } = options
  // Otherwise a run would inherit the alarms and the back-off of the one before.
  const restart = await checkpoint(lab)
  const runs: Run[] = []
  for (const wanted of only.length === 0 ? greyCases : new Set(only.flatMap(casesNamed))) {
    for (let run = 1; run <= (wanted.set === 'flapping' || wanted.set === 'steady' ? 1 : options.runs); run++) {
      await restart()
      const result = await runGreyCase(wanted, options).then(
        (found) => ({ ...found, problems: [...wrongBehaviour(wanted, found), ...missedBounds(wanted, found)] }),
        (error: Error) => ({ problems: [`not measured: ${error.message}`] }),
      )
      runs.push({ case: wanted.name, ...result })
      const isOk = result.problems.length === 0
      log(`${isOk ? 'ok' : 'not ok'} ${wanted.name} ${run}: ${JSON.stringify(result)}`)
      if (!isOk) log(recentLogs(lab))
    }
  }
  const report = { vips: options.document.vips.length, runs }
  return { pass: runs.every(({ problems }) => problems.length === 0), text: table(runs), report }
}
