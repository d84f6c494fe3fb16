import test from 'ava'
import { untilWith } from '../../../testing/until.ts'
import { encodeCommand } from '../encoding/command.ts'
import { ClusterState } from '../machine/state.ts'
import type { SessionUpdate } from '../types.ts'
import { ClusterSessions } from './cluster.ts'
import { SessionKeeper } from './keeper.ts'
import { hashKey, hashOfText, parseEntryKey } from './keys.ts'
import { anyMember, SessionTableWriter } from './table-writer.ts'
import { allocateSessions } from './table.ts'
import { SessionUpdates } from './updates.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const until = untilWith({ everyMs: 2 })

/** The state after its first command: a document with these pools, all with entries. */
function stateOf(pools: readonly string[]): ClusterState {
  const state = ClusterState.empty()
  const document = {
    haechi: 1,
    vips: [],
    listeners: [],
    pools: pools.map((name) => ({
      name,
      members: [{ name: 'a', address: '192.0.2.1', port: 80 }],
      persistence: { type: 'source' },
    })),
  } as never
  const user = {
    name: 'anna',
    role: 'administrator',
    passwordHash: 'x',
    generation: 1,
    mustChangePassword: false,
  } as never
  const actor = { name: 'anna', from: '', node: 'n1' }
  const outcome = state.apply({
    index: 1,
    term: 1,
    type: 'command',
    data: encodeCommand({
      kind: 'init',
      id: 'init',
      actor,
      atEpochMs: 1,
      clusterId: 'c',
      user,
      secrets: { sessionKey: 'k' },
      document,
    }),
  })
  if (outcome?.code !== 'ok') throw new Error(JSON.stringify(outcome))
  return state
}

/** A node whose proposals are applied by itself, with entries of the pool `web`. */
function setup() {
  let index = 1
  let keeper: SessionKeeper | undefined
  const buffer = allocateSessions(20_000, 1)
  const node = {
    state: stateOf(['web', 'other']),
    leads: true,
    isCutOff: false,
    holders: ['n1'],
    failures: 0,
    get keeper() {
      return keeper
    },
    /** An entry of the log. */
    apply(id: string, entries: readonly SessionUpdate[], author = {}): void {
      const actor = { name: 'system', from: '', node: 'n1', ...author }
      node.state.apply({
        index: ++index,
        term: 1,
        type: 'command',
        data: encodeCommand({ kind: 'sessions', id, actor, atEpochMs: 1, entries }),
      })
    },
    /** A worker serves the client of this entry with the member `b`. */
    serve(i: number): void {
      const table = new SessionTableWriter(buffer)
      const updates = new SessionUpdates(table, 0, (batch) => keeper!.receive(0, batch))
      const { text } = parseEntryKey(key(i))!
      const hash = new Int32Array(2)
      hashOfText('source', text, hashKey(new Uint8Array(32), 'web', 'source'), hash)
      table.assign(hash[0], hash[1], 1, 2, 100, anyMember)
      updates.add(1, 2, hash[0], hash[1], Buffer.from(text))
      updates.flush()
    },
    makeKeeper(): SessionKeeper {
      keeper = new SessionKeeper(
        { buffer, workers: 1, secret: new Uint8Array(32), replicate: (update) => sessions.replicate(update) },
        0,
      )
      const members = ['a', 'b'].map((name, at) => ({ name, slot: at + 1 }))
      keeper.configure([{ name: 'web', slot: 1, type: 'source', ttlMs: 10_000, maxEntries: 20_000, members }])
      return keeper
    },
  }
  const sessions = new ClusterSessions({
    keeper: () => keeper,
    state: () => node.state,
    leads: () => node.leads,
    servesInsteadOf: (other) => node.holders.includes('n1') && !node.holders.includes(other),
    catchUp: async () => !node.isCutOff || (node.failures++, false),
    propose: async (id, entries) => {
      if (node.isCutOff) return (node.failures++, 'again')
      node.apply(id, entries)
      return 'done'
    },
  })
  sessions.watch(node.state)
  return { node, sessions }
}

const key = (i: number): string => `web/source/10.0.${i >> 8}.${i & 255}`
const entry = (i: number): SessionUpdate => ({ key: key(i), member: 'web/a', ttlMs: 10_000 })

