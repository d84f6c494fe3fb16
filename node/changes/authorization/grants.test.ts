/** What each right of a grant allows, and where. */
import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import { allRights } from '../../state/accounts/grants.ts'
import { authorize, authorizePurge } from './authorize.ts'
import { hostsOfRoute, scopeOf, siteOfHost } from './grant-scope.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const split = (name) => [name, `${name}-next`].map((pool) => ({ pool, weight: 50 }))
const poolNames = 'shop shop-next blog blog-next both both-next images default jobs mapped regex tcp'.split(' ')
const checked = validateDocument({
  haechi: 1,
  maps: [{ name: 'm', key: '$host', entries: [{ exact: 'a.test', value: 'mapped' }] }],
  pools: poolNames.map((name) => ({ name, members: [{ name: 'a', address: '192.0.2.1', port: 80 }] })),
  listeners: [
    {
      name: 'web',
      address: '127.0.0.1',
      port: 80,
      pool: 'default',
      routes: [
        { name: 'shop-images', hosts: ['shop.test'], paths: ['/images'], pool: 'images' },
        { name: 'blog-images', hosts: ['blog.test'], paths: ['/images'], pool: 'images' },
        { name: 'shop-default', hosts: ['shop.test'], paths: ['/default'], pool: 'default' },
        { name: 'shop-mapped', hosts: ['shop.test'], paths: ['/mapped'], pool: 'mapped' },
        { name: 'both', hosts: ['shop.test', 'blog.test'], paths: ['/both'], pools: split('both') },
        { name: 'regex', hosts: ['shop.test'], paths: ['/regex'], match: { hostRegex: 'x' }, pool: 'regex' },
        { name: 'shop', hosts: ['shop.test'], pools: split('shop') },
        { name: 'blog', hosts: ['blog.test', '*.blog.test'], pools: split('blog') },
        { name: 'any', paths: ['/any'], poolMap: 'm' },
      ],
    },
  ],
})
if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
const before: ConfigurationDocument = checked.document

const grant = (fields = {}) => ({
  name: 'g',
  rights: allRights,
  sites: ['shop.test'],
  pools: ['jobs'],
  users: [],
  groups: [],
  tokens: [],
  ...fields,
})
const viewer = (...grants) => ({ role: 'viewer', grants: () => grants }) as const
const pool = (document, name) => document.pools.find((one) => one.name === name)
const route = (document, name) => document.listeners[0].routes.find((one) => one.name === name)
const weigh = (name) => (next) => pool(next, name).members[0].weight++
const closeRoute = (name) => (next) => (route(next, name).maintenance = { enabled: true })
const closePool = (name) => (next) => (pool(next, name).maintenance = { enabled: true })
const shift = (name) => (next) => route(next, name).pools[1].weight++

function allows(edit, ...grants): boolean {
  const after = structuredClone(before)
  edit(after)
  return authorize(viewer(...grants), revisionOf(before), revisionOf(after)) === undefined
}

for (const [title, needed, edit] of [
  ["a weight in the site's pool", 'members', weigh('shop')],
  ['a weight in a named pool', 'members', weigh('jobs')],
  ["a member's state", 'members', (next) => (pool(next, 'shop').members[0].state = 'disabled')],
  ["a pool's maintenance", 'maintenance', closePool('shop')],
  ["a named pool's maintenance", 'maintenance', closePool('jobs')],
  ["a route's maintenance", 'maintenance', closeRoute('shop')],
  ["a route's weights", 'canary', shift('shop')],
] as const)
  test(`only the right "${needed}" changes ${title}`, (t) => {
    t.deepEqual(
      allRights.filter((right) => allows(edit, grant({ rights: [right] }))),
      [needed],
    )
    const others = grant({ rights: allRights.filter((right) => right !== needed) })
    t.false(allows(edit, others, grant({ rights: [needed], sites: ['blog.test'], pools: [] })), 'held elsewhere')
    t.false(allows(edit))
  })

for (const [title, edit] of Object.entries({
  "another site's pool": weigh('blog'),
  "another site's pool maintenance": closePool('blog'),
  "another site's maintenance": closeRoute('blog'),
  "another site's canary": shift('blog'),
  'a pool that two sites use': weigh('images'),
  "a listener's default pool": weigh('default'),
  'a pool that a map selects': weigh('mapped'),
  'the pool of a route with a host pattern': weigh('regex'),
  'a route with a host pattern': closeRoute('regex'),
  'a route without hosts': closeRoute('any'),
  'a route of two sites': shift('both'),
  'an allowed change together with a refused one': (next) => [weigh('shop')(next), weigh('blog')(next)],
  'a refused change after an allowed one in a route': (next) => [weigh('shop')(next), shift('blog')(next)],
  "a member's address": (next) => (pool(next, 'shop').members[0].address = '192.0.2.2'),
  "a member's port": (next) => pool(next, 'shop').members[0].port++,
  "a member's name": (next) => (pool(next, 'shop').members[0].name = 'b'),
  'a new member': (next) => pool(next, 'shop').members.push({ ...pool(next, 'shop').members[0], name: 'b' }),
  'a removed member': (next) => pool(next, 'shop').members.pop(),
  "a pool's new field": (next) => (pool(next, 'shop').description = 'x'),
  "a pool's removed field": (next) => delete pool(next, 'shop').healthCheck,
  'a new pool': (next) => next.pools.push({ ...pool(next, 'shop'), name: 'new' }),
  "a canary's pool": (next) => (route(next, 'shop').pools[1].pool = 'blog'),
  'a further canary pool': (next) => route(next, 'shop').pools.push({ pool: 'blog', weight: 1 }),
  "a route's hosts": (next) => route(next, 'shop').hosts.push('new.test'),
  "a route's paths": (next) => route(next, 'shop').paths.push('/x'),
  'the order of routes': (next) => (next.listeners[0].routes = next.listeners[0].routes.toReversed()),
  "a listener's port": (next) => next.listeners[0].port++,
  'another section': (next) => next.vips.push({ name: 'v', address: '192.0.2.100' }),
  'a removed section': (next) => delete next.maps,
}))
  test(`all rights on a site do not allow ${title}`, (t) => void t.false(allows(edit, grant())))

