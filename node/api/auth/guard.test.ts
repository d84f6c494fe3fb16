/** The guard's decisions on routes of each kind, with the real state machine and without a socket. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import cookie from '@fastify/cookie'
import anyTest from 'ava'
import fastify from 'fastify'
import { commandLevel } from '../../state/level.ts'
import { passwords, routeOptionsOf, TestNode } from '../testing/node.ts'
import { ApiTokens, makeApiToken } from './api-token.ts'
import { addGuard, beyondTopics, isStillAuthenticated, untouchable } from './guard.ts'

const test = anyTest.serial
const actor = { name: 'system', from: '', node: 'n1' }
const routes = {
  '/public': [{ access: 'public' }],
  '/session': [{ access: 'session' }, 'session'],
  '/metrics': [{ access: 'metrics' }],
  '/member': [{ access: 'member' }],
  '/viewer': [{ access: 'viewer' }],
  '/operator': [{ access: 'operator' }],
  '/administrator': [{ access: 'administrator' }],
  '/purge': [{ access: 'operator', grant: ['purge'] }, 'cache'],
  '/no-token': [{ access: 'viewer', byToken: false }],
  '/unconfined': [{ access: 'viewer', byToken: 'unconfined' }],
  '/reads': [{ access: 'operator', changes: false }],
  '/registrations/:pool': [{ access: 'operator' }, 'registrations'],
  '/pools/:pool': [{ access: 'operator' }],
}

async function start(t) {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-guard-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const node = await TestNode.create(directory)
  const submit = async (command) => (await node.submit({ actor, level: commandLevel, ...command })).outcome.code
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  const options = routeOptionsOf(node)
  const app = fastify()
  t.teardown(() => app.close())
  await app.register(cookie)
  addGuard(app, options)
  const seen = { identity: null }
  for (const [url, [config, topic = 'configuration']] of Object.entries(routes))
    app.route({
      method: ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'],
      url,
      config,
      schema: { tags: [topic] },
      handler: (request) => ((seen.identity = request.identity), { code: 'ok' }),
    })
  const user = (name) => node.state().user(name)
  return {
    app,
    node,
    options,
    seen,
    submit,
    user,
    /** `ok`, or the problem's code. */
    async call(line, headers = {}) {
      const [method, url] = line.split(' ')
      return (await app.inject({ method, url, headers: { host: 'lb.test:8443', ...headers } })).json().code
    },
    putUser: (name, changes) => submit({ kind: 'user-put', user: { ...user(name), ...changes } }),
    putGrant: (fields) =>
      submit({
        kind: 'grant-put',
        grant: {
          name: 'g',
          rights: ['purge'],
          sites: ['a.test'],
          pools: [],
          users: [],
          groups: [],
          tokens: [],
          ...fields,
        },
      }),
    async signIn(name) {
      const { session, token } = await options.sessions.issue(user(name))
      const csrf = { 'x-csrf-token': options.sessions.csrfToken(session) }
      return { session, csrf, bearer: bearer(token), cookie: { cookie: `haechi_session=${token}` } }
    },
    async apiToken(fields = {}) {
      const { id, token, secretHash } = makeApiToken()
      const defaults = { owner: 'anna', role: 'administrator', readOnly: false, topics: [], expiresEpochMs: 0 }
      const code = await submit({
        kind: 'api-token-create',
        token: { id, secretHash, name: id, ...defaults, ...fields },
      })
      return { id, code, token, bearer: bearer(token) }
    },
  }
}

const bearer = (token) => ({ authorization: `Bearer ${token}` })
const basic = (text) => ({ authorization: `Basic ${Buffer.from(text).toString('base64')}` })

test('each role reaches the routes of its own rank and below', async (t) => {
  const { call, signIn, apiToken } = await start(t)
  const paths = ['/public', '/session', '/metrics', '/viewer', '/operator', '/administrator', '/member']
  const reached = async (headers) => {
    const codes = await Promise.all(paths.map((path) => call(`GET ${path}`, headers)))
    return paths.filter((_, at) => codes[at] === 'ok')
  }
  t.deepEqual(await reached({}), ['/public'])
  for (const [name, role, count] of [
    ['vera', 'viewer', 4],
    ['olga', 'operator', 5],
    ['anna', 'administrator', 6],
  ]) {
    t.deepEqual(await reached((await signIn(name)).bearer), paths.slice(0, count))
    t.deepEqual(await reached((await apiToken({ role })).bearer), paths.slice(0, count), "an administrator's token")
  }
})

