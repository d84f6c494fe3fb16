/** Changes that harm no client and open no guard pass, although they look like ones that do. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type World } from '../api/testing/api.ts'
import { makeCertificate } from '../traffic/certificates/testing/chain.ts'
import { RequestSamples } from './review/sample/service.ts'
import { recorded } from './review/testing/requests.ts'
import { commandsOn } from './testing/commands.ts'

const members = (host: number, more = {}) => [{ name: `m${host}`, address: `192.0.2.${host}`, port: 80, ...more }]
const web = {
  name: 'front',
  address: '127.0.0.1',
  port: 80,
  deny: ['abusers'],
  pool: 'shop-pool',
  routes: [
    { name: 'hidden', hosts: ['blog.example'], paths: ['/.git'], respond: { status: 403 } },
    {
      name: 'stats',
      hosts: ['blog.example'],
      paths: ['/stats'],
      pool: 'blog-pool',
      access: { allowLists: ['office'] },
    },
    { name: 'shop-route', hosts: ['shop.example'], pool: 'shop-pool' },
    { name: 'blog-route', hosts: ['blog.example'], pool: 'blog-pool', rateLimit: { requests: 1000 } },
  ],
}
const policy = {
  name: 'shop-site',
  hosts: ['shop.example'],
  paths: [{ path: '/admin', access: { allowLists: ['office'] } }],
}
const active = {
  accessLists: [
    { name: 'office', prefixes: ['198.51.100.0/24'] },
    { name: 'abusers', prefixes: ['203.0.113.9/32'] },
  ],
  pools: [
    { name: 'shop-pool', members: members(1) },
    { name: 'blog-pool', members: members(2) },
  ],
  listeners: [web],
  sites: [policy],
}

async function setUp(world: World) {
  const commands = await commandsOn(world, active)
  const samples = world.node.services.get(RequestSamples)
  const endpoint = { address: web.address, port: web.port }
  samples.add(
    ['shop.example', 'blog.example'].flatMap((host) => recorded(20, 'GET /', { host, listener: 'front', endpoint })),
  )
  return { ...commands, samples }
}

const renamed = (...names: string[]): object =>
  JSON.parse(JSON.stringify(active).replaceAll(new RegExp(`"(${names.join('|')})"`, 'g'), '"new-$1"'))

test('no rename is a hard effect, also of objects that another tool manages', async (t) => {
  const { apply, cli, reset } = await setUp(t.context)
  const names = 'shop-pool blog-pool m1 front hidden stats shop-route blog-route shop-site office abusers'.split(' ')
  for (const some of [...names.map((name) => [name]), names]) {
    const { code, text } = await apply(renamed(...some))
    t.is(code, 0, `${some.join()}: ${text}`)
    await reset()
  }
  for (const name of names) {
    await cli('config managers assign git pools/* listeners/* sites/* accessLists/*')
    const { code, text } = await apply(renamed(name), '--dry-run')
    t.is(code, 0, `${name}: ${text}`)
  }
})

test("bug: a complete file may omit another tool's member while its pool keeps a healthy one", async (t) => {
  const { apply, reset } = await setUp(t.context)
  const pools = active.pools.with(0, { name: 'shop-pool', members: [...members(1), ...members(3)] })
  await reset({ ...active, pools }, '--manager git')
  const { code, text } = await apply(active)
  t.is(code, 0, text)
  t.regex(text, /git manages/)
})

test('bug: the change that corrects a wrong port predicts no refusal, and the one that sets it does', async (t) => {
  const { apply, cli, reset } = await setUp(t.context)
  const wrong = { ...active, listeners: [{ ...web, port: 81 }] }
  const { revision } = t.context.node.state()
  t.deepEqual((await apply(wrong)).kinds, ['requests-refused'])
  await reset(wrong)
  const { code, text } = await cli(`config rollback ${revision} --yes`)
  t.is(code, 0, text)
  t.notRegex(text, /unable to connect/)
  t.deepEqual((await apply(wrong)).kinds, ['requests-refused'])
})

test('bug: a renamed listener keeps its sampled requests', async (t) => {
  const { apply, reset } = await setUp(t.context)
  await reset(renamed('front'))
  t.deepEqual((await apply({ ...active, listeners: [{ ...web, name: 'new-front', port: 81 }] })).kinds, [
    'requests-refused',
  ])
})

test('a new site without an available server gets a warning, but a served one may not move there', async (t) => {
  const { apply } = await setUp(t.context)
  const withRoute = (host: string) => ({
    ...active,
    sites: [{ ...policy, hosts: [...new Set(['shop.example', host])] }],
    pools: [...active.pools, { name: 'next', members: members(3, { state: 'disabled' }) }],
    listeners: [{ ...web, routes: [{ name: 'next', hosts: [host], pool: 'next' }, ...web.routes] }],
  })
  t.true((await apply(withRoute('shop.example'))).kinds.includes('pool-down'))
  const { code, text } = await apply(withRoute('new.example'))
  t.is(code, 0, text)
  t.regex(text, /pool next, which has no available member/)
})

test('a new VIP that fits no interface gets a warning, but an existing one may not move there', async (t) => {
  const { cli, apply } = await setUp(t.context)
  const { code, text } = await cli('vip add 2001:db8:64::1 --name spare')
  t.is(code, 0, text)
  t.regex(text, /warning: VIP spare cannot be served/)
  t.deepEqual((await apply({ vips: [{ name: 'spare', address: '2001:db8:65::1' }] }, '--part')).kinds, [
    'vip-without-interface',
  ])
})

test('`listener disable` and a new deny list refuse the clients that they are meant to', async (t) => {
  const { cli, reset, samples } = await setUp(t.context)
  samples.add(recorded(5, 'GET /admin', { listener: 'front', client: '198.51.100.7' }))
  writeFileSync(join(t.context.directory, 'list'), '192.0.2.1\n203.0.113.9\n')
  t.deepEqual((await cli('access-list put office list')).kinds, ['requests-refused'])
  t.deepEqual((await cli('listener disable front --route hidden')).kinds, ['guard-disabled'])
  for (const line of ['access-list put abusers list', 'listener disable front']) {
    const { code, text } = await cli(line)
    t.is(code, 0, text)
    await reset()
  }
})

test('`site access` admits the denied clients that it names, but does not drop a whole restriction', async (t) => {
  const access = { denySources: ['203.0.113.1/32', '203.0.113.2/32'] }
  const { cli } = await commandsOn(t.context, { ...active, sites: [{ ...policy, access }] })
  for (const options of ['--dry-run', '--yes'])
    t.like(await cli(`site access shop.example --remove-deny 203.0.113.1 ${options}`), { code: 0 })
  t.true((await cli('site access shop.example --clear')).kinds.includes('guard-removed'))
})

test('site redirect hides the routes of the site that it redirects', async (t) => {
  const { cli } = await setUp(t.context)
  t.like(await cli('site adopt shop.example --yes'), { code: 0 })
  for (const to of ['blog.example', 'off'])
    t.like(await cli(`site redirect shop.example ${to} --yes`), { code: 0, kinds: [] })
})

test('bug: the ids of refusals stay the same when the shares of many causes change', async (t) => {
  const { apply, samples } = await setUp(t.context)
  const paths = Array.from({ length: 9 }, (_, at) => `/p${at}`)
  const routes = paths.map((path) => ({ name: path.slice(1), paths: [path], respond: { status: 410 } }))
  const draft = { ...active, listeners: [{ ...web, routes: [...routes, ...web.routes] }] }
  for (const path of paths.slice(0, 8)) samples.add(recorded(3, `GET ${path}`, { listener: 'front' }))
  const { ids } = await apply(draft)
  t.true(ids.length > 0)
  samples.add(recorded(50, 'GET /p8', { listener: 'front' }))
  const { code, text } = await apply(draft, `--accept-effect ${ids.join()}`)
  t.is(code, 0, text)
})

test('a guard for a host that nothing serves is refused, unless a default pool serves it', async (t) => {
  const { apply, reset } = await setUp(t.context)
  const mistyped = { name: 'blog', hosts: ['blgo.example'], paths: [{ path: '/admin', deny: true }] }
  t.like(await apply({ sites: [{ ...mistyped, hosts: ['wiki.example'] }] }, '--part --dry-run'), { code: 0 })
  const routed = { ...active, listeners: [{ ...web, pool: undefined }] }
  await reset(routed)
  t.deepEqual((await apply({ sites: [mistyped] }, '--part')).kinds, ['policy-unused'])
  t.like(await apply({ sites: [{ ...mistyped, paths: [], compression: {} }] }, '--part --dry-run'), { code: 0 })
  await reset({ ...routed, sites: [policy, mistyped] })
  t.like(await apply({ sites: [{ ...mistyped, name: 'typo' }] }, '--part --prune blog'), { code: 0 })
})

/** The default pool has served these hosts. Returns a plan that guards some hosts. */
async function guardBeside(world: World, used: readonly string[]) {
  const { apply, samples, ...commands } = await setUp(world)
  samples.add(used.flatMap((host) => recorded(5, 'GET /', { host, listener: 'front' })))
  const guard = (...hosts: string[]) =>
    apply({ sites: [{ name: 'new', hosts, paths: [{ path: '/admin', deny: true }] }] }, '--part --dry-run')
  return { ...commands, guard }
}

