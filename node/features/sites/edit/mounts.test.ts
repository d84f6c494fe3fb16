/** The guards and redirects of a mounted application, guards that move into `sites`, and a further client. */
import test from 'ava'
import { parse } from 'yaml'
import { atOnce } from '../../../base/slices/steps.ts'
import { exposureHazards } from '../../../changes/exposure/effects.ts'
import { surveyOf } from '../../../changes/exposure/findings.ts'
import { Model } from '../../../changes/exposure/model.ts'
import { clientsFor } from '../../../changes/exposure/clients.ts'
import { isServed } from '../../../changes/exposure/view.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { unenforcedSiteWarnings } from '../../../config/submission/unenforced-sites.ts'
import { convert } from '../../../import/import.ts'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import { adopt } from '../adopt/adopt.ts'
import type { AccessBody, EditBody } from '../api-schemas.ts'
import { Findings } from './findings.ts'
import { setAccess } from './access.ts'
import { converted, outcomeOf, valid, type Change } from '../testing/drafts.ts'
import { editSite } from './edit.ts'
import { expandedOf, revisionOf } from '../../../config/testing/revisions.ts'

const store = { certificates: [], hostsOf: () => undefined }
const [office, branch, stranger] = ['10.1.0.5', '10.2.0.5', '203.0.113.9']
const access = { allowSources: ['10.1.0.0/16'] }
const [shop, blog] = ['shop', 'blog'].map((name) => ({ name, hosts: [`${name}.test`], pool: name }))
const pools = ['shop', 'blog'].map((name, at) => ({
  name,
  members: [{ name: 'a', address: '192.0.2.1', port: 1 + at }],
}))
const web = (routes: unknown[], fields = {}) => ({ name: 'web', address: '127.0.0.1', port: 80, routes, ...fields })
const mount = { path: '/blog', servers: ['192.0.2.1:2'], replacePrefix: '/' }

const withPolicies = (ofBlog: object, ofShop: object = {}) =>
  valid({
    pools,
    listeners: [web([shop, blog])],
    sites: Object.entries({ blog: ofBlog, shop: ofShop }).map(([name, one]) => ({
      name,
      hosts: [`${name}.test`],
      ...one,
    })),
  })

function changed(before: ConfigurationDocument, host: string, change: Change) {
  const { document, results } = outcomeOf(before, host, store, change)
  return { document, results: results.map(({ text }) => text).join('\n') }
}

const edited = (document: ConfigurationDocument, body: EditBody = { rules: [mount] }) =>
  changed(converted(document, 'shop.test', store), 'shop.test', (draft) => editSite(draft, body)).document
const allowed = (document: ConfigurationDocument, host: string, body: AccessBody) =>
  changed(document, host, (draft) => setAccess(draft, body))
const waysIn = (document: ConfigurationDocument) =>
  [...atOnce(surveyOf(revisionOf(document))).ways.values()].flat().map(({ url }) => url)

/** Those of the three clients that get in, with a `?` if they need a password. */
function visitors(document: ConfigurationDocument, url: string): string[] {
  const { host, pathname: path } = new URL(`http://${url}`)
  const view = atOnce(Model.of(revisionOf(document))).view(expandedOf(document).listeners[0]!, host)
  atOnce(clientsFor(view.prefixes, []))
  return [office, branch, stranger].flatMap((address) => {
    const trace = view.trace({ path, method: 'GET' }, { address, isPublic: false })
    const asks = trace.guards.some(({ kind, verdict }) => kind === 'auth' && verdict === undefined)
    return isServed(trace) ? address + (asks ? '?' : '') : []
  })
}
const everyone = [office, branch, stranger]

/** The entries of `paths` that the hard effects of a change print. */
const remediesOf = (before: ConfigurationDocument, after: ConfigurationDocument) =>
  hardEffects(before, after).flatMap((text) => parse(`[${/`paths` of site shop\.test: (.*)$/.exec(text)?.[1] ?? ''}]`))

