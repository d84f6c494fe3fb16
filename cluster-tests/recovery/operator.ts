/** An operator who knows nothing about the fault, and does only what `haechi recover` advises. */
import { serviceEnvironment, type LabNode } from '../lab/cluster.ts'
import type { CommandResult } from '../lab/network.ts'
import { ports } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import { readChanges } from './changes.ts'
import type { Site } from './site.ts'
import type { Observation, Step } from './verdict.ts'
import { isWhole, type Watcher } from './watcher.ts'

interface NextCommand {
  readonly on: string
  readonly argv: readonly string[]
  readonly confirm: readonly string[]
  readonly stop: readonly string[]
}

/** The output of `haechi recover --inspect --json`, as a script reads it. */
interface Advice {
  readonly situation: string
  readonly summary: string
  readonly lost: string
  readonly next: NextCommand | null
}

interface OperatorOptions {
  readonly site: Site
  readonly watcher: Watcher
  /** The members, in the order in which they are asked. */
  readonly asked: readonly LabNode[]
  /** The member whose history is kept after a fork. Undefined: the advised one. */
  readonly kept: LabNode | undefined
  readonly log: (line: string) => void
}

/** How long the operator watches before asking for advice, once all members listen. */
const patienceMs = 10_000
/** How long the cluster may stay incomplete without advice. */
const maxWaitMs = 60_000
/** More commands than this are a loop. */
const maxCommands = 5

function haechi(node: LabNode, ...args: string[]): Promise<CommandResult> {
  const env = { ...process.env, ...serviceEnvironment() }
  return node.host.exec(node.command('--dir', node.directory, ...args), { env, timeoutMs: 120_000 })
}

const lastLines = ({ code, stderr }: CommandResult): string =>
  `exit code ${code}: ${stderr.trim().split('\n').slice(-3).join(' ')}`

/** A member that is still starting would count as lost. One that cannot start at all ends the wait by its limit. */
async function untilListening(nodes: readonly LabNode[]): Promise<void> {
  const listens = async ({ host }: LabNode): Promise<boolean> =>
    (await host.exec(['ss', '-Hltn', `sport = :${ports.consensus}`])).stdout !== ''
  const allListen = async (): Promise<boolean> => (await Promise.all(nodes.map(listens))).every(Boolean)
  await waitFor('listening members', allListen, { timeoutMs: 30_000, everyMs: 500 }).catch(() => undefined)
}

async function inspect(node: LabNode): Promise<Advice> {
  const result = await haechi(node, 'recover', '--inspect', '--json')
  if (result.code === 0) return JSON.parse(result.stdout) as Advice
  return { situation: 'failed', summary: lastLines(result), lost: '', next: null }
}

async function carryOut(
  { site, watcher, kept, log }: OperatorOptions,
  advice: Advice,
  next: NextCommand,
): Promise<Step> {
  const { lab } = site
  const node = lab.node(next.on)
  const keepAt = next.argv.indexOf('--keep') + 1
  const argv = keepAt > 0 && kept !== undefined ? next.argv.with(keepAt, kept.name) : next.argv
  // A witness has no API to read its history from.
  const chosen = keepAt > 0 ? await readChanges(lab.node(argv[keepAt]!)).catch(() => undefined) : undefined
  const step = {
    command: `${next.on}: haechi ${argv.join(' ')}`,
    warnsOfLoss: advice.lost !== '',
    resolvesFork: keepAt > 0,
    wasServing: (await watcher.sample()).served !== undefined,
    ...(chosen === undefined ? {} : { chosen: chosen.changes }),
  }
  await site.powerOff(next.stop.filter((name) => name !== next.on).map((name) => lab.node(name)))
  if (next.stop.includes(next.on)) await site.stopService(node)
  if (argv[0] !== 'start') {
    const result = await haechi(node, ...argv, ...next.confirm)
    log(`${step.command}\n${result.stderr}${result.stdout}`)
    if (result.code !== 0) return { ...step, refusal: lastLines(result) }
  }
  await site.powerOn([node])
  await untilListening([node])
  await site.powerOn(lab.nodes())
  return step
}

/** Returns when the cluster is whole, or when no advice is left. */
export async function followAdvice(options: OperatorOptions): Promise<Omit<Observation, 'acknowledged'>> {
  const { site, watcher, asked, log } = options
  const steps: Step[] = []
  let waitingSinceMs = performance.now()
  for (let turn = 0; ; turn++) {
    await untilListening(asked)
    const { served, lack } = await watcher.until(isWhole, patienceMs)
    let node = asked[turn % asked.length]!
    let advice = await inspect(node)
    // A witness cannot show histories, and refers to a node.
    if (advice.next?.argv.includes('--inspect') === true) {
      node = site.lab.node(advice.next.on)
      advice = await inspect(node)
    }
    log(`${lack || 'the cluster is whole'}; advice on ${node.name}: ${JSON.stringify(advice)}`)
    const { situation, summary, next } = advice
    const seen = {
      served,
      steps,
      detail: `${lack || 'the status is green'}; ${node.name} says ${situation}: ${summary}`,
    }
    if (lack === '' && situation === 'healthy') return { ...seen, outcome: 'whole' }
    if (situation === 'nothing-left' || situation === 'keys-lost') return { ...seen, outcome: 'hopeless' }
    const isAtLimit = next === null ? performance.now() - waitingSinceMs > maxWaitMs : steps.length === maxCommands
    if (isAtLimit || situation === 'failed') return { ...seen, outcome: 'stuck' }
    if (next === null) continue
    const step = await carryOut(options, advice, next)
    steps.push(step)
    if (step.refusal !== undefined) return { ...seen, outcome: 'stuck' }
    waitingSinceMs = performance.now()
  }
}
