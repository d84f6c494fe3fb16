/** Sites in the route tester. */
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { explainRequest } from './explain-filters.ts'
import { explainRoute } from './explain.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const headers = { setRequest: [{ name: 'X-Tag', value: 'private' }] }
const rateLimit = { requests: 5 }
const routes = [
  { name: 'old', paths: ['/old'], pool: 'web', rewrite: { prefix: '/.git' } },
  {
    name: 'api',
    paths: ['/api'],
    pool: 'web',
    headers,
    rateLimit,
    access: { limitExempt: ['10.0.0.1'] },
    waf: { mode: 'detect' },
  },
]
const paths = [
  { path: '/admin', access: { allowLists: ['office'], denyLists: ['guests'] } },
  { path: '/.git', deny: true, status: 404 },
  { path: '/hook', except: ['waf'] },
  { path: '/api', headers },
]
const { document } = validateDocument({
  accessLists: [
    { name: 'office', prefixes: ['10.0.0.0/8'] },
    { name: 'guests', prefixes: ['10.9.0.0/16'] },
  ],
  pools: [{ name: 'web' }],
  listeners: [{ name: 'front', address: '127.0.0.1', port: 80, pool: 'web', routes }],
  sites: [{ name: 'shop', hosts: ['shop.test'], waf: {}, headers, rateLimit, paths }],
})

function ask(target: string, source = '10.0.0.1', host = 'shop.test') {
  return explainRequest(revisionOf(document), document.listeners[0], {
    method: 'GET',
    target,
    host,
    headers: [],
    source,
  })
}

test("a path's access lists give their verdict in every spelling, and for the IP address", async (t) => {
  for (const [source, refuses] of [
    ['10.0.0.1', false],
    ['10.9.0.1', true],
    ['192.0.2.1', true],
  ])
    t.like(await ask('/Admin', source, '127.0.0.1'), {
      sites: [{ unknownHost: true }, { path: '/admin', exact: false }],
      filters: [{ scope: 'path', field: '/sites/0/paths/0/access', refuses }],
    })
})

test('a denied path ends the request, also after a rewrite', async (t) => {
  for (const target of ['/.git/config', '/old/config']) {
    const { action, status, pools, filters } = await ask(target)
    t.deepEqual([action, status, pools, filters.at(-1).name], ['respond', 404, [], 'deny'])
  }
})

test('an exception is shown, and holds only in its exact spelling', async (t) => {
  const wafAt = async (target: string) => {
    const { sites, filters } = await ask(target)
    return [sites[0].excepted, filters.some(({ name }) => name === 'waf')]
  }
  t.deepEqual(await wafAt('/hook'), [['waf'], false])
  t.deepEqual(await wafAt('/Hook'), [[], true])
})

test("a route lifts neither a site's limit nor its WAF mode, and header edits nest without their values", async (t) => {
  const view = await ask('/api')
  t.deepEqual(
    view.filters.map(({ owner, name }) => `${owner}.${name}`),
    ['api.access', 'shop.rateLimit', 'api.waf', 'shop.headers', 'api.headers', 'shop /api.headers'],
  )
  t.like(view.filters[2].settings, [{ name: 'mode', value: 'block' }])
  t.notRegex(JSON.stringify(view), /private/)
})

test("a denied path does not cover the callback and logout paths of the site's own login", (t) => {
  const statuses = (site: object): number[] => {
    const { document: own } = validateDocument({
      ...document,
      authProviders: { oidc: [{ name: 'sso', issuer: 'https://id.test', clientId: 'app' }] },
      sites: [{ name: 'shop', hosts: ['shop.test'], paths: [{ path: '/', deny: true }], ...site }],
    })
    const request = { method: 'GET', host: 'shop.test', headers: [], source: '10.0.0.1' }
    return ['callback?code=1', 'logout', 'Callback'].map(
      (name) => explainRoute(revisionOf(own), own.listeners[0], { ...request, target: `/.haechi/${name}` }).status,
    )
  }
  t.deepEqual(statuses({ auth: { provider: 'sso' } }), [0, 0, 403])
  t.deepEqual(statuses({}), [403, 403, 403])
})
