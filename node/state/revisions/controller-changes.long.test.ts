/** A controller's revisions and audit entries do not displace those of users. */
import test from 'ava'
import { encodeCommand } from '../encoding/command.ts'
import { controllerActorName } from './controller-changes.ts'
import { ClusterState } from '../machine/state.ts'
import type { Command } from '../types.ts'

const user = { name: 'kim', from: '', node: 'n1' }
const controller = { ...user, name: controllerActorName }
const web = (port: number) => ({ pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.1', port }] }] })

function run(state: ClusterState, body: object): string {
  const index = state.appliedIndex + 1
  const common = { id: `c${index}`, actor: user, atEpochMs: index, expectRevision: state.revision, comment: '' }
  return state.apply({ index, term: 1, type: 'command', data: encodeCommand({ ...common, ...body } as Command) })!.code
}

/** The member's port is the number of the revision. */
function change(state: ClusterState, actor: typeof user, count = 1): void {
  for (let at = 0; at < count; at++) run(state, { kind: 'config-apply', actor, document: web(state.revision + 1) })
}

test('diff, rollback and schedules outlast a controller’s revisions, also on a node that starts from a snapshot', (t) => {
  const state = ClusterState.empty()
  const voters = [{ id: 'n1', role: 'node', address: 'n1:1', apiAddress: '' }]
  state.apply({ index: 1, term: 1, type: 'membership', data: Buffer.from(JSON.stringify({ voters, learners: [] })) })
  // Below level 6, older nodes keep these too.
  change(state, controller, 2)
  t.is(
    run(state, { kind: 'raise-level', level: 1, to: 6, support: [{ id: 'n1', commandLevel: 6, version: '' }] }),
    'ok',
  )
  change(state, controller, 3)
  change(state, user)
  change(state, controller, 3)
  t.is(run(state, { kind: 'schedule-put', level: 2, scheduleId: 's', dueEpochMs: 1e12, document: web(80) }), 'ok')
  change(state, controller, 1001)
  const restored = ClusterState.restore([...state.snapshot()])
  for (const node of [state, restored]) {
    change(node, controller, 70)
    const kept = node
      .revisions(100, 50)
      .map(({ revision, document }) => `${revision}:${document.pools[0]!.members[0]!.port}`)
    t.deepEqual(kept, ['9:9', '6:6', '5:5', '2:2', '1:1'])
    t.is(run(node, { kind: 'config-rollback', toRevision: 4 }), 'not-found')
    t.is(run(node, { kind: 'config-rollback', toRevision: 6 }), 'ok')
    t.is(node.document.pools[0]!.members[0]!.port, 6)
  }
  t.true(Buffer.concat([...restored.snapshot()]).equals(Buffer.concat([...state.snapshot()])))
})
