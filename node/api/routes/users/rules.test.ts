/** The rules in the routes for sessions, users and API tokens. Each test covers many, because it builds an API. */
import { commandLevel } from '../../../state/level.ts'
import { call, test } from '../../testing/api.ts'
import { listRoutes, passwords } from '../../testing/node.ts'

test('who may make, see and revoke which API token', async (t) => {
  const { api, node, token } = t.context
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const [olga, anna] = [await token('operator'), await token('administrator')]
  const make = (bearer, body) => call(api, 'POST', '/tokens', { token: bearer, body: { name: 'a', ...body } })
  const revoke = async (bearer, { id }) => (await call(api, 'DELETE', `/tokens/${id}`, { token: bearer })).status
  t.is((await make(olga, { user: 'vera' })).status, 403)
  t.like((await make(olga, { role: 'administrator' })).body, { problems: [{ field: '/role' }] })
  t.like((await make(olga, { days: null })).body, { problems: [{ field: '/days' }] })
  t.like((await make(anna, { user: 'vera', pool: 'web' })).body, { problems: [{ field: '/pool' }] })

  const own = (await make(olga, { readOnly: true, topics: ['cache'], days: 2 })).body
  t.like(node.state().apiToken(own.id), { owner: 'olga', role: 'operator', readOnly: true, topics: ['cache'] })
  t.is(Math.round((own.expiresEpochMs - own.createdEpochMs) / 3600_000), 48)
  t.false(JSON.stringify(node.commands).includes(own.token))
  const [full, low] = [(await make(anna, {})).body, (await make(anna, { name: 'low', role: 'viewer' })).body]
  t.is((await make(full.token, { name: 'renewed' })).status, 403)
  t.like((await call(api, 'GET', '/tokens', { token: olga })).body.tokens, { length: 1, 0: { id: own.id } })
  t.is(await revoke(olga, low), 404)
  t.is(await revoke(low.token, full), 403)
  t.is(await revoke(anna, own), 204)

  const putUser = async (name, body) => (await call(api, 'PUT', `/users/${name}`, { token: anna, body })).status
  t.is((await call(api, 'PUT', '/users/anna', { token: full.token, body: {} })).status, 403)
  t.is(await putUser('local', { role: 'viewer', password: 'a long password' }), 400)
  t.is(await putUser('olga', {}), 200)
  t.is((await call(api, 'GET', '/session', { token: olga })).status, 401)
  t.is(await putUser('vera', { password: 'a long password' }), 200)
  t.true(node.state().user('vera').mustChangePassword)
})

test('signing in, changing the password and signing out', async (t) => {
  const { api, node, token } = t.context
  const signIn = (body, headers = {}) => call(api, 'POST', '/session', { body: { name: 'olga', ...body }, headers })
  const statusWith = async (bearer) => (await call(api, 'GET', '/session', { token: bearer })).status
  t.is((await signIn({ password: passwords.viewer })).status, 401)
  const browser = await signIn({ password: passwords.operator }, { 'sec-fetch-site': 'same-origin' })
  t.false('token' in browser.body)
  t.regex(browser.headers.get('set-cookie'), /; HttpOnly; SameSite=Strict/)

  const first = await token('operator')
  const change = (current) =>
    call(api, 'POST', '/session/password', { token: first, body: { current, next: 'another password' } })
  t.is((await change('wrong password')).status, 401)
  const second = (await change(passwords.operator)).body.token
  t.deepEqual([await statusWith(first), await statusWith(second)], [401, 200])
  await call(api, 'DELETE', '/session', { token: second })
  t.is(await statusWith(second), 401)

  node.state().secondFactor = () => ({ sealedSecret: new Uint8Array() })
  t.like((await signIn({ password: 'another password' })).body, { code: 'second-factor-required' })
  t.not((await signIn({ password: 'another password', code: '000000' })).status, 200)
})

test("few routes are public or take a viewer's change, and those that give access are for administrators", async (t) => {
  const routes = (await listRoutes(t.context.node)).map(({ method, url, access }) => ({
    line: `${method} ${url.replace('/api/v1', '')}`,
    access,
  }))
  const linesWith = (...wanted) => routes.filter(({ access }) => wanted.includes(access)).map(({ line }) => line)
  t.deepEqual(linesWith('public', 'session').toSorted(), [
    'DELETE /session',
    'GET /health',
    'GET /session',
    'GET /session/provider',
    'GET /session/provider/begin',
    'GET /session/provider/callback',
    'GET /updates/challenge',
    'POST /nodes/secret/join',
    'POST /session',
    'POST /session/continue',
    'POST /session/password',
  ])
  t.deepEqual(
    linesWith('viewer')
      .filter((line) => !line.startsWith('GET'))
      .toSorted(),
    [
      'DELETE /sign-ins/:id',
      'DELETE /tokens/:id',
      'POST /config/validate',
      'POST /member-setup',
      'POST /route-test',
      'POST /route-test/scripts',
      'POST /session/second-factor',
      'POST /session/second-factor/remove',
      'POST /tokens',
      'PUT /session/second-factor',
    ],
  )
  const sensitive =
    /^\w+ \/(users|grants|provider|backup$|restore|support-bundle|system\/|nodes\/tokens|xds\/bootstrap)|^(POST|PUT|DELETE) \/(quorum|authority|network|upgrade)/
  t.deepEqual(
    routes.filter(({ line, access }) => sensitive.test(line) && access !== 'administrator'),
    [],
  )
})
