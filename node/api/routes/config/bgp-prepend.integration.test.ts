/** `prepend` with an iBGP router: refused in new changes, and harmless in a stored document. */
import { prependProblems } from '../../../config/rules/bgp.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'
import { commandLevel } from '../../../state/level.ts'
import { call, pool, problemOf, putConfig, test } from '../../testing/api.ts'

function withBgp(node: object, router: object = {}, rest: object = {}): ConfigurationDocument {
  const neighbors = [{ name: 'tor', address: '10.0.0.254', remoteAs: 65001, ...router }]
  const bgp = { localAs: 65001, neighbors, nodes: [{ name: 'node1', ...node }] }
  // Replay validates with this, so it has to accept all of them.
  const result = validateDocument({ haechi: 1, bgp, ...rest })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

test('the API refuses prepend on an iBGP session', async (t) => {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  const actor = { name: 'system', from: '', node: 'n1' }
  await t.context.node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  const body = withBgp({ prepend: 2 })
  const problems = [{ field: '/bgp/nodes/0/prepend' }]
  const token = await t.context.token('viewer')
  t.like((await call(t.context.api, 'POST', '/config/validate', { token, body })).body, { valid: false, problems })
  t.like(problemOf(t, await putConfig(t.context, body, '"1"'), 422, 'invalid-document').problems, problems)
  t.is((await putConfig(t.context, withBgp({ prepend: 2 }, { remoteAs: 65000 }), '"1"')).status, 200)
})

test('the prepend check considers only a node’s own BGP sessions and AS', (t) => {
  t.deepEqual(prependProblems(withBgp({ prepend: 0 })), [])
  t.deepEqual(prependProblems(withBgp({ prepend: 2, localAs: 65002 })), [])
  t.deepEqual(prependProblems(withBgp({ prepend: 2 }, { nodes: ['node2'] })), [])
  const [problem] = prependProblems(withBgp({ prepend: 2, localAs: 65002 }, { remoteAs: 65002 }))
  t.regex(problem?.message ?? '', /router tor is also in AS 65002/)
})

test('a stored prepend blocks no other change, but cannot be changed to another count', (t) => {
  const stored = withBgp({ prepend: 2 })
  t.deepEqual(prependProblems(withBgp({ prepend: 2, drain: true }, {}, { pools: [pool] }), stored), [])
  t.is(prependProblems(withBgp({ prepend: 3 }), stored).length, 1)
})
