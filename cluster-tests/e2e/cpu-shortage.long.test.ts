/** Haechi under load on a tenth of a core: busy threads are left alone, and stuck ones are still replaced. Needs root. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { Agent, createServer, request, type IncomingMessage } from 'node:http'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { demand } from '../../testing/demands.ts'
import { freePort } from '../../testing/ports.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { Clients } from '../drills/clients.ts'
import { createCpuQuota, whyNoCpuQuota } from '../lab/cpu-quota.ts'
import { createLab } from '../lab/lab.ts'
import { scratchDirectory, type Owner } from '../lab/program.ts'
import { startHaechi } from '../lab/standalone.ts'
import { waitFor } from '../lab/wait.ts'

demand('real-timing')

const withQuota = skipIf(test.serial, whyNoRoot() || whyNoCpuQuota() || whyNoPrograms('ip', 'nft'))
const loadMs = 30_000
const watchdogLines = /hangs|stuck|(worker \d+|child|thread) ended|does not respond|not fit|trying on/

withQuota('a holder on a tenth of a core reports overload, ends nothing and keeps its VIPs', async (t) => {
  const lab = await createLab({ name: `q${randomBytes(4).toString('hex')}` })
  t.teardown(() => lab.destroy())
  await lab.startCluster()
  const before = await lab.waitHealthy()
  const holder = lab.node(before.holder)
  const standby = lab.cluster.serving().find((node) => node !== holder)!
  const logStart = readFileSync(lab.logFile(holder.name), 'utf8').length
  const log = (): string => readFileSync(lab.logFile(holder.name), 'utf8').slice(logStart)
  const clients = new Clients(lab, { clients: 200, pauseMs: 0 })
  t.teardown(() => clients.abandon())
  await clients.ready()

  const quota = createCpuQuota(t, 0.1)
  quota.add(holder.childPid()!)
  await sleep(loadMs)
  const status = await standby.get<ClusterOverview>('/status')
  t.like(status, { term: before.term, vips: [{ holder: holder.name }, { holder: holder.name }] }, log())
  t.regex(log(), /overloaded: not enough CPU time/)

  // The lease may lapse now, because the quota stops the control process too.
  quota.add(holder.heartPid()!)
  await sleep(loadMs)
  t.notRegex(log(), watchdogLines)
  const { term } = await standby.get<ClusterOverview>('/status')
  t.log({ ...(await clients.stop()), elections: term - before.term }, log())
})

/** Each client repeats its request until the test ends. @returns the counts by status or error code */
function startLoad(owner: Owner, port: number, clients: number, bodyBytes: number): Record<string, number> {
  const counts: Record<string, number> = {}
  const agent = new Agent({ keepAlive: true })
  const body = Buffer.alloc(bodyBytes)
  let isRunning = true
  owner.teardown(() => {
    isRunning = false
    agent.destroy()
  })
  const count = (outcome: string | number = 'error'): void => void (counts[outcome] = (counts[outcome] ?? 0) + 1)
  const send = (): void => {
    if (!isRunning) return
    request({ host: '127.0.0.1', port, agent, method: 'POST' }, (response) => count(response.resume().statusCode))
      .on('error', ({ code }: NodeJS.ErrnoException) => count(code))
      .on('close', send)
      .end(body)
  }
  for (let client = 0; client < clients; client++) send()
  return counts
}

/** Pipelines requests for a local reply. That costs the test little, so the workers never wait for it. */
function saturate(owner: Owner, port: number): void {
  const batch = Buffer.from('GET /local HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(200))
  for (let client = 0; client < 16; client++) {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined)
    owner.teardown(() => socket.destroy())
    let unanswered = 0
    const refill = (): void => {
      for (; unanswered <= 200; unanswered += 200) socket.write(batch)
    }
    socket.on('connect', refill).on('data', (data: Buffer) => {
      for (let at = -1; (at = data.indexOf('~', at + 1)) >= 0;) unanswered--
      refill()
    })
  }
}

