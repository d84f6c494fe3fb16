/**
 * The `redirect` of a site is its target, and its paths and routes come first. But beside another target for all
 * requests, it replaces the whole site, which stays in the entry and serves again when the redirect ends. Pure.
 */
import type { EntryRoute } from '../schema/site-routing.ts'
import type { SiteEntry } from '../schema/site.ts'
import { isCatchAll } from '../sites/route-hosts.ts'
import { sameValue } from '../values/compare.ts'
import { without } from '../values/fields.ts'
import { hasTarget } from './own-pools.ts'
import { routeSettingNames } from './shapes.ts'

/** Whether some requests of a site could get anything but its own target. */
const hasExceptions = ({ routes = [], paths = [], rules, responseRules }: SiteEntry): boolean =>
  routes.length > 0 ||
  (rules ?? responseRules) !== undefined ||
  paths.some((path) => hasTarget(path) || routeSettingNames.some((name) => name in path))

const hasOtherTarget = (site: SiteEntry): boolean =>
  hasTarget(without(site, 'redirect')) || site.routes?.some((route) => isCatchAll({ ...route, hosts: [] })) === true

export const isRedirectedWhole = (site: SiteEntry): boolean =>
  site.redirect !== undefined && (hasOtherTarget(site) || !hasExceptions(site))

/** The other target of a site that has only paths and routes, for as long as all of it is redirected. */
const closingRoute: EntryRoute = {
  name: 'redirected-whole',
  paths: [],
  respond: { status: 404, contentType: 'text/plain', body: '' },
}

/** A site all of whose requests get `redirect`. */
export function withWholeRedirect(site: SiteEntry, redirect: NonNullable<SiteEntry['redirect']>): SiteEntry {
  const next = site.redirect === redirect ? site : { ...site, redirect }
  return isRedirectedWhole(next) ? next : { ...next, routes: [...(site.routes ?? []), closingRoute] }
}

/** The reverse of `withWholeRedirect`. */
export function withoutRedirect(site: SiteEntry): SiteEntry {
  const routes = site.routes?.filter((route) => !sameValue(route, closingRoute)) ?? []
  return { ...without(site, 'redirect', 'routes'), ...(routes.length > 0 && { routes }) }
}
