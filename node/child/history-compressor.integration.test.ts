import test from 'ava'
import { encodeCommand } from '../state/encoding/command.ts'
import { ClusterState } from '../state/machine/state.ts'
import { HistoryCompressor } from './history-compressor.ts'

const revisionCount = 300
const entries = Array.from({ length: 400 }, (_, at) => ({ exact: `/old/${at}`, value: `/new/${at}` }))

/** A person, a token and a controller take turns. Each change edits both ends of a map. */
function aged(level) {
  const state = ClusterState.empty()
  const apply = (type, data) => state.apply({ index: state.appliedIndex + 1, term: 1, type, data })
  const run = (name, body) => {
    const base = { id: `c${state.appliedIndex}`, actor: { name, from: '', node: 'n1' }, atEpochMs: 1, comment: '' }
    return apply('command', encodeCommand({ ...base, expectRevision: state.revision, ...body }))
  }
  const voters = [{ id: 'n1', role: 'node', address: 'n1:1', apiAddress: '' }]
  apply('membership', Buffer.from(JSON.stringify({ voters, learners: [] })))
  run('kim', { kind: 'raise-level', to: level, support: [{ id: 'n1', commandLevel: level, version: '' }] })
  for (let at = 1; at <= revisionCount; at++) {
    const edited = entries.with(1, { exact: '/first', value: `${at}` }).with(-1, { exact: '/last', value: `${at}` })
    const document = { maps: [{ name: 'moved', key: '$path', entries: edited }] }
    run(['kim', 'kim/ci', 'system:kubernetes'][at % 3], { kind: 'config-apply', document })
  }
  return state
}

const snapshotOf = (state) => Buffer.concat([...state.snapshot()])
const compress = (state) => new HistoryCompressor(() => state.uncompressedTexts).run()

function contentOf(state) {
  const audit = state.audit(undefined, revisionCount)
  return JSON.stringify([
    state.hash(),
    state.revisions(undefined, 1000).map((one) => [one, one.revision % 10 === 2 && one.document.maps[0].entries[1]]),
    audit,
    audit.map(({ index, actor }) => actor.name !== 'system:kubernetes' && state.auditMessage(index)),
  ])
}

test('a snapshot holds old revisions and audit entries compressed, and a restore leaves them so', async (t) => {
  const state = aged(8)
  t.is(state.revision, revisionCount)
  const content = contentOf(state)
  await compress(state)
  const snapshot = snapshotOf(state)
  const restored = ClusterState.restore([snapshot])
  t.true(snapshot.length < (revisionCount * state.documentLength) / 10, `${snapshot.length} bytes`)
  t.deepEqual([state.uncompressedTexts, restored.uncompressedTexts], [[], []])
  t.true(snapshotOf(restored).equals(snapshot))
  t.true(contentOf(restored) === content)
})

test('a history from before level 8 is compressed too, and restores with the same content', async (t) => {
  const state = aged(7)
  const content = contentOf(state)
  t.true(state.uncompressedTexts.length > 100)
  await compress(state)
  t.deepEqual(state.uncompressedTexts, [])
  t.true(contentOf(state) === content)
  t.true(contentOf(ClusterState.restore([snapshotOf(state)])) === content)
})
