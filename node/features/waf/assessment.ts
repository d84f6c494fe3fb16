/** For the review of a change: `detect` refuses nothing, and `block` reads what the sample does not have. */
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { wafMessages } from './messages/en.ts'
import { wafGuard } from './guard.ts'

export const wafAssessment: Assessment<'waf'> = {
  filter: 'waf',
  prepare(filter, context) {
    const decide = wafGuard.prepare(filter, context)
    const doubt = { reason: wafMessages.reviewDoubt(), settings: filter.settings }
    return (client) => (decide(client) === 'admit' ? {} : { doubt })
  },
}
