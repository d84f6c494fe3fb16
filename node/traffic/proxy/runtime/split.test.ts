/** Splits between sticky pools, through a real proxy. Pool `a` has servers 0 and 1, and pool `b` has 2 and 3. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect } from 'node:tls'
import ava from 'ava'
import { Backend, Client, until } from '../testing/proxy.ts'
import { rdpRequest } from '../testing/rdp.ts'
import { httpPersistence, serversOf, StickySite } from '../testing/sticky-site.ts'

const test = ava.serial
const site = await StickySite.start()

test.beforeEach(() => site.reset())
test.after.always(() => site.stop())

const shares = (a: number, b: number) => [
  { pool: 'a', weight: a },
  { pool: 'b', weight: b },
]
const inB = (servers: number[]): number => servers.filter((server) => server >= 2).length

function setup(persistence: object) {
  const pools = [site.pool('a', { m1: 0, m2: 1 }, { persistence }), site.pool('b', { m1: 2, m2: 3 }, { persistence })]
  const route = (fields: object, before: object[] = []) =>
    site.apply(pools, { routes: [...before, { name: 'main', ...fields }] })
  const split = (a: number, b: number, before?: object[]) => route({ pools: shares(a, b) }, before)
  const setHealth = (pool: string, member: string, health) => site.proxy.proxy.setMemberHealth(pool, member, health)
  return { route, split, setHealth }
}

for (const [kind, persistence] of Object.entries(httpPersistence))
  test(`${kind}: visitors stay through a canary, only new ones take turns, and weight 0 moves them for good`, async (t) => {
    const { route, split } = setup(persistence)
    await route({ pool: 'a' })
    const old = site.visitors(4)
    const first = await serversOf(old)
    await split(1, 3)
    const fresh = site.visitors(8)
    const placed: number[] = []
    for (const visitor of fresh) {
      placed.push(await visitor.click())
      t.is(await old[0]!.click(), first[0]!)
    }
    t.is(inB(placed), 6)
    const all = [...old, ...fresh]
    for (const weight of [1, 99]) {
      await split(100 - weight, weight)
      t.deepEqual(await serversOf(all), [...first, ...placed])
    }
    for (const [ended, resumed] of [
      [shares(1, 0), shares(1, 9)],
      [shares(0, 1), shares(9, 1)],
    ]) {
      await route({ pools: ended })
      const moved = await serversOf(all)
      t.is(inB(moved), ended![1]!.weight * all.length)
      await route({ pools: resumed })
      t.deepEqual(await serversOf(all), moved)
      t.deepEqual(await serversOf(all), moved)
    }
  })

for (const kind of ['cookie', 'source']) {
  test(`${kind}: a draining member keeps its visitors, and those of a failed one stay in their pool while it serves`, async (t) => {
    const { split, setHealth } = setup(httpPersistence[kind]!)
    await split(1, 1)
    const visitors = site.visitors(8)
    const first = await serversOf(visitors)
    setHealth('b', 'm1', 'draining')
    t.deepEqual(await serversOf(visitors), first)
    setHealth('b', 'm1', 'down')
    t.deepEqual(
      await serversOf(visitors),
      first.map((server) => (server === 2 ? 3 : server)),
    )
    setHealth('b', 'm2', 'down')
    await split(999, 1)
    await serversOf(visitors)
    const moved = await serversOf(visitors)
    t.is(inB(moved), 0)
    setHealth('b', 'm2', 'up')
    await split(1, 999)
    t.deepEqual(await serversOf(visitors), moved)
  })

  test(`${kind}: a route that has only the old pool takes nobody out of the canary, and keeps its own visitors`, async (t) => {
    const { split } = setup(httpPersistence[kind]!)
    const reports = [{ name: 'reports', paths: ['/reports'], pool: 'a' }]
    await split(3, 1, reports)
    const visitors = site.visitors(8)
    const [first, firstReports] = [await serversOf(visitors), await serversOf(visitors, '/reports')]
    t.deepEqual(await serversOf(visitors), first)
    await split(0, 1, reports)
    await serversOf(visitors.slice(1))
    t.deepEqual(await serversOf(visitors, '/reports'), firstReports)
  })

  test(`${kind}: a canary that was removed and is added again does not take back its earlier visitors`, async (t) => {
    const { route, split } = setup(httpPersistence[kind]!)
    await split(1, 1)
    const visitors = site.visitors(8)
    await serversOf(visitors)
    await route({ pool: 'a' })
    const moved = await serversOf(visitors)
    for (const weight of [10, 90]) {
      await split(100 - weight, weight)
      t.deepEqual(await serversOf(visitors), moved)
    }
  })
}

test('the entry of a pool that a visitor has left is removed on the other nodes too', async (t) => {
  const { split } = setup({ type: 'source' })
  const [visitor] = site.visitors(1)
  for (const weight of [1, 0]) {
    await split(1 - weight, weight)
    await visitor!.click()
  }
  const removals = () => site.replicated.filter(({ key, ttlMs }) => ttlMs === 0 && key.endsWith(`/${visitor!.address}`))
  await until('the removal', () => removals().length > 0)
  t.like(removals(), [{ key: `b/source/${visitor!.address}` }])
})

test('split: source places new visitors by their address, and a change of weights leaves them there', async (t) => {
  const { route } = setup({ type: 'cookie' })
  await route({ pools: shares(1, 1), split: 'source' })
  const visitors = site.visitors(16)
  const pools = (await serversOf(visitors)).map((server) => server >> 1)
  for (const { cookies } of visitors) cookies.clear()
  const first = await serversOf(visitors)
  t.deepEqual([first.map((server) => server >> 1), new Set(pools).size], [pools, 2])
  await route({ pools: shares(1, 9), split: 'source' })
  t.deepEqual(await serversOf(visitors), first)
})

/** Only a controller's listeners can split UDP and TLS passthrough. */
const managedBy = 'kubernetes/main/gateway/default/web'

