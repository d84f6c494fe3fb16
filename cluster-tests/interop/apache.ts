/** A real Apache on loopback that signs in connections by Negotiate with NTLM inside, as IIS does. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { accepts, scratchDirectory, startProgram } from './programs.ts'
import { freePort } from '../../testing/ports.ts'

const modules = '/usr/lib/apache2/modules'
export const apacheNeeds: readonly string[] = [
  'apache2',
  'curl',
  `${modules}/mod_auth_gssapi.so`,
  '/etc/gss/mech.d/mech.ntlmssp.conf',
]

/** `users`: the file of NTLM users. Resolves with its port. Responses name the user of the connection in X-User. */
export async function startApache(t: ExecutionContext, users: string): Promise<number> {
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
