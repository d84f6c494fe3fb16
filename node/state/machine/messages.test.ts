/** Messages beside stored English text: they change no hash, and are stored only from level 5. */
import test from 'ava'
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { encodeCommand } from '../encoding/command.ts'
import { ClusterState } from './state.ts'
import type { Command } from '../types.ts'

const actor = { name: 'kim', from: '192.0.2.7', node: 'n1' }
const late = { code: 'example.late', params: { minutes: 20 }, text: '20 minutes late' }
const peer = (id: string, role = 'node', address = `${id}:1`) => ({ id, role, address, apiAddress: '' })
const user = (name: string, role: string, passwordHash = 'h', generation = 0) => ({
  name,
  role,
  passwordHash,
  mustChangePassword: false,
  generation,
})
const member = (name: string, port = name.charCodeAt(0)) => ({ name, address: '192.0.2.1', port })
const web = (members: object[], more = {}) => ({ haechi: 1, pools: [{ name: 'web', members }], ...more })
const hex = 'a'.repeat(64)
const bytes = new Uint8Array([1])
const keyPair = (name: string, chain: string) => ({
  kind: 'key-pair',
  name,
  chain,
  sealedKey: bytes,
  ocspResponse: new Uint8Array(),
  ocspFetch: false,
})
const snapshotOf = (state: ClusterState): Buffer => Buffer.concat([...state.snapshot()])

/** A log with every kind of audit entry whose text this folder computes. */
function replay(level: number): ClusterState {
  const state = ClusterState.empty()
  const members = (voters: object[], learners: object[] = []): void => {
    const data = new TextEncoder().encode(JSON.stringify({ voters, learners }))
    state.apply({ index: state.appliedIndex + 1, term: 1, type: 'membership', data })
  }
  const run = (kind: string, fields: object): number => {
    const index = state.appliedIndex + 1
    const base = {
      id: `c${index}`,
      actor,
      atEpochMs: index,
      level: state.level,
      expectRevision: state.revision,
      comment: '',
    }
    const data = encodeCommand({ ...base, kind, ...fields } as Command)
    const { code, detail } = state.apply({ index, term: 1, type: 'command', data })!
    if (code !== 'ok') throw new Error(`${kind}: ${detail}`)
    return index
  }
  members([peer('n1')], [peer('w', 'witness')])
  run('init', {
    clusterId: 'c',
    user: user('kim', 'administrator'),
    secrets: { sessionKey: 'k' },
    document: web([member('a')]),
  })
  run('raise-level', {
    to: level,
    support: [
      { id: 'n1', commandLevel: 5, version: '1.0.0' },
      { id: 'w', commandLevel: 5, version: '' },
    ],
  })
  members([peer('n1', 'node', 'n1:2'), peer('w', 'witness')])
  members([peer('n1')], [peer('w', 'witness')])
  members([peer('n1')])
  run('config-apply', {
    document: web([member('b'), member('a', 81)], { failover: { preferredNode: 'n1' } }),
    comment: 'why',
  })
  run('config-apply', { document: web([member('a'), member('b')]) })
  run('config-apply', { document: web(Array.from({ length: 30 }, (_, at) => member(`m${at}`, 100 + at))) })
  run('config-rollback', { toRevision: 3 })
  for (const lee of [
    user('lee', 'viewer'),
    user('lee', 'operator', 'i'),
    user('lee', 'operator', 'i', 9),
    user('lee', 'operator', 'i', 9),
  ])
    run('user-put', { user: lee })
  const token = { secretHash: hex, owner: 'lee', role: 'viewer' }
  run('api-token-create', {
    token: { ...token, id: 't', name: 'a', readOnly: true, topics: ['x', 'y'], expiresEpochMs: 1 },
  })
  run('api-token-create', { token: { ...token, id: 'u', name: 'b', readOnly: false, topics: [], expiresEpochMs: 0 } })
  const factor = { user: 'lee', sealedSecret: bytes, recoveryHashes: [hex], usedStep: 0, sinceEpochMs: 0 }
  run('second-factor-put', { factor })
  run('second-factor-put', { factor })
  run('second-factor-use', { user: 'lee', step: 0, recoveryHash: hex })
  run('second-factor-remove', { user: 'lee' })
  run('user-delete', { name: 'lee' })
  run('token-create', { tokenId: 'j', secretHash: hex, role: 'node', expiresEpochMs: 9 })
  run('token-consume', { secretHash: hex, peer: peer('n2'), nowEpochMs: 0, commandLevel: 5 })
  run('certificate-put', { certificate: keyPair('web', 'A'), summary: '' })
  const expect = run('certificate-put', { certificate: keyPair('web', 'B'), summary: 'CN=web' })
  run('certificate-rollback', { name: 'web', expect, summary: 'CN=web' })
  run('certificate-remove', { name: 'web' })
  run('certificate-put', {
    certificate: { kind: 'authority', name: 'ca', certificates: 'A', revocations: '' },
    summary: '',
  })
  run('ticket-keys', { expectGeneration: 0, sealed: bytes })
  const provider = { settings: '{}', sealedSecret: bytes }
  run('provider-put', { provider })
  run('provider-put', { provider: null })
  const document = web([member('c')])
  for (const scheduleId of ['s1', 's2', 's3', 's4']) run('schedule-put', { scheduleId, dueEpochMs: 0, document })
  for (const scheduleId of ['s1', 's2']) run('schedule-apply', { scheduleId, document })
  run('schedule-cancel', { scheduleId: 's3' })
  run('schedule-refuse', { scheduleId: 's4', reason: late.text, reasonCoded: late })
  const users = Array.from({ length: 22 }, (_, at) => user(`u${at}`, 'viewer'))
  const certificates = [{ ...keyPair('shop', 'A'), expect: 0 }]
  run('restore', { document: web([]), certificates, users, secondFactors: [], provider, summary: 'a backup' })
  run('audit', { action: 'example', detail: 'recorded', detailCoded: { code: 1 } })
  run('audit', { action: 'example', detail: `${late.text}\n{"id":1}`, detailCoded: late })
  return state
}

