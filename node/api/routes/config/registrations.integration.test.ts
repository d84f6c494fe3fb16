/**
 * Self-registration over the API and the command line. The test node has no data plane: nothing connects to a member.
 */
import type { ExecutionContext } from 'ava'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { runCli } from '../../../cli/program.ts'
import { foreignAddress } from '../../../traffic/discovery/registration/address.ts'
import { registrationLimits } from '../../../traffic/discovery/registration/store.ts'
import { commandLevel } from '../../../state/level.ts'
import type { RegistrationsView } from '../../contract/schemas/registrations.ts'
import type { ApiTokenMade } from '../../contract/types.ts'
import { call, problemOf, putConfig, test, type World } from '../../testing/api.ts'
import { listRoutes, passwords, storedUser } from '../../testing/node.ts'
import { RegistrationWriter } from './registration-writer.ts'

const actor = { name: 'system', from: '', node: 'n1' }
const server = { address: '192.0.2.50', port: 8080 }

async function configure(world: World, settings: object | undefined): Promise<void> {
  const source = { name: 'vms', type: 'registration' }
  const pools = [
    {
      name: 'web',
      members: [],
      ...(settings === undefined ? {} : { discover: [{ ...source, networks: ['0.0.0.0/0', '::/0'], ...settings }] }),
    },
    { name: 'other', members: [], discover: [source] },
  ]
  const document = { haechi: 1, vips: [{ name: 'main', address: '192.0.2.100' }], pools }
  const response = await putConfig(world, document, `"${world.node.state().revision}"`)
  if (response.status !== 200) throw new Error(response.text)
}

async function prepare({ context: world }: ExecutionContext<World>, settings: object = {}) {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await world.node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  await configure(world, settings)
  const body = { name: 'vms', pool: 'web' }
  const made = (await call(world.api, 'POST', '/tokens', { token: await world.token('operator'), body })).body
  const { token, id: tokenId } = made as ApiTokenMade
  const send = (method: string, path: string, content?: object) =>
    call(world.api, method, `/pools/web/registrations${path}`, { token, body: content })
  const list = async () => ((await send('GET', '')).body as RegistrationsView).registrations
  return { token, tokenId, send, list }
}

test('a server registers, renews in shared log entries without an audit entry, and leaves', async (t) => {
  const { node } = t.context
  const { send, list } = await prepare(t)
  const [{ revision }, start] = [node.state(), node.commands.length]
  t.like(await send('PUT', '/a', server), { status: 201, body: { id: 'a', ...server, weight: 1, ttlMs: 30_000 } })
  const renewals = await Promise.all(Array.from({ length: 20 }, () => send('PUT', '/a', { ...server, weight: 5 })))
  t.true(renewals.every(({ status }) => status === 200))
  t.true(node.commands.slice(start).filter(({ kind }) => kind === 'records').length < 20)
  t.like(await list(), [{ id: 'a', weight: 5 }])
  for (let count = 0; count < 2; count++) t.is((await send('DELETE', '/a')).status, 204)
  t.deepEqual(await list(), [])
  t.deepEqual(
    node.commands
      .slice(start)
      .flatMap((one) => (one.kind === 'audit' ? `${one.actor.name} ${one.action} ${one.detail}` : [])),
    ['olga/vms member.register web/a 192.0.2.50:8080', 'olga/vms member.deregister web/a 192.0.2.50:8080'],
  )
  t.is(node.state().revision, revision)
  node.refusal = { code: 'no-leader', retrySafe: true }
  problemOf(t, await send('PUT', '/a', server), 503, 'no-quorum')
})

