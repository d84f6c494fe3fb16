/** The division of scripts' time between clients, on fake connections. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import test from 'ava'
import { FakeProxy, type FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import { workerScriptsOf } from './worker-scripts.ts'

test('bug: a client that has used its time for scripts waits for others, and is then served', async (t) => {
  const source = `export async function onRequest(r) { r.headers.set('x-body', await r.text()) }`
  const proxy = new FakeProxy({
    haechi: 1,
    scripts: [{ name: 'main', source }],
    pools: [{ name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'a', address: '192.0.2.10', port: 80 }] }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', scripts: ['main'] }],
  })
  proxy.runtime.channels.setState('scripts', new Map([['main', source]]))
  const worker = workerScriptsOf(proxy.runtime)
  const report = worker.reportOf('main')
  const send = (address: string, body: string): FakeConnection => {
    const client = proxy.client(80, address)
    client.receives(`POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n${body}`)
    return client
  }
  worker.cpu.charge({ addressText: '2001:db8::1' }, 60_000)
  send('2001:db8::2', 'a').breaks('ECONNRESET')
  send('2001:db8::3', 'b')
  t.is(report.calls, 0)
  t.true(proxy.runtime.requests.hasWaitedSince(Infinity), 'the wait counts towards an overload')
  send('192.0.2.7', 'c')
  t.is(report.calls, 1)
  for (let turn = 0; turn < 8; turn++) await nextTurn()
  for (const member of proxy.connections) member.connects()
  t.deepEqual(
    proxy.connections.map(({ sent }) => /x-body: (.).*\r\n\r\n\1$/s.exec(sent)?.[1]),
    ['c', 'b'],
  )
})
