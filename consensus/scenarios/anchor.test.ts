/** Dynamic quorum (rule 11), step by step. `cluster-tests/sim` has whole clusters, names and the override. */
import test from 'ava'
import { anchoredAt, changed } from '../core/membership.ts'
import { balancedTiming as timing } from '../core/types.ts'
import { members } from './harness.ts'
import { only, Solo } from './solo.ts'

const afterMs = 10_000

/** Lets time pass while `alive` acknowledge heartbeats, and entries too if they `store` them. */
function run(leader: Solo, ms: number, alive: readonly string[], store = true): void {
  for (let passed = 0; passed < ms; passed += timing.heartbeatMs) {
    leader.pass(timing.heartbeatMs)
    const beat = only(leader.flush(), 'heartbeat').at(-1)
    for (const id of alive) {
      if (beat !== undefined) leader.beat(id, beat.sequence)
      if (store) leader.acknowledge(id)
    }
  }
}

function leaderOf(...names: readonly string[]): Solo {
  const leader = new Solo('a', members(...names))
  const others = names.slice(1).map((name) => name.replace('!', ''))
  leader.lead(...others)
  leader.raft.setDynamicQuorum({ afterMs })
  run(leader, 1000, others)
  return leader
}

function anchor(): Solo {
  const leader = leaderOf('a', 'b', 'w!')
  run(leader, afterMs + 200, ['b'])
  return leader
}

test('after 10 s without the witness the holder survives the loss of the standby, with a frozen configuration', (t) => {
  const leader = leaderOf('a', 'b', 'w!')
  run(leader, afterMs - 200, ['b'])
  t.is(leader.raft.membership.anchor, undefined)
  run(leader, 400, ['b'])
  t.is(leader.raft.committedMembership.anchor, 'a')
  for (let beat = 0; beat < 200; beat += 1) {
    run(leader, timing.heartbeatMs, [])
    t.truthy(leader.raft.lease(leader.now))
  }
  t.like(leader.raft.propose([{ type: 'command', data: new Uint8Array(1) }], leader.now), {
    ok: false,
    code: 'no-majority',
  })
})

test('an uncommitted anchor entry does not shrink the lease quorum', (t) => {
  const leader = leaderOf('a', 'b', 'w!')
  run(leader, afterMs + 200, ['b'], false)
  t.is(leader.raft.membership.anchor, 'a')
  run(leader, timing.maxElectionMs + timing.heartbeatMs, [])
  t.is(leader.raft.lease(leader.now), undefined)
  t.not(leader.raft.role, 'leader')
})

test('five voters get an anchor only when two are silent', (t) => {
  const leader = leaderOf('a', 'b', 'c', 'd', 'e')
  run(leader, afterMs * 2, ['b', 'c', 'd'])
  t.is(leader.raft.membership.anchor, undefined, 'the majority survives the loss of any other one, the holder included')
  run(leader, afterMs + 200, ['b', 'c'])
  t.is(leader.raft.committedMembership.anchor, 'a')
})

test('the normal quorum returns within a second of the voter, and when the setting is turned off', (t) => {
  const back = anchor()
  run(back, 1000, ['b', 'w'])
  t.is(back.raft.committedMembership.anchor, undefined)
  const off = anchor()
  off.raft.setDynamicQuorum('off')
  run(off, 200, ['b'])
  t.is(off.raft.committedMembership.anchor, undefined)
})

test('no anchor is made before the setting is known', (t) => {
  const leader = leaderOf('a', 'b', 'w!')
  leader.raft.setDynamicQuorum('unknown')
  run(leader, afterMs * 2, ['b'])
  t.is(leader.raft.membership.anchor, undefined)
})

/** b campaigns and the witness agrees; returns b's role then. */
function campaign(b: Solo): string {
  b.pass(b.raft.nextDeadline() - b.now)
  b.flush()
  b.hear('w', { type: 'pre-vote-reply', term: b.raft.term + 1, granted: true })
  return b.raft.role
}

test('a majority without the anchor elects nobody until an operator overrides it', (t) => {
  const b = new Solo('b', anchoredAt(members('a', 'b', 'w!'), 'a'))
  t.is(campaign(b), 'pre-candidate')
  b.raft.overrideAnchor('a', b.now)
  t.is(campaign(b), 'candidate')
})

test('an override ends as soon as the anchor is heard', (t) => {
  const b = new Solo('b', anchoredAt(members('a', 'b', 'w!'), 'a'))
  b.raft.overrideAnchor('a', b.now)
  b.hear('a', { type: 'pre-vote-reply', term: 0, granted: false })
  t.is(campaign(b), 'pre-candidate')
})

test('a node of a pair cannot continue alone while its peer is the anchor', (t) => {
  const b = new Solo('b', anchoredAt(members('a', 'b'), 'a'))
  b.pass(2000)
  t.false(b.raft.standAlone(b.now + 200, b.now))
})

test('a membership change keeps the anchor, unless it takes its vote', (t) => {
  const membership = anchoredAt(members('a', 'b', 'w!'), 'a')
  t.like(changed(membership, { type: 'remove', id: 'w' }), { membership: { anchor: 'a' } })
  t.like(changed(membership, { type: 'remove', id: 'a' }), { ok: true, membership: { anchor: undefined } })
})

test('a voter that returns with a later term deposes the anchor only when an election can succeed', (t) => {
  const leader = leaderOf('a', 'b', 'c', 'd', 'e')
  run(leader, afterMs + 200, ['b', 'c'])
  run(leader, 1000, [])
  const later = { type: 'heartbeat-ack', term: leader.raft.term + 1, sequence: 1, lastIndex: 0 } as const
  leader.hear('d', later)
  t.truthy(leader.raft.lease(leader.now), 'two of five could elect nobody')
  leader.hear('e', later)
  t.is(leader.raft.role, 'candidate')
})
