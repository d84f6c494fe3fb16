/** The LDAP and SMTP checks against real OpenLDAP and aiosmtpd. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { probeOnce } from './checks.ts'
import { accepts, scratchDirectory, startProgram, testWith } from './programs.ts'
import { freePort } from '../../testing/ports.ts'

testWith('slapd', '/usr/lib/ldap/back_mdb.so')('OpenLDAP: anonymous and simple binds', async (t) => {
  const directory = scratchDirectory(t)
  const port = await freePort()
  const user = 'cn=admin,dc=example,dc=com'
  // Long enough for the long form of BER lengths.
  const password = 'p'.repeat(200)
  writeFileSync(
    join(directory, 'slapd.conf'),
    `include /etc/ldap/schema/core.schema
modulepath /usr/lib/ldap
moduleload back_mdb
database mdb
directory ${directory}
suffix dc=example,dc=com
rootdn ${user}
rootpw ${password}
`,
  )
  const args = ['-d', 'stats', '-f', join(directory, 'slapd.conf'), '-h', `ldap://127.0.0.1:${port}`]
  const server = startProgram(t, 'slapd', args)
  await server.until('slapd listens', () => accepts(port))
  t.regex(await probeOnce(port, { type: 'ldap' }), /^up/)
  t.regex(await probeOnce(port, { type: 'ldap', user, password }), /^up/)
  t.is(await probeOnce(port, { type: 'ldap', user, password: 'wrong' }), 'down: login failed: invalidCredentials')
  await server.until('every probe has unbound', () => server.output().match(/UNBIND/g)?.length === 3)
})

testWith('aiosmtpd')('aiosmtpd: greeting, EHLO and QUIT', async (t) => {
  const port = await freePort()
  const server = startProgram(t, 'aiosmtpd', ['--nosetuid', '--debug', '--listen', `127.0.0.1:${port}`])
  await server.until('aiosmtpd listens', () => accepts(port))
  t.regex(await probeOnce(port, { type: 'smtp' }), /^up/)
  await server.until('the session is complete', () => /EHLO \[127\.0\.0\.1\][^]*QUIT/.test(server.output()))
  t.regex(await probeOnce(port, { type: 'ldap' }), /^down: unexpected response: "220 /)
})
