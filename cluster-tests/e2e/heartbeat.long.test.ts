/** A destination's heartbeat on a cluster with two workers a node. The tests share the cluster, and run in order. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import type { AlarmsView } from '../../node/operations/alarms/schemas.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { apply, until } from '../interop/snmp.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

interface Beat {
  readonly node: string
  readonly path: string
  readonly atMs: number
}

const asRoot = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip'))
/** A destination may not be a loopback or interface address, so the monitor gets a local route. */
const host = '198.51.100.182'
const route = (action: string): unknown => execFileSync('ip', ['route', action, 'local', host, 'dev', 'lo'])
/** The grace period that the manual recommends. */
const graceMs = 60_000
const cluster = new LoopbackCluster('127.82.1.1', undefined, { workers: 2 })
const beats: Beat[] = []
const monitor = createServer(async (request, response) => {
  const { heartbeat, node, at } = await json(request).catch(() => ({}))
  if (heartbeat) beats.push({ node, path: request.url!, atMs: Date.parse(at) })
  response.writeHead(204).end()
})

function configure(name: string, path: string, heartbeatInterval?: string): Promise<void> {
  const url = `http://${host}:${(monitor.address() as AddressInfo).port}${path}`
  return apply(cluster, 'node1', { haechi: 1, alarms: { webhooks: [{ name, url, heartbeatInterval }] } })
}

function nextBeat(): Promise<Beat> {
  const count = beats.length
  return until(
    'a heartbeat arrives',
    () => beats[count] ?? false,
    () => cluster.log,
  )
}

/** Waits until both nodes list exactly these destinations, each as `NAME INTERVAL LAST-RESULT`. */
async function nodesShow(...expected: string[]): Promise<void> {
  for (const node of ['node1', 'node2'])
    await until(`${node} shows ${expected.join()}`, async () => {
      const { destinations } = (await cluster.api<AlarmsView>(node, 'GET', '/alarms')).body
      return (
        destinations.map((one) => `${one.name} ${one.heartbeatInterval} ${one.last?.ok}`).join() === expected.join()
      )
    })
}

test.after.always(async () => {
  await cluster.destroy()
  if (monitor.listening) route('delete')
  monitor.close()
})

asRoot('the survivor continues the heartbeat, and the returning node adds none', async (t) => {
  t.timeout(300_000)
  route('replace')
  await once(monitor.listen(0, host), 'listening')
  await cluster.create()
  await configure('watchdog', '/first', '10s')
  const first = await nextBeat()
  await cluster.kill(first.node)
  const second = await nextBeat()
  t.not(second.node, first.node)
  t.true(second.atMs - first.atMs < graceMs)
  t.log(`gap across the failover: ${second.atMs - first.atMs} ms`)
  await cluster.start(first.node)
  await nodesShow('watchdog 10s true')
  const [third, fourth] = [await nextBeat(), await nextBeat()]
  t.deepEqual([third.node, fourth.node], [second.node, second.node])
  t.true(fourth.atMs - third.atMs > 9000)
})

asRoot('the heartbeat resumes after a restart of the whole cluster', async (t) => {
  t.timeout(300_000)
  await cluster.stopAll()
  await Promise.all(['node1', 'node2', 'witness'].map((id) => cluster.start(id)))
  t.like(await nextBeat(), { path: '/first' })
  await nodesShow('watchdog 10s true')
})

asRoot('the heartbeat follows a new URL, interval and name, and ends with its destination', async (t) => {
  t.timeout(300_000)
  await configure('watchdog', '/second', '15s')
  const changed = await until('the new URL is used', () => beats.find(({ path }) => path === '/second') ?? false)
  const next = await nextBeat()
  t.is(next.path, '/second')
  t.true(next.atMs - changed.atMs > 14_000)

  await configure('renamed', '/second', '10s')
  await nodesShow('renamed 10s true')
  const renamed = beats.at(-1)!
  t.true((await nextBeat()).atMs - renamed.atMs > 9000)

  await apply(cluster, 'node1', { haechi: 1 })
  await nodesShow()
  const count = beats.length
  await sleep(15_000)
  t.is(beats.length, count)
})
