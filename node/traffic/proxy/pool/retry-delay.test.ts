/** Delayed retries of the same member, on the fake transport. */
import test from 'ava'
import { ascii } from '../http/message/bytes.ts'
import { Head } from '../http/message/head.ts'
import { Subrequest } from '../http/subrequest.ts'
import { ListenerField, MemberField } from '../shared/memory.ts'
import { TcpSession } from '../tcp/session.ts'
import { FakeConnection, FakeProxy } from '../testing/fake-transport.ts'
import { WorkerPersistence } from './persistence.ts'

/** Sends a request whose first connection is refused. */
function refusedOnce(members: number, pool: object = {}, route: object = {}) {
  const proxy = FakeProxy.with(
    members,
    { routes: [{ name: 'all', pool: 'web', ...route }] },
    { retryDelay: '1s', ...pool },
  )
  const client = proxy.client()
  client.receives('POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\n\r\nbody')
  proxy.last.breaks('ECONNREFUSED')
  return { proxy, client }
}

test('bug: a request is served after the only member has restarted', (t) => {
  const { proxy, client } = refusedOnce(1, { connectTimeout: '500ms' })
  proxy.passes(900)
  t.deepEqual([proxy.connections.length, proxy.active()], [1, 1])
  proxy.passes(101)
  proxy.last.connects()
  t.regex(proxy.last.sent, /^POST \/ .*\r\n\r\nbody$/s)
  proxy.last.receives('HTTP/1.1 204 No Content\r\n\r\n')
  t.regex(client.sent, /^HTTP\/1.1 204/)
  t.is(proxy.shared.listenerTotal(0, ListenerField.retries), 1)
  t.is(proxy.shared.memberTotal(0, MemberField.connectFailures), 1)
  t.is(proxy.active(), 0)
})

for (const protocol of ['http1', 'http2'])
  test(`${protocol}: other members are tried without a delay, and retries limits all attempts`, (t) => {
    const { proxy, client } = refusedOnce(2, { protocol })
    proxy.last.breaks('ECONNREFUSED')
    t.is(new Set(proxy.connections.map(({ address }) => address)).size, 2)
    proxy.passes(1001)
    proxy.last.breaks('ECONNREFUSED')
    t.regex(client.sent, /^HTTP\/1.1 502/)
    t.deepEqual([proxy.connections.length, proxy.active()], [3, 0])
  })

test('bug: a sticky client waits for its restarting member, and moves only with the last retry', (t) => {
  const proxy = FakeProxy.with(
    2,
    {},
    { retries: 3, retryDelay: '1s', maxIdleConnections: 0, persistence: { type: 'cookie' } },
  )
  new WorkerPersistence(new Uint8Array(32), 0, () => undefined).equip(proxy.listener.pools.get(0)!)
  const ask = (cookie: string, refusals: number, status = 204): { tried: string[]; response: string } => {
    const before = proxy.connections.length
    const client = proxy.client()
    client.receives(`GET / HTTP/1.1\r\nHost: a\r\nCookie: ${cookie}\r\n\r\n`)
    for (let i = 0; i < refusals; i++) {
      proxy.last.breaks('ECONNREFUSED')
      proxy.passes(1001)
    }
    proxy.last.connects()
    proxy.last.receives(`HTTP/1.1 ${status} X\r\nContent-Length: 0\r\n\r\n`)
    return { tried: proxy.connections.slice(before).map(({ address }) => address), response: client.sent }
  }
  const first = ask('other=1', 1)
  const [other, own] = first.tried
  t.not(own, other, 'a new client waits for no member')
  const cookie = /Set-Cookie: ([^;]+)/.exec(first.response)![1]!
  const waited = ask(cookie, 2)
  t.deepEqual(waited.tried, [own, own, own])
  t.notRegex(waited.response, /Set-Cookie/)
  t.notRegex(ask(cookie, 3, 503).response, /Set-Cookie/, 'a replacement that fails too does not keep it')
  const moved = ask(cookie, 3)
  t.deepEqual(moved.tried, [own, own, own, other])
  t.regex(moved.response, /^HTTP\/1.1 204 .*Set-Cookie/s)
})

test('a connect timeout is retried without a delay', (t) => {
  const { proxy } = refusedOnce(1)
  for (const ms of [1001, 5001, 100]) proxy.passes(ms)
  t.is(proxy.connections.length, 3)
})

test('a client reset, the request timeout and a member that goes down each end the wait', (t) => {
  const all = [refusedOnce(1), refusedOnce(1, {}, { timeouts: { request: '500ms' } }), refusedOnce(1)]
  all[0].client.breaks('ECONNRESET')
  all[2].proxy.shared.setHealth(0, 'down')
  for (const { proxy } of all) {
    proxy.passes(1001)
    t.deepEqual([proxy.connections.length, proxy.active()], [1, 0])
  }
  t.deepEqual(
    all.map(({ client }) => client.sent.slice(9, 12)),
    ['', '504', '503'],
  )
})

test('a route that does not retry connection failures does not wait', (t) => {
  t.regex(refusedOnce(1, {}, { retries: { after: ['reset'] } }).client.sent, /^HTTP\/1.1 502/)
})

test('a TCP session is connected after the only member has restarted', (t) => {
  const proxy = FakeProxy.with(1, { protocol: 'tcp' }, { retryDelay: '1s' })
  const client = new FakeConnection()
  void new TcpSession(proxy.runtime, proxy.listener, client, 80, () => undefined)
  proxy.last.breaks('ECONNREFUSED')
  proxy.passes(900)
  t.is(proxy.connections.length, 1)
  proxy.passes(101)
  proxy.last.connects()
  client.receives('ping')
  t.is(proxy.last.sent, 'ping')
})

test('a subrequest retries the only member until its own timeout', (t) => {
  const proxy = FakeProxy.with(1, {}, { retryDelay: '1s' })
  const request = ascii('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
  const head = new Head()
  head.parseRequest(request, 0, request.length, 10)
  const client = { connection: proxy.client(), address: ascii('192.0.2.1'), port: 80, secure: false }
  const ends: string[] = []
  const subrequest = new Subrequest({ runtime: proxy.runtime, upstreams: proxy.members }, client, {
    onEnd: (code) => ends.push(code),
  })
  subrequest.send(proxy.listener.pools.get(0)!, head, { timeoutMs: 1500 })
  for (const ms of [1001, 500]) {
    proxy.last.breaks('ECONNREFUSED')
    proxy.passes(ms)
  }
  t.deepEqual([ends, proxy.connections.length, proxy.active()], [['member-timeout'], 2, 0])
  t.is(proxy.shared.memberTotal(0, MemberField.connectFailures), 2)
})

test('a POST that the member got before its restart is not sent again, and the next request is served', (t) => {
  const { proxy, client } = refusedOnce(1)
  proxy.passes(1001)
  proxy.last.connects()
  proxy.last.breaks('ECONNRESET')
  proxy.passes(1001)
  t.deepEqual([client.sent.slice(9, 12), proxy.connections.length], ['502', 2])
  const next = proxy.client()
  next.receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
  proxy.last.connects()
  proxy.last.receives('HTTP/1.1 204 No Content\r\n\r\n')
  t.regex(next.sent, /^HTTP\/1.1 204/)
})
