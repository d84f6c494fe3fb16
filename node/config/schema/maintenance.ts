/** What a document puts into maintenance. Pure. */
import type { Route } from './document.ts'
import { isDenyRoute } from '../values/guards.ts'

export interface MaintenanceScope {
  /** The hosts whose serving routes are all in maintenance, in lower case. */
  readonly sites: ReadonlySet<string>
  /** The pools that only routes and listeners in maintenance use. A pool's own setting is not considered. */
  readonly pools: ReadonlySet<string>
}

export const noMaintenance: MaintenanceScope = { sites: new Set(), pools: new Set() }

/** Whether the rules of a route redirect or refuse all its requests. */
export const onlyRefusesOrRedirects = (route: Route): boolean =>
  route.rules !== undefined &&
  !(route.pool ?? route.pools ?? route.poolMap ?? route.static ?? route.respond ?? route.rewrite?.last) &&
  route.rules.every((rule) => rule.next !== 'reroute' && (rule.respond === undefined || isDenyRoute(rule)))

/** Whether a route delivers content, as opposed to redirecting or refusing. */
export const isServing = (route: Route): boolean =>
  (route.redirect === undefined && !isDenyRoute(route) && !onlyRefusesOrRedirects(route)) ||
  route.rules?.some(({ next }) => next === 'reroute') === true
