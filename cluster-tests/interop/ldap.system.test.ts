/** Sign-in by LDAP: a real node with the settings of docs/examples/directory.yaml, and a real OpenLDAP server. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { createServer as createTlsServer } from 'node:tls'
import ava from 'ava'
import { Attribute, Change } from 'ldapts'
import { Secret, TOTP } from 'otpauth'
import { parse } from 'yaml'
import type { SecondFactorOffer, UserView } from '../../node/api/contract/types.ts'
import type { DirectoryTestView } from '../../node/features/directory/api-schemas.ts'
import { LdapConnection } from '../../node/features/directory/service/ldap-connection.ts'
import { freePort } from '../../testing/ports.ts'
import { until } from '../e2e/dev-cluster.ts'
import { DirectoryCluster } from './directory-cluster.ts'
import { type Owner, testWith } from './programs.ts'
import { baseDn, group, passwordOf, person, serviceAccount, startSlapd } from './slapd.ts'

const test = testWith('slapd')
const root = join(import.meta.dirname, '../..')
const example = parse(readFileSync(join(root, 'docs/examples/directory.yaml'), 'utf8')).directory
const teardowns: (() => unknown)[] = []
const owner: Owner = { teardown: (run) => void teardowns.unshift(run) }
let slapd: Awaited<ReturnType<typeof startSlapd>>
let cluster: DirectoryCluster
let silentUrl = ''
let silentConnections = 0

const settings = (ldap: object = {}, more: object = {}): object => ({
  ...example,
  recheckInterval: '1s',
  ldap: { ...example.ldap, ...serviceAccount, servers: [slapd.ldapUrl], serverTimeout: '20s', ...ldap },
  ...more,
})

async function failedSteps(ldap: object, name = 'ada', password = passwordOf(name)): Promise<string[]> {
  const { body } = await cluster.api('node1', 'POST', '/directory/test', { directory: settings(ldap), name, password })
  return (body as DirectoryTestView).steps.filter(({ ok }) => !ok).map(({ step }) => step)
}

async function userView(name: string): Promise<UserView | undefined> {
  const { body } = await cluster.api('node1', 'GET', '/users')
  return (body as UserView[]).find((user) => user.name === `${name}@directory`)
}

ava.before(async () => {
  const silent = createServer((socket) => {
    silentConnections++
    socket.resume().on('error', () => undefined)
  })
  await once(silent.listen(0, '127.0.0.1'), 'listening')
  owner.teardown(() => void silent.close())
  silentUrl = `ldap://127.0.0.1:${(silent.address() as AddressInfo).port}`
  slapd = await startSlapd(owner, [
    ...['ada', 'admin', 'vera', 'nobody', 'leaver', 'demoted', 'totp', 'posix', 'reused'].map((name) => person(name)),
    person('olga', `cn=Kim\\, Olga (ops),${baseDn}`, 'Kim, Olga (ops)'),
    ...['returner', 'stalled', 'unaffected', 'paged', 'mina'].map((name) => person(name)),
    ...Array.from({ length: 260 }, (_, at) => group(`project${at}`, 'uid=paged')),
    group('visitors', 'uid=returner', 'uid=stalled', 'uid=unaffected', 'cn=project259'),
    group('shop', 'cn=shop-oncall'),
    group('shop-oncall', 'uid=mina', 'uid=ada'),
    group('LB-Admins', 'uid=ada', 'uid=demoted'),
    group('lb-operators', 'cn=team (a)', 'uid=leaver'),
    group('team (a)', 'cn=Kim\\, Olga (ops)', 'cn=lb-operators'),
    group(
      'staff',
      'cn=unix',
      'cn=visitors',
      ...['ada', 'admin', 'vera', 'demoted', 'totp', 'reused', 'mina'].map((name) => `uid=${name}`),
    ),
    `dn: cn=unix,${baseDn}\nobjectClass: posixGroup\ncn: unix\ngidNumber: 100\nmemberUid: posix`,
    `dn: ou=remote,${baseDn}\nobjectClass: referral\nobjectClass: extensibleObject\nou: remote\nref: ${silentUrl}/ou=remote,${baseDn}`,
  ])
  cluster = new DirectoryCluster('127.47.3.1', ['node1'])
  owner.teardown(() => cluster.destroy())
  await cluster.setUp(slapd.ca, settings({ servers: [`ldaps://127.0.0.1:${await freePort()}`, slapd.ldapUrl] }))
})

ava.after.always(async () => {
  for (const run of teardowns) await run()
})

test('direct, nested, cyclic and POSIX groups give roles, although the first server is dead', async (t) => {
  for (const [name, role] of Object.entries({
    ada: 'administrator',
    olga: 'operator',
    vera: 'viewer',
    posix: 'viewer',
  }))
    t.like(await cluster.signIn(name), { body: { user: { name: `${name}@directory`, role } } })
  t.like(await cluster.signIn('VERA', passwordOf('vera')), { body: { user: { name: 'vera@directory' } } })
  t.like(await cluster.signIn('nobody'), { status: 401 })
})

test('a group on the second page of results gives a role', async (t) => {
  t.deepEqual(await failedSteps({}, 'paged'), [])
})

test('referrals are not followed', async (t) => {
  t.deepEqual(await failedSteps({ baseDn: `ou=remote,${baseDn}` }), ['search'])
  t.is(silentConnections, 0)
})

test('empty passwords and filter characters in names are refused', async (t) => {
  t.like(await cluster.signIn('ada', ''), { status: 400 })
  t.like(await cluster.signIn('ada', '\0'), { status: 401 })
  t.like(await cluster.signIn('ada*', passwordOf('ada')), { status: 401 })
})

test('a directory user does not get the local account of the same name', async (t) => {
  t.like(await cluster.signIn('admin'), { status: 401 })
  t.like(await cluster.signIn('admin@directory', passwordOf('admin')), {
    body: { user: { name: 'admin@directory', role: 'viewer' } },
  })
})

test('the test names the step that failed', async (t) => {
  t.deepEqual(await failedSteps({ servers: [slapd.ldapsUrl] }), [])
  t.deepEqual(await failedSteps({ servers: [`ldap://127.0.0.1:${await freePort()}`] }), ['connect'])
  t.deepEqual(await failedSteps({ servers: [silentUrl, silentUrl], serverTimeout: '1s' }), ['tls', 'tls'])
  t.deepEqual(await failedSteps({ servers: [slapd.ldapUrl, slapd.ldapsUrl], authority: undefined }), ['tls', 'tls'])
  t.deepEqual(await failedSteps({ servers: [slapd.ldapUrl.replace('127.0.0.1', 'localhost')] }), ['tls'])
  t.deepEqual(await failedSteps({ bindPassword: 'wrong' }), ['bind'])
  t.deepEqual(await failedSteps({ userFilter: '(sn=other)' }), ['search'])
  t.deepEqual(await failedSteps({ groupBaseDn: `ou=missing,${baseDn}` }), ['groups'])
  t.deepEqual(await failedSteps({}, 'nobody'), ['role'])
})

test('a wrong password is not sent to the next server', async (t) => {
  t.deepEqual(await failedSteps({ servers: [slapd.ldapUrl, slapd.ldapsUrl] }, 'ada', 'wrong'), ['password'])
})

test('StartTLS does not fall back to plain text, at first or after the connection has closed', async (t) => {
  const plain = await startSlapd(t, [person('ada')], false)
  t.deepEqual(await failedSteps({ servers: [plain.ldapUrl] }), ['tls'])
  const connection = new LdapConnection(slapd.ldapUrl, 20_000, [])
  t.teardown(() => connection.close())
  await connection.open(slapd.ca)
  const bind = () => connection.client.bind(serviceAccount.bindDn, serviceAccount.bindPassword)
  await bind()
  await connection.client.unbind()
  await t.throwsAsync(bind, { message: /closed the connection/ })
})

test('removed and demoted users lose their sessions and the rights of their API tokens', async (t) => {
  const [leaver, demoted] = [await cluster.session('leaver'), await cluster.session('demoted')]
  const [leaverToken, demotedToken] = [await cluster.apiToken(leaver), await cluster.apiToken(demoted)]
  await cluster.untilRole(demotedToken, 'administrator')
  await slapd.admin.del(`uid=leaver,${baseDn}`)
  const modification = new Attribute({ type: 'member', values: [`uid=demoted,${baseDn}`] })
  await slapd.admin.modify(`cn=lb-admins,${baseDn}`, new Change({ operation: 'delete', modification }))
  for (const token of [leaver, leaverToken, demoted]) await cluster.untilRole(token, 'none')
  await cluster.untilRole(demotedToken, 'viewer')
  t.like(await cluster.signIn('leaver'), { status: 401 })
})

test('a nested group gives a grant, which the token of a user who leaves the group loses', async (t) => {
  const admin = await cluster.session('ada')
  const weigh = async (token: string, weight: number): Promise<number> => {
    const pools = [{ name: 'shop', members: [{ name: 'a', address: '127.0.0.1', port: 9, weight }] }]
    return (await cluster.call(token, 'PATCH', '/config', { pools })).status
  }
  await weigh(admin, 1)
  const grant = { rights: ['members'], pools: ['shop'], groups: [`CN=Shop, ${baseDn}`] }
  t.deepEqual((await cluster.call<{ warnings: [] }>(admin, 'PUT', '/grants/shop', grant)).body.warnings, [])
  const token = await cluster.apiToken(await cluster.session('mina'))
  t.deepEqual([await weigh(token, 2), await weigh(await cluster.session('posix'), 3)], [200, 403])
  const modification = new Attribute({ type: 'member', values: [`uid=mina,${baseDn}`] })
  await slapd.admin.modify(`cn=shop-oncall,${baseDn}`, new Change({ operation: 'delete', modification }))
  await until('the token has lost the grant', async () => (await weigh(token, 2)) === 403)
  t.is((await cluster.call(admin, 'DELETE', '/grants/shop')).status, 204)
})

test('a new person with an old name neither inherits nor deletes an API token', async (t) => {
  const token = await cluster.apiToken(await cluster.session('reused'))
  const entry = { objectClass: 'inetOrgPerson', cn: 'new', sn: 'new', userPassword: passwordOf('reused') }
  await slapd.admin.del(`uid=reused,${baseDn}`)
  await slapd.admin.add(`uid=reused,${baseDn}`, entry)
  t.like(await cluster.signIn('reused'), { status: 401 })
  await until('the old user is suspended', async () => (await userView('reused'))?.suspended === true)
  await cluster.api('node1', 'DELETE', '/users/reused@directory')
  await until('the new person signs in', () => cluster.session('reused'))
  t.like(await cluster.call(token, 'GET', '/session'), { status: 401 })
})

test('a directory user can add a second factor, but no local password', async (t) => {
  const [session, password] = [await cluster.session('totp'), passwordOf('totp')]
  const change = { current: password, next: 'another long password' }
  t.like(await cluster.call(session, 'POST', '/session/password', change), { status: 404 })
  const { body } = await cluster.call<SecondFactorOffer>(session, 'POST', '/session/second-factor', { password })
  const app = new TOTP({ secret: Secret.fromBase32(body.secret) })
  await cluster.call(session, 'PUT', '/session/second-factor', { offer: body.offer, code: app.generate() })
  t.like(await cluster.signIn('TOTP@directory', password), { body: { code: 'second-factor-required' } })
  t.like(await cluster.signIn('totp', password, app.generate({ timestamp: Date.now() + 30_000 })), { status: 200 })
})

test('all spellings of a name share one sign-in limit', async (t) => {
  const names = ['posix', 'Posix', 'pOsix', 'poSix', 'posIx', 'posiX', 'posix@directory', 'POSIX']
  const responses = await Promise.all(names.map((name) => cluster.signIn(name, 'wrong')))
  t.deepEqual(new Set(responses.map(({ status }) => status)), new Set([401, 429]))
})

test('operators and tokens with topics cannot change or test the settings', async (t) => {
  const limited = await cluster.apiToken(await cluster.session('ada'), ['configuration', 'users'])
  const document = { haechi: 1, directory: settings() }
  const requests = [
    ['PUT', '/config', document],
    ['POST', '/config/rollback', { toRevision: 1 }],
    ['POST', '/config/revisions/2/revert', undefined],
    ['POST', `/config/schedules?dueEpochMs=${Date.now() + 3600_000}`, document],
    ['PUT', '/certificates/directory-ca', { kind: 'authority', certificates: slapd.ca }],
    ['POST', '/directory/test', { name: 'ada', password: 'any' }],
  ] as const
  for (const token of [await cluster.session('olga'), limited])
    for (const [method, path, body] of requests) {
      const response = await cluster.call(token, method, path, body)
      t.is(response.status, 403, `${path} ${JSON.stringify(response.body)}`)
    }
  t.false(JSON.stringify(await cluster.call(limited, 'GET', '/config')).includes(serviceAccount.bindPassword))
})

test('the CLI signs in, and tests a sign-in', async (t) => {
  const haechi = async (name: string, ...args: string[]) => {
    const env = { ...process.env, HOME: cluster.directory, XDG_CONFIG_HOME: cluster.directory, NO_COLOR: '1' }
    const server = ['--server', `http://${cluster.apiAddress('node1')}`, '--password-stdin']
    const child = spawn(process.execPath, [join(root, 'node/cli/main.ts'), ...args, name, ...server], { env })
    child.stdin.end(passwordOf(name))
    return (await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')])).join(' ')
  }
  t.regex(await haechi('ada', 'login', '--user'), / 0,$/)
  t.regex(await haechi('nobody', 'directory', 'test'), /password +ok[^]*role +failed[^]* 1,$/)
})

test('a search without results suspends users, who return with their API tokens and second factors', async (t) => {
  const session = await cluster.session('returner')
  const token = await cluster.apiToken(session)
  await cluster.configure(settings({ userFilter: '(sn=mistake)' }))
  for (const name of ['returner', 'totp'])
    await until(`${name} is suspended`, async () => (await userView(name))?.suspended === true)
  t.like(await cluster.call(token, 'GET', '/session'), { status: 401 })
  t.like(await cluster.api('node1', 'PUT', '/users/returner@directory', {}), { body: { suspended: true } })
  t.regex(String((await cluster.api('node1', 'GET', '/metrics')).body), /directory_suspended_users [1-9]/)
  await cluster.configure(settings())
  await cluster.untilRole(token, 'viewer')
  t.like(await cluster.call(session, 'GET', '/session'), { status: 401 })
  t.like(await cluster.signIn('totp'), { body: { code: 'second-factor-required' } })
  t.like(await userView('totp'), { suspended: undefined, secondFactor: true })
})

test('a lookup that always breaks the connection locks out only that user', async (t) => {
  const stalled = await cluster.apiToken(await cluster.session('stalled'))
  const unaffected = await cluster.apiToken(await cluster.session('unaffected'))
  const [cert, key] = ['cert.pem', 'key.pem'].map((name) => readFileSync(join(slapd.directory, name)))
  const relay = createTlsServer({ cert, key, noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: Number(new URL(slapd.ldapUrl).port), noDelay: true })
    server.on('error', () => client.destroy()).pipe(client)
    client.on('error', () => undefined).on('close', () => server.destroy())
    client.on('data', (request: Buffer) => (request.includes('stalled') ? client.destroy() : server.write(request)))
  })
  await once(relay.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void relay.close())
  const servers = [`ldaps://127.0.0.1:${(relay.address() as AddressInfo).port}`]
  await cluster.configure(settings({ servers }, { maxUnverifiedTime: '2s' }))
  await cluster.untilRole(stalled, 'none')
  await until('every earlier confirmation has expired', async () => {
    const { body } = await cluster.api('node1', 'GET', '/metrics')
    return Number(/^haechi_directory_unverified_seconds (\d+)/m.exec(String(body))?.[1]) > 4
  })
  await cluster.untilRole(unaffected, 'viewer')
  t.like(await userView('stalled'), { role: 'viewer', suspended: undefined })
  await cluster.configure(settings())
  await cluster.untilRole(stalled, 'viewer')
})

test('an outage suspends directory users after a time, removes nobody, and lets local users in', async (t) => {
  const token = await cluster.apiToken(await cluster.session('vera'))
  await cluster.configure(settings({ servers: [`ldap://127.0.0.1:${await freePort()}`] }, { maxUnverifiedTime: '2s' }))
  t.like(await cluster.signIn('vera'), { status: 503, body: { code: 'directory-unavailable' } })
  t.like(await cluster.signIn('admin', cluster.password), { status: 200 })
  await cluster.untilRole(token, 'none')
  await cluster.until('node1', 'it reports the outage', (status) =>
    JSON.stringify(status).includes('Outside service console-ldap/console is failing'),
  )
  t.regex(String((await cluster.api('node1', 'GET', '/metrics')).body), /sign_ins_total\{result="unavailable"\} [1-9]/)
  await cluster.configure(settings())
  await cluster.untilRole(token, 'viewer')
  await cluster.configure(undefined)
  t.like(await cluster.call(token, 'GET', '/session'), { status: 401 })
  t.notRegex(cluster.wholeLog, /Pässword|service password/)
})
