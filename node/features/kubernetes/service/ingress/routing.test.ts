import test from 'ava'
import { explainRoute } from '../../../../traffic/proxy/control/explain.ts'
import type { Ingress } from '../model/objects.ts'
import type { Plan } from '../model/plan.ts'
import { annotated, backends, documentOf, ingress, plan, summary } from '../plan/testing/plans.ts'
import { revisionOf } from '../../../../config/testing/revisions.ts'

type Values = Record<string, string>
const tls = { tls: [{ hosts: ['a.example'], secretName: 'tls' }] }
const secrets = new Map([['shop/tls', { isUsable: true, names: ['a.example'] }]])
const main = (values: Values, path = '/', spec = {}): Ingress =>
  annotated(ingress('shop/main', 2, [`a.example ${path} Prefix web`], spec), values)
const canary = (values: Values, path = '/'): Ingress =>
  annotated(ingress('shop/canary', 1, [`a.example ${path} Prefix api`]), { canary: 'true', ...values })
const planOf = (ingresses: readonly Ingress[], document = documentOf()): Promise<Plan> =>
  plan({ services: backends, ingresses, secrets, document })
const states = ({ outcomes }: Plan): string => outcomes.map(({ state }) => state).join()

/** The status and location, or the Services and the target that they get. */
function send({ document }: Plan, text: string, values: Values = {}): string {
  const url = new URL(text, 'http://a.example')
  const listener = document.listeners.find(({ port }) => port === (url.protocol === 'http:' ? 80 : 443))!
  const headers = Object.entries(values).map(([name, value]) => ({ name, value }))
  const question = { method: 'GET', host: url.host, target: url.pathname + url.search, headers, source: '10.0.0.1' }
  const { pools, status, location, target } = explainRoute(revisionOf(document), listener, question)
  const serviceOf = (pool: string) => document.pools.find(({ name }) => name === pool)!.discover![0]!.service
  const shares = pools.map(({ pool, weight }) => serviceOf(pool) + (pools.length > 1 ? `:${weight}` : ''))
  return (pools.length === 0 ? `${status} ${location}` : `${shares.join()} ${target}`).trim()
}

test('a TLS host redirects to HTTPS only for the paths of annotated Ingresses', async (t) => {
  const plain = ingress('shop/plain', 1, ['a.example /plain Prefix api'], tls)
  const result = await planOf([plain, main({ 'proxy-read-timeout': '90' })])
  t.is(send(result, '/x/?y=1'), '308 https://a.example/x/?y=1')
  t.is(send(result, 'https://a.example/x'), 'web /x')
  t.is(send(result, '/plain'), 'api /plain')
  t.is(send(result, '/.well-known/acme-challenge/t'), 'web /.well-known/acme-challenge/t')
  t.is(send(await planOf([main({ 'ssl-redirect': 'false' }, '/', tls)]), '/'), 'web /')
  t.is(send(await planOf([main({ 'ssl-redirect': 'true' }, '/', { tls: [{ secretName: 'missing' }] })]), '/'), 'web /')
  t.is(send(await planOf([main({ 'force-ssl-redirect': 'true' })]), '/'), '308 https://a.example/')
})

test('a fixed redirect needs no Service, and keeps the query only through a variable', async (t) => {
  const moved = (values: Values) => planOf([annotated(ingress('shop/a', 1, ['a.example / Prefix none']), values)])
  t.is(send(await moved({ 'permanent-redirect': 'https://b.example/' }), '/x?y'), '301 https://b.example/')
  const result = await moved({ 'temporal-redirect': 'https://b.example$request_uri', 'temporal-redirect-code': '307' })
  t.is(send(result, '/x?y'), '307 https://b.example/x?y')
  t.is(states(result), 'served')
})

test('app-root and the www redirect apply to the host, and may be repeated', async (t) => {
  const values = { 'app-root': '/app', 'from-to-www-redirect': 'true', 'use-regex': 'true' }
  const result = await planOf([
    main(values, '/(.*)'),
    annotated(ingress('shop/b', 3, ['a.example /b Prefix api']), values),
  ])
  t.is(states(result), 'served,served')
  t.is(send(result, '/'), '302 http://a.example/app')
  t.is(send(result, '/app'), 'web /app')
  t.is(send(result, 'http://www.a.example/x?y'), '308 http://a.example/x?y')
  const taken = await planOf([ingress('blog/www', 1, ['www.a.example / Prefix web']), main(values)])
  t.is(send(taken, 'http://www.a.example/'), 'web /')
})

