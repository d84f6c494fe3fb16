/** Routing by server name: the lookup tables must agree with a linear search of the routes. */
import test from 'ava'
import * as fc from 'fast-check'
import { noRoute } from './matcher.ts'
import { ServerNames } from './server-names.ts'

const plan = (hosts: readonly string[]): { exactHosts: string[]; hostSuffixes: string[] } => ({
  exactHosts: hosts.filter((host) => !host.startsWith('*.')),
  hostSuffixes: hosts.filter((host) => host.startsWith('*.')).map((host) => host.slice(1)),
})

test('the first route in order decides, whether it names the host or has a wildcard for it', (t) => {
  const names = new ServerNames(
    [['*.shop.test', 'a.test'], ['b.shop.test', 'shop.test'], ['*.test'], ['a.test']].map(plan),
  )
  t.deepEqual(
    ['b.shop.test', 'x.y.shop.test', 'shop.test', 'a.test', 'c.test', 'test', '', '.test', 'b.shop.test.'].map((name) =>
      names.find(name),
    ),
    [0, 0, 1, 0, 2, noRoute, noRoute, noRoute, noRoute],
  )
})

test('the lookup agrees with a linear search of the routes', async (t) => {
  const label = fc.constantFrom('a', 'b', 'aa')
  const name = fc.array(label, { minLength: 1, maxLength: 4 }).map((labels) => labels.join('.'))
  const host = fc.tuple(fc.boolean(), name).map(([wild, text]) => (wild ? `*.${text}` : text))
  await fc.assert(
    fc.property(fc.array(fc.array(host, { maxLength: 3 }), { maxLength: 8 }), name, (routes, asked) => {
      const plans = routes.map(plan)
      const first = plans.findIndex(
        ({ exactHosts, hostSuffixes }) =>
          exactHosts.includes(asked) || hostSuffixes.some((suffix) => asked.endsWith(suffix)),
      )
      return new ServerNames(plans).find(asked) === first
    }),
    { numRuns: 1000 },
  )
  t.pass()
})
