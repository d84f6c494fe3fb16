/**
 * Scenario files: drills that an operator writes, with faults, targets, times, load and checks. Parses them, and
 * evaluates their checks against a report. Pure.
 */
import Type, { type Static } from 'typebox'
import { verbatim } from '../../messages/en/common.ts'
import { compile, ProblemList, type SchemaNode } from '../../node/config/schema/complete.ts'
import { readYaml } from '../../node/config/yaml/yaml.ts'
import { parseDuration } from '../../node/config/values/duration.ts'
import { closed, Name } from '../../node/config/schema/base/parts.ts'
import { labPaths, type LabPath } from '../lab/links.ts'
import { isFlawless, type Score } from '../lab/internet/score.ts'
import { datacenterFaults, siteFaults } from './datacenter-faults.ts'
import { faults, type FaultWords } from './faults.ts'
import type { DrillReport } from './report.ts'

export const scenarioFaults = { ...faults, ...datacenterFaults } as const
type FaultKind = keyof typeof scenarioFaults

/** A text such as `250ms` or `5s`, which `build` validates. */
const Duration = Type.String({ maxLength: 20 })
const DurationOr = (fallback: string) => Type.String({ maxLength: 20, default: fallback })

export type Target = 'holder' | 'standby' | 'witness'
const Member = Type.Union([Type.Literal('holder'), Type.Literal('standby'), Type.Literal('witness')])

const ScenarioFile = Type.Object(
  {
    drill: Name,
    lab: Type.Optional(Type.Literal('datacenter')),
    vips: Type.Optional(Type.Integer({ minimum: 2, maximum: 2000 })),
    runs: Type.Integer({ minimum: 1, maximum: 1000, default: 5 }),
    load: Type.Optional(
      Type.Object(
        {
          clients: Type.Integer({ minimum: 1, maximum: 10_000 }),
          pause: DurationOr('100ms'),
          sessions: Type.Optional(Type.Boolean()),
        },
        closed,
      ),
    ),
    internet: Type.Optional(Type.Boolean()),
    connections: Type.Optional(Type.Integer({ minimum: 1, maximum: 1000 })),
    faults: Type.Array(
      Type.Object(
        {
          kind: Type.Union(Object.keys(scenarioFaults).map((kind) => Type.Literal(kind))),
          target: Type.Union([Type.Literal('holder'), Type.Literal('standby'), Type.Literal('witness')], {
            default: 'holder',
          }),
          after: DurationOr('0s'),
          length: Type.Optional(Type.String({ maxLength: 40 })),
          from: Type.Optional(Member),
          direction: Type.Optional(Type.Union([Type.Literal('both'), Type.Literal('in'), Type.Literal('out')])),
          path: Type.Optional(Type.Union(labPaths.map((path) => Type.Literal(path)))),
          percent: Type.Optional(Type.Integer({ minimum: 1, maximum: 100 })),
          by: Type.Optional(Duration),
        },
        closed,
      ),
      { maxItems: 20 },
    ),
    checks: Type.Object(
      {
        blackoutP50: Type.Optional(Duration),
        blackoutP99: Type.Optional(Duration),
        blackoutMax: Type.Optional(Duration),
        dualHolder: DurationOr('0ms'),
        failedRequests: Type.Optional(Type.Integer({ minimum: 0, maximum: 1_000_000 })),
      },
      { ...closed, default: {} },
    ),
  },
  closed,
)

const reader = compile(ScenarioFile as unknown as SchemaNode)

/** The latest allowed event. The probe's trace holds ten minutes, including the rest of the run. */
const longestMs = 300_000

export interface ScenarioFault {
  readonly kind: FaultKind
  readonly target: Target
  /** From the instant of the run at which faults begin, milliseconds. */
  readonly afterMs: number
  /** The range from which each run draws a duration, log-uniformly. Undefined: until the probe or the fault ends. */
  readonly lengthMs: readonly [number, number] | undefined
  /** `from` is a role here, not a name. */
  readonly words: Omit<FaultWords, 'from'> & { readonly from?: Target }
}

/** Greatest values allowed; undefined: not checked. Milliseconds, and requests of one run. */
export interface Checks {
  readonly blackoutP50Ms: number | undefined
  readonly blackoutP99Ms: number | undefined
  readonly blackoutMaxMs: number | undefined
  readonly dualHolderMs: number
  readonly failedRequests: number | undefined
}

export interface Scenario {
  readonly name: string
  /** Set if it runs in the reference datacenter. */
  readonly datacenter?: { readonly vips: number | undefined }
  readonly runs: number
  readonly load: { readonly clients: number; readonly pauseMs: number; readonly sessions?: boolean } | undefined
  readonly faults: readonly ScenarioFault[]
  readonly checks: Checks
  /** Proxied TCP connections to each VIP that have to outlive the faults. */
  readonly connections?: number
  /** Internet clients run during all runs, and none of their requests may fail. */
  readonly internet?: true
}

