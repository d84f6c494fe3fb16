/** The example in `haechi run`, against OpenLDAP. Its first server is down. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../testing/ports.ts'
import { fetchOnce } from '../e2e/dev-cluster.ts'
import { scratchDirectory, testWith } from '../interop/programs.ts'
import {
  baseDn,
  group,
  passwordOf,
  person,
  serviceAccount,
  startSlapd,
  writeServerCertificate,
} from '../interop/slapd.ts'
import { startExample, until } from './example.ts'

testWith('slapd')('LDAP on routes: groups, the cache, a removed user, a wrong CA and an outage', async (t) => {
  const slapd = await startSlapd(t, [
    ...['alice', 'bob', 'carol', 'dave'].map((name) => person(name)),
    group('admins', 'uid=alice'),
    group('staff', 'cn=admins', 'uid=bob', 'uid=dave'),
  ])
  const certificates = scratchDirectory(t)
  writeFileSync(join(certificates, 'company.ca.pem'), slapd.ca)
  writeFileSync(join(certificates, 'other.ca.pem'), await writeServerCertificate(scratchDirectory(t), '127.0.0.1'))
  const metrics = `127.0.0.1:${await freePort()}`
  const example = await startExample(t, 'ldap-authentication', {
    arguments: ['--certificates', certificates, '--metrics', metrics],
    changes: {
      'ldaps://127.29.47.21': `ldaps://127.0.0.1:${await freePort()}`,
      'ldap://127.29.47.22': slapd.ldapUrl,
      'example-only-password': `${serviceAccount.bindPassword}\n      serverTimeout: 30s`,
    },
  })
  const get = (name: string, password = passwordOf(name), path = '/') => {
    const authorization = `Basic ${Buffer.from(`${name}:${password}`).toString('base64')}`
    return example.request({ path, headers: { authorization, 'x-user': 'root' } })
  }
  const status = async (...request: Parameters<typeof get>): Promise<number> => (await get(...request)).status

  t.regex((await example.request()).headers['www-authenticate']!, /^Basic realm="Intranet"/)
  for (const response of await Promise.all(Array.from({ length: 20 }, () => get('ALICE', passwordOf('alice')))))
    t.like(response, {
      status: 200,
      seen: { headers: { 'x-user': 'alice', authorization: `Basic ${btoa('ALICE:')}` } },
    })
  const { body } = await fetchOnce(`http://${metrics}/metrics`, { timeoutMs: 60_000 })
  t.regex(body, /^haechi_auth_ldap_checks_total\{provider="company",result="accepted"\} [12]$/m, 'one check per worker')

  for (const password of ['', 'wrong', passwordOf('bob')]) t.is(await status('ALICE', password), 401)
  for (const name of ['al*', 'alice)(uid=*', 'nobody']) t.is(await status(name, passwordOf('alice')), 401)
  t.is(await status('alice', undefined, '/admin'), 200)
  t.is(await status('bob'), 200)
  t.is(await status('bob', undefined, '/admin'), 403)
  t.is(await status('carol'), 403)

  await example.change({ 'authority: company': 'authority: other' })
  t.is(await status('bob'), 503, 'the change has emptied the cache')
  await until('the log names the step', () => /provider company: .*: tls: /.test(example.log()))

  await example.change({ 'authority: other': 'authority: company', 'cacheLifetime: 5m': 'cacheLifetime: 1s' })
  for (const name of ['alice', 'bob']) t.is(await status(name), 200)
  await slapd.admin.del(`uid=bob,${baseDn}`)
  await slapd.admin.del(`cn=admins,${baseDn}`)
  await until('the removed user is refused', async () => (await status('bob')) === 401)
  await until('the lost group counts', async () => (await status('alice')) === 403)

  t.is(await status('dave'), 200)
  await slapd.program.stop()
  await until('the outage closes the site', async () => (await status('dave')) === 503)
  t.notRegex(example.log(), /Pässword|service password/)
})
