/** Who may use Unix sockets, and forwarded clients in the route tester. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { commandLevel } from '../../../state/level.ts'
import { call, test, type World } from '../../testing/api.ts'

const poolOf = (member = {}): object => ({
  name: 'app',
  members: [{ name: 'a', address: 'unix:/nonexistent/app.sock', ...member }],
})

async function send(
  world: World,
  role: 'operator' | 'administrator',
  method: string,
  path: string,
  body: object,
): ReturnType<typeof call> {
  const headers = { 'if-match': `"${world.node.state().revision}"` }
  return call(world.api, method, path, { body, headers, token: await world.token(role) })
}

async function raiseLevel({ node }: World): Promise<void> {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
}

test('only administrators add, change, try or restore a Unix socket, and never the API socket', async (t) => {
  const world = t.context
  await raiseLevel(world)
  const put = async (role: 'operator' | 'administrator', ...pools: object[]): Promise<number> =>
    (await send(world, role, 'PUT', '/config', { haechi: 1, pools })).status
  t.is(await put('operator', poolOf()), 403)
  t.is((await send(world, 'operator', 'POST', '/try/member', { pool: poolOf() })).status, 403)
  t.is(await put('administrator', poolOf()), 200)
  const { revision } = world.node.state()
  t.is(await put('operator', poolOf({ address: 'unix:/nonexistent/other.sock' })), 403)
  t.is(await put('operator', { ...poolOf(), healthCheck: { type: 'http', path: '/other' } }), 403)
  t.is(await put('operator', poolOf({ state: 'drain' })), 200)
  t.is(await put('operator'), 200)
  t.is((await send(world, 'operator', 'POST', '/config/rollback', { toRevision: revision })).status, 403)
  t.is((await send(world, 'operator', 'POST', `/config/revisions/${revision + 2}/revert`, {})).status, 403)

  for (const name of ['api.sock', 'identity.json']) writeFileSync(join(world.directory, name), '')
  const pools = [poolOf({ address: `unix:${world.directory}/./api.sock` })]
  t.regex((await send(world, 'administrator', 'PUT', '/config', { haechi: 1, pools })).text, /management socket/)
})

test('an operator cannot route to a Unix socket by a change, schedule, rollback or revert', async (t) => {
  const world = t.context
  await raiseLevel(world)
  const unused = { haechi: 1, pools: [poolOf()] }
  const routed = { ...unused, listeners: [{ name: 'web', address: '127.0.0.1', port: 8080, pool: 'app' }] }
  t.like(await send(world, 'administrator', 'PUT', '/config', routed), { status: 200 })
  const { revision } = world.node.state()
  t.like(await send(world, 'operator', 'PUT', '/config?accept=all', unused), { status: 200 })
  for (const [method, path, body] of [
    ['PUT', '/config', routed],
    ['PUT', '/listeners/web', routed.listeners[0]!],
    ['POST', `/config/schedules?dueEpochMs=${Date.now() + 3600_000}`, routed],
    ['POST', '/config/rollback', { toRevision: revision }],
    ['POST', `/config/revisions/${revision + 1}/revert`, {}],
  ] as const)
    t.like(await send(world, 'operator', method, path, body), { status: 403 }, path)
})

test('the route tester judges the client that a trusted proxy names', async (t) => {
  const routes = [{ name: 'office', match: { sources: ['192.0.2.1'] }, respond: { status: 200 } }]
  const clientAddress = { trusted: ['10.0.0.0/8'], trustedOnly: true }
  const document = { haechi: 1, listeners: [{ name: 'web', address: '127.0.0.1', port: 80, clientAddress, routes }] }
  const ask = async (source: string, value: string): Promise<unknown> => {
    const body = {
      document,
      listener: 'web',
      host: 'a',
      target: '/',
      source,
      headers: [{ name: 'X-Forwarded-For', value }],
    }
    return (await send(t.context, 'operator', 'POST', '/route-test', body)).body
  }
  t.like(await ask('10.0.0.1', '192.0.2.1'), { route: 'office', client: '192.0.2.1' })
  t.like(await ask('10.0.0.1', 'unknown'), { outcome: 'malformed', status: 400 })
  t.like(await ask('198.51.100.1', '192.0.2.1'), {
    outcome: 'none',
    filters: [{ name: 'clientAddress', refuses: true }],
  })
})
