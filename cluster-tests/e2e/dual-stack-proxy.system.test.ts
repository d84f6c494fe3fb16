/** One listener on several addresses, on a real proxy with two workers and each transport. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import ava, { type ExecutionContext } from 'ava'
import { freePort } from '../../testing/ports.ts'
import { WildcardClients } from '../../node/child/placement/wildcard-clients.ts'
import { Backend, Client, TestProxy, until } from '../../node/traffic/proxy/testing/proxy.ts'
import { effectiveOf } from '../../node/config/testing/revisions.ts'

const test = ava.serial
const [a, b, c] = ['127.32.132.1', '127.32.132.2', '127.32.132.3']
const vips = Object.entries({ a, b, c }).map(([name, address]) => ({ name, address }))
const request = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'
const backend = await Backend.answering('ok')
test.after.always(() => backend.close())

class Site {
  readonly proxy: TestProxy
  readonly #t: ExecutionContext
  readonly #clients: WildcardClients

  constructor(t: ExecutionContext, proxy: TestProxy) {
    this.#t = t
    this.proxy = proxy
    this.#clients = new WildcardClients(proxy.proxy)
    t.teardown(() => proxy.stop())
  }

  /** The first listener is named `web`. */
  async apply(listeners: readonly object[], memberPort = backend.port): Promise<void> {
    const base = { port: this.proxy.port, pool: 'web' }
    const named = listeners.map((one, at) => ({ name: at === 0 ? 'web' : 'copy', ...base, ...one }))
    const document = { ...(this.proxy.document([memberPort]) as object), vips, listeners: named }
    this.#clients.configure(effectiveOf(await this.proxy.apply(document)))
  }

  connect(address: string, port = this.proxy.port): Client {
    const client = new Client(port, address, '127.0.0.1')
    this.#t.teardown(() => client.close())
    return client
  }

  /** The status of a request on a new connection. */
  async status(address: string, port?: number): Promise<number> {
    const client = this.connect(address, port)
    return statusOn(client).finally(() => client.close())
  }

  get row() {
    return this.proxy.proxy.listeners()[0]!
  }

  /** By VIP. */
  openConnections(): Record<string, number> {
    return Object.fromEntries(this.#clients.report().wildcardClients?.map((row) => [row.vip, row.connections]) ?? [])
  }
}

/** 0: the connection has ended. */
async function statusOn(client: Client): Promise<number> {
  client.text = ''
  client.send(request)
  await until('a response', () => client.text !== '' || client.closed || client.ended)
  return Number(client.text.slice(9, 12))
}

async function occupy(t: ExecutionContext, address: string, port: number): Promise<() => void> {
  const server = createServer((socket) => socket.destroy()).listen(port, address)
  await once(server, 'listening')
  t.teardown(() => void server.close())
  return () => void server.close()
}

