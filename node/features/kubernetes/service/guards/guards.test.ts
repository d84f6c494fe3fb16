import test from 'ava'
import { keepManaged, protectManaged, withoutManaged } from '../../../../config/change/managed.ts'
import { idleRouteFields } from '../../../../config/rules/route-fields.ts'
import type { Route } from '../../../../config/schema/document.ts'
import { gateway, planOf, route as gatewayRoute } from '../gateway/testing/objects.ts'
import { objectName } from '../model/names.ts'
import type { Ingress } from '../model/objects.ts'
import type { Plan } from '../model/plan.ts'
import { annotated, backends, documentOf, ingress, plan, responses, summary } from '../plan/testing/plans.ts'
import { explainRoute } from '../../../../traffic/proxy/control/explain.ts'
import { authorize } from '../../../../changes/authorization/authorize.ts'
import { revisionOf } from '../../../../config/testing/revisions.ts'

type Values = Record<string, string>

const hash = `{SHA}${'A'.repeat(27)}=`
const secrets: Record<string, Values> = {
  'shop/users': { auth: `\ufeff# staff\r\nkim:${hash}:Kim\r\n\r\nkim:other\nold:abcdefghijklm\n` },
  'shop/map': { lee: `${hash}\n` },
  'shop/sealed': { auth: 'kim:sealed:AAAA' },
  'shop/ca': { 'ca.crt': '-----BEGIN CERTIFICATE-----' },
  'blog/users': { auth: `kim:${hash}` },
}
const referenced = (_kind: string, key: string) =>
  secrets[key] && {
    metadata: { name: key },
    data: Object.fromEntries(
      Object.entries(secrets[key]).map(([file, text]) => [file, Buffer.from(text).toString('base64')]),
    ),
  }
const basic = (secret: string): Values => ({ 'auth-type': 'basic', 'auth-secret': secret })
const certificateHeaders = ['ssl-client-verify', 'ssl-client-subject-dn', 'ssl-client-cert', 'ssl-client-issuer-dn']
const open = ingress('shop/open', 1, ['a.test / Prefix web'])
const admin = ingress('shop/admin', 2, ['a.test /admin ImplementationSpecific api'])
const planWith = (values: Values, document = documentOf(), ...more: Ingress[]): Promise<Plan> =>
  plan({ document, referenced, services: backends, ingresses: [open, annotated(admin, values), ...more] })
const routeOf = ({ document }: Plan, path = '/admin'): Route =>
  document.listeners[0]!.routes.find(({ paths }) => paths[0] === path)!

test('a guard that cannot be enforced blocks, although the document has an open form', async (t) => {
  const { document } = await planWith({})
  const cases: [Values, RegExp][] = [
    [{ 'whitelist-source-range': '10.0.0.0/8, office' }, /office/],
    [{ 'whitelist-source-range': '' }, /invalid/],
    [{ 'denylist-source-range': '10.0.0.0/33' }, /invalid/],
    [basic('absent'), /does not exist/],
    [basic('blog/users'), /not a Secret of this namespace/],
    [basic('map'), /no data in the key auth/],
    [basic('sealed'), /cannot log in/],
    [{ 'auth-secret': 'users' }, /auth-secret/],
    [{ ...basic('users'), 'auth-type': 'digest' }, /digest/],
    [{ ...basic('users'), 'auth-url': 'http://web/' }, /cannot be combined/],
    [{ 'auth-url': 'http://192.0.2.1/' }, /externalAuthUrls/],
    [{ 'auth-url': 'http://web.blog.svc.cluster.local/' }, /externalAuthUrls/],
    [{ 'auth-url': 'https://$host/oauth2/auth' }, /externalAuthUrls/],
    [{ 'auth-url': 'https://$host/admin/auth' }, /externalAuthUrls/],
    [{ 'auth-url': 'http://web/', 'auth-snippet': 'proxy_set_header Role admin;' }, /auth-snippet/],
    [{ 'auth-url': 'http://web/', 'auth-response-headers': 'Content-Length' }, /content-length/],
    [{ 'limit-rps': 'ten' }, /ten/],
    [{ 'proxy-body-size': '1.5m' }, /1\.5m/],
    [{ 'enable-modsecurity': 'yes' }, /enable-modsecurity/],
    [{ 'modsecurity-snippet': 'SecRuleEngine On\nSecRule ARGS x deny' }, /SecRule ARGS/],
    [{ 'proxy-ssl-secret': 'shop/ca', 'proxy-ssl-verify': 'on' }, /proxy-ssl-name/],
  ]
  for (const [values, reason] of cases) {
    const result = await planWith(values, document)
    t.deepEqual(responses(result, 'a.test/admin', 'a.test/'), ['403', 'shop/web'], JSON.stringify(values))
    t.regex(summary(result)[1]!, reason)
  }
})

