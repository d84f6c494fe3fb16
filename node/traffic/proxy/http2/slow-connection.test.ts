/** A download on a slow connection delays other responses little, and its short queues cause no timeout. */
import test from 'ava'
import { FakeProxy } from '../testing/fake-transport.ts'
import * as peer from '../testing/http2-peer.ts'
import { Frame, Setting } from '../../../base/http2/frames.ts'

const piece = 'x'.repeat(50_000)

/** A download of four pieces, which congests its connection with the second. */
async function start(version = 2, listener = {}) {
  const proxy = FakeProxy.with(1, listener)
  const client = version === 2 ? proxy.http2Client() : proxy.client()
  const limits = []
  client.limitUnsent = (bytes) => limits.push(bytes)
  const windows = peer.setting(Setting.initialWindowSize, 1e7) + peer.frame(Frame.windowUpdate, 0, 0, peer.u32(1e7))
  if (version === 2) client.receives(peer.clientPreface + windows)
  const respond = (id, length, body) => {
    client.receives(version === 2 ? peer.headers(id, peer.requestFields()) : 'GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    proxy.last.connects()
    proxy.last.receives(`HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: ${length}\r\n\r\n${body}`)
  }
  respond(1, 4 * piece.length, piece)
  await peer.turn()
  client.sent = ''
  client.stuck = true
  proxy.last.receives(piece)
  return { proxy, client, limits, respond, member: proxy.last }
}

async function dataIds(client) {
  await peer.turn()
  return peer.framesOf(client).flatMap(({ type, id }) => (type === Frame.data ? id : []))
}

test('a small response waits behind only one frame of a download', async (t) => {
  const { client, limits, respond } = await start()
  respond(3, 2, 'ok')
  t.deepEqual(await dataIds(client), [1, 3])
  t.deepEqual(limits, [16_384])
})

test('small responses cannot starve a download', async (t) => {
  const { client, respond } = await start()
  for (const id of [3, 5, 7, 9]) respond(id, 12_000, 'y'.repeat(12_000))
  t.deepEqual(await dataIds(client), [1, 3, 5])
  client.drains()
  t.deepEqual(await dataIds(client), [1, 3, 5, 1, 1, 1, 7, 9])
})

const timeouts = {
  'client-timeout': { clientIdleTimeout: '5s' },
  'route-timeout': { routes: [{ name: 'r', pool: 'web', timeouts: { request: '5s' } }] },
}

for (const version of [1, 2])
  for (const [code, listener] of Object.entries(timeouts))
    for (const fits of [true, false])
      test(`HTTP/${version}: ${code} ${fits ? 'spares a response that fits' : 'ends a response that exceeds'} the send buffer`, async (t) => {
        const { proxy, client, limits, member } = await start(version, listener)
        proxy.passes(5000)
        t.is(limits.at(-1), Infinity)
        client.drains()
        client.stuck = !fits
        member.receives(piece)
        if (fits) member.receives(piece)
        proxy.passes(300)
        t.deepEqual(proxy.errors(), fits ? {} : { [code]: 1 })
      })
