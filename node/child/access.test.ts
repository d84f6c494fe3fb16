import test from 'ava'
import { provisionalActors, provisionalRefusal } from '../api/auth/provisional.ts'
import { endsSession, signedOut, signOutDetail } from '../api/auth/session-record.ts'
import { encodeCommand } from '../state/encoding/command.ts'
import { ClusterState } from '../state/machine/state.ts'
import { Access } from './access.ts'

const actor = { name: 'admin', from: '', node: 'n1' }
const user = (name, more = {}) => ({
  name,
  role: 'administrator',
  passwordHash: 'old',
  mustChangePassword: false,
  generation: 1,
  ...more,
})
const history = [
  { kind: 'init', clusterId: 'c', user: user('admin'), secrets: { sessionKey: 'k'.repeat(43) }, document: {} },
  { kind: 'user-put', user: user('ci') },
]
const removal = { kind: 'user-delete', name: 'ci' }
const harmless = { kind: 'audit', action: 'note', detail: '' }

/** A node that has applied `history`, and has `unapplied` in its log. The heart sends one entry at a time. */
function nodeWith(unapplied, needed) {
  const log = []
  const append = (body, term = 1) => {
    const index = log.length + 1
    const data = encodeCommand({ id: `c${index}-${term}`, actor, atEpochMs: 1, ...body })
    log.push({ index, term, type: 'command', data })
  }
  for (const body of [...history, ...unapplied]) append(body)
  const state = ClusterState.empty()
  for (const entry of log.slice(0, history.length)) state.apply(entry)
  const replica = { state, caughtUp: true, outdatedReason: '', appliedUpTo: async (at) => state.appliedIndex >= at }
  const heart = {
    needed,
    status: { consensus: {} },
    async request(make) {
      const { type, after } = make(1)
      if (type === 'access-index') return heart.needed
      return { ok: true, entries: log.slice(after, after + 1), termBefore: log[after - 1]?.term, lastIndex: log.length }
    },
  }
  return { log, append, replica, heart, access: new Access(heart, replica, 0) }
}
const stored = { ok: true, index: 2, mayBeStale: true }

test('a node that has not applied the leader’s commit index authorizes nobody', async (t) => {
  const { access, replica, log } = nodeWith([removal], { ok: true, index: 3 })
  t.false((await access.confirm()).ok)
  replica.state.apply(log[2])
  t.deepEqual(await access.confirm(), { ok: true, isConfirmed: true })
  t.is(access.state, replica.state)
})

test('a node that is still reading its log authorizes nobody, also without a leader', async (t) => {
  const { access, replica } = nodeWith([], stored)
  replica.caughtUp = false
  t.false((await access.confirm()).ok)
  t.false(await access.awaitReplay())
})

test('a node whose log needs a newer version authorizes nobody', async (t) => {
  const { access, replica } = nodeWith([], stored)
  replica.outdatedReason = 'too old'
  t.deepEqual(await access.confirm(), { ok: false, reason: 'too old' })
})

test('without a leader, revocations beyond the stored commit index count, but are not applied', async (t) => {
  const signOut = { kind: 'audit', action: signedOut, detail: signOutDetail({ id: 's', user: 'admin' }, '').detail }
  const password = { kind: 'user-put', user: user('admin', { passwordHash: 'new', generation: 2 }) }
  const { access, replica } = nodeWith([harmless, signOut, removal, password], stored)
  t.deepEqual(await access.confirm(), { ok: true, isConfirmed: false })
  t.is(access.state.user('ci'), undefined)
  t.is(access.state.user('admin').passwordHash, 'new')
  t.true(endsSession(access.state, 2, 's'))
  t.false(endsSession(access.state, 2, 'other'))
  t.is(replica.state.appliedIndex, 2)
})

test('entries that change no access need no copy of the state', async (t) => {
  const { access, replica } = nodeWith([harmless], stored)
  t.true((await access.confirm()).ok)
  t.is(access.state, replica.state)
})

test('a revocation that a new leader has replaced no longer counts', async (t) => {
  const { access, log, append } = nodeWith([removal], stored)
  await access.confirm()
  log.pop()
  append(harmless, 2)
  await access.confirm()
  t.truthy(access.state.user('ci'))
})

test('a node with a stalled disk authorizes against the entries in its memory, if it has them all', async (t) => {
  const { access, heart, append } = nodeWith([harmless], { ok: true, index: 4 })
  heart.status.consensus.storage = { state: 'stalled' }
  t.false((await access.confirm()).ok)
  append(removal)
  t.deepEqual(await access.confirm(), { ok: true, isConfirmed: true })
  t.is(access.state.user('ci'), undefined)
})

test('a write that was authorized without a leader is proposed only if its caller is still valid with one', async (t) => {
  const { access, heart, replica, log } = nodeWith([], stored)
  const [ci, admin] = ['ci', 'admin'].map((name) => {
    const caller = { ...actor, name }
    provisionalActors.set(caller, () => access.state.user(name) !== undefined)
    return () => provisionalRefusal({ confirmAccess: () => access.confirm() }, caller)
  })
  t.like(await admin(), { refusal: { code: 'no-leader', retrySafe: true } })
  replica.state.apply({ ...log[1], index: 3, data: encodeCommand({ id: 'r', actor, atEpochMs: 1, ...removal }) })
  heart.needed = { ok: true, index: 3 }
  t.like(await ci(), { ok: false })
  t.is(await admin(), undefined)
})
