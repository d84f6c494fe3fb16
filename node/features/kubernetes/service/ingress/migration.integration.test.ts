/** What Ingresses that were written for ingress-nginx rely on: solvers, defaults, sharing and snippets. */
import { inspect } from 'node:util'
import test from 'ava'
import { inherit } from '../../../../config/inheritance/inherit.ts'
import { gateway, planOf, route as gatewayRoute } from '../gateway/testing/objects.ts'
import { annotated, documentOf, ingress, responses, summary } from '../plan/testing/plans.ts'
import { basic, planSite, routeFor, tls } from '../plan/testing/sites.ts'

const token = '/.well-known/acme-challenge/To_k-en'
const profile = { profile: 'ingress-nginx' }
const redirecting = { policy: { redirectToHttps: true } }
const site = (values = {}, ...rules: string[]) =>
  annotated(ingress('shop/site', 1, ['a.test / Prefix web', ...rules], tls), values)
const solver = (key = 'shop/solver', host = 'a.test') => ingress(key, 2, [`${host} ${token} Exact web`])
const blog = (values = {}) => annotated(ingress('blog/site', 2, ['a.test /blog Prefix web']), values)
const sharing = (host: string, ...namespaces: string[]) => ({ sharedHosts: [{ host, namespaces }] })
const states = ({ outcomes }): string => outcomes.map(({ state }) => state).join()

test('only a GET of the solver’s exact path on port 80 skips authentication, certificates and rewrites', async (t) => {
  for (const more of [{}, { 'rewrite-target': '/' }]) {
    const values = { ...basic, ...more, 'auth-tls-secret': 'guard', 'denylist-source-range': '192.0.2.1' }
    const result = await planSite({}, [site(values, `a.test ${token} ImplementationSpecific api`)])
    t.like(routeFor(result, token), {
      auth: undefined,
      rewrite: undefined,
      access: { clientAuthority: undefined, denySources: ['192.0.2.1'] },
    })
    for (const url of [
      `${token}x`,
      `${token}/x`,
      `${token};x`,
      `${token}?page=admin`,
      token.toLowerCase(),
      `https://a.test${token}`,
    ])
      t.truthy(routeFor(result, url).auth, url)
    t.truthy(routeFor(result, token, 'POST').auth)
  }
  t.truthy(routeFor(await planSite({}, [site(basic, 'a.test /.well-known/acme-challenge/ Prefix api')]), token).auth)
})

test('another namespace cannot solve a challenge for a host', async (t) => {
  for (const host of ['a.test', '*.test', '-']) {
    const ingresses = [site(), solver('blog/solver', host)]
    t.deepEqual(responses(await planSite({}, ingresses), `a.test${token}`), ['shop/web'])
    t.deepEqual(responses(await planSite(redirecting, ingresses), `a.test${token}`), ['308'])
  }
})

test('the policy redirects everything but a solver’s path, and that too once the solver is gone', async (t) => {
  const result = await planSite(redirecting, [site(), solver()])
  t.deepEqual(responses(result, `a.test${token}`, `a.test${token}x`, 'a.test/', `b.test${token}`), [
    'shop/web',
    '308',
    '308',
    '308',
  ])
  t.deepEqual((await planSite(redirecting, [site(), solver()], result)).document, result.document)
  t.deepEqual(responses(await planSite(redirecting, [site()], result), `a.test${token}`), ['308'])
})

test('an HTTPRoute solver passes the policy’s redirect, but not the isolation of listeners', async (t) => {
  const rules = [{ matches: [{ path: { type: 'Exact', value: token } }], backendRefs: [{ name: 'web', port: 80 }] }]
  const route = gatewayRoute('HTTPRoute', 'shop/solver', 'shop/web', {
    hostnames: ['a.test'],
    rules,
    parent: { sectionName: 'l0' },
  })
  const send = async (...listeners: object[]) =>
    responses(
      await planOf([gateway(listeners), route], { document: documentOf(redirecting) }),
      `a.test${token}`,
      'a.test/',
    )
  t.deepEqual(await send({}), ['shop/web', '308'])
  t.deepEqual(await send({}, { hostname: '*.test' }), ['308', '308'])
})

test('the profile redirects an Ingress without annotations as soon as its host has TLS', async (t) => {
  const plain = ingress('shop/plain', 2, ['a.test /plain Prefix api'])
  t.deepEqual(responses(await planSite(profile, [plain]), 'a.test/plain'), ['shop/api'])
  t.deepEqual(responses(await planSite(profile, [plain, site()]), 'a.test/plain'), ['308'])
  t.deepEqual(responses(await planSite({}, [plain, site()]), 'a.test/plain'), ['shop/api'])
})