test('a route must declare its access and its topic', async (t) => {
  const { app } = await start(t)
  t.throws(() => app.get('/a', { schema: { tags: ['a'] } }, () => ''))
  t.throws(() => app.get('/b', { config: { access: 'viewer' } }, () => ''))
})

test('a change with a cookie needs the CSRF token of its session', async (t) => {
  const { call, signIn } = await start(t)
  const [own, other] = [await signIn('anna'), await signIn('anna')]
  t.is(await call('GET /operator', own.cookie), 'ok')
  for (const line of ['POST /operator', 'PUT /operator', 'PATCH /operator', 'DELETE /operator', 'POST /session']) {
    t.is(await call(line, own.cookie), 'csrf-token')
    t.is(await call(line, { ...own.cookie, ...other.csrf }), 'csrf-token')
    t.is(await call(line, { ...own.cookie, ...own.csrf }), 'ok')
    t.is(await call(line, own.bearer), 'ok')
  }
})

test('a change or a WebSocket from another origin is refused', async (t) => {
  const { call, signIn } = await start(t)
  const own = await signIn('anna')
  const upgrade = { upgrade: 'websocket', ...own.cookie }
  for (const origin of ['https://other.test', 'https://lb.test', 'https://lb.test:8443.other.test', 'null', '']) {
    t.is(await call('POST /public', { origin }), 'wrong-origin')
    t.is(await call('POST /operator', { origin, ...own.cookie, ...own.csrf }), 'wrong-origin')
    t.is(await call('GET /viewer', { origin, ...upgrade }), 'wrong-origin')
  }
  t.is(await call('GET /viewer', upgrade), 'wrong-origin')
  t.is(await call('GET /viewer', { origin: 'https://lb.test:8443', ...upgrade }), 'ok')
  t.is(await call('GET /viewer', { upgrade: 'websocket', ...own.bearer }), 'ok')
})

test('a cookie does not rescue a request with invalid credentials in Authorization', async (t) => {
  const { call, signIn } = await start(t)
  const own = await signIn('anna')
  for (const headers of [bearer('wrong'), bearer(makeApiToken().token), basic('a:b'), { authorization: '' }])
    t.is(await call('GET /viewer', { ...own.cookie, ...headers }), 'not-signed-in')
})

test('a user who must change the password reaches only the session, but API tokens keep working', async (t) => {
  const { call, signIn, apiToken, putUser, options, seen } = await start(t)
  await putUser('anna', { mustChangePassword: true })
  const own = await signIn('anna')
  t.is(await call('GET /viewer', own.bearer), 'password-change-required')
  t.is(await call('GET /session', own.bearer), 'ok')
  t.false(isStillAuthenticated(seen.identity, options))
  t.is(await call('GET /viewer', (await apiToken()).bearer), 'ok')
})

test("a token's limits apply whatever its role", async (t) => {
  const { call, apiToken } = await start(t)
  for (const [fields, allowed, forbidden] of [
    [{}, ['GET /session', 'POST /unconfined'], ['GET /no-token', 'POST /session', 'DELETE /session']],
    [{ readOnly: true }, ['GET /operator', 'POST /reads'], ['POST /operator', 'PUT /viewer', 'DELETE /operator']],
    [{ topics: ['cache'] }, ['POST /purge', 'GET /session'], ['GET /viewer', 'POST /operator']],
    [{ topics: ['configuration'] }, ['POST /operator'], ['GET /unconfined', 'POST /purge']],
    [{ pool: 'a' }, ['PUT /registrations/a'], ['PUT /registrations/b', 'PUT /pools/a', 'GET /viewer']],
  ]) {
    const token = await apiToken(fields)
    for (const line of allowed) t.is(await call(line, token.bearer), 'ok', line)
    for (const line of forbidden) t.is(await call(line, token.bearer), 'forbidden', line)
  }
})

test('a token needs its whole secret, and ends at its expiry', async (t) => {
  const { call, apiToken } = await start(t)
  const expiresEpochMs = Date.now() + 60_000
  const { token } = await apiToken({ expiresEpochMs })
  t.is(await call('GET /viewer', bearer(token.slice(0, -1) + (token.endsWith('A') ? 'B' : 'A'))), 'not-signed-in')
  const now = mock.method(Date, 'now', () => expiresEpochMs - 1)
  t.teardown(() => now.mock.restore())
  t.is(await call('GET /viewer', bearer(token)), 'ok')
  now.mock.mockImplementation(() => expiresEpochMs)
  t.is(await call('GET /viewer', bearer(token)), 'not-signed-in')
})

