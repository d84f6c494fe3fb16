/** `sites` in validation, submission and changes. */
import test from 'ava'
import { atOnce } from '../base/slices/steps.ts'
import { diffDocuments } from './change/diff.ts'
import { keepManaged, managedProblems } from './change/managed.ts'
import { validatePart } from './change/merge.ts'
import { carriedOver } from './change/rebase.ts'
import { shopDocument, shopInput, shopRoute, webListener } from './fixture/sites.ts'
import { certificateNamesOf } from './schema/certificate-names.ts'
import { submissionErrors, warningsOf } from './submission/submission.ts'
import { validateInput } from './typed.ts'
import { parseYaml, toYaml } from './yaml/yaml.ts'
import { effectiveOf, revisionOf } from './testing/revisions.ts'

const fieldsOf = (problems) => problems.map(({ field }) => field)
function refused(value, known?): string[] {
  const result = validateInput(value, { known: known && revisionOf(known) })
  return result.ok ? [] : fieldsOf(result.problems)
}
const office = { access: { allowLists: ['office'] } }
const withCa = (clientAuthority) => ({ access: { clientAuthority } })
const header = (name, value) => ({ headers: { setRequest: [{ name, value, variables: true }] } })
const onPath = (settings) => ({ paths: [{ path: '/a', ...settings }] })
const web = (fields) => ({ listeners: [{ ...webListener, ...fields }] })
const https = { protocol: 'https', tls: { certificates: ['shop'] } }
const tcp = { name: 'raw', address: '192.0.2.9', port: 90, protocol: 'tcp', pool: 'shop' }
const spiffe = { allow: ['spiffe://example.org'] }
const blog = { name: 'blog', hosts: ['blog.test'] }

for (const [field, settings] of [
  ['access/allowLists/0', { access: { allowLists: ['nope'] } }],
  ['access/denySources/0', { access: { denySources: ['10.0.0.0/40'] } }],
  ['access/authExempt', { access: { authExempt: ['10.0.0.1'] } }],
  ['access/limitExempt', { access: { limitExempt: ['10.0.0.1'] } }],
  ['auth/provider', { auth: { provider: 'nope' } }],
  ['scripts/0', { scripts: ['nope'] }],
  ['rateLimit/header', { rateLimit: { requests: 1, key: 'header' } }],
  ['headers/setRequest/0/name', header('Host', 'a')],
  ...['${map.nope}', '$request_id', '$1', '$geo_country'].map((text) => [
    'headers/setRequest/0/value',
    header('A', text),
  ]),
  ['spiffe', { spiffe }],
  ['spiffe/header', { ...withCa('ca'), spiffe: { ...spiffe, header: 'Cookie' } }],
])
  test(`${JSON.stringify(settings)} is refused on a site and on a path`, (t) => {
    t.deepEqual(refused(shopInput(settings)), [`/sites/0/${field}`])
    t.deepEqual(refused(shopInput(onPath(settings))), [`/sites/0/paths/0/${field}`])
  })

for (const [field, site] of [
  ['hosts', { hosts: [] }],
  ['hosts/0', { hosts: ['*'] }],
  ['hosts/1', { hosts: ['shop.test', 'Shop.Test'] }],
  ['listeners', { listeners: [] }],
  ['errorPages/0/statuses', { errorPages: [{ statuses: [], body: 'a' }] }],
  ...['/admin/*', '/a/../b', '/a//b', '/a?b'].map((path) => ['paths/0/path', onPath({ path })]),
  ['paths/1/path', { paths: [{ path: '/admin' }, { path: '/%61dmin/' }] }],
  [
    'paths/1/deny',
    {
      paths: [
        { path: '/a', deny: true },
        { path: '/a/b', deny: false },
      ],
    },
  ],
  ['paths/0/status', onPath({ status: 404 })],
  ['paths/0/except/0', onPath({ except: ['access'], ...office })],
  [
    'paths/1/except/0',
    {
      paths: [
        { path: '/a', deny: true },
        { path: '/ab', except: ['deny'] },
      ],
    },
  ],
  ['paths/0/access', { ...office, ...onPath({ access: false }) }],
  ['paths/0/maintenance', onPath({ maintenance: false })],
  ['paths/0/waf', { waf: { mode: 'block' }, ...onPath({ waf: { mode: 'detect' } }) }],
  ['paths/0/maxRequestBodyBytes', { maxRequestBodyBytes: 10, ...onPath({ maxRequestBodyBytes: 20 }) }],
  ['access/clientAuthority', { hosts: ['*.test'], ...withCa('ca') }],
  ['paths/0/access/clientAuthority', { ...withCa('ca'), ...onPath(withCa('other')) }],
])
  test(`the site ${JSON.stringify(site)} is refused`, (t) => {
    t.deepEqual(refused(shopInput(site), shopDocument({})), [`/sites/0/${field}`])
  })

