/** For the review of a change: which clients get the maintenance page. */
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { buildAddressSet, inAddressSet } from '../../traffic/proxy/shared/address-set.ts'
import { parseAddress } from '../../traffic/proxy/shared/address.ts'
import { siteMessages } from './messages/en.ts'

export const maintenanceAssessment: Assessment<'maintenance'> = {
  filter: 'maintenance',
  prepare({ allow }) {
    const allowed = buildAddressSet(allow)
    const reply = { status: 503, cause: siteMessages.maintenanceMode(), isMaintenance: true }
    const words = new Uint32Array(4)
    return ({ client }) => {
      const family = parseAddress(client, words)
      return family !== 0 && inAddressSet(allowed, family, words) ? {} : { reply }
    }
  },
}
