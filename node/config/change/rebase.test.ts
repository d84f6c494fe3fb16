import test from 'ava'
import * as fc from 'fast-check'
import { carriedOver } from './rebase.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { validateDocument } from '../validate.ts'

/** A document with pools of these names and ports. */
function document(pools: Readonly<Record<string, number>>, more: object = {}): ConfigurationDocument {
  const result = validateDocument({
    haechi: 1,
    pools: Object.entries(pools).map(([name, port]) => ({
      name,
      members: [{ name: 'a', address: '192.0.2.1', port }],
    })),
    ...more,
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

test('changes to different objects are merged, and changes to the same object conflict', (t) => {
  const base = document({ web: 80, shop: 81 })
  t.deepEqual(carriedOver(base, document({ web: 8080, shop: 81 }), document({ web: 80, shop: 8181, api: 82 })), {
    ok: true,
    document: document({ web: 8080, shop: 8181, api: 82 }),
  })
  t.deepEqual(carriedOver(base, document({ web: 8080, shop: 81 }), document({ web: 9090, shop: 81 })), {
    ok: false,
    touched: ['pools/web'],
  })
  t.deepEqual(
    carriedOver(base, document({ shop: 81 }), document({ web: 9090, shop: 81 })),
    { ok: false, touched: ['pools/web'] },
    'removed here, changed there',
  )
  t.deepEqual(
    carriedOver(base, document({ shop: 81 }), document({ shop: 81 })),
    { ok: true, document: document({ shop: 81 }) },
    'both have done the same',
  )
  const wish = { failover: { preempt: true } }
  t.deepEqual(carriedOver(base, document({ web: 80, shop: 81 }, wish), document({ web: 81, shop: 81 })), {
    ok: true,
    document: document({ web: 81, shop: 81 }, wish),
  })
})

test('property: if one side is unchanged, the result equals the other side', async (t) => {
  const any = fc
    .dictionary(fc.constantFrom('a', 'b', 'c', 'd'), fc.integer({ min: 1, max: 3 }))
    .map((pools) => document({ ...pools }))
  await fc.assert(
    fc.property(any, any, (base, other) => {
      const names = (carried: ReturnType<typeof carriedOver>) =>
        carried.ok ? carried.document.pools.map((pool) => JSON.stringify(pool)).toSorted() : []
      t.deepEqual(carriedOver(base, base, other), { ok: true, document: other })
      t.deepEqual(names(carriedOver(base, other, base)), other.pools.map((pool) => JSON.stringify(pool)).toSorted())
    }),
  )
})

test('new routes of one listener conflict only if they can have a host in common', (t) => {
  const site = (...routes: object[]) =>
    document({ web: 80 }, { listeners: [{ name: 'l', address: '127.0.0.1', port: 80, pool: 'web', routes }] })
  const merges = (mine: string[], theirs: string[]): boolean =>
    carriedOver(site(), site({ name: 'a', hosts: mine, pool: 'web' }), site({ name: 'b', hosts: theirs, pool: 'web' }))
      .ok
  t.true(merges(['a.test'], ['b.test', '*.a.test']))
  for (const hosts of [['a.test'], ['*.test'], []]) {
    t.false(merges(['a.test'], hosts))
    t.false(merges(hosts, ['a.test']))
  }
})

test('removing the last access list keeps one that the other side has added', (t) => {
  const lists = (...names: string[]) => document({}, { accessLists: names.map((name) => ({ name })) })
  t.deepEqual(carriedOver(lists('a'), document({}), lists('a', 'b')), { ok: true, document: lists('b') })
})
