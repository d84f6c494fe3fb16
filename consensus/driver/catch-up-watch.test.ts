import { setImmediate } from 'node:timers/promises'
import test from 'ava'
import { members } from '../scenarios/harness.ts'
import { watchCatchUp } from './catch-up-watch.ts'

/** How often a member that was admitted at index 10 asks for a repair in three checks. */
async function repairs({
  reply = undefined as unknown,
  readIndex = 10,
  isForked = false,
  catchesUp = false,
  restoreTerm = undefined as number | undefined,
  leader = 'a',
  leaderReply = reply,
  campaigns = false,
}) {
  const raft = { id: 'x', leader: campaigns ? '' : leader, isLogRestored: false }
  const timers: (() => void)[] = []
  const candidates = new Set<string>()
  let count = 0
  watchCatchUp({
    raft,
    identity: { membership: members('a', 'b'), demotedAtIndex: 10, restoreTerm },
    clock: { after: (_ms, run) => timers.push(run) },
    network: { request: async (peer) => (peer === leader ? leaderReply : reply) },
    candidates,
    readIndex: async () => ({ ok: true, index: readIndex }),
    isStopped: () => false,
    isForked: () => isForked,
    repair: () => (count += 1),
  })
  for (let check = 0; check < 3; check += 1) {
    if (campaigns) candidates.add(leader)
    timers.shift()?.()
    raft.isLogRestored = catchesUp
    await setImmediate()
  }
  return count
}

test('a member that was reverted to before its promotion is repaired', async (t) => {
  t.is(await repairs({ reply: { index: 10, isSenderVoter: true } }), 1)
})

test('a member whose admission the cluster has forgotten is repaired, unless it has another history', async (t) => {
  t.is(await repairs({ readIndex: 9 }), 1)
  t.is(await repairs({ readIndex: 9, isForked: true }), 0)
})

test('a repair without a leader starts again if no voter has the awaited log any more', async (t) => {
  t.is(await repairs({ restoreTerm: 2, reply: { lastTerm: 2, lastIndex: 9 } }), 1)
  t.is(await repairs({ restoreTerm: 2, reply: { log: 'damaged' } }), 1)
  t.is(await repairs({ restoreTerm: 2, reply: { lastTerm: 2, lastIndex: 10 } }), 0)
  t.is(await repairs({ restoreTerm: 2, reply: 'not-sent', readIndex: 9 }), 0)
})

test('found by simulation: no second repair starts while a leader that is being removed has the log', async (t) => {
  const [reply, leaderReply] = [9, 10].map((lastIndex) => ({ lastTerm: 2, lastIndex }))
  t.is(await repairs({ restoreTerm: 2, reply, leader: 'c', leaderReply }), 0)
  t.is(await repairs({ restoreTerm: 2, reply, leader: 'c', leaderReply, campaigns: true }), 0, 'or is not elected yet')
})

test('slow progress, a peer that is behind and a late reply cause no repair', async (t) => {
  t.is(await repairs({}), 0)
  t.is(await repairs({ reply: { index: 50, isSenderVoter: false } }), 0)
  t.is(await repairs({ reply: { index: 9, isSenderVoter: true } }), 0)
  t.is(await repairs({ reply: { index: 11, isSenderVoter: true }, catchesUp: true }), 0)
})
