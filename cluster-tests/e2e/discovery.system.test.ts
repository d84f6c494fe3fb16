/**
 * A real cluster follows a discovery source: replacement under load, overrides, an outage across a failover, and an
 * empty list.
 */
import test from 'ava'
import { join } from 'node:path'
import type { ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import { SliceServer } from '../bench/slice-server.ts'
import { startWebServer } from '../interop/web-server.ts'
import { apiRequest } from '../lab/api.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'
import { freePort } from '../../testing/ports.ts'

test('members follow their source, outlast its outage, and leave when it reports none', async (t) => {
  t.timeout(180_000)
  const [vip, port] = ['127.28.4.2', await freePort()]
  const [blue, green] = [
    ['127.28.4.11', '127.28.4.12'],
    ['127.28.4.21', '127.28.4.22'],
  ] as const
  for (const address of [...blue, ...green]) await startWebServer(t, address, port)
  const source = new SliceServer(port)
  const url = await source.start()
  source.set(0, blue)
  const cluster = new LoopbackCluster('127.28.4.1')
  t.teardown(async () => {
    await cluster.destroy()
    source.stop()
  })
  await cluster.create()
  const change = (node: string, edit: (document: ConfigView['document']) => object): Promise<boolean> =>
    until('the configuration is applied', async () => {
      const { document, revision } = (await cluster.api(node, 'GET', '/config')).body as ConfigView
      const headers = { 'if-match': `"${revision}"` }
      const response = await apiRequest(join(cluster.directory, node, 'api.sock'), 'PUT', '/config', edit(document), {
        headers,
      })
      if (response.status !== 200) throw new Error(JSON.stringify(response.body))
      return true
    })
  /** Checks through this node's own data plane. */
  const serves = async (node: string, addresses: readonly string[], state = 'ok'): Promise<ClusterOverview> => {
    await until(`${node} has ${addresses.join()} up`, async () => {
      const { body } = await fetchOnce('http://localhost/metrics', {
        socketPath: join(cluster.directory, node, 'api.sock'),
      })
      const up = body.matchAll(/^haechi_member_health\{pool="web",member="pods@(.*):\d+",state="up"\} 1$/gm)
      return (
        [...up]
          .map(([, address]) => address)
          .toSorted()
          .join() === addresses.join()
      )
    })
    return cluster.until(node, `the source is ${state}`, ({ pools }) => pools[0]?.discovery?.[0]?.state === state)
  }

  const discover = [{ name: 'pods', type: 'kubernetes', connection: 'prod', namespace: 'shop', service: 'web' }]
  await change('node1', () => ({
    discovery: { kubernetes: [{ name: 'prod', url, token: 'hunter22' }], emptyGrace: '1h' },
    vips: [{ name: 'front', address: vip }],
    pools: [{ name: 'web', discover, slowStart: '10s', persistence: { type: 'cookie' } }],
    listeners: [{ name: 'web', vip: 'front', port: 18_281, pool: 'web' }],
  }))
  const { revision } = await serves('node1', blue)
  await serves('node2', blue)
  t.notRegex(JSON.stringify((await cluster.api('node1', 'GET', '/config')).body), /hunter22/)
  const get = () => fetchOnce(`http://${vip}:18281/`)
  await until('the VIP serves', async () => (await get()).status === 200)

  const seen = new Set<string>()
  source.set(0, green)
  while (!green.every((address) => seen.has(`${address}:${port}`))) {
    const { status, body } = await get()
    if (!t.is(status, 200)) return
    seen.add(body)
  }
  for (const node of ['node1', 'node2']) t.is((await serves(node, green)).revision, revision)

  const member = `web/pods@${green[0]}:${port}`
  await until('the member drains', async () => (await cluster.haechi('node1', 'member', 'drain', member)).code === 0)
  await serves('node1', green.slice(1))
  await until('the member returns', async () => (await cluster.haechi('node1', 'member', 'enable', member)).code === 0)

  source.setDown(true)
  await serves('node2', green, 'failing')
  t.regex((await cluster.haechi('node2', 'status')).output, /web +pods +kubernetes prod\/shop\/web +2 +failing: /)
  const { leader } = await cluster.until('node1', 'a node leads', (status) => status.leader.startsWith('node'))
  const other = leader === 'node1' ? 'node2' : 'node1'
  await cluster.kill(leader)
  await cluster.until(other, 'it leads', (status) => status.leader === other)
  await serves(other, green, 'failing')
  await until('the VIP serves', async () => (await get()).status === 200)
  source.set(0, [])
  source.setDown(false)
  t.deepEqual((await serves(other, [])).pools[0]!.members, [])
})
