import test from 'ava'
import { coded, type Message } from '../../../../messages/message.ts'
import { healthMessages } from '../../../../messages/en/health.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument, Member, Pool } from '../../../config/schema/document.ts'
import { withIntent } from '../../../config/operational/intents.ts'
import { without } from '../../../config/values/fields.ts'
import { tryNewServers } from '../api-new-servers.ts'
import type { CanaryBody, EditBody } from '../api-schemas.ts'
import { setCanary } from './canary.ts'
import { converted, historyOf, outcomeOf, valid } from '../testing/drafts.ts'
import { SiteDraft } from './draft.ts'
import { editSite } from './edit.ts'
import { previousOf } from './previous.ts'
import { settingsOf } from './settings.ts'
import { expandedOf, revisionOf } from '../../../config/testing/revisions.ts'

interface Outcome {
  readonly draft: SiteDraft
  readonly document: ConfigurationDocument
  readonly warnings: string
}

const hosts: string[] = ['shop.test']
const store = { certificates: [], hostsOf: (): undefined => undefined }
const server = (number: number): string => `192.0.2.${number}:80`
const poolOf = (name: string, numbers: number[], fields: object = {}, member: object = {}): object => ({
  name,
  members: numbers.map((number) => ({ name: `m${number}`, address: `192.0.2.${number}`, port: 80, ...member })),
  ...fields,
})
const settings = { persistence: { type: 'cookie' }, healthCheck: { type: 'http', path: '/up' }, maxConnections: 50 }
const [blue, green] = [poolOf('blue', [1, 2], settings), poolOf('green', [3, 4])]
const main = { name: 'main', hosts, pool: 'blue' }
const slow = { name: 'slow', hosts, paths: ['/reports'], pool: 'blue', timeouts: { serverIdle: '5m' } }
const path = (name: string): object => ({ name, hosts, paths: [`/${name}`], pool: name })

const siteOf = (pools: object[], routes: object[] = [main]): ConfigurationDocument =>
  valid({ pools, listeners: [{ name: 'web', address: '127.0.0.1', port: 8080, routes }] })
const draftOf = (document: ConfigurationDocument): SiteDraft => SiteDraft.of(revisionOf(document), hosts[0]!, store)!
const textOf = (messages: readonly Message[]): string => messages.map(({ text }) => text).join('\n')

function changed(before: ConfigurationDocument, body: EditBody | CanaryBody): Outcome {
  const { draft, document } = outcomeOf(converted(before, hosts[0]!, store), hosts[0]!, store, (one) =>
    'percent' in body ? setCanary(one, body) : editSite(one, body),
  )
  return { draft, document, warnings: textOf(draft.out.warnings) }
}

const poolNamed = (document: ConfigurationDocument, name: string) =>
  expandedOf(document).pools.find((pool) => pool.name === name)!
const membersIn = (document: ConfigurationDocument, ...names: string[]): string[] =>
  (names.length === 0 ? ['blue'] : names)
    .map((name) => poolNamed(document, name))
    .map(({ members }) => members.map(({ address, state }) => address.slice(8) + (state === 'drain' ? '~' : '')).join())
const poolsIn = (document: ConfigurationDocument): string[] =>
  expandedOf(document).listeners[0]!.routes.map(
    ({ pool, pools }) => pool ?? pools!.map((one) => `${one.pool} ${one.weight}`).join(),
  )

test('paths with the old servers follow a move to addresses, and one with further servers is named', (t) => {
  const pools = [blue, poolOf('twin', [1, 2]), poolOf('admin', [1]), poolOf('mixed', [2, 7]), poolOf('api', [8])]
  const before = siteOf(pools, [...['twin', 'admin', 'mixed', 'api'].map(path), main])
  const { document, warnings } = changed(before, { servers: [3, 4].map(server) })
  t.deepEqual(membersIn(document, 'blue', 'twin', 'admin', 'mixed', 'api'), ['1~,2~,3,4', '3,4', '3,4', '2,7', '8'])
  t.deepEqual(warnings.match(/Route [\w-]+/g), ['Route shop-test-mixed'])
  t.deepEqual(membersIn(changed(before, { servers: [1, 4].map(server) }).document, 'blue', 'twin', 'admin'), [
    '1,2~,4',
    '1,4',
    '1',
  ])
})

test('new members inherit the settings that the old ones share, and the others are named', (t) => {
  const before = siteOf([poolOf('blue', [1, 2], {}, { maxConnections: 9, priority: 2 })])
  const { document, warnings } = changed(before, { servers: [server(3)] })
  t.like(poolNamed(document, 'blue').members, [{ maxConnections: 9, priority: undefined }])
  t.regex(warnings, /single old servers: priority\.$/)
})

