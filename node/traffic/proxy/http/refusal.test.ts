/** Reference ids on local replies, and what a worker records under them. */
import { connect } from 'node:http2'
import { mock } from 'node:test'
import test from 'ava'
import { maxRecordsPerClient, maxRecordsPerKind } from '../runtime/refusals.ts'
import { nodeTagOf, readReference } from '../telemetry/reference.ts'
import type { RefusalRecord } from '../telemetry/refusal-record.ts'
import { FakeNetwork } from '../testing/fake-network.ts'
import { FakeProxy } from '../testing/fake-transport.ts'
import { Verdict, type FilterExchange } from './filter.ts'

const key = new Uint8Array(32).fill(7)
const get = (path = '/'): string =>
  `GET ${path};s=secret?token=secret HTTP/1.1\r\nCookie: secret\r\nhOst:Shop.example\r\nAuthorization: secret\r\n\r\n`
const idsOf = (text: string): string[] => text.match(/(?<=X-Haechi-Reference: )[0-9a-f]{32}(?=\r\n)/g) ?? []
const deny = { name: 'deny', paths: ['/deny'], respond: { status: 403, body: '$x ${reference}' } }
const verdictsOf = ({ filters }: RefusalRecord): string[] =>
  filters.map(({ setting, verdict }) => `${setting} ${verdict}`)

function start(...options: Parameters<typeof FakeProxy.with>) {
  const proxy = FakeProxy.with(...options)
  const records: RefusalRecord[] = []
  proxy.runtime.channels.setState('refusals', { key })
  proxy.runtime.channels.post = (name, message) => name === 'refusals' && records.push(message as RefusalRecord)
  const send = (request: string, remoteAddress = '192.0.2.1') => {
    const client = Object.defineProperty(proxy.client(), 'remoteAddress', { value: remoteAddress })
    client.receives(request)
    return client
  }
  return { proxy, records, send }
}

test('pipelined refusals each have their own id, verdicts and limit, and no credentials', (t) => {
  const routes = [{ ...deny, rateLimit: { requests: 2, per: '1h' } }]
  const { records, send } = start(1, { routes, rateLimit: { requests: 1, per: '1h' } })
  const { sent } = send(get('/deny/a').repeat(3))
  t.deepEqual(
    records.map(({ id }) => id),
    [...new Set(idsOf(sent))],
  )
  t.true(sent.includes('\r\n\r\n$x ${reference}HTTP/1.1 429'))
  t.true(sent.endsWith(`rate-limited\nReference: ${records[2]!.id}\n`))
  const [own, shared, respond] = ['routes/deny/rateLimit', 'rateLimit', 'routes/deny/respond'].map(
    (path) => `listeners/web/${path}`,
  )
  t.deepEqual(records.map(verdictsOf), [
    [`${own} passed`, `${shared} passed`, `${respond} refused`],
    [`${own} passed`, `${shared} refused`, `${respond} not-reached`],
    [`${own} refused`, `${shared} not-reached`, `${respond} not-reached`],
  ])
  t.like(records[0], { cause: 'fixed-response', route: 'deny', host: 'shop.example', path: '/deny/a' })
  t.like(records[1], { status: 429, setting: shared, values: 'requests: 1, per: 1h' })
  t.notRegex(JSON.stringify(records), /secret/)
})

test('a parse error gets the custom page with its id and length, and nothing of the request before it', (t) => {
  const errorPages = [{ statuses: [400], body: '점검 ${haechi_reference} 중 ${haechi_reference}' }]
  const { records, send } = start(1, { errorPages, routes: [deny] })
  const { sent } = send(`${get('/deny/a')}GET / HTTP/1.1\r\nHost: a b\r\n\r\n`)
  const body = Buffer.from(`점검 ${idsOf(sent)[1]} 중 ${idsOf(sent)[1]}`)
  t.true(sent.endsWith(`\r\n\r\n${body.toString('latin1')}`))
  t.true(sent.includes(`Content-Length: ${body.length}\r\n`))
  t.like(records[1], { method: '', path: '', route: '', setting: '', detailCoded: { code: 'refusal.badHost' } })
})

