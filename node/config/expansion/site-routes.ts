/** The routes of a site on one listener, in order and without their hosts. Pure. */
import { routeBodyLimitOf } from '../filters/resolve.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { concerns, inherit } from '../inheritance/inherit.ts'
import type { Route } from '../schema/document.ts'
import type { RewriteResponse } from '../schema/http.ts'
import type { EntryRoute } from '../schema/site-routing.ts'
import type { EntryPath, SiteEntry } from '../schema/site.ts'
import { isCatchAll, matchesAllPaths, nameLike, poolsOf } from '../sites/route-hosts.ts'
import { ignoresCase, prefixOf, startsOf, takesAll } from '../sites/route-paths.ts'
import { guardingRules, setsPath } from '../sites/rule-effects.ts'
import { sameValue } from '../values/compare.ts'
import { without } from '../values/fields.ts'
import { isEnabled } from '../values/guards.ts'
import { declaredKindOf } from '../values/route-kinds.ts'
import { completed } from './complete.ts'
import { type Fault, type Home } from './homes.ts'
import { withPrefixInResponses } from './mounted-responses.ts'
import { firstExactHost, poolNameOf } from './own-pools.ts'
import { shapes } from './shapes.ts'
import { defaultPorts } from '../values/server-url.ts'

export interface SiteRoute {
  readonly route: Route
  /** JSON pointer of its source within the site. */
  readonly field: string
  /** The `before` of its path. */
  readonly before?: readonly string[] | undefined
}

type Shares = NonNullable<Route['pools']>
type Target = Pick<Route, 'pool' | 'pools' | 'split'>

/** What a route matches, and where its requests go. A path inherits all other fields. */
const matchFields = ['name', 'description', 'enabled', 'paths', 'match']
const actionFields = ['pool', 'pools', 'poolMap', 'split', 'redirect', 'respond', 'rewrite', 'static', 'mirror']

const routeOf = (fields: Partial<Route>): Route => ({ name: '', hosts: [], paths: [], ...fields })

export const hasTarget = ({ servers, pool, pools, redirect }: SiteEntry | EntryPath): boolean =>
  (servers ?? pool ?? pools ?? redirect) !== undefined

/** Whether an entry says where requests go, and is more than a policy. */
export const hasRouting = (site: SiteEntry): boolean =>
  hasTarget(site) || site.routes !== undefined || site.paths?.some(hasTarget) === true

const totalWeight = (shares: Shares): number => shares.reduce((sum, { weight }) => sum + weight, 0)

export const percentOf = (shares: Shares, name: string): number =>
  Math.round((1000 * totalWeight(shares.filter(({ pool }) => pool === name))) / totalWeight(shares)) / 10

/** The other pools divide the rest as before, or evenly if they had nothing. The sum is 100 if possible, else 1000. */
export function reweighed(shares: Shares, canary: string, percent: number): Shares {
  const own = Math.round(percent * 10)
  const others = totalWeight(shares.filter(({ pool }) => pool !== canary))
  const scaled = (sum: number): number => Math.round(((1000 - own) * sum) / (others || shares.length - 1))
  let sum = 0
  const weights = shares.map(({ pool, weight }) => {
    if (pool === canary) return own
    const from = scaled(sum)
    sum += others === 0 ? 1 : weight
    return scaled(sum) - from
  })
  const divisor = weights.every((weight) => weight % 10 === 0) ? 10 : 1
  return shares.map(({ pool }, at) => ({ pool, weight: weights[at]! / divisor }))
}

/** The pools of a site or path. The canary takes its share of whatever goes to the site's. */
export function targetOf(site: SiteEntry, owner: SiteEntry | EntryPath): Target {
  const [pool, { pools, split }] = [poolNameOf(site, owner), owner]
  if ('path' in owner && pool !== undefined && pool === poolNameOf(site, site)) return targetOf(site, site)
  const canary = owner === site && site.canary !== undefined ? poolNameOf(site, site.canary) : undefined
  const shares = pools ?? (pool === undefined ? undefined : [{ pool, weight: 1 }])
  if (canary === undefined || shares === undefined)
    return { ...(pool !== undefined && { pool }), ...(pools && { pools }), ...(split && { split }) }
  const all = [...shares, { pool: canary, weight: 0 }]
  return { pools: reweighed(all, canary, site.canary!.percent), ...(split && { split }) }
}

