/** Admission by priority in shared memory, and which part of an exchange counts. */
import test from 'ava'
import { Revision } from '../../../../config/revision/revision.ts'
import { submissionErrors } from '../../../../config/submission/submission.ts'
import { validateDocument } from '../../../../config/validate.ts'
import { Frame } from '../../../../base/http2/frames.ts'
import { FakeProxy, type FakeConnection } from '../../testing/fake-transport.ts'
import { clientPreface, framesOf, headers, linesOf, requestFields, turn } from '../../testing/http2-peer.ts'
import { allocateLimiter, Limiter } from './limiter.ts'

const [high, normal, low] = [0, 1, 2]

test('workers share the limit, lower priorities do not count against higher ones, and a dead worker’s share returns', (t) => {
  const memory = allocateLimiter(2)
  const [one, other] = [new Limiter(memory, 0), new Limiter(memory, 1)]
  one.publish(2, 5, 0)
  const admitted = [low, low, low, normal, normal, normal, high, high].map((priority, i) =>
    (i % 2 === 0 ? one : other).admit(priority),
  )
  t.deepEqual(admitted, [true, true, false, true, true, false, true, false])
  t.deepEqual([one.inFlight, one.totals().shed], [5, 3])
  one.giveBack(1)
  t.is(one.inFlight, 3)
})

/** A pool whose limit stays at 1. */
function limited(pool: object = {}): { proxy: FakeProxy; limiter: Limiter; send: (head: string) => FakeConnection } {
  const routes = [{ name: 'urgent', paths: ['/urgent'], pool: 'web', priority: 'high' }]
  const proxy = FakeProxy.with(2, { routes }, { concurrencyLimit: {}, ...pool })
  const limiter = proxy.listener.pools.get(0)!.limiter!
  limiter.publish(1, 100, 1e6)
  const send = (head: string): FakeConnection => {
    const client = proxy.client()
    client.receives(`${head}\r\nHost: a\r\n\r\n`)
    return client
  }
  return { proxy, limiter, send }
}

test('a request over the limit is shed, not queued, and only its route can raise its priority', (t) => {
  const { proxy, send } = limited({ maxConnections: 5, queue: { priorityHeader: 'X-Priority' } })
  send('GET / HTTP/1.1')
  t.regex(send('GET / HTTP/1.1\r\nX-Priority: high').sent, /^HTTP\/1.1 503 .*concurrency-limit.*Retry-After: 1\r\n/s)
  t.is(send('GET /urgent HTTP/1.1').sent, '')
  t.is(proxy.connections.length, 2)
  t.deepEqual(proxy.errors(), { 'concurrency-limit': 1 })
})

test('a gRPC call that is shed gets UNAVAILABLE', async (t) => {
  const { proxy, send } = limited()
  send('GET / HTTP/1.1')
  const client = proxy.http2Client()
  client.receives(
    clientPreface + headers(1, requestFields([['content-type', 'application/grpc']], { ':method': 'POST' })),
  )
  await turn()
  const response = framesOf(client).find(({ type }) => type === Frame.headers)!
  t.regex(linesOf(response), /grpc-status: 14\r\ngrpc-message: concurrency-limit/)
})

test('event streams and WebSockets count only until the response head', (t) => {
  const { proxy, limiter, send } = limited()
  const upgrade = 'Connection: Upgrade\r\nUpgrade: websocket'
  for (const [request, response] of [
    ['GET / HTTP/1.1', '200 OK\r\nTransfer-Encoding: chunked'],
    [`GET / HTTP/1.1\r\n${upgrade}`, `101 Switching Protocols\r\n${upgrade}`],
  ] as const) {
    send(request)
    proxy.last.connects()
    t.is(limiter.inFlight, 1)
    proxy.last.receives(`HTTP/1.1 ${response}\r\n\r\n`)
    t.is(limiter.inFlight, 0)
  }
  t.is(proxy.active(), 2)
  t.like(limiter.totals(), { successes: 2, failures: 0 })
})

test('a slow upload does not count until it is complete', (t) => {
  const { proxy, limiter, send } = limited()
  const client = send('POST / HTTP/1.1\r\nContent-Length: 2')
  proxy.last.connects()
  proxy.passes(100)
  t.is(limiter.inFlight, 0)
  client.receives('ab')
  proxy.passes(100)
  t.is(limiter.inFlight, 1)
  proxy.last.receives('HTTP/1.1 204 No Content\r\n\r\n')
  t.is(limiter.inFlight, 0)
})

test('a retried request counts once; a timeout is a failure, and an early cancellation is not', (t) => {
  const { proxy, limiter, send } = limited()
  send('GET / HTTP/1.1')
  proxy.last.breaks('ECONNREFUSED')
  proxy.last.connects()
  t.is(limiter.inFlight, 1)
  proxy.passes(60_000)
  send('GET / HTTP/1.1').breaks('ECONNRESET')
  t.is(limiter.inFlight, 0)
  t.like(limiter.totals(), { successes: 0, failures: 1, shed: 0 })
})

test('bounds in the wrong order, and a pool without HTTP listeners, are rejected', (t) => {
  const check = (concurrencyLimit: object) =>
    validateDocument({
      pools: [{ name: 'web', concurrencyLimit }],
      listeners: [{ name: 'db', protocol: 'tcp', address: '127.0.0.1', port: 80, pool: 'web' }],
    })
  t.like(check({ minimum: 9, maximum: 8 }), { problems: [{ field: '/pools/0/concurrencyLimit/minimum' }] })
  t.like(submissionErrors(new Revision(check({}).document)), [{ field: '/pools/0/concurrencyLimit' }])
})

test('bug: leaving a long poll is no failure, unlike giving up on a pool that is slow or hangs', (t) => {
  const failuresAfter = (latenciesMs: number[], everyMs = 0): number => {
    const limiter = new Limiter(allocateLimiter(1), 0)
    limiter.publish(10, 10, 100)
    for (const [i, latencyMs] of latenciesMs.entries()) limiter.recordSuccess(latencyMs, i * everyMs)
    limiter.recordDeparture(5000)
    return limiter.totals().failures
  }
  t.is(failuresAfter([30_000, 10]), 0)
  t.deepEqual([failuresAfter([10]), failuresAfter([30_000, 4000]), failuresAfter([30_000, 10], 200_000)], [1, 1, 1])
})
