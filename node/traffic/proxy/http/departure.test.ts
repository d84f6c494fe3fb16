/** A client that leaves or stalls, by protocol and phase: no member is blamed, nothing is retried, and all is freed. */
import test from 'ava'
import { Code, Frame } from '../../../base/http2/frames.ts'
import { circuitState, watchCircuit } from '../../health/circuit.ts'
import { ListenerField } from '../shared/memory.ts'
import { TcpSession } from '../tcp/session.ts'
import { deliveryOf } from '../transport/delivery.ts'
import { FakeQuicConnection } from '../testing/fake-quic.ts'
import { FakeConnection, FakeProxy } from '../testing/fake-transport.ts'
import { clientPreface, codesOf, frame, headers, requestFields, turn, u32 } from '../testing/http2-peer.ts'

const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'
const events = 'HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n'
const download = 'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\na'
const unavailable = 'HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n'
const mirror = { mirror: { pool: 'shadow' } }

/** The first failure opens a pool's circuit. The members of `shadow` have port 81. */
function start(pool = {}, route = {}): FakeProxy {
  const poolOf = (name: string, port: number) => ({
    name,
    healthCheck: { type: 'none' },
    members: [1, 2].map((i) => ({ name: `m${i}`, address: `192.0.2.${i}`, port })),
    serverIdleTimeout: '10s',
    circuitBreaker: { failures: 1 },
  })
  const retries = { attempts: 1, after: ['connect-failure', 'reset', 'timeout'], statuses: [503] }
  const routes = [{ name: 'all', pool: 'web', retries, ...route }]
  return new FakeProxy({
    haechi: 1,
    pools: [{ ...poolOf('web', 80), ...pool }, poolOf('shadow', 81)],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes }],
  })
}

function wait(proxy: FakeProxy, seconds: number): void {
  for (let i = 0; i < 10 * seconds; i++) proxy.passes(100)
}

const stateOf = (proxy: FakeProxy) => ({
  isBlamed: proxy.shared.circuits.subarray(0, 8).some((cell) => cell !== 0),
  retries: proxy.shared.listenerTotal(0, ListenerField.retries),
  held: proxy.active() + proxy.shared.waiting(0),
})
const clean = { isBlamed: false, retries: 0, held: 0 }

function http1(proxy: FakeProxy, uploads = false): FakeConnection {
  const client = proxy.client()
  client.receives(`${uploads ? 'PUT' : 'GET'} / HTTP/1.1\r\nHost: a\r\n${uploads ? 'Content-Length: 9\r\n' : ''}\r\n`)
  return client
}

function http2(proxy: FakeProxy, uploads: boolean): FakeConnection {
  const client = proxy.http2Client()
  client.receives(clientPreface + headers(1, requestFields([], { ':method': uploads ? 'PUT' : 'GET' }), !uploads))
  return client
}

const http3 = (proxy: FakeProxy, uploads: boolean) =>
  FakeQuicConnection.to(proxy).request(uploads ? 'PUT /' : 'GET /', [], !uploads)

/** Sends a request, and returns the function with which its client leaves. */
const departure =
  <Client>(send: (proxy: FakeProxy, uploads: boolean) => Client, leave: (client: Client) => void) =>
  (proxy: FakeProxy, uploads: boolean) =>
    leave.bind(undefined, send(proxy, uploads))

const departures = {
  'HTTP/1.1 close': departure(http1, (client) => client.peerEnds()),
  'HTTP/1.1 reset': departure(http1, (client) => client.breaks('ECONNRESET')),
  'HTTP/2 cancel': departure(http2, (client) => client.receives(frame(Frame.reset, 0, 1, u32(Code.CANCEL)))),
  'HTTP/2 close': departure(http2, (client) => client.peerEnds()),
  'HTTP/2 reset': departure(http2, (client) => client.breaks('ECONNRESET')),
  'HTTP/3 cancel': departure(http3, (stream) => stream.resets()),
  'HTTP/3 close': departure(http3, (stream) => stream.resets('connection')),
}

