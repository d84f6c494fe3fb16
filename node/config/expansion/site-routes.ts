/** The routes of a site on one listener, in order and without their hosts. Pure. */
import { inherit } from '../inheritance/inherit.ts'
import type { Route } from '../schema/document.ts'
import type { RewriteResponse } from '../schema/http.ts'
import type { EntryRoute } from '../schema/site-routing.ts'
import type { SiteEntry } from '../schema/site.ts'
import { isCatchAll, nameLike } from '../sites/route-hosts.ts'
import { without } from '../values/fields.ts'
import { declaredKindOf } from '../values/route-kinds.ts'
import { defaultPorts } from '../values/server-url.ts'
import { completed } from './complete.ts'
import type { Fault, Home } from './homes.ts'
import { withPrefixInResponses } from './mounted-responses.ts'
import { firstExactHost, hasTarget, poolNameOf } from './own-pools.ts'
import { routeNameIn, withPathRoutes, type SiteRoute } from './path-routes.ts'
import { usesField, withSettings } from './route-settings.ts'
import { routeSettingNames, shapes } from './shapes.ts'
import { actionOf, targetOf } from './targets.ts'
import { isRedirectedWhole } from './whole-redirect.ts'

const routeOf = (fields: Partial<Route>): Route => ({ name: '', hosts: [], paths: [], ...fields })

/** Whether an entry says where requests go, and is more than a policy. */
export const hasRouting = (site: SiteEntry): boolean =>
  hasTarget(site) || site.routes !== undefined || site.paths?.some(hasTarget) === true

/** Whether a route of the site leaves its action to the site, or names the site's pool. */
export const followsSite = (site: SiteEntry, route: EntryRoute): boolean =>
  route.pool === undefined
    ? declaredKindOf('http', route) === 'pool' && (route.pools ?? route.poolMap) === undefined
    : route.pool === poolNameOf(site, site) && route.poolMap === undefined

/** The `routes` of a site get its settings, except for those that concern only its own target. */
const sharedSettings = routeSettingNames.filter(
  (name) => !['rewrite', 'timeouts', 'rewriteRedirects', 'mirror'].includes(name),
)

function entryRoute(site: SiteEntry, written: EntryRoute): Route {
  const given = routeOf({ ...without(written, 'listeners'), name: routeNameIn(site.name, written.name) })
  const route = followsSite(site, written) ? { ...without(given, 'pool'), ...targetOf(site, site) } : given
  const names = sharedSettings.filter((name) => name in site && usesField(route, name))
  return withSettings(withSettings(without(route, ...names), site, names), written, names)
}

/** A redirect for all requests. It has only the site's log. */
const redirectRoute = (site: SiteEntry, name: string, redirect: Partial<Route['redirect'] & object>): Route =>
  withSettings(
    routeOf({
      name,
      paths: redirect.prefix === undefined ? [] : ['/'],
      redirect: completed(shapes.redirect, redirect),
    }),
    site,
    ['accessLog'],
  )

/** Sends `redirectFrom` to the first host. @param main the listener that serves the site, by HTTPS if there is one */
export function inboundRedirect(site: SiteEntry, { protocol, port }: Home['listener']): SiteRoute {
  const scheme = protocol === 'https' ? 'https' : 'http'
  const target = { scheme, host: firstExactHost(site) ?? '', ...(port !== defaultPorts[scheme] && { port }) } as const
  const route = redirectRoute(site, nameLike(`${site.name}-from`), { status: 301, ...target })
  return { route, field: '/redirectFrom' }
}

/** The route for the site's own target, with all the settings that its paths inherit. */
function mainRoute(site: SiteEntry, listener: Home['listener']): Route {
  const { name, redirect } = site
  const own = redirect === undefined ? routeOf({ name, ...actionOf(site, site) }) : redirectRoute(site, name, redirect)
  const route = withSettings({ ...own, rewriteRedirects: true }, site)
  if (route.rewrite?.prefix === undefined) return route
  const outer = inherit<RewriteResponse>('rewriteResponse', [listener, site])
  return withPrefixInResponses({ ...route, paths: ['/'] }, routeOf({}), outer)
}

export function routesOn(site: SiteEntry, { listener, httpsPort }: Home, faults: Fault[]): SiteRoute[] {
  const { name, redirect } = site
  if (isRedirectedWhole(site)) return [{ route: redirectRoute(site, name, redirect!), field: '' }]
  const routes = (site.routes ?? []).flatMap((written, at): SiteRoute | [] =>
    (written.listeners?.includes(listener.name) ?? httpsPort === undefined)
      ? { route: entryRoute(site, written), field: `/routes/${at}` }
      : [],
  )
  const isComplete = routes.some(({ route }) => isCatchAll(route))
  if (httpsPort !== undefined) {
    const port = httpsPort !== defaultPorts.https && { port: httpsPort }
    const upgrade = redirectRoute(site, name, { status: 308, scheme: 'https', ...port })
    return isComplete ? routes : [...routes, { route: upgrade, field: '' }]
  }
  const main = mainRoute(site, listener)
  if (hasTarget(site) && !isComplete) routes.push({ route: main, field: '' })
  return withPathRoutes(site, listener, routes, main, faults)
}