test('a guarded path wins a conflict, and no spelling of it reaches the broader route', async (t) => {
  const older = ingress('shop/older', 1, ['a.test /admin Prefix web'])
  const result = await planWith({ 'allowlist-source-range': '10.1.2.3/8,\n2001:db8::1' }, documentOf(), older)
  t.deepEqual(routeOf(result).access?.allowSources, ['10.0.0.0/8', '2001:db8::1'])
  t.deepEqual(
    new Set(responses(result, 'a.test/admin', 'a.test/ADMIN/x', 'a.test/admin.php', 'a.test/%61dmin')),
    new Set(['shop/api']),
  )
})

test('Basic users come from an htpasswd file or a map, and their provider is read-only', async (t) => {
  const result = await planWith(basic('users'))
  const { document } = result
  t.deepEqual(document.authProviders!.basic[0]!.users, [{ name: 'kim', passwordHash: hash, groups: [] }])
  t.regex(summary(result)[1]!, /partial .*entry 3 .*DES/)
  t.deepEqual(withoutManaged(document), documentOf())
  t.like(keepManaged(documentOf(), revisionOf(document)), { ok: true, document })
  t.is(authorize({ role: 'operator' }, revisionOf(document), revisionOf(documentOf())), undefined)
  const mapped = await planWith({ ...basic('shop/map'), 'auth-secret-type': 'auth-map' })
  t.like(mapped.document.authProviders!.basic[0]!.users, [{ name: 'lee', passwordHash: hash }])
  t.like(protectManaged(mapped.document, revisionOf(document)), { problems: [{ field: '/authProviders/basic/0' }] })
})

test('auth-url reaches only the namespace and what the operator allows', async (t) => {
  const settings = documentOf({ externalAuthUrls: ['https://sso.test/check', 'http://web.blog.svc'] })
  const targetOf = async (url: string): Promise<string | undefined> => {
    const { document } = await planWith(
      { 'auth-url': url },
      settings,
      ingress('shop/login', 3, ['a.test /oauth2 Prefix web']),
    )
    t.true(protectManaged(document, revisionOf(document)).ok)
    const pool = document.pools.find(({ name }) => name === document.authProviders?.forward[0]?.pool)
    return pool?.discover?.[0]?.namespace ?? pool?.members[0]?.address
  }
  t.is(await targetOf('http://web.shop.svc.cluster.local/auth'), 'shop')
  t.is(await targetOf('https://$host/oauth2/auth'), 'shop')
  t.is(await targetOf('http://web.blog.svc/auth'), 'blog')
  t.is(await targetOf('https://sso.test/check/a?group=b'), 'sso.test')
  for (const rest of ['/checks', '/check/../x', '/check/..%2fx', ':444/check'])
    t.is(await targetOf(`https://sso.test${rest}`), undefined)
})

test('limits, CORS, ModSecurity and the sign-in URL become settings', async (t) => {
  const result = await planWith({
    'limit-rps': '2',
    'limit-rpm': '60',
    'proxy-body-size': '10G',
    'enable-cors': 'true',
    'modsecurity-snippet': 'SecRuleEngine On',
    'auth-url': 'http://web/',
    'auth-signin': 'https://sso.test?rm=$request_method&url=$scheme://$http_host$request_uri',
  })
  t.like(routeOf(result), {
    access: { limitGroup: objectName('kubernetes/prod/Ingress/shop/admin') },
    rateLimit: { requests: 60, per: '1m', burst: 11 },
    maxRequestBodyBytes: 10 * 1024 ** 3,
    cors: { origins: ['*'], credentials: false },
    waf: { mode: 'block' },
  })
  t.like(result.document.authProviders!.forward, [{ signInUrl: 'https://sso.test/?rm=GET', returnParameter: 'url' }])
  t.is(routeOf(await planWith({ 'enable-modsecurity': 'true' })).waf?.mode, 'detect')
  t.is(routeOf(await planWith({ 'enable-modsecurity': 'false' })).waf, undefined)
})

