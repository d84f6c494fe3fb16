/** The service on two nodes with real proxies. The tests play the VIPs' status. */
import { setTimeout as delay } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import type { VipStatus } from '../../../vip/kernel/types.ts'
import { recheckAfterMs, reportEveryMs } from '../../traffic/proxy/shared/other-nodes.ts'
import { Backend, Client, TestProxy, until } from '../../traffic/proxy/testing/proxy.ts'
import { Peers } from '../peers.ts'
import { ConnectionLimits } from './service.ts'

interface Settings {
  readonly pool?: object
  readonly member?: object
  readonly listener?: object
}

const vip = { name: 'front', address: '127.0.0.1', prefixLength: 8 }
const request = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'
const settle = (): Promise<void> => delay(recheckAfterMs + reportEveryMs)

/** `old` holds the VIP at first. The member never responds, so each request keeps its slot. */
async function startPair(t: ExecutionContext, { pool, member, listener }: Settings) {
  const backend = await Backend.start(() => undefined)
  const all = new Map<string, Peers>()
  const start = async (name: string, state: VipStatus['state']) => {
    const gossip = { isPaused: false, sent: 0 }
    const peers = new Peers({
      otherNodes: () => [...all.keys()].filter((other) => other !== name),
      broadcast(data) {
        gossip.sent++
        for (const other of gossip.isPaused ? [] : peers.otherNodes) all.get(other)!.hear(name, data)
      },
    })
    all.set(name, peers)
    const proxy = await TestProxy.start(1, {
      persistenceSecret: new Uint8Array(32),
      extendTable: (document, table) => service.extendTable(document, table),
    })
    const service: ConnectionLimits = new ConnectionLimits({ peers, proxy: proxy.proxy })
    t.teardown(() => Promise.all([service.stop(), proxy.stop()]))
    const use = (now: VipStatus['state'], drainers: string[] = []): void =>
      service.useVips([{ ...vip, state: now, drainers } as unknown as VipStatus])
    const members = [{ name: 'one', address: '127.0.0.1', port: backend.port, ...member }]
    await proxy.apply({
      vips: [vip],
      pools: [{ name: 'web', healthCheck: { type: 'none' }, members, ...pool }],
      listeners: [{ name: 'web', vip: 'front', port: proxy.port, protocol: 'tcp', pool: 'web', ...listener }],
    })
    use(state)
    const open = (text = request): Client => {
      const client = proxy.client()
      t.teardown(() => client.close())
      client.send(text)
      return client
    }
    return { service, peers, gossip, use, open }
  }
  const [old, next] = [await start('old', 'held'), await start('next', 'released')]
  t.teardown(() => backend.close())
  const serves = (count: number): Promise<unknown> =>
    until(`the member has had ${count} connections`, () => backend.accepted === count)
  /** Leaves two connections on `old`, and moves the VIP. */
  const move = async (text?: string): Promise<Client[]> => {
    const clients = [old.open(text), old.open(text)]
    await serves(2)
    const before = old.gossip.sent
    old.service.everySecond()
    await until('a report', () => old.gossip.sent > before)
    old.use('released')
    next.use('held', ['old'])
    return clients
  }
  return { backend, old, next, serves, move }
}

for (const [name, settings] of Object.entries<Settings>({
  'a member': { member: { maxConnections: 3 } },
  'a member with least-connections': { member: { maxConnections: 3 }, pool: { balance: 'least-connections' } },
  'a pool': { pool: { maxConnections: 3 } },
}))
  test.serial(`maxConnections of ${name} counts the old holder, whose freed slot goes to the queue`, async (t) => {
    const { backend, next, serves, move } = await startPair(t, settings)
    const [kept] = await move()
    for (let i = 0; i < 3; i++) next.open()
    await serves(3)
    await settle()
    t.is(backend.accepted, 3)
    kept!.close()
    await serves(4)
    await settle()
    t.is(backend.accepted, 4)
  })

test.serial('a silent old holder counts by its last report, until it counts as dead', async (t) => {
  const { backend, old, next, serves, move } = await startPair(t, { member: { maxConnections: 2 } })
  await move()
  old.gossip.isPaused = true
  for (let second = 0; second < 30; second++) next.service.everySecond()
  next.open()
  await settle()
  t.is(backend.accepted, 2)
  next.use('held')
  await serves(3)
})

test.serial('the old holder counts the new one, which leaves a slot for its queue', async (t) => {
  const { backend, old, next, serves, move } = await startPair(t, { member: { maxConnections: 3 } })
  await move()
  const served = next.open()
  await serves(3)
  next.open('later')
  await settle()
  old.open('earlier')
  await settle()
  t.is(backend.accepted, 3)
  served.close()
  await until('the next request', () => Boolean(backend.received[3]))
  t.is(backend.received[3], 'earlier')
})

const forwarded = 'GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 192.0.2.1\r\n\r\n'
const behindProxy = { protocol: 'http', clientAddress: { header: 'X-Forwarded-For', trusted: ['127.0.0.0/8'] } }
const isRefused = ({ closed, text }: Client): boolean => closed || text.startsWith('HTTP/1.1 429')

for (const [name, listener, text] of [
  ['maxConnectionsPerSource', { maxConnectionsPerSource: 3 }, request],
  ['maxConnectionsPerSource behind a proxy', { maxConnectionsPerSource: 3, ...behindProxy }, forwarded],
  ['maxRequestsPerSource', { protocol: 'http', access: { maxRequestsPerSource: 3 } }, request],
] as const)
  test.serial(`${name} counts the old holder`, async (t) => {
    const { backend, next, serves, move } = await startPair(t, { listener })
    await move(text)
    next.open(text)
    await serves(3)
    const excess = next.open(text)
    await until('the refusal', () => isRefused(excess))
    t.is(backend.accepted, 3)
    next.use('held')
    for (let i = 0; i < 2; i++) next.open(text)
    await serves(5)
  })

for (const listener of [{ maxConnectionsPerSource: 2 }, { protocol: 'http', access: { maxRequestsPerSource: 2 } }])
  test.serial(`a client at its limit may replace a connection at once: ${JSON.stringify(listener)}`, async (t) => {
    const { backend, next, move } = await startPair(t, { listener })
    const [kept] = await move()
    kept!.socket.resetAndDestroy()
    const client = next.open()
    await until('the result', () => Boolean(backend.received[2]) || isRefused(client))
    t.regex(backend.received[2] ?? '', /^GET \//)
  })

test.serial('bug: a node that has just started learns unchanged counts before it takes over', async (t) => {
  const { backend, old, next, serves } = await startPair(t, { member: { maxConnections: 1 } })
  old.gossip.isPaused = true
  old.open()
  await serves(1)
  await settle()
  old.gossip.isPaused = false
  await settle()
  next.use('held', ['old'])
  next.open()
  await settle()
  t.is(backend.accepted, 1)
})

test.serial('without a limit, a node sends nothing', async (t) => {
  const { old, next, serves } = await startPair(t, {})
  old.open()
  await serves(1)
  await settle()
  t.is(old.gossip.sent + next.gossip.sent, 0)
})

test.serial('a report of another shape is ignored', async (t) => {
  const { backend, old, next, serves } = await startPair(t, { member: { maxConnections: 1 } })
  await until('the first report', () => old.gossip.sent > 0)
  next.use('held', ['old'])
  for (const body of [undefined, { slots: [['web', 'one', 1.5]], sources: [] }, { slots: [['web', 'one', 1]] }])
    old.peers.broadcast('connection-limits', body)
  next.open()
  await serves(1)
  t.is(backend.accepted, 1)
})