test('bug: a default pool hides no guard for a mistyped host', async (t) => {
  const { guard } = await guardBeside(t.context, ['Wiki.example:80', 'a.tenants.example'])
  for (const [typed, meant] of [
    ['blgo.example', 'blog.example'],
    ['bl0g.example', 'blog.example'],
    ['blog.exmple', 'blog.example'],
    ['wikki.example', 'wiki.example'],
    ['*.tenats.example', '*.tenants.example'],
  ] as const) {
    const { kinds, text } = await guard(typed)
    t.deepEqual(kinds, ['policy-unused'], typed)
    t.true(text.includes(`${meant} is served without a guard`), text)
  }
})

test('a guard for a real host passes, although another host has a similar name', async (t) => {
  const used = ['shop1.example', 'store.example', 'de.example', 'api.example', 'web-a.example', 'blogs.example']
  const { guard, cli, reset } = await guardBeside(t.context, used)
  const passes = async (...hosts: string[]): Promise<void> => {
    const { code, text } = await guard(...hosts)
    t.is(code, 0, text)
  }
  for (const host of ['shop2.example', 'store2.example', 'dk.example', 'app.example', 'web-b.example'])
    await passes(host)
  // It has clients; the similar host is guarded already; the similar host is guarded with it.
  await passes('blogs.example')
  await passes('shpo.example')
  await passes('stores.example', 'store.example')

  const { pem, keyPem } = await makeCertificate('stores', { names: ['stores.example'] })
  writeFileSync(join(t.context.directory, 'stores.pem'), pem + keyPem)
  await cli('certificate put stores stores.pem')
  const tls = { certificates: ['stores'] }
  const secure = { name: 'secure', address: '127.0.0.1', port: 443, protocol: 'https', tls, pool: 'shop-pool' }
  await reset({ ...active, listeners: [web, secure] })
  await passes('stores.example')
})