test('the profile hides a Basic password, but not the Authorization header of other Ingresses', async (t) => {
  const removed = async (controller: object, values: object) =>
    routeFor(await planSite(controller, [site(values)]), 'https://a.test/').headers?.removeRequest
  t.deepEqual(
    [await removed(profile, basic), await removed(profile, {}), await removed({}, basic)],
    [['Authorization'], undefined, undefined],
  )
})

test('the policy’s headers win against the profile and a snippet', async (t) => {
  const headers = { removeResponse: ['strict-transport-security'], removeRequest: ['X-Role'] }
  const result = await planSite({ ...profile, policy: { headers } }, [
    site({ 'configuration-snippet': 'proxy_set_header X_Role admin;' }),
  ])
  t.deepEqual(result.document.listeners[1]!.headers!.setResponse, [])
  t.deepEqual(routeFor(result, 'https://a.test/').headers!.setRequest, [])
  t.regex(summary(result)[0]!, /policy sets headers/)
})

test('only the listed namespaces share a host, and the oldest keeps it afterwards', async (t) => {
  for (const controller of [sharing('a.test', 'shop', 'blog'), sharing('*.test', '*'), sharing('*', '*')]) {
    const result = await planSite(controller, [site(), blog()])
    t.deepEqual(
      [states(result), ...responses(result, 'a.test/', 'a.test/blog')],
      ['served,served', 'shop/web', 'blog/web'],
    )
    t.deepEqual(responses(await planSite({}, [site(), blog()], result), 'a.test/blog'), ['shop/web'])
  }
  const reserved = await planSite(sharing('a.test', 'shop'), [blog()])
  t.deepEqual(responses(reserved, 'a.test/blog'), ['404'])
  t.regex(summary(reserved)[0]!, /sharedHosts does not list/)
})

test('guards hold across the namespaces of a shared host', async (t) => {
  const shared = sharing('a.test', '*')
  const pattern = site({ 'use-regex': 'true', 'limit-rps': '1' }, 'a.test /()(.*)$ Prefix web')
  t.truthy(routeFor(await planSite(shared, [pattern, blog(basic)]), 'https://a.test/blog/x').auth)
  t.truthy(
    routeFor(await planSite(shared, [site({ 'auth-tls-secret': 'guard' }), blog()]), 'https://a.test/blog').access
      ?.clientAuthority,
  )
  t.deepEqual(responses(await planSite(shared, [site({ 'auth-tls-secret': 'absent' }), blog()]), 'a.test/blog'), [
    '403',
  ])
})

test('a guarded path that loses its host causes a warning on both Ingresses', async (t) => {
  for (const line of summary(await planSite({}, [site(), blog(basic)])))
    t.regex(line, /partial .*shop\/site serves requests for a.test\/blog without the guards of Ingress blog\/site/)
  t.is(states(await planSite({}, [site(), blog()])), 'served,partial')
})

test('a shared CA Secret gives other namespaces its CA, but neither its key nor its users', async (t) => {
  const shared = { sharedCaSecrets: ['pki/guard'] }
  const mutual = [site({ 'auth-tls-secret': 'pki/guard' })]
  t.regex(routeFor(await planSite(shared, mutual), 'https://a.test/').access!.clientAuthority!, /pki-guard/)
  t.regex(summary(await planSite({}, mutual))[0]!, /403.*sharedCaSecrets/)
  t.deepEqual(responses(await planSite(shared, [site({ ...basic, 'auth-secret': 'pki/guard' })]), 'a.test/'), ['403'])
  const result = await planSite(shared, [site({ 'backend-protocol': 'HTTPS', 'proxy-ssl-secret': 'pki/guard' })])
  t.falsy(result.document.pools[0]!.tls!.certificate)
  t.regex(summary(result)[0]!, /only the CA/)
})

test('SecRuleRemoveById becomes exclusions, which the policy’s WAF does not accept', async (t) => {
  const planFor = (ids: string, controller = {}) =>
    planSite(controller, [site({ 'modsecurity-snippet': `SecRuleEngine On\r\nSecRuleRemoveById ${ids}\r\n` })])
  const rulesOf = (result) => routeFor(result, 'https://a.test/').waf?.exclusions?.map(({ rule }) => rule) ?? []
  t.deepEqual(rulesOf(await planFor('920350 "942100-942101"')), [920350, 942100, 942101])
  for (const ids of ['', 'all', '5-1', '1-999999999', '1-200 301-500']) t.is(states(await planFor(ids)), 'refused', ids)
  const strict = await planFor('920350', { policy: { waf: {} } })
  t.deepEqual([rulesOf(strict), states(strict)], [[], 'partial'])
})

