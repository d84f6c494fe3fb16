/** Tests the entries that carry a document: what the proposer checks, and that every node stores the same result. */
import { hash } from 'node:crypto'
import test from 'ava'
import * as fc from 'fast-check'
import { inputCount } from '../../../testing/input-count.ts'
import { atOnce } from '../../base/slices/steps.ts'
import { arbitraryDocument, randomness } from '../../config/fixture/documents.ts'
import { fieldLevels } from '../../config/levels.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import { checkDocument } from '../../config/validate.ts'
import { spliceBetween } from '../codec/splice.ts'
import { encodeCommand } from '../encoding/command.ts'
import { commandLevel, oldestPeer } from '../level.ts'
import { completeOld } from '../old-entries/complete.ts'
import { ClusterState } from './state.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const actor = { name: 'kim', from: '', node: 'n1' }
const change = (document, expectRevision, comment = '') => ({
  kind: 'config-apply',
  actor,
  expectRevision,
  document,
  comment,
})

function apply(state, body) {
  const index = state.appliedIndex + 1
  const data = encodeCommand({ actor, atEpochMs: 5, level: state.level, id: `c${index}`, ...body })
  return state.apply({ index, term: 1, type: 'command', data })
}

function started(level) {
  const state = ClusterState.empty()
  const voters = [{ id: 'n1', role: 'node', address: 'a:1', apiAddress: '' }]
  state.apply({ index: 1, term: 1, type: 'membership', data: Buffer.from(JSON.stringify({ voters, learners: [] })) })
  apply(state, { kind: 'raise-level', to: level, support: [{ id: 'n1', commandLevel: level, version: '1' }] })
  return state
}

const entryOf = (state, document, expectRevision = state.revision) =>
  atOnce(state.entryOf(change(document, expectRevision)))
const restarted = (state) => ClusterState.restore([...state.snapshot()])
const bytesOf = (state) => Buffer.concat([...state.snapshot()]).toString('hex')

/** The entry of a proposer with other rules, or with a bug. */
function entryWithText(state, text) {
  const changes = JSON.stringify([{ code: 'later.wording', params: {}, text: 'in the words of the proposer' }])
  const proposed = { splice: spliceBetween('', text), hash: hash('sha256', text), changes }
  return { kind: 'config-apply', expectRevision: state.revision, comment: '', proposed }
}

/** The entry that 0.7.0 proposed: only the changed part of the text, unless that is most of it. */
function oldEntryOf(state, { document, ...change }) {
  if (change.kind === 'config-rollback') return change
  const complete = atOnce(completeOld(document)).value
  const text = canonicalText(complete)
  const splice = spliceBetween(state.revision === 0 ? '' : canonicalText(state.document), text)
  return splice.insert.length <= text.length / 2 ? { ...change, kind: 'config-edit', splice } : { ...change, document }
}

const pool = (name, retries) => ({ name, retries, members: [{ name: 'a', address: '10.0.0.1', port: 80 }] })
const page = (body) => ({
  pools: [pool('web', 1)],
  listeners: [
    {
      name: 'web',
      address: '0.0.0.0',
      port: 80,
      pool: 'web',
      routes: [{ name: 'sorry', paths: ['/sorry'], respond: { status: 200, body } }],
    },
  ],
})

test('every form of an entry gives the same revisions and audit text, wherever a node took its snapshot', async (t) => {
  const kinds = []
  const step = fc.tuple(arbitraryDocument, fc.constantFrom('large', 'small', 'rollback'), fc.boolean())
  await fc.assert(
    fc.property(fc.array(step, { minLength: 2, maxLength: 6 }), (steps) => {
      const [whole, old, current] = [started(10), started(10), started(11)]
      const followers = [started(10), started(11)]
      for (const [at, [next, size, restarts]] of steps.entries()) {
        const { document, revision } = old
        const pools = document.pools.map((one, n) => (n === 0 ? { ...one, retries: at % 5 } : one))
        const isRollback = size === 'rollback' && revision > 1
        const value = isRollback ? old.findRevision(1).document : size === 'small' ? { ...document, pools } : next
        const body = {
          ...change(checkDocument(value, revisionOf(document)).document, revision, `step ${at}`),
          ...(isRollback && { kind: 'config-rollback', toRevision: 1 }),
        }
        const outcome = apply(whole, body)
        for (const [n, proposer] of [old, current].entries()) {
          const entry = proposer === old ? oldEntryOf(old, body) : atOnce(proposer.entryOf(body))
          kinds.push(entry.kind)
          t.deepEqual(apply(proposer, entry), outcome)
          t.deepEqual(apply(followers[n], entry), outcome)
          t.deepEqual(followers[n].document, whole.document)
          if (restarts) followers[n] = restarted(followers[n])
        }
      }
      const historyOf = (state) => [state.revisions(undefined, 9), state.auditSince(2, 9)].flat()
      t.is(JSON.stringify(historyOf(current)), JSON.stringify(historyOf(whole)))
      t.is(new Set([whole, old, followers[0]].map(bytesOf)).size, 1)
      t.is(bytesOf(followers[1]), bytesOf(current))
    }),
    randomness(t, 60),
  )
  t.true(kinds.filter((kind) => kind === 'config-edit').length > inputCount(10))
})

