/** Tests that problems which refuse a new document are only warnings for a stored revision. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withSealedPasswords } from '../../../traffic/certificates/passwords.ts'
import { validateDocument } from '../../../config/validate.ts'
import { commandLevel } from '../../../state/level.ts'
import { call, pool, problemOf, putConfig, test } from '../../testing/api.ts'

const actor = { name: 'system', from: '', node: 'n1' }
const withUser = (user: object) => ({
  haechi: 1,
  authProviders: { basic: [{ name: 'p', users: [{ name: 'u', ...user }] }] },
})
const withPath = (path: string, listener: object = {}) => ({
  haechi: 1,
  pools: [pool],
  listeners: [
    {
      name: 'l',
      address: '127.0.0.1',
      port: 8080,
      routes: [{ name: 'r', paths: [path], pool: pool.name }],
      ...listener,
    },
  ],
})

test.beforeEach(({ context }) => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(context.directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
})

function raiseLevel(context, to: number) {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  return context.node.submit({ kind: 'raise-level', actor, to, support })
}

async function warnedFields(context, role: string, path = '/config') {
  const { body } = await call(context.api, 'GET', path, { token: await context.token(role) })
  return body.warnings?.map(({ field }) => field)
}

test('a stored revision opens with warnings, and only administrators get those about secrets', async (t) => {
  await raiseLevel(t.context, commandLevel)
  t.is(await warnedFields(t.context, 'administrator'), undefined)
  const { document } = validateDocument({ ...withPath('/api/*'), ...withUser({ password: '${PASSWORD}' }) })
  const sealed = withSealedPasswords(document, document, t.context.directory)
  await t.context.node.submit({ kind: 'config-apply', actor, expectRevision: 1, document: sealed, comment: '' })
  const [path, password] = ['/listeners/0/routes/0/paths/0', '/authProviders/basic/0/users/0/password']
  t.deepEqual(await warnedFields(t.context, 'administrator'), [path, password])
  t.deepEqual(await warnedFields(t.context, 'operator'), [path])
  t.deepEqual(await warnedFields(t.context, 'viewer', '/config/revisions/2'), [path])
})

test('a {SHA} hash is accepted with a warning', async (t) => {
  const body = withUser({ passwordHash: '{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=' })
  const token = await t.context.token('administrator')
  const validate = async () => (await call(t.context.api, 'POST', '/config/validate', { token, body })).body
  const fields = [{ field: '/authProviders/basic/0/users/0/passwordHash' }]
  await raiseLevel(t.context, commandLevel)
  t.like(await validate(), { valid: true, warnings: fields })
})

test('a variable in the password of a health check is accepted with a warning', async (t) => {
  await raiseLevel(t.context, commandLevel)
  const body = { haechi: 1, pools: [{ ...pool, healthCheck: { type: 'redis', password: '${REDIS}' } }] }
  const token = await t.context.token('operator')
  const response = await call(t.context.api, 'POST', '/config/validate', { token, body })
  t.like(response.body, { valid: true, warnings: [{ field: '/pools/0/healthCheck/password' }] })
})

test('a route path with a dot segment is refused, unless paths are not normalized', async (t) => {
  await raiseLevel(t.context, commandLevel)
  for (const path of ['/a/../admin', '/a/.', '/%2E%2e/admin']) {
    const { problems } = problemOf(t, await putConfig(t.context, withPath(path), '"1"'), 422, 'invalid-document')
    t.regex(problems[0].message, /never matches/)
  }
  t.is((await putConfig(t.context, withPath('/.well-known/a..b'), '"1"')).status, 200)
  t.is((await putConfig(t.context, withPath('/a/../admin', { normalizePath: 'off' }), '"2"')).status, 200)
})
