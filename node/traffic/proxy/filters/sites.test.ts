/** Site policies on fake connections. features/sites/filter/policy.system.test.ts has workers, TLS and scripts. */
import test from 'ava'
import { Verdict, type FilterFactory } from '../http/filter.ts'
import type { RefusalRecord } from '../telemetry/refusal-record.ts'
import { FakeProxy } from '../testing/fake-transport.ts'

const office = '10.0.0.7'
const officeOnly = { access: { allowLists: ['office'] } }
const admin = { paths: [{ path: '/admin', ...officeOnly }] }
const hourly = (requests: number) => ({ requests, per: '1h' })
const route = (name: string, fields: object = {}) => ({
  name,
  hosts: ['shop.test'],
  paths: [`/${name}`],
  pool: 'web',
  ...fields,
})
const again = route('again', { rewrite: { prefix: '/', last: true } })

function start(site: object, listener: object = {}, filters: FilterFactory[] = []) {
  const proxy = new FakeProxy(
    {
      haechi: 1,
      geoDatabases: { country: 'countries' },
      accessLists: [
        { name: 'office', prefixes: ['10.0.0.0/24'] },
        { name: 'empty', prefixes: [] },
      ],
      pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.10', port: 80 }] }],
      listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', ...listener }],
      sites: [{ name: 'shop', hosts: ['shop.test'], ...site }],
    },
    filters,
  )
  const records: RefusalRecord[] = []
  proxy.runtime.channels.post = (name, message) => name === 'refusals' && records.push(message as RefusalRecord)
  const send = (target: string, { from = '192.0.2.1', host = 'shop.test', method = 'GET', fields = '' } = {}) => {
    const client = proxy.client(80, from)
    client.receives(`${method} ${target} HTTP/1.1\r\nHost: ${host}\r\n${fields}\r\n`)
    return client
  }
  /** For each target, the status of a local reply, or `ok` if the request goes to a member. */
  const statuses = (targets: string, options?: Parameters<typeof send>[1]): string =>
    targets
      .split(' ')
      .map((target) => send(target, options).sent.slice(9, 12) || 'ok')
      .join(' ')
  const respond = (fields = ''): string => {
    proxy.last.connects()
    proxy.last.receives(`HTTP/1.1 200 OK\r\nConnection: close\r\n${fields}Content-Length: 0\r\n\r\n`)
    return proxy.last.sent
  }
  return { proxy, records, send, statuses, respond }
}

test('a guarded path holds in each spelling, by IP address, and on a route that turns access off', (t) => {
  const { statuses, records } = start(admin, { routes: [route('admin', { access: { enabled: false } })] })
  for (const host of ['shop.test', 'SHOP.test.:80', '127.0.0.1']) {
    t.is(statuses('/admin /Admin/a /%61dmin //admin /admins /', { host }), '403 403 403 403 ok ok')
    t.is(statuses('/admin', { host, from: office }), 'ok')
  }
  t.like(records[0], { setting: 'sites/shop/paths//admin/access', values: 'allowLists: office' })
})

test('an exception does not reach other paths or the guard of a route', (t) => {
  const site = { ...officeOnly, paths: [{ path: '/hook', except: ['access'] }] }
  for (const normalizePath of ['match', 'forward', 'off']) {
    const { statuses } = start(site, { normalizePath })
    t.is(statuses('/hook/a /Hook /'), 'ok 403 403')
    t.notRegex(statuses('/hook/../a /hook/..;/a /hook/..%2fa /hook/%2e%2e/a /hook/..\\a'), /ok/)
  }
  t.is(start(site, { routes: [route('hook', officeOnly)] }).statuses('/hook'), '403')
})

test('access lists work on listeners and routes, and an empty one allows nobody', (t) => {
  const routes = [
    route('none', { access: { allowLists: ['empty'] } }),
    route('outside', { access: { denyLists: ['office'] } }),
    route('both', { access: { allowLists: ['office'], allowSources: ['192.0.2.1'] } }),
  ]
  const { statuses } = start({}, { ...officeOnly, routes })
  t.is(statuses('/ /none /outside /both'), '403 403 403 ok')
  t.is(statuses('/ /none /outside /both', { from: office }), 'ok 403 403 ok')
  const rewritten = start({}, { routes: [route('admin', officeOnly), route('v1', { rewrite: { prefix: '/' } })] })
  t.is(rewritten.statuses('/v1/admin /v1/a'), '400 ok')
})

