import test from 'ava'
import { recordLimits, RecordStore } from './records.ts'
import { encodeCommand } from './encoding/command.ts'
import { ClusterState } from './machine/state.ts'

function run(state: ClusterState, body: object) {
  const index = state.appliedIndex + 1
  const command = { id: `c${index}`, actor: { name: 'system', from: '', node: 'n1' }, atEpochMs: index, ...body }
  return state.apply({ index, term: 1, type: 'command', data: encodeCommand(command) })
}

test('records are written all or none, by version, and are in snapshots but not in the audit log', (t) => {
  const state = ClusterState.empty()
  const membership = { voters: [{ id: 'n1', role: 'node', address: 'n1:1', apiAddress: '' }], learners: [] }
  state.apply({ index: 1, term: 1, type: 'membership', data: new TextEncoder().encode(JSON.stringify(membership)) })
  run(state, { kind: 'raise-level', to: 5, support: [{ id: 'n1', commandLevel: 5, version: '' }] })
  const { auditTotal } = state
  const write = (...writes: object[]) => run(state, { kind: 'records', level: 5, table: 'acme', writes }).code
  t.is(write({ key: 'a', value: '1', expect: 0 }, { key: 'b', value: '2' }), 'ok')
  t.is(write({ key: 'b', value: null }, { key: 'a', value: '3', expect: 0 }), 'revision-conflict')
  t.is(write({ key: 'a', value: '4', expect: 3 }), 'ok')
  const restored = ClusterState.restore(state.snapshot())
  t.deepEqual(Object.fromEntries(restored.records('acme').entries), {
    a: { value: '4', version: 5 },
    b: { value: '2', version: 3 },
  })
  t.is(restored.records('kubernetes').entries.size, 0)
  t.deepEqual([...restored.snapshot()], [...state.snapshot()])
  t.is(state.auditTotal, auditTotal)
})

test('a full record table refuses writes until a record is removed', (t) => {
  const store = new RecordStore()
  const value = 'x'.repeat(recordLimits.value)
  for (let at = 0; at < recordLimits.table / value.length; at++)
    t.is(store.write([{ key: `${at}`, value }], 1).code, 'ok')
  t.is(store.write([{ key: 'more', value: 'x' }], 2).code, 'invalid')
  t.is(
    store.write(
      [
        { key: '0', value: null },
        { key: 'more', value },
      ],
      3,
    ).code,
    'ok',
  )
})
