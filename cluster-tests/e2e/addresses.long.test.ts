/** Real nodes change their addresses: one at a time, all at once, and after a recovery. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { decodeJoinToken, joinCluster } from '../../consensus/identity/identity.ts'
import type { AuditView, ClusterOverview, JoinToken } from '../../node/api/contract/types.ts'
import { commandLevel } from '../../node/state/level.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const host = (number: number): string => `127.13.160.${number}`
const vip = host(100)
const cluster = new LoopbackCluster(host(1), undefined, { workers: 2 })
const ids = ['node1', 'node2', 'witness']

async function haechi(id: string, ...args: string[]): Promise<void> {
  const { code, output } = await cluster.haechi(id, ...args, '--dir', join(cluster.directory, id))
  if (code !== 0) throw new Error(output)
}
const move = (id: string, ...args: string[]): Promise<void> => haechi(id, 'node', 'set-address', ...args)
const served = () => until('the VIP is served', async () => (await fetchOnce(`http://${vip}:8080/`)).body === 'hello')

/** Waits until every node sees all members in service at these hosts, in the order of `ids`. */
async function settled(...hosts: number[]): Promise<void> {
  const isSettled = ({ nodes, quorum, revision }: ClusterOverview): boolean =>
    quorum &&
    nodes.every(({ role, report }) => role === 'witness' || report?.revisionInForce === revision) &&
    nodes.length === hosts.length &&
    nodes.every(
      ({ id, address, voter, reachable }) =>
        voter && reachable && address.startsWith(`${host(hosts[ids.indexOf(id)]!)}:`),
    )
  for (const id of ids.slice(0, Math.min(2, hosts.length))) await cluster.until(id, `at ${hosts.join()}`, isSettled)
  await served()
}

async function newToken(): Promise<{ token: string; addresses: readonly string[] }> {
  const token = await until('a join token', async () => {
    const { status, body } = await cluster.api<JoinToken>('node1', 'POST', '/nodes/tokens', { role: 'node' })
    return status === 201 && body.token
  })
  const decoded = decodeJoinToken(token)
  return { token, addresses: decoded.ok ? decoded.content.addresses : [] }
}

test.before(async (t) => {
  t.timeout(180_000)
  await cluster.create()
  const file = join(cluster.directory, 'config.json')
  const listeners = [
    { name: 'a', vip: 'a', port: 8080, routes: [{ name: 'a', respond: { status: 200, body: 'hello' } }] },
  ]
  writeFileSync(file, JSON.stringify({ haechi: 1, vips: [{ name: 'a', address: vip }], listeners }))
  await haechi('node1', 'config', 'apply', '-f', file, '--yes', '--accept-effect', 'all')
  await settled(1, 1, 1)
})
test.after.always(() => cluster.destroy())

test.serial('a running node refuses addresses at which it could not work', async (t) => {
  for (const [body, cause] of [
    [{ address: vip }, /is a VIP/],
    [{ address: '203.0.113.9' }, /no network interface/],
    [{ address: `${host(1)}:17912` }, /cluster address of node2/],
    [{ apiAddress: cluster.apiAddress('node2') }, /EADDRINUSE/],
  ] as const) {
    const response = await cluster.api<{ detail: string }>('node1', 'POST', '/nodes/address', body)
    t.is(response.status, 400)
    t.regex(response.body.detail, cause)
  }
  t.like((await cluster.api('node1', 'POST', '/nodes/address', { address: host(1) })).body, { restarting: false })
  await t.throwsAsync(move('node1', '--offline', '--address', host(11)), { message: /node1 is running/ })
})

test.serial('a running node and a stopped witness move one at a time', async (t) => {
  t.timeout(180_000)
  await move('node1', '--address', host(11))
  await cluster.until('node2', 'it holds the VIP', ({ vips }) => vips[0]?.holder === 'node2')
  await settled(11, 1, 1)
  await until(
    'the API has moved',
    async () => (await fetchOnce(`http://${host(11)}:17901/api/v1/status`)).status === 401,
  )
  await cluster.stop('witness')
  await move('witness', '--offline', '--address', host(13))
  await t.throwsAsync(move('node2', '--address', host(12)), { message: /witness is unreachable/ })
  await cluster.start('witness')
  await settled(11, 1, 13)
  t.deepEqual((await newToken()).addresses, [`${host(11)}:17911`, `${host(1)}:17912`])
  const { body: audit } = await cluster.api<AuditView[]>('node1', 'GET', '/audit')
  const change = `${host(1)}:17911 (API ${host(1)}:17901) → ${host(11)}:17911 (API ${host(11)}:17901)`
  t.deepEqual(
    audit.filter(({ action }) => action === 'node.change').map(({ detail }) => detail),
    [`witness: ${host(1)}:17913 → ${host(13)}:17913`, `node1: ${change}`, `node1: address change requested: ${change}`],
  )
})

test.serial('a stopped cluster is renumbered with one command on each machine', async (t) => {
  t.timeout(180_000)
  await cluster.stopAll()
  for (const id of ids) await move(id, '--offline', '--peer', ...ids.map((name, at) => `${name}=${host(21 + at)}`))
  await Promise.all(ids.map((id) => cluster.start(id)))
  await settled(21, 22, 23)
  t.deepEqual((await newToken()).addresses, [`${host(21)}:17911`, `${host(22)}:17912`])
})

test.serial('a machine joins a node that was recovered at a new address', async (t) => {
  t.timeout(180_000)
  await Promise.all(ids.map((id) => cluster.kill(id)))
  await haechi('node1', 'recover', '--yes', '--i-understand-what-may-be-lost')
  await move('node1', '--offline', '--address', host(31))
  await cluster.start('node1')
  await settled(31)
  const { token, addresses } = await newToken()
  t.deepEqual(addresses, [`${host(31)}:17911`])
  const joiner = { id: 'node3', role: 'node', address: `${host(32)}:17912`, apiAddress: `${host(32)}:17902` } as const
  await t.notThrowsAsync(joinCluster({ ...joiner, directory: join(cluster.directory, 'node3'), token, commandLevel }))
})