for (const level of [oldestPeer.commandLevel, commandLevel]) {
  test(`level ${level}: a small change of a large document is a small entry`, (t) => {
    const state = started(level)
    const pools = Array.from({ length: 500 }, (_, n) => pool(`p${n}`, 1))
    t.is(apply(state, entryOf(state, { pools })).code, 'ok')
    const entry = entryOf(state, { pools: pools.with(250, pool('p250', 4)) })
    t.true(encodeCommand({ ...entry, id: 'two', atEpochMs: 5 }).length < 1000)
    t.is(apply(state, entry).code, 'ok')
    t.deepEqual(
      state.document.pools.flatMap(({ retries }) => (retries === 1 ? [] : retries)),
      [4],
    )
    t.deepEqual(state.summary(2), ['pool p250: retries 1 → 4'])
  })

  test(`level ${level}: an entry that is based on an earlier revision is refused`, (t) => {
    const state = started(level)
    apply(state, entryOf(state, page('one')))
    const mine = entryOf(state, page('mine'))
    t.is(apply(state, entryOf(state, page('theirs'))).code, 'ok')
    for (const entry of [mine, entryOf(state, page('late'), 1)])
      t.like(apply(state, entry), { code: 'revision-conflict', revision: 2 })
  })

  test(`level ${level}: the proposer refuses a document that breaks a rule`, (t) => {
    t.like(entryOf(started(level), { ...page('x'), pools: [] }), { code: 'invalid' })
  })

  test(`level ${level}: a lone surrogate is stored as U+FFFD`, (t) => {
    const state = started(level)
    apply(state, entryOf(state, page('half \ud83d')))
    t.is(restarted(state).document.listeners[0].routes[0].respond.body, 'half \ufffd')
  })
}

test.serial('the proposer refuses a new field until the upgrade is finished', (t) => {
  fieldLevels.push({ field: '/listeners/[]/routes/[]/respond', level: commandLevel })
  t.teardown(() => fieldLevels.pop())
  t.like(entryOf(started(oldestPeer.commandLevel), page('x')), {
    code: 'invalid',
    detail: `/listeners/0/routes/0/respond: needs command level ${commandLevel}, the cluster is at ${oldestPeer.commandLevel}`,
  })
  const state = started(commandLevel)
  t.is(apply(state, entryOf(state, page('x'))).code, 'ok')
})

test('an edit that does not give the text of its hash changes nothing', (t) => {
  const state = started(11)
  apply(state, entryOf(state, page('one')))
  const before = state.hash()
  const entry = entryOf(state, page('two'))
  const proposed = { ...entry.proposed, splice: { ...entry.proposed.splice, insert: 'six' } }
  t.is(apply(state, { ...entry, proposed }).code, 'invalid')
  t.is(state.hash(), before)
})

test('an old edit that does not give a document changes nothing', (t) => {
  const state = started(10)
  apply(state, change(page('one'), 0))
  const before = state.hash()
  for (const splice of [
    { keepStart: 9, keepEnd: 9, insert: '' },
    { keepStart: 1e9, keepEnd: 1e9, insert: 'x' },
    { keepStart: 0, keepEnd: 0, insert: '{"__proto__":1}' },
    { keepStart: 0, keepEnd: 0, insert: '{"pools":[{"name":7}]}' },
    { keepStart: 0, keepEnd: 0, insert: '['.repeat(100_000) },
  ])
    t.is(apply(state, { kind: 'config-edit', expectRevision: 1, splice, comment: '' }).code, 'invalid')
  t.is(state.hash(), before)
})

