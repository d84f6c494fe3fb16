/**
 * `npm run load -- plateau [--rounds 3600] [--no-history] [--snapshots DIRECTORY] [--program FILE]` fills the bounded
 * stores of a node, does as much work again, and fails if either process has then grown by more than 3 %. A round is a
 * change, a replaced certificate and some traffic. Needs root and ModSecurity.
 *
 * `--snapshots` saves each thread's heap after each half. That collects garbage, so such a run never passes.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { mkdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { Agent, get } from 'node:https'
import { connect } from 'node:net'
import { join, resolve } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { createSecureContext } from 'node:tls'
import { parseArgs } from 'node:util'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { untilWith } from '../../testing/until.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { cli } from '../e2e/node-process.ts'
import { hostName, memberAddress, memberPort, sitePort, siteVip } from './large-site/site.ts'
import { fillHistory } from './plateau/history.ts'
import { certificateCount, certificateName, documentOf, fillingSite, hasWaf, hostOf, sitesOf } from './plateau/sites.ts'
import { finish, folder, say } from './proxy.ts'

const { values } = parseArgs({
  allowNegative: true,
  options: {
    rounds: { type: 'string', default: '3600' },
    history: { type: 'boolean', default: true },
    snapshots: { type: 'string' },
    program: { type: 'string', default: cli },
    isolated: { type: 'boolean', default: false },
  },
})
const rounds = Number(values.rounds)
if (!Number.isInteger(rounds) || rounds < 20) finish(['--rounds must be a whole number of at least 20'])
if (!values.isolated) {
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--isolated']
  process.exit(spawnSync('unshare', ['--net', ...command], { stdio: 'inherit' }).status ?? 1)
}
execFileSync('ip', ['link', 'set', 'lo', 'up'])

const maxGrowthPercent = 3
/** The measurement begins after this share of the rounds. By then, the stores of 1,000 entries are full. */
const fillingShare = 5 / 6
/** Long enough for a snapshot to begin, and too short for V8 to shrink an idle heap. */
const snapshotPauseMs = 2500
const mebibyte = 1024 * 1024
const until = untilWith({ everyMs: 50, retriesErrors: true })
const cluster = new LoopbackCluster('127.0.0.1', ['node1'], {
  workers: 2,
  program: values.program,
  env: {
    NODE_OPTIONS: `--require ${JSON.stringify(join(import.meta.dirname, 'plateau/heap-probe.cjs'))}`,
    HEAP_PROBE_DIRECTORY: folder,
  },
})
const issuer = await makeCertificate('Plateau root', { ca: true })
const secureContext = createSecureContext({ ca: issuer.pem })
const statuses = new Map<number, number>()
let revision = 0
let brokenMember = ''

const page = 'A response that can be cached and compressed. '.repeat(100)
const members = createServer(({ socket, url }, response) => {
  if (socket.localAddress === brokenMember || url!.startsWith('/broken')) return void socket.destroy()
  response.writeHead(200, { 'content-type': 'text/plain', 'cache-control': 'max-age=3600' }).end(page)
}).listen(memberPort, '0.0.0.0')

