/** Sites are split, renamed and joined on a real cluster with two workers, across a failover. No visitor moves. */
import { once } from 'node:events'
import { createServer, get, type IncomingMessage } from 'node:http'
import test from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const [vip, port] = ['127.13.146.100', 18146]
const addresses = ['127.13.146.11', '127.13.146.12', '127.13.146.13']
const cluster = new LoopbackCluster('127.13.146.1', undefined, { workers: 2 })
const servers = addresses.map((address) => createServer((_, response) => response.end(address)).listen(port, address))

test.after.always(async () => {
  for (const server of servers) server.close().closeAllConnections()
  await cluster.destroy()
})

interface Session {
  readonly host: string
  readonly path: string
  readonly key: string
  cookie?: string
}

/** The address of the server that responds. */
async function visit(session: Session): Promise<string> {
  const { host, path, key, cookie = '' } = session
  const options = { headers: { host, cookie, 'x-key': key }, agent: false, signal: AbortSignal.timeout(5000) }
  const [response] = (await once(get(`http://${vip}:${port}${path}`, options), 'response')) as [IncomingMessage]
  session.cookie = response.headers['set-cookie']?.[0]?.split(';')[0] ?? cookie
  return (await response.toArray()).join('')
}

const members = addresses.map((address, at) => ({ name: `web${at + 1}`, address, port }))
const site = (name: string, ...hosts: string[]) => ({
  name,
  hosts,
  listen: [{ httpPort: port }],
  servers: members,
  persistence: { type: 'cookie' },
  paths: [{ path: '/api', servers: members, persistence: { type: 'header', header: 'X-Key' } }],
})

async function apply(node: string, ...sites: object[]): Promise<void> {
  const document = { failover: { timing: 'wan' }, vips: [{ name: 'main', address: vip }], sites }
  const { revision } = (await cluster.api<ConfigView>(node, 'GET', '/config')).body
  const response = await cluster.api(node, 'PUT', '/config', document, { 'if-match': `"${revision}"` })
  if (response.status !== 200) throw new Error(JSON.stringify(response.body))
  await cluster.until(node, 'the revision', ({ nodes, revision: newest }) =>
    nodes.every(({ id, report }) => id !== node || (newest > revision && report?.revisionInForce === newest)),
  )
}

test('visitors keep their servers through a split, a failover, a join and a rename', async (t) => {
  t.timeout(300_000)
  await cluster.create()
  await apply('node1', site('shop', 'a.test', 'b.test'), site('blog', 'c.test'))
  const { vips } = await cluster.until(
    'node1',
    'a holder and checked servers',
    (status) =>
      Boolean(status.vips[0]?.holder) &&
      status.pools.every((pool) => pool.members.every(({ health }) => health === 'up')),
  )
  const first = vips[0]!.holder!
  const second = first === 'node1' ? 'node2' : 'node1'
  const sessions = ['a.test', 'b.test', 'c.test'].flatMap((host) =>
    ['/', '/api'].flatMap((path) => Array.from({ length: 7 }, (_, at): Session => ({ host, path, key: `key${at}` }))),
  )
  const expected: string[] = []
  for (const session of sessions) expected.push(await visit(session))
  t.is(new Set(expected).size, 3)
  /** The other sessions are idle meanwhile. Each is visited twice, which round robin cannot get right. */
  const stay = async (step: number): Promise<void> => {
    for (let at = 0; at < sessions.length; at += step)
      t.deepEqual([await visit(sessions[at]!), await visit(sessions[at]!)], [expected[at], expected[at]])
  }

  await apply(first, site('partners', 'b.test'), site('shop', 'a.test'), site('blog', 'c.test'))
  await stay(3)
  await until('the entries on the standby', async () => {
    const { body } = await cluster.api<{ entries: { pool: string }[] }>(second, 'GET', '/sessions?limit=100')
    return body.entries.filter(({ pool }) => pool !== 'partners-api').length === 14
  })
  await cluster.kill(first)
  await cluster.until(second, 'the failover', (status) => status.vips[0]?.holder === second)
  await until('the new holder', () => visit({ host: 'a.test', path: '/', key: '' }).then(Boolean, () => false))
  await stay(2)
  await apply(second, site('store', 'c.test', 'a.test', 'b.test'))
  await stay(1)
})
