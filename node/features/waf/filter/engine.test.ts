/** The WAF filter with an engine whose verdicts the test gives: queues, limits, and large uploads. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import test, { type ExecutionContext } from 'ava'
import { Frame } from '../../../base/http2/frames.ts'
import type { RefusalRecord } from '../../../traffic/proxy/telemetry/refusal-record.ts'
import { FakeQuicConnection } from '../../../traffic/proxy/testing/fake-quic.ts'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import * as peer from '../../../traffic/proxy/testing/http2-peer.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { decodeRequest, frameLength, type EngineRequest } from './protocol.ts'

async function start(t: ExecutionContext, waf: object = {}, maxQueuedBytes = 100_000) {
  const requests: EngineRequest[] = []
  let link: Socket | undefined
  const engine = createServer((socket) => {
    let bytes = Buffer.alloc(0)
    link = socket.on('data', (chunk: Buffer) => {
      bytes = Buffer.concat([bytes, chunk])
      for (; bytes.length >= frameLength(bytes); bytes = bytes.subarray(frameLength(bytes)))
        requests.push(decodeRequest(bytes.subarray(0, frameLength(bytes))))
    })
  })
  const path = `\0haechi-test-${randomUUID()}`
  await once(engine.listen(path), 'listening')
  const settings = { inspectionTimeout: '60s', maxInspectedBytes: 1024, ...waf }
  const routes = [{ name: 'detect', paths: ['/detect'], pool: 'web', waf: { ...settings, mode: 'detect' } }]
  const proxy = FakeProxy.with(1, { waf: settings, routes })
  const ruleSets = new Map([['', { engines: [{ path, token: '' }], phase: 'running' }]])
  proxy.runtime.channels.setState('waf', { ruleSets, maxQueuedRequests: 2, maxQueuedBytes })
  await until('the worker has connected', () => link !== undefined)
  t.teardown(() => {
    proxy.runtime.channels.setState('waf', undefined)
    link!.destroy()
    engine.close()
  })
  /** Gives the next request its verdict. */
  const judge = async (verdict: 'pass' | 'attack' = 'pass'): Promise<EngineRequest> => {
    await until('the engine has a request', () => requests.length > 0)
    link!.write(verdict === 'pass' ? '\n' : '{"score":5,"rules":[]}\n')
    return requests.shift()!
  }
  /** Passes a request, and connects its member. */
  const admit = async (): Promise<EngineRequest> => {
    const request = await judge()
    await until('the request is forwarded', () => proxy.connections.length > 0)
    proxy.last.connects()
    return request
  }
  return { proxy, judge, admit, requests, link: link! }
}

async function startWithBatch(t: ExecutionContext) {
  const site = await start(t)
  const clients = ['/first', '/a', '/b'].map((path) => {
    const client = site.proxy.client()
    client.receives(`GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`)
    return client
  })
  await site.judge('attack')
  await until('the engine has both waiting requests', () => site.requests.length === 2)
  return { ...site, clients }
}

test('a later request of a batch can pass before an earlier one has its verdict', async (t) => {
  const { proxy, link, clients } = await startWithBatch(t)
  link.write('1\n{"score":5,')
  await until('one is forwarded', () => proxy.connections.length > 0)
  proxy.last.connects()
  t.regex(proxy.last.sent, /^GET \/b /)
  link.write('"rules":[]}\n')
  await until('the other is refused', () => clients[1]!.sent.startsWith('HTTP/1.1 403 '))
  t.is(proxy.connections.length, 1)
})

test('after a crash, the requests of a batch are retried one at a time', async (t) => {
  const { link, requests, judge } = await startWithBatch(t)
  requests.length = 0
  link.destroy()
  t.is((await judge()).target, '/a')
  t.is(requests.length, 0)
  t.is((await judge()).target, '/b')
})

test('requests in detect mode get an engine after all others, and do not fill their queue', async (t) => {
  const { proxy, judge } = await start(t)
  for (const path of ['/detect/1', '/detect/2', '/detect/3', '/detect/dropped', '/a', '/b'])
    proxy.client().receives(`GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`)
  t.is(proxy.connections.length, 4)
  for (const target of ['/detect/1', '/a', '/b', '/detect/2', '/detect/3']) t.is((await judge()).target, target)
})

test('bug: a full queue refuses its largest user, and a client that gave up is not inspected', async (t) => {
  const { proxy, judge } = await start(t)
  const [, gone, displaced] = ['/first', '/gone', '/displaced', '/other'].map((path) => {
    const client = proxy.client(80, path === '/other' ? '192.0.2.7' : '192.0.2.1')
    client.receives(`GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`)
    return client
  })
  for (let i = 0; i < 10; i++) proxy.passes(100)
  gone!.peerEnds()
  for (const target of ['/first', '/other']) t.is((await judge()).target, target)
  t.regex(displaced!.sent, /^HTTP\/1.1 503 /)
})

test('bug: Explain does not report a WAF that only detects or fails open as passed', (t) => {
  const routes = [{ name: 'detect', paths: ['/detect'], pool: 'web', waf: { mode: 'detect' } }]
  const proxy = FakeProxy.with(1, { waf: { failurePolicy: 'open' }, routes })
  const records: RefusalRecord[] = []
  proxy.runtime.channels.setState('waf', { ruleSets: new Map(), maxQueuedRequests: 0, maxQueuedBytes: 0 })
  proxy.runtime.channels.setState('refusals', { key: new Uint8Array(32) })
  proxy.runtime.channels.post = (name, message) => name === 'refusals' && records.push(message as RefusalRecord)
  for (const path of ['/detect', '/']) {
    proxy.client().receives(`GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`)
    proxy.last.connects()
    proxy.last.receives('not HTTP\r\n\r\n')
  }
  t.like(records, [{ filters: [{ verdict: 'detect-only' }] }, { filters: [{ verdict: 'failed-open' }] }])
})

