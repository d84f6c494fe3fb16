/** The decision and the comparison of every guard (`../traffic/proxy/guards/README.md`). Workers load it. */
import type { AppliedFilter } from '../config/filters/resolve.ts'
import type { siteGuardNames } from '../config/values/guards.ts'
import { bodyLimitGuard, denyGuard, rateLimitGuard } from '../traffic/proxy/guards/core-guards.ts'
import type { Decide, Guard, GuardContext } from '../traffic/proxy/guards/guard.ts'
import { banGuard, challengeGuard } from './abuse/guard.ts'
import { accessGuard } from './access/guard.ts'
import { authGuard } from './auth/guard.ts'
import { geoGuard } from './geo/guard.ts'
import { scriptsGuard } from './scripts/guard.ts'
import { maintenanceGuard } from './sites/guard.ts'
import { spiffeGuard } from './spiffe/guard.ts'
import { wafGuard } from './waf/guard.ts'

export type GuardName = (typeof siteGuardNames)[number]

export { certificateGuard, concurrencyGuard } from './access/guard.ts'

/** The type makes a new guard field fail to compile until it is listed here. */
const guards: { readonly [Name in GuardName]: Guard<Name> } = {
  access: accessGuard,
  auth: authGuard,
  ban: banGuard,
  challenge: challengeGuard,
  deny: denyGuard,
  geo: geoGuard,
  maintenance: maintenanceGuard,
  maxRequestBodyBytes: bodyLimitGuard,
  rateLimit: rateLimitGuard,
  scripts: scriptsGuard,
  spiffe: spiffeGuard,
  waf: wafGuard,
}

export const isGuardFilter = (filter: AppliedFilter): filter is AppliedFilter<GuardName> =>
  Object.hasOwn(guards, filter.name)

export function decisionOf<Name extends GuardName>(filter: AppliedFilter<Name>, context: GuardContext): Decide {
  return guards[filter.name].prepare(filter, context)
}

export function weakenedFields<Name extends GuardName>(
  before: AppliedFilter<Name>,
  after: AppliedFilter<Name>,
): string[] {
  return guards[before.name].weakenedFields(before, after)
}
