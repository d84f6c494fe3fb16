/** The bandwidth limit, on a mocked clock. */
import { performance } from 'node:perf_hooks'
import { mock } from 'node:test'
import test from 'ava'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'

/** Runs a download at 1,000 bytes per second after 500, up to the member's head. */
function download(framing, run) {
  const proxy = FakeProxy.with(1, { responseRate: { bytesPerSecond: 1000, afterBytes: 500 }, clientIdleTimeout: '1s' })
  let nowMs = Math.ceil(performance.now())
  mock.method(performance, 'now', () => nowMs)
  mock.timers.enable({ apis: ['setTimeout'] })
  const client = proxy.client()
  const bytesAfter = (ms) => {
    for (let left = ms; left > 0; left -= 100) {
      nowMs += 100
      mock.timers.tick(100)
      proxy.passes(100)
    }
    return client.sent.split('#').length - 1
  }
  try {
    client.receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    proxy.last.connects()
    proxy.last.receives(`HTTP/1.1 200 OK\r\n${framing}\r\n\r\n`)
    run({ proxy, client, member: proxy.last, bytesAfter })
  } finally {
    mock.reset()
  }
}

test.serial('a body keeps its length, flows at the rate, pauses the member and outlasts the idle timeout', (t) =>
  download('Content-Length: 6000', ({ proxy, client, member, bytesAfter }) => {
    member.receives('#'.repeat(4000))
    t.deepEqual([bytesAfter(0), bytesAfter(2000), member.paused], [1500, 3500, true])
    t.deepEqual([bytesAfter(500), member.paused], [4000, false])
    member.receives('#'.repeat(2000))
    t.deepEqual([bytesAfter(1000), proxy.active(), bytesAfter(1000)], [5000, 0, 6000])
    t.regex(client.sent, /Content-Length: 6000/)
    t.deepEqual(proxy.errors(), {})
  }),
)

test.serial('a pause earns one second of bytes, and trailers follow the held data', (t) =>
  download('Transfer-Encoding: chunked', ({ client, member, bytesAfter }) => {
    member.receives(`5dc\r\n${'#'.repeat(1500)}\r\n`)
    bytesAfter(5000)
    member.receives(`7d0\r\n${'#'.repeat(2000)}\r\n0\r\nA: b\r\n\r\n`)
    t.deepEqual([bytesAfter(0), bytesAfter(1000)], [2500, 3500])
    t.true(client.sent.endsWith('#\r\n0\r\nA: b\r\n\r\n'))
  }),
)

test.serial('a client that stops reading gets no more data, and times out', (t) =>
  download('Content-Length: 9000', ({ proxy, client, member, bytesAfter }) => {
    member.receives('#'.repeat(8000))
    client.stuck = true
    t.true(bytesAfter(5000) <= 1600)
    t.deepEqual([Object.keys(proxy.errors()), proxy.active()], [['client-timeout'], 0])
  }),
)
