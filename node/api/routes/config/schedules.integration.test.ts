import { commandLevel } from '../../../state/level.ts'
import { ClusterState } from '../../../state/machine/state.ts'
import { Scheduler } from '../../../changes/scheduler.ts'
import { call, document, listener, pool, problemOf, putConfig, test, type World } from '../../testing/api.ts'
import type { AuditView, ConfigView, ScheduleDetail, ScheduleView } from '../../contract/types.ts'

const hourMs = 3_600_000

test.beforeEach(async (t) => {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await t.context.node.submit({
    kind: 'raise-level',
    actor: { name: 'system', from: '', node: 'n1' },
    to: commandLevel,
    support,
  })
})

async function schedule(
  world: World,
  body: unknown,
  revision: number,
  dueEpochMs = Date.now() + hourMs,
  role: 'operator' | 'viewer' = 'operator',
) {
  return call(world.api, 'POST', `/config/schedules?dueEpochMs=${dueEpochMs}&comment=tonight`, {
    body,
    token: await world.token(role),
    headers: { 'if-match': `"${revision}"` },
  })
}
const list = async (world: World) =>
  (await call(world.api, 'GET', '/config/schedules', { token: await world.token('viewer') })).body as ScheduleView[]
const config = async (world: World) =>
  (await call(world.api, 'GET', '/config', { token: await world.token('viewer') })).body as ConfigView
const tick = (world: World, atEpochMs: number) => new Scheduler(world.node, () => undefined).tick(atEpochMs)
const shop = { ...pool, name: 'shop' }

test('a scheduled change is visible to all users, and is applied when due without losing later changes', async (t) => {
  await putConfig(t.context, document, '"1"')
  const dueEpochMs = Date.now() + hourMs
  const made = await schedule(t.context, { ...document, pools: [pool, shop] }, 2, dueEpochMs)
  t.is(made.status, 201, made.text)
  t.like(made.body, { author: 'olga', comment: 'tonight', dueEpochMs, baseRevision: 2, obstacle: '', refusal: '' })
  // Another user makes a change meanwhile.
  const members = [{ ...pool.members[0]!, port: 9090 }]
  t.is((await putConfig(t.context, { ...document, pools: [{ ...pool, members }] }, '"2"')).status, 200)
  t.deepEqual(
    (await list(t.context))[0]!.changes.map(({ text }) => text),
    ['pool shop added: members a (address 192.0.2.10, port 8080)'],
    'only its own',
  )
  await tick(t.context, dueEpochMs - 1)
  t.is((await config(t.context)).revision, 3)
  await tick(t.context, dueEpochMs)
  const after = await config(t.context)
  t.like(after, { revision: 4, author: 'olga', comment: 'tonight' })
  t.deepEqual(
    after.document.pools.map(({ name, members: [first] }) => [name, first!.port]),
    [
      ['web', 9090],
      ['shop', 8080],
    ],
  )
  t.deepEqual(await list(t.context), [])
})

test('a scheduled change that conflicts with a later one shows the conflict in advance, and is refused when due', async (t) => {
  await putConfig(t.context, document, '"1"')
  const dueEpochMs = Date.now() + hourMs
  const changed = (port: number) => ({ ...document, pools: [{ ...pool, members: [{ ...pool.members[0]!, port }] }] })
  await schedule(t.context, changed(9090), 2, dueEpochMs)
  await putConfig(t.context, changed(7070), '"2"')
  t.is((await list(t.context))[0]!.obstacle, 'changed by others, too, since revision 2: pools/web')
  await tick(t.context, dueEpochMs)
  const [refused] = await list(t.context)
  t.is(refused!.refusal, 'changed by others, too, since revision 2: pools/web')
  t.like(refused, { refusalCoded: { code: 'api.scheduleConflict', params: { revision: 2, paths: ['pools/web'] } } })
  t.is((await config(t.context)).revision, 3)
  const audit = (await call(t.context.api, 'GET', '/audit?limit=1', { token: await t.context.token('viewer') }))
    .body as AuditView[]
  t.is(audit[0]!.action, 'schedule.refuse')
  await tick(t.context, dueEpochMs)
  t.is(
    (
      await call(t.context.api, 'DELETE', `/config/schedules/${refused!.id}`, {
        token: await t.context.token('operator'),
      })
    ).status,
    204,
  )
  t.deepEqual(await list(t.context), [])
})

