/** TLS passthrough: logs, counters and route settings. `../tls/members.integration.test.ts` covers the choice of member. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { FakeConnection, FakeProxy } from '../testing/fake-transport.ts'
import { Backend, TestProxy, until } from '../testing/proxy.ts'
import { Passthrough } from './passthrough.ts'

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

/** A ClientHello that asks for this name; empty: for none. */
function hello(name: string, ...alpn: string[]): Buffer {
  const u16 = (value: number): Buffer => Buffer.from([value >> 8, value & 255])
  const entry = Buffer.concat([Buffer.from([0]), u16(name.length), Buffer.from(name, 'latin1')])
  const extension =
    name === '' ? Buffer.alloc(0) : Buffer.concat([u16(0), u16(entry.length + 2), u16(entry.length), entry])
  const list = Buffer.from(alpn.map((protocol) => String.fromCharCode(protocol.length) + protocol).join(''))
  const protocols = Buffer.concat(alpn.length === 0 ? [] : [u16(16), u16(list.length + 2), u16(list.length), list])
  const body = Buffer.concat([
    Buffer.from([3, 3]),
    Buffer.alloc(32, 7),
    Buffer.from([0, 0, 2, 0x13, 1, 1, 0]),
    u16(extension.length + protocols.length),
    extension,
    protocols,
  ])
  const message = Buffer.concat([Buffer.from([1, 0]), u16(body.length), body])
  return Buffer.concat([Buffer.from([22, 3, 1]), u16(message.length), message])
}

test('the log and the counters have the route, the server name and the code of each refusal', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-passthrough-'))
  const member = await Backend.start((socket) => socket.end('x'))
  const proxy = await TestProxy.start(1, { accessLogPath: join(directory, 'access.log') })
  t.teardown(async () => {
    await proxy.stop()
    await member.close()
    rmSync(directory, { recursive: true })
  })
  const lines = (): Record<string, unknown>[] => {
    try {
      return readFileSync(join(directory, 'access.log'), 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as Record<string, unknown>)
    } catch {
      return []
    }
  }
  await proxy.apply({
    haechi: 1,
    pools: [
      {
        name: 'shop',
        healthCheck: { type: 'none' },
        members: [{ name: 'm', address: '127.0.0.1', port: member.port }],
      },
      { name: 'empty', healthCheck: { type: 'none' } },
    ],
    listeners: [
      {
        name: 'pass',
        address: '127.0.0.1',
        port: proxy.port,
        protocol: 'tls-passthrough',
        accessLog: {},
        requestHeadTimeout: '500ms',
        routes: [
          { name: 'closed', hosts: ['closed.test'], pool: 'empty' },
          { name: 'shops', hosts: ['*.shop.test'], pool: 'shop' },
        ],
      },
    ],
  })
  /** Sends the bytes, and waits for their access-log line. */
  const send = async (bytes: Uint8Array, half = false): Promise<Record<string, unknown>> => {
    const before = lines().length
    const socket = connect({ port: proxy.port, host: '127.0.0.1' })
    socket.on('error', () => undefined)
    socket.resume()
    if (half) socket.end(bytes)
    else socket.write(bytes)
    await until('a line', () => lines().length > before)
    socket.destroy()
    return lines().at(-1)!
  }
  const bytesIn = hello('a.shop.test').length
  t.like(await send(hello('A.shop.test')), {
    protocol: 'tls-passthrough',
    listener: 'pass',
    route: 'shops',
    sni: 'a.shop.test',
    pool: 'shop',
    member: 'm',
    client: '127.0.0.1',
    bytesIn,
    bytesOut: 1,
    error: undefined,
  })
  t.like(await send(hello('closed.test')), {
    route: 'closed',
    sni: 'closed.test',
    pool: 'empty',
    error: 'no-member-available',
  })
  t.like(await send(hello('nobody.test')), {
    route: undefined,
    sni: 'nobody.test',
    client: '127.0.0.1',
    error: 'tls-name-refused',
  })
  t.like(await send(hello('')), { sni: undefined, error: 'tls-name-refused' })
  t.like(await send(Buffer.from('GET / HTTP/1.1\r\n\r\n')), {
    client: '127.0.0.1',
    bytesIn: 18,
    error: 'tls-hello-invalid',
  })
  t.like(await send(hello('a.shop.test').subarray(0, 20), true), { bytesIn: 20, error: 'client-closed' })
  const late = await send(hello('a.shop.test').subarray(0, 20))
  t.is(late['error'], 'tls-handshake-timeout')
  t.true((late['totalMs'] as number) >= 400, 'from the beginning of the connection')
  const { routes } = proxy.proxy.traffic()
  const of = (name: string): (typeof routes)[number]['counters'] | undefined =>
    routes.find(({ route }) => route === name)?.counters
  t.is(of('shops')?.bytesInTotal, bytesIn)
  t.deepEqual(of('closed')?.failuresTotal, { 'no-member-available': 1 })
  t.deepEqual(proxy.proxy.listeners()[0]!.errorsTotal, {
    'no-member-available': 1,
    'tls-name-refused': 2,
    'tls-hello-invalid': 1,
    'client-closed': 1,
    'tls-handshake-timeout': 1,
  })
  t.is(proxy.proxy.listeners()[0]!.connections, 0)
})

