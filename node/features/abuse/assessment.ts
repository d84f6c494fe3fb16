/** For the review of a change: browsers can solve the challenge, and other clients cannot. */
import { buildAddressSet, inAddressSet } from '../../traffic/proxy/shared/address-set.ts'
import { parseAddress } from '../../traffic/proxy/shared/address.ts'
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { hasName } from '../../changes/review/model/request.ts'
import { abuseMessages } from './messages/en.ts'

export const challengeAssessment: Assessment<'challenge'> = {
  filter: 'challenge',
  prepare(settings) {
    const ofBrowsers = { doubt: { reason: abuseMessages.reviewDoubt(), settings } }
    const ofPrograms = { doubt: { reason: abuseMessages.reviewPrograms(), settings } }
    const exempt = buildAddressSet(settings.exempt)
    const words = new Uint32Array(4)
    return (request) => {
      const family = parseAddress(request.client, words)
      if (family !== 0 && inAddressSet(exempt, family, words)) return {}
      // Every browser sends this header, but so can a program.
      return settings.requests !== undefined || hasName(request, 'headers', 'accept-language') ? ofBrowsers : ofPrograms
    }
  },
}