/** What the members have sent in each phase; undefined: they are not connected. */
const phases = { connect: undefined, upload: '', 'long poll': '', 'event stream': events, download }

function respond(connections: readonly FakeConnection[], text: string): void {
  for (const connection of connections) {
    connection.connects()
    if (text !== '') connection.receives(text)
  }
}

for (const [name, send] of Object.entries(departures)) {
  const abortOnClose = name === 'HTTP/1.1 close'
  for (const [phase, sent] of Object.entries(phases))
    test(`${name} in the ${phase} frees the member and the mirror at once`, async (t) => {
      const proxy = start({ abortOnClose, concurrencyLimit: {} }, mirror)
      const leave = send(proxy, phase === 'upload')
      if (sent !== undefined) respond(proxy.connections, sent)
      t.is(proxy.active(), phase === 'upload' ? 1 : 2)
      leave()
      await turn()
      t.deepEqual(stateOf(proxy), clean)
      t.true(proxy.connections.every(({ isClosed }) => isClosed))
      t.is(proxy.listener.pools.get(0)!.limiter!.inFlight, 0)
      t.deepEqual(proxy.errors(), { 'client-closed': 1 })
    })

  test(`${name} in the queue frees its place`, async (t) => {
    const proxy = start({ abortOnClose, maxConnections: 1, queue: {} })
    while (proxy.shared.waiting(0) === 0) http1(proxy)
    const leave = send(proxy, false)
    t.is(proxy.shared.waiting(0), 2)
    leave()
    await turn()
    t.is(proxy.shared.waiting(0), 1)
  })

  test(`bug: ${name} during a trial lets the half-open circuit admit another request`, async (t) => {
    const proxy = start({ abortOnClose })
    const { circuits } = proxy.shared
    const { health, plan } = proxy.listener.pools.get(0)!
    const limits = plan.health.circuit!
    health.failed(0)
    watchCircuit(circuits, 0, limits, { state: 'open', sinceMs: 0 }, limits.openMs)
    send(proxy, false)()
    await turn()
    for (let i = 0; i <= limits.trials; i++) http1(proxy)
    t.is(proxy.errors()['circuit-open'], 1)
    respond(proxy.connections.slice(1), ok)
    t.is(circuitState(circuits, 0), 'closed')
  })
}

for (const phase of ['long poll', 'event stream', 'download'] as const)
  for (const seconds of [0, 1])
    test(`bug: without abortOnClose, a close ${seconds} s into the ${phase} ends at the timeout without blame`, (t) => {
      const proxy = start()
      const client = http1(proxy)
      respond(proxy.connections, phases[phase])
      wait(proxy, seconds)
      client.peerEnds()
      t.is(proxy.active(), 1)
      wait(proxy, 11)
      t.deepEqual(stateOf(proxy), clean)
    })

test('bug: a failed request is retried for a client that half-closed, and not for one that gave up', (t) => {
  const failures = [
    (member: FakeConnection) => member.breaks('ECONNREFUSED'),
    (member: FakeConnection) => respond([member], unavailable),
  ]
  for (const fail of failures)
    for (const hasGivenUp of [false, true]) {
      const proxy = start()
      const client = http1(proxy)
      if (hasGivenUp) wait(proxy, 1)
      client.peerEnds()
      fail(proxy.last)
      t.is(proxy.connections.length, hasGivenUp ? 1 : 2)
    }
})

test('while the client stays, silence counts against the member except in a stream', (t) => {
  for (const sent of ['', download, events]) {
    const proxy = start()
    http1(proxy)
    respond(proxy.connections, sent)
    wait(proxy, 11)
    t.is(stateOf(proxy).isBlamed, sent !== events)
  }
})

