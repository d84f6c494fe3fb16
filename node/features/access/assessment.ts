/** For the review of a change. The sample has no certificates, and does not show concurrent requests. */
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { accessGuard } from './guard.ts'
import { requestAccessMessages } from './messages/en.ts'

export const accessAssessment: Assessment<'access'> = {
  filter: 'access',
  prepare(filter, context) {
    const decide = accessGuard.prepare(filter, context)
    // The address lists are decided, so a change of them alone leaves the doubt as it was.
    const settings = {
      ...filter.settings,
      allowSources: [],
      denySources: [],
      allowLists: [],
      denyLists: [],
      enabled: true,
    }
    const verdicts = {
      admit: {},
      refuse: { reply: { status: 403, cause: requestAccessMessages.reviewCause() } },
      unknown: { doubt: { reason: requestAccessMessages.reviewDoubt(), settings } },
    }
    return (client) => verdicts[decide(client)]
  },
}
