/** The routes of a site in a document, and the features that they use. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../../../../api/contract/types.ts'
import { isOn, settingsOf, type Settings } from '../../../../../webui/src/draft/model/filters.ts'
import { partsOf, type SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import type { SiteTraffic } from '../../api-schemas.ts'

export interface SiteRoute {
  readonly listener: Listener
  readonly route: Route
  /** `LISTENER/ROUTE` */
  readonly id: string
  readonly pointer: string
  /** What else the route serves: host names, and a regular expression. */
  readonly otherHosts: readonly string[]
}

/** @param host in lower case */
export function routesOf({ listeners }: ConfigurationDocument, host: string): SiteRoute[] {
  const isHost = (name: string): boolean => name.toLowerCase() === host
  return listeners.flatMap((listener, i) => {
    if (listener.protocol !== 'http' && listener.protocol !== 'https') return []
    return listener.routes.flatMap((route, k) => {
      if (!route.hosts.some(isHost)) return []
      const otherHosts = route.hosts.filter((name) => !isHost(name)).concat(route.match?.hostRegex ?? [])
      return {
        listener,
        route,
        id: `${listener.name}/${route.name}`,
        pointer: `/listeners/${i}/routes/${k}`,
        otherHosts,
      }
    })
  })
}

/** The names that all of the routes list, in lower case. */
export const commonHosts = (routes: readonly SiteRoute[]): string[] =>
  (routes[0]?.route.hosts ?? [])
    .filter((name) => routes.every(({ route }) => route.hosts.includes(name)))
    .map((name) => name.toLowerCase())

/** The settings that apply to the route; undefined: the filter is off. */
function effectiveSettings({ listener, route }: SiteRoute, name: string): Settings | undefined {
  const settings = settingsOf(route, name) ?? settingsOf(listener, name)
  return isOn(settings) ? settings : undefined
}

/** The features that get a chart: those that are on for a route or policy, or were at work during the range of `totals`. */
export function featuresInUse(
  routes: readonly SiteRoute[],
  policies: readonly SitePolicy[],
  totals: SiteTraffic['totals'],
): Record<'waf' | 'rateLimit' | 'cache' | 'compression', boolean> {
  const has = (name: string): boolean =>
    routes.some((one) => effectiveSettings(one, name) !== undefined) ||
    policies.flatMap(partsOf).some((part) => isOn(settingsOf(part, name)))
  return {
    waf: has('waf') || totals.wafBlocks > 0,
    rateLimit: has('rateLimit') || totals.rateLimited > 0,
    cache: has('cache') || totals.cacheHits + totals.cacheMisses > 0,
    compression: has('compression') || totals.compressionSavedBytes > 0,
  }
}
