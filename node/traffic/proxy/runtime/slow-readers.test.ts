import test from 'ava'
import { FakeProxy } from '../testing/fake-transport.ts'

function start(count) {
  const proxy = FakeProxy.with(1, { clientIdleTimeout: '10m' })
  let releases = 0
  proxy.runtime.memory.release = () => releases++
  const clients = Array.from({ length: count }, () => {
    const client = proxy.client()
    client.stuck = true
    client.receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    proxy.last.connects()
    proxy.last.receives('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx')
    return client
  })
  const releasesAfter = (seconds) => {
    for (let i = 0; i < seconds; i++) proxy.passes(1000)
    return releases
  }
  return { clients, releasesAfter }
}

test('memory is released once, within a minute after most slow readers have left', (t) => {
  const { clients, releasesAfter } = start(40)
  t.is(releasesAfter(60), 0)
  for (const client of clients.slice(5)) client.breaks('ECONNRESET')
  t.deepEqual([20, 30, 120].map(releasesAfter), [0, 1, 1])
})

test('a few slow readers cause no garbage collection', (t) => {
  const { clients, releasesAfter } = start(10)
  releasesAfter(5)
  for (const client of clients) client.breaks('ECONNRESET')
  t.is(releasesAfter(120), 0)
})
