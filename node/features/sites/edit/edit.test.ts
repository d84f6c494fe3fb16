import test from 'ava'
import { withoutClear } from '../../../config/format/replaced-groups.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { authorize } from '../../../changes/authorization/authorize.ts'
import { listenerChanges } from '../../../changes/effects/predecessors.ts'
import { shadowedRoutes } from '../../../changes/effects/shadowed-routes.ts'
import { exposureHazards } from '../../../changes/exposure/effects.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { validateInput } from '../../../config/typed.ts'
import { maintenanceScopeOf } from '../../../config/filters/maintenance.ts'
import type { EditBody, RemovalQuery, PublishBody } from '../api-schemas.ts'
import { publish } from '../publish/publish.ts'
import { setCanary } from './canary.ts'
import { converted as convertedIn, openingsOf, outcomeOf, removal, type Change } from '../testing/drafts.ts'
import { SiteDraft } from './draft.ts'
import { editSite } from './edit.ts'
import { setMaintenance } from './maintenance.ts'
import { settingsOf } from './settings.ts'
import { expandedOf, revisionOf } from '../../../config/testing/revisions.ts'

const [shop, www] = ['shop.a.test', 'www.b.test']
const stored: Record<string, string[]> = {
  wild: ['*.a.test', '*.b.test'],
  own: [shop],
  other: ['other.test'],
  next: ['*.a.test', '*.b.test'],
}
const store = { certificates: [], hostsOf: (name: string) => stored[name] && new Set(stored[name]) }
const https = { name: 'secure', vip: 'main', port: 443, protocol: 'https', tls: { certificates: ['wild'] } }
const access = { allowSources: ['10.0.0.0/8'] }
const main = { name: 'main', hosts: [shop], pool: 'shop' }
const deny = { name: 'deny', paths: ['/admin'], respond: { status: 403 } }
const newAccount = { agreeToTerms: true, directory: 'https://127.0.0.1/dir' }

