/** The effects of changes on guards, the ways around guards, and the table. */
import { mock } from 'node:test'
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { derivedGuardsOf, maxDerivedSites } from '../../config/sites/derived-guards.ts'
import { validateDocument } from '../../config/validate.ts'
import { hazardsOf } from '../effects/hazards.ts'
import { compareGuards } from './compare.ts'
import { exposureHazards } from './effects.ts'
import { surveyOf, type Survey } from './findings.ts'
import { tableOf } from './table.ts'
import { View } from './view.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const allow = (...allowSources: string[]) => ({ access: { allowSources } })
const office = allow('10.0.0.0/8')
const wider = allow('10.0.0.0/8', '192.0.2.7')
const auth = { auth: { provider: 'staff' } }
const limit = (requests: number) => ({ rateLimit: { requests } })
const site = { name: 'shop', hosts: ['shop.test'] }
const shop = { ...site, pool: 'shop' }
const blog = { name: 'blog', hosts: ['blog.test'], pool: 'blog' }
const admin = { ...shop, name: 'admin', paths: ['/admin'] }
const deny = { ...site, name: 'deny', paths: ['/admin'], respond: { status: 403 } }
const notFound = { name: 'rest', respond: { status: 404 } }
const from = (...sources: string[]) => ({ match: { sources } })
const keyed = (equals: string) => ({ match: { headers: [{ name: 'X-Api-Key', equals }] } })
const web = (routes: object[], settings = {}, more = {}) => ({ listeners: [{ routes, ...settings }], ...more })
const route = (settings: object, listener = {}) => web([{ ...shop, ...settings }], listener)
const policy = (settings: object, base: object = web([shop])) => ({ ...base, sites: [{ ...site, ...settings }] })
const beside = (base, listener: object) => ({ ...base, listeners: [...base.listeners, listener] })
const listed = (base: object, prefixes: string[]) => ({ ...base, accessLists: [{ name: 'list', prefixes }] })
const withDefault = web([shop], { pool: 'shop' })

