/**
 * `npm run bench -- fairness`: visitors and an office saturate one worker, and then one address adds 1,000 connections.
 * docs/testing/benchmarks.md describes the options and the method.
 */
import { cpus, loadavg } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { until } from '../../testing/until.ts'
import { processTree } from '../lab/processes.ts'
import { percentile } from './balancing/workload.ts'
import { Client, type Target } from './connections/client.ts'
import { positive, select, writeReport } from './connections/command.ts'
import { fairnessCases, type FairnessCase } from './connections/fairness-cases.ts'
import { openTestbed } from './connections/testbed.ts'
import { verdict } from './proxy/figures.ts'
import { ports } from './proxy/systems.ts'
import { cpuTimeUs } from './traffic/cpu-time.ts'
import { subnet } from './traffic/members.ts'
import { productsOf } from './traffic/options.ts'
import type { Instance } from './traffic/products.ts'

const { values } = parseArgs({
  options: {
    case: { type: 'string' },
    baseline: { type: 'string' },
    seconds: { type: 'string', default: '4' },
    json: { type: 'string' },
  },
})
const phaseMs = 1000 * positive(values, 'seconds')
const cases = select('case', values.case, fairnessCases)
const products = productsOf({ ...values, haproxy: [] })
const warmUpMs = 2000
const settleMs = 1000
const timeoutMs = 5000
const afterFailureMs = 1000

interface Attempt {
  readonly startMs: number
  endMs: number
  isServed: boolean
}

/** One user, who sends one request after the other. */
async function visit(what: FairnessCase, target: Target, attempts: Attempt[], signal: AbortSignal): Promise<void> {
  let client: Client | undefined
  while (!signal.aborted) {
    const attempt = { startMs: performance.now(), endMs: Infinity, isServed: false }
    attempts.push(attempt)
    if (!client?.isOpen) client = new Client(target, what.hello)
    attempt.isServed = (await client.send(what.request, timeoutMs)) === 200
    attempt.endMs = performance.now()
    if (what.hello !== undefined) client.close()
    if (!attempt.isServed) await sleep(afterFailureMs)
  }
  client?.close()
}

/** A failed request counts as one that took the whole timeout. */
function summarize(attempts: readonly Attempt[]) {
  const served = attempts.filter(({ isServed }) => isServed).length
  const latencies = attempts.map(({ startMs, endMs, isServed }) => (isServed ? endMs - startMs : timeoutMs))
  return { served, failed: attempts.length - served, p99Ms: percentile(latencies, 0.99) }
}

async function measure(what: FairnessCase, { host, product, pids }: Instance) {
  const port = what.hello === undefined ? ports.http : ports.tls
  await until(`${product.name} serves`, async () => {
    const client = new Client({ host, port }, what.hello)
    return (await client.send(what.request).finally(() => client.close())) === 200
  })
  await visit(what, { host, port }, [], AbortSignal.timeout(warmUpMs))
  const stop = new AbortController()
  const start = (users: number, addressOf: (index: number) => number): Attempt[] => {
    const attempts: Attempt[] = []
    for (let index = 0; index < users; index++) {
      const target = { host, port, localAddress: `${subnet}.${addressOf(index)}` }
      // One each millisecond: opening all at once would stall this process, which also measures the others.
      setTimeout(() => void visit(what, target, attempts, stop.signal), index)
    }
    return attempts
  }
  const groups = { visitors: start(100, (index) => 50 + index), office: start(60, () => 250) }
  await sleep(settleMs)
  const processes = processTree(pids[0]!)
  const [fromMs, fromUs] = [performance.now(), cpuTimeUs(processes)]
  await sleep(phaseMs)
  const floodMs = performance.now()
  const cpu = (cpuTimeUs(processes) - fromUs) / 1000 / (floodMs - fromMs)
  const flood = start(1000, () => 251)
  await sleep(phaseMs)
  // The load continues until the measured requests have ended. Otherwise starved ones would be served at the end.
  const measured = Object.entries(groups).map(([name, attempts]) => ({
    name,
    before: attempts.filter(({ endMs }) => endMs >= fromMs && endMs < floodMs),
    after: attempts.filter(({ endMs }) => endMs >= floodMs),
  }))
  const floodServed = flood.filter(({ isServed }) => isServed).length
  while (measured.some(({ after }) => after.some(({ endMs }) => endMs === Infinity))) await sleep(100)
  stop.abort()
  const others = measured.map(({ name, before, after }) => ({
    name,
    before: summarize(before),
    after: summarize(after),
  }))
  return { cpu, floodServed, others }
}

function print(product: string, { cpu, floodServed, others }: Awaited<ReturnType<typeof measure>>): void {
  const text = ({ served, failed, p99Ms }: ReturnType<typeof summarize>): string =>
    `${served} served, ${failed} failed, p99 ${p99Ms.toFixed(0)} ms`
  console.log(
    `  ${product}: ${(100 * cpu).toFixed(0)} % of the core before the flood, which got ${floodServed} responses`,
  )
  for (const { name, before, after } of others) {
    const ratio = after.p99Ms / before.p99Ms
    const isMet = before.failed + after.failed === 0 && ratio <= 3
    const goal = product === 'haechi' ? `; wanted 0 failed and at most 3 ×: ${verdict(isMet)}` : ''
    console.log(`    ${name.padEnd(8)}  ${text(before)}; with the flood ${text(after)}, ${ratio.toFixed(2)} ×${goal}`)
  }
  if (loadavg()[0]! > 2 * cpus().length) console.log('    The machine is too busy to judge by these figures.')
}

const startProxy = await openTestbed()
const results: Record<string, Record<string, object>> = {}
for (const what of cases) {
  console.log(`${what.name}: ${what.text}`)
  const figures: Record<string, object> = (results[what.name] = {})
  for (const product of products) {
    const instance = await startProxy(product, what.setup)
    print(product.name, (figures[product.name] = await measure(what, instance)))
    await instance.stop()
  }
  writeReport('fairness', values, results)
}
process.exit()
