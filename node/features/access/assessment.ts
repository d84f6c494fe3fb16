/** For the review of a change: applies the address lists. The sample cannot decide the other settings. */
import { buildAddressSet, inAddressSet } from '../../traffic/proxy/shared/address-set.ts'
import { parseAddress } from '../../traffic/proxy/shared/address.ts'
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { requestAccessMessages } from './messages/en.ts'

export const accessAssessment: Assessment<'access'> = {
  filter: 'access',
  prepare({ allowSources, denySources, allowLists = [], denyLists = [], enabled: _enabled, ...settings }, { lists }) {
    const allowed = [buildAddressSet(allowSources), ...allowLists.flatMap((name) => lists.get(name) ?? [])]
    const denied = [buildAddressSet(denySources), ...denyLists.flatMap((name) => lists.get(name) ?? [])]
    const reply = { status: 403, cause: requestAccessMessages.reviewCause() }
    const hasMore = Object.values(settings).some((value) => (Array.isArray(value) ? value.length > 0 : Boolean(value)))
    const admitted = hasMore ? { doubt: { reason: requestAccessMessages.reviewDoubt(), settings } } : {}
    const words = new Uint32Array(4)
    return ({ client }) => {
      const family = parseAddress(client, words)
      const isIn = (sets: typeof allowed): boolean =>
        family !== 0 && sets.some((set) => inAddressSet(set, family, words))
      return isIn(denied) || (allowSources.length + allowLists.length > 0 && !isIn(allowed)) ? { reply } : admitted
    }
  },
}
