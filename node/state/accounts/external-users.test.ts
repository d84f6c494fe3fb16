/**
 * Tests identity provider users in the state machine: they are bound to a subject, and a local administrator must
 * remain.
 */
import test from 'ava'
import { providerVersion } from './provider.ts'
import { encodeCommand } from '../encoding/command.ts'
import { ClusterState } from '../machine/state.ts'
import type { Command, Outcome, StoredUser, UserRole } from '../types.ts'

const peer = { id: 'n1', role: 'node', address: 'n1:1', apiAddress: '' } as const
const local = (name: string, role: UserRole): StoredUser => ({
  name,
  role,
  passwordHash: 'x',
  mustChangePassword: false,
  generation: 1,
})
const external = (name: string, role: UserRole, subject = 'https://id.example.com u-1'): StoredUser => ({
  ...local(name, role),
  passwordHash: '',
  external: subject,
})

type Body = Command extends infer C ? (C extends Command ? Omit<C, 'id' | 'actor' | 'atEpochMs'> : never) : never

function cluster() {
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
      data: encodeCommand({
        id: `c${index}`,
        actor: { name: 'anna', from: '', node: 'n1' },
        atEpochMs: 1000,
        ...body,
      } as Command),
    })!
  }
  run({ kind: 'raise-level', to: 2, support: [{ id: 'n1', commandLevel: 2, version: '' }] })
  run({ kind: 'user-put', user: local('anna', 'administrator') })
  return { state, run, put: (user: StoredUser) => run({ kind: 'user-put', level: 2, user }).code }
}

test('a provider’s administrator does not count as the last administrator, and can always be deleted', (t) => {
  const { run, put } = cluster()
  t.is(put(external('kim@sso', 'administrator')), 'ok')
  t.is(put(local('anna', 'viewer')), 'last-administrator')
  t.is(run({ kind: 'user-delete', name: 'anna' }).code, 'last-administrator')
  t.is(put(external('kim@sso', 'viewer')), 'ok')
  t.is(put(external('kim@sso', 'administrator')), 'ok')
  t.is(run({ kind: 'user-delete', name: 'kim@sso' }).code, 'ok')
})

test('a user’s subject cannot change, and a local user cannot become a provider’s user', (t) => {
  const { state, put } = cluster()
  put(external('kim@sso', 'viewer'))
  t.is(put(external('kim@sso', 'administrator', 'https://id.example.com u-2')), 'invalid')
  t.is(put(local('kim@sso', 'administrator')), 'invalid')
  t.is(put({ ...external('anna', 'administrator') }), 'invalid')
  t.like(state.user('kim@sso'), { role: 'viewer', external: 'https://id.example.com u-1' })
})

test('the identity provider and its users survive a snapshot', (t) => {
  const { state, run, put } = cluster()
  put(external('kim@sso', 'viewer'))
  const provider = { settings: '{"issuer":"https://id.example.com"}', sealedSecret: new Uint8Array([1, 2]) }
  t.is(run({ kind: 'provider-put', level: 2, provider }).code, 'ok')
  const bytes = Buffer.concat([...state.snapshot()])
  const back = ClusterState.restore([bytes])
  t.deepEqual([back.provider, back.user('kim@sso')], [provider, external('kim@sso', 'viewer')])
  t.true(Buffer.concat([...back.snapshot()]).equals(bytes))
  t.is(back.hash(), state.hash())
  t.like(state.audit(undefined, 1)[0], { action: 'provider.put', detail: 'identity provider set' })
  t.is(run({ kind: 'provider-put', level: 2, provider: null }).code, 'ok')
  t.is(state.provider, undefined)
})

test('replacing the provider needs its current version, except in old commands that name none', (t) => {
  const { state, run } = cluster()
  const provider = (label: string, ...secret: number[]) => ({
    settings: JSON.stringify({ label }),
    sealedSecret: new Uint8Array(secret),
  })
  const put = (next: ReturnType<typeof provider> | null, expect: string, summary = '') =>
    run({ kind: 'provider-put', level: 2, provider: next, expect, summary }).code
  t.is(put(provider('a', 1), 'none', 'label: "" → "a"'), 'ok')
  t.like(state.audit(undefined, 1)[0], { action: 'provider.put', detail: 'label: "" → "a"' })
  const first = providerVersion(state.provider)
  t.is(put(provider('b', 1), 'none'), 'provider-changed')
  t.is(put(provider('a', 2), first), 'ok')
  t.is(put(provider('b', 1), first), 'provider-changed', 'another secret is another version')
  t.deepEqual(state.provider, provider('a', 2))
  t.is(providerVersion(ClusterState.restore([...state.snapshot()]).provider), providerVersion(state.provider))
  t.is(put(null, first), 'provider-changed')
  t.is(run({ kind: 'provider-put', level: 2, provider: provider('c') }).code, 'ok')
  t.like(state.audit(undefined, 1)[0], { detail: 'identity provider set' })
})
