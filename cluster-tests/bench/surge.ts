/**
 * `npm run bench -- surge`: one worker at three times its capacity, in handshakes, requests and WAF inspections.
 * docs/testing/benchmarks.md describes the options and the method.
 */
import { parseArgs } from 'node:util'
import { until } from '../../testing/until.ts'
import { scoreSummary, scoreTable } from '../lab/internet/score.ts'
import { startSite } from '../lab/internet/site.ts'
import { processStat, processTree } from '../lab/processes.ts'
import { percentile } from './balancing/workload.ts'
import { establish, repeat, type Client, type Outcome } from './connections/client.ts'
import { positive, select, writeReport } from './connections/command.ts'
import { enterOwnNetwork, visitProxy } from './connections/internet.ts'
import { offer, poll, type Attempt } from './connections/open-loop.ts'
import { surgeCases, type SurgeCase } from './connections/surge-cases.ts'
import { openTestbed } from './connections/testbed.ts'
import { fullHello } from './connections/tls-session.ts'
import { watchWorkers } from './connections/workers.ts'
import { verdict } from './proxy/figures.ts'
import { closedLoop } from './proxy/latencies.ts'
import { residentBytes } from './proxy/loads.ts'
import { benchmark } from './proxy/processes.ts'
import { ports } from './proxy/systems.ts'
import { cpuTimeUs } from './traffic/cpu-time.ts'
import { productsOf } from './traffic/options.ts'
import type { Instance } from './traffic/products.ts'
import { warmUp } from './traffic/rounds.ts'

const { values } = parseArgs({
  options: {
    case: { type: 'string' },
    only: { type: 'string' },
    haproxy: { type: 'string', multiple: true, default: ['haproxy'] },
    baseline: { type: 'string' },
    seconds: { type: 'string', default: '30' },
    load: { type: 'string', default: '3' },
    timeout: { type: 'string', default: '2' },
    'warm-up': { type: 'string', default: '3' },
    internet: { type: 'boolean', default: false },
    json: { type: 'string' },
  },
})
if (values.internet) enterOwnNetwork()
const seconds = positive(values, 'seconds')
const load = positive(values, 'load')
const timeoutMs = 1000 * positive(values, 'timeout')
const warmUpSeconds = positive(values, 'warm-up')
const cases = select('case', values.case, surgeCases)
const products = select('only', values.only, productsOf(values))
const recoverySeconds = 2
/** The length of the measurements before and after the surge. */
const sampleSeconds = Math.min(3, seconds / 2)
const establishedClients = 100

/** @returns the highest rate, and the share of its core that the proxy used for it */
async function measurePeak(instance: Instance, call: () => Promise<Outcome>, established: readonly Client[]) {
  const saturate = (forSeconds: number) => closedLoop(32, 0, forSeconds, async () => (await call()) === 200)
  const workload = { name: 'warm-up', load: () => saturate(1).then((summary) => ({ ...summary, done: summary.count })) }
  await warmUp(workload, instance, warmUpSeconds)
  const beforeUs = cpuTimeUs(instance.pids)
  const [{ count, failed, perSecond }] = await Promise.all([saturate(sampleSeconds), poll(established, sampleSeconds)])
  if (failed > 0) throw new Error(`${instance.product.name}: ${failed} requests failed before the surge`)
  return { perSecond, cpu: (((cpuTimeUs(instance.pids) - beforeUs) / count) * perSecond) / 1e6 }
}

async function measureNormalLoad(call: () => Promise<Outcome>, perSecond: number) {
  const attempts = await Promise.all(await offer(call, perSecond, sampleSeconds))
  const latencies = attempts.map(({ startMs, endMs }) => endMs - startMs)
  return { failed: attempts.filter(({ outcome }) => outcome !== 200).length, p99Ms: percentile(latencies, 0.99) }
}