/** The snapshot of `replay(level)` in the plain records that releases up to 0.4.0 wrote. */
const plainSnapshot = (level: number): Buffer =>
  gunzipSync(readFileSync(`${import.meta.dirname}/testing/snapshot-level-${level}.gz`))

test('at level 4 the hash and the stored snapshot are those that 0.1.0 computes', (t) => {
  t.is(replay(4).hash(), '12b3938a7e1270c839ca76c43a0b94ca113eef3359f965a612627ac2edc41516')
  t.is(
    createHash('sha256').update(plainSnapshot(4)).digest('hex'),
    '094020254fa0f7dc3c90ce4586b3680090ae31918342db2387646a2c1ac2f2ce',
  )
})

for (const level of [4, 5]) {
  test(`at level ${level} the log, the release's snapshot and today's snapshot give the same state`, (t) => {
    const state = replay(level)
    const contentOf = (one: ClusterState) => [
      one.level,
      one.hash(),
      one.audit(undefined, 1000),
      one.revisions(undefined, 1000).map(({ document }) => document),
    ]
    for (const snapshot of [plainSnapshot(level), snapshotOf(state)]) {
      const restored = ClusterState.restore([snapshot])
      t.deepEqual(contentOf(restored), contentOf(state))
      t.deepEqual(restored.auditMessage(state.appliedIndex), level === 5 ? late : undefined)
    }
  })
}

test('at level 5 messages survive a snapshot; a malformed one is dropped and its entry recorded', (t) => {
  const state = replay(5)
  const restored = ClusterState.restore(state.snapshot())
  const [last, malformed, ...others] = restored.audit(undefined, 1000)
  t.deepEqual(restored.auditMessage(last!.index), late)
  t.is(malformed!.detail, 'recorded')
  t.is(restored.auditMessage(malformed!.index), undefined)
  // The first two entries were recorded before the level was raised.
  for (const { index, detail } of others.slice(0, -2)) t.is(restored.auditMessage(index)?.text, detail)
  t.deepEqual(restored.schedule('s4')!.refusalCoded, late)
  t.is(restored.hash(), state.hash())
  t.true(snapshotOf(restored).equals(snapshotOf(state)))
})

test('the summary of a revision is derived again after a restore', (t) => {
  const state = replay(4)
  const restored = ClusterState.restore(state.snapshot())
  t.is(restored.summary(2), undefined)
  t.deepEqual(restored.summaryCoded(2), state.summaryCoded(2))
  t.like(restored.summaryCoded(2).at(-1)!.params['subject'], { code: 'changes.added', text: 'failover added' })
  t.deepEqual(restored.summaryCoded(99), [])
})

for (const level of [4, 5]) {
  test(`at level ${level} the code of an update step is ${level === 5 ? 'stored' : 'dropped'}`, (t) => {
    const state = replay(level)
    const run = (fields: object): void => {
      const index = state.appliedIndex + 1
      const command = { id: `c${index}`, actor, atEpochMs: index, level, updateId: 'next', ...fields }
      t.is(state.apply({ index, term: 1, type: 'command', data: encodeCommand(command as Command) })?.code, 'ok')
    }
    const machines = [{ id: 'n9', role: 'node', version: '1' }]
    const release = { version: '2', sha256: hex, bytes: 1, allowDowngrade: false, allowInterruption: false }
    run({ kind: 'update-start', ...release, machines })
    run({ kind: 'update-step', machine: 'n9', step: 'ready', percent: 0, text: late.text, textCoded: late })
    const [restored] = ClusterState.restore(state.snapshot()).update!.machines
    t.deepEqual([restored!.text, restored!.textCoded], [late.text, level === 5 ? late : undefined])
    run({ kind: 'update-step', machine: 'n9', step: 'leaving', percent: 0, text: '' })
    t.is(state.update!.machines[0]!.textCoded, undefined)
  })
}
