/** Reverts and watches through the API and the CLI, on the real state machine. */
import { runCli } from '../../../cli/program.ts'
import type { Terminal } from '../../../cli/core/terminal.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { ClusterState } from '../../../state/machine/state.ts'
import type { UserRole } from '../../../state/types.ts'
import { watchLimits } from '../../../state/watches.ts'
import { WatchService } from '../../../changes/guarded-apply/service.ts'
import { call, document, pool, problemOf, putConfig, test, type World } from '../../testing/api.ts'
import { verbatim } from '../../../../messages/en/common.ts'
import { sha256Hex } from '../../../config/values/sha256.ts'
import { commandLevel } from '../../../state/level.ts'
import { spliceBetween } from '../../../state/codec/splice.ts'
import { WatchRunner } from '../../../changes/watch-runner.ts'

type Edit = (document: ConfigurationDocument) => unknown
const actor = { name: 'system', from: '', node: 'n1' }
const port =
  (value: number): Edit =>
  ({ pools }) =>
    (pools[0]!.members[0]!.port = value)
const weight =
  (value: number): Edit =>
  ({ pools }) =>
    (pools[0]!.members[0]!.weight = value)
const syslog: Edit = (next) =>
  Object.assign(next, { alarms: { syslog: [{ name: 'logs', host: '192.0.2.50', port: 514 }] } })
const memberOf = ({ node }: World) => node.state().document.pools[0]!.members[0]

/** Makes revision 2. */
async function prepare(world: World): Promise<World> {
  await putConfig(world, document, '"1"')
  return world
}

async function send(world: World, method: string, path: string, body?: unknown, role: UserRole = 'operator') {
  const headers = { 'if-match': `"${world.node.state().revision}"` }
  return call(world.api, method, path, { body, token: await world.token(role), headers })
}

function change(world: World, edit: Edit, query = '', role?: UserRole) {
  const next = structuredClone(world.node.state().document)
  edit(next)
  return send(world, 'PUT', `/config?${query}`, next, role)
}

/** A new leader takes over after this much of the watch has passed. */
async function elapse({ node }: World, revision: number, elapsedMs: number): Promise<void> {
  await node.submit({ kind: 'watch-progress', actor, revision, elapsedMs })
  await new WatchRunner(node, () => undefined).tick()
}

test('a revert keeps later changes, and names conflicts and dependencies', async (t) => {
  const world = await prepare(t.context)
  const revert = (revision: number, method = 'POST') => send(world, method, `/config/revisions/${revision}/revert`)
  for (const edit of [port(81), weight(5), weight(6)]) await change(world, edit)
  t.like((await revert(3, 'GET')).body, {
    revision: 5,
    document: { pools: [{ members: [{ port: 8080, weight: 6 }] }] },
  })
  t.like((await revert(3)).body, { revision: 6, changed: true })
  t.like(memberOf(world), { port: 8080, weight: 6 })
  t.like((await revert(3)).body, { changed: false })
  t.like(problemOf(t, await revert(4), 409, 'revert-conflict').problems, [
    { field: 'pools/web/members/a/weight', message: 'was changed from 5 to 6 by a later revision' },
  ])
  await change(world, ({ pools }) => pools.push({ ...pool, name: 'new' } as never))
  await change(world, ({ listeners }) => (listeners[0]!.pool = 'new'))
  t.like(problemOf(t, await revert(7), 409, 'revert-conflict').problems, [{ field: '/listeners/0/pool' }])
  problemOf(t, await revert(99), 404, 'not-found')
  for (const name of ['first', 'second'])
    await change(world, (next) => (next.accessLists ??= []).push({ name, prefixes: ['192.0.2.0/24'] }))
  await revert(9)
  t.like(world.node.state().document.accessLists, [{ name: 'second' }])
  await revert(10)
  t.is(world.node.state().document.accessLists?.length ?? 0, 0)
})

test('reverting a removal does not change an object that was added under the same name', async (t) => {
  const world = await prepare(t.context)
  const spare =
    (name: string): Edit =>
    ({ pools }) =>
      pools.push({ name: 'spare', members: [{ ...pool.members[0], name }] } as never)
  for (const edit of [spare('old'), ({ pools }) => pools.pop(), spare('new')] satisfies Edit[])
    await change(world, edit)
  const refusal = problemOf(t, await send(world, 'POST', '/config/revisions/4/revert'), 409, 'revert-conflict')
  t.like(refusal.problems, [{ field: 'pools/spare' }])
})

test("an operator can neither revert nor confirm an administrator's section, but the cluster rolls it back", async (t) => {
  const world = await prepare(t.context)
  const applied = await change(world, syslog, 'confirmWithin=5m', 'administrator')
  t.is(applied.status, 200, applied.text)
  for (const path of ['revisions/3/revert', 'watches/3/confirm'])
    problemOf(t, await send(world, 'POST', `/config/${path}`), 403, 'forbidden')
  await elapse(world, 3, 300_000)
  t.is(world.node.state().document.alarms, undefined)
})

