/** Adding WAF exclusions through the API. Events of a real cluster are in `cluster-tests/e2e/waf.long.test.ts`. */
import { commandLevel } from '../../state/level.ts'
import { withOffers } from './offers.ts'
import { WafService } from './service/service.ts'
import { call, document, listener, problemOf, putConfig, test } from '../../api/testing/api.ts'

test('an exclusion goes to its route, to the default pool or to the listener, as a revision', async (t) => {
  const { api, node } = t.context
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const route = (name: string, waf?: object): object => ({ name, paths: [`/${name}`], pool: 'web', waf })
  const routes = [route('own', { mode: 'detect' }), route('inherits'), route('off', { enabled: false })]
  const withWaf = (waf: object): object => ({ ...document, listeners: [{ ...listener, routes, waf }] })
  t.regex((await putConfig(t.context, withWaf({ ruleSet: 'crs' }), '"1"')).text, /waf\/ruleSet.*no file named/)
  t.is((await putConfig(t.context, withWaf({}), '"1"')).status, 200)

  const [operator, viewer] = [await t.context.token('operator'), await t.context.token('viewer')]
  const add = (body: object, token = operator) =>
    call(api, 'POST', '/waf/exclusions', {
      token,
      body: { listener: listener.name, exclusion: { rule: 1 }, ...body },
      headers: { 'if-match': `"${node.state().revision}"` },
    })
  const exclusion = { rule: 942_100, path: '/own', target: 'arg:q' }
  t.like((await add({ route: 'own', exclusion })).body, { changed: true, revision: 3 })
  t.like((await add({ route: 'inherits' })).body, { changed: true, revision: 4 })
  t.like((await add({ route: 'inherits' })).body, { changed: false, revision: 4 })
  t.like((await add({ route: '', exclusion: { rule: 2 } })).body, { changed: true, revision: 5 })
  t.like((await add({ exclusion: { rule: 3 } })).body, { changed: true, revision: 6 })
  const stored = node.state().document.listeners[0]!
  t.deepEqual([stored.waf?.exclusions, stored.routes[0]!.waf?.exclusions], [[{ rule: 3 }], [exclusion]])
  t.deepEqual([stored.routes[1]!.wafExclusions, stored.routes[1]!.waf], [[{ rule: 1 }], undefined])
  t.deepEqual(stored.defaultPoolWafExclusions, [{ rule: 2 }])

  problemOf(t, await add({}, viewer), 403, 'forbidden')
  for (const body of [{ route: 'off' }, { route: 'none' }, { listener: 'none' }, { exclusion: { tag: 'a"b' } }])
    problemOf(t, await add(body), 400, 'invalid-request')
  problemOf(t, await add({ exclusion: {} }), 422, 'invalid-document')
  t.deepEqual((await call(api, 'GET', '/waf/events?rule=1', { token: viewer })).body, { events: [], missing: [] })
  problemOf(t, await call(api, 'GET', '/waf/events?client=192.0.2.1', { token: viewer }), 403, 'forbidden')
  t.is((await call(api, 'GET', '/waf', { token: viewer })).status, 200)
})

test('an event offers its exclusion for its host only, and none if the host is unusable', async (t) => {
  const { api, node } = t.context
  const exclusion = { rule: 1, path: '/a' }
  const request = { node: 'n1', time: 1, client: '', listener: 'web', route: '', method: 'GET', path: '/a', score: 5 }
  const rules = [{ id: 1, message: '', target: '', exclusion }]
  const hosts = ['DB.test.:8080', '[2001:db8::1]:80', '', '*.test']
  const items = hosts.map((host) => ({ ...request, host, action: 'blocked', reason: 'rules', rules }))
  node.services.get(WafService).events = async () => ({ items, missing: [] })
  const { body } = await call(api, 'GET', '/waf/events', { token: await t.context.token('operator') })
  t.deepEqual(
    body.events.map((event) => event.rules[0].exclusion),
    [{ ...exclusion, host: 'db.test' }, { ...exclusion, host: '[2001:db8::1]' }, null, null],
  )
})