test('a scheduled change is refused if it is too late or its author has lost the role', async (t) => {
  const dueEpochMs = Date.now() + hourMs
  await schedule(t.context, document, 1, dueEpochMs)
  await tick(t.context, dueEpochMs + hourMs)
  t.regex((await list(t.context))[0]!.refusal, /could not change its configuration at that time/)
  await schedule(t.context, document, 1, dueEpochMs)
  await call(t.context.api, 'DELETE', '/users/olga', { token: await t.context.token('administrator') })
  await tick(t.context, dueEpochMs)
  t.deepEqual(
    (await list(t.context)).map(({ refusal }) => refusal).filter((text) => text.includes('olga')),
    ['olga may not change the configuration any more'],
  )
  t.is((await config(t.context)).revision, 1)
})

test('scheduling is refused for a past time, an invalid document, a missing If-Match or a viewer', async (t) => {
  problemOf(t, await schedule(t.context, document, 1, Date.now() - 1), 400, 'invalid-request')
  problemOf(t, await schedule(t.context, document, 1, Date.now() + 1000 * 24 * hourMs), 400, 'invalid-request')
  problemOf(t, await schedule(t.context, { ...document, pools: [] }, 1), 422, 'invalid-document')
  problemOf(t, await schedule(t.context, document, 9), 412, 'revision-conflict')
  problemOf(t, await schedule(t.context, document, 1, undefined, 'viewer'), 403, 'forbidden')
  const { api } = t.context
  problemOf(
    t,
    await call(api, 'POST', `/config/schedules?dueEpochMs=${Date.now() + hourMs}`, {
      body: document,
      token: await t.context.token('operator'),
    }),
    428,
    'precondition-required',
  )
  problemOf(
    t,
    await call(api, 'DELETE', '/config/schedules/none', { token: await t.context.token('operator') }),
    404,
    'not-found',
  )
  t.deepEqual(await list(t.context), [])
})

test('bug: a change scheduled with an API token is applied, and a retry with the same key schedules it once', async (t) => {
  const { api, node } = t.context
  const made = await call(api, 'POST', '/tokens', { token: await t.context.token('operator'), body: { name: 'ci' } })
  const { token } = made.body as { token: string }
  const dueEpochMs = Date.now() + hourMs
  const send = () =>
    call(api, 'POST', `/config/schedules?dueEpochMs=${dueEpochMs}`, {
      body: document,
      token,
      headers: { 'if-match': '"1"', 'idempotency-key': 'one-and-the-same-key' },
    })
  const [first, again] = [await send(), await send()]
  t.is(first.status, 201, first.text)
  t.is((again.body as ScheduleView).id, (first.body as ScheduleView).id, again.text)
  t.is((await list(t.context)).length, 1)
  await tick(t.context, dueEpochMs)
  t.is((await config(t.context)).author, 'olga/ci', JSON.stringify(node.state().schedules))
})