test('a member’s own 4xx and a redirect have no id', (t) => {
  const { proxy, records, send } = start(1, { routes: [{ name: 'old', paths: ['/old'], redirect: { path: '/' } }] })
  const client = send(get('/old/a') + get())
  proxy.last.connects()
  proxy.last.receives('HTTP/1.1 429 No\r\nContent-Length: 0\r\n\r\n')
  t.regex(client.sent, /^HTTP\/1.1 30.*HTTP\/1.1 429/s)
  t.deepEqual([idsOf(client.sent), records], [[], []])
})

test('a member’s own 5xx is recorded with each attempt and without the query, and its response is unchanged', (t) => {
  const route = { name: 'all', pool: 'web', retries: { attempts: 1, statuses: [503] }, rewrite: { host: 'inner' } }
  const { proxy, records, send } = start(2, { routes: [route] })
  const client = send(get('/pay'))
  for (const status of [503, 502]) {
    proxy.last.connects()
    proxy.last.receives(`HTTP/1.1 ${status} No\r\nContent-Length: 2\r\n\r\nno`)
  }
  t.regex(client.sent, /^HTTP\/1.1 502 No.*no$/s)
  t.deepEqual([idsOf(client.sent), records.length], [[], 1])
  t.like(records[0], {
    status: 502,
    cause: 'member-response',
    setting: 'pools/web/members',
    host: 'shop.example',
    path: '/pay',
    attempts: [{ detail: 'HTTP 503' }, { detail: 'HTTP 502' }],
  })
  t.like(readReference(key, records[0]!.id), { code: 'member-response', status: 502 })
  t.notRegex(JSON.stringify(records), /secret/)
})

test('bug: a response that is cut in its body is recorded, unless the client has left', (t) => {
  const { proxy, records, send } = start(1, {}, { serverIdleTimeout: '1s' })
  const begin = (path: string) => {
    const client = send(get(path))
    proxy.last.connects()
    proxy.last.receives('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\npart')
    return client
  }
  begin('/closed')
  proxy.last.peerEnds()
  begin('/left').breaks('ECONNRESET')
  begin('/silent')
  proxy.passes(1000)
  t.deepEqual(
    records.map(({ status, cause, host, path, attempts }) => [status, cause, host + path, attempts.length]),
    [
      [200, 'member-closed', 'shop.example/closed', 1],
      [200, 'member-timeout', 'shop.example/silent', 1],
    ],
  )
  t.like(records[1], { values: 'serverIdleTimeout: 1s', detailCoded: { code: 'refusal.cutResponse' } })
  t.notRegex(JSON.stringify(records), /secret/)
})

for (const protocol of ['http1', 'http2'])
  for (const rewrite of [undefined, { prefix: '/inner', host: 'inner' }])
    test(`a late failure shows the client’s request: ${protocol}${rewrite ? ', rewritten' : ''}`, (t) => {
      const routes = [deny, { name: 'app', paths: ['/app'], pool: 'web', rewrite }]
      const { proxy, records, send } = start(1, { routes }, { protocol, connectTimeout: '1s' })
      send(get('/app/a'))
      send(get('/deny/a'))
      proxy.passes(1000)
      t.like(records[1], { method: 'GET', host: 'shop.example', path: '/app/a', values: 'connectTimeout: 1s' })
      t.is(records[1]!.attempts.length, 1)
      t.notRegex(JSON.stringify(records), /secret/)
    })

test('a refusal and a late failure show the request as it was before rules', (t) => {
  const rules = [
    { setPath: { value: '/inner$path' } },
    { setHeader: { name: 'Host', value: 'inner' } },
    { paths: ['/inner/no'], respond: { status: 403 } },
  ]
  for (const listener of [{ rules }, { routes: [{ name: 'app', pool: 'web', rules }] }]) {
    const { proxy, records, send } = start(1, listener, { connectTimeout: '1s' })
    send(get('/a'))
    send(get('/no'))
    proxy.passes(1000)
    t.deepEqual(
      records.map(({ host, path }) => host + path),
      ['shop.example/no', 'shop.example/a'],
    )
    t.regex(records[0]!.setting, /rules\/2$/)
  }
})

