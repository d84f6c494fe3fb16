/**
 * The QUIC addon's core against `gtlsclient` and single packets: streams, flow control, limits and the ends of
 * connections.
 */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import ava, { type ExecutionContext } from 'ava'
import { skipIf } from '../../../node/traffic/proxy/testing/prerequisites.ts'
import { until } from '../../../node/traffic/proxy/testing/proxy.ts'
import { pairs } from '../../../node/traffic/proxy/testing/tls.ts'
import { H3Code, type QuicSettings } from '../../../node/traffic/proxy/transport/quic/quic.ts'
import { beginningOfHandshake, Server, UdpClient, type Request } from './endpoint-harness.ts'
import { gtlsclient, noError, type Http3Options } from './gtlsclient.ts'
import { whyNoGtlsclient, whyNoHttp3 } from './prerequisites.ts'
import { withField } from './with-field.ts'

// Serial, because the limits on handshakes belong to the thread.
const test = skipIf(ava.serial, whyNoHttp3(), whyNoGtlsclient())
/** No other test uses it. */
const host = '127.83.9.1'
const pair = { cert: pairs.one.chain, key: pairs.one.key }
const ok = Buffer.from('ok')
const megabyte = randomBytes(2 ** 20)
const connectionRefused = 0x2

function serve(
  t: ExecutionContext,
  handler = (request: Request): void => request.respond(ok),
  settings: Partial<QuicSettings> = {},
) {
  const server = new Server(host, pair, handler, settings)
  const { endpoint } = server
  const udp = new UdpClient(host, endpoint.port)
  t.teardown(() => {
    endpoint.close()
    udp.socket.close()
  })
  const get = (paths: readonly string[], options?: Http3Options) => gtlsclient(host, endpoint.port, paths, options)
  return { server, endpoint, udp, get }
}

test('a response has interim heads, any number of fields, and trailers', async (t) => {
  const many = Array.from({ length: 100 }, (_, i) => `x-${i}: ${i}\r\n`).join('')
  const { server, endpoint, get } = serve(t, (request) => {
    request.sendHead(103, 'Link: </style.css>\r\n')
    request.sendHead(200, `X-Mixed-Case:  padded \r\n${many}`)
    request.stream.send(ok, 0, ok.length, false)
    request.stream.sendTrailers(Buffer.from('Checksum: 7\r\n'))
    request.stream.finish()
  })
  const { responses, log } = await get(['/a'])
  const fields = { link: '</style.css>', 'x-mixed-case': 'padded', 'x-99': '99', checksum: '7' }
  t.like(responses[0], { status: 200, code: noError, body: ok, fields })
  t.regex(log, /:status: 103[^]*:status: 200[^]*trailers started/)
  t.true(server.requests[0]!.lines.includes(':method: GET'))
  await until('the connection has released its memory', () => endpoint.counters().bufferedBytes === 0)
  t.deepEqual(server.closes, ['peer'])
})

test('a head beyond the limit is reported as truncated', async (t) => {
  const { server, get } = serve(t, undefined, { maxHeadBytes: 1024 })
  await get([`/${'a'.repeat(2000)}/long`, '/short'])
  t.deepEqual(
    server.requests.toSorted((a, b) => a.stream.id - b.stream.id).map(({ truncated }) => truncated),
    [true, false],
  )
})

test('bodies are intact in both directions when packets are lost, and across a key update', async (t) => {
  const { get } = serve(t, (request) => (request.onEnd = () => request.respond(Buffer.concat(request.chunks))))
  const upload = megabyte.subarray(0, 300_000)
  const args = ['--tx-loss=0.03', '--rx-loss=0.03', '--initial-rtt=10ms', '--key-update=20ms']
  const { responses } = await get(['/a', '/b'], { body: upload, args })
  t.true(responses.every(({ body }) => body.equals(upload)))
})

test('a long download does not hold back a later response', async (t) => {
  const { server, get } = serve(t, () => {
    if (server.requests.length < 2) return
    // All of both bodies is queued at once, so only the scheduler decides their order.
    for (const request of server.requests) {
      request.sendHead(200)
      for (let i = request.path === '/long' ? 4 : 1; i > 0; i--)
        request.stream.send(megabyte, 0, megabyte.length, false)
      request.stream.finish()
    }
  })
  const { log } = await get(['/long', '/short'], { args: ['--max-stream-data-bidi-local=8M'] })
  t.regex(log, /HTTP stream 4 closed[^]*HTTP stream 0 closed/)
})

test('a paused upload stops at its window and does not stop another stream', async (t) => {
  const { server, get } = serve(t, (request) => {
    request.stream.paused = request.path === '/paused'
    request.onEnd = () => request.respond(ok)
  })
  const result = get(['/paused', '/other'], { body: megabyte })
  const find = (path: string) => server.requests.find((request) => request.path === path)
  await until('the other upload is complete', () => find('/other')?.sent === ok.length)
  const paused = find('/paused')!
  t.is(paused.chunks.length, 0)
  paused.stream.resume()
  t.true(Buffer.concat(paused.chunks).length <= 64 * 1024)
  await result
  t.true(Buffer.concat(paused.chunks).equals(megabyte))
})

