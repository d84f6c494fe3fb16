/** The feed and the server, with a gRPC client. Every response is checked against Envoy's protos. */
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { connect } from 'node:net'
import { setImmediate as turn } from 'node:timers/promises'
import { status } from '@grpc/grpc-js'
import ava, { type ExecutionContext } from 'ava'
import { freePort } from '../../../../testing/ports.ts'
import { until } from '../../../../testing/until.ts'
import { validateDocument } from '../../../config/validate.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import { decodeChecked, encodeRequest } from '../testing/envoy.ts'
import { openStream } from '../testing/stream.ts'
import { Feed } from './feed.ts'
import { limits } from './limits.ts'
import { encode, typeUrls } from './protocol.ts'
import { AdsServer } from './server.ts'

const test = ava.serial
const member = (name: string, port: number, more = {}) => ({ name, address: '127.0.0.1', port, ...more })
const pool = (name: string, more = {}) => ({ name, xds: {}, members: [member('m', 1), member('n', 2)], ...more })
const namesOf = ({ resources = [] }) => resources.map((one) => one.name ?? one.clusterName)
const endpointsOf = ({ resources }) =>
  resources[0].endpoints.flatMap((group) =>
    group.lbEndpoints.map(
      (one) => `${one.endpoint.address.socketAddress.portValue} ${one.healthStatus} ${one.loadBalancingWeight.value}`,
    ),
  )

async function start(t: ExecutionContext, health: Record<string, string> = {}, check = async () => true) {
  const [server, port] = [new AdsServer(check), await freePort()]
  const feed = new Feed((message) => server.handle(message))
  const configure = (more = {}) =>
    server.handle({
      kind: 'settings',
      settings: {
        ports: [{ host: '127.0.0.1', port }],
        credentials: { [hash('sha256', 'token')]: 'apps' },
        maxClients: 9,
        ...more,
      },
    })
  const apply = (pools = [pool('a'), pool('b'), { name: 'hidden' }], listeners = [], nowMs = 0) => {
    const { document, problems } = validateDocument({ haechi: 1, pools, listeners })
    t.is(problems, undefined)
    // Only discovery can give a pool the same address twice.
    const expanded = document.pools.map((one) => ({
      ...one,
      members: one.members.map((m) => (m.name === 'twin' ? { ...m, port: 1 } : m)),
    }))
    atOnce(
      feed.send(
        { revision: 1, document, pools: expanded, healthOf: (name, one) => health[`${name}/${one}`] ?? 'up' },
        nowMs,
      ),
    )
  }
  apply()
  configure()
  t.teardown(() => configure({ ports: [] }))
  await until(() => server.status().isListening)
  return {
    server,
    port,
    configure,
    apply,
    open: (token = 'token', options = {}) => openStream(t, `127.0.0.1:${port}`, token, options),
  }
}

test('the check against Envoy’s protos finds broken rules', (t) => {
  const check = (cluster: object) => () => decodeChecked('envoy.config.cluster.v3.Cluster', encode('Cluster', cluster))
  t.throws(check({}), { message: /name: min_len/ })
  t.throws(check({ name: 'a', connectTimeout: {} }), { message: /connectTimeout: gt/ })
})