export type ScenarioResult =
  | { readonly ok: true; readonly scenario: Scenario }
  /** One line each, beginning with the field: `faults/0/kind: …`. */
  | { readonly ok: false; readonly problems: readonly string[] }

/** Reads a file's text. Never throws. */
export function readScenario(text: string): ScenarioResult {
  const read = readYaml(text)
  if (!read.ok) {
    const problems = read.problems.map(({ line, field, message }) => `line ${line}: ${`${field} ${message}`.trim()}`)
    return { ok: false, problems }
  }
  const { value } = read
  const out = new ProblemList()
  const file = reader.read(value, '', out) as Static<typeof ScenarioFile>
  const scenario = out.problems.length === 0 ? build(file, out) : undefined
  if (scenario !== undefined && out.problems.length === 0) return { ok: true, scenario }
  return {
    ok: false,
    problems: out.problems.map(({ field, message }) => (field === '' ? message : `${field.slice(1)}: ${message}`)),
  }
}

/** Scenario files are read only on the command line, so their problems have no codes. */
function refuse(out: ProblemList, field: string, text: string): void {
  out.add(field, verbatim(text))
}

function build(file: Static<typeof ScenarioFile>, out: ProblemList): Scenario {
  const duration = (text: string, field: string): number => {
    const ms = parseDuration(text)
    if (ms === undefined || ms > longestMs)
      refuse(out, field, `expected a duration such as 250ms or 5s, at most 5m, found ${JSON.stringify(text)}`)
    return ms ?? 0
  }
  const range = (text: string, field: string): readonly [number, number] => {
    const [least, greatest = least, ...more] = text.split(' to ').map((part) => duration(part, field))
    if (more.length > 0 || greatest! < least! || least === 0)
      refuse(out, field, `expected a duration such as 5s, or two such as 1s to 60s, found ${JSON.stringify(text)}`)
    return [least!, greatest!]
  }
  const optional = (text: string | undefined, field: string): number | undefined =>
    text === undefined ? undefined : duration(text, field)
  const list = file.faults.map((fault, i): ScenarioFault => ({
    kind: fault.kind as FaultKind,
    target: fault.target,
    afterMs: duration(fault.after, `/faults/${i}/after`),
    lengthMs: fault.length === undefined ? undefined : range(fault.length, `/faults/${i}/length`),
    words: {
      ...(fault.from === undefined ? {} : { from: fault.from }),
      ...(fault.direction === undefined ? {} : { direction: fault.direction }),
      ...(fault.path === undefined ? {} : { path: fault.path as LabPath }),
      ...(fault.percent === undefined ? {} : { percent: fault.percent }),
      ...(fault.by === undefined ? {} : { byMs: clockOrDelay(fault.by, `/faults/${i}/by`, out) }),
    },
  }))
  checkFaults(list, out)
  if (file.lab === undefined) {
    if (file.vips !== undefined) refuse(out, '/vips', 'needs lab: datacenter')
    for (const [i, { kind, words }] of list.entries()) {
      if (kind in datacenterFaults || words.path?.startsWith('server') === true)
        refuse(out, `/faults/${i}`, 'needs lab: datacenter')
    }
  }
  const { checks } = file
  return {
    name: file.drill,
    ...(file.lab === undefined ? {} : { datacenter: { vips: file.vips } }),
    runs: file.runs,
    load: file.load && {
      clients: file.load.clients,
      pauseMs: duration(file.load.pause, '/load/pause'),
      ...(file.load.sessions === true ? { sessions: true } : {}),
    },
    faults: list,
    ...(file.internet === true && { internet: true }),
    ...(file.connections === undefined ? {} : { connections: file.connections }),
    checks: {
      blackoutP50Ms: optional(checks.blackoutP50, '/checks/blackoutP50'),
      blackoutP99Ms: optional(checks.blackoutP99, '/checks/blackoutP99'),
      blackoutMaxMs: optional(checks.blackoutMax, '/checks/blackoutMax'),
      dualHolderMs: duration(checks.dualHolder, '/checks/dualHolder'),
      failedRequests: checks.failedRequests,
    },
  }
}

/** A clock may be wrong by more than a run lasts. */
function clockOrDelay(text: string, field: string, out: ProblemList): number {
  const ms = parseDuration(text)
  if (ms === undefined || ms === 0 || ms > 87_600 * 3600_000)
    refuse(out, field, `expected a duration such as 500ms or 2h, found ${JSON.stringify(text)}`)
  return ms ?? 0
}

