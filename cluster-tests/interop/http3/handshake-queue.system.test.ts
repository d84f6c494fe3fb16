/** The order and the limits of QUIC handshakes, with `gtlsclient` and with copies of its ClientHello. */
import { randomBytes } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import ava, { type ExecutionContext } from 'ava'
import { skipIf } from '../../../node/traffic/proxy/testing/prerequisites.ts'
import { pairs } from '../../../node/traffic/proxy/testing/tls.ts'
import type { QuicSettings } from '../../../node/traffic/proxy/transport/quic/quic.ts'
import { until } from '../../../testing/until.ts'
import { Server } from './endpoint-harness.ts'
import { gtlsclient } from './gtlsclient.ts'
import { openInitial, readIds, readVarint, sealInitial, type InitialPacket } from './initial-packet.ts'
import { whyNoGtlsclient, whyNoHttp3 } from './prerequisites.ts'

// Serial, because the queue belongs to the thread.
const test = skipIf(ava.serial, whyNoHttp3(), whyNoGtlsclient())
/** No other test uses them. */
const [host, otherSource] = ['127.83.10.1', '127.83.10.2']
const pair = { cert: pairs.one.chain, key: pairs.one.key }
const [ping, connectionClose] = [Buffer.of(1), Buffer.of(0x1c, 0, 0, 0)]

let captured: Promise<InitialPacket> | undefined
async function captureInitial(): Promise<InitialPacket> {
  const socket = createSocket('udp4').bind(0, host)
  await once(socket, 'listening')
  const [[datagram]] = await Promise.all([
    once(socket, 'message'),
    gtlsclient(host, socket.address().port, ['/'], { args: ['--handshake-timeout=200ms'] }),
  ])
  socket.close()
  return openInitial(datagram as Buffer)
}

/** The ClientHello as two CRYPTO frames. */
function split({ frames }: InitialPacket): [Buffer, Buffer] {
  const [length, start] = readVarint(frames, 2)
  const frame = (from: number, to: number): Buffer =>
    Buffer.of(6, from, 0x40 | ((to - from) >> 8), (to - from) & 0xff, ...frames.subarray(start + from, start + to))
  return [frame(0, 50), frame(50, length)]
}

/** @param onHello called when TLS reads a complete ClientHello, just before the key operations */
async function serve(t: ExecutionContext, settings: Partial<QuicSettings>, onHello = (): void => undefined) {
  const hello = await (captured ??= captureInitial())
  const server = new Server(host, pair, (request) => request.respond(Buffer.from('ok')), settings)
  const { endpoint, failures } = server
  t.teardown(() => endpoint.close())
  let hellos = 0
  const select = () => {
    hellos++
    onHello()
    return server.settings.tls.default
  }
  const setLimit = (maxHandshakes: number): void =>
    endpoint.configure({ ...server.settings, maxHandshakes, tls: { ...server.settings.tls, select } })
  setLimit(server.settings.maxHandshakes)

  /** A client that never completes its handshake. */
  async function newClient(source = host) {
    const socket = createSocket('udp4').bind(0, source)
    t.teardown(() => void socket.close())
    await once(socket, 'listening')
    let initial: InitialPacket = { ...hello, destinationId: randomBytes(8) }
    let number = 0
    const send = (frames = hello.frames): void =>
      socket.send(sealInitial({ ...initial, frames }, number++), endpoint.port, host)
    const reply = async (): Promise<Buffer> => (await once(socket, 'message'))[0] as Buffer
    async function fetchToken(): Promise<void> {
      send()
      const retry = await reply()
      const { sourceId, end } = readIds(retry)
      initial = { ...initial, destinationId: sourceId, token: retry.subarray(end, -16) }
    }
    return { send, reply, fetchToken }
  }

  /** Leaves a handshake pending, with a part of its ClientHello. */
  async function beginIdle() {
    const client = await newClient()
    client.send(split(hello)[0])
    await client.reply()
    return client
  }

  /** At the limit: a client that has had its Retry, and has sent one packet for each of `frames`. */
  async function enqueue(source = host, frames = [hello.frames]) {
    const client = await newClient(source)
    await client.fetchToken()
    const expected = endpoint.counters().packetsReceived + frames.length
    for (const one of frames) client.send(one)
    await until('the packets have arrived', () => endpoint.counters().packetsReceived >= expected)
    return client
  }

  const get = async () => (await gtlsclient(host, endpoint.port, ['/'])).responses[0]!.status
  return { server, endpoint, failures, hello, hellos: () => hellos, setLimit, newClient, beginIdle, enqueue, get }
}

test('slow handshakes run one per turn of the event loop, and those that have begun go first', async (t) => {
  let turn = 0
  let immediate = setImmediate(function count() {
    turn++
    immediate = setImmediate(count)
  })
  t.teardown(() => clearImmediate(immediate))
  const turns = new Set<number>()
  const waiting: number[] = []
  const { endpoint, hello, hellos, newClient, beginIdle } = await serve(t, {}, () => {
    turns.add(turn)
    waiting.push(endpoint.counters().waitingHandshakes)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2)
  })
  const begun = [await beginIdle(), await beginIdle(), await beginIdle()]
  for (const client of [await newClient(), await newClient(), await newClient()]) client.send()
  for (const client of begun) client.send(split(hello)[1])
  await until(() => hellos() === 6)
  t.is(turns.size, 6)
  t.deepEqual(waiting, [3, 3, 3, 2, 1, 0])
})

