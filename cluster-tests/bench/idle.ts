/**
 * `npm run bench -- idle`: the CPU time, wake-ups and memory of a cluster without traffic, beside keepalived with
 * HAProxy, and the CPU time of commands. docs/testing/benchmarks.md describes the options and the method.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { keepalivedVersion } from '../drills/keepalived.ts'
import { createLab, openLab, type Lab } from '../lab/lab.ts'
import { scratchDirectory, Teardowns } from '../lab/program.ts'
import { positive, select, writeReport } from './connections/command.ts'
import { startHaechi, startKeepalived, type System } from './idle/systems.ts'
import { watchUsage, type Usage } from './idle/usage.ts'
import { fail, productsOf } from './traffic/options.ts'

const { values } = parseArgs({
  options: {
    settle: { type: 'string', default: '60' },
    seconds: { type: 'string', default: '30' },
    calls: { type: 'string', default: '7' },
    baseline: { type: 'string' },
    only: { type: 'string' },
    haproxy: { type: 'string', default: 'haproxy' },
    name: { type: 'string', default: 'bench-idle' },
    keep: { type: 'boolean', default: false },
    json: { type: 'string' },
  },
})
const settleSeconds = positive(values, 'settle')
const seconds = positive(values, 'seconds')
const calls = Math.ceil(positive(values, 'calls'))
const keepalived = (await keepalivedVersion()) ?? fail('keepalived is not installed')
const owner = new Teardowns()
let ending: Promise<void> | undefined
/** A signal also makes the measurement fail, and both must wait for the same teardown. */
const end = (): Promise<void> => (ending ??= owner.end())
const chosen = select(
  'only',
  values.only,
  productsOf({ ...values, haproxy: [values.haproxy] }).map(({ kind, name, path }) =>
    kind === 'haechi'
      ? { name, start: (lab: Lab) => startHaechi(lab, path, scratchDirectory(owner)) }
      : { name: `keepalived ${keepalived} with ${name}`, start: (lab: Lab) => startKeepalived(lab, path) },
  ),
)

interface Result {
  /** By the role of the machine. */
  readonly idle: Record<string, Usage[]>
  readonly commandCpuMs: Record<string, number>
}

async function makeLab(system: string): Promise<Lab> {
  const name = `${values.name}-${system.split(' ')[0]}`
  // A run that was killed leaves its lab behind.
  await openLab({ name }).destroy()
  const lab = await createLab({ name })
  owner.teardown(() => lab.destroy())
  return lab
}

async function measureIdle(system: System): Promise<Result['idle']> {
  const before = await system.processes()
  const watches = Object.entries(before).map(([role, pids]) => [role, pids.map(watchUsage)] as const)
  await sleep(seconds * 1000)
  const idle = Object.fromEntries(watches.map(([role, ends]) => [role, ends.map((read) => read())]))
  if ((await system.processes())['holder']![0] !== before['holder']![0]) throw new Error('the VIP has moved')
  return idle
}

/** The median, which leaves out a first call that fills a cache. */
async function measureCommands(system: System): Promise<Result['commandCpuMs']> {
  const medians: Result['commandCpuMs'] = {}
  if (system.commandCpuMs === undefined) return medians
  for (const command of ['status', '--help', '--version', 'site list', 'pool list']) {
    const times: number[] = []
    while (times.length < calls) times.push(await system.commandCpuMs(...command.split(' ')))
    medians[command] = times.sort((a, b) => a - b)[calls >> 1]!
  }
  return medians
}

function print(name: string, { idle, commandCpuMs }: Result): void {
  const row = (label: string, usages: readonly Usage[]): void => {
    const sum = (key: Exclude<keyof Usage, 'program'>, digits: number): string =>
      usages
        .reduce((total, usage) => total + usage[key], 0)
        .toFixed(digits)
        .padStart(6)
    const figures = `${sum('cpuPercent', 2)} % CPU ${sum('wakeUpsPerSecond', 0)} wake-ups/s ${sum('memoryMiB', 0)} MiB`
    console.log(`  ${label.padEnd(20)}${figures}`)
  }
  console.log(name)
  for (const [role, usages] of Object.entries(idle)) {
    row(role, usages)
    if (role === 'holder') for (const usage of usages) row(`  ${usage.program}`, [usage])
  }
  for (const [command, ms] of Object.entries(commandCpuMs))
    console.log(`  ${`haechi ${command}`.padEnd(20)}${ms.toFixed(0).padStart(6)} ms of CPU`)
}

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void end().finally(() => process.exit(130)))
try {
  const labs: Lab[] = []
  for (const { name } of chosen) labs.push(await makeLab(name))
  // Together, so that all are equally old and see the same load on the machine.
  const starts = chosen.map(({ start }, index) => start(labs[index]!))
  await Promise.allSettled(starts)
  const systems = await Promise.all(starts)
  await sleep(settleSeconds * 1000)
  const idle = await Promise.all(systems.map(measureIdle))
  const results: Record<string, Result> = {}
  for (const [index, { name }] of chosen.entries()) {
    results[name] = { idle: idle[index]!, commandCpuMs: await measureCommands(systems[index]!) }
    print(name, results[name])
  }
  writeReport('idle', values, results)
  if (values.keep) {
    console.log(`Running until Ctrl+C, process ${process.pid}, in ${labs.map(({ directory }) => directory).join(', ')}`)
    await sleep(2 ** 31 - 1)
  }
} finally {
  await end()
}