test("a token for a pool can use only that pool's registrations, and only while its owner is an operator", async (t) => {
  const { api, node } = t.context
  const { token, tokenId, send } = await prepare(t)
  for (const { method, url, access } of await listRoutes(node)) {
    if (access === 'public' || access === 'member') continue
    const path = `/${url.replaceAll(/:\w+/g, url.includes('/registrations') ? 'other' : 'web')}`
    t.is((await call(api, method, path, { token })).status, 403, `${method} ${url}`)
  }
  t.like(node.state().apiToken(tokenId), { pool: 'web', topics: ['registrations'] })
  for (const [role, body] of [
    ['viewer', { pool: 'web' }],
    ['operator', { pool: 'nosuch' }],
    ['operator', { pool: 'web', topics: ['cluster'] }],
  ] as const) {
    const response = await call(api, 'POST', '/tokens', {
      token: await t.context.token(role),
      body: { name: 'b', ...body },
    })
    t.is(problemOf(t, response, 400, 'invalid-request').problems?.[0]?.field, '/pool')
  }
  await node.submit({ kind: 'user-put', actor, user: await storedUser('olga', 'viewer', passwords.operator) })
  problemOf(t, await send('PUT', '/a', server), 403, 'forbidden')
})

test('nodes, VIPs, special addresses, other networks and bad TTLs are refused', async (t) => {
  const { send, list } = await prepare(t, { maxTtl: '10s' })
  const refuses = async (change: object, field: string): Promise<void> => {
    const { problems } = problemOf(t, await send('PUT', '/a', { ...server, ...change }), 400, 'invalid-request')
    t.is(problems?.[0]?.field, field, JSON.stringify(change))
  }
  const own = ['192.0.2.2', '192.0.2.3', '192.0.2.100', '::ffff:192.0.2.100']
  // Undefined stands for the caller, 127.0.0.1.
  for (const address of [...own, undefined, '127.0.0.9', '::1', '0.0.0.0', '169.254.7.7', 'fe80::7', 'app.test'])
    await refuses({ address }, '/address')
  for (const ttl of ['11s', '999ms', 'soon']) await refuses({ ttl }, '/ttl')
  await refuses({ port: 0 }, '/port')
  t.deepEqual(await list(), [])
  t.like(await send('PUT', '/a', server), { status: 201, body: { ttlMs: 10_000 } })

  await configure(t.context, { networks: ['198.51.100.0/24', '127.0.0.0/24'] })
  for (const address of [server.address, '127.0.0.1', '127.0.1.9']) await refuses({ address }, '/address')
  for (const address of ['198.51.100.7', '127.0.0.9'])
    t.is((await send('PUT', '/a', { ...server, address })).status, 200)
})

test('bug: without `networks`, a pool token registers only its own host, and existing registrations go on', async (t) => {
  const { send } = await prepare(t)
  t.is((await send('PUT', '/a', server)).status, 201)
  await configure(t.context, { networks: undefined })
  t.is((await send('PUT', '/a', server)).status, 200)
  for (const [id, body] of [
    ['b', server],
    ['a', { ...server, port: 5432 }],
  ] as const) {
    const { problems } = problemOf(t, await send('PUT', `/${id}`, body), 400, 'invalid-request')
    t.regex(problems![0]!.message, /came from 127\.0\.0\.1; .* `networks`/)
  }
  const token = await t.context.token('operator')
  t.is((await call(t.context.api, 'PUT', '/pools/web/registrations/b', { token, body: server })).status, 201)
  // This test can call only from loopback, which never registers.
  for (const address of ['192.0.2.50', '2001:db8::50']) t.is(foreignAddress(address, [], address), undefined)
})

test('the limits of a pool and a token hold for concurrent requests, and renewals go on', async (t) => {
  const { send, list, tokenId } = await prepare(t, { maxMembers: 2 })
  const responses = await Promise.all(['a', 'b', 'c', 'd'].map((id) => send('PUT', `/${id}`, server)))
  t.deepEqual(responses.map(({ status }) => status).toSorted(), [201, 201, 409, 409])
  const { id } = (await list())[0]!
  await configure(t.context, { maxMembers: 5000 })
  const writer = new RegistrationWriter(t.context.node)
  const registration = { ...server, weight: 1, ttlMs: 1000, token: tokenId, renewedEpochMs: 0 }
  const count = registrationLimits.perToken - 2
  await Promise.all(Array.from({ length: count }, (_, at) => writer.write(`web/vm${at}`, registration)))
  t.regex(problemOf(t, await send('PUT', '/e', server), 409, 'registration-limit').detail, /This token/)
  t.is((await send('PUT', `/${id}`, server)).status, 200)
})