test('deny and other refusals get the error page of the site, and else that of the listener', (t) => {
  const { send, records, proxy } = start(
    {
      errorPages: [{ statuses: [400, 404], body: 'of the site' }],
      paths: [{ path: '/.git', deny: true, status: 404 }, ...admin.paths],
    },
    { errorPages: [{ statuses: [403, 404], body: 'of the listener' }] },
  )
  t.regex(send('/.GIT/config').sent, /^HTTP\/1.1 404 .*of the site$/s)
  t.like(records[0], { cause: 'fixed-response', setting: 'sites/shop/paths//.git/deny' })
  t.like(proxy.runtime.observers.tap.refusals.take(), [{ cause: 'fixed-response', status: 404 }])
  t.regex(send('/admin').sent, /of the listener$/)
  t.regex(send('/a/..%2fb').sent, /^HTTP\/1.1 400 .*of the site$/s)
})

test('a pending ACME challenge passes every guard', (t) => {
  const { proxy, statuses } = start({ ...officeOnly, maintenance: {}, paths: [{ path: '/', deny: true }] })
  proxy.runtime.setChallenges({ http: [{ token: 'a', keyAuthorization: 'a.b' }], alpn: [] })
  t.is(statuses('/.well-known/acme-challenge/a /.well-known/acme-challenge/b'), '200 403')
})

for (const [name, settings, status] of [
  ['rateLimit', hourly(3), 429],
  ['access', { maxRequestsPerSource: 3 }, 429],
  ['ban', hourly(3), 403],
  ['challenge', hourly(3), 403],
] as const)
  test(`${name} of a site counts over all routes, and a rerouted request once`, (t) => {
    const routes = [again, route('a', { access: { limitExempt: ['0.0.0.0/0'] } })]
    const { statuses, records } = start({ [name]: settings }, { routes })
    t.is(statuses('/again/a /a / /a'), `ok ok ok ${status}`)
    t.is(records[0]!.setting, `sites/shop/${name}`)
    t.is(statuses('/', { from: office }), 'ok')
  })

test('a finished request frees its slot in every layer', (t) => {
  const access = { maxRequestsPerSource: 1 }
  const { statuses, respond } = start(
    { access, paths: [{ path: '/a', access }] },
    { routes: [again, route('a', { access })] },
  )
  for (const target of ['/a', '/again/a', '/a']) {
    t.is(statuses(`${target} /`), 'ok 429')
    respond()
  }
})

test('a request that the limit of a path refuses does not use up the limit of the site', (t) => {
  const { statuses } = start({
    rateLimit: hourly(2),
    access: { limitExempt: [office] },
    paths: [{ path: '/a', rateLimit: hourly(1) }],
  })
  t.is(statuses('/a /A /a / /'), 'ok 429 429 ok 429')
  t.is(statuses('/ / / /a /a', { from: office }), 'ok ok ok ok 429')
})

test('a site and a route in one limit group count a request once', (t) => {
  const limits = { rateLimit: hourly(2), access: { limitGroup: 'one', maxRequestsPerSource: 2 } }
  t.is(start(limits, { routes: [route('a', limits)] }).statuses('/a / /'), 'ok ok 429')
})

test('bug: a rate limit of a group counts a request once, although the site and the route exempt different clients', (t) => {
  const limited = (exempt: string) => ({ rateLimit: hourly(2), access: { limitGroup: 'one', limitExempt: [exempt] } })
  const { statuses } = start(limited(office), { routes: [route('a', limited('10.0.0.8'))] })
  for (const from of ['192.0.2.1', office, '10.0.0.8']) t.is(statuses('/a /a /a', { from }), 'ok ok 429', from)
})

test('bug: a request that is routed again counts once in a limit group', (t) => {
  const access = { limitGroup: 'one' }
  for (const limits of [{ rateLimit: hourly(2), access }, { access: { ...access, maxRequestsPerSource: 2 } }])
    for (const [site, ofSecond] of [
      [{}, limits],
      [{ paths: [{ path: '/a', ...limits }] }, {}],
    ]) {
      const { statuses } = start(site, { routes: [{ ...again, ...limits }, route('a', ofSecond)] })
      t.is(statuses('/again/a /again/a /again/a /a'), 'ok ok 429 429')
    }
})