test('a shared route or pool needs all of its sites, or its own name', (t) => {
  const blog = grant({ sites: ['blog.test'] })
  t.true(allows(shift('both'), grant(), blog))
  t.true(allows(weigh('images'), grant(), blog))
  t.true(allows(weigh('images'), grant({ pools: ['images'] })))
  t.false(allows(closeRoute('blog'), blog), 'the route also has a wildcard')
})

test('a viewer without grants is refused even an empty change', (t) => {
  t.truthy(authorize({ role: 'viewer' }, revisionOf(before), revisionOf(before)))
  t.truthy(authorize(viewer(), revisionOf(before), revisionOf(before)))
})

test('a scope has only existing sites, and pools only for the rights that apply to pools', (t) => {
  const grants = [grant({ sites: ['shop.test', 'gone.test', '*'] })]
  const sites = new Set(['shop.test'])
  t.deepEqual(scopeOf(grants, 'members', revisionOf(before)), { sites, pools: new Set(['jobs', 'shop', 'shop-next']) })
  for (const right of ['canary', 'purge'] as const)
    t.deepEqual(scopeOf(grants, right, revisionOf(before)), { sites, pools: new Set() })
})

test('a pool that another setting calls belongs to no site', (t) => {
  const called = { ...before, authProviders: { forward: [{ name: 'f', pool: 'shop' }] } }
  t.false(scopeOf([grant()], 'members', revisionOf(called)).pools.has('shop'))
})

test('only HTTP routes belong to sites', (t) => {
  const hostsOn = (protocol) => hostsOfRoute({ protocol }, { hosts: ['Shop.test'] })
  t.deepEqual(['http', 'https', 'tls-passthrough', 'tcp'].map(hostsOn), [['shop.test'], ['shop.test'], ['*'], ['*']])
})

test('a purge needs the operator role, or the right on the site of every host', (t) => {
  const mayPurge = (principal, hosts) => authorizePurge(principal, hosts, revisionOf(before)) === undefined
  t.true(mayPurge({ role: 'operator' }, 'any'))
  t.true(mayPurge(viewer(grant({ rights: ['purge'] })), ['shop.test']))
  t.true(mayPurge(viewer(grant({ sites: ['*.blog.test'] })), ['a.blog.test']))
  t.false(mayPurge(viewer(grant({ rights: ['members', 'maintenance', 'canary'] })), ['shop.test']))
  t.false(mayPurge({ role: 'viewer' }, ['shop.test']))
  for (const hosts of ['any', ['blog.test'], ['shop.test', 'blog.test'], ['unknown.test'], ['a.shop.test']])
    t.false(mayPurge(viewer(grant()), hosts), String(hosts))
})

test('a host belongs to its own site before a wildcard', (t) => {
  const routes = [['*.a.test'], ['own.a.test']].map((hosts) => ({ ...route(before, 'shop'), hosts }))
  const document = { ...before, listeners: [{ ...before.listeners[0], routes }] }
  t.is(siteOfHost('own.a.test', revisionOf(document)), 'own.a.test')
  t.is(siteOfHost('other.a.test', revisionOf(document)), '*.a.test')
})

test("bug: a pool that another site's script can select is shared", (t) => {
  const isOwn = (source: string, ownerOf = (next) => route(next, 'blog')): boolean => {
    const document = structuredClone(before)
    Object.assign(document, {
      scripts: [{ name: 's', source }],
      maps: [...document.maps!, { name: 'targets', entries: [{ exact: 'a', value: 'shop' }] }],
      sites: [{ name: 'blog', hosts: ['blog.test'], paths: [{ path: '/a' }] }],
    })
    ownerOf(document).scripts = ['s']
    return scopeOf([grant()], 'members', revisionOf(document)).pools.has('shop')
  }
  const selects = "request.usePool('shop')"
  t.false(isOwn(selects))
  t.false(isOwn('request.usePool(haechi.lookup("targets", request.host))'))
  for (const ownerOf of [(next) => next.listeners[0], (next) => next.sites[0], (next) => next.sites[0].paths[0]])
    t.false(isOwn(selects, ownerOf))
  t.true(isOwn(selects, (next) => route(next, 'shop')))
  t.true(isOwn("request.usePool('blog')"))
  t.true(isOwn("request.headers.set('x-site', 'shop')"))
})
