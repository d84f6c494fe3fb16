import test from 'ava'
import { reviewAnnotations } from './annotations.ts'
import { annotated, ingress, planIngresses, routesOf, summary } from '../plan/testing/plans.ts'

function verdictOf(values: Record<string, string>, family: 4 | 6 = 4): string {
  const { canary, guards, ignored } = reviewAnnotations(annotated(ingress('shop/a', 1, []), values), family)
  if (canary !== undefined) return 'canary'
  return guards.length > 0 ? 'blocked' : ignored.length > 0 ? 'reported' : 'silent'
}

test('a canary without a weight gets no requests, and an ignored annotation is reported', async (t) => {
  const result = await planIngresses([
    annotated(ingress('shop/canary', 1, ['a.example / Prefix api']), { canary: 'true' }),
    annotated(ingress('shop/main', 2, ['a.example / Prefix web']), {
      'alb.ingress.kubernetes.io/ssl-policy': 'modern',
    }),
  ])
  t.deepEqual(routesOf(result), ['a.example / web'])
  t.regex(summary(result).join(), /^canary served .*,main partial .* no effect: .*ssl-policy$/)
})

test('a canary is recognized under a custom annotation prefix', (t) => {
  t.is(verdictOf({ 'lb.example/canary': 'true', 'lb.example/canary-weight': '10' }), 'canary')
  t.is(verdictOf({ 'team.example/canary': 'true' }), 'silent')
})

test('an annotation that is off is reported, unless its feature is off anyway', (t) => {
  const changed = { 'ssl-redirect': 'false', 'proxy-buffering': 'off', 'proxy-body-size': '0' }
  for (const [name, value] of Object.entries({ ...changed, 'kubernetes.io/ingress.allow-http': 'false' }))
    t.is(verdictOf({ [name]: value }), 'reported', name)
  for (const name of ['canary', 'use-regex', 'enable-cors', 'enable-modsecurity', 'enable-global-auth'])
    t.is(verdictOf({ [name]: 'false' }), 'silent', name)
})

test('CORS and TLS settings are not taken for guards', (t) => {
  t.is(verdictOf({ 'enable-cors': 'true', 'cors-allow-methods': 'GET, PUT' }), 'reported')
  t.is(verdictOf({ 'alb.ingress.kubernetes.io/ssl-policy': 'modern' }), 'reported')
})

test('an allow list blocks unless it has every address of the family of the VIP', (t) => {
  t.is(verdictOf({ 'whitelist-source-range': '10.0.0.0/8, 0.0.0.0/0' }), 'silent')
  t.is(verdictOf({ 'whitelist-source-range': '0.0.0.0/0' }, 6), 'blocked')
  for (const value of ['', 'none', '10.0.0.0/0x']) t.is(verdictOf({ 'allowlist-source-range': value }), 'blocked')
  t.is(verdictOf({ 'denylist-source-range': '0.0.0.0/0' }), 'blocked')
})

test('a snippet blocks unless it only sets response headers or timeouts', (t) => {
  t.is(verdictOf({ 'configuration-snippet': 'more_set_headers "X-A: b; c";\n# deny all;' }), 'reported')
  t.is(verdictOf({ 'configuration-snippet': 'add_header X-A b; deny all;' }), 'blocked')
})