const webSocket =
  'proxy_http_version 1.1;\r\nproxy_set_header Upgrade $http_upgrade;\nproxy_set_header Connection "Upgrade";'

test('header directives become header edits, and WebSocket directives need none', async (t) => {
  const snippet = `${webSocket} # deny all;
    proxy_set_header l5d-dst-override $service_name.$namespace:$service_port; proxy_set_header X-User "";
    more_set_headers "X-A: 1" 'X-A: b; "c"'; more_clear_headers Server; add_header X-Id $req_id always;`
  const result = await planSite(profile, [site({ 'configuration-snippet': snippet, 'x-forwarded-prefix': '/a' })])
  t.is(states(result), 'served')
  t.like(routeFor(result, 'https://a.test/').headers, {
    setRequest: [{ value: 'web.shop:80' }, { name: 'X-Forwarded-Prefix' }],
    removeRequest: ['X-User'],
    setResponse: [{ value: 'b; "c"' }, { value: '${request_id}', append: true, statuses: undefined }],
    removeResponse: ['Server'],
  })
  t.is(states(await planSite({}, [site({ 'server-snippets': `location / {\n${webSocket}\n}\n` })])), 'partial')
})

test('an untranslatable response header is reported, and any other such statement blocks', async (t) => {
  const before = await planSite({}, [site()])
  const stateOf = async (text: string, ...rules: string[]) =>
    states(await planSite({}, [site({ 'configuration-snippet': `${webSocket}\n${text}` }, ...rules)], before))
  for (const text of [
    'add_header X-A $upstream_addr;',
    'add_header Connection close;',
    'more_set_headers -s 404 "A: b";',
    'expires 1h;',
  ])
    t.is(await stateOf(text), 'partial', text)
  for (const text of [
    'deny all;',
    'expires 1h\ndeny all;',
    'add_header A b#; deny all;',
    'add_header A "b; deny all;',
    'if ($arg_a) { return 403; }',
    'proxy_set_header X-User $remote_user;',
    'proxy_set_header Host other;',
    'more_clear_input_headers X-Auth-*;',
  ])
    t.is(await stateOf(text), 'refused', text)
  t.is(await stateOf('proxy_set_header X-User "";', 'a.test /a?b Prefix web'), 'refused')
})

test('bug: a snippet cannot set or remove the client certificate headers, in any spelling', async (t) => {
  const headersWith = async (values: object) =>
    routeFor(await planSite({}, [site({ 'auth-tls-secret': 'guard', ...values })]), 'https://a.test/').headers
  const expected = await headersWith({})
  t.like(expected?.setRequest[0], { name: 'ssl-client-verify' })
  for (const edit of ['SSL_Client_Verify SUCCESS', 'ssl-client-verify ""', 'SSL-Client-Cert ""'])
    t.deepEqual(await headersWith({ 'configuration-snippet': `proxy_set_header ${edit};` }), expected, edit)
})

test('the profile buffers bodies without a length, unless an Ingress turns that off', async (t) => {
  for (const off of [
    { 'proxy-request-buffering': 'off' },
    { 'configuration-snippet': 'proxy_request_buffering off;' },
  ]) {
    const result = await planSite(profile, [site(off)])
    t.like(result.document.listeners[1]!.requestBuffering, { bodies: 'without-length', oversizedBody: 'reject' })
    t.like(routeFor(result, 'https://a.test/').requestBuffering, { enabled: false })
  }
  t.is(routeFor(await planSite(profile, [site()]), 'https://a.test/').requestBuffering, undefined)
})

test('bug: the profile never streams a body without a length, whatever proxy-body-size is', async (t) => {
  for (const [size, mebibytes] of Object.entries({ '': 64, '64m': 64, '65M': 65, '0': 4096, '50g': 4096 })) {
    const expected = { maxBytes: mebibytes * 2 ** 20, oversizedBody: 'reject' }
    const result = await planSite(profile, [site({ 'proxy-body-size': size })])
    t.is(inspect(result, { depth: 6 }).includes('gets 413 above'), mebibytes === 4096, size)
    t.like(
      inherit('requestBuffering', [routeFor(result, 'https://a.test/')]) ??
        result.document.listeners[1]!.requestBuffering,
      expected,
      size,
    )
  }
})
