/** Which requests get a stored response, and which settings separate the responses of routes. */
import test from 'ava'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import { derivedHeaders, identifiesClients } from '../filter/identity.ts'
import { rulesOf } from '../filter/rules.ts'
import { bodyOf, expired, fieldOf, fresh, Site, statusOf } from '../testing/site.ts'
import { appliedFiltersOf } from '../../../traffic/proxy/route/applied-filters.ts'

const shared = 'Cache-Control: public, max-age=600'

for (const fields of [
  ['Authorization: Bearer a'],
  ['Proxy-Authorization: NTLM a'],
  ['Connection: upgrade', 'Upgrade: websocket'],
  ['Content-Length: 1'],
  ['X-Haechi-Who-Answers: which-member'],
  ...'If-Match If-Unmodified-Since X-HTTP-Method-Override X-HTTP-Method X-Method-Override X-Original-URL X_Rewrite_URL'
    .split(' ')
    .map((name) => [`${name}: a`]),
])
  test(`a request with ${fields.at(-1)} gets no stored response`, (t) => {
    const site = new Site()
    site.fill('/a', [shared])
    t.true(site.hits('/a'))
    t.false(site.hits('/a', ...fields))
  })

test('only GET fills the cache, and only GET and HEAD read it', (t) => {
  const site = new Site()
  for (const method of ['HEAD', 'POST', 'OPTIONS']) {
    site.fill(`${method} /${method}`, [shared], '')
    t.false(site.hits(`/${method}`), method)
  }
  site.fill('/a')
  t.deepEqual(
    ['HEAD', 'OPTIONS', 'TRACE', 'POST'].map((method) => site.hits(`${method} /a`)),
    [true, false, false, false],
  )
})

test('a request with no-store leaves nothing in the cache', (t) => {
  const site = new Site()
  site.fill('/a', [fresh], 'body', 'Cache-Control: no-cache', 'Cache-Control: no-store')
  t.false(site.hits('/a'))
})

test('a client with a certificate counts as authenticated', (t) => {
  const site = new Site()
  site.fill('/a')
  const client = site.proxy.client()
  client.tls = { clientCertificate: {} }
  client.receives('GET /a HTTP/1.1\r\nHost: shop.test\r\n\r\n')
  t.is(site.forwarded, 2)
})

test('a client that has authenticated its connection gets no stored response afterwards', (t) => {
  const site = new Site()
  site.fill('/a')
  const client = site.send('/login', 'Authorization: NTLM a')
  site.member().receives('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n')
  client.receives('GET /a HTTP/1.1\r\nHost: shop.test\r\n\r\n')
  t.regex(site.proxy.last.sent, /GET \/login .*GET \/a /s)
})

test('clients for which a map chooses different pools share no response', (t) => {
  const names = ['a', 'b']
  const pools = ['web', ...names].map((name) => ({
    name,
    healthCheck: { type: 'none' },
    members: [{ name, address: '192.0.2.10', port: 80 }],
  }))
  const maps = [
    { name: 'tenants', key: '${cookie.tenant}', entries: names.map((name) => ({ exact: name, value: name })) },
  ]
  const site = new Site({ routes: [{ name: 'r', paths: ['/a'], poolMap: 'tenants' }] }, undefined, { pools, maps })
  site.fill('/a', [fresh], 'body', 'Cookie: tenant=a')
  t.deepEqual(
    names.map((name) => site.hits('/a', `Cookie: tenant=${name}`)),
    [true, false],
  )
})

test('a request that an earlier route has authenticated stores nothing on the route that serves it', (t) => {
  const site = new Site({
    routes: [{ name: 'own', paths: ['/own'], pool: 'web', rewrite: { prefix: '/list', last: true } }],
  })
  site.fill('/own/public')
  t.true(site.hits('/list/public'))
  // The filters are built already, so requests pass as if their credentials were valid.
  site.proxy.listener.plan.routes[0].settings = { auth: {} }
  site.fill('/own/personal')
  t.false(site.hits('/list/personal'))
})

test('every name of Vary counts, in any case and line, and * is never stored', (t) => {
  const site = new Site()
  site.fill('/a', [fresh, 'Vary: X-One,x-two', 'Vary: X-THREE'])
  t.true(site.hits('/a', 'X-Four: 1'))
  for (const name of ['x-one', 'x-two', 'x-three']) t.false(site.hits('/a', `${name}: 1`), name)
  site.fill('/b', [fresh, 'Vary: X-One, *'])
  t.false(site.hits('/b'))
})

