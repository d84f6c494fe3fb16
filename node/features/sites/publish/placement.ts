/** Where a new site's route goes: before the first route that would take all its requests, behind all others. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { Route } from '../../../config/schema/document.ts'
import { isDisabled } from '../../../config/schema/effective.ts'
import { onlyRefusesOrRedirects } from '../../../config/schema/maintenance.ts'
import { coveredHosts, isUnconditional, poolsOf } from '../../../config/sites/route-hosts.ts'
import { guardsOf, refusesByRule } from '../../../config/values/guards.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'

export interface Placement {
  readonly index: number
  /** Routes before `index` that match some of the site's requests. */
  readonly earlier: readonly Route[]
  /** Routes from `index` on that get some of those requests now. */
  readonly overtaken: readonly Route[]
  /** Those of `overtaken` whose effect cannot be kept by copying `guardsOf` the first one. */
  readonly bypassed: readonly Route[]
  /** The hosts that no catch-all takes. */
  readonly unmatched: readonly string[]
}

/** The usual responses to an unknown host. */
const unknownHostStatuses = [404, 421]

export function* placementOf(routes: readonly Route[], hosts: readonly string[]): Steps<Placement> {
  const earlier: Route[] = []
  const overtaken: Route[] = []
  const bypassed: Route[] = []
  let index = routes.length
  /** The hosts whose requests can get as far as this route. */
  let remaining = hosts
  let hasAllowRoute = false
  for (const [at, route] of routes.entries()) {
    yield
    if (isDisabled(route)) continue
    const covered = coveredHosts(route, remaining)
    if (covered.length === 0 && !remaining.some((host) => mayMatchPartOf(route, host))) continue
    const isCatchAll = covered.length > 0 && isUnconditional(route)
    if (isCatchAll) {
      index = Math.min(index, at)
      remaining = remaining.filter((host) => !covered.includes(host))
    }
    if (at < index) {
      earlier.push(route)
      hasAllowRoute ||= covered.length > 0 && serves(route)
      continue
    }
    overtaken.push(route)
    const losesGuards = refusesByRule(route) || (at > index && Object.keys(guardsOf(route)).length > 0)
    if (!isCatchAll || losesGuards || denies(route, hasAllowRoute)) bypassed.push(route)
  }
  return { index, earlier, overtaken, bypassed, unmatched: remaining }
}

export const serves = (route: Route): boolean =>
  (route.redirect ?? route.respond) === undefined && !onlyRefusesOrRedirects(route)

/** Behind a route that forwards only some requests, any response or redirect refuses the rest. */
function denies(route: Route, hasAllowRoute: boolean): boolean {
  if (poolsOf(route).length > 0) return false
  const status = route.respond?.status ?? 0
  const pattern = route.match?.hostRegex
  const isForEveryHost = pattern === '.*' || (route.hosts.length === 0 && pattern === undefined)
  return hasAllowRoute || (status >= 400 && !(isForEveryHost && unknownHostStatuses.includes(status)))
}

const mayMatchPartOf = (route: Route, host: string): boolean =>
  host.startsWith('*.') &&
  (route.match?.hostRegex !== undefined || route.hosts.some((name) => routeHostCovers(host, name.toLowerCase())))

export const mayMatch = (route: Route, hosts: readonly string[]): boolean =>
  coveredHosts(route, hosts).length > 0 || hosts.some((host) => mayMatchPartOf(route, host))