const nameInFiles = (word: string): string => (word === 'byMs' ? 'by' : word)

function checkFaults(list: readonly ScenarioFault[], out: ProblemList): void {
  if (list.length === 0) refuse(out, '/faults', 'expected at least one fault')
  for (const [i, fault] of list.entries()) {
    const field = `/faults/${i}`
    const { kind, target, afterMs, words } = fault
    const lengthMs = fault.lengthMs?.[1]
    const { heeds = [] }: { readonly heeds?: readonly string[] } = scenarioFaults[kind]
    for (const word of Object.keys(words)) {
      if (!heeds.includes(word))
        refuse(
          out,
          `${field}/${nameInFiles(word)}`,
          `${kind} knows no such thing${heeds.length === 0 ? '' : `, only ${heeds.map(nameInFiles).join(' and ')}`}`,
        )
    }
    if (words.from === target) refuse(out, `${field}/from`, `the ${target} is the target itself`)
    if (lengthMs !== undefined && !('end' in scenarioFaults[kind]))
      refuse(out, `${field}/length`, `${kind} is over by itself; leave the length out`)
    if (kind === 'crash' && target === 'witness')
      refuse(out, `${field}/target`, 'a witness has no data plane to crash; use kill')
    if (kind in datacenterFaults && target === 'witness')
      refuse(out, `${field}/target`, `${kind} applies to the holder or the standby`)
    if (kind === 'hand-over' && target !== 'holder') refuse(out, `${field}/target`, 'only the holder can hand over')
    if (afterMs + (lengthMs ?? 0) > longestMs) refuse(out, field, 'ends later than 5m after the beginning')
    // Faults on one node may not overlap: a killed node cannot be frozen, and one repair would end both.
    const earlier = list.findIndex(
      (other, j) =>
        j !== i &&
        (kind in siteFaults || other.kind in siteFaults ? other.kind === kind : other.target === target) &&
        (other.afterMs < afterMs || (other.afterMs === afterMs && j < i)) &&
        'end' in scenarioFaults[other.kind] &&
        other.afterMs + (other.lengthMs?.[1] ?? Infinity) >= afterMs,
    )
    if (earlier >= 0)
      refuse(out, field, `begins before faults/${earlier} on the same target is over; give that one a shorter length`)
  }
}

export interface Verdict {
  readonly check: string
  /** What was measured; null when nothing was. */
  readonly found: number | null
  readonly atMost: number
  readonly ok: boolean
}

/**
 * Every check of the scenario against what was measured. `unserved`: clients of the load without a response at the end.
 */
export function judgeScenario(
  checks: Checks,
  report: DrillReport,
  unserved: number | undefined,
  failedOfLoad?: number,
): readonly Verdict[] {
  const verdict = (check: string, found: number | undefined, atMost: number | undefined): Verdict[] =>
    atMost === undefined ? [] : [{ check, found: found ?? null, atMost, ok: found !== undefined && found <= atMost }]
  return [
    ...verdict('blackout p50, ms', report.blackout_ms?.p50, checks.blackoutP50Ms),
    ...verdict('blackout p99, ms', report.blackout_ms?.p99, checks.blackoutP99Ms),
    ...verdict('blackout max, ms', report.blackout_ms?.max, checks.blackoutMaxMs),
    ...verdict('two holders, ms', report.dual_holder_ms?.max, checks.dualHolderMs),
    ...verdict(
      'answers of a node that was replaced',
      report.dual_http_answers,
      checks.dualHolderMs === 0 ? 0 : undefined,
    ),
    ...verdict(
      'failed requests of a run',
      report.measured === 0 ? undefined : report.failed_requests.max,
      checks.failedRequests,
    ),
    // The load spans all runs, so only a limit of zero failures can be checked for it.
    ...verdict(
      'failed requests of the load',
      failedOfLoad,
      failedOfLoad !== undefined && checks.failedRequests === 0 ? 0 : undefined,
    ),
    ...verdict('clients not served at the end', unserved, unserved === undefined ? undefined : 0),
  ]
}

export function judgeInternet(scores: readonly Score[]): Verdict {
  const found = scores.flatMap(({ failures }) => failures).length
  return { check: 'failed or cut requests of internet clients', found, atMost: 0, ok: isFlawless(scores) }
}

/** One line for each check. */
export function verdictsInWords(verdicts: readonly Verdict[]): string {
  return verdicts
    .map(
      ({ check, found, atMost, ok }) =>
        `${ok ? 'ok    ' : 'not ok'}  ${check}: ${found ?? 'not measured'}, at most ${atMost}`,
    )
    .join('\n')
}
