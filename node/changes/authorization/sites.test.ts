/** What operators and the holders of grants may change in `sites`. */
import test from 'ava'
import { shopDocument, shopRoute, webListener } from '../../config/fixture/sites.ts'
import { authorize } from './authorize.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const operator = { role: 'operator' } as const
const holder = (site = 'shop.test', right = 'maintenance') => ({
  role: 'viewer',
  grants: () => [{ rights: [right], sites: [site], pools: [] }],
})
const may = (principal, before, after, sections = {}, changes = {}): boolean =>
  authorize(
    principal,
    revisionOf(shopDocument(before, sections)),
    revisionOf(shopDocument(after, { ...sections, ...changes })),
  ) === undefined

const library = { scripts: [{ name: 'check', source: 'export function onRequest() {}' }] }
const scripted = { scripts: ['check'] }
const excepted = { ...scripted, paths: [{ path: '/a', except: ['scripts'] }] }
const routed = (route, fields = {}) => ({
  listeners: [{ ...webListener, ...fields, routes: [{ ...shopRoute, ...route }] }],
})

for (const [title, before, after, changes] of [
  ['add a script to a site', {}, scripted],
  ['remove a site with a script', scripted, undefined],
  ['move a script to another path', { paths: [{ path: '/a', ...scripted }] }, { paths: [{ path: '/b', ...scripted }] }],
  ['lift a script with an exception', scripted, excepted],
  ["change a script's hosts", scripted, { ...scripted, hosts: ['blog.test'] }],
  ["limit a script's listeners", scripted, { ...scripted, listeners: ['web'] }],
  ['rewrite an excepted path', excepted, excepted, routed({ paths: ['/a'], rewrite: { prefix: '/' } })],
  [
    "pass a script's host through",
    scripted,
    scripted,
    routed({ passthrough: true }, { protocol: 'https', tls: { certificates: ['a'] } }),
  ],
])
  test(`only an administrator can ${title}`, (t) => {
    t.false(may(operator, before, after, library, changes))
    t.true(may({ role: 'administrator' }, before, after, library, changes))
  })

test('an operator can change the other settings and the routes of a site with a script', (t) => {
  t.true(
    may(operator, scripted, { ...scripted, paths: [{ path: '/a', deny: true }] }, library, routed({ pool: 'blog' })),
  )
})

test("an operator cannot open a site's refused path to a Unix socket", (t) => {
  const pools = [{ name: 'shop', members: [{ name: 'a', address: 'unix:/run/shop.sock' }] }, { name: 'blog' }]
  const paths = [{ path: '/a', deny: true }]
  t.true(may(operator, {}, { paths }, { pools }))
  t.false(may(operator, { paths }, {}, { pools }))
  t.false(may(operator, { paths }, { paths: [...paths, { path: '/a/b', except: ['deny'] }] }, { pools }))
})

test("an operator cannot change the site that a monitor's secrets pass through", (t) => {
  const monitors = [{ name: 'm', url: 'http://shop.test/', listener: 'web', secrets: [{ name: 'key', secret: 'abc' }] }]
  t.false(may(operator, undefined, { cache: {} }, { monitors }))
  t.true(may(operator, undefined, { hosts: ['blog.test'], cache: {} }, { monitors }))
})

const maintenance = {}

test('the maintenance right adds, changes and removes the maintenance of its site', (t) => {
  const site = { hosts: ['shop.test', 'alias.test'], waf: {} }
  for (const [off, on] of [
    [undefined, { maintenance }],
    [{}, { paths: [{ path: '/a', maintenance }] }],
    [site, { ...site, maintenance }],
  ]) {
    t.true(may(holder(), off, on))
    t.true(may(holder(), on, off))
    t.false(may(holder('blog.test'), off, on))
    t.false(may(holder('shop.test', 'canary'), on, off))
  }
})

test('the maintenance right changes no other setting, and gains no host', (t) => {
  t.false(may(holder(), undefined, { maintenance, cache: {} }))
  t.false(may(holder(), { paths: [{ path: '/a', deny: true, maintenance }] }, {}))
  t.false(may(holder(), { maintenance, waf: {} }, undefined))
  for (const before of [undefined, { maintenance }])
    t.false(may(holder(), before, { maintenance, hosts: ['shop.test', 'blog.test'] }))
})

test('a grant on a wildcard does not close the sites below it', (t) => {
  const closes = (host) => may(holder(host), { hosts: [host] }, { hosts: [host], maintenance })
  t.deepEqual([closes('*.test'), closes('*.shop.test')], [false, true])
})

test('bug: the maintenance right on two sites cannot join them, which would share their other grants', (t) => {
  const hosts = ['shop.test', 'blog.test']
  const both = { role: 'viewer', grants: () => [{ rights: ['maintenance'], sites: hosts, pools: [] }] }
  t.false(may(both, undefined, { hosts, maintenance }))
  t.true(may(both, undefined, { hosts, maintenance }, routed({ hosts })))
})

test("bug: a grant cannot remove the route by which unknown hosts get its site's guards", (t) => {
  const other = { ...webListener, name: 'other', port: 81, pool: 'blog', routes: [] }
  const withRoutes = (...routes: object[]) => ({ listeners: [{ ...webListener, pool: 'shop', routes }, other] })
  const removes = (site: object): boolean =>
    may(holder(), site, site, withRoutes({ ...shopRoute, name: 'shop-test-default' }), withRoutes())
  t.deepEqual([{}, { access: { allowLists: ['office'] } }].map(removes), [false, false])
})