test('a client CA covers its whole host, and a missing or second one closes it', async (t) => {
  const values = { 'auth-tls-secret': 'shop/ca' }
  t.regex(routeOf(await planWith(values), '/').access!.clientAuthority!, /^k8s-secret-shop-ca-/)
  t.deepEqual(responses(await planWith({ 'auth-tls-secret': 'shop/absent' }), 'a.test/'), ['403'])
  const pathless = annotated(ingress('shop/bare', 3, [], { rules: [{ host: 'a.test' }] }), values)
  t.deepEqual(responses(await planWith({}, documentOf(), pathless), 'a.test/'), ['403'])
  secrets['shop/second'] = secrets['blog/ca'] = secrets['shop/ca']!
  const other = (key: string, secret: string): Ingress =>
    annotated(ingress(key, 3, ['a.test /b Prefix web']), { 'auth-tls-secret': secret })
  t.deepEqual(responses(await planWith(values, documentOf(), other('shop/b', 'second')), 'a.test/b'), ['403'])
  t.is(routeOf(await planWith({}, documentOf(), other('blog/b', 'ca')), '/').access, undefined)
})

test('a broader pattern does not hide a guarded or blocked path', async (t) => {
  const pattern = (path: string): Ingress =>
    annotated(ingress('shop/pattern', 1, [`a.test ${path} ImplementationSpecific web`]), { 'use-regex': 'true' })
  const responseTo = async (values: Values, path: string, url: string): Promise<string> =>
    responses(await planWith(values, documentOf(), pattern(path)), url)[0]!
  t.is(await responseTo(basic('users'), '/()(.*)$', 'a.test/admin/x'), 'shop/api')
  t.is(await responseTo(basic('absent'), '/()(.*)$', 'a.test/admin/x'), '403')
  t.is(await responseTo(basic('users'), '/admin/public/.*', 'a.test/admin/public/x'), 'shop/web')
  t.is(await responseTo(basic('users'), '/.*\\.css$', 'a.test/admin/a.css'), 'shop/web')
})

test('bug: a pattern for file types does not open a guarded path of the same Service', async (t) => {
  const responsesTo = async (values: Values, path: string, ...targets: string[]): Promise<string[]> => {
    const rules = [`a.test ${path} ImplementationSpecific api`, 'a.test /admin/p Prefix web']
    const planned = await planWith(
      values,
      documentOf(),
      annotated(ingress('shop/files', 1, rules), { 'use-regex': 'true' }),
    )
    const listener = planned.document.listeners[0]!
    return targets.map((target) => {
      const request = { method: 'GET', host: 'a.test', target, headers: [], source: '198.51.100.1' }
      const { route } = explainRoute(revisionOf(planned.document), listener, request)
      const { auth } = listener.routes.find(({ name }) => name === route)!
      return auth === undefined ? responses(planned, `a.test${target}`)[0]! : 'login'
    })
  }
  const targets = ['/admin/users/1.css', '/ADMIN.css', '/admin/p/a', '/a.css']
  for (const path of ['/.*\\.css$', '/.+\\.(jpe?g|css)']) {
    t.deepEqual(await responsesTo(basic('users'), path, ...targets), ['login', 'login', 'shop/web', 'shop/api'])
    t.deepEqual(await responsesTo(basic('absent'), path, '/admin/a.css', '/a.css'), ['403', 'shop/api'])
  }
  t.deepEqual(await responsesTo(basic('users'), '/admin/.*\\.css$', '/admin/a.css'), ['shop/api'])
  t.deepEqual(await responsesTo(basic('users'), '/.*/webhook$', '/admin/a/webhook'), ['shop/api'])
})

test("bug: a Service gets no client's identity headers through another Ingress", async (t) => {
  const others = ingress('shop/others', 3, ['b.test /same Prefix api', 'b.test /other Prefix web'])
  const removed = async (values: Values): Promise<string[][]> => {
    const planned = await planWith(values, documentOf(), others)
    return ['/same', '/other'].map((path) => routeOf(planned, path).headers?.removeRequest ?? [])
  }
  const login = { 'auth-url': 'http://web.shop.svc.cluster.local/', 'auth-response-headers': 'X-User, Authorization' }
  t.deepEqual(await removed(login), [['x-user'], []])
  t.deepEqual(await removed({ 'auth-tls-secret': 'ca' }), [certificateHeaders, certificateHeaders])
})

