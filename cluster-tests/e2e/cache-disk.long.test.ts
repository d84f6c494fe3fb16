/** The disk cache in a real cluster. Both nodes listen on one loopback address. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import test from 'ava'
import type { CacheView } from '../../node/features/cache/api-schemas.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const listener = { name: 'web', address: '127.29.71.25', port: 18_175, pool: 'web', cache: {} }
const site = `http://${listener.address}:${listener.port}`

test('a node that was down keeps its disk cache, and serves it only after the purges that it missed', async (t) => {
  t.timeout(300_000)
  let version = 'old'
  const member = createServer((request, response) => {
    response.writeHead(200, { 'Cache-Control': 'max-age=3600', 'Cache-Tag': request.url!.slice(1) }).end(version)
  }).listen(0, '127.0.0.1')
  await once(member, 'listening')
  const cluster = new LoopbackCluster('127.29.71.24')
  t.teardown(async () => {
    await cluster.destroy()
    member.close().closeAllConnections()
  })
  await cluster.create()
  const members = [{ name: 'a', address: '127.0.0.1', port: (member.address() as AddressInfo).port }]
  const pools = [{ name: 'web', healthCheck: { type: 'none' }, members }]
  const file = join(cluster.directory, 'config.json')
  writeFileSync(
    file,
    JSON.stringify({ haechi: 1, cacheStore: { disk: { maxBytes: 2 ** 26 } }, pools, listeners: [listener] }),
  )
  await until(
    'the document is accepted',
    async () =>
      (await cluster.haechi('node1', 'config', 'apply', '-f', file, '--yes', '--accept-effect', 'all')).code === 0,
  )
  const disk = async () =>
    ((await cluster.api('node2', 'GET', '/cache')).body as CacheView).nodes.find(({ node }) => node === 'node2')!.disk
  const purge = (body: object) =>
    until(
      'the purge is accepted',
      async () => (await cluster.api('node1', 'POST', '/cache/purge', body)).status === 200,
    )
  const get = async (path: string): Promise<string> => (await fetch(site + path)).text()
  await until('the disk is ready', async () => (await disk())?.state === 'ready')
  // The restart replays this purge, which must not remove what was stored after it.
  await purge({ all: true })
  await until('node2 has all responses on disk', async () => {
    for (const path of ['/a', '/b', '/c', '/kept']) await fetchOnce(site + path)
    return (await disk())?.entries === 4
  })

  await cluster.kill('node2')
  version = 'new'
  await purge({ tags: ['a', 'b'], urls: [`${site}/c`] })
  await Promise.all([cluster.kill('node1'), cluster.kill('witness')])
  await cluster.start('node2')
  await until('node2 has loaded its index', async () => (await disk())?.entries === 4)
  t.is(await until('node2 serves without a quorum', () => get('/a')), 'new')
  await cluster.start('witness')
  await until('node2 has caught up', async () => (await disk())?.state === 'ready')
  t.deepEqual(await Promise.all(['/b', '/c', '/kept'].map(get)), ['new', 'new', 'old'])
  t.regex((await cluster.haechi('node2', 'cache', 'status')).output, /^node2 .* 64\.0 MiB .* ready/m)
})
