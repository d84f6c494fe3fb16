/** A cluster of one node and a witness, step by step. `cluster-tests/sim` has whole clusters and the restart. */
import test from 'ava'
import { anchoredAt } from '../core/membership.ts'
import { balancedTiming as timing, type Membership } from '../core/types.ts'
import { members, peer } from './harness.ts'
import { only, Solo } from './solo.ts'

/** Lets time pass while `alive` acknowledge heartbeats and entries. Returns the messages of the type `timeout-now`. */
function run(leader: Solo, ms: number, alive: readonly string[]): string[] {
  const asked: string[] = []
  for (let passed = 0; passed < ms; passed += timing.heartbeatMs) {
    leader.pass(timing.heartbeatMs)
    const sent = leader.flush()
    asked.push(...only(sent, 'timeout-now').map(({ to }) => to))
    const beat = only(sent, 'heartbeat').at(-1)
    for (const id of alive) {
      if (beat !== undefined) leader.beat(id, beat.sequence)
      leader.acknowledge(id)
    }
  }
  return asked
}

function onlyNode(): Solo {
  const a = new Solo('a', members('a', 'w!'))
  a.lead('w')
  a.raft.setDynamicQuorum('off')
  run(a, 1000, ['w'])
  return a
}

test('the only node keeps its lease when the witness fails, also without dynamic quorum', (t) => {
  const a = onlyNode()
  for (let beat = 0; beat < 100; beat += 1) {
    run(a, timing.heartbeatMs, [])
    t.truthy(a.raft.lease(a.now))
  }
  t.like(a.raft.changeMembership({ type: 'add-learner', peer: peer('b') }, a.now), { code: 'no-majority' })
})

test('the only node demotes a witness that has lost its log while it renews its lease by itself', (t) => {
  const a = onlyNode()
  run(a, 1000, [])
  t.like(a.raft.changeMembership({ type: 'demote', peer: peer('w', 'witness') }, a.now), { ok: true })
})

test('a second node is promoted only after the lease that the first granted itself, which then needs a majority', (t) => {
  const a = onlyNode()
  a.raft.changeMembership({ type: 'add-learner', peer: peer('b') }, a.now)
  run(a, 200, ['w'])
  run(a, 200, [])
  t.like(a.raft.changeMembership({ type: 'promote', id: 'b' }, a.now), { code: 'membership-pending' })
  run(a, 1000, ['w', 'b'])
  t.is(a.raft.committedMembership.voters.length, 3)
  run(a, timing.leaseMs + timing.heartbeatMs, [])
  t.is(a.raft.lease(a.now), undefined)
})

const restarts: readonly (readonly [string, Membership, boolean])[] = [
  ['serves alone if a witness is its only peer', members('a', 'w!'), true],
  ['waits if the witness may have promoted a learner', { ...members('a', 'w!'), learners: [peer('b')] }, false],
  ['waits if the witness may have removed it', { ...members('a', 'w!'), leaving: 'a' }, false],
  ['waits if two witnesses are a majority without it', members('a', 'v!', 'w!'), false],
]
for (const [title, membership, expected] of restarts)
  test(`after a restart, the only node ${title}`, (t) => {
    const a = new Solo('a', membership)
    a.pass(2000)
    t.is(a.raft.standAlone(a.now + 200, a.now), expected)
  })

test('a witness that is handed the leadership ends the anchor role, and hands on to the other node', (t) => {
  const w = new Solo('w', anchoredAt(members('a', 'b', 'w!'), 'a'), { terms: [1] })
  w.hear('a', { type: 'heartbeat', term: 1, sequence: 1, commit: 1 })
  w.hear('a', { type: 'timeout-now', term: 1 })
  w.flush()
  w.hear('a', { type: 'vote-reply', term: 2, granted: true })
  t.deepEqual(run(w, 1000, ['a']), [], 'it waits for the other node')
  t.is(run(w, 200, ['a', 'b'])[0], 'b')
  t.is(w.raft.membership.anchor, undefined)
})
