/** What a pipeline does with an operator's token: plans, drift checks with secrets, exports and rolling deployments. */
import { generateKeyPairSync } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { tokenTopics } from '../api/contract/token-topics.ts'
import { call, test, type World } from '../api/testing/api.ts'
import { commandLevel } from '../state/level.ts'
import type { Terminal } from './core/terminal.ts'
import { runCli } from './program.ts'

test.beforeEach(async ({ context: { node, directory } }) => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
})

/** Runs command lines with a new token. */
async function withToken(world: World, body: object, owner = 'administrator') {
  const made = await call(world.api, 'POST', '/tokens', { token: await world.token(owner), body })
  return async (line: string, variables = {}) => {
    let text = ''
    const write = (more: string) => (text += more)
    const env = { HOME: world.directory, HAECHI_SERVER: world.api.url, HAECHI_TOKEN: made.body.token, ...variables }
    const code = await runCli(line.split(' '), { out: write, err: write, env, cwd: world.directory } as Terminal)
    return { code, text }
  }
}
const ci = { name: 'ci', role: 'operator', topics: ['configuration'] }
const write = ({ directory }: World, name: string, text: string) => writeFileSync(join(directory, name), text)
const mismatches = ({ node }: World) =>
  node.commands
    .filter(({ action }) => action === 'secret.mismatch')
    .map(({ actor, detail }) => `${actor.name} ${detail}`)

const shop = `haechi: 1
pools:
  - name: shop
    members: [{name: a, address: "192.0.2.1:80"}, {name: b, address: "192.0.2.2:80"}]
    healthCheck: {type: http, headers: [{name: Authorization, secret: !env TOKEN}]}
`
const syslog = 'haechi: 1\nsyslog: {collectors: [{name: logs, host: 127.0.0.1, port: 5514}]}'

test('bug: a plan fails where the deployment would for its role, and a diff does not', async (t) => {
  const haechi = await withToken(t.context, ci)
  write(t.context, 'c.yaml', syslog)
  const [plan, deploy] = [
    await haechi('config apply -f c.yaml --dry-run'),
    await haechi('config apply -f c.yaml --yes'),
  ]
  t.deepEqual(plan, deploy)
  t.is(plan.code, 1)
  t.regex(plan.text, /administrators.*syslog/)
  t.is((await haechi('schedule add -f c.yaml --at 02:00')).code, 1)
  t.is((await haechi('config diff -f c.yaml --exit-code')).code, 4)

  const administrator = await withToken(t.context, { name: 'all' })
  t.is((await administrator('config apply -f c.yaml --dry-run')).code, 0)
  t.is((await administrator('config apply -f c.yaml --yes')).code, 0)
  t.is((await haechi('config rollback 1 --dry-run')).code, 1)
  write(t.context, 'shop.yaml', shop)
  const reader = await withToken(t.context, { ...ci, name: 'plan', readOnly: true })
  t.is((await reader('config apply -f c.yaml -f shop.yaml --dry-run', { TOKEN: 'abc' })).code, 0)
})

test('bug: an unchanged secret is no drift, a changed one is, and neither is shown', async (t) => {
  const haechi = await withToken(t.context, ci)
  write(t.context, 'c.yaml', shop)
  const results = [
    await haechi('config apply -f c.yaml --yes', { TOKEN: 'geheim-1' }),
    await haechi('config diff -f c.yaml --exit-code', { TOKEN: 'geheim-1' }),
    await haechi('config apply -f c.yaml --dry-run --exit-code', { TOKEN: 'geheim-1' }),
    await haechi('config diff -f c.yaml --exit-code --json', { TOKEN: 'geheim-2' }),
    await haechi('config apply -f c.yaml --yes', { TOKEN: 'geheim-2' }),
    await haechi('config diff -f c.yaml --exit-code', { TOKEN: 'geheim-2' }),
  ]
  t.deepEqual(
    results.map(({ code }) => code),
    [0, 0, 0, 4, 0, 0],
  )
  t.notRegex(JSON.stringify([results, t.context.log, t.context.node.commands]), /geheim/)
  t.deepEqual(mismatches(t.context), [
    'anna/ci sent other values than the stored ones for pools/shop/healthCheck/headers/Authorization/secret',
  ])
})

test('after ten wrong values, no plan confirms a right one to that user, and none ever does to a viewer', async (t) => {
  const haechi = await withToken(t.context, ci)
  write(t.context, 'c.yaml', shop)
  await haechi('config apply -f c.yaml --yes', { TOKEN: 'right' })
  const drift = async (run, TOKEN: string) => (await run('config diff -f c.yaml --exit-code', { TOKEN })).code
  for (let count = 0; count < 10; count++) {
    t.is(await drift(haechi, 'right'), 0)
    t.is(await drift(haechi, `wrong-${count}`), 4)
  }
  t.is(mismatches(t.context).length, 10)
  t.is(await drift(haechi, 'right'), 4)
  t.is(await drift(await withToken(t.context, { ...ci, name: 'second' }), 'right'), 4)
  t.is(await drift(await withToken(t.context, { name: 'viewer', role: 'viewer' }), 'right'), 4)
  t.is(await drift(await withToken(t.context, ci, 'operator'), 'right'), 0, 'another user is not affected')
})

