/** The figures of a site in a real cluster. Both nodes listen on one loopback address, and share the connections. */
import { once } from 'node:events'
import { createServer, get, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import test from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import type { CacheView } from '../../node/features/cache/api-schemas.ts'
import type { SiteTraffic } from '../../node/features/sites/api-status-schemas.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const place = { address: '127.29.94.3', port: 18_194 }
const text = 'A compressible page. '.repeat(500)
const hosts = ['shop.test', 'www.shop.test']
const routes = [
  { name: 'login', hosts, paths: ['/login'], pool: 'shop', rateLimit: { requests: 2, per: '1h' } },
  { name: 'search', hosts, paths: ['/search'], pool: 'shop', waf: {} },
  { name: 'shop', hosts, pool: 'shop', cache: {} },
  { name: 'other', hosts: ['other.test'], pool: 'shop', waf: {} },
]

/** Sends a request, and returns what the client would add to each figure. */
async function visit(path: string, host = 'shop.test'): Promise<Omit<SiteTraffic['totals'], 'firstByteUs'>> {
  const request = get({
    host: place.address,
    port: place.port,
    path,
    agent: false,
    headers: { host, accept: '*/*', 'accept-encoding': 'gzip' },
  })
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  const { socket, headers, statusCode: status = 0 } = response
  const body = await buffer(response)
  const cacheStatus = String(headers['cache-status'])
  const isHit = cacheStatus.includes('; hit')
  return {
    requests: 1,
    clientErrors: Number(status >= 400 && status < 500),
    serverErrors: Number(status >= 500),
    bytesIn: socket.bytesWritten,
    bytesOut: socket.bytesRead,
    cacheHits: Number(isHit),
    cacheMisses: Number(cacheStatus.includes('fwd=miss')),
    cacheSavedBytes: isHit ? socket.bytesRead : 0,
    compressionSavedBytes: headers['content-encoding'] === 'gzip' ? text.length - body.length : 0,
    wafBlocks: Number(status === 403),
    rateLimited: Number(status === 429),
    timedResponses: Number(status !== 403 && status !== 429),
    redirectedOrRefused: Number(status === 403 || status === 429),
  }
}

test('the figures of a site equal what its client saw, also after the loss of a node', async (t) => {
  t.timeout(400_000)
  const member = createServer(({ url }, response) => {
    if (url === '/broken') response.writeHead(500).end()
    else response.writeHead(200, { 'Cache-Control': 'max-age=3600', 'Content-Type': 'text/html' }).end(text)
  }).listen(0, '127.0.0.1')
  await once(member, 'listening')
  const cluster = new LoopbackCluster('127.29.94.2')
  t.teardown(async () => {
    await cluster.destroy()
    member.close().closeAllConnections()
  })
  await cluster.create()
  const members = [{ name: 'a', address: '127.0.0.1', port: (member.address() as AddressInfo).port }]
  const pools = [{ name: 'shop', healthCheck: { type: 'none' }, members }]
  const listeners = [{ name: 'web', ...place, compression: { backOff: false }, routes }]
  await until('the document is accepted', async () => {
    const { revision } = (await cluster.api('node1', 'GET', '/config')).body as ConfigView
    const { status, body } = await cluster.api(
      'node1',
      'PUT',
      '/config',
      { haechi: 1, pools, listeners },
      { 'if-match': `"${revision}"` },
    )
    if (status !== 200) throw new Error(JSON.stringify(body))
    return true
  })
  const metricOf = async (id: string, name: string, host: string): Promise<number> => {
    const { body } = await fetchOnce('http://localhost/metrics', { socketPath: `${cluster.directory}/${id}/api.sock` })
    return Number(body.split(`haechi_site_${name}_total{host="${host}"} `)[1]?.split('\n')[0] ?? 0)
  }
  const metrics = (name: string, host: string) =>
    Promise.all([metricOf('node1', name, host), metricOf('node2', name, host)])
  const blockedPath = '/search?q=%3Cscript%3Ealert(1)%3C/script%3E'
  await until('the WAF runs on both nodes', async () => {
    await visit(blockedPath, 'other.test')
    return !(await metrics('waf_blocks', 'other.test')).includes(0)
  })

  const sent: Record<string, number> = {}
  for (let round = 0; round < 20; round++)
    for (const path of ['/', '/a', '/broken', '/b', '/login', blockedPath])
      for (const [figure, count] of Object.entries(await visit(path))) sent[figure] = (sent[figure] ?? 0) + count
  t.log(sent)
  t.false(Object.values(sent).includes(0))
  const trafficOn = (id: string): Promise<SiteTraffic> =>
    until(`${id} has all requests`, async () => {
      const view = (await cluster.api(id, 'GET', '/sites/shop.test/traffic')).body as SiteTraffic
      return view.totals.requests >= 120 && view
    })
  for (const id of ['node1', 'node2']) t.like((await trafficOn(id)).totals, sent)
  const [first, second] = await metrics('requests', 'shop.test')
  t.true(first > 0 && second > 0 && first + second === 120)

  const { nodes } = (await cluster.api('node1', 'GET', '/cache')).body as CacheView
  const { output } = await cluster.haechi('node1', 'cache', 'purge', '--all')
  t.regex(output, new RegExp(`Entries removed: ${nodes[0]!.entries + nodes[1]!.entries} \\(`))

  await cluster.kill('node1')
  t.like(await trafficOn('node2'), { totals: sent, missing: ['node1'] })
  const shown = await cluster.haechi('node2', 'site', 'show', 'Shop.test')
  t.log(output, shown.output)
  t.regex(shown.output, /Requests +120 /)
  t.regex(shown.output, /Mean latency +[\d.]+ ms/)
  t.regex(shown.output, /^shop +a .* [\d.]+ ms$/m)
  await cluster.start('node1')
  t.like((await trafficOn('node1')).totals, sent)
})
