/** Filters that wait or transform a body, with pipelining, retries and clients that disconnect. */
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import { Verdict, type FilterExchange, type FilterFactory } from '../http/filter.ts'
import { localReply } from '../http/message/errors.ts'
import { Doubling, doublingFilter } from '../testing/doubling-filter.ts'
import { FakeProxy, type FakeConnection } from '../testing/fake-transport.ts'
import { pauseFilter, pauseMs } from '../testing/pause-filter.ts'
import { until } from '../testing/proxy.ts'
import { maskReferences } from '../testing/reference.ts'

const get = (path: string, more = ''): string => `GET ${path} HTTP/1.1\r\nHost: a.example\r\n${more}\r\n`
const put = (body: string): string =>
  `PUT / HTTP/1.1\r\nHost: a.example\r\nContent-Length: ${body.length}\r\n\r\n${body}`
const ok = (body: string, status = '200 OK'): string =>
  `HTTP/1.1 ${status}\r\nContent-Length: ${body.length}\r\n\r\n${body}`
const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'
const retrying = {
  routes: [{ name: 'r', pool: 'web', retries: { after: ['reset'], statuses: [503], maxBodyBytes: 1024 } }],
}

/** Waits for `count` member connections, then establishes and returns the newest. */
async function member(proxy: FakeProxy, count: number): Promise<FakeConnection> {
  await until(`${count} member connections`, () => proxy.connections.length === count)
  proxy.last.connects()
  return proxy.last
}

/** A filter that pauses every request until the test resumes it. */
function manualPause(): { filter: FilterFactory; paused: [FilterExchange, number][] } {
  const paused: [FilterExchange, number][] = []
  const onRequestHead = (exchange: FilterExchange): number => {
    paused.push([exchange, exchange.id])
    return Verdict.pause
  }
  return { filter: () => ({ onRequestHead }), paused }
}

test('paused requests keep their own head, path and id while others are parsed', async (t) => {
  const listener = {
    requestId: { respond: true },
    routes: [{ name: 'r', paths: ['/a', '/longer'], pool: 'web', rewrite: { prefix: '/v1' } }],
  }
  const proxy = FakeProxy.with(1, listener, {}, [pauseFilter])
  const many = Array.from({ length: 60 }, (_, i) => `X-${i}: ${'v'.repeat(50)}\r\n`).join('')
  const [first, second] = [proxy.client(), proxy.client()]
  const beganMs = performance.now()
  first.receives(get('/a/1?x', 'X-Who: first\r\n'))
  second.receives(get('/longer/2', many))
  t.is(proxy.connections.length, 0)
  t.is(proxy.active(), 0)
  const two = await member(proxy, 2)
  t.true(performance.now() - beganMs >= pauseMs / 2)
  const one = proxy.connections[0]!
  one.connects()
  t.regex(one.sent, /^GET \/v1\/1\?x HTTP\/1\.1\r\nHost: a\.example\r\nX-Who: first\r\n/)
  t.true(two.sent.startsWith(`GET /v1/2 HTTP/1.1\r\nHost: a.example\r\n${many}`))
  one.receives(ok('1'))
  const id = (text: string): string | undefined => /X-Request-Id: (\w{32})\r\n/i.exec(text)?.[1]
  t.truthy(id(one.sent))
  t.is(id(first.sent), id(one.sent))
  t.not(id(two.sent), id(one.sent))
})

test('pipelined requests are paused one after the other, and a body waits with its head', async (t) => {
  const proxy = FakeProxy.with(1, {}, {}, [pauseFilter])
  const client = proxy.client()
  client.receives(put('hello') + get('/2'))
  t.true(client.paused)
  const server = await member(proxy, 1)
  t.regex(server.sent, /^PUT .*\r\n\r\nhello$/s)
  server.receives(ok('one'))
  t.false(server.sent.includes('/2'))
  await until('the second request', () => server.sent.includes('GET /2 '))
  server.receives(ok('two'))
  t.is(client.sent, ok('one') + ok('two'))
  t.is(proxy.active(), 0)
})

test('a retry does not pause again, and sends the same head and body', async (t) => {
  const proxy = FakeProxy.with(2, retrying, {}, [pauseFilter])
  const client = proxy.client()
  client.receives(put('hello'))
  const failing = await member(proxy, 1)
  failing.receives(ok('', '503 Service Unavailable'))
  t.is(proxy.connections.length, 2)
  proxy.last.connects()
  t.is(proxy.last.sent, failing.sent)
  proxy.last.receives(ok('fine'))
  t.is(client.sent, ok('fine'))
})

test('a client that disconnects during the pause reaches no member', async (t) => {
  const proxy = FakeProxy.with(1, {}, {}, [pauseFilter])
  const client = proxy.client()
  client.receives(get('/'))
  client.breaks('ECONNRESET')
  await sleep(2 * pauseMs)
  t.is(proxy.connections.length, 0)
  t.deepEqual(proxy.errors(), { 'client-closed': 1 })
})

test('a pause is limited, and a late resume does not touch the next request', (t) => {
  const { filter, paused } = manualPause()
  const proxy = FakeProxy.with(1, { clientIdleTimeout: '5s' }, {}, [filter])
  const client = proxy.client()
  client.receives(get('/1') + get('/2'))
  proxy.passes(5000)
  t.regex(client.sent, /^HTTP\/1\.1 504 .*route-timeout/s)
  const [[exchange, first], [, second]] = paused as [[FilterExchange, number], [FilterExchange, number]]
  exchange.resume(first)
  t.is(proxy.connections.length, 0)
  exchange.resume(second)
  proxy.last.connects()
  t.regex(proxy.last.sent, /^GET \/2 /)
})

