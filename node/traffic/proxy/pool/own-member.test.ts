/** A persistent client whose member is at its `maxConnections` waits for that member, and holds up nobody else. */
import { setImmediate as turn } from 'node:timers/promises'
import test from 'ava'
import { cookieValue } from '../../../state/sessions/keys.ts'
import { allocateSessions } from '../../../state/sessions/table.ts'
import { SessionTableWriter } from '../../../state/sessions/table-writer.ts'
import { TcpSession } from '../tcp/session.ts'
import { FakeConnection, FakeProxy } from '../testing/fake-transport.ts'
import { WorkerPersistence } from './persistence.ts'

const secret = new Uint8Array(32)

/** Two members with one connection slot each. Visitor 0 belongs to member 0, and so on. */
function site(t, persistence, pool = {}, protocol = 'http') {
  const members = [0, 1].map((at) => ({ name: `m${at}`, address: `192.0.2.1${at}`, port: 80, maxConnections: 1 }))
  const proxy = FakeProxy.with(0, { protocol }, { members, persistence, maxIdleConnections: 0, ...pool })
  const worker = new WorkerPersistence(secret, 0, () => undefined)
  const sessions = allocateSessions(100, 1)
  const table = new SessionTableWriter(sessions)
  table.setLimit(0, 100)
  table.setShare(100)
  worker.useTable(sessions)
  worker.equip(proxy.listener.pools.get(0))
  t.teardown(() => worker.stop())
  const cookies = { cookie: (at) => cookieValue(secret, 'web', `m${at}`), 'prefix-cookie': (at) => `m${at}~x` }
  const ask = (visitor, fields = '') => {
    const source = `198.51.100.${visitor}`
    const client = protocol === 'http' ? proxy.client(80, source) : new FakeConnection()
    if (protocol === 'http') {
      const id = cookies[persistence.type]?.(visitor) ?? visitor
      client.receives(`GET /${visitor} HTTP/1.1\r\nHost: a\r\nX-Key: ${visitor}\r\nCookie: id=${id}\r\n${fields}\r\n`)
    } else {
      client.announce({ ...client.endpoints, source })
      void new TcpSession(proxy.runtime, proxy.listener, client, 80, () => undefined)
    }
    return client
  }
  /** Frees the slot of the connection with this number. */
  const finish = (at) => {
    const connection = proxy.connections[at]
    connection.connects()
    if (protocol === 'http') connection.receives('HTTP/1.1 204 No Content\r\n\r\n')
    else connection.breaks('ECONNRESET')
  }
  const settle = async () => {
    await turn()
    proxy.passes(1)
  }
  const used = () => proxy.connections.map(({ address }) => Number(address[9]))
  return { proxy, ask, finish, settle, used }
}

const cookie = { type: 'cookie', cookieName: 'id' }
const inOrder = { balance: 'first-available' }

for (const [protocol, persistence] of [
  ['http', cookie],
  ['http', { type: 'prefix-cookie', cookieName: 'id' }],
  ['http', { type: 'app-cookie', cookieName: 'id' }],
  ['http', { type: 'header', header: 'X-Key' }],
  ['http', { type: 'source' }],
  ['tcp', { type: 'source' }],
])
  test(`bug: ${protocol}, ${persistence.type}: a client waits for its own member, and others pass it`, async (t) => {
    const { proxy, ask, finish, settle, used } = site(t, persistence, inOrder, protocol)
    ask(0)
    ask(0)
    await settle()
    t.deepEqual(used(), [0])
    ask(1)
    t.deepEqual(used(), [0, 1])
    finish(1)
    await settle()
    t.deepEqual(used(), [0, 1])
    finish(0)
    await settle()
    t.deepEqual([used(), proxy.shared.waiting(0)], [[0, 1, 0], 0])
  })

test('a slot that has just become free goes to the waiting client, not to one that arrives', async (t) => {
  const { proxy, ask, finish, settle, used } = site(t, cookie, inOrder)
  ask(0)
  ask(0, 'X-Waited: 1\r\n')
  finish(0)
  ask(7)
  ask(0)
  await settle()
  t.deepEqual(used(), [0, 1, 0])
  proxy.last.connects()
  t.regex(proxy.last.sent, /X-Waited/)
})

