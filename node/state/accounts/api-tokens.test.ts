/** Tests API tokens in the state machine: roles, deletion with the owner, limits and snapshots. */
import test from 'ava'
import { stateLimits } from '../bounded.ts'
import { encode, encodeCommand } from '../encoding/command.ts'
import { ClusterState } from '../machine/state.ts'
import type { Command, Outcome, StoredUser, UserRole } from '../types.ts'

const actor = { name: 'anna', from: '192.0.2.7', node: 'n1' }
const peer = { id: 'n1', role: 'node', address: 'n1:1', apiAddress: '' } as const
const user = (name: string, role: UserRole): StoredUser => ({
  name,
  role,
  passwordHash: 'x',
  mustChangePassword: false,
  generation: 1,
})
const hash = 'ab'.repeat(32)

type Body = Command extends infer C ? (C extends Command ? Omit<C, 'id' | 'actor' | 'atEpochMs'> : never) : never

class Cluster {
  readonly state: ClusterState
  #next = 0

  constructor(level = 2) {
    this.state = ClusterState.empty(2)
    this.state.apply({
      index: 1,
      term: 1,
      type: 'membership',
      data: new TextEncoder().encode(JSON.stringify({ voters: [peer], learners: [] })),
    })
    if (level > 1)
      this.run({ kind: 'raise-level', to: level, support: [{ id: 'n1', commandLevel: level, version: '' }] })
    for (const [name, role] of [
      ['anna', 'administrator'],
      ['kim', 'operator'],
    ] as const)
      this.run({ kind: 'user-put', user: user(name, role) })
  }

  run(body: Body): Outcome {
    const data = encodeCommand({ id: `c${++this.#next}`, actor, atEpochMs: 1000 + this.#next, ...body } as Command)
    return this.state.apply({ index: this.state.appliedIndex + 1, term: 1, type: 'command', data })!
  }

  create(id: string, owner: string, role: UserRole, more: object = {}): Outcome {
    const token = {
      id,
      secretHash: hash,
      owner,
      name: id,
      role,
      readOnly: false,
      topics: [],
      expiresEpochMs: 0,
      ...more,
    }
    return this.run({ kind: 'api-token-create', level: 2, token })
  }
}

test('a token has an owner and at most the role of the owner', (t) => {
  const cluster = new Cluster()
  t.like(cluster.create('a', 'nobody', 'viewer'), { code: 'not-found' })
  t.like(cluster.create('a', 'kim', 'administrator'), {
    code: 'invalid',
    detail: 'kim has the role operator: a token cannot have the role administrator',
  })
  t.is(cluster.create('a', 'kim', 'operator', { topics: ['metrics'], expiresEpochMs: 86_400_000 }).code, 'ok')
  t.like(cluster.state.apiToken('a'), {
    owner: 'kim',
    role: 'operator',
    createdBy: 'anna',
    usedEpochMs: 0,
    topics: ['metrics'],
  })
  t.like(cluster.state.audit(undefined, 1)[0], {
    action: 'api-token.create',
    detail: 'kim/a: operator, only metrics, until 1970-01-02',
  })
  t.like(cluster.create('b', 'kim', 'viewer', { name: 'a' }), { code: 'invalid', detail: 'kim has a token a already' })
  t.is(cluster.create('b', 'anna', 'viewer', { name: 'a' }).code, 'ok', 'names are for each owner')
})

test('demoting a user lowers the tokens permanently; deleting the user deletes them, even if the name is reused', (t) => {
  const cluster = new Cluster()
  cluster.create('a', 'kim', 'operator')
  cluster.create('b', 'kim', 'viewer')
  cluster.run({ kind: 'user-put', user: user('kim', 'viewer') })
  cluster.run({ kind: 'user-put', user: user('kim', 'administrator') })
  t.deepEqual(
    cluster.state.apiTokens.map(({ id, role }) => [id, role]),
    [
      ['a', 'viewer'],
      ['b', 'viewer'],
    ],
  )
  cluster.run({ kind: 'user-delete', name: 'kim' })
  cluster.run({ kind: 'user-put', user: user('kim', 'operator') })
  t.deepEqual(cluster.state.apiTokens, [])
})

test('recording a token’s use changes neither the audit log nor the hash, and revoking deletes the token', (t) => {
  const cluster = new Cluster()
  cluster.create('a', 'kim', 'viewer')
  const { auditTotal } = cluster.state
  const before = cluster.state.hash()
  t.is(cluster.run({ kind: 'api-token-used', level: 2, token: 'a' }).code, 'ok')
  t.true(cluster.state.apiToken('a')!.usedEpochMs > 1000)
  t.is(cluster.state.auditTotal, auditTotal)
  t.is(cluster.state.hash(), before)
  t.is(cluster.run({ kind: 'api-token-revoke', level: 2, token: 'a' }).code, 'ok')
  t.is(cluster.state.apiToken('a'), undefined)
  t.is(cluster.run({ kind: 'api-token-revoke', level: 2, token: 'a' }).code, 'not-found')
  t.is(cluster.run({ kind: 'api-token-used', level: 2, token: 'a' }).code, 'not-found')
  t.not(cluster.state.hash(), before)
})

test('the number of API tokens per user is limited', (t) => {
  const cluster = new Cluster()
  for (let at = 0; at < stateLimits.apiTokensOfUser; at++) t.is(cluster.create(`t${at}`, 'kim', 'viewer').code, 'ok')
  t.like(cluster.create('more', 'kim', 'viewer'), {
    code: 'invalid',
    detail: 'kim has 100 tokens already: revoke some first',
  })
  t.is(cluster.create('more', 'anna', 'viewer').code, 'ok')
})

test('API tokens survive a snapshot, and malformed ones are refused', (t) => {
  const cluster = new Cluster()
  cluster.create('a', 'kim', 'viewer', { topics: ['metrics', 'alarms'], readOnly: true })
  cluster.run({ kind: 'api-token-used', level: 2, token: 'a' })
  const bytes = Buffer.concat([...cluster.state.snapshot()])
  const back = ClusterState.restore([bytes])
  t.deepEqual(back.apiTokens, cluster.state.apiTokens)
  t.true(Buffer.concat([...back.snapshot()]).equals(bytes))
  t.is(back.hash(), cluster.state.hash())
  const token = {
    id: 'b',
    secretHash: hash,
    owner: 'kim',
    name: 'b',
    role: 'viewer',
    readOnly: false,
    topics: [],
    expiresEpochMs: 0,
  }
  for (const wrong of [
    { secretHash: 'ab' },
    { role: 'king' },
    { topics: [7] },
    { topics: 'all' },
    { expiresEpochMs: -1 },
    { name: '' },
  ]) {
    const data = encode({
      id: `x${JSON.stringify(wrong)}`,
      actor,
      atEpochMs: 1,
      level: 2,
      kind: 'api-token-create',
      token: { ...token, ...wrong },
    })
    t.like(
      back.apply({ index: back.appliedIndex + 1, term: 1, type: 'command', data }),
      { code: 'invalid' },
      JSON.stringify(wrong),
    )
  }
})

test('API tokens are refused below their command level', (t) => {
  const cluster = new Cluster(1)
  t.is(cluster.create('a', 'kim', 'viewer').code, 'not-supported')
  t.is(ClusterState.restore([...cluster.state.snapshot()], 1).hash(), cluster.state.hash())
})
