/** The PostgreSQL check against real servers, and a promotion seen by psql through Haechi. */
import { appendFileSync, chownSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startText, until } from '../examples/example.ts'
import { probeOnce, selfSigned, untilHealth, untilState } from './checks.ts'
import { holdSession, postgresPrograms, runPostgres, sql, startPostgres, type Endpoint } from './postgresql.ts'
import { testWith } from './programs.ts'
import { freePort } from '../../testing/ports.ts'

const test = testWith(...postgresPrograms, 'openssl')
const endpoint = async (): Promise<Endpoint> => ({ address: '127.0.0.1', port: await freePort() })

for (const transport of ['net', 'io_uring']) {
  test(`${transport}: promoting a PostgreSQL replica moves writes and closes old connections`, async (t) => {
    const a = await startPostgres(t, await endpoint())
    await sql(a, "CREATE ROLE haechi LOGIN PASSWORD 'check password'; CREATE TABLE t (n int)")
    const b = await startPostgres(t, await endpoint(), a)
    const [writes, reads] = [await endpoint(), await endpoint()]
    const pool = (name: string, role: string): object => ({
      name,
      members: Object.entries({ a, b }).map(([member, { address, port }]) => ({ name: member, address, port })),
      healthCheck: {
        type: 'postgresql',
        user: 'haechi',
        password: 'check password',
        role,
        interval: '200ms',
        timeout: '30s',
      },
      closeOnDown: true,
    })
    const haechi = await startText(
      t,
      'postgresql',
      JSON.stringify({
        haechi: 1,
        pools: [pool('writes', 'primary'), pool('reads', 'replica')],
        listeners: Object.entries({ writes, reads }).map(([name, at]) => ({
          name,
          ...at,
          protocol: 'tcp',
          pool: name,
        })),
      }),
      { members: false, arguments: ['--transport', transport] },
    )
    await untilHealth(haechi, { 'writes/a': 'up', 'writes/b': 'down', 'reads/a': 'down', 'reads/b': 'up' })
    await untilState(haechi, 'writes/b', 'down (standby)')
    const insert = 'INSERT INTO t VALUES (1) RETURNING inet_server_port()'
    t.is(await sql(writes, insert), String(a.port))
    t.is(await sql(reads, 'SELECT inet_server_port()'), String(b.port))
    const [writer, reader] = [await holdSession(t, writes), await holdSession(t, reads)]

    // The old primary is fenced and the replica promoted. Both keep their sessions, so only Haechi can close them.
    await sql(a, 'ALTER ROLE haechi NOLOGIN')
    await until('the session on the old primary is closed', () => writer.process.exitCode !== null)
    await sql(b, 'SELECT pg_promote()')
    await sql(b, 'ALTER ROLE haechi LOGIN')
    await untilHealth(haechi, { 'writes/a': 'down', 'writes/b': 'up', 'reads/b': 'down' })
    await until('the session on the old replica is closed', () => reader.process.exitCode !== null)
    t.is(await sql(writes, insert), String(b.port))
    for (const session of [writer, reader]) t.regex(session.output(), /server closed the connection unexpectedly/)
    t.false(haechi.log().includes('check password'))
  })
}

