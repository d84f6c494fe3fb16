/** The fields of a stored document that use entries of the certificate store. Pure. */
import { certificateNamesOf, type CertificateName } from '../schema/certificate-names.ts'
import type { Expansion } from './expand.ts'

/** As `certificateNamesOf`, with the certificates that sites order by `auto`. */
export function certificateUses({ stored, sites }: Expansion): Pick<CertificateName, 'field' | 'name'>[] {
  const ordered = [...sites.values()].flatMap(({ site, index, homes }) =>
    site.orders(homes).map((order) => ({ name: order.name, field: `/sites/${index}${site.fields.get(order)}` })),
  )
  return [...certificateNamesOf(stored), ...ordered]
}
