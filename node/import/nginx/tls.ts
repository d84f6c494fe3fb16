/** The `ssl_*` directives of an nginx server, in `http` and in `stream`. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Draft, Part } from '../draft/draft.ts'
import { suitesOf } from '../draft/cipher-string.ts'
import { minorVersionOf, policyFields } from '../draft/tls-policy.ts'
import type { Directive } from './lines.ts'
import { lock, type Scope } from './scope.ts'

export const tlsDirectives = [
  'ssl_certificate',
  'ssl_certificate_key',
  'ssl_client_certificate',
  'ssl_trusted_certificate',
  'ssl_crl',
  'ssl_verify_client',
  'ssl_verify_depth',
  'ssl_protocols',
  'ssl_ciphers',
  'ssl_session_tickets',
]

export interface ServerTls {
  readonly certificates: readonly string[]
  /** Fields of the listener's `tls`, without the certificates. */
  readonly settings: Part
  /** Client certificates cannot be checked as nginx does. That is reported; the server must refuse traffic. */
  readonly isLocked: boolean
}

/** The fields of `tls` for `ssl_protocols` and `ssl_ciphers`, or for their `proxy_` forms. */
export function tlsPolicyOf(side: 'listener' | 'pool', scope: Scope, draft: Draft): Part {
  const prefix = side === 'pool' ? 'proxy_' : ''
  const ciphers = scope.last(`${prefix}ssl_ciphers`)
  const cipherString = ciphers?.args[0] ?? ''
  const suites = suitesOf(cipherString)
  if (ciphers !== undefined && suites.length === 0) draft.note('differs', ciphers, importsMessages.noKnownCiphers())
  const lines = scope.all(`${prefix}ssl_protocols`)
  const names = lines.flatMap(({ args }) => args).filter((name) => /^tlsv1(\.[1-3])?$/i.test(name))
  const versions = new Set(names.map(minorVersionOf))
  const lowest = versions.size === 0 ? 2 : Math.min(...versions)
  // Many files list the old versions by habit. With OpenSSL 3, nginx accepts them only at security level 0.
  const isUnused = lowest < 2 && versions.has(2) && !cipherString.includes('@SECLEVEL=0')
  for (const line of lines) {
    if (isUnused) draft.note('differs', line, nginxMessages.oldTlsOff())
    else if (lowest < 2) draft.note('differs', line, importsMessages.insecureTls())
    else if (!versions.has(3)) draft.note('differs', line, importsMessages.tlsVersions())
  }
  return policyFields(side, isUnused ? 2 : lowest, suites)
}

export function tlsOf(scope: Scope, draft: Draft): ServerTls {
  const settings = tlsPolicyOf('listener', scope, draft)
  if (scope.value('ssl_session_tickets') === 'off') settings['sessionTickets'] = false
  const certificates = scope.all('ssl_certificate').flatMap((directive, index) => {
    const [file = ''] = directive.args
    if (!file.includes('$')) return [draft.certificate(file, scope.all('ssl_certificate_key')[index]?.args[0])]
    draft.note('skipped', directive, nginxMessages.unsupportedVariableInValue())
    return []
  })
  const verify = scope.last('ssl_verify_client')
  if (verify === undefined || verify.args[0] === 'off') return { certificates, settings, isLocked: false }
  const authority = scope.value('ssl_client_certificate') ?? scope.value('ssl_trusted_certificate')
  const revocations = scope.last('ssl_crl')
  const mode = verify.args[0] === 'on' ? 'required' : verify.args[0] === 'optional' ? 'optional' : undefined
  if (authority === undefined || mode === undefined) {
    lock(draft, verify, nginxMessages.clientAuthNeedsCa())
  } else settings['clientAuth'] = { mode, authority: draft.authority(authority) }
  if (revocations !== undefined) {
    lock(draft, revocations, nginxMessages.revocationLists())
  }
  for (const depth of scope.all('ssl_verify_depth')) {
    draft.note('differs', depth, nginxMessages.chainDepth())
  }
  if (scope.last('ssl_client_certificate') !== undefined) {
    for (const more of scope.all('ssl_trusted_certificate')) {
      draft.note('skipped', more, nginxMessages.oneClientCa())
    }
  }
  return { certificates, settings, isLocked: settings['clientAuth'] === undefined || revocations !== undefined }
}

/** The certificates of a listener, or a placeholder if the file names none. */
export function certificatesOf(names: readonly string[], listen: Directive, draft: Draft): string[] {
  if (names.length > 0) return [...new Set(names)]
  const name = draft.certificate('placeholder.pem')
  draft.note('skipped', listen, nginxMessages.noCertificate({ name }))
  return [name]
}
