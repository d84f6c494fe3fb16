/** Grants through the API and the CLI: what they cover, and what happens when objects and holders change. */
import type { Terminal } from '../../../cli/core/terminal.ts'
import { runCli } from '../../../cli/program.ts'
import { ClusterState } from '../../../state/machine/state.ts'
import { watchLimits } from '../../../state/watches.ts'
import { pool, problemOf, test } from '../../testing/api.ts'
import { passwords } from '../../testing/node.ts'
import { type Edit, poolIn, prepareTeam, raiseWeight, routeIn, shiftCanary } from '../../testing/team.ts'
import { WatchRunner } from '../../../changes/watch-runner.ts'
import { RequestSamples } from '../../../changes/review/sample/service.ts'
import { recorded } from '../../../changes/review/testing/requests.ts'

const actor = { name: 'system', from: '', node: 'n1' }
const setRoute =
  (name: string, fields: object): Edit =>
  (next) =>
    Object.assign(routeIn(next, name), fields)
const setPool =
  (name: string, fields: object): Edit =>
  (next) =>
    Object.assign(poolIn(next, name), fields)

test('each right allows only its own fields', async (t) => {
  const { team, grant } = await prepareTeam(t.context)
  const edits: [string, Edit][] = [
    ['members', (next) => (poolIn(next, 'shop').members[0]!.state = 'drain')],
    ['members', raiseWeight('jobs')],
    ['maintenance', setPool('shop', { maintenance: { enabled: true } })],
    ['maintenance', setRoute('shop', { maintenance: { allow: ['192.0.2.1'] } })],
    ['canary', shiftCanary('shop')],
  ]
  for (const held of ['members', 'maintenance', 'canary', 'purge']) {
    t.is((await grant({ rights: [held], pools: held === 'members' ? ['jobs'] : [] })).status, 200)
    for (const [needed, edit] of edits)
      t.is(
        (await team.change(edit, 'dryRun=true&accept=all')).status,
        held === needed ? 200 : 403,
        `${held} for ${needed}`,
      )
    t.is(
      (await team.send('POST', '/cache/purge', { urls: ['http://shop.test/'] })).status,
      held === 'purge' ? 200 : 403,
    )
  }
})

test('any other difference refuses the whole change, and is named', async (t) => {
  const { admin, team, state, edited } = await prepareTeam(t.context)
  const edits: [string, Edit][] = [
    ['pools/shop/members/a/port', (next) => (poolIn(next, 'shop').members[0]!.port = 81)],
    ['pools/shop/members', setPool('shop', { members: [] })],
    ['pools/shop/balance', setPool('shop', { balance: 'least-connections' })],
    ['pools', setPool('jobs', { name: 'tasks' })],
    ['listeners/front/port', (next) => (next.listeners[0]!.port = 81)],
    ['listeners/front/routes', (next) => next.listeners[0]!.routes.reverse()],
    ['listeners/front/routes/blog/hosts', setRoute('blog', { hosts: ['shop.test'] })],
    ['listeners/front/routes/shop/pools', (next) => (routeIn(next, 'shop').pools![1]!.pool = 'blog')],
    ['listeners/front/routes/shop/enabled', setRoute('shop', { enabled: false })],
    ['listeners/front/maintenance', (next) => Object.assign(next.listeners[0]!, { maintenance: {} })],
    ['servers', (next) => (next.servers = [{ address: '192.0.2.10', state: 'drain' }])],
    ['accessLists', (next) => (next.accessLists = [{ name: 'all', prefixes: ['192.0.2.0/24'] }])],
  ]
  for (const [path, edit] of edits) {
    const { detail } = problemOf(
      t,
      await team.change((next) => [raiseWeight('shop')(next), edit(next)]),
      403,
      'forbidden',
    )
    t.true(detail.includes(` ${path} needs`), detail)
  }
  t.is((await team.send('PUT', '/config', edited(raiseWeight('shop')), { 'haechi-manager': 'git' })).status, 403)
  t.is(state.revision, 2)
  t.is((await admin.send('POST', '/sites/shop.test/adopt')).status, 200)
  t.is((await team.send('PUT', '/sites/shop.test/canary', { pool: 'blog', percent: 5 })).status, 403)
  t.is(state.revision, 3)
})