test("an administrator's secret is compared for an administrator's token, and never for an operator's", async (t) => {
  const operator = await withToken(t.context, ci)
  const administrator = await withToken(t.context, { ...ci, name: 'all', role: 'administrator' })
  write(t.context, 'c.yaml', 'haechi: 1\nalarms: {webhooks: [{name: chat, url: !env HOOK}]}')
  const env = (path: string) => ({ HOOK: `http://192.0.2.9/${path}` })
  t.is((await administrator('config apply -f c.yaml --yes', env('right'))).code, 0)
  t.is((await administrator('config diff -f c.yaml --exit-code', env('right'))).code, 0)
  const plan = (path: string) => operator('config apply -f c.yaml --dry-run', env(path))
  t.deepEqual(await plan('right'), await plan('wrong'))
  t.is((await plan('right')).code, 1)
})

test('bug: an export to a directory, to a missing folder or over an unset variable is a clear error', async (t) => {
  const haechi = await withToken(t.context, ci)
  const { directory } = t.context
  mkdirSync(join(directory, 'repo'))
  write(t.context, 'c.yaml', shop)
  for (const [file, code, message] of [
    ['repo', 2, /^error: repo is a directory/],
    ['new/', 2, /^error: new\/ is a directory/],
    ['nosuch/c.yaml', 1, /^error: nosuch\/c\.yaml cannot be written: ENOENT/],
    ['c.yaml', 1, /^error: c\.yaml:5:\d+: .*!env TOKEN: the environment variable is not set/],
  ] as const) {
    const result = await haechi(`config export ${file}`)
    t.is(result.code, code)
    t.regex(result.text, message)
  }
  t.is(readFileSync(join(directory, 'c.yaml'), 'utf8'), shop)
  t.false(existsSync(join(directory, 'new')))
})

for (const role of ['operator', 'administrator'])
  test(`an export by an ${role} keeps the secrets and references that the cluster has`, async (t) => {
    const [haechi, administrator] = [
      await withToken(t.context, { name: 'ci', role }),
      await withToken(t.context, { name: 'all' }),
    ]
    const users = `[{name: kim, passwordHash: '{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ='}, {name: lee, password: long-enough-1}]`
    const text = `${shop}    retries: 1   # as agreed\nauthProviders:\n  basic: [{name: staff, users: ${users}}]\n`
    const exported = async (TOKEN: string) => {
      write(t.context, 'c.yaml', text)
      const result = await haechi('config export c.yaml', { TOKEN })
      t.is((await administrator('config diff -f c.yaml --exit-code', { TOKEN })).code, 0, result.text)
      return { printed: result.text, file: readFileSync(join(t.context.directory, 'c.yaml'), 'utf8') }
    }
    const changed = text.replace('2.2:80"}', '2.2:80"}, {name: c, address: 192.0.2.3, port: 80}')
    write(t.context, 'new.yaml', changed)
    const applied = await administrator('config apply -f new.yaml --yes', { TOKEN: 'first-token' })
    t.is(applied.code, 0, applied.text)

    const kept = await exported('first-token')
    t.is(kept.file, changed)
    t.notRegex(kept.printed, /another value/)
    t.is(/passwordHash: stays as it is/.test(kept.printed), role === 'operator')
    const { file, printed } = await exported('second-token')
    t.is(file.replace(/"sealed:[\w-]+"/, '!env TOKEN'), changed)
    t.regex(printed, /warning: c\.yaml: !env TOKEN had another value/)
  })

test('bug: the topic configuration reads the status that --wait needs, and nothing else of the topic cluster', async (t) => {
  const haechi = await withToken(t.context, ci)
  t.is((await haechi('status --json')).code, 0)
  for (const line of ['audit', 'vip hand-over']) t.regex((await haechi(line)).text, /needs the topic cluster/)

  const other = await withToken(t.context, { ...ci, name: 'other', topics: ['cluster'] })
  const { revision } = t.context.node.state()
  t.regex((await other('member drain shop/a --wait')).text, /needs the topic configuration\.\nUse a token with/)
  t.is(t.context.node.state().revision, revision)
})

test('the help and the manual list the topics of all routes', async (t) => {
  const { body } = await call(t.context.api, 'GET', '/tokens', { token: await t.context.token('viewer') })
  t.deepEqual(tokenTopics, body.topics)
  const page = readFileSync(join(import.meta.dirname, '../../docs/reference/access.md'), 'utf8')
  const table = page.split('## Token topics')[1]!.split('\n## ')[0]!
  t.deepEqual(
    Array.from(table.matchAll(/^\| `(.+?)`/gm), ([, topic]) => topic),
    body.topics,
  )
})
