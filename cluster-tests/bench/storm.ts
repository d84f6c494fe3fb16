/**
 * `npm run bench -- storm`: the holder loses power and all its HTTPS clients reconnect, beside keepalived with HAProxy.
 * docs/testing/benchmarks.md describes the options and the method.
 */
import { on } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { DrillNode } from '../drills/faults.ts'
import { keepalivedVersion } from '../drills/keepalived.ts'
import { monotonicMs } from '../drills/measure/clock.ts'
import { createLab, openLab } from '../lab/lab.ts'
import { matchNodePriority } from '../lab/priority.ts'
import { processTree } from '../lab/processes.ts'
import { positive, select, writeReport } from './connections/command.ts'
import type { StormResult } from './connections/storm-clients.ts'
import { httpsPort, prepareSite, startHaechi, startKeepalived } from './connections/storm-systems.ts'
import { tlsParameters } from './connections/tls-session.ts'
import { watchWorkers } from './connections/workers.ts'
import { verdict } from './proxy/figures.ts'
import { cpuTimeUs } from './traffic/cpu-time.ts'
import { fail } from './traffic/options.ts'
import { peerOf } from './traffic/products.ts'

const { values } = parseArgs({
  options: {
    clients: { type: 'string', default: '5000' },
    bits: { type: 'string', default: '2048' },
    full: { type: 'boolean', default: false },
    idle: { type: 'string', default: '10' },
    only: { type: 'string' },
    haproxy: { type: 'string', default: 'haproxy' },
    name: { type: 'string', default: 'bench-storm' },
    json: { type: 'string' },
  },
})
const clients = Math.ceil(positive(values, 'clients'))
const bits = positive(values, 'bits')
const idleSeconds = positive(values, 'idle')
const haproxy = peerOf('haproxy', values.haproxy) ?? fail(`--haproxy: ${values.haproxy} does not print a version`)
const keepalived = (await keepalivedVersion()) ?? fail('keepalived is not installed')
const systems = select('only', values.only, [
  { name: 'haechi', run: measureHaechi },
  ...[0.1, 1].map((advertSeconds) => ({
    name: `keepalived ${keepalived} with ${haproxy.name}, advert_int ${advertSeconds}`,
    run: () => measureKeepalived(advertSeconds),
  })),
])
/** The quiet time before the power-off, and the time after the last response in which a VIP move still counts. */
const settleMs = 3000

interface Result extends StormResult {
  readonly vipMoves: number
  readonly proxyCpuMs: number
  readonly workersEnded?: number
}

/** @returns a function that stops watching, and returns how often the node has gained or lost the VIP */
function watchVip({ host }: DrillNode): () => number {
  const monitor = host.spawn(['ip', '-oneline', 'monitor', 'address', 'dev', 'eth0'])
  let moves = 0
  createInterface({ input: monitor.stdout! }).on('line', (line) => {
    // The renewal of an address's lifetime looks like its addition.
    const holdsVip = moves % 2 === 1
    if (line.includes(` ${lab.plan.vip}/`) && line.startsWith('Deleted') === holdsVip) moves++
  })
  return () => {
    monitor.kill()
    return moves
  }
}

/** @param proxyPid the first process of the standby's proxy */
async function measure(holder: DrillNode, standby: DrillNode, proxyPid: number): Promise<Result> {
  const countMoves = watchVip(standby)
  const program = join(import.meta.dirname, 'connections/storm-clients.ts')
  const argv = [process.execPath, program, lab.plan.vip, httpsPort, clients, values.full ? 'full' : 'resume']
  const child = lab.host('client').spawn(argv.map(String), { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
  const messages = on(child, 'message', { close: ['exit'] })
  const nextMessage = async (): Promise<unknown> => {
    const { done, value } = await messages.next()
    if (done) throw new Error('the clients have ended')
    return value[0]
  }
  await nextMessage()
  // Haechi raises its own priority, and would otherwise starve the clients and members, which HAProxy would not.
  for (const { pid } of lab.processes.living()) matchNodePriority(pid)
  await sleep(settleMs)
  const beforeUs = cpuTimeUs(processTree(proxyPid))
  await holder.host.linkDown()
  child.send(monotonicMs())
  // Killing it now would take CPU time from the others, to close its sockets.
  holder.freezeTree()
  const result = (await nextMessage()) as StormResult
  const proxyCpuMs = (cpuTimeUs(processTree(proxyPid)) - beforeUs) / 1000
  await sleep(settleMs)
  child.kill()
  return { ...result, proxyCpuMs, vipMoves: countMoves() }
}

async function measureHaechi(): Promise<Result> {
  await startHaechi(lab)
  await sleep(idleSeconds * 1000)
  const { holder } = await lab.waitHealthy()
  const standby = lab.node(holder === 'node1' ? 'node2' : 'node1')
  const countEnded = watchWorkers(standby.childPid()!)
  const result = { ...(await measure(lab.node(holder), standby, standby.heartPid()!)), workersEnded: countEnded() }
  for (const node of lab.nodes()) if (node.heartPid() !== undefined) node.kill9Tree()
  return result
}

async function measureKeepalived(advertSeconds: number): Promise<Result> {
  const pair = await startKeepalived(lab, haproxy.path, advertSeconds)
  const result = await measure(pair.node('node1'), pair.node('node2'), lab.processes.get('proxy-node2')!.pid)
  await pair.end()
  return result
}

function print(name: string, result: Result): void {
  const { served, turnedAway, resumed, vipMoves, workersEnded } = result
  const ms = (key: keyof Result): string => `${result[key]?.toFixed(0) ?? '-'} ms`
  const goal = (value: number, wanted: number): string =>
    name === 'haechi' ? `${value}, wanted ${wanted}: ${verdict(value === wanted)}` : String(value)
  console.log(`${name}
  served         ${goal(served, clients)}
  served after   first ${ms('firstMs')}, median ${ms('medianMs')}, last ${ms('lastMs')}; the last reset came after ${ms('lastResetMs')}
  resumed        ${((100 * resumed) / clients).toFixed(1)} %
  CPU time       new holder ${ms('proxyCpuMs')}, clients ${ms('clientCpuMs')}
  turned away    ${goal(turnedAway, 0)}
  VIP moves      ${goal(vipMoves, 1)}`)
  if (workersEnded !== undefined) console.log(`  workers ended  ${goal(workersEnded, 0)}`)
}

// A run that was killed leaves its lab behind.
await openLab({ name: values.name }).destroy()
const lab = await createLab({ name: values.name })
for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => void lab.destroy().finally(() => process.exit(130)))
try {
  console.log(`${clients} clients; ${tlsParameters}, RSA ${bits}; times count from the power-off`)
  await prepareSite(lab, bits)
  const results: Record<string, Result> = {}
  for (const { name, run } of systems) {
    const result = (results[name] = await run())
    print(name, result)
    const own = results['haechi']
    if (own === undefined || own === result) continue
    const isSooner = own.served === clients && (result.served < clients || own.lastMs < result.lastMs)
    console.log(
      `  last client    Haechi ÷ this ${(own.lastMs / result.lastMs).toFixed(2)}, wanted below 1: ${verdict(isSooner)}`,
    )
  }
  writeReport('storm', values, results)
} finally {
  await lab.destroy()
}