test('a change is refused if its watch cannot run, and a refused change starts no watch', async (t) => {
  const world = await prepare(t.context)
  for (const query of ['guard=', 'guard=9s', 'guard=2', 'confirmWithin=2h', 'guard=5m&confirmWithin=1m'])
    problemOf(t, await change(world, port(81), query), 400, 'invalid-request')
  for (const path of ['/config/rollback?', `/config/schedules?dueEpochMs=${Date.now() + 3600_000}&`])
    problemOf(
      t,
      await send(world, 'POST', `${path}guard=2m`, path.includes('rollback') ? { toRevision: 1 } : document),
      400,
      'invalid-request',
    )
  await change(world, port(0), 'guard=2m')
  await change(world, port(8080), 'guard=2m')
  await change(world, port(81), 'guard=2m&dryRun=true')
  t.deepEqual([world.node.state().revision, world.node.state().watches], [2, []])
  for (let count = 0; count < watchLimits.open; count++) await change(world, port(100 + count), 'guard=2m')
  t.regex((await change(world, port(81), 'guard=2m')).text, /16 revisions are already/)
  t.is(world.node.state().revision, 2 + watchLimits.open)
})

test('an unconfirmed change is reverted alone, and a late confirmation fails', async (t) => {
  const world = await prepare(t.context)
  await change(world, port(81), 'guard=1m&confirmWithin=5m')
  await change(world, weight(5), 'guard=1h')
  await elapse(world, 3, 120_000)
  t.like(memberOf(world), { port: 81 })
  await elapse(world, 3, 300_000)
  t.like(memberOf(world), { port: 8080, weight: 5 })
  const state = world.node.state()
  t.regex(state.current!.comment, /Revision 3 was rolled back .* within 5m/)
  t.like(state.audit(undefined, 1), [{ action: 'config.watch.rolled-back', revision: 5 }])
  t.regex(problemOf(t, await send(world, 'POST', '/config/watches/3/confirm'), 404, 'not-found').detail, /rolled back/)
  const restored = ClusterState.restore(state.snapshot())
  t.deepEqual(restored.watches, state.watches)
  t.deepEqual([...restored.snapshot()], [...state.snapshot()])
})

test('a rollback that is committed after the confirmation is refused', async (t) => {
  const world = await prepare(t.context)
  const before = world.node.state().document
  await change(world, port(81), 'confirmWithin=5m')
  for (const attempt of ['first', 'repeated'])
    t.like((await send(world, 'POST', '/config/watches/3/confirm')).body, { state: 'confirmed' }, attempt)
  const rollback = { actor, expectRevision: 3, document: before, comment: '', endsWatch: 3, reason: '' }
  t.like(await world.node.submit({ kind: 'config-apply', ...rollback }), {
    outcome: { code: 'not-found', revision: 3 },
  })
})

test('a conflict leaves the later change, and raises an alarm until it is dismissed', async (t) => {
  const world = await prepare(t.context)
  await change(world, port(81), 'confirmWithin=5m')
  await change(world, port(82))
  await elapse(world, 3, 300_000)
  t.like(memberOf(world), { port: 82 })
  const service = world.node.services.get(WatchService)
  t.like(service.troubles(), [{ object: '3', severity: 'critical' }])
  t.regex([...world.node.services.metrics().pieces()].join(''), /haechi_config_watches\{state="blocked"\} 1/)
  await send(world, 'POST', '/config/watches/3/dismiss')
  t.deepEqual(service.troubles(), [])
})

test('the CLI undoes and confirms changes, and lists watches', async (t) => {
  const world = await prepare(t.context)
  const env = { HOME: world.directory, HAECHI_SERVER: world.api.url, HAECHI_TOKEN: await world.token('operator') }
  const haechi = async (line: string): Promise<string> => {
    let text = ''
    const out = (more: string): void => void (text += more)
    const code = await runCli(['config', ...line.split(' ')], {
      out,
      err: out,
      env,
      cwd: world.directory,
    } as unknown as Terminal)
    return `${code} ${text}`
  }
  await change(world, port(81), 'guard=2m')
  t.regex(await haechi('undo 2 --yes'), /^3 .*pools\/web/s)
  t.regex(await haechi('undo --yes --confirm-within 5m'), /^0 .*haechi config confirm 4/s)
  t.regex(await haechi('confirm'), /^2 .*4, 3/)
  await elapse(world, 3, 0)
  t.regex(await haechi('confirm'), /^0 Revision 4 by olga is confirmed/)
  await change(world, port(81), 'guard=2m')
  await elapse(world, 5, 0)
  await elapse(world, 5, 200_000)
  t.regex(await haechi('watches'), /5 +olga +not-assessed.*4 +olga +confirmed.*3 +olga +undone/s)
})

test('a node that cannot load the active revision rolls back to the one that it serves', async (t) => {
  const world = await prepare(t.context)
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await world.node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  const text = '{"later":true}'
  const proposed = {
    splice: spliceBetween('', text),
    hash: sha256Hex(text),
    changes: JSON.stringify([verbatim('new')]),
  }
  await world.node.submit({ kind: 'config-apply', actor, expectRevision: 2, comment: '', proposed })
  t.like(world.node.state(), { revision: 3, loadedRevision: 2 })
  const request = { token: await world.token('operator'), body: { toRevision: 2 }, headers: { 'if-match': '"3"' } }
  t.like(await call(world.api, 'POST', '/config/rollback', request), { status: 200, body: { revision: 4 } })
  t.is(world.node.state().loadFailure, undefined)
})
