/**
 * A holder ignores the late session updates of a node without VIPs (`sticky-return.long.test.ts`). The removals and
 * expiries of a healthy standby look similar. They must apply, and must not touch a visitor who is still active.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import type { ConfigView, SessionEntriesView } from '../../node/api/contract/types.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const vip = '127.13.189.100'
const addresses = ['127.13.189.11', '127.13.189.12', '127.13.189.13']
const serverPort = 18297
const ports = { lasting: 18298, brief: 18299 }
const briefSeconds = 10
const cluster = new LoopbackCluster('127.13.189.1')
const servers = addresses.map((address) =>
  createServer((_request, response) => response.end(address)).listen(serverPort, address),
)
const listening = Promise.all(servers.map((server) => once(server, 'listening')))
const users = (prefix) => Array.from({ length: 30 }, (_, at) => `${prefix}${at}`)

/** The server of each user. */
async function visit(pool, names) {
  const found = {}
  for (const name of names)
    found[name] = (await fetchOnce(`http://${vip}:${ports[pool]}/`, { headers: { 'x-user': name } })).body
  return found
}

const entries = async (node, pool) =>
  (await cluster.api<SessionEntriesView>(node, 'GET', `/sessions?pool=${pool}&limit=100`)).body.entries.length
const untilEntries = (pool, count) =>
  until(`${count} entries of ${pool}`, async () =>
    (await Promise.all(['node1', 'node2'].map((node) => entries(node, pool)))).every((total) => total === count),
  )

/** node1 leads. It also holds the VIP, unless that is in a group. */
async function apply(group?: string): Promise<void> {
  const members = addresses.map((address, at) => ({ name: `m${at}`, address, port: serverPort }))
  const groups = group === undefined ? [] : [{ name: group, preferredNode: 'node2', preemptDelay: '1s' }]
  const document = {
    failover: { preferredNode: 'node1', preempt: true, groups },
    vips: [{ name: 'main', address: vip, group }],
    pools: Object.entries({ lasting: '1h', brief: `${briefSeconds}s` }).map(([name, ttl]) => ({
      name,
      persistence: { type: 'header', header: 'X-User', ttl },
      members,
    })),
    listeners: Object.entries(ports).map(([name, port]) => ({ name, vip: 'main', port, pool: name })),
  }
  const { revision } = (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  const { status, body } = await cluster.api('node1', 'PUT', '/config', document, { 'if-match': `"${revision}"` })
  if (status !== 200) throw new Error(JSON.stringify(body))
  const holder = group === undefined ? 'node1' : 'node2'
  await cluster.until(
    holder,
    'it holds the VIP, and node1 leads',
    ({ leader, vips, pools }) =>
      leader === 'node1' && vips[0]?.holder === holder && pools.every(({ up }) => up === addresses.length),
  )
  await until('the VIP to respond', async () => (await fetchOnce(`http://${vip}:${ports.lasting}/`)).status === 200)
}

test.before(async () => {
  await listening
  await cluster.create()
})

test.after.always(async () => {
  for (const server of servers) server.close().closeAllConnections()
  await cluster.destroy()
})

test.serial("a user's removal through the standby applies on the holder", async (t) => {
  await apply()
  const before = await visit('lasting', users('user'))
  await untilEntries('lasting', 30)
  // Grouped by server, so that round robin cannot give the same result again.
  const names = users('user').sort((a, b) => before[a].localeCompare(before[b]))
  t.deepEqual(await visit('lasting', names), before)
  t.deepEqual((await cluster.api('node2', 'DELETE', '/sessions?pool=lasting')).body, { removed: 30 })
  await untilEntries('lasting', 0)
  t.notDeepEqual(await visit('lasting', names), before)
})

test.serial('a leader without VIPs expires idle entries, and active visitors keep their servers', async (t) => {
  await apply('sites')
  const before = await visit('brief', users('active'))
  await visit('brief', users('idle'))
  await untilEntries('brief', 60)
  const names = users('active').sort((a, b) => before[a].localeCompare(before[b]))
  for (let seconds = 0; seconds < 3 * briefSeconds; seconds++) {
    await sleep(1000)
    t.deepEqual(await visit('brief', names), before)
  }
  t.deepEqual([await entries('node1', 'brief'), await entries('node2', 'brief')], [30, 30])
})
