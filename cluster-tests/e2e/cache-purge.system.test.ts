/**
 * Purges in a real cluster. Both nodes listen on one loopback address, so the kernel spreads the connections over them.
 */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import test from 'ava'
import type { CachePurgeView, CacheView } from '../../node/features/cache/api-schemas.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const listener = { name: 'web', address: '127.29.71.3', port: 18_171, pool: 'web', cache: {} }
const nodes = ['node1', 'node2']

test('a purge reaches all nodes, also one that is cut off at that moment', async (t) => {
  t.timeout(300_000)
  const member = createServer((request, response) => {
    response.writeHead(200, { 'Cache-Control': 'max-age=3600', 'Cache-Tag': request.url!.slice(1) }).end('content')
  }).listen(0, '127.0.0.1')
  await once(member, 'listening')
  const cluster = new LoopbackCluster('127.29.71.2')
  t.teardown(async () => {
    await cluster.destroy()
    member.close().closeAllConnections()
  })
  await cluster.create()
  const members = [{ name: 'a', address: '127.0.0.1', port: (member.address() as AddressInfo).port }]
  const document = {
    haechi: 1,
    pools: [{ name: 'web', healthCheck: { type: 'none' }, members }],
    listeners: [listener],
  }
  const file = join(cluster.directory, 'config.json')
  writeFileSync(file, JSON.stringify(document))
  await until('the document is accepted', async () => {
    const { code, output } = await cluster.haechi('node1', 'config', 'apply', '-f', file, '--yes')
    if (code !== 0) throw new Error(output)
    return true
  })

  const statusOf = async (id: string) =>
    ((await cluster.api(id, 'GET', '/cache')).body as CacheView).nodes.find(({ node }) => node === id)!
  const haveEntries = async (count: number): Promise<boolean> =>
    (await Promise.all(nodes.map(statusOf))).every(({ entries }) => entries === count)
  await until('both nodes have stored all responses', async () => {
    for (const path of ['/a', '/b', '/c']) await fetchOnce(`http://${listener.address}:${listener.port}${path}`)
    return haveEntries(3)
  })

  await until('the CLI purges on both nodes', async () => {
    const { output } = await cluster.haechi('node2', 'cache', 'purge', `http://${listener.address}/a`)
    if (!output.includes('Purged on node1, node2.')) throw new Error(output)
    return true
  })
  t.true((await statusOf('node1')).entries <= 2 && (await statusOf('node2')).entries <= 2)

  const thaw = cluster.freeze('node2')
  const result = await until('node1 purges alone', async () => {
    const { status, body } = await cluster.api('node1', 'POST', '/cache/purge', { tags: ['b'] })
    return status === 200 && (body as CachePurgeView).purged.length > 0 && (body as CachePurgeView)
  }).finally(thaw)
  t.like(result, { purged: ['node1'], pending: ['node2'] })
  await until('node2 has caught up', async () => (await statusOf('node2')).entries <= 1)
  t.log(await statusOf('node2'))
  t.regex((await cluster.haechi('node1', 'cache', 'status')).output, /^node1 .* 256\.0 MiB /m)
})
