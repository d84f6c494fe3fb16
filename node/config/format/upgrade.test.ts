/** Inheritance in the replicated state, during and after the upgrade from 0.8.0. */
import { call, putConfig, test } from '../../api/testing/api.ts'
import { ClusterState } from '../../state/machine/state.ts'

const actor = { name: 'system', from: '', node: 'n1' }
const ifMatch = ({ revision }) => `"${revision}"`

function raise(node, to) {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel: to, version: '' }))
  return node.submit({ kind: 'raise-level', actor, to, support })
}

const documentWith = (route) => ({
  pools: [{ name: 'web' }],
  listeners: [
    {
      name: 'web',
      address: '127.0.0.1',
      port: 8080,
      cache: { key: { query: [] } },
      routes: [{ name: 'all', pool: 'web', ...route }],
    },
  ],
})

test('a file has the meaning of 0.8.0 until the upgrade is finished, on its proposer and on a node that loads it', async (t) => {
  const { node, api, token } = t.context
  const state = node.state()
  const put = async (route) => (await putConfig(t.context, documentWith(route), ifMatch(state))).status
  const assertCleared = (expected) => {
    for (const one of [state, ClusterState.restore([...state.snapshot()])])
      t.deepEqual(one.document.listeners[0].routes[0].clear, expected)
  }
  await raise(node, 11)
  t.is(await put({ cache: {} }), 200)
  assertCleared(['cache.key'])
  t.not(await put({ clear: ['cache'] }), 200)
  const toRevision = state.revision

  await raise(node, 12)
  assertCleared(['cache.key'])
  t.is(await put({ cache: {} }), 200)
  assertCleared(undefined)
  const request = { body: { toRevision }, token: await token('operator'), headers: { 'if-match': ifMatch(state) } }
  t.is((await call(api, 'POST', '/config/rollback', request)).status, 200)
  assertCleared(['cache.key'])
})
