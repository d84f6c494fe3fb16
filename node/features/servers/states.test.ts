/** The states of servers, for every kind of member. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { canServe } from '../../changes/effects/pool-availability.ts'
import { withServerOverrides } from '../../changes/effects/server-overrides.ts'
import { resultKey } from '../../config/rules/discovery.ts'
import { dnsKey } from '../../config/rules/dns.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateInput } from '../../config/typed.ts'
import type { PoolView } from '../../observe/schemas.ts'
import { ActiveMembers } from '../../traffic/discovery/active-members.ts'
import { serversRules } from './rules.ts'
import { serverViews } from './views.ts'
import { effectiveOf, revisionOf } from '../../config/testing/revisions.ts'

const read = validateInput({
  pools: [
    { name: 'fixed', members: ['10.0.0.1:80', { name: 'off', address: '10.0.0.1:81', state: 'disabled' }] },
    { name: 'named', members: ['app.test.:80'] },
    { name: 'found', discover: [{ name: 'own', type: 'registration' }] },
    { name: 'other', members: ['10.0.0.10:80'] },
  ],
})
if (!read.ok) throw new Error(JSON.stringify(read.problems))
const base = read.document
const resultOf = (port: number, ...addresses: string[]) => ({
  endpoints: addresses.map((address) => ({ address, port, weight: 1, priority: 0 })),
  error: '',
})
const discovery = new Map([
  [dnsKey('app.test.'), resultOf(0, '10.0.0.1', '10.0.0.2')],
  [resultKey('found', base.pools[2]!.discover![0]!), resultOf(80, '10.0.0.1')],
])
const draining = (address: string): ConfigurationDocument => ({ ...base, servers: [{ address, state: 'drain' }] })
const newMembers = () => new ActiveMembers({ log: () => {}, healthOf: () => 'up' })
const statesIn = ({ pools }: ConfigurationDocument) =>
  pools.map(({ members }) => members.map(({ state }) => state).join())
const expansion = newMembers().view(effectiveOf(base), discovery)
const live = expansion.document.pools.map(({ name, members }) => ({
  name,
  members: members.map((member) => ({ ...member, health: 'up', active: 1 })),
  discovery: expansion.sources.get(name),
})) as unknown as PoolView[]

test('a drained address covers members that are discovered later, and a disabled member stays disabled', (t) => {
  const [members, document] = [newMembers(), draining('10.0.0.1')]
  members.update(effectiveOf(document), new Map())
  t.deepEqual(statesIn(members.update(effectiveOf(document), discovery)), [
    'drain,disabled',
    'drain,enabled',
    'drain',
    'enabled',
  ])
  t.deepEqual(statesIn(members.update(effectiveOf(base), discovery)), [
    'enabled,disabled',
    'enabled,enabled',
    'enabled',
    'enabled',
  ])
})

test('a drained DNS name covers its addresses in all pools', (t) => {
  const document = draining('app.test')
  t.deepEqual(statesIn(newMembers().update(effectiveOf(document), discovery)), [
    'drain,disabled',
    'drain,drain',
    'drain',
    'enabled',
  ])
  t.like(atOnce(serverViews({ active: revisionOf(document), discovery }, live)), [
    { address: 'app.test', state: 'drain', active: 5 },
    { address: '10.0.0.1', state: 'drain', active: 4, hostNames: ['app.test'] },
    { address: '10.0.0.2', state: 'drain' },
    { address: '10.0.0.10', state: 'enabled' },
  ])
})

test('a member that is kept until its source responds is drained too', (t) => {
  const members = newMembers()
  members.update(effectiveOf(base), discovery)
  t.is(statesIn(members.update(effectiveOf(draining('10.0.0.1')), new Map()))[2], 'drain')
})

test('a later revision rebuilds no pool of a drained server', (t) => {
  const [first, second] = [0, 1].map(() => newMembers().update(effectiveOf(draining('10.0.0.1')), discovery).pools)
  for (const [at, pool] of first!.entries()) t.is(second![at], pool)
})

test('the review sees that a drain takes the last discovered member of a pool', (t) => {
  const { pools } = withServerOverrides(revisionOf(draining('10.0.0.1')), discovery, live).expanded
  t.deepEqual(
    pools.map((pool, at) => canServe(pool, base.pools[at], live[at])),
    [false, true, false, true],
  )
})

test('two spellings of one server and SRV names are refused, and an unused name gets a warning', (t) => {
  for (const addresses of [
    ['2001:db8::1', '[2001:DB8:0::1]'],
    ['a.test', 'A.test.'],
    ['a.test', '_http._tcp.a.test'],
  ]) {
    const servers = addresses.map((address) => ({ address, state: 'drain' }))
    t.like(validateInput({ servers }), { problems: [{ field: '/servers/1/address' }] })
  }
  t.deepEqual(
    ['app.test', 'typo.test'].map((name) => serversRules.warnings!(draining(name)).length),
    [0, 1],
  )
})

const [past, future] = ['2020-01-01T09:00:00+09:00', '2999-01-01T00:00:00Z']
const withPool = (at: number, change: object): ConfigurationDocument => ({
  ...base,
  pools: base.pools.with(at, { ...base.pools[at]!, ...change }),
})
const withDeadline: Record<string, (entry: object) => ConfigurationDocument> = {
  '/servers/0': (entry) => ({ ...base, servers: [{ address: 'app.test', state: 'drain', ...entry }] }),
  '/pools/3/members/0': (entry) => withPool(3, { members: [{ ...base.pools[3]!.members[0], ...entry }] }),
  '/pools/1/members/0': (entry) => withPool(1, { members: [{ ...base.pools[1]!.members[0], ...entry }] }),
  '/pools/2/discover/0': (entry) => withPool(2, { discover: [{ ...base.pools[2]!.discover![0], ...entry }] }),
  '/pools/2/discover/0/overrides/0': (entry) =>
    withPool(2, { discover: [{ ...base.pools[2]!.discover![0], overrides: [{ name: 'own@10.0.0.1:80', ...entry }] }] }),
}

for (const [field, documentWith] of Object.entries(withDeadline))
  test(`${field} drains until its deadline, is disabled after it, and has none in another state`, (t) => {
    const states = (entry: object) => statesIn(newMembers().update(effectiveOf(documentWith(entry)), discovery))
    t.notDeepEqual(states({ state: 'drain' }), states({ state: 'disabled' }))
    t.deepEqual(states({ state: 'drain', disableAt: future }), states({ state: 'drain' }))
    t.deepEqual(states({ state: 'drain', disableAt: past }), states({ state: 'disabled' }))
    t.true(validateInput(documentWith({ state: 'drain', disableAt: past })).ok)
    for (const entry of [
      { state: 'disabled', disableAt: past },
      ...['2027-02-30T00:00:00Z', '2027-06-30T22:00:00', '30m'].map((disableAt) => ({ state: 'drain', disableAt })),
    ])
      t.like(validateInput(documentWith(entry)), { problems: [{ field: `${field}/disableAt` }] })
  })

test('a deadline that passes asks for an update, which disables the member', async (t) => {
  const document = withDeadline['/pools/3/members/0']!({
    state: 'drain',
    disableAt: new Date(Date.now() + 900).toISOString(),
  })
  const { promise, resolve } = Promise.withResolvers<void>()
  const members = new ActiveMembers({ log: () => {}, healthOf: () => 'up', onDeadline: resolve })
  members.update(effectiveOf(document), discovery)
  const keepAlive = setInterval(() => {}, 1000)
  await promise
  clearInterval(keepAlive)
  t.is(statesIn(members.update(effectiveOf(document), discovery))[3], 'disabled')
  t.is(statesIn(members.view(effectiveOf(document), discovery).document)[3], 'disabled')
})