test('the registrations of a pool that has lost its source are removed', async (t) => {
  const { node } = t.context
  const { send } = await prepare(t)
  await send('PUT', '/a', server)
  const writer = new RegistrationWriter(node)
  await writer.removeOrphans()
  t.is(node.state().records('registrations').entries.size, 1)
  await configure(t.context, undefined)
  t.regex(problemOf(t, await send('PUT', '/a', server), 404, 'not-found').detail, /does not accept registrations/)
  await writer.removeOrphans()
  t.is(node.state().records('registrations').entries.size, 0)
})

function cliIn(directory: string) {
  return async (line: string, env: Readonly<Record<string, string>>): Promise<string> => {
    let output = ''
    const write = (text: string): void => void (output += text)
    const unasked = (): Promise<never> => Promise.reject(new Error('no input is expected'))
    const input = { readInput: unasked, askPassword: unasked, askText: unasked, askConfirm: unasked }
    const terminal = { ...input, out: write, err: write, interactive: false, colour: false, cwd: directory }
    const code = await runCli(line.split(' '), { ...terminal, env: { HOME: directory, ...env } })
    return `${code} ${output}`
  }
}

test('the command line creates the token, registers, lists and deregisters', async (t) => {
  const api = await t.context.start(undefined, true)
  const { directory } = t.context
  await prepare(t)
  const haechi = cliIn(directory)
  const local = { HAECHI_DIR: directory }
  const created = await haechi('token create cli --pool web --user olga', local)
  t.regex(created, /registers members in web/)
  const remote = { HAECHI_SERVER: api.url, HAECHI_TOKEN: /haechi_\S+/.exec(created)![0] }
  t.is(
    await haechi('member register web --id a --address 192.0.2.50 --port 80 --ttl 1m', remote),
    '0 web/a is registered as 192.0.2.50 port 80, with a TTL of 1m.\n',
  )
  t.regex(await haechi('member registrations web', remote), /^a +192\.0\.2\.50 +80 +1 +1m /m)
  t.regex(
    await haechi('member register other --port 80 --keep-alive', remote),
    /^1 .*only register members in the pool web/,
  )
  t.regex(await haechi('member register web --port 80', local), /^1 [^]*address: is required on the unix socket/)
  t.is(await haechi('member deregister web --id a', remote), '0 web/a is deregistered.\n')
  t.is(await haechi('member registrations web', remote), '0 No server is registered in web.\n')
})

test('the command line tries the other nodes when one does not know the token', async (t) => {
  const { api, directory } = t.context
  const { token, list } = await prepare(t)
  const { status, text } = await call(api, 'GET', '/pools/web/registrations', { token: `${token}x` })
  t.is(status, 401)
  const stale = createServer((_request, response) =>
    response.writeHead(status, { 'content-type': 'application/problem+json', connection: 'close' }).end(text),
  ).listen(0, '127.0.0.1')
  await once(stale, 'listening')
  t.teardown(() => void stale.close())
  const env = { HAECHI_SERVER: `http://127.0.0.1:${(stale.address() as AddressInfo).port}`, HAECHI_TOKEN: token }
  const line = 'member register web --id a --address 192.0.2.50 --port 80'
  const haechi = cliIn(directory)
  t.notRegex(await haechi(`${line} --keep-alive`, env), /^0 /)
  t.regex(await haechi(`${line} --fallback ${api.url}`, env), /^0 web\/a is registered/)
  t.like(await list(), [{ id: 'a' }])
})

test('only an administrator or their pool token registers a server in a pool that serves forward auth', async (t) => {
  const { send } = await prepare(t)
  const { api, node } = t.context
  const document = { ...node.state().document, authProviders: { forward: [{ name: 'gate', pool: 'web' }] } }
  t.is((await putConfig(t.context, document, `"${node.state().revision}"`, 'administrator')).status, 200)
  const register = (token: string) => call(api, 'PUT', '/pools/web/registrations/a', { token, body: server })
  problemOf(t, await send('PUT', '/a', server), 403, 'forbidden')
  problemOf(t, await register(await t.context.token('operator')), 403, 'forbidden')
  const body = { name: 'sso', pool: 'web' }
  const made = await call(api, 'POST', '/tokens', { token: await t.context.token('administrator'), body })
  t.is((await register((made.body as ApiTokenMade).token)).status, 201)
})