async function statusOnNewConnection(port: number): Promise<number | undefined> {
  const sent = request({ host: '127.0.0.1', port, agent: false }).end()
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  return response.resume().statusCode
}

/** Loaded into every thread. A worker runs the code in the file that has its name, once. */
const faultInjector = `
const fs = require('node:fs')
const file = __dirname + '/' + require('node:worker_threads').threadName
if (/proxy-\\d$/.test(file))
  setInterval(() => {
    const code = fs.existsSync(file) && fs.readFileSync(file, 'utf8')
    if (!code) return
    fs.rmSync(file)
    eval(code)
  }, 100).unref()`

withQuota('haechi run on a tenth of a core serves, and ends a blocked or spinning worker in 15 s', async (t) => {
  const member = createServer((incoming, response) => incoming.resume().on('end', () => response.end()))
  member.keepAliveTimeout = 0
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => member.close().closeAllConnections())
  const directory = scratchDirectory(t)
  writeFileSync(join(directory, 'inject.cjs'), faultInjector)
  process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} --require ${directory}/inject.cjs`
  const [port, metricsPort] = [await freePort(), await freePort()]
  const requestBuffering = { bodies: 'all' }
  const routes = [{ name: 'local', paths: ['/local'], respond: { status: 200, body: '~' } }]
  const haechi = await startHaechi(
    t,
    {
      requestBuffers: { memoryBytesPerBody: 65_536 },
      pools: [{ name: 'web', members: [{ name: 'a', address: '127.0.0.1', port: member.address().port }] }],
      listeners: [{ name: 'web', address: '127.0.0.1', port, protocol: 'http', pool: 'web', requestBuffering, routes }],
    },
    { arguments: ['--metrics', `127.0.0.1:${metricsPort}`] },
  )
  await haechi.until('the metrics server listens', () => haechi.output().includes('metrics and health on'))
  const get = async (path: string): Promise<string> => (await fetch(`http://127.0.0.1:${metricsPort}${path}`)).text()

  createCpuQuota(t, 0.1).add(haechi.process.pid!)
  const [small, uploads] = [startLoad(t, port, 50, 1), startLoad(t, port, 2, 70_000)]
  saturate(t, port)
  await sleep(loadMs)
  await haechi.until('an upload ends', () => Object.keys(uploads).length > 0)
  t.log({ small, uploads })
  t.notRegex(haechi.output(), watchdogLines)
  for (const counts of [small, uploads]) t.deepEqual(Object.keys(counts), ['200'], haechi.output())
  await haechi.until('the overload is reported', async () => /^haechi_overloaded 1/m.test(await get('/metrics')))
  t.regex(await get('/metrics'), /result="spooled"\} [1-9]/)
  t.regex(await get('/health'), /"ok":true/)

  const faults = ['for (;;);', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)']
  for (const [worker, code] of faults.entries()) {
    const startedMs = performance.now()
    writeFileSync(join(directory, `proxy-${worker}`), code)
    await haechi.until('the worker ends', () => haechi.output().includes(`proxy worker ${worker} ended`))
    const endedMs = performance.now() - startedMs
    t.true(endedMs < 15_000)
    t.is(await statusOnNewConnection(port), 200, 'the other worker serves')
    const servedMs = performance.now() - startedMs - endedMs
    await waitFor('its successor', async () => (await get('/health')).includes('"ok":true') || undefined, {
      timeoutMs: 90_000,
      everyMs: 1000,
    })
    t.log({ code, endedMs, servedMs, successorMs: performance.now() - startedMs - endedMs })
  }
  for (const counts of [small, uploads]) t.notRegex(Object.keys(counts).join(), /5\d\d|ECONNREFUSED/, haechi.output())
  t.is(haechi.output().match(/hangs/g)!.length, faults.length)
})