/** Whether a route of the site leaves its action to the site, or names the site's pool. */
export const followsSite = (site: SiteEntry, route: EntryRoute): boolean =>
  route.pool === undefined
    ? declaredKindOf('http', route) === 'pool' && (route.pools ?? route.poolMap) === undefined
    : route.pool === poolNameOf(site, site) && route.poolMap === undefined

/** The routes of all sites on a listener need different names. */
export const routeNameIn = (site: string, name: string): string =>
  name.startsWith(site) ? name : nameLike(`${site}-${name}`)

function entryRoute(site: SiteEntry, written: EntryRoute): Route {
  const route = routeOf({ ...without(written, 'listeners'), name: routeNameIn(site.name, written.name) })
  return followsSite(site, written) ? { ...without(route, 'pool'), ...targetOf(site, site) } : route
}

const redirectRoute = (name: string, redirect: Omit<NonNullable<Route['redirect']>, 'keepQuery'>): Route =>
  routeOf({ name, redirect: completed(shapes.redirect, redirect) })

/** Sends `redirectFrom` to the first host. @param main the listener that serves the site, by HTTPS if there is one */
export function inboundRedirect(site: SiteEntry, { protocol, port }: Home['listener']): SiteRoute {
  const scheme = protocol === 'https' ? 'https' : 'http'
  const target = { scheme, host: firstExactHost(site) ?? '', ...(port !== defaultPorts[scheme] && { port }) } as const
  return { route: redirectRoute(nameLike(`${site.name}-from`), { status: 301, ...target }), field: '/redirectFrom' }
}

export function routesOn(site: SiteEntry, { listener, httpsPort }: Home, faults: Fault[]): SiteRoute[] {
  const { name, redirect, rewrite, timeouts } = site
  // The rest of the site stays in its entry, and serves again when the redirect ends.
  if (redirect !== undefined) return [{ route: routeOf({ name, redirect }), field: '' }]
  const routes = (site.routes ?? []).flatMap((written, at): SiteRoute | [] =>
    (written.listeners?.includes(listener.name) ?? httpsPort === undefined)
      ? { route: entryRoute(site, written), field: `/routes/${at}` }
      : [],
  )
  const isComplete = routes.some(({ route }) => isCatchAll(route))
  if (httpsPort !== undefined) {
    const port = httpsPort !== defaultPorts.https && { port: httpsPort }
    const upgrade = redirectRoute(name, { status: 308, scheme: 'https', ...port })
    return isComplete ? routes : [...routes, { route: upgrade, field: '' }]
  }
  const usual = site.rewriteRedirects !== false && { rewriteRedirects: true }
  const main = routeOf({
    name,
    ...targetOf(site, site),
    ...(rewrite && { rewrite }),
    ...(timeouts && { timeouts }),
    ...usual,
  })
  if (hasTarget(site) && !isComplete) routes.push({ route: main, field: '' })

  const paths = [...(site.paths ?? []).entries()]
  for (const [at, path] of paths.sort(([, a], [, b]) => prefixOf(a.path).length - prefixOf(b.path).length)) {
    const field = `/paths/${at}`
    const takers = routes.filter(({ route }) => isEnabled(route) && takesAll(route, prefixOf(path.path)))
    const parent = takers[0]
    const forwards = parent !== undefined && poolsOf(parent.route).length > 0
    const source = takers.find(({ route }) => (route.redirect ?? route.respond) === undefined)?.route ?? main
    const limit = raisedBodyLimit(path, routeBodyLimitOf(listener, source))
    const changesRoute = concerns(path, 'rewrite') || concerns(path, 'timeouts') || limit !== undefined
    if (!hasTarget(path) && !(forwards && changesRoute)) continue
    // A route that refuses or redirects may be what keeps clients from the servers behind it.
    const isNamed = path.before?.some((one) => routeNameIn(name, one) === parent?.route.name)
    if (
      parent?.field.startsWith('/routes/') &&
      !forwards &&
      !isNamed &&
      !parent.route.static &&
      path.redirect === undefined
    ) {
      faults.push({
        field,
        message: siteRuleMessages.pathHidden({ route: parent.route.name, listener: listener.name }),
      })
      continue
    }
    const route = pathRoute(site, path, source, limit)
    const outer = inherit<RewriteResponse>('rewriteResponse', [listener, site, route])
    const isMounted = path.redirect === undefined && (hasTarget(path) || concerns(path, 'rewrite'))
    const position = parent === undefined ? routes.length : routes.indexOf(parent)
    routes.splice(position, 0, {
      route: isMounted ? withPrefixInResponses(route, source, outer) : route,
      field,
      before: hasTarget(path) ? path.before : undefined,
    })
  }
  return site.wafExclusions === undefined ? routes : routes.map((one) => withWafExclusions(site, one))
}

