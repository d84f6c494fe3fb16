/**
 * `npm run bench -- discovery`: what a stream of endpoint changes costs a cluster on loopback, with a tenth of the
 * endpoints and with all. docs/testing/benchmarks.md describes the method.
 */
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Worker } from 'node:worker_threads'
import type { ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import { fetchOnce, until } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { apiRequest } from '../lab/api.ts'
import type { SourceOrder, SourceState } from './discovery-source.ts'
import { Latencies } from './proxy/latencies.ts'

const { values } = parseArgs({
  options: {
    endpoints: { type: 'string', default: '5000' },
    changes: { type: 'string', default: '100' },
    seconds: { type: 'string', default: '5' },
    rounds: { type: 'string', default: '3' },
    json: { type: 'string' },
  },
})
const [endpoints, changesPerSecond, seconds, rounds] = [
  Number(values.endpoints),
  Number(values.changes),
  Number(values.seconds),
  Number(values.rounds),
] as const
if (![endpoints / 1000, changesPerSecond / 2, seconds, rounds].every((value) => Number.isInteger(value) && value > 0)) {
  console.error(
    'usage: npm run bench -- discovery [--endpoints THOUSANDS] [--changes EVEN] [--seconds N] [--rounds N] [--json FILE]',
  )
  process.exit(2)
}

const vip = '127.28.3.2'
const port = 18_280
const nodes = ['node1', 'node2']
/** Time for the last batch and its health checks. It counts as part of the changes' cost. */
const settleMs = 1000
/** Linux counts CPU time in hundredths of a second. */
const tickMs = 10

const source = new Worker(new URL('./discovery-source.ts', import.meta.url))
async function tell(order: SourceOrder): Promise<SourceState> {
  source.postMessage(order)
  return ((await once(source, 'message')) as [SourceState])[0]
}

/** The fields of `/proc/PID/stat` from the state on; none if the process has ended. */
function statOf(pid: string | number): string[] {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8')
    return text.slice(text.lastIndexOf(')') + 2).split(' ')
  } catch {
    return []
  }
}

/** The processes in the groups of these ones. */
function relativesOf(pids: readonly number[]): string[] {
  const groups = new Set(pids.map((pid) => statOf(pid)[2]))
  return readdirSync('/proc').filter((name) => /^\d+$/.test(name) && groups.has(statOf(name)[2]))
}

const cpuMsOf = (pids: readonly string[]): number =>
  pids.map(statOf).reduce((sum, stat) => sum + (Number(stat[11]) + Number(stat[12])) * tickMs, 0)

const idle: Socket[] = []

/**
 * Sends one request. It never waits for another one, so a stalled proxy delays as many requests as it would in service.
 */
function request(latencies: Latencies): void {
  const socket = idle.pop() ?? connect({ host: vip, port, noDelay: true }).on('error', () => {})
  const startMs = performance.now()
  let response = ''
  const onClose = (): void => void latencies.failed++
  const onData = (data: Buffer): void => {
    response += data.toString('latin1')
    if (response.length >= 12 && !response.startsWith('HTTP/1.1 200')) return void socket.destroy()
    if (!response.endsWith('\r\n\r\nok')) return
    latencies.add(performance.now() - startMs)
    idle.push(socket.off('data', onData).off('close', onClose))
  }
  socket.on('data', onData).on('close', onClose).write('GET / HTTP/1.1\r\nHost: bench\r\n\r\n')
}

/** Sends a request every millisecond until `work` is done. */
async function underLoad(latencies: Latencies, work: Promise<unknown>): Promise<void> {
  const timer = setInterval(request, 1, latencies)
  await work
  clearInterval(timer)
}

const cluster = new LoopbackCluster('127.28.3.1', undefined, { workers: 1 })
const statusOf = async (node: string) => (await cluster.api(node, 'GET', '/status')).body as ClusterOverview

