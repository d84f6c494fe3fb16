import test from 'ava'
import type { Ingress } from '../model/objects.ts'
import { annotated, backend, ingress, planIngresses, responses, routesOf, summary } from '../plan/testing/plans.ts'

const auth = { 'auth-url': 'https://auth.example/check' }
const open = ingress('shop/open', 1, ['a.example / Prefix web'])
const guarded = (rule: string, more: Record<string, string> = {}): Ingress =>
  annotated(ingress('shop/admin', 8, [`a.example ${rule} api`]), { ...auth, ...more })

/** Those of `paths` on a.example that get 403. */
async function blockedOf(ingresses: readonly Ingress[], paths: readonly string[]): Promise<string[]> {
  const result = await planIngresses(ingresses)
  return paths.filter((path) => responses(result, `a.example${path}`)[0] === '403')
}

/** Ingresses for other hosts that use this many routes. */
const fillers = (routes: number): Ingress[] =>
  Array.from({ length: Math.ceil(routes / 256) }, (_, at) => {
    const length = Math.min(256, routes - 256 * at)
    const rules = Array.from({ length }, (_, path) => `h${at}.example /${path || ''} Prefix web`)
    return ingress(`blog/filler${at}`, 2, rules)
  })

test('a guard annotation blocks its paths or its host, also if they were served before', async (t) => {
  const admin = (path: string): Ingress => ingress('shop/admin', 2, [`a.example ${path} Prefix api`])
  const before = await planIngresses([open, admin('/admin')])
  const routesWith = async (name: string, value: string, path = '/admin'): Promise<string> =>
    routesOf(await planIngresses([open, annotated(admin(path), { [name]: value })], before)).join()
  for (const name of ['auth-url', 'auth-type', 'whitelist-source-range', 'limit-rps', 'configuration-snippet'])
    t.is(await routesWith(name, 'x'), 'a.example /admin 403,a.example / web', name)
  t.is(await routesWith('auth-tls-secret', 'shop/ca'), 'a.example / 403')
  for (const path of ['/', '/admin/*', '/admin(/|$)(.*)'])
    t.is(await routesWith('auth-url', 'x', path), 'a.example / 403')
  t.is(await routesWith('whitelist-source-range', '0.0.0.0/0,::/0'), 'a.example /admin api,a.example / web')
})

test('a blocked path matches as in ingress-nginx, and in every letter case', async (t) => {
  const paths = ['/admin', '/ADMIN', '/Admin/x', '/admin.php', '/adm']
  t.deepEqual(await blockedOf([open, guarded('/admin Exact')], paths), paths.slice(0, 2))
  t.deepEqual(await blockedOf([open, guarded('/admin Prefix')], paths), paths.slice(0, 3))
  t.deepEqual(await blockedOf([open, guarded('/admin ImplementationSpecific')], paths), paths.slice(0, 4))
  t.deepEqual(await blockedOf([open, guarded('/a.b ImplementationSpecific')], ['/a.bc', '/axb']), ['/a.bc'])
})

test('a blocked path with escapes or non-ASCII text matches in the canonical form', async (t) => {
  const paths = ['/%ea%b4%80%eb%a6%ac:x', '/%EA%B4%80%EB%A6%AC%3Axy', '/%EA%B4%80']
  t.deepEqual(await blockedOf([open, guarded('/관리%3ax ImplementationSpecific')], paths), paths.slice(0, 2))
})

test('use-regex or rewrite-target on any Ingress of a host makes its blocked paths regular expressions', async (t) => {
  for (const regex of [{ 'use-regex': 'true' }, { 'rewrite-target': '/$2' }]) {
    const paths = ['/ADMINISTRATOR', '/shop']
    t.deepEqual(await blockedOf([annotated(open, regex), guarded('/admin Exact')], paths), ['/ADMINISTRATOR'])
    const api = ingress('shop/api', 2, ['a.example /api/v1 Prefix web'])
    const ingresses = [open, api, guarded('/api/(.*)/admin ImplementationSpecific', regex)]
    t.deepEqual(await blockedOf(ingresses, ['/API/v1/admin', '/api/v1/admin/x', '/api/v1/items', '/']), [
      '/API/v1/admin',
      '/api/v1/admin/x',
    ])
  }
})

test('a regular expression that Haechi cannot compile blocks the host', async (t) => {
  const result = await planIngresses([open, guarded('/(?!public) ImplementationSpecific', { 'use-regex': 'true' })])
  t.deepEqual(routesOf(result), ['a.example / 403'])
  t.regex(summary(result)[0]!, /^open partial .* could get requests for the blocked Ingress shop\/admin$/)
})

test('a longer open path stays served below a blocked one', async (t) => {
  const hooks = ingress('shop/hooks', 2, ['a.example /hooks Prefix web'])
  t.deepEqual(await blockedOf([hooks, guarded('/ ImplementationSpecific')], ['/hooks/1', '/x']), ['/x'])
})

test('a blocked wildcard also covers the copies that isolate a host from other namespaces', async (t) => {
  const result = await planIngresses([
    ingress('shop/exact', 1, ['a.example /api Prefix api', '*.example / Prefix web']),
    annotated(ingress('shop/admin', 2, ['*.example /admin ImplementationSpecific api']), auth),
    ingress('blog/any', 3, ['- / Prefix web']),
  ])
  t.deepEqual(responses(result, 'a.example/Admin.php', 'a.example/x'), ['403', 'shop/web'])
})

test('a second plan with 403 routes changes nothing', async (t) => {
  const ingresses = [open, guarded('/admin ImplementationSpecific'), ingress('blog/any', 3, ['- / Prefix web'])]
  const result = await planIngresses(ingresses)
  t.deepEqual((await planIngresses(ingresses, result)).document, result.document)
})

test('at the route limit, a guard blocks its host instead of its paths', async (t) => {
  const result = await planIngresses([open, ...fillers(9999), guarded('/admin Prefix')])
  t.deepEqual(responses(result, 'a.example/admin', 'a.example/', 'h3.example/'), ['403', '403', 'blog/web'])
})

test('a guard without room for a 403 route does not fall through to a broader Ingress', async (t) => {
  const broad = ingress('shop/broad', 1, ['*.example / Prefix web', '- / Prefix web', 'b.example / Prefix web'], {
    defaultBackend: backend('web'),
  })
  const result = await planIngresses([broad, ...fillers(9994), guarded('/admin Prefix')])
  t.deepEqual(responses(result, 'a.example/admin', 'b.example/', 'h3.example/'), ['404', 'shop/web', 'blog/web'])
  t.regex(summary(result)[0]!, /^broad partial .* blocked Ingress shop\/admin/)
  t.regex(summary(result).at(-1)!, /^admin refused .* the 403 routes exceed a limit/)
})

test('a guard with more hosts than an Ingress may have does not fall through', async (t) => {
  const rules = Array.from({ length: 1100 }, (_, at) => `${at === 1099 ? 'a' : at}.example /admin Prefix api`)
  const result = await planIngresses([open, annotated(ingress('shop/admin', 2, rules), auth)])
  t.deepEqual(responses(result, 'a.example/admin'), ['404'])
})

test('a guard with a resource backend gets 403', async (t) => {
  const rules = [{ host: 'a.example', http: { paths: [{ path: '/admin', pathType: 'Prefix', backend: {} }] } }]
  const admin = annotated(ingress('shop/admin', 2, [], { rules }), auth)
  t.deepEqual(await blockedOf([open, admin], ['/admin', '/']), ['/admin'])
})
