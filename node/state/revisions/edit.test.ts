/** Tests that a change proposed as a text edit has the same result as the whole document. */
import test from 'ava'
import * as fc from 'fast-check'
import { arbitraryDocument, randomness } from '../../config/fixture/documents.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { checkDocument } from '../../config/validate.ts'
import { encodeCommand } from '../encoding/command.ts'
import { ClusterState } from '../machine/state.ts'
import type { Command, Outcome } from '../types.ts'
import { inputCount } from '../../../testing/input-count.ts'

const base = { actor: { name: 'kim', from: '', node: 'n1' }, atEpochMs: 5 }
type Change = Omit<Extract<Command, { kind: 'config-apply' }>, 'id' | 'atEpochMs'>
const change = (document: unknown, expectRevision: number, comment = ''): Change => ({
  actor: base.actor,
  kind: 'config-apply',
  expectRevision,
  document: document as ConfigurationDocument,
  comment,
})

const check = (state, value) => checkDocument(value, state.document)

function apply(state: ClusterState, body: object, id: string): Outcome {
  return state.apply({
    index: state.appliedIndex + 1,
    term: 1,
    type: 'command',
    data: encodeCommand({ ...base, ...body, id } as Command),
  })!
}

/** A state at a command level that supports edits. */
function started(): ClusterState {
  const state = ClusterState.empty()
  const peer = { id: 'n1', role: 'node', address: 'a:1', apiAddress: '' }
  state.apply({
    index: 1,
    term: 1,
    type: 'membership',
    data: new TextEncoder().encode(JSON.stringify({ voters: [peer], learners: [] })),
  })
  apply(state, { kind: 'raise-level', to: 2, support: [{ id: 'n1', commandLevel: 2, version: '1' }] }, 'raise')
  return state
}

const bytesOf = (state: ClusterState): string => Buffer.concat([...state.snapshot()]).toString('hex')
const pool = (name: string, retries: number) => ({
  name,
  retries,
  members: [{ name: 'a', address: '10.0.0.1', port: 80 }],
})
const page = (body: string) => ({
  haechi: 1,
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

test('a whole document and its edit give identical state, also on the proposing node', (t) => {
  let edits = 0
  fc.assert(
    fc.property(fc.array(fc.tuple(arbitraryDocument, fc.boolean()), { minLength: 2, maxLength: 6 }), (steps) => {
      const [whole, edited, proposer] = [started(), started(), started()]
      for (const [at, [next, isSmall]] of steps.entries()) {
        // Some of the changes are small, and affect one pool.
        const { document } = proposer
        const value =
          isSmall && document.pools.length > 0
            ? { ...document, pools: document.pools.map((one, n) => (n === 0 ? { ...one, retries: at % 5 } : one)) }
            : next
        const checked = check(proposer, value)
        if (!checked.ok) return false
        const body = change(checked.document, proposer.revision, `step ${at}`)
        const short = proposer.shortened(body)
        if (short.kind === 'config-edit') {
          edits++
        }
        const outcomes = [
          apply(whole, body, `c${at}`),
          apply(edited, short, `c${at}`),
          apply(proposer, short, `c${at}`),
        ].map((outcome) => JSON.stringify(outcome))
        if (new Set(outcomes).size !== 1) return false
      }
      return whole.hash() === edited.hash() && new Set([whole, edited, proposer].map(bytesOf)).size === 1
    }),
    randomness(t, 60),
  )
  t.true(edits > inputCount(20), `${edits} edits`)
})

test('a small change of a large document is a small command', (t) => {
  const state = started()
  const pools = Array.from({ length: 500 }, (_, n) => pool(`p${n}`, 1))
  t.is(apply(state, state.shortened(change({ haechi: 1, pools }, 0)), 'one').code, 'ok')
  const checked = check(state, { haechi: 1, pools: pools.with(250, pool('p250', 4)) })
  const short = state.shortened(change(checked.ok && checked.document, 1))
  t.is(short.kind, 'config-edit')
  t.true(encodeCommand({ ...base, ...short, id: 'two' } as Command).length < 400)
  t.is(apply(state, short, 'two').code, 'ok')
  t.deepEqual(
    state.document.pools.map(({ retries }) => retries).filter((retries) => retries !== 1),
    [4],
  )
  t.deepEqual(state.summary(2), ['pool p250: retries 1 → 4'])
})

test('an edit based on a stale revision is refused', (t) => {
  const state = started()
  apply(state, change(page('one'), 0), 'a')
  const mine = state.shortened(change((check(state, page('mine')) as { document: ConfigurationDocument }).document, 1))
  if (mine.kind !== 'config-edit') return t.fail()
  t.is(apply(state, change(page('theirs'), 1), 'b').code, 'ok')
  t.like(apply(state, mine, 'c'), { code: 'revision-conflict', revision: 2 })
  // The same characters at another revision are another change.
  const next = { ...mine, expectRevision: 2 }
  const plain = ClusterState.restore([...state.snapshot()])
  t.is(JSON.stringify(apply(state, next, 'd')), JSON.stringify(apply(plain, next, 'd')))
  t.is(bytesOf(state), bytesOf(plain))
})

test('an edit that does not match the stored text changes nothing', (t) => {
  const state = started()
  apply(state, change(page('one'), 0), 'a')
  const before = state.hash()
  for (const [n, splice] of [
    { keepStart: 9, keepEnd: 9, insert: '' },
    { keepStart: 1e9, keepEnd: 1e9, insert: 'x' },
    { keepStart: 0, keepEnd: 0, insert: '{"__proto__":1}' },
    { keepStart: 0, keepEnd: 0, insert: '['.repeat(100_000) },
  ].entries()) {
    t.is(
      apply(state, { kind: 'config-edit', level: 2, expectRevision: 1, splice, comment: '' }, `x${n}`).code,
      'invalid',
    )
  }
  t.is(state.hash(), before)
})

test('the whole document is sent below the command level of edits, or if it has a lone surrogate', (t) => {
  t.is(ClusterState.empty().shortened(change(page('x'), 0)).kind, 'config-apply')
  const state = started()
  apply(state, change(page('some text that is long enough'), 0), 'a')
  const kind = (body: string, revision: number): string => {
    const checked = check(state, page(body))
    return checked.ok ? state.shortened(change(checked.document, revision)).kind : 'invalid'
  }
  t.is(kind('some text that is long enough!', 1), 'config-edit')
  const half = JSON.parse(JSON.stringify(state.document).replace('that is', 'that is \\ud83d')) as unknown
  t.is(state.shortened(change(half, 1)).kind, 'config-apply')
  t.is(kind('some text', 7), 'config-apply', 'not the revision that it expects')
})
