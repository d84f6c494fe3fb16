/**
 * Optional: what a feature compiles for each listener on the main thread, such as shared memory. It becomes the field
 * of that name in `ListenerPlan`. Plain settings need no entry: filters read them with `settingsOf`.
 */
import { abuseRulesOf } from './abuse/plan.ts'

export { abusePlanOf as abuse } from './abuse/plan.ts'
export { authPlanOf as auth } from './auth/plan.ts'
export { spiffeHeadersOf as spiffeHeaders } from './spiffe/plan.ts'
export { defaultPoolExclusionsOf as defaultPoolWafExclusions } from './waf/plan.ts'

/** The same for each site and each of its paths, as a field of `LayerPlan`. */
export const sitePlanners = { abuse: abuseRulesOf }

/** For all HTTP listeners at once, as `ListenerPlan.trustedHeaders`. */
export { trustedHeadersOf, type TrustedHeaders } from './auth/trusted-headers.ts'
