import { call, document, problemOf, putConfig, test } from '../testing/api.ts'
import { listRoutes } from '../testing/node.ts'

test('a cut-off node claims neither "no change" nor "not found", and still serves reads and dry runs', async (t) => {
  const { api, node } = t.context
  await putConfig(t.context, document, '"1"')
  const token = await t.context.token('administrator')
  node.barrier = () => ({ ok: false, code: 'no-quorum', detail: 'no leader' })
  problemOf(t, await putConfig(t.context, document, '"2"'), 503, 'no-quorum')
  for (const path of ['/users/nobody', '/nodes/secret', '/nodes/n9', '/sessions?all=true'])
    problemOf(t, await call(api, 'DELETE', path, { token }), 503, 'no-quorum')
  t.is((await call(api, 'GET', '/config', { token })).status, 200)
  t.is((await call(api, 'PUT', '/config?dryRun=true', { body: document, token })).status, 200)
})

test('a node that is too old for the log names the remedy, and does not ask for a retry', async (t) => {
  t.context.node.barrier = () => ({ ok: false, code: 'not-ready', isOutdated: true, detail: 'upgrade this node' })
  const { detail } = problemOf(t, await putConfig(t.context, document, '"1"'), 409, 'not-supported')
  t.is(detail, 'Nothing was changed: upgrade this node.')
})

test('a node that is behind catches up before it compares If-Match', async (t) => {
  const { node } = t.context
  const { barrier } = node
  node.barrier = async () => {
    node.barrier = barrier
    await putConfig(t.context, document, '"1"')
    return barrier()
  }
  problemOf(t, await putConfig(t.context, { haechi: 1 }, '"1"'), 412, 'revision-conflict')
})

test('every write needs a quorum, unless it has a reason not to', async (t) => {
  const reasons = {
    'is needed in an emergency':
      /^\/(session|quorum|fork|hand-over|backup$|nodes\/(:id|address)|pools\/:name\/active-member)/,
    'acts on one machine': /^\/(network|system|updates(?!\/cancel))/,
    'only runs something': /^\/(try|drills)|\/(test|run)$/,
    'always commits': /^\/(nodes\/secret\/join|xds\/bootstrap|pools\/:pool\/registrations)/,
  }
  const unexplained = (await listRoutes(t.context.node)).filter(
    ({ url, writesLocally }) =>
      writesLocally && !Object.values(reasons).some((paths) => paths.test(url.replace('/api/v1', ''))),
  )
  t.deepEqual(unexplained, [])
})
