/** Tests the API features for automation: dry runs, partial documents, idempotency keys and pagination. */
import { emptyDocument } from '../testing/node.ts'
import { call, document, listener, pool, problemOf, putConfig, test, type World } from '../testing/api.ts'
import type { ApplyResult, AuditView, RevisionSummary } from '../contract/types.ts'

const send = async (world: World, method: string, path: string, body: unknown, headers: Record<string, string> = {}) =>
  call(world.api, method, path, {
    token: await world.token('operator'),
    headers,
    ...(body === undefined ? {} : { body }),
  })

test('dryRun: every route that changes the configuration returns its plan and changes nothing', async (t) => {
  const world = t.context
  const planned = await send(world, 'PUT', '/config?dryRun=true', document)
  t.like(planned.body, { revision: 1, changed: false, plan: { add: 2, change: 0, remove: 0 } }, planned.text)
  t.regex((planned.body as ApplyResult).plan!.unified, /^\+.*name: web/m)
  t.true((planned.body as ApplyResult).changes.length > 0)
  await putConfig(world, document, '"1"')
  const same = { changed: false, changes: [], plan: { add: 0, change: 0, remove: 0, unified: '' } }
  t.like((await send(world, 'PUT', '/config?dryRun=true', document)).body, same)
  t.like((await send(world, 'PUT', '/pools/web?dryRun=true&accept=all', { members: [] })).body, {
    plan: { add: 0, change: 1, remove: 0 },
  })
  t.like((await send(world, 'DELETE', '/listeners/front?dryRun=true&accept=all', undefined)).body, {
    plan: { add: 0, change: 0, remove: 1 },
  })
  t.like((await send(world, 'PATCH', '/config?dryRun=true', { pools: [{ name: 'new' }] })).body, {
    plan: { add: 1, change: 0, remove: 0 },
  })
  t.like((await send(world, 'POST', '/config/rollback?dryRun=true&accept=all', { toRevision: 1 })).body, {
    plan: { add: 0, change: 0, remove: 2 },
  })
  t.like((await send(world, 'POST', '/config/rollback?dryRun=true', { toRevision: 2 })).body, same)
  // A dry run still checks If-Match if it is sent, and an invalid document gets no plan.
  problemOf(
    t,
    await send(world, 'PUT', '/config?dryRun=true', emptyDocument, { 'if-match': '"1"' }),
    412,
    'revision-conflict',
  )
  problemOf(t, await send(world, 'PUT', '/config?dryRun=true', { pools: 1 }), 422, 'invalid-document')
  problemOf(t, await send(world, 'DELETE', '/pools/web?dryRun=true', undefined), 409, 'in-use')
  t.is(world.node.state().revision, 2)
  const validated = await send(world, 'POST', '/config/validate?plan=true', emptyDocument)
  t.like(validated.body, { valid: true, plan: { remove: 2 } })
})

test('PATCH /config replaces the named objects, keeps the others, and removes those that prune selects', async (t) => {
  const world = t.context
  await putConfig(
    world,
    { ...document, pools: [pool, { name: 'shop-a' }, { name: 'shop-b' }], failover: { preempt: true } },
    '"1"',
  )
  const names = () => world.node.state().document.pools.map(({ name }) => name)
  problemOf(t, await send(world, 'PATCH', '/config', {}), 428, 'precondition-required')
  const added = await send(
    world,
    'PATCH',
    '/config?comment=shop&accept=all',
    { pools: [{ name: 'web', retries: 5 }, { name: 'shop-c' }] },
    { 'if-match': '"2"' },
  )
  t.like(added.body, { revision: 3, changed: true }, added.text)
  t.deepEqual(names(), ['web', 'shop-a', 'shop-b', 'shop-c'])
  t.like(world.node.state().document.pools[0], { retries: 5, members: [] }, 'whole: the members were left out')
  t.is(world.node.state().document.failover?.preempt, true)
  const pruned = await send(
    world,
    'PATCH',
    '/config?prune=shop-*',
    { pools: [{ name: 'shop-b' }] },
    { 'if-match': '"3"' },
  )
  t.like(pruned.body, { revision: 4 }, pruned.text)
  t.deepEqual(names(), ['web', 'shop-b'])
  const yaml = 'pools:\n  - name: shop-b\n    retries: many\n'
  const bad = await send(world, 'PATCH', '/config', yaml, { 'if-match': '"4"', 'content-type': 'application/yaml' })
  t.like(problemOf(t, bad, 422, 'invalid-document').problems, [{ field: '/pools/1/retries', line: 3 }])
  problemOf(t, await send(world, 'PATCH', '/config?prune=web', {}, { 'if-match': '"4"' }), 422, 'invalid-document')
  problemOf(t, await send(world, 'PATCH', '/config', [], { 'if-match': '"4"' }), 422, 'invalid-document')
  // bug: a section that is not a list must be refused, not silently skipped.
  problemOf(
    t,
    await send(world, 'PATCH', '/config', { pools: { name: 'web', retries: 9 } }, { 'if-match': '"4"' }),
    422,
    'invalid-document',
  )
  t.like((await send(world, 'PATCH', '/config', {}, { 'if-match': '"4"' })).body, { revision: 4, changed: false })
})

