/** How the review of a change predicts each filter. A change to a filter that is not listed is reported as not assessed. */
import type { AnyAssessment } from '../changes/review/model/assessment.ts'
import { challengeAssessment } from './abuse/assessment.ts'
import { accessAssessment } from './access/assessment.ts'
import { authAssessment } from './auth/assessment.ts'
import { cleartextPasswords } from './auth/risks.ts'
import { sharedPages } from './cache/risks.ts'
import { corsAssessment } from './cors/assessment.ts'
import { geoAssessment } from './geo/assessment.ts'
import { lostNetworks } from './geo/lost-networks.ts'
import { maintenanceAssessment } from './sites/assessment.ts'
import { spiffeAssessment } from './spiffe/assessment.ts'
import { lostHomePages } from './static/service/home-pages.ts'
import { lostBlocking } from './waf/lost-blocking.ts'
import { unreachableBodyLimits } from './waf/risks.ts'
import { wafAssessment } from './waf/assessment.ts'

export { regainedUsers } from './auth/regained-users.ts'
export { lostUsers } from './directory/lost-users.ts'
export { regainedRoles } from './directory/regained-roles.ts'
export { lostHosts } from './kubernetes/lost-hosts.ts'
export { restrictedServices } from './kubernetes/restricted-services.ts'
export { endsInspection, inspectedPart } from './waf/inspection.ts'

export const assessments: readonly AnyAssessment[] = [
  accessAssessment,
  authAssessment,
  challengeAssessment,
  corsAssessment,
  geoAssessment,
  maintenanceAssessment,
  spiffeAssessment,
  wafAssessment,
]

/** For `../changes/effects/risky-filters.ts`. An `identity` has no names of objects, so a rename is no new hazard. */
export const riskFinders = [cleartextPasswords, sharedPages, unreachableBodyLimits]

/** For `../changes/uploads/hazards.ts`: the harm if a file of this kind is replaced. */
export const fileAssessments = { mmdb: lostNetworks, 'waf-rules': lostBlocking, 'static-site': lostHomePages }