for (const [title, change] of Object.entries({
  'is revoked': ({ submit }, token) => submit({ kind: 'api-token-revoke', token }),
  'loses its owner': ({ submit }) => submit({ kind: 'user-delete', name: 'olga' }),
  "loses its owner's role": ({ putUser }) => putUser('olga', { role: 'viewer' }),
  'is replaced under its id': async ({ submit, apiToken }, id) => {
    await submit({ kind: 'api-token-revoke', token: id })
    return (await apiToken({ id, owner: 'olga', role: 'operator' })).code
  },
}))
  test(`a token that ${title} stops working for good, also on an open connection`, async (t) => {
    const world = await start(t)
    const { call, apiToken, options, seen, submit, user } = world
    const [olga, token] = [user('olga'), await apiToken({ owner: 'olga', role: 'operator' })]
    t.is(await call('GET /operator', token.bearer), 'ok')
    const { identity } = seen
    t.true(isStillAuthenticated(identity, options))
    t.is(await change(world, token.id), 'ok')
    t.false(isStillAuthenticated(identity, options))
    await submit({ kind: 'user-put', user: olga })
    t.not(await call('GET /operator', token.bearer), 'ok')
  })

test("a token cannot have a role above its owner's", async (t) => {
  const { apiToken } = await start(t)
  t.is((await apiToken({ owner: 'olga', role: 'administrator' })).code, 'invalid')
  t.is((await apiToken({ owner: 'vera', role: 'operator' })).code, 'invalid')
})

test('the token of an external user works only while the directory vouches for the user', async (t) => {
  const { node, apiToken, user } = await start(t)
  const { token, id } = await apiToken()
  const state = { apiToken: () => node.state().apiToken(id), user: () => ({ ...user('anna'), external: 'x' }) }
  const verify = (refusal) =>
    new ApiTokens(
      { accessState: () => state, services: { call: () => [{ refusal: () => refusal }] }, submit: async () => ({}) },
      () => undefined,
    ).verify(token)
  t.truthy(verify(undefined))
  t.is(verify({ text: 'suspended' }), undefined)
})

for (const [title, change] of Object.entries({
  'a new password': ({ putUser, user }) => putUser('olga', { passwordHash: user('vera').passwordHash }),
  'a new role': ({ putUser }) => putUser('olga', { role: 'administrator' }),
  'a new user of the same name': async ({ submit, user }) => {
    const olga = user('olga')
    await submit({ kind: 'user-delete', name: 'olga' })
    return submit({ kind: 'user-put', user: olga })
  },
  'a sign-out on this node': ({ options }, { id }) => (options.record.end(id), 'ok'),
}))
  test(`a session ends with ${title}`, async (t) => {
    const world = await start(t)
    const own = await world.signIn('olga')
    t.is(await world.call('GET /viewer', own.cookie), 'ok')
    const { identity } = world.seen
    t.is(await change(world, own.session), 'ok')
    t.is(await world.call('GET /viewer', own.cookie), 'not-signed-in')
    t.false(isStillAuthenticated(identity, world.options))
  })

test('the last local administrator can be neither removed nor demoted', async (t) => {
  const { submit, putUser, user } = await start(t)
  await submit({ kind: 'user-put', user: { ...user('anna'), name: 'kim@sso', external: 'x', passwordHash: '' } })
  t.is(user('kim@sso').role, 'administrator')
  t.is(await submit({ kind: 'user-delete', name: 'anna' }), 'last-administrator')
  t.is(await putUser('anna', { role: 'operator' }), 'last-administrator')
})

test('a change that was based on an older user, or on another identity, is refused', async (t) => {
  const { submit, putUser, user } = await start(t)
  const olga = user('olga')
  t.is(await submit({ kind: 'user-put', user: olga, expectGeneration: olga.generation + 1 }), 'not-found')
  t.is(await submit({ kind: 'user-put', user: olga, expectNone: true }), 'user-exists')
  t.is(await putUser('olga', { external: 'x', passwordHash: '' }), 'invalid')
})

test('a grant admits its holder only to the routes that name one of its rights', async (t) => {
  const { call, signIn, putGrant, putUser, seen } = await start(t)
  const vera = (await signIn('vera')).bearer
  await putGrant({ users: ['olga'] })
  t.is(await call('POST /purge', vera), 'forbidden')
  await putGrant({ users: ['vera'], rights: ['members', 'maintenance', 'canary'] })
  t.is(await call('POST /purge', vera), 'forbidden')
  await putGrant({ users: ['vera'] })
  t.is(await call('POST /operator', vera), 'forbidden')
  t.is(await call('POST /purge', vera), 'ok')
  t.is(seen.identity.grants().length, 1)
  await putUser('vera', { generation: 1000 })
  t.deepEqual(seen.identity.grants(), [], 'a request that has begun loses its grants with its session')
})

