/** Bans, clearance cookies and cluster-wide rate limits on a real cluster whose two nodes both serve one listener. */
import { Agent, request, type IncomingHttpHeaders } from 'node:http'
import { hash } from 'node:crypto'
import { text } from 'node:stream/consumers'
import test from 'ava'
import type { BansView } from '../../node/features/abuse/api-schemas.ts'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { Backend } from '../../node/traffic/proxy/testing/proxy.ts'
import { apiRequest } from '../lab/api.ts'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const host = '127.43.3.2'
const port = 8080
const cluster = new LoopbackCluster('127.43.3.1')
let member: Backend
let protectedMember: Backend

interface Response {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: string
}
type Get = (path: string, headers?: Record<string, string>) => Promise<Response>

/** One persistent connection. A request that gets no response has the status 0. */
function connectionFrom(localAddress: string): Get {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 })
  return (path, headers = {}) =>
    new Promise((resolve) => {
      request({ host, port, path, headers, agent, localAddress }, (response) => {
        void text(response).then((body) => resolve({ status: response.statusCode!, headers: response.headers, body }))
      })
        .on('error', () => resolve({ status: 0, headers: {}, body: '' }))
        .end()
    })
}

/** The kernel spreads connections over the nodes, and Via tells which one has got it. */
function connectionTo(node: string, from: string): Promise<Get> {
  return until(`a connection to ${node}`, async () => {
    const get = connectionFrom(from)
    return (await get('/')).headers.via === `1.1 ${node}` && get
  })
}

async function admitted(get: Get, path: string, count: number): Promise<number> {
  let total = 0
  for (let i = 0; i < count; i++) total += Number((await get(path)).status === 200)
  return total
}

const bansOn = async (node: string): Promise<string> =>
  ((await cluster.api(node, 'GET', '/bans')).body as BansView).bans.map(({ client }) => client).join()

test.before(async () => {
  member = await Backend.answering('ok')
  protectedMember = await Backend.start((socket, data) => {
    const status = /^authorization:/im.test(String(data)) ? '200 OK' : '401 No\r\nWWW-Authenticate: Basic realm="a"'
    socket.write(`HTTP/1.1 ${status}\r\nContent-Length: 0\r\n\r\n`)
  })
  await cluster.create()
  const route = (name: string, more: object) => ({ name, paths: [`/${name}`], pool: 'web', ...more })
  const rateLimit = { requests: 10, per: '24h' }
  const routes = [
    route('shared', { rateLimit: { ...rateLimit, scope: 'cluster' } }),
    route('local', { rateLimit }),
    route('login', { ban: { requests: 2, per: '24h', banTime: '1h' } }),
    route('private', { pool: 'private', ban: { errors: 2, per: '24h' } }),
    route('search', { challenge: { difficulty: 8 } }),
  ]
  const pools = Object.entries({ web: member, private: protectedMember }).map(([name, backend]) => ({
    name,
    healthCheck: { type: 'none' },
    members: [{ name: 'm', address: '127.0.0.1', port: backend.port }],
  }))
  const listeners = [{ name: 'web', address: host, port, pool: 'web', via: true, clientKeepAlive: '10m', routes }]
  const paths = [{ path: '/site', rateLimit: { ...rateLimit, scope: 'cluster' } }]
  const sites = [{ name: 'shop', hosts: ['shop.test'], paths }]
  await until('the configuration is accepted', async () => {
    const { revision, document } = (await cluster.api('node1', 'GET', '/config')).body as ConfigView
    const options = { headers: { 'if-match': `"${revision}"` } }
    const socket = `${cluster.directory}/node1/api.sock`
    return (
      (await apiRequest(socket, 'PUT', '/config', { ...document, pools, listeners, sites }, options)).status === 200
    )
  })
})
test.after.always(() => Promise.all([cluster.destroy(), member.close(), protectedMember.close()]))

test.serial('a limit with scope cluster counts the requests of both nodes, and the default does not', async (t) => {
  const [one, two] = [await connectionTo('node1', '127.43.4.1'), await connectionTo('node2', '127.43.4.1')]
  t.deepEqual([await admitted(one, '/local', 7), await admitted(one, '/shared', 7)], [7, 7])
  await until('node2 has the usage', async () =>
    String((await cluster.api('node2', 'GET', '/metrics')).body).includes('sync_tokens_total{result="received"} 7'),
  )
  t.deepEqual([await admitted(two, '/local', 7), await admitted(two, '/shared', 7)], [7, 3])
})

