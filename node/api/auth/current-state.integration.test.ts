/** What the guard does while the node's state is not current. */
import { join } from 'node:path'
import { request } from '../../cli/core/client.ts'
import { apiLimits } from '../server.ts'
import { call, problemOf, test } from '../testing/api.ts'
import { passwords, userNames } from '../testing/node.ts'
import { provisionalActors } from './provisional.ts'

const body = { name: userNames.viewer, password: passwords.viewer }

test('a node that is behind refuses every credential with 503, and counts no failed sign-in', async (t) => {
  const { api, node } = t.context
  const token = await t.context.token('administrator')
  const { confirmAccess } = node
  node.confirmAccess = async () => ({ ok: false, reason: 'behind' })
  const basic = `Basic ${btoa(`${body.name}:${body.password}`)}`
  for (const response of [
    await call(api, 'GET', '/status', { token }),
    await call(api, 'GET', '/events', { token }),
    await call(api, 'GET', '/session', { headers: { cookie: `haechi_session=${token}` } }),
    await call(api, 'GET', '//metrics', { headers: { authorization: basic } }),
  ]) {
    problemOf(t, response, 503, 'not-ready')
    t.is(response.headers.get('retry-after'), '1')
  }
  for (let n = 0; n < 30; n++)
    t.is((await call(api, 'POST', '/session', { body: { ...body, password: 'wrong' } })).status, 503)
  t.is((await call(api, 'GET', '/health')).status, 200)
  node.confirmAccess = confirmAccess
  t.is((await call(api, 'POST', '/session', { body })).status, 200)
})

test('during a replay the unix socket serves the status, but not the old configuration', async (t) => {
  await t.context.start(apiLimits, true)
  t.context.node.awaitReplay = async () => false
  const target = { socketPath: join(t.context.directory, 'api.sock') }
  const statusOf = async (path) => (await request(target, { method: 'GET', path: `/api/v1${path}` })).status
  t.deepEqual(await Promise.all(['/status', '/logs', '/config', '/users'].map(statusOf)), [200, 200, 503, 503])
})

test('without a leader, reads work and each write is tied to a new check of its caller', async (t) => {
  const { api, node } = t.context
  const token = await t.context.token('administrator')
  node.confirmAccess = async () => ({ ok: true, isConfirmed: false })
  t.is((await call(api, 'GET', '/status', { token })).status, 200)
  problemOf(t, await call(api, 'DELETE', '/pools/web/registrations/a', { token }), 503, 'no-quorum')
  await call(api, 'DELETE', `/users/${userNames.viewer}`, { token })
  const isStillValid = provisionalActors.get(node.commands.find(({ kind }) => kind === 'user-delete').actor)
  t.true(isStillValid())
  await call(api, 'PUT', `/users/${userNames.administrator}`, { token, body: {} })
  t.false(isStillValid())
})
