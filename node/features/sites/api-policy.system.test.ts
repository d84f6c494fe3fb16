/** The site calls over the API, with guards in `sites`, on routes, and moving from one to the other. */
import type { ExecutionContext } from 'ava'
import { call, test } from '../../api/testing/api.ts'
import { atOnce } from '../../base/slices/steps.ts'
import { compareGuards } from '../../changes/exposure/compare.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { maintenanceScopeOf } from '../../config/filters/maintenance.ts'
import { idleSiteSettings } from '../../config/submission/idle-site-settings.ts'
import { commandLevel } from '../../state/level.ts'
import { expandedOf, revisionOf } from '../../config/testing/revisions.ts'

const hosts = ['shop.test']
const site = '/sites/shop.test'
const access = { allowSources: ['10.0.0.0/8'] }
const stricter = { allowSources: ['10.1.0.0/16'] }
const main = { name: 'main', hosts, pool: 'shop' }
const deny = { name: 'no-git', hosts, paths: ['/.git'], respond: { status: 404 } }
/** What a release stored to extend the access list of `main` to unknown hosts. */
const storedCopy = {
  name: 'unknown-hosts-shop-test',
  description: 'Extends access of shop.test to unknown hosts.',
  pool: 'shop',
  access,
}
const pools = ['shop', 'blog'].map((name, at) => ({
  name,
  members: [{ name: 'a', address: `192.0.2.${at + 1}`, port: 80 }],
}))
const web = (routes: object[], fields = {}) => ({ name: 'web', address: '127.0.0.1', port: 8080, routes, ...fields })
const secondAddress = { addAddress: { httpPort: 8081 } }

async function start({ context }: ExecutionContext<any>, sections: object) {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await context.node.submit({
    kind: 'raise-level',
    actor: { name: 'system', from: '', node: 'n1' },
    to: commandLevel,
    support,
  })
  const token = await context.token('administrator')
  const config = async () => (await call(context.api, 'GET', '/config', { token })).body
  const send = async (method: string, path: string, body?: object) => {
    const headers = { 'if-match': `"${(await config()).revision}"` }
    const response = await call(context.api, method, path, { token, body, headers })
    if (response.status !== 200) throw new Error(JSON.stringify(response.body))
    return response.body
  }
  await send('PUT', '/config', { pools, accessLists: [{ name: 'office', prefixes: ['10.0.0.0/8'] }], ...sections })
  const stored = async (): Promise<ConfigurationDocument> => (await config()).document
  const expanded = async () => expandedOf(await stored())
  return { send, stored, expanded, before: await stored() }
}

test('requests set guards, and end them without a trace', async (t) => {
  const { send, stored, before } = await start(t, { listeners: [web([main], { pool: 'shop' })] })
  const rules = [{ path: '/admin', status: 451 }]
  await send('PATCH', site, { rules })
  await send('PUT', `${site}/maintenance`, { enabled: true, allow: ['10.0.0.1'] })
  t.is((await stored()).sites?.length, 1)
  t.like(await send('GET', `${site}/settings`), { rules, maintenance: { enabled: true, allow: ['10.0.0.1'] } })
  t.like(await send('GET', site), { maintenance: true })
  await send('PUT', `${site}/maintenance`, { enabled: true, allow: [] })
  await send('PUT', `${site}/maintenance`, { enabled: false })
  await t.throwsAsync(send('PATCH', site, { removeRules: ['/admin'] }), { message: /hard-effects.*guard-removed/ })
  await send('PATCH', site, { removeRules: ['/admin'], bypass: ['shop-test-admin'] })
  t.deepEqual(await stored(), before)
})

test('a path is refused and opened beside the stored copies of a release', async (t) => {
  const listeners = [web([{ ...main, access }, storedCopy], { pool: 'shop' })]
  const { send, stored } = await start(t, { listeners })
  await send('PATCH', site, { rules: [{ path: '/old', status: 403 }] })
  const before = await stored()
  await send('PATCH', site, { rules: [{ path: '/extra', status: 403 }] })
  const { opened, closed } = atOnce(compareGuards(revisionOf(before), revisionOf(await stored())))
  t.deepEqual(opened, [])
  for (const host of ['shop.test', '127.0.0.1'])
    t.true(
      closed.some(({ url }) => url.startsWith(`http://${host}:8080/extra`)),
      host,
    )
  await send('PATCH', site, { removeRules: ['/extra'], bypass: ['shop-test-extra'] })
  t.deepEqual(await stored(), before)
})

const withRefusals = {
  sites: [{ name: 'shop', hosts, paths: ['/admin', '/new'].map((path) => ({ path, deny: true })) }],
  listeners: [web([main], { pool: 'shop' })],
}