test('a review loads its exclusions first, and changes only its site in one revision', async (t) => {
  const { api, node } = t.context
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const routes = [
    { name: 'shared', hosts: ['shop.test', 'db.test'], paths: ['/api'], pool: 'web' },
    ...['blog', 'shop'].map((name) => ({ name, hosts: [`${name}.test`], pool: 'web' })),
  ]
  await putConfig(t.context, { ...document, listeners: [{ ...listener, routes, waf: { mode: 'detect' } }] }, '"1"')
  const token = await t.context.token('operator')
  const exclusions = [{ files: true, pathPattern: '/up/*' }]
  const accept = (site: object) =>
    call(api, 'POST', '/waf/review', {
      token,
      body: { ...site, exclusions, block: true },
      headers: { 'if-match': `"${node.state().revision}"` },
    })
  const read = (query: string) => call(api, 'GET', `/waf/review?${query}`, { token })
  const modes = (): Promise<string[]> =>
    Promise.all(
      ['host=blog.test', 'host=shop.test', `listener=${listener.name}`].map(async (one) => (await read(one)).body.mode),
    )
  const service = node.services.get(WafService)
  service.preload = async () => ['n2']
  problemOf(t, await accept({ host: 'blog.test' }), 503, 'not-ready')
  service.preload = async () => []
  t.like((await accept({ host: 'Blog.test' })).body, { changed: true, revision: 3 })
  t.like((await accept({ host: 'blog.test' })).body, { changed: false })
  t.deepEqual(await modes(), ['block', 'detect', 'detect'])
  await accept({ listener: listener.name })
  t.deepEqual(await modes(), ['block', 'detect', 'block'])
  t.like(node.state().document.sites, [{ hosts: ['blog.test'], waf: { exclusions } }, undefined])
  for (const query of ['', 'host=none.test', 'host=blog.test&trust=me'])
    problemOf(t, await read(query), 400, 'invalid-request')
})

test('offers have no ids, and a 413 offers its fix', (t) => {
  const [path, host] = ['/posts/12', 'blog.test']
  const rules = ['arg:a', 'arg:a[3]'].map((target) => ({ exclusion: { rule: 1, path, target } }))
  const event = { method: 'POST', host, path, reason: 'body-too-large', rules, contentType: 'image/png' }
  const scope = { pathPattern: '/posts/*', path: undefined, host }
  const form = { contentType: 'application/x-www-form-urlencoded', bodyBytes: 200_000 }
  t.like(withOffers({ ...event, ...form }).exclusion, { maxInspectedBytes: 2 ** 20, files: undefined, ...scope })
  t.like(withOffers(event).exclusion, { files: true, method: 'POST', contentType: 'image/*', ...scope })
  t.like(withOffers(event), {
    rules: [{ exclusion: { rule: 1, target: 'arg:a', ...scope } }, { exclusion: { freeText: 'arg:a[*]', ...scope } }],
  })
})

test('bug: an invalid review is refused before any engine is replaced', async (t) => {
  const { api, node } = t.context
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  await putConfig(t.context, { ...document, listeners: [{ ...listener, waf: { mode: 'detect' } }] }, '"1"')
  node.services.get(WafService).preload = async () => ['n2']
  const body = { listener: listener.name, exclusions: [{}], block: true }
  const token = await t.context.token('operator')
  const response = await call(api, 'POST', '/waf/review', { token, body, headers: { 'if-match': '"2"' } })
  t.regex(response.text, /invalid-document.*defaultPoolWafExclusions/)
})

test('a review stores the WAF on the site, which then takes exclusions and shows in the route tester', async (t) => {
  const { api, node } = t.context
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const routes = [{ name: 'app', hosts: ['shop.test'], paths: ['/app'], pool: 'web', waf: { mode: 'detect' } }]
  await putConfig(t.context, { ...document, listeners: [{ ...listener, routes }] }, '"1"')
  node.services.get(WafService).preload = async () => []
  const token = await t.context.token('operator')
  const post = (path: string, body: object) =>
    call(api, 'POST', path, { token, body, headers: { 'if-match': `"${node.state().revision}"` } })
  const view = async () => (await call(api, 'GET', '/waf/review?host=shop.test', { token })).body
  t.like(await view(), { mode: 'detect', uninspected: [listener.name] })
  const accepted = { host: 'shop.test', exclusions: [{ rule: 1 }], block: true }
  for (const changed of [true, false]) t.like((await post('/waf/review', accepted)).body, { changed })
  t.like(await view(), { mode: 'block' })
  const additions = [
    { site: 'shop-test', exclusion: { rule: 2 } },
    { site: 'Shop.test', exclusion: { rule: 3 } },
    { listener: listener.name, exclusion: { rule: 4, host: 'shop.test' } },
    { listener: listener.name, route: '', exclusion: { rule: 5 } },
  ]
  for (const body of additions) t.like((await post('/waf/exclusions', body)).body, { changed: true })
  t.deepEqual(
    node.state().document.sites[0].waf.exclusions,
    [1, 2, 3, 4].map((rule) => ({ rule })),
  )
  for (const place of [{}, { site: 'none' }, { site: 'shop-test' }, { site: 'shop-test', route: 'app' }])
    problemOf(
      t,
      await post('/waf/exclusions', { ...place, exclusion: { rule: 1, host: 'db.test' } }),
      400,
      'invalid-request',
    )
  t.like((await post('/route-test', { listener: listener.name, host: 'shop.test' })).body, {
    sites: [{ site: 'shop-test', applied: ['waf'] }],
    filters: [{ scope: 'site', field: '/sites/0/waf' }],
  })
})