function withWafExclusions({ wafExclusions: common = [] }: SiteEntry, { route, field }: SiteRoute): SiteRoute {
  const own = route.wafExclusions?.filter((one) => !common.some((other) => sameValue(one, other))) ?? []
  return { route: route.redirect === undefined ? { ...route, wafExclusions: [...common, ...own] } : route, field }
}

/** The body limit of a path, if it is meant to replace a lower one of its route or listener. */
const raisedBodyLimit = ({ except, maxRequestBodyBytes: limit = 0 }: EntryPath, outer: number): number | undefined =>
  outer > 0 && limit > outer && except?.includes('maxRequestBodyBytes') ? limit : undefined

/** @param source the route that would get the path's requests without it */
function pathRoute(site: SiteEntry, path: EntryPath, source: Route, bodyLimit: number | undefined): Route {
  const prefix = prefixOf(path.path)
  const own = { name: nameLike(site.name + prefix.toLowerCase()), paths: [prefix || '/'] }
  if (path.redirect !== undefined) return routeOf({ ...own, redirect: path.redirect })
  const rest = prefix.slice(
    startsOf(source)
      .map(prefixOf)
      .find((start) => prefix.startsWith(start))?.length ?? 0,
  )
  let route: Route = { ...without(source, ...matchFields), ...own }
  if (hasTarget(path)) {
    // A path that replaces the target of a route for the same prefix keeps its rewrite.
    const kept = rest === '' && source.rewrite !== undefined && { rewrite: source.rewrite }
    route = { ...without(kept ? route : withoutPathChanges(route), ...actionFields), ...kept, ...targetOf(site, path) }
  } else if (source.rewrite?.prefix !== undefined)
    route.rewrite = { ...source.rewrite, prefix: prefixOf(source.rewrite.prefix) + rest || '/' }
  // Every spelling goes to the same servers anyway, so each gets the path's limits.
  else if (!concerns(path, 'rewrite') && (matchesAllPaths(source) || ignoresCase(source)))
    route.match = completed(shapes.match, { ignoreCase: true })
  if (path.rewrite !== undefined) route = withoutPathChanges(route)
  for (const name of ['rewrite', 'timeouts'].filter((one) => concerns(path, one))) {
    const value = inherit<object>(name, [route, path]) ?? {}
    route = Object.keys(value).length === 0 ? without(route, name) : { ...route, [name]: value }
  }
  if (bodyLimit !== undefined) route.maxRequestBodyBytes = bodyLimit
  return route
}

/** Drops the ordered rules that do what `rewrite` does, unless a refusal depends on them. */
function withoutPathChanges(route: Route): Route {
  const guarding = guardingRules(route.rules)
  const rules = route.rules?.filter((one, at) => at < guarding.length || !(setsPath(one) || one.next === 'reroute'))
  return rules?.length ? { ...route, rules } : without(route, 'rules')
}
