import { commandLevel } from '../../state/level.ts'
import { countryDatabase } from '../../traffic/proxy/testing/mmdb.ts'
import { call, document, putConfig, test } from '../testing/api.ts'

const actor = { name: 'system', from: '', node: 'n1' }
const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
const raiseLevel = (node) => node.submit({ kind: 'raise-level', actor, to: commandLevel, support })

test('bug: a request that only adds a user or a grant does not replace the one that has its name', async (t) => {
  const { api, node } = t.context
  await raiseLevel(node)
  await putConfig(t.context, document, '"1"')
  const token = await t.context.token('administrator')
  const add = (path: string, body: object) => call(api, 'PUT', path, { body, token, headers: { 'if-none-match': '*' } })
  t.is((await add('/users/kim', { role: 'viewer', password: 'the first password' })).status, 201)
  const first = node.state().user('kim')
  const second = await add('/users/kim', { role: 'administrator', password: 'the second password' })
  t.is(second.status, 412)
  t.like(second.body, { code: 'name-taken' })
  t.deepEqual(node.state().user('kim'), first)

  const grant = { rights: ['members'], pools: ['web'], users: ['kim'] }
  const made = await add('/grants/team', grant)
  t.is(made.status, 200, made.text)
  t.is((await add('/grants/team', grant)).status, 412)
})

test('bug: of simultaneous requests that add a grant, exactly one succeeds', async (t) => {
  const { api, node } = t.context
  await raiseLevel(node)
  await putConfig(t.context, document, '"1"')
  const options = { token: await t.context.token('administrator'), headers: { 'if-none-match': '*' } }
  // All requests pass the route's check before the first is applied, as when they arrive at different nodes.
  const groups = ['shop', 'payroll', 'wiki']
  const [submit, allChecked] = [node.submit.bind(node), Promise.withResolvers<void>()]
  let checked = 0
  node.submit = async (command, id) => {
    if (command.kind === 'grant-put' && ++checked === groups.length) allChecked.resolve()
    await allChecked.promise
    return submit(command, id)
  }
  const responses = await Promise.all(
    groups.map((group) =>
      call(api, 'PUT', '/grants/team', { ...options, body: { rights: ['members'], pools: ['web'], groups: [group] } }),
    ),
  )
  t.is(checked, groups.length)
  t.deepEqual(responses.map(({ status }) => status).sort(), [200, 412, 412])
  t.deepEqual(node.state().grants[0].groups, [groups[responses.findIndex(({ status }) => status === 200)]])
})

test('bug: a file that another node has added during an upload is not replaced', async (t) => {
  const { api, node } = t.context
  await raiseLevel(node)
  const headers = {
    'content-type': 'application/octet-stream',
    authorization: `Bearer ${await t.context.token('administrator')}`,
    'if-none-match': '*',
  }
  const submit = node.submit.bind(node)
  const other = 'f'.repeat(64)
  node.submit = async (command, id) => {
    if (command.kind === 'file-put') {
      await submit({ kind: 'file-chunk', actor, upload: 'other', position: 0, data: Uint8Array.of(1) })
      await submit({
        kind: 'file-put',
        actor,
        upload: 'other',
        chunkCount: 1,
        file: { ...command.file, sha256: other },
      })
    }
    return submit(command, id)
  }
  const body = new Uint8Array(countryDatabase())
  const response = await fetch(`${api.url}/api/v1/files/countries`, { method: 'PUT', headers, body })
  t.like(await response.json(), { status: 412, code: 'name-taken' })
  t.is(node.state().files.get('countries').sha256, other)
})