test('an evicted body resets its HTTP/2 or HTTP/3 stream, and gets 503 over HTTP/1.1', async (t) => {
  const { proxy } = await start(t, {}, 1000)
  const piece = 'a'.repeat(600)
  const [http1, http2] = [proxy.client(), proxy.http2Client()]
  const post = `POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1000\r\n\r\n${piece}`
  http1.receives(post)
  const head = peer.headers(1, peer.requestFields([], { ':method': 'POST' }), false)
  http2.receives(peer.clientPreface + head + peer.frame(Frame.data, 0, 1, piece))
  const http3 = FakeQuicConnection.to(proxy).request('POST /', [], false)
  http3.receives(piece)
  const newest = proxy.client()
  newest.receives(post)
  await until('the stream is reset', () => peer.codesOf(http2, Frame.reset).length > 0)
  t.regex(http1.sent, /^HTTP\/1.1 503 /)
  t.false(peer.framesOf(http2).some(({ type }) => type === Frame.headers))
  t.true(http3.resetCode !== undefined && http3.heads.length === 0)
  t.deepEqual([newest.sent, proxy.errors()], ['', { 'waf-unavailable': 3 }])
})

test('bug: trailers and other spellings of Content-Type do not reach the member uninspected', async (t) => {
  const { proxy, admit } = await start(t)
  const head = 'POST / HTTP/1.1\r\nHost: a\r\nContent_Type: forged\r\nTransfer-Encoding: chunked\r\n\r\n'
  proxy.client().receives(`${head}2\r\nab\r\n0\r\nUser-Agent: forged\r\n\r\n`)
  await admit()
  t.notRegex(proxy.last.sent, /forged/)
  t.true(proxy.last.sent.endsWith('ab\r\n0\r\n\r\n'))
})

const field = (value: string): string => `--b\r\nContent-Disposition: form-data; name="note"\r\n\r\n${value}\r\n`
const file = (name: string, bytes = 0): string =>
  `--b\r\nContent-Disposition: form-data; name="file"; filename="${name}"\r\n\r\n${'#'.repeat(bytes)}\r\n`
const close = '--b--\r\n'
const multipart = 'content-type: multipart/form-data; boundary=b'
const uploadHead = (length: number): string =>
  `POST / HTTP/1.1\r\nHost: a\r\n${multipart}\r\nContent-Length: ${length}\r\n\r\n`

test('the files of a large upload stream, and the rest waits for its verdict', async (t) => {
  const { proxy, judge, admit } = await start(t)
  const pieces = [field('first') + file('a', 5000), field('second') + file('b', 5000), field('third') + close]
  const client = proxy.client()
  client.receives(uploadHead(pieces.join('').length) + pieces[0])
  t.is((await admit()).body.toString(), field('first') + file('a') + close)
  t.regex(proxy.last.sent, /first.*#{4990}/s)

  client.receives(pieces[1]!)
  t.true(client.paused)
  t.notRegex(proxy.last.sent, /second/)
  t.is((await judge()).body.toString(), field('first') + file('a') + field('second') + file('b') + close)
  await until('the client is read again', () => !client.paused)

  client.receives(pieces[2]!)
  t.notRegex(proxy.last.sent, /third/)
  t.is((await judge()).body.toString(), pieces.join('').replaceAll('#', ''))
  await until('the member has the whole body', () => proxy.last.sent.endsWith(pieces.join('')))
  proxy.last.receives('HTTP/1.1 204 No Content\r\n\r\n')
  t.regex(client.sent, /^HTTP\/1.1 204 /)
})

test('an attack behind a large file is refused, and the member gets neither it nor the end of the body', async (t) => {
  const { proxy, judge, admit } = await start(t)
  const stream = FakeQuicConnection.to(proxy).request('POST /', [multipart], false)
  stream.receives(file('a', 5000))
  await admit()
  stream.receives(field('attack') + close)
  stream.receivesTrailers(['x-sum: 1'])
  await judge('attack')
  await until('there is a response', () => stream.isComplete)
  t.regex(stream.heads[0]!, /^403/)
  t.true(proxy.last.isClosed && proxy.last.sent.endsWith('#\r\n'))
})

test('fields above the limit get 413, before or behind a file', async (t) => {
  const { proxy, admit } = await start(t)
  const [before, behind] = [proxy.client(), proxy.client()]
  before.receives(uploadHead(10_000) + field('x'.repeat(2000)) + file('a', 5000))
  behind.receives(uploadHead(10_000) + file('a', 5000) + field('x'.repeat(2000)))
  await admit()
  await until('both are refused', () => [before, behind].every(({ sent }) => sent.startsWith('HTTP/1.1 413 ')))
  t.is(proxy.connections.length, 1)
  t.notRegex(proxy.last.sent, /xx/)
})

for (const failurePolicy of ['closed', 'open'])
  test(`the buffered part of a large upload counts against the total limit (${failurePolicy})`, async (t) => {
    const { proxy, admit } = await start(t, { failurePolicy }, 1000)
    const client = proxy.client()
    client.receives(uploadHead(10_000) + file('a', 5000) + field('x'.repeat(400)))
    await admit()
    proxy.client().receives(uploadHead(1000) + 'a'.repeat(600))
    await until('it is evicted', () => client.sent !== '' || proxy.last.sent.includes('xx'))
    t.is(client.sent.slice(9, 12), failurePolicy === 'closed' ? '503' : '')
    t.is(proxy.last.sent.includes('xx'), failurePolicy === 'open')
  })
