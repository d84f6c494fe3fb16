/** Routes on tcp listeners, RDP, per-datagram UDP and full Unix backlogs, with two workers on each transport. */
import { spawn } from 'node:child_process'
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import ava, { type ExecutionContext } from 'ava'
import { explainRoute } from '../control/explain.ts'
import { Backend, Client, TestProxy, until } from '../testing/proxy.ts'
import { loopbackToken, rdpRequest } from '../testing/rdp.ts'
import { materialOf, pairs, TlsClient } from '../testing/tls.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const test = ava.serial
const names = ['a', 'b', 'c']
const backends = await Promise.all(names.map((name) => Backend.start((socket) => socket.write(name))))
const [a, b, c] = backends.map(({ port }) => port) as [number, number, number]
const proxies = { net: await TestProxy.start(2, { transport: 'net' }), auto: await TestProxy.start(2) }

test.after.always(async () => {
  for (const proxy of Object.values(proxies)) await proxy.stop()
  for (const backend of backends) await backend.close()
})

/** The member that responds; empty if the client is refused. */
async function memberOf(client: Client | TlsClient, data: Buffer | string = 'hello'): Promise<string> {
  client.socket.write(data)
  await until('a response', () => client.text !== '' || client.closed)
  client.close()
  return client.text.slice(0, 1)
}

async function udpSocket(
  t: ExecutionContext,
  isEcho: boolean,
): Promise<{ socket: Socket; port: number; senders: number[] }> {
  const senders: number[] = []
  const socket: Socket = createSocket('udp4', (data, { port }) => {
    senders.push(port)
    if (isEcho) socket.send(data, port, '127.0.0.1')
  })
  t.teardown(() => socket.close())
  await once(socket.bind(0, '127.0.0.1'), 'listening')
  return { socket, port: socket.address().port, senders }
}

