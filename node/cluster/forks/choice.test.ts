import { setImmediate as nextTurn } from 'node:timers/promises'
import test from 'ava'
import { encode } from '../../state/encoding/command.ts'
import { gossipTag } from '../failover/gossip.ts'
import { ForkChoice } from './choice.ts'
import { loggedRevisions } from './logged-revisions.ts'
import { ForkSurvey } from './survey.ts'

const audit = Buffer.from('audit')
const peerOf = (id) => ({ id, role: 'node', address: '', apiAddress: '' })
/** `a` leads `c`, which has not compared itself with `b` yet. */
const forked = { a: { differs: 'b', leader: 'a' }, b: { differs: 'a' }, c: { leader: 'a' } }

/** Members that have exchanged their reports. `run` advances the clock, and returns what the members have done. */
function start(settings, disks = new Map()) {
  const members = {}
  const done = []
  const timers = new Set()
  let [nowMs, sent] = [0, 0]
  const clock = {
    now: () => nowMs,
    after: (ms, fire) => [...timers.add({ dueMs: nowMs + ms, fire })].at(-1),
    cancel: (timer) => timers.delete(timer),
  }
  for (const [id, { differs = '', leader = '', voters = 'abc', repairing }] of Object.entries(settings)) {
    const membership = { voters: voters.split('').map(peerOf), learners: [] }
    const peers = membership.voters.map((peer) => ({ peer, repairing: peer.id === repairing }))
    const fork = differs === '' ? undefined : { peers: differs.split('').map(peerOf) }
    const status = { membership, peers, leader, fork, commitIndex: 9, leaseRemainingMs: leader === id ? 100 : 0 }
    const gossip = (data) => {
      sent++
      for (const [to, { survey, choice, isCutOff }] of Object.entries(members)) {
        if (to === id || isCutOff) continue
        if (data[0] === gossipTag.forkReport) survey.heard(id, data.subarray(1))
        else queueMicrotask(() => choice.heard(id, data.subarray(1)))
      }
    }
    const commit = async (text) => ({ ok: status.leader !== '' && done.push(text) > 0 })
    const consensus = () => ({
      status: () => status,
      gossip,
      propose: (data) => commit(`${id} writes ${data}`),
      addPeer: (peer) => commit(`${id} adds ${peer.id}`),
    })
    const survey = new ForkSurvey({ self: peerOf(id), consensus, now: clock.now })
    const leave = (keeper) => done.push(`${id} follows ${keeper}`)
    const canWrite = () => !members[id].hasFullDisk
    const pending = {
      save: async (data) => void disks.set(id, data),
      load: async () => disks.get(id),
      clear: async () => void disks.delete(id),
    }
    const isStopping = () => members[id].isStopping === true
    const choice = new ForkChoice({ id, consensus, survey, clock, leave, canWrite, log() {}, isStopping, pending })
    members[id] = { survey, choice, status, keep: (member) => choice.keep(member, audit) }
  }
  const run = async (ms = 1000) => {
    await nextTurn()
    nowMs += ms
    for (const timer of timers) if (timer.dueMs <= nowMs && timers.delete(timer)) timer.fire()
    await nextTurn()
    return done.splice(0).sort((x, y) => x.localeCompare(y))
  }
  for (const { survey } of Object.values(members)) survey.tick()
  return { ...members, run, sent }
}

test('without a fork, nothing is sent and nothing can be kept', async (t) => {
  const { a, sent } = start({ a: { leader: 'a' }, b: { leader: 'a' } })
  t.is(sent, 0)
  t.like(await a.keep('a'), { detailCoded: { code: 'fork.none' } })
})

test('every member shows both histories, also one that has found no fork itself, and ignores malformed reports', (t) => {
  const { a, b, c } = start(forked)
  for (const text of ['', 'null', '{}', '{"peer":{"id":"b"}}']) a.survey.heard('b', Buffer.from(text))
  const histories = [
    { members: ['a', 'c'], serving: true, revisions: [], obstacle: '' },
    { members: ['b'], serving: false, revisions: [], obstacle: '' },
  ]
  for (const { survey } of [a, b, c]) t.deepEqual(survey.view().histories, histories)
})

