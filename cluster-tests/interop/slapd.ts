/** A real OpenLDAP server on loopback, with TLS and StartTLS. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Client } from 'ldapts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { findProgram } from '../../testing/find-program.ts'
import { freePort } from '../../testing/ports.ts'
import { accepts, type Owner, type Program, scratchDirectory, startProgram } from './programs.ts'

export const baseDn = 'dc=example,dc=com'
export const serviceAccount = { bindDn: `cn=haechi,${baseDn}`, bindPassword: 'service password' }
/** An entry of this name may read all others. Unlike that of `serviceAccount`, its password can change. */
export const readerDn = `uid=reader,${baseDn}`

export const passwordOf = (name: string): string => `Pässword 1 of ${name.length}${name.slice(0, 2)}`

/** An LDIF entry. */
export function person(name: string, dn = `uid=${name},${baseDn}`, cn = name): string {
  const password = Buffer.from(passwordOf(name)).toString('base64')
  return `dn: ${dn}\nobjectClass: inetOrgPerson\nuid: ${name}\ncn: ${cn}\nsn: ${name}\nuserPassword:: ${password}`
}

/** An LDIF entry. `members` are relative to the base DN. */
export function group(name: string, ...members: string[]): string {
  const lines = members.map((member) => `\nmember: ${member},${baseDn}`)
  return `dn: cn=${name},${baseDn}\nobjectClass: groupOfNames\ncn: ${name}${lines.join('')}`
}

/** Writes cert.pem and key.pem for a server. @returns the CA as PEM */
export async function writeServerCertificate(directory: string, host: string): Promise<string> {
  const authority = await makeCertificate('Directory CA', { ca: true })
  const leaf = await makeCertificate('directory', { issuer: authority, names: [host] })
  writeFileSync(join(directory, 'cert.pem'), leaf.pem)
  writeFileSync(join(directory, 'key.pem'), leaf.key.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 })
  return authority.pem
}

interface Slapd {
  readonly ldapUrl: string
  readonly ldapsUrl: string
  readonly ca: string
  /** Has cert.pem and key.pem. */
  readonly directory: string
  /** Its output has a line for each operation. */
  readonly program: Program
  /** May change every entry. */
  readonly admin: Client
}

/** An LDIF entry. With it, five wrong passwords lock an account. */
export const lockoutPolicy: string = `dn: cn=policy,${baseDn}\nobjectClass: device\nobjectClass: pwdPolicy\ncn: policy\npwdAttribute: userPassword\npwdLockout: TRUE\npwdMaxFailure: 5`

/** Like Active Directory, it accepts a bind with an empty password. */
export async function startSlapd(t: Owner, entries: readonly string[], hasTls = true): Promise<Slapd> {
  const directory = scratchDirectory(t)
  const ca = await writeServerCertificate(directory, '127.0.0.1')
  const [config, data] = [join(directory, 'slapd.conf'), join(directory, 'data.ldif')]
  const hasLockout = entries.includes(lockoutPolicy)
  const lines = [
    ...['core', 'cosine', 'inetorgperson', 'nis'].map((name) => `include /etc/ldap/schema/${name}.schema`),
    ...(hasTls ? [`TLSCertificateFile ${directory}/cert.pem`, `TLSCertificateKeyFile ${directory}/key.pem`] : []),
    'modulepath /usr/lib/ldap',
    'moduleload back_mdb',
    ...(hasLockout ? ['moduleload ppolicy'] : []),
    'allow bind_anon_dn',
    'database mdb',
    `suffix "${baseDn}"`,
    `rootdn "${serviceAccount.bindDn}"`,
    `rootpw "${serviceAccount.bindPassword}"`,
    `directory ${directory}`,
    'dbnosync',
    'index objectClass,uid,member,uniqueMember,memberUid eq',
    `access to * by dn.exact="${readerDn}" read by * auth`,
    ...(hasLockout ? ['overlay ppolicy', `ppolicy_default "cn=policy,${baseDn}"`] : []),
  ]
  writeFileSync(config, `${lines.join('\n')}\n`)
  writeFileSync(data, `${[`dn: ${baseDn}\nobjectClass: domain\ndc: example`, ...entries].join('\n\n')}\n`)
  await promisify(execFile)(findProgram('slapd')!, ['-T', 'add', '-q', '-f', config, '-l', data])
  const port = await freePort()
  const [ldapUrl, ldapsUrl] = [`ldap://127.0.0.1:${port}`, `ldaps://127.0.0.1:${await freePort()}`]
  const program = startProgram(t, 'slapd', [
    '-d',
    'stats',
    '-f',
    config,
    '-h',
    hasTls ? `${ldapsUrl} ${ldapUrl}` : ldapUrl,
  ])
  await program.until('slapd listens', () => accepts(port))
  const admin = new Client({ url: ldapUrl })
  await admin.bind(serviceAccount.bindDn, serviceAccount.bindPassword)
  t.teardown(() => admin.unbind())
  return { ldapUrl, ldapsUrl, ca, directory, program, admin }
}
