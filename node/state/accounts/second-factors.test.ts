/** Tests second factors in the state machine: a code is valid once across all nodes. */
import test from 'ava'
import { encodeCommand } from '../encoding/command.ts'
import { ClusterState } from '../machine/state.ts'
import type { Command, Outcome, StoredSecondFactor } from '../types.ts'

const actor = { name: 'kim', from: '192.0.2.7', node: 'n1' }
const peer = { id: 'n1', role: 'node', address: 'n1:1', apiAddress: '' } as const
const [one, two] = ['11'.repeat(32), '22'.repeat(32)]
const factor: StoredSecondFactor = {
  user: 'kim',
  sealedSecret: new Uint8Array([1, 2, 3]),
  recoveryHashes: [one, two],
  usedStep: 50,
  sinceEpochMs: 1000,
}

type Body = Command extends infer C ? (C extends Command ? Omit<C, 'id' | 'actor' | 'atEpochMs'> : never) : never

function cluster(level = 2) {
  const state = ClusterState.empty(2)
  state.apply({
    index: 1,
    term: 1,
    type: 'membership',
    data: new TextEncoder().encode(JSON.stringify({ voters: [peer], learners: [] })),
  })
  const run = (body: Body): Outcome => {
    const index = state.appliedIndex + 1
    return state.apply({
      index,
      term: 1,
      type: 'command',
      data: encodeCommand({ id: `c${index}`, actor, atEpochMs: 1000, ...body } as Command),
    })!
  }
  if (level > 1) run({ kind: 'raise-level', to: level, support: [{ id: 'n1', commandLevel: level, version: '' }] })
  for (const name of ['anna', 'kim'])
    run({
      kind: 'user-put',
      user: { name, role: 'administrator', passwordHash: 'x', mustChangePassword: false, generation: 1 },
    })
  const use = (step: number, recoveryHash?: string) =>
    run({
      kind: 'second-factor-use',
      level: 2,
      user: 'kim',
      step,
      ...(recoveryHash === undefined ? {} : { recoveryHash }),
    }).code
  return { state, run, use }
}

test('using a code invalidates it and all earlier ones, and a recovery code works once', (t) => {
  const { state, run, use } = cluster()
  t.is(use(51), 'not-found')
  t.is(run({ kind: 'second-factor-put', level: 2, factor: { ...factor, user: 'nobody' } }).code, 'not-found')
  t.is(run({ kind: 'second-factor-put', level: 2, factor }).code, 'ok')
  t.deepEqual([use(50), use(52), use(52), use(51), use(53)], ['code-used', 'ok', 'code-used', 'code-used', 'ok'])
  t.deepEqual([use(0, one), use(0, one), use(0, '33'.repeat(32))], ['ok', 'code-used', 'code-used'])
  t.like(state.secondFactor('kim'), { usedStep: 53, recoveryHashes: [two] })
  t.deepEqual(
    state.audit(undefined, 2).map(({ detail }) => detail),
    ['user kim: signed in with a recovery code, 1 left', 'user kim: second factor added'],
  )
})

test('a second factor survives a snapshot, and is deleted with its user', (t) => {
  const { state, run } = cluster()
  run({ kind: 'second-factor-put', level: 2, factor })
  const bytes = Buffer.concat([...state.snapshot()])
  const back = ClusterState.restore([bytes])
  t.deepEqual(back.secondFactor('kim'), factor)
  t.true(Buffer.concat([...back.snapshot()]).equals(bytes))
  t.is(back.hash(), state.hash())
  run({ kind: 'user-delete', name: 'kim' })
  t.is(state.secondFactor('kim'), undefined)
  run({
    kind: 'user-put',
    user: { name: 'kim', role: 'viewer', passwordHash: 'x', mustChangePassword: false, generation: 1 },
  })
  t.is(state.secondFactor('kim'), undefined)
  t.is(run({ kind: 'second-factor-remove', level: 2, user: 'kim' }).code, 'not-found')
})

test('second factors are refused below their command level', (t) => {
  t.is(cluster(1).run({ kind: 'second-factor-put', level: 2, factor }).code, 'not-supported')
})
