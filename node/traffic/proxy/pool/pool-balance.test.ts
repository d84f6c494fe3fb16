import test from 'ava'
import * as fc from 'fast-check'
import { FakeProxy } from '../testing/fake-transport.ts'
import { ascii } from '../http/message/bytes.ts'
import { Head } from '../http/message/head.ts'
import { PoolRuntime } from './pool.ts'
import { allocate, Factor, Shared } from '../shared/memory.ts'
import { inputCount } from '../../../../testing/input-count.ts'
import { until } from '../../../../testing/until.ts'

/** A pool of this many members, all up, and its memory. */
function poolOf(
  members: readonly object[],
  options: object = {},
): { pool: PoolRuntime; shared: Shared; slot: (member: number) => number } {
  const proxy = new FakeProxy({
    haechi: 1,
    pools: [
      {
        name: 'p',
        healthCheck: { type: 'none' },
        members: members.map((member, i) => ({ name: `m${i}`, address: `192.0.2.${1 + i}`, port: 80, ...member })),
        ...options,
      },
    ],
    listeners: [{ name: 'l', address: '127.0.0.1', port: 80, pool: 'p' }],
  })
  const pool = proxy.listener.pools.get(0)!
  return { pool, shared: proxy.shared, slot: (member) => pool.plan.members[member]!.slot }
}

function head(target: string, ...fields: string[]): [Head, Buffer] {
  const buffer = Buffer.from(
    `GET ${target} HTTP/1.1\r\nHost: a\r\n${fields.map((field) => `${field}\r\n`).join('')}\r\n`,
    'latin1',
  )
  const parsed = new Head()
  if (parsed.parseRequest(buffer, 0, buffer.length, 100) !== 0) throw new Error('not parsed')
  return [parsed, buffer]
}

const address = (text: string): Buffer => ascii(text)
const balances = [
  'round-robin',
  'least-connections',
  'random-two-choices',
  'least-response-time',
  'hash',
  'first-available',
  'adaptive',
] as const

for (const balance of balances) {
  test(`${balance}: picks are counted, skip excluded, ineligible and full members, and succeed while a member is left`, async (t) => {
    const one = fc.record({
      weight: fc.nat(4),
      health: fc.constantFrom('up', 'up', 'up', 'down', 'draining', 'disabled'),
      maxConnections: fc.nat(3),
    })
    const members = fc.array(one, { minLength: 1, maxLength: 6 })
    await fc.assert(
      fc.property(
        members,
        fc.array(fc.nat(5), { maxLength: 4 }),
        fc.nat(),
        fc.boolean(),
        (given, excluded, key, bounded) => {
          const { pool, shared, slot } = poolOf(
            given.map(({ weight, maxConnections }) => ({ weight, maxConnections })),
            { balance, ...(balance === 'hash' && bounded ? { hash: { balanceFactor: 120 } } : {}) },
          )
          given.forEach(({ health }, member) => shared.setHealth(slot(member), health))
          for (let i = 0; i < 12; i++) {
            const active = given.map((_, member) => shared.active(slot(member)))
            const usable = given.map(
              ({ weight, health, maxConnections }, member) =>
                weight > 0 &&
                health === 'up' &&
                !excluded.includes(member) &&
                (maxConnections === 0 || active[member]! < maxConnections),
            )
            const picked = pool.pick(excluded, key + i)
            if (picked < 0 ? usable.includes(true) : !usable[picked]!) return false
            if (
              given.some((_, member) => shared.active(slot(member)) !== active[member]! + (member === picked ? 1 : 0))
            )
              return false
          }
          return true
        },
      ),
      { numRuns: inputCount(60) },
    )
    t.pass()
  })
}

for (const balance of ['round-robin', 'least-connections'] as const) {
  test(`bug: ${balance}: a retry does not use up the turn of a healthy member`, (t) => {
    /** Sends requests while the first member fails them all. Counts first attempts and retries per member. */
    const send = (members: readonly object[], requests: number): [first: number[], again: number[]] => {
      const { pool } = poolOf(members, { balance })
      const [first, again] = [members.map(() => 0), members.map(() => 0)]
      for (let request = 0; request < requests; request++) {
        let member = pool.pick([], 0)
        first[member]!++
        pool.release(member)
        if (member !== 0) continue
        member = pool.pick([0], 0)
        again[member]!++
        pool.release(member)
      }
      return [first, again]
    }
    t.deepEqual(send([{}, {}], 100), [
      [50, 50],
      [0, 50],
    ])
    const [first, again] = send([{}, {}, {}, {}], 120)
    t.deepEqual(first, [30, 30, 30, 30])
    if (balance !== 'round-robin') return
    t.deepEqual(again, [0, 10, 10, 10], 'what the failing one leaves is spread')
    t.deepEqual(
      send([{}, { weight: 3 }, {}], 500),
      [
        [100, 300, 100],
        [0, 75, 25],
      ],
      'by weight',
    )
  })
}

