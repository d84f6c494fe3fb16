/**
 * 20 HTTPS sites under traffic on a real node. Every harmful change to a site with 2 % of the requests is a hard effect
 * or is rolled back, and no harmless one is. The tests share one cluster, and run in order.
 */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { Agent, get as httpsGet } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { createSecureContext } from 'node:tls'
import test from 'ava'
import type { ApplyResult, ConfigView, WatchView } from '../../node/api/contract/types.ts'
import type { ConfigurationDocument, Listener, Pool, Route } from '../../node/config/schema/document.ts'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { untilWith } from '../../testing/until.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const until = untilWith({ timeoutMs: 90_000, everyMs: 500 })
const cluster = new LoopbackCluster('127.29.164.2', ['node1'], { workers: 2 })
const [vip, address, port, unusedPort] = ['127.29.164.3', '127.29.164.4', 18_443, 18_444]
/** Each has 2 of 100 requests per second, and `big` has the rest. */
const small = Array.from({ length: 19 }, (_, at) => `s${at}`)
const sites = [...small, 'big']
const hostOf = (site: string): string => `www.${site}.test`
const authority = await TestAuthority.create('ca')
const secureContext = createSecureContext({ ca: authority.pem })
const agents = new Map(
  sites.map((site) => [
    site,
    new Agent({ keepAlive: true, maxSockets: site === 'big' ? 4 : 8, maxCachedSessions: 0, secureContext }),
  ]),
)
let served = 0
let load: NodeJS.Timeout | undefined

// Working servers have some errors and 404s too.
const working: RequestListener = ({ url = '' }, response) => {
  const status = ++served % 197 === 0 ? 500 : served % 47 === 0 || url.startsWith('/v2') ? 404 : 200
  response.writeHead(url === '/monitor' ? 200 : status).end('welcome')
}
const servers = {
  good: createServer(working),
  spare: createServer(working),
  broken: createServer((_request, response) => response.writeHead(500).end()),
  slow: createServer((_request, response) => void setTimeout(() => response.end('welcome'), 3500).unref()),
  placeholder: createServer((_request, response) => response.end('It works')),
}
const portOf = (name: string): number => (servers[name as keyof typeof servers].address() as AddressInfo).port

interface Site {
  readonly document: ConfigurationDocument
  readonly listener: Listener
  readonly route: Route
  readonly pool: Pool
}
type Edit = (site: Site) => unknown

const get = async <Body>(path: string): Promise<Body> => (await cluster.api<Body>('node1', 'GET', path)).body

async function draft(name: string, edit: Edit): Promise<ConfigView> {
  const view = await get<ConfigView>('/config')
  const { document } = view
  const listener = document.listeners[0]!
  const route = listener.routes.findLast(({ hosts }) => hosts.includes(hostOf(name)))!
  edit({ document, listener, route, pool: document.pools.find((pool) => pool.name.split('-')[0] === name)! })
  return view
}

async function put(
  query: string,
  { revision, document }: { revision: number; document: object },
): Promise<ApplyResult> {
  const { status, body } = await cluster.api<ApplyResult>('node1', 'PUT', `/config?${query}`, document, {
    'if-match': `"${revision}"`,
  })
  if (status !== 200) throw new Error(JSON.stringify(body))
  return body
}

async function fileOf(name: string, edit: Edit): Promise<string> {
  const file = join(cluster.directory, 'draft.json')
  writeFileSync(file, JSON.stringify((await draft(name, edit)).document))
  return file
}

const ended = (revision: number): Promise<WatchView> =>
  until(`the watch of revision ${revision} ends`, async () =>
    (await get<WatchView[]>('/config/watches')).find((one) => one.revision === revision && one.state !== 'watching'),
  )

function send(site: string, path: string, closes = false): Promise<number | undefined> {
  const headers = { host: hostOf(site), ...(closes && { connection: 'close' }) }
  return new Promise((resolve, reject) => {
    httpsGet({ host: vip, port, path, headers, agent: agents.get(site) }, (response) =>
      resolve(response.resume().statusCode),
    ).on('error', reject)
  })
}

function sendTraffic(): void {
  let round = 0
  load = setInterval(() => {
    const path = ++round % 4 === 0 ? '/admin' : '/'
    // The clients of the first site reconnect, so they notice another certificate.
    for (const site of [...small, ...Array.from({ length: 31 }, () => 'big')])
      send(site, path, site === 's0').catch(() => undefined)
  }, 500)
}

