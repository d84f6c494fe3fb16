import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import { hazardsOf } from './hazards.ts'
import { canServe } from './pool-availability.ts'
import { uncoveredRoutes } from './uncovered-hosts.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const members = [{ name: 'a', address: '192.0.2.1', port: 80 }]
const certificates: Record<string, string[]> = {
  shop: ['shop.test'],
  blog: ['blog.test'],
  wild: ['*.shop.test'],
  expired: [],
}
const facts = {
  pools: (['up', 'down'] as const).map((health) => ({ name: health, members: [{ name: 'a', health }] })),
  validNames: (name: string) => certificates[name],
  shifts: [],
}

function documentOf(listener: object, sections: object = {}): ConfigurationDocument {
  const checked = validateDocument({
    pools: [...['up', 'down', 'other'].map((name) => ({ name, members })), { name: 'empty' }],
    listeners: [{ name: 'web', address: '192.0.2.9', port: 443, ...listener }],
    ...sections,
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

const found = (before: ConfigurationDocument, after: ConfigurationDocument): string =>
  atOnce(hazardsOf(revisionOf(before), revisionOf(after), facts))
    .map(({ isHard, object }) => `${isHard ? 'hard' : 'soft'} ${object}`)
    .join(', ')

const shop = { name: 'shop', hosts: ['shop.test'], pool: 'up' }
const blog = { name: 'blog', hosts: ['blog.test'], pool: 'up' }
const deny = { name: 'deny', hosts: ['shop.test'], paths: ['/admin'], respond: { status: 403 } }

const orders: [title: string, first: object, second: object, isBypassed: boolean][] = [
  ['its whole site', {}, {}, true],
  ['a route for all hosts', { hosts: [] }, {}, true],
  ['a wildcard', { hosts: ['*.shop.test'] }, { hosts: ['a.b.shop.test'] }, true],
  ['a wildcard of its own name', { hosts: ['*.shop.test'] }, {}, false],
  ['a host pattern', { hosts: [], match: { hostRegex: '^shop\\.' } }, {}, true],
  ['one of its two sites', {}, { hosts: ['blog.test', 'SHOP.test'] }, true],
  ['the only site, without naming a host', {}, { hosts: [] }, true],
  ['the only site, as a catch-all', {}, { hosts: [], paths: [] }, false],
  ['the prefix /', { paths: ['/'] }, { paths: [], match: { pathRegex: '\\.php$' } }, true],
  ['a parent of its exact path', { paths: ['/a'] }, { paths: [], match: { pathsExact: ['/a/b'] } }, true],
  ['a parent of its pattern', { paths: ['/a'] }, { paths: [], match: { pathRegex: '^/a/.*x' } }, true],
  ['a prefix of another segment', { paths: ['/adm'] }, {}, false],
  ['a prefix in any case', { paths: ['/ADMIN'], match: { ignoreCase: true } }, {}, true],
  ['an exception for a path', { paths: ['/admin/login'] }, {}, false],
  ['an exception for the office', { match: { sources: ['192.0.2.0/24'] } }, {}, false],
  ['more methods', { match: { methods: ['GET', 'PUT'] } }, { match: { methods: ['PUT'] } }, true],
  ['fewer methods', { match: { methods: ['GET'] } }, { match: { methods: ['GET', 'PUT'] } }, false],
  [
    'fewer header rules',
    { match: { headers: [{ name: 'a' }] } },
    { match: { headers: [{ name: 'a' }, { name: 'b' }] } },
    true,
  ],
]
for (const [title, first, second, isBypassed] of orders)
  test(`a deny route behind ${title} is ${isBypassed ? 'a hard effect' : 'no effect'}`, (t) => {
    const routes = [
      { ...shop, ...first },
      { ...deny, ...second },
    ]
    t.is(found(documentOf({ routes: routes.slice(0, 1) }), documentOf({ routes })), isBypassed ? 'hard web/deny' : '')
  })

const split = (weight: number) => ({
  name: 'shop',
  hosts: ['shop.test'],
  pools: [
    { pool: 'up', weight: 9 },
    { pool: 'down', weight },
  ],
})
const edits: [title: string, before: object[], after: object[], expected: string][] = [
  [
    'a rate limit behind its site',
    [shop],
    [shop, { ...shop, name: 'login', rateLimit: { requests: 1, per: '1s' } }],
    'hard web/login',
  ],
  ['a catch-all in front of a site', [shop], [{ name: 'all', pool: 'other' }, shop], 'hard web/shop'],
  ['a catch-all with the same action', [shop], [{ name: 'all', pool: 'up' }, shop], 'soft web/shop'],
  ['a new route that never matches', [shop], [shop, { ...shop, name: 'api', pool: 'other' }], 'soft web/api'],
  ['a renamed route that was shadowed before', [shop, deny], [blog, shop, { ...deny, name: 'renamed' }], ''],
  [
    'another path in a shadowed deny route',
    [shop, deny],
    [shop, { ...deny, paths: ['/admin', '/b'] }],
    'hard web/deny',
  ],
  ['a move to a pool that is down', [shop], [{ ...shop, pool: 'down' }], 'hard down'],
  ['a move to a pool without members', [shop], [{ ...shop, pool: 'empty' }], 'hard empty'],
  ['a move to a pool that was not probed', [shop], [{ ...shop, pool: 'other' }], ''],
  ['a new site whose pool is down', [shop], [shop, { ...blog, pool: 'down' }], 'soft down'],
  [
    'a new path whose pool is down',
    [shop],
    [{ ...shop, name: 'api', paths: ['/api'], pool: 'down' }, shop],
    'soft down',
  ],
  [
    'a replaced route whose pool is down',
    [shop],
    [{ name: 'both', hosts: ['blog.test', 'shop.test'], pool: 'down' }],
    'hard down',
  ],
  [
    'a working route in front of one whose pool is down',
    [{ ...shop, pool: 'down' }],
    [
      { name: 'all', pool: 'up' },
      { ...shop, pool: 'down' },
    ],
    'soft web/shop',
  ],
  ['a canary that is down', [split(0)], [split(1)], 'hard down'],
  ['less weight for a canary that is down', [split(2)], [split(1)], ''],
  [
    'a renamed route whose pool was down before',
    [{ ...shop, pool: 'down' }],
    [{ ...shop, name: 'new', pool: 'down' }],
    '',
  ],
]
for (const [title, before, after, expected] of edits)
  test(`${title}: ${expected || 'no effect'}`, (t) => {
    t.is(found(documentOf({ routes: before }), documentOf({ routes: after })), expected)
  })

test('a default pool or a map entry that is down is a hard effect, but not after a rename of the listener', (t) => {
  t.is(found(documentOf({ pool: 'up' }), documentOf({ pool: 'down' })), 'hard down')
  t.is(found(documentOf({ pool: 'down' }), documentOf({ name: 'renamed', pool: 'down' })), '')
  const mapped = (value: string) =>
    documentOf(
      { routes: [{ name: 'all', poolMap: 'sites' }] },
      { maps: [{ name: 'sites', key: '$host', entries: [{ exact: 'shop.test', value }] }] },
    )
  t.is(found(mapped('up'), mapped('down')), 'hard down')
})

test('a pool cannot serve after its last healthy discovered member is drained or loses its weight', (t) => {
  const poolOf = (more: object) =>
    documentOf(
      { pool: 'p' },
      { pools: [{ name: 'p', members: [{ name: 'a', address: 'a.example', port: 80, ...more }] }] },
    ).pools[0]!
  const live = {
    name: 'p',
    members: [
      { name: 'a@192.0.2.1', health: 'up' },
      { name: 'a@192.0.2.2', health: 'ejected' },
    ],
  } as const
  const drafts = [...live.members.map(({ name }) => ({ overrides: [{ name, state: 'drain' }] })), { weight: 0 }]
  t.deepEqual(
    drafts.map((more) => canServe(poolOf(more), poolOf({}), live)),
    [false, true, false],
  )
})

const acme = {
  accounts: [{ name: 'ca', directory: 'https://ca.example/directory', agreeToTerms: true }],
  certificates: [{ name: 'ordered', account: 'ca', hosts: ['blog.test'] }],
}
function secure(names: string, ...routes: object[]): ConfigurationDocument {
  const web = {
    name: 'web',
    address: '192.0.2.9',
    port: 443,
    protocol: 'https',
    tls: { certificates: names.split(' ') },
    routes,
  }
  return documentOf({}, { acme, listeners: [web, { name: 'plain', address: '192.0.2.9', port: 80, pool: 'up' }] })
}

test('a host that loses its certificate is a hard effect, and a new one without a certificate is a warning', (t) => {
  for (const names of ['shop', 'shop expired', 'shop ordered'])
    t.is(found(secure('shop blog', shop, blog), secure(names, shop, blog)), 'hard web/blog.test', names)
  t.is(found(secure('shop', shop), secure('shop', shop, blog)), 'soft web/blog.test')
  const all = { name: 'all', pool: 'up' }
  t.is(found(secure('shop blog', all), secure('shop', all)), 'hard web/blog.test')
  t.is(
    found(secure('wild', all), secure('wild', { ...shop, hosts: ['a.shop.test', 'a.b.shop.test'] })),
    'soft web/a.b.shop.test',
  )
})

test('a host without a certificate is a hard effect if its clients are now redirected, or were passed through', (t) => {
  const next = secure('shop', shop, blog)
  const [web, plain] = next.listeners
  t.is(
    found(secure('shop', shop), { ...next, listeners: [web!, { ...plain!, redirectToHttps: 443 }] }),
    'hard web/blog.test',
  )
  t.is(found(secure('shop', shop, { ...blog, passthrough: true }), next), 'hard web/blog.test')
})

test('a removed site, a new one with an ACME order, and one that had no certificate before are no effect', (t) => {
  t.is(found(secure('shop blog', shop, blog), secure('shop', shop, { name: 'all', pool: 'up' })), '')
  t.is(found(secure('shop', shop), secure('shop ordered', shop, blog)), '')
  t.is(found(secure('shop', shop, blog), secure('shop wild', blog, shop)), '')
})

test('one deny route is found among 5,000 routes, in steps whose number grows with the routes', (t) => {
  const small = documentOf({ routes: [shop, deny] })
  const [site, denial] = small.listeners[0]!.routes
  const routes = Array.from({ length: 5000 }, (_, at) => ({
    ...site!,
    name: `r${at}`,
    ...(at % 2 === 0 ? { hosts: [`${at}.test`] } : { paths: [`/${at}`] }),
  }))
  const withRoutes = (...more: typeof routes) => ({
    ...small,
    listeners: [{ ...small.listeners[0]!, routes: [...routes, ...more] }],
  })
  const steps = hazardsOf(revisionOf(withRoutes(site!)), revisionOf(withRoutes(site!, denial!)), facts)
  let [count, step] = [0, steps.next()]
  for (; step.done !== true; step = steps.next()) count++
  t.like(step.value, [{ object: 'web/deny', field: '/listeners/0/routes/5001' }])
  t.true(count > 5000 && count < 50_000, String(count))
})

test('a guard learns which routes lose their certificate', (t) => {
  const having = (...names: string[]) =>
    documentOf({ protocol: 'https', tls: { certificates: names }, routes: [shop, blog] })
  t.deepEqual([...atOnce(uncoveredRoutes(having('shop', 'blog'), having('shop'), facts.validNames))], ['web/blog'])
})
