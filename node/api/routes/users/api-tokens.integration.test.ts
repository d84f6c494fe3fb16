/** Tests API tokens: their scopes, who can create them, and their revocation and expiry. */
import { commandLevel } from '../../../state/level.ts'
import { createApi } from '../../server.ts'
import { call, cookieSession, document, problemOf, putConfig, test, type World } from '../../testing/api.ts'
import { passwords } from '../../testing/node.ts'
import type { ApiTokenMade, ApiTokensView, SessionInfo } from '../../contract/types.ts'

test.beforeEach(async (t) => {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await t.context.node.submit({
    kind: 'raise-level',
    actor: { name: 'system', from: '', node: 'n1' },
    to: commandLevel,
    support,
  })
})

async function made(
  world: World,
  body: object,
  role: 'viewer' | 'operator' | 'administrator' = 'operator',
): Promise<ApiTokenMade> {
  const answer = await call(world.api, 'POST', '/tokens', { token: await world.token(role), body })
  if (answer.status !== 201) throw new Error(answer.text)
  return answer.body as ApiTokenMade
}
const dayMs = 24 * 3600_000

test('a token is shown once, works as a bearer token, and is audited under its own name', async (t) => {
  const world = t.context
  const before = Date.now()
  const one = await made(world, { name: 'ci' })
  t.regex(one.token, /^haechi_[0-9a-f]{12}_[\w-]{43}$/)
  t.like(one, {
    owner: 'olga',
    name: 'ci',
    role: 'operator',
    readOnly: false,
    topics: [],
    createdBy: 'olga',
    lastUsedEpochMs: null,
  })
  t.true(Math.abs(one.expiresEpochMs! - before - 90 * dayMs) < 60_000, 'the default is 90 days')
  const put = await call(world.api, 'PUT', '/config', {
    token: one.token,
    body: document,
    headers: { 'if-match': '"1"' },
  })
  t.is(put.status, 200, put.text)
  t.is(world.node.state().current!.author, 'olga/ci')
  t.like((await call(world.api, 'GET', '/session', { token: one.token })).body, {
    user: { name: 'olga', role: 'operator' },
    csrfToken: '',
  })
  const list = await call(world.api, 'GET', '/tokens', { token: await world.token('operator') })
  t.true((list.body as ApiTokensView).tokens[0]!.lastUsedEpochMs! >= before)
  const secret = one.token.slice(-43)
  for (const [place, text] of Object.entries({
    list: list.text,
    log: world.log.join(''),
    commands: JSON.stringify(world.node.commands),
    audit: JSON.stringify(world.node.state().audit(undefined, 100)),
  })) {
    t.false(text.includes(secret), place)
  }
})

test('using a token does not add a Raft log entry per request', async (t) => {
  const world = t.context
  const { token } = await made(world, { name: 'ci' })
  const before = world.node.commands.length
  for (let count = 0; count < 20; count++) t.is((await call(world.api, 'GET', '/status', { token })).status, 200)
  t.deepEqual(
    world.node.commands.slice(before).map(({ kind }) => kind),
    ['api-token-used'],
  )
})

test('a token can be limited to reading, topics or a lower role, and cannot create tokens', async (t) => {
  const world = t.context
  const reader = await made(world, { name: 'reader', readOnly: true }, 'administrator')
  const status = async (token: string, method: string, path: string, body?: unknown) =>
    await call(world.api, method, path, { token, ...(body === undefined ? {} : { body }) })
  t.is((await status(reader.token, 'GET', '/users')).status, 200, 'administrators read more')
  t.is((await status(reader.token, 'POST', '/config/validate', document)).status, 200, 'this changes nothing')
  t.regex(problemOf(t, await status(reader.token, 'POST', '/hand-over', {}), 403, 'forbidden').detail, /may only read/)
  t.regex(
    problemOf(t, await status(reader.token, 'DELETE', `/tokens/${reader.id}`), 403, 'forbidden').detail,
    /may only read/,
  )
  const scraper = await made(world, { name: 'scraper', topics: ['metrics'] })
  t.is((await call(world.api, 'GET', '//metrics', { token: scraper.token })).status, 200)
  t.regex(
    problemOf(t, await status(scraper.token, 'GET', '/status'), 403, 'forbidden').detail,
    /limited to metrics, but this request needs the topic cluster/,
  )
  const low = await made(world, { name: 'low', role: 'viewer' }, 'administrator')
  t.regex(
    problemOf(t, await status(low.token, 'POST', '/hand-over', {}), 403, 'forbidden').detail,
    /anna\/low has the role viewer/,
  )
  const full = await made(world, { name: 'full' }, 'administrator')
  problemOf(t, await status(full.token, 'POST', '/tokens', { name: 'child' }), 403, 'forbidden')
  problemOf(t, await status(full.token, 'POST', '/session/password', { current: 'x', next: 'y' }), 403, 'forbidden')
  t.deepEqual(world.node.handOvers, [])
})

