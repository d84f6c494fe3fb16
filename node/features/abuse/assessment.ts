/** For the review of a change: browsers can solve the challenge, and other clients cannot. */
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { hasName } from '../../changes/review/model/request.ts'
import { abuseMessages } from './messages/en.ts'
import { challengeGuard } from './guard.ts'

export const challengeAssessment: Assessment<'challenge'> = {
  filter: 'challenge',
  prepare(filter, context) {
    const { settings } = filter
    const ofBrowsers = { doubt: { reason: abuseMessages.reviewDoubt(), settings } }
    const ofPrograms = { doubt: { reason: abuseMessages.reviewPrograms(), settings } }
    const decide = challengeGuard.prepare(filter, context)
    return (client, request) => {
      if (decide(client) === 'admit') return {}
      // Every browser sends this header, but so can a program.
      return settings.requests !== undefined || hasName(request, 'headers', 'accept-language') ? ofBrowsers : ofPrograms
    }
  },
}