test("a token has the grants that name it, and its owner's only if it was made for them", async (t) => {
  const { call, apiToken, putGrant } = await start(t)
  const make = (name, more = {}) => apiToken({ name, owner: 'vera', role: 'viewer', ...more })
  const [earlier, named, reader] = [
    await make('earlier'),
    await make('named'),
    await make('reader', { readOnly: true }),
  ]
  await putGrant({ users: ['vera'], tokens: ['vera/named', 'vera/reader'] })
  const tokens = [earlier, named, reader, await make('later'), await make('later-reader', { readOnly: true })]
  t.deepEqual(await Promise.all(tokens.map((token) => call('GET /purge', token.bearer))), [
    'forbidden',
    'ok',
    'forbidden',
    'ok',
    'forbidden',
  ])
})

test('a grant of a group applies only to its members', async (t) => {
  const { call, signIn, putGrant, submit, user } = await start(t)
  await putGrant({ groups: ['shop', 'other'] })
  for (const [group, code] of Object.entries({ shop: 'ok', blog: 'forbidden' })) {
    const name = `${group}@sso`
    await submit({
      kind: 'user-put',
      user: { ...user('vera'), name, external: name, passwordHash: '', groups: [group] },
    })
    t.is(await call('POST /purge', (await signIn(name)).bearer), code)
  }
})

test('a reused name does not inherit the grants of a removed user, token or pool', async (t) => {
  const { node, apiToken, putGrant, submit } = await start(t)
  const token = await apiToken({ name: 'team', role: 'viewer' })
  await putGrant({ users: ['vera', 'nobody'], tokens: ['anna/team'], pools: ['gone'] })
  const held = () => node.state().grants.flatMap(({ users, tokens, pools }) => [...users, ...tokens, ...pools])
  t.deepEqual(held(), ['vera', 'anna/team'])
  await submit({ kind: 'api-token-revoke', token: token.id })
  t.deepEqual(held(), ['vera'])
  await submit({ kind: 'user-delete', name: 'vera' })
  t.deepEqual(held(), [])
  await submit({ kind: 'grant-delete', name: 'g' })
  t.deepEqual(node.state().grants, [])
})

test('HTTP Basic opens only the metrics, and remembers neither a wrong nor an old password', async (t) => {
  const { call, putUser, user, node } = await start(t)
  const right = basic(`vera:${passwords.viewer}`)
  t.is(await call('GET /viewer', right), 'not-signed-in')
  t.is(await call('GET /metrics', right), 'ok')
  for (let i = 0; i < 2; i++) t.is(await call('GET /metrics', basic('vera:wrong')), 'wrong-credentials')
  const factor = mock.method(node.state(), 'secondFactor', () => ({}))
  t.is(await call('GET /metrics', right), 'second-factor-required')
  factor.mock.restore()
  await putUser('vera', { mustChangePassword: true })
  t.is(await call('GET /metrics', right), 'password-change-required')
  await putUser('vera', { passwordHash: user('olga').passwordHash })
  t.is(await call('GET /metrics', right), 'wrong-credentials')
})

test('a token cannot change its owner, and one with topics cannot create access', (t) => {
  const by = (topics) => ({ identity: { name: 'anna', token: topics && { name: 't', topics } } })
  const [session, full, limited] = [by(undefined), by([]), by(['users'])]
  const refuses = (check) => [session, full, limited].map((request) => check(request) !== undefined)
  for (const [name, role, expected] of [
    ['anna', 'viewer', [false, true, true]],
    ['other', 'administrator', [false, false, true]],
    ['other', 'operator', [false, false, false]],
  ])
    t.deepEqual(
      refuses((request) => untouchable(request, { name, role })),
      expected,
    )
  for (const [known, next, isRefused] of [
    ['viewer', { password: 'x' }, true],
    ['viewer', { role: 'operator' }, true],
    ['operator', { role: 'administrator' }, true],
    ['operator', { role: 'operator' }, false],
    ['operator', { role: 'viewer' }, false],
  ])
    t.deepEqual(
      refuses((request) => beyondTopics(request, { role: known }, next)),
      [false, false, isRefused],
    )
})