test('bug: the default pool of an HTTPS listener hides no mistyped host that its certificate lacks', async (t) => {
  const { apply, cli, reset } = await setUp(t.context)
  const { pem, keyPem } = await makeCertificate('pay', { names: ['*.pay.example'] })
  writeFileSync(join(t.context.directory, 'pay.pem'), pem + keyPem)
  await cli('certificate put pay pay.pem')
  const tls = { certificates: ['pay'] }
  const pay = { name: 'pay', address: '127.0.0.1', port: 443, protocol: 'https', tls, pool: 'blog-pool' }
  await reset({ ...active, listeners: [{ ...web, pool: undefined }, pay] })
  const guard = (host: string) =>
    apply({ sites: [{ name: 'new', hosts: [host], paths: [{ path: '/admin', deny: true }] }] }, '--part --dry-run')
  t.deepEqual((await guard('blgo.example')).kinds, ['policy-unused'])
  t.like(await guard('www.pay.example'), { code: 0 })
})

test('a route that gets another host while its policy keeps the old one is refused', async (t) => {
  const { apply } = await commandsOn(t.context, { ...active, listeners: [{ ...web, pool: undefined }] })
  const routes = web.routes.map((one) => (one.name === 'shop-route' ? { ...one, hosts: ['store.example'] } : one))
  const { code, text } = await apply({ listeners: [{ ...web, pool: undefined, routes }] }, '--part')
  t.is(code, 1, text)
  const others = routes.filter(({ name }) => name !== 'shop-route')
  t.like(await apply({ listeners: [{ ...web, pool: undefined, routes: others }] }, '--part'), { code: 0 })
})

test("a file that guards a site, but not another site's mount of its servers, is refused", async (t) => {
  const mount = {
    name: 'mount',
    hosts: ['shop.example'],
    paths: ['/blog'],
    pool: 'blog-pool',
    rewrite: { prefix: '/' },
  }
  const routes = [mount, ...web.routes.slice(2, 3), { name: 'blog', hosts: ['blog.example'], pool: 'blog-pool' }]
  const { apply } = await commandsOn(t.context, { ...active, listeners: [{ ...web, routes }] })
  const blog = { name: 'blog', hosts: ['blog.example'], paths: [{ path: '/wp-admin', deny: true }] }
  const { kinds, text } = await apply({ sites: [blog] }, '--part')
  t.deepEqual(kinds, ['guard-bypassed'])
  t.regex(text, /shop\.example\/blog\/wp-admin/)
  const shop = { ...policy, paths: [...policy.paths, { path: '/blog/wp-admin', deny: true }] }
  t.like(await apply({ sites: [blog, shop] }, '--part'), { code: 0 })
})
