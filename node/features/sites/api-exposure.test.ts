/** Accepting effects and findings, through the API and the CLI. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { call, document, listener, problemOf, putConfig, test, type World } from '../../api/testing/api.ts'
import { runCli } from '../../cli/program.ts'
import { ExposureService } from './service/exposure.ts'

const shop = { name: 'shop', hosts: ['shop.test'], pool: 'web' }
const deny = (name: string) => ({ name, hosts: shop.hosts, paths: [`/${name}`], respond: { status: 403 } })
const { pool: _pool, ...front } = listener
const withRoutes = (...routes: object[]) => ({ ...document, listeners: [{ ...front, routes: [...routes, shop] }] })
const guarded = withRoutes(deny('admin'), deny('logs'))

async function setUp(world: World) {
  const { api, node, directory, token } = world
  await putConfig(world, withRoutes(), '"1"')
  await putConfig(world, guarded, '"2"')
  const send = async (method: string, path: string, body?: object, role = 'operator') =>
    call(api, method, path, { body, token: await token(role), headers: { 'if-match': `"${node.state().revision}"` } })
  const cli = async (line: string) => {
    let text = ''
    const out = (more: string) => void (text += more)
    const env = { HOME: directory, HAECHI_SERVER: api.url, HAECHI_TOKEN: await token('operator') }
    return { code: await runCli(line.split(' '), { out, err: out, env, cwd: directory }), text }
  }
  return { send, cli }
}

test('an apply or rollback that removes two guards passes only if it accepts both', async (t) => {
  const { send, cli } = await setUp(t.context)
  const [first, second] = (await send('PUT', '/config?dryRun=true', withRoutes())).body.effects
  const refusal = problemOf(
    t,
    await send('POST', `/config/rollback?accept=${first.id}`, { toRevision: 2 }),
    409,
    'hard-effects',
  )
  t.like(refusal.problems, [{ message: second.text }, undefined])
  t.true(refusal.detail.includes(second.id))
  writeFileSync(join(t.context.directory, 'c.json'), JSON.stringify(withRoutes()))
  for (const command of ['config apply -f c.json --yes', 'config rollback 2 --yes']) {
    const { code, text } = await cli(`${command} --accept-effect ${first.id}`)
    t.is(code, 1)
    t.true(text.includes(`--accept-effect ${second.id}`), text)
    for (const options of [` --accept-effect ${first.id} --accept-effect ${second.id}`, ' --accept-effect all']) {
      t.like(await cli(command + options), { code: 0 })
      t.true((await send('PUT', '/config', guarded)).body.changed)
    }
  }
})

test('a site command accepts the removal that it confirms with --bypass', async (t) => {
  const { cli } = await setUp(t.context)
  t.regex((await cli('site rule shop.test /admin --remove')).text, /first run: haechi site adopt shop\.test$/m)
  t.like(await cli('site adopt shop.test --yes'), { code: 0 })
  for (const options of ['', ' --bypass shop-test-logs'])
    t.regex((await cli(`site rule shop.test /admin --remove${options}`)).text, /--accept-effect guard-removed/)
  for (const options of [' --dry-run', '']) {
    const { code, text } = await cli(`site rule shop.test /admin --remove --bypass shop-test-admin${options}`)
    t.is(code, 0, text)
  }
})

test('a way around a guard is an informational finding until an operator accepts it', async (t) => {
  const { node } = t.context
  const { send, cli } = await setUp(t.context)
  const { findings } = (await send('GET', '/exposure?host=Shop.test', undefined, 'viewer')).body
  const advisories = () => node.services.get(ExposureService).advisories()
  t.like(advisories(), [{ code: 'guard-bypassable', severity: 'info', sites: ['shop.test'] }])
  const path = `/exposure/accepted/${findings[0].id}`
  problemOf(t, await send('PUT', path, {}, 'viewer'), 403, 'forbidden')
  problemOf(t, await send('PUT', '/exposure/accepted/other', {}), 404, 'not-found')
  for (const { id } of findings) t.like(await cli(`site exposure --accept ${id}`), { code: 0 })
  t.deepEqual(advisories(), [])
  const { text } = await cli('site exposure shop.test')
  t.regex(text, /shop\.test +front +\/admin +nobody/)
  t.regex(text, /\/ADMIN .*\(accepted by olga\)/)
  t.like(await cli(`site exposure --revoke ${findings[0].id}`), { code: 0 })
  t.is(advisories().length, 1)
})

test('bug: one rule for many names is one finding, which is accepted as a whole or way by way', async (t) => {
  const { node } = t.context
  const { send } = await setUp(t.context)
  const sites = [...'abcdefg'].map((name) => ({ ...shop, name, hosts: [`${name}.test`] }))
  await send('PUT', '/config?accept=all', withRoutes({ ...deny('metrics'), hosts: [] }, ...sites))
  const findings = async (query = '') => (await send('GET', `/exposure${query}`)).body.findings
  const [first, ...others] = await findings()
  t.deepEqual([first.ways.length, others], [8, []])
  t.like(await findings('?host=c.test'), [{ id: first.id, host: 'c.test' }, undefined])
  await send('PUT', `/exposure/accepted/${first.id}`, {})
  t.deepEqual(node.services.get(ExposureService).advisories(), [])
  t.is((await send('DELETE', `/exposure/accepted/${first.id}`)).status, 204)
  await send('PUT', `/exposure/accepted/${first.ways[0].id}`, {})
  t.deepEqual((await findings()).map(({ ways, accepted }) => `${ways.length} ${accepted !== null}`).sort(), [
    '1 true',
    '7 false',
  ])
})