/** The mount, after its author has added the printed lines. */
function remedied(before: ConfigurationDocument, rule: object = mount) {
  const open = edited(before, { rules: [rule] })
  const lines = remediesOf(before, open)
  const withLines = (site) => {
    const byPath = Map.groupBy([...site.paths, ...lines], ({ path }) => path)
    return { ...site, paths: [...byPath.values()].map((parts) => Object.assign({}, ...parts)) }
  }
  const sites = open.sites!.map((site) => (site.hosts.includes('shop.test') ? withLines(site) : site))
  return { open, lines, after: valid({ ...open, sites }) }
}

test('a mount gets no guards by itself, and the lines that its hard effects print close every way around them', (t) => {
  const paths = [
    { path: '/wp-admin', access },
    { path: '/wp-admin/ajax', except: ['access'] },
  ]
  const before = withPolicies({ rateLimit: { requests: 5 }, waf: { mode: 'block' }, paths })
  const { open, lines, after } = remedied(before)
  t.deepEqual(visitors(open, 'shop.test/blog/wp-admin/x'), everyone)
  t.deepEqual(
    lines.filter(({ path }) => path !== '/blog'),
    paths.map((one) => ({ ...one, path: `/blog${one.path}` })),
  )
  t.deepEqual(visitors(after, 'shop.test/blog/WP-admin/x'), [office])
  for (const path of ['/blog/', '/blog/wp-admin/ajax']) t.deepEqual(visitors(after, `shop.test${path}`), everyone)
  t.deepEqual([hardEffects(before, after), waysIn(after)], [[], []])
})

test('a mount of servers without guards has no hard effect', (t) => {
  const before = withPolicies({ compression: {} }, { paths: [{ path: '/admin', access }] })
  t.deepEqual(hardEffects(before, edited(before)), [])
})

test('the lines for a mount of a part have the guards above and below that part', (t) => {
  const paths = [
    { path: '/a', access },
    { path: '/a/b/c', deny: true },
    { path: '/a/b/d', exact: true, deny: true },
    { path: '/other', deny: true },
  ]
  const { lines } = remedied(withPolicies({ paths }), { ...mount, replacePrefix: '/a/b' })
  t.deepEqual(
    lines.toSorted((a, b) => a.path.localeCompare(b.path)),
    [
      { path: '/blog', access },
      { path: '/blog/c', deny: true },
      { path: '/blog/d', exact: true, deny: true },
    ],
  )
})

test('the lines for a mount also have the guards of routes and listeners', (t) => {
  const admin = { ...blog, name: 'admin', paths: ['/wp-admin'] }
  for (const [listeners, path] of [
    [[web([shop, { ...admin, access }, blog])], '/blog/wp-admin'],
    [[web([shop]), web([blog], { name: 'inner', port: 81, access })], '/blog'],
  ]) {
    const before = valid({ pools, listeners })
    const { lines, after } = remedied(before)
    t.deepEqual([lines, hardEffects(before, after)], [[{ path, access }], []])
  }
})

test('bug: a guard of a whole mount does not close the site that owns the servers', (t) => {
  const { document } = allowed(edited(withPolicies({})), 'shop.test', { path: '/blog', allow: [office] })
  t.deepEqual(visitors(document, 'shop.test/blog/x'), [office])
  t.deepEqual(visitors(document, 'blog.test/x'), everyone)
})

test('bug: the redirects and cookies of a mounted application stay below its path', (t) => {
  const before = valid({
    pools,
    listeners: [web([{ ...shop, rewriteRedirects: true }], { rewriteResponse: { cookieSecure: true } })],
  })
  const after = edited(before)
  const { rewrite, rewriteResponse, rewriteRedirects, paths } = expandedOf(after).listeners[0]!.routes[0]!
  const responseTo = (field: string): string | undefined => {
    const route = { name: 'r', pool: 'web', paths, rewrite, rewriteResponse, rewriteRedirects }
    const proxy = FakeProxy.with(
      1,
      { routes: [route], rewriteResponse: after.listeners[0]!.rewriteResponse },
      { members: [{ name: 'a', address: '192.0.2.1', port: 8001 }] },
    )
    const client = proxy.client()
    client.receives('GET /blog/x HTTP/1.1\r\nHost: shop.test\r\n\r\n')
    proxy.last!.connects()
    proxy.last!.receives(`HTTP/1.1 302 Found\r\n${field}\r\nContent-Length: 0\r\n\r\n`)
    return /^(?:Location|Set-Cookie): (.*)\r$/m.exec(client.sent)?.[1]
  }
  for (const [field, expected] of Object.entries({
    'Location: /login': '/blog/login',
    'Location: /blog/login': '/blog/login',
    'Location: https://shop.test/login': 'https://shop.test/blog/login',
    'Location: http://shop.test:8001/login': 'http://shop.test/blog/login',
    'Location: //cdn.test/a': '//cdn.test/a',
    'Location: https://other.test/a': 'https://other.test/a',
    'Set-Cookie: a=1; Path=/': 'a=1; Path=/blog/; Secure',
    'Set-Cookie: __Host-a=1; Path=/': '__Host-a=1; Path=/; Secure',
  }))
    t.is(responseTo(field), expected, field)
  // Neither a rule without the rewrite, nor one below it, keeps the replacements.
  for (const rule of [
    { ...mount, replacePrefix: '/blog' },
    { path: '/blog/api', pool: 'shop' },
  ])
    t.is(expandedOf(edited(after, { rules: [rule] })).listeners[0]!.routes[0]!.rewriteResponse, undefined)
})

