/** A changed guard holds on connections and tunnels that are already open, and a harmless change ends none. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, type ClientHttp2Session } from 'node:http2'
import test, { type ExecutionContext } from 'ava'
import { freePort } from '../../../../testing/ports.ts'
import { TestAuthority } from '../testing/certificates.ts'
import { Backend, Client, TestProxy, until } from '../testing/proxy.ts'
import { authority, materialOf, pairs, TlsClient, tlsMember } from '../testing/tls.ts'

const [leaver, stayer] = ['127.0.0.9', '127.0.0.8']
const get = 'GET / HTTP/1.1\r\nHost: one.test\r\n\r\n'
const upgrade = 'GET /ws HTTP/1.1\r\nHost: one.test\r\nConnection: upgrade\r\nUpgrade: websocket\r\n'
const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'

async function start(t: ExecutionContext, transport: 'net' | 'io_uring' = 'net') {
  t.timeout(120_000)
  const site = await TestProxy.start(1, { transport })
  const member = await Backend.start((socket, data) => {
    if (/^upgrade:/im.test(data.toString()))
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n')
    else socket.write(data.includes('GET ') ? ok : data)
  })
  t.teardown(async () => void (await Promise.all([site.stop(), member.close()])))
  await site.proxy.setTlsMaterial(await materialOf())
  const open = async (port: number, source: string, first: string): Promise<Client> => {
    const client = new Client(port, '127.0.0.1', source)
    t.teardown(() => client.close())
    t.true(await isServed(client, first))
    return client
  }
  return { site, member, open }
}

async function isServed(client: Client | TlsClient, text = 'ping'): Promise<boolean> {
  const { length } = client.text
  client.socket.write(text)
  await until(
    'a response or the end',
    () => client.text.length > length || client.socket.readableEnded || client.closed,
  )
  return client.text.length > length
}

const statusOf = (session: ClientHttp2Session): Promise<number> =>
  new Promise((resolve) => {
    if (session.closed || session.destroyed) return resolve(0)
    const stream = session.request().on('error', () => undefined)
    stream.on('response', (headers) => resolve(headers[':status']!)).on('close', () => resolve(0))
    stream.resume()
  })

const poolOf = (name: string, port: number): object => ({
  name,
  healthCheck: { type: 'none' },
  members: [{ name, address: '127.0.0.1', port }],
})

for (const [transport, setting] of [
  ['net', 'deny'],
  ['io_uring', 'allow'],
] as const)
  test.serial(`bug: a stricter ${setting} list ends the connections and sessions of its clients only`, async (t) => {
    const { site, member, open } = await start(t, transport)
    const secure = await tlsMember(pairs.one)
    const echo = createSocket('udp4').on('message', (data, from) => echo.send(data, from.port, from.address))
    await once(echo.bind(0, '127.0.0.1'), 'listening')
    t.teardown(() => (echo.close(), secure.close()))
    const ports = { http: site.port, tcp: await freePort(), 'tls-passthrough': await freePort(), udp: await freePort() }
    const memberPorts = {
      http: member.port,
      tcp: member.port,
      'tls-passthrough': secure.port,
      udp: echo.address().port,
    }
    const apply = (...prefixes: string[]): Promise<unknown> =>
      site.apply({
        haechi: 1,
        accessLists: [{ name: 'list', prefixes }],
        pools: Object.entries(memberPorts).map(([name, port]) => poolOf(name, port)),
        listeners: Object.entries(ports).map(([name, port]) => ({
          name,
          protocol: name,
          address: '127.0.0.1',
          port,
          pool: name,
          [setting]: ['list'],
        })),
      })
    const harmless = setting === 'deny' ? [] : [leaver, stayer]
    await apply('192.0.2.1', ...harmless)
    const clientsOf = async (localAddress: string) => {
      const http = await open(ports.http, localAddress, get)
      const tunnels = [
        await open(ports.http, localAddress, `${upgrade}\r\n`),
        await open(ports.tcp, localAddress, 'ping'),
        await new TlsClient(ports['tls-passthrough'], { localAddress } as object).ready(),
      ]
      const udp = createSocket('udp4')
      t.teardown(() => (tunnels[2]!.close(), void udp.close()))
      await once(udp.bind(0, localAddress), 'listening')
      const echoes = async (): Promise<unknown> => (udp.send('ping', ports.udp, '127.0.0.1'), once(udp, 'message'))
      await echoes()
      const areServed = (): Promise<boolean[]> =>
        Promise.all([isServed(http, get), ...tunnels.map((one) => isServed(one))])
      return { http, tunnels, echoes, areServed }
    }
    const [leaving, staying] = [await clientsOf(leaver), await clientsOf(stayer)]
    const udpSessions = (): number => site.proxy.listeners().find(({ name }) => name === 'udp')!.connections

    await apply('192.0.2.2', ...harmless)
    t.deepEqual(await leaving.areServed(), [true, true, true, true])
    t.is(udpSessions(), 2)

    await apply(setting === 'deny' ? leaver : stayer)
    t.false(await isServed(leaving.http, get))
    await until('the tunnels end', () => leaving.tunnels.every(({ socket }) => socket.readableEnded || socket.closed))
    await until('the UDP session ends', () => udpSessions() === 1)
    t.deepEqual(await staying.areServed(), [true, true, true, true])
    await staying.echoes()
  })

test.serial('bug: a revoked certificate or a removed CA gets no further request, and its tunnels end', async (t) => {
  const { site, member } = await start(t)
  const [staff, guests] = [await TestAuthority.create('staff'), await TestAuthority.create('guests')]
  for (const ca of [staff, guests]) ca.revoke('01')
  const trust = async (cas: TestAuthority[], days?: number): Promise<void> => {
    const all = await Promise.all(cas.map((ca) => ca.material(days)))
    const joined = (field: 'certificates' | 'revocations'): string => all.map((one) => one[field]).join('')
    const authorities = [{ name: 'ca', certificates: joined('certificates'), revocations: joined('revocations') }]
    await site.proxy.setTlsMaterial(await materialOf({ authorities }))
  }
  await trust([staff, guests])
  const tcpPort = await freePort()
  const tls = { certificates: ['one'], clientAuth: { mode: 'required', authority: 'ca' } }
  await site.apply({
    haechi: 1,
    pools: [poolOf('web', member.port)],
    listeners: [
      { name: 'web', protocol: 'https', address: '127.0.0.1', port: site.port, pool: 'web', tls },
      { name: 'tcp', protocol: 'tcp', address: '127.0.0.1', port: tcpPort, pool: 'web', tls },
    ],
  })
  const clientsOf = async (ca: TestAuthority) => {
    const { chain: cert, key, serial } = await ca.issue('user', ['user.test'])
    const [http, ...tunnels] = [site.port, site.port, tcpPort].map((port) => new TlsClient(port, { cert, key }))
    const session = connect(`https://127.0.0.1:${site.port}`, { servername: 'one.test', ca: authority.pem, cert, key })
    session.on('error', () => undefined)
    t.teardown(() => [http!, ...tunnels].forEach((one) => one.close()))
    t.teardown(() => session.destroy())
    t.true(await isServed(tunnels[0]!, `${upgrade}\r\n`))
    const requests = async (): Promise<unknown[]> => Promise.all([isServed(http!, get), statusOf(session)])
    const areServed = async (): Promise<unknown[]> => [
      ...(await requests()),
      ...(await Promise.all(tunnels.map((one) => isServed(one)))),
    ]
    t.deepEqual(await areServed(), [true, 200, true, true])
    return { serial, tunnels, requests, areServed }
  }
  const [revoked, guest, staying] = [await clientsOf(staff), await clientsOf(guests), await clientsOf(staff)]

  staff.revoke('02')
  await trust([staff, guests])
  t.deepEqual(await revoked.areServed(), [true, 200, true, true])

  staff.revoke(revoked.serial)
  await trust([staff, guests])
  t.deepEqual(await revoked.requests(), [false, 0])
  await until('the tunnels end', () => revoked.tunnels.every(({ closed }) => closed))
  t.deepEqual(await guest.areServed(), [true, 200, true, true])

  await trust([staff])
  t.deepEqual(await guest.requests(), [false, 0])
  // A list that has expired refuses new clients, but revokes nobody.
  await trust([staff], -0.5)
  t.deepEqual(await staying.areServed(), [true, 200, true, true])
})

test.serial('bug: a connection without a certificate is not served once the listener requires one', async (t) => {
  const { site, member } = await start(t)
  const apply = (mode: string): Promise<unknown> => {
    const tls = { certificates: ['one'], clientAuth: { mode, authority: 'one' } }
    return site.apply(site.document([member.port], { listener: { protocol: 'https', tls } }))
  }
  await apply('optional')
  const client = new TlsClient(site.port)
  t.teardown(() => client.close())
  t.true(await isServed(client, get))
  await apply('required')
  t.false(await isServed(client, get))
})

test.serial('bug: a WebSocket ends when a guard of its route or site refuses its client', async (t) => {
  const { site, member, open } = await start(t)
  const denied = { access: { denySources: [leaver] } }
  const chat = { name: 'chat', paths: ['/ws'], pool: 'web' }
  const sitesWith = (path: object): object => ({ sites: [{ name: 'one', hosts: ['one.test'], paths: [path] }] })
  const apply = (listener: object = {}, more: object = {}): Promise<unknown> =>
    site.apply({
      ...(site.document([member.port], { listener: { routes: [chat], ...listener } }) as object),
      accessLists: [{ name: 'list', prefixes: [leaver] }],
      ...more,
    })
  await apply()
  const staying = await open(site.port, stayer, `${upgrade}\r\n`)
  const refusal = { name: 'refusal', paths: ['/ws'], match: { sources: [leaver] }, respond: { status: 403 } }
  const rules = [{ match: refusal.match, respond: refusal.respond }]
  const behindProxy = { clientAddress: { trusted: [stayer] } }
  const guards: [listener: object, more?: object][] = [
    [denied],
    [{ routes: [{ ...chat, access: { allowSources: [stayer] } }] }],
    [{ routes: [refusal, chat] }],
    [{ rules }],
    [{ routes: [{ ...chat, rules }] }],
    [{}, sitesWith({ path: '/ws', access: { denyLists: ['list'] } })],
    [{ ...behindProxy, deny: ['list'] }],
  ]
  for (const [listener, more] of guards) {
    const isProxied = 'clientAddress' in listener
    await apply(isProxied ? behindProxy : {})
    const leaving = await open(site.port, isProxied ? stayer : leaver, `${upgrade}X-Forwarded-For: ${leaver}\r\n\r\n`)
    await apply(listener, more)
    await leaving.ends()
    t.true(await isServed(staying))
  }
  const harmless: typeof guards = [
    [{ routes: [{ name: 'admin', paths: ['/admin'], respond: { status: 403 } }, chat] }],
    [{ routes: [{ ...chat, access: { maxRequestsPerSource: 1 }, rateLimit: { requests: 1, per: '1h' } }] }],
    [{ routes: [{ name: 'gone', respond: { status: 404 } }] }],
    [{}, sitesWith({ path: '/admin', deny: true })],
    [{}, sitesWith({ path: '/ws', maintenance: {} })],
  ]
  for (const [listener, more] of harmless) {
    await apply(listener, more)
    t.true(await isServed(staying))
  }
  await apply({}, sitesWith({ path: '/ws', deny: true }))
  await staying.ends()
})

test.serial('bug: a TCP connection ends when its route drops its source, also after a rename', async (t) => {
  const { site, member, open } = await start(t)
  const apply = (sources: string[], more: object = {}): Promise<unknown> => {
    const routes = [{ name: 'office', match: { sources }, pool: 'web' }]
    const listener = { name: 'db', protocol: 'tcp', address: '127.0.0.1', port: site.port, routes, ...more }
    const accessLists = [{ name: 'list', prefixes: [stayer] }]
    return site.apply({ haechi: 1, accessLists, pools: [poolOf('web', member.port)], listeners: [listener] })
  }
  await apply([leaver, stayer])
  const [leaving, staying] = [await open(site.port, leaver, 'ping'), await open(site.port, stayer, 'ping')]
  await apply([stayer], { pool: 'web' })
  t.true(await isServed(leaving))
  await apply([stayer])
  await leaving.ends()
  await apply([stayer], { name: 'renamed' })
  t.true(await isServed(staying))
  await apply([stayer], { name: 'renamed', deny: ['list'] })
  await staying.ends()
})