function documentOf({ listeners, ...more }: any) {
  const checked = validateDocument({
    pools: Object.entries({ shop: 1, copy: 1, blog: 2, next: 3 }).map(([name, port]) => ({
      name,
      members: [{ name: 'a', address: '192.0.2.1', port }],
    })),
    authProviders: {
      basic: ['staff', 'guests'].map((name) => ({ name, users: [{ name: 'ann', password: 'only-for-this-test' }] })),
    },
    listeners: listeners.map((one, at) => ({ name: `l${at}`, address: '127.0.0.1', port: 80 + at, ...one })),
    ...more,
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

function effects(before: object, after: object): string {
  const [active, draft] = [documentOf(before), documentOf(after)]
  return atOnce(
    exposureHazards(revisionOf(active), revisionOf(draft), atOnce(hazardsOf(revisionOf(active), revisionOf(draft)))),
  )
    .map(({ kind, isHard, message }) => `${kind}${isHard ? '!' : ''} ${message.params['urls'] ?? ''}`.trim())
    .join('; ')
}

const guards = [
  auth,
  office,
  limit(5),
  { access: { denySources: ['0.0.0.0/0'] } },
  { waf: {} },
  { challenge: {} },
  { ban: { errors: 5 } },
  { maxRequestBodyBytes: 1000 },
]

test('removing any guard from a listener, route or site is hard, and moving it between them is not', (t) => {
  for (const guard of guards) {
    const places = [route({}, guard), route(guard), policy(guard)]
    for (const before of places) {
      t.is(effects(before, route({})), 'guard-removed! http://shop.test/', JSON.stringify(before))
      for (const other of [...places, route({})]) t.is(effects(other, before), '')
    }
  }
})

test('a route with a limit keeps the allow list of its listener, whose removal is hard', (t) => {
  const limited = route({ access: { maxRequestsPerSource: 4 } }, office)
  t.is(effects(route({}, office), limited), '')
  t.regex(effects(limited, route({ access: { maxRequestsPerSource: 4 } })), /^guard-removed!/)
})

test('letting a proxy’s HTTPS requests past `redirectToHttps` and the guards of the HTTPS listener is hard', (t) => {
  const secure = { protocol: 'https', port: 443, tls: { certificates: ['www'] }, routes: [{ ...shop, ...auth }] }
  const behind = (settings: object) => beside(route({}, { redirectToHttps: 443, ...settings }), secure)
  t.regex(effects(behind({}), behind({ clientAddress: { trusted: ['192.0.2.9'] } })), /^guard-bypassed!/)
})

test('bug: old servers behind a default pool lose no guard of a moved site without a hard effect', (t) => {
  const moved = web([{ ...shop, pool: 'next' }], { pool: 'shop' })
  for (const guard of [...guards, { access: { denySources: ['192.0.2.7'] } }]) {
    t.regex(effects(policy(guard, withDefault), policy(guard, moved)), /^guard-bypassed!/, JSON.stringify(guard))
    t.is(effects(policy(guard, withDefault), policy({ ...guard, formerPools: ['shop'] }, moved)), '')
  }
})

test('bug: weaker WAF settings are a hard effect, and stricter ones are none', (t) => {
  for (const [strict, weak] of [
    [{}, { anomalyThreshold: 10_000 }],
    [{ paranoiaLevel: 2 }, { paranoiaLevel: 1 }],
    [{}, { failurePolicy: 'open' }],
    [{}, { oversizedBody: 'partial' }],
    [{ oversizedBody: 'partial' }, { oversizedBody: 'partial', maxInspectedBytes: 1024 }],
  ]) {
    const before = policy({ waf: strict })
    for (const after of [policy({ waf: weak }), policy({ waf: strict }, route({ waf: weak }))]) {
      t.is(effects(before, after), 'guard-removed! http://shop.test/', JSON.stringify(weak))
      t.is(effects(after, before), '')
    }
  }
})

test('bug: a route for all hosts does not make them owners of the default pool of another listener', (t) => {
  for (const [pool, isOnBoth] of [
    ['shop', false],
    ['next', true],
    ['blog', true],
  ]) {
    const common = { name: 'common', paths: ['/api'], pool }
    const listeners = beside(web([common, shop, blog]), { routes: isOnBoth ? [common] : [], pool: 'shop' })
    const guard = atOnce(derivedGuardsOf(documentOf(policy(auth, listeners))))
      .byListener.get('l1')!
      .get('')!
    t.deepEqual([guard.sites, [...guard.owners]], [['shop'], ['shop.test']])
  }
})

test('bug: a new name for a guarded pool is hard, also if another site reaches that pool by default', (t) => {
  const withRoutes = (...routes: object[]) =>
    policy({ paths }, beside(web([...routes, shop, { ...blog, pool: 'copy' }]), { pool: 'shop' }))
  t.regex(effects(withRoutes(), withRoutes({ name: 'new', hosts: ['new.test'], pool: 'shop' })), /^guard-bypassed!/)
})

const removed = (path = '/') => `guard-removed! http://shop.test${path}`
const widened = (path = '/') => `access-widened http://shop.test${path} [192.0.2.7]`
const paths = [{ path: '/admin', ...office }]
const script = { scripts: [{ name: 'check', source: 'export function onRequest() {}' }] }
const long = Array.from({ length: 3000 }, (_, at) => `10.${at >> 8}.${at & 255}.1`)
const manyPaths = Array.from({ length: 1200 }, (_, at) => ({ ...admin, ...auth, name: `p${at}`, paths: [`/p${at}`] }))

const excluding = (...exclusions: object[]) => ({ waf: { exclusions } })
const allRules = { tag: 'OWASP_CRS', path: '/api' }
const uploads = { files: true, pathPattern: '/*/files' }
const trusting = (prefix: string) => route({}, { clientAddress: { trusted: [prefix] } })
const proxied = { proxyProtocol: 'accept' }
const aliased = { hosts: ['shop.test', 'www.shop.test'] }

const mount = { ...blog, name: 'mount', paths: ['/shop'], pool: 'copy', rewrite: { prefix: '/' } }

const cases: Record<string, [before: object, after: object, expected: string]> = {
  'a deny route is removed': [web([deny, shop]), web([shop]), removed('/admin')],
  'the only route of a name is a deny route, and is removed': [
    web([deny], { pool: 'shop' }),
    web([], { pool: 'shop' }),
    removed('/admin'),
  ],
  'a deny route stops ignoring case': [
    web([{ ...deny, match: { ignoreCase: true } }, shop]),
    web([deny, shop]),
    removed('/ADMIN'),
  ],
  'a guard goes together with the servers': [route(auth), route({ pool: 'next' }), removed()],
  'another provider replaces the login': [route(auth), route({ auth: { provider: 'guests' } }), removed()],
  'bug: a WAF exclusion turns all rules off': [policy(excluding()), policy(excluding(allRules)), removed('/api')],
  'bug: a route excludes the blocking rule from the WAF of its site': [
    policy(excluding()),
    policy(excluding(), route({ wafExclusions: [{ rule: 949110 }] })),
    removed(),
  ],
  'bug: a WAF exclusion skips bodies': [route(excluding()), route(excluding(uploads)), removed('/x/files')],
  'bug: a WAF exclusion is for one alias': [
    route(aliased, excluding()),
    route(aliased, excluding({ ...allRules, host: 'www.shop.test' })),
    'guard-removed! http://www.shop.test/api',
  ],
  'bug: a WAF exclusion is for one host of the default pool': [
    web([], { pool: 'shop', ...excluding() }),
    web([], { pool: 'shop', ...excluding(), defaultPoolWafExclusions: [{ ...allRules, host: 'shop.test' }] }),
    removed('/api'),
  ],
  'WAF exclusions become narrow': [
    policy(excluding(allRules, uploads)),
    policy(excluding({ rule: 942100 }, { tag: 'OWASP_CRS', target: 'arg:text' })),
    '',
  ],
  'bug: every source becomes a trusted proxy': [
    policy(office),
    policy(office, trusting('0.0.0.0/0')),
    'guard-bypassed!',
  ],
  'bug: every source may send a PROXY header': [policy(office), policy(office, route({}, proxied)), 'guard-bypassed!'],
  'bug: the senders of PROXY headers become everybody': [
    route(from('10.0.0.0/8'), { ...proxied, trustedSources: ['192.0.2.9'] }),
    route(from('10.0.0.0/8'), { ...proxied, trustedSources: ['0.0.0.0/0'] }),
    'guard-bypassed!',
  ],
  'bug: a PROXY header gets past the list of a tcp listener': [
    listed(web([], { protocol: 'tcp', pool: 'shop', allow: ['list'] }), ['10.0.0.1']),
    listed(web([], { protocol: 'tcp', pool: 'shop', allow: ['list'], ...proxied }), ['10.0.0.1']),
    'guard-bypassed!',
  ],
  'bug: a second listener has the same list, and accepts any PROXY header': [
    route(office),
    beside(route(office), { routes: [{ ...shop, ...office }], ...proxied }),
    'guard-bypassed!',
  ],
  'one proxy may send a PROXY header': [
    route(office),
    route(office, { ...proxied, trustedSources: ['192.0.2.9'] }),
    '',
  ],
  'PROXY headers are accepted where no guard goes by address': [route(auth), route(auth, proxied), ''],
  'one proxy becomes trusted': [policy(office), policy(office, trusting('192.0.2.9')), ''],
  'the WAF only detects': [route({ waf: {} }), route({ waf: { mode: 'detect' } }), removed()],
  'everybody is allowed': [route(office), route(allow('0.0.0.0/0')), removed()],
  'everybody is exempt': [route(auth), route({ ...auth, access: { authExempt: ['::/0'] } }), removed()],
  'a site gets an exception': [
    policy(auth),
    policy({ ...auth, paths: [{ path: '/hook', except: ['auth'] }] }),
    removed('/hook'),
  ],
  'a path falls back to the wider list of its site': [
    policy({ ...wider, paths }),
    policy(wider),
    removed('/admin [192.0.2.7]'),
  ],
  'a route loses its `sources`': [route(from('10.0.0.0/8')), route({}), removed()],
  'a site loses a guard that unknown hosts have too': [policy(auth, withDefault), withDefault, removed()],
  'a disabled listener loses a guard': [route(auth, { enabled: false }), route({}, { enabled: false }), removed()],
  'a site’s access list allows everybody': [
    listed(policy({ access: { allowLists: ['list'] } }), ['10.0.0.1']),
    listed(policy({ access: { allowLists: ['list'] } }), ['0.0.0.0/0']),
    removed(),
  ],
  'a wildcard site is removed': [policy({ ...auth, hosts: ['*.test'] }), route({}), removed()],
  'a tcp listener loses its list': [
    listed(web([], { protocol: 'tcp', pool: 'shop', allow: ['list'] }), ['10.0.0.1']),
    web([], { protocol: 'tcp', pool: 'shop' }),
    'guard-removed! tcp://127.0.0.1:80/',
  ],
  'one of many paths loses its guard': [
    web([...manyPaths, shop]),
    web([...manyPaths.toSpliced(999, 1), shop]),
    removed('/p999'),
  ],
  'a second listener lacks the guard': [
    route(auth),
    beside(route(auth), { routes: [shop] }),
    'guard-bypassed! http://shop.test:81/',
  ],
  'a second listener has other servers': [
    route(auth),
    beside(route(auth), { routes: [{ ...shop, pool: 'next' }] }),
    'guard-bypassed! http://shop.test:81/',
  ],
  'a redirect becomes a route': [
    beside(route(auth), { routes: [{ ...site, redirect: { port: 80 } }] }),
    beside(route(auth), { routes: [shop] }),
    'guard-bypassed! http://shop.test:81/',
  ],
  'a default pool has the same members': [
    web([deny, shop]),
    web([deny, shop], { pool: 'copy' }),
    'guard-bypassed! http://127.0.0.1/admin',
  ],
  'a tcp listener leads to a site’s servers': [
    policy(auth),
    beside(policy(auth), { protocol: 'tcp', pool: 'shop' }),
    'guard-bypassed! tcp://127.0.0.1:81/',
  ],
  'a new alias lacks the deny route': [
    web([deny, shop]),
    web([deny, { ...shop, hosts: ['shop.test', 'store.test'] }]),
    'guard-bypassed! http://store.test/admin',
  ],
  'a new name leads to a restricted site': [
    policy(auth),
    policy(auth, web([shop, { ...blog, pool: 'copy' }])),
    'guard-bypassed! http://blog.test/',
  ],
  'a new name no longer gets a derived guard': [
    policy(auth, withDefault),
    policy(auth, web([shop, { ...blog, pool: 'copy' }], { pool: 'shop' })),
    'guard-bypassed! http://blog.test/',
  ],
  'a route for all hosts leads another site’s name to a guarded path': [
    policy({ paths }, web([shop, blog])),
    policy({ paths }, web([{ ...admin, hosts: [] }, shop, blog])),
    'guard-bypassed! http://blog.test/admin',
  ],
  'a new name leads to the pool of a site in maintenance': [
    policy({ maintenance: {} }),
    policy({ maintenance: {} }, web([shop, { ...blog, pool: 'shop' }])),
    'guard-bypassed! http://blog.test/',
  ],
  'a rewrite leads to a refused path': [
    web([deny, shop]),
    web([deny, { ...admin, paths: ['/a'], rewrite: { prefix: '/admin' } }, shop]),
    'guard-bypassed! http://shop.test/a',
  ],
  'bug: a mount with its own pool strips its prefix before a guarded path': [
    policy({ paths }, web([shop, blog])),
    policy({ paths }, web([mount, shop, blog])),
    'guard-bypassed! http://blog.test/shop/admin',
  ],
  'bug: a mount rewrites by a pattern to a path that a route refuses': [
    web([deny, shop, blog]),
    web([{ ...mount, rewrite: { regex: '^/shop/', replacement: '/' } }, deny, shop, blog]),
    'guard-bypassed! http://blog.test/shop/admin',
  ],
  'bug: a mount leads into a guarded path': [
    policy({ paths }, web([shop, blog])),
    policy({ paths }, web([{ ...mount, rewrite: { prefix: '/admin/users' } }, shop, blog])),
    'guard-bypassed! http://blog.test/shop',
  ],
  'bug: a name sends the host of a guarded site to its servers': [
    policy({ paths }),
    policy({ paths }, web([shop, { ...blog, pool: 'copy', rewrite: { host: 'shop.test' } }])),
    'guard-bypassed! http://blog.test/admin',
  ],
  'bug: a name is published beside a path for all hosts, whose servers have a rate limit': [
    policy(limit(5), web([{ ...mount, hosts: [] }, shop])),
    policy(limit(5), web([{ ...mount, hosts: [] }, shop, blog])),
    'access-widened http://blog.test/shop',
  ],
  'a mount does not reach the guarded path': [
    policy({ paths }, web([shop, blog])),
    policy({ paths }, web([{ ...mount, rewrite: { prefix: '/public' } }, shop, blog])),
    '',
  ],
  'an address is allowed': [policy(office, withDefault), policy(wider, withDefault), widened()],
  'a long access list grows': [
    listed(route({}, { allow: ['list'] }), long),
    listed(route({}, { allow: ['list'] }), [...long, '192.0.2.7']),
    `${widened()}; not-assessed`,
  ],
  'a route before a deny route gets a source': [
    web([{ ...admin, ...from('10.0.0.1') }, deny, shop]),
    web([{ ...admin, ...from('10.0.0.1', '192.0.2.7') }, deny, shop]),
    widened('/admin'),
  ],
  'a key is rotated': [
    web([{ ...admin, ...keyed('old') }, deny, shop]),
    web([{ ...admin, ...keyed('new') }, deny, shop]),
    '',
  ],
  'unknown hosts get a site’s guard': [withDefault, policy(auth, withDefault), 'unknown-hosts-guarded'],
  'a script is removed': [{ ...route({ scripts: ['check'] }), ...script }, route({}), 'not-assessed'],
  'everything is renamed': [
    route(auth, { pool: 'shop' }),
    route({ ...auth, name: 'store', pool: 'copy' }, { name: 'front', pool: 'copy' }),
    '',
  ],
  'a listener is only renamed': [route(auth, { pool: 'shop' }), route(auth, { name: 'front', pool: 'shop' }), ''],
  'a list is tightened': [route(wider), route(office), ''],
  'a limit is raised': [route(limit(5)), route(limit(50)), ''],
  'maintenance ends': [policy({ maintenance: {} }, route({ maintenance: {} })), route({}), ''],
  'a whole site is removed': [policy(auth, web([deny, shop], { pool: 'blog' })), web([], { pool: 'blog' }), ''],
  'a canary starts': [route(auth), web([{ ...site, ...auth, pools: [{ pool: 'shop' }, { pool: 'next' }] }]), ''],
  'a name gets new servers, and was open on another listener': [
    beside(route(auth), { routes: [shop] }),
    beside(route({ ...auth, pool: 'next' }), { routes: [{ ...shop, pool: 'next' }] }),
    '',
  ],
  'a name is published before a fallback': [web([notFound]), web([shop, notFound]), ''],
  'an unrelated name shares servers with a refused path': [
    web([deny, shop]),
    web([deny, shop, { ...blog, pool: 'copy' }]),
    '',
  ],
  'a site’s policy covers a second listener': [policy(auth), beside(policy(auth), { pool: 'shop' }), ''],
  '`sources` and a deny route become a site’s list': [
    web([{ ...admin, ...from('10.0.0.0/8') }, deny, shop]),
    policy({ paths }),
    '',
  ],
  '`guard-disabled` reports a route': [web([deny, shop]), web([{ ...deny, enabled: false }, shop]), ''],
  '`guard-disabled` reports a filter': [route({}, auth), route({ auth: { enabled: false } }, auth), ''],
}
for (const [title, [before, after, expected]] of Object.entries(cases))
  test(`${title}: ${expected.split(' ')[0] || 'no effect of exposure'}`, (t) => {
    t.is(effects(before, after), expected)
  })

test('a route in front for one method, header or path is hard, and header values are not quoted', (t) => {
  const texts = [{ match: { methods: ['POST'] } }, keyed('hidden'), { paths: ['/a'] }].map((conditions) => {
    const draft = web([
      { ...shop, name: 'front', ...conditions },
      { ...shop, ...auth },
    ])
    return effects(route(auth), draft)
  })
  t.deepEqual(texts, [removed('/ [POST]'), removed('/ [headers.X-Api-Key]'), removed('/a')])
})

test('a long list is not checked only where it can combine with another list', (t) => {
  const gapsOf = (input: object) =>
    atOnce(tableOf(atOnce(surveyOf(revisionOf(documentOf(listed(input, long))))))).notChecked
  t.like(gapsOf(route(office, { allow: ['list'] })), [{ message: { code: 'exposure.uncheckedSize' } }])
  t.deepEqual(gapsOf(route({}, { allow: ['list'] })), [])
  t.deepEqual(gapsOf(route(office, { deny: ['list'] })), [])
})

test('an exception for one name is logged and hard, and the other names are checked', (t) => {
  const [active, draft] = [documentOf(web([blog, shop], auth)), documentOf(web([blog, shop]))]
  const trace = mock.method(View.prototype, 'trace').mock
  trace.mockImplementationOnce(() => {
    throw new Error('broken')
  })
  const log: string[] = []
  const hazards = atOnce(exposureHazards(revisionOf(active), revisionOf(draft), [], (text) => log.push(text)))
  trace.restore()
  t.like(hazards, [{ kind: 'guard-removed' }, { kind: 'not-assessed', isHard: true }, undefined])
  t.regex(log.join(), /broken/)
})

test('aliases add no work to a harmless change, and one that leaves its site is still reported', (t) => {
  const hosts = Array.from({ length: 256 }, (_, at) => `h${at}.test`)
  const tracesOfRename = (names: string[]): number => {
    const trace = mock.method(View.prototype, 'trace').mock
    const [settings, base] = [{ hosts: names, ...office }, route({ hosts: names })]
    t.is(effects(policy(settings, base), policy({ ...settings, name: 'store' }, base)), '')
    trace.restore()
    return trace.callCount()
  }
  t.is(tracesOfRename(hosts), tracesOfRename(hosts.slice(0, 1)))
  const guarding = (names: string[]) => policy({ hosts: names, ...office }, route({ hosts }))
  t.is(effects(guarding(hosts), guarding(hosts.slice(0, -1))), 'guard-removed! http://h255.test/')
})

const crowd = Array.from({ length: 110 }, (_, at) => ({ name: `c${at}`, hosts: [`c${at}.test`], pool: 'blog' }))

test('an edited list is tried on the first names, and hides no other change of a later one', (t) => {
  const blocking = (last: object, ...prefixes: string[]) => listed(web([...crowd, last], { deny: ['list'] }), prefixes)
  t.is(
    effects(blocking({ ...shop, ...auth }, '10.0.0.1'), blocking(shop, '10.0.0.1', '10.0.0.2')),
    `${removed()}; not-assessed`,
  )
})

test('many names on a common service hide no way to a restricted site, and no unguarded alias', (t) => {
  const routes = [{ name: 'common', paths: ['/common'], pool: 'next' }, ...crowd, { ...shop, ...auth }]
  t.is(effects(web(routes), web([...routes, { ...blog, pool: 'copy' }])), 'guard-bypassed! http://blog.test/')
  const [shared, www] = [[...crowd, { ...blog, ...auth }], { ...blog, name: 'www', hosts: ['www.blog.test'] }]
  const [before, after] = [web(shared), web([...shared, www])]
  t.is(effects(before, after), 'guard-bypassed! http://www.blog.test/')
  const unguarded = atOnce(surveyOf(revisionOf(documentOf(web([...crowd, blog, www])))))
  t.like(waysOf(atOnce(surveyOf(revisionOf(documentOf(after)), unguarded))), [{ url: 'http://www.blog.test/' }])
})

test('the work after a change of an access list grows with the sites, also if they share their servers', (t) => {
  const stepsAt = (count: number): number => {
    const names = Array.from({ length: count }, (_, at) => `site-${at}`)
    const paths = [{ path: '/admin', access: { allowLists: ['office'] } }]
    const withList = (prefix: string) =>
      documentOf({
        accessLists: [{ name: 'office', prefixes: [prefix] }],
        pools: names.map((name) => ({ name, members: [{ name: 'a', address: '192.0.2.1', port: 80 }] })),
        listeners: web(names.map((name) => ({ name, hosts: [`${name}.test`], pool: name }))).listeners,
        sites: names.map((name) => ({ name, hosts: [`${name}.test`], paths })),
      })
    return [...surveyOf(revisionOf(withList('10.0.0.0/9')), atOnce(surveyOf(revisionOf(withList('10.0.0.0/8')))))]
      .length
  }
  t.true(stepsAt(400) < 5 * stepsAt(100))
})

test('a new member is hard only if it is a server of a restricted site', (t) => {
  const pool = (name: string, port: number) => ({ name, members: [{ name: 'a', address: '192.0.2.1', port }] })
  const blogAt = (port: number) => policy(auth, web([shop, blog], {}, { pools: [pool('shop', 1), pool('blog', port)] }))
  t.is(effects(blogAt(2), blogAt(1)), 'guard-bypassed! http://blog.test/')
  t.is(effects(blogAt(2), blogAt(3)), '')
})

test('the check of a very large harmful change stops early, and that is hard too', (t) => {
  const routes = manyPaths.slice(0, 80).map(({ name, paths: own }) => ({ name, paths: own, pool: 'blog' }))
  t.regex(effects(web([...routes, ...crowd], auth), web([...routes, ...crowd])), /^guard-removed! .*; not-assessed!$/)
})

test('refusing all unknown hosts is hard once', (t) => {
  const shared = (length: number) => {
    const sites = Array.from({ length }, (_, at) => ({ name: `s${at}`, hosts: [`s${at}.test`], ...limit(at + 1) }))
    return web([], { pool: 'shop' }, { sites })
  }
  t.is(effects(shared(maxDerivedSites), shared(maxDerivedSites + 1)), 'unknown-hosts-guarded!')
  t.notRegex(effects(shared(maxDerivedSites + 1), shared(maxDerivedSites + 2)), /!/)
})

const waysOf = ({ ways }: Survey) => [...ways.values()].flat().toSorted((a, b) => a.id.localeCompare(b.id))
const leaky = beside(web([{ ...admin, ...office }, shop], { pool: 'shop' }), { routes: [shop] })
const adopted = policy({ paths }, beside(withDefault, { routes: [shop] }))

test('capitals, the IP address and another port are ways around a route’s guard, but not around a site’s', (t) => {
  const urlsOf = (input: object) =>
    waysOf(atOnce(surveyOf(revisionOf(documentOf(input)))))
      .map(({ url }) => url)
      .sort()
  t.deepEqual(urlsOf(leaky), ['http://127.0.0.1/admin', 'http://shop.test/ADMIN', 'http://shop.test:81/admin'])
  t.deepEqual(urlsOf(adopted), [])
})

test('bug: a redirect to the trailing slash hides that capitals avoid the guard below it', (t) => {
  const slash = { ...site, name: 'slash', match: { pathsExact: ['/admin'] }, redirect: { path: '/admin/' } }
  const survey = atOnce(surveyOf(revisionOf(documentOf(web([slash, { ...admin, ...from('10.0.0.0/8') }, deny, shop])))))
  t.like(waysOf(survey), [{ url: 'http://shop.test/ADMIN/haechi-probe' }, undefined])
})

test('bug: a route for all hosts silently takes other names to the shared server of a guarded site', (t) => {
  const routes = [shop, { name: 'copy', hosts: ['copy.test'], pool: 'copy' }, blog]
  const common = { name: 'common', paths: ['/admin'], pool: 'copy' }
  const guard = { access: { denySources: ['192.0.2.7'] } }
  t.regex(effects(policy(guard, web(routes)), policy(guard, web([common, ...routes]))), /bypassed! \S+blog.test\/admin/)
  t.notRegex(effects(policy(guard, web(routes)), policy(guard, web([{ ...common, pool: 'next' }, ...routes]))), /!/)
})

test('bug: the loss of a refused method hides a way around the maintenance of another site', (t) => {
  const noTrace = { name: 'trace', match: { methods: ['TRACE'] }, respond: { status: 405 } }
  const routes = [noTrace, shop, { name: 'copy', hosts: ['copy.test'], pool: 'copy' }, blog]
  const withFirst = (...first: object[]) => policy({ maintenance: {} }, beside(web([...first, ...routes]), { routes }))
  const draft = withFirst({ name: 'common', paths: ['/admin'], pool: 'copy' })
  const texts = atOnce(exposureHazards(revisionOf(documentOf(withFirst())), revisionOf(documentOf(draft)), [])).map(
    ({ message }) => message.text,
  )
  t.regex(texts.join('\n'), /blog.test\/admin.* around the maintenance/)
})

test('bug: a guard that comes after a mount has a way around it, on whichever name it is set', (t) => {
  const mounted = web([mount, shop, blog])
  const urlsWith = (host: string, settings: object, base: object = mounted) => {
    const document = documentOf(policy({ hosts: [host], ...settings }, base))
    return waysOf(atOnce(surveyOf(revisionOf(document), atOnce(surveyOf(revisionOf(documentOf(base))))))).map(
      ({ url }) => url,
    )
  }
  t.deepEqual(urlsWith('shop.test', { paths }), ['http://blog.test/shop/admin'])
  t.deepEqual(urlsWith('blog.test', { paths: [{ path: '/shop/admin', ...office }] }), ['http://shop.test/admin'])
  t.true(
    urlsWith('shop.test', { paths }, web([{ ...mount, hosts: [] }, blog, shop])).includes(
      'http://blog.test/shop/admin',
    ),
  )
  // `/admin` is for the application of the mounting name, although it also matches after the rewrite.
  const both = [...paths, { path: '/shop/x', ...office }]
  t.deepEqual(urlsWith('blog.test', { paths: both }), ['http://shop.test/x'])
})

test('findings that follow each change equal those of a full search', (t) => {
  let survey: Survey | undefined
  for (const [title, [before, after]] of Object.entries(cases).filter(([name]) => !name.includes('many')))
    for (const document of [before, after].map(documentOf)) {
      survey = atOnce(surveyOf(revisionOf(document), survey))
      t.deepEqual(waysOf(survey), waysOf(atOnce(surveyOf(revisionOf(document)))), title)
    }
})

test('a comparison tells closed ways around a guard from other closed requests, and from opened ones', (t) => {
  const compare = (before: object, after: object) =>
    atOnce(compareGuards(revisionOf(documentOf(before)), revisionOf(documentOf(after))))
  const { opened, closed } = compare(leaky, adopted)
  t.deepEqual([opened, closed.map(({ isWayAround }) => isWayAround)], [[], [true, true, true]])
  t.like(compare(web([{ ...admin, ...office }, shop]), policy(office)).closed, [
    { url: 'http://shop.test/', isWayAround: false },
  ])
  t.like(compare(route(office), policy(wider)).opened, [{ host: 'shop.test' }])
})

test('the table has a row wherever the guards differ, and lists patterns as not checked', (t) => {
  const pattern = {
    ...site,
    name: 'dumps',
    match: { pathRegex: '^/[a-z]+\\.sql$', ignoreCase: true },
    respond: { status: 403 },
  }
  const input = policy({ paths: [{ path: '/staff', ...auth }] }, web([pattern, deny, shop, blog], { pool: 'shop' }))
  const { rows, notChecked } = atOnce(tableOf(atOnce(surveyOf(revisionOf(documentOf(input)))), 'shop.test'))
  t.deepEqual(
    rows.map(({ host, path, audience }) => `${host}${path} ${audience}`),
    [
      'shop.test/ everyone',
      'shop.test/a.sql nobody',
      'shop.test/a.sql/* everyone',
      'shop.test/admin nobody',
      'shop.test/staff restricted',
      'shop.test/ADMIN everyone',
      '/ everyone',
      '/staff restricted',
    ],
  )
  t.like(notChecked, [{ message: { code: 'exposure.uncheckedPattern' } }, undefined])
})

test('each refused path of the table has a row for the addresses that may open it', (t) => {
  const both = { paths: ['/a', '/b'] }
  const input = web([{ ...admin, ...both, ...from('10.0.0.1') }, { ...deny, ...both }, shop])
  const { rows } = atOnce(tableOf(atOnce(surveyOf(revisionOf(documentOf(input))))))
  t.like(
    rows.filter(({ condition }) => condition === '10.0.0.1'),
    [{ path: '/a' }, { path: '/b' }],
  )
})

test('a stored copy for unknown hosts that lacks the stricter guard of its source is a way around it', (t) => {
  const excluded = { name: 'Host', regex: '(?i)^(?:shop\\.test)\\.?(?::\\d*)?$', not: true }
  const copy = {
    name: 'unknown-hosts-shop-test',
    description: 'Extends access of shop.test to unknown hosts.',
    match: { headers: [excluded] },
    pool: 'shop',
  }
  const guarded = (own: object, copied: object) =>
    web(
      [
        { ...shop, ...own },
        { ...copy, ...copied },
      ],
      { pool: 'shop' },
    )
  const ways = (document: object) => [...atOnce(surveyOf(revisionOf(documentOf(document)))).ways.values()].flat()
  t.deepEqual(ways(guarded(wider, wider)), [])
  for (const stricter of [office, { ...wider, ...auth }])
    t.like(ways(guarded(stricter, wider)), {
      length: 1,
      0: { guardedUrl: 'http://shop.test/', url: 'http://127.0.0.1/' },
    })
  t.notRegex(effects(guarded(wider, wider), policy(wider, withDefault)), /!/, 'a policy replaces the copy')
  t.regex(effects(guarded(wider, wider), web([{ ...shop, ...wider }], { pool: 'shop' })), /^guard-removed!/)
})

test('bug: a path that a site excepts from its login is no way around it under a new name', (t) => {
  const open = { path: '/public', except: ['auth'] }
  const named = (name: string, paths: object[]) => {
    const own = { name, hosts: [`${name}.test`] }
    return { ...web([{ ...own, pool: 'shop' }]), sites: [{ ...own, ...auth, paths }] }
  }
  t.is(effects(named('shop', [open]), named('store', [open])), '')
  t.is(
    effects(named('shop', [open]), named('store', [open, { ...open, path: '/secret' }])),
    'guard-bypassed! http://store.test/secret',
  )
  t.is(
    effects(named('shop', [open, { path: '/public/admin', ...office }]), named('store', [open])),
    'guard-bypassed! http://store.test/public/admin',
  )
})
