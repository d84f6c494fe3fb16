/** The score of a run: one row for each event name and system. Counts are sums, and times and peaks are the highest. Pure. */
import { kinds, namesOf } from './draw.ts'
import type { EventResult } from './drill.ts'
import type { Figures } from './figures.ts'

type Column = (all: readonly Figures[]) => number | string

const sum =
  (read: (figures: Figures) => number): Column =>
  (all) =>
    all.reduce((total, figures) => total + read(figures), 0)
const longest =
  (read: (figures: Figures) => number): Column =>
  (all) =>
    Math.max(...all.map(read))

function resetColumn(all: readonly Figures[]): number | string {
  if (all.some(({ resetMs }) => resetMs === undefined)) return '-'
  return all.some(({ resetMs }) => resetMs === null) ? 'never' : Math.max(...all.map(({ resetMs }) => resetMs!))
}

const columns: Readonly<Record<string, Column>> = {
  requests: sum(({ requests }) => requests),
  kept: sum(({ kept }) => kept),
  broken: sum(({ broken }) => broken),
  lost: sum(({ lost }) => lost),
  failed: sum(({ failed }) => failed),
  failedAfter: sum(({ failedAfter }) => failedAfter),
  serverErrors: sum(({ serverErrors }) => serverErrors),
  moved: sum(({ moved }) => moved),
  postedTwice: sum(({ postedTwice }) => postedTwice),
  onBackup: sum(({ onBackup }) => onBackup),
  memberPeak: longest(({ memberPeak }) => memberPeak),
  sourcePeak: longest(({ sourcePeak }) => sourcePeak),
  waitMs: longest(({ waitMs }) => waitMs),
  outageMs: longest(({ outageMs }) => outageMs),
  vipMoves: sum(({ vipMoves }) => vipMoves),
  alarms: sum(({ alarms }) => alarms.length),
  twoHoldersMs: longest(({ twoHoldersMs }) => twoHoldersMs),
  resetMs: resetColumn,
}

export function scoreTable(results: readonly EventResult[]): string {
  const rows: string[][] = [['kind', 'event', 'system', 'passed', ...Object.keys(columns)]]
  for (const name of kinds.flatMap(namesOf)) {
    const own = results.filter(({ event }) => event.name === name)
    for (const system of Object.keys(own[0]?.figures ?? {})) {
      const { event, problems } = own[0]!
      const passed = own.filter((result) => result.problems[system]?.length === 0).length
      const all = own.map(({ figures }) => figures[system]!)
      const cells = Object.values(columns).map((column) => String(column(all)))
      const score = system in problems ? `${passed} of ${own.length}` : '-'
      rows.push([event.isControl ? 'control' : event.kind, name, system, score, ...cells])
    }
  }
  const widths = rows[0]!.map((_, i) => Math.max(...rows.map((row) => row[i]!.length)))
  const line = (row: readonly string[]): string => row.map((cell, i) => cell.padEnd(widths[i]!)).join('  ')
  return rows.map((row) => line(row).trimEnd()).join('\n')
}
