/** Single cases of the conversion. `cluster-tests/import/generated` compares random ones through the real proxy. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { reachedRoutes, siteNames } from '../sites/reach.ts'
import { validateInput } from '../typed.ts'
import { pathKey } from '../values/site-path.ts'
import { convertSites } from './convert.ts'
import { expandedOf, revisionOf } from '../testing/revisions.ts'

function valid(input: object) {
  const result = validateInput(JSON.parse(JSON.stringify(input)))
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const pools = ['a', 'b', 'c'].map((name) => ({ name }))
const withRoutes = (routes: object[], more = {}) =>
  valid({ pools, listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes }], ...more })
const convert = (document, names = siteNames(document)) =>
  atOnce(convertSites(revisionOf(document), names, () => undefined))
const reached = (document, host: string): unknown[] =>
  reachedRoutes(expandedOf(document).listeners[0]!, host).map(({ pool, respond }) => pool ?? respond?.status)

const nested = [
  { name: 'exact', hosts: ['x.w.test'], pool: 'a' },
  { name: 'wild-api', hosts: ['*.w.test'], paths: ['/api'], pool: 'b' },
  { name: 'git', match: { pathRegex: '/\\.git' }, respond: { status: 403 } },
  { name: 'wild', hosts: ['*.w.test'], pool: 'c' },
]

test('a site converts together with the wildcard behind it, or before it', (t) => {
  const document = withRoutes(nested)
  const inTurn = convert(convert(document, ['x.w.test']).document)
  for (const { document: next, refused } of [convert(document), inTurn]) {
    t.deepEqual([next.sites!.length, refused.size], [2, 0])
    for (const host of ['x.w.test', 'y.w.test', 'z.test']) t.deepEqual(reached(next, host), reached(document, host))
  }
})

test('a new site is not hidden by a wildcard that stands before a route of the listener', (t) => {
  const wildcard = { name: 'all', hosts: ['*.w.test'], pool: 'b', listen: [{ listener: 'web', before: 'git' }] }
  for (const broad of [wildcard, { ...wildcard, hosts: ['main.test'], defaultOn: ['web'] }]) {
    const document = withRoutes([nested[2]!], { sites: [broad, { name: 'x', hosts: ['x.w.test'], pool: 'a' }] })
    t.deepEqual(reached(document, 'x.w.test'), ['a'])
  }
})

test('a site without a catch-all converts around a route for all hosts', (t) => {
  const own = (name: string) => ({ name, hosts: ['a.test'], paths: [`/${name}`], pool: name })
  const { converted, document } = convert(withRoutes([own('a'), nested[2]!, own('b')]))
  t.is(converted.length, 1)
  t.deepEqual(reached(document, 'a.test').slice(0, 3), ['a', 403, 'b'])
})

test('a site that a wildcard hides gets no other requests as an entry', (t) => {
  t.deepEqual(reached(convert(withRoutes([nested[3]!, nested[0]!]), ['x.w.test']).document, 'x.w.test'), ['c'])
})

test('a site stays in routes if one of them lists only some of its names, and the refusal names that route', (t) => {
  const put = { name: 'put', hosts: ['www.a.test'], match: { methods: ['PUT'] }, respond: { status: 403 } }
  const document = withRoutes([put, { name: 'a', hosts: ['a.test', 'www.a.test'], pool: 'a' }])
  const result = convert(document, ['a.test'])
  t.is(result.document, document)
  t.regex(result.refused.get('a.test')!.text, /^route put of listener web/)
})

test('the WAF exclusions of the main route become those of the site', (t) => {
  const route = { name: 'a', hosts: ['a.test'], pool: 'a', rewriteRedirects: true, wafExclusions: [{ rule: 1 }] }
  t.like(convert(withRoutes([route])).converted, [{ wafExclusions: [{ rule: 1 }], routes: undefined }])
})

test('the routes of entries on many VIPs convert back to entries, without a listener or pool', (t) => {
  const vips = [1, 2, 3].map((at) => ({ name: `v${at}`, address: `192.0.2.${at}` }))
  const sites = vips.map(({ name }) => ({ name, hosts: [`${name}.test`], servers: ['192.0.2.9:80'], listen: [name] }))
  const { sites: _policies, ...routed } = expandedOf(valid({ vips, sites }))
  const { listeners, pools: declared, sites: entries } = convert(valid(routed)).document
  t.deepEqual([listeners, declared, entries!.length], [[], [], 3])
})

test('a guarded site stays in routes if its copy of a common route would close that route for other hosts', (t) => {
  const routes = [
    { name: 'old', hosts: ['a.test'], paths: ['/api/old'], respond: { status: 410 } },
    { name: 'api', paths: ['/api'], pool: 'b' },
    { name: 'a', hosts: ['a.test'], pool: 'a' },
    { name: 'c', hosts: ['c.test'], pool: 'c' },
  ]
  const sites = [{ name: 'a', hosts: ['a.test'], access: { allowSources: ['10.0.0.0/8'] } }]
  const withMembers = pools.map((pool, at) => ({ ...pool, members: [`192.0.2.${at + 1}:80`] }))
  const { converted, refused } = convert(withRoutes(routes, { sites, pools: withMembers }))
  t.like(converted, [{ name: 'c-test' }, undefined])
  t.regex(refused.get('a.test')!.text, /listener web would get other guards/)
})

test('a guarded default site converts although its entry gets a path', (t) => {
  const routes = [
    { name: 'api', hosts: ['a.test'], paths: ['/api'], redirect: { path: '/' } },
    { name: 'a', hosts: ['a.test'], pool: 'a' },
    { name: 'rest', pool: 'a' },
  ]
  const sites = [{ name: 'a', hosts: ['a.test'], access: { allowSources: ['10.0.0.0/8'] } }]
  const { converted } = convert(withRoutes(routes, { sites, pools: [{ name: 'a', members: ['192.0.2.1:80'] }] }))
  t.like(converted, [{ paths: [{ path: '/api' }] }])
})

const aliased = { name: 'x', hosts: ['x.w.test', 'x.test'], pool: 'a' }
const refusal = (path: string, host = '*.w.test') => ({
  name: `${host.length}-${path}`,
  hosts: [host],
  paths: [`/${path}`],
  respond: { status: 451 },
})
const [inWildcard, inAlias] = [refusal('api'), refusal('api', 'x.test')]
const resultsOf = (document) =>
  ['x.w.test', 'x.test', 'y.w.test'].map((host) =>
    [
      ...new Set(reachedRoutes(expandedOf(document).listeners[0]!, host).map(({ paths, pool }) => pool ?? paths[0])),
    ].sort(),
  )

for (const [title, front, left] of [
  ['a copy for its other name', [inWildcard, inAlias], []],
  ['no copy for its other name', [inWildcard], [inWildcard]],
  ['a copy of only one for its other name', [inWildcard, inAlias, refusal('docs')], [inWildcard, refusal('docs')]],
] as const)
  test(`bug: a site converts behind the refusals of a wildcard, with ${title}`, (t) => {
    const document = withRoutes([...front, aliased, nested[3]!])
    const { document: next, converted } = convert(document)
    t.is(converted.length, 2)
    t.deepEqual(resultsOf(next), resultsOf(document))
    t.deepEqual(
      next.listeners.flatMap(({ routes }) => routes.map(({ name }) => name)),
      left.map(({ name }) => name),
    )
  })

test('bug: a wildcard converts after a site that stands behind its refusal', (t) => {
  const document = withRoutes([inWildcard, nested[0]!, nested[3]!])
  const { document: next, converted } = convert(convert(document, ['x.w.test']).document)
  t.is(converted.length, 1)
  t.deepEqual(resultsOf(next), resultsOf(document))
})

test('files, fixed responses, exact paths, conditions and retries become fields of the site and its paths', (t) => {
  const routes = [
    { name: 'front', match: { pathsExact: ['/'] }, redirect: { location: '/app/' } },
    { name: 'ping', paths: ['/ping'], respond: { body: 'ok' } },
    { name: 'posts', paths: ['/api'], match: { methods: ['POST'] }, pool: 'b' },
    { name: 'beta', paths: ['/api'], match: { headers: [{ name: 'X-Beta' }] }, pool: 'c', priority: 'low' },
    { name: 'api', paths: ['/api'], pool: 'a', retries: { attempts: 2 } },
    { name: 'files', static: { archive: 'www' } },
  ]
  const [entry] = convert(withRoutes(routes.map((route) => ({ ...route, hosts: ['a.test'] })))).converted
  t.like(entry, { static: { archive: 'www' }, routes: undefined })
  t.deepEqual(entry.paths.map(pathKey), ['/api', '/api methods=POST', '/api headers=X-Beta', '/ping', '/ exact'])
})

test('routes whose order is not that of paths stay routes, and so does a pattern', (t) => {
  const routes = [
    { name: 'php', match: { pathRegex: '\\.php$' }, pool: 'c' },
    { name: 'posts', match: { methods: ['POST'] }, pool: 'b' },
    { name: 'api', paths: ['/api'], pool: 'c' },
    { name: 'rest', pool: 'a' },
  ]
  const document = withRoutes(routes.map((route) => ({ ...route, hosts: ['a.test'] })))
  const result = convert(document)
  t.deepEqual(
    result.converted[0].routes.map(({ name }) => name),
    ['php', 'posts'],
  )
  t.deepEqual(reached(result.document, 'a.test'), reached(document, 'a.test'))
})

test('a converted site keeps the checks and retries of its pools, whether they stay declared or become `servers`', (t) => {
  const members = [{ name: 'one', address: '10.0.0.1', port: 80 }]
  const published = {
    healthCheck: { type: 'http', interval: '5s', timeout: '5s', downInterval: '1s' },
    passiveHealth: { minimumClients: 3 },
    retryDelay: '1s',
    serveWhenSlow: true,
    abortOnClose: true,
  }
  const routes = ['a', 'b'].map((name) => ({ name, hosts: [`${name}.test`], pool: name }))
  const before = withRoutes(routes, {
    pools: [
      { name: 'a', members },
      { name: 'b', members, ...published },
    ],
  })
  const { document } = convert(before)
  const [a, b] = before.pools
  t.deepEqual(document.pools, [{ ...a, clear: ['all'] }])
  t.deepEqual(expandedOf(document).pools, [
    document.pools[0],
    { ...b, healthCheck: { ...b.healthCheck, connectTimeout: '5s' } },
  ])
})
