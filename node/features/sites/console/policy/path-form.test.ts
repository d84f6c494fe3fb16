import test from 'ava'
import type { SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import { bytesOf, changeOf, durationOf, type PathValues, rowsOf, sizeText, valuesOf } from './path-form.ts'

const hooks = { path: '/Hooks/', description: 'Payments', except: ['maintenance' as const] }
const site: SitePolicy = { name: 'shop', hosts: ['shop.test'], maxRequestBodyBytes: 1024, paths: [hooks] }

function changed(entry: SitePolicy, fields: Partial<PathValues>) {
  const row = rowsOf(entry, undefined)[0]!
  const old = valuesOf(row, entry, null)
  const values = { ...old, ...fields }
  return changeOf({ site: entry, row, old, values, policy: row.policy!, hasRoutes: true, hasRouteLimit: false })
}

test('a higher limit gets its exception, which goes with the limit, and other settings stay', (t) => {
  const { entry, routes } = changed(site, { limit: '2 MB' })
  t.deepEqual(entry.paths, [{ ...hooks, maxRequestBodyBytes: 2 ** 21, except: ['maintenance', 'maxRequestBodyBytes'] }])
  t.is(routes, undefined)
  t.deepEqual(changed(entry, { limit: '' }).entry, site)
  t.deepEqual(changed(entry, { limit: '1k' }).entry.paths, [{ ...hooks, maxRequestBodyBytes: 1024 }])
})

test('clients change the stored spelling of a path, and can be removed again', (t) => {
  const { entry } = changed(site, { allow: '192.0.2.7' })
  t.like(entry.paths, [{ ...hooks, access: { allowSources: ['192.0.2.7'] } }])
  t.deepEqual(changed(entry, { allow: '' }).entry, site)
})

test('sizes and durations are read as people type them', (t) => {
  t.deepEqual(['500', '64k', '1.5 MB', '1GiB', '0', 'big'].map(bytesOf), [
    500,
    65_536,
    1_572_864,
    2 ** 30,
    undefined,
    undefined,
  ])
  t.deepEqual([1_000_000, 2 ** 21].map(sizeText), ['1000000 B', '2 MiB'])
  t.deepEqual(['90', '5 min', '250ms', '0s'].map(durationOf), ['90s', '5m', '250ms', undefined])
})
