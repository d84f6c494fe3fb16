/** The filters that the route tester names, their order, and where they are set. */
import test from 'ava'
import { filterNames } from '../../../config/schema/filter-settings.ts'
import { validateDocument } from '../../../config/validate.ts'
import { filtersByName } from '../../../features/filters.ts'
import { explainRequest } from './explain-filters.ts'
import type { RouteQuestion } from './explanation.ts'
import { keySettings } from './key-settings.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

async function filtersOf(listener: object, target = '/', source = '10.0.0.1', headers: RouteQuestion['headers'] = []) {
  const checked = validateDocument({
    accessLists: [
      { name: 'office', prefixes: ['10.0.0.0/8'] },
      { name: 'guests', prefixes: ['10.9.0.0/16'] },
    ],
    authProviders: { basic: [{ name: 'staff', users: [{ name: 'kim', password: 'correct horse' }] }] },
    pools: [{ name: 'web' }],
    listeners: [{ name: 'front', address: '127.0.0.1', port: 80, pool: 'web', ...listener }],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const { document } = checked
  const question = { method: 'GET', target, host: 'a', headers, source }
  return (await explainRequest(revisionOf(document), document.listeners[0]!, question)).filters
}
const names = async (listener: object, target?: string): Promise<string> =>
  (await filtersOf(listener, target)).map(({ name, owner }) => `${owner}.${name}`).join(' ')

test('every filter with settings is listed under the name of its field', (t) => {
  for (const name of filterNames) t.true(name in filtersByName, name)
})

test('the allow list of a listener is listed beside a route’s limit, with its verdict', async (t) => {
  const routes = [{ name: 'files', pool: 'web', access: { maxRequestsPerSource: 4 } }]
  const filters = await filtersOf({ access: { allowLists: ['office'] }, routes }, '/', '192.0.2.1')
  t.deepEqual(
    filters.map(({ field, refuses }) => [field, refuses === true]),
    [
      ['/listeners/0/access', true],
      ['/listeners/0/routes/0/access', false],
    ],
  )
})

test('a route replaces or turns off a filter, both rate limits count, and a reply ends the list', async (t) => {
  const routes = [
    {
      name: 'api',
      paths: ['/api'],
      pool: 'web',
      rateLimit: { requests: 5 },
      waf: { mode: 'block' },
      cache: { enabled: false },
    },
    { name: 'old', paths: ['/old'], redirect: { path: '/' } },
    { name: 'admin', paths: ['/admin'], respond: { status: 403 }, ban: {} },
  ]
  const listener = { routes, rateLimit: { requests: 9 }, waf: { mode: 'detect' }, cache: {} }
  t.is(await names(listener), 'admin.ban front.rateLimit front.waf front.cache')
  t.is(await names(listener, '/api'), 'admin.ban api.rateLimit front.rateLimit api.waf')
  t.is(await names(listener, '/old'), 'admin.ban front.rateLimit old.redirect')
  t.is(await names(listener, '/admin'), 'admin.ban front.rateLimit front.waf admin.respond')
  t.like((await filtersOf(listener, '/api')).at(-1), {
    field: '/listeners/0/routes/0/waf',
    settings: [{ name: 'mode', value: 'block' }],
  })
})

test('access lists come first, with their verdict for the client', async (t) => {
  for (const protocol of ['http', 'tls-passthrough']) {
    const listener = { protocol, allow: ['office'], deny: ['guests'], rateLimit: { requests: 1 } }
    t.is(await names(listener), 'front.deny front.allow front.rateLimit')
    const refusing = async (source: string) =>
      (await filtersOf(listener, '/', source)).find(({ refuses }) => refuses)?.name
    t.deepEqual(await Promise.all(['10.0.0.1', '10.9.0.1', '2001:db8::1'].map(refusing)), [undefined, 'deny', 'allow'])
  }
})

test('key settings have no header values, and long lists are cut', (t) => {
  const headers = { setRequest: [{ name: 'X-Key', value: 'secret' }], removeRequest: 'a b c d e f g'.split(' ') }
  t.deepEqual(keySettings('/listeners/[]/headers', headers), [
    { name: 'setRequest', value: 'X-Key' },
    { name: 'removeRequest', value: 'a, b, c, d, e, +2' },
  ])
})

test('the lists of `access` give a verdict and exemptions, and a passthrough route has no HTTP filters', async (t) => {
  const access = { allowSources: ['10.0.0.0/8'], denySources: ['10.9.0.0/16'], limitExempt: ['10.0.0.1'] }
  const routes = [{ name: 'r', hosts: ['a'], pool: 'web', access, rateLimit: { requests: 5 } }]
  for (const [source, refuses] of Object.entries({ '10.0.0.2': false, '10.9.0.1': true, '192.0.2.1': true }))
    t.like(await filtersOf({ routes }, '/', source), [{ name: 'access', refuses }, { name: 'rateLimit' }])
  t.is(await names({ routes }), 'r.access')
  const passed = [{ name: 'r', hosts: ['a'], pool: 'web', passthrough: true }]
  t.is(await names({ protocol: 'https', tls: { certificates: ['a'] }, cache: {}, routes: passed }), '')
})

test('bug: the guards of a route that sends the request on are listed with their verdict', async (t) => {
  const routes = [
    { name: 'old', paths: ['/old'], access: { allowLists: ['office'] }, rewrite: { prefix: '/new', last: true } },
    { name: 'new', paths: ['/new'], pool: 'web', cache: {} },
  ]
  t.like(await filtersOf({ routes }, '/old', '192.0.2.1'), [
    { owner: 'old', name: 'access', refuses: true },
    { owner: 'new', name: 'cache' },
  ])
})

test('a guard has a decision where the request gives one, and is unknown otherwise', async (t) => {
  const decisions = async (listener: object, name = 'Accept', value = '*/*'): Promise<string> =>
    (await filtersOf(listener, '/', '10.0.0.1', [{ name, value }])).map(({ decision }) => decision).join()
  const auth = { provider: 'staff' }
  t.is(await decisions({ auth }), 'refuse')
  t.is(await decisions({ auth }, 'authorization', 'Basic a2ltOg=='), 'unknown')
  t.is(await decisions({ maxRequestBodyBytes: 10 }, 'Content-Length', '10'), 'admit')
  t.is(await decisions({ maxRequestBodyBytes: 10 }, 'Content-Length', '11'), 'refuse')
  t.is(await decisions({ maxRequestBodyBytes: 10 }, 'Transfer-Encoding', 'chunked'), 'unknown')
  t.is(await decisions({ waf: { mode: 'detect' } }), 'admit')
  t.is(await decisions({ waf: { mode: 'block' } }), 'unknown')
  t.is(await decisions({ challenge: { exempt: ['10.0.0.0/8'] } }), 'admit')
  t.is(await decisions({ ban: { requests: 1, exempt: ['10.0.0.0/8'] } }), 'unknown')
})