test('keeping the serving history restarts only the other member', async (t) => {
  const { b, run } = start(forked)
  t.deepEqual(await b.keep('c'), { ok: true })
  t.deepEqual(await run(), ['a writes audit', 'b follows a'])
})

test('the history of a minority is kept, and gets its audit entry once it has a leader', async (t) => {
  const { a, b, run } = start(forked)
  t.deepEqual(await a.keep('b'), { ok: true })
  t.deepEqual(await run(), ['a follows b', 'c follows b'])
  b.status.leader = 'b'
  t.deepEqual(await run(), ['b writes audit'])
})

test('a keeper that stops before it has a leader writes the audit entry after its next start, once', async (t) => {
  const disks = new Map()
  const first = start(forked, disks)
  await first.a.keep('b')
  first.b.isStopping = true
  t.deepEqual(await first.run(), ['a follows b', 'c follows b'])
  for (const expected of [['b writes audit'], []]) {
    const { b, run } = start({ b: { leader: 'b' } }, disks)
    await b.choice.resume()
    t.deepEqual(await run(), expected)
  }
})

test('two opposite choices at once set no history aside, and a later one succeeds', async (t) => {
  const { a, b, run } = start(forked)
  t.like(await Promise.all([a.keep('a'), b.keep('b')]), [{ ok: false }, { ok: false }])
  t.deepEqual(await run(), [])
  t.deepEqual(await b.keep('b'), { ok: true })
})

for (const [fault, code] of Object.entries({ hasFullDisk: 'fork.cannotWrite', isCutOff: 'fork.noResponse' })) {
  test(`nobody gives up a history if one member cannot: ${code}`, async (t) => {
    const { b, c, run } = start(forked)
    c[fault] = true
    const outcome = b.keep('b')
    t.deepEqual([await run(5000), await run()], [[], []])
    t.like(await outcome, { detailCoded: { code } })
  })
}

test('a history without a leader is not kept while a member is unreachable, but while it is in repair', async (t) => {
  t.like(await start({ a: forked.a, b: forked.b }).b.keep('b'), { detailCoded: { code: 'fork.needsAll' } })
  t.deepEqual(await start({ a: forked.a, b: { ...forked.b, repairing: 'c' } }).b.keep('b'), { ok: true })
})

test('a node obeys a machine that it does not list only if the operator chooses on that node', async (t) => {
  const beforeJoin = { a: { differs: 'b', voters: 'a', leader: 'a' }, b: { differs: 'a', voters: 'ab' } }
  for (const [kept, expected] of Object.entries({
    a: ['a adds b', 'a writes audit', 'b follows a'],
    b: ['a follows b'],
  })) {
    const { a, b, run } = start(beforeJoin)
    t.is(b.survey.view().chooseOn, 'a')
    t.like(await b.keep(kept), { detailCoded: { code: 'fork.notListed' } })
    t.deepEqual(await run(), [])
    t.deepEqual(await a.keep(kept), { ok: true })
    t.deepEqual(await run(), expected)
  }
})

test('a witness lists the committed changes of its log, without schedules and conflicts', async (t) => {
  const command = (kind, expectRevision, name) => encode({ kind, expectRevision, actor: { name }, atEpochMs: 5 })
  const entries = [
    command('config-apply', 1, 'first'),
    command('config-edit', 1, 'conflict'),
    command('schedule-add', 2, 'schedule'),
    Buffer.from('expectRevision'),
    command('config-rollback', 2, 'second'),
    command('config-edit', 3, 'uncommitted'),
  ].map((data, at) => ({ index: at + 1, type: 'command', data }))
  const notes = await loggedRevisions({
    status: () => ({ firstIndex: 1, commitIndex: 5 }),
    readLog: async (after) => ({ ok: true, entries: entries.slice(after, after + 2) }),
  })
  t.deepEqual(
    notes.map(({ revision, author }) => `${revision} ${author}`),
    ['3 second', '2 first'],
  )
})
