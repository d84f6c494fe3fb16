/** Rate limits with `delayAfter`, on a mocked clock. */
import { mock } from 'node:test'
import test from 'ava'
import { FakeProxy, type FakeConnection } from '../testing/fake-transport.ts'
import { maxDelayedRequests } from './rate-delay.ts'

let nowMs = 0
test.beforeEach(() => {
  nowMs = Math.ceil(performance.now())
  mock.method(performance, 'now', () => nowMs)
  mock.timers.enable({ apis: ['setTimeout'] })
})
test.afterEach.always(() => mock.reset())

const statusOf = ({ sent }: FakeConnection): number => Number(sent.slice(9, 12))

function start(rateLimit: object, route: object = { respond: { status: 200 } }) {
  const proxy = FakeProxy.with(1, { rateLimit, routes: [{ name: 'all', ...route }] })
  const send = (source?: string): FakeConnection => {
    const client = proxy.client(80, source)
    client.receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    return client
  }
  const pass = (ms: number): void => {
    nowMs += ms
    mock.timers.tick(ms)
    proxy.passes(ms)
  }
  return { proxy, send, pass }
}

test.serial('delayAfter requests pass at once, the rest of the burst at the rate, and further ones get 429', (t) => {
  const { send, pass } = start({ requests: 1, burst: 4, delayAfter: 2 })
  const clients = Array.from({ length: 5 }, () => send())
  t.is(statusOf(send('192.0.2.9')), 200)
  pass(990)
  t.deepEqual(clients.map(statusOf), [200, 200, 0, 0, 429])
  pass(20)
  t.deepEqual(clients.map(statusOf), [200, 200, 200, 0, 429])
  pass(1000)
  t.is(statusOf(clients[3]!), 200)
})

test.serial('a delay may exceed the idle timeout, but not ten minutes', (t) => {
  const { send, pass } = start({ requests: 1, per: '6m', burst: 9, delayAfter: 1 })
  const clients = [send(), send(), send()]
  for (let i = 0; i < 361; i++) pass(1000)
  t.deepEqual(clients.map(statusOf), [200, 200, 429])
})

test.serial('the longest delay of two limits applies, and a client that has left reaches no member', (t) => {
  const limit = { requests: 1, burst: 9, delayAfter: 1 }
  const { proxy, send, pass } = start(limit, {
    pool: 'web',
    rateLimit: { ...limit, per: '2s', key: 'value', value: '$path' },
  })
  send()
  send()
  send().breaks('ECONNRESET')
  pass(1990)
  t.is(proxy.connections.length, 1)
  pass(2500)
  t.is(proxy.connections.length, 2)
})

test.serial('a full worker refuses the newest delayed request of its largest user', async (t) => {
  const { send, pass } = start({ requests: 100, burst: 10_000, delayAfter: 1 })
  const flood = Array.from({ length: maxDelayedRequests + 2 }, () => send())
  const others = [send('192.0.2.9'), send('192.0.2.9')]
  await Promise.resolve()
  pass(11)
  t.deepEqual([...flood.slice(-3), ...others].map(statusOf), [0, 429, 429, 200, 200])
})

test.serial('delayAfter is refused where it would have no effect', (t) => {
  t.throws(() => start({ requests: 5, delayAfter: 5 }), { message: /less than `burst`/ })
  t.throws(() => FakeProxy.with(1, { protocol: 'tcp', rateLimit: { requests: 5, delayAfter: 1 } }), {
    message: /only HTTP/,
  })
})
