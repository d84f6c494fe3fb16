/** The same servers behave the same as a site's `servers` and as a declared pool that the site names. */
import test from 'ava'
import * as fc from 'fast-check'
import { inputCount } from '../../../testing/input-count.ts'
import { atOnce } from '../../base/slices/steps.ts'
import { storedForm } from '../format/migrate.ts'
import { newerFields } from '../levels.ts'
import { readStored } from '../load.ts'
import { canonicalText } from '../schema/canonical.ts'
import { expandedOf, revisionOf } from '../testing/revisions.ts'
import { validateInput } from '../typed.ts'
import { asTyped } from '../validate.ts'
import { without } from '../values/fields.ts'
import { webDefaultFields } from '../values/web-default-fields.ts'
import { withFullSettings } from './full-settings.ts'
import { fieldInSite } from './own-pools.ts'
import { withWebDefaults } from './web-defaults.ts'
import { withExpandedEdits } from './write-back.ts'

const runs = { numRuns: inputCount(1000), seed: Number(process.env['HAECHI_SEED'] ?? 1) }
const members = [{ name: 'a', address: '10.0.0.21', port: 8080 }]
const shop = { name: 'shop', hosts: ['shop.example.com'] }

function read(value: object) {
  const result = validateInput(value)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const poolIn = (document) => expandedOf(document).pools.find(({ name }) => name === 'app')!
const behaviourOf = (document) => without(poolIn(document), 'clear')

/** Each field is left out, has the schema's default, has the default of a site, or has another value. */
const some = (fields: Record<string, unknown[] | fc.Arbitrary<unknown>>) =>
  fc.record(
    Object.fromEntries(
      Object.entries(fields).map(([name, values]) => [
        name,
        Array.isArray(values) ? fc.constantFrom(...values) : values,
      ]),
    ),
    { requiredKeys: [], noNullPrototype: true },
  )
const timing = { interval: ['2s', '5s'], timeout: ['1s', '2s', '5s', '9s'], downInterval: ['1s', '3s'], fall: [3, 2] }
const page = { path: ['/', '/healthz'], host: ['', 'app01'], expectStatus: ['200-399', '200-499', '204'] }
const settings = some({
  healthCheck: fc.oneof(
    some({ ...timing, ...page, connectTimeout: ['500ms'] }),
    some({ ...timing, type: ['tcp', 'none', 'redis'], port: [9000] }),
    some({ ...timing, send: ['PING'] }),
  ),
  passiveHealth: some({
    failures: [5, 10, 2],
    minimumClients: [1, 3],
    maxEjected: [50, 10],
    ejectionTime: ['30s', '1m'],
    maxEjectionTime: ['5m', '1m'],
  }),
  retries: [0, 2, 3],
  retryDelay: ['1s', '100ms'],
  serveWhenSlow: [true, false],
  abortOnClose: [true, false],
  connectTimeout: ['5s', '1s'],
  balance: ['round-robin', 'least-connections'],
  persistence: [{ type: 'cookie' }],
  tls: [{}, { enabled: false }, { applyToChecks: false }],
})
const rewrite = some({ rewrite: [{ host: 'app01.internal' }, { prefix: '/app/' }] })
const spellings = fc.tuple(settings, rewrite, fc.boolean()).map(([pool, route, isPath]) => {
  const siteWith = (target: object) =>
    isPath ? { ...shop, paths: [{ path: '/api', ...route, ...target }] } : { ...shop, ...route, ...target }
  const inSite = Object.fromEntries(Object.entries(pool).map(([field, value]) => [fieldInSite(field), value]))
  return {
    own: read({ sites: [siteWith({ servers: members, poolName: 'app', ...inSite })] }),
    named: read({ pools: [{ name: 'app', members, ...pool }], sites: [siteWith({ pool: 'app' })] }),
  }
})

test('any settings give the same pool in both spellings, also after an export and a round trip by the API', (t) => {
  void fc.assert(
    fc.property(spellings, ({ own, named }) => {
      t.deepEqual(behaviourOf(named), behaviourOf(own))
      for (const sent of [named, asTyped(named)]) t.deepEqual(read(sent), named)
    }),
    runs,
  )
})

test('the full form states the check, retries and timeouts, and applying it changes no pool', (t) => {
  void fc.assert(
    fc.property(spellings, ({ own, named }) => {
      const [ofOwn, ofNamed] = [own, named].map((document) => withFullSettings(revisionOf(document).expansion))
      const { healthCheck, retries, retryDelay, connectTimeout } = poolIn(own)
      const [site] = ofOwn.sites
      t.like(site.paths?.[0] ?? site, { healthCheck, [fieldInSite('retries')]: retries, retryDelay, connectTimeout })
      t.like(ofNamed.pools[0], { healthCheck, retries, retryDelay, connectTimeout })
      for (const full of [ofOwn, ofNamed]) t.deepEqual(behaviourOf(read(full)), behaviourOf(own))
    }),
    runs,
  )
})

test('an edit of the pool that the console shows has exactly that effect in both spellings', (t) => {
  const plain = read({ pools: [{ name: 'app', members }] }).pools[0]
  const wantedPools = fc.oneof(
    spellings.map(({ own }) => poolIn(own)),
    fc.constant(plain),
  )
  void fc.assert(
    fc.property(spellings, wantedPools, ({ own, named }, wanted) => {
      for (const document of [own, named]) {
        const { expansion, expanded } = revisionOf(document)
        const { clear } = poolIn(document)
        const edit = withExpandedEdits(expansion, { ...expanded, pools: [{ ...wanted, ...(clear && { clear }) }] })
        t.deepEqual(behaviourOf(read(edit.document)), wanted)
      }
    }),
    runs,
  )
})

const named = { pools: [{ name: 'app', members }], sites: [{ ...shop, pool: 'app' }] }

test('a pool that was stored before a site named it gets the defaults, and a new member stores none of them', (t) => {
  const { pools } = read({ pools: named.pools })
  const document = read({ ...named, pools })
  const healthCheck = { type: 'http', host: 'shop.example.com', interval: '2s', timeout: '5s', connectTimeout: '2s' }
  t.like(poolIn(document), { healthCheck, retries: 3, retryDelay: '1s', passiveHealth: { failures: 10 } })
  const { expansion, expanded } = revisionOf(document)
  const more = [...pools[0].members, { ...pools[0].members[0], name: 'b', port: 8081 }]
  const edit = withExpandedEdits(expansion, { ...expanded, pools: [{ ...poolIn(document), members: more }] })
  t.deepEqual(edit.document.pools, [{ ...pools[0], members: more }])
})

test('the servers of a canary get the defaults of the declared pool that they stand beside', (t) => {
  const canary = { servers: members, percent: 10 }
  const [pool, next] = expandedOf(read({ ...named, sites: [{ ...named.sites[0], canary }] })).pools
  t.deepEqual({ ...next, name: 'app' }, pool)
})

test('the front page of one site does not decide on servers that others use too', (t) => {
  const other = { name: 'blog', hosts: ['blog.example.com'], pool: 'app' }
  const listener = { name: 'old', address: '10.0.0.1', port: 8000 }
  const maps = [{ name: 'hosts', key: '$host', entries: [{ exact: 'a.example.com', value: 'app' }] }]
  for (const more of [
    { sites: [...named.sites, other] },
    { listeners: [{ ...listener, pool: 'app' }] },
    { maps, listeners: [{ ...listener, routes: [{ name: 'mapped', poolMap: 'hosts' }] }] },
  ])
    t.like(poolIn(read({ ...named, ...more })), { healthCheck: { type: 'tcp' }, retryDelay: '1s' })
})

test('a pool that no site names, or that also serves another protocol, stays as it is stored', (t) => {
  const listeners = [{ name: 'raw', address: '10.0.0.1', port: 8000, protocol: 'tcp', pool: 'app' }]
  for (const value of [
    { ...named, listeners },
    { ...named, sites: [{ ...shop, servers: members }] },
  ]) {
    const document = read(value)
    t.is(poolIn(document), document.pools[0])
  }
})

test('defaults that a setting excludes are left out, so the pool stays valid', (t) => {
  const cases = [
    [{ balance: 'single-active' }, { passiveHealth: undefined, serveWhenSlow: undefined }],
    [{ healthCheck: { type: 'redis', role: 'primary' } }, { serveWhenSlow: undefined }],
    [{ passiveHealth: { ejectionTime: '2m' } }, { passiveHealth: { maxEjectionTime: '2m' } }],
  ]
  for (const [pool, expected] of cases)
    t.like(poolIn(read({ ...named, pools: [{ ...named.pools[0], ...pool }] })), expected)
})

test('a pool can clear each field that gets a default', (t) => {
  const pool = read({ pools: [{ name: 'app', members, tls: {} }] }).pools[0]
  const filled = withWebDefaults({ name: 'app', members: pool.members, tls: pool.tls }, { host: 'a', path: '/b' })
  t.notDeepEqual(filled, pool)
  for (const clear of [['all'], webDefaultFields])
    t.deepEqual(behaviourOf(read({ ...named, pools: [{ ...pool, clear }] })), pool)
})

test('a pool that 0.8.0 has stored keeps its effect, and files get the defaults when the upgrade is finished', (t) => {
  const document = read(named)
  const loaded = (stored: object) => atOnce(readStored(canonicalText(stored))).document
  const old = loaded(document)
  t.deepEqual(behaviourOf(old), document.pools[0])
  t.deepEqual(newerFields(old, 11), [])
  t.deepEqual(newerFields({ ...old, sites: [] }, 11), [], 'the site can be removed during the upgrade')
  for (const one of [old, document]) t.is(canonicalText(storedForm(one, true)), canonicalText(document))
  for (const one of [old, document]) t.deepEqual(loaded(storedForm(one, false)), one)
})
