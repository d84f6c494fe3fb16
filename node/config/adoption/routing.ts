/** Finds the shortest entry whose expansion has the routes of a site. Pure. */
import type { Fault, Home } from '../expansion/homes.ts'
import { routeNameIn } from '../expansion/path-routes.ts'
import { usesField } from '../expansion/route-settings.ts'
import { routeSettingNames } from '../expansion/shapes.ts'
import { followsSite, hasRouting, routesOn } from '../expansion/site-routes.ts'
import { percentOf } from '../expansion/targets.ts'
import { withWholeRedirect } from '../expansion/whole-redirect.ts'
import type { Route } from '../schema/document.ts'
import type { EntryRoute } from '../schema/site-routing.ts'
import type { SiteEntry } from '../schema/site.ts'
import { freeName, isCatchAll, isDomainRedirect, poolsOf } from '../sites/route-hosts.ts'
import { sameValue } from '../values/compare.ts'
import { without } from '../values/fields.ts'
import { isEnabled } from '../values/guards.ts'
import { leastSpecificFirst } from '../values/site-path.ts'
import { picked, selectorOf, sitesWithPath } from './paths.ts'
import { differingRoute, withoutHosts } from './same-routing.ts'
import type { Table } from './site-tables.ts'

/** Each trial expands the site, so a longer list stays as it is. */
const maxShortenedRoutes = 64

/**
 * @param base the site's names and policy, and where it listens
 * @param homes those of `base`
 * @returns undefined if no entry has these routes
 */
export function withRouting(base: SiteEntry, tables: readonly Table[], homes: readonly Home[]): SiteEntry | undefined {
  const { redirect } = tables[0]!.routes[0] ?? {}
  const isRedirected = tables.every(
    ({ routes: [first] }) =>
      first && isDomainRedirect(first) && sameValue(withoutHosts(first), { paths: [], redirect }),
  )
  if (isRedirected) {
    const hidden = tables.map((table) => ({ ...table, routes: table.routes.slice(1) }))
    const rest = hidden.every(({ routes }) => routes.length === 0) ? base : withRouting(base, hidden, homes)
    return rest && withWholeRedirect(rest, redirect!)
  }
  const fits = (site: SiteEntry): boolean =>
    (site.routes!.length > 0 || hasRouting(without(site, 'routes'))) &&
    homes.every((home) => {
      const faults: Fault[] = []
      const routes = routesOn(site, home, faults).map(({ route }) => route)
      const wanted = tables.find(({ listener }) => listener.name === home.listener.name)?.routes ?? []
      return faults.length === 0 && differingRoute(wanted, routes) === undefined
    })
  const routes = mergedRoutes(base.name, tables, homes)
  const main = tables.find(({ isUpgraded }) => !isUpgraded)?.routes.find(isCatchAll)
  let site = [...targetsOf(main), {}].map((target): SiteEntry => ({ ...base, ...target, routes })).find(fits)
  if (site === undefined) return undefined
  /** Keeps the first candidate that has the same routes. */
  const shorten = (...candidates: SiteEntry[]): void => void (site = candidates.find(fits) ?? site)
  const lacking = (name: string): SiteEntry => ({ ...site!, routes: site!.routes!.filter((one) => one.name !== name) })
  if (routes.length > maxShortenedRoutes) return site

  const written = routes.filter((one) => isEnabled(one) && one.description === undefined)
  const shortenMain = (): void => {
    for (const route of written.filter((one) => site!.routes!.includes(one) && isCatchAll({ ...one, hosts: [] })))
      shorten(lacking(route.name), { ...lacking(route.name), ...settingsOf(route) })
  }
  const home = homes.find(({ httpsPort }) => httpsPort === undefined)
  shortenMain()
  // A path goes before the less specific ones, so these come first.
  const selectors = new Map(
    written.flatMap((route) => (selectorOf(route) ? [[selectorOf(route)!, route] as const] : [])),
  )
  for (const selector of home === undefined ? [] : leastSpecificFirst([...selectors.keys()])) {
    const route = selectors.get(selector)!
    shorten(...sitesWithPath(lacking(route.name), selector, route, home!))
  }
  // The site's settings would also have held for the routes that are now paths.
  shortenMain()
  const implied = site.routes!.map((route) => {
    const bare = without(route, 'pool', 'pools', 'split')
    return poolsOf({ ...route, hosts: [] }).length > 0 &&
      followsSite(site!, bare) &&
      sameValue(targetOf(route), targetOf(main))
      ? bare
      : route
  })
  shorten({ ...site, routes: implied })
  return site.routes!.length === 0 ? without(site, 'routes') : site
}

const targetOf = (route: Partial<Route> | undefined): unknown => [route?.pool, route?.pools, route?.split]

/** The ways to write the target of the main route. */
function targetsOf(route: Partial<Route> = {}): Partial<SiteEntry>[] {
  const { pool, pools, split } = route
  const others = picked(route, ['poolMap', 'redirect', 'respond', 'static'])
  if (pools === undefined) return [{ ...(pool && { pool }), ...others }, ...(pool ? [{ pool }] : [])]
  const [first, canary] = pools
  const asCanary = pools.length === 2 && {
    pool: first!.pool,
    canary: { pool: canary!.pool, percent: percentOf(pools, canary!.pool) },
  }
  return [...(asCanary ? [asCanary] : []), { pools }].map((target) => ({
    ...target,
    ...(split && { split }),
    ...others,
  }))
}

/** The settings with which a site's own route is `route`. */
function settingsOf(route: EntryRoute): Partial<SiteEntry> {
  const keepsRedirects = route.rewriteRedirects !== true && usesField({ ...route, hosts: [] }, 'rewriteRedirects')
  return {
    ...without(picked(route, routeSettingNames), 'rewriteRedirects'),
    ...(keepsRedirects && { rewriteRedirects: false }),
  }
}

/** One list in which each listener finds its own routes in their order. */
function mergedRoutes(site: string, tables: readonly Table[], homes: readonly Home[]): EntryRoute[] {
  const merged: { readonly route: Route; readonly listeners: string[] }[] = []
  for (const { listener, routes } of tables.filter((table) =>
    homes.some((home) => home.listener.name === table.listener.name),
  )) {
    let next = 0
    for (const route of routes) {
      const content = withoutHosts(route)
      const at = merged.findIndex((one, index) => index >= next && sameValue(withoutHosts(one.route), content))
      if (at < 0) merged.splice(next++, 0, { route, listeners: [listener.name] })
      else merged[(next = at + 1) - 1]!.listeners.push(listener.name)
    }
  }
  const serving = homes.filter(({ httpsPort }) => httpsPort === undefined).map(({ listener }) => listener.name)
  const names = new Set<string>()
  return merged.map(({ route, listeners }) => {
    const rest = route.name.slice(site.length + 1)
    const name = freeName(/[a-z]/.test(rest) && routeNameIn(site, rest) === route.name ? rest : route.name, names)
    names.add(name)
    const isEverywhere = sameValue(listeners.toSorted(), serving.toSorted())
    return { name, ...(!isEverywhere && { listeners }), ...withoutHosts(route) }
  })
}