test('a limit holds over all workers', (t) => {
  const { pool } = poolOf([{ maxConnections: 3 }])
  const buffers = allocate(2)
  const workers = [0, 1].map((worker) => new Shared(buffers, worker))
  workers[0]!.setHealth(pool.plan.members[0]!.slot, 'up')
  const pools = workers.map((shared) => new PoolRuntime(pool.plan, shared))
  t.deepEqual(
    [0, 1, 0, 1, 0].map((worker) => pools[worker]!.pick([], 0)),
    [0, 0, 0, -1, -1],
  )
  t.true(pools[0]!.full)
  pools[1]!.release(0)
  t.is(pools[0]!.pick([], 0), 0)
})

// Bug: the pool's limit was checked before the pick, so several workers could take its last slot.
test('bug: two workers that pick at the same time cannot both take the last slot of a pool', (t) => {
  const { pool } = poolOf([{}, {}], { balance: 'least-connections', maxConnections: 1 })
  const buffers = allocate(2)
  const other = new PoolRuntime(pool.plan, new Shared(buffers, 1))
  const taken: number[] = []
  class Slow extends Shared {
    override active(slot: number): number {
      // The other worker picks in the middle of this pick.
      if (taken.length === 0) taken.push(-2, other.pick([], 0))
      return super.active(slot)
    }
  }
  const shared = new Slow(buffers, 0)
  for (const { slot } of pool.plan.members) shared.setHealth(slot, 'up')
  const one = new PoolRuntime(pool.plan, shared)
  const own = one.pick([], 0)
  t.deepEqual([own, taken[1]], [0, -1])
  one.release(own)
  t.is(shared.poolActive(pool.plan.slot), 0)
  t.true(other.pick([], 0) >= 0)
})

test('a failed pick holds no connection slot of the pool', (t) => {
  const { pool, shared, slot } = poolOf([{ maxConnections: 1 }], { maxConnections: 2 })
  t.is(pool.pick([], 0), 0)
  t.deepEqual([pool.pick([], 0), pool.pick([], 0), pool.take(0)], [-1, -1, false])
  t.is(shared.poolActive(pool.plan.slot), 1)
  pool.release(0)
  t.deepEqual([shared.poolActive(pool.plan.slot), shared.active(slot(0))], [0, 0])
  t.true(pool.take(0))
})

test('a pool is full if all its members are at their limits, but not if it has no members', (t) => {
  const { pool, shared, slot } = poolOf([{ maxConnections: 1 }, { maxConnections: 1 }], {
    balance: 'least-connections',
  })
  t.deepEqual([pool.pick([], 0), pool.pick([], 0)].toSorted(), [0, 1])
  t.is(pool.pick([], 0), -1)
  t.true(pool.full)
  for (const member of [0, 1]) shared.setHealth(slot(member), 'down')
  t.is(pool.pick([], 0), -1)
  t.false(pool.full)
})

test('take: a client’s own member is used also while it drains, has weight 0 or is on standby, but never beyond its limit', (t) => {
  const { pool, shared, slot } = poolOf([{ maxConnections: 1 }, { backup: true }, { weight: 0 }])
  t.true(pool.take(0))
  t.false(pool.take(0), 'full')
  t.is(shared.active(slot(0)), 1)
  t.true(pool.take(1))
  t.true(pool.take(2))
  shared.setHealth(slot(1), 'draining')
  t.true(pool.take(1))
  for (const health of ['down', 'disabled'] as const) {
    shared.setHealth(slot(1), health)
    t.false(pool.take(1), health)
  }
  t.is(shared.active(slot(1)), 2)
})

test('backups get traffic only while no other member is available; they are tried for a request that all others have failed', (t) => {
  const { pool, shared, slot } = poolOf([{}, { backup: true }, {}])
  const picks = (excluded: number[] = []): number[] =>
    [...new Set(Array.from({ length: 20 }, () => pool.pick(excluded, 0)))].toSorted((a, b) => a - b)
  t.deepEqual(picks(), [0, 2])
  t.deepEqual(picks([0]), [2])
  t.deepEqual(picks([0, 2]), [1])
  t.deepEqual(picks([0, 1, 2]), [-1])
  shared.setHealth(slot(0), 'down')
  t.deepEqual(picks(), [2])
  shared.setHealth(slot(2), 'draining')
  t.deepEqual(picks(), [1])
  shared.setHealth(slot(0), 'up')
  t.deepEqual(picks(), [0])
})

