/** `/site-policies`. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { shopInput } from '../../../config/fixture/sites.ts'
import { commandLevel } from '../../../state/level.ts'
import { call, putConfig, test } from '../../testing/api.ts'

const keyed = (path: string, value: object) => ({ path, headers: { setRequest: [{ name: 'X-Api-Key', ...value }] } })

test('a site policy is added, read without its credentials, reordered and removed', async (t) => {
  const { api, node } = t.context
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(node.directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const [token, viewer] = [await t.context.token('operator'), await t.context.token('viewer')]
  const change = (method: string, path: string, body?: object) =>
    call(api, method, path, { token, body, headers: { 'if-match': `"${node.state().revision}"` } })
  t.is((await putConfig(t.context, shopInput(undefined), '"1"')).status, 200)
  const site = { hosts: 'shop.test', access: { allowLists: ['office'] } }
  for (const suffix of ['old', 'new']) {
    const paths = [
      keyed('/a', { value: `clear-a-${suffix}` }),
      keyed(`/${suffix}`, { secret: 'clear-b' }),
      keyed(`/c-${suffix}`, { value: 'clear-c' }),
    ]
    const { status, body } = await change('PUT', '/site-policies/shop', { ...site, paths })
    t.is(status, 200, JSON.stringify(body))
  }
  t.notRegex(JSON.stringify(node.state().document), /clear-b/)
  for (const path of ['/site-policies', '/config/revisions', '/config/revisions/3/diff', '/config/revisions/4/diff']) {
    const { status, body } = await call(api, 'GET', path, { token: viewer })
    t.is(status, 200, path)
    t.notRegex(JSON.stringify(body), /clear-/, path)
  }

  const stored = node.state().document.sites![0]!.paths!
  const { body: masked } = await call(api, 'GET', '/site-policies/shop', { token: viewer })
  t.is((await change('PUT', '/site-policies/shop', { ...masked, paths: masked.paths.toReversed() })).status, 200)
  t.deepEqual(node.state().document.sites![0]!.paths, stored.toReversed())

  t.is((await change('DELETE', '/access-lists/office')).status, 409)
  t.is((await change('DELETE', '/site-policies/shop?accept=all')).status, 200)
  t.is((await call(api, 'GET', '/site-policies/shop', { token })).status, 404)
})
