/** What the restore command may not change in the users of a cluster. */
import { tmpdir } from 'node:os'
import test from 'ava'
import { commandLevel } from '../../../state/level.ts'
import { emptyDocument, TestNode } from '../../testing/node.ts'

test('a restore revives no old password, second factor, session or grant, and replaces no changed certificate', async (t) => {
  const node = await TestNode.create(tmpdir())
  const state = node.state()
  const actor = { name: 'system', from: '', node: 'n1' }
  const submit = async (command) => (await node.submit({ actor, level: commandLevel, ...command })).outcome.code
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  const [vera, olga] = [state.user('vera'), state.user('olga')]
  const grant = { name: 'g', rights: ['purge'], sites: ['a.test'], pools: [], users: [], groups: [], tokens: [] }
  await submit({ kind: 'grant-put', grant })
  await submit({ kind: 'user-delete', name: 'olga' })
  const factor = { sealedSecret: Uint8Array.of(1), recoveryHashes: [], usedStep: 0, sinceEpochMs: 0 }
  const restore = {
    kind: 'restore',
    expectRevision: state.revision,
    document: emptyDocument,
    comment: '',
    summary: '',
    provider: null,
    certificates: [],
    users: [{ ...vera, role: 'administrator', passwordHash: olga.passwordHash }, olga],
    secondFactors: ['vera', 'olga'].map((user) => ({ ...factor, user })),
    grants: [{ ...grant, users: ['vera'] }],
  }
  const certificate = { kind: 'authority', name: 'ca', certificates: 'a', revocations: '', expect: 3 }
  t.is(await submit({ ...restore, certificates: [certificate] }), 'certificate-changed')
  t.is(state.user('olga'), undefined)
  t.is(await submit(restore), 'ok')
  t.deepEqual([state.user('vera'), state.secondFactor('vera'), state.grants[0].users], [vera, undefined, []])
  t.true(state.user('olga').generation > olga.generation)
  t.truthy(state.secondFactor('olga'))
})