test.serial("a site's limit with scope cluster is one budget for both nodes, by name and by IP address", async (t) => {
  const [one, two] = [await connectionTo('node1', '127.43.4.98'), await connectionTo('node2', '127.43.4.98')]
  const received = async (): Promise<number> =>
    Number(
      /sync_tokens_total\{result="received"\} (\d+)/.exec(
        String((await cluster.api('node2', 'GET', '/metrics')).body),
      )?.[1] ?? 0,
    )
  const before = await received()
  t.is(await admitted((path) => one(path, { host: 'shop.test' }), '/site', 7), 7)
  await until('node2 has the usage', async () => (await received()) === before + 7)
  t.is(await admitted(two, '/Site', 7), 3)
})

test.serial('a puzzle of one node clears the client on the other', async (t) => {
  const [one, two] = [await connectionTo('node1', '127.43.4.2'), await connectionTo('node2', '127.43.4.2')]
  const puzzle = /data-puzzle="([^"]+)"/.exec((await one('/search', { accept: 'text/html' })).body)![1]
  let nonce = 0
  while (!hash('sha256', `${puzzle}.${nonce}`).startsWith('00')) nonce++
  t.is((await two('/search', { cookie: `haechi_clearance=${puzzle}.${nonce}` })).status, 200)
})

test.serial(
  'a ban reaches the other node, survives the loss of its origin, returns to it, and is lifted on both',
  async (t) => {
    const client = '127.43.4.3'
    const [one, two] = [await connectionTo('node1', client), await connectionTo('node2', client)]
    t.is(await admitted(one, '/login', 3), 2)
    await until('node2 refuses the client', async () => (await two('/')).headers['x-haechi-error'] === 'client-banned')

    await cluster.kill('node1')
    t.is((await connectionFrom(client)('/')).status, 0)
    t.is(
      await admitted(await connectionTo('node2', '127.43.4.4'), '/shared', 12),
      10,
      'a node alone applies the whole limit',
    )
    await cluster.start('node1')
    await until('node1 has the ban again', async () => (await bansOn('node1')) === client)
    await connectionTo('node1', '127.43.4.4')
    for (let i = 0; i < 20; i++) t.is((await connectionFrom(client)('/')).status, 0)

    t.regex(
      (await cluster.haechi('node1', 'bans', 'list')).output,
      /127\.43\.4\.3 +web +login +requests +node1 +3\d{3} s/,
    )
    t.regex(
      (await cluster.haechi('node1', 'bans', 'status')).output,
      /node1 +web +proxy +the listener has a loopback address/,
    )
    await until('the ban is lifted', async () => (await cluster.haechi('node1', 'bans', 'lift', client)).code === 0)
    for (const node of ['node1', 'node2']) await connectionTo(node, client)
    await until('a ban is added', async () => (await cluster.haechi('node2', 'bans', 'add', '192.0.2.7')).code === 0)
    await until('node1 has it', async () => (await bansOn('node1')) === '192.0.2.7')
    t.like(await cluster.haechi('node1', 'bans', 'add', '127.43.3.1'), { code: 1 }, 'a node cannot be banned')
  },
)

/** Sends each request on the next of enough connections to node2 to reach both of its workers. */
async function acrossWorkers(from: string): Promise<Get> {
  const connections = await Promise.all(Array.from({ length: 15 }, () => connectionTo('node2', from)))
  let next = 0
  return (...args) => connections[next++ % connections.length]!(...args)
}

async function challengesUntilBan(from: string, prefix: string): Promise<{ count: number; seconds: number }> {
  const get = await acrossWorkers(from)
  const startedMs = performance.now()
  let count = 0
  while (count < 1000 && (await get(prefix + count)).status === 401) count++
  return { count, seconds: (performance.now() - startedMs) / 1000 }
}

test.serial('the workers of a node share the allowances for challenges', async (t) => {
  // A worker counts an error after its response, so the other one may admit a few more requests.
  const late = 5
  const query = await challengesUntilBan('127.43.4.5', '/private?password=')
  t.true(query.count >= 35 && query.count <= 35 + late, JSON.stringify(query))
  const path = await challengesUntilBan('127.43.4.6', '/private/')
  t.true(path.count >= 303 && path.count <= 303 + late + 2 * path.seconds, JSON.stringify(path))
})

test.serial('a client that answers its challenges on another worker is not banned', async (t) => {
  const get = await acrossWorkers('127.43.4.7')
  for (let i = 0; i < 800; i++) {
    const [first, second] = [await get(`/private/${i}`), await get(`/private/${i}`, { authorization: 'Basic YTpi' })]
    t.deepEqual([first.status, second.status], [401, 200])
  }
})