/** Waits until both nodes have exactly the source's endpoints, and they are up. */
async function converged({ addresses }: SourceState): Promise<void> {
  const wanted = addresses.toSorted().join()
  for (const node of nodes) {
    await until(`${node} has all endpoints`, async () => {
      await sleep(500)
      const { body } = await fetchOnce('http://localhost/metrics', {
        socketPath: `${cluster.directory}/${node}/api.sock`,
      })
      const up = body.matchAll(/^haechi_member_health\{pool="web",member="pods@(.*):\d+",state="up"\} 1$/gm)
      return (
        [...up]
          .map(([, address]) => address!)
          .toSorted()
          .join() === wanted
      )
    })
  }
}

async function configure({ url }: SourceState): Promise<void> {
  const discover = [{ name: 'pods', type: 'kubernetes', connection: 'mock', namespace: 'shop', service: 'web' }]
  const document = {
    discovery: { kubernetes: [{ name: 'mock', url }] },
    vips: [{ name: 'front', address: vip }],
    pools: [{ name: 'web', discover, healthCheck: { type: 'tcp', interval: '5m' } }],
    listeners: [{ name: 'web', vip: 'front', port, pool: 'web' }],
  }
  await until('the configuration is applied', async () => {
    const { revision } = (await cluster.api('node1', 'GET', '/config')).body as ConfigView
    const headers = { 'if-match': `"${revision}"` }
    const response = await apiRequest(`${cluster.directory}/node1/api.sock`, 'PUT', '/config', document, { headers })
    if (response.status !== 200) throw new Error(JSON.stringify(response.body))
    return true
  })
}

async function measure(count: number) {
  await converged(await tell({ grow: count }))
  // Compiles the code for changes, and opens a connection to every member.
  await underLoad(
    new Latencies(),
    tell({ churn: changesPerSecond, seconds: 6 }).then(() => sleep(settleMs)),
  )
  const before = await statusOf('node1')
  const pids = relativesOf(before.nodes.flatMap(({ report }) => report?.heartPid ?? []))
  const [quiet, changing] = [0, 1].map(() => ({ latencies: new Latencies(), cpuMs: 0, wallMs: 0 }))
  const phase = async (sums: typeof quiet & {}, work: () => Promise<unknown>, tailMs: number): Promise<void> => {
    const [cpuMs, startMs] = [cpuMsOf(pids), performance.now()]
    await underLoad(sums.latencies, work())
    await underLoad(new Latencies(), sleep(tailMs))
    sums.cpuMs += cpuMsOf(pids) - cpuMs
    sums.wallMs += performance.now() - startMs
  }
  for (let round = 0; round < rounds; round++) {
    await phase(quiet!, () => sleep(seconds * 1000), 0)
    await phase(changing!, () => tell({ churn: changesPerSecond, seconds }), settleMs)
  }
  await converged(await tell({ grow: count }))
  const after = await statusOf('node1')
  const [calm, busy] = [quiet!.latencies.summary(), changing!.latencies.summary()]
  const addedMs = changing!.cpuMs - (quiet!.cpuMs / quiet!.wallMs) * changing!.wallMs
  const rounded = (value: number): number => Number(value.toFixed(2))
  return {
    endpoints: count,
    elections: after.term - before.term,
    revisions: after.revision - before.revision,
    requests: calm.count + busy.count,
    failed: calm.failed + busy.failed,
    quietP99Ms: rounded(calm.p99Ms),
    changingP99Ms: rounded(busy.p99Ms),
    p99Ratio: rounded(busy.p99Ms / calm.p99Ms),
    quietCpuPercent: rounded((100 * quiet!.cpuMs) / quiet!.wallMs / nodes.length),
    cpuMsPerChange: rounded(addedMs / (rounds * seconds * changesPerSecond) / nodes.length),
  }
}

try {
  await cluster.create()
  await configure(await tell({ grow: endpoints / 10 }))
  const results = [await measure(endpoints / 10), await measure(endpoints)]
  console.table(results)
  if (values.json !== undefined)
    writeFileSync(values.json, `${JSON.stringify({ changesPerSecond, results }, null, 2)}\n`)
} finally {
  for (const socket of idle) socket.destroy()
  await cluster.destroy()
  await source.terminate()
}