test('the clients of a hung member get 503 in the end, and leave the other members their queues', async (t) => {
  const { proxy, ask, finish, settle, used } = site(t, cookie, { queue: { maxLength: 1, timeout: '1s' } })
  const [, waiting, excess] = [ask(0), ask(0), ask(0), ask(1), ask(1)]
  t.regex(excess.sent, /^HTTP\/1.1 503 .*queue-full/s)
  finish(1)
  await settle()
  t.deepEqual(used(), [0, 1, 1])
  proxy.passes(1001)
  t.regex(waiting.sent, /^HTTP\/1.1 503 .*queue-timeout/s)
  t.notRegex(waiting.sent, /Set-Cookie/)
})

test('when their member goes down, its waiting clients move, in turn', async (t) => {
  const { proxy, ask, finish, settle, used } = site(t, cookie)
  const [, moved] = [ask(0), ask(0), ask(0)]
  proxy.shared.setHealth(0, 'down')
  await settle()
  t.deepEqual([used(), proxy.shared.waiting(0)], [[0, 1], 1])
  finish(1)
  await settle()
  t.deepEqual([used(), proxy.shared.waiting(0)], [[0, 1, 1], 0])
  t.true(moved.sent.includes(`id=${cookieValue(secret, 'web', 'm1')}`))
})

test('a client waits for its draining member, although no member takes new clients', async (t) => {
  const { proxy, ask, finish, settle, used } = site(t, cookie)
  for (const slot of [0, 1]) proxy.shared.setHealth(slot, 'draining')
  ask(0)
  ask(0)
  await settle()
  finish(0)
  await settle()
  t.deepEqual(used(), [0, 0])
})

test('a new client that gets its member during the wait does not hold up those behind it', async (t) => {
  const { ask, finish, settle, used } = site(t, { type: 'source' }, inOrder)
  for (const visitor of [0, 1, 2, 2, 2, 3]) ask(visitor)
  finish(0)
  await settle()
  finish(1)
  await settle()
  t.deepEqual(used(), [0, 1, 0, 1])
  finish(3)
  await settle()
  t.deepEqual(used(), [0, 1, 0, 1])
  finish(2)
  await settle()
  t.deepEqual(used(), [0, 1, 0, 1, 0])
})

test('under a limit of the pool, clients of different members are served by priority, then by arrival', async (t) => {
  const queue = { priorityHeader: 'X-Priority' }
  const { proxy, ask, finish, settle } = site(t, cookie, { maxConnections: 1, queue })
  for (const [visitor, fields] of [[0], [1], [7], [0], [1, 'X-Priority: high\r\n']]) {
    ask(visitor, fields)
    proxy.passes(1)
  }
  for (let at = 0; at < 5; at++) {
    finish(at)
    await settle()
  }
  t.deepEqual(
    proxy.connections.map(({ sent }) => Number(sent[5])),
    [0, 1, 1, 7, 0],
  )
})

test('a request whose own member refuses the connection does not wait for it', async (t) => {
  const { proxy, ask, used } = site(t, cookie)
  ask(0)
  proxy.last.breaks('ECONNREFUSED')
  t.deepEqual(used(), [0, 1])
})

for (const protocol of ['http', 'tcp'])
  for (const limit of ['pool', 'members'])
    test(`bug: ${protocol}: without \`queue\`, a client waits 10 s at the limit of the ${limit}`, async (t) => {
      const members = [{ name: 'm0', address: '192.0.2.10', port: 80 }]
      const pool = { connectTimeout: '1m', ...(limit === 'pool' && { members, maxConnections: 2 }) }
      const { proxy, ask, finish, settle, used } = site(t, { type: 'none' }, pool, protocol)
      for (const visitor of [0, 1, 2, 3]) ask(visitor)
      proxy.passes(9900)
      finish(0)
      await settle()
      t.deepEqual([used().length, proxy.shared.waiting(0), proxy.errors()['queue-timeout']], [3, 1, undefined])
      proxy.passes(100)
      t.is(proxy.errors()['queue-timeout'], 1)
    })