test('Idempotency-Key: a repeated change is applied once and gets the same response from any node', async (t) => {
  const world = t.context
  const headers = { 'if-match': '"1"', 'idempotency-key': '"8e03978e-40d5-43e8-bc93-6894a57f9324"' }
  const first = await send(world, 'PUT', '/config', document, headers)
  t.like(first.body, { revision: 2, changed: true }, first.text)
  await send(world, 'DELETE', '/listeners/front?accept=all', undefined, { 'if-match': '"2"' })
  const commands = world.node.commands.length
  const again = await send(world, 'PUT', '/config', document, {
    ...headers,
    'idempotency-key': '8e03978e-40d5-43e8-bc93-6894a57f9324',
  })
  t.deepEqual(again.body, first.body)
  t.is(again.headers.get('etag'), '"2"')
  t.is(again.headers.get('idempotency-replayed'), 'true')
  t.is(world.node.commands.length, commands)
  t.is(world.node.state().revision, 3)
  // Reusing a key for a different request is an error. Each user has separate keys.
  t.like(
    problemOf(t, await send(world, 'PUT', '/config', emptyDocument, headers), 422, 'idempotency-key-reused').problems,
    [{ field: '/headers/idempotency-key' }],
  )
  problemOf(t, await send(world, 'PUT', '/pools/web', {}, headers), 422, 'idempotency-key-reused')
  problemOf(
    t,
    await putConfig(world, document, '"1"', 'administrator', { 'idempotency-key': headers['idempotency-key'] }),
    412,
    'revision-conflict',
  )
  problemOf(
    t,
    await send(world, 'PUT', '/config', document, { ...headers, 'idempotency-key': 'a\tb' }),
    400,
    'invalid-request',
  )
})

test('Idempotency-Key: a node that has not applied the first request yet does not apply it twice', async (t) => {
  const world = t.context
  const { node } = world
  const headers = { 'if-match': '"1"', 'idempotency-key': 'a' }
  const first = await send(world, 'PUT', '/config', document, headers)
  // Simulate a lagging node: its first lookup does not find the command.
  const state = node.state()
  let looks = 0
  const behind = new Proxy(state, {
    get: (target, key) => {
      if (key === 'commandResults' && looks++ === 0) return () => []
      if (key === 'revision' && looks === 1) return 1
      if (key === 'document' && looks === 1) return emptyDocument
      if (key === 'active' && looks === 1) return target.active.next(emptyDocument)
      const value: unknown = Reflect.get(target, key, target)
      return typeof value === 'function' ? (value.bind(target) as unknown) : value
    },
  })
  node.state = () => behind
  const again = await send(world, 'PUT', '/config', document, headers)
  t.true(looks > 1)
  t.deepEqual(again.body, first.body, again.text)
  t.is(state.revision, 2)
})

test('Idempotency-Key: a refused change does not use up the key, and an unknown outcome advises a retry', async (t) => {
  const world = t.context
  const headers = { 'if-match': '"1"', 'idempotency-key': 'once' }
  problemOf(t, await send(world, 'PUT', '/config', { pools: 1 }, headers), 422, 'invalid-document')
  await world.token('operator')
  world.node.refusal = { code: 'timeout', retrySafe: false }
  t.regex(
    problemOf(t, await send(world, 'PUT', '/config', document, headers), 504, 'unknown-fate').detail,
    /same Idempotency-Key/,
  )
  world.node.refusal = undefined
  t.like((await send(world, 'PUT', '/config', document, headers)).body, { revision: 2, changed: true })
  t.like((await send(world, 'PUT', '/config', document, headers)).body, { revision: 2, changed: true })
  t.is(world.node.state().revision, 2)
})

test('bug: a route that does not support Idempotency-Key refuses the header', async (t) => {
  const world = t.context
  const headers = { 'idempotency-key': 'once' }
  const before = world.node.commands.length
  const token = await world.token('operator')
  const refused = await call(world.api, 'POST', '/tokens', { token, headers, body: { name: 'ci' } })
  t.like(problemOf(t, refused, 400, 'invalid-request').problems, [{ field: '/headers/idempotency-key' }])
  t.deepEqual(
    world.node.commands.slice(before).filter(({ kind }) => kind !== 'audit'),
    [],
  )
  // A read is safe to repeat, so it accepts the header.
  t.is((await send(world, 'GET', '/config', undefined, headers)).status, 200)
  t.is((await send(world, 'POST', '/config/validate', document, headers)).status, 200)
})

test('revisions and the audit log link to their next page, and the pages contain all entries', async (t) => {
  const world = t.context
  for (const [index, retries] of [1, 2, 3, 4].entries())
    await putConfig(world, { haechi: 1, pools: [{ ...pool, retries }], listeners: [listener] }, `"${index + 1}"`)
  const all = async <T>(path: string): Promise<T[]> => {
    const items: T[] = []
    for (let next: string | undefined = path; next !== undefined;) {
      const answer = await call(world.api, 'GET', next, { token: await world.token('viewer') })
      items.push(...(answer.body as T[]))
      next = /^<\/api\/v1([^>]*)>; rel="next"$/.exec(answer.headers.get('link') ?? '')?.[1]
    }
    return items
  }
  t.deepEqual(
    (await all<RevisionSummary>('/config/revisions?limit=2')).map(({ revision }) => revision),
    [5, 4, 3, 2, 1],
  )
  const audit = world.node
    .state()
    .audit(undefined, 100)
    .map(({ index }) => index)
  t.deepEqual((await all<AuditView>('/audit?limit=3')).map(({ index }) => index).slice(-5), audit.slice(-5))
  const last = await call(world.api, 'GET', '/config/revisions?limit=5', { token: await world.token('viewer') })
  t.is(last.headers.get('link'), null, 'a full last page has no next one')
})