test('resources have the routes, splits, weights and health, and no duplicate address', async (t) => {
  const { apply, open } = await start(t, { 'a/down': 'down', 'a/drained': 'draining' })
  const members = [
    member('m', 1, { weight: 3 }),
    member('twin', 9),
    member('down', 2),
    member('drained', 3),
    member('spare', 4, { backup: true }),
    member('zero', 5, { weight: 0 }),
  ]
  const match = { headers: [{ name: 'X-A', equals: '' }, { name: 'x-b' }, { name: 'x-c', prefix: 'c' }] }
  const routes = [
    { name: 'other', hosts: ['other.test'], pool: 'hidden' },
    { name: 'some', hosts: ['*.test'], paths: ['/s.S/'], match, pool: 'b', timeouts: { request: '1500ms' } },
    { name: 'rest', pools: [{ pool: 'a', weight: 9 }, { pool: 'b' }, { pool: 'hidden', weight: 0 }] },
  ]
  apply(
    [
      pool('a', { members, protocol: 'http2', xds: { listener: 'l', host: 'a.b.test' } }),
      pool('b'),
      { name: 'hidden' },
    ],
    [{ name: 'l', address: '127.0.0.1', port: 80, routes, pool: 'hidden' }],
  )
  const stream = open()
  const get = (type) => {
    stream.request(type, ['a', 'hidden'])
    return stream.next()
  }
  const all = [await get('listener'), await get('cluster'), await get('routes'), await get('endpoints')]
  t.notRegex(JSON.stringify(all), /hidden/)
  t.like(all[0].resources[0].apiListener.apiListener.rds, {
    routeConfigName: 'a',
    configSource: { resourceApiVersion: 'V3' },
  })
  t.is(all[1].resources[0].type, 'EDS')
  t.deepEqual(all[1].resources[0].typedExtensionProtocolOptions, [{ explicitHttpConfig: { http2ProtocolOptions: {} } }])
  t.like(all[2].resources[0].virtualHosts[0].routes, [
    {
      match: {
        prefix: '/s.S/',
        headers: [
          { name: 'x-a', stringMatch: { exact: '' } },
          { presentMatch: true },
          { stringMatch: { prefix: 'c' } },
        ],
      },
    },
    {
      match: { path: '/s.S' },
      route: { cluster: 'b', maxStreamDuration: { maxStreamDuration: { seconds: 1, nanos: 5e8 } } },
    },
    { match: { prefix: '/' }, route: { weightedClusters: { clusters: [{ weight: { value: 9 } }, { name: 'b' }] } } },
  ])
  t.deepEqual(endpointsOf(all[3]), ['1 HEALTHY 4', '2 UNHEALTHY 1', '3 DRAINING 1', '4 UNHEALTHY 1', '5 UNHEALTHY 1'])
})

test('endpoints wait for the first health results, and are not emptied without them', async (t) => {
  const { apply, open } = await start(t, { 'a/m': 'checking', 'a/n': 'checking' })
  const stream = open()
  stream.request('endpoints', ['a', 'b'])
  t.deepEqual(namesOf(await stream.next()), ['b'])
  stream.request('cluster', [])
  t.deepEqual(namesOf(await stream.next()), ['a', 'b'])
  apply(undefined, [], 10_000)
  t.deepEqual(endpointsOf(await stream.next()), ['1 HEALTHY 1', '2 HEALTHY 1'])
})

test('a pool that is added later does not wait for its slowest member', async (t) => {
  const { apply, open } = await start(t, { 'a/n': 'checking', 'c/n': 'checking' })
  apply([pool('a'), pool('c')])
  const stream = open()
  stream.request('endpoints', ['a', 'c'])
  const response = await stream.next()
  t.deepEqual([namesOf(response), endpointsOf(response)], [['c'], ['1 HEALTHY 1', '2 UNHEALTHY 1']])
})

test('a cluster lifts the default limit of 1,024 concurrent calls', async (t) => {
  const stream = (await start(t)).open()
  stream.request('cluster', ['a'])
  const max = { value: 2_147_483_647 }
  t.deepEqual((await stream.next()).resources[0].circuitBreakers.thresholds, [
    { maxConnections: max, maxPendingRequests: max, maxRequests: max },
  ])
})

test('a wildcard client gets a new cluster, its endpoints, the routes, and then loses the old cluster', async (t) => {
  const { server, apply, open } = await start(t)
  const routeTo = (name: string) =>
    apply(
      [pool('a', { xds: { listener: 'l' } }), pool(name)],
      [{ name: 'l', address: '127.0.0.1', port: 80, pool: name }],
    )
  routeTo('b')
  const stream = open()
  const expect = async (type: string, names: string[]) => {
    const response = await stream.next()
    t.deepEqual([response.typeUrl, namesOf(response).toSorted()], [typeUrls[type], names])
  }
  stream.request('cluster', [])
  stream.request('routes', ['a'])
  await expect('cluster', ['a', 'b'])
  stream.request('endpoints', ['a', 'b'])
  await expect('endpoints', ['a', 'b'])
  await expect('routes', ['a'])
  routeTo('c')
  await expect('cluster', ['a', 'b', 'c'])
  stream.request('endpoints', ['a', 'b', 'c'])
  await expect('endpoints', ['c'])
  await expect('routes', ['a'])
  await expect('cluster', ['a', 'c'])
  // The client never requests these endpoints.
  routeTo('d')
  await expect('cluster', ['a', 'c', 'd'])
  for (const agoMs of [16_000, 0]) server.tick(performance.now() - agoMs)
  await expect('routes', ['a'])
  await expect('cluster', ['a', 'd'])
})