function valid(input: object): ConfigurationDocument {
  const pools = [
    { name: 'shop', members: [{ name: 'a', address: '192.0.2.21', port: 80, weight: 7 }] },
    { name: 'old' },
  ]
  const result = validateInput({ vips: [{ name: 'main', address: '192.0.2.1' }], pools, ...input })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const changed = (document: ConfigurationDocument, change: Change, host = shop) =>
  outcomeOf(document, host, store, change).document
const converted = (document: ConfigurationDocument, host = shop) => convertedIn(document, host, store)
const adoptedAnd = (document: ConfigurationDocument, change: Change, host = shop) =>
  outcomeOf(converted(document, host), host, store, change)
const edit =
  (body: EditBody): Change =>
  (draft) =>
    editSite(draft, body)
/** The hard effects that stop a change of the adopted site. */
const openings = (document: ConfigurationDocument, change: Change) => openingsOf(adoptedAnd(document, change)).join()
const withRoutes = (routes: object[], fields = {}) => valid({ listeners: [{ ...https, ...fields, routes }] })
const listenerIn = (document: ConfigurationDocument) => expandedOf(document).listeners[0]!
const routesIn = (document: ConfigurationDocument) => listenerIn(document).routes
const poolsIn = (document: ConfigurationDocument) => expandedOf(document).pools
const edited = (document: ConfigurationDocument, body: EditBody, host = shop) =>
  adoptedAnd(document, edit(body), host).document
const removed = (document: ConfigurationDocument, query: RemovalQuery = {}) =>
  adoptedAnd(document, removal(query)).document
const published = (before: ConfigurationDocument, body: Partial<PublishBody>) =>
  valid(
    atOnce(publish(revisionOf(before), store, { hosts: [shop], servers: ['192.0.2.9'], monitor: {}, ...body })).site!
      .input,
  )

const acme = { accounts: [{ name: 'ca', ...newAccount }] }
const roundTrips: Record<string, [object, Partial<PublishBody>, remove?: string]> = {
  'a new VIP and account': [{ vips: [] }, { newVip: '192.0.2.5', acme: { newAccount } }, 'vip/main,account/main'],
  'an unused account': [{ acme }, { acme: {}, hosts: [shop, www] }],
  'an empty listener': [{ listeners: [https] }, { certificate: 'wild' }],
  'a default pool': [
    { listeners: [{ ...https, pool: 'old', tls: { certificates: ['other'] } }] },
    { certificate: 'wild' },
  ],
  'a guarded catch-all': [
    { listeners: [{ ...https, routes: [deny, { name: 'all', pool: 'old', access }] }] },
    { certificate: 'own' },
  ],
  'plain HTTP': [{}, { tls: false }],
}
for (const [title, [input, body, remove = '']] of Object.entries(roundTrips)) {
  test(`publishing and removing gives the document from before: ${title}`, (t) => {
    const before = valid(input)
    const after = published(before, body)
    t.deepEqual(removed(after, { remove }), before)
  })
}

test('a removal keeps the VIP, the ACME account and a declared listener, which the next site can use', (t) => {
  const after = removed(published(valid({ vips: [] }), { newVip: '192.0.2.5', acme: { newAccount } }))
  t.like(after, { vips: [{ name: 'main' }], acme: { accounts: [{ name: 'main' }] }, sites: undefined })
})

test('bug: a removal after a rename takes the passwords that only this site asks for', (t) => {
  const users = [{ name: 'ann', passwordHash: '{SHA}qUqP5cyxm6YcTAhz05Hph5gvu9M=' }]
  const authProviders = { basic: ['own', 'common', 'spare'].map((name) => ({ name, users })) }
  const paths = [{ path: '/admin', auth: { provider: 'common' } }]
  const sites = [
    { name: 'shop', hosts: [shop], pool: 'shop', auth: { provider: 'own' }, paths },
    { name: 'blog', hosts: ['blog.test'], pool: 'old', paths },
  ]
  const renamed = edited(valid({ authProviders, sites }), { hosts: [www] })
  const providersAfter = (query: RemovalQuery) =>
    changed(renamed, removal(query), www).authProviders!.basic.map(({ name }) => name)
  t.deepEqual(providersAfter({}), ['common', 'spare'])
  t.deepEqual(providersAfter({ keep: 'provider/own' }), ['own', 'common', 'spare'])
})

test('bug: the redirects of paths follow a rename, on the site and on others, and keep other hosts', (t) => {
  const redirectsTo = (host: string) => [
    { path: '/a', redirect: { host, prefix: '/new' } },
    { path: '/b', redirect: { location: `http://${host}:8080/new?from=${shop}` } },
    { path: '/c', redirect: { location: `http://${shop}.example/` } },
  ]
  const sitesWith = (host: string) => [
    { name: 'shop', hosts: [host], pool: 'shop', paths: redirectsTo(host) },
    { name: 'blog', hosts: ['blog.test'], pool: 'old', paths: redirectsTo(host) },
  ]
  t.deepEqual(edited(valid({ sites: sitesWith(shop) }), { hosts: [www] }), valid({ sites: sitesWith(www) }))
})

test('a site that consists of routes names `site adopt` for each change of its routing', (t) => {
  const changes = [
    edit({ hosts: [shop, www] }),
    edit({ certificate: 'next' }),
    edit({ pool: 'old' }),
    edit({ rules: [{ path: '/api', pool: 'old' }] }),
    edit({ removeRules: ['/blog'] }),
    edit({ pathLimits: { path: '/api', timeout: '5m' } }),
    edit({ https: { redirect: true } }),
    edit({ addAddress: { httpsPort: 8443 } }),
    edit({ redirectTo: www }),
    (draft) => setCanary(draft, { pool: 'old', percent: 5 }),
    removal(),
  ]
  for (const change of changes) {
    const { cause } = t.throws(() => changed(withRoutes([blog, main]), change))
    t.regex(cause, /first run: haechi site adopt shop\.a\.test$/)
    t.notThrows(() => adoptedAnd(withRoutes([blog, main]), change))
  }
})

test('the policy, maintenance and servers of a site that consists of routes change, and its routes stay', (t) => {
  const before = withRoutes([blog, main])
  for (const change of [
    edit({ servers: ['192.0.2.22:80'] }),
    edit({ sticky: 'cookie', healthPath: '/up' }),
    edit({ errorPage: { body: 'Sorry' } }),
    edit({ rules: [{ path: '/admin', status: 403 }] }),
    (draft) => setMaintenance(draft, { enabled: true }),
  ]) {
    const after = changed(before, change)
    t.notDeepEqual(after, before)
    t.deepEqual([after.listeners, settingsIn(after).isEntry], [before.listeners, false])
  }
})

test('removal keeps what others use, and refuses a misspelled part', (t) => {
  const blog = { name: 'blog', hosts: [www], pool: 'old', mirror: { pool: 'shop' } }
  const after = removed(withRoutes([{ ...deny, hosts: [shop, www] }, main, blog]))
  t.deepEqual(withoutClear(after), withRoutes([{ ...deny, hosts: [www] }, blog]))
  t.throws(() => removed(withRoutes([main]), { keep: 'pool/shpo' }), { message: '/keep site.noPart' })
})

test('a removed site or name that would reach its servers without its guards is a hard effect', (t) => {
  const wildcard = { name: 'all', hosts: ['*.a.test'], pool: 'shop' }
  const guarded = withRoutes([{ ...main, access }], { pool: 'shop' })
  const routes = [{ name: 'up', hosts: [shop], redirect: { scheme: 'https' } }]
  const plain = { name: 'plain', vip: 'main', port: 80, pool: 'shop', routes }
  for (const [before, change] of [
    [guarded, removal()],
    [guarded, edit({ hosts: [www] })],
    [withRoutes([{ ...deny, hosts: [shop] }, main, wildcard]), removal()],
    [withRoutes([{ ...main, rules: [refusingRule] }], { pool: 'shop' }), removal()],
    [valid({ listeners: [plain, { ...https, routes: [{ ...main, access }] }] }), removal()],
  ])
    t.regex(openings(before, change), /^guard-(removed|bypassed): .*shop\.a\.test/)
})

test('a new name gets the deny routes of the site, and one that would lack a route’s guard is a hard effect', (t) => {
  const hosts = [shop, www]
  t.like(routesIn(edited(withRoutes([{ ...deny, hosts: [shop] }, main]), { hosts })), [{ hosts }, { hosts }])
  const site = { name: 'shop', hosts: [shop], certificate: 'wild', pool: 'shop' }
  for (const scope of [{ hosts: ['*.a.test'] }, { match: { hostRegex: '^shop' } }]) {
    const before = withSites({ routes: [{ ...deny, ...scope }] }, site)
    t.regex(openings(before, edit({ hosts })), /^guard-bypassed: .*www\.b\.test\/admin/)
  }
})

test('a new name is refused if it is taken, skips a guard or has no certificate', (t) => {
  const body = { hosts: [shop, www] }
  const other = { name: 'other', hosts: ['*.b.test'], pool: 'old', access }
  t.throws(() => edited(withRoutes([{ ...other, hosts: [www] }, main]), body), {
    message: '/hosts siteRule.hostInRoute',
  })
  t.is(openings(withRoutes([main, other]), edit(body)), '')
  t.regex(openings(withRoutes([main, { ...other, pool: 'shop' }]), edit(body)), /^guard-removed: .*www\.b\.test/)
  const single = withRoutes([main], { tls: { certificates: ['own', 'other'] } })
  t.throws(() => edited(single, body), { message: '/certificate site.needsCertificate' })
  t.deepEqual(edited(single, { ...body, certificate: 'wild' }).listeners[0]!.tls!.certificates, ['wild', 'other'])
})

test('a rename reaches the redirect, the ACME order, the monitor and the health check', (t) => {
  const after = edited(published(valid({}), { acme: { newAccount } }), { hosts: ['https://WWW.b.test/'] })
  t.false(JSON.stringify(after).includes(shop))
  t.like(expandedOf(after), { acme: { certificates: [{ hosts: [www] }] }, monitors: [{ url: `https://${www}/` }] })
})

test('bug: WAF exclusions and the redirects of other sites follow a rename, and go with the site', (t) => {
  const exclusions = [{ rule: 1, host: shop }, { rule: 2, host: 'other.test' }, { rule: 3 }]
  const moved = { name: 'moved', hosts: ['old.a.test'], certificate: 'wild', redirect: { host: shop } }
  const before = valid({ listeners: [{ ...https, waf: { exclusions }, routes: [main] }], sites: [moved] })
  const after = edited(before, { hosts: [www] })
  t.deepEqual(after.listeners[0]!.waf!.exclusions, exclusions.with(0, { rule: 1, host: www }))
  t.false(JSON.stringify(after).includes(shop))
  t.like(changed(after, removal(), www), {
    listeners: [{ waf: { exclusions: [...exclusions.slice(1), undefined] } }],
    sites: undefined,
  })
})

test('a server that stays keeps its settings', (t) => {
  const after = edited(withRoutes([main]), { servers: ['app.test:81', 'http://192.0.2.21/'] })
  t.like(poolsIn(after).find(({ name }) => name === 'shop')!.members, [
    { name: 'a', weight: 7 },
    { address: 'app.test', port: 81 },
    undefined,
  ])
  t.throws(() => edited(after, { servers: ['https://app.test'] }), { message: '/servers site.otherScheme' })
})

test('a rule goes between longer and shorter prefixes, and inherits the guards of its parent', (t) => {
  const rateLimit = { requests: 1, per: '1s' }
  const before = withRoutes([
    { ...deny, paths: ['/api/v2/admin'] },
    { ...main, name: 'api', paths: ['/api'], rateLimit },
    { ...main, access },
  ])
  const after = edited(before, {
    rules: [
      { path: '/api/v2/', pool: 'old' },
      { path: '/문서/*', servers: ['app.test'] },
    ],
  })
  t.like(routesIn(after), [
    { name: 'deny' },
    { paths: ['/api/v2'], rateLimit },
    { paths: ['/api'] },
    { paths: ['/%EB%AC%B8%EC%84%9C'], access },
    { paths: [], access },
  ])
  t.deepEqual(edited(after, { removeRules: ['/api/v2', '/문서'] }), converted(before))
  t.regex(openings(before, edit({ removeRules: ['/api'] })), /^guard-removed: .*rate limit/)
})

test('a rule opens a denied path only if that is confirmed, and then has the guards of the site', (t) => {
  const before = withRoutes([
    { ...deny, match: { ignoreCase: true } },
    { ...main, access },
  ])
  const rules = [{ path: '/%41dmin/x', pool: 'old' }]
  for (const bypass of [[], ['other']]) t.regex(openings(before, edit({ rules, bypass })), /^guard-removed: .*refusal/)
  t.is(openings(before, edit({ rules, bypass: ['deny'] })), '')
  t.like(routesIn(edited(before, { rules, bypass: ['deny'] })), [{ pool: 'old', access }])
})

test('a redirect that keeps clients from the servers gives way only if that is confirmed', (t) => {
  const refused = { message: '/bypass site.wouldBypass' }
  const office = { ...main, name: 'office', paths: ['/admin'], match: { sources: access.allowSources } }
  const login = { name: 'login', hosts: [shop], paths: ['/admin'], redirect: { location: '/login' } }
  t.throws(() => edited(withRoutes([office, login, main]), { removeRules: ['/admin'] }), refused)
  const below = [
    { path: '/admin', status: 403 },
    { path: '/admin/x', redirect: '/login' },
  ]
  const redirected = edited(withRoutes([main]), { rules: below })
  const rules = [{ path: '/admin/x', pool: 'shop' }]
  t.throws(() => edited(redirected, { rules }), refused)
  t.notThrows(() => edited(redirected, { rules, bypass: ['shop-a-test-admin'] }))
})

test('a rule keeps its guard while it redirects', (t) => {
  const before = withRoutes([{ ...main, name: 'api', paths: ['/api'], challenge: {} }, main])
  const between = edited(before, { rules: [{ path: '/api', redirect: '/sorry' }] })
  t.like(routesIn(edited(between, { rules: [{ path: '/api', pool: 'shop' }] }))[0], {
    pool: 'shop',
    challenge: routesIn(before)[0]!.challenge,
  })
})

test('maintenance covers a pool only if no open site uses it, and leaves no trace', (t) => {
  const before = withRoutes([{ ...main, name: 'api', paths: ['/api'], pool: 'old' }, main], { pool: 'old' })
  const during = changed(before, (draft) => setMaintenance(draft, { enabled: true }))
  t.deepEqual(maintenanceScopeOf(during), { sites: new Set([shop]), pools: new Set(['shop']) })
  t.deepEqual(
    changed(during, (draft) => setMaintenance(draft, { enabled: false })),
    before,
  )
  t.throws(() => changed(before, (draft) => setMaintenance(draft, { enabled: false, allow: ['10.0.0/8'] })), {
    message: /^\/allow\/0/,
  })
})

test('a canary joins the main route, and later steps change only weights', (t) => {
  const step = (document: ConfigurationDocument, percent: number) =>
    adoptedAnd(document, (draft) => setCanary(draft, { pool: 'old', percent })).document
  t.deepEqual(routesIn(step(step(withRoutes([main]), 5), 0.5))[0]!.pools, [
    { pool: 'shop', weight: 995 },
    { pool: 'old', weight: 5 },
  ])
  t.like(routesIn(step(step(withRoutes([main]), 100), 25))[0]!.pools, [{ weight: 75 }, { weight: 25 }])
  t.throws(() => step(withRoutes([main]), 0.01), { message: '/percent site.percentStep' })
})

test('bug: a canary gets its share on the route that serves, not on a disabled split', (t) => {
  const pools = ['shop', 'old'].map((pool) => ({ pool, weight: 1 }))
  const before = withRoutes([{ name: 'split', hosts: [shop], pools, enabled: false }, main])
  const after = changed(converted(before), (draft) => setCanary(draft, { pool: 'old', percent: 10 }))
  t.like(routesIn(after), [{ pools }, { pools: [{ weight: 90 }, { weight: 10 }] }])
  t.deepEqual(settingsOf(SiteDraft.of(revisionOf(before), shop, store)!).shares, [])
})

const api = { name: 'api', match: { pathRegex: '^/api/' }, pool: 'old' }
const blog = { name: 'blog', hosts: [shop], paths: ['/blog'], pool: 'old' }
const neighbor = { ...main, name: 'neighbor', hosts: [www] }
const settingsIn = (document: ConfigurationDocument) => settingsOf(SiteDraft.of(revisionOf(document), shop, store)!)
const switched = (document: ConfigurationDocument, enabled: boolean) =>
  changed(document, (draft) => setMaintenance(draft, { enabled }))
const isGranted = (site: string, before: ConfigurationDocument, after: ConfigurationDocument, right = 'maintenance') =>
  authorize(
    { role: 'viewer', grants: () => [{ rights: [right], sites: [site], pools: [] }] },
    revisionOf(before),
    revisionOf(after),
  ) === undefined

test('bug: maintenance is one field of the site, also with hostless routes and the default pool', (t) => {
  const before = withRoutes([api, blog], { pool: 'shop' })
  t.like(settingsIn(before), { pool: 'shop', rules: [{ path: '/api' }, { path: '/blog' }] })
  t.deepEqual(switched(before, true), {
    ...before,
    sites: [{ name: 'shop-a-test', hosts: [shop], maintenance: { allow: [] } }],
  })
  t.deepEqual(switched(switched(before, true), false), before)
})

test('a maintenance that stands on routes is shown, and ends with the command', (t) => {
  const copy = {
    name: 'unknown-hosts-api',
    description: `Extends maintenance of ${shop} to unknown hosts.`,
    pool: 'shop',
    maintenance: {},
  }
  const before = withRoutes([api, { ...main, maintenance: {} }, copy], { pool: 'shop' })
  t.true(settingsIn(before).maintenance.isPartial)
  t.deepEqual(switched(before, false), withRoutes([api, main], { pool: 'shop' }))
})

test('a grant covers the maintenance of a site by any of its names, and no other site', (t) => {
  const shared = { ...blog, hosts: [shop, www, 'other.test'] }
  const before = withRoutes([deny, { ...api, access }, shared, { ...main, hosts: [shop, www] }])
  for (const document of [before, converted(before)]) {
    const during = switched(document, true)
    t.true(isGranted(www, document, during) && isGranted(www, during, switched(during, false)))
    t.false(isGranted('other.test', document, during) || isGranted(www, document, during, 'canary'))
  }
})

test('bug: a successor of a shared wildcard is served to one site, and replaces the old one with the last', (t) => {
  const half = edited(withRoutes([main, neighbor]), { certificate: 'next' })
  t.like(listenerIn(half).tls, {
    certificates: ['wild', 'next'],
    certificateByHost: [{ host: shop, certificate: 'next' }],
  })
  const whole = edited(half, { certificate: 'next' }, www)
  t.deepEqual(listenerIn(whole).tls!.certificates, ['next'])
  t.is(listenerIn(removed(half)).tls!.certificateByHost, undefined)
  t.throws(() => withRoutes([main], { tls: { ...listenerIn(half).tls, certificates: ['wild'] } }), {
    message: /certificateNotListed/,
  })
})

test('bug: an imported prefix pattern is a rule, whose prefix can be replaced', (t) => {
  const before = withRoutes([{ ...api, hosts: [shop], rewrite: { regex: '^/api/', replacement: '/' } }, main])
  const rewriteWith = (replacePrefix: string) =>
    routesIn(edited(before, { rules: [{ path: '/api', pool: 'shop', replacePrefix }] }))[0]!.rewrite
  t.deepEqual(settingsIn(before).rules, [{ path: '/api', pool: 'old', replacePrefix: '/' }])
  t.deepEqual(['/v2', '/api'].map(rewriteWith), [{ prefix: '/v2' }, { prefix: '/api' }])
  t.throws(() => rewriteWith('/../x'), { message: '/rules/0/replacePrefix site.invalidPath' })
})

test('a rule goes before a route for all hosts that would take its path, and gets its guards', (t) => {
  const after = edited(withRoutes([{ ...api, access }, main, neighbor]), { rules: [{ path: '/api/v2', pool: 'shop' }] })
  t.like(after.sites![0]!.paths, [{ path: '/api/v2', before: ['api'] }])
  t.like(reachedRoutes(listenerIn(after), shop), [
    { paths: ['/api/v2'], pool: 'shop', access },
    { name: 'api' },
    { paths: [] },
  ])
  t.like(reachedRoutes(listenerIn(after), www), [{ name: 'api' }, { name: 'neighbor' }])
})

test('a rule names the routes that keep some of its requests', (t) => {
  const reads = { ...api, match: { methods: ['GET'] } }
  const { draft } = adoptedAnd(withRoutes([reads, main]), edit({ rules: [{ path: '/api', pool: 'old' }] }))
  t.like(draft.out.warnings, [{ code: 'site.earlierRoutes' }])
})

test('bug: a finished canary leaves one pool, whose servers can be edited', (t) => {
  const before = withRoutes([
    { name: 'main', hosts: [shop], pools: [{ pool: 'shop' }, { pool: 'old' }], split: 'source' },
  ])
  const finished = (percent: number) =>
    changed(converted(before), (draft) => setCanary(draft, { pool: 'old', percent, finish: true }))
  t.deepEqual(
    [0, 100].map((percent) => settingsIn(finished(percent)).pool),
    ['shop', 'old'],
  )
  t.throws(() => finished(50), { message: '/percent site.finishPercent' })
})

test('bug: a site that leaves a shared pool also leaves its health checks', (t) => {
  const pools = [{ name: 'shop', healthCheck: { type: 'http', host: `${shop}:443` } }]
  const before = valid({ pools, listeners: [{ ...https, routes: [main, neighbor] }] })
  t.is(removed(before).pools[0]!.healthCheck.host, www)
  t.like(edited(before, { servers: ['app.test'] }).pools, [
    { healthCheck: { host: www } },
    { members: [{ address: 'app.test' }] },
  ])
})

test('bug: removing one of two sites that share a route keeps the other, and an alias can be kept', (t) => {
  const both = { ...main, hosts: [shop, www] }
  for (const after of [removed(withRoutes([blog, both])), removed(withRoutes([both]), { keep: `name/${www}` })])
    t.like(routesIn(after), [{ hosts: [www], paths: [], pool: 'shop' }, undefined])
})

test('a default server that also matches every other host can be edited as a site', (t) => {
  const match = { hostRegex: '.*' }
  const before = withRoutes([
    { ...blog, match },
    { ...main, match },
  ])
  t.true(isGranted(shop, before, switched(before, true)))
  t.like(settingsIn(switched(switched(before, true), false)), { pool: 'shop', maintenance: { enabled: false } })
  t.like(settingsIn(edited(before, { servers: ['app.test:81'], rules: [{ path: '/blog', status: 410 }] })), {
    servers: ['app.test:81'],
    rules: [{ status: 410 }],
  })
  t.deepEqual(settingsIn(edited(before, { removeRules: ['/blog'] })).rules, [])
  t.deepEqual(settingsIn(edited(before, { hosts: [shop, www] })).hosts, [shop, www])
})

test('bug: aliases stay one site when a wildcard site above one of them changes', (t) => {
  const before = withRoutes([api, { ...main, hosts: [shop, www] }, { name: 'all', hosts: ['*.a.test'], pool: 'old' }])
  for (const change of [
    (draft: SiteDraft) => setMaintenance(draft, { enabled: true }),
    (draft: SiteDraft) => editSite(draft, { rules: [{ path: '/old', status: 410 }] }),
  ])
    t.deepEqual(settingsIn(changed(converted(before, '*.a.test'), change, '*.a.test')).hosts, [shop, www])
})

test('bug: a grant closes unknown hosts only where they get nothing but its own servers', (t) => {
  const members = [21, 22].map((last) => ({ name: `m${last}`, address: `192.0.2.${last}`, port: 80 }))
  const pools = [
    { name: 'shop', members: members.slice(0, 1) },
    { name: 'old', members },
  ]
  const pooled = valid({ pools, listeners: [{ ...https, pool: 'old', routes: [main] }] })
  t.false(isGranted(shop, pooled, switched(pooled, true)))
  t.true(isGranted(shop, switched(pooled, true), pooled))
  for (const before of [
    withRoutes([main]),
    withRoutes([main], { pool: 'shop' }),
    withRoutes([{ ...main, match: { hostRegex: '.*' } }]),
  ])
    for (const document of [before, converted(before)]) t.true(isGranted(shop, document, switched(document, true)))
})

test('maintenance of a default server reports no shadowed route, which a strict apply would refuse', (t) => {
  const before = withRoutes([{ ...main, match: { hostRegex: '.*' } }])
  t.deepEqual(atOnce(shadowedRoutes(atOnce(listenerChanges(before, switched(before, true))))), [])
})

test('a site whose routes have capital letters can be changed and removed', (t) => {
  const before = withRoutes([{ ...main, hosts: ['Shop.A.test'] }, neighbor])
  t.true(settingsIn(switched(before, true)).maintenance.enabled)
  t.deepEqual(withoutClear(removed(before)), withRoutes([neighbor]))
})

test('saving a site unchanged orders no further certificate', (t) => {
  const before = published(valid({}), { acme: { newAccount } })
  const { hosts, servers } = settingsIn(before)
  t.deepEqual(edited(before, { hosts, servers }), before)
})

test('bug: a grant cannot make its site an alias of the wildcard site above it', (t) => {
  const wild = { ...main, hosts: ['*.a.test'] }
  const before = withRoutes([{ ...main, name: 'shop-a-test-main' }, wild])
  t.false(isGranted(shop, before, withRoutes([{ ...wild, hosts: ['*.a.test', shop] }])))
})

const refusingRule = { paths: ['/api/admin'], respond: { status: 403 } }

test('a new name gets the ordered rules of the site, but no redirect to itself', (t) => {
  const rules = [
    { hosts: [shop], ...refusingRule },
    { hosts: ['other.test'], ...refusingRule },
    { hosts: [shop], paths: ['/old'], redirect: { host: www } },
  ]
  const after = edited(withRoutes([{ ...main, rules }], { rules }), { hosts: [shop, www] })
  for (const owner of [listenerIn(after), routesIn(after)[0]!])
    t.deepEqual(
      owner.rules!.map(({ hosts }) => hosts),
      [[shop, www], ['other.test'], [shop]],
    )
})

test('a new path inherits refusing rules, but not the rewrite behind them', (t) => {
  const before = withRoutes([{ ...main, rules: [refusingRule, { setPath: { value: '/app$path' } }] }])
  const [route] = routesIn(edited(before, { rules: [{ path: '/api', pool: 'old' }] }))
  t.deepEqual(route!.rules, routesIn(before)[0]!.rules!.slice(0, 1))
})

test('a new path that a rule of the listener always rewrites is refused', (t) => {
  const before = withRoutes([main], { rules: [{ setPath: { value: '/app$path' } }] })
  t.throws(() => edited(before, { rules: [{ path: '/api', pool: 'old' }] }), { message: /site.pathRewritten/ })
})

test('bug: a new wildcard is refused if a refusing rule of the listener would then apply to another site', (t) => {
  const routes = [{ name: 'other', hosts: [www], pool: 'old' }, main]
  const withRule = (hosts: string[]) => withRoutes(routes, { rules: [{ ...refusingRule, hosts }] })
  const body = { hosts: [shop, '*.b.test'] }
  t.throws(() => edited(withRule([shop]), body), { message: /site.wildcardCoversSites/ })
  t.notThrows(() => edited(withRule([shop, www]), body))
})

test('a site on a further port keeps its refusing rules, and lacking those of its listener is a hard effect', (t) => {
  const [rules, change] = [[refusingRule], edit({ addAddress: { httpsPort: 8443 } })]
  t.is(openings(withRoutes([{ ...main, rules }]), change), '')
  t.regex(openings(withRoutes([main], { rules }), change), /^guard-bypassed: .*:8443\/api\/admin/)
})

test('bug: a removed name that skips the rules of the default server is a hard effect', (t) => {
  const before = withRoutes([main], { pool: 'old', rules: [{ hosts: [shop], stop: true }, refusingRule] })
  t.regex(openings(before, removal()), /^guard-bypassed: .*shop\.a\.test\/api\/admin/)
})

const entry = { name: 'shop', hosts: [shop], certificate: 'wild', pool: 'shop', access }
const withSites = (fields: object, ...sites: object[]) => valid({ listeners: [{ ...https, ...fields }], sites })

test('bug: a name that a guarded site gives up is a hard effect only if that opens its servers', (t) => {
  const wildcard = { name: 'all', hosts: ['*.a.test'], pool: 'shop' }
  const [remove, rename] = [removal(), edit({ hosts: [www] })]
  const cases = [
    [withSites({ pool: 'old' }, entry), remove, false],
    [withSites({ pool: 'old' }, entry), rename, false],
    [withSites({}, entry, { ...wildcard, certificate: 'wild', access }), remove, false],
    [withSites({ pool: 'shop' }, entry), rename, false],
    [withSites({ pool: 'shop' }, entry), remove, true],
    [withSites({ pool: 'old' }, { ...entry, formerPools: ['old'] }), remove, true],
    [withSites({ pool: 'shop' }, { ...entry, redirect: { host: www } }), remove, true],
    [withSites({ pool: 'shop', routes: [wildcard] }, entry), rename, true],
  ] as const
  t.deepEqual(
    cases.map(([before, change]) => openings(before, change) !== ''),
    cases.map(([, , opens]) => opens),
  )
  for (const [before, change] of cases) t.deepEqual(changed(before, change).listeners, before.listeners)
})

test('bug: a certificate that a site leaves goes onto the listener only for a name that has no other', (t) => {
  const tls = { certificates: ['other'] }
  const closed = { name: 'closed', hosts: ['old.a.test'], respond: { status: 404 } }
  const before = withSites({ tls, routes: [closed] }, { ...entry, redirectFrom: ['former.a.test'] })
  for (const after of [removed(before), edited(before, { hosts: [www], certificate: 'next' })])
    t.deepEqual(after.listeners, before.listeners)
  const shared = removed(withSites({ tls, routes: [neighbor] }, entry))
  t.deepEqual(shared.listeners[0]!.tls!.certificates, ['other', 'wild'])
})

test('bug: a removal leaves a listener its own certificate, unless that has only the names of the site', (t) => {
  const blogOn = { name: 'blog', hosts: [www], pool: 'old', listen: [{ listener: 'secure' }] }
  for (const before of [withSites({}, entry), withSites({}, entry, blogOn)]) {
    t.deepEqual(removed(before).listeners, before.listeners)
  }
  const own = withSites({ tls: { certificates: ['other', 'own'] } }, { ...entry, certificate: 'own' })
  t.deepEqual(removed(own).listeners[0]!.tls!.certificates, ['other'])
})

test('bug: the check of a canary that has ended follows a rename, and loses the name with the site', (t) => {
  const pools = [{ name: 'shop', healthCheck: { type: 'http', host: shop } }, { name: 'old' }]
  const ended = [{ percent: 10 }, { percent: 0, finish: true }].reduce(
    (document, body) => changed(document, (draft) => setCanary(draft, { pool: 'old', ...body })),
    valid({ pools, sites: [entry] }),
  )
  const checkIn = (document: ConfigurationDocument) => document.pools.find(({ name }) => name === 'old')!.healthCheck
  t.deepEqual(
    [ended, edited(ended, { hosts: [www] }), removed(ended)].map((document) => checkIn(document).host),
    [shop, www, ''],
  )
})

const stripping = { ...api, rewrite: { regex: '^/api/', replacement: '/' } }
const apiRewriteAfter = (before: ConfigurationDocument, ...rules: object[]) =>
  reachedRoutes(
    listenerIn(
      rules.reduce<ConfigurationDocument>((one, rule) => edited(one, { rules: [{ path: '/api', ...rule }] }), before),
    ),
    shop,
  )[0]!.rewrite

test('bug: a rule from a route for all hosts keeps its rewrite when it gets other servers', (t) => {
  const before = withRoutes([stripping, main])
  t.like(apiRewriteAfter(before, { pool: 'shop' }), stripping.rewrite)
  t.deepEqual(apiRewriteAfter(before, { pool: 'shop', replacePrefix: '/v2' }), { prefix: '/v2' })
  t.is(apiRewriteAfter(before, { pool: 'shop', replacePrefix: '/api' }), undefined)
})

test('bug: servers that replace a redirect do not get the rewrite of the route that it hid', (t) => {
  const before = withRoutes([{ ...stripping, hosts: [shop] }, main])
  t.deepEqual(apiRewriteAfter(before, { redirect: '/sorry' }, { pool: 'shop' }), { prefix: '/api' })
})

test('bug: a new route to the pool of a guarded default server is a hard effect, also on shared servers', (t) => {
  const pools = ['shop', 'www'].map((name) => ({ name, members: ['192.0.2.21:80'] }))
  const defaultServer = { name: 'www', hosts: [www], match: { hostRegex: '.*' }, pool: 'www' }
  const sites = [{ name: 'www', hosts: [www], access: { denySources: ['192.0.2.99'] } }]
  const withFront = (...front: object[]) =>
    expandedOf(valid({ pools, sites, listeners: [{ ...https, routes: [...front, main, defaultServer] }] }))
  const hardKinds = (pool: string) =>
    atOnce(
      exposureHazards(
        revisionOf(withFront()),
        revisionOf(withFront({ name: 'new', hosts: ['new.a.test'], pool })),
        [],
        t.fail,
      ),
    )
      .filter(({ isHard }) => isHard)
      .map(({ kind }) => kind)
  t.deepEqual([hardKinds('www'), hardKinds('shop')], [['guard-bypassed'], []])
})