test('an old entry that was committed and then rejected for its level is rejected again in a replay', (t) => {
  const vip = { name: 'main', address: '192.0.2.1' }
  for (const [document, level] of [
    [{ vips: [vip], failover: { drainTimeout: '1m' } }, 5],
    [{ pools: [{ ...pool('db', 1), sendProxyProtocol: 'v2-tls' }] }, 7],
  ]) {
    const [before, from] = [started(level - 1), started(level)]
    t.like(apply(before, change(document, 0)), { code: 'invalid', revision: 0 })
    t.like(apply(before, change({ vips: [vip] }, 0)), { code: 'ok', revision: 1 })
    t.like(apply(from, change(document, 0)), { code: 'ok', revision: 1 })
  }
})

test('a scheduled change that 0.4.0 or older merged into an invalid document is rejected again in a replay', (t) => {
  for (const level of [4, 7]) {
    const state = started(level)
    const schedule = { scheduleId: '0123abcd', document: page('x') }
    apply(state, change({ pools: [pool('web', 1)] }, 0))
    apply(state, { kind: 'schedule-put', ...schedule, dueEpochMs: 9, expectRevision: 1, comment: '' })
    apply(state, change({}, 1))
    const due = { kind: 'schedule-apply', ...schedule, expectRevision: 2 }
    t.like(apply(state, { ...due, document: { ...page('x'), pools: [] } }), { code: 'invalid', revision: 2 })
    t.like(apply(state, due), { code: 'ok', revision: 3 })
  }
})

test('an old entry whose sealed secrets took it over the size limit is rejected again in a replay', (t) => {
  const ofMebibytes = (size) => {
    const { pools, listeners } = page('x'.repeat(16 * 1024))
    const routes = Array.from({ length: size * 64 }, (_, n) => ({ ...listeners[0].routes[0], name: `r${n}` }))
    return { pools, listeners: [{ ...listeners[0], routes }] }
  }
  t.is(apply(started(5), change(ofMebibytes(8), 0)).code, 'invalid')
  t.is(apply(started(6), change(ofMebibytes(8), 0)).code, 'ok')
  t.is(apply(started(10), change(ofMebibytes(12), 0)).code, 'invalid')
})

test('an old entry is stored with the key order and the defaults of its release', (t) => {
  const state = started(10)
  const listener = { requestBuffering: {}, pool: 'web', port: 80, address: '0.0.0.0', name: 'web' }
  apply(state, change({ listeners: [listener], pools: [pool('web', 1)] }, 0))
  t.is(state.document.listeners[0].requestBuffering.maxBytes, 1024 * 1024)
  t.is(state.current.hash, hash('sha256', canonicalText(state.document)))
})

test("a node stores and serves a revision that its own rules would refuse, with the proposer's audit text", (t) => {
  const state = started(11)
  const text = JSON.stringify({
    pools: [{ name: 'twice', members: ['a', 'b'].map((name) => ({ ...pool().members[0], name })) }],
  })
  t.false(checkDocument(JSON.parse(text)).ok)
  t.is(apply(state, entryWithText(state, text)).code, 'ok')
  t.like(restarted(state), { loadFailure: undefined, current: { hash: hash('sha256', text) } })
  t.is(state.document.pools[0].healthCheck.type, 'tcp', 'defaults are filled in')
  t.is(state.audit(undefined, 1)[0].detail, 'in the words of the proposer')
})

test('a node that cannot load a revision keeps its last one and says so, also after a restart', (t) => {
  for (const text of ['{"pools":[{"name":"web","later":true}]}', 'no JSON']) {
    const live = started(11)
    apply(live, entryOf(live, page('one')))
    t.like(apply(live, entryWithText(live, text)), { code: 'ok', revision: 2 })
    for (const state of [restarted(live), live]) {
      t.like(state, { revision: 2, loadedRevision: 1 })
      t.regex(state.loadFailure.text, /^revision 2 cannot be loaded, so this node serves an earlier one/)
      t.is(state.document.listeners[0].routes[0].respond.body, 'one')
      t.true(state.summaryCoded(2).length > 0)
    }
  }
})

test('a node that cannot load a revision does not overwrite it with a change, but can roll it back', (t) => {
  const state = started(11)
  apply(state, entryOf(state, page('one')))
  apply(state, entryWithText(state, '{"later":true}'))
  t.like(entryOf(state, page('two')), { code: 'invalid', detail: state.loadFailure.text })
  const rollback = { ...change(state.findRevision(1).document, 2), kind: 'config-rollback', toRevision: 1 }
  t.like(apply(state, atOnce(state.entryOf(rollback))), { code: 'ok', revision: 3 })
  t.is(apply(state, entryOf(state, page('two'))).code, 'ok')
  t.like(restarted(state), { revision: 4, loadedRevision: 4, loadFailure: undefined })
})