test("bug: a Service gets no client's identity headers through a Gateway", async (t) => {
  const adding = {
    filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { add: [{ name: 'X-User', value: 'guest' }] } }],
    backendRefs: [{ name: 'api', port: 80 }],
  }
  const objects = [
    gateway([{}, { protocol: 'TLS', port: 443, tls: { mode: 'Passthrough' } }]),
    gatewayRoute('HTTPRoute', 'shop/same', 'shop/api', { hostnames: ['same.test'] }),
    gatewayRoute('GRPCRoute', 'shop/grpc', 'shop/api', { hostnames: ['grpc.test'] }),
    gatewayRoute('HTTPRoute', 'shop/other', 'shop/web', { hostnames: ['other.test'] }),
    gatewayRoute('HTTPRoute', 'shop/adds', 'shop/api', { hostnames: ['adds.test'], rules: [adding] }),
    gatewayRoute('TLSRoute', 'shop/tls', 'shop/api', { hostnames: ['tls.test'] }),
  ]
  const editsWith = async (values: Values) => {
    const { document } = await planOf(objects, { ingresses: [annotated(admin, values)], referenced })
    const routes = document.listeners.flatMap((listener) => listener.routes)
    return (name: string) => routes.find(({ hosts }) => hosts.includes(`${name}.test`))!.headers
  }
  const login = await editsWith({ 'auth-url': 'http://web.shop.svc.cluster.local/', 'auth-response-headers': 'X-User' })
  for (const name of ['same', 'grpc']) t.deepEqual(login(name)?.removeRequest, ['x-user'])
  for (const name of ['other', 'tls']) t.falsy(login(name)?.removeRequest.length)
  t.like(login('adds')!.setRequest, [{ name: 'X-User', value: 'guest' }])
  t.falsy(login('adds')!.setRequest[0]!.append)
  t.deepEqual((await editsWith({ 'auth-tls-secret': 'ca' }))('same')?.removeRequest, certificateHeaders)
  t.true((await editsWith({}))('adds')!.setRequest[0]!.append)
})

test('bug: the depth of client certificates is limited for the whole host, as in ingress-nginx', async (t) => {
  const depthOf = async (depth?: string, settings = {}) => {
    const values = { 'auth-tls-secret': 'ca', ...(depth && { 'auth-tls-verify-depth': depth }) }
    const ingresses = [open, annotated(admin, values)]
    const planned = await plan({ document: documentOf(settings), referenced, services: backends, ingresses })
    t.notRegex(summary(planned).join(), /any length/)
    return routeOf(planned, '/').access!.maxIntermediates
  }
  t.deepEqual([await depthOf('0'), await depthOf('1'), await depthOf('3'), await depthOf('999')], [1, 1, 3, 100])
  t.deepEqual([await depthOf(), await depthOf(undefined, { profile: 'ingress-nginx' })], [undefined, 1])
})

test('of two Ingresses with one path, that with the stronger guard wins', async (t) => {
  for (const [older, newer] of [
    [{}, { 'limit-rps': '1' }],
    [{}, { 'modsecurity-snippet': 'SecRuleEngine On' }],
    [{ 'limit-connections': '5' }, basic('users')],
    [{ 'denylist-source-range': '10.0.0.1' }, basic('users')],
  ] as Values[][]) {
    const other = annotated(ingress('shop/older', 1, ['a.test /admin Prefix web']), older!)
    t.deepEqual(responses(await planWith(newer!, documentOf(), other), 'a.test/admin'), ['shop/api'])
  }
})

test('bug: an Ingress that redirects is warned that its login and WAF do not apply, and its route has neither', async (t) => {
  const guards = { ...basic('users'), 'enable-modsecurity': 'true', 'denylist-source-range': '10.0.0.0/8' }
  const pattern = annotated(ingress('shop/all', 3, ['a.test /(.*)/?x? ImplementationSpecific web']), {
    'use-regex': 'true',
  })
  const result = await planWith({ ...guards, 'permanent-redirect': 'https://b.test/' }, documentOf(), pattern)
  const { routes } = result.document.listeners[0]!
  t.like(routes[0], {
    redirect: { status: 301 },
    access: { denySources: ['10.0.0.0/8'] },
    auth: undefined,
    waf: undefined,
  })
  t.deepEqual(idleRouteFields(result.document), [])
  for (const field of ['auth', 'waf'])
    t.regex(JSON.stringify(result.outcomes), new RegExp(`\`${field}\` has no effect`))
})