/** A tls-passthrough listener on fakes, with these routes to one pool. */
function passing(
  routes: readonly object[],
  pool: object = {},
  listener: object = {},
): { proxy: FakeProxy; client: (name: string) => FakeConnection } {
  const proxy = FakeProxy.with(
    1,
    {
      protocol: 'tls-passthrough',
      routes: routes.map((route, i) => ({ name: `r${i}`, pool: 'web', ...route })),
      ...listener,
    },
    pool,
  )
  const client = (name: string): FakeConnection => {
    const connection = new FakeConnection()
    proxy.shared.openConnection(0, 1000)
    void new Passthrough(proxy.runtime, proxy.listener, connection, 443, () => undefined)
    connection.receives(hello(name).toString('latin1'))
    return connection
  }
  return { proxy, client }
}

test('the rate limit of a route counts its connections by address; other routes have their own', async (t) => {
  const { proxy, client } = passing([
    { hosts: ['a.test'], rateLimit: { requests: 2, per: '1h' } },
    { hosts: ['b.test'] },
  ])
  t.deepEqual(
    ['a.test', 'a.test', 'a.test', 'b.test'].map((name) => client(name).isAborted),
    [false, false, true, false],
  )
  await settled()
  t.deepEqual(proxy.errors(), { 'rate-limited': 1 })
  t.is(proxy.connections.length, 3)
  t.is(proxy.shared.connections(0), 3)
})

test('queued connections are served in the priority order of their routes', async (t) => {
  const { proxy, client } = passing(
    [
      { hosts: ['low.test'], priority: 'low' },
      { hosts: ['high.test'], priority: 'high' },
    ],
    { maxConnections: 1, queue: {} },
  )
  const first = client('other.test')
  proxy.last.connects()
  const clients = ['low.test', 'other.test', 'high.test'].map(client)
  t.is(proxy.connections.length, 1)
  const order: number[] = []
  let now = first
  for (let i = 1; i <= 3; i++) {
    now.breaks('ECONNRESET')
    await settled()
    proxy.passes(0)
    t.is(proxy.connections.length, i + 1)
    proxy.last.connects()
    const next = clients.findIndex((one, at) => !one.paused && !order.includes(at))
    order.push(next)
    now = clients[next]!
  }
  t.deepEqual(order, [2, 1, 0])
})

test('the timeouts of a route limit the wait for the ServerHello, and the idle time after it', async (t) => {
  const { proxy, client } = passing(
    [{ hosts: ['a.test'], timeouts: { serverIdle: '2s', tunnel: '10s' } }],
    { serverIdleTimeout: '5s' },
    { tunnelTimeout: '20s' },
  )
  const start = (name: string, answers: boolean): FakeConnection => {
    const connection = client(name)
    proxy.last.connects()
    if (answers) proxy.last.receives('hello')
    return connection
  }
  const [silent, other, answered, otherAnswered] = [
    start('a.test', false),
    start('b.test', false),
    start('a.test', true),
    start('b.test', true),
  ]
  const closed = (): boolean[] => [silent, other, answered, otherAnswered].map(({ isClosed }) => isClosed)
  proxy.passes(1900)
  t.deepEqual(closed(), [false, false, false, false])
  proxy.passes(100)
  t.deepEqual(closed(), [true, false, false, false])
  t.true(silent.isAborted)
  proxy.passes(3000)
  t.deepEqual(closed(), [true, true, false, false])
  proxy.passes(5000)
  t.deepEqual(closed(), [true, true, true, false])
  proxy.passes(10_000)
  t.deepEqual(closed(), [true, true, true, true])
  await settled()
  t.deepEqual(proxy.errors(), { 'member-timeout': 2, 'tunnel-timeout': 2 })
  t.is(proxy.active(), 0)
  t.is(proxy.shared.connections(0), 0)
})

test('a member that closes or stays silent after the ClientHello counts as failed', async (t) => {
  const { proxy, client } = passing([{ hosts: ['a.test'] }], { passiveHealth: {}, serverIdleTimeout: '5s' })
  const after = async (what: (member: FakeConnection, connection: FakeConnection) => void): Promise<number> => {
    const connection = client('a.test')
    proxy.last.connects()
    what(proxy.last, connection)
    connection.close()
    proxy.last.close()
    await settled()
    return proxy.shared.failures[proxy.table.pools[0]!.members[0]!.slot]!
  }
  t.is(await after((member) => (proxy.passes(3000), member.peerEnds())), 1)
  t.is(await after(() => proxy.passes(5000)), 2)
  t.is(await after((_, connection) => connection.peerEnds()), 2, 'the client has left: nothing is known')
  t.deepEqual(proxy.errors(), { 'member-closed': 1, 'member-timeout': 1 })
  t.is(await after((member) => member.receives('hello')), 0)
})

test('routes match an offered ALPN protocol, other protocols and silence, but no malformed ClientHello', (t) => {
  const isServed = (route: object, bytes: Buffer | string): boolean => {
    const { proxy } = passing([route], {}, { pool: undefined })
    const connection = new FakeConnection()
    proxy.shared.openConnection(0, 1000)
    const reader = new Passthrough(proxy.runtime, proxy.listener, connection, 443, () => undefined)
    if (bytes.length > 0) connection.receives(bytes.toString('latin1'))
    if (proxy.connections.length === 0) reader.sweep(Infinity)
    return proxy.connections.length === 1
  }
  const clients = [
    hello('a.test', 'x', 'h2'),
    hello('', 'h2'),
    hello('a.test', 'h2c'),
    'SSH-2.0',
    '',
    hello('a b'),
    '\x16',
  ]
  const served = (route: object): number[] => clients.flatMap((bytes, index) => (isServed(route, bytes) ? index : []))
  t.deepEqual(served({ match: { alpn: ['h2'] } }), [0, 1])
  t.deepEqual(served({ hosts: ['a.test'], match: { alpn: ['h2'] } }), [0])
  t.deepEqual(served({ match: { notTls: true } }), [3, 4])
})
