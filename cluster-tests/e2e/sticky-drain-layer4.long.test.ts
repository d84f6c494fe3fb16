/** A server with RDP, TCP and UDP clients is drained on a real cluster. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import test from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import type { ServerView } from '../../node/features/servers/api-schemas.ts'
import { rdpRequest } from '../../node/traffic/proxy/testing/rdp.ts'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const [first, second, vip] = ['127.13.167.11', '127.13.167.12', '127.13.167.100']
const ports = { member: 18267, rdp: 18280, tcp: 18281, udp: 18282 }

test('RDP, TCP and UDP clients are counted, keep the server from being drained, and move at the deadline', async (t) => {
  t.timeout(400_000)
  for (const address of [first, second]) {
    const tcp = createServer((socket) => socket.on('error', () => undefined).on('data', () => socket.write(address)))
    const udp = createSocket('udp4').on('message', (_data, from) => udp.send(address, from.port, from.address))
    await Promise.all([
      once(tcp.listen(ports.member, address), 'listening'),
      once(udp.bind(ports.member, address), 'listening'),
    ])
    t.teardown(() => void [tcp.close(), udp.close()])
  }
  const cluster = new LoopbackCluster('127.13.167.1')
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const kinds = { rdp: 'rdp-cookie', tcp: 'source', udp: 'source' }
  const members = [first, second].map((address, at) => ({ name: `server-${at + 1}`, address, port: ports.member }))
  const document = {
    failover: { timing: 'wan' },
    vips: [{ name: 'main', address: vip }],
    servers: [{ address: second, state: 'drain' }],
    pools: Object.entries(kinds).map(([name, type]) => ({
      name,
      members,
      persistence: { type },
      healthCheck: { type: 'none' },
    })),
    listeners: Object.keys(kinds).map((name) => ({
      name,
      vip: 'main',
      port: ports[name],
      protocol: name === 'udp' ? 'udp' : 'tcp',
      pool: name,
    })),
  }
  const { revision } = (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  const applied = await cluster.api('node1', 'PUT', '/config', document, { 'if-match': `"${revision}"` })
  t.is(applied.status, 200, JSON.stringify(applied.body))

  const reply = async (from: Socket | typeof sender, event: string): Promise<string> =>
    String((await once(from, event, { signal: AbortSignal.timeout(5000) }).catch(() => ['']))[0])
  const open = (port: number): Socket => connect(port, vip).on('error', () => undefined)
  const ask = (socket: Socket, user = 'kim'): Promise<string> => {
    socket.write(rdpRequest(`mstshash=${user}`))
    return reply(socket, 'data')
  }
  const askOnce = (port: number, user?: string): Promise<string> => {
    const socket = open(port)
    return ask(socket, user).finally(() => socket.end())
  }
  const sender = createSocket('udp4')
  t.teardown(() => void sender.close())
  const askUdp = (): Promise<string> => {
    sender.send('x', ports.udp, vip)
    return reply(sender, 'message')
  }
  const visit = (): Promise<string[]> =>
    Promise.all([askOnce(ports.rdp, 'kim'), askOnce(ports.rdp, 'lee'), askOnce(ports.tcp), askUdp()])
  const haechi = (line: string) => cluster.haechi('node2', ...line.split(' '))
  const server = async () => (await cluster.api<ServerView>('node2', 'GET', `/servers/${first}`)).body
  const everywhere = (health: string) =>
    cluster.until(
      'node2',
      health,
      ({ nodes, revision: current, pools }) =>
        nodes.every(({ role, report }) => role !== 'node' || report?.revisionInForce === current) &&
        pools.every((pool) => pool.members[0]?.health === health && pool.members[1]?.health === 'up'),
    )

  await until('all pools to respond', async () => (await visit()).every((body) => body === first))
  await haechi(`server enable ${second}`)
  await haechi(`server drain ${first}`)
  await everywhere('draining')
  t.deepEqual(await visit(), [first, first, first, first])
  t.is(await askOnce(ports.rdp, 'park'), second)
  const returning = createSocket('udp4')
  t.teardown(() => void returning.close())
  returning.send('x', ports.udp, vip)
  t.is(await reply(returning, 'message'), first, 'a new UDP session of the same address stays too')
  const desktop = open(ports.rdp)
  t.teardown(() => void desktop.destroy())
  t.is(await ask(desktop), first)
  const { code, output } = await haechi(`server drain ${first} --timeout 5s`)
  t.is(code, 1)
  t.regex(output, /sticky clients: at least 2/)
  t.deepEqual(
    (await server()).members.map(({ drained, active, sticky }) => [drained, active > 0, sticky?.clients]),
    [
      [false, true, 2],
      [false, false, 1],
      [false, true, 1],
    ],
  )

  await haechi(`server drain ${first} --deadline 3s`)
  await everywhere('disabled')
  await until('all clients to move', async () => (await visit()).every((body) => body === second))
  t.is(await ask(desktop), first, 'the open connection stays')
  t.false((await server()).drained)
  desktop.end()
  t.is((await haechi(`server drain ${first} --timeout 30s`)).code, 0)
})
