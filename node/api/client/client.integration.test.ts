/** Tests the typed client against a running node, and that its types match the API. */
import { readFileSync } from 'node:fs'
import { buildClient } from '../../../testing/client-types.ts'
import { pool, test } from '../testing/api.ts'
import { passwords, userNames } from '../testing/node.ts'
import { haechiClient, nextPage } from './client.ts'
import { generatedTypes } from './generate.ts'
import type { components } from './schema.ts'

test('the build leaves schema.ts with the types of this API', async (t) => {
  buildClient()
  t.true(
    readFileSync(new URL('./schema.ts', import.meta.url), 'utf8') === (await generatedTypes()),
    'buildClient in node/cli/bootstrap.cjs misses a source, or schema.ts was edited',
  )
})

test('the typed client signs in, changes the configuration with If-Match, and returns errors as values', async (t) => {
  const { url } = t.context.api
  const session = await haechiClient({ url }).POST('/api/v1/session', {
    body: { name: userNames.operator, password: passwords.operator },
  })
  const api = haechiClient({ url, token: session.data!.token! })
  const read = await api.GET('/api/v1/config')
  t.is(read.data?.revision, 1)
  const header = { 'if-match': read.response.headers.get('etag')! }
  const body: components['schemas']['ConfigurationInput'] = {
    ...read.data!.document,
    pools: [pool],
    listeners: [{ name: 'front', port: 80, pool: 'web', address: '127.0.0.1' }],
  }
  const change = { body, params: { header } }
  const planned = await api.PUT('/api/v1/config', { body, params: { header, query: { dryRun: true } } })
  t.is(planned.data?.plan?.add, 2)
  t.is((await api.PUT('/api/v1/config', change)).data?.revision, 2)
  const stale = await api.PUT('/api/v1/config', change)
  t.is(stale.error?.code, 'revision-conflict')
  const page = await api.GET('/api/v1/config/revisions', { params: { query: { limit: 1 } } })
  t.is(page.data?.length, 1)
  t.is(nextPage(page.response)?.get('before'), '2')
})
