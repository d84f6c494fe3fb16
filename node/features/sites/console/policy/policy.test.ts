import test from 'ava'
import { busyDocument } from '../../../../../webui/fixture/documents.ts'
import { withSitePolicies } from '../../../../../webui/fixture/sites.ts'
import { blankAt } from '../../../../../webui/src/draft/model/filters.ts'
import { routesOf, type SiteRoute } from '../page/model.ts'
import { clientsOf, isNetwork, prefixOf, withClients } from './clients.ts'
import { entryOf, policiesOf, unroutedPolicies, withEntry } from './entry.ts'
import { sourcesOf, turned } from './filters.ts'

const document = withSitePolicies(busyDocument())
const [company, api] = [document.sites![0]!, document.sites![1]!]
const waf = { name: 'waf', initial: { mode: 'detect' } }
const blocking = blankAt('/sites/[]/waf')

test('blocking an address for the whole site leaves its paths alone, and allows nobody in particular', (t) => {
  const clients = { allow: [], deny: ['192.0.2.7'] }
  const next = withClients(api, clients)
  t.is(next.paths, api.paths)
  t.deepEqual(clientsOf(next), clients)
})

test('the clients of a path are split into networks and lists, and leave nothing behind', (t) => {
  const next = withClients({ path: '/staff' }, { allow: ['office', '2001:db8::/32'], deny: [] })
  t.like(next, { path: '/staff', access: { allowLists: ['office'], allowSources: ['2001:db8::/32'] } })
  t.deepEqual(withClients(next, { allow: [], deny: [] }), { path: '/staff' })
  t.deepEqual(['10.0.0.0/33', '10.0.0', '10.0.0.1/'].filter(isNetwork), [])
})

test('clients that are added to a disabled restriction take effect', (t) => {
  const clients = { allow: ['office'], deny: [] }
  const disabled = { ...company, access: { ...company.access!, enabled: false } }
  t.deepEqual(clientsOf(withClients(disabled, clients)), clients)
})

test('a typed path becomes a prefix, or is refused', (t) => {
  t.deepEqual(['', '/', '/a/', ' /a/* ', '/é'].map(prefixOf), ['', '', '/a', '/a', '/%C3%A9'])
  for (const text of ['admin', '/a*', '/a?b', '/a /b', 'http://shop.test/a']) t.is(prefixOf(text), undefined, text)
})

test('a page edits a wildcard’s entry only if it is named, and never lists a host in a second entry', (t) => {
  t.is(entryOf(document, api.hosts), api)
  t.is(entryOf(document, api.hosts, [null, 'company']), company)
  t.deepEqual(entryOf(document, ['www.example.com', ...api.hosts]), {
    name: 'www-example-com',
    hosts: ['www.example.com'],
  })
  t.deepEqual(policiesOf({ ...document, sites: [api, company] }, 'api.example.com', []), [company, api])
  t.deepEqual(unroutedPolicies(document), [company])
})

test('an entry that loses its last setting leaves nothing behind', (t) => {
  const { name, hosts } = api
  t.deepEqual(withEntry(withEntry(busyDocument(), api, hosts), { name, hosts }, hosts), busyDocument())
})

test('a new WAF starts in detect, and leaves nothing behind when it is turned off', (t) => {
  const own = turned(true, waf, undefined, undefined)
  t.like(own, { mode: 'detect' })
  t.is(turned(false, waf, own, undefined), undefined)
})

test('a blocking WAF still blocks after it is turned off and on, and a new one keeps the inherited settings', (t) => {
  for (const inherited of [undefined, blocking, { ...blocking, mode: 'detect' }])
    t.deepEqual(turned(true, waf, turned(false, waf, blocking, inherited), inherited), blocking)
  t.deepEqual(turned(true, waf, undefined, blocking), {})
})

test('a listener is named for a filter from which the route inherits, and for its rate limit', (t) => {
  const [one] = routesOf(document, 'api.example.com')
  const guards = { waf: blocking, rateLimit: api.rateLimit }
  const both = { ...one, listener: { ...one!.listener, ...guards }, route: { ...one!.route, ...guards } }
  const around = { routes: [both as unknown as SiteRoute], sites: [company] }
  const names = ['waf', 'rateLimit', 'access'].map((field) => sourcesOf(around, field).map(({ name }) => name))
  t.deepEqual(names, [['web', 'web/api'], ['web', 'web/api'], ['company']])
})
