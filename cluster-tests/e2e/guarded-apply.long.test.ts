/** Guarded and confirmed changes on real nodes under traffic. The tests share one cluster, and run in order. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import test from 'ava'
import type { AlarmsView, ApplyResult, ConfigView, WatchView } from '../../node/api/contract/types.ts'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const cluster = new LoopbackCluster('127.29.84.2')
const [vip, memberAddress, webPort, tcpPort, unusedPort] = ['127.29.84.3', '127.29.84.4', 18_184, 18_185, 18_186]
const sites = ['a', 'b', 'c', 'd', 'noisy']
let node = 'node1'
let served = 0
let isNoisy = false
let load: NodeJS.Timeout | undefined

// All sites have some errors and 404s.
const member = createServer(({ headers }, response) => {
  const fails = ++served % 97 === 0 || (isNoisy && headers.host === 'noisy.example')
  response.writeHead(fails ? 500 : served % 19 === 0 ? 404 : 200, { Connection: 'close' }).end()
})
const second = createServer((request, response) => member.emit('request', request, response))

const get = async <Body>(path: string): Promise<Body> => (await cluster.api(node, 'GET', path)).body as Body
const active = async (): Promise<ConfigurationDocument> => (await get<ConfigView>('/config')).document
const watchOf = async (revision: number) =>
  (await get<WatchView[]>('/config/watches')).find((one) => one.revision === revision)!

function change(query: string, edit: (document: ConfigurationDocument) => unknown): Promise<number> {
  return until('the change is accepted', async () => {
    const { revision, document } = await get<ConfigView>('/config')
    edit(document)
    const { status, body } = await cluster.api(node, 'PUT', `/config?${query}`, document, {
      'if-match': `"${revision}"`,
    })
    if (status !== 200) throw new Error(JSON.stringify(body))
    return (body as ApplyResult).revision
  })
}

const ended = (revision: number): Promise<WatchView> =>
  until(`the watch of revision ${revision} ends`, async () => {
    const watch = await watchOf(revision)
    return watch.state !== 'watching' && watch
  })

test.before(async (t) => {
  t.timeout(300_000)
  for (const server of [member, second]) await once(server.listen(0, memberAddress), 'listening')
  await cluster.create()
  const ports = [member, second].map((server) => (server.address() as AddressInfo).port)
  const pools = [...sites, 'tcp'].map((name) => ({
    name,
    healthCheck: { type: name === 'b' ? 'tcp' : 'none' },
    members: (name === 'b' ? ['m1', 'm2'] : ['m1']).map((one, at) => ({
      name: one,
      address: memberAddress,
      port: ports[at],
    })),
  }))
  const routes = sites.map((name) => ({ name, hosts: [`${name}.example`], pool: name }))
  const listeners = [
    { name: 'web', vip: 'main', port: webPort, routes },
    { name: 'tcp', vip: 'main', port: tcpPort, protocol: 'tcp', pool: 'tcp' },
  ]
  await change('', (document) => Object.assign(document, { vips: [{ name: 'main', address: vip }], pools, listeners }))
  load = setInterval(() => {
    for (const name of [...sites, 'tcp'])
      fetchOnce(`http://${vip}:${name === 'tcp' ? tcpPort : webPort}/`, { headers: { host: `${name}.example` } }).catch(
        () => undefined,
      )
  }, 125)
  await until('there is traffic', () => served > 400)
})

test.after.always(async () => {
  clearInterval(load)
  await cluster.destroy()
  for (const server of [member, second]) server.close().closeAllConnections()
})

test.serial('20 harmless changes are kept, although another site starts to fail', async (t) => {
  t.timeout(300_000)
  const edits: ((document: ConfigurationDocument, at: number) => unknown)[] = [
    ({ pools }, at) => (pools[at]!.members[0]!.weight = 7),
    ({ pools }, at) => (pools[at]!.connectTimeout = '4s'),
    ({ pools }, at) => (pools[at]!.members[0]!.name = 'renamed'),
    ({ listeners }, at) => Object.assign(listeners[0]!.routes[at]!, { compression: {} }),
    ({ listeners }, at) => (listeners[0]!.routes[at]!.name += '-site'),
  ]
  for (const edit of edits) {
    const revisions: number[] = []
    for (const at of [0, 1, 2, 3]) revisions.push(await change('guard=10s', (document) => edit(document, at)))
    isNoisy = !isNoisy
    for (const { state, reason } of await Promise.all(revisions.map(ended))) t.is(state, 'passed', reason)
  }
  isNoisy = false
})

test.serial('a wrong port is rolled back within 30 s, and the CLI and an alarm say why', async (t) => {
  t.timeout(120_000)
  const [before, wrong] = [await active(), await active()]
  wrong.pools[0]!.members[0]!.port = unusedPort
  const file = join(cluster.directory, 'wrong.json')
  writeFileSync(file, JSON.stringify(wrong))
  const { code, output } = await cluster.haechi(
    'node2',
    'config',
    'apply',
    '-f',
    file,
    '--guard',
    '2m',
    '--yes',
    '--accept-effect',
    'all',
  )
  t.is(code, 5, output)
  t.regex(output, /rolled back automatically\. Cause: (route web\/a-site|pool a): /)
  const rollback = await get<ConfigView>('/config?consistency=linearizable')
  const tookMs = rollback.atEpochMs - (await get<ConfigView>(`/config/revisions/${rollback.revision - 1}`)).atEpochMs
  t.log(`${tookMs} ms: ${rollback.comment}`)
  t.true(tookMs < 30_000)
  t.deepEqual(rollback.document, before)
  await until('the alarm is raised', async () =>
    (await get<AlarmsView>('/alarms')).present.some(({ condition }) => condition === 'change-failed'),
  )
})

const faults: Record<string, [(document: ConfigurationDocument) => unknown, RegExp]> = {
  'a wrong port that retries hide': [
    ({ pools }) => (pools[1]!.members[1]!.port = unusedPort),
    /pool b: .*changed members/,
  ],
  'a wrong port behind a TCP listener': [({ pools }) => (pools[5]!.members[0]!.port = unusedPort), /pool tcp: /],
  'a route that refuses one site': [
    ({ listeners }) =>
      listeners[0]!.routes.unshift({ name: 'deny', hosts: ['c.example'], respond: { status: 403 } } as never),
    /route web\/deny: 100% .* 4xx/,
  ],
  'a mistyped host': [({ listeners }) => (listeners[0]!.routes[3]!.hosts = ['typo.example']), /found no route/],
  'a listener on the wrong port': [
    ({ listeners }) => (listeners[1]!.port = unusedPort),
    /listener tcp: its traffic stopped/,
  ],
  'an allow list without the clients': [
    (document) => {
      Object.assign(document, { accessLists: [{ name: 'office', prefixes: ['192.0.2.0/24'] }] })
      document.listeners[1]!.allow = ['office']
    },
    /listener tcp: .* connections were refused/,
  ],
}
for (const [title, [edit, cause]] of Object.entries(faults)) {
  test.serial(`${title} is rolled back`, async (t) => {
    t.timeout(120_000)
    const before = await active()
    const { state, reason } = await ended(await change('guard=30s', edit))
    t.log(reason)
    t.is(state, 'rolled-back')
    t.regex(reason, cause)
    t.deepEqual(await active(), before)
  })
}

test.serial('both kinds survive the loss of the leader, and keep the other changes', async (t) => {
  t.timeout(180_000)
  const { leader } = await cluster.until(node, 'a node leads', (status) => status.leader.startsWith('node'))
  node = leader
  const expected = await active()
  const setWeight =
    (at: number) =>
    ({ pools }: ConfigurationDocument) =>
      (pools[at]!.members[0]!.weight = 9)
  const harmless = await change('guard=20s', setWeight(1))
  const unconfirmed = await change('confirmWithin=20s', setWeight(0))
  const confirmed = await change('confirmWithin=5m', setWeight(3))
  const wrong = await change('guard=2m', ({ pools }) => (pools[2]!.members[0]!.port = unusedPort))
  await cluster.kill(leader)
  node = leader === 'node1' ? 'node2' : 'node1'
  await change('', setWeight(2))
  t.is((await cluster.haechi(node, 'config', 'confirm', String(confirmed))).code, 0)
  const watches = await Promise.all([harmless, unconfirmed, confirmed, wrong].map(ended))
  t.deepEqual(
    watches.map(({ state }) => state),
    ['passed', 'rolled-back', 'confirmed', 'rolled-back'],
  )
  for (const at of [1, 2, 3]) setWeight(at)(expected)
  t.deepEqual(await active(), expected)
})

test.serial('a guard survives the restart of the only running node', async (t) => {
  t.timeout(180_000)
  const revision = await change('guard=2m', ({ pools }) => (pools[3]!.members[0]!.port = unusedPort))
  await cluster.kill(node)
  await cluster.start(node)
  t.is((await ended(revision)).state, 'rolled-back')
})
