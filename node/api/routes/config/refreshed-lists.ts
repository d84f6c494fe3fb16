/** Keeps the revocation lists that `listSources` refreshes when their authority is replaced or rolled back. */
import type { ClusterState } from '../../../state/machine/state.ts'
import type { CertificateContent } from '../../../state/types.ts'
import { certificatesOf } from '../../../traffic/certificates/facts.ts'
import { revocationBlocks, revocationFaults } from '../../../traffic/certificates/revocation-list.ts'

/**
 * Adds the lists in use that the new CAs have signed, so that no revoked client gets in before the next refresh.
 * Of two lists of one CA, OpenSSL uses the newer, and the refresh removes the other.
 */
export function withRefreshedLists(content: CertificateContent, state: ClusterState): CertificateContent {
  const { name } = content
  const known = state.certificate(name)
  if (content.kind !== 'authority' || known?.kind !== 'authority') return content
  if (state.document.listSources?.some(({ authority }) => authority === name) !== true) return content
  const issuers = certificatesOf(content.certificates)
  const kept = revocationBlocks(known.revocations)
    .map((pem) => pem.trim())
    .filter((pem) => !content.revocations.includes(pem) && revocationFaults([pem], issuers).length === 0)
  if (kept.length === 0) return content
  const revocations = `${[content.revocations.trim(), ...kept].join('\n').trim()}\n`
  return { kind: 'authority', name, certificates: content.certificates, revocations }
}