const xdsPools = [{ name: 'shop', xds: { listener: 'web', host: 'shop.test' } }, { name: 'blog' }]
const verifying = { ...https, tls: { ...https.tls, clientAuth: { mode: 'required', authority: 'ca' } } }
for (const [title, field, site, after, before] of [
  ['its access list is removed', 'access/allowLists/0', office, { accessLists: [] }],
  ['its listener is removed', 'listeners/0', { listeners: ['web'] }, { listeners: [] }],
  ['its listener becomes tcp', 'listeners/0', { listeners: ['web'] }, { listeners: [{ ...tcp, name: 'web' }] }],
  ['request ids are turned off', 'headers/setRequest/0/value', header('A', '$request_id'), {}, web({ requestId: {} })],
  ['a listener sets its header', 'headers/setRequest/0/name', header('X-Request-Id', 'a'), web({ requestId: {} })],
  [
    'a route names another CA',
    'access/clientAuthority',
    withCa('ca'),
    web({ routes: [{ ...shopRoute, ...withCa('b') }] }),
  ],
  ['the listener verifies clients', 'access/clientAuthority', withCa('ca'), web(verifying)],
  [
    'its header carries a SPIFFE id',
    'headers/setRequest/0/name',
    header('Id', 'a'),
    web({ ...verifying, spiffe: { ...spiffe, header: 'Id' } }),
  ],
  ['xDS clients use its host', 'access', office, { pools: xdsPools }],
])
  test(`an unchanged site is checked again when ${title}`, (t) => {
    t.deepEqual(refused(shopInput(site, after), shopDocument(site, before)), [`/sites/0/${field}`])
  })

test('names are unique, and a host has one site on each listener', (t) => {
  const listeners = [webListener, { ...webListener, name: 'inner', port: 81 }]
  const first = { ...blog, listeners: ['web'] }
  const known = shopDocument(first, { listeners })
  const beside = (second) => refused(shopInput({}, { listeners, sites: [first, { ...blog, ...second }] }), known)
  t.deepEqual(beside({ name: 'b' }), ['/sites/1/hosts/0'])
  t.deepEqual(beside({ listeners: ['inner'] }), ['/sites/1/name'])
  t.deepEqual(beside({ name: 'b', listeners: ['inner'] }), [])
})

test('a weaker setting is valid below an exception, and an exception may wait for maintenance', (t) => {
  const paths = [
    { path: '/a/b', maxRequestBodyBytes: 20 },
    { path: '/a', except: ['maxRequestBodyBytes', 'maintenance'] },
  ]
  t.deepEqual(warningsOf(revisionOf(shopDocument({ maxRequestBodyBytes: 10, paths }))), [])
})

test('typed hosts, paths and guard names are normalized, and survive an export', (t) => {
  const document = shopDocument({
    hosts: ['Bücher.example.', 'SHOP.test'],
    ...office,
    ...onPath({ path: '/café', except: 'Access' }),
  })
  t.like(document.sites, [
    { hosts: ['xn--bcher-kva.example', 'shop.test'], paths: [{ path: '/caf%C3%A9', except: ['access'] }] },
  ])
  t.like(parseYaml(toYaml(document, { omitDefaults: true })), { document })
})