test('bug: a request counts once against the lowest `maxRequestsPerSource` of its group', (t) => {
  const limited = (access: object) => ({ access: { limitGroup: 'one', maxRequestsPerSource: 2, ...access } })
  const admitted = (ofSite: object, ofRoute: object, from = '192.0.2.1'): number => {
    const { proxy, send } = start(limited(ofSite), { routes: [route('a', limited(ofRoute))] })
    for (let i = 0; i < 5; i++) send('/a', { from })
    return proxy.connections.length
  }
  t.is(admitted({ limitExempt: [office] }, {}), 2)
  t.is(admitted({ maxRequestsPerSource: 3 }, {}), 2)
  t.is(admitted({}, { maxRequestsPerSource: 3 }), 2)
  t.is(admitted({ limitExempt: [office] }, { maxRequestsPerSource: 3 }, office), 3)
})

test('a limit with scope cluster is charged with the usage of other nodes', (t) => {
  const { proxy, statuses } = start({ rateLimit: { ...hourly(5), scope: 'cluster' } })
  const { clusterRates, channels } = proxy.runtime
  clusterRates.configure(proxy.table.listeners, proxy.table.sites)
  clusterRates.taken = (...key) => channels.get('rates').onMessage!(Int32Array.of(...key, 5))
  t.is(statuses('/ /'), 'ok 429')
})

test('other spellings of the header that keys a limit are removed', (t) => {
  const { send, respond } = start({ rateLimit: { ...hourly(5), key: 'header', header: 'X-Key' } })
  send('/', { fields: 'X-Key: a\r\nX_Key: b\r\n' })
  t.deepEqual(respond().match(/X.Key.*/g), ['X-Key: a'])
})

for (const [name, settings, status] of [
  ['maintenance', {}, 503],
  ['geo', { allowCountries: ['KR'], allowPrivate: false }, 403],
  ['waf', { mode: 'block', failurePolicy: 'closed' }, 503],
] as const)
  test(`a route cannot turn off ${name} of a site, but an exception can`, (t) => {
    const site = { [name]: settings, paths: [{ path: '/b', except: [name] }] }
    const { statuses, records } = start(site, { routes: [route('a', { [name]: { enabled: false } })] })
    t.is(statuses('/a /b'), `${status} ok`)
    t.is(records[0]!.setting, `sites/shop/${name}`)
  })

test('during the maintenance of a site, refusals and redirects keep their status', (t) => {
  const routes = [
    { name: 'a', paths: ['/a'], respond: { status: 410 } },
    { name: 'b', paths: ['/b'], redirect: { path: '/', status: 301 } },
  ]
  t.is(
    start({ maintenance: {}, paths: [{ path: '/c', deny: true }] }, { routes }).statuses('/ /a /b /c'),
    '503 410 301 403',
  )
})

test('the lowest body limit applies', (t) => {
  const routes = [route('a', { maxRequestBodyBytes: 0 }), route('b', { maxRequestBodyBytes: 5 })]
  const { statuses, records } = start({ maxRequestBodyBytes: 10 }, { routes })
  t.is(statuses('/a', { method: 'PUT', fields: 'Content-Length: 11\r\n' }), '413')
  t.is(records[0]!.setting, 'sites/shop/maxRequestBodyBytes')
  t.is(statuses('/a /b', { method: 'PUT', fields: 'Content-Length: 10\r\n' }), 'ok 413')
})

test('header edits nest from the listener to the path, and unknown hosts get none of a site', (t) => {
  const set = (value: string, names: string) => ({
    headers: { setRequest: names.split('').map((name) => ({ name, value })) },
  })
  const { send, respond } = start(
    { ...set('site', 'BCD'), paths: [{ path: '/a', ...set('path', 'D') }, ...admin.paths] },
    { ...set('listener', 'ABCD'), routes: [route('a', set('route', 'CD'))] },
  )
  send('/a', { fields: 'D: client\r\n' })
  t.deepEqual(respond().match(/^.: .*/gm), ['A: listener', 'B: site', 'C: route', 'D: path'])
  send('/a', { host: '127.0.0.1' })
  t.notRegex(respond(), /site|path/)
})

