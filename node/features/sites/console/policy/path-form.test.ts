import test from 'ava'
import type { SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import { bytesOf, changeOf, durationOf, type PathValues, removalOf, sizeText, valuesOf } from './path-form.ts'

const hooks = { path: '/Hooks/', description: 'Payments', except: ['maintenance' as const] }
const site: SitePolicy = { name: 'shop', hosts: ['shop.test'], maxRequestBodyBytes: 1024, paths: [hooks] }

function changed(entry: SitePolicy, fields: Partial<PathValues>) {
  const part = entry.paths![0]!
  const old = valuesOf(part)
  return changeOf({ site: entry, part, old, values: { ...old, ...fields }, hasTargets: true })
}

test('a higher limit gets its exception, which goes with the limit, and other settings stay', (t) => {
  const { entry, targets } = changed(site, { limit: '2 MB' })
  t.deepEqual(entry.paths, [{ ...hooks, maxRequestBodyBytes: 2 ** 21, except: ['maintenance', 'maxRequestBodyBytes'] }])
  t.deepEqual(targets, { pathLimits: { path: '/Hooks/', maxRequestBodyBytes: 2 ** 21 } })
  t.deepEqual(changed(entry, { limit: '' }).entry, site)
  t.deepEqual(changed(entry, { limit: '1k' }).entry.paths, [{ ...hooks, maxRequestBodyBytes: 1024 }])
})

test('clients change the stored spelling of a path, and can be removed again', (t) => {
  const { entry } = changed(site, { allow: '192.0.2.7' })
  t.like(entry.paths, [{ ...hooks, access: { allowSources: ['192.0.2.7'] } }])
  t.deepEqual(changed(entry, { allow: '' }).entry, site)
})

test('an edit of one path keeps the exception with which another raises the limit of its listener', (t) => {
  const upload = { path: '/upload', maxRequestBodyBytes: 4096, except: ['maxRequestBodyBytes' as const] }
  const { entry } = changed({ name: 'shop', hosts: ['shop.test'], paths: [hooks, upload] }, { allow: '192.0.2.7' })
  t.is(entry.paths![1], upload)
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

const match = { methods: ['POST'], headers: [{ name: 'X-Beta', not: false }], cookies: [], query: [], sources: [] }
const member = { name: 'large', address: '192.0.2.1', port: 80, weight: 3, state: 'enabled' as const }
const posts = { path: '/api', match, servers: [member], priority: 'low' as const }
const plain = { path: '/api', pool: 'api' }
const twins: SitePolicy = { name: 'shop', hosts: ['shop.test'], paths: [posts, plain] }

test('an edit of a path with conditions keeps them, its other fields, and the path without them', (t) => {
  const { entry, targets } = changed(twins, { target: '192.0.2.1:80 192.0.2.2:80', timeout: '5m' })
  t.is(targets, undefined)
  t.deepEqual(entry.paths, [{ ...posts, servers: [member, '192.0.2.2:80'], timeouts: { serverIdle: '5m' } }, plain])
})

test('the removal of a path leaves the other entries for its text', (t) => {
  t.deepEqual(removalOf(twins, posts, true), { entry: { ...twins, paths: [plain] }, targets: undefined })
  t.deepEqual(removalOf(twins, plain, true), {
    entry: { ...twins, paths: [posts] },
    targets: { removeRules: ['/api'] },
  })
})

test('files and a fixed response are written into the entry, and keep the fields that the editor lacks', (t) => {
  const docs = { path: '/docs', static: { archive: 'docs', fallback: '/index.html' } }
  const entry = { ...site, paths: [docs] } as SitePolicy
  t.deepEqual(changed(entry, { target: 'manual' }).entry.paths, [
    { ...docs, static: { ...docs.static, archive: 'manual' } },
  ])
  t.deepEqual(changed(entry, { kind: 'respond', target: '410', body: 'Gone' }), {
    entry: { ...site, paths: [{ path: '/docs', respond: { status: 410, body: 'Gone' } }] },
    targets: undefined,
  })
})