test('bug: after new servers, the old ones behind the default pool keep the refused paths, but get no maintenance', async (t) => {
  const { send, stored, before } = await start(t, withRefusals)
  await send('POST', `${site}/adopt`)
  const moveTo = (server: string) => send('PATCH', site, { servers: [server] })
  t.regex((await moveTo('192.0.2.7:80')).results.join(), /old servers in pool shop/)
  await moveTo('192.0.2.8:80')
  await send('PUT', `${site}/maintenance`, { enabled: true })
  const { opened, closed } = atOnce(compareGuards(revisionOf(before), revisionOf(await stored())))
  t.deepEqual([opened, closed.map(({ host }) => host)], [[], hosts])
  await send('PUT', `${site}/maintenance`, { enabled: false })
  await send('PATCH', site, { rules: [{ path: '/x', status: 403 }] })
  const refused = atOnce(compareGuards(revisionOf(before), revisionOf(await stored()))).closed
  t.true(refused.some(({ url }) => url.startsWith('http://127.0.0.1:8080/x')))
  await send('PATCH', site, { removeRules: ['/x'], bypass: ['shop-test-x'] })
  await moveTo('192.0.2.1:80')
  t.like((await stored()).sites, [{ ...before.sites![0], formerPools: undefined }])
})

test('bug: a file is a hard effect if the old servers would serve a refused path by IP address', async (t) => {
  const { send, stored } = await start(t, withRefusals)
  const move = (fields: object) =>
    send('PUT', '/config', {
      pools,
      sites: [{ ...withRefusals.sites[0], ...fields }],
      listeners: [web([{ ...main, pool: 'blog' }], { pool: 'shop' })],
    })
  const message = /hard-effects.*127\.0\.0\.1:8080\/admin would be served without/
  await t.throwsAsync(move({}), { message })
  await move({ formerPools: ['shop'] })
  await t.throwsAsync(move({}), { message })
  await move({ formerPools: ['shop', 'typo'] })
  t.like(idleSiteSettings(await stored()), [{ field: '/sites/0/formerPools/1' }])
})

test('bug: removing a site is a hard effect if its servers would serve a refused path by IP address', async (t) => {
  const { send } = await start(t, withRefusals)
  await send('POST', `${site}/adopt`)
  await t.throwsAsync(send('DELETE', site), { message: /hard-effects.*:8080\/admin/ })
})

test('a rule below a refused path needs a confirmation, and its exception goes with it', async (t) => {
  const sites = [{ name: 'shop', hosts, paths: [{ path: '/api', deny: true }] }]
  const { send, stored, before } = await start(t, { sites, listeners: [web([main])] })
  const rules = [{ path: '/api/public', pool: 'blog' }]
  await send('POST', `${site}/adopt`)
  await t.throwsAsync(send('PATCH', site, { rules }), { message: /hard-effects.*guard-removed/ })
  await send('PATCH', site, { rules, bypass: ['shop-test-api'] })
  t.like((await stored()).sites![0]!.paths![1], { path: '/api/public', except: ['deny'] })
  await send('PATCH', site, { removeRules: ['/api/public'] })
  t.deepEqual((await stored()).sites![0]!.paths, before.sites![0]!.paths)
})

test('access to a path and to the site are separate lists, and the last allowed client cannot be removed', async (t) => {
  const { send, stored, before } = await start(t, { listeners: [web([main])] })
  const put = (body: object) => send('PUT', `${site}/access`, body)
  await put({ path: '/admin/', allow: ['office', '192.0.2.9/32'] })
  await put({ deny: ['203.0.113.7'] })
  await put({ path: '/Admin', removeAllow: ['192.0.2.9'] })
  t.deepEqual((await send('GET', `${site}/settings`)).access, [
    { path: '/', allow: [], deny: ['203.0.113.7'] },
    { path: '/admin', allow: ['office'], deny: [] },
  ])
  await t.throwsAsync(put({ path: '/admin', removeAllow: ['office'] }), { message: /lastAllowed/ })
  await t.throwsAsync(put({ allow: ['ofice'], deny: ['10.0.0/8'] }), { message: /allow\/0.*deny\/0/ })
  for (const path of ['/', '/admin']) await send('PUT', `${site}/access?accept=all`, { path, clear: true })
  t.deepEqual(await stored(), before)
})

