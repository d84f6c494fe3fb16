import test from 'ava'
import { withoutClear } from '../../../config/format/replaced-groups.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import { compareGuards } from '../../../changes/exposure/compare.ts'
import { redirectLoops } from '../../../changes/redirect-loops/loops.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { validateInput } from '../../../config/typed.ts'
import type { EditBody } from '../api-schemas.ts'
import { converted, openingsOf, outcomeOf } from '../testing/drafts.ts'
import { SiteDraft } from './draft.ts'
import { editSite } from './edit.ts'
import { settingsOf } from './settings.ts'
import { expandedOf, revisionOf } from '../../../config/testing/revisions.ts'

const [shop, blog, old] = ['shop.a.test', 'blog.a.test', 'old.b.test']
const stored: Record<string, string[]> = { wild: ['*.a.test'], old: [old] }
const store = { certificates: [], hostsOf: (name: string) => stored[name] && new Set(stored[name]) }
const access = { allowSources: ['10.0.0.0/8'] }
const main = { name: 'shop-a-test', hosts: [shop], pool: 'shop' }
const other = { name: 'blog', hosts: [blog], pool: 'blog' }
const admin = { ...main, name: 'admin', paths: ['/admin'], access }
const upgrade = { name: 'shop-a-test', hosts: [shop], redirect: { scheme: 'https', status: 308 } }
const acme = { accounts: [{ name: 'main', agreeToTerms: true, directory: 'https://127.0.0.1/dir' }] }
const http = (routes: object[], fields = {}) => ({ name: 'http', vip: 'main', port: 80, routes, ...fields })
const https = (routes: object[], certificates = ['wild']) =>
  http(routes, { name: 'https', port: 443, protocol: 'https', tls: { certificates } })

