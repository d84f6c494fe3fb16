/** The `placement` drill: runs draws in one or more labs, and reports each verdict as it comes. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createLab, openLab } from '../lab/lab.ts'
import { checkOut } from '../release/checkout.ts'
import { describeDraw, faultKinds, scopesOf, usedServices, type Draw, type FaultKind } from './draw.ts'
import { DrawRun, type DrawRecord } from './run.ts'
import { Site } from './site.ts'
import { verdictOf, type Observation, type Verdict } from './verdict.ts'

export interface PlacementOptions {
  readonly draws: readonly Draw[]
  /** The labs are named `NAME-1` and so on. */
  readonly name: string
  readonly parallel: number
  /** The commit that the nodes run instead of the working tree. */
  readonly baseline?: string | undefined
  readonly log: (line: string) => void
}

export interface DrawResult extends Verdict {
  readonly draw: Draw
  readonly seconds: number
  readonly observation?: Observation
  /** Why the draw could not be measured. */
  readonly error?: string
}

export const hasPassed = ({ violations, error }: DrawResult): boolean => violations.length === 0 && error === undefined

const labNames = ({ name, parallel, draws }: PlacementOptions): string[] =>
  Array.from({ length: Math.min(parallel, draws.length) }, (_, at) => `${name}-${at + 1}`)

/** Returns the directory, which outlives the lab. */
function keepEvidence({ lab }: Site, { seed, number }: Draw, record: DrawRecord | undefined): string {
  const directory = mkdtempSync(join(tmpdir(), `haechi-placement-${seed}-${number}-`))
  cpSync(dirname(lab.logFile('node1')), directory, { recursive: true })
  if (record !== undefined) writeFileSync(join(directory, 'record.json'), JSON.stringify(record, null, 2))
  return directory
}

/** The scopes with clients that could not be measured on another node. */
const uncompared = ({ draw: { layout }, observation }: DrawResult): string[] =>
  scopesOf(layout).filter(
    (scope) =>
      usedServices(layout, scope).length > 0 &&
      observation?.scopes.find(({ name }) => name === scope)?.alternatives.length === 0,
  )

async function runDraw(site: Site, draw: Draw, { baseline, log }: PlacementOptions): Promise<DrawResult> {
  const startMs = performance.now()
  let record: DrawRecord | undefined
  let found: Omit<DrawResult, 'draw' | 'seconds'>
  try {
    record = await new DrawRun(site, draw).run()
    found = { ...verdictOf(draw, record.observation), observation: record.observation }
  } catch (error) {
    found = { violations: [], notChecked: [], excused: [], error: (error as Error).message }
  }
  await site.stop()
  const result = { draw, seconds: Math.round((performance.now() - startMs) / 1000), ...found }
  const lines = [
    `${hasPassed(result) ? 'ok' : 'not ok'} ${draw.number} (${result.seconds} s): ${describeDraw(draw)}`,
    ...result.violations.map(({ rule, text }) => `${rule}: ${text}`),
    ...result.excused.map((kind) => `${kind} failed clients, and the status listed its probe as not checked`),
    ...uncompared(result).map((scope) => `${scope} could not be measured on the other node`),
  ]
  if (result.error !== undefined) lines.push(`not measured: ${result.error}`)
  if (!hasPassed(result)) {
    const release = baseline === undefined ? '' : ` --baseline ${baseline}`
    lines.push(`replay: npm run drill -- placement --seed ${draw.seed} --only ${draw.number}${release}`)
    lines.push(`logs: ${keepEvidence(site, draw, record)}`)
  }
  log(lines.join('\n    '))
  return result
}

export async function removeLabs(options: PlacementOptions): Promise<void> {
  for (const name of labNames(options)) await openLab({ name }).destroy()
}

/** Returns the results in the order of the draws, and removes its labs. @throws Error if a lab cannot be built */
export async function placementDrill(options: PlacementOptions): Promise<DrawResult[]> {
  const { baseline, draws } = options
  const scratch = mkdtempSync(join(tmpdir(), 'haechi-placement-'))
  try {
    await removeLabs(options)
    mkdirSync(join(scratch, 'release'))
    const checkout = baseline === undefined ? undefined : checkOut(baseline, join(scratch, 'release'))
    const sites: Site[] = []
    for (const name of labNames(options)) {
      const site = new Site(await createLab({ name, kind: 'datacenter' }), scratch)
      for (const node of site.lab.nodes()) node.checkout = checkout
      await site.startMembers()
      if (sites.push(site) === 1) await site.formCluster()
    }
    const queue = [...draws]
    const results: DrawResult[] = []
    const work = async (site: Site): Promise<void> => {
      for (let draw = queue.shift(); draw !== undefined; draw = queue.shift())
        results.push(await runDraw(site, draw, options))
    }
    await Promise.all(sites.map(work))
    return results.toSorted((a, b) => a.draw.number - b.draw.number)
  } finally {
    await removeLabs(options)
    rmSync(scratch, { recursive: true, force: true })
  }
}

/** The score, and a row for each setting and kind of fault that was drawn. */
export function summaryOf(results: readonly DrawResult[]): string {
  const count = (isCounted: (result: DrawResult) => boolean): number => results.filter(isCounted).length
  const rules = new Set(results.flatMap(({ violations }) => violations.map(({ rule }) => rule)))
  const row = ([name, ...cells]: readonly (string | number)[]): string =>
    String(name).padEnd(18) + cells.map((cell) => String(cell).padStart(13)).join('')
  const has = ({ draw }: DrawResult, kind: FaultKind): boolean => draw.faults.some((fault) => fault.kind === kind)
  const kinds = faultKinds
    .filter((kind) => results.some((result) => has(result, kind)))
    .map((kind) => [
      kind,
      count((result) => has(result, kind)),
      count((result) => has(result, kind) && result.violations.length > 0),
      count(({ notChecked }) => notChecked.includes(kind)),
      count(({ excused }) => excused.includes(kind)),
    ])
  const settingsOf = ({ draw: { layout } }: DrawResult): string[] => [
    `by ${layout.binding}`,
    layout.learning,
    layout.network,
    ...(layout.isImported ? ['imported'] : []),
  ]
  const settings = [...new Set(results.flatMap(settingsOf))]
    .toSorted()
    .map((name) => [
      name,
      count((result) => settingsOf(result).includes(name)),
      count((result) => settingsOf(result).includes(name) && result.violations.length > 0),
    ])
  return [
    ...[['setting', 'draws', 'violations'], ...settings].map(row),
    '',
    ...[['fault', 'draws', 'violations', 'not checked', 'excused'], ...kinds].map(row),
    '',
    ...[...rules].map((rule) => `${rule}: ${count(({ violations }) => violations.some((one) => one.rule === rule))}`),
    `not measured: ${count(({ error }) => error !== undefined)}; measured in part: ${count((result) => uncompared(result).length > 0)}`,
    `${count(hasPassed)} of ${results.length} draws passed`,
  ].join('\n')
}
