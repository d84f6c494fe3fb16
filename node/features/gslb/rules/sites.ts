/** The sites are unique, include this cluster, and can exchange reports. Pure. */
import { gslbMessages } from '../messages/en.ts'
import { rulesMessages } from '../../../../messages/en/rules.ts'
import type { ProblemList } from '../../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../../config/schema/document.ts'
import type { Gslb } from '../schema.ts'
import { kindOf } from '../../../config/values/address.ts'
import { addressKinds, unknownName } from '../../../config/rules/wording.ts'
import { addressesOf } from '../../../config/values/listener-address.ts'

const minSecretBytes = 32

export function checkHostAddress(address: string, field: string, out: ProblemList): void {
  const kind = kindOf(address)
  if (kind === 'link-local') out.add(field, rulesMessages.linkLocalAddress({ address }))
  else if (kind !== 'unicast' && kind !== 'loopback')
    out.add(field, rulesMessages.notOneHost({ address, kind: addressKinds[kind] }))
}

export function checkSites(
  { site, secret, previousSecret, sites }: Gslb,
  document: ExpandedDocument,
  out: ProblemList,
): void {
  const names = sites.map(({ name }) => name)
  if (site === undefined && sites.length > 0) out.add('/gslb/site', gslbMessages.siteMissing({ names }))
  if (site !== undefined && !names.includes(site)) out.add('/gslb/site', unknownName(gslbMessages.site(), site, names))
  if (secret === undefined && sites.length > 1) out.add('/gslb/secret', gslbMessages.requiredWithSites())
  for (const [field, value] of Object.entries({ secret, previousSecret }))
    if (value !== undefined && new TextEncoder().encode(value).length < minSecretBytes)
      out.add(`/gslb/${field}`, gslbMessages.secretTooShort({ min: minSecretBytes }))
  for (const [index, { name, addresses, port }] of sites.entries()) {
    const field = `/gslb/sites/${index}`
    const first = names.indexOf(name)
    if (first < index) out.add(`${field}/name`, rulesMessages.nameTaken({ name, field: `/gslb/sites/${first}` }))
    for (const [at, address] of addresses.entries()) checkHostAddress(address, `${field}/addresses/${at}`, out)
    if (sites.length === 1) continue
    if (addresses.length === 0) out.add(`${field}/addresses`, gslbMessages.requiredWithSites())
    if (name !== site) continue
    const taken = document.listeners.find((listener) => {
      const hasPort =
        listener.protocol !== 'udp' && port >= listener.port && port <= (listener.portEnd ?? listener.port)
      return hasPort && addressesOf(listener, document).some((one) => ['0.0.0.0', '::', ...addresses].includes(one))
    })
    if (taken !== undefined) out.add(`${field}/port`, gslbMessages.reportPortTaken({ port, name: taken.name }))
  }
}