/** Each client reaches one server three times, and both pools get clients. */
async function assertSticky(t, ports: number[], persistence: object, listener: object, reach) {
  const pools = ['a', 'b'].map((name, at) => ({
    name,
    persistence,
    healthCheck: { type: 'none' },
    members: [{ name: 'm', address: '127.0.0.1', port: ports[at] }],
  }))
  await site.apply(pools, { ...listener, routes: [{ name: 'main', pools: shares(1, 1), ...listener.routes?.[0] }] })
  const reached: string[] = []
  for (const client of [1, 2, 3, 4]) {
    const servers = new Set<string>()
    for (let i = 0; i < 3; i++) servers.add(await reach(site.proxy.port, client))
    reached.push([...servers].join('+'))
  }
  t.deepEqual(reached.toSorted(), ['0', '0', '1', '1'])
}

async function tcpServers(t, onData = (socket, number: number) => socket.write(`${number}`)): Promise<number[]> {
  const servers = await Promise.all([0, 1].map((number) => Backend.start((socket) => onData(socket, number))))
  t.teardown(() => Promise.all(servers.map((server) => server.close())))
  return servers.map(({ port }) => port)
}

async function greet(port: number, from: string, data: Buffer | string): Promise<string> {
  const client = new Client(port, '127.0.0.1', from)
  client.socket.write(data)
  await until('a response', () => client.text !== '')
  client.close()
  return client.text
}

test('tcp: a split keeps a client address on its server', async (t) => {
  await assertSticky(t, await tcpServers(t), { type: 'source' }, { protocol: 'tcp' }, (port, client) =>
    greet(port, `127.0.1.${client}`, 'hello'),
  )
})

test('rdp-cookie: a split waits for the user name, and keeps the user on its server', async (t) => {
  await assertSticky(t, await tcpServers(t), { type: 'rdp-cookie' }, { protocol: 'tcp' }, (port, client) =>
    greet(port, '127.0.0.1', rdpRequest(`mstshash=user${client}`)),
  )
})

test('tls-passthrough: a split keeps a client address on its server', async (t) => {
  let reached = ''
  const ports = await tcpServers(t, (socket, number) => ((reached = `${number}`), socket.destroy()))
  const listener = { protocol: 'tls-passthrough', managedBy, routes: [{ hosts: ['one.test'] }] }
  await assertSticky(t, ports, { type: 'source' }, listener, async (port, client) => {
    await once(connect({ port, host: '127.0.0.1', localAddress: `127.0.1.${client}`, servername: 'one.test' }), 'error')
    return reached
  })
})

test('udp: a split keeps a client address on its server', async (t) => {
  const open = async (address: string) => {
    const socket = createSocket('udp4').bind(0, address)
    t.teardown(() => void socket.close())
    await once(socket, 'listening')
    return socket
  }
  const servers = [await open('127.0.0.1'), await open('127.0.0.1')]
  for (const [number, server] of servers.entries())
    server.on('message', (_, { port, address }) => server.send(`${number}`, port, address))
  const ports = servers.map((server) => server.address().port)
  await assertSticky(t, ports, { type: 'source' }, { protocol: 'udp', managedBy }, async (port, client) => {
    const socket = await open(`127.0.1.${client}`)
    socket.send('hello', port, '127.0.0.1')
    return String((await once(socket, 'message'))[0])
  })
})
