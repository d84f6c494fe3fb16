/** The route tester: which route a request matches, its action, and why other routes do not match. */
import test from 'ava'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'
import { explainRoute } from './explain.ts'
import type { RouteExplanation, RouteQuestion } from './explanation.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

function documentWith(routes: readonly object[], listener: object = {}): ConfigurationDocument {
  const checked = validateDocument({
    pools: [{ name: 'web' }, { name: 'new' }],
    listeners: [
      {
        name: 'front',
        address: '127.0.0.1',
        port: 80,
        routes: routes.map((route, i) => ({ name: `r${i}`, ...route })),
        ...listener,
      },
    ],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}
const question: RouteQuestion = { method: 'GET', target: '/a/b?c', host: 'a.example', headers: [], source: '192.0.2.1' }
function ask(routes: readonly object[], more: Partial<RouteQuestion> = {}, listener: object = {}): RouteExplanation {
  const document = documentWith(routes, listener)
  return explainRoute(revisionOf(document), document.listeners[0]!, { ...question, ...more })
}

test('the result names the route, its pools and the target sent to the member', (t) => {
  const { routes: _, ...found } = ask([
    { paths: ['/x'], pool: 'web' },
    { paths: ['/a'], pools: [{ pool: 'web', weight: 9 }, { pool: 'new' }], rewrite: { prefix: '/y', host: 'inner' } },
  ])
  t.deepEqual(found, {
    outcome: 'route',
    route: 'r1',
    action: 'pools',
    pools: [
      { pool: 'web', weight: 9 },
      { pool: 'new', weight: 1 },
    ],
    status: 0,
    location: '',
    target: '/y/b?c',
    memberHost: 'inner',
  })
})

test('the result lists the failed match rules of each route', (t) => {
  const { routes } = ask([
    { hosts: ['b.example'], paths: ['/a'], match: { methods: ['POST'], sources: ['10.0.0.0/8'] }, pool: 'web' },
    { match: { headers: [{ name: 'x' }], cookies: [{ name: 'y' }], query: [{ name: 'c' }] }, pool: 'web' },
    { pool: 'web' },
    { paths: ['/z'], pool: 'web' },
  ])
  t.deepEqual(routes, [
    { name: 'r0', matches: false, fails: ['hosts', 'methods', 'sources'] },
    { name: 'r1', matches: false, fails: ['headers', 'cookies'] },
    { name: 'r2', matches: true, fails: [] },
    { name: 'r3', matches: false, fails: ['paths'] },
  ])
})

test('the result distinguishes no match, the default pool and local replies', (t) => {
  t.like(ask([]), { outcome: 'none', status: 404 })
  t.like(ask([], {}, { pool: 'web' }), {
    outcome: 'default',
    action: 'pools',
    pools: [{ pool: 'web', weight: 1 }],
    target: '/a/b?c',
  })
  t.like(ask([], { target: '/x/../y' }, { pool: 'web', normalizePath: 'forward' }), {
    outcome: 'default',
    target: '/y',
  })
  t.like(ask([{ redirect: { scheme: 'https', status: 301 } }]), {
    outcome: 'route',
    action: 'redirect',
    status: 301,
    location: 'https://a.example/a/b?c',
  })
  t.like(ask([{ respond: { status: 503 } }]), { action: 'respond', status: 503 })
  t.like(ask([{ pool: 'web' }], {}, { redirectToHttps: 8443 }), {
    action: 'redirect',
    status: 308,
    location: 'https://a.example:8443/a/b?c',
  })
})

test('an ambiguous or malformed request is reported as refused', (t) => {
  t.like(ask([{ paths: ['/a'], pool: 'web' }], { target: '/a/%2e%2e/b' }), { outcome: 'refused', status: 400 })
  for (const more of [
    { target: 'a' },
    { method: 'GE T' },
    { host: 'a b' },
    { headers: [{ name: 'x', value: 'y\r\nz: 1' }] },
    { headers: [{ name: 'x y', value: '' }] },
    { target: '/ /' },
  ]) {
    t.like(ask([{ pool: 'web' }], more), { outcome: 'malformed', status: 400 }, JSON.stringify(more))
  }
})

test('a TLS passthrough connection is routed by its server name', (t) => {
  const routes = [
    { hosts: ['*.shop.example'], pool: 'web' },
    { hosts: ['a.shop.example', 'b.example'], pool: 'new' },
  ]
  const to = (host: string, listener: object = {}): RouteExplanation =>
    ask(routes, { host }, { protocol: 'tls-passthrough', ...listener })
  t.deepEqual(to('A.shop.example:443'), {
    outcome: 'route',
    route: 'r0',
    action: 'pools',
    pools: [{ pool: 'web', weight: 1 }],
    status: 0,
    location: '',
    target: '',
    memberHost: 'a.shop.example',
    routes: [
      { name: 'r0', matches: true, fails: [] },
      { name: 'r1', matches: true, fails: [] },
    ],
  })
  t.like(to('b.example'), {
    route: 'r1',
    pools: [{ pool: 'new', weight: 1 }],
    routes: [{ fails: ['hosts'] }, { fails: [] }],
  })
  t.like(to('c.example'), { outcome: 'none', status: 0, action: 'none' })
  t.like(to('c.example', { pool: 'web' }), { outcome: 'default', route: '', pools: [{ pool: 'web', weight: 1 }] })
  // Clients send no SNI when they connect to an IP address.
  for (const host of ['192.0.2.7', '[2001:db8::1]:443', '[::1]'])
    t.like(to(host, { pool: 'web' }), { outcome: 'default', memberHost: '' }, host)
  for (const host of ['a b', 'a/b', '[x', '']) t.like(to(host), { outcome: 'malformed', status: 0 }, host)
})