test('at maxHandshakes clients wait, and an idle handshake is evicted for them', async (t) => {
  const { endpoint, failures, beginIdle, get } = await serve(t, { maxHandshakes: 1 })
  await beginIdle()
  t.deepEqual(await Promise.all([get(), get(), get(), get()]), [200, 200, 200, 200])
  t.deepEqual(failures, ['limit'])
  t.like(endpoint.counters(), { handshakes: 4, pendingHandshakes: 0, waitingHandshakes: 0 })
})

test('a ClientHello in reordered and repeated packets waits as one client', async (t) => {
  const { endpoint, hello, hellos, setLimit, beginIdle, enqueue } = await serve(t, { maxHandshakes: 1 })
  await beginIdle()
  const [first, second] = split(hello)
  const client = await enqueue(host, [ping, second, first, second, first])
  t.like(endpoint.counters(), { pendingHandshakes: 1, waitingHandshakes: 1 })
  setLimit(10)
  await client.reply()
  t.is(hellos(), 1)
})

test('a source with few handshakes goes before one with many', async (t) => {
  const { setLimit, beginIdle, enqueue } = await serve(t, { maxHandshakes: 1 })
  await beginIdle()
  const first = await enqueue()
  setLimit(2)
  await first.reply()
  const clients = [await enqueue(), await enqueue(), await enqueue(otherSource), await enqueue()]
  setLimit(3)
  t.is(await Promise.race(clients.map((client, index) => client.reply().then(() => index))), 2)
})

test('bug: a source with many handshakes gets a turn while others keep waiting', async (t) => {
  const { endpoint, setLimit, beginIdle, enqueue } = await serve(t, { maxHandshakes: 1 })
  await beginIdle()
  const first = await enqueue()
  setLimit(2)
  await first.reply()
  let isServed = false
  const served = (await enqueue()).reply().then(() => (isServed = true))
  await Promise.all(Array.from({ length: 8 }, (_, index) => enqueue(`127.83.10.${10 + index}`)))
  setLimit(6)
  await Promise.race([served, until(() => isServed || endpoint.counters().waitingHandshakes < 5)])
  t.true(isServed)
})

test('the newest client goes first once the oldest has waited for a second', async (t) => {
  const { setLimit, beginIdle, enqueue } = await serve(t, { maxHandshakes: 1 })
  await beginIdle()
  const clients = [await enqueue(), await enqueue(otherSource)]
  await delay(1010)
  setLimit(2)
  t.is(await Promise.race(clients.map((client, index) => client.reply().then(() => index))), 1)
})

test('a waiting client that closes or is no longer admitted costs no key operation', async (t) => {
  const { server, endpoint, hello, hellos, setLimit, beginIdle, enqueue } = await serve(t, { maxHandshakes: 1 })
  await beginIdle()
  await enqueue(host, [hello.frames, connectionClose])
  await enqueue(host, [hello.frames, hello.frames])
  server.admits = false
  setLimit(10)
  await until(() => endpoint.counters().waitingHandshakes === 0)
  t.deepEqual([hellos(), server.failures, endpoint.counters().refused], [0, ['closed while waiting'], 1])
})

test('a silent client is dropped, and one that retransmits outlasts its Retry token', async (t) => {
  const { endpoint, failures, hello, hellos, newClient, beginIdle, enqueue } = await serve(t, { maxHandshakes: 1 })
  await beginIdle()
  const client = await newClient()
  await client.fetchToken()
  // The token lasts for 10 s. The next handshake keeps the others waiting until 11 s.
  await delay(8000)
  await enqueue(host, [split(hello)[0]])
  await until(() => failures.length === 1)
  client.send()
  const timer = setInterval(() => client.send(), 500)
  t.teardown(() => clearInterval(timer))
  // This one only puts the silent client after it into a later rank.
  await enqueue(host, [hello.frames, connectionClose])
  await enqueue()
  await until(() => endpoint.counters().waitingHandshakes === 0)
  t.deepEqual([hellos(), endpoint.counters().invalidTokens], [1, 0])
  t.true(failures.includes('timeout'))
})

test('a full queue drops clients of the busiest source, and a client cannot queue more than 64 KiB', async (t) => {
  const { endpoint, failures, setLimit, newClient, beginIdle, enqueue } = await serve(t, { maxHandshakes: 1 })
  await beginIdle()
  const large = Array.from({ length: 4 }, () => Buffer.concat([ping], 16_000))
  await enqueue(host, [...large, large[0]!])
  t.is(endpoint.counters().packetsDropped, 1)
  const other = await enqueue(otherSource)
  const served = other.reply()
  for (let i = 0; i < 540; i++) {
    // Keeps it from expiring, but ends before the queue is full: a retransmission would hide that it was dropped.
    if (i % 100 === 0) other.send()
    const client = await newClient()
    await client.fetchToken()
    for (const frames of large) client.send(frames)
  }
  await enqueue()
  t.true(endpoint.counters().waitingHandshakes <= 2 + (32 * 2 ** 20) / 64_000)
  t.true(failures.includes('limit'))
  setLimit(2)
  await served
})