test('a NACK is shown as one line and causes no resend; only changes are pushed', async (t) => {
  const { server, apply, open } = await start(t)
  const stream = open()
  stream.request('endpoints', ['a', 'b'])
  const errorDetail = { message: `bad\n\u001B[2J${'x'.repeat(999)}` }
  stream.request('endpoints', ['a', 'b'], { responseNonce: (await stream.next()).nonce, errorDetail })
  await until(() => server.status().nacks === 1)
  t.regex(server.status().clients[0].reason, /^endpoints: bad \[2Jx{392}$/)
  apply([pool('a'), pool('b', { maintenance: { enabled: true } })])
  const update = await stream.next()
  t.deepEqual([namesOf(update), endpointsOf(update)], [['b'], ['1 UNHEALTHY 1', '2 UNHEALTHY 1']])
  stream.request('endpoints', ['a', 'b'], { responseNonce: update.nonce, versionInfo: update.versionInfo })
  await until(() => server.status().clients[0].state === 'synced')
  t.is(server.status().responses, 2)
})

test('a renewed subscription gets its resource again, also with an old nonce or on a new stream', async (t) => {
  const { apply, open } = await start(t)
  const [stream, second] = [open(), open()]
  stream.request('listener', ['a'])
  const { versionInfo } = await stream.next()
  stream.request('listener', [], { versionInfo })
  for (const one of [stream, second]) {
    one.request('listener', ['a'], { versionInfo, responseNonce: 'old' })
    t.deepEqual(namesOf(await one.next()), ['a'])
  }
  apply([pool('a', { xds: { enabled: false } })])
  t.deepEqual(namesOf(await stream.next()), [])
})

test('a stream needs a token, gets no secrets, and ends when its credential is withdrawn', async (t) => {
  const { configure, open } = await start(t)
  for (const stream of [open(''), open('wrong'), open('wrong', { isBearer: true })]) {
    stream.request('cluster', [])
    t.is((await stream.ended).code, status.UNAUTHENTICATED)
    t.deepEqual(stream.unread, [])
  }
  const stream = open('token', { isBearer: true })
  stream.request('cluster', ['a'], { typeUrl: 'type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret' })
  stream.request('routes', ['a'])
  t.is((await stream.next()).typeUrl, typeUrls.routes)
  configure({ credentials: {} })
  t.like(await stream.ended, { code: status.UNAUTHENTICATED, details: 'the credential was withdrawn' })
})

test('delta xDS, malformed requests and excess are refused with their cause', async (t) => {
  const { configure, open } = await start(t)
  t.regex((await open('token', { method: 'DeltaAggregatedResources' }).ended).details, /delta xDS is not supported/)
  const [malformed, large, many, first] = [open(), open(), open(), open()]
  malformed.call.write(Buffer.from([0x12, 0x7f]))
  large.call.write(Buffer.alloc(limits.anonymousRequestBytes + 1))
  many.request(
    'routes',
    Array.from({ length: limits.names + 1 }, () => 'a'),
  )
  t.is((await malformed.ended).code, status.INVALID_ARGUMENT)
  t.regex((await large.ended).details, /too large/)
  t.regex((await many.ended).details, /resource names/)
  configure({ maxClients: 1 })
  first.request('cluster', [])
  await first.next()
  t.regex((await open('token', { isBearer: true }).ended).details, /maxClients/)
})

test('a client that does not read holds one response, and is closed like an idle connection', async (t) => {
  const { server, port, apply } = await start(t)
  const idle = connect(port, '127.0.0.1').resume()
  const session = connectHttp2(`http://127.0.0.1:${port}`, { settings: { initialWindowSize: 0 } }).on(
    'error',
    () => undefined,
  )
  t.teardown(() => session.destroy())
  const path = '/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources'
  const request = encodeRequest({ typeUrl: typeUrls.cluster })
  const stream = session
    .request({ ':method': 'POST', ':path': path, authorization: 'Bearer token' })
    .on('error', () => undefined)
  stream.write(Buffer.from([0, 0, 0, 0, request.length, ...request]))
  await once(stream, 'response')
  apply([pool('c')])
  await new Promise((resolve) => session.ping(resolve))
  server.tick(performance.now() + limits.transferMs + 1)
  await once(idle, 'close')
  t.like(server.status(), { responses: 1, clientCount: 0, connections: 0, ended: { slow: 1 } })
})

test('a stream gets nothing until the node has confirmed its credentials, and ends if it cannot', async (t) => {
  const checks = []
  const { open, server } = await start(t, {}, () => new Promise((resolve) => checks.push(resolve)))
  const stream = open()
  stream.request('cluster', ['a'])
  await until(() => checks.length === 1)
  await turn()
  t.is(server.status().responses, 0)
  checks[0](false)
  t.is((await stream.ended).code, status.UNAVAILABLE)
})
