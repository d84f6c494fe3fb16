/** HTTP/1.1 clients that close before their response: in the queue, in a filter, and at the member. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import test from 'ava'
import { Verdict, type FilterExchange } from '../http/filter.ts'
import { FakeProxy, type FakeConnection } from '../testing/fake-transport.ts'

const get = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'
const post = (length: number): string => `POST / HTTP/1.1\r\nHost: a\r\nContent-Length: ${length}\r\n\r\n`
const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'
const queued = { maxConnections: 1, queue: { timeout: '1m' }, connectionReuse: 'always' }

function send(proxy: FakeProxy, request = get): FakeConnection {
  const client = proxy.client()
  client.receives(request)
  return client
}

function waitOneSecond(proxy: FakeProxy): void {
  for (let i = 0; i < 10; i++) proxy.passes(100)
}

function pausingProxy(pool = {}) {
  const resumes: (() => void)[] = []
  const onRequestHead = (exchange: FilterExchange): number => {
    resumes.push(exchange.resume.bind(exchange, exchange.id))
    return Verdict.pause
  }
  return { proxy: FakeProxy.with(1, {}, pool, [() => ({ onRequestHead })]), resume: () => resumes.shift()!() }
}

test('with abortOnClose, a client that closes in the queue is dropped and counted, also with a body or pipelining', async (t) => {
  const proxy = FakeProxy.with(1, {}, { ...queued, abortOnClose: true })
  send(proxy)
  proxy.last.connects()
  const { sent } = proxy.last
  for (const request of [get, get + get, `${post(2)}ab`, `${post(2)}a`, post(2)]) {
    const client = send(proxy, request)
    t.false(client.paused)
    client.peerEnds()
    t.true(client.sent === '' && (client.isEnded || client.isClosed))
  }
  proxy.last.receives(ok)
  await nextTurn()
  t.deepEqual([proxy.last.sent, proxy.shared.waiting(0), proxy.errors()], [sent, 0, { 'client-closed': 5 }])
})

test('a queued body is read ahead only up to a limit, and reaches the member whole', (t) => {
  const proxy = FakeProxy.with(1, {}, queued)
  send(proxy)
  proxy.last.connects()
  const client = send(proxy, `${post(70_002)}a`)
  client.receives('b'.repeat(70_000))
  t.true(client.paused)
  proxy.last.receives(ok)
  proxy.passes(100)
  t.false(client.paused)
  client.receives('c')
  t.regex(proxy.last.sent, /\r\nab{70000}c$/)
})

test('bug: a half-closed client passes a slow filter and the queue', (t) => {
  const { proxy, resume } = pausingProxy(queued)
  const clients = [send(proxy), send(proxy)]
  for (const client of clients) client.peerEnds()
  waitOneSecond(proxy)
  resume()
  resume()
  proxy.last.connects()
  proxy.last.receives(ok)
  proxy.passes(100)
  proxy.last.receives(ok)
  t.like(clients, [{ sent: ok }, { sent: ok }])
  t.deepEqual(proxy.errors(), {})
})

test('bug: without abortOnClose, 20 of 20 clients that half-close in the queue are served', (t) => {
  const proxy = FakeProxy.with(1, {}, queued)
  const clients = Array.from({ length: 20 }, (_, i) => send(proxy, i % 2 === 0 ? get : `${post(2)}ab`))
  for (const client of clients) client.peerEnds()
  proxy.last.connects()
  for (const client of clients) {
    proxy.last.receives(ok)
    proxy.passes(100)
    t.is(client.sent, ok)
  }
})

test('a client that gives up during a filter reaches no member', (t) => {
  const { proxy, resume } = pausingProxy()
  const client = send(proxy)
  waitOneSecond(proxy)
  client.peerEnds()
  resume()
  t.deepEqual([proxy.connections.length, proxy.errors()], [0, { 'client-closed': 1 }])
})

test('a half-close that is read late because of a pause is not counted', (t) => {
  const proxy = FakeProxy.with(1, {}, { connectTimeout: '5s' })
  const client = send(proxy, `${post(2)}ab`)
  waitOneSecond(proxy)
  proxy.last.connects()
  client.peerEnds()
  proxy.last.receives(ok)
  t.deepEqual([client.sent, proxy.errors()], [ok, {}])
})

test('bug: a client that gives up on a member is counted, and only abortOnClose aborts its request', (t) => {
  for (const abortOnClose of [false, true]) {
    const proxy = FakeProxy.with(1, {}, { abortOnClose })
    const client = send(proxy)
    proxy.last.connects()
    waitOneSecond(proxy)
    client.peerEnds()
    t.is(proxy.last.isClosed, abortOnClose)
    if (!abortOnClose) proxy.last.receives(ok)
    t.deepEqual([client.sent, proxy.active(), proxy.errors()], [abortOnClose ? '' : ok, 0, { 'client-closed': 1 }])
  }
})

test('a client that gives up before a delayed retry reaches no member', (t) => {
  const proxy = FakeProxy.with(1, {}, { retryDelay: '2s' })
  const client = send(proxy)
  proxy.last.breaks('ECONNREFUSED')
  waitOneSecond(proxy)
  client.peerEnds()
  proxy.passes(2000)
  t.deepEqual([proxy.connections.length, proxy.active(), proxy.errors()['client-closed']], [1, 0, 1])
})

test('a worker that is behind serves queued requests whole, and drops those whose clients have given up', async (t) => {
  const proxy = FakeProxy.with(1, {}, {})
  proxy.runtime.isBehind = true
  const [halfClosed, gone, reset] = [send(proxy, post(2)), send(proxy), send(proxy)]
  halfClosed.receives('ab')
  halfClosed.peerEnds()
  waitOneSecond(proxy)
  gone.peerEnds()
  reset.breaks('ECONNRESET')
  t.is(proxy.connections.length, 0)
  for (let turn = 0; turn < 4; turn++) await nextTurn()
  proxy.last.connects()
  t.regex(proxy.last.sent, /\r\n\r\nab$/)
  proxy.last.receives(ok)
  t.deepEqual([halfClosed.sent, gone.isClosed, proxy.connections.length], [ok, true, 1])
  t.deepEqual(proxy.errors(), { 'client-closed': 2 })
})

test('without abortOnClose, a half-close does not truncate a response that has begun', (t) => {
  const proxy = FakeProxy.with(1)
  const client = send(proxy)
  proxy.last.connects()
  proxy.last.receives('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\na')
  waitOneSecond(proxy)
  client.peerEnds()
  proxy.last.receives('b')
  t.regex(client.sent, /\r\n\r\nab$/)
})

test('abortOnClose applies to a close during a filter and during the connect', (t) => {
  for (const isConnecting of [false, true]) {
    const { proxy, resume } = pausingProxy({ abortOnClose: true })
    const client = send(proxy)
    if (isConnecting) resume()
    client.peerEnds()
    if (!isConnecting) resume()
    t.deepEqual([client.isClosed, proxy.active(), proxy.errors()], [true, 0, { 'client-closed': 1 }])
  }
})

test('a request that leaves a filter just as the last slot is freed does not stay in the queue', async (t) => {
  const { proxy, resume } = pausingProxy(queued)
  const clients = [send(proxy), send(proxy), send(proxy)]
  resume()
  resume()
  proxy.last.connects()
  proxy.last.receives(ok)
  resume()
  clients[1]!.breaks('ECONNRESET')
  await nextTurn()
  t.deepEqual([proxy.shared.waiting(0), proxy.active()], [0, 1])
})
