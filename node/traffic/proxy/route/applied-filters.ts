/** Resolves the filters of a route from a worker's plans. Pure. */
import { resolveFilters, type AppliedFilter } from '../../../config/filters/resolve.ts'
import type { RoutePlan } from './plan.ts'
import type { Policy } from './policy.ts'
import type { ListenerPlan } from './table.ts'

/** @param route undefined: the listener's default */
export function appliedFiltersOf(
  listener: ListenerPlan,
  route: RoutePlan | undefined,
  policy: Policy | undefined,
): AppliedFilter[] {
  const fieldsOf = (plan: ListenerPlan | RoutePlan) => {
    const { settings, rateLimit, headerEdits: headers, rewriteResponse, maxRequestBodyBytes } = plan
    return { ...settings, rateLimit, headers, rewriteResponse, maxRequestBodyBytes }
  }
  const ofRoute = route && { ...fieldsOf(route), respond: route.respond }
  return resolveFilters(fieldsOf(listener), ofRoute, policy?.layers ?? [])
}
