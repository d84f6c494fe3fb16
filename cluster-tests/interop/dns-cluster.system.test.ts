/** A real cluster follows a DNS name without a revision, and keeps its members through a failover while DNS is down. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { ClusterOverview, ConfigView, TriedMemberView } from '../../node/api/contract/types.ts'
import { DevCluster, freeBasePort, fetchOnce, until } from '../e2e/dev-cluster.ts'
import { startDnsmasq } from './dnsmasq.ts'
import { testWith } from './programs.ts'
import { startWebServer } from './web-server.ts'
import { freePort } from '../../testing/ports.ts'

testWith('dnsmasq')('a standby and a restarted node keep the members and cookies while DNS is down', async (t) => {
  const port = await freePort()
  const addresses = ['127.19.7.11', '127.19.7.12', '127.19.7.13']
  for (const address of addresses) await startWebServer(t, address, port)
  const dnsmasq = await startDnsmasq(t, { 'app.internal': addresses.slice(0, 1) })
  const cluster = new DevCluster({ vip: '127.19.7.1:18097', basePort: await freeBasePort() })
  t.teardown(() => cluster.destroy())
  await cluster.ready()
  const status = async (node: string) => (await cluster.api<ClusterOverview>(node, 'GET', '/status')).body
  const haechi = async (node: string, ...words: string[]): Promise<string> => {
    const main = join(import.meta.dirname, '../../node/cli/main.ts')
    const directory = join(cluster.directory, node)
    return (await promisify(execFile)(process.execPath, [main, '--dir', directory, ...words])).stdout
  }
  const metrics = async (node: string): Promise<string> => {
    const socketPath = join(cluster.directory, node, 'api.sock')
    return (await fetchOnce('http://localhost/metrics', { socketPath })).body
  }
  /** Checks the view of this node's own data plane and health checks. */
  const hasUp = (node: string, wanted: readonly string[]) =>
    until(`${node} has ${wanted.join()}`, async () => {
      const up = (await metrics(node)).matchAll(/^haechi_member_health\{pool="dns",member="app@(.*)",state="up"\} 1$/gm)
      return [...up].map(([, address]) => address).join() === wanted.join()
    })

  const { document, revision } = (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  const members = [{ name: 'app', address: 'app.internal', port }]
  const pool = { name: 'dns', members, persistence: { type: 'cookie' } }
  const applied = await cluster.api(
    'node1',
    'PUT',
    '/config',
    {
      ...document,
      dns: { resolvers: [{ address: '127.0.0.1', port: dnsmasq.port }], minTtl: '1s' },
      pools: [pool],
      listeners: [{ name: 'front', vip: document.vips[0]!.name, port: 18097, pool: 'dns' }],
    },
    { 'if-match': `"${revision}"` },
  )
  t.is(applied.status, 200, JSON.stringify(applied.body))
  await hasUp('node1', addresses.slice(0, 1))
  t.like((await cluster.api<TriedMemberView>('node2', 'POST', '/try/member', { pool })).body, { ok: true })
  await dnsmasq.setRecords({ 'app.internal': addresses.slice(1) })
  for (const node of ['node1', 'node2']) await hasUp(node, addresses.slice(1))
  const first = await until('the VIP serves', () => fetchOnce(cluster.vipUrl))
  const cookie = first.headers['set-cookie']![0]!.split(';')[0]!

  await dnsmasq.stop()
  const holder = await until('a node holds the VIP', async () => (await status('node1')).vips[0]!.holder || false)
  const standby = holder === 'node1' ? 'node2' : 'node1'
  await until('the failure shows', async () => (await status(standby)).pools[0]!.discovery?.[0]?.state === 'failing')
  const child = cluster.childPid(holder)
  process.kill(cluster.pid(holder), 'SIGKILL')
  await until('the standby holds the VIP', async () => (await status(standby)).vips[0]!.holder === standby)
  for (let count = 0; count < 4; count++) {
    const response = await until('the VIP serves', () => fetchOnce(cluster.vipUrl, { headers: { cookie } }))
    t.like(response, { status: 200, body: first.body })
  }
  await until('the node has restarted', async () => cluster.childPid(holder) !== child)
  await hasUp(holder, addresses.slice(1))
  t.is((await status(holder)).revision, revision + 1)
  t.regex(await metrics(holder), /^haechi_discovery_failing\{pool="dns",member="app",name="app.internal"\} 1$/m)
  t.regex(await haechi(standby, 'status'), /dns +app +app\.internal +2 +failing: DNS server .* is unreachable/)

  await haechi(standby, 'member', 'drain', 'dns/app@127.19.7.12')
  await hasUp(standby, addresses.slice(2))
  await haechi(standby, 'member', 'enable', 'dns/app@127.19.7.12')
  await hasUp(standby, addresses.slice(1))
})