test('a filter can reply after a pause', (t) => {
  const { filter, paused } = manualPause()
  const proxy = FakeProxy.with(1, {}, {}, [filter])
  const client = proxy.client()
  client.receives(get('/1') + get('/2'))
  paused[0]![0].reply(localReply(401, '', ''))
  t.is(maskReferences(client.sent), 'HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\nX-Haechi-Reference: ID\r\n\r\n')
  t.is(paused.length, 2)
})

test('a transformed body is sent in chunks whatever its framing was, with its trailers', (t) => {
  const cases = [
    [ok('ab'), '4\r\naabb\r\n0\r\n\r\n'],
    [`${chunked}1;x=y\r\na\r\n1\r\nb\r\n0\r\nX-Sum: 1\r\n\r\n`, '2\r\naa\r\n2\r\nbb\r\n0\r\nX-Sum: 1\r\n\r\n'],
    ['HTTP/1.1 200 OK\r\n\r\nab', '4\r\naabb\r\n0\r\n\r\n'],
  ] as const
  for (const [response, body] of cases) {
    const proxy = FakeProxy.with(1, {}, {}, [doublingFilter])
    const client = proxy.client()
    client.receives(get('/'))
    proxy.last.connects()
    proxy.last.receives(response)
    proxy.last.peerEnds()
    t.is(client.sent, chunked + body)
    t.false(client.isEnded)
  }
})

test('backpressure stops the filter and the member, and a pipelined request waits for the last byte', (t) => {
  const proxy = FakeProxy.with(1, {}, {}, [doublingFilter])
  const client = proxy.client()
  client.receives(get('/1') + get('/2'))
  const server = proxy.last
  server.connects()
  client.stuck = true
  server.receives(`HTTP/1.1 200 OK\r\nContent-Length: 8192\r\n\r\n${'a'.repeat(4096)}`)
  t.true(server.paused)
  t.true(client.sent.length < 2200)
  client.drains()
  t.false(server.paused)
  client.stuck = true
  server.receives('b'.repeat(4096))
  // The member is done; the filter is not.
  t.is(proxy.active(), 0)
  t.false(server.sent.includes('/2'))
  client.drains()
  t.true(server.sent.includes('GET /2 '))
  t.false(server.paused)
  server.receives(ok('c'))
  const chunks = (letter: string): string => `800\r\n${letter.repeat(2048)}\r\n`.repeat(4)
  t.is(client.taken, `${chunked}${chunks('a')}${chunks('b')}0\r\n\r\n${chunked}2\r\ncc\r\n0\r\n\r\n`)
  t.deepEqual(proxy.errors(), {})
})

test('only the response of the last attempt is transformed', (t) => {
  const proxy = FakeProxy.with(2, retrying, {}, [doublingFilter])
  const client = proxy.client()
  client.receives(get('/'))
  proxy.last.connects()
  proxy.last.receives(ok('busy', '503 Service Unavailable'))
  proxy.last.connects()
  proxy.last.receives(ok('x'))
  t.is(client.sent, `${chunked}2\r\nxx\r\n0\r\n\r\n`)
})

test('a client that disconnects or stalls ends a transformed body once', (t) => {
  for (const code of ['client-closed', 'client-timeout'])
    for (const length of [4096, 8192]) {
      const ends: string[] = []
      const watcher: FilterFactory = () => ({ onFinish: (_exchange, why) => void ends.push(why) })
      const proxy = FakeProxy.with(1, { clientIdleTimeout: '5s' }, {}, [doublingFilter, watcher])
      const client = proxy.client()
      client.receives(get('/'))
      proxy.last.connects()
      client.stuck = true
      proxy.last.receives(`HTTP/1.1 200 OK\r\nContent-Length: ${length}\r\n\r\n${'a'.repeat(4096)}`)
      if (code === 'client-closed') client.breaks('ECONNRESET')
      else proxy.passes(5000)
      t.deepEqual(ends, [code])
      t.is(proxy.last.isClosed, length > 4096)
      t.is(proxy.active(), 0)
    }
})

test('a retry replays the transformed request body', (t) => {
  const filter: FilterFactory = () => ({ requestBody: (_exchange, _head, next) => new Doubling(next) })
  const proxy = FakeProxy.with(2, retrying, {}, [filter])
  proxy.client().receives(put('ab'))
  for (let i = 0; i < 2; i++) {
    proxy.last.connects()
    t.notRegex(proxy.last.sent, /Content-Length/)
    t.regex(proxy.last.sent, /Transfer-Encoding: chunked\r\n.*\r\n\r\n4\r\naabb\r\n0\r\n\r\n$/s)
    if (i === 0) proxy.last.breaks('ECONNRESET')
  }
  t.is(proxy.connections.length, 2)
})

test('a route without features has no hooks', (t) => {
  const { usesVariables, withoutLength, ...phases } = FakeProxy.with(1).router.actionOf(-1).filters
  t.deepEqual([usesVariables, withoutLength], [false, undefined])
  t.deepEqual(Object.values(phases).flat(), [])
})