test('a token cannot exceed its owner’s role; only administrators create tokens for others or without expiry', async (t) => {
  const world = t.context
  const refused = async (role: 'operator' | 'administrator', body: object, field: string) =>
    t.like(
      problemOf(
        t,
        await call(world.api, 'POST', '/tokens', { token: await world.token(role), body }),
        400,
        'invalid-request',
      ).problems,
      [{ field }],
      JSON.stringify(body),
    )
  problemOf(
    t,
    await call(world.api, 'POST', '/tokens', {
      token: await world.token('operator'),
      body: { name: 'a', user: 'vera' },
    }),
    403,
    'forbidden',
  )
  await refused('operator', { name: 'a', role: 'administrator' }, '/role')
  await refused('administrator', { name: 'a', user: 'vera', role: 'operator' }, '/role')
  await refused('administrator', { name: 'a', user: 'nobody' }, '/user')
  await refused('operator', { name: 'a', days: null }, '/days')
  await refused('operator', { name: 'a', days: 400 }, '/days')
  await refused('operator', { name: 'a', days: 0 }, '/days')
  await refused('operator', { name: 'a', topics: ['metrics', 'weather'] }, '/topics/1')
  await refused('operator', { name: 'A b' }, '/name')
  const own = await made(world, { name: 'a', user: 'vera', days: null }, 'administrator')
  t.like(own, { owner: 'vera', createdBy: 'anna', role: 'viewer', expiresEpochMs: null })
  await refused('administrator', { name: 'a', user: 'vera' }, '/name')
  const names = async (role: 'viewer' | 'operator' | 'administrator') =>
    ((await call(world.api, 'GET', '/tokens', { token: await world.token(role) })).body as ApiTokensView).tokens.map(
      ({ owner, name }) => `${owner}/${name}`,
    )
  await made(world, { name: 'b' })
  t.deepEqual(
    [await names('viewer'), await names('operator'), await names('administrator')],
    [['vera/a'], ['olga/b'], ['vera/a', 'olga/b']],
  )
  problemOf(
    t,
    await call(world.api, 'DELETE', `/tokens/${own.id}`, { token: await world.token('operator') }),
    404,
    'not-found',
  )
})

test('a token stops working when it is revoked, expires or loses its owner, and is demoted with the owner', async (t) => {
  const world = t.context
  const { api, node } = world
  const administrator = await world.token('administrator')
  const use = async (token: string) => (await call(api, 'GET', '/status', { token })).status
  const own = await made(world, { name: 'ci' })
  const other = await made(world, { name: 'other' })
  t.is((await call(api, 'DELETE', `/tokens/${own.id}`, { token: await world.token('operator') })).status, 204)
  t.regex(
    problemOf(t, await call(api, 'GET', '/status', { token: own.token }), 401, 'not-signed-in').detail,
    /API token has expired or was revoked/,
  )
  t.is(await use(`${other.token.slice(0, -1)}${other.token.endsWith('A') ? 'B' : 'A'}`), 401)
  t.is(await use(other.token), 200)
  await call(api, 'PUT', '/users/olga', { token: administrator, body: { role: 'viewer' } })
  problemOf(t, await call(api, 'POST', '/hand-over', { token: other.token, body: {} }), 403, 'forbidden')
  await call(api, 'DELETE', '/users/olga', { token: administrator })
  t.is(await use(other.token), 401)
  const { token, id } = await made(world, { name: 'old' }, 'viewer')
  t.is(await use(token), 200)
  const stored = node.state().apiToken(id)!
  await node.submit({ kind: 'api-token-revoke', actor: { name: 'system', from: '', node: 'n1' }, token: id })
  await node.submit({
    kind: 'api-token-create',
    actor: { name: 'system', from: '', node: 'n1' },
    token: { ...stored, expiresEpochMs: Date.now() - 1 },
  })
  t.is(await use(token), 401, 'expired')
})

test('revoking a token closes its live connection', async (t) => {
  const world = t.context
  const { token, id } = await made(world, { name: 'wall' }, 'viewer')
  const { WebSocket } = await import('ws')
  const socket = new WebSocket(`${world.api.url.replace('http', 'ws')}/api/v1/live`, {
    headers: { authorization: `Bearer ${token}` },
  })
  await new Promise((resolve, reject) => socket.once('message', resolve).once('error', reject))
  const closed = new Promise<number>((resolve) => socket.once('close', resolve))
  t.is((await call(world.api, 'DELETE', `/tokens/${id}`, { token: await world.token('administrator') })).status, 204)
  t.is(await closed, 4401)
})