async function measure(what: SurgeCase, instance: Instance) {
  const { host, product } = instance
  const call = what.caller(host, timeoutMs)
  await until(`${product.name} serves`, async () => (await call()) === 200)
  // With the WAF's engine.
  const pids = processTree(instance.pids[0]!)
  const residentMiB = (): number => pids.filter(processStat).reduce((sum, pid) => sum + residentBytes(pid), 0) / 2 ** 20
  const countEnded = product.kind === 'haechi' ? watchWorkers(pids[0]!) : () => 0
  const clients = await repeat(establishedClients, () => establish({ host, port: ports.tls }, fullHello))
  const peak = await measurePeak({ ...instance, pids }, call, clients)
  const before = { ...(await measureNormalLoad(call, peak.perSecond / 2)), memoryMiB: residentMiB() }

  const distant = site && (await visitProxy(product, site))
  const polling = poll(clients, seconds)
  const pending: Promise<Attempt>[][] = []
  const spans: { fromMs: number; toMs: number; memoryMiB: number }[] = []
  while (spans.length < 3) {
    const fromMs = performance.now()
    const samples: number[] = []
    const sampler = setInterval(() => samples.push(residentMiB()), 200)
    pending.push(await offer(call, load * peak.perSecond, seconds / 3))
    clearInterval(sampler)
    spans.push({ fromMs, toMs: performance.now(), memoryMiB: Math.max(residentMiB(), ...samples) })
  }
  const recovery = await offer(call, peak.perSecond / 2, recoverySeconds)
  const after = { ...(await measureNormalLoad(call, peak.perSecond / 2)), memoryMiB: residentMiB() }

  await Promise.all(recovery)
  const attempts = await Promise.all(pending.flat())
  const thirds = spans.map(({ fromMs, toMs, memoryMiB }) => {
    const done = attempts.filter(({ outcome, endMs }) => outcome === 200 && endMs >= fromMs && endMs < toMs)
    return { completed: (1000 * done.length) / (toMs - fromMs) / peak.perSecond, memoryMiB }
  })
  const outcomes: Record<string, number> = {}
  for (const { outcome } of attempts) outcomes[outcome] = (outcomes[outcome] ?? 0) + 1
  const offeredPerSecond = (1000 * attempts.length) / (spans[2]!.toMs - spans[0]!.fromMs)
  const established = await polling
  const internet = await distant?.stop()
  const ended = countEnded() + pids.length - pids.filter(processStat).length
  return { peak, offeredPerSecond, outcomes, thirds, before, after, established, internet, ended }
}

type Result = Awaited<ReturnType<typeof measure>>

function print(name: string, result: Result): void {
  const { peak, offeredPerSecond, outcomes, thirds, before, after, established, ended } = result
  const percent = (share: number): string => `${(100 * share).toFixed(0)} %`
  const goal = (text: string, isMet: boolean): string =>
    name === 'haechi' ? `; wanted ${text}: ${verdict(isMet)}` : ''
  const shares = thirds.map(({ completed }) => completed)
  const sizes = thirds.map(({ memoryMiB }) => Math.round(memoryMiB))
  const counts = Object.entries(outcomes).map(([outcome, count]) => `${count} × ${outcome}`)
  const normalMs = 2 * before.p99Ms + 20
  console.log(`  ${name}
    peak         ${peak.perSecond.toFixed(0)} /s, with ${percent(peak.cpu)} of the core
    offered      ${offeredPerSecond.toFixed(0)} /s, ${(offeredPerSecond / peak.perSecond).toFixed(2)} times the peak; the clients used ${percent(established.clientCpu)} of a core
    outcomes     ${counts.join(', ')}
    completed    ${shares.map(percent).join(', ')} of the peak, by thirds${goal('above 90 %', Math.min(...shares) > 0.9)}
    memory       ${before.memoryMiB.toFixed(0)} MiB before, ${sizes.join(', ')} by thirds, ${after.memoryMiB.toFixed(0)} after${goal('at most 5 % more in the last third', sizes[2]! <= 1.05 * sizes[1]!)}
    after ${recoverySeconds} s    ${after.failed} failed, p99 ${after.p99Ms.toFixed(1)} ms (before: ${before.p99Ms.toFixed(1)})${goal(`0 and at most ${normalMs.toFixed(0)} ms`, after.failed === 0 && after.p99Ms <= normalMs)}
    ended        ${ended} workers or engines${goal('0', ended === 0)}
    established  p99 ${established.p99Ms.toFixed(1)} ms, ${established.failed} of ${establishedClients} clients failed`)
  if (result.internet !== undefined)
    console.log(
      `    internet     ${scoreSummary(result.internet)}\n${scoreTable(result.internet).replaceAll(/^/gm, '      ')}`,
    )
  if (offeredPerSecond < 0.95 * load * peak.perSecond) console.log('    The clients could not offer the whole load.')
  if (peak.cpu < 0.9) console.log('    The proxy did not have its whole core, so the peak is too low to judge by.')
}

const startProxy = await openTestbed()
const site = values.internet ? await startSite(benchmark, '127.0.0.1') : undefined
console.log(`${load} times the peak for ${seconds} s; clients give up after ${timeoutMs} ms`)
const results: Record<string, Record<string, Result>> = {}
for (const what of cases) {
  console.log(`${what.name}: ${what.text}`)
  const figures: Record<string, Result> = (results[what.name] = {})
  for (const product of products.filter(({ kind }) => kind === 'haechi' || what.hasPeer)) {
    const instance = await startProxy(product, { ...what.setup, site })
    const result = (figures[product.name] = await measure(what, instance))
    await instance.stop()
    print(product.name, result)
    const own = figures['haechi']?.established
    if (own === undefined || product.kind === 'haechi') continue
    const ratio = own.p99Ms / result.established.p99Ms
    console.log(
      `  established p99, Haechi ÷ this ${ratio.toFixed(3)}, wanted below 1: ${verdict(ratio < 1 && own.failed === 0)}`,
    )
  }
  writeReport('surge', values, results)
}
process.exit()
