/** Timeouts of members in a worker whose event loop is held up, on the fake transport. */
import test from 'ava'
import { ascii } from '../http/message/bytes.ts'
import { Head } from '../http/message/head.ts'
import { Subrequest } from '../http/subrequest.ts'
import { MemberField } from '../shared/memory.ts'
import { TcpSession } from '../tcp/session.ts'
import { FakeConnection, FakeProxy } from '../testing/fake-transport.ts'

const request: string = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'
const connectFailures = (proxy: FakeProxy): number => proxy.shared.memberTotal(0, MemberField.connectFailures)

function sweepLate(proxy: FakeProxy, ms: number): void {
  proxy.runtime.lag.record(proxy.runtime.nowMs, proxy.runtime.nowMs + ms)
  proxy.passes(ms)
}

function sendRequest(proxy: FakeProxy): void {
  proxy.client().receives(request)
}

function openSession(proxy: FakeProxy): void {
  void new TcpSession(proxy.runtime, proxy.listener, new FakeConnection(), 80, () => undefined)
}

function sendSubrequest(proxy: FakeProxy): void {
  const head = new Head()
  head.parseRequest(ascii(request), 0, request.length, 10)
  const client = { connection: proxy.client(), address: ascii('192.0.2.1'), port: 80, secure: false }
  const host = { runtime: proxy.runtime, upstreams: proxy.members }
  new Subrequest(host, client, { onEnd: () => undefined }).send(proxy.listener.pools.get(0)!, head, { timeoutMs: 6000 })
}

for (const [name, start, listener, pool] of [
  ['an HTTP/1.1 member', sendRequest, {}, {}],
  ['an HTTP/2 member', sendRequest, {}, { protocol: 'http2' }],
  ['a TCP session', openSession, { protocol: 'tcp' }, {}],
  ['a subrequest', sendSubrequest, {}, {}],
] as const)
  test(`bug: the connect timeout of ${name} does not count the worker's own delay`, (t) => {
    const proxy = FakeProxy.with(1, listener, pool)
    sweepLate(proxy, 3000)
    start(proxy)
    sweepLate(proxy, 7000)
    proxy.passes(4900)
    t.deepEqual([connectFailures(proxy), proxy.active()], [0, 1])
    proxy.passes(101)
    t.is(connectFailures(proxy), 1)
  })

test('bug: a response that the worker reads late is delivered', (t) => {
  const proxy = FakeProxy.with(1, {}, { serverIdleTimeout: '1s' })
  const client = proxy.client()
  client.receives(request)
  proxy.last.connects()
  sweepLate(proxy, 7000)
  proxy.last.receives('HTTP/1.1 204 No Content\r\n\r\n')
  t.regex(client.sent, /^HTTP\/1.1 204/)
})

test('a worker that is always late detects a dead member 16 sweeps after the timeout', (t) => {
  const proxy = FakeProxy.with(1, {}, {})
  sendRequest(proxy)
  for (let sweep = 0; sweep < 20; sweep++) sweepLate(proxy, 1000)
  t.is(connectFailures(proxy), 0)
  sweepLate(proxy, 1000)
  t.is(connectFailures(proxy), 1)
})
