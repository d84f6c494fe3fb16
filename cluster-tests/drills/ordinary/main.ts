/** `npm run drill -- ordinary`. Exit code 0: the judged system passed every event; 1: it did not; 2: wrong usage. */
import { randomInt } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { findProgram } from '../../../testing/find-program.ts'
import { Teardowns } from '../../lab/program.ts'
import { unavailableReason } from '../../release/checkout.ts'
import { machine } from '../report.ts'
import { peerName, treeName } from './contestant.ts'
import { describeEvent, drawRounds, kinds, namesOf, type Round } from './draw.ts'
import { ordinaryDrill, type EventResult } from './drill.ts'
import { scoreTable } from './table.ts'

const usage: string = `Usage: npm run drill -- ordinary [options]
Plays harmless events against Haechi and against keepalived with HAProxy, and fails if Haechi's clients are worse off.
  --seed S       draws the events and the clients' schedule (default: random)
  --events N     harmless events; controls are added (default 19, which covers all harmless ones)
  --only NAME    one kind of event, or one event:
${kinds.map((kind) => `                   ${kind}: ${namesOf(kind).join(', ')}`).join('\n')}
  --replay N,M   play only the events with these numbers
  --systems A,B  tree, peer (keepalived with HAProxy) or commits (default tree,peer); the first Haechi decides the exit code
  --watch S      seconds for which the clients continue after the machine events (default 300)
  --json FILE    the figures of every event
  --name LAB     prefix of the labs' names (default: ordinary and the process id)
`

const log = (line: string): void => void process.stderr.write(`${line}\n`)

/** What the run lacks on this machine. */
function missingFor(rounds: readonly Round[], systems: readonly string[]): string[] {
  const software = new Set(rounds.flat().flatMap(({ sites }) => sites.map((site) => site.software)))
  const programs = [
    'socat',
    'openssl',
    ...(systems.includes(peerName) ? ['keepalived', 'haproxy'] : []),
    ...(software.has('gunicorn') ? ['gunicorn'] : []),
    ...(software.has('apache') ? ['apache2'] : []),
  ]
  return [
    ...programs.filter((name) => findProgram(name) === undefined).map((name) => `${name} is not installed`),
    ...systems
      .filter((name) => name !== peerName && name !== treeName)
      .flatMap((name) => unavailableReason(name) ?? []),
  ]
}

function failures(results: readonly EventResult[], system: string, command: string): string[] {
  return results.flatMap(({ event, problems, figures }) => {
    const own = problems[system] ?? []
    if (own.length === 0) return []
    const replay = `${command} --systems ${system},${peerName} --replay ${event.number} --watch 0`
    const details = [...figures[system]!.breaks, ...figures[system]!.failures, replay]
    return [[`${system} fails ${describeEvent(event)}: ${own.join('; ')}`, ...details].join('\n    ')]
  })
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seed: { type: 'string', default: String(randomInt(2 ** 31)) },
      events: { type: 'string', default: '19' },
      only: { type: 'string' },
      replay: { type: 'string' },
      systems: { type: 'string', default: `${treeName},${peerName}` },
      watch: { type: 'string', default: '300' },
      json: { type: 'string' },
      name: { type: 'string', default: `ordinary${process.pid}` },
      help: { type: 'boolean', default: false },
    },
  })
  const { only } = values
  const [seed, count, watchMs] = [Number(values.seed), Number(values.events), Number(values.watch) * 1000]
  const systems = [...new Set(values.systems.split(','))]
  const haechis = systems.filter((name) => name !== peerName)
  const isKnown = only === undefined || kinds.some((kind) => [kind, ...namesOf(kind)].some((name) => name === only))
  const isUsable = isKnown && Number.isInteger(seed) && Number.isInteger(count) && count > 0 && watchMs >= 0
  const replayed = values.replay?.split(',').map(Number)
  const rounds = (isUsable ? drawRounds(seed, count, only) : [])
    .map((round) => round.filter(({ number }) => replayed?.includes(number) ?? true))
    .filter((round) => round.length > 0)
  if (values.help || rounds.length === 0 || haechis.length === 0) {
    process.stderr.write(usage)
    return values.help ? 0 : 2
  }
  const missing = missingFor(rounds, systems)
  if (missing.length > 0) throw new Error(missing.join('\n'))

  const command = `npm run drill -- ordinary --seed ${seed} --events ${count}${only === undefined ? '' : ` --only ${only}`}`
  log(command)
  const owner = new Teardowns()
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.on(signal, () => void owner.end().finally(() => process.exit(130)))
  try {
    const results = await ordinaryDrill(owner, { rounds, systems, labName: values.name, watchMs, log })
    const failed = haechis.map((system) => failures(results, system, command))
    const scores = haechis.map(
      (system, i) => `${system} passes ${results.length - failed[i]!.length} of ${results.length} events`,
    )
    process.stdout.write(`${[scoreTable(results), '', ...failed.flat(), ...scores].join('\n')}\n`)
    const pass = failed[0]!.length === 0
    const report = {
      kind: 'haechi-ordinary',
      at: new Date().toISOString(),
      seed,
      replay: command,
      machine: machine(),
      pass,
    }
    if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify({ ...report, results }, null, 2)}\n`)
    return pass ? 0 : 1
  } finally {
    await owner.end()
  }
}

try {
  process.exitCode = await main()
} catch (error) {
  log(error instanceof Error ? error.message : String(error))
  process.exitCode = 1
}