test('rewrite-target replaces the whole path as nginx does', async (t) => {
  for (const [path, target, request, expected] of [
    ['/app(/|$)(.*)', '/$2', '/APP/a%20b%2Fc?x=1', 'web /a%20b%2Fc?x=1'],
    ['/app(/|$)(.*)', '/$2', '/app', 'web /'],
    ['/app(/|$)(.*)', '/$2', '/apple', '404'],
    ['/app(/.*)?', '$1', '/app', 'web /'],
    ['/app', '/$1', '/app/info', 'web /'],
    ['/', '/', '/kept', 'web /kept'],
    ['/u/(\\d+)', '/user?id=$1', '/u/7?x=1', 'web /user?id=7&x=1'],
    ['/u/(\\d+)', '/user?id=$1?', '/u/7?x=1', 'web /user?id=7'],
    ['/old/(.*)', 'https://b.example/$1', '/old/a?x', '302 https://b.example/a?x'],
  ] as const)
    t.is(send(await planOf([main({ 'rewrite-target': target }, path)]), request), expected, `${path} ${target}`)
})

test('use-regex applies to all paths of the host, longest first, and only within the namespace', async (t) => {
  const docs = ingress('shop/docs', 1, ['a.example /docs Prefix api', 'a.example /x Prefix api'])
  const result = await planOf([docs, main({ 'use-regex': 'true' }, '/(.*)')])
  t.deepEqual([send(result, '/DOCS2'), send(result, '/x')], ['api /DOCS2', 'web /x'])
  const foreign = annotated(ingress('blog/a', 3, ['a.example /.* Prefix web']), { 'use-regex': 'true' })
  t.is(send(await planOf([docs, foreign]), '/docs2'), '404')
})

test('a catch-all pattern without a host leaves another namespace its paths', async (t) => {
  const pattern = annotated(ingress('blog/a', 3, ['- /(.*) Prefix web']), { 'use-regex': 'true' })
  const result = await planOf([ingress('shop/api', 1, ['- /api Prefix api']), pattern])
  t.deepEqual([send(result, '/api/x'), send(result, '/x')], ['api /api/x', 'web /x'])
})

test('an unusable rewrite keeps the last good form with its redirect and canary, unless a guard is new', async (t) => {
  const other = canary({ 'canary-weight': '10' })
  const { document } = await planOf([main({ 'app-root': '/app' }, '/', tls), other])
  const bad = { 'rewrite-target': '/$unknown' }
  const result = await planOf([main(bad, '/', tls), other], document)
  t.deepEqual(result.document, document)
  t.regex(summary(result)[1]!, /^main outdated .*rewrite-target: the variable \$unknown/)
  t.is(send(await planOf([main({ ...bad, 'allowlist-source-range': '10.0.0.0/8' }), other], document), '/x'), '403')
})

test('timeouts, hashing and affinity become fields, and bad values are reported', async (t) => {
  const result = await planOf([
    main(
      {
        'proxy-read-timeout': '600',
        'proxy-connect-timeout': '3600',
        'proxy-send-timeout': 'long',
        'upstream-hash-by': '$http_x_user-$arg_id',
        affinity: 'cookie',
        'session-cookie-expires': '60',
      },
      '/app',
    ),
  ])
  t.deepEqual(result.document.listeners[0]!.routes[0]!.timeouts, { serverIdle: '600s', tunnel: '600s' })
  t.like(result.document.pools[0], {
    connectTimeout: '600s',
    hash: { value: '${header.x-user}-${query.id}' },
    persistence: { cookieName: 'INGRESSCOOKIE', cookie: { path: '/app', maxAge: '60s' } },
  })
  t.regex(summary(result)[0]!, /partial .*connect-timeout is reduced.*send-timeout: "long"/)
  t.is((await planOf([main({ 'load-balance': 'ewma' })])).document.pools[0]!.balance, 'least-response-time')
})

