/** Keeps the revocation lists that `listSources` refreshes when their authority is replaced or rolled back. */
import { isIssuedBy, isOlder, listsOf, seriesOf } from '../../../base/x509/crl.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import type { CertificateContent } from '../../../state/types.ts'
import { certificatesOf } from '../../../traffic/certificates/facts.ts'

/**
 * Adds the lists in use that the new CAs have signed, so that no revoked client gets in before the next refresh.
 * Of two lists of one series only the newer is stored, because both may not fit.
 */
export function withRefreshedLists(content: CertificateContent, state: ClusterState): CertificateContent {
  const { name } = content
  const known = state.certificate(name)
  if (content.kind !== 'authority' || known?.kind !== 'authority') return content
  if (state.document.listSources?.some(({ authority }) => authority === name) !== true) return content
  const issuers = certificatesOf(content.certificates)
  const given = listsOf(content.revocations)
  const kept = listsOf(known.revocations).filter(
    (list) =>
      given.every((one) => seriesOf(one) !== seriesOf(list) || (one.pem !== list.pem && !isOlder(list, one))) &&
      issuers.some((issuer) => isIssuedBy(list, issuer)),
  )
  if (kept.length === 0) return content
  const replaced = new Set(kept.map(seriesOf))
  const revocations = [...given.filter((list) => !replaced.has(seriesOf(list))), ...kept].map(({ pem }) => pem).join('')
  return { kind: 'authority', name, certificates: content.certificates, revocations }
}