test('bug: the document of a refused scheduled change can still be read', async (t) => {
  const { api } = t.context
  await putConfig(t.context, document, '"1"')
  const dueEpochMs = Date.now() + hourMs
  const changed = (port: number) => ({ ...document, pools: [{ ...pool, members: [{ ...pool.members[0]!, port }] }] })
  const { id } = (await schedule(t.context, changed(9090), 2, dueEpochMs)).body as ScheduleView
  const one = async () => call(api, 'GET', `/config/schedules/${id}`, { token: await t.context.token('viewer') })
  const waiting = (await one()).body as ScheduleDetail
  t.like(waiting, { id, author: 'olga', baseRevision: 2, refusal: '' })
  await putConfig(t.context, changed(7070), '"2"')
  await tick(t.context, dueEpochMs)
  const refused = (await one()).body as ScheduleDetail
  t.regex(refused.refusal, /changed by others/)
  t.is(refused.baseRevision, 2)
  t.deepEqual(refused.document, waiting.document)
  t.is(refused.document.pools[0]!.members[0]!.port, 9090)
  t.is((await call(api, 'DELETE', `/config/schedules/${id}`, { token: await t.context.token('operator') })).status, 204)
  problemOf(t, await one(), 404, 'not-found')
})

test('a scheduled change is applied only with the hard effects that its author has accepted', async (t) => {
  const { api, node } = t.context
  const guarded = (name: string, port: number) => ({ ...listener, name, port, rateLimit: { requests: 5 } })
  const open = { ...document, listeners: [listener] }
  await putConfig(t.context, { ...document, listeners: [guarded('front', 8080)] }, '"1"')
  const dueEpochMs = Date.now() + hourMs
  const [{ id }] = problemOf(t, await schedule(t.context, open, 2, dueEpochMs), 409, 'hard-effects').effects
  const request = { body: open, token: await t.context.token('operator'), headers: { 'if-match': '"2"' } }
  t.is((await call(api, 'POST', `/config/schedules?dueEpochMs=${dueEpochMs}&accept=${id}`, request)).status, 201)
  t.like(ClusterState.restore(node.state().snapshot()).schedules, [{ accept: id }])
  await tick(t.context, dueEpochMs)
  t.deepEqual([node.state().revision, await list(t.context)], [3, []])
})

test('bug: a scheduled change that has gained a hard effect is refused, and stays in the list', async (t) => {
  const spare = { name: 'spare', members: [{ name: 'a', address: '192.0.2.11', port: 8080 }] }
  const before = { ...document, pools: [pool, spare] }
  await putConfig(t.context, before, '"1"')
  const dueEpochMs = Date.now() + hourMs
  t.is(
    (await schedule(t.context, { ...before, listeners: [{ ...listener, pool: 'spare' }] }, 2, dueEpochMs)).status,
    201,
  )
  const disabled = { ...spare, members: [{ ...spare.members[0], state: 'disabled' }] }
  await putConfig(t.context, { ...before, pools: [pool, disabled] }, '"2"')
  await tick(t.context, dueEpochMs)
  t.is(t.context.node.state().revision, 3)
  t.regex((await list(t.context))[0]!.refusal, /hard effect that its author has not accepted: .*spare/)
})

test('bug: a scheduled change of one member and a later edit of another one both apply, in a pool and in a site', async (t) => {
  const withWeights = (...weights: number[]) => {
    const members = weights.map((weight, at) => ({ name: `m${at}`, address: `192.0.2.${10 + at}`, port: 80, weight }))
    const site = { name: 'shop', hosts: ['shop.example'], servers: members }
    return {
      ...document,
      vips: [{ name: 'main', address: '192.0.2.100' }],
      pools: [{ ...pool, members }],
      sites: [site],
    }
  }
  const first = await putConfig(t.context, withWeights(1, 1), '"1"')
  t.is(first.status, 200, first.text)
  const dueEpochMs = Date.now() + hourMs
  t.is((await schedule(t.context, withWeights(5, 1), 2, dueEpochMs)).status, 201)
  t.is((await putConfig(t.context, withWeights(1, 7), '"2"')).status, 200)
  await tick(t.context, dueEpochMs)
  t.deepEqual(await list(t.context), [])
  const weights = [{ weight: 5 }, { weight: 7 }]
  t.like((await config(t.context)).document, { pools: [{ members: weights }], sites: [{ servers: weights }] })
})