for (const [transport, proxy] of Object.entries(proxies)) {
  const routed = (listener: object): object => ({
    haechi: 1,
    pools: names.map((name, i) => ({ name, members: [{ name, address: '127.0.0.1', port: backends[i]!.port }] })),
    listeners: [{ name: 'db', address: '127.0.0.1', port: proxy.port, protocol: 'tcp', ...listener }],
  })
  const from = (source: string): Promise<string> => memberOf(new Client(proxy.port, '127.0.0.1', source))
  const rdp = (cookie: string): Promise<string> => memberOf(proxy.client(), rdpRequest(cookie))

  test(`${transport}: the first route with the client’s source chooses the pool, and follows changes`, async (t) => {
    const routes = [
      { name: 'one', match: { sources: ['127.0.1.1'] }, pool: 'a', rateLimit: { requests: 1, per: '1h' } },
      { name: 'net', match: { sources: ['127.0.1.0/24'] }, pool: 'b' },
    ]
    const document = await proxy.apply(routed({ routes }))
    t.deepEqual(await Promise.all(['127.0.1.1', '127.0.1.2', '127.0.2.1'].map(from)), ['a', 'b', ''])
    t.is(await from('127.0.1.1'), '', 'the route’s rate limit')
    const question = { method: 'GET', target: '/', host: 'db', headers: [], source: '127.0.1.2' }
    t.like(explainRoute(revisionOf(document), document.listeners[0]!, question), {
      route: 'net',
      routes: [{ fails: ['sources'] }],
    })
    await proxy.apply(routed({ name: 'renamed', routes: routes.toReversed(), pool: 'c' }))
    t.deepEqual(await Promise.all(['127.0.1.1', '127.0.2.1'].map(from)), ['b', 'c'])
    await proxy.apply(routed({ name: 'renamed', pool: 'c' }))
    t.is(await from('127.0.1.1'), 'c')
  })

  test(`${transport}: routes see the source and port of a PROXY header`, async (t) => {
    const routes = [{ name: 'r', match: { sources: ['2001:db8::/32'], ports: [25] }, pool: 'a' }]
    await proxy.apply(routed({ routes, pool: 'b', proxyProtocol: 'accept' }))
    t.is(await memberOf(proxy.client(), 'PROXY TCP6 2001:db8::1 ::1 9 25\r\nhello'), 'a')
    t.is(await memberOf(proxy.client(), 'PROXY TCP6 2001:db8::1 ::1 9 26\r\nhello'), 'b')
  })

  test(`${transport}: routes match the SNI after termination, also of a resumed session`, async (t) => {
    await proxy.proxy.setTlsMaterial(await materialOf())
    const routes = [
      { name: 'elsewhere', hosts: ['one.test'], match: { sources: ['10.0.0.0/8'] }, pool: 'b' },
      { name: 'one', hosts: ['one.test'], pool: 'a' },
      { name: 'wild', hosts: ['*.wild.test', 'one.test'], match: { sources: ['127.0.0.1'] }, pool: 'b' },
    ]
    await proxy.apply(routed({ routes, pool: 'c', tls: { certificates: Object.keys(pairs) } }))
    for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
      for (const [servername, member] of Object.entries({ 'ONE.test': 'a', 'x.wild.test': 'b', 'two.test': 'c' })) {
        const first = new TlsClient(proxy.port, { servername, maxVersion })
        t.is(await memberOf(first), member)
        t.is(await memberOf(new TlsClient(proxy.port, { servername, maxVersion, session: first.session })), member)
      }
    }
  })

  test(`${transport}: strict SNI admits a resumed TLS 1.2 session, but only with a known name`, async (t) => {
    await proxy.proxy.setTlsMaterial(await materialOf())
    await proxy.apply(routed({ pool: 'a', tls: { certificates: ['one'], strictSni: true } }))
    const options = { maxVersion: 'TLSv1.2', rejectUnauthorized: false } as const
    const first = new TlsClient(proxy.port, options)
    t.is(await memberOf(first), 'a')
    for (const [servername, member] of Object.entries({ 'one.test': 'a', 'two.test': '', '': '' }))
      t.is(await memberOf(new TlsClient(proxy.port, { ...options, servername, session: first.session })), member)
  })

  test(`${transport}: an RDP user stays on one member, and on its replacement`, async (t) => {
    const listener = { protocol: 'tcp', requestHeadTimeout: '1s' }
    await proxy.apply(proxy.document([a, b], { listener, pool: { persistence: { type: 'rdp-cookie' } } }))
    const [kim, lee] = [await rdp('mstshash=kim'), await rdp('mstshash=lee')]
    t.not(kim, lee)
    for (let i = 0; i < 8; i++) t.is(await rdp('mstshash=KIM'), kim)
    const request = rdpRequest('mstshash=lee')
    const split = proxy.client()
    split.socket.write(request.subarray(0, 20))
    t.not(await rdp(loopbackToken(a)), await rdp(loopbackToken(a)), 'tokens are off')
    t.is(await memberOf(split, request.subarray(20)), lee)
    t.is(backends[names.indexOf(lee)]!.received.at(-1), request.toString('latin1'))
    t.not(await memberOf(proxy.client(), '\x03'), '', 'an incomplete request is balanced after the timeout')
    for (const health of ['down', 'up'] as const) {
      proxy.proxy.setMemberHealth('web', kim === 'a' ? 'm1' : 'm2', health)
      t.is(await rdp('mstshash=kim'), lee)
    }
  })

  test(`${transport}: an RDP routing token can name only an available member`, async (t) => {
    await proxy.apply(proxy.document([a, b], { listener: { protocol: 'tcp' }, pool: { rdpRoutingToken: true } }))
    for (let i = 0; i < 4; i++) t.is(await rdp(loopbackToken(b)), 'b')
    t.regex(await rdp(loopbackToken(c)), /[ab]/)
    proxy.proxy.setMemberHealth('web', 'm2', 'down')
    t.is(await rdp(loopbackToken(b)), 'a')
  })

  test(`${transport}: one sender’s datagrams follow the weights, with one socket per member`, async (t) => {
    const members = [await udpSocket(t, true), await udpSocket(t, true)]
    const client = await udpSocket(t, false)
    const apply = (udpBalance: string): Promise<unknown> =>
      proxy.apply(
        proxy.document(
          members.map(({ port }) => port),
          { listener: { protocol: 'udp', udpBalance }, member: (i) => ({ weight: 1 + 2 * i }) },
        ),
      )
    const send = async (count: number): Promise<number[]> => {
      for (const { senders } of members) senders.length = 0
      for (let i = 0; i < count; i++) {
        client.socket.send('<14>line', proxy.port, '127.0.0.1')
        await once(client.socket, 'message')
      }
      return members.map(({ senders }) => senders.length)
    }
    await apply('datagram')
    t.deepEqual(await send(200), [50, 150])
    t.is(new Set(members.flatMap(({ senders }) => senders)).size, 2)
    proxy.proxy.setMemberHealth('web', 'm2', 'down')
    t.deepEqual(await send(20), [20, 0])
    await apply('session')
    t.true((await send(20)).includes(20))
  })

  test(`${transport}: requests wait for a full Unix backlog, up to the connect timeout`, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'haechi-backlog-'))
    const path = join(directory, 'app.sock')
    // The server accepts nothing until it gets a byte on its standard input.
    const source = `http.createServer((q, a) => a.end('ok')).listen({ path: process.argv[1], backlog: 1 }, () => {
      fs.writeSync(1, 'ready'); fs.readSync(0, Buffer.alloc(1)) })`
    const server = spawn(process.execPath, ['-e', source, path])
    t.teardown(() => {
      server.kill()
      rmSync(directory, { recursive: true })
    })
    await once(server.stdout, 'data')
    const apply = (connectTimeout: string): Promise<unknown> =>
      proxy.apply(
        proxy.document([0], { pool: { connectTimeout }, member: () => ({ name: 'app', address: `unix:${path}` }) }),
      )
    await apply('30s')
    const responses = Array.from({ length: 50 }, () => proxy.once())
    await until('all requests wait', () => proxy.proxy.members()[0]?.active === 50)
    await apply('100ms')
    t.regex(await proxy.once(), /member-connect-timeout/)
    server.stdin.write('\n')
    for (const response of await Promise.all(responses)) t.regex(response, /^HTTP\/1.1 200/)
  })
}
