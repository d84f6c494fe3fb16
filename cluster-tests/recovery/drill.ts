/** The `recovery` drill: runs draws, with one lab for each layout, and reports each verdict as it comes. */
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { openLab } from '../lab/lab.ts'
import { copyDisk } from './disks.ts'
import { describeDraw, type Draw } from './draw.ts'
import { DrawRun, type DrawRecord } from './run.ts'
import { Site } from './site.ts'

export interface RecoveryOptions {
  readonly draws: readonly Draw[]
  /** The labs are named `NAME-three` and `NAME-pair`. */
  readonly name: string
  /** The commit that the members run instead of the working tree. */
  readonly baseline?: string | undefined
  /** Also logs each event of a draw. */
  readonly verbose?: boolean
  readonly log: (line: string) => void
}

export interface DrawResult extends DrawRecord {
  readonly draw: Draw
  readonly seconds: number
}

/** Saves the logs and the disks in a directory that outlives the lab, and returns it. */
function keepEvidence({ lab }: Site, { seed, number }: Draw, events: readonly string[]): string {
  const directory = mkdtempSync(join(tmpdir(), `haechi-recovery-${seed}-${number}-`))
  cpSync(dirname(lab.logFile('node1')), directory, { recursive: true })
  for (const node of lab.nodes()) copyDisk(node.directory, join(directory, node.name))
  writeFileSync(join(directory, 'events.log'), `${events.join('\n')}\n`)
  return directory
}

async function runDraw(site: Site, draw: Draw, { baseline, verbose, log }: RecoveryOptions): Promise<DrawResult> {
  const startMs = performance.now()
  const events: string[] = []
  const logEvent = (text: string): void => {
    events.push(`${new Date().toISOString()} ${text}`)
    if (verbose === true) log(`  ${events.at(-1)}`)
  }
  let record: DrawRecord
  try {
    const holder = await site.boot(draw.event === 'upgrade-finish')
    record = await new DrawRun(site, draw, holder, logEvent).run()
  } catch (error) {
    record = { violations: [{ rule: 'not-measured', text: (error as Error).message }], steps: [] }
  }
  await site.powerOff(site.lab.nodes())
  site.freeDisks()
  const seconds = Math.round((performance.now() - startMs) / 1000)
  const hasPassed = record.violations.length === 0
  const lines = [
    `${hasPassed ? 'ok' : 'not ok'} ${draw.number} (${seconds} s): ${describeDraw(draw)}`,
    ...record.steps.map(({ command }) => `advised: ${command}`),
    ...record.violations.map(({ rule, text }) => `${rule}: ${text}`),
  ]
  if (!hasPassed) {
    const release = baseline === undefined ? '' : ` --baseline ${baseline}`
    lines.push(`replay: npm run drill -- recovery --seed ${draw.seed} --only ${draw.number}${release}`)
    lines.push(`logs and disks: ${keepEvidence(site, draw, events)}`)
  }
  log(lines.join('\n    '))
  return { draw, seconds, ...record }
}

async function removeLabs(name: string): Promise<void> {
  for (const layout of ['three', 'pair']) await openLab({ name: `${name}-${layout}` }).destroy()
}

/** Returns the results in the order of the draws, and removes its labs. @throws Error if a lab cannot be built */
export async function recoveryDrill(options: RecoveryOptions): Promise<DrawResult[]> {
  const { draws, name, baseline } = options
  const sites: Partial<Record<Draw['layout'], Site>> = {}
  let removal: Promise<void> | undefined
  const cleanUp = (): Promise<void> => {
    for (const site of Object.values(sites)) site.close()
    return (removal ??= removeLabs(name))
  }
  const interrupted = (): void => void cleanUp().finally(() => process.exit(130))
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted)
  try {
    await removeLabs(name)
    const results: DrawResult[] = []
    for (const draw of draws) {
      if (removal !== undefined) break
      const site = (sites[draw.layout] ??= await Site.create(`${name}-${draw.layout}`, draw.layout, baseline))
      results.push(await runDraw(site, draw, options))
    }
    return results
  } finally {
    process.off('SIGINT', interrupted).off('SIGTERM', interrupted)
    await cleanUp()
  }
}
