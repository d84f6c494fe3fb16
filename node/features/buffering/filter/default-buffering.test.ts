/** Bodies without a length on routes without `requestBuffering`, on fake connections and a real disk. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import { until } from '../../../../testing/until.ts'
import { bufferDefaults } from '../../../config/values/request-buffering.ts'
import { FakeQuicConnection } from '../../../traffic/proxy/testing/fake-quic.ts'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import { Result, type BufferingState } from './channel.ts'
import { DiskLedger } from './disk-ledger.ts'
import { WorkerBuffers } from './worker-buffers.ts'
import { blockBytes } from './worker-disk.ts'

const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`
const end = chunk('')
const responseOf = (server: string, status = 200): string =>
  `HTTP/1.1 ${status} X\r\n${server && `Server: ${server}\r\n`}Connection: close\r\nContent-Length: 0\r\n\r\n`
const large = randomBytes(3 * blockBytes).toString('hex')

/** @param server of a first response; undefined: the pool has not responded yet */
function siteWith(
  t: ExecutionContext,
  server: string | undefined,
  limits: Partial<BufferingState> = {},
  listener = {},
) {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-bodies-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const proxy = FakeProxy.with(1, listener)
  const ledger = new DiskLedger()
  const counters = new BigUint64Array(Object.keys(Result).length)
  const state = { ...bufferDefaults, memoryBytesPerBody: 1024, minFreeBytes: 0, directory, counters, ...limits }
  proxy.runtime.channels.setState('buffering', { ...state, ledger: ledger.memory })
  proxy.listener.onUpdate!()
  WorkerBuffers.of(proxy.runtime).disk.threads = () => []
  let seen = 0
  const nextMember = async (isStuck = false) => {
    const member = await until('a member is chosen', () => proxy.connections[seen])
    seen++
    member.stuck = isStuck
    member.connects()
    return member
  }
  const get = (response: string): void => {
    proxy.client().receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    proxy.last.connects()
    proxy.last.receives(response)
    seen++
  }
  if (server !== undefined) get(responseOf(server))
  const post = (body: string, fields = '', source?: string) => {
    const client = proxy.client(undefined, source)
    client.receives(`POST / HTTP/1.1\r\nHost: a\r\n${fields}Transfer-Encoding: chunked\r\n\r\n`)
    if (body !== '') client.receives(body)
    return client
  }
  /** Timers fire in order, so this one follows the end of the hold. */
  const isHeld = async (): Promise<boolean> => (await sleep(250), await nextTurn(), proxy.connections.length === seen)
  return { proxy, ledger, get, post, nextMember, isHeld }
}

function unchunked(request: string): string {
  const lines = request.slice(request.indexOf('\r\n\r\n') + 4).split('\r\n')
  return lines.filter((_line, at) => at % 2 === 1).join('')
}

for (const server of [undefined, '', 'gunicorn'])
  test(`bug: a short chunked body gets a length, after a response of server "${server}"`, async (t) => {
    const { post, nextMember, proxy } = siteWith(t, server)
    post(chunk('abc') + chunk('de') + end)
    const member = await nextMember()
    t.regex(member.sent, /^POST .*content-length: 5\r\n\r\nabcde$/is)
    t.notRegex(member.sent, /transfer-encoding/i)
    member.receives(responseOf(''))
    t.is(WorkerBuffers.of(proxy.runtime).held.total, 0)
  })

test('an HTTP/3 body gets a length, and a gRPC call does not wait', async (t) => {
  const { proxy, nextMember } = siteWith(t, 'gunicorn')
  const connection = FakeQuicConnection.to(proxy)
  connection.request('POST /', [], false).receives('abc', true)
  t.regex((await nextMember()).sent, /content-length: 3\r\n\r\nabc$/i)
  connection.request('POST /', ['content-type: application/grpc'], false)
  t.is(proxy.connections.length, 3)
})