test('old servers drain for 30 minutes by default, outlast other edits, and return in one step', (t) => {
  const before = siteOf([blue])
  t.regex(changed(before, { servers: [server(3)], drain: '0s' }).warnings, /lose their sessions/)
  const { document, warnings } = changed(before, { servers: [server(3)] })
  t.deepEqual([membersIn(document), warnings], [['1~,2~,3'], ''])
  t.is(Math.round((Date.parse(poolNamed(document, 'blue').members[0]!.disableAt!) - Date.now()) / 60_000), 30)
  t.deepEqual(settingsOf(draftOf(document)).servers, [server(3)])
  t.deepEqual(membersIn(changed(document, { servers: [3, 4].map(server) }).document), ['1~,2~,3,4'])
  t.deepEqual(membersIn(changed(document, { servers: [server(3)], drain: '0s' }).document), ['3'])
  t.deepEqual(membersIn(changed(document, { servers: [1, 2].map(server) }).document), ['1,2,3~'])
  t.deepEqual(
    changed(document, { servers: [1, 2].map(server), drain: '0s' }).document.pools,
    converted(before, hosts[0]!, store).pools,
  )
  t.throws(() => changed(before, { servers: [server(3)], drain: 'soon' }), { message: '/drain site.invalidDrain' })
})

test('a repeated list of servers does not enable one that is drained for maintenance', (t) => {
  const before = changed(siteOf([blue]), { servers: [server(1)], drain: '1h' }).document
  t.deepEqual(changed(before, { servers: [1, 2].map(server) }).document, before)
})

/** With the marks that the API gives to a move, or to a drain by an operator. */
const marked = (next: ConfigurationDocument, before: ConfigurationDocument, isMove: boolean): ConfigurationDocument =>
  withIntent(next, before, { kind: 'edit', author: 'kim', sinceEpochMs: 0, retiresServers: isMove })

const shop = valid({ sites: [{ name: 'blue', hosts, servers: [1, 2].map(server), persistence: { type: 'cookie' } }] })

function withFirstServer(before: ConfigurationDocument, state: object): ConfigurationDocument {
  const [site] = before.sites!
  const servers = site!.servers!.with(0, { ...without(site!.servers![0]!, 'disableAt'), ...state })
  return marked({ ...before, sites: [{ ...site!, servers }] }, before, false)
}

test('bug: servers that a move has drained serve again when they are entered, also all at once or after a disable', (t) => {
  const moved = marked(changed(shop, { servers: [server(3)], drain: '1h' }).document, shop, true)
  for (const before of [moved, withFirstServer(moved, { state: 'disabled' })]) {
    t.deepEqual(settingsOf(draftOf(before)).servers, [server(3)])
    const { members } = poolNamed(changed(before, { servers: [1, 2, 3].map(server) }).document, 'blue')
    t.deepEqual(new Set(members.map(({ state }) => state)), new Set(['enabled']))
    t.is(members.length, 3)
  }
})

test('a server that an operator has drained until a deadline stays listed and drained when another is added', (t) => {
  const before = withFirstServer(shop, { state: 'drain', disableAt: new Date(Date.now() + 60_000).toISOString() })
  t.deepEqual(settingsOf(draftOf(before)).servers, [1, 2].map(server))
  const { document, warnings } = changed(before, { servers: [1, 2, 3].map(server) })
  t.deepEqual(membersIn(document), ['1~,2,3'])
  t.regex(warnings, /stay drained or disabled: 192\.0\.2\.1:80/)
})

test('a move to a pool takes all paths along, and the pool inherits what it does not set', (t) => {
  const before = siteOf([blue, { ...green, maxConnections: 7 }, poolOf('twin', [1, 2])], [slow, path('twin'), main])
  const { document, warnings } = changed(before, { pool: 'green' })
  t.deepEqual(poolsIn(document), ['green', 'green', 'green'])
  t.like(poolNamed(document, 'green'), { ...settings, maxConnections: 7 })
  t.regex(warnings, /not carried over to pool green: maxConnections\.\nVisitors in pool blue lose/)
  t.throws(() => changed(before, { pool: 'green', drain: '1m' }), { message: '/drain site.drainNeedsServers' })
})

test('bug: a move keeps every setting of the old pool that does not name its servers', (t) => {
  const tuning = { abortOnClose: true, closeOnDown: true, connectionReuse: 'never', keepAlive: '5s' }
  const before = siteOf([{ ...blue, ...tuning, minimumMembers: 2 }, green], [main])
  const { document, warnings } = changed(before, { pool: 'green' })
  t.like(poolNamed(document, 'green'), { ...tuning, minimumMembers: undefined })
  t.regex(warnings, /not carried over to pool green: minimumMembers\./)
})

test("a move does not change another site's pool, and names what that pool lacks", (t) => {
  const before = siteOf([blue, green], [main, { name: 'blog', hosts: ['blog.test'], pool: 'green' }])
  const { document, warnings } = changed(before, { pool: 'green' })
  t.deepEqual(document.pools, converted(before, hosts[0]!, store).pools)
  t.regex(warnings, /not carried over.*persistence/)
})

