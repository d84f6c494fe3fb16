/** 500 xDS clients at a node that serves all pools and routes of the large site. Its certificates play no part, and are left out. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { resourceTypes } from '../../node/features/xds/service/protocol.ts'
import { openStream } from '../../node/features/xds/testing/stream.ts'
import { logTime } from '../../testing/logged-times.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { hostName, poolName, siteDocument, siteSize } from '../load/large-site/site.ts'
import { startMembers } from '../load/large-site/traffic.ts'
import { stallsOf } from '../load/large-site/usage.ts'
import { scratchDirectory } from './programs.ts'
import { apply, example, nodesAre, until } from './xds.ts'

test('500 xDS clients at the large site get their resources and every change', async (t) => {
  t.timeout(300_000)
  const directory = scratchDirectory(t)
  const probe = JSON.stringify(join(import.meta.dirname, '../load/large-site/stall-probe.cjs'))
  const env = {
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require ${probe}`,
    STALL_PROBE_DIRECTORY: directory,
  }
  const cluster = new LoopbackCluster('127.0.0.1', ['node1'], { env })
  const servers = startMembers(directory)
  t.teardown(async () => {
    servers.kill('SIGKILL')
    await cluster.destroy()
  })
  await cluster.create()
  const site = siteDocument(siteSize(1), '30s')
  const pools = site.pools.map((pool, at) => ({ ...pool, xds: { listener: 'sites', host: hostName(at) } }))
  const listeners = site.listeners.map((listener) => ({ ...listener, protocol: 'http', tls: undefined }))
  await apply(cluster, 'node1', { ...site, pools, listeners, xds: { ...example().xds, listen: undefined } })
  await nodesAre(cluster, 'node1', ([{ state }]) => state === 'serving')
  const { body: bootstrap } = await cluster.api('node1', 'POST', '/xds/bootstrap', { pool: poolName(0) })
  const open = (names: readonly string[]) => {
    const stream = openStream(t, '127.0.0.1:18000', bootstrap.node.metadata['haechi.token'], { isBearer: true })
    for (const type of resourceTypes) stream.request(type, names)
    return stream
  }
  await cluster.until(
    'node1',
    'all members are up',
    (status) =>
      status.pools.length > 0 && status.pools.every(({ members }) => members.every(({ health }) => health === 'up')),
  )

  const startEpochMs = Date.now()
  const names = pools.map(({ name }) => name)
  // Ten clients subscribe to every pool. The others have eight pools of their own, and the first pool.
  const streams = Array.from({ length: 500 }, (_, at) =>
    open(at < 10 ? names : [names[0], ...names.slice(8 * at, 8 * at + 8)]),
  )
  await until('all clients have their resources', () => streams.every(({ unread }) => unread.length >= 4))
  t.log(`500 clients had their resources after ${Date.now() - startEpochMs} ms`)
  const connectedEpochMs = Date.now()
  for (const state of ['drain', 'enabled', 'drain']) {
    for (const { unread } of streams) unread.length = 0
    pools[0].members[0].state = state
    const { etag } = (await cluster.api('node1', 'GET', `/pools/${names[0]}`)).headers
    const { status, body } = await cluster.api('node1', 'PUT', `/pools/${names[0]}`, pools[0], { 'if-match': etag })
    t.is(status, 200, JSON.stringify(body))
    const changedEpochMs = Date.now()
    await until('all clients have the change', () =>
      streams.every(({ unread }) => unread.some((bytes) => bytes.includes(names[0]))),
    )
    t.log(`${state}: all clients had it after ${Date.now() - changedEpochMs} ms`)
  }
  await nodesAre(cluster, 'node1', ([{ clientCount }]) => clientCount === 500)

  const pid = parseInt(
    readdirSync(directory).find((name) => name.endsWith('.stalls'))!,
    10,
  )
  const stalls = stallsOf(directory, pid).filter(({ endEpochMs, ms }) => endEpochMs - ms >= startEpochMs)
  const longest = (field: 'ms' | 'cpuMs'): number => Math.max(0, ...stalls.map((stall) => stall[field]))
  logTime(t, 'longest stall', longest('cpuMs'))
  t.log(`longest stall by the clock: ${longest('ms')} ms`)
  const early = stalls.filter(({ endEpochMs }) => endEpochMs <= connectedEpochMs)
  t.log(`before the first configuration change: ${Math.max(0, ...early.map(({ cpuMs }) => cpuMs))} ms of CPU`)
})