test('a pool or route that also serves others is covered only when all of it is granted', async (t) => {
  const { admin, team, grant } = await prepareTeam(t.context)
  t.regex((await grant()).text, /Pool images is also used/)
  t.is(await team.weigh('images'), 403)
  await grant({ pools: ['images'] })
  t.is(await team.weigh('images'), 200)
  const sharings: Edit[] = [
    (next) => (next.listeners[0]!.pool = 'shop'),
    setRoute('blog', { mirror: { pool: 'shop' } }),
    setRoute('shop', { match: { hostRegex: '^store' } }),
    setRoute('shop', { hosts: [] }),
  ]
  for (const edit of sharings) {
    t.is((await admin.change(edit, 'accept=all')).status, 200)
    t.is(await team.weigh('shop'), 403)
    await admin.send('POST', '/config/rollback?accept=all', { toRevision: 2 })
  }
  await admin.change(setRoute('shop', { hosts: ['shop.test', 'www.shop.test'] }))
  t.regex((await grant()).text, /shares a route with other hosts \(www.shop.test\)/)
  t.regex((await team.change(shiftCanary('shop'))).text, /on site www.shop.test/)
  await grant({ sites: ['shop.test', 'WWW.shop.test'] })
  t.is((await team.change(shiftCanary('shop'))).status, 200)
})

test('a purge is limited to the URLs of granted sites, and a wildcard excludes more specific sites', async (t) => {
  const { admin, team, grant } = await prepareTeam(t.context)
  const purge = async (body: object) => (await team.send('POST', '/cache/purge', body)).status
  const urls = ['https://SHOP.test:8443/a']
  t.is(await purge({ urls }), 200)
  for (const body of [{ all: true }, { urls, tags: ['a'] }, { urls, prefixes: ['http://shop.test.example'] }])
    t.is(await purge(body), 403)
  await admin.change(setRoute('blog', { hosts: ['*.test'] }))
  await grant({ sites: ['*.test'] })
  t.deepEqual([await purge({ urls: ['http://any.test/'] }), await purge({ urls })], [200, 403])
})

test('a new user, token or pool with an old name has no grant', async (t) => {
  const { admin, team, grant, newToken, callerOf, state } = await prepareTeam(t.context)
  await grant({ users: ['vera'] })
  await admin.change(setPool('jobs', { name: 'tasks' }))
  await admin.send('PUT', '/pools/jobs', { members: pool.members })
  t.deepEqual([await team.weigh('jobs'), await team.weigh('tasks')], [403, 403])
  t.regex((await admin.send('GET', '/grants')).text, /Pool jobs was removed or renamed/)
  t.deepEqual(ClusterState.restore(state.snapshot()).grants, state.grants)
  t.is((await team.send('DELETE', `/tokens/${team.id}`)).status, 204)
  t.is(await (await newToken('team')).weigh('shop'), 403)
  await admin.send('DELETE', '/users/vera')
  await admin.send('PUT', '/users/vera', { role: 'viewer', password: passwords.viewer, mustChangePassword: false })
  t.is(await callerOf(await t.context.token('viewer')).weigh('shop'), 403)
})

test("a token loses its owner's rights with the owner, and an older or read-only one never has them", async (t) => {
  const { grant, newToken, callerOf, state } = await prepareTeam(t.context)
  const user = 'vera'
  const [session, older] = [callerOf(await t.context.token('viewer')), await newToken('older', { user })]
  await grant({ users: [user] })
  const [newer, reader] = [await newToken('newer', { user }), await newToken('reader', { user, readOnly: true })]
  const statuses = () =>
    Promise.all(
      [session, newer, older, reader].map(
        async ({ change }) => (await change(raiseWeight('shop'), 'dryRun=true')).status,
      ),
    )
  t.deepEqual(await statuses(), [200, 200, 403, 403])
  t.is(ClusterState.restore(state.snapshot()).hash(), state.hash())
  await grant()
  t.deepEqual(await statuses(), [403, 403, 403, 403])
})

test("a viewer's token cannot revoke a token of its owner that has a higher role", async (t) => {
  const { newToken } = await prepareTeam(t.context)
  const [low, high] = [await newToken('low'), await newToken('high', { role: 'operator' })]
  t.is((await low.send('DELETE', `/tokens/${high.id}`)).status, 403)
  t.is((await high.send('DELETE', `/tokens/${low.id}`)).status, 204)
})

test('a follower that has not applied a revocation yet refuses the change and the purge', async (t) => {
  const { node } = t.context
  const { team, grant } = await prepareTeam(t.context)
  const { barrier } = node
  const purge = async () => (await team.send('POST', '/cache/purge', { urls: ['http://shop.test/'] })).status
  for (const send of [() => team.weigh('shop'), purge]) {
    node.barrier = barrier
    t.is((await grant()).status, 200)
    node.barrier = () => node.submit({ kind: 'grant-delete', actor, name: 'shop' }).then(barrier)
    t.is(await send(), 403)
  }
})

