/** Compression on the fake transport: negotiation, heads, streams, limits and the interface for the cache. */
import { randomBytes } from 'node:crypto'
import { brotliDecompressSync, constants, gunzipSync, zstdDecompressSync } from 'node:zlib'
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import type { FilterContext } from '../../../traffic/proxy/http/filter.ts'
import { flushAll } from '../../../traffic/proxy/http2/frame-writer.ts'
import { Flag, Frame } from '../../../base/http2/frames.ts'
import { FakeProxy, type FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import * as peer from '../../../traffic/proxy/testing/http2-peer.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { Capacity, maxEventStreams, maxStreams } from './capacity.ts'
import { Compressor } from './compressor.ts'
import { Counter, encodings, type Encoding } from './counters.ts'

const page = '<p>Some text that repeats.</p>\n'.repeat(100)
const html = 'Content-Type: text/html; charset=utf-8\r\n'
const gzipOnly = 'Accept-Encoding: gzip\r\n'
const response = (fields = html, body = page, status = 200): string =>
  `HTTP/1.1 ${status} X\r\nContent-Length: ${body.length}\r\n${fields}\r\n${body}`
const streamHead = (type: string): string =>
  `HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\nTransfer-Encoding: chunked\r\n\r\n`
const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`

const proxyWith = (compression: object = {}, listener: object = {}, pool: object = {}): FakeProxy =>
  FakeProxy.with(1, { compression, ...listener }, { connectionReuse: 'never', ...pool })

/** Sends a request, and the start of its response. */
function ask(proxy: FakeProxy, fields: string, text: string, method = 'GET'): FakeConnection {
  const client = proxy.client()
  client.receives(`${method} / HTTP/1.1\r\nHost: a\r\n${fields}\r\n`)
  proxy.last.connects()
  proxy.last.receives(text)
  return client
}

const headOf = ({ sent }: FakeConnection): string => sent.slice(0, sent.indexOf('\r\n\r\n') + 2)
const valuesOf = (client: FakeConnection, name: string): string[] =>
  [...headOf(client).matchAll(new RegExp(`^${name}: (.*)\r$`, 'gim'))].map((match) => match[1]!)
const encodingOf = (client: FakeConnection): string => valuesOf(client, 'content-encoding').join()

/** @param partial the stream need not have ended */
function decode(encoding: Encoding, bytes: Buffer, partial = false): string {
  const [decoder, finishFlush] = (
    {
      gzip: [gunzipSync, constants.Z_SYNC_FLUSH],
      br: [brotliDecompressSync, constants.BROTLI_OPERATION_FLUSH],
      zstd: [zstdDecompressSync, constants.ZSTD_e_flush],
    } as const
  )[encoding]
  return decoder(bytes, partial ? { finishFlush } : {}).toString('latin1')
}

function bodyOf(client: FakeConnection, partial = false): string {
  const { sent } = client
  let data = ''
  for (let at = headOf(client).length + 2, size = 1; at < sent.length && size > 0; at += size + 2) {
    size = Number.parseInt(sent.slice(at, at + 8), 16)
    at = sent.indexOf('\r\n', at) + 2
    data += sent.slice(at, at + size)
  }
  return decode(encodingOf(client) as Encoding, Buffer.from(data, 'latin1'), partial)
}

test('the encoding is the one that the client rates highest, and the first offered among equals', (t) => {
  const proxy = proxyWith()
  for (const [accept, expected] of [
    ['gzip, deflate, br, zstd', 'zstd'],
    ['GZIP,br', 'br'],
    ['x-gzip', 'gzip'],
    ['zstd;q=0.5, br ; Q=0.501 , gzip;q=0.05', 'br'],
    ['deflate\r\nAccept-Encoding: ,, gzip;q=1.000', 'gzip'],
    ['*', 'zstd'],
    ['*;q=0.5, zstd;q=0', 'br'],
    ['gzip;q=0.1, *;q=0', 'gzip'],
    ['gzip;q=0.5, identity', ''],
    ['gzip;q=0, br;q=0.000, deflate', ''],
    ['gzip;q=2, br;q=x, zstd;q=', ''],
    ['gzipped, ;', ''],
    ['', ''],
  ]) {
    const client = ask(proxy, `Accept-Encoding: ${accept}\r\n`, response())
    t.is(encodingOf(client), expected!, accept)
    t.deepEqual(valuesOf(client, 'vary'), ['Accept-Encoding'])
    t.is(expected === '' ? client.sent.slice(-page.length) : bodyOf(client), page)
  }
  t.is(encodingOf(ask(proxyWith({ encodings: ['gzip', 'br'] }), 'Accept-Encoding: *\r\n', response())), 'gzip')
})

test('a small body shares one write with its head, even if it arrives in pieces', (t) => {
  const streamed = [streamHead('text/html'), chunk(page), '0\r\n\r\n']
  for (const pieces of [[response()], [response().slice(0, 2000), response().slice(2000)], streamed]) {
    const proxy = proxyWith()
    const client = proxy.client()
    const writes: string[] = []
    client.write = (data) => writes.push((client.sent += data.toString('latin1'))) > 0
    client.receives(`GET / HTTP/1.1\r\nHost: a\r\n${gzipOnly}\r\n`)
    proxy.last.connects()
    for (const piece of pieces) proxy.last.receives(piece)
    t.is(writes.length, 1)
    t.is(bodyOf(client), page)
  }
})

test('a head that waits for its body is not sent to a client that has left', async (t) => {
  const client = ask(proxyWith(), gzipOnly, streamHead('text/html') + chunk('a'))
  client.breaks('ECONNRESET')
  await peer.turn()
  t.is(client.sent, '')
})

test('responses that must not or need not be compressed pass unchanged', (t) => {
  const proxy = proxyWith({ types: ['text/html', 'application/*'] })
  for (const text of [
    response(html, 'short'),
    response(''),
    response('Content-Type: text/html5\r\n'),
    response('Content-Type: application/grpc-web+proto\r\n'),
    response(`${html}Content-Encoding: br\r\n`),
    response(`${html}Cache-Control: public, No-Transform\r\n`),
    response(`${html}Content-Digest: sha-256=:AA==:\r\n`),
    response(`${html}Content-Range: bytes */5\r\n`, page, 416),
  ])
    t.is(ask(proxy, gzipOnly, text).sent, text)
  for (const [fields, text] of [
    ['Range: bytes=0-\r\n', response()],
    ['Range: bytes=0-\r\n', response(`${html}Content-Range: bytes 0-3099/3100\r\n`, page, 206)],
    ['Cache-Control: no-transform\r\n', response()],
  ] as const)
    t.is(ask(proxy, gzipOnly + fields, text).sent, text.replace('\r\n\r\n', '\r\nVary: Accept-Encoding\r\n\r\n'))
  const off = proxyWith({}, { routes: [{ name: 'r', pool: 'web', compression: { enabled: false } }] })
  t.is(ask(off, gzipOnly, response()).sent, response())
  for (const type of ['application/problem+json', 'IMAGE/SVG+XML', 'text/css'])
    t.is(encodingOf(ask(proxyWith(), gzipOnly, response(`Content-Type: ${type}\r\n`, page, 404))), 'gzip')
})

test('Vary is extended, the ETag becomes weak, ranges are not offered, and HEAD has the same fields', (t) => {
  const proxy = proxyWith()
  for (const [vary, etag, expected] of [
    ['Origin', '"a,b;c"', ['Origin', 'Accept-Encoding']],
    ['Origin, accept-encoding', 'W/"a,b;c"', ['Origin, accept-encoding']],
    ['*', '"a,b;c"', ['*']],
  ] as const) {
    const text = response(`${html}Vary: ${vary}\r\nETag: ${etag}\r\nAccept-Ranges: bytes\r\n`)
    const client = ask(proxy, gzipOnly, text)
    t.deepEqual(
      [valuesOf(client, 'vary'), valuesOf(client, 'etag')],
      [expected, [etag.startsWith('W/') ? etag : 'W/"a,b;c-haechi"']],
    )
    t.notRegex(headOf(client), /accept-ranges|content-length/i)
    t.is(ask(proxy, gzipOnly, text.slice(0, -page.length), 'HEAD').sent, `${headOf(client)}\r\n`)
  }
})

test('a 304 has the ETag and Vary of the response that the client holds', (t) => {
  const proxy = proxyWith()
  const notModified = 'HTTP/1.1 304 Not Modified\r\nETag: "a"\r\n\r\n'
  const client = ask(proxy, `${gzipOnly}If-None-Match: W/"a"\r\n`, notModified)
  t.regex(proxy.last.sent, /If-None-Match: W\/"a"/)
  t.is(client.sent, 'HTTP/1.1 304 Not Modified\r\nETag: W/"a"\r\nVary: Accept-Encoding\r\n\r\n')
  t.is(ask(proxy, `${gzipOnly}If-None-Match: "a"\r\n`, notModified).sent, notModified)
  t.deepEqual(valuesOf(ask(proxy, `${gzipOnly}If-None-Match: W/"a-haechi"\r\n`, notModified), 'etag'), ['W/"a-haechi"'])
})

test('conditions get the member’s strong tag back, also on a route without compression; a weak tag stays weak', (t) => {
  const routes = [{ name: 'w', match: { methods: ['PUT'] }, pool: 'web', compression: { enabled: false } }]
  const proxy = proxyWith({}, { routes })
  for (const [sent, forwarded = sent] of [
    ['If-Match: W/"a-haechi"', 'If-Match: "a"'],
    ['if-match: "x", "a, b-haechi",W/"c" , W/d-haechi', 'if-match: "x", "a, b",W/"c" , d'],
    ['If-None-Match: W/"a-haechi"', 'If-None-Match: "a"'],
    ['If: </a-haechi> (<urn:x> [W/"a-haechi"]) (Not [W/"b"])', 'If: </a-haechi> (<urn:x> ["a"]) (Not [W/"b"])'],
    ['If-Match: W/"a"'],
    ['If-Match: "a-haechi b"'],
    ['If-Match: *'],
    ['If-Range: W/"a-haechi"'],
  ]) {
    ask(proxy, `${sent}\r\n`, response(), 'PUT')
    t.deepEqual(proxy.last.sent.match(/^if.*/gim), [forwarded!])
  }
  const removing = proxyWith({}, { headers: { removeRequest: ['If-Match'] } })
  ask(removing, 'If-Match: W/"a-haechi"\r\n', response(), 'PUT')
  t.notRegex(removing.last.sent, /if-match/i)
})

test('header edits count as if the member had made them', (t) => {
  const edited = (headers: object, fields: string): FakeConnection =>
    ask(proxyWith({}, { headers }), gzipOnly, response(fields))
  const set = (name: string, value: string): object => ({ setResponse: [{ name, value }] })
  t.is(encodingOf(edited(set('Cache-Control', 'no-transform'), html)), '')
  t.is(encodingOf(edited(set('Content-Type', 'text/css'), 'Content-Type: image/png\r\n')), 'gzip')
  t.is(encodingOf(edited({ removeResponse: ['Cache-Control'] }, `${html}Cache-Control: no-transform\r\n`)), 'gzip')
  t.deepEqual(valuesOf(edited(set('ETag', '"b"'), `${html}ETag: "a"\r\n`), 'etag'), ['W/"b-haechi"'])
})

for (const encoding of encodings) {
  const accept = `Accept-Encoding: ${encoding}\r\n`

  test(`${encoding}: each event can be decoded before the next arrives, and trailers follow the body`, async (t) => {
    const proxy = proxyWith()
    const client = ask(proxy, accept, streamHead('text/event-stream'))
    await peer.turn()
    t.is(encodingOf(client), encoding)
    let events = ''
    for (const event of ['data: 1\n\n', 'data: 2\n\n']) {
      proxy.last.receives(chunk(event))
      await peer.turn()
      t.is(bodyOf(client, true), (events += event))
    }
    proxy.last.receives('0\r\nX-Count: 2\r\n\r\n')
    t.is(bodyOf(client), events)
    t.true(client.sent.endsWith('\r\n0\r\nX-Count: 2\r\n\r\n'))
  })

  test(`${encoding}: a large body takes many turns, and a slow client stops the member`, async (t) => {
    const body = randomBytes(1_000_000).toString('latin1') + page
    const proxy = proxyWith()
    const { counters } = Capacity.of(proxy.runtime)
    const consumed = (): number => counters[Counter.inputBytes + encodings.indexOf(encoding)]!
    const client = ask(proxy, accept, response(html, body).slice(0, -body.length))
    const member = proxy.last
    client.stuck = true
    member.receives(body.slice(0, 900_000))
    t.deepEqual([consumed(), member.paused], [65_536, true])
    for (let turn = 0; turn < 20; turn++) await peer.turn()
    t.true(consumed() < 900_000 && member.paused)
    client.drains()
    await until('the member goes on', () => !member.paused)
    member.receives(body.slice(900_000))
    await until('the end of the body', () => client.sent.endsWith('\r\n0\r\n\r\n'))
    t.true(bodyOf(client) === body)
    t.deepEqual(proxy.errors(), {})
  })
}

test('bug: an aborted gzip response does not break the next one', (t) => {
  const proxy = proxyWith()
  ask(proxy, gzipOnly, streamHead('text/html') + chunk(page)).breaks('ECONNRESET')
  t.is(bodyOf(ask(proxy, gzipOnly, response())), page)
})

test('bug: 60 downloads take turns, more of them after other work, and arrive whole', async (t) => {
  const body = page.repeat(50)
  const proxy = proxyWith({ backOff: false })
  const capacity = Capacity.of(proxy.runtime)
  const consumed = (): number => capacity.counters[Counter.inputBytes + encodings.indexOf('gzip')]!
  let othersMs = 0
  // Each slice takes 2 ms.
  capacity.slices.now = () => othersMs + consumed() / 32_768
  const clients = Array.from({ length: 60 }, () => ask(proxy, gzipOnly, response(html, body)))
  const slicesPerTurn = []
  for (const ms of [0, 0, 40]) {
    const before = consumed()
    othersMs += ms
    await new Promise(setImmediate)
    slicesPerTurn.push((consumed() - before) / 65_536)
  }
  t.deepEqual(slicesPerTurn, [1, 1, 10])
  clients.pop()!.breaks('ECONNRESET')
  await until('the end of the bodies', () => clients.every(({ sent }) => sent.endsWith('\r\n0\r\n\r\n')))
  t.true(clients.every((client) => bodyOf(client) === body))
})

test('HTTP/2 on both sides: a body is compressed, and an empty one and a gRPC call are not', (t) => {
  const proxy = proxyWith({ types: ['text/*'] }, {}, { protocol: 'http2', connectionReuse: 'always' })
  const client = proxy.http2Client()
  const write = (connection: FakeConnection, text: string): void => {
    connection.receives(text)
    flushAll()
  }
  const fields: peer.Fields = [['accept-encoding', 'br']]
  const call = peer.requestFields([...fields, ['content-type', 'application/grpc']], { ':method': 'POST' })
  write(client, peer.clientPreface + peer.headers(1, peer.requestFields(fields)))
  proxy.last.connects()
  write(proxy.last, peer.frame(Frame.settings, 0, 0))
  write(client, peer.headers(3, peer.requestFields(fields)) + peer.headers(5, call))
  const head = Object.entries({ ':status': '200', 'content-type': 'text/plain' })
  const withBody = (id: number): string =>
    peer.headers(id, head, false) + peer.frame(Frame.data, Flag.endStream, id, page)
  write(proxy.last, withBody(1) + peer.headers(3, head) + withBody(5))
  const frames = (type: number): peer.SeenFrame[] => peer.framesOf(client).filter((one) => one.type === type)
  t.deepEqual(
    frames(Frame.headers).map((one) => peer.linesOf(one).includes('content-encoding: br')),
    [true, false, false],
  )
  t.is(decode('br', frames(Frame.data)[0]!.payload), page)
})

test('open streams are limited, event streams more so, and a client that leaves frees its stream', async (t) => {
  const proxy = proxyWith()
  const open = async (count: number, type: string): Promise<FakeConnection[]> => {
    const clients = Array.from({ length: count }, () => ask(proxy, gzipOnly, streamHead(type)))
    await peer.turn()
    return clients.filter((one) => encodingOf(one) !== '')
  }
  const events = await open(maxEventStreams + 1, 'text/event-stream')
  const others = await open(maxStreams - maxEventStreams + 1, 'text/plain')
  t.deepEqual([events.length, others.length], [maxEventStreams, maxStreams - maxEventStreams])
  t.is(Capacity.of(proxy.runtime).counters[Counter.skippedStreams], 2)
  for (const client of [...events, ...others]) client.breaks('ECONNRESET')
  t.is((await open(1, 'text/event-stream')).length, 1)
  t.is(bodyOf(ask(proxy, gzipOnly, response())), page)
})

test('a busy worker stops compressing when its share is spent, unless backOff is false', (t) => {
  for (const backOff of [true, false]) {
    const proxy = proxyWith({ backOff })
    const capacity = Capacity.of(proxy.runtime)
    let idleMs = 1e9
    capacity.idleMs = () => idleMs
    /** After a window with so much idle time: the encoding at the start of the next, and after 60 ms of compression. */
    const window = (ms: number): string[] => {
      idleMs += ms
      proxy.passes(200)
      const first = encodingOf(ask(proxy, gzipOnly, response()))
      capacity.spentMs += 60
      return [first, encodingOf(ask(proxy, gzipOnly, response()))]
    }
    t.deepEqual(window(100), ['gzip', 'gzip'])
    t.deepEqual(window(5), ['gzip', backOff ? '' : 'gzip'])
    t.deepEqual(window(50), ['gzip', 'gzip'])
    t.is(capacity.counters[Counter.skippedBusy], backOff ? 1 : 0)
  }
})

test('the cache can compress a whole body, unless header edits would contradict its variants', async (t) => {
  const compressorWith = (listener: object): Compressor | undefined => {
    let context!: FilterContext
    FakeProxy.with(1, { compression: {}, ...listener }, {}, [(given) => void (context = given)])
    return Compressor.forStoredVariants(context)
  }
  const compressor = compressorWith({})!
  for (const encoding of encodings)
    for (const body of ['', page, page.repeat(50)]) {
      const compressed = await new Promise<Buffer | undefined>((resolve) =>
        compressor.compress(encoding, Buffer.from(body), resolve),
      )
      t.true(decode(encoding, compressed!) === body)
    }
  t.is(compressorWith({ headers: { setResponse: [{ name: 'Cache-Control', value: 'no-transform' }] } }), undefined)
})

test('settings that cannot work are refused', (t) => {
  const fieldsOf = (listener: object): string[] => {
    const checked = validateDocument({
      haechi: 1,
      pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.1', port: 80 }] }],
      listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', ...listener }],
    })
    return checked.ok ? [] : checked.problems.map(({ field }) => field.replace('/listeners/0', ''))
  }
  t.deepEqual(fieldsOf({ compression: { encodings: ['br', 'br'] } }), ['/compression/encodings/1'])
  t.deepEqual(fieldsOf({ compression: { types: ['*/*'] } }), ['/compression/types/0'])
  t.deepEqual(fieldsOf({ compression: { types: [] } }), ['/compression/types'])
  t.deepEqual(fieldsOf({ compression: { brotliLevel: 11 } }), ['/compression/brotliLevel'])
  t.deepEqual(fieldsOf({ protocol: 'tcp', compression: {} }), ['/compression'])
  const routes = [{ name: 'r', hosts: ['a.test'], pool: 'web', compression: {} }]
  t.deepEqual(fieldsOf({ protocol: 'tls-passthrough', routes }), ['/routes/0/compression'])
})