testWith('dnsmasq')('a held member outlives a change of the leader, and goes when the hold is shortened', async (t) => {
  const dnsmasq = await startDnsmasq(t, { 'app.internal': ['127.19.7.21'] })
  const cluster = new DevCluster({ vip: '127.19.7.2:18098', basePort: await freeBasePort() })
  t.teardown(() => cluster.destroy())
  await cluster.ready()
  const status = async (node: string) => (await cluster.api<ClusterOverview>(node, 'GET', '/status')).body
  const has = (node: string, wanted: string) =>
    until(`${node} has ${wanted}`, async () => {
      const members = (await status(node)).pools.find(({ name }) => name === 'dns')?.members ?? []
      return members.map(({ name }) => name.slice(-2)).join() === wanted
    })
  const hold = (node: string, holdObsolete: string) =>
    until('the configuration is accepted', async () => {
      const { document, revision } = (await cluster.api<ConfigView>(node, 'GET', '/config')).body
      const dns = { resolvers: [{ address: '127.0.0.1', port: dnsmasq.port }], minTtl: '1s', holdObsolete }
      const pool = { name: 'dns', members: [{ name: 'app', address: 'app.internal', port: 80 }] }
      const changed = { ...document, dns, pools: [{ ...pool, healthCheck: { type: 'none' } }], listeners: [] }
      return (await cluster.api(node, 'PUT', '/config', changed, { 'if-match': `"${revision}"` })).status === 200
    })
  await hold('node1', '1h')
  await has('node1', '21')
  await dnsmasq.setRecords({ 'app.internal': ['127.19.7.22'] })
  for (const node of ['node1', 'node2']) await has(node, '21,22')

  const holder = await until('a node holds the VIP', async () => (await status('node1')).vips[0]!.holder || false)
  const standby = holder === 'node1' ? 'node2' : 'node1'
  process.kill(cluster.pid(holder), 'SIGKILL')
  await until('the standby holds the VIP', async () => (await status(standby)).vips[0]!.holder === standby)
  await dnsmasq.setRecords({ 'app.internal': ['127.19.7.23'] })
  await has(standby, '21,22,23')
  await hold(standby, '1s')
  await has(standby, '23')
  t.like((await status(standby)).pools[0]!.discovery![0], { state: 'ok', members: 1 })
})

testWith('dnsmasq')(
  'bug: servers that listen on one family of their name are served, also after a failover',
  async (t) => {
    const [four, six] = [await freePort(), await freePort()]
    await startWebServer(t, '127.19.7.31', four)
    await startWebServer(t, '::1', six)
    const dnsmasq = await startDnsmasq(t, { 'app.internal': ['127.19.7.31', '::1'] }, { ttlSeconds: 600 })
    const cluster = new DevCluster({ vip: '127.19.7.3:18099', basePort: await freeBasePort() })
    t.teardown(() => cluster.destroy())
    await cluster.ready()
    const status = async (node: string) => (await cluster.api<ClusterOverview>(node, 'GET', '/status')).body
    const { document, revision } = (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
    const members = [four, six].map((port, at) => ({ name: `app${at}`, address: 'app.internal', port }))
    const changed = {
      ...document,
      dns: { resolvers: [{ address: '127.0.0.1', port: dnsmasq.port }] },
      pools: [{ name: 'dns', members }],
      listeners: [{ name: 'front', vip: document.vips[0]!.name, port: 18099, pool: 'dns' }],
    }
    t.is((await cluster.api('node1', 'PUT', '/config', changed, { 'if-match': `"${revision}"` })).status, 200)
    const pool = { name: 'tried', members: members.slice(1) }
    t.like((await cluster.api<TriedMemberView>('node2', 'POST', '/try/member', { pool })).body, { ok: true })
    const servesBoth = async (node: string): Promise<void> => {
      await until(`${node} has one member for each server`, async () => {
        const found = (await status(node)).pools[0]!.members.map(({ name, health }) => `${name} ${health}`)
        return found.join() === 'app0@127.19.7.31 up,app1@::1 up'
      })
      await until('the IPv6 server responds', async () => (await fetchOnce(cluster.vipUrl)).body === `::1:${six}`)
    }
    const holder = await until('a node holds the VIP', async () => (await status('node1')).vips[0]!.holder || false)
    await servesBoth(holder)

    await dnsmasq.stop()
    process.kill(cluster.pid(holder), 'SIGKILL')
    const standby = holder === 'node1' ? 'node2' : 'node1'
    await until(
      'the lookup has failed',
      async () => (await status(standby)).pools[0]!.discovery![1]!.state === 'failing',
    )
    await servesBoth(standby)
  },
)
