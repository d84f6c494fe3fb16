/** Dynamic quorum with real processes. Each case waits 10 s for the anchor; the example's test has the basic case. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { anchorAfterMs } from '../../node/cluster/failover/peers.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const vips = [
  { name: 'a', address: '127.13.24.4' },
  { name: 'b', address: '127.13.24.5' },
]
const routes = [{ name: 'hello', respond: { status: 200, body: 'hello' } }]
const listeners = vips.map(({ name }) => ({ name, vip: name, port: 8080, routes }))
const preferNode1 = { preferredNode: 'node1', preempt: true, preemptDelay: '1s' }

async function serves(): Promise<boolean> {
  const responses = await Promise.all(vips.map(({ address }) => fetchOnce(`http://${address}:8080/`)))
  return responses.every(({ body }) => body === 'hello')
}

const holds =
  (id: string) =>
  (status: ClusterOverview): boolean =>
    status.vips.length > 0 && status.vips.every(({ holder }) => holder === id)

async function started(t: ExecutionContext, more: object, ids?: readonly string[]): Promise<LoopbackCluster> {
  t.timeout(300_000)
  const cluster = new LoopbackCluster('127.13.24.3', ids)
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const file = join(cluster.directory, 'config.json')
  writeFileSync(file, JSON.stringify({ haechi: 1, vips, listeners, failover: preferNode1, ...more }))
  const { code, output } = await cluster.haechi(
    'node1',
    'config',
    'apply',
    '-f',
    file,
    '--yes',
    '--accept-effect',
    'all',
  )
  t.is(code, 0, output)
  await until('the VIPs are served', serves)
  return cluster
}

/** Waits until `id` is the anchor node and that is committed: a later entry commits it. */
async function anchoredAt(cluster: LoopbackCluster, id: string): Promise<void> {
  await cluster.until(id, 'it is the anchor node', ({ dynamicQuorum }) => dynamicQuorum?.anchor === id)
  await until('a commit', async () => (await cluster.api(id, 'POST', '/nodes/tokens', { role: 'node' })).status === 201)
}

async function servesAlone(cluster: LoopbackCluster, id: string): Promise<void> {
  await cluster.until(
    id,
    'it holds all VIPs alone',
    (status) => status.dynamicQuorum?.state === 'alone' && holds(id)(status),
  )
  await until(`${id} serves`, serves)
}

const isNormal = ({ quorum, dynamicQuorum }: ClusterOverview): boolean => quorum && dynamicQuorum === undefined

test.serial('a hand-over and a clean stop carry the anchor role, and the normal quorum returns', async (t) => {
  const cluster = await started(t, {})
  await cluster.kill('witness')
  await anchoredAt(cluster, 'node1')
  await cluster.until('node1', 'it holds the VIPs', holds('node1'))
  t.like(await cluster.api('node1', 'POST', '/hand-over?accept=all', { to: 'node2' }), { status: 200 })
  await anchoredAt(cluster, 'node2')
  await cluster.until('node2', 'it holds the VIPs', holds('node2'))

  await cluster.stop('node2')
  await servesAlone(cluster, 'node1')
  t.regex((await cluster.haechi('node1', 'status')).output, /leader node1 .*NO MAJORITY[^]*node1 is the ANCHOR NODE/)
  const metrics = await cluster.api('node1', 'GET', '/metrics')
  t.regex(String(metrics.body), /^haechi_dynamic_quorum\{state="alone"\} 1$/m)

  await cluster.start('node2')
  await cluster.start('witness')
  await cluster.until('node1', 'the normal quorum is back', isNormal)
  await cluster.until('node2', 'the normal quorum is back', (status) => isNormal(status) && holds('node1')(status))
  await cluster.kill('node1')
  await cluster.until('node2', 'it takes over by itself', holds('node2'))
})

test.serial('with VIP groups the anchor node takes the groups of the node that fails next', async (t) => {
  const groups = [
    { name: 'a', preferredNode: 'node1', preemptDelay: '1s' },
    { name: 'b', preferredNode: 'node2', preemptDelay: '1s' },
  ]
  const cluster = await started(t, {
    vips: vips.map((vip) => ({ ...vip, group: vip.name })),
    failover: { ...preferNode1, groups },
  })
  await cluster.kill('witness')
  await anchoredAt(cluster, 'node1')
  await cluster.until(
    'node1',
    'each node has its group',
    (status) => status.vips.map(({ holder }) => holder).join() === 'node1,node2',
  )
  await cluster.kill('node2')
  await servesAlone(cluster, 'node1')
  t.true(await serves())
})

test.serial('the override works when the standby died first, so that only the witness knows the anchor', async (t) => {
  const cluster = await started(t, {})
  await cluster.kill('node2')
  await anchoredAt(cluster, 'node1')
  const running = await cluster.haechi('node1', 'quorum', 'override', 'node1', '--yes')
  t.regex(running.output, /node1 is running, or the cluster has a leader/)
  await cluster.kill('node1')
  await cluster.start('node2')
  await cluster.until('node2', 'it is blocked', ({ dynamicQuorum }) => dynamicQuorum?.state === 'blocked')
  const { code, output } = await cluster.haechi('node2', 'quorum', 'override', 'node1', '--yes')
  t.is(code, 0, `${output}\n${cluster.log}`)
  await until('node2 serves', serves)
  t.regex((await cluster.haechi('node2', 'audit')).output, /cluster\.quorum-override.*node1 confirmed as powered off/)

  await cluster.start('node1')
  await cluster.until('node1', 'it has rejoined with its data', (status) => isNormal(status) && holds('node1')(status))
})

test.serial('of five voters, the anchor node outlives all others', async (t) => {
  const cluster = await started(t, {}, ['node1', 'node2', 'node3', 'node4', 'witness'])
  await cluster.kill('node4')
  await cluster.kill('node3')
  await anchoredAt(cluster, 'node1')
  await cluster.kill('node2')
  await cluster.kill('witness')
  await servesAlone(cluster, 'node1')
  t.true(await serves())
})

test.serial('with dynamicQuorum: false the second failure ends the lease', async (t) => {
  const cluster = await started(t, { failover: { ...preferNode1, dynamicQuorum: false } })
  await cluster.kill('witness')
  await sleep(anchorAfterMs + 2000)
  await cluster.kill('node2')
  const status = await cluster.until('node1', 'nobody holds the VIPs', (now) => !now.quorum && holds('')(now))
  t.is(status.dynamicQuorum, undefined)
})
