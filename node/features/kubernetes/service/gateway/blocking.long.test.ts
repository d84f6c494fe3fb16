import test from 'ava'
import { documentOf } from '../plan/testing/plans.ts'
import { gateway, planOf, route, targetsOf, unknownGuard } from './testing/objects.ts'

for (const namespace of ['shop', 'blog'])
  test(`an invalid rule without room in the configuration does not fall through to a route of ${namespace}`, async (t) => {
    const objects = [
      gateway([{ allowedRoutes: { namespaces: { from: 'All' } } }]),
      route('HTTPRoute', `${namespace}/open`, `${namespace}/web`),
      route('HTTPRoute', 'shop/guarded', '', { day: 2, hostnames: ['a.test'], rules: [unknownGuard, {}] }),
    ]
    for (const [room, otherHost] of [
      [2, `${namespace}/web`],
      [1, '404'],
    ] as const) {
      const listeners = [10_000, 10_000 - room].map((length, at) => ({
        name: `full${at}`,
        address: '127.0.0.1',
        port: 8000 + at,
        routes: Array.from({ length }, (_, i) => ({ name: `r${i}`, hosts: [`h${i}.test`], respond: {} })),
      }))
      const { document, outcomes } = await planOf(objects, { document: documentOf({}, { listeners }) })
      const managed = { ...document, listeners: document.listeners.filter(({ managedBy }) => managedBy !== undefined) }
      t.deepEqual(targetsOf({ document: managed, outcomes }, 'a.test', 'b.test'), ['500', otherHost])
      t.is(outcomes.at(-1)!.state, 'refused')
      t.deepEqual((await planOf(objects, { document })).document.listeners.slice(2), managed.listeners)
    }
  })
