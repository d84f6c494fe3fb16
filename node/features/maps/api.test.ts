/** Maps through the API and the replicated state. */
import { call, document, listener, problemOf, putConfig, test } from '../../api/testing/api.ts'
import { commandLevel } from '../../state/level.ts'

test('a map is added, edited, searched and looked up, and cannot be removed while it is used', async (t) => {
  const { api, node } = t.context
  const token = await t.context.token('operator')
  const revision = (): string => `"${node.state().revision}"`
  const send = (method: string, path: string, body?: object) =>
    call(api, method, `/maps${path}`, { token, body, headers: { 'if-match': revision() } })
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const entries = ['a', 'b', 'c'].map((exact) => ({ exact, value: 'old' }))
  t.is((await send('PUT', '/m', { key: '$host', ignoreCase: true, entries })).status, 200)
  const set = [
    { exact: 'A', value: 'new' },
    { regex: '^(x)\\.y$', value: 'new-$1' },
  ]
  problemOf(t, await send('PATCH', '/m', { set, remove: [{ exact: 'z' }] }), 422, 'invalid-document')
  t.like((await send('GET', '/m')).body, { size: 3, entries })
  t.is((await send('PATCH', '/m', { set, remove: [{ exact: 'B' }] })).status, 200)
  t.like((await send('GET', '/m?search=NEW&offset=1')).body, { size: 3, found: 2, entries: [set[1]] })
  t.deepEqual((await send('GET', '/m/lookup?key=x.y')).body, { value: 'new-x', entry: set[1] })
  t.deepEqual((await send('GET', '/m/lookup?key=x-y')).body, { value: null, entry: null })

  const { maps } = node.state().document
  const routes = [{ name: 'r', paths: ['/old'], redirect: { location: '/${map.m}' } }]
  await putConfig(t.context, { ...document, maps, listeners: [{ ...listener, routes }] }, revision())
  problemOf(t, await send('DELETE', '/m'), 409, 'in-use')
  await putConfig(t.context, { ...document, maps }, revision())
  await send('DELETE', '/m')
  problemOf(t, await send('GET', '/m'), 404, 'not-found')
})