test('a priority group joins in while those before have fewer members than the minimum', (t) => {
  const { pool, shared, slot } = poolOf([{ priority: 1 }, { priority: 1 }, { priority: 5 }, {}, {}], {
    minimumMembers: 2,
  })
  const picks = (): number[] =>
    [...new Set(Array.from({ length: 40 }, () => pool.pick([], 0)))].toSorted((a, b) => a - b)
  t.deepEqual(picks(), [3, 4])
  shared.setHealth(slot(3), 'down')
  t.deepEqual(picks(), [0, 1, 4])
  for (const member of [0, 1]) shared.setHealth(slot(member), 'down')
  t.deepEqual(picks(), [2, 4])
  for (const member of [0, 3]) shared.setHealth(slot(member), 'up')
  t.deepEqual(picks(), [3, 4])
})

test('weight factors reduce the round-robin share of a member exactly', (t) => {
  const { pool, shared, slot } = poolOf([{ weight: 2 }, { weight: 2 }])
  const shares = (): number[] => {
    const counts = [0, 0]
    for (let i = 0; i < 240; i++) counts[pool.pick([], 0)]!++
    return counts
  }
  t.deepEqual(shares(), [120, 120])
  shared.setFactor(slot(0), Factor.slowStart, 8)
  t.deepEqual(shares(), [80, 160])
  shared.setFactor(slot(0), Factor.dynamic, 8)
  t.deepEqual(shares(), [48, 192])
  shared.setFactor(slot(0), Factor.slowStart, 16)
  shared.setFactor(slot(0), Factor.dynamic, 16)
  t.deepEqual(shares(), [120, 120])
})

test('hash: a client’s address decides, for requests and for connections alike, and on every node', (t) => {
  const members = [{}, {}, {}]
  const { pool } = poolOf(members, { balance: 'hash' })
  const { pool: elsewhere } = poolOf(members, { balance: 'hash' })
  const [parsed, buffer] = head('/')
  const used = new Set<number>()
  for (let i = 0; i < 100; i++) {
    const from = address(`198.51.100.${i}`)
    const member = pool.pick([], pool.keyOf(parsed, buffer, from))
    t.is(pool.pick([], pool.keyOfAddress(from)), member)
    t.is(elsewhere.pick([], elsewhere.keyOfAddress(from)), member)
    used.add(member)
  }
  t.is(used.size, 3)
})

test('hash: URI, path, header and cookie decide; a request without them is spread', (t) => {
  const from = address('198.51.100.1')
  const pickers = (hash: object): ((target: string, ...fields: string[]) => number) => {
    const { pool } = poolOf(
      Array.from({ length: 8 }, () => ({})),
      { balance: 'hash', hash },
    )
    return (target, ...fields) => pool.pick([], pool.keyOf(...head(target, ...fields), from))
  }
  const distinct = (pick: (i: number) => number): number => new Set(Array.from({ length: 64 }, (_, i) => pick(i))).size
  const uri = pickers({ on: 'uri' })
  t.is(
    distinct(() => uri('/a?b')),
    1,
  )
  t.true(distinct((i) => uri(`/a?b=${i}`)) >= 7)
  const path = pickers({ on: 'path' })
  t.is(
    distinct((i) => path(`/a?b=${i}`)),
    1,
  )
  t.true(distinct((i) => path(`/a/${i}`)) >= 7)
  const header = pickers({ on: 'header', name: 'X-Tenant' })
  t.is(
    distinct((i) => header(`/${i}`, 'x-tenant: blue')),
    1,
  )
  t.true(distinct((i) => header('/', `X-TENANT: t${i}`)) >= 7)
  t.true(distinct(() => header('/')) >= 7, 'nothing to hash')
  const cookie = pickers({ on: 'cookie', name: 'sid' })
  t.is(
    distinct((i) => cookie('/', `Cookie: x=${i}; sid=abc`)),
    1,
  )
  t.true(distinct((i) => cookie('/', `Cookie: sid=${i}`)) >= 7)
  t.true(distinct(() => cookie('/', 'Cookie: SID=abc')) >= 7, 'names of cookies have case')
})

test('hash: a bound spreads a hot key as soon as its member has more than its share', (t) => {
  const { pool, shared, slot } = poolOf(
    Array.from({ length: 4 }, () => ({})),
    { balance: 'hash', hash: { on: 'uri', balanceFactor: 150 } },
  )
  const key = pool.keyOf(...head('/hot'), address('198.51.100.1'))
  const home = pool.pick([], key)
  for (let i = 1; i < 40; i++) pool.pick([], key)
  const active = [0, 1, 2, 3].map((member) => shared.active(slot(member)))
  t.is(active[home], 15)
  t.true(Math.max(...active) <= 15)
  for (const member of [0, 1, 2, 3]) shared.addActive(slot(member), -shared.active(slot(member)))
  t.is(pool.pick([], key), home)
})

