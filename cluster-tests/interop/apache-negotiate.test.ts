/** Haechi in front of two real Apache servers that sign in connections by Negotiate with NTLM inside, as IIS does. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { startHaechi, testOnTransports } from './haechi.ts'
import { accepts, freePort, scratchDirectory, startProgram } from './programs.ts'

const modules = '/usr/lib/apache2/modules'
const needed = ['apache2', 'curl', `${modules}/mod_auth_gssapi.so`, '/etc/gss/mech.d/mech.ntlmssp.conf']

/** Resolves with its port. Responses name the user of the connection in X-User. */
async function startApache(t, users) {
  const directory = scratchDirectory(t)
  const port = await freePort()
  writeFileSync(join(directory, 'page'), 'secret')
  writeFileSync(
    join(directory, 'httpd.conf'),
    `ServerName localhost
Listen 127.0.0.1:${port}
PidFile httpd.pid
ErrorLog error.log
DocumentRoot ${directory}
User nobody
Group nogroup
KeepAliveTimeout 60
${['mpm_event', 'authn_core', 'authz_core', 'authz_user', 'auth_gssapi', 'headers'].map((name) => `LoadModule ${name}_module ${modules}/mod_${name}.so`).join('\n')}
<Location />
  AuthType GSSAPI
  AuthName test
  GssapiAllowedMech ntlmssp
  GssapiConnectionBound On
  Require valid-user
  Header set X-User "expr=%{REMOTE_USER}"
</Location>
`,
  )
  const apache = startProgram(t, 'apache2', ['-d', directory, '-f', 'httpd.conf', '-DFOREGROUND'], {
    env: { NTLM_USER_FILE: users },
    detached: true,
  })
  await apache.until('Apache listens', () => accepts(port))
  return port
}

testOnTransports(
  needed,
  'a user signs in through round robin, and no anonymous client is served as that user',
  async (t, transport) => {
    const users = join(scratchDirectory(t), 'users')
    writeFileSync(users, 'EXAMPLE:user1:test-password\n')
    const { url } = await startHaechi(t, transport, [await startApache(t, users), await startApache(t, users)])
    /** Two requests on one connection; status and user of each. */
    const curl = async (...args) => {
      const each = ['--output', '/dev/null', `${url}/page`]
      const { stdout } = await promisify(execFile)(
        'curl',
        ['--silent', '--write-out', '%{http_code} %header{x-user}\n', ...args, ...each, ...each],
        { env: { NTLM_USER_FILE: users } },
      )
      return stdout
        .trim()
        .split('\n')
        .map((line) => line.trim())
    }
    for (let round = 0; round < 2; round++) {
      t.deepEqual(await curl('--negotiate', '--user', ':'), ['200 EXAMPLE\\user1', '200 EXAMPLE\\user1'])
      for (let client = 0; client < 3; client++) t.deepEqual(await curl(), ['401', '401'])
    }
  },
)
