/** Keeps revocation lists from nodes that would not apply them. */
import { isDelta, listsOf } from '../../base/x509/crl.ts'
import { certificateLevel, largeListsLevel, sizeProblem } from '../../state/certificates.ts'
import type { CertificateContent } from '../../state/types.ts'

/** The command level at which every node can store the content, and enforces all of it. */
export function levelToStore(content: CertificateContent): number {
  if (content.kind !== 'authority') return certificateLevel
  const isNew = sizeProblem(content) !== undefined || listsOf(content.revocations).some(isDelta)
  return isNew ? largeListsLevel : certificateLevel
}