test('fields about one request or one hop are not replayed', (t) => {
  const site = new Site()
  const names =
    'Proxy-Authenticate Proxy-Authentication-Info Authentication-Info Traceparent Tracestate Traceresponse X-Hop'
  site.fill('/a', [fresh, 'Connection: x-hop', ...names.split(' ').map((name) => `${name}: private`)])
  const client = site.send('/a')
  t.is(bodyOf(client), 'body')
  t.notRegex(client.sent, /private/)
})

test('a stored response replaces only the statuses 500, 502, 503 and 504, and only for staleIfError', (t) => {
  const statusAfter = (status, fields = expired) => {
    const site = new Site()
    site.fill('/a', fields)
    const client = site.send('/a')
    site.respond([], 'error', status)
    return statusOf(client)
  }
  t.deepEqual(
    [403, 404, 500, 501, 502, 503, 504, 505].map((status) => statusAfter(status)),
    [403, 404, 200, 501, 200, 200, 200, 505],
  )
  t.is(statusAfter(503, expired.with(1, 'Age: 71')), 503)
})

for (const [title, status, fields] of [
  ['a 403', 403, []],
  ['a 304 that makes it private', 304, ['Cache-Control: private']],
])
  test(`an expired response is not served any more after ${title}`, (t) => {
    const site = new Site()
    site.fill('/a', expired)
    site.send('/a')
    site.respond(fields, '', status)
    const client = site.send('/a')
    site.respond([], 'error', 503)
    t.is(statusOf(client), 503)
  })

test('an expired response that is purged during a request does not replace its error', async (t) => {
  const site = new Site()
  site.fill('/a', expired)
  const client = site.send('/a')
  await site.purge({ all: true })
  site.respond([], 'error', 503)
  t.is(statusOf(client), 503)
})

test('each unsafe method invalidates its URL, unless the member refuses it', (t) => {
  const site = new Site()
  for (const [method, status, stays] of [
    ...['POST', 'PUT', 'PATCH', 'DELETE', 'MKCOL'].map((unsafe) => [unsafe, 200, false]),
    ['POST', 303, false],
    ['POST', 400, true],
    ['OPTIONS', 200, true],
  ]) {
    const target = `/${method}/${status}`
    site.fill(target)
    site.send(`${method} ${target}`)
    site.respond([], '', status)
    t.is(fieldOf(site.send(target), 'cache-status') !== undefined, stays, target)
  }
})

const { listener, runtime } = FakeProxy.with(1)
function contextWith({ plan, route, pool = 'web' } = {}) {
  const listenerPlan = { ...listener.plan, ...plan }
  const routePlan = { name: 'r', settings: {}, pools: [{ weight: 1 }], ...route }
  return {
    runtime,
    listener: { plan: listenerPlan },
    route: routePlan,
    applied: appliedFiltersOf(listenerPlan, routePlan, undefined),
    pools: [{ plan: { name: pool } }],
  }
}

test('responses are not shared between listeners, routes, pools or settings', (t) => {
  const settings = { staleWhileRevalidate: '0s', staleIfError: '0s', lockTimeout: '0s' }
  const headerEdits = { setRequest: [{ name: 'a', value: 'b' }] }
  const scopes = [
    {},
    { plan: { name: 'other' } },
    { plan: { headerEdits } },
    { route: { name: 'other' } },
    { route: { headerEdits } },
    { route: { rewrite: { replacement: '/b' } } },
    { route: { settings: { auth: {} } } },
    { route: { pools: [{ weight: 0 }] } },
    { pool: 'other' },
  ].map((change) => rulesOf(contextWith(change), settings).scope)
  scopes.push(rulesOf(contextWith(), { ...settings, key: { cookies: ['id'] } }).scope)
  t.is(new Set(scopes.map((scope) => scope.toString('hex'))).size, scopes.length)
})

test('auth, spiffe and a client CA identify clients', (t) => {
  t.deepEqual(
    [{ auth: {} }, { spiffe: {} }, { access: { clientAuthority: 'ca' } }, { access: {} }].map((settings) =>
      identifiesClients(contextWith({ route: { settings } })),
    ),
    [true, true, true, false],
  )
})

test('a header that the listener or the route derives from the client is part of the key', (t) => {
  const edits = (name, value) => ({ headerEdits: { setRequest: [{ name, value, variables: true }] } })
  const context = contextWith({ plan: edits('country', '$geo_country'), route: edits('user', '${cookie.id}') })
  t.deepEqual(derivedHeaders(context), ['country', 'user'])
})
