/** Parts that take over another site's objects, and parts that are applied as a complete file. No request is sampled. */
import { call, problemOf, test } from '../../api/testing/api.ts'
import { commandsOn } from '../testing/commands.ts'

const pool = (name: string, ...servers: string[]) => ({
  name,
  members: servers.map((server, at) => {
    const [host, port = 80] = server.split(':')
    return { name: `s${at}`, address: `192.0.2.${host}`, port: Number(port) }
  }),
})
const listener = (name: string, port: number, more: object) => ({ name, address: '127.0.0.1', port, ...more })
const route = (name: string, target = name) => ({ name, hosts: [`${name}.example`], pool: target })
const partOf = (name: string, port: number, target: string, ...servers: string[]) => ({
  pools: [pool(target, ...servers)],
  listeners: [listener(name, port, { pool: target })],
})
const imported = (part: object) => ({ ...part, 'x-haechi-part': 'add' })
const shop = partOf('shop', 81, 'web', '1', '2')
const guarded = (name: string, port: number, ...prefixes: string[]) => ({
  accessLists: [{ name: 'office', prefixes }],
  pools: [pool(name, String(port))],
  listeners: [listener(name, port, { pool: name, allow: ['office'] })],
})
const hosting = (name: string, server: string) => ({
  pools: [pool(name, server)],
  listeners: [listener('https', 81, { routes: [route(name)] })],
})

const parts: [title: string, active: object, part: object, taken: string][] = [
  ['another site with the same pool name', shop, partOf('payroll', 82, 'web', '1:81'), 'pools/web'],
  ['another site with the same listener name', shop, partOf('shop', 82, 'app', '3'), 'listeners/shop'],
  ['another team’s routes on the same listener', hosting('shop', '1'), hosting('payroll', '2'), 'listeners/https'],
  ['an import with the same listener and port', shop, imported(partOf('shop', 81, 'app', '3')), 'listeners/shop'],
  ['an import with the same names throughout', shop, imported(partOf('shop', 81, 'web', '3')), 'pools/web'],
  [
    'another site with the same list name',
    guarded('shop', 81, '10.0.0.0/8'),
    guarded('payroll', 82, '172.16.0.0/12'),
    'accessLists/office',
  ],
  ['new servers for a pool', shop, { pools: [pool('web', '3', '4')] }, ''],
  ['new servers for its own site', shop, partOf('shop', 81, 'web', '3'), ''],
  ['a new pool for its own site', shop, partOf('shop', 81, 'green', '3'), ''],
  ['another port for its own site', shop, partOf('shop', 82, 'web', '1', '2'), ''],
  ['a second listener and a third server', shop, partOf('second', 82, 'web', '1', '2', '3'), ''],
  ['an import with one other server', shop, imported(partOf('shop', 81, 'web', '1', '3')), ''],
  ['an import with other server ports', shop, imported(partOf('shop', 81, 'web', '1:81', '2:81')), ''],
  [
    'a second listener and a longer list',
    guarded('shop', 81, '10.0.0.0/8'),
    guarded('payroll', 82, '10.0.0.0/8', '172.16.0.0/12'),
    '',
  ],
]
test('a part is refused if it takes over an object of the same name, but may edit its own', async (t) => {
  const { apply, reset } = await commandsOn(t.context, shop)
  for (const [title, active, part, taken] of parts) {
    await reset(active)
    const { code, text } = await apply(part, '--part')
    t.deepEqual([code, /The part replaces (\S+)/.exec(text)?.[1] ?? ''], [taken === '' ? 0 : 1, taken], title)
  }
})

test('a manager may replace its own objects, but not all servers of another manager', async (t) => {
  const { apply } = await commandsOn(t.context, {})
  await apply(shop, '--part --manager shop')
  t.deepEqual((await apply({ pools: [pool('web', '3')] }, '--part --manager payroll')).kinds, ['object-taken'])
  t.like(await apply(imported(partOf('shop', 82, 'web', '3')), '--part --manager shop'), { code: 0 })
})

test('the API refuses a takeover by a part, and the removal of most sites by a complete document', async (t) => {
  const { api, node, token } = t.context
  await commandsOn(t.context, shop)
  const options = { token: await token('operator'), headers: { 'if-match': `"${node.state().revision}"` } }
  const send = (method: string, body: object, query = '') =>
    call(api, method, `/config${query}`, { ...options, body: { haechi: 1, ...body } })
  const refusal = async (method: string, body: object) => problemOf(t, await send(method, body), 409, 'hard-effects')
  const body = imported(partOf('shop', 81, 'web', '3'))
  t.like(await refusal('PUT', partOf('payroll', 82, 'web', '3')), { effects: [{ kind: 'sites-removed' }] })
  for (const path of ['/validate', `/schedules?dueEpochMs=${Date.now() + 3_600_000}`])
    t.like((await send('POST', partOf('payroll', 82, 'web', '3'), path)).body, { effects: [{ kind: 'sites-removed' }] })
  const { effects } = await refusal('PATCH', body)
  t.like(effects, [{ kind: 'object-taken', object: 'pools/web' }])
  t.is((await send('PATCH', body, `?accept=${effects[0].id}`)).status, 200)
})

const sites = (...names: string[]) => ({
  pools: names.map((name) => pool(name, String(name.charCodeAt(0)))),
  listeners: [80, 81].map((port) => listener(`l${port}`, port, { routes: names.map((name) => route(name)) })),
})
const files: [title: string, active: object, file: object, isRefused: boolean][] = [
  ['one of three sites', sites('a', 'b', 'c'), sites('a'), true],
  ['a new site in place of the only one', sites('a'), sites('b'), true],
  ['only a pool', sites('a'), { pools: sites('a').pools }, true],
  ['nothing, in place of two sites', sites('a', 'b'), {}, true],
  ['two of three sites', sites('a', 'b', 'c'), sites('a', 'b'), false],
  ['one of two sites', sites('a', 'b'), sites('a'), false],
  ['nothing, in place of one site', sites('a'), {}, false],
  ['the same servers under other hosts', sites('a', 'b'), sites('aa', 'bb'), false],
  ['the same servers on another port', shop, partOf('shop', 82, 'web', '1', '2'), false],
  ['other servers on the same port', shop, partOf('shop', 81, 'web', '3'), false],
]
test('a complete file is refused if it removes most sites, but may remove one', async (t) => {
  const { apply, reset } = await commandsOn(t.context, shop)
  for (const [title, active, file, isRefused] of files) {
    await reset(active)
    // The test node reports open connections on every listener.
    const kinds = (await apply(file)).kinds.filter((kind) => kind !== 'listener-closed')
    t.deepEqual(kinds, isRefused ? ['sites-removed'] : [], title)
  }
})

test('a part may prune most sites, and a rollback may remove them', async (t) => {
  const { apply, cli, reset } = await commandsOn(t.context, sites('a'))
  const { revision } = t.context.node.state()
  await reset(sites('a', 'b', 'c'))
  t.like(await apply(sites('a'), `--part --prune b,c --expect-revision ${revision + 1}`), { code: 0 })
  await reset(sites('a', 'b', 'c'))
  t.like(await cli(`config rollback ${revision} --yes`), { code: 0 })
})
