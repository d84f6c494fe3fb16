/** Compares the guards of routes, for a path whose different readings match different routes. Pure. */
import { resolveFilter, type AppliedFilter, type FilterOwner } from '../../../config/filters/resolve.ts'
import { guardNames, isDenyRoute, isEnabled } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'
import type { ListenerDefaults, RoutePlan } from './plan.ts'
import { weakenedFields, type GuardName } from '../../../features/guards.ts'

/** Whether one of the rules responds with an error. */
export function hasRefusingRule(rules: RoutePlan['rules']): boolean {
  return rules?.some(isDenyRoute) === true
}

const reroutes = (route: RoutePlan | undefined): boolean =>
  route?.rules?.some(({ next }) => next === 'reroute') === true

/** Whether no request of a route reaches a member. */
export function alwaysReplies(route: RoutePlan | undefined): boolean {
  return (route?.respond ?? route?.redirect) !== undefined && !reroutes(route)
}

/** Whether a request that takes `chosen` misses a rule of `other` that may lead to the guards of any other route. */
export function skipsReroute(chosen: RoutePlan | undefined, other: RoutePlan | undefined): boolean {
  return reroutes(other) && !alwaysReplies(chosen) && !same(other?.rules, chosen?.rules)
}

/** Whether a route has other guards than its listener. */
export function differsInGuards(route: RoutePlan, listener: RoutePlan['settings'] | undefined): boolean {
  if ((route.maxRequestBodyBytes ?? route.wafExclusions) !== undefined) return true
  return skipsGuard(undefined, route, listener) || skipsGuard(route, undefined, listener)
}

/**
 * Whether a request that takes `chosen` could reach a member without passing a guard of `other`.
 * An undefined route stands for the listener's default pool.
 */
export function skipsGuard(
  chosen: RoutePlan | undefined,
  other: RoutePlan | undefined,
  listener: RoutePlan['settings'] | undefined,
): boolean {
  if (alwaysReplies(chosen)) return false
  if (isDenyRoute(other)) return true
  if (hasRefusingRule(other?.rules) && !same(other?.rules, chosen?.rules)) return true
  if (hasRefusingRule(other?.responseRules) && !same(other?.responseRules, chosen?.responseRules)) return true
  return guardNames.some((name) => {
    // `clientAddress` is the same for all routes. The body limit depends on the request: see `skipsLimit`.
    if (name === 'clientAddress' || name === 'maxRequestBodyBytes') return false
    const required = guardsOf(name, other, listener)
    if (required.length === 0) return false
    const passed = guardsOf(name, chosen, listener)
    return required.some((guard) => !passed.some((one) => weakenedFields(guard, one).length === 0))
  })
}

/** Without those of sites and paths, which hold for every reading of a path, and without the listener's rate limit. */
function guardsOf<Name extends GuardName>(
  name: Name,
  route: RoutePlan | undefined,
  listener: FilterOwner = {},
): AppliedFilter<Name>[] {
  const own = route?.rateLimit === undefined ? route?.settings : { ...route.settings, rateLimit: route.rateLimit }
  return resolveFilter(name, listener, own, [])
}

/**
 * Whether a client that spells a path of `other` so that it takes `chosen` gets more than the limits of `other` allow.
 * An equal rate limit with its own buckets would double the allowance.
 * @param bodyBytes Infinity: the length is not known yet
 */
export function skipsLimit(
  chosen: RoutePlan,
  other: RoutePlan | undefined,
  listener: ListenerDefaults,
  bodyBytes: number,
): boolean {
  if (alwaysReplies(chosen)) return false
  const ofListener = { maxRequestBodyBytes: listener.maxRequestBodyBytes }
  const bodyLimitOf = (route?: RoutePlan): number =>
    resolveFilter('maxRequestBodyBytes', ofListener, route, [])[0]?.settings ?? Infinity
  if (Math.min(bodyBytes, bodyLimitOf(chosen)) > bodyLimitOf(other)) return true
  if (other?.rateLimit === undefined) return false
  const bucketsOf = (route: RoutePlan): unknown => {
    const group = guardsOf('rateLimit', route, listener.settings)[0]?.access?.limitGroup
    return group === undefined ? route.name : [group, route.rateLimit]
  }
  return !same(bucketsOf(chosen), bucketsOf(other))
}

/** Whether a client that spells a path of `other` so that it takes `chosen` gets WAF exclusions that `other` lacks. */
export function gainsExclusions(chosen: RoutePlan, other: RoutePlan | undefined, listener: ListenerDefaults): boolean {
  const { wafExclusions } = chosen
  if (wafExclusions === undefined) return false
  if (guardsOf('waf', other, listener.settings).length === 0 && !listener.siteNeeds?.filters.includes('waf'))
    return false
  return !same(wafExclusions, other?.wafExclusions) && sharesBackend(chosen, other, listener)
}

/** Whether a route itself admits only some clients, or none. */
export function restrictsClients({ respond, rules, settings: { auth, access, spiffe } }: RoutePlan): boolean {
  if (respond !== undefined) return respond.status >= 400 && respond.status < 500
  if (isEnabled(auth) || isEnabled(spiffe) || hasRefusingRule(rules)) return true
  return (
    isEnabled(access) &&
    Boolean(
      access?.allowSources?.length ||
      access?.denySources?.length ||
      access?.allowLists?.length ||
      access?.denyLists?.length ||
      access?.clientAuthority,
    )
  )
}

/** Whether a path names the same resource on both routes. */
export function sharesBackend(route: RoutePlan, other: RoutePlan | undefined, listener: ListenerDefaults): boolean {
  if (other === undefined) return route.pool >= 0 && route.pool === listener.pool
  const backendOf = ({ pool, pools, poolMap = '', static: files }: RoutePlan): unknown => [
    pool,
    pools,
    poolMap,
    files?.directory ?? files?.archive ?? '',
  ]
  const { prefix, target, regex = '', host = '' } = other.rewrite ?? {}
  return (prefix ?? target) === undefined && regex + host === '' && same(backendOf(route), backendOf(other))
}
