/** The survivor of a pair (`standAlone`) gets a lease only if no other exists, and no other starts meanwhile. */
import test from 'ava'
import { balancedTiming as timing } from '../core/types.ts'
import { members } from './harness.ts'
import { only, Solo } from './solo.ts'

const heartbeat = { type: 'heartbeat', term: 1, commit: 0, sequence: 1 } as const
const vote = { type: 'vote', term: 9, lastIndex: 100, lastTerm: 8, transfer: false } as const

/** `a`, which follows `b` and has just acknowledged a heartbeat. */
function follower(...names: readonly string[]): Solo {
  const solo = new Solo('a', members(...names))
  solo.pass(timing.minElectionMs)
  solo.hear('b', heartbeat)
  solo.take()
  return solo
}
const ask = (solo: Solo, forMs = 200): boolean => solo.raft.standAlone(solo.now + forMs, solo.now)

test('a node cannot stand alone until the lease that it acknowledged has expired', (t) => {
  const solo = follower('a', 'b')
  for (const end = solo.now + timing.minElectionMs; solo.now < end; solo.pass(10)) t.false(ask(solo))
  solo.pass(timing.maxElectionMs)
  t.true(ask(solo))
  t.deepEqual(
    solo.raft.alone(solo.now),
    { term: 2, untilMs: solo.now + 200, alone: true },
    'in a term of its own: the fence may have been closed in that of before',
  )
})

test('a node that stands alone neither votes nor acknowledges until that lease expires, even after releasing it', (t) => {
  const solo = follower('a', 'b')
  solo.pass(1000)
  t.true(ask(solo))
  solo.take()
  const isSilent = () => {
    for (const said of [vote, { ...vote, type: 'pre-vote' as const }, { ...heartbeat, term: 9 }]) solo.hear('b', said)
    const { sent, held } = solo.take()
    return [...sent, ...held].every(({ type }) => type === 'pre-vote')
  }
  t.true(isSilent())
  solo.raft.letGo()
  t.is(solo.raft.alone(solo.now), undefined)
  t.true(isSilent())
  t.false(ask(solo), 'and does not begin again meanwhile')
  solo.pass(200)
  t.false(isSilent())
})

test('bug: a decision to stand alone is void after a process pause', (t) => {
  const solo = follower('a', 'b')
  solo.pass(1000)
  const untilMs = solo.now + 200
  solo.pass(5000)
  t.false(solo.raft.standAlone(untilMs, solo.now))
})

test('bug: a minority leader that is removing the witness does not count as a node of a pair', (t) => {
  const solo = new Solo('a', members('a', 'b', 'w!'))
  solo.lead('b')
  solo.acknowledge('b')
  t.true(solo.raft.changeMembership({ type: 'remove', id: 'w' }, solo.now).ok)
  solo.flush()
  solo.pass(3000)
  t.is(solo.raft.membership.voters.length, 2)
  for (let i = 0; i < 100; i++, solo.pass(50)) t.false(ask(solo))
})

test('bug: a node that stood alone and then removes itself does not let its peer lead during that lease', (t) => {
  const solo = follower('a', 'b')
  solo.pass(1000)
  const untilMs = solo.now + 500
  t.true(solo.raft.standAlone(untilMs, solo.now))
  solo.lead('b')
  solo.acknowledge('b')
  solo.raft.letGo()
  t.true(solo.now < untilMs)
  const leave = () => solo.raft.changeMembership({ type: 'remove', id: 'a' }, solo.now)
  t.like(leave(), { ok: false, code: 'membership-pending' })
  t.like(solo.raft.changeMembership({ type: 'add-learner', peer: members('c').voters[0]! }, solo.now), {
    ok: false,
    code: 'membership-pending',
  })
  for (; solo.now < untilMs; solo.pass(10))
    for (const { sequence } of only(solo.flush(), 'heartbeat')) solo.beat('b', sequence)
  t.is(solo.raft.membership.leaving, undefined)
  leave()
  solo.flush()
  solo.acknowledge('b')
  t.true(leave().ok)
})

test('bug: a node that missed its removal from a pair cannot stand alone', (t) => {
  const a = new Solo('a', members('a', 'b'))
  a.lead('b')
  a.acknowledge('b')
  const remove = () => a.raft.changeMembership({ type: 'remove', id: 'b' }, a.now)
  t.like(remove(), { ok: false, code: 'membership-pending' })
  const [notice] = a.take().append
  a.persist()
  t.like(remove(), { ok: false, code: 'membership-pending' }, 'not before b has the notice')
  a.acknowledge('b')
  t.true(remove().ok)
  t.deepEqual(a.raft.membership, members('a'))

  for (const id of ['a', 'b']) {
    const solo = new Solo(id, members('a', 'b'))
    solo.hear(id === 'a' ? 'b' : 'a', {
      type: 'append',
      term: notice!.term,
      prevIndex: 0,
      prevTerm: 0,
      count: 1,
      entries: [{ ...notice!, index: 1 }],
      commit: 1,
    })
    solo.flush()
    solo.pass(2000)
    t.is(ask(solo), id === 'a', `${id}, when b is leaving`)
  }
})

test('bug: a leader that crashed before its own removal was durable cannot stand alone', (t) => {
  const solo = new Solo('a', members('a', 'b'))
  solo.lead('b')
  solo.acknowledge('b')
  const leave = () => solo.raft.changeMembership({ type: 'remove', id: 'a' }, solo.now)
  t.false(leave().ok)
  solo.take()
  solo.acknowledge('b')
  t.false(leave().ok, 'not before its own disk has the notice')
  solo.persist()
  t.is(solo.raft.committedMembership.leaving, 'a')
  t.true(leave().ok)
})

test('bug: the survivor can stand alone if its peer died before receiving the removal notice', (t) => {
  const solo = new Solo('a', members('a', 'b'))
  solo.lead('b')
  solo.acknowledge('b')
  solo.raft.changeMembership({ type: 'remove', id: 'b' }, solo.now)
  solo.flush()
  solo.pass(3000)
  t.true(solo.raft.membershipIndex > solo.raft.commitIndex)
  t.true(ask(solo))
})

test('a removal notice is withdrawn if no removal follows', (t) => {
  const solo = new Solo('a', members('a', 'b'))
  solo.lead('b')
  solo.acknowledge('b')
  solo.raft.changeMembership({ type: 'remove', id: 'b' }, solo.now)
  const run = (ms: number) => {
    for (const end = solo.now + ms; solo.now < end; solo.pass(10)) {
      for (const { sequence } of only(solo.flush(), 'heartbeat')) solo.beat('b', sequence)
      solo.acknowledge('b')
    }
  }
  run(1000)
  t.is(solo.raft.membership.leaving, 'b')
  run(5000)
  t.deepEqual(solo.raft.committedMembership, members('a', 'b'))
})

test('standing alone needs a cluster of two nodes with no join in progress', (t) => {
  const three = follower('a', 'b', 'c')
  three.pass(1000)
  t.false(ask(three))
  const { voters } = members('a', 'b')
  for (const membership of [
    members('a', 'b', 'w!'),
    members('a!', 'b'),
    { voters, learners: members('c').voters },
    { voters: [voters[0]!], learners: [] },
  ]) {
    const solo = new Solo('a', membership)
    solo.pass(1000)
    t.false(ask(solo))
  }
})