test('bug: a replaced PostgreSQL primary stays out while its successor restarts', async (t) => {
  const a = await startPostgres(t, await endpoint())
  await sql(a, "CREATE ROLE haechi LOGIN PASSWORD 'check'; CREATE TABLE t (n int)")
  const b = await startPostgres(t, await endpoint(), a)
  const members = Object.entries({ a, b }).map(([name, { address, port }]) => ({ name, address, port }))
  const healthCheck = {
    type: 'postgresql',
    user: 'haechi',
    password: 'check',
    role: 'primary',
    interval: '200ms',
    timeout: '30s',
  }
  const fronts = { 'single-active': await endpoint(), 'round-robin': await endpoint() }
  const pools = Object.keys(fronts).map((name) => ({ name, balance: name, members, healthCheck }))
  const listeners = Object.entries(fronts).map(([name, at]) => ({ name, ...at, protocol: 'tcp', pool: name }))
  const haechi = await startText(t, 'postgresql', JSON.stringify({ haechi: 1, pools, listeners }), { members: false })
  const usedPorts = () =>
    Promise.all(Object.values(fronts).map((at) => sql(at, 'SELECT inet_server_port()').catch(() => '')))
  const untilUsed = ({ port }: Endpoint) =>
    until(`port ${port} is used`, async () => (await usedPorts()).every((used) => used === String(port)))
  await untilUsed(a)
  await untilState(haechi, 'round-robin/b', 'down (standby)')

  await a.stop('SIGINT')
  await sql(b, 'SELECT pg_promote()')
  await untilUsed(b)
  await until('the promotion is noted', () => haechi.log().includes('has replaced the primary'))
  await runPostgres(t, a)
  await b.stop('SIGINT')
  await untilHealth(haechi, { 'single-active/b': 'down', 'round-robin/b': 'down' })
  t.deepEqual(await usedPorts(), ['', ''])
  await runPostgres(t, b)
  await untilUsed(b)
  await untilHealth(haechi, { 'single-active/a': 'down', 'round-robin/a': 'down' })
})

test('the PostgreSQL check logs in with SCRAM, MD5, a clear password or none, and over TLS', async (t) => {
  const server = await startPostgres(t, await endpoint())
  const probe = (check: object, authority?: string): Promise<string> =>
    probeOnce(server.port, { type: 'postgresql', user: 'scram', password: 'a b', role: 'primary', ...check }, authority)
  await sql(
    server,
    `CREATE ROLE scram LOGIN PASSWORD 'a b'; CREATE ROLE clear LOGIN PASSWORD 'a b';
    CREATE ROLE trusted LOGIN; SET password_encryption = md5; CREATE ROLE hashed LOGIN PASSWORD 'a b'`,
  )
  t.is(await probe({ tls: true }), 'down: the server does not offer TLS')

  const { certificate, key, pem } = selfSigned(t)
  const { uid, gid } = statSync(server.directory)
  chownSync(key, uid, gid)
  const rules = join(server.directory, 'pg_hba.conf')
  const own = ['clear all password', 'hashed all md5', 'trusted all trust'].map((rule) => `host all ${rule}\n`)
  writeFileSync(rules, own.join('') + readFileSync(rules, 'utf8'))
  appendFileSync(
    join(server.directory, 'postgresql.conf'),
    `ssl=on\nssl_cert_file='${certificate}'\nssl_key_file='${key}'\n`,
  )
  server.process.kill('SIGHUP')
  await server.until('TLS is on', async () => (await sql(server, 'SHOW ssl')) === 'on')

  for (const user of ['scram', 'clear', 'hashed']) {
    t.regex(await probe({ user }), /^up: role is primary/, user)
    t.regex(await probe({ user, password: 'wrong' }), /^down: server error: "password authentication failed/, user)
  }
  t.regex(await probe({ user: 'trusted', password: undefined }), /^up: role is primary/)
  t.regex(await probe({ password: undefined, role: undefined }), /^up: check passed/)
  t.is(await probe({ password: undefined }), 'down: the server requires a password')
  t.is(await probe({ role: 'replica' }), 'down: role is primary, expected replica')
  t.regex(await probe({ database: 'missing' }), /^down: server error: .*does not exist/)
  t.regex(await probe({ tls: true }), /^up/)
  t.regex(await probe({ tls: true, verify: true, sni: 'db.example.com' }, pem), /^up/)
  t.is(await probe({ tls: true, verify: true }, pem), 'down: TLS: the certificate is for another name')
  t.is(await probe({ tls: true, verify: true, sni: 'db.example.com' }), 'down: TLS: depth zero self signed cert')
})
