/** Guards hold for other spellings of a path, and behind a rewrite of its prefix. */
import test from 'ava'
import { FakeProxy } from '../testing/fake-transport.ts'

const deny = { respond: { status: 403 } }
const items = { match: { pathRegex: '^/api/[^/]+$' }, pool: 'web' }
const rateLimit = { requests: 2, per: '1h' }
const strip = { paths: ['/v1'], pool: 'web', rewrite: { prefix: '/' } }

function proxyWith(routes: object[], listener: object = {}, sites: object[] = []): FakeProxy {
  return new FakeProxy({
    sites,
    pools: ['web', 'other'].map((name) => ({ name, members: [{ name, address: '192.0.2.1', port: 80 }] })),
    listeners: [
      {
        name: 'web',
        address: '127.0.0.1',
        port: 80,
        pool: 'web',
        routes: routes.map((route, i) => ({ name: `r${i}`, ...route })),
        ...listener,
      },
    ],
  })
}

/** @returns the status of a local reply, or the target that the member gets */
function send(proxy: FakeProxy, target: string, fields = ''): string {
  const client = proxy.client()
  client.receives(`POST ${target} HTTP/1.1\r\nHost: a\r\n${fields}\r\n`)
  if (client.sent === '') proxy.last.connects()
  return (client.sent || proxy.last.sent).split(' ')[1]!
}

test('no spelling of a path evades a rate limit, even through a route with an equal limit', (t) => {
  for (const own of [rateLimit, { requests: 1000, per: '1s' }]) {
    const proxy = proxyWith([
      { ...items, rateLimit: own },
      { paths: ['/api/login'], pool: 'web', rateLimit },
    ])
    for (let i = 0; i < 2; i++) t.is(send(proxy, '/api/login/go'), '/api/login/go')
    for (const path of ['/api/login%2Fgo', '/api/login%5Cgo']) t.is(send(proxy, path), '400')
    for (const path of ['//api//login/go', '/api/%6Cogin/go', '/api/login/go?x=1']) t.is(send(proxy, path), '429')
  }
})

test('an ambiguous path does not get the WAF exclusions of another route to the same pool', (t) => {
  const wafExclusions = [{ rule: 942_100 }]
  const isRefused = (first: object, second: object): boolean => {
    const routes = [
      { ...items, ...first },
      { paths: ['/api/a'], pool: 'web', ...second },
    ]
    const client = proxyWith(routes, { waf: { mode: 'detect' } }).client()
    client.receives('GET /api/a%2Fb HTTP/1.1\r\nHost: a\r\n\r\n')
    return client.sent.startsWith('HTTP/1.1 400')
  }
  t.true(isRefused({ wafExclusions }, {}))
  for (const second of [{ wafExclusions }, { pool: 'other' }, { waf: { enabled: false } }])
    t.false(isRefused({ wafExclusions }, second))
  t.false(isRefused({}, { wafExclusions }))
})

test('bug: an ambiguous path does not get the WAF settings of another route in place of those of its site', (t) => {
  const isRefused = (first: object, second: object): boolean => {
    const routes = [
      { ...items, ...first },
      { paths: ['/api/a'], pool: 'web', ...second },
    ]
    const client = proxyWith(routes, {}, [{ name: 'a', hosts: ['a'], waf: { paranoiaLevel: 3 } }]).client()
    client.receives('GET /api/a%2Fb HTTP/1.1\r\nHost: a\r\n\r\n')
    return client.sent.startsWith('HTTP/1.1 400')
  }
  const looser = { waf: { paranoiaLevel: 1 } }
  for (const first of [looser, { clear: ['waf.paranoiaLevel'] }]) t.true(isRefused(first, {}))
  t.true(isRefused(looser, { waf: {} }))
  for (const second of [looser, { pool: 'other' }]) t.false(isRefused(looser, second))
  t.false(isRefused({}, {}))
})

test('routes of one limit group count an ambiguous path instead of refusing it', (t) => {
  const shared = { pool: 'web', rateLimit, access: { limitGroup: 'api' } }
  const proxy = proxyWith([
    { ...items, ...shared },
    { paths: ['/api/a'], ...shared },
  ])
  t.deepEqual(
    ['/api/a/b', '/api/a%2Fb', '/api/a%2Fb'].map((path) => send(proxy, path)),
    ['/api/a/b', '/api/a%2Fb', '429'],
  )
})