test('a client that takes no response holds little memory', async (t) => {
  const { server, endpoint, get } = serve(t, (request) => request.respond(megabyte))
  const result = get(['/a'], { args: ['--max-stream-data-bidi-local=0', '--nstreams=100'] })
  await until('all requests have arrived', () => server.requests.length === 100)
  t.true(endpoint.counters().bufferedBytes < 8 * 2 ** 20)
  t.true(server.requests.every(({ sent }) => sent < 200_000))
  server.connections[0]!.close(H3Code.EXCESSIVE_LOAD)
  t.is((await result).closeCode, H3Code.EXCESSIVE_LOAD)
  t.true(server.requests.every(({ reset }) => reset?.source === 'connection'))
  t.is(endpoint.counters().bufferedBytes, 0)
})

test('a complete response that the client never takes ends the connection at the idle timeout', async (t) => {
  const { server, get } = serve(t, undefined, { idleMs: 300 })
  await get(['/a'], { args: ['--max-stream-data-bidi-local=0'] })
  await until('the connection has closed', () => server.closes.length === server.connections.length)
  t.true(server.closes.every((reason) => reason === 'idle'))
})

test('abort resets a stream, and an early response stops the upload without an error', async (t) => {
  const { get } = serve(t, (request) => {
    if (request.path === '/abort') request.stream.abort(H3Code.VERSION_FALLBACK)
    else request.respond(ok)
  })
  const { responses, log } = await get(['/abort', '/early'], { body: megabyte })
  t.like(responses, [
    { status: 0, code: H3Code.VERSION_FALLBACK },
    { status: 200, code: noError, body: ok },
  ])
  t.regex(log, /frm rx .* STOP_SENDING\S* id=0x4 .*0x100/)
})

test('after a complete response, a body that ends short of its length does not close the connection', async (t) => {
  const { server, get } = serve(t, (request) => {
    request.stream.sendHead(401, Buffer.alloc(0), 0, true)
    request.onEnd = () => request.stream.finish()
  })
  const prefix = withField(t, 'content-length', String(2 * megabyte.length))
  t.like(await get(['/a'], { body: megabyte, prefix }), {
    responses: [{ status: 401, code: noError }],
    closeCode: undefined,
  })
  t.true(Buffer.concat(server.requests[0]!.chunks).length >= megabyte.length)
})

test('a flood of malformed requests closes the connection', async (t) => {
  const { server, endpoint, get } = serve(t)
  const { responses, closeCode } = await get(['/a'], { method: 'NOT A TOKEN', args: ['--nstreams=100000'] })
  t.is(responses[0]!.code, H3Code.MESSAGE_ERROR)
  t.is(closeCode, H3Code.EXCESSIVE_LOAD)
  t.deepEqual([server.requests.length, server.closes, endpoint.counters().floods], [0, ['flood'], 1])
})

test('nghttp3 is not used again after a body differs from its declared length', async (t) => {
  const { server, get } = serve(t, (request) => (request.onEnd = () => request.respond(ok)))
  for (const length of ['1', '3']) {
    const prefix = withField(t, 'content-length', length)
    t.is((await get(['/a', '/b'], { body: ok, prefix })).closeCode, H3Code.MESSAGE_ERROR)
  }
  t.true(server.requests.every(({ sent }) => sent === 0))
  t.like((await get(['/c'], { body: ok })).responses, [{ status: 200 }])
})

test('a malformed field resets its stream or is removed, and never reaches the handler', async (t) => {
  const { server, get } = serve(t)
  const send = async (name: string, value: string) =>
    (await get(['/a'], { prefix: withField(t, name, value) })).responses[0]!.code
  t.is(await send('x-a', 'valid'), noError)
  for (const value of [' 1', '1\t', '1\r\nx-b: 2']) t.is(await send('x-a', value), noError)
  t.is(await send('x-a b', '1'), noError)
  t.is(await send('connection', 'close'), H3Code.MESSAGE_ERROR)
  t.is(await send(':scheme', 'ht tp'), H3Code.MESSAGE_ERROR)
  t.deepEqual(
    server.requests.flatMap(({ lines }) => lines.filter((line) => /^(x-|connection)/.test(line))),
    ['x-a: valid'],
  )
})

test('after GOAWAY an open request is completed, and then the connection closes', async (t) => {
  const { server, get } = serve(t, () => server.connections[0]!.shutdown())
  // The control stream has 16 bytes of settings and 10 of the first GOAWAY. They may share a packet with the final one.
  const onLine = (line: string): void => {
    const [, offset, length] = /frm rx .* id=0x3 fin=0 offset=(\d+) len=(\d+)/.exec(line) ?? []
    const [request] = server.requests
    if (Number(offset) + Number(length) > 26 && !request!.stream.headSent) request!.respond(megabyte)
  }
  const { responses, closeCode } = await get(['/a'], { staysOpen: true, onLine })
  t.true(responses[0]!.body.equals(megabyte))
  t.deepEqual([closeCode, server.closes], [noError, ['local']])
})

