/** Redirects that loop, and the harmless ones that look like them. */
import test from 'ava'
import { Revision } from '../../config/revision/revision.ts'
import { validateInput } from '../../config/typed.ts'
import { redirectLoops } from './loops.ts'

function revisionOf(document: object, known?: Revision): Revision {
  const result = validateInput(document, { known })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return known?.next(result.document) ?? new Revision(result.document)
}

const fieldsOf = (revision: Revision, applied?: Revision): string[] =>
  redirectLoops(revision, applied).map(({ field }) => field.replace(/^\/(listeners\/0|sites)\//, ''))

const routed = (routes: readonly object[], listener: object = {}): object => ({
  pools: [{ name: 'web' }],
  listeners: [
    {
      name: 'front',
      address: '127.0.0.1',
      port: 80,
      pool: 'web',
      routes: routes.map((route, i) => ({ name: `r${i}`, ...route })),
      ...listener,
    },
  ],
})
const https = { protocol: 'https', port: 443, tls: { certificates: ['a'] } }
const to = (location: string): object => ({ redirect: { location } })
const site = (name: string, fields: object = {}): object => ({
  name,
  hosts: [`${name}.test`],
  servers: ['192.0.2.1:80'],
  ...fields,
})
const sites = (...entries: object[]): object => ({ sites: entries })
const paths = (...list: object[]): object => sites(site('a', { paths: list }))
const secure = { certificate: 'a' }
const frontPage = { path: '/', ...to('/app') }
const first = ['routes/0/redirect']
const firstPath = ['0/paths/0/redirect']
const blocked = { match: { sources: ['198.51.100.0/24'] }, respond: { status: 403 } }
const maps = [{ name: 'm', key: '$path', entries: [{ prefix: '/old', value: '/old/new' }] }]

for (const [what, document, fields] of [
  ['a route to the same URL', routed([{ redirect: {} }]), first],
  ['with another status only', routed([{ paths: ['/a'], redirect: { status: 308 } }]), first],
  ['to the scheme that there is', routed([{ redirect: { scheme: 'https' } }], https), first],
  ['to the port that there is', routed([{ redirect: { port: 80 } }]), first],
  ['to its own path', routed([{ redirect: { path: '/maintenance' } }]), first],
  ['to a path below its own', routed([{ paths: ['/old'], redirect: { path: '/old/new' } }]), first],
  ['to a prefix below its own', routed([{ paths: ['/a'], redirect: { prefix: '/a/b' } }]), first],
  ['to a host of its own', routed([{ hosts: ['a.test', 'www.a.test'], redirect: { host: 'www.a.test' } }]), first],
  ['by a location with variables', routed([to('$scheme://$host/en$request_uri')]), first],
  ['by a pattern', routed([{ match: { pathRegex: '^/docs(.*)' }, ...to('/docs/en$1') }]), first],
  ['by a map', { ...routed([{ paths: ['/old'], ...to('${map.m}') }]), maps }, first],
  ['with the query that it asks for', routed([{ match: { query: [{ name: 'utm' }] }, redirect: {} }]), first],
  ['with the method that it asks for', routed([{ match: { methods: ['PUT'] }, redirect: { status: 307 } }]), first],
  ['behind the refusal of other clients', routed([blocked, to('/a')]), ['routes/1/redirect']],
  ['a rule of a listener', routed([], { rules: [blocked, to('/login')] }), ['rules/1/redirect']],
  ['a rule of a route', routed([{ pool: 'web', rules: [to('/login')] }]), ['routes/0/rules/0/redirect']],
  ['the path / of a site', paths(frontPage), firstPath],
  ['the same with HTTPS', sites(site('a', { ...secure, paths: [frontPage] })), firstPath],
  ['a path to one that only inherits the redirect', paths(frontPage, { path: '/app', compression: {} }), firstPath],
  ['a site to itself', sites(site('a', to('/app'))), ['0/redirect']],
  [
    'two paths',
    paths({ path: '/x', ...to('/y') }, { path: '/y', ...to('/x') }),
    ['0/paths/0/redirect', '0/paths/1/redirect'],
  ],
  [
    'from HTTPS to HTTP, which leads back',
    sites(site('a', { ...secure, paths: [{ path: '/x', redirect: { scheme: 'http' } }] })),
    firstPath,
  ],
  [
    'a path to a former name of its site',
    sites(site('a', { redirectFrom: ['old.test'], paths: [{ path: '/x', redirect: { host: 'old.test' } }] })),
    firstPath,
  ],
  [
    'a site to another, one of whose paths leads back',
    sites(
      site('a', { redirect: { host: 'b.test' } }),
      site('b', { paths: [{ path: '/x', ...to('http://a.test/x') }] }),
    ),
    ['1/paths/0/redirect'],
  ],
] as [string, object, string[]][])
  test(`refused: ${what}`, (t) => t.deepEqual(fieldsOf(revisionOf(document)).toSorted(), fields))

const withoutCookie = { match: { cookies: [{ name: 'seen', not: true }] } }
const served = (match: object): object => ({ match, pool: 'web' })

for (const [what, document] of [
  ['HTTP to HTTPS', sites(site('a', secure))],
  ['everything to HTTPS', routed([], { redirectToHttps: 443 })],
  ['to another host, wherever that is', routed([{ redirect: { host: 'new.test' } }])],
  ['to a host that only a wildcard covers', routed([{ hosts: ['*.a.test'], redirect: { host: 'www.a.test' } }])],
  ['to a former name, which has moved on', sites(site('a', { redirect: { host: 'b.test' } }), site('b'))],
  ['behind a port that is mapped', routed([{ hosts: ['a.test'], redirect: { host: 'a.test' } }], { port: 8080 })],
  ['to a page that an earlier route takes', routed([served({ pathRegex: '^/m' }), to('/maintenance')])],
  ['to the path above', routed([{ paths: ['/a/a'], redirect: { prefix: '/a' } }])],
  ['only the front page', routed([{ match: { pathsExact: ['/'] }, ...to('/app') }])],
  ['to a path that only begins alike', paths({ path: '/app', ...to('/application') })],
  ['to a longer path with servers', paths(frontPage, { path: '/app', servers: ['192.0.2.2:80'] })],
  ['to a path that is refused', paths(frontPage, { path: '/app', deny: true })],
  ['a chain that ends', paths({ path: '/x', ...to('/y') }, { path: '/y', ...to('/z') })],
  ['after a POST to the same page', routed([{ match: { methods: ['POST'] }, redirect: { status: 303 } }])],
  ['without the query', routed([{ match: { query: [{ name: 'utm' }] }, redirect: { keepQuery: false } }])],
  ['without a cookie that it may set', routed([{ ...withoutCookie, redirect: {} }])],
  ['past a CDN that adds a header', routed([served({ headers: [{ name: 'X-Cdn' }] }), { redirect: {} }])],
  ['past a CDN with known addresses', routed([served({ sources: ['203.0.113.0/24'] }), { redirect: {} }])],
  ['to a URL from a header', routed([to('/${header.x-next}')])],
  ['a disabled route', routed([{ enabled: false, ...to('/a') }])],
  [
    'to a path that a rule changes',
    routed([{ paths: ['/login'], ...to('/login') }], { rules: [{ paths: ['/login'], setPath: { value: '/other' } }] }),
  ],
] as [string, object][])
  test(`accepted: ${what}`, (t) => t.deepEqual(fieldsOf(revisionOf(document)), []))

test('the error shows the loop, and names the remedy for a site', (t) => {
  const [{ message }] = redirectLoops(revisionOf(paths(frontPage)))
  t.regex(message, /\(http:\/\/a\.test\/ → http:\/\/a\.test\/app → http:\/\/a\.test\/app …\).*`exact: true`/)
})

test('a stored loop blocks neither another site, a rename nor HTTPS, but a further loop is refused', (t) => {
  const looping = site('a', { paths: [frontPage] })
  const stored = revisionOf(sites(looping))
  const refused = (...entries: object[]): string[] => fieldsOf(revisionOf(sites(...entries), stored), stored)
  t.deepEqual(fieldsOf(stored), firstPath)
  t.deepEqual(refused(site('b'), looping), [])
  t.deepEqual(refused({ ...looping, ...secure, name: 'c', redirectFrom: ['old.test'] }), [])
  t.deepEqual(refused(looping, site('b', { paths: [frontPage] })), ['1/paths/0/redirect'])
})

test('a change of the site that a redirect leads to is enough to make or end a loop', (t) => {
  const away = site('a', { paths: [{ path: '/x', ...to('http://b.test/x') }] })
  const back = { redirect: { host: 'a.test' } }
  let revision = revisionOf(sites(away))
  for (const [others, fields] of [
    [[], []],
    [[site('b', back)], firstPath],
    [[site('b')], []],
    [[site('b', back), site('c')], firstPath],
    [[site('b', back), site('d')], firstPath],
  ]) {
    revision = revisionOf(sites(away, ...others), revision)
    t.deepEqual(fieldsOf(revision), fields)
  }
})

test('a change of a map is enough to make a loop', (t) => {
  const leadingTo = (value: string): object => ({
    ...routed([{ hosts: ['a.test'], paths: ['/old'], ...to('${map.m}') }]),
    maps: [{ name: 'm', key: '$path', entries: [{ prefix: '/old', value }] }],
  })
  const before = revisionOf(leadingTo('/new'))
  t.deepEqual(fieldsOf(before), [])
  t.deepEqual(fieldsOf(revisionOf(leadingTo('/old/new'), before), before), first)
})