test('committed entries are written to the table when it is created, and later ones immediately', async (t) => {
  const { node, sessions } = setup()
  t.teardown(() => sessions.stop())
  node.apply(
    '1',
    Array.from({ length: 5000 }, (_, i) => entry(i)),
  )
  t.is(sessions.counters, undefined)
  const keeper = node.makeKeeper()
  sessions.refill()
  await until('all are there', () => keeper.counters.pools[0]!.entries === 5000)
  node.apply('2', [entry(7000), { ...entry(3), ttlMs: 0 }])
  t.is(keeper.remainingMs(key(7000)), 10_000)
  t.is(keeper.remainingMs(key(3)), 0)
})

test('bug: a node that was cut off does not move clients back that the new holder has placed since', async (t) => {
  const { node, sessions } = setup()
  t.teardown(() => sessions.stop())
  const keeper = node.makeKeeper()
  node.isCutOff = true
  // Two batches are retried, and the last update waits in the queue.
  for (const i of [1, 2, 3]) {
    keeper.apply(entry(i))
    sessions.replicate(entry(i))
    await until('a failed proposal', () => node.failures >= Math.min(i, 2))
  }
  sessions.replicate({ ...entry(5), ttlMs: 0 })
  keeper.apply(entry(4))
  sessions.replicate(entry(4))
  node.apply(
    'by the new holder',
    [1, 3, 5].map((i) => ({ ...entry(i), member: 'web/b' })),
  )
  node.isCutOff = false
  await until('the other updates', () => [2, 4].every((i) => node.state.session(key(i)) !== undefined))
  const members = [1, 2, 3, 4, 5].map((i) => node.state.session(key(i))?.member)
  t.deepEqual(members, ['web/b', 'web/a', 'web/b', 'web/a', 'web/b'])
})

/** The holder n1, which has sent client 1 to `web/b` and replicated that. */
async function holderWithClient(t) {
  const { node, sessions } = setup()
  t.teardown(() => sessions.stop())
  const keeper = node.makeKeeper()
  node.serve(1)
  await until('the entry', () => node.state.session(key(1)) !== undefined)
  return { node, keeper }
}

const byStandby = { node: 'n2' }

test('bug: a late update of a former holder does not move a client that this holder has placed', async (t) => {
  const { node, keeper } = await holderWithClient(t)
  node.apply('late', [entry(1), entry(2)], byStandby)
  t.deepEqual([keeper.memberOf(key(1)), keeper.memberOf(key(2))], ['web/b', 'web/a'])
  await until('the corrected entry', () => node.state.session(key(1))?.member === 'web/b')
})

test('bug: a leader that was paused does not expire an entry that the new holder has refreshed', async (t) => {
  const { node, sessions } = setup()
  t.teardown(() => sessions.stop())
  const keeper = node.makeKeeper()
  node.apply('before the pause', [{ ...entry(1), member: 'web/b' }], byStandby)
  keeper.tick(9000)
  node.serve(1)
  node.apply('expiry', [{ ...entry(1), ttlMs: 0 }], byStandby)
  t.is(keeper.remainingMs(key(1)), 10_000)
  await until('the restored entry', () => node.state.session(key(1))?.member === 'web/b')
})

for (const [name, act, expected] of [
  ['another holder moves it', (node) => (node.holders.push('n2'), node.apply('1', [entry(1)], byStandby)), 'web/a'],
  ['a standby moves it twice', (node) => ['1', '2'].map((id) => node.apply(id, [entry(1)], byStandby)), 'web/a'],
  ['a user removes it', (node) => node.apply('1', [{ ...entry(1), ttlMs: 0 }], { ...byStandby, name: 'anna' })],
  [
    'it is about to expire',
    (node) => (node.keeper.tick(9500), node.apply('1', [{ ...entry(1), ttlMs: 0 }], byStandby)),
  ],
])
  test(`a holder gives up its own entry if ${name}`, async (t) => {
    const { node, keeper } = await holderWithClient(t)
    act(node)
    t.is(keeper.memberOf(key(1)), expected)
  })

test('a holder accepts that a draining node moves one of its own clients', async (t) => {
  const { node, keeper } = await holderWithClient(t)
  node.apply('1', [entry(2)], byStandby)
  node.apply('2', [{ ...entry(2), member: 'web/b' }], byStandby)
  t.is(keeper.memberOf(key(2)), 'web/b')
})

