/** The routes of a site in a document, and the features that they use. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../../../../api/contract/types.ts'
import { originOf } from '../../../../config/expansion/origins.ts'
import { coveringRoutes, listenersOf, reachedRoutes } from '../../../../config/sites/reach.ts'
import { isOn, settingsOf, type Settings } from '../../../../../webui/src/draft/model/filters.ts'
import { partsOf, type SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import type { SiteTraffic } from '../../api-schemas.ts'
import { revisionOf } from '../../../../../webui/src/draft/model/revisions.ts'

export interface SiteRoute {
  readonly listener: Listener
  /** The listener's default pool counts as a route. */
  readonly route: Route
  /** `LISTENER/ROUTE` */
  readonly id: string
  /** False: an entry has made it from its servers or paths. */
  readonly isWritten: boolean
}

/** The routes that list the host, or that its requests reach. @param host in lower case */
export function routesOf(stored: ConfigurationDocument, host: string): SiteRoute[] {
  const { expansion } = revisionOf(stored)
  return listenersOf(expansion.document, host).flatMap((listener) => {
    const reached = reachedRoutes(listener, host)
    return coveringRoutes(listener, host)
      .filter((route) => reached.includes(route) || route.hosts.some((name) => name.toLowerCase() === host))
      .map((route) => {
        const isWritten = originOf(expansion, route)?.field.startsWith('/routes/') ?? true
        return { listener, route, id: `${listener.name}/${route.name}`, isWritten }
      })
  })
}

/** Opens the route on its listener's page. */
export const routeHref = (listener: Listener, { name }: Route): string =>
  `/listeners/${listener.name}?search=${name}&route=${name}`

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
