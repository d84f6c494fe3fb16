/** The routes of a site in a document, and what its filter switches do to them. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../../../../api/contract/types.ts'
import { isOn, settingsOf, withMode, type Settings } from '../../../../../webui/src/draft/model/filters.ts'
import { sameValue } from '../../../../../webui/src/draft/model/difference.ts'
import { withOptional } from '../../../../../webui/src/draft/model/operations.ts'
import type { SiteTraffic } from '../../api-schemas.ts'
import { keepsSharedSetting, type Split, withCopies } from './shared-routes.ts'
import { withPlaceholder } from './unknown-hosts.ts'

export interface SiteRoute {
  readonly listener: Listener
  readonly route: Route
  /** `LISTENER/ROUTE` */
  readonly id: string
  readonly pointer: string
  /** What else the route serves: host names, and a regular expression. */
  readonly otherHosts: readonly string[]
  /** Set if the route is the site's copy of a shared one. */
  readonly split?: Split
}

interface FilterKind {
  readonly name: string
  readonly initial?: Settings | undefined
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

/** The settings that apply to the route; undefined: the filter is off. */
export function effectiveSettings({ listener, route }: SiteRoute, name: string): Settings | undefined {
  const settings = settingsOf(route, name) ?? settingsOf(listener, name)
  return isOn(settings) ? settings : undefined
}

/** The features that get a chart: those that are on for a route, or were at work during the range of `totals`. */
export function featuresInUse(
  routes: readonly SiteRoute[],
  totals: SiteTraffic['totals'],
): Record<'waf' | 'rateLimit' | 'cache' | 'compression', boolean> {
  const has = (name: string): boolean => routes.some((one) => effectiveSettings(one, name) !== undefined)
  return {
    waf: has('waf') || totals.wafBlocks > 0,
    rateLimit: routes.some(({ route, listener }) => route.rateLimit ?? listener.rateLimit) || totals.rateLimited > 0,
    cache: has('cache') || totals.cacheHits + totals.cacheMisses > 0,
    compression: has('compression') || totals.compressionSavedBytes > 0,
  }
}

export const allEqual = (values: readonly unknown[]): boolean => values.every((value) => sameValue(value, values[0]))

/**
 * A route's own settings once the filter is on. Without earlier settings it inherits, or else copies `example`.
 * @param example the settings of another route of the site
 */
export function turnedOn(one: SiteRoute, { name, initial }: FilterKind, example?: Settings): Settings | undefined {
  const own = settingsOf(one.route, name)
  if (effectiveSettings(one, name) !== undefined) return own
  if (own === undefined && example !== undefined) return example
  const next = withMode(name, 'on', own, one.listener, initial)
  return sameValue(next, settingsOf(one.listener, name)) ? undefined : next
}

/** A route's own settings once the filter is off. Invalid settings are dropped, since they would block the draft. */
export function turnedOff(one: SiteRoute, { name, initial }: FilterKind, isValid: boolean): Settings | undefined {
  const own = settingsOf(one.route, name)
  if (effectiveSettings(one, name) === undefined) return own
  const inheritsFrom = isOn(settingsOf(one.listener, name)) ? one.listener : undefined
  // A copy without settings equals its shared route again, and is removed.
  if (one.split !== undefined && inheritsFrom === undefined && !keepsSharedSetting(one, name)) return undefined
  return withMode(name, 'off', isValid ? own : undefined, inheritsFrom, initial)
}

/** Sets one field of each of the routes; undefined removes it. */
export function withField(
  document: ConfigurationDocument,
  routes: readonly SiteRoute[],
  field: string,
  valueOf: (one: SiteRoute) => unknown,
): ConfigurationDocument {
  const listeners = document.listeners.map((listener) => {
    const own = new Map(routes.filter((one) => one.listener.name === listener.name).map((one) => [one.route.name, one]))
    const change = (route: Route): Route =>
      own.has(route.name) ? withOptional(route, field as keyof Route, valueOf(own.get(route.name)!) as never) : route
    const splits = [...own.values()].flatMap(({ split }) => split ?? [])
    return own.size === 0 ? listener : { ...listener, routes: withCopies(listener, splits, change) }
  })
  const first = routes[0]!
  const host = first.route.hosts.find((name) => !first.otherHosts.includes(name))!
  return withPlaceholder({ ...document, listeners }, first.listener.name, host, field)
}