test('hash: a member that goes down moves its own keys only, at once, and gets them back', (t) => {
  const { pool, shared, slot } = poolOf(
    Array.from({ length: 5 }, () => ({})),
    { balance: 'hash' },
  )
  const keys = Array.from({ length: 300 }, (_, i) => i * 7919)
  const picks = (): number[] => keys.map((key) => pool.pick([], key))
  const before = picks()
  shared.setHealth(slot(2), 'down')
  const without = picks()
  t.deepEqual(
    without.map((member, i) => (before[i] === 2 ? before[i] : member)),
    before,
  )
  t.false(without.includes(2))
  shared.setFactor(slot(2), Factor.slowStart, 4)
  shared.setHealth(slot(2), 'up')
  const part =
    picks().filter((member, i) => member === 2 && before[i] === 2).length /
    before.filter((member) => member === 2).length
  t.true(part > 0.1 && part < 0.45, `a quarter of its keys: ${part}`)
  shared.setFactor(slot(2), Factor.slowStart, 16)
  t.deepEqual(picks(), before)
})

test('hash: the table is reused if the members are unchanged, and rebuilt otherwise', (t) => {
  const { pool, shared } = poolOf([{}, {}, {}], { balance: 'hash' })
  const keys = Array.from({ length: 200 }, (_, i) => i * 7919)
  const picks = (runtime: PoolRuntime): number[] => keys.map((key) => runtime.pick([], key))
  const before = picks(pool)
  t.deepEqual(picks(new PoolRuntime({ ...pool.plan, retries: 9 }, shared, pool)), before)
  const moved = {
    ...pool.plan,
    members: pool.plan.members.map((member, i) => (i === 0 ? { ...member, weight: 5 } : member)),
  }
  const after = picks(new PoolRuntime(moved, shared, pool))
  t.true(after.filter((member) => member === 0).length > 1.5 * before.filter((member) => member === 0).length)
})

test('least response time: the members’ latencies are seen by all workers', (t) => {
  const { pool } = poolOf([{}, {}], { balance: 'least-response-time' })
  t.true(pool.measures)
  const buffers = allocate(2)
  const [one, two] = [new Shared(buffers, 0), new Shared(buffers, 1)] as const
  const { members } = pool.plan
  for (const { slot } of members) one.setHealth(slot, 'up')
  one.recordLatency(members[0]!.slot, 50_000)
  one.recordLatency(members[1]!.slot, 1000)
  t.is(new PoolRuntime(pool.plan, two).pick([], 0), 1)
  // A failure counts as one second, so that failing fast attracts no traffic.
  two.recordFailure(members[1]!.slot)
  two.addActive(members[1]!.slot, -1)
  t.is(new PoolRuntime(pool.plan, one).pick([], 0), 0)
  one.renewMember(members[1]!.slot)
  t.is(two.latencyUs(members[1]!.slot), 0)
})

test('only pools whose balancing uses latency are measured', (t) => {
  t.false(poolOf([{}]).pool.measures)
  t.true(poolOf([{}], { dynamicWeights: true }).pool.measures)
})

test('bug: members that are still checking are tried if the only member that is up has weight 0', (t) => {
  const { pool, shared, slot } = poolOf([{ weight: 0 }, { weight: 1 }])
  shared.setHealth(slot(0), 'up')
  shared.setHealth(slot(1), 'checking')
  t.is(pool.pick([], 0), 1)
})

test('bug: rapid health changes in a large pool do not rebuild the weights at every pick', async (t) => {
  const { pool, shared, slot } = poolOf(
    Array.from({ length: 1000 }, (_, i) => ({ address: `10.0.${i >> 8}.${i & 255}`, weight: 1 + (i % 256) })),
    { balance: 'first-available' },
  )
  pool.pick([], 0)
  let seen = 0
  for (let i = 0; i < 300; i++) {
    shared.setHealth(slot(0), i % 2 === 0 ? 'down' : 'up')
    if (pool.pick([], 0) === (i % 2 === 0 ? 1 : 0)) seen++
  }
  // Half of the picks match by chance.
  t.true(seen < 225, `${seen} of 300`)
  shared.setHealth(slot(0), 'down')
  await until('the other member is picked', () => pool.pick([], 0) === 1)
  t.pass()
})

for (const balance of ['least-connections', 'least-response-time']) {
  test(`bug: ${balance} shares ties evenly while members are down`, (t) => {
    const { pool, shared, slot } = poolOf([{}, {}, {}, {}, {}], { balance })
    for (const member of [0, 1]) shared.setHealth(slot(member), 'down')
    const counts = [0, 0, 0, 0, 0]
    for (let i = 0; i < 30; i++) {
      const member = pool.pick([], 0)
      counts[member]!++
      pool.release(member)
    }
    t.deepEqual(counts, [0, 0, 10, 10, 10])
  })
}