test('an ambiguous path is refused only if its body may exceed the limit of another reading', (t) => {
  for (const proxy of [
    proxyWith([items, { paths: ['/api/a'], pool: 'web', maxRequestBodyBytes: 100 }]),
    proxyWith([{ match: { values: [{ value: '$path', equals: '/api/a/b' }] }, pool: 'web', maxRequestBodyBytes: 100 }]),
    proxyWith([{ ...items, maxRequestBodyBytes: 0 }], { maxRequestBodyBytes: 100 }),
  ]) {
    for (const fields of ['Content-Length: 101\r\n', 'Transfer-Encoding: chunked\r\n'])
      t.is(send(proxy, '/api/a%2Fb', fields), '400')
    for (const fields of ['', 'Content-Length: 100\r\n']) t.is(send(proxy, '/api/a%2Fb', fields), '/api/a%2Fb')
  }
})

test('a removed prefix does not lead past a deny route or an access rule of the same pool', (t) => {
  const proxy = proxyWith([
    { paths: ['/admin'], ...deny },
    strip,
    { paths: ['/office'], pool: 'web', access: { allowSources: ['10.9.9.9'] } },
  ])
  for (const path of ['/v1/admin', '/v1/%61dmin/x', '/v1/admin%2Fx', '/v1%2Fadmin', '/v1//admin;x'])
    t.is(send(proxy, path), '403', path)
  t.is(send(proxy, '/v1/office'), '400')
  t.is(send(proxy, '/v1/a%2Fb?q'), '/a%2Fb?q')
  t.is(send(proxy, '/v1'), '/')
})

test('a rewrite still reaches another pool, an internal prefix, and paths that only a catch-all denies', (t) => {
  const admin = { paths: ['/admin'], ...deny }
  t.is(send(proxyWith([admin, { ...strip, pool: 'other' }]), '/v1/admin'), '/admin')
  t.is(send(proxyWith([admin, { ...strip, rewrite: { prefix: '/admin' } }]), '/v1/x'), '/admin/x')
  t.is(send(proxyWith([admin, strip, deny]), '/v1/x'), '/x')
})

test('bug: no spelling of a path takes a client through the `authExempt` of another route', (t) => {
  const routes = [
    { name: 'items', ...items, access: { authExempt: ['192.0.2.0/24'] } },
    { name: 'admin', paths: ['/api/admin'], pool: 'web' },
  ]
  const proxy = new FakeProxy({
    authProviders: { basic: [{ name: 'staff', users: [{ name: 'kim', password: 'correct horse' }] }] },
    pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.1', port: 80 }] }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, auth: { provider: 'staff' }, routes }],
  })
  t.is(send(proxy, '/api/item'), '/api/item')
  t.is(send(proxy, '/api/admin%2Fusers'), '400')
})

/** Sends a path that takes the first route, and that some servers read as a path of the second. */
function sendAmbiguous(first: object, second: object, listener: object = {}): string {
  const routes = [
    { ...items, ...first },
    { paths: ['/api/admin'], pool: 'web', ...second },
  ]
  return send(proxyWith(routes, listener), '/api/admin%2Fusers')
}

test('an ambiguous path gets 400 unless its route has the same guards as that of the other reading', (t) => {
  const office = { access: { allowSources: ['192.0.2.0/24'] } }
  const both = { access: { allowSources: ['192.0.2.0/24', '10.0.0.0/8'] } }
  t.is(sendAmbiguous(office, office), '/api/admin%2Fusers')
  t.is(sendAmbiguous(both, office), '400')
  t.is(sendAmbiguous(office, both), '400')
})

test('bug: a route with a lower threshold and its own counters gives an ambiguous path no further requests', (t) => {
  t.is(sendAmbiguous({ ban: { requests: 9 } }, {}, { ban: { requests: 10 } }), '400')
  t.is(sendAmbiguous({ challenge: { requests: 9 } }, { challenge: { requests: 10 } }), '400')
  t.is(sendAmbiguous({ access: { maxRequestsPerSource: 1 } }, { access: { maxRequestsPerSource: 2 } }), '400')
})

test('bug: an ambiguous path does not get the higher WAF body limit of another route', (t) => {
  t.is(sendAmbiguous({ waf: { maxInspectedBytes: 1_000_000 } }, {}, { waf: { mode: 'block' } }), '400')
})

test('an ambiguous path passes if the other route only repeats a guard of the listener', (t) => {
  const guard = { access: { allowSources: ['192.0.2.0/24'], denySources: ['10.0.0.0/8'] } }
  t.is(sendAmbiguous({}, guard, guard), '/api/admin%2Fusers')
  t.is(sendAmbiguous(guard, {}, guard), '/api/admin%2Fusers')
})