test('every attempt is listed with its result', (t) => {
  const route = { name: 'all', pool: 'web', retries: { attempts: 2, statuses: [503] }, timeouts: { request: '3s' } }
  const { proxy, records, send } = start(3, { routes: [route] }, { connectTimeout: '1s' })
  send(get())
  proxy.passes(1000)
  proxy.last.connects()
  proxy.last.receives('HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n')
  proxy.last.connects()
  proxy.passes(2000)
  const { attempts, setting } = records[0]!
  t.deepEqual(
    attempts.map(({ error, detail }) => error || detail),
    ['member-connect-timeout', 'HTTP 503', 'route-timeout'],
  )
  t.deepEqual(attempts.map(({ member }) => member).sort(), ['m0', 'm1', 'm2'])
  t.is(setting, 'listeners/web/routes/all/timeouts/request')
})

test('a filter that holds a request until it times out is interrupted', (t) => {
  const filter = { rules: [{ filter: 'slow', setting: 'slow', values: '' }], onRequestHead: () => Verdict.pause }
  const { proxy, records, send } = start(1, { clientIdleTimeout: '1s' }, {}, [() => filter])
  send(get('/a'))
  send(get('/b'))
  proxy.passes(1000)
  t.deepEqual(
    records.map(({ path }) => path),
    ['/a', '/b'],
  )
  t.deepEqual(verdictsOf(records[0]!), ['slow interrupted'])
})

test('the time in a filter does not count towards the first attempt', (t) => {
  const paused: FilterExchange[] = []
  const onRequestHead = (exchange: FilterExchange): number => paused.push(exchange) && Verdict.pause
  const { proxy, records, send } = start(1, {}, { connectTimeout: '1s' }, [() => ({ onRequestHead })])
  send(get())
  const exchange = paused[0]!
  const clock = mock.method(performance, 'now', () => exchange.arrivedMs + 500)
  exchange.resume(exchange.id)
  proxy.passes(1000)
  clock.mock.restore()
  t.like(records[0]!.attempts, [{ startMs: 500, durationMs: 0 }])
})

test('HTTP/2 and gRPC clients get the id', async (t) => {
  const { proxy, records } = start(1, { routes: [deny] })
  const network = new FakeNetwork(
    proxy,
    (limit) => limit - 1,
    () => undefined,
  )
  const session = connect('http://a', { createConnection: () => network.socketOf(proxy.http2Client()) })
  t.teardown(() => session.destroy())
  const heads: object[] = []
  for (const type of ['text/plain', 'application/grpc'])
    session
      .request({ ':path': '/deny', ':method': 'POST', 'content-type': type })
      .on('response', (head) => heads.push(head))
      .end()
  t.true(await network.runUntil(() => heads.length === 2))
  t.like(heads, [
    { ':status': 403, 'x-haechi-reference': records[0]!.id },
    { 'grpc-status': '7', 'x-haechi-reference': records[1]!.id },
  ])
})

test('a flood is recorded in part, displaces no other client or kind, and its ids stay readable', (t) => {
  const { proxy, records, send } = start(1, { routes: [deny] })
  const clock = mock.method(Date, 'now', () => 1_800_000_000_500)
  const ids = Array.from({ length: 200 }, () => idsOf(send(get('/deny/a')).sent)[0]!)
  const afterOneClient = records.length
  for (let i = 0; i < 100; i++) send(get('/deny/a'), `198.51.100.${i}`)
  send(get('/a/../b'))
  clock.mock.restore()
  t.deepEqual([new Set(ids).size, afterOneClient, records.length], [200, maxRecordsPerClient, maxRecordsPerKind + 1])
  t.is(records.at(-1)!.setting, 'listeners/web/normalizePath')
  proxy.passes(100)
  t.is<unknown, number>(records.at(-1), 300 - maxRecordsPerKind)
  t.deepEqual(readReference(key, ids[199]!), {
    time: 1_800_000_000_000,
    nodeTag: nodeTagOf('test'),
    code: '',
    status: 403,
  })
  t.is(readReference(new Uint8Array(32), ids[199]!), undefined)
})