test('a newly ambiguous site is refused until it names its listeners; a stored one blocks nothing', (t) => {
  const listeners = ['shop', 'blog'].map((pool, at) => ({ name: pool, address: '192.0.2.9', port: 80 + at, pool }))
  const document = shopDocument(office, { listeners })
  t.deepEqual(fieldsOf(submissionErrors(revisionOf(document), revisionOf(shopDocument(office)))), ['/sites/0/hosts'])
  t.deepEqual(
    submissionErrors(revisionOf(shopDocument({ ...office, compression: {} }, { listeners })), revisionOf(document)),
    [],
  )
  t.deepEqual(submissionErrors(revisionOf(shopDocument({ ...office, listeners: ['shop'] }, { listeners }))), [])
})

test('passthrough of a guarded host is refused', (t) => {
  for (const host of ['shop.test', '*.test']) {
    const sections = web({ ...https, routes: [{ ...shopRoute, hosts: [host], passthrough: true }] })
    t.deepEqual(fieldsOf(submissionErrors(revisionOf(shopDocument(office, sections)))), ['/listeners/0/routes/0'])
    t.deepEqual(submissionErrors(revisionOf(shopDocument({ maintenance: {} }, sections))), [])
  }
})

for (const [title, field, site, sections] of [
  ['a tcp listener to guarded servers', '/listeners/1/pool', office, { listeners: [webListener, tcp] }],
  ['a passthrough listener for a site', '/listeners/0/routes/0', office, web({ protocol: 'tls-passthrough' })],
  [
    "a route that turns a site's guard off",
    '/listeners/0/routes/0/access',
    office,
    web({ routes: [{ ...shopRoute, access: false }] }),
  ],
  ["a site that turns a listener's guard off", '/sites/0/access', { access: false }, web(office)],
  ['a path without settings', '/sites/0/paths/0', onPath({})],
])
  test(`${title} is accepted with a warning`, (t) => {
    const document = shopDocument(site, sections)
    t.deepEqual([submissionErrors(revisionOf(document)), fieldsOf(warningsOf(revisionOf(document)))], [[], [field]])
  })

test('a diff names the site and the path', (t) => {
  const texts = (before, after) => diffDocuments(shopDocument(before), shopDocument(after)).map(({ text }) => text)
  t.deepEqual(texts(undefined, {}), ['site shop added: hosts shop.test'])
  t.deepEqual(texts({}, onPath({ deny: true })), ['site shop: path /a added: deny true'])
  t.deepEqual(texts(onPath({ deny: false }), onPath({ deny: true })), ['site shop: path /a: deny false → true'])
})

test('a partial apply and a concurrent change keep the other sites', (t) => {
  const names = ({ document }) => document.sites.map(({ name }) => name).sort()
  t.deepEqual(names(atOnce(validatePart(shopDocument(office), { sites: [blog] }, []))), ['blog', 'shop'])
  t.deepEqual(names(carriedOver(shopDocument(undefined), shopDocument(office), shopDocument(blog))), ['blog', 'shop'])
  t.like(carriedOver(shopDocument({}), shopDocument(office), shopDocument({ waf: {} })), { touched: ['sites/shop'] })
})

test("a site stays beside a controller's objects, and cannot refer to them", (t) => {
  const managedBy = 'kubernetes/main/service/a/b'
  const managed = (document) => ({ ...document, accessLists: [{ ...document.accessLists[0], managedBy }] })
  const current = managed(shopDocument({}))
  t.deepEqual(fieldsOf(managedProblems(revisionOf(managed(shopDocument(onPath(office)))), current)), ['/sites/0'])
  t.like(keepManaged(current, revisionOf(current)), { document: { sites: current.sites } })
})

test("a path's CA is in use, and descriptions do not reach traffic", (t) => {
  const document = shopDocument({ description: 'a', ...onPath({ description: 'b', ...withCa('ca') }) })
  t.like(certificateNamesOf(document), [{ name: 'ca' }])
  t.deepEqual(effectiveOf(document), shopDocument(onPath(withCa('ca'))))
})