for (const send of [http1, http2, http3]) {
  test(`bug: a member that gives up on a stalled ${send.name} upload is not blamed`, (t) => {
    for (const responds of [false, true]) {
      const proxy = start()
      send(proxy, true)
      proxy.last.connects()
      wait(proxy, 2)
      if (responds) proxy.last.receives(unavailable)
      else proxy.last.breaks('ECONNRESET')
      t.deepEqual(stateOf(proxy), clean)
    }
  })

  test(`bug: a member that cuts an ${send.name} download is blamed only if the client kept reading`, (t) => {
    for (const stuck of [false, true]) {
      const proxy = start()
      send(proxy, false).stuck = stuck
      respond(proxy.connections, `HTTP/1.1 200 OK\r\nContent-Length: 999999\r\n\r\n${'a'.repeat(stuck ? 300_000 : 1)}`)
      wait(proxy, 2)
      proxy.last.breaks('ECONNRESET')
      t.deepEqual(stateOf(proxy), { ...clean, isBlamed: !stuck })
    }
  })
}

test('a gRPC call that is cancelled or past its deadline does not count against the member, unlike UNAVAILABLE', async (t) => {
  for (const code of ['1', '4', '14'])
    for (const hasHead of [false, true]) {
      const proxy = start({ protocol: 'http2', passiveHealth: { statuses: '500-599' } })
      FakeQuicConnection.to(proxy).request('POST /', ['content-type: application/grpc'])
      respond(proxy.connections, frame(Frame.settings, 0, 0))
      await turn()
      const [head, status] = [
        [':status', '200'],
        ['grpc-status', code],
      ] as const
      proxy.last.receives(hasHead ? headers(1, [head], false) + headers(1, [status]) : headers(1, [head, status]))
      t.deepEqual(stateOf(proxy), { ...clean, isBlamed: code === '14' })
    }
})

test('bug: a TLS passthrough member that stays silent is blamed only if its client still waits', (t) => {
  for (const leaves of [false, true]) {
    const proxy = start()
    const client = new FakeConnection()
    const named = { route: 0, pool: proxy.listener.pools.get(0)!, serverName: 'a' }
    void new TcpSession(proxy.runtime, proxy.listener, client, 80, () => undefined, named)
    proxy.last.connects()
    if (leaves) client.peerEnds()
    wait(proxy, 11)
    t.deepEqual(stateOf(proxy), { ...clean, isBlamed: !leaves })
  }
})

test('bug: a mirrored event stream ends after its original, and a slow mirror may still respond', (t) => {
  const proxy = start({}, mirror)
  http1(proxy)
  const [shadow, member] = proxy.connections
  respond([member!], ok)
  shadow!.connects()
  wait(proxy, 5)
  t.false(shadow!.isClosed)
  shadow!.receives(events)
  wait(proxy, 3)
  t.deepEqual(stateOf(proxy), clean)
})

test('bug: 64 open event streams do not stop the mirroring', (t) => {
  const proxy = start({}, mirror)
  for (let i = 0; i < 64; i++) http1(proxy)
  respond(proxy.connections, events)
  wait(proxy, 3)
  http1(proxy)
  t.is(proxy.shared.listenerTotal(0, ListenerField.copies), 65)
})

test('bug: a client 300 ms away whose packet is retransmitted is not taken to have left', async (t) => {
  for (const roundTripMs of [0, 300]) {
    const proxy = start()
    const [halfClosing, uploading] = [http1(proxy), http2(proxy, true)]
    for (const client of [halfClosing, uploading]) client.delivery = { ...deliveryOf(client), roundTripMs }
    respond([proxy.last], ok)
    await turn()
    wait(proxy, 1.2)
    halfClosing.peerEnds()
    respond(proxy.connections.slice(0, 1), ok)
    await turn()
    t.deepEqual(proxy.errors(), roundTripMs === 0 ? { 'client-closed': 1 } : {})
    t.deepEqual(codesOf(uploading, Frame.reset), roundTripMs === 0 ? [Code.NO_ERROR] : [])
  }
})