async function api<Body>(method: string, path: string, body?: unknown): Promise<Body> {
  const headers = method === 'PUT' && path === '/config' ? { 'If-Match': `"${revision++}"` } : {}
  const response = await cluster.api<Body>('node1', method, path, body, headers)
  if (response.status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(response.body)}\n${cluster.log}`)
  return response.body
}

function probe(pid: number, command: string): Promise<unknown> {
  const socket = connect(join(folder, `${pid}.probe`))
  socket.write(command)
  return json(socket)
}

async function replaceCertificate(index: number): Promise<void> {
  const names = [hostName(index % certificateCount), ...(index % certificateCount === 0 ? ['*.example.test'] : [])]
  const { pem, keyPem } = await makeCertificate(names[0]!, { issuer, names })
  await api('PUT', `/certificates/${certificateName(index)}`, { certificate: pem + issuer.pem, key: keyPem })
}

/** @returns the status, or 0 if the connection failed */
function request(agent: Agent, site: number, path: string, host = hostOf(site)): Promise<number> {
  const headers = { host, 'x-user': randomUUID(), 'accept-encoding': 'gzip' }
  const options = { host: siteVip, port: sitePort, servername: hostOf(site), path, headers, agent }
  return new Promise((done) => {
    get({ ...options, signal: AbortSignal.timeout(30_000) }, (response) => {
      response.resume().on('close', () => done(response.statusCode!))
    }).on('error', () => done(0))
  })
}

/** New URLs and users fill the cache and the session table, and the failures fill the failed-request records and WAF events. */
async function visit(site: number, round: number): Promise<void> {
  const localAddress = `127.2.${round % 250}.${1 + (site % 250)}`
  const agent = new Agent({ keepAlive: true, secureContext, localAddress })
  const count = (status: number): void => void statuses.set(status, (statuses.get(status) ?? 0) + 1)
  for (let left = 4; left > 0; left--) count(await request(agent, site, `/${randomUUID()}`))
  for (let left = 8; left > 0; left--) count(await request(agent, site, '/', `${randomUUID()}.test`))
  if ((site + round) % 20 === 0) count(await request(agent, site, '/broken'))
  for (let left = hasWaf(site) ? 3 : 0; left > 0; left--) count(await request(agent, site, '/?file=../../etc/passwd'))
  agent.destroy()
}

/** The session table gets its memory page by page, as users of a site with header persistence arrive. */
async function fillSessionTable(): Promise<void> {
  const agent = new Agent({ keepAlive: true, secureContext })
  const visitMany = async (): Promise<void> => {
    for (let left = 2500; left > 0; left--) await request(agent, fillingSite, `/${randomUUID()}`)
  }
  await Promise.all(Array.from({ length: 16 }, visitMany))
  agent.destroy()
}

async function work(round: number): Promise<void> {
  await api('PUT', '/config', documentOf(round))
  await replaceCertificate(round)
  const sites = sitesOf(round).filter(({ number }) => (number + round) % 2 === 0)
  await Promise.all(sites.map(({ number }) => visit(number, round)))
  if (round % 5 === 0) await Promise.all(['/status', '/metrics'].map((path) => api('GET', path)))
  await api('POST', '/cache/purge', { tags: [randomUUID()] })
  // A snapshot follows a pause, and is the largest allocation. Without pauses, a half would have only one or two.
  if (round % 150 === 149) await delay(snapshotPauseMs)
  if (round % 20 === 0) brokenMember = memberAddress((round / 20) % 10, 0)
}

/** Mapped files do not count, because the kernel can drop them. */
function ownBytes(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  const bytes = (field: string): number => Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)![1]) * 1024
  return bytes('VmRSS') - bytes('RssFile')
}

/** Prints the data plane's memory at the end of a replay, and during the following minute. */
async function reportReplay(): Promise<void> {
  const pid = cluster.childPid('node1')
  for (let seconds = 0; seconds <= 60; seconds += 20) {
    if (seconds > 0) await delay(20_000)
    say(`the data plane has ${(ownBytes(pid) / mebibyte).toFixed(0)} MiB ${seconds} s after the replay`)
  }
}

/** Bytes by the figure's name. */
async function measure(pids: Readonly<Record<string, number>>): Promise<[string, number][]> {
  const figures: [string, number][] = []
  for (const [name, pid] of Object.entries(pids)) {
    figures.push([name, ownBytes(pid)])
    const heaps = (await probe(pid, 'heaps')) as Record<string, number>
    for (const [thread, used] of Object.entries(heaps)) figures.push([`  heap of ${name}, ${thread}`, used])
  }
  return figures
}

/** @returns the median of each figure over its last rounds, in MiB */
async function runHalf(half: number, pids: Readonly<Record<string, number>>): Promise<Map<string, number>> {
  const samples: [string, number][] = []
  for (let round = 0; round < rounds; round++) {
    await work(half * rounds + round)
    // Always the same worker, so that a leak in the other one adds up. More faults would use up the restart budget.
    if ([0.1, 0.3].some((share) => round === Math.floor(share * rounds)))
      await probe(pids['data plane']!, 'end proxy-1')
    const figures = await measure(pids)
    if (round >= rounds * fillingShare) samples.push(...figures)
    if (round % 50 === 49)
      say(`round ${half * rounds + round + 1}: ${figures.map(([, bytes]) => (bytes / mebibyte).toFixed(0)).join(' ')}`)
  }
  if (values.snapshots !== undefined) {
    mkdirSync(values.snapshots, { recursive: true })
    for (const [name, pid] of Object.entries(pids))
      await probe(pid, `snapshot ${resolve(values.snapshots, `${half + 1}-${name.replace(' ', '-')}`)}`)
  }
  const medians = new Map<string, number>()
  for (const [name, figures] of Map.groupBy(samples, ([one]) => one)) {
    const sorted = figures.map(([, bytes]) => bytes).sort((a, b) => a - b)
    medians.set(name, sorted[sorted.length >> 1]! / mebibyte)
  }
  return medians
}

const currentConfig = (): Promise<ConfigView> =>
  until('the API', () => api<ConfigView>('GET', '/config?consistency=linearizable'), 300_000)

async function logIndex(name: 'commit' | 'snapshot'): Promise<number> {
  const metrics = await api<string>('GET', '/metrics')
  return Number(new RegExp(`^haechi_consensus_${name}_index\\S* (\\d+)`, 'm').exec(metrics)![1])
}

const faults = values.snapshots === undefined ? [] : ['the snapshots have collected garbage']
try {
  await cluster.create()
  revision = (await currentConfig()).revision
  for (let index = 0; index < certificateCount; index++) await replaceCertificate(index)
  if (values.history) {
    await cluster.stop('node1')
    revision = await fillHistory(join(cluster.directory, 'node1'), revision)
    say('the history is in the log')
    cluster.launch('node1')
    const reached = (await currentConfig()).revision
    if (reached !== revision) throw new Error(`the node is at revision ${reached}, not ${revision}\n${cluster.log}`)
    say(`the node has applied ${revision} revisions`)
    await reportReplay()
    // The garbage of the replay would count in the first half, and hide growth. So the node restarts from a snapshot.
    const replayed = await logIndex('commit')
    await until('a snapshot of the history', async () => (await logIndex('snapshot')) >= replayed, 120_000)
    await cluster.stop('node1')
    cluster.launch('node1')
    await currentConfig()
  }
  await api('PUT', '/config', documentOf(-1))
  await until('a response', async () => (await request(new Agent({ secureContext }), 1, '/')) === 200, 120_000)
  await fillSessionTable()

  const pids = { 'control process': cluster.pid('node1'), 'data plane': cluster.childPid('node1') }
  const [first, second] = [await runHalf(0, pids), await runHalf(1, pids)]
  console.log(`${'MiB, without mapped files'.padEnd(50)}   first  second  growth`)
  for (const [name, before] of first) {
    const after = second.get(name) ?? 0
    const percent = (after / before - 1) * 100
    console.log(`${name.padEnd(50)}${[before, after, percent].map((one) => one.toFixed(1).padStart(8)).join('')} %`)
    if (name in pids && percent > maxGrowthPercent) faults.push(`the ${name} grew by ${percent.toFixed(1)} %`)
    if (name === 'data plane' && percent < -maxGrowthPercent)
      faults.push('the data plane shrank, which can hide growth')
  }
  say(`responses by status: ${JSON.stringify(Object.fromEntries(statuses))}`)
  const metrics = await api<string>('GET', '/metrics')
  console.log(metrics.match(/^haechi_(?:refusal_records|cache_(?:bytes|evictions)|session_entries).*/gm)?.join('\n'))
  // A third of the requests are valid. Without them, the figures would say nothing.
  const total = [...statuses.values()].reduce((sum, count) => sum + count)
  if ((statuses.get(200) ?? 0) < total / 4) faults.push('too few requests were served')
} finally {
  members.close().closeAllConnections()
  await cluster.destroy()
}
finish(faults)