test.before(async (t) => {
  t.timeout(300_000)
  for (const server of Object.values(servers)) await once(server.listen(0, address), 'listening')
  await cluster.create()
  await cluster.until('node1', 'it has a configuration', ({ revision }) => revision > 0)
  const staging = await TestAuthority.create('staging')
  const pairs = await Promise.all([
    ...sites.map((site) => authority.issue(site, [hostOf(site), `*.${site}.test`])),
    staging.issue('untrusted', [hostOf('s0')]),
  ])
  for (const { name, chain, key } of pairs) {
    const { status, body } = await cluster.api(
      'node1',
      'PUT',
      `/certificates/${name}`,
      { certificate: chain, key },
      { 'if-none-match': '*' },
    )
    t.true(status < 300, JSON.stringify(body))
  }
  const poolOf = (name: string, ...ports: number[]) => ({
    name,
    healthCheck: { type: ports.includes(unusedPort) ? 'tcp' : 'none' },
    members: ports.map((one, at) => ({ name: `m${at}`, address, port: one })),
  })
  const routes = sites.map((name) => ({ name, hosts: [hostOf(name)], pool: name }))
  const document = {
    vips: [{ name: 'main', address: vip }],
    pools: [
      ...sites.map((name) => poolOf(name, portOf('good'), ...(name === 's18' ? [unusedPort] : []))),
      ...Object.keys(servers).map((name) => poolOf(name, portOf(name))),
      poolOf('down', unusedPort),
    ],
    listeners: [{ name: 'web', vip: 'main', port, protocol: 'https', tls: { certificates: sites }, routes }],
    authProviders: { basic: [{ name: 'staff', users: [{ name: 'kim', password: 'correct horse' }] }] },
    monitors: [
      {
        name: 'content',
        listener: 'web',
        url: `https://${hostOf('s1')}:${port}/monitor`,
        verify: false,
        steps: [{ expectText: 'welcome' }],
      },
    ],
  }
  await put('', { ...(await get<ConfigView>('/config')), document })
  await cluster.until(
    'node1',
    'the VIP is held, and a pool is down',
    ({ vips, pools }) => Boolean(vips[0]?.holder) && pools.at(-1)?.members[0]?.health === 'down',
  )
  await untilWith({ timeoutMs: 30_000, everyMs: 500, retriesErrors: true })('a site responds', () => send('big', '/'))
  for (const site of small) t.is(await send(site, '/monitor'), 200)
  sendTraffic()
  await until('there is a baseline', () => served > 1200)
})

test.after.always(async () => {
  clearInterval(load)
  for (const agent of agents.values()) agent.destroy()
  await cluster.destroy()
  for (const server of Object.values(servers)) server.close().closeAllConnections()
})

const set =
  (fields: object): Edit =>
  ({ route }) =>
    Object.assign(route, fields)
const canary =
  (pool: string): Edit =>
  (site) =>
    set({
      pool: undefined,
      pools: [
        { pool: site.pool.name, weight: 3 },
        { pool, weight: 1 },
      ],
    })(site)
const added =
  (where: 'push' | 'unshift', fields: object): Edit =>
  ({ listener, route, pool }) =>
    listener.routes[where]({ name: `${pool.name}-${listener.routes.length}`, hosts: route.hosts, ...fields } as Route)
const denyAdmin = { paths: ['/admin'], respond: { status: 403 } }
const removeRoute: Edit = ({ listener, route }) => listener.routes.splice(listener.routes.indexOf(route), 1)

const harmless: Edit[] = [
  ({ pool }) => (pool.members[0]!.weight = 7),
  ({ pool }) => (pool.connectTimeout = '4s'),
  ({ pool }) => (pool.members[0]!.name = 'renamed'),
  ({ pool }) => (pool.members[0]!.port = portOf('spare')),
  ({ pool }) => pool.members.push({ ...pool.members[0]!, name: 'added', port: portOf('placeholder') }),
  ({ pool, route }) => (route.pool = pool.name += '-renamed'),
  ({ pool }) => (pool.balance = 'least-connections'),
  ({ listener }) => listener.tls!.certificates.reverse(),
  ({ route }) => (route.name += '-renamed'),
  ({ route }) => route.hosts.push(route.hosts[0]!.replace('www', 'alias')),
  ({ listener }) => listener.maxHeaders++,
  set({ compression: {} }),
  set({ rateLimit: { requests: 1000, per: '1s' } }),
  set({ maxRequestBodyBytes: 1_000_000 }),
  set({ pool: 'spare', pools: undefined }),
  canary('good'),
  added('unshift', { ...denyAdmin, paths: ['/.git'] }),
  added('unshift', { paths: ['/admin'], pool: 'spare' }),
  added('unshift', { paths: ['/old'], redirect: { path: '/' } }),
  (site) => site.listener.routes.push(...(removeRoute(site) as Route[])),
]

test.serial('none of 40 harmless changes is a hard effect or is rolled back', async (t) => {
  t.timeout(300_000)
  const { document } = await get<ConfigView>('/config')
  const changes = [...harmless, ...harmless].map((edit, at) => ({ edit, site: small[at % small.length]! }))
  // Up to 16 guards can run at a time.
  while (changes.length > 0) {
    const revisions: number[] = []
    for (const { site, edit } of changes.splice(0, 14)) {
      const result = await put('guard=15s', await draft(site, edit))
      t.like(result, { changed: true, effects: undefined }, String(edit))
      revisions.push(result.revision)
    }
    for (const revision of revisions) {
      const { state, reason } = await ended(revision)
      t.true(state === 'passed' || state === 'not-assessed', `${state}: ${reason}`)
    }
  }
  await put('', { ...(await get<ConfigView>('/config')), document })
})

