/** Request buffering on fake connections: framing, limits and backpressure. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import test from 'ava'
import { bufferDefaults } from '../../../config/values/request-buffering.ts'
import { FakeQuicConnection } from '../../../traffic/proxy/testing/fake-quic.ts'
import { FakeProxy, type FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import { WorkerBuffers } from './worker-buffers.ts'

const chunked = 'Transfer-Encoding: chunked'
const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`
const end = chunk('')
const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'
const proxyWith = (requestBuffering = {}, pool = {}): FakeProxy => FakeProxy.with(2, { requestBuffering }, pool)

async function post(proxy: FakeProxy, body: string, fields = chunked, source?: string): Promise<FakeConnection> {
  const client = proxy.client(80, source)
  client.receives(`POST / HTTP/1.1\r\nHost: a\r\n${fields}\r\n\r\n${body}`)
  await nextTurn()
  return client
}

async function forwarded(proxy: FakeProxy): Promise<string> {
  await nextTurn()
  proxy.last.connects()
  await nextTurn()
  return proxy.last.sent
}

test('a chunked body gets a length, also after a failed connection, and a pipelined request follows', async (t) => {
  const proxy = proxyWith({ maxBytes: 5 })
  const client = await post(proxy, '', `${chunked}\r\nExpect: 100-continue`)
  t.regex(client.sent, /^HTTP\/1.1 100/)
  client.receives(chunk('abc'))
  t.is(proxy.connections.length, 0)
  client.receives(`${chunk('de')}${end}GET /next HTTP/1.1\r\nHost: a\r\n\r\n`)
  await nextTurn()
  proxy.last.breaks('ECONNREFUSED')
  t.regex(await forwarded(proxy), /content-length: 5\r\n\r\nabcde$/i)
  t.notRegex(proxy.last.sent, /transfer-encoding|expect/i)
  proxy.last.receives(ok)
  t.regex(await forwarded(proxy), /GET \/next/)
})

test('the head and a buffered body reach the member in one write, and the head of a streamed body does not wait', async (t) => {
  const proxy = proxyWith()
  await post(proxy, chunk('abc') + end)
  await nextTurn()
  proxy.last.stuck = true
  await forwarded(proxy)
  t.regex(proxy.last.held.join('|'), /^POST [^|]*\r\n\r\nabc$/)
  await post(proxy, '', 'Content-Length: 3')
  t.regex(await forwarded(proxy), /^POST .*\r\n\r\n$/s)
})

test('an empty chunked body gets the length 0', async (t) => {
  const proxy = proxyWith()
  await post(proxy, end)
  t.regex(await forwarded(proxy), /content-length: 0\r\n\r\n$/i)
})

test('an HTTP/3 body gets a length, and a gRPC call does not wait', async (t) => {
  const proxy = proxyWith()
  const connection = FakeQuicConnection.to(proxy)
  const stream = connection.request('POST /', [], false)
  stream.receives('abc')
  stream.receives('de', true)
  t.regex(await forwarded(proxy), /content-length: 5\r\n\r\nabcde$/i)
  connection.request('POST /', ['content-type: application/grpc'], false)
  t.is(proxy.connections.length, 2)
})

test('a body with a length waits only with bodies: all', async (t) => {
  for (const [bodies, connections] of Object.entries({ 'without-length': 1, all: 0 })) {
    const proxy = proxyWith({ bodies })
    await post(proxy, 'ab', 'Content-Length: 3')
    t.is(proxy.connections.length, connections)
  }
})

test('an oversized body gets 413, or is streamed whole and without trailers', async (t) => {
  const strict = proxyWith({ maxBytes: 2, bodies: 'all' })
  t.regex((await post(strict, chunk('abc') + end)).sent, /^HTTP\/1.1 413/)
  t.regex((await post(strict, '', 'Content-Length: 3')).sent, /^HTTP\/1.1 413/)
  t.is(strict.connections.length, 0)
  const proxy = proxyWith({ maxBytes: 2, oversizedBody: 'stream' })
  const client = await post(proxy, chunk('abc'))
  await forwarded(proxy)
  client.receives(`${chunk('de')}0\r\nX-User: admin\r\n\r\n`)
  t.regex(proxy.last.sent, /chunked\r\n[^]*\r\n0*3\r\nabc\r\n0*2\r\nde\r\n0\r\n\r\n$/)
})

test('a large body is sent only as fast as the member reads', async (t) => {
  const proxy = proxyWith()
  const body = '0123456789'.repeat(50_000)
  await post(proxy, chunk(body) + end)
  proxy.last.stuck = true
  t.true((await forwarded(proxy)).length < 200_000)
  proxy.last.drains()
  t.true(proxy.last.taken.endsWith(`\r\n\r\n${body}`))
})

test('at the total limit a stalled upload gets 503, and a body counts until it is sent or abandoned', async (t) => {
  const proxy = proxyWith()
  proxy.runtime.channels.setState('buffering', {
    ...bufferDefaults,
    maxBytesPerWorker: 5,
    counters: new BigUint64Array(4),
  })
  const whole = chunk('abcd') + end
  const stalled = await post(proxy, chunk('abc'))
  const waiting = await post(proxy, whole)
  t.regex(stalled.sent, /^HTTP\/1.1 503[^]*resource-limit/)
  t.regex((await post(proxy, whole)).sent, /^HTTP\/1.1 503/)
  waiting.breaks('ECONNRESET')
  for (let count = 0; count < 2; count++) {
    t.is((await post(proxy, whole)).sent, '')
    t.regex(await forwarded(proxy), /abcd$/)
  }
})

test('bug: the complete bodies of one client do not keep the upload of another out of memory', async (t) => {
  const proxy = proxyWith()
  proxy.runtime.channels.setState('buffering', { ...bufferDefaults, maxBytesPerWorker: 8 })
  const whole = chunk('abcd') + end
  const clients = [
    await post(proxy, whole),
    await post(proxy, whole),
    await post(proxy, chunk('ab'), chunked, '192.0.2.7'),
    await post(proxy, whole),
  ]
  t.deepEqual(
    clients.map(({ sent }) => sent.slice(9, 12)),
    ['', '503', '', '503'],
  )
})

test('bug: a stalled upload is evicted before a complete body, and one that resumes is kept', (t) => {
  const { runtime } = proxyWith()
  runtime.channels.setState('buffering', { ...bufferDefaults, maxBytesPerWorker: 8 })
  const buffers = WorkerBuffers.of(runtime)
  const evicted: string[] = []
  const bodyOf = (client: string) => ({ client, evict: () => void evicted.push(client) })
  const resumed = bodyOf('resumed')
  buffers.leaving.set(bodyOf('complete'), 4)
  buffers.reserve(resumed, 2, 0)
  buffers.reserve(bodyOf('stalled'), 2, 0)
  t.true(buffers.reserve(resumed, 3, 5000))
  t.deepEqual(evicted, ['stalled'])
})

test('bug: an NTLM body that the member has is not evicted, and counts until the exchange ends', async (t) => {
  const proxy = proxyWith()
  proxy.runtime.channels.setState('buffering', { ...bufferDefaults, maxBytesPerWorker: 5 })
  const client = await post(proxy, chunk('abcd') + end, `${chunked}\r\nAuthorization: NTLM a`)
  t.regex(await forwarded(proxy), /abcd$/)
  t.regex((await post(proxy, chunk('ab'), chunked, '192.0.2.7')).sent, /^HTTP\/1.1 503/)
  proxy.last.receives(ok)
  t.regex(client.sent, /^HTTP\/1.1 200/)
  t.is(WorkerBuffers.of(proxy.runtime).roomBytes, 5)
})

test('bug: the NTLM bodies of one client leave room for others, and all reach the member', async (t) => {
  const proxy = proxyWith()
  proxy.runtime.channels.setState('buffering', { ...bufferDefaults, maxBytesPerWorker: 16 })
  for (let i = 0; i < 4; i++) await post(proxy, chunk('abcd') + end, `${chunked}\r\nAuthorization: NTLM a`)
  for (const member of proxy.connections) member.connects()
  await nextTurn()
  t.is(proxy.connections.filter(({ sent }) => sent.endsWith('abcd')).length, 4)
  t.is((await post(proxy, chunk('x'.repeat(12)) + end, chunked, '192.0.2.7')).sent, '')
  t.regex(await forwarded(proxy), /x{12}$/)
})

test('bug: a request whose last piece is sent just after its eviction is not refused', async (t) => {
  const proxy = proxyWith()
  proxy.runtime.channels.setState('buffering', { ...bufferDefaults, maxBytesPerWorker: 500_000 })
  const client = await post(proxy, chunk('x'.repeat(500_000)) + end)
  proxy.last.stuck = true
  await forwarded(proxy)
  const other = post(proxy, chunk('ab'), chunked, '192.0.2.7')
  t.is(WorkerBuffers.of(proxy.runtime).leaving.total, 0)
  proxy.last.drains()
  t.is((await other).sent, '')
  proxy.last.receives(ok)
  t.regex(client.sent, /^HTTP\/1.1 200/)
})

test('bug: a body that is streamed without a length is logged', async (t) => {
  const proxy = proxyWith({ bodies: 'all', maxBytes: 2, oversizedBody: 'stream' })
  await post(proxy, chunk('ab') + end)
  await post(proxy, 'abc', 'Content-Length: 3')
  await post(proxy, chunk('abc') + end)
  const lines: string[] = []
  proxy.runtime.failures.flush(Infinity, ({ text, count }) => lines.push(`${count} ${text}`))
  t.regex(lines.join('\n'), /^1 .*maxBytes \(2\) on listener web: sent without Content-Length.*$/)
})

test('bug: a member that closes during a buffered upload does not fail its passive health check', async (t) => {
  for (const isUploading of [true, false]) {
    const proxy = proxyWith({}, { passiveHealth: {} })
    const client = await post(proxy, chunk('x'.repeat(500_000)) + end)
    proxy.last.stuck = isUploading
    await forwarded(proxy)
    proxy.last.breaks('ECONNRESET')
    t.regex(client.sent, /^HTTP\/1.1 502/)
    t.is(
      proxy.shared.failures.every((count) => count === 0),
      isUploading,
    )
  }
})

test('after an early response, a connection with an unfinished buffered body is not reused', async (t) => {
  const proxy = proxyWith({}, { balance: 'first-available' })
  const client = await post(proxy, chunk('x'.repeat(500_000)) + end)
  proxy.last.stuck = true
  await forwarded(proxy)
  proxy.last.receives(ok)
  client.receives('GET /next HTTP/1.1\r\nHost: a\r\n\r\n')
  t.regex(await forwarded(proxy), /^GET \/next/)
  t.is(proxy.connections.length, 2)
})

test('bug: a site can turn off the buffering of bodies without a length', async (t) => {
  const isStreamed = async (site: object): Promise<boolean> => {
    const proxy = new FakeProxy({
      pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.10', port: 80 }] }],
      listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web' }],
      sites: [{ name: 'shop', hosts: ['a'], maxRequestBodyBytes: 1000, ...site }],
    })
    proxy.runtime.channels.setState('buffering', bufferDefaults)
    await post(proxy, chunk('abc'))
    return proxy.connections.length > 0
  }
  t.false(await isStreamed({}))
  t.true(await isStreamed({ requestBuffering: { enabled: false } }))
})
