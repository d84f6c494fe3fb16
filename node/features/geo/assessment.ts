/** For the review of a change: applies the proxy's geo rules with the databases that this node has loaded. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { geoMessages } from './messages/en.ts'
import { GeoService } from './service/service.ts'
import { geoGuard } from './guard.ts'

export const geoAssessment: Assessment<'geo'> = {
  filter: 'geo',
  prepare(filter, context) {
    const locator = context.canLocate ? context.services.get(GeoService).locator : undefined
    const decide = geoGuard.prepare(filter, { ...context, locator })
    const verdicts = {
      admit: {},
      refuse: { reply: { status: 403, cause: geoMessages.reviewCause() } },
      unknown: { doubt: { reason: reviewMessages.otherGeoDatabase(), settings: filter.settings } },
    }
    return (client) => verdicts[decide(client)]
  },
}
