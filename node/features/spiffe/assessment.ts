/** For the review of a change. The sample has no certificates, so it reports the requests whose admitted ids change. */
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { spiffeMessages } from './messages/en.ts'
import { spiffeGuard } from './guard.ts'

const maxShownIds = 3

export const spiffeAssessment: Assessment<'spiffe'> = {
  filter: 'spiffe',
  prepare(filter, context) {
    const { allow = [], header } = filter.settings
    const decide = spiffeGuard.prepare(filter, context)
    const sorted = allow.toSorted()
    const ids = [...sorted.slice(0, maxShownIds), ...(sorted.length > maxShownIds ? ['…'] : [])].join(', ')
    const verdicts = {
      admit: {},
      refuse: { reply: { status: 403, cause: spiffeMessages.noCertificate() } },
      unknown: { doubt: { reason: spiffeMessages.reviewDoubt({ ids }), settings: [sorted, header] } },
    }
    return (client) => verdicts[decide(client)]
  },
}
