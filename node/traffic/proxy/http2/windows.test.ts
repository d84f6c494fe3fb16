/** The receive windows of streams that share a connection to a member. */
import test from 'ava'
import { FakeProxy } from '../testing/fake-transport.ts'
import { frame, framesOf, headers } from '../testing/http2-peer.ts'
import { flushAll } from './frame-writer.ts'
import { Flag, Frame } from '../../../base/http2/frames.ts'

let nowMs = 0
test.before(() => void (performance.now = () => nowMs))
test.after.always(() => void delete performance.now)

const start = () => FakeProxy.with(1, {}, { protocol: 'http2' })

/** A download from a member that is 50 ms away. */
function download(proxy, id, source, length = 1e9) {
  const client = proxy.client(80, source)
  client.receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
  const member = proxy.last
  if (id === 1) {
    member.connects()
    member.receives(frame(Frame.settings, 0, 0))
  }
  member.receives(headers(id, Object.entries({ ':status': '200', 'content-length': String(length) }), false))
  let sent = 0
  /** Sends all that the windows allow. @returns the total so far */
  const roundTrips = (count) => {
    for (let i = 0; i < count; i++) {
      nowMs += 50
      flushAll()
      const limit = framesOf(member)
        .filter((one) => one.type === Frame.windowUpdate && one.id === id)
        .reduce((sum, { payload }) => sum + payload.readUInt32BE(), 65_535)
      for (; sent < limit; sent = Math.min(limit, sent + 16_384))
        member.receives(frame(Frame.data, 0, id, 'x'.repeat(Math.min(16_384, limit - sent))))
    }
    return sent
  }
  return { client, member, roundTrips }
}

test.serial("bug: idle streams on a member's connection do not slow another client's download", (t) => {
  const proxy = start()
  const totals = [1, 3, 5, 7, 9, 11, 13].map((id) => download(proxy, id, `192.0.2.${100 + id}`).roundTrips(4))
  t.true(totals[6] > 1_000_000)
  t.is(totals[6], totals[1])
  t.false(framesOf(proxy.last).some(({ type }) => type === Frame.ping))
})

test.serial('a client that leaves with buffered data returns its part of the budget', (t) => {
  const proxy = start()
  const { windows } = proxy.runtime
  const { client, roundTrips } = download(proxy, 1)
  roundTrips(3)
  client.stuck = true
  t.is(roundTrips(2), roundTrips(2))
  t.true(windows.usedBytes > 0)
  client.breaks('ECONNRESET')
  t.deepEqual([windows.usedBytes, windows.buffering, windows.active.size], [0, 0, 0])
})

test.serial('a stream that buffers beyond the budget fails as a local shortage', (t) => {
  const proxy = start()
  const { client, member, roundTrips } = download(proxy, 1, '192.0.2.7')
  roundTrips(3)
  proxy.passes(100)
  proxy.passes(1000)
  proxy.runtime.windows.charge({ client: '192.0.2.7', evict: () => undefined }, 128 * 2 ** 20)
  client.stuck = true
  roundTrips(1)
  t.deepEqual(proxy.errors(), { 'resource-limit': 1 })
  t.false(member.isClosed)
})

test.serial('an overdrawn worker resets the stalled stream of a larger user', async (t) => {
  const proxy = start()
  const { windows } = proxy.runtime
  const { client, member, roundTrips } = download(proxy, 1, '192.0.2.7')
  roundTrips(3)
  client.stuck = true
  roundTrips(1)
  const bytes = windows.usedBytes - 1
  for (let i = 0; windows.usedBytes <= 512 * 2 ** 20; i++) windows.charge({ client: `${i}`, evict: t.fail }, bytes)
  t.true(windows.makeRoom('0'))
  await Promise.resolve()
  t.deepEqual([proxy.errors(), windows.buffering, member.isClosed], [{ 'resource-limit': 1 }, 0, false])
})

test.serial('buffered frames of any size reach the client in order', (t) => {
  const pieces = [9000, 1, 5000, 16_384, 3, 16_000, 700].map((length, i) => String(i).repeat(length))
  const body = pieces.join('')
  const { client, member } = download(start(), 1, undefined, body.length)
  client.stuck = true
  for (const piece of pieces) member.receives(frame(Frame.data, 0, 1, piece))
  member.receives(frame(Frame.data, Flag.endStream, 1))
  client.drains()
  t.true(client.taken.endsWith(`\r\n\r\n${body}`))
})
