/** Where a document names certificates and pools: the texts with the annotation `refersTo`. Pure. */
import { textFinder } from './annotated-texts.ts'
import type { AdministratorOnly } from './base/parts.ts'
import type { AnyDocument } from './document.ts'

export interface CertificateName {
  /** JSON pointer of the field. */
  readonly field: string
  readonly name: string
  /** The kind of certificate that the field requires. */
  readonly kind: 'key-pair' | 'authority'
  /** Set if only administrators can change the field. */
  readonly administratorOnly?: AdministratorOnly
}

const findCertificates = textFinder(({ refersTo }) => refersTo === 'key-pair' || refersTo === 'authority')
const rank = ({ field }: CertificateName): number => (field.startsWith('/listeners/') ? 0 : 1)

/**
 * The certificates of the store that a document uses: those of listeners, then the others in the document's order.
 * Only an expanded document has the name of a site's `auto`.
 */
export function certificateNamesOf(document: AnyDocument): CertificateName[] {
  return findCertificates(document)
    .filter(
      ({ text, field }) => text !== '' && !(text === 'auto' && /^\/sites\/\d+\/(certificate$|additional)/.test(field)),
    )
    .map(({ field, text: name, annotations: { refersTo, administratorOnly } }) => ({
      field,
      name,
      kind: refersTo as CertificateName['kind'],
      ...(administratorOnly && { administratorOnly }),
    }))
    .sort((a, b) => rank(a) - rank(b))
}

/** The key pairs that the cluster orders itself. The `parent` of each is its order. */
export const issuedKeyPairsOf = textFinder(({ refersTo }) => refersTo === 'issued-key-pair')

/** The pools that settings other than listeners send requests to. */
export const poolReferencesOf = textFinder(({ refersTo }) => refersTo === 'pool')