test('a migration is reported with the new address', async (t) => {
  const { server, get } = serve(t, () => undefined)
  const result = get(['/a'], { args: ['--change-local-addr=10ms', '--delay-stream=300ms'] })
  await until('the client has moved', () => server.migrations.length > 0 && server.requests.length > 0)
  server.requests[0]!.respond(ok)
  t.like((await result).responses[0], { body: ok })
  t.deepEqual(server.migrations, [server.connections[0]!.port])
})

test('a client is refused by admission, by a draining socket, or after its handshake', async (t) => {
  const { server, endpoint, get } = serve(t)
  server.admits = false
  t.is((await get(['/a'])).closeCode, connectionRefused)
  server.admits = true
  endpoint.setAccepting(false)
  t.is((await get(['/a'])).closeCode, connectionRefused)
  t.is(endpoint.counters().handshakes, 0)
  endpoint.setAccepting(true)
  server.keeps = false
  t.is((await get(['/a'])).closeCode, connectionRefused)
  t.is(server.requests.length, 0)
})

test('with 128 handshakes pending, clients get a Retry and are served after it', async (t) => {
  const { endpoint, udp, get } = serve(t)
  for (let sent = 1; sent <= 140; sent++) {
    await udp.send(beginningOfHandshake())
    if (sent % 20 === 0) await until('the packets have arrived', () => endpoint.counters().packetsReceived === sent)
  }
  await until('the queue is empty', () => endpoint.counters().waitingHandshakes === 0)
  t.like(endpoint.counters(), { pendingHandshakes: 128, retries: 12 })
  const { responses, log } = await get(['/a'])
  t.is(responses[0]!.status, 200)
  t.regex(log, /type=Retry/)
})

test('an address that is never proved gets at most three times its bytes, and its handshake times out', async (t) => {
  const { server, endpoint, udp } = serve(t, undefined, { handshakeMs: 200 })
  await udp.send(beginningOfHandshake())
  await until('the handshake has failed', () => server.failures.length > 0)
  t.deepEqual(server.failures, ['timeout'])
  t.true(Buffer.concat(udp.received).length <= 3 * 1200)
  t.like(endpoint.counters(), { pendingHandshakes: 0, handshakesFailed: 1, bufferedBytes: 0 })
})

test('an unknown version gets Version Negotiation, unless its packet is short', async (t) => {
  const { udp } = serve(t)
  const packet = (length: number, id: number): Buffer =>
    Buffer.concat([Buffer.from([0xc0, 0x1a, 0x2a, 0x3a, 0x4a, 1, 9, 1, id])], length)
  await udp.send(packet(1199, 1))
  await udp.send(packet(1200, 2))
  await until('a reply has arrived', () => udp.received.length > 0)
  t.deepEqual([...udp.received[0]!.subarray(1)], [0, 0, 0, 0, 1, 2, 1, 9, 0, 0, 0, 1])
})

test('damaged packets leave nothing behind and get no longer reply', async (t) => {
  const { endpoint, udp, get } = serve(t)
  const valid = beginningOfHandshake()
  const packets = Array.from({ length: 60 }, (_, i) => [
    valid.subarray(0, i),
    Buffer.concat([Buffer.from([0x40]), randomBytes(i)]),
    Buffer.from(valid).fill(valid[i]! ^ 0x55, i, i + 1),
  ]).flat()
  for (const packet of packets) {
    const { packetsReceived } = endpoint.counters()
    await udp.send(packet)
    await until('it has arrived', () => packet.length === 0 || endpoint.counters().packetsReceived > packetsReceived)
  }
  await until('the queue is empty', () => endpoint.counters().waitingHandshakes === 0)
  t.like(endpoint.counters(), { pendingHandshakes: 0, bufferedBytes: 0 })
  t.is((await get(['/a'])).responses[0]!.status, 200)
  t.true(udp.received.every(({ length }) => length <= 64))
})

test('closing the endpoint from a handler ends its streams and connections', async (t) => {
  const { server, endpoint, get } = serve(t, () => endpoint.close())
  t.is((await get(['/a', '/b'])).closeCode, noError)
  t.deepEqual(server.closes, ['local'])
  t.true(server.requests.every(({ reset }) => reset?.source === 'connection'))
})

test('terminating a thread in the middle of a handler closes its connections', async (t) => {
  const source = `
    const { parentPort, workerData } = require('node:worker_threads')
    const { Server } = require(workerData.harness)
    const { endpoint } = new Server(workerData.host, workerData.pair, () => {
      parentPort.postMessage('serving')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
    })
    parentPort.postMessage(endpoint.port)`
  const harness = `${import.meta.dirname}/endpoint-harness.ts`
  const worker = new Worker(source, { eval: true, workerData: { harness, host, pair } })
  const [port] = (await once(worker, 'message')) as [number]
  const result = gtlsclient(host, port, ['/a'])
  await once(worker, 'message')
  await worker.terminate()
  t.is((await result).closeCode, noError)
})
