import test from 'ava'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateInput } from '../../../config/typed.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import type { PublishBody } from '../api-schemas.ts'
import { sitesOf } from '../site.ts'
import { serverText } from '../../../config/values/server-url.ts'
import { readHosts, readServers } from '../edit/addresses.ts'
import { Findings } from '../edit/findings.ts'
import { publish } from './publish.ts'
import { expandedOf, revisionOf } from '../../../config/testing/revisions.ts'

const store = {
  certificates: [{ name: 'wild' }],
  hostsOf: (name: string) => (name === 'wild' ? new Set(['*.example.test', '*.other.test']) : undefined),
}
const https = { name: 'secure', vip: 'main', port: 443, protocol: 'https', tls: { certificates: ['wild'] } }
const http = { name: 'plain', vip: 'main', port: 80 }

function valid(input: object): ConfigurationDocument {
  const result = validateInput({ vips: [{ name: 'main', address: '192.0.2.1' }], pools: [{ name: 'old' }], ...input })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

function run(before: object, change: Partial<PublishBody> = {}) {
  const certificate = 'acme' in change || 'tls' in change ? {} : { certificate: 'wild' }
  const body = { hosts: ['shop.example.test'], servers: ['192.0.2.21:8080'], ...certificate, ...change }
  const { site, out } = atOnce(publish(revisionOf(valid(before)), store, body))
  const problems = out.problems.map(({ field, messageCoded }) => `${field} ${messageCoded?.code}`)
  const stored = valid(site?.input ?? before)
  return { stored, document: expandedOf(stored), problems, warnings: out.warnings.map(({ code }) => code) }
}

/** The order of the routes afterwards, with the new one as `new`; or the problems. */
function order(routes: readonly object[], change: Partial<PublishBody> = {}): string {
  const named = routes.map((route, at) => ({ name: String(at), ...route }))
  const { document, problems } = run({ listeners: [{ ...https, routes: named }] }, change)
  return problems.join() || document.listeners[0]!.routes.map(({ name }) => (name.length > 1 ? 'new' : name)).join()
}

const forward = { pool: 'old' }
const deny = { respond: { status: 403 } }
const refused = '/bypass site.wouldBypass'

test('a disabled catch-all route does not let a new site pass the guards behind it', (t) => {
  t.is(order([{ ...forward, enabled: false }, { ...deny, paths: ['/admin'] }, forward]), '0,1,new,2')
})

test('a site is not published on a disabled listener', (t) => {
  t.deepEqual(run({ listeners: [{ ...https, enabled: false }] }).problems, ['/httpsPort site.listenerDisabled'])
})

test('a site is disabled with its HTTPS listener, but not with the one that only redirects', (t) => {
  const { document } = run({})
  const sites = document.listeners.flatMap((listener, at) =>
    atOnce(
      sitesOf(expandedOf({ ...document, listeners: document.listeners.with(at, { ...listener, enabled: false }) })),
    ),
  )
  t.like(sites, [{ disabled: true }, { disabled: undefined }])
})

test('a second site joins the listeners of the first', (t) => {
  const { document } = run(run({}).stored, { hosts: ['blog.example.test'] })
  const redirect = { scheme: 'https', status: 308, port: undefined }
  t.like(document.listeners, [
    { port: 443, routes: [{ pool: 'shop-example-test' }, { pool: 'blog-example-test' }] },
    { port: 80, routes: [{ redirect }, { redirect }] },
    undefined,
  ])
  t.deepEqual(document.listeners[0]!.tls!.certificates, ['wild'])
  t.like(document.pools[1]!.healthCheck, { type: 'http', host: 'shop.example.test' })
  t.deepEqual(
    atOnce(sitesOf(expandedOf(document))).map(({ url }) => url),
    ['https://blog.example.test/', 'https://shop.example.test/'],
  )
  t.is(run(document, { hosts: ['SHOP.example.test.'] }).problems[0], '/hosts site.isServed')
})

test('no catch-all shadows a new site', (t) => {
  for (const match of [
    {},
    { paths: ['/'] },
    { hosts: ['*.test'] },
    { match: { hostRegex: '^SHOP' } },
    { match: { pathRegex: '^/.*' } },
  ])
    t.is(
      order([
        { hosts: ['a.test'], ...forward },
        { ...match, ...forward },
      ]),
      '0,new,1',
      JSON.stringify(match),
    )
  t.is(order([{ respond: { status: 404 } }]), 'new,0')
})

test('a wildcard site does not shadow the sites below it', (t) => {
  t.is(order([{ hosts: ['a.example.test'], ...forward }, forward], { hosts: ['*.example.test'] }), '0,new,1')
})

test('a guard for some requests stays in front of a new site', (t) => {
  for (const guard of [{ paths: ['/admin'] }, { match: { sources: ['10.0.0.0/8'] } }, { match: { pathsExact: ['/'] } }])
    t.is(order([{ ...guard, ...deny }, forward]), '0,new,1')
})

test('a new site bypasses a catch-all guard only if the request names that guard', (t) => {
  const allow = { match: { sources: ['10.0.0.0/8'] }, ...forward }
  t.is(order([deny]), refused)
  t.is(order([allow, { respond: { status: 404 } }]), refused)
  t.is(order([allow, { redirect: { host: 'login.test' } }]), refused)
  t.is(order([{ hosts: ['*.example.test'], respond: { status: 404 } }]), refused)
  t.is(order([allow, deny], { bypass: ['1'] }), '0,new,1')
  t.is(order([forward], { bypass: ['0'] }), '/bypass/0 site.needlessBypass')
})

test('files or a rewrite for some clients make the next response a guard', (t) => {
  for (const action of [{ static: { directory: '/srv' } }, { rewrite: { target: '/a', last: true } }])
    t.is(order([{ match: { sources: ['10.0.0.0/8'] }, ...action }, { respond: { status: 404 } }]), refused)
})

test('a catch-all for one host does not lift another host over its guard', (t) => {
  const hosts = ['shop.example.test', 'shop.other.test']
  const wildcard = { name: 'wildcard', hosts: ['*.example.test'], ...forward }
  t.is(order([wildcard, { paths: ['/admin'], ...deny }], { hosts }), refused)
  const routes = [wildcard, { name: 'rest', waf: { mode: 'block' }, ...forward }]
  t.like(run({ listeners: [{ ...https, routes }] }, { hosts }).stored.sites, [{ hosts, waf: { mode: 'block' } }])
})

test('a site gets the guards of the catch-all that it overtakes, but not its exemptions', (t) => {
  const routes = [{ name: 'rest', ...forward, waf: {}, maxRequestBodyBytes: 4096, auth: false, cache: {} }]
  const { document, warnings } = run({ listeners: [{ ...https, routes }] })
  const [[site], [, rest]] = [document.sites!, document.listeners[0]!.routes]
  t.like(site, { waf: rest!.waf, maxRequestBodyBytes: 4096, auth: undefined, cache: undefined })
  t.true(warnings.includes('site.copiesGuards'))
})

test('the redirect keeps a port other than 443, and is not added to a listener that redirects', (t) => {
  t.is(run({}, { httpsPort: 8443 }).document.listeners[1]!.routes[0]!.redirect!.port, 8443)
  const { document } = run({ listeners: [{ ...http, redirectToHttps: 443 }] })
  t.deepEqual(
    document.listeners.map(({ routes }) => routes.length),
    [0, 1],
  )
})

test('the preview says what an existing HTTP listener no longer does for the site', (t) => {
  t.deepEqual(run({ listeners: [{ ...http, ...forward }] }).warnings, ['site.replacesPool'])
  for (const guard of [{ waf: {} }, { routes: [{ name: 'a', paths: ['/admin'], ...deny }] }])
    t.true(run({ listeners: [{ ...http, ...forward, ...guard }] }).warnings.includes('site.guardsStayOnHttp'))
})

test('a host that has routes already is not published again', (t) => {
  const guarded = { ...http, routes: [{ name: 'a', hosts: ['shop.example.test'], paths: ['/admin'], ...deny }] }
  for (const port of [80, 81])
    t.deepEqual(run({ listeners: [{ ...guarded, port }] }).problems, ['/hosts site.isServed'])
})

test('a request that cannot work names its field', (t) => {
  for (const [listeners, change, problem] of [
    [[{ ...http, port: 443, ...forward }], {}, '/httpsPort siteRule.portTaken'],
    [[{ ...http, redirectToHttps: 443 }], { tls: false }, '/httpPort siteRule.listenerRedirects'],
    [[], { hosts: ['a.b.example.test'] }, '/certificate site.notCovered'],
    [[], { servers: ['192.0.2.1'] }, '/servers site.serverIsListener'],
    [[], { servers: ['a:443', 'b'] }, '/servers address.mixedSchemes'],
    [[], { servers: ['192.0.2.21-22:8080'] }, '/servers/0 address.range'],
    [[], { servers: ['web1', '192.0.2.21', 'web2', '192.0.2.22'] }, '/servers address.labels'],
    [[], { serverTls: { verify: false } }, '/serverTls site.needsHttpsServers'],
    [[], { tls: false, httpPort: 443 }, '/httpPort site.plainOnTlsPort'],
    [[], { vip: 'typo' }, '/vip site.chooseVip'],
    [[], { acme: {} }, '/acme/newAccount site.noAccount'],
    [[], { tls: true }, '/certificate site.exactlyOne'],
  ] as const)
    t.deepEqual(run({ listeners }, change).problems, [problem])
})

test('bug: the check of HTTPS servers connects as traffic does', (t) => {
  const body = { hosts: ['shop.example.test'], servers: ['https://192.0.2.21'], tls: false }
  const { pools } = run({}, body).document
  t.like(pools[1]!.tls, { verify: true, applyToChecks: true })
})

test('existing managed certificates keep their account and challenge', (t) => {
  const acme = {
    accounts: [{ name: 'main', directory: 'https://127.0.0.1/a', agreeToTerms: true }],
    certificates: [{ name: 'shop-example-test', hosts: ['old.test'] }],
  }
  const change = { acme: { newAccount: { directory: 'https://127.0.0.1/b', agreeToTerms: true } } }
  const { document } = run({ acme, listeners: [{ ...https, ...forward }] }, change)
  t.like(run(document, { ...change, hosts: ['blog.test'] }).document.acme!.certificates, [
    { account: 'main', challenge: 'tls-alpn-01' },
    { name: 'shop-example-test-2', account: 'main-2', challenge: 'http-01' },
    { account: 'main-2' },
  ])
})

test('pasted hosts and servers are normalized', (t) => {
  const out = new Findings()
  t.deepEqual(
    readHosts([' HTTPS://Shop.Test:443/ ', 'shop.test.', '*.Bücher.test', '[2001:DB8::1]', 'a_b.test'], 443, out),
    ['shop.test', '*.xn--bcher-kva.test', '[2001:db8::1]', 'a_b.test'],
  )
  t.deepEqual(
    readServers(
      ['http://App:81/', 'app:81', '2001:db8::1', '[::1]:82', 'localhost:80', '한국.test:80'],
      '/servers',
      out,
    ).map(serverText),
    ['app:81', '[2001:db8::1]:80', '[::1]:82', 'localhost:80', 'xn--3e0b707e.test:80'],
  )
  t.deepEqual(out.problems, [])
  const wrong = [
    '',
    'a:0',
    'a:65536',
    'a:',
    '10.1',
    '10.0.0.300',
    'ftp://a',
    'a/app',
    'a b',
    'a.*.test',
    '*.10.0.0.1',
    'http://kim:hush@a',
  ]
  t.deepEqual(
    [...wrong.flatMap((text) => readServers([text], '/servers', out)), ...readHosts([...wrong, 'a:8443'], 443, out)],
    [],
  )
  t.is(out.problems.length, wrong.length * 2 + 1)
  t.notRegex(JSON.stringify(out.problems), /hush/)
})

test('every host gives valid names', (t) => {
  for (const host of ['[2001:db8::1]', '_a.test', `${'a'.repeat(55)}.${'b'.repeat(63)}.test`, 'bücher.test'])
    t.is(atOnce(sitesOf(expandedOf(run({}, { hosts: [host], tls: false }).document))).length, 1, host)
})

test('a site gets a monitor on request, for its first host without a wildcard', (t) => {
  t.is(run({}).document.monitors, undefined)
  const { document } = run({}, { hosts: ['*.other.test', 'shop.example.test'], healthPath: '/up', monitor: {} })
  t.like(document.monitors, [{ url: 'https://shop.example.test/up', listener: document.listeners[0]!.name }])
  t.deepEqual(run({}, { hosts: ['*.other.test'], monitor: {} }).problems, ['/monitor site.monitorNeedsHost'])
})

test('a site outlasts slow and restarting servers', (t) => {
  const body = { hosts: ['shop.example.test'], servers: ['192.0.2.21'], certificate: 'wild' }
  const { pools } = run({}, body).document
  t.like(pools[1], { abortOnClose: true, serveWhenSlow: true, retryDelay: '1s', healthCheck: { timeout: '5s' } })
})

test('a site ejects a failing server', (t) => {
  const body = { hosts: ['shop.example.test'], servers: ['192.0.2.21', '192.0.2.22'], certificate: 'wild' }
  const { pools } = run({}, body).document
  t.like(pools[1], { passiveHealth: { failures: 10, minimumClients: 3, maxEjected: 10 } })
})

test("a site rewrites its servers' redirects, and still inherits the listener's response rewrites", (t) => {
  t.like(run({}).document.listeners[0]!.routes, [{ rewriteRedirects: true, rewriteResponse: undefined }])
})
