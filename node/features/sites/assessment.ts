/** For the review of a change: which clients get the maintenance page. */
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { siteMessages } from './messages/en.ts'
import { maintenanceGuard } from './guard.ts'

export const maintenanceAssessment: Assessment<'maintenance'> = {
  filter: 'maintenance',
  prepare(filter, context) {
    const decide = maintenanceGuard.prepare(filter, context)
    const reply = { status: 503, cause: siteMessages.maintenanceMode(), isMaintenance: true }
    return (client) => (decide(client) === 'admit' ? {} : { reply })
  },
}
