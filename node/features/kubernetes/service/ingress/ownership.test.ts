import test from 'ava'
import type { Ingress } from '../model/objects.ts'
import { annotated, ingress, planIngresses, responses, routesOf, summary } from '../plan/testing/plans.ts'

test('an edit of an older Ingress takes no requests from a host of another namespace', async (t) => {
  const pay = ingress('shop/pay', 2, ['pay.example /api Prefix api'])
  const ingresses = [ingress('blog/old', 1, ['pay.example /login Prefix web', '- /login Prefix web']), pay]
  const result = await planIngresses(ingresses, await planIngresses([pay]))
  t.deepEqual(routesOf(result), ['pay.example /api api', 'pay.example default 404', '- /login web'])
  t.deepEqual((await planIngresses(ingresses, result)).document, result.document)
})

test('a namespace keeps its host when its Ingress is renamed, and loses it with its last rule', async (t) => {
  const waiting = ingress('blog/old', 1, ['pay.example / Prefix web'])
  const renamed = ingress('shop/renamed', 3, ['pay.example / Prefix api'])
  const pay = (service: string): Ingress => ingress('shop/pay', 2, [`pay.example / Prefix ${service}`])
  for (const first of [pay('web'), pay('missing'), annotated(pay('web'), { 'auth-type': 'basic' })]) {
    const before = await planIngresses([first])
    t.deepEqual(responses(await planIngresses([waiting, renamed], before), 'pay.example/'), ['shop/api'])
    t.deepEqual(responses(await planIngresses([waiting], before), 'pay.example/'), ['blog/web'])
  }
})

test('a new exact host takes no requests from the wildcard of another namespace', async (t) => {
  const wildcard = ingress('shop/all', 2, ['*.example / Prefix web'])
  const exact = ingress('blog/old', 1, ['pay.example / Prefix web', 'deep.pay.example / Prefix web'])
  const own = ingress('shop/own', 3, ['own.example / Prefix api'])
  const result = await planIngresses([wildcard, exact, own], await planIngresses([wildcard]))
  t.deepEqual(responses(result, 'pay.example/', 'deep.pay.example/', 'own.example/'), [
    'shop/web',
    'blog/web',
    'shop/api',
  ])
  t.regex(summary(result)[0]!, /^old partial .* host pay.example belongs to an Ingress in namespace shop$/)
})

test('an exact host that is served keeps its requests when another namespace adds a wildcard', async (t) => {
  const exact = ingress('blog/exact', 2, ['pay.example /api Prefix web'])
  const ingresses = [ingress('shop/all', 1, ['*.example / Prefix web']), exact]
  const result = await planIngresses(ingresses, await planIngresses([exact]))
  t.deepEqual(responses(result, 'pay.example/api', 'pay.example/', 'b.example/'), ['blog/web', '404', 'shop/web'])
  t.deepEqual((await planIngresses(ingresses, result)).document, result.document)
})

test('an older Ingress that grows does not push a served one over the route limit', async (t) => {
  const large = (key: string, day: number, length: number): Ingress =>
    ingress(
      key,
      day,
      Array.from({ length }, (_, at) => `h${day}.example /${at} Prefix web`),
    )
  const served = Array.from({ length: 39 }, (_, at) => large(`shop/i${at + 2}`, at + 2, 256))
  const before = await planIngresses([large('blog/old', 1, 1), ...served])
  const result = await planIngresses([large('blog/old', 1, 100), ...served], before)
  t.deepEqual(result.document, before.document)
  t.is(result.outcomes[0]!.state, 'outdated')
})
