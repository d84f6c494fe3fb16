/**
 * `npm run bench -- capacity`: CPU per TLS handshake and memory per idle connection, beside HAProxy and nginx.
 * docs/testing/benchmarks.md describes the options and the method.
 */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { cpus } from 'node:os'
import { parseArgs } from 'node:util'
import { Client, closingRequest, establish } from './connections/client.ts'
import { positive, select, writeReport } from './connections/command.ts'
import { measureIdleMemory, type IdleMemory } from './connections/idle-memory.ts'
import { maxConnections, openTestbed, type Setup } from './connections/testbed.ts'
import { fullHello, p384Hello, tlsParameters } from './connections/tls-session.ts'
import { median, verdict } from './proxy/figures.ts'
import { closedLoop } from './proxy/latencies.ts'
import { ports } from './proxy/systems.ts'
import { fail, productsOf } from './traffic/options.ts'
import type { Instance } from './traffic/products.ts'
import { alternate, measure, report, warmUp, type Figure, type Workload } from './traffic/rounds.ts'

const { values } = parseArgs({
  options: {
    case: { type: 'string' },
    only: { type: 'string' },
    haproxy: { type: 'string', multiple: true },
    nginx: { type: 'string', multiple: true },
    openssl: { type: 'string', default: 'openssl' },
    baseline: { type: 'string' },
    runs: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '0.7' },
    'warm-up': { type: 'string', default: '4' },
    connections: { type: 'string', default: '4000' },
    idle: { type: 'string', default: '2' },
    pause: { type: 'boolean', default: false },
    json: { type: 'string' },
  },
})
const runs = Math.ceil(positive(values, 'runs'))
const seconds = positive(values, 'seconds')
const warmUpSeconds = positive(values, 'warm-up')
const idleSeconds = positive(values, 'idle')
const connections = Math.ceil(positive(values, 'connections'))
if (connections > maxConnections) fail(`--connections takes at most ${maxConnections}`)
const products = select('only', values.only, productsOf(values))
const cases = select('case', values.case, [
  { name: 'ecdsa', text: 'CPU per full handshake, ECDSA P-256', run: () => compareHandshakes(handshakes(false), 0.95) },
  { name: 'resumed', text: 'CPU per resumed handshake', run: () => compareHandshakes(handshakes(true), 0.8) },
  { name: 'rsa', text: 'CPU per full handshake, RSA 2048', run: () => compareRsa(0.95) },
  {
    name: 'p384-share',
    text: 'CPU per full handshake, ECDSA P-256, with a P-384 key share instead of X25519',
    run: () => compareHandshakes(handshakes(false, p384Hello), 1),
  },
  {
    name: 'p384-certificate',
    text: 'CPU per full handshake, ECDSA P-384',
    run: () => compareHandshakes(handshakes(false), 1, { curve: 'P-384' }),
  },
  { name: 'idle', text: 'memory per idle HTTPS connection', run: () => compareMemory(false, 1) },
  { name: 'websocket', text: 'memory per idle WebSocket over TLS', run: () => compareMemory(true, 1) },
  { name: 'workers', text: 'CPU per full ECDSA handshake, two workers against one', run: () => compareWorkers(1.1) },
])
const concurrentClients = 64

/** A handshake of the other kind counts as failed. */
function handshakes(resumes: boolean, firstHello = fullHello): Workload {
  return {
    name: resumes ? 'resumed handshakes' : 'full handshakes',
    async load({ host }, forSeconds) {
      const target = { host, port: ports.tls }
      const hello = resumes ? (await establish(target, firstHello, closingRequest)).tls!.nextHello() : firstHello
      const summary = await closedLoop(concurrentClients, 0, forSeconds, async () => {
        const client = new Client(target, hello)
        return (await client.send(closingRequest)) === 200 && client.tls!.isResumed === resumes
      })
      return { ...summary, done: summary.count + summary.failed }
    },
  }
}

/** Stops the instances afterwards. */
async function measureRounds(what: Workload, instances: readonly Instance[]): Promise<Record<string, Figure[]>> {
  for (const instance of instances) await warmUp(what, instance, warmUpSeconds)
  for (const { product, pids } of instances) console.log(`  measuring ${product.name}: pid ${pids.join()}`)
  if (values.pause) {
    console.log('  Press Enter to measure.')
    await once(process.stdin, 'data')
  }
  const rounds = Array.from({ length: runs }, () => instances)
  const figures = await alternate(rounds, (instance) => measure(what, instance, seconds))
  for (const instance of instances) await instance.stop()
  return figures
}