test('requests with a length pass no hook of this filter', (t) => {
  const { onRequestHead, requestBody, onResponseHead, onFinish } = siteWith(t, 'gunicorn').proxy.router.actionOf(
    -1,
  ).filters
  t.deepEqual([onRequestHead, requestBody, onResponseHead, onFinish].flat(), [])
})

test('a two-way stream reaches its member, and gets responses before it ends', async (t) => {
  const { post, nextMember } = siteWith(t, 'nginx')
  const client = post(chunk('ping'))
  const member = await nextMember()
  t.regex(member.sent, /transfer-encoding: chunked.*ping\r\n$/is)
  member.receives(`HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n${chunk('pong')}`)
  t.regex(client.sent, /pong/)
  client.receives(chunk('again') + end)
  t.is(unchunked(member.sent), 'pingagain')
})

test('a large upload to another server is streamed, and uses no disk', async (t) => {
  const { post, nextMember, ledger } = siteWith(t, '')
  post(chunk(large))
  t.is(unchunked((await nextMember()).sent), large)
  t.is(ledger.total().files, 0)
})

test('trailers reach another server, and are dropped for a WSGI server', async (t) => {
  for (const [server, expected] of [
    ['', /abc\r\n0\r\nX-Sum: 1\r\n\r\n$/],
    ['gunicorn', /ength: 3\r\n\r\nabc$/],
  ] as const) {
    const { post, nextMember } = siteWith(t, server)
    post(`${chunk('abc')}0\r\nX-Sum: 1\r\n\r\n`)
    t.regex((await nextMember()).sent, expected)
  }
})

test('another server responds to Expect itself, and an S3 upload keeps its signed headers', (t) => {
  for (const field of ['Expect: 100-continue', 'X-Amz-Decoded-Content-Length: 3']) {
    const { proxy, post } = siteWith(t, 'MinIO')
    t.deepEqual([post('', `${field}\r\n`).sent, proxy.connections.length], ['', 2])
  }
})

test('enabled: false streams at once', (t) => {
  const { proxy, post } = siteWith(t, 'gunicorn', {}, { requestBuffering: { enabled: false } })
  post(chunk('abc'))
  t.is(proxy.connections.length, 2)
})

test('bug: a WSGI server gets the length of a slow and large body, also after its error page without Server', async (t) => {
  const { get, post, nextMember, isHeld, ledger } = siteWith(t, 'gunicorn')
  get(responseOf('', 400))
  const client = post(chunk('abc'))
  t.true(await isHeld())
  client.receives(chunk(large) + end)
  const member = await nextMember()
  await until('the file is sent', () => member.sent.length > large.length && ledger.total().files === 0)
  t.true(member.sent.endsWith(`ength: ${large.length + 3}\r\n\r\nabc${large}`))
})

test('bug: a first response that is an error page without Server does not hide a WSGI server', async (t) => {
  const { get, post, nextMember, isHeld } = siteWith(t, undefined)
  get(responseOf('', 400))
  post(chunk('abc'))
  const probe = await nextMember()
  t.regex(probe.sent, /^OPTIONS/)
  probe.receives(responseOf('gunicorn', 404))
  t.true(await isHeld())
})

test('a pool whose WSGI server was replaced streams again', async (t) => {
  const { get, post, nextMember } = siteWith(t, 'gunicorn')
  get(responseOf('uvicorn'))
  post(chunk('abc'))
  t.is(unchunked((await nextMember()).sent), 'abc')
})

for (const fields of ['', 'Expect: 100-continue\r\n'])
  test(`a pool that has not responded yet is asked for its server: ${fields.trim() || 'a slow body'}`, async (t) => {
    for (const server of ['gunicorn', '']) {
      const { post, nextMember, isHeld } = siteWith(t, undefined)
      const client = post('', fields)
      const probe = await nextMember()
      t.regex(probe.sent, /^OPTIONS \* HTTP\/1.1\r\nHost: a\r\n/)
      probe.receives(responseOf(server, 404))
      t.is(await isHeld(), server !== '')
      t.is(client.sent.startsWith('HTTP/1.1 100'), server !== '' && fields !== '')
      const member = server === '' ? await nextMember() : undefined
      client.receives(chunk('abc') + end)
      t.regex((member ?? (await nextMember())).sent, server === '' ? /chunked.*abc/s : /ength: 3\r\n\r\nabc$/)
    }
  })

