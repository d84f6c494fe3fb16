import test from 'ava'
import { healthMessages } from '../../../messages/en/health.ts'
import { validateDocument } from '../../config/validate.ts'
import type { MemberHealth } from '../../observe/counters.ts'
import { Reach, type Verdict } from './reach.ts'

const result = validateDocument({
  vips: [
    { name: 'shop', address: '10.0.0.100' },
    { name: 'office', address: '10.0.0.101' },
  ],
  pools: [
    // Two nodes take a dead member down at most 3.2 s apart; another 1.5 s pass until they know of each other.
    {
      name: 'web',
      healthCheck: { type: 'tcp', interval: '1s', timeout: '1600ms', fall: 3 },
      members: [
        { name: 'a', address: '10.0.1.1', port: 80 },
        { name: 'b', address: '10.0.1.2', port: 80 },
      ],
    },
    {
      name: 'files',
      members: [
        { name: 'c', address: '10.0.1.3', port: 80 },
        { name: 'old', address: '10.0.1.4', port: 80, state: 'disabled' },
      ],
    },
    { name: 'copy', members: [{ name: 'd', address: '10.0.1.5', port: 80 }] },
  ],
  listeners: [
    {
      name: 'shop',
      vip: 'shop',
      port: 80,
      pool: 'web',
      routes: [{ name: 'files', paths: ['/files'], pool: 'files', mirror: { pool: 'copy' } }],
    },
    { name: 'office', vip: 'office', port: 80, pool: 'files' },
  ],
})
if (!result.ok) throw new Error(JSON.stringify(result.problems))
const { document } = result
const graceMs = 4700

/** The reasons for all VIPs, as one text. */
const look = (reach: Reach, ...seen: Parameters<Reach['look']>): string =>
  [...reach.look(...seen).values()].map(({ text }) => text).join('; ')

function sees(health: Partial<Record<'a' | 'b' | 'c' | 'd' | 'old', MemberHealth>>): Verdict[] {
  const pools = { a: 'web', b: 'web', c: 'files', old: 'files', d: 'copy' } as const
  return Object.entries(pools).map(([member, pool]) => ({
    pool,
    member,
    health: health[member as 'a'] ?? (member === 'old' ? 'disabled' : 'up'),
  }))
}

test('members that only this node cannot reach are reported once other nodes have had time to mark them down', (t) => {
  const reach = new Reach()
  const own = sees({ a: 'down', b: 'down', c: 'down' })
  t.is(look(reach, document, own, [sees({})], 1000), '')
  t.is(look(reach, document, own, [sees({})], 1000 + 3000), '')
  t.regex(
    look(reach, document, own, [sees({ a: 'down', c: 'down' })], 1000 + 10_000),
    /VIP shop .* unreachable from this node/,
  )
  t.is(look(reach, document, sees({ b: 'down', c: 'down' }), [sees({})], 12_000), '', 'one member of it is back')
  t.is(look(reach, document, own, [sees({})], 13_000), '', 'and the time begins anew')
})

test('unreachable members are not blamed on this node if no other node is known to reach them', (t) => {
  const reach = new Reach()
  const own = sees({ a: 'down', b: 'down', c: 'down', d: 'down' })
  for (let nowMs = 0; nowMs < 60_000; nowMs += 1000) {
    t.is(look(reach, document, own, [own, sees({ a: 'checking', b: 'down', c: 'down' })], nowMs), '')
    t.is(look(reach, document, own, [], nowMs), '')
  }
})

test('a VIP with one pool left loses only the other pool', (t) => {
  const reach = new Reach()
  const own = sees({ c: 'down' })
  look(reach, document, own, [sees({})], 0)
  t.regex(look(reach, document, own, [sees({})], 60_000), /VIP office/)
  const web = sees({ a: 'down', b: 'down' })
  look(reach, document, web, [sees({})], 60_000)
  t.is(look(reach, document, web, [sees({})], 120_000), '')
  t.deepEqual([...reach.lost], [['shop', ['web']]])
})

test("the delay before a report follows the health check's timing", (t) => {
  const only = { ...document, vips: [document.vips[0]!], listeners: [{ ...document.listeners[0]!, routes: [] }] }
  const reach = new Reach()
  const own = sees({ a: 'down', b: 'down' })
  look(reach, only, own, [sees({})], 0)
  t.is(look(reach, only, own, [sees({})], graceMs - 1), '')
  t.not(look(reach, only, own, [sees({})], graceMs), '')
})

test('members that give no connection are reported without the time that a check allows for the response', (t) => {
  const healthCheck = { ...document.pools[0]!.healthCheck, connectTimeout: '1s' }
  const pools = document.pools.with(0, { ...document.pools[0]!, healthCheck })
  const isLostAt = (lastProbeCoded: { code: string }, nowMs: number): boolean => {
    const reach = new Reach()
    const own = sees({ a: 'down', b: 'down' }).map((verdict) => ({ ...verdict, lastProbeCoded }))
    for (const atMs of [0, nowMs]) reach.look({ ...document, pools }, own, [sees({})], atMs)
    return reach.lost.size > 0
  }
  const [silent, late] = [healthMessages.connectTimeout({ ms: 1000 }), healthMessages.responseTimeout({ ms: 1600 })]
  t.deepEqual([isLostAt(silent, graceMs - 1601), isLostAt(silent, graceMs - 1600)], [false, true])
  t.deepEqual([isLostAt(late, graceMs - 1), isLostAt(late, graceMs)], [false, true])
})

test('active-active VIPs are also evaluated, each separately', (t) => {
  const both = { ...document, vips: document.vips.map((vip) => ({ ...vip, mode: 'active-active' as const })) }
  const reach = new Reach()
  const own = sees({ a: 'down', b: 'down', c: 'down' })
  reach.look(both, own, [sees({})], 0)
  t.deepEqual([...reach.look(both, own, [sees({})], 60_000).keys()], ['shop', 'office'])
})

test('a pool that only a map names is behind the VIP too', (t) => {
  const mapped = validateDocument({
    ...document,
    maps: [{ name: 'hosts', key: '$host', entries: [{ exact: 'a.example', value: 'files' }] }],
    listeners: [{ name: 'shop', vip: 'shop', port: 80, routes: [{ name: 'all', poolMap: 'hosts' }] }],
  }).document
  const reach = new Reach()
  for (const nowMs of [0, 60_000]) reach.look(mapped, sees({ c: 'down' }), [sees({})], nowMs)
  t.deepEqual([...reach.lost], [['shop', ['files']]])
})

test('slow members cost a node its pools only if another node has better results', (t) => {
  const slow = sees({}).map((verdict) => ({ ...verdict, slow: verdict.pool === 'web' }))
  const down = sees({ a: 'down', b: 'down' })
  const lost = (own: Verdict[], other: Verdict[]) => {
    const reach = new Reach()
    for (const nowMs of [0, 60_000]) reach.look(document, own, [other], nowMs)
    t.is(reach.deadEverywhere.size, 0)
    return reach.lost.has('shop')
  }
  t.deepEqual([lost(slow, slow), lost(slow, down), lost(down, slow), lost(slow, sees({}))], [false, false, true, true])
})