const announced: [title: string, edit: Edit, kind: string][] = [
  ['a deny route behind the site', added('push', denyAdmin), 'route-shadowed'],
  ['a route that takes over the site', added('unshift', { pool: 'placeholder' }), 'route-shadowed'],
  ['a removed certificate', ({ listener }) => listener.tls!.certificates.splice(18, 1), 'host-without-certificate'],
  ['a move to a pool that is down', set({ pool: 'down' }), 'pool-down'],
  ['a canary that is down', canary('down'), 'pool-down'],
  ['draining the last healthy member', ({ pool }) => (pool.members[0]!.state = 'drain'), 'pool-empty'],
  ['a weight of 0 for the last healthy member', ({ pool }) => (pool.members[0]!.weight = 0), 'pool-empty'],
  ['a removed route', removeRoute, 'requests-refused'],
  ['a mistyped path', set({ paths: ['/typo'] }), 'requests-refused'],
  ['authentication that clients lack', set({ auth: { provider: 'staff' } }), 'requests-refused'],
  ['maintenance mode', ({ pool }) => Object.assign(pool, { maintenance: { enabled: true } }), 'requests-refused'],
  [
    'a move to a VIP outside all subnets',
    (site) => {
      const { document, listener } = site
      document.vips.push({ ...document.vips[0]!, name: 'new', address: '2001:db8:64::1' })
      document.listeners.push({ ...listener, name: 'new', vip: 'new', routes: removeRoute(site) as Route[] })
    },
    'requests-refused',
  ],
]
for (const [title, edit, kind] of announced)
  test.serial(`${title} is a hard effect`, async (t) => {
    const { effects = [] } = await put('dryRun=true', await draft('s18', edit))
    t.true(
      effects.some((effect) => effect.kind === kind && effect.isHard),
      JSON.stringify(effects),
    )
  })

test.serial('a new host without a certificate is a warning', async (t) => {
  const { effects } = await put('dryRun=true', await draft('s18', ({ route }) => route.hosts.push('other.test')))
  t.like(effects, [{ kind: 'host-without-certificate', isHard: false }])
})

// Each has a site of its own, whose baseline has no failures of an earlier one.
const unforeseen: [title: string, site: string, edit: Edit, cause: RegExp][] = [
  [
    'a certificate that clients do not trust',
    's0',
    ({ listener }) => (listener.tls!.certificates[0] = 'untrusted'),
    /(listener web|route web\/s0): .*failed the handshake/,
  ],
  ['a pool with the wrong content', 's1', set({ pool: 'placeholder' }), /monitor content fails/],
  ['a canary that fails every request', 's2', canary('broken'), /(pool broken|route web\/s2): /],
  ['a slow server', 's3', ({ pool }) => (pool.members[0]!.port = portOf('slow')), /s3: .* took longer than/],
  ['a wrong port', 's4', ({ pool }) => (pool.members[0]!.port = unusedPort), /s4: /],
  ['TLS to a plain server', 's11', ({ pool }) => Object.assign(pool, { tls: { verify: false } }), /s11: /],
  ['a wrong rewrite', 's12', set({ paths: ['/'], rewrite: { prefix: '/v2' } }), /s12: .* 4xx|affected routes/],
]
for (const [title, site, edit, cause] of unforeseen)
  test.serial(`${title} is rolled back within 60 s`, async (t) => {
    t.timeout(120_000)
    const { document } = await get<ConfigView>('/config')
    const { revision } = await put('guard=1m&acceptRefusals=all', await draft(site, edit))
    const { state, reason } = await ended(revision)
    t.is(state, 'rolled-back', reason)
    t.regex(reason, cause)
    const rollback = await get<ConfigView>('/config')
    const tookMs = rollback.atEpochMs - (await get<ConfigView>(`/config/revisions/${revision}`)).atEpochMs
    t.log(`${tookMs} ms: ${reason}`)
    t.true(tookMs < 60_000)
    t.deepEqual(rollback.document, document)
  })

test.serial(
  'accepted refusals are kept, and the guard of a script expects a deny route but not a missing route',
  async (t) => {
    t.timeout(120_000)
    const apply = async (site: string, edit: Edit, guard: string) =>
      cluster.haechi(
        'node1',
        'config',
        'apply',
        '-f',
        await fileOf(site, edit),
        '--yes',
        '--guard',
        guard,
        '--accept-effect',
        'all',
      )
    const missing = await apply('s13', removeRoute, '1m')
    t.is(missing.code, 5, missing.output)
    const removal = await put('guard=15s&acceptRefusals=all', await draft('s7', removeRoute))
    const denial = await apply('big', added('unshift', denyAdmin), '15s')
    t.is(denial.code, 0, denial.output)
    t.like(await ended(removal.revision), { state: 'passed' })
  },
)

test.serial('bug: member drain fails for the last healthy member, unless that is accepted', async (t) => {
  t.timeout(120_000)
  for (const [expected, ...flags] of [[1], [0, '--accept-effect', 'all']] as const) {
    const { code, output } = await cluster.haechi('node1', 'member', 'drain', 's18/m0', ...flags)
    t.is(code, expected)
    t.regex(output, expected === 1 ? /Pool s18 has no available member left/ : /gets no new clients/)
  }
})
