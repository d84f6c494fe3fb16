/** Inherited settings are created, changed, renamed and removed on a real cluster with two workers, across failovers. */
import { once } from 'node:events'
import { createServer, get, type IncomingMessage } from 'node:http'
import test from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const [vip, serverAddress, port] = ['127.13.144.100', '127.13.144.11', 18144]
const cluster = new LoopbackCluster('127.13.144.1', undefined, { workers: 2 })
const server = createServer(({ headers, url }, response) =>
  response.writeHead(200, { 'set-cookie': 'S=1; Domain=app01', 'x-request': `${headers.host}${url}` }).end(),
).listen(port, serverAddress)

test.after.always(async () => {
  server.close().closeAllConnections()
  await cluster.destroy()
})

/** What the server got, and the cookie that the client got. */
async function visit(path: string): Promise<string> {
  const options = { headers: { host: 'shop.test' }, agent: false, signal: AbortSignal.timeout(5000) }
  const [response] = (await once(get(`http://${vip}:${port}${path}`, options), 'response')) as [IncomingMessage]
  response.resume()
  return `${response.headers['x-request']} ${response.headers['set-cookie']}`
}

async function apply(node: string, site: object): Promise<void> {
  const document = {
    failover: { timing: 'wan' },
    vips: [{ name: 'main', address: vip }],
    listeners: [{ name: 'web', vip: 'main', port, rewriteResponse: { cookieSecure: true } }],
    sites: [{ hosts: ['shop.test'], listen: [{ listener: 'web' }], servers: [`${serverAddress}:${port}`], ...site }],
  }
  const { revision } = (await cluster.api<ConfigView>(node, 'GET', '/config')).body
  const { status, body } = await cluster.api(node, 'PUT', '/config', document, { 'if-match': `"${revision}"` })
  if (status !== 200) throw new Error(JSON.stringify(body))
}

test('a path inherits from its site and listener through changes, a failover and a restart', async (t) => {
  t.timeout(300_000)
  /** New connections are spread over both workers. */
  const serves = async (path: string, expected: string): Promise<void> => {
    const visits = () => Promise.all(Array.from({ length: 12 }, () => visit(path).catch(String)))
    await until(expected, async () => (await visits()).every((result) => result === expected)).catch(() => undefined)
    t.deepEqual(new Set(await visits()), new Set([expected]))
  }
  const cookieDomain = [{ from: 'app01', to: 'shop.test' }]
  const paths = [
    { path: '/app', rewrite: { prefix: '/v2' }, rewriteResponse: { cookieDomain } },
    { path: '/app/public', clear: ['rewrite.host', 'rewriteResponse.cookieHttpOnly'] },
  ]
  const site = { name: 'shop', rewrite: { host: 'app01' }, rewriteResponse: { cookieHttpOnly: true }, paths }
  await cluster.create()
  await apply('node1', site)
  await serves('/app/a', 'app01/v2/a S=1; Domain=shop.test; Secure; HttpOnly')
  await serves('/app/public/a', 'shop.test/v2/public/a S=1; Domain=shop.test; Secure')

  const first = (await cluster.until('node1', 'a holder', ({ vips }) => Boolean(vips[0]?.holder))).vips[0]!.holder!
  const second = first === 'node1' ? 'node2' : 'node1'
  await cluster.kill(first)
  await cluster.until(second, 'the failover', ({ vips }) => vips[0]?.holder === second)
  await serves('/app/public/a', 'shop.test/v2/public/a S=1; Domain=shop.test; Secure')
  await apply(second, { ...site, name: 'store', rewrite: { host: 'app02' } })
  await serves('/app/a', 'app02/v2/a S=1; Domain=shop.test; Secure; HttpOnly')

  await cluster.start(first)
  await cluster.until(first, 'the restarted node', ({ nodes, revision }) =>
    nodes.every(({ role, report }) => role !== 'node' || report?.revisionInForce === revision),
  )
  await cluster.stop(second)
  await cluster.until(first, 'the second failover', ({ vips }) => vips[0]?.holder === first)
  await serves('/app/a', 'app02/v2/a S=1; Domain=shop.test; Secure; HttpOnly')
  await apply(first, { name: 'store', paths: paths.slice(0, 1) })
  await serves('/app/a', 'shop.test/v2/a S=1; Domain=shop.test; Secure')
})