function imported(text: string, format: 'nginx' | 'haproxy'): ConfigurationDocument {
  const result = convert(text, format)
  if (typeof result === 'string') throw new Error(result)
  return valid(result.document as object)
}
const pass = 'proxy_pass http://192.0.2.1:1;'
const list = 'allow 10.1.0.0/16; deny all;'
const nginx = (text: string) =>
  imported(`http { server { listen 127.0.0.1:80; server_name app.test; ${text} location / { ${pass} } } }`, 'nginx')
const haproxy = (line: string) =>
  imported(
    `defaults\n mode http\nuserlist u\n user ann insecure-password only-for-this-test\nfrontend f\n bind 127.0.0.1:80
     use_backend a if { hdr(host) -i app.test }\nbackend a\n ${line}\n server a 192.0.2.1:1\n`,
    'haproxy',
  )
const adopted = (document: ConfigurationDocument) =>
  atOnce(adopt(revisionOf(document), ['app.test'], store, new Findings())).document

for (const [title, path, before] of [
  ['an nginx location', '/manager', nginx(`location /manager/ { ${list} ${pass} }`)],
  ['an nginx location without a slash', '/manager', nginx(`location /manager { ${list} ${pass} }`)],
  ['a location that also denies', '/manager', nginx(`location /manager/ { deny 10.1.0.9; ${list} ${pass} }`)],
  ['an nginx server', '/', nginx(`${list} location /manager/ { proxy_pass http://192.0.2.1:2; }`)],
  ['a HAProxy rule', '/manager', haproxy('http-request deny if { path_beg /manager/ } !{ src 10.1.0.0/16 }')],
] as const)
  test(`bug: the allow list of ${title} takes a second office only after adoption`, (t) => {
    const body = { path, allow: ['10.2.0.0/16'] }
    t.throws(() => allowed(before, 'app.test', body), { message: /site\.lockedOut$/ })
    const after = adopted(before)
    t.deepEqual(adopted(after), after)
    t.deepEqual(
      atOnce(exposureHazards(revisionOf(before), revisionOf(after), [])).filter(({ isHard }) => isHard),
      [],
    )
    const { document } = allowed(after, 'app.test', body)
    for (const url of ['app.test/manager/', 'app.test/MANAGER/x'])
      t.deepEqual(visitors(document, url), [office, branch])
    t.deepEqual(
      visitors(document, 'app.test/manager2'),
      visitors(before, 'app.test/manager2').concat(path === '/' ? branch : []),
    )
  })

test('bug: adoption moves imported passwords, also with addresses that need none', (t) => {
  const asked = everyone.map((address) => `${address}?`)
  for (const start of ['/manager', '/manager/']) {
    const after = adopted(haproxy(`http-request auth if { path_beg ${start} } !{ http_auth(u) }`))
    t.deepEqual(visitors(after, 'app.test/MANAGER/'), asked, start)
  }
  const manager = { hosts: ['app.test'], paths: ['/manager'], pool: 'shop' }
  const routes = [
    { ...manager, name: 'office', match: { sources: access.allowSources } },
    { ...manager, name: 'others', auth: { provider: 'u' } },
    { ...shop, hosts: ['app.test'] },
  ]
  const { authProviders } = haproxy('http-request auth if !{ http_auth(u) }')
  const after = adopted(valid({ pools, authProviders, listeners: [web(routes)] }))
  t.deepEqual(visitors(after, 'app.test/MANAGER/'), [office, ...asked.slice(1)])
})

