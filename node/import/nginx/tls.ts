/** The `ssl_*` directives of an nginx server, in `http` and in `stream`. Pure. */
import type { Draft, Part } from '../draft/draft.ts'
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

export function tlsOf(scope: Scope, draft: Draft): ServerTls {
  const settings: Part = {}
  const protocols = scope.last('ssl_protocols')
  const versions = protocols?.args.map((version) => version.toLowerCase()) ?? []
  if (versions.length > 0 && versions.every((version) => version === 'tlsv1.3')) settings['profile'] = 'modern'
  else if (protocols !== undefined && versions.toSorted().join() !== 'tlsv1.2,tlsv1.3') {
    draft.note('differs', protocols, 'TLS 1.2 and 1.3 are spoken')
  }
  for (const ciphers of scope.all('ssl_ciphers')) {
    draft.note('differs', ciphers, 'the ciphers are those of the `profile`: ECDHE and AEAD alone')
  }
  if (scope.value('ssl_session_tickets') === 'off') settings['sessionTickets'] = false
  const certificates = scope.all('ssl_certificate').flatMap((directive, index) => {
    const [file = ''] = directive.args
    if (!file.includes('$')) return [draft.certificate(file, scope.all('ssl_certificate_key')[index]?.args[0])]
    draft.note('skipped', directive, 'the value has a variable that Haechi does not have')
    return []
  })
  const verify = scope.last('ssl_verify_client')
  if (verify === undefined || verify.args[0] === 'off') return { certificates, settings, isLocked: false }
  const authority = scope.value('ssl_client_certificate') ?? scope.value('ssl_trusted_certificate')
  const revocations = scope.last('ssl_crl')
  const mode = verify.args[0] === 'on' ? 'required' : verify.args[0] === 'optional' ? 'optional' : undefined
  if (authority === undefined || mode === undefined) {
    lock(draft, verify, 'client certificates can only be verified against an authority')
  } else settings['clientAuth'] = { mode, authority: draft.authority(authority) }
  if (revocations !== undefined) {
    lock(
      draft,
      revocations,
      'revocation lists are imported with the authority (`haechi certificate put --revocations`)',
    )
  }
  for (const depth of scope.all('ssl_verify_depth')) {
    draft.note('differs', depth, 'the length of the certificate chain is not limited')
  }
  if (scope.last('ssl_client_certificate') !== undefined) {
    for (const more of scope.all('ssl_trusted_certificate')) {
      draft.note('skipped', more, 'a listener has one authority for client certificates')
    }
  }
  return { certificates, settings, isLocked: settings['clientAuth'] === undefined || revocations !== undefined }
}

/** The certificates of a listener, or a placeholder if the file names none. */
export function certificatesOf(names: readonly string[], listen: Directive, draft: Draft): string[] {
  if (names.length > 0) return [...new Set(names)]
  const name = draft.certificate('placeholder.pem')
  draft.note('skipped', listen, `no certificate was found for this listener; store yours under the name ${name}`)
  return [name]
}
