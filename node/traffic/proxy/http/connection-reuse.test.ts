/** What HTTP/1.1, HTTP/2 and HTTP/3 clients get when a member closes a connection without a response. */
import test from 'ava'
import { until } from '../../../../testing/until.ts'
import { Code, Flag, Frame } from '../../../base/http2/frames.ts'
import { Http2Client } from '../http2/client.ts'
import { FakeQuicConnection } from '../testing/fake-quic.ts'
import { FakeConnection, FakeProxy } from '../testing/fake-transport.ts'
import { clientPreface, frame, framesOf, headers, linesOf, requestFields, turn } from '../testing/http2-peer.ts'
import { deliveryOf } from '../transport/delivery.ts'
import { H3Code } from '../transport/quic/quic.ts'

/** Sends a POST. @returns a function that gives its status, or `retry` if the client is to send it again */
type Post = () => () => Promise<string | undefined>

const clients: Record<string, (proxy: FakeProxy) => Post> = {
  http1(proxy) {
    let client = proxy.client()
    const isClosed = (): boolean => client.isEnded || client.isClosed
    return () => {
      if (isClosed()) client = proxy.client()
      const from = client.sent.length
      client.receives('POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\npay')
      return async () => client.sent.slice(from + 9, from + 12) || (isClosed() ? 'retry' : undefined)
    }
  },
  http2(proxy) {
    const client = new FakeConnection()
    void new Http2Client(proxy.router, client, 80, () => undefined)
    client.receives(clientPreface)
    let lastId = -1
    return () => {
      const id = (lastId += 2)
      const head = headers(id, requestFields([['content-length', '3']], { ':method': 'POST' }), false)
      client.receives(head + frame(Frame.data, Flag.endStream, id, 'pay'))
      return async () => {
        await turn()
        const first = framesOf(client).find((one) => one.id === id && one.type !== Frame.windowUpdate)!
        if (first.type === Frame.headers) return /^:status: (\d+)/.exec(linesOf(first))?.[1]
        return first.payload.readUInt32BE() === Code.REFUSED_STREAM ? 'retry' : undefined
      }
    }
  },
  http3(proxy) {
    const client = FakeQuicConnection.to(proxy)
    return () => {
      const stream = client.request('POST /', ['content-length: 3'], false)
      stream.receives('pay', true)
      return async () => (stream.resetCode === H3Code.REQUEST_REJECTED ? 'retry' : stream.heads[0]?.slice(0, 3))
    }
  },
}

const response = 'HTTP/1.1 204 No Content\r\n\r\n'

function acknowledge(member: FakeConnection, acknowledged: number): void {
  member.delivery = { ...deliveryOf(member), acknowledged }
}

/** A write meets the reset that has followed the member's FIN. */
function resetAfterFin(member: FakeConnection, readError = 'EPIPE'): void {
  member.owner.writeFailed!('EPIPE')
  member.breaks(readError)
}

for (const [version, connect] of Object.entries(clients)) {
  /** A client after its first request, and two idle member connections. */
  const prepare = (pool: object = {}, first = response): { proxy: FakeProxy; post: Post } => {
    const proxy = FakeProxy.with(1, {}, pool)
    const post = connect(proxy)
    post()
    proxy.client().receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    for (const member of proxy.connections) {
      member.connects()
      member.receives(first)
      acknowledge(member, 100)
    }
    return { proxy, post }
  }

  for (const connectionReuse of ['safe', 'always'])
    test(`bug: ${version}, ${connectionReuse}: a POST that crosses the close of a pooled connection is left to the client`, async (t) => {
      const { proxy, post } = prepare({ connectionReuse })
      const outcome = post()
      resetAfterFin(proxy.last)
      t.deepEqual([await outcome(), proxy.connections.length, proxy.active()], ['retry', 2, 0])
    })

  test(`bug: ${version}: the client's retry of an unread POST gets a new connection`, async (t) => {
    const { proxy, post } = prepare()
    const first = post()
    resetAfterFin(proxy.last)
    t.is(await first(), 'retry')
    const second = post()
    t.is(proxy.connections.length, 3)
    proxy.last.connects()
    proxy.last.receives(response)
    t.is(await second(), '204')
    proxy.passes(1001)
    post()
    t.is(proxy.connections.length, 3, 'later requests use pooled connections')
  })

  test(`bug: ${version}: a POST gets 502 after the reset of a new connection`, async (t) => {
    const { proxy, post } = prepare({ connectionReuse: 'retryable' })
    const outcome = post()
    proxy.last.connects()
    proxy.last.breaks('ECONNRESET')
    t.is(await outcome(), '502')
  })

  test(`${version}: a POST gets 502 if its member has begun to respond, or closes a new connection in order`, async (t) => {
    const begun = prepare()
    const cut = begun.post()
    begun.proxy.last.receives('HTTP/1.1 2')
    begun.proxy.last.breaks('ECONNRESET')
    const { proxy, post } = prepare({ connectionReuse: 'retryable' })
    const closed = post()
    proxy.last.connects()
    proxy.last.peerEnds()
    t.deepEqual([await cut(), await closed()], ['502', '502'])
  })

  const crashes: Record<string, (member: FakeConnection) => void> = {
    'a FIN that acknowledges it': (member) => (acknowledge(member, 101), member.peerEnds()),
    'a FIN that acknowledges its head, and a reset': (member) => (acknowledge(member, 101), resetAfterFin(member)),
    'a bare reset': (member) => member.breaks('ECONNRESET'),
    'a bare reset that a read has seen before a write': (member) => resetAfterFin(member, 'ECONNRESET'),
  }
  for (const [name, crash] of Object.entries(crashes))
    test(`bug: ${version}: a POST gets 502 after ${name}`, async (t) => {
      const { proxy, post } = prepare()
      const outcome = post()
      crash(proxy.last)
      t.deepEqual([await outcome(), proxy.connections.length], ['502', 2])
    })

  test(`${version}: a POST gets 502 if its member has only half-closed`, async (t) => {
    const { proxy, post } = prepare()
    const outcome = post()
    proxy.last.peerEnds()
    acknowledge(proxy.last, 101)
    await until('the exchange ends', () => proxy.active() === 0)
    t.is(await outcome(), '502')
  })

  test(`${version}: a POST replaces an idle connection to gunicorn with a new one, and a GET reuses one`, (t) => {
    const { proxy, post } = prepare({}, 'HTTP/1.1 204 No Content\r\nServer: gunicorn\r\n\r\n')
    post()
    proxy.client().receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    t.deepEqual(
      proxy.connections.map(({ isClosed }) => isClosed),
      [false, true, false],
    )
  })
}

test('a GET on a reused client connection is sent once more after the reset of a new connection', (t) => {
  const proxy = FakeProxy.with(1, {}, { connectionReuse: 'never' })
  const client = proxy.client()
  const get = (...outcomes: ('reset' | 'respond')[]): string => {
    const from = client.sent.length
    client.receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    for (const outcome of outcomes) {
      proxy.last.connects()
      if (outcome === 'reset') proxy.last.breaks('ECONNRESET')
      else proxy.last.receives(response)
    }
    return client.sent.slice(from + 9, from + 12)
  }
  t.deepEqual([get('respond'), get('reset', 'respond'), get('reset', 'reset')], ['204', '204', '502'])
})
