/** Requests of each HTTP version on a worker that is behind. */
import test from 'ava'
import { Code, Flag, Frame } from '../../../base/http2/frames.ts'
import { Backlog } from '../runtime/backlog.ts'
import { FakeQuicConnection } from '../testing/fake-quic.ts'
import { FakeProxy } from '../testing/fake-transport.ts'
import * as peer from '../testing/http2-peer.ts'
import { maxQueuedRequests } from './queued-request.ts'

const { codesOf, frame, framesOf, headers, requestFields, turn, u32 } = peer
const get = (path = '/'): string => `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`
const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'
const cancel = (id: number): string => frame(Frame.reset, 0, id, u32(Code.CANCEL))

function behind(listener = {}): FakeProxy {
  const proxy = FakeProxy.with(1, listener, {})
  proxy.runtime.isBehind = true
  return proxy
}

async function emptyQueue(proxy: FakeProxy): Promise<void> {
  while (proxy.listener.requests!.size > 0) await turn()
}

test('a queued HTTP/2 body gets no window until it is forwarded, and a cancelled stream reaches no member', async (t) => {
  const proxy = behind()
  const client = proxy.http2Client()
  const piece = 'x'.repeat(16_000)
  const updates = (): number => framesOf(client).filter(({ type, id }) => type === Frame.windowUpdate && id > 0).length
  client.receives(peer.clientPreface + headers(1, requestFields()) + cancel(1))
  client.receives(headers(3, requestFields([['content-length', '48001']], { ':method': 'POST' }), false))
  client.receives(frame(Frame.data, 0, 3, piece).repeat(3))
  t.is(proxy.connections.length, 0)
  await emptyQueue(proxy)
  t.is(updates(), 0)
  proxy.last.connects()
  client.receives(frame(Frame.data, Flag.endStream, 3, 'y'))
  await turn()
  t.true(proxy.last.sent.endsWith(`\r\n\r\n${piece.repeat(3)}y`))
  t.deepEqual([updates(), proxy.connections.length, proxy.errors()], [1, 1, { 'client-closed': 1 }])
})

test('cancelling queued HTTP/2 streams closes the connection only if they have not waited', async (t) => {
  for (const waitMs of [0, 500]) {
    const proxy = behind()
    const client = proxy.http2Client()
    client.receives(peer.clientPreface)
    for (let round = 0; round < 8; round++) {
      const ids = Array.from({ length: 100 }, (_, i) => 200 * round + 2 * i + 1)
      client.receives(ids.map((id) => headers(id, requestFields())).join(''))
      proxy.passes(waitMs)
      client.receives(ids.map(cancel).join(''))
    }
    await turn()
    t.deepEqual(codesOf(client, Frame.goaway), waitMs === 0 ? [Code.ENHANCE_YOUR_CALM] : [])
    t.deepEqual([proxy.connections.length, proxy.listener.requests!.size], [0, 0])
  }
})

test('a queued HTTP/3 body is forwarded whole, and a reset stream reaches no member', async (t) => {
  for (const method of ['POST', 'GET']) {
    const proxy = behind()
    const client = FakeQuicConnection.to(proxy)
    client.request('GET /gone').resets()
    const stream = client.request(`${method} /`, [], false)
    stream.receives('ab', true)
    t.is(proxy.connections.length, 0)
    await emptyQueue(proxy)
    proxy.last.connects()
    t.true(proxy.last.sent.endsWith('\r\n\r\n2\r\nab\r\n0\r\n\r\n'))
    proxy.last.receives(ok)
    t.deepEqual([stream.isComplete, proxy.connections.length, proxy.errors()], [true, 1, { 'client-closed': 1 }])
  }
})

test('bug: a request that is abandoned in the queue is reported to the access log', (t) => {
  const proxy = behind()
  const finished: unknown[] = []
  proxy.listener.observer.finished = ({ status, member }, code) => void finished.push([status, member, code])
  const client = proxy.client()
  client.receives(get())
  client.breaks('ECONNRESET')
  t.deepEqual(finished, [[0, -1, 'client-closed']])
})

test('bug: a half-close after one late sweep keeps its requests, and pipelined ones wait too', async (t) => {
  const proxy = behind()
  const client = proxy.client()
  client.receives(get() + get())
  proxy.passes(600)
  client.peerEnds()
  await emptyQueue(proxy)
  proxy.last.connects()
  proxy.last.receives(ok)
  t.is(proxy.listener.requests!.size, 1)
  await emptyQueue(proxy)
  proxy.last.receives(ok)
  t.deepEqual([client.sent, proxy.errors()], [ok + ok, {}])
})

test('bug: a request starts after 30 s despite the idle timeout, and the others keep their order', async (t) => {
  const proxy = behind({ clientIdleTimeout: '5s' })
  proxy.client().receives(get())
  proxy.passes(29_000)
  for (const path of ['/older', '/newer']) proxy.client().receives(get(path))
  proxy.passes(1000)
  t.is(proxy.connections.length, 1)
  await emptyQueue(proxy)
  proxy.last.connects()
  t.regex(proxy.last.sent, /^GET \/newer /)
})

test('a request that finds the queue full starts at once', (t) => {
  const proxy = behind()
  proxy.client().receives(get())
  proxy.listener.requests!.size = maxQueuedRequests
  proxy.client().receives(get())
  t.is(proxy.connections.length, 1)
})

test('bug: pipelined requests begin to wait within a long turn, before the next sweep', async (t) => {
  const proxy = FakeProxy.with(1, { routes: [{ name: 'local', respond: { status: 200, body: '~' } }] }, {})
  const client = proxy.client()
  const responses = (): number => client.sent.split('~').length - 1
  // Each response costs 10 ms of CPU time, and the last sweep was a second ago.
  proxy.runtime.backlog = new Backlog(() => 10 * responses())
  proxy.runtime.backlog.update(performance.now() - 1000, proxy.runtime.requests)
  client.receives(get().repeat(20))
  t.is(responses(), 5)
  await emptyQueue(proxy)
  t.is(responses(), 20)
})

test('bug: cancelling a queued HTTP/3 stream is refunded only if it has waited', (t) => {
  for (const waitMs of [0, 500]) {
    const proxy = behind()
    const client = FakeQuicConnection.to(proxy)
    const stream = client.request('GET /')
    proxy.passes(waitMs)
    stream.resets()
    t.is(client.resets, waitMs === 0 ? 0 : -1)
  }
})