test('a cross-site request cannot create a token with the cookie, and a token is valid on every node', async (t) => {
  const world = t.context
  const { cookie, csrfToken } = await cookieSession(world, 'operator')
  const make = (headers: Record<string, string>) =>
    call(world.api, 'POST', '/tokens', { body: { name: 'ci' }, headers: { cookie, ...headers } })
  problemOf(t, await make({}), 403, 'csrf-token')
  problemOf(t, await make({ 'x-csrf-token': csrfToken, origin: 'https://evil.example' }), 403, 'wrong-origin')
  const answer = await make({ 'x-csrf-token': csrfToken, origin: world.api.url })
  t.is(answer.status, 201)
  const other = await createApi(
    world.node,
    { host: '127.0.0.1', port: 0, socketPath: `${world.directory}/other.sock`, consoleDirectory: world.directory },
    () => undefined,
  )
  try {
    t.like((await call(other, 'GET', '/session', { token: (answer.body as ApiTokenMade).token })).body as SessionInfo, {
      user: { name: 'olga' },
    })
  } finally {
    await other.close()
  }
  t.is((await putConfig(world, document, '"1"')).status, 200)
})

test('bug: a token with the topic users cannot set its owner’s password or remove the second factor', async (t) => {
  const world = t.context
  const { token } = await made(world, { name: 'ci', topics: ['users'] }, 'administrator')
  problemOf(
    t,
    await call(world.api, 'PUT', '/users/anna', { token, body: { password: 'a long new password' } }),
    403,
    'forbidden',
  )
  problemOf(t, await call(world.api, 'DELETE', '/users/anna/second-factor', { token }), 403, 'forbidden')
})

test('bug: a token with the topic users cannot create an administrator', async (t) => {
  const world = t.context
  const { token } = await made(world, { name: 'staff', topics: ['users'] }, 'administrator')
  const body = { role: 'administrator', password: 'a long new password' }
  await call(world.api, 'PUT', '/users/eve', { token: await world.token('administrator'), body })
  for (const [method, path, sent] of [
    ['PUT', '/users/mallory', body],
    ['PUT', '/users/olga', { role: 'administrator' }],
    ['PUT', '/users/eve', { password: 'another long password' }],
    ['DELETE', '/users/eve', undefined],
    ['DELETE', '/users/eve/second-factor', undefined],
  ] as const) {
    problemOf(
      t,
      await call(world.api, method, path, { token, ...(sent === undefined ? {} : { body: sent }) }),
      403,
      'forbidden',
    )
  }
  t.is(
    (await call(world.api, 'PUT', '/users/olga', { token, body: { role: 'viewer' } })).status,
    200,
    'staff is its work',
  )
})

test('bug: a token with the topic users cannot create operators or set their passwords', async (t) => {
  const world = t.context
  const { token } = await made(world, { name: 'staff', topics: ['users'] }, 'administrator')
  const put = (by: string, name: string, body: object) => call(world.api, 'PUT', `/users/${name}`, { token: by, body })
  const password = 'a long new password'
  for (const [name, body] of [
    ['otto', { role: 'operator', password }],
    ['otto', { role: 'viewer', password }],
    ['olga', { password }],
    ['vera', { role: 'operator' }],
  ] as const) {
    problemOf(t, await put(token, name, body), 403, 'forbidden')
  }
  for (const body of [{}, { role: 'operator' }, { mustChangePassword: true }])
    t.is((await put(token, 'olga', body)).status, 200, JSON.stringify(body))
  const whole = await made(world, { name: 'whole' }, 'administrator')
  t.is(
    (await put(whole.token, 'otto', { role: 'operator', password })).status,
    201,
    'one for everything can sign in as anybody below its user anyway',
  )
})

test('bug: a token with the topic cluster cannot let a machine join, which would get every secret', async (t) => {
  const world = t.context
  const confined = await made(world, { name: 'nodes', topics: ['cluster'] }, 'administrator')
  const whole = await made(world, { name: 'whole' }, 'administrator')
  for (const [path, body] of [
    ['/nodes/tokens', { role: 'node' }],
    ['/nodes/secret', { minutes: 5 }],
  ] as const) {
    problemOf(t, await call(world.api, 'POST', path, { token: confined.token, body }), 403, 'forbidden')
    t.is((await call(world.api, 'POST', path, { token: whole.token, body })).status, 201, 'automation goes on')
  }
  t.is((await call(world.api, 'GET', '/nodes', { token: confined.token })).status, 200)
})