test('CORS and response rewrites of a site apply unless the route turns them off', (t) => {
  const rewriteResponse = { location: [{ from: '/inner', to: '/outer' }] }
  const routes = [route('a', { cors: { enabled: false }, clear: ['rewriteResponse'] })]
  const { send, respond } = start({ cors: { origins: ['*'] }, rewriteResponse }, { routes })
  for (const target of ['/', '/a']) {
    const client = send(target, { fields: 'Origin: https://other.test\r\n' })
    respond('Location: /inner\r\n')
    for (const text of ['Allow-Origin', '/outer']) t.is(client.sent.includes(text), target === '/')
  }
})

test('a rewrite to a guarded path meets its guard', (t) => {
  const { statuses } = start(admin, { routes: [again, route('v1', { rewrite: { prefix: '/' } })] })
  t.is(statuses('/v1/admin /again/Admin /again/v1/admin /v1/a'), '403 403 403 ok')
  t.is(statuses('/v1/admin /again/admin', { from: office }), 'ok ok')
})

test('a rewrite whose variable a filter has changed cannot reach a guarded path', (t) => {
  const edit: FilterFactory = () => ({
    onRequestHead(_exchange, head) {
      const at = head.buffer.indexOf('later')
      if (at >= 0) head.buffer.write('admin', at)
      return Verdict.continue
    },
  })
  const { statuses } = start(admin, { routes: [route('a', { rewrite: { target: '/${header.x-to}' } })] }, [edit])
  t.deepEqual(
    ['other', 'admin', 'later'].map((to) => statuses('/a', { fields: `X-To: ${to}\r\n` })),
    ['ok', '403', '400'],
  )
})

test('COPY and MOVE reach no guarded path, directly or in a collection', (t) => {
  const site = { paths: [{ path: '/files/private', ...officeOnly }] }
  for (const [prefix, routes] of [
    ['', []],
    ['/v1', [route('v1', { rewrite: { prefix: '/' } })]],
  ] as const) {
    const { statuses } = start(site, { routes })
    for (const method of ['COPY', 'MOVE']) {
      const transfer = (source: string, to: string, from?: string): string =>
        statuses(prefix + source, { method, from, fields: `Destination: ${prefix}${to}\r\n` })
      t.deepEqual(
        [transfer('/a', '/files/Private/a'), transfer('/Files', '/b'), transfer('/b', '/files/')],
        ['403', '403', '403'],
      )
      t.deepEqual([transfer('/a', '/files/a'), transfer('/files/private/a', '/files/private/b', office)], ['ok', 'ok'])
    }
    t.is(statuses('/a', { method: 'COPY', fields: 'Destination: http://other.test/files/private\r\n' }), '403')
  }
})

test('with a client CA, plain HTTP gets only redirects', (t) => {
  const site = { access: { clientAuthority: 'ca' }, spiffe: { allow: ['spiffe://td/a'] } }
  const routes = [{ name: 'a', paths: ['/a'], redirect: { scheme: 'https', status: 301 } }]
  t.is(start(site, { routes }).statuses('/a /'), '301 403')
  const { statuses } = start(site, { redirectToHttps: 443, clientAddress: { trusted: [office] } })
  t.is(statuses('/'), '308')
  t.is(statuses('/', { from: office, fields: 'X-Forwarded-For: 192.0.2.9\r\nX-Forwarded-Proto: https\r\n' }), '403')
})

test('a site with a client CA on a path does not advertise HTTP/3, and refuses it there', (t) => {
  const { proxy, send } = start(
    { paths: [{ path: '/a', access: { clientAuthority: 'ca' } }] },
    { protocol: 'https', tls: { certificates: ['front'] }, http3: true, routes: [{ name: 'all', respond: {} }] },
  )
  proxy.listener.http3Port = 80
  t.deepEqual(
    ['shop.test', 'other.test'].map((host) => send('/', { host }).sent.includes('Alt-Svc')),
    [false, true],
  )
  const client = Object.defineProperty(proxy.client(), 'tls', { value: { serverName: 'shop.test', alpn: 'h3' } })
  client.receives('GET /a HTTP/1.1\r\nHost: shop.test\r\n\r\n')
  t.regex(client.sent, /^HTTP\/1.1 421/)
})

test('a reroute from a host without a site is judged by its new path', (t) => {
  const moved = route('admin', { hosts: ['old.test'], rewrite: { prefix: '/', host: 'shop.test', last: true } })
  const { statuses } = start(admin, { routes: [moved, route('all', { paths: [] })] })
  t.is(statuses('/admin/public /admin/admin', { host: 'old.test' }), 'ok 403')
})