test('a client that the list of the whole site refuses cannot be allowed for a path', (t) => {
  const allow = (client: string) => allowed(withPolicies({ access }), 'blog.test', { path: '/a', allow: [client] })
  t.throws(() => allow(branch), { message: /site\.lockedOut$/ })
  t.deepEqual(visitors(allow('10.0.0.0/8').document, 'blog.test/a'), [office])
})

test('a host in `sites` that no listener serves gets a warning', (t) => {
  const fieldsFor = (site: object, ...listeners: object[]) =>
    unenforcedSiteWarnings(revisionOf(valid({ pools, listeners, sites: [{ name: 's', access, ...site }] }))).map(
      ({ field }) => field,
    )
  const hosts = ['shop.test', 'shpo.test', '*.test']
  const forAll = [
    { name: 'api', paths: ['/api'], pool: 'blog' },
    { name: 'rest', respond: { status: 404 } },
  ]
  t.deepEqual(fieldsFor({ hosts }, web([shop, ...forAll])), ['/sites/0/hosts/1'])
  t.deepEqual(fieldsFor({ hosts }, web([shop], { pool: 'shop' })), [])
  const other = web([blog], { name: 'other', port: 81 })
  t.deepEqual(fieldsFor({ hosts: ['shop.test'], listeners: ['other'] }, web([shop]), other), ['/sites/0/hosts/0'])
})

test('a guard that a command adds after the mount changes no other site, and prints the line for the mount', (t) => {
  const before = edited(withPolicies({}))
  const { document } = allowed(before, 'blog.test', { path: '/admin', allow: [office] })
  t.deepEqual(document.sites![1], before.sites![1])
  t.deepEqual(remediesOf(before, document), [{ path: '/blog/admin', access: { allowSources: [office] } }])
})

const hardEffects = (before: ConfigurationDocument, after: ConfigurationDocument) =>
  atOnce(exposureHazards(revisionOf(before), revisionOf(after), [])).flatMap(({ isHard, kind, message }) =>
    isHard ? `${kind}: ${message.text}` : [],
  )
const guardedAt = (path: string, allowSources = [office, branch]) => ({ paths: [{ path, access: { allowSources } }] })
const mountRoute = { ...shop, name: 'mount', paths: ['/blog'], pool: 'blog', rewrite: { prefix: '/' } }
const mounted = (ofBlog: object, ofShop: object = {}) =>
  valid({ ...withPolicies(ofBlog, ofShop), listeners: [web([mountRoute, shop, blog])] })

test('bug: a file that adds or narrows a guard, but not at the mount, has a hard effect', (t) => {
  const both = mounted(guardedAt('/admin'), guardedAt('/blog/admin'))
  for (const [before, after] of [
    [mounted({}), mounted(guardedAt('/admin'))],
    [withPolicies({}), mounted(guardedAt('/admin'))],
    [both, mounted(guardedAt('/admin', [office]), guardedAt('/blog/admin'))],
  ])
    t.regex(hardEffects(before, after).join(), /^guard-bypassed: .*shop\.test\/blog\/admin/)
  t.deepEqual(hardEffects(mounted({}), both), [])
})

test('a guard on a route that the mount lacks has a hard effect, also as the first guard of a document', (t) => {
  const before = valid({
    pools,
    listeners: [web([{ ...shop, name: 'mount', paths: ['/b'], pool: 'blog' }, shop, blog])],
  })
  const routes = before.listeners[0]!.routes.toSpliced(2, 0, { ...blog, name: 'admin', paths: ['/b/admin'], access })
  t.regex(hardEffects(before, valid({ pools, listeners: [web(routes)] })).join(), /shop\.test\/b\/admin/)
})

test('a way through a mount that exists already is no effect of another change to the site', (t) => {
  const before = mounted(guardedAt('/admin'))
  t.deepEqual(hardEffects(before, mounted({ ...guardedAt('/admin'), compression: {} })), [])
})
