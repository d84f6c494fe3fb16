/** Which warnings a command prints, and which refusals stop it. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type World } from '../../api/testing/api.ts'
import { runCli } from '../../cli/program.ts'
import { commandLevel } from '../../state/level.ts'
import { RequestSamples } from './sample/service.ts'
import { recorded } from './testing/requests.ts'

const member = (host: number, more = {}) => ({ name: `m${host}`, address: `192.0.2.${host}`, port: 80, ...more })
const authProviders = { basic: [{ name: 'staff', users: [{ name: 'kim', password: 'correct horse' }] }] }
const auth = { provider: 'staff' }

function documentOf({ route = {}, pool = {}, listener = {}, routes = [] as object[], ...sections } = {} as any) {
  const shop = { name: 'shop', hosts: ['shop.example'], pool: 'shop', ...route }
  const blog = { name: 'blog', hosts: ['blog.example'], pool: 'blog' }
  return {
    haechi: 1,
    authProviders,
    pools: [
      { name: 'shop', members: [member(1), member(2)], ...pool },
      { name: 'blog', members: [member(9)] },
    ],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes: [...routes, shop, blog], ...listener }],
    ...sections,
  }
}

async function setUp(world: World, active = documentOf()) {
  const { api, node, directory, token } = world
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const blog = recorded(10, 'GET /', { host: 'blog.example' })
  node.services.get(RequestSamples).add([...recorded(20, 'GET /'), ...recorded(10, 'GET /admin'), ...blog])
  const env = { HOME: directory, HAECHI_SERVER: api.url, HAECHI_TOKEN: await token('administrator') }
  const cli = async (line: string) => {
    let text = ''
    const out = (more: string) => void (text += more)
    return { code: await runCli(line.split(' '), { out, err: out, env, cwd: directory }), text }
  }
  const apply = (document: object, options = '--yes') => {
    writeFileSync(join(directory, 'c.json'), JSON.stringify(document))
    return cli(`config apply -f c.json ${options}`)
  }
  const first = await apply(active, '--yes --accept-effect all')
  if (first.code !== 0) throw new Error(first.text)
  return { cli, apply }
}

const gap = /Not assessed|Not checked/
const sites = [{ name: 'shop', hosts: ['shop.example'], paths: [{ path: '/.git', deny: true }] }]
const hosts = ['shop.example', 'www.shop.example']
const ordinary = {
  'add a member': { pool: { members: [member(1), member(2), member(3)] } },
  'replace a member': { pool: { members: [member(1), member(3)] } },
  'remove a member': { pool: { members: [member(1)] } },
  'drain a member': { pool: { members: [member(1), member(2, { state: 'drain' })] } },
  'change a weight': { pool: { members: [member(1), member(2, { weight: 5 })] } },
  'change the balancing': { pool: { balance: 'least-connections' } },
  'change a timeout': { pool: { connectTimeout: '2s' } },
  'add a health check': { pool: { healthCheck: { type: 'http', path: '/up' } } },
  'add a name': { route: { hosts }, sites: [{ ...sites[0], hosts }] },
  'add a site': { routes: [{ name: 'wiki', hosts: ['wiki.example'], pool: 'blog' }] },
  'add a path': { routes: [{ name: 'api', hosts: ['shop.example'], paths: ['/api'], pool: 'shop' }] },
  'add a redirect': {
    routes: [{ name: 'old', hosts: ['shop.example'], paths: ['/old'], redirect: { status: 301, prefix: '/new' } }],
  },
  'refuse a path': { sites: [{ ...sites[0], paths: [...sites[0]!.paths, { path: '/.env', deny: true }] }] },
  'compress a route': { route: { compression: {} } },
  'compress a site': { sites: [{ ...sites[0], compression: {} }] },
  'limit bodies': { route: { maxRequestBodyBytes: 1_000_000 } },
  'limit headers': { listener: { maxHeaders: 50 } },
  'limit the rate': { route: { rateLimit: { requests: 1000, per: '1s' } } },
  'detect attacks': { route: { waf: { mode: 'detect' } } },
  'add an access list': { accessLists: [{ name: 'office', prefixes: ['198.51.100.0/24'] }] },
}

test('an ordinary apply prints no "Not assessed", and its dry run lists what was not assessed', async (t) => {
  const active = documentOf({ sites })
  const { apply } = await setUp(t.context, active)
  let listed = 0
  for (const [name, change] of Object.entries(ordinary)) {
    const draft = documentOf({ sites, ...change })
    const hasGaps = gap.test((await apply(draft, '--dry-run')).text)
    const { code, text } = await apply(draft)
    t.is(code, 0, `${name}: ${text}`)
    t.notRegex(text, gap, name)
    if (hasGaps) t.notRegex(text, /None of them would be affected/, name)
    listed += Number(hasGaps)
    t.like(await apply(active, '--yes --accept-effect all'), { code: 0 })
  }
  t.log(`${listed} of ${Object.keys(ordinary).length} dry runs list what was not assessed`)
  t.true(listed >= 15)
})

test('an apply still says that a new guard, or the move of a whole pool, was not assessed', async (t) => {
  const { apply } = await setUp(t.context)
  const moved = await apply(documentOf({ pool: { members: [member(1, { port: 81 })] } }))
  t.regex(moved.text, /Not assessed: whether new member addresses respond \(shop\/m1\)/)
  t.regex((await apply(documentOf({ route: { waf: {} } }))).text, /Not assessed for 75 % .*what the WAF blocks/)
})

test('bug: a command starts and ends the maintenance of a site, also of one with a password', async (t) => {
  const { cli } = await setUp(t.context, documentOf({ route: { auth } }))
  const { effects } = JSON.parse((await cli('site maintenance shop.example on --dry-run --json')).text)
  t.like(effects, [{ kind: 'requests-refused', isHard: false, percent: 75 }])
  for (const step of ['on', 'off']) {
    const { code, text } = await cli(`site maintenance shop.example ${step}`)
    t.is(code, 0, text)
    t.notRegex(text, /warning/)
  }
})

const maintenance = { enabled: true }
const places = {
  route: (enabled: boolean, route: object) => documentOf({ route: { ...route, maintenance: { enabled } } }),
  pool: (enabled: boolean, route: object) => documentOf({ route, pool: { maintenance: { enabled } } }),
}
for (const [place, withMaintenance] of Object.entries(places))
  test(`an apply ends the maintenance of a ${place}, but not together with a new refusal`, async (t) => {
    const { apply } = await setUp(t.context, withMaintenance(true, {}))
    t.regex((await apply(withMaintenance(false, { auth }))).text, /because of a hard effect:\n.*would get 401/)
    await apply(withMaintenance(true, { auth }), '--yes --accept-effect all')
    const { code, text } = await apply(withMaintenance(false, { auth }))
    t.is(code, 0, text)
  })

test('the refusals of `site access` and `site rule --status` are no hard effect', async (t) => {
  const { cli } = await setUp(t.context)
  for (const line of ['rule shop.example /admin --status 404', 'access shop.example --deny 192.0.2.1']) {
    const { code, text } = await cli(`site ${line}`)
    t.is(code, 0, text)
  }
})

test('a refused request that would get another refusal is no hard effect, unless it gets 401 now', async (t) => {
  const refusing = (status: number) => documentOf({ route: { pool: undefined, respond: { status } } })
  const { apply } = await setUp(t.context, refusing(403))
  const { code, text } = await apply(refusing(401))
  t.is(code, 0, text)
  t.regex(text, /would get 401 from route shop, instead of being refused by route shop/)
  t.regex((await apply(refusing(404))).text, /because of a hard effect:\n.*would get 404/)
})

test('maintenance that comes with a file is a hard effect, as is the removal of a site that has visitors', async (t) => {
  const { cli, apply } = await setUp(t.context)
  t.regex((await apply(documentOf({ route: { maintenance } }))).text, /because of a hard effect:\n.* 503/)
  await cli('site adopt shop.example --yes')
  t.regex((await cli('site remove shop.example --yes')).text, /because of a hard effect:\n.* 404/)
})

test('bug: a change that the node refuses names --accept-effect, and that id is accepted', async (t) => {
  const { cli } = await setUp(t.context)
  await cli('site adopt shop.example --yes')
  const { code, text } = await cli('site remove shop.example --yes')
  t.is(code, 1)
  t.notRegex(text, /`accept`|`strict`/)
  const [option] = /--accept-effect \S+/.exec(text)!
  t.like(await cli(`site remove shop.example --yes ${option}`), { code: 0 })
})
