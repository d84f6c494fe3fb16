/** Where a new exclusion is stored, and the checks of those places. `service/waf.system.test.ts` sends requests. */
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { Guard } from './filter/guard.ts'
import { FakeProxy } from '../../traffic/proxy/testing/fake-transport.ts'
import { withExclusion } from './add-exclusion.ts'
import { exclusionLists } from './exclusion-lists.ts'
import { wafRules } from './rules.ts'
import { appliedFiltersOf } from '../../traffic/proxy/route/applied-filters.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const routes = [
  { name: 'db-admin', hosts: ['db.test'], paths: ['/admin'], waf: {} },
  { name: 'db', hosts: ['DB.test'] },
  { name: 'two', hosts: ['a.test', 'b.test'] },
  { name: 'wildcard', hosts: ['*.many.test'] },
  { name: 'any', paths: ['/api'] },
  { name: 'off', hosts: ['off.test'], waf: { enabled: false } },
].map((route) => ({ ...route, pool: 'web' }))

const inputOf = (listener: object = {}) => ({
  pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.1', port: 80 }] }],
  listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', waf: {}, routes, ...listener }],
})
const withRoute = (fields: object, listener: object = {}) =>
  validateDocument(inputOf({ routes: [{ name: 'db', hosts: ['db.test'], pool: 'web', ...fields }], ...listener }))

for (const [route, host, expected] of [
  ['db', undefined, ['routes/1/wafExclusions']],
  ['db', 'db.test', ['routes/1/wafExclusions']],
  ['db-admin', 'db.test', ['routes/0/waf/exclusions']],
  ['two', undefined, ['routes/2/wafExclusions']],
  ['two', 'b.test', ['routes/2/wafExclusions b.test']],
  ['wildcard', 'a.many.test', ['routes/3/wafExclusions a.many.test']],
  ['any', 'a.test', ['routes/4/wafExclusions a.test']],
  ['', 'c.test', ['defaultPoolWafExclusions c.test']],
  [undefined, 'db.test', ['waf/exclusions db.test']],
  [undefined, undefined, ['waf/exclusions']],
]) {
  test(`route ${JSON.stringify(route)} and host ${host} go to ${expected.join(' and ')}, once`, (t) => {
    const wanted = { listener: 'web', route, exclusion: { rule: 1, ...(host && { host }) } }
    const document = withExclusion(revisionOf(validateDocument(inputOf()).document), wanted)
    const places = exclusionLists(document).flatMap(({ field, exclusions }) =>
      exclusions.map((one) => `${field.replace('/listeners/0/', '')} ${one.host ?? ''}`.trim()),
    )
    t.deepEqual(places, expected)
    t.deepEqual(withExclusion(revisionOf(document), wanted), document)
  })
}

test('an exclusion for a host also goes to the routes that do not inherit those of the listener', (t) => {
  for (const own of [{ waf: {}, clear: ['waf.exclusions'] }, { waf: { ruleSet: 'other' } }]) {
    const exclusion = { rule: 1, host: 'db.test' }
    const [listener] = withExclusion(revisionOf(withRoute(own).document), { listener: 'web', exclusion }).listeners
    t.deepEqual([listener.waf.exclusions, listener.routes[0].waf.exclusions], [[exclusion], [exclusion]])
  }
})

test('an exclusion that would have no effect is refused', (t) => {
  const add = (route: string | undefined, host?: string, listener?: object) =>
    withExclusion(revisionOf(validateDocument(inputOf(listener)).document), {
      listener: 'web',
      route,
      exclusion: { rule: 1, host },
    }).field
  t.deepEqual([add('db', 'a.test'), add('wildcard', 'many.test')], ['/exclusion/host', '/exclusion/host'])
  t.deepEqual([add('off'), add('gone')], ['/route', '/route'])
  for (const route of ['db', '', undefined]) t.is(add(route, undefined, { waf: { enabled: false } }), '/listener')
  t.is(add(undefined, 'db.test', { waf: { enabled: false } }), undefined)
})

test("a route's exclusions are checked like the listener's, and those without effect get a warning", (t) => {
  const at = '/listeners/0/routes/0/wafExclusions'
  t.like(withRoute({ wafExclusions: [{}] }).problems, [{ field: `${at}/0` }])
  t.like(withRoute({ wafExclusions: [{ rule: 1, host: '*.test' }] }).problems, [{ field: `${at}/0/host` }])
  const warned = (...input: Parameters<typeof withRoute>) =>
    wafRules.warnings(withRoute(...input).document).map(({ field }) => field)
  t.deepEqual(warned({ wafExclusions: [{ rule: 1, host: 'DB.test' }] }), [])
  t.deepEqual(warned({ wafExclusions: [{ rule: 1, host: 'old.test' }] }), [`${at}/0/host`])
  t.deepEqual(warned({ wafExclusions: [{ rule: 1 }] }, { waf: { enabled: false } }), [at])
})

test("the engine gets the listener's settings with the exclusions of the request's route, and of no other", (t) => {
  const { runtime, listener } = new FakeProxy(
    inputOf({
      waf: { paranoiaLevel: 3, exclusions: [{ rule: 1 }] },
      defaultPoolWafExclusions: [{ rule: 2 }],
      routes: [{ ...routes[1], wafExclusions: [{ rule: 3 }] }, routes[2]],
    }),
  )
  const policies = [undefined, ...listener.plan.routes].map((route) => {
    const applied = appliedFiltersOf(listener.plan, route, undefined)
    return JSON.parse(new Guard({ runtime, listener, route, applied, pools: [] }, listener.plan.settings.waf).policy)
  })
  t.deepEqual(
    policies.map(({ paranoiaLevel, exclusions }) => [paranoiaLevel, exclusions.map(({ rule }) => rule)]),
    [
      [3, [1, 2]],
      [3, [1, 3]],
      [3, [1]],
    ],
  )
})
