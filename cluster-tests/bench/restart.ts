/**
 * `npm run bench -- restart [--changes N] [--rounds N] [--baseline COMMIT] [--json FILE]`: what a start costs with 100
 * sites, on the first day and after many changes. It runs two nodes and a witness on loopback.
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { freePort } from '../../testing/ports.ts'
import { processTree } from '../lab/processes.ts'
import { cpuSeconds, peakMib } from '../load/large-site/usage.ts'
import { checkOut, currentCheckout } from '../release/checkout.ts'
import { loopbackAddress, Machine, until } from '../release/machine.ts'

const { values } = parseArgs({
  options: {
    changes: { type: 'string', default: '10000' },
    rounds: { type: 'string', default: '3' },
    baseline: { type: 'string' },
    json: { type: 'string' },
  },
})
const siteCount = 100
/** Longer than the pause after which a burst of changes has ended. */
const settleMs = 5000

const directory = mkdtempSync(join(tmpdir(), 'haechi-restart-'))
const checkout = values.baseline === undefined ? currentCheckout : checkOut(values.baseline, join(directory, 'code'))
const first = new Machine(directory, 'node1', 'node')
const second = new Machine(directory, 'node2', 'node')
const witness = new Machine(directory, 'witness', 'witness')
const machines = [first, second, witness]
const vips = [{ name: 'main', address: loopbackAddress(), prefixLength: 32, interface: 'lo' }]
const listener = { name: 'web', vip: 'main', port: await freePort() }
let revision = 0

/** Each change edits a site's pool and its route, which are far apart in the document. */
function documentAfter(changes: number): object {
  const sites = Array.from({ length: siteCount }, (_, at) => ({
    name: `site-${at}`,
    version: Math.floor((changes + at) / siteCount),
  }))
  const pools = sites.map(({ name, version }) => ({
    name,
    persistence: { type: 'cookie' },
    healthCheck: { type: 'none' },
    members: [1, 2].map((at) => ({ name: `web${at}`, address: '127.0.0.1', port: at, weight: 1 + (version % 9) })),
  }))
  const routes = sites.map(({ name, version }) => ({
    name,
    hosts: [`${name}.example.com`],
    pool: name,
    rateLimit: { requests: 1000, per: '1s' },
    headers: { setRequest: [{ name: 'X-Release', value: String(version) }] },
    compression: {},
  }))
  return { failover: { timing: 'wan' }, vips, pools, listeners: [{ ...listener, routes }] }
}

async function change(count: number): Promise<void> {
  revision = (await first.call<{ revision: number }>('PUT', '/config', documentAfter(count), true)).revision
}

/** Waits until the node's workers run the newest revision. */
async function untilReady(machine: Machine): Promise<void> {
  await until(`${machine.id} to be ready`, async () => {
    const { nodes } = await machine.call<ClusterOverview>('GET', '/status')
    const report = nodes.find(({ self }) => self)?.report
    return report?.degraded === '' && report.revisionInForce === revision
  })
}

const sumOver = (some: readonly Machine[], figure: (pid: number) => number): number =>
  some.flatMap(({ pid }) => processTree(pid)).reduce((sum, pid) => sum + figure(pid), 0)

/** Kills these machines and starts them again. @returns their CPU time until all nodes among them are ready */
async function restart(some: readonly Machine[]): Promise<number> {
  await Promise.all(some.map((machine) => machine.kill()))
  for (const machine of some) machine.launch(checkout)
  await Promise.all(some.filter(({ role }) => role === 'node').map(untilReady))
  return sumOver(some, cpuSeconds)
}

async function medianOf(measure: () => Promise<number>): Promise<number> {
  const figures: number[] = []
  for (let round = 0; round < Number(values.rounds); round++) figures.push(await measure())
  return figures.sort((a, b) => a - b)[figures.length >> 1]!
}

async function measure(name: string): Promise<Record<string, number>> {
  await sleep(settleMs)
  const diskMib = Number.parseInt(execFileSync('du', ['-sk', second.directory], { encoding: 'utf8' })) / 1024
  const recoveryCpuSeconds = await medianOf(() => restart([second]))
  const peakMemoryMib = sumOver([second], peakMib)
  const coldStartCpuSeconds = await medianOf(() => restart(machines))
  const joiner = new Machine(directory, name, 'node')
  machines.push(joiner)
  const joinStartMs = performance.now()
  await joiner.create(checkout, first)
  await untilReady(joiner)
  const joinSeconds = (performance.now() - joinStartMs) / 1000
  const joinCpuSeconds = sumOver([joiner], cpuSeconds)
  await first.call('DELETE', `/nodes/${name}`)
  await machines.pop()!.kill()
  const figures = { recoveryCpuSeconds, coldStartCpuSeconds, joinSeconds, joinCpuSeconds, peakMemoryMib, diskMib }
  return Object.fromEntries(Object.entries(figures).map(([key, figure]) => [key, Number(figure.toFixed(2))]))
}

try {
  await first.create(checkout)
  for (const machine of [second, witness]) await machine.create(checkout, first)
  await change(0)
  await untilReady(second)
  // Fills the compile cache.
  await restart([second])
  const firstDay = await measure('joiner1')
  for (let count = 1; count <= Number(values.changes); count++) {
    await change(count)
    if (count % 1000 === 0) console.error(`${count} changes`)
  }
  const aged = await measure('joiner2')
  const ratio = Object.fromEntries(Object.keys(aged).map((key) => [key, +(aged[key]! / firstDay[key]!).toFixed(2)]))
  const results = { firstDay, aged, ratio }
  console.table(results)
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(results, null, 2)}\n`)
} finally {
  await Promise.all(machines.map((machine) => machine.kill()))
  rmSync(directory, { recursive: true, force: true })
}
