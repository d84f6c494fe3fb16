/** Which retries may reach a backup member or a later priority group, on the fake transport. */
import test from 'ava'
import { TcpSession } from '../tcp/session.ts'
import { FakeConnection, FakeProxy } from '../testing/fake-transport.ts'

const [writer, spare, second] = ['192.0.2.10:80', '192.0.2.11:80', '192.0.2.12:80']

function proxyWith(protocol: string, standby: object, pool: object = {}, more: object[] = []): FakeProxy {
  const members = [
    { name: 'writer', address: '192.0.2.10', port: 80 },
    { name: 'spare', address: '192.0.2.11', port: 80, ...standby },
    ...more,
  ]
  return FakeProxy.with(members.length, { protocol }, { members, ...pool })
}

function openTcp(proxy: FakeProxy): FakeConnection {
  const client = new FakeConnection()
  void new TcpSession(proxy.runtime, proxy.listener, client, 80, () => undefined)
  return client
}

const addressesOf = (proxy: FakeProxy): string[] => proxy.connections.map(({ address }) => address)

for (const [name, standby, pool] of [
  ['a backup', { backup: true }, { retryDelay: '1s' }],
  ['a backup, without retryDelay', { backup: true }, {}],
  ['a backup, with persistence', { backup: true }, { persistence: { type: 'source' } }],
  ['a later priority group', { priority: 1 }, {}],
] as const)
  test(`bug: a refused TCP connection waits for the writer instead of going to ${name}`, (t) => {
    const proxy = proxyWith('tcp', standby, pool)
    const client = openTcp(proxy)
    proxy.last.breaks('ECONNREFUSED')
    proxy.passes(1001)
    proxy.last.connects()
    client.receives('ping')
    t.deepEqual([addressesOf(proxy), proxy.last.sent], [[writer, writer], 'ping'])
  })

test('bug: after a start, a backup whose check passes first gets nothing until the writer is down', (t) => {
  for (const standby of [{ backup: true }, { priority: 1 }]) {
    const proxy = proxyWith('tcp', standby)
    for (const health of ['checking', 'down'] as const) {
      proxy.shared.setHealth(0, health)
      openTcp(proxy)
    }
    t.deepEqual(addressesOf(proxy), [writer, spare])
  }
})

test('a TCP connection that has used up its retries is reset, and does not go to the backup', (t) => {
  const proxy = proxyWith('tcp', { backup: true })
  const client = openTcp(proxy)
  for (let i = 0; i < 3; i++) {
    proxy.last.breaks('ECONNREFUSED')
    proxy.passes(1001)
  }
  t.deepEqual([addressesOf(proxy), client.isClosed, proxy.active()], [[writer, writer, writer], true, 0])
})

test('a waiting TCP connection goes to the backup once the writer is down', (t) => {
  const proxy = proxyWith('tcp', { backup: true })
  openTcp(proxy)
  proxy.last.breaks('ECONNREFUSED')
  proxy.shared.setHealth(0, 'down')
  proxy.passes(1001)
  t.deepEqual(addressesOf(proxy), [writer, spare])
})

test('a refused TCP connection waits while the other active member is at its limit', (t) => {
  const full = { name: 'second', address: '192.0.2.12', port: 80, maxConnections: 1 }
  const proxy = proxyWith('tcp', { backup: true }, { balance: 'first-available' }, [full])
  for (let i = 0; i < 2; i++) {
    openTcp(proxy)
    proxy.last.breaks('ECONNREFUSED')
  }
  proxy.passes(1001)
  t.deepEqual(addressesOf(proxy), [writer, second, writer, writer])
})

for (const [retryOnBackup, expected] of [
  [undefined, spare],
  [false, writer],
] as const)
  test(`with retryOnBackup ${retryOnBackup ?? 'left out'}, a refused HTTP request is retried on ${expected}`, (t) => {
    const proxy = proxyWith('http', { backup: true }, retryOnBackup === undefined ? {} : { retryOnBackup })
    proxy.client().receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    proxy.last.breaks('ECONNREFUSED')
    proxy.passes(1001)
    t.deepEqual(addressesOf(proxy), [writer, expected])
  })
