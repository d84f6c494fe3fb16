/** What an operator sets by command outlasts every other writer. Through the CLI and the API. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { call, problemOf, test, type World } from '../api/testing/api.ts'
import { runCli } from '../cli/program.ts'
import { maintenanceScopeOf } from '../config/filters/maintenance.ts'
import { commandLevel } from '../state/level.ts'
import { Scheduler } from './scheduler.ts'

const actor = { name: 'system', from: '', node: 'n1' }
const members = ['a', 'b', 'c'].map((name, at) => ({ name, address: `192.0.2.${10 + at}`, port: 8080 }))
const routes = [{ name: 'shop', hosts: ['shop.test'], pool: 'web' }]
const fileWith = (pool: object = {}) => ({
  haechi: 1,
  pools: [{ name: 'web', members, ...pool }],
  listeners: [{ name: 'front', address: '127.0.0.1', port: 8080, routes }],
})
const firstMember = (fields: object) => fileWith({ members: members.with(0, { ...members[0]!, ...fields }) })

async function prepare({ node, api, directory, ...world }: World) {
  const token = await world.token('administrator')
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  const run = async (line: string, file?: object): Promise<string> => {
    if (file !== undefined) writeFileSync(join(directory, 'c.json'), JSON.stringify(file))
    let text = ''
    const out = (more: string): void => void (text += more)
    const env = { HOME: directory, HAECHI_SERVER: api.url, HAECHI_TOKEN: token }
    return `${await runCli(line.split(' '), { out, err: out, env, cwd: directory })} ${text}`
  }
  const haechi = async (line: string, file?: object): Promise<string> => {
    const output = await run(line, file)
    if (!output.startsWith('0 ')) throw new Error(`${line}: ${output}`)
    return output.slice(2)
  }
  const apply = (file: object, options = ''): Promise<string> => haechi(`config apply -f c.json --yes${options}`, file)
  await apply(fileWith())
  return {
    run,
    haechi,
    apply,
    send: (method: string, path: string, body?: unknown, headers = {}) =>
      call(api, method, path, {
        body,
        token,
        headers: { 'haechi-base-revision': String(node.state().revision), ...headers },
      }),
    states: () => node.state().document.pools[0]!.members.map(({ state }) => state),
    marks: () => (node.state().document.operationalState ?? []).map(({ name }) => name),
  }
}

test('drains and a maintenance outlast files, parts, a schedule, a rollback and a restore, and are no drift', async (t) => {
  const { node, api, directory, token } = t.context
  const { haechi, apply, send, states, marks } = await prepare(t.context)
  const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey
  writeFileSync(join(directory, 'ca.key'), key.export({ type: 'pkcs8', format: 'pem' }))
  const passphrase = 'correct horse battery'
  const saved = await fetch(`${api.url}/api/v1/backup`, {
    method: 'POST',
    body: JSON.stringify({ passphrase }),
    headers: { 'content-type': 'application/json', authorization: `Bearer ${await token('administrator')}` },
  })
  const backup = Buffer.from(await saved.arrayBuffer()).toString('base64')
  const [first, exported] = [node.state().revision, await haechi('config export')]
  const dueEpochMs = Date.now() + 3_600_000
  t.is((await send('POST', `/config/schedules?dueEpochMs=${dueEpochMs}`, firstMember({ weight: 9 }))).status, 201)
  for (const command of ['member drain web/a', 'server disable 192.0.2.11', 'site maintenance shop.test on --yes'])
    await haechi(`${command} --accept-effect all`)
  const all = ['pools/web/members/a/state', 'servers/192.0.2.11/state', 'sites/shop-test/maintenance']
  t.is(await haechi('config export'), exported)
  t.is(await haechi('config diff -f c.json --exit-code', fileWith()), 'No difference.\n')
  t.regex(await haechi('status'), /Operational state\n(.*\n){2} {2}pools\/web\/members\/a: drained, by anna at 20/)

  const writers = {
    schedule: () => new Scheduler(node, () => undefined).tick(dueEpochMs),
    file: () => apply(fileWith({ retries: 1 }), ' --manager git'),
    part: () => apply({ pools: fileWith({ retries: 3 }).pools }, ' --part'),
    put: () => send('PUT', '/config', fileWith({ retries: 4 })),
    patch: () => send('PATCH', '/config', { pools: fileWith({ retries: 5 }).pools }),
    rollback: () => haechi(`config rollback ${first} --yes`),
    object: () => send('PUT', '/pools/web', fileWith({ retries: 6 }).pools[0]),
    restore: () => send('POST', '/restore', { backup, passphrase }),
  }
  for (const [name, write] of Object.entries(writers)) {
    const { revision } = node.state()
    await write()
    const { servers, sites } = node.state().document
    t.is(node.state().revision, revision + 1, name)
    t.deepEqual(
      [marks(), states()[0], servers![0]!.state, sites![0]!.maintenance],
      [all, 'drain', 'disabled', { allow: [] }],
      name,
    )
  }
  t.regex(await haechi(`config rollback ${first} --yes`), /^Nothing to change/)
  for (const command of ['member enable web/a', 'server enable 192.0.2.11', 'site maintenance shop.test off --yes'])
    await haechi(command)
  t.deepEqual(node.state().document, node.state().findRevision(first)!.document)
})

test("bug: a part can add a policy for a site in an operator's maintenance, which continues", async (t) => {
  const { node } = t.context
  const { haechi, apply, send, marks } = await prepare(t.context)
  const policy = { name: 'shop', hosts: ['shop.test'], maxRequestBodyBytes: 1000 }
  const writers = {
    command: () => apply({ sites: [policy] }, ' --part'),
    patch: () => send('PATCH', '/config', { sites: [policy] }),
  }
  for (const [name, write] of Object.entries(writers)) {
    await haechi('site maintenance shop.test on --yes --accept-effect all')
    await write()
    t.deepEqual(node.state().document.sites, [{ ...policy, maintenance: { allow: [] } }], name)
    t.deepEqual(marks(), ['sites/shop/maintenance'], name)
    await haechi('site maintenance shop.test off --yes')
    t.deepEqual(node.state().document.sites, [policy], name)
    await apply(fileWith(), ' --accept-effect all')
  }
})

const names = ['shop.test', 'www.shop.test']
const withListeners = (sites?: object[], listeners = ['front', 'back'], hosts = names) => ({
  ...fileWith(),
  listeners: listeners.map((name, at) => ({
    name,
    address: '127.0.0.1',
    port: 8080 + at,
    routes: [{ name: 'shop', hosts, pool: 'web' }],
  })),
  sites,
})
const policy = (fields: object = {}) => ({ name: 'shop', hosts: names, description: 'The shop', ...fields })
const opensHost = /^1 .*Visitors would reach www.shop.test during an operator's maintenance.*--accept-effect/s

async function closedSite(world: World, sites?: object[]) {
  const tools = await prepare(world)
  await tools.apply(withListeners(sites), ' --accept-effect all')
  await tools.haechi('site maintenance shop.test on --yes --accept-effect all')
  const writers = (next: object[]) => [
    () => tools.run('config apply -f c.json --yes', withListeners(next)),
    () => tools.run('config apply -f c.json --yes --part', { sites: next }),
  ]
  const closed = () => [...maintenanceScopeOf(world.node.state().document).sites]
  return { ...tools, writers, closed }
}

for (const [title, before, after, refusal] of [
  ['a new entry for one listener', undefined, [policy({ listeners: ['front'] })], opensHost],
  ['an entry that loses a listener', [policy()], [policy({ listeners: ['front'] })], opensHost],
  ['an entry that loses a host', [policy()], [policy({ hosts: [names[0]] })], opensHost],
  [
    'a new entry for one host',
    undefined,
    [policy({ hosts: [names[0]] })],
    /^1 .*`haechi site maintenance shop.test off`/s,
  ],
] as const) {
  test(`bug: ${title} does not end a part of an operator's maintenance unnoticed`, async (t) => {
    const { haechi, writers, closed } = await closedSite(t.context, before)
    for (const write of writers(after)) t.regex(await write(), refusal)
    t.deepEqual(closed(), names)
    await haechi('site maintenance shop.test off --yes')
    for (const write of writers(after)) t.regex(await write(), /^0 /)
  })
}

test('an entry may name all listeners of a site in maintenance, and lose a host with its routes', async (t) => {
  const { apply, closed } = await closedSite(t.context)
  await apply({ sites: [policy({ listeners: ['front', 'back'] })] }, ' --part')
  t.deepEqual(closed(), names)
  await apply(withListeners([policy({ hosts: [names[0]] })], undefined, [names[0]]))
  t.deepEqual(closed(), [names[0]])
})

test("bug: an operator's maintenance follows the renamed listeners of an entry that a file drops", async (t) => {
  const { apply, closed } = await closedSite(t.context, [policy({ listeners: ['front', 'back'] })])
  await apply(withListeners(undefined, ['public', 'private']), ' --accept-effect all')
  t.deepEqual(closed(), names)
})

test('a file ends a drain by `state: enabled`, and its own drain by omitting it', async (t) => {
  const { haechi, apply, states, marks } = await prepare(t.context)
  await haechi('member drain web/a')
  await haechi('member drain web/b')
  t.regex(await apply(firstMember({ state: 'enabled' })), /web\/a is drained/)
  t.deepEqual(states(), ['enabled', 'drain', 'enabled'])
  await apply(firstMember({ state: 'drain' }))
  t.deepEqual(marks(), ['pools/web/members/b/state'])
  await apply(fileWith())
  t.deepEqual(states(), ['enabled', 'drain', 'enabled'])
})

test('bug: a file saved with all defaults, as JSON or from the console ends no later drain', async (t) => {
  const { haechi, send, states } = await prepare(t.context)
  const saved = {
    'full.yaml': await haechi('config get --full'),
    'saved.json': await haechi('config get -o json'),
    'console.yaml': (await send('GET', '/config', undefined, { accept: 'application/yaml' })).text,
  }
  await haechi('member drain web/a')
  for (const [name, text] of Object.entries(saved)) {
    t.regex(text, /weight"?: 1/, name)
    writeFileSync(join(t.context.directory, name), text)
    t.regex(await haechi(`config apply -f ${name} --yes`), /Nothing to change/, name)
    t.deepEqual(states(), ['drain', 'enabled', 'enabled'], name)
  }
})

test('an undo ends the drain of its revision, and brings back the one that it had ended', async (t) => {
  const { haechi, apply, states, marks } = await prepare(t.context)
  await haechi('member drain web/a')
  await apply(fileWith({ retries: 1 }), ' --manager git')
  await haechi('config undo --yes')
  t.deepEqual([states()[0], marks()], ['enabled', []])
  await haechi('config undo --yes')
  await haechi('config undo --manager git --yes')
  t.deepEqual([states()[0], marks()], ['drain', ['pools/web/members/a/state']])
})

test('a drain during an apply is no conflict, and stays', async (t) => {
  const { node } = t.context
  const { haechi, send, states } = await prepare(t.context)
  const { revision, document } = node.state()
  await haechi('member drain web/a')
  const complete = { ...document, pools: [{ ...document.pools[0], retries: 7 }] }
  t.is((await send('PUT', '/config', complete, { 'haechi-base-revision': `${revision};whole` })).status, 200)
  t.is(states()[0], 'drain')
  const outdated = await send('PUT', '/pools/web', complete.pools[0], { 'haechi-base-revision': `${revision}` })
  t.regex(problemOf(t, outdated, 412, 'revision-conflict').detail, /pools\/web/)
})

test('parallel commands for different members of a pool all succeed', async (t) => {
  const { haechi, states } = await prepare(t.context)
  const names = ['d', 'e', 'f', 'g']
  await Promise.all(names.map((name, at) => haechi(`member add web/${name} 192.0.2.${20 + at}:80`)))
  await Promise.all([...names.map((name) => haechi(`member drain web/${name}`)), haechi('member weight web/a 5')])
  t.deepEqual(states().slice(3), ['drain', 'drain', 'drain', 'drain'])
})

test('of parallel drains that would empty a pool, the last one is refused', async (t) => {
  const { run, states } = await prepare(t.context)
  const outputs = await Promise.all(members.map(({ name }) => run(`member drain web/${name}`)))
  t.like(
    outputs.filter((one) => !one.startsWith('0 ')).map((one) => /pool-empty/.test(one)),
    [true, undefined],
  )
  t.deepEqual(states().sort(), ['drain', 'drain', 'enabled'])
})

test('enable --wait returns when the member is up, and fails if it is not or cannot be', async (t) => {
  const { node } = t.context
  const { run, haechi } = await prepare(t.context)
  await haechi('member drain web/a')
  await haechi('server drain 192.0.2.10')
  const overview = node.overview.bind(node)
  let health = 'checking'
  node.overview = (history) => {
    const view = overview(history)
    const nodes = view.nodes.filter(({ self }) => self)
    return {
      ...view,
      nodes,
      pools: view.pools.map((pool) => ({ ...pool, members: pool.members.map((one) => ({ ...one, health })) })),
    }
  }
  t.regex(await run('member enable web/a --wait'), /^1 .*web\/a cannot enter service/s)
  t.regex(await run('server enable 192.0.2.10 --timeout 1ms'), /^1 .*not in service after 1ms: web\/a is checking/s)
  health = 'up'
  t.regex(await haechi('server enable 192.0.2.10 --wait'), /is enabled, and is in service/)
  t.regex(await haechi('member enable web/a --wait'), /is enabled, and is in service/)
})

test('an unknown Haechi-Intent is refused', async (t) => {
  const { send } = await prepare(t.context)
  problemOf(t, await send('PUT', '/config', fileWith(), { 'haechi-intent': 'apply' }), 400, 'invalid-request')
})
