import { scrapeLimits } from '../../../observe/scrape/scrapes.ts'
import { call, document, problemOf, putConfig, test } from '../../testing/api.ts'
import { passwords } from '../../testing/node.ts'
import type { ClusterOverview } from '../../contract/types.ts'

test('the status, node and audit routes return the cluster’s state', async (t) => {
  const { api } = t.context
  const token = await t.context.token('viewer')
  await putConfig(t.context, { ...document, vips: [{ name: 'main', address: '192.0.2.100' }] }, '"1"')
  const overview = (await call(api, 'GET', '/status', { token })).body as ClusterOverview
  t.like(overview, { self: 'n1', revision: 2, leader: 'n1', quorum: true })
  t.like(overview.vips, [{ name: 'main', holder: 'n1' }])
  t.like(overview.pools, [{ name: 'web', up: 1 }])
  t.deepEqual(
    ((await call(api, 'GET', '/nodes', { token })).body as { id: string }[]).map(({ id }) => id),
    ['n1', 'n2', 'w'],
  )
  t.like((await call(api, 'GET', '/audit?limit=1', { token })).body, [
    { action: 'config.apply', actor: { name: 'olga', from: '127.0.0.1' }, revision: 2 },
  ])
})

test('a join token is shown once and only its hash is kept', async (t) => {
  const { api, node } = t.context
  const token = await t.context.token('administrator')
  const answer = await call(api, 'POST', '/nodes/tokens', { token, body: { role: 'witness', ttlMinutes: 5 } })
  t.is(answer.status, 201, answer.text)
  const made = answer.body as { token: string; role: string; expiresEpochMs: number }
  t.is(made.role, 'witness')
  const content = JSON.parse(Buffer.from(made.token.slice('haechi1.'.length), 'base64url').toString()) as {
    s: string
    a: string[]
  }
  t.deepEqual(content.a, ['192.0.2.1:7400', '192.0.2.2:7400'])
  t.false(JSON.stringify(node.commands).includes(content.s))
  problemOf(t, await call(api, 'POST', '/nodes/tokens', { token, body: { role: 'king' } }), 400, 'invalid-request')
  problemOf(
    t,
    await call(api, 'POST', '/nodes/tokens', { token, body: { role: 'node', ttlMinutes: 0 } }),
    400,
    'invalid-request',
  )
})

test('an administrator removes a node, and a removal that is not possible is refused', async (t) => {
  const { api, node } = t.context
  const operator = await t.context.token('operator')
  const administrator = await t.context.token('administrator')
  problemOf(t, await call(api, 'DELETE', '/nodes/nosuch', { token: administrator }), 404, 'not-found')
  t.is((await call(api, 'DELETE', '/nodes/n2', { token: administrator })).status, 204)
  t.deepEqual(node.removed, ['n2'])
  const audit = (await call(api, 'GET', '/audit?limit=1', { token: operator })).body
  t.like(audit, [{ action: 'node.remove', detail: 'n2', actor: { name: 'anna' } }])
})

test('the survivor of a pair can drop the other node permanently without a quorum', async (t) => {
  const { api, node } = t.context
  const administrator = await t.context.token('administrator')
  node.alone = true
  t.is((await call(api, 'DELETE', '/nodes/n2', { token: administrator })).status, 204)
  t.deepEqual(node.wentOn, ['anna: n2, without a majority: changes that only n2 had are lost'])
  t.deepEqual(node.removed, [])
  t.is((await call(api, 'DELETE', '/nodes/n1', { token: administrator })).status, 204)
  t.deepEqual(node.removed, ['n1'], 'itself it cannot remove like that')
})

test('metrics need a bearer token or Basic credentials', async (t) => {
  const { api } = t.context
  const none = await call(api, 'GET', '/metrics')
  problemOf(t, none, 401, 'not-signed-in')
  t.regex(none.headers.get('www-authenticate')!, /^Basic /)
  const withToken = await call(api, 'GET', '//metrics', { token: await t.context.token('viewer') })
  t.is(withToken.status, 200, withToken.text)
  t.regex(withToken.headers.get('content-type')!, /^text\/plain; version=0\.0\.4/)
  t.regex(withToken.text, /^haechi_consensus_term 3$/m)
  const basic = (text: string) => ({ headers: { authorization: `Basic ${Buffer.from(text).toString('base64')}` } })
  for (let index = 0; index < 20; index++)
    t.is((await call(api, 'GET', '/metrics', basic(`vera:${passwords.viewer}`))).status, 200)
  problemOf(t, await call(api, 'GET', '/metrics', basic('vera:wrong')), 401, 'wrong-credentials')
  problemOf(t, await call(api, 'GET', '/status', basic(`vera:${passwords.viewer}`)), 401, 'not-signed-in')
})

test('metrics: streamed; 503 while too many scrapes are open', async (t) => {
  const { api, node } = t.context
  const token = await t.context.token('viewer')
  const open = Array.from({ length: scrapeLimits.active + scrapeLimits.waiting }, () => node.scrapes.open([])!)
  const refused = await call(api, 'GET', '/metrics', { token })
  problemOf(t, refused, 503, 'overloaded')
  t.is(refused.headers.get('retry-after'), '1')
  for (const scrape of open) scrape.destroy()
  const page = await call(api, 'GET', '/metrics', { token })
  t.is(page.headers.get('transfer-encoding'), 'chunked')
  t.regex(page.text, /^haechi_fence_repairs_total \d+$/m)
  t.is((await call(api, 'HEAD', '/metrics', { token })).status, 200)
})

test('bug: overlong user names in Basic credentials are not stored', async (t) => {
  const name = 'x'.repeat(8000)
  // More attempts than the sign-in limit allows: they are not tracked, so none is delayed.
  for (let index = 0; index < 15; index++) {
    const answer = await call(t.context.api, 'GET', '/metrics', {
      headers: { authorization: `Basic ${Buffer.from(`${name}${index}:guess`).toString('base64')}` },
    })
    problemOf(t, answer, 401, 'wrong-credentials')
  }
})