for (const transport of ['net', 'auto'] as const) {
  const start = async (t: ExecutionContext, ...listeners: object[]): Promise<Site> => {
    const site = new Site(t, await TestProxy.start(2, { transport }))
    await site.apply(listeners)
    return site
  }

  test(`${transport}: all addresses share the rate limit and the counters`, async (t) => {
    const site = await start(t, { vips: ['a', 'b'], addresses: ['127.0.0.1'], rateLimit: { requests: 4, per: '1h' } })
    const statuses: number[] = []
    for (const address of [a, b, '127.0.0.1', a, b, '127.0.0.1']) statuses.push(await site.status(address))
    t.deepEqual(statuses, [200, 200, 200, 200, 429, 429])
    t.like(site.proxy.proxy.listeners(), [{ name: 'web', connectionsTotal: 6, requestsTotal: 6, error: '' }])
  })

  test(`${transport}: a client of one address waits for the slot of another address`, async (t) => {
    const site = await start(t, { vips: ['a', 'b'], protocol: 'tcp', maxConnections: 1 })
    const first = site.connect(a)
    t.is(await statusOn(first), 200)
    const waiting = site.status(b)
    await until('the second client waits', () => site.row.waiting === 1)
    first.close()
    t.is(await waiting, 200)
  })

  for (const protocol of ['http', 'tcp'])
    test(`${transport}: ${protocol} connections stay while another address is added and removed`, async (t) => {
      const settings = { protocol, drainTimeout: '100ms' }
      const site = await start(t, { vip: 'a', ...settings })
      const kept = site.connect(a)
      t.is(await statusOn(kept), 200)
      await site.apply([{ vips: ['b', 'a'], ...settings }])
      const leaving = site.connect(b)
      t.deepEqual([await statusOn(kept), await statusOn(leaving)], [200, 200])
      await until(
        'both are counted by VIP',
        () => site.openConnections()['a'] === 1 && site.openConnections()['b'] === 1,
      )
      await site.apply([{ vips: ['a', 'c'], ...settings }])
      await leaving.ends()
      t.deepEqual([await statusOn(kept), await site.status(b), await site.status(c)], [200, 0, 200])
      t.is(site.row.connectionsTotal, 3)
      kept.close()
      await until('its end is counted', () => site.openConnections()['a'] === 0)
    })

  test(`${transport}: a new deny list ends the connections of every address`, async (t) => {
    const site = await start(t, { vips: ['a', 'b'], protocol: 'tcp' })
    const clients = [site.connect(a), site.connect(b)]
    t.deepEqual(await Promise.all(clients.map(statusOn)), [200, 200])
    const listener = { vips: ['a', 'b'], address: undefined, protocol: 'tcp', deny: ['local'] }
    const document = JSON.parse(JSON.stringify(site.proxy.document([backend.port], { listener }))) as object
    await site.proxy.apply({ ...document, vips, accessLists: [{ name: 'local', prefixes: ['127.0.0.1'] }] })
    for (const client of clients) await client.ends()
  })

  test(`${transport}: only held VIPs are open, and losing or handing over one leaves the other alone`, async (t) => {
    const site = await start(t, { vips: ['a', 'b'] })
    await site.proxy.proxy.setHeld([a])
    const kept = site.connect(a)
    t.deepEqual([await statusOn(kept), await site.status(b), site.row.error], [200, 0, ''])
    await site.proxy.proxy.setHeld([a, b])
    const moved = site.connect(b)
    t.is(await statusOn(moved), 200)
    await site.proxy.proxy.finish(2000, [b])
    await moved.ends()
    await site.proxy.proxy.setHeld([a])
    t.deepEqual([await statusOn(kept), await site.status(b)], [200, 0])
  })

  test(`${transport}: a port that is taken on one address is reported for it alone, and opens later`, async (t) => {
    const site = await start(t)
    const release = await occupy(t, b, site.proxy.port)
    await site.apply([{ vips: ['a', 'b'] }])
    t.deepEqual([await site.status(a), site.row.failedAddresses], [200, [b]])
    t.true(site.row.error.includes(b))
    release()
    await until('the retry', () => site.row.error === '')
    t.deepEqual([await site.status(b), site.row.failedAddresses], [200, undefined])
  })

  test(`${transport}: a listener keeps its old port only if the new one is taken on all addresses`, async (t) => {
    const site = await start(t, { vips: ['a', 'b'] })
    const port = await freePort()
    const [release] = [await occupy(t, a, port), await occupy(t, b, port)]
    await site.apply([{ vips: ['a', 'b'], port }])
    t.deepEqual([await site.status(a), await site.status(b), site.row.failedAddresses], [200, 200, [a, b]])
    release()
    await until('the retry', () => site.row.failedAddresses?.length === 1)
    await until('the move on all workers', async () => (await site.status(a)) === 0)
    t.deepEqual([await site.status(a, port), site.row.failedAddresses], [200, [b]])
  })

  test(`${transport}: merging two listeners and splitting them again refuses no client`, async (t) => {
    const copies = [{ vip: 'a' }, { vip: 'b' }]
    const site = await start(t, ...copies)
    const statuses = new Set<number>()
    const state = { isChanging: true }
    const load = async (address: string): Promise<void> => {
      while (state.isChanging) statuses.add(await site.status(address))
    }
    const loads = [a, b, b].map(load)
    for (let round = 0; round < 20; round++) {
      await site.apply(round % 2 === 0 ? [{ vips: ['a', 'b'] }] : copies)
      statuses.add(await site.status(b))
    }
    state.isChanging = false
    await Promise.all(loads)
    t.deepEqual([...statuses], [200])
  })

  test(`${transport}: each UDP address replies as itself, and keeps its sessions when another is removed`, async (t) => {
    const [member, client] = [createSocket('udp4').bind(0, '127.0.0.1'), createSocket('udp4').bind(0, '127.0.0.1')]
    t.teardown(() => void (member.close(), client.close()))
    await Promise.all([once(member, 'listening'), once(client, 'listening')])
    member.on('message', (_, from) => member.send(String(from.port), from.port, from.address))
    const site = await start(t)
    const apply = (names: string[]) =>
      site.apply([{ vips: names, protocol: 'udp' }], (member.address() as AddressInfo).port)
    const ask = async (address: string): Promise<{ from: string; session: string }> => {
      client.send('?', site.proxy.port, address)
      const [data, from] = (await once(client, 'message')) as [Buffer, AddressInfo]
      return { from: from.address, session: String(data) }
    }
    await apply(['a'])
    const first = await ask(a)
    await apply(['a', 'b'])
    t.like([await ask(a), await ask(b)], [first, { from: b }])
    await until('both are counted by VIP', () => site.openConnections()['a'] === 1 && site.openConnections()['b'] === 1)
    await apply(['a'])
    t.deepEqual(await ask(a), { from: a, session: first.session })
  })
}