test('restoring a snapshot replaces the table’s entries', async (t) => {
  const { node, sessions } = setup()
  t.teardown(() => sessions.stop())
  const keeper = node.makeKeeper()
  node.apply(
    '1',
    Array.from({ length: 100 }, (_, i) => entry(i)),
  )
  const snapshot = [...node.state.snapshot()]
  node.apply('2', [entry(500), entry(501)])
  t.true(keeper.remainingMs(key(500)) > 0)
  node.state = ClusterState.restore(snapshot)
  sessions.restored()
  await until('all are there', () => keeper.counters.pools[0]!.entries === 100)
  t.is(keeper.remainingMs(key(500)), 0)
  t.true(keeper.remainingMs(key(99)) > 0)
})

test('the leader deletes only expired entries from the replicated state', async (t) => {
  const { node, sessions } = setup()
  t.teardown(() => sessions.stop())
  const keeper = node.makeKeeper()
  node.apply(
    '1',
    Array.from({ length: 3000 }, (_, i) => entry(i)),
  )
  node.apply('2', [{ key: 'other/source/10.9.9.9', member: 'other/a', ttlMs: 10_000 }])
  sessions.everySecond()
  keeper.tick(9000)
  node.apply('3', [entry(5), entry(6)])
  keeper.tick(10_500)
  node.leads = false
  sessions.everySecond()
  await new Promise((resolve) => setImmediate(resolve))
  t.is(node.state.sessionCount, 3001)
  node.leads = true
  // Two refreshed entries remain, and one whose expiry is unknown because its pool is not configured here yet.
  await until('the expired ones are gone', () => {
    sessions.everySecond()
    return node.state.sessionCount === 3
  })
  for (let i = 0; i < 5; i++) sessions.everySecond()
  t.is(node.state.sessionCount, 3)
  t.not(node.state.session(key(5)), undefined)
  t.is(sessions.counters!.notReplicatedTotal, 0)
})

test('the leader deletes evicted entries from the replicated state', async (t) => {
  const { node, sessions } = setup()
  t.teardown(() => sessions.stop())
  const keeper = node.makeKeeper()
  const members = [{ name: 'a', slot: 1 }]
  keeper.configure([{ name: 'web', slot: 1, type: 'source', ttlMs: 10_000, maxEntries: 100, members }])
  for (let batch = 0; batch < 5; batch++)
    node.apply(
      String(batch),
      Array.from({ length: 2000 }, (_, i) => entry(2000 * batch + i)),
    )
  node.apply('again', [entry(5)])
  keeper.tick(100)
  sessions.everySecond()
  await until('the evicted ones are gone', () => node.state.sessionCount <= 200)
  t.not(node.state.session(key(5)), undefined)
})

test('bug: entries are deleted when their pool is removed or changes its persistence type', async (t) => {
  const { node, sessions } = setup()
  t.teardown(() => sessions.stop())
  node.makeKeeper()
  node.apply('1', [
    entry(1),
    { key: 'gone/source/10.9.9.9', member: 'gone/a', ttlMs: 10_000 },
    { key: 'web/header/0123456789abcdef', member: 'web/a', ttlMs: 10_000 },
  ])
  node.leads = false
  sessions.everySecond()
  await new Promise((resolve) => setImmediate(resolve))
  t.is(node.state.sessionCount, 3)
  node.leads = true
  await until('they are gone', () => {
    sessions.everySecond()
    return node.state.sessionCount === 1
  })
  t.not(node.state.session(key(1)), undefined)
})

test('the leader deletes the entries of a group that no pool names, and keeps those of the others', async (t) => {
  const { node, sessions } = setup()
  t.teardown(() => sessions.stop())
  node.makeKeeper()
  const { document } = node.state
  const pools = document.pools.map((pool) => ({ ...pool, persistence: { ...pool.persistence, group: 'used' } }))
  Object.defineProperty(node.state, 'active', { value: revisionOf({ ...document, pools }) })
  const entries = ['@used', '@gone'].map((group) => ({
    key: `${group}/source/10.9.9.9`,
    member: `${group}/192.0.2.1`,
    ttlMs: 10_000,
  }))
  node.apply('1', entries)
  sessions.everySecond()
  await until('an entry is deleted', () => node.state.sessionCount < 2)
  t.deepEqual([...node.state.sessions()], [entries[0]])
})