test("a team's watched change is rolled back after a revocation, and operators keep their watches", async (t) => {
  const { node } = t.context
  const { admin, team, state } = await prepareTeam(t.context)
  t.is((await team.change(shiftCanary('shop'), 'guard=30s&confirmWithin=1m')).status, 200)
  const watched = async (caller: typeof admin) => (await caller.change(raiseWeight('shop'), 'confirmWithin=1h')).status
  for (let open = 1; open < watchLimits.open / 2; open++) t.is(await watched(team), 200)
  t.deepEqual([await watched(team), await watched(admin)], [400, 200])
  t.is((await team.send('POST', `/config/watches/${state.revision}/confirm`)).status, 403)
  await admin.send('DELETE', '/grants/shop')
  await node.submit({ kind: 'watch-progress', actor, revision: 3, elapsedMs: 60_000 })
  await new WatchRunner(node, () => undefined).tick()
  t.is(routeIn(state.document, 'shop').pools![1]!.weight, 50)
})

test("the effects of a team's change show no recorded requests", async (t) => {
  const { admin, team } = await prepareTeam(t.context)
  t.context.node.services
    .get(RequestSamples)
    .add(recorded(100, 'GET /private', { listener: 'front', host: 'shop.test' }))
  const close = setPool('shop', { maintenance: { enabled: true } })
  t.regex((await admin.change(close, 'dryRun=true')).text, /private/)
  const { text } = await team.change(close, 'dryRun=true')
  t.regex(text, /requests-refused/)
  t.notRegex(text, /private/)
})

test('a grant that cannot work is refused or gets a warning', async (t) => {
  const { grant, newToken } = await prepareTeam(t.context)
  for (const key of ['rights', 'sites', 'pools', 'users', 'tokens'])
    t.like(problemOf(t, await grant({ [key]: ['*'] }), 400, 'invalid-request').problems, [{ field: `/${key}/0` }])
  t.regex((await grant({ sites: [] })).text, /needs at least one site/)
  t.regex((await grant({ rights: ['purge'] })).text, /apply to pools/)
  await newToken('metrics', { topics: ['metrics'] })
  t.like((await grant({ users: ['olga'], groups: ['shop'], tokens: ['anna/metrics'] })).body, {
    warnings: [{ field: '/users/0' }, { field: '/groups' }, { field: '/tokens/0' }],
  })
  const confined = await newToken('users', { role: 'administrator', topics: ['users'] })
  t.is((await confined.send('PUT', '/grants/own', { rights: ['members'], pools: ['web'] })).status, 403)
})

test('the CLI manages a grant, and a team weights a member and undoes it', async (t) => {
  const { api, directory } = t.context
  const { admin, team, state } = await prepareTeam(t.context)
  const haechi = async ({ bearer }: typeof admin, line: string): Promise<string> => {
    let text = ''
    const out = (more: string): void => void (text += more)
    const env = { HOME: directory, HAECHI_SERVER: api.url, HAECHI_TOKEN: bearer }
    return `${await runCli(line.split(' '), { out, err: out, env, cwd: directory } as unknown as Terminal)} ${text}`
  }
  await haechi(admin, 'grant set blog --right members,purge --site blog.test --api-token anna/team --group cn=a,dc=b')
  t.regex(await haechi(admin, 'grant list'), /^0 blog\n +rights +members, purge\n[^]*groups +cn=a,dc=b\n/)
  t.regex(await haechi(team, 'grant mine'), /members +blog.test, shop.test +jobs, images, blog/)
  t.regex(await haechi(team, 'member weight blog/a 7'), /^0 /)
  t.is(poolIn(state.document, 'blog').members[0]!.weight, 7)
  t.regex(await haechi(team, 'config undo --yes'), /^0 /)
  t.is(poolIn(state.document, 'blog').members[0]!.weight, 1)
  t.regex(await haechi(team, 'site maintenance shop.test on'), /^0 /)
  t.truthy(state.document.sites?.find(({ hosts }) => hosts.includes('shop.test'))?.maintenance)
  t.regex(await haechi(admin, 'grant remove blog'), /^0 /)
  t.regex(await haechi(team, 'member drain blog/a'), /no grant with the right "members" on pool blog/)
})