test('a canary is chosen by header, then cookie, then weight, and inherits the rewrite and protocol', async (t) => {
  const values = { 'canary-by-header': 'X-C', 'canary-by-cookie': 'c', 'canary-weight': '20' }
  const result = await planOf([
    main({ 'rewrite-target': '/$1', 'backend-protocol': 'GRPC' }, '/a/(.*)'),
    canary(values, '/a/(.*)'),
  ])
  t.is(states(result), 'served,served')
  t.is(send(result, '/a/x', { 'X-C': 'always', Cookie: 'c=never' }), 'api /x')
  t.is(send(result, '/a/x', { 'X-C': 'never', Cookie: 'c=always' }), 'web /x')
  t.is(send(result, '/a/x', { 'X-C': 'other', Cookie: 'c=always' }), 'api /x')
  t.is(send(result, '/a/x'), 'web:800,api:200 /x')
  t.is(result.document.pools.map(({ protocol }) => protocol).join(), 'http2,http2')
  const byPattern = await planOf([main({}), canary({ 'canary-by-header': 'X-C', 'canary-by-header-pattern': '^b' })])
  t.deepEqual([send(byPattern, '/', { 'X-C': 'beta' }), send(byPattern, '/', { 'X-C': 'always' })], ['api /', 'web /'])
})

test('a canary never gets around a guard or into another namespace', async (t) => {
  const [all, list] = [{ 'canary-weight': '100' }, { 'allowlist-source-range': '10.0.0.0/8' }]
  const { routes } = (await planOf([main(list), canary({ ...all, 'canary-by-cookie': 'c' })])).document.listeners[0]!
  t.deepEqual(
    routes.map(({ access }) => access?.allowSources),
    Array.from({ length: 4 }, () => ['10.0.0.0/8']),
  )
  t.is(send(await planOf([main({ 'configuration-snippet': 'deny all;' }), canary(all)]), '/'), '403')
  t.is(send(await planOf([main({}), canary({ ...all, ...list })]), '/'), 'web /')
  const foreign = await planOf([ingress('blog/main', 2, ['a.example / Prefix web']), canary(all)])
  t.is(send(foreign, '/'), 'web /')
  t.regex(summary(foreign)[0]!, /no Ingress of this namespace/)
})

test('the routes that isolate a host keep the redirect and the canary of a wildcard', async (t) => {
  const result = await planOf([
    ingress('shop/exact', 1, ['a.example /api Prefix api'], tls),
    annotated(ingress('shop/main', 2, ['*.example / Prefix web']), { 'force-ssl-redirect': 'true' }),
    annotated(ingress('shop/canary', 3, ['*.example / Prefix api']), { canary: 'true', 'canary-weight': '100' }),
    ingress('blog/any', 4, ['- / Prefix web']),
  ])
  t.deepEqual([send(result, '/x'), send(result, 'https://a.example/x')], ['308 https://a.example/x', 'api /x'])
})

test('ssl-passthrough works with and without terminated hosts, and is blocked by a guard or the policy', async (t) => {
  const values = { 'ssl-passthrough': 'true', 'backend-protocol': 'HTTPS' }
  const other = ingress('shop/other', 1, ['b.example / Prefix api'], tls)
  const harmless = documentOf({ policy: { http3: true, redirectToHttps: true, accessLog: {}, tls: {} } })
  for (const ingresses of [[main(values)], [main(values), other]]) {
    const result = await planOf(ingresses, harmless)
    t.deepEqual([send(result, '/'), send(result, 'https://a.example/')], ['308 https://a.example/', 'web'])
    t.deepEqual((await planOf(ingresses, result.document)).document, result.document)
  }
  const list = { 'allowlist-source-range': '10.0.0.0/8' }
  for (const result of [
    await planOf([other, main({ ...values, ...list })]),
    await planOf([other, main(values), annotated(ingress('shop/admin', 3, ['a.example /admin Prefix api']), list)]),
    await planOf([other, main(values)], documentOf({ policy: { waf: {} } })),
  ]) {
    t.is(send(result, 'https://a.example/'), '403')
    t.regex(summary(result)[1]!, /would bypass/)
  }
})