function valid(input: object): ConfigurationDocument {
  const pools = ['shop', 'blog'].map((name, at) => ({
    name,
    members: [{ name: 'a', address: `192.0.2.2${at}`, port: 80 }],
  }))
  const result = validateInput({ vips: [{ name: 'main', address: '192.0.2.1' }], pools, ...input })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const on = (...listeners: object[]) => valid({ listeners })
const published = converted(on(http([upgrade]), https([admin, main, other])), shop, store)
const listenerAt = (document: ConfigurationDocument, port: number, vip = 'main') =>
  expandedOf(document).listeners.find((one) => one.port === port && (one.vip ?? one.address) === vip)!
const routesOf = (document: ConfigurationDocument, port: number, host = shop) =>
  reachedRoutes(listenerAt(document, port), host)
const settings = (document: ConfigurationDocument, host = shop) =>
  settingsOf(SiteDraft.of(revisionOf(document), host, store)!)
const refusal = (code: string) => ({ message: new RegExp(` site\\.${code}`) })

const outcome = (document: ConfigurationDocument, body: EditBody, host = shop) =>
  outcomeOf(converted(document, host, store), host, store, (draft) => editSite(draft, body))
const applied = (document: ConfigurationDocument, body: EditBody, host = shop) => outcome(document, body, host).document

const loops = { message: /in a loop/ }

/** Fails if the edit opens a guard, or makes a redirect loop. */
function edited(document: ConfigurationDocument, body: EditBody, host = shop): ConfigurationDocument {
  const next = applied(document, body, host)
  const { opened } = atOnce(compareGuards(revisionOf(document), revisionOf(next)))
  if (opened.length > 0) throw new Error(`opened ${JSON.stringify(opened)}`)
  const [loop] = redirectLoops(revisionOf(next), revisionOf(document))
  if (loop !== undefined) throw new Error(loop.message)
  return next
}

test('sticky sessions, the health path and an error page are shown, changed and turned off', (t) => {
  const set = edited(published, { sticky: 'cookie', healthPath: '/up', errorPage: { body: 'Sorry' } })
  t.like(settings(set), { sticky: 'cookie', healthPath: '/up', errorPages: [{ statuses: [502, 503, 504] }] })
  t.like(set.pools[0]!.healthCheck, { type: 'http', host: shop, expectStatus: '200-399' })
  const changed = edited(set, { sticky: 'source', errorPage: { body: 'Busy', statuses: [503] } })
  t.like(settings(changed), { sticky: 'source', errorPages: [{ statuses: [502, 504] }, { statuses: [503] }] })
  const off = edited(changed, { sticky: 'none', healthPath: '', errorPage: { body: '' } })
  t.like(settings(off), { sticky: 'none', healthPath: null })
  t.deepEqual(off.sites, published.sites)
  t.throws(() => edited(published, { healthPath: 'up' }), refusal('invalidHealthPath'))
})

test('an error page gets a type and variables, and keeps them until they are changed', (t) => {
  const page = { body: '{"status":$status}', contentType: 'application/json', variables: true }
  const set = edited(edited(published, { errorPage: { body: page.body } }), { errorPage: page })
  t.like(set.sites![0]!.errorPages, [page])
  t.like(edited(set, { errorPage: { body: '[$status]' } }).sites![0]!.errorPages, [{ ...page, body: '[$status]' }])
  const literal = edited(set, { errorPage: { body: page.body, variables: false } })
  t.like(literal.sites![0]!.errorPages, [{ ...page, variables: false }])
})

test('a site that shares its pool gets a copy, and the other site keeps its settings', (t) => {
  const before = on(https([main, { ...other, pool: 'shop' }]))
  const after = edited(before, { sticky: 'cookie', healthPath: '/up' })
  t.deepEqual(withoutClear(after).pools.slice(0, 2), before.pools)
  t.like(settings(after), { pool: 'shop-a-test', sticky: 'cookie', healthPath: '/up' })
  t.like(settings(after, blog), { pool: 'shop', sticky: 'none' })
})

test('HTTP gets the guards of HTTPS when its redirect ends, and loses its routes when it returns', (t) => {
  const off = edited(published, { https: { redirect: false } })
  t.like(routesOf(off, 80), [{ paths: ['/admin'], access }, { pool: 'shop' }])
  t.deepEqual(edited(off, { https: { redirect: true } }), published)
})

test('bug: the redirect ends also where a route redirects all hosts, and is refused where the listener does', (t) => {
  const off = (plain: object) => edited(on(plain, https([admin, main, other])), { https: { redirect: false } })
  const after = off(http([{ ...upgrade, hosts: [] }], { port: 8080 }))
  t.like(routesOf(after, 8080), [{ paths: ['/admin'], access }, { pool: 'shop' }])
  t.like(routesOf(after, 8080, blog), [{ redirect: { scheme: 'https' } }])
  t.throws(() => off(http([], { redirectToHttps: 443 })), { message: /listenerRedirects/ })
})

test('a site on HTTP gets HTTPS with its guards and shared routes, and its neighbor stays on HTTP', (t) => {
  const before = on(http([admin, { name: 'api', paths: ['/api'], pool: 'blog' }, main, other]))
  t.throws(() => edited(before, { https: { redirect: true } }), refusal('needsCertificate'))
  const after = edited(before, { https: { redirect: true, certificate: 'wild' } })
  t.like(routesOf(after, 80), [upgrade])
  t.like(routesOf(after, 80, blog), [{ name: 'api' }, other])
  t.like(routesOf(after, 443), [{ access }, { paths: ['/api'], pool: 'blog' }, { pool: 'shop' }])
})

test('HTTP is not redirected before the certificate is issued, behind a proxy, or past a guard', (t) => {
  const ordered = edited(valid({ acme, listeners: [http([main])] }), { https: { redirect: true, acme: {} } })
  t.like(settings(ordered).addresses, [{ port: 443 }, { port: 80, redirectsToHttps: false }])
  const redirected = (document: ConfigurationDocument) => () => edited(document, { https: { redirect: true } })
  t.throws(redirected(ordered), refusal('notIssued'))
  const clientAddress = { header: 'x-forwarded-for', trusted: ['192.0.2.9'] }
  t.throws(redirected(on(http([main], { clientAddress }), https([main]))), refusal('proxyInFront'))
  t.throws(redirected(on(http([admin, main]), https([main]))), refusal('wouldBypass'))
})

test('a second address gets the guards, certificate and redirect, and is removed again', (t) => {
  const added = edited(published, { addAddress: { address: '192.0.2.2' } })
  t.like(
    [443, 80].map((port) => listenerAt(added, port, '192.0.2.2')),
    [
      { port: 443, tls: { certificates: ['wild'] }, routes: [{ access }, { pool: 'shop' }] },
      { port: 80, routes: [upgrade] },
    ],
  )
  t.throws(() => edited(added, { addAddress: { address: '192.0.2.2' } }), refusal('hasAddress'))
  t.throws(() => edited(added, { removeAddress: '192.0.2.2:443' }), refusal('redirectNeedsPort'))
  t.deepEqual(edited(added, { removeAddress: '192.0.2.2' }), published)
  t.throws(() => edited(published, { removeAddress: 'main' }), refusal('lastAddress'))
  t.like(listenerAt(edited(published, { addAddress: { newVip: '192.0.2.3/24' } }), 443, 'main-2'), {
    protocol: 'https',
  })
})

test('a second address changes no listener, and names the one whose settings it lacks', (t) => {
  const body = { addAddress: { address: '192.0.2.2' } }
  const added = outcome(on(http([main, other], { maxConnectionsPerSource: 5 })), body)
  t.deepEqual(added.document.listeners, added.draft.original.stored.listeners)
  t.like(listenerAt(added.document, 80, '192.0.2.2').routes, [{ hosts: [shop] }, undefined])
  t.like(added.draft.out.warnings, [{ code: 'site.listenerSettingsStay' }])
  t.deepEqual(outcome(published, body).draft.out.warnings, [])
  for (const guard of [{ rateLimit: { requests: 5 } }, { access }])
    t.regex(openingsOf(outcome(on(http([main], guard)), body)).join(), /^guard-bypassed/)
})

test('a site that names a listener leaves one of its addresses, and the listener keeps both', (t) => {
  const listeners = [{ ...https([]), vip: undefined, vips: ['main'], addresses: ['192.0.2.2'] }]
  const before = valid({ listeners, sites: [{ ...main, listen: [{ listener: 'https' }] }] })
  const after = edited(before, { removeAddress: '192.0.2.2' })
  t.like(settings(after).addresses, [{ address: '192.0.2.1', protocol: 'https' }, undefined])
  t.deepEqual(after.listeners, before.listeners)
})

test('bug: the rate limit of a route stays one budget on a second address', (t) => {
  const before = on(http([{ ...admin, rateLimit: { requests: 5 } }, main, other]))
  const added = edited(before, { addAddress: { address: '192.0.2.2' } })
  for (const place of ['main', '192.0.2.2'])
    t.like(reachedRoutes(listenerAt(added, 80, place), shop), [
      { access: { ...access, limitGroup: 'shop-a-test-admin' } },
      { access: undefined },
    ])
})

test('bug: leaving an address removes the VIP that nothing else uses', (t) => {
  const added = edited(published, { addAddress: { newVip: '192.0.2.3' } })
  t.deepEqual(edited(added, { removeAddress: '192.0.2.3' }), published)
  t.is(edited(added, { removeAddress: '192.0.2.3:80' }).vips.length, 2)
})

test('a second address also redirects the names that lead to the site', (t) => {
  const redirected = edited(published, { redirectFrom: { hosts: [old], certificate: 'old' } })
  const added = edited(redirected, { addAddress: { address: '192.0.2.2' } })
  for (const port of [80, 443])
    t.like(reachedRoutes(listenerAt(added, port, '192.0.2.2'), old), [{ redirect: { host: shop } }])
})

test('leaving an address on which a default pool has the site’s servers keeps its guards, or is a hard effect', (t) => {
  const left = (pool: string) =>
    outcome(on(http([admin, main]), http([admin, main], { name: 'second', port: 81, pool })), {
      removeAddress: 'main:81',
    })
  t.like(left('blog').draft.out.warnings, [{ code: 'site.fallsThrough' }])
  t.is(settings(left('blog').document).addresses!.length, 1)
  t.regex(openingsOf(left('shop')).join(), /^guard-removed/)
})

test('another domain needs a certificate, is redirected on both protocols, and leaves no trace', (t) => {
  t.throws(() => edited(published, { redirectFrom: { hosts: [old] } }), refusal('needsCertificate'))
  t.throws(() => edited(published, { redirectFrom: { hosts: [blog] } }), refusal('otherSite'))
  const after = edited(published, { redirectFrom: { hosts: [old], certificate: 'old' } })
  for (const port of [80, 443])
    t.like(routesOf(after, port, old)[0], {
      hosts: [old],
      redirect: { status: 301, scheme: 'https', host: shop, keepQuery: true },
    })
  t.deepEqual(settings(after).redirects, [{ from: old, to: `https://${shop}` }])
  t.deepEqual(edited(after, { redirectTo: '' }, old), published)
})

test('a redirected name gets an order of its own, and an alias leaves the site', (t) => {
  const certificates = [{ name: 'shop', hosts: [shop, blog] }]
  const before = valid({
    acme: { ...acme, certificates },
    listeners: [https([{ ...main, hosts: [shop, blog] }], ['shop'])],
  })
  const after = edited(before, { redirectFrom: { hosts: [old, blog] } })
  t.like(expandedOf(after).acme!.certificates, [{ name: 'shop', hosts: [shop] }, { hosts: [old, blog] }])
  t.deepEqual(settings(after).hosts, [shop])
  t.is(
    expandedOf(edited(after, { redirectTo: '' }, old)).acme!.certificates.some(({ hosts }) => hosts.includes(old)),
    false,
  )
})

test('a redirected site keeps its routes and serves again; a loop through other redirects is refused', (t) => {
  const after = edited(published, { redirectTo: blog })
  t.deepEqual(edited(after, { redirectTo: '' }), published)
  t.throws(() => edited(after, { redirectTo: shop }, blog), loops)
  const back = { path: '/a', redirect: `https://${shop}/a`, keepPath: true }
  t.throws(() => edited(after, { rules: [back] }, blog), loops)
  t.throws(() => edited(edited(published, { rules: [back] }, blog), { redirectTo: blog }), loops)
  t.throws(() => edited(published, { redirectTo: `${blog}/a` }), refusal('invalidHost'))
  t.throws(() => edited(published, { redirectTo: blog, sticky: 'none' }), refusal('exactlyOne'))
})

test('a site shows a domain that is redirected to it on another listener', (t) => {
  const before = on(https([main]), http([other]))
  t.deepEqual(settings(edited(before, { redirectTo: shop }, blog)).redirects, [{ from: blog, to: `https://${shop}` }])
})

test('a permanent redirect replaces the prefix, and two that lead to each other are refused', (t) => {
  const rule = { path: '/old', redirect: '/new', permanent: true, keepPath: true }
  const after = edited(published, { rules: [rule] })
  t.deepEqual(routesOf(after, 443).find(({ paths }) => paths[0] === '/old')!.redirect, {
    status: 301,
    prefix: '/new',
    keepQuery: true,
  })
  t.deepEqual(settings(after).rules[1], rule)
  t.throws(() => edited(after, { rules: [{ ...rule, path: '/new', redirect: '/old' }] }), loops)
  t.throws(() => edited(after, { rules: [{ ...rule, redirect: '/new?a' }] }), refusal('invalidPath'))
  t.deepEqual(edited(after, { removeRules: ['/old'] }), published)
})

test('a path gets its own timeout and a higher body limit on a copy of its route, with the guards of that route', (t) => {
  const limited = on(http([admin, main], { maxRequestBodyBytes: 1000 }))
  const pathPolicies = [{ path: '/admin/export', maxRequestBodyBytes: 5000 }]
  const pathLimits = { path: '/admin/export', timeout: '5m', maxRequestBodyBytes: 5000 }
  const next = applied(limited, { pathPolicies, pathLimits })
  t.like(routesOf(next, 80)[0], {
    paths: ['/admin/export'],
    pool: 'shop',
    access,
    timeouts: { serverIdle: '5m' },
    maxRequestBodyBytes: 5000,
  })
  t.like(next.sites![0]!.paths, [...pathPolicies, undefined])
  t.deepEqual(settings(next).forwardedPaths![0], { ...pathLimits, pools: ['shop'] })
  const cleared = applied(next, {
    pathPolicies: [],
    pathLimits: { ...pathLimits, timeout: '', maxRequestBodyBytes: 0 },
  })
  t.like(routesOf(cleared, 80)[0], { timeouts: undefined, maxRequestBodyBytes: undefined })
  t.is(cleared.sites![0]!.paths, undefined)
})

test('the timeout of a path keeps its split and its rewritten path, and raises a shorter request timeout', (t) => {
  const pools = [
    { pool: 'shop', weight: 9 },
    { pool: 'blog', weight: 1 },
  ]
  const api = { ...main, name: 'api', paths: ['/api'], rewrite: { prefix: '/v2' }, timeouts: { request: '10s' } }
  const site = on(http([api, { name: 'both', hosts: [shop], pools }]))
  const routeFor = (path: string) =>
    routesOf(edited(site, { pathLimits: { path, timeout: '5m' } }), 80).find(({ paths }) => paths[0] === path)
  t.like(routeFor('/api/report'), { rewrite: { prefix: '/v2/report' }, timeouts: { request: '5m', serverIdle: '5m' } })
  t.like(routeFor('/report'), { pools, timeouts: { serverIdle: '5m' } })
})

test('a timeout applies to a new rule of the same request, and is refused for a redirect', (t) => {
  const pathLimits = { path: '/api', timeout: '5m' }
  const next = edited(published, { rules: [{ path: '/api', servers: ['192.0.2.99:80'] }], pathLimits })
  t.deepEqual(settings(next).forwardedPaths!.at(-1), { ...pathLimits, pools: ['shop-a-test-api'] })
  t.like(settings(edited(next, { removeRules: ['/api'], pathLimits })).forwardedPaths!.at(-1), { pools: ['shop'] })
  t.throws(
    () => edited(published, { rules: [{ path: '/api', redirect: '/new' }], pathLimits }),
    refusal('notForwarded'),
  )
})

test('bug: the redirect of `/` is an exact path, and a path is no domain', (t) => {
  const rule = { path: '/', redirect: '/app', permanent: true }
  const after = edited(published, { rules: [rule] })
  t.like(after.sites![0]!.paths, [{ path: '/', exact: true, redirect: { location: '/app', status: 301 } }, undefined])
  t.deepEqual(settings(after).rules[0], rule)
  t.like(edited(after, { rules: [{ ...rule, redirect: '/v2' }] }).sites![0]!.paths, [
    { redirect: { location: '/v2' } },
    undefined,
  ])
  t.deepEqual(edited(after, { removeRules: ['/'] }), published)
  t.throws(() => edited(published, { removeRules: ['/'] }), refusal('noRule'))
  t.throws(() => edited(published, { rules: [{ ...rule, redirect: '/' }] }), loops)
  for (const redirectTo of ['/app', 'https:///app'])
    t.throws(() => edited(published, { redirectTo }), refusal('invalidHost'))
})

test('a rule for a prefix leaves an exact path and one with conditions alone, and replaces any other action', (t) => {
  const others = [
    { path: '/v2', exact: true, respond: { body: 'Index' } },
    { path: '/v2', match: { methods: ['POST'] }, rateLimit: { requests: 10 } },
  ]
  const withPaths = (...paths: object[]) => valid({ sites: [{ ...main, paths: [...others, ...paths] }] })
  const rules = [{ path: '/v2', pool: 'blog' }]
  for (const before of [withPaths(), withPaths({ path: '/v2', respond: { body: 'Soon' } })])
    t.deepEqual(edited(before, { rules }), withPaths(...rules))
  t.deepEqual(edited(withPaths(...rules), { removeRules: ['/v2'] }), withPaths())
})
