/** A request over HTTP/2 or HTTP/3 whose stream ends after its head, and not with it. */
import test from 'ava'
import { Code, Flag, Frame } from '../../../base/http2/frames.ts'
import { FakeQuicConnection } from '../testing/fake-quic.ts'
import { FakeProxy } from '../testing/fake-transport.ts'
import { clientPreface, frame, headers, requestFields, u32, type Fields } from '../testing/http2-peer.ts'

interface OpenStream {
  data(text: string, last: boolean): void
  trailers(): void
  reset(): void
}

/** Each sends a head that leaves its stream open. */
const versions: Record<string, (proxy: FakeProxy, method: string, fields?: Fields) => OpenStream> = {
  'HTTP/2'(proxy, method, fields = []) {
    const client = proxy.http2Client()
    client.receives(clientPreface + headers(1, requestFields(fields, { ':method': method }), false))
    return {
      data: (text, last) => client.receives(frame(Frame.data, last ? Flag.endStream : 0, 1, text)),
      trailers: () => client.receives(headers(1, [['x', '1']])),
      reset: () => client.receives(frame(Frame.reset, 0, 1, u32(Code.CANCEL))),
    }
  },
  'HTTP/3'(proxy, method, fields = []) {
    const lines = fields.map((field) => field.join(': '))
    const stream = FakeQuicConnection.to(proxy).request(`${method} /`, lines, false)
    return {
      data: (text, last) => stream.receives(text, last),
      trailers: () => stream.receivesTrailers(['x: 1']),
      reset: () => stream.resets(),
    }
  },
}
const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'

for (const [version, open] of Object.entries(versions)) {
  test(`${version}: a request that ends just after its head has no body`, (t) => {
    for (const method of ['GET', 'HEAD', 'DELETE', 'OPTIONS'])
      for (const hasTrailers of [false, true]) {
        const proxy = FakeProxy.with(1)
        const stream = open(proxy, method)
        proxy.passes(100)
        stream.data('', false)
        if (hasTrailers) stream.trailers()
        else stream.data('', true)
        proxy.last.connects()
        t.regex(proxy.last.sent, new RegExp(`^${method} / .*X-Forwarded-Proto: \\w+\r\n\r\n$`, 's'))
        t.notRegex(proxy.last.sent, /transfer-encoding|content-length/i)
        proxy.last.receives(ok)
        t.deepEqual([proxy.last.isClosed, proxy.active(), proxy.errors()], [false, 0, {}])
      }
  })

  test(`${version}: a GET with a body keeps all of it, on a new and on a pooled connection`, (t) => {
    const proxy = FakeProxy.with(1, {}, { connectionReuse: 'always' })
    for (const isNew of [true, false]) {
      const stream = open(proxy, 'GET')
      stream.data('ab', false)
      stream.data('c', true)
      if (isNew) proxy.last.connects()
      t.regex(proxy.last.sent, /chunked\r\n.*\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n$/s)
      proxy.last.receives(ok)
      proxy.last.sent = ''
    }
    open(proxy, 'GET').data('d', true)
    t.regex(proxy.last.sent, /\r\n\r\n1\r\nd\r\n0\r\n\r\n$/)
    t.is(proxy.connections.length, 1)
  })

  test(`${version}: a GET that stays open is forwarded after 1.2 s, and a cancelled one never`, (t) => {
    const proxy = FakeProxy.with(1)
    const stream = open(proxy, 'GET')
    open(proxy, 'GET').reset()
    proxy.passes(1100)
    t.is(proxy.connections.length, 0)
    proxy.passes(101)
    proxy.last.connects()
    stream.data('late', true)
    t.regex(proxy.last.sent, /\r\n\r\n4\r\nlate\r\n0\r\n\r\n$/)
    t.is(proxy.connections.length, 1)
  })

  test(`${version}: a request that is likely to have a body does not wait`, (t) => {
    const proxy = FakeProxy.with(1)
    open(proxy, 'POST')
    open(proxy, 'GET', [['content-length', '1']])
    open(proxy, 'GET', [['expect', '100-continue']])
    t.is(proxy.connections.length, 3)
  })
}
