/** A grant for a site covers its entry, and allows no more than on routes. */
import test from 'ava'
import { withIntent } from '../../config/operational/intents.ts'
import { withValue, type Path } from '../../config/operational/paths.ts'
import { validateInput } from '../../config/typed.ts'
import { allRights } from '../../state/accounts/grants.ts'
import { authorize } from './authorize.ts'
import { expandedOf, revisionOf } from '../../config/testing/revisions.ts'

function valid(value: object) {
  const result = validateInput(value)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}
const shares = ['one', 'two'].map((pool) => ({ pool, weight: 1 }))
const shop = {
  name: 'shop',
  hosts: ['shop.test', 'www.shop.test'],
  servers: ['10.0.0.1:80', '10.0.0.2:80'],
  canary: { servers: ['10.0.0.3:80'], percent: 10 },
  paths: [
    { path: '/api', servers: ['10.0.0.4:80'] },
    { path: '/split', pools: shares },
    { path: '/shared', servers: ['10.0.0.5:80'], poolName: 'shared' },
  ],
  routes: [{ name: 'posts', match: { methods: ['POST'] }, paths: ['/posts'], pools: shares }],
}
const blog = { name: 'blog', hosts: ['blog.test'], servers: ['10.0.1.1:80'], paths: [{ path: '/a', pool: 'shared' }] }
const pools = shares.map(({ pool }) => ({ name: pool, members: ['10.0.2.1:80'] }))
const active = valid({ pools, sites: [shop, blog] })

const holder = (rights: readonly string[], site = 'shop.test') => ({
  role: 'viewer',
  grants: () => [{ rights, sites: [site], pools: [] }],
})
const edited = (path: Path, value: unknown, from = active) => valid(withValue(from, ['sites', 0, ...path], value))

for (const [needed, path, value] of [
  ['members', ['servers', 0, 'state'], 'drain'],
  ['members', ['paths', 0, 'servers', 0, 'weight'], 5],
  ['members', ['canary', 'servers', 0, 'state'], 'disabled'],
  ['maintenance', ['maintenance'], {}],
  ['maintenance', ['paths', 0, 'maintenance'], {}],
  ['maintenance', ['poolMaintenance'], { enabled: true }],
  ['maintenance', ['paths', 0, 'poolMaintenance'], { enabled: true }],
  ['maintenance', ['routes', 0, 'maintenance'], {}],
  ['canary', ['canary', 'percent'], 50],
  ['canary', ['paths', 1, 'pools', 0, 'weight'], 9],
  ['canary', ['routes', 0, 'pools', 0, 'weight'], 9],
] as const)
  test(`only the right "${needed}" on the site changes its ${path.join('/')}`, (t) => {
    for (const before of [active, edited(['defaultOn'], ['http'])]) {
      const after = edited(path, value, before)
      t.deepEqual(
        allRights.filter((right) => authorize(holder([right]), revisionOf(before), revisionOf(after)) === undefined),
        [needed],
      )
      t.truthy(authorize(holder(allRights, 'blog.test'), revisionOf(before), revisionOf(after)))
    }
  })

for (const [path, value] of [
  [['servers', 0, 'address'], '10.0.9.9'],
  [['servers'], ['10.0.0.1:80']],
  [['paths', 0, 'servers', 0, 'port'], 81],
  [['paths', 0, 'path'], '/other'],
  [['paths', 1, 'pools', 0, 'pool'], 'blog'],
  [['paths', 2, 'servers', 0, 'weight'], 5],
  [['paths', 2, 'poolMaintenance'], { enabled: true }],
  [['paths'], [...shop.paths, { path: '/new', pool: 'blog' }]],
  [['canary'], undefined],
  [['canary', 'servers'], ['10.0.9.9:80']],
  [['canary', 'poolName'], 'other'],
  [['routes', 0, 'paths'], ['/other']],
  [['hosts'], ['shop.test']],
  [['redirectFrom'], ['old.test']],
  [['defaultOn'], ['http']],
  [['retries'], 1],
  [['name'], 'store'],
] as const)
  test(`no right on a site allows this change of its ${path.join('/')}`, (t) => {
    t.truthy(authorize(holder(allRights), revisionOf(active), revisionOf(edited(path, value))))
  })

test('a grant converts no site, in either direction', (t) => {
  t.truthy(authorize(holder(allRights), revisionOf(active), revisionOf(expandedOf(active))))
  t.truthy(authorize(holder(allRights), revisionOf(expandedOf(active)), revisionOf(active)))
})

test("a team's file cannot remove a server by omitting it while it drains", (t) => {
  const [first, second] = active.sites![0]!.servers!
  const draining = edited(['servers'], [{ ...first, state: 'drain', disableAt: '2999-01-01T00:00:00Z' }, second])
  const before = valid(withIntent(draining, active, { kind: 'edit', author: 'a', sinceEpochMs: 1 }))
  const after = valid(withIntent(edited(['servers'], [{ ...second, weight: 2 }]), before, { kind: 'file' }))
  t.regex(
    authorize(holder(allRights), revisionOf(before), revisionOf(after))!.forbidden.text,
    /sites\/shop\/servers needs the operator role/,
  )
})

test("a grant closes unknown hosts only where they get nothing but the site's servers", (t) => {
  const denial = (members: string[], listener: object = { pool: 'rest' }) => {
    const before = valid({
      pools: [...pools, { name: 'rest', members }],
      listeners: [{ name: 'web', address: '0.0.0.0', port: 80, ...listener }],
      sites: [shop, blog],
    })
    return authorize(holder(['maintenance']), revisionOf(before), revisionOf(edited(['maintenance'], {}, before)))
      ?.forbidden.text
  }
  t.is(denial([], { pool: 'shop' }), undefined)
  t.is(denial(['10.0.0.1:80']), undefined)
  t.is(denial(['10.0.9.9:80']), undefined, 'they do not reach the site, and stay open')
  const cause = /unknown hosts on listener web, where they get 10\.0\.9\.9:80/
  t.regex(denial(['10.0.0.1:80', '10.0.9.9:80'])!, cause)
  t.regex(
    denial(['10.0.9.9:80'], {
      routes: [{ name: 'all', pools: ['shop', 'rest'].map((pool) => ({ pool, weight: 1 })) }],
    })!,
    cause,
  )
})