test('a client that leaves cancels the probe', async (t) => {
  const { proxy, post, nextMember } = siteWith(t, undefined)
  const client = post(chunk('abc'))
  const probe = await nextMember()
  client.breaks('ECONNRESET')
  t.deepEqual([probe.isClosed, proxy.active(), WorkerBuffers.of(proxy.runtime).held.total], [true, 0, 0])
})

const shortages: Record<string, Partial<BufferingState>> = {
  'a full disk': { minFreeBytes: 2 ** 53 },
  'a directory that cannot be made': { directory: '/dev/null/bodies' },
}
for (const [name, limits] of Object.entries(shortages))
  test(`bug: with ${name}, a body for a WSGI server gets 503, and does not arrive as an empty one`, async (t) => {
    const { proxy, post } = siteWith(t, 'gunicorn', limits)
    const client = post(chunk(large) + end)
    await until('an outcome', () => client.sent !== '' || proxy.connections.length > 1)
    t.regex(client.sent, /^HTTP\/1.1 503/)
    t.is(proxy.connections.length, 1)
  })

test('bug: a client that fills the disk does not cost another one the length of its body', async (t) => {
  const { post, nextMember, ledger } = siteWith(t, 'gunicorn', { maxDiskBytes: 12 * blockBytes })
  const hog = post(chunk(large + large))
  await until('the disk is full', () => ledger.total().bytes === 12 * blockBytes)
  post(chunk('x'.repeat(2000)) + end, '', '192.0.2.77')
  const member = await nextMember()
  t.regex(member.sent, /content-length: 2000\r\n/i)
  await until('the larger upload is refused', () => hog.sent.startsWith('HTTP/1.1 503'))
})

const lowLimits: Record<string, Partial<BufferingState>> = {
  'no disk': { maxDiskBytes: 0 },
  'a disk limit below its size': { maxDiskBytes: 8 * blockBytes },
}
for (const [name, limits] of Object.entries(lowLimits))
  test(`with ${name}, a body for a WSGI server is streamed whole, as fast as the member reads`, async (t) => {
    const { proxy, post, nextMember, ledger } = siteWith(t, 'gunicorn', limits)
    const client = post('')
    const sending = (async () => {
      for (const piece of [chunk(large), chunk(`${large}x`), chunk(large), chunk('last') + end]) {
        await until('the client may send', () => !client.paused)
        client.receives(piece)
      }
    })()
    const member = await nextMember(true)
    await until('the first block', () => member.sent.length > blockBytes)
    t.true(client.paused)
    await until(
      'the body has arrived',
      () => (member.drains(), (member.stuck = true), member.taken.endsWith(`last\r\n${end}`)),
    )
    await sending
    t.true(unchunked(member.taken) === `${large}${large}x${large}last`)
    member.receives(responseOf('gunicorn'))
    t.regex(client.sent, /^HTTP\/1.1 200/)
    proxy.runtime.failures.flush(Infinity, ({ text }) => t.regex(text, /sent without Content-Length/))
    await until('the file is closed', () => ledger.total().files === 0)
  })

test('a body that finds no memory goes to disk', async (t) => {
  const { post, nextMember, ledger } = siteWith(t, 'gunicorn', { maxBytesPerWorker: 8 })
  const client = post(chunk('abc'))
  await nextTurn()
  client.receives(end)
  await until('a file is open', () => ledger.total().files === 1)
  const member = await nextMember()
  await until('the body is sent', () => member.sent.endsWith('abc'))
  t.regex(member.sent, /ength: 3\r\n\r\nabc$/)
})