test('bug: revoking a token ends its log and event streams', async (t) => {
  const world = t.context
  const { token, id } = await made(world, { name: 'reader' })
  const open = async (path: string) => {
    const { body } = await fetch(`${world.api.url}/api/v1${path}`, { headers: { authorization: `Bearer ${token}` } })
    return body!.getReader()
  }
  const streams = [await open('/events'), await open('/logs/live')]
  t.is((await call(world.api, 'DELETE', `/tokens/${id}`, { token: await world.token('administrator') })).status, 204)
  for (const stream of streams) while (!(await stream.read()).done);
  t.pass()
})

test('bug: a user who is removed while a new password is being hashed stays removed', async (t) => {
  const world = t.context
  const { node } = world
  const olga = node.state().user('olga')!
  const actor = { name: 'anna', from: '', node: 'n1' }
  await node.submit({ kind: 'user-delete', actor, name: 'olga' })
  const late = await node.submit({ kind: 'user-put', actor, user: olga, expectGeneration: olga.generation })
  t.true(late.ok && late.outcome.code === 'not-found', JSON.stringify(late))
  t.is(node.state().user('olga'), undefined)
})

test('bug: a token limited to backups cannot restore one, which could add an administrator', async (t) => {
  const world = t.context
  const { token } = await made(world, { name: 'nightly', topics: ['backup'] }, 'administrator')
  problemOf(
    t,
    await call(world.api, 'POST', '/restore?dryRun=true', {
      token,
      body: { backup: 'x', passphrase: 'a passphrase of some length' },
    }),
    403,
    'forbidden',
  )
})

test('bug: a viewer cannot flood the audit log by creating and revoking tokens', async (t) => {
  const world = t.context
  const token = await world.token('viewer')
  const make = () => call(world.api, 'POST', '/tokens', { token, body: { name: 'ci' } })
  let last = await make()
  for (let count = 0; count < 100 && last.status !== 429; count++) {
    t.is((await call(world.api, 'DELETE', `/tokens/${(last.body as ApiTokenMade).id}`, { token })).status, 204)
    last = await make()
  }
  problemOf(t, last, 429, 'too-many-requests')
  t.is((await call(world.api, 'GET', '/tokens', { token })).status, 200, 'reading goes on')
  t.is(
    (
      await call(world.api, 'PUT', '/config', {
        token: await world.token('operator'),
        body: document,
        headers: { 'if-match': '"1"' },
      })
    ).status,
    200,
    'so do others',
  )
  t.is((await call(world.api, 'DELETE', '/session', { token })).status, 204, 'and one can always sign out')
})

test('bug: a leaked token cannot prevent its owner from revoking it, ending sessions or changing the password', async (t) => {
  const world = t.context
  const { api, node } = world
  const leaked = await made(world, { name: 'leaked' })
  const token = await world.token('operator')
  const before = node.commands.length
  for (let count = 0; count < 100; count++)
    t.is(
      (await call(api, 'DELETE', '/tokens/nosuch', { token: leaked.token })).status,
      404,
      'what writes nothing does not count',
    )
  t.deepEqual(
    node.commands.slice(before).map(({ kind }) => kind),
    ['api-token-used'],
  )
  // A session that was left open can do more than a token, but does not know the password.
  let full = 0
  for (let count = 0; count < 61; count++)
    if ((await call(api, 'POST', '/tokens', { token, body: { name: `t${count}` } })).status === 429) full++
  t.true(full > 0)
  const other = (await call(api, 'POST', '/session', { body: { name: 'olga', password: passwords.operator } }))
    .body as SessionInfo
  const { id } = (
    (await call(api, 'GET', '/sign-ins', { token: other.token! })).body as { id: string; current: boolean }[]
  ).find(({ current }) => !current)!
  const ended = await Promise.all(
    Array.from({ length: 5 }, () => call(api, 'DELETE', `/sign-ins/${id}`, { token: other.token! })),
  )
  t.true(ended.every(({ status }) => status === 204 || status === 404))
  t.is(
    node
      .state()
      .audit(undefined, 100)
      .filter(({ action }) => action === 'session.sign-out').length,
    1,
    'and is one entry',
  )
  t.is((await call(api, 'DELETE', `/tokens/${leaked.id}`, { token: other.token! })).status, 204)
  t.is(
    (
      await call(api, 'POST', '/session/password', {
        token: other.token!,
        body: { current: passwords.operator, next: 'a long new password' },
      })
    ).status,
    200,
  )
})