test('a pool inherits TLS on the same ports, and is told of it on others', (t) => {
  const secure = poolOf('blue', [1], { tls: {} }, { port: 8443 })
  const moved = (port: number): Outcome =>
    changed(siteOf([secure, poolOf('green', [3], {}, { port })]), { pool: 'green' })
  t.not(poolNamed(moved(8443).document, 'green').tls, undefined)
  t.is(poolNamed(moved(80).document, 'green').tls, undefined)
  t.regex(moved(80).warnings, /not carried over.*tls/)
})

test('bug: a canary and its finish keep sticky sessions and the health path, and take a path with its own timeout along', (t) => {
  const started = changed(siteOf([blue, green], [slow, main]), { pool: 'green', percent: 10 })
  t.deepEqual([poolsIn(started.document), started.warnings], [['blue 90,green 10', 'blue 90,green 10'], ''])
  const pools = ['blue', 'green'].map((pool) => ({ pool, weight: 1 }))
  for (const before of [started.document, siteOf([blue, green], [slow, { name: 'main', hosts, pools }])]) {
    const { document } = changed(before, { pool: 'green', percent: 100, finish: true })
    t.deepEqual(poolsIn(document), ['green', 'green'])
    t.like(poolNamed(document, 'green'), settings)
  }
})

test('the finish of a canary on one path leaves the rest of the site', (t) => {
  const api = { name: 'api', hosts, paths: ['/api'], pools: [{ pool: 'blue' }, { pool: 'green' }] }
  const { document } = changed(siteOf([blue, green], [api, main]), { pool: 'green', percent: 100, finish: true })
  t.deepEqual(poolsIn(document), ['green', 'blue'])
})

test('a canary of addresses gets one copy of the main pool for all its steps', (t) => {
  const servers = [3, 4].map(server)
  const first = changed(siteOf([blue]), { servers, percent: 5 }).document
  t.like(poolNamed(first, 'shop-test-next'), settings)
  const ended = changed(first, { servers, percent: 0, finish: true }).document
  for (const before of [first, ended])
    t.deepEqual(poolsIn(changed(before, { servers, percent: 50 }).document), ['blue 50,shop-test-next 50'])
})

test('bug: a move is refused if no new server works, unless it is forced or only adds servers', async (t) => {
  const tryMember = async (_pool: Pool, { address }: Member) => ({
    success: address !== '192.0.2.9',
    durationMs: 1,
    ...coded('detail', healthMessages.connectionRefused()),
  })
  const trialOf = async (body: EditBody | CanaryBody): Promise<string> => {
    const { draft, document } = changed(siteOf([poolOf('blue', [1]), poolOf('dead', [9])]), body)
    const passed = await tryNewServers(draft, expandedOf(document), { tryMember })
    return draft.out.problems[0]?.field ?? `${passed.length} passed, ${draft.out.warnings.length} failed`
  }
  t.is(await trialOf({ servers: [server(9)] }), '/servers')
  t.is(await trialOf({ pool: 'dead' }), '/pool')
  t.is(await trialOf({ pool: 'dead', percent: 1 }), '/pool')
  t.is(await trialOf({ servers: [server(9)], force: true }), '0 passed, 1 failed')
  t.is(await trialOf({ servers: [1, 9].map(server) }), '0 passed, 1 failed')
  t.is(await trialOf({ servers: [3, 9].map(server) }), '1 passed, 1 failed')
})

test('the way back is the pool or the servers before the last move, also after a canary', (t) => {
  const previousAfter = (...bodies: (EditBody | CanaryBody)[]): unknown => {
    const documents = [siteOf([blue, green])]
    for (const body of bodies) documents.push(changed(documents.at(-1)!, body).document)
    const history = historyOf(documents)
    return atOnce(previousOf(history, draftOf(documents.at(-1)!)))
  }
  const servers = [1, 2].map(server)
  t.is(previousAfter({ sticky: 'none' }), undefined)
  t.deepEqual(previousAfter({ servers: [server(5)], drain: '1m' }, { healthPath: '/ok' }), { servers })
  t.deepEqual(previousAfter({ pool: 'green', percent: 5 }, { pool: 'green', percent: 100, finish: true }), {
    pool: 'blue',
    servers,
  })
})

test('a step changes the canary of a path, and its finish is refused', (t) => {
  const paths = [{ path: '/v2', servers: [server(2)], canary: { servers: [server(3)], percent: 10 } }]
  const before = valid({ sites: [{ name: 'shop', hosts, servers: [server(1)], paths }] })
  const { pool } = expandedOf(before).listeners[0]!.routes[0]!.pools![1]!
  t.like(changed(before, { pool, percent: 50 }).document.sites, [
    { canary: undefined, paths: [{ canary: { percent: 50 } }] },
  ])
  t.throws(() => changed(before, { pool, percent: 100, finish: true }), { message: '/pool site.canaryOfPath' })
})

test('a pool that a path of the site uses already inherits in a move, like an unused one', (t) => {
  const before = valid({ pools: [blue, green], sites: [{ ...main, paths: [{ path: '/next', pool: 'green' }] }] })
  t.like(poolNamed(changed(before, { pool: 'green' }).document, 'green'), settings)
})
