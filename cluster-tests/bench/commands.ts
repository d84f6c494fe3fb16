/**
 * `npm run bench -- commands [--sites 500,5000] [--only PATTERN] [--profile DIRECTORY]` runs every command and every GET
 * route against a node from the package. It fails on a stall of the main thread, and on growth faster than the input.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { buildPackage, packageProgram } from '../load/large-site/package.ts'
import { commandLines, routePaths } from './commands/jobs.ts'
import { Stage, type Cost } from './commands/stage.ts'

const { values } = parseArgs({
  options: {
    sites: { type: 'string', default: '500,5000' },
    only: { type: 'string', default: '' },
    profile: { type: 'string' },
    isolated: { type: 'boolean', default: false },
  },
})
const maxStallMs = 250
/** Beyond the growth of the input. Sorting, caches and garbage collection account for this much. */
const growthMargin = 1.5
/** Below this CPU time, the node's own periodic work decides the figure. */
const leastComparedMs = 100

if (!values.isolated) {
  buildPackage()
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--isolated']
  process.exit(spawnSync('unshare', ['--net', ...command], { stdio: 'inherit' }).status ?? 1)
}
execFileSync('ip', ['link', 'set', 'lo', 'up'])
if (values.profile !== undefined) mkdirSync(values.profile, { recursive: true })

const column = (value: number, unit: string): string => `${Math.round(value)} ${unit}`.padStart(12)

async function costsAt(sites: number): Promise<Map<string, Cost>> {
  const stage = new Stage(packageProgram, values.profile && resolve(values.profile))
  const costs = new Map<string, Cost>()
  try {
    await stage.start(sites)
    const openApi = await fetch(`http://${stage.cluster.apiAddress('node1')}/api/docs/json`)
    const routes = routePaths((await openApi.json()) as Parameters<typeof routePaths>[0]).map((path) => `GET ${path}`)
    console.log(`\n${`${sites} sites`.padEnd(50)}        time    CPU time       stall     fetched  outcome`)
    for (const job of [...commandLines(), ...routes].filter((one) => new RegExp(values.only).test(one))) {
      if (values.profile !== undefined) await stage.cutProfile()
      const cost = await (routes.includes(job) ? stage.get(job.slice('GET '.length)) : stage.run(job))
      const figures = [cost.ms, cost.cpuMs, cost.stallMs].map((ms) => column(ms, 'ms')).join('')
      const refusal = cost.outcome === 0 ? '' : cost.output.split('\n')[0]!.slice(0, 80)
      console.log(
        `${job.slice(0, 49).padEnd(50)}${figures}${column(cost.bytes / 1000, 'kB')}  ${cost.outcome} ${refusal}`,
      )
      costs.set(job, cost)
    }
    if (values.profile !== undefined) await stage.cutProfile()
  } finally {
    await stage.destroy()
  }
  return costs
}

const faults: string[] = []
let smaller: { readonly sites: number; readonly costs: ReadonlyMap<string, Cost> } | undefined
for (const sites of values.sites.split(',').map(Number)) {
  const costs = await costsAt(sites)
  for (const [job, { outcome, cpuMs, helperMs, stallMs }] of costs) {
    const fault = (text: string): number => faults.push(`${job}, at ${sites} sites: ${text}`)
    if (outcome < 0) fault('it did not end')
    if (stallMs > maxStallMs) fault(`the main thread stalled for ${stallMs} ms`)
    if (smaller === undefined) continue
    const before = smaller.costs.get(job)!
    // A short job often meets no full collection, and the same job on the larger site several.
    const growth = (cpuMs - helperMs) / Math.max(before.cpuMs - before.helperMs, leastComparedMs)
    if (growth > (sites / smaller.sites) * growthMargin) fault(`its CPU time grew ${growth.toFixed(0)} times`)
    if (outcome !== before.outcome) fault(`its outcome is ${outcome} instead of ${before.outcome}`)
  }
  smaller = { sites, costs }
}
console.log(['', ...faults, `${smaller!.costs.size} jobs, ${faults.length} faults`].join('\n'))
process.exitCode = faults.length === 0 ? 0 : 1