function describeCost(of: (key: keyof Figure) => number): string {
  const [us, rate] = [of('totalUs'), of('perSecond')]
  return `${us.toFixed(0).padStart(5)} µs ${rate.toFixed(0).padStart(5)} /s, ${((us * rate) / 1e4).toFixed(0)} % of a core`
}

/** Prints and returns the ratio to the better peer, if a peer ran beside Haechi. */
function judge(ratios: Record<string, number>, limit: number): number | undefined {
  const toPeers = Object.entries(ratios).flatMap(([name, ratio]) => (name === 'baseline' ? [] : [ratio]))
  if (toPeers.length === 0) return undefined
  const ratio = Math.max(...toPeers)
  console.log(`  Haechi ÷ the better peer ${ratio.toFixed(3)}, wanted ${limit}: ${verdict(ratio <= limit)}`)
  return ratio
}

async function compareHandshakes(what: Workload, limit: number, setup: Setup = {}): Promise<object> {
  const instances = await Promise.all(products.map((product) => startProxy(product, setup)))
  const figures = await measureRounds(what, instances)
  return { limit, ratio: judge(report(figures, 'totalUs', limit, describeCost), limit), figures }
}

async function compareRsa(limit: number): Promise<object> {
  const openssl = (...args: string[]): string =>
    execFileSync('taskset', ['-c', '0', values.openssl, ...args], { encoding: 'utf8', stdio: 'pipe' })
  const version = openssl('version').split(' ')[1]
  const result = await compareHandshakes(handshakes(false), limit, { rsaBits: 2048 })
  const signatureUs =
    1e6 / Number(/^\+F2:\d+:2048:([\d.]+)/m.exec(openssl('speed', '-mr', '-seconds', '1', 'rsa2048'))?.[1])
  console.log(`  openssl speed   ${signatureUs.toFixed(0).padStart(5)} µs per signature, OpenSSL ${version}`)
  return { ...result, signatureUs }
}

async function compareMemory(isWebSocket: boolean, limit: number): Promise<object> {
  const figures: Record<string, IdleMemory[]> = {}
  for (const product of products) {
    const instance = await startProxy(product)
    figures[product.name] = [await measureIdleMemory(instance, isWebSocket, connections, idleSeconds)]
    await instance.stop()
  }
  const describe = (of: (key: keyof IdleMemory) => number): string =>
    `${of('eachKiB').toFixed(1).padStart(5)} KiB, ${of('totalMiB').toFixed(0)} MiB in all with ${connections}`
  return { limit, ratio: judge(report(figures, 'eachKiB', limit, describe), limit), figures }
}

/** nginx is left out: its workers are processes, which share no OpenSSL state. */
async function compareWorkers(limit: number): Promise<object> {
  const threaded = products.filter(({ kind }) => kind !== 'nginx')
  const cores = [0, cpus().length > 2 ? 2 : 1]
  const starts = threaded.flatMap((product) =>
    [1, 2].map((workers) => startProxy({ ...product, name: `${product.name} × ${workers}` }, { cores, workers })),
  )
  const instances = await Promise.all(starts)
  const what = handshakes(false)
  // Each worker compiles its own code, so two need twice the warm-up.
  for (const instance of instances) if (instance.workers === 2) await warmUp(what, instance, warmUpSeconds)
  const figures = await measureRounds(what, instances)
  report(figures, 'totalUs', limit, describeCost)
  const ratios: Record<string, number> = {}
  for (const { name } of threaded) {
    const [one, two] = [figures[`${name} × 1`]!, figures[`${name} × 2`]!]
    const ratio = (ratios[name] = median(two.map(({ totalUs }, round) => totalUs / one[round]!.totalUs)))
    const goal = name === 'haechi' ? `, wanted ${limit}: ${verdict(ratio <= limit)}` : ''
    console.log(`  ${name}, two ÷ one ${ratio.toFixed(3)}${goal}`)
  }
  return { limit, ratios, figures }
}

const startProxy = await openTestbed()
console.log(`${tlsParameters}; one proxied request per handshake; Haechi uses OpenSSL ${process.versions.openssl}`)
const results: object[] = []
for (const { name, text, run } of cases) {
  console.log(`${name}: ${text}`)
  results.push({ case: name, ...(await run()) })
  writeReport('capacity', values, results)
}
process.exit()
