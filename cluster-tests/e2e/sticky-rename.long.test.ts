/** Sticky pools and their members are renamed on a real cluster with two workers, and then the VIP fails over. */
import { once } from 'node:events'
import { createServer, get, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import test from 'ava'
import type { ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const vip = '127.13.187.100'
const addresses = ['127.13.187.11', '127.13.187.12', '127.13.187.13']
const [serverPort, firstPort] = [18287, 18290]
const types = ['cookie', 'source']
const cluster = new LoopbackCluster('127.13.187.1', undefined, { workers: 2 })
const servers = addresses.map((address) =>
  createServer((_request, response) => response.end(address)).listen(serverPort, address),
)
const listening = Promise.all(servers.map((server) => once(server, 'listening')))

class Visitor {
  /** The server of the first visit. */
  server: string | undefined
  cookie: string | undefined
  readonly #port: number
  readonly #address: string

  constructor(port: number, address: string) {
    this.#port = port
    this.#address = address
  }

  /** @returns what has changed since the first visit */
  visit(when: string): Promise<string[]> {
    return this.#visit().catch((error: Error) => {
      const time = new Date().toISOString()
      throw new Error(`${time} ${when}, ${this.#address} at port ${this.#port}: ${error.message}\n${cluster.log}`)
    })
  }

  async #visit(): Promise<string[]> {
    const headers = this.cookie === undefined ? {} : { cookie: this.cookie }
    const options = { headers, agent: false, localAddress: this.#address, signal: AbortSignal.timeout(10_000) }
    const [response] = (await once(get(`http://${vip}:${this.#port}/`, options), 'response')) as [IncomingMessage]
    const server = await text(response)
    const cookie = response.headers['set-cookie']?.[0]?.split(';')[0] ?? this.cookie
    this.server ??= server
    this.cookie ??= cookie
    if (server === this.server && cookie === this.cookie) return []
    return [`${this.#address} at port ${this.#port}: ${this.server} ${this.cookie}, then ${server} ${cookie}`]
  }
}

const visitors: Visitor[] = []

/** Each round visits in another order, so that round robin cannot pass for persistence. */
async function visitAll(when: string): Promise<string[]> {
  visitors.reverse().push(visitors.shift()!)
  const changes: string[] = []
  for (const visitor of visitors) changes.push(...(await visitor.visit(when)))
  return changes.map((change) => `${when}: ${change}`)
}

async function addVisitors(): Promise<Visitor[][]> {
  const first = visitors.length + 1
  const groups = types.map((_, at) =>
    Array.from({ length: 18 }, (_unused, index) => new Visitor(firstPort + at, `127.13.188.${first + index}`)),
  )
  for (const visitor of groups.flat()) await visitor.visit('at the first visit')
  visitors.push(...groups.flat())
  return groups
}

const isApplied = ({ nodes, revision, vips, pools }: ClusterOverview): boolean =>
  nodes.every(({ role, report }) => role !== 'node' || report?.revisionInForce === revision) &&
  Boolean(vips[0]?.holder) &&
  pools.every(({ up }) => up === addresses.length)

async function apply(pool: string, names: readonly string[]): Promise<ClusterOverview> {
  const members = addresses.map((address, at) => ({ name: names[at], address, port: serverPort }))
  const document = {
    failover: { timing: 'wan' },
    vips: [{ name: 'main', address: vip }],
    pools: types.map((type) => ({ name: `${pool}-${type}`, persistence: { type }, members })),
    listeners: types.map((type, at) => ({ name: type, vip: 'main', port: firstPort + at, pool: `${pool}-${type}` })),
  }
  const { revision } = (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  const { status, body } = await cluster.api('node1', 'PUT', '/config', document, { 'if-match': `"${revision}"` })
  if (status !== 200) throw new Error(JSON.stringify(body))
  return cluster.until('node1', 'the revision', (now) => now.revision > revision && isApplied(now))
}

const served = (): Promise<void> =>
  until('the VIP to respond', async () => {
    const probe = new Visitor(firstPort, '127.13.188.250')
    await probe.visit('as a probe').catch(() => undefined)
    return addresses.includes(probe.server ?? '')
  })

test.after.always(async () => {
  for (const server of servers) server.close().closeAllConnections()
  await cluster.destroy()
})

test('cookie and source visitors keep their servers through renames and a failover', async (t) => {
  t.timeout(300_000)
  await listening
  await cluster.create()
  await apply('shop', ['a', 'b', 'c'])
  await served()
  for (const group of await addVisitors()) t.is(new Set(group.map(({ server }) => server)).size, addresses.length)

  const renames = [
    ['a member', 'shop', ['first', 'b', 'c']],
    ['the pools', 'store', ['first', 'b', 'c']],
    ['the pools, while two members swap names', 'market', ['first', 'c', 'b']],
  ] as const
  for (const [what, pool, names] of renames) {
    let isApplying = true
    const visitDuringChange = async (): Promise<void> => {
      while (isApplying) t.deepEqual(await visitAll(`while renaming ${what}`), [])
    }
    await Promise.all([apply(pool, names).finally(() => (isApplying = false)), visitDuringChange()])
    t.deepEqual(await visitAll(`after renaming ${what}`), [])
    const [withCookies] = await addVisitors()
    t.regex(withCookies![0]!.cookie!, /^haechi-shop-cookie=/)
  }

  const holder = (await cluster.until('node1', 'a holder', isApplied)).vips[0]!.holder
  const other = holder === 'node1' ? 'node2' : 'node1'
  await until('the entries to be replicated', async () => {
    const { body } = await cluster.api<{ total: number }>(other, 'GET', '/sessions?pool=market-source')
    return body.total === visitors.length / types.length
  })
  await cluster.kill(holder)
  await cluster.until(other, 'the failover', ({ vips }) => vips[0]?.holder === other)
  await served()
  t.deepEqual(await visitAll('after the failover'), [])

  await cluster.start(holder)
  await cluster.until(holder, 'the restarted node', isApplied)
  await cluster.stop(other)
  await cluster.until(holder, 'the second failover', ({ vips }) => vips[0]?.holder === holder)
  await served()
  t.deepEqual(await visitAll('on the restarted node'), [])
})