test('the hosts of an entry are one site, and a name that leaves it for other servers gets no route', async (t) => {
  const sites = [{ name: 'shop', hosts: [...hosts, 'www.test'], access, maintenance: {} }]
  const { send, stored, before } = await start(t, {
    sites,
    listeners: [web([{ ...main, hosts: sites[0]!.hosts }], { pool: 'blog' })],
  })
  t.like(await send('GET', '/sites'), [{ host: 'shop.test' }, { host: 'www.test', aliasOf: 'shop.test' }])
  t.deepEqual(maintenanceScopeOf(before), { sites: new Set(sites[0]!.hosts), pools: new Set(['shop']) })
  await send('POST', `${site}/adopt`)
  await send('PATCH', site, { hosts: [...hosts, 'new.test'] })
  t.like(await stored(), {
    sites: [{ hosts: [...hosts, 'new.test'] }],
    listeners: [{ pool: 'blog', routes: [undefined] }],
  })
  await send('DELETE', `${site}?accept=all`)
  t.is((await stored()).sites, undefined)
})

test('bug: a second port keeps the guards of its routes, and gets the new servers too', async (t) => {
  const rateLimit = { requests: 5 }
  const listeners = [web([deny, { ...main, rateLimit }])]
  const { send, expanded } = await start(t, { listeners })
  await send('POST', `${site}/adopt`)
  await send('PATCH', site, secondAddress)
  await send('PATCH', site, { servers: ['192.0.2.7'] })
  const document = await expanded()
  t.like(document.sites, [{ rateLimit, paths: [{ path: '/.git', deny: true, status: 404 }], listeners: undefined }])
  t.like(document.listeners[1], { port: 8081, routes: [{ pool: 'shop' }] })
  t.like(document.pools.find(({ name }) => name === 'shop')!.members, [{ address: '192.0.2.7' }, undefined])
})

test('a further listener that lacks the guards of the first is a hard effect', async (t) => {
  const { send } = await start(t, { listeners: [web([main], { access }), web([], { name: 'second', port: 8081 })] })
  await send('POST', `${site}/adopt`)
  await t.throwsAsync(send('PATCH', site, secondAddress), { message: /hard-effects.*guard-bypassed/ })
  await send('PATCH', site, { ...secondAddress, bypass: ['web'] })
})

test('a stored copy stays as it is, so a stricter guard on its route is a hard effect', async (t) => {
  const withCopy = (route: object) => ({ pools, listeners: [web([route, storedCopy], { pool: 'shop' })] })
  const { send } = await start(t, withCopy({ ...main, access }))
  await t.throwsAsync(send('PUT', '/config', withCopy({ ...main, access: stricter })), {
    message: /hard-effects.*127\.0\.0\.1:8080/,
  })
  await send('PUT', '/config', withCopy({ ...main, access: { allowSources: [...access.allowSources, '192.0.2.9'] } }))
})

test('adoption moves guards and copies in one revision, and lists what stays', async (t) => {
  const routes = [
    deny,
    { ...deny, name: 'no-trace', paths: [], match: { methods: ['TRACE'] } },
    { ...main, name: 'admin', paths: ['/admin'], access: stricter },
    { ...main, access },
    storedCopy,
  ]
  const { send, stored } = await start(t, { listeners: [web(routes, { pool: 'shop' })] })
  t.like(await send('GET', `${site}/settings`), { isEntry: false, adoptable: 2 })
  const preview = await send('GET', `${site}/adoption`)
  t.deepEqual(preview.warnings, [
    'Route no-trace of listener web keeps deny: path prefixes cannot express the conditions of the routes.',
  ])
  t.like(await send('POST', `${site}/adopt`), { revision: preview.revision + 1 })
  const { sites, listeners } = await stored()
  t.like(sites, [
    {
      hosts,
      access,
      paths: [
        { except: ['access'], access: stricter },
        { deny: true, status: 404 },
      ],
    },
  ])
  t.false(listeners[0]!.routes.some((route) => route.access !== undefined || route.name === storedCopy.name))
  t.like(await send('POST', '/site-adoption'), { changed: false })
  await send('PATCH', site, { removeRules: ['/.git'], bypass: ['shop-test-git'] })
})

test('adoption keeps an open path open, and leaves a guard that replaces that of the listener', async (t) => {
  const routes = [
    { ...main, name: 'hooks', paths: ['/hooks'] },
    { ...main, access },
  ]
  const blog = web([{ name: 'blog', hosts: ['blog.test'], pool: 'blog', access }], {
    name: 'b',
    port: 8081,
    access: stricter,
  })
  const { send, stored, before } = await start(t, { listeners: [web(routes), blog] })
  t.like(await send('GET', '/site-adoption'), {
    warnings: [
      'Route blog of listener b keeps access: it replaces a setting of the listener, which a site policy cannot do.',
    ],
  })
  await send('POST', '/site-adoption')
  t.like((await stored()).sites, [
    { access, paths: [{ path: '/hooks', except: ['access'] }] },
    { access: undefined, routes: [{ access }] },
  ])
  t.deepEqual((await stored()).listeners[1]!.access, before.listeners[1]!.access)
})
