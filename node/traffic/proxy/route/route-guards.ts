/** Compares the guards of routes, for a path whose different readings match different routes. Pure. */
import {
  filtersNamed,
  resolveFilter,
  routeBodyLimitOf,
  type AppliedFilter,
  type FilterOwner,
} from '../../../config/filters/resolve.ts'
import { clearedBy, settingOf } from '../../../config/inheritance/inherit.ts'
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
  if ((route.maxRequestBodyBytes ?? route.wafExclusions) !== undefined || changesInheritedWaf(route)) return true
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
  const passed = guardsOf(chosen, listener)
  return guardsOf(other, listener).some((required) => !passed.some((one) => replaces(one, required)))
}

/**
 * Whether passing one guard is as good as passing `required`. A stricter setting is not enough, because a comparison
 * cannot see that it has counters of its own. `skipsLimit` checks the buckets of rate limits, and scripts have none.
 */
function replaces(passed: AppliedFilter<GuardName>, required: AppliedFilter<GuardName>): boolean {
  const { name, owner, settings, access } = required
  if (passed.name !== name) return false
  if (passed.settings === settings && passed.access === access) return true
  if (weakenedFields(required, passed).length > 0) return false
  if (name === 'rateLimit' || name === 'scripts') return true
  return (owner === 'listener' && passed.owner === owner) || same(passed.settings, settings)
}

/** `clientAddress` is the same for all routes. The body limit depends on the request: see `skipsLimit`. */
const comparedNames = guardNames.filter((name) => name !== 'clientAddress' && name !== 'maxRequestBodyBytes')

const unset = {}
/** By the listener's settings and the route, because each request with an ambiguous path needs them. */
const resolved = new WeakMap<object, WeakMap<object, readonly AppliedFilter<GuardName>[]>>()

/** Without those of sites and paths, which hold for every reading of a path, and without the listener's rate limit. */
function guardsOf(route: RoutePlan | undefined, listener: FilterOwner = unset): readonly AppliedFilter<GuardName>[] {
  return resolved
    .getOrInsertComputed(listener, () => new WeakMap())
    .getOrInsertComputed(route ?? unset, () => {
      const own = route && { ...route.settings, rateLimit: route.rateLimit }
      return comparedNames.flatMap((name) => resolveFilter<GuardName>(name, listener, own, []))
    })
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
  const bodyLimitOf = (route?: RoutePlan): number => routeBodyLimitOf(ofListener, route) || Infinity
  if (Math.min(bodyBytes, bodyLimitOf(chosen)) > bodyLimitOf(other)) return true
  if (other?.rateLimit === undefined) return false
  const bucketsOf = (route: RoutePlan): unknown => {
    const group = filtersNamed(guardsOf(route, listener.settings), 'rateLimit')[0]?.access?.limitGroup
    return group === undefined ? route.name : [group, route.rateLimit]
  }
  return !same(bucketsOf(chosen), bucketsOf(other))
}

/** What a route itself says about the WAF. It changes the settings that the route inherits from a site. */
const ownWafOf = (route: RoutePlan | undefined): readonly unknown[] => [
  isEnabled(route?.settings.waf) ? route?.settings.waf : undefined,
  ...clearedBy(route?.settings ?? unset).filter((path) => settingOf(path) === 'waf'),
]

const changesInheritedWaf = (route: RoutePlan): boolean => ownWafOf(route).some((part) => part !== undefined)

/**
 * Whether a client that spells a path of `other` so that it takes `chosen` gets WAF exclusions that `other` lacks, or
 * other settings in place of those that `other` inherits from a site.
 */
export function changesWaf(chosen: RoutePlan, other: RoutePlan | undefined, listener: ListenerDefaults): boolean {
  const hasSiteWaf = listener.siteNeeds?.filters.includes('waf') === true
  if (hasSiteWaf && changesInheritedWaf(chosen) && !same(ownWafOf(chosen), ownWafOf(other)))
    return sharesBackend(chosen, other, listener)
  const { wafExclusions } = chosen
  if (wafExclusions === undefined) return false
  if (!hasSiteWaf && !guardsOf(other, listener.settings).some(({ name }) => name === 'waf')) return false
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
