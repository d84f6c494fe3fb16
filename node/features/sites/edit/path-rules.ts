/**
 * The path rules of a site: routes with one prefix and no other condition. A new one goes directly before its parent,
 * the first route that takes all its requests, and inherits that route's filters. Pure.
 */
import type { Steps } from '../../../base/slices/steps.ts'
import type { Listener, Pool, Route } from '../../../config/schema/document.ts'
import { poolAtLevel } from '../../../config/templates/pools.ts'
import { guardsOf, isDenyRoute, isEnabled } from '../../../config/values/guards.ts'
import { canonicalPath } from '../../../config/values/path.ts'
import type { PathRule } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { freeName } from '../publish/findings.ts'
import { coveredHosts, isUnconditional, serves } from '../publish/placement.ts'
import { poolOf } from '../publish/publish.ts'
import { isCatchAll, listsAny, listsOnly, namesOf, type SiteDraft, without } from './draft.ts'
import type { Bypass } from './names.ts'
import { serversAt } from './servers.ts'
import { isUsed } from './usage.ts'
import { losesGuard } from './withdrawal.ts'

/** The fields that say what a route matches and where its requests go. A rule inherits all others. */
const ownFields =
  'name description enabled hosts paths match pool pools poolMap split redirect respond rewrite static mirror'.split(
    ' ',
  )
/** The guards that a request passes before a redirect. */
const earlyGuards = new Set(['ban', 'geo', 'access', 'spiffe', 'rateLimit'])

const prefixOf = (path: string): string => canonicalPath(path).replace(/\/$/, '')
const hasOnlyPrefixes = (route: Route): boolean => isUnconditional({ ...route, paths: [] })

function hasPrefixOf({ paths, match }: Route, path: string): boolean {
  const fold = (text: string): string => `${match?.ignoreCase === true ? text.toLowerCase() : text}/`
  return paths.some((prefix) => fold(path).startsWith(fold(prefixOf(prefix))))
}

const takesAll = (route: Route, path: string): boolean =>
  isUnconditional(route) || (hasPrefixOf(route, path) && isUnconditional({ ...route, paths: ['/'] }))

/** A route as a rule of the site with these hosts; undefined if it is more than that. */
export function ruleOf(route: Route, hosts: readonly string[]): Omit<PathRule, 'servers'> | undefined {
  if (route.paths.length !== 1 || !listsOnly(route, hosts) || !hasOnlyPrefixes(route) || !isEnabled(route))
    return undefined
  const path = prefixOf(route.paths[0]!)
  if (path === '') return undefined
  if (route.pool !== undefined) return { path, pool: route.pool }
  if (route.redirect?.location !== undefined) return { path, redirect: route.redirect.location }
  return isDenyRoute(route) ? { path, status: route.respond!.status } : undefined
}

/** Accepts `/api`, `/api/` and `/api/*`. */
function readPath({ out }: SiteDraft, text: string, field: string): string | undefined {
  const typed = text.trim().replace(/\/\*$/, '')
  if (!/^\/+[^/]/.test(typed) || /[?#*]|\/\.\.?(\/|$)/.test(typed) || !typed.isWellFormed())
    return out.refuse(field, siteMessages.invalidPath({ text }))
  return prefixOf(typed.replaceAll(/[^!-~]+/g, (part) => encodeURIComponent(part)))
}

export function* putRule(draft: SiteDraft, rule: PathRule, field: string, bypass: Bypass): Steps {
  const { hosts, out } = draft
  const path = readPath(draft, rule.path, `${field}/path`)
  const action = path === undefined ? undefined : actionOf(draft, rule, path, field)
  if (path === undefined || action === undefined) return
  let hasMain = false
  for (const listener of draft.listeners) {
    const main = listener.routes.find((route) => listsAny(route, [draft.host]) && isCatchAll(route) && serves(route))
    if (main === undefined || main.passthrough === true) continue
    hasMain = true
    let { routes } = listener
    for (const [parent, own] of yield* parentsOf(routes, hosts, path)) {
      const old = ruleOf(parent, hosts)?.path === path ? parent : undefined
      const name = old?.name ?? freeName(`${own[0]}${path.toLowerCase()}`, routes)
      const index = routes.indexOf(parent)
      const earlier = routes.slice(0, index).filter((route) => overlaps(route, own, path))
      const sources = old?.pool === undefined ? yield* sourcesOf(routes.slice(index), own, path) : [old]
      if (action.pool !== undefined) {
        for (const source of sources)
          if (isDenyRoute(source) || (!serves(source) && earlier.some(serves))) bypass(source, listener)
      }
      const inherited = inheritedFrom(sources, action)
      const base = old?.pool !== undefined && action.pool !== undefined ? old : { ...inherited, ...guardsOf(old ?? {}) }
      routes = routes.toSpliced(index, Number(old !== undefined), {
        ...base,
        name,
        hosts: old?.hosts ?? own,
        paths: [path],
        ...action,
      })
      out.steps.push(siteMessages.putsRule({ path, route: name, listener: listener.name }))
      const fields = Object.keys(inherited)
      if (old === undefined && fields.length > 0) out.steps.push(siteMessages.ruleInherits({ path, fields }))
      if (earlier.length > 0)
        out.warnings.push(
          siteMessages.earlierRoutes({ listener: listener.name, routes: earlier.slice(0, 10).map((one) => one.name) }),
        )
    }
    draft.setListener(listener.name, { routes })
  }
  if (!hasMain) out.refuse(field, siteMessages.noMainRoute())
}

/** Whether a route may match some requests for the path. */
const overlaps = (route: Route, hosts: readonly string[], path: string): boolean =>
  isEnabled(route) &&
  coveredHosts(route, hosts).length > 0 &&
  (route.paths.length === 0 || route.match?.pathRegex !== undefined || hasPrefixOf(route, path))

/** The hosts, by the first route that takes all their requests for the path. */
function* parentsOf(routes: readonly Route[], hosts: readonly string[], path: string): Steps<Map<Route, string[]>> {
  const parents = new Map<Route, string[]>()
  let remaining = hosts
  for (const route of routes) {
    yield
    const covered = coveredHosts(route, remaining)
    if (covered.length === 0 || !isEnabled(route) || !takesAll(route, path)) continue
    parents.set(route, [...covered])
    remaining = remaining.filter((host) => !covered.includes(host))
  }
  return parents
}

/**
 * The parent and, unless that is a forwarding route of the site, the routes behind it up to one that is. Their guards
 * were not needed while the parent kept the requests away from the site's servers.
 */
function* sourcesOf(routes: readonly Route[], hosts: readonly string[], path: string): Steps<Route[]> {
  const sources: Route[] = []
  for (const route of routes) {
    yield
    if (coveredHosts(route, hosts).length === 0 || !isEnabled(route) || !takesAll(route, path)) continue
    sources.push(route)
    if (listsAny(route, hosts) && serves(route) && route.rewrite?.last !== true) break
  }
  return sources
}

function inheritedFrom(sources: readonly Route[], { pool, redirect }: Partial<Route>): Partial<Route> {
  const guards: Partial<Route> = Object.assign({}, ...sources.toReversed().map(guardsOf))
  if (pool !== undefined) return { ...without(sources.at(-1)!, ...ownFields), ...guards }
  return redirect === undefined
    ? {}
    : Object.fromEntries(Object.entries(guards).filter(([name]) => earlyGuards.has(name)))
}

const poolNameFor = (host: string, path: string, taken: readonly Pool[]): string =>
  freeName(host + path.toLowerCase(), taken)

/** Adds the pool of a rule with `servers`. */
function actionOf(
  draft: SiteDraft,
  { pool, servers, redirect, status }: PathRule,
  path: string,
  field: string,
): Partial<Route> | undefined {
  const { document, hosts, out } = draft
  if ([pool, servers, redirect, status].filter((one) => one !== undefined).length !== 1)
    return out.refuse(field, siteMessages.exactlyOne({ fields: ['pool', 'servers', 'redirect', 'status'] }))
  // Members such as IIS serve a path in any letter case.
  if (status !== undefined) return { match: { ignoreCase: true }, respond: { status } } as Partial<Route>
  if (redirect !== undefined) {
    const target = /^(\/|https?:\/\/)[!-~]*$/.test(redirect) ? URL.parse(redirect, `https://${draft.host}`) : null
    if (target === null) return out.refuse(`${field}/redirect`, siteMessages.invalidTarget({ text: redirect }))
    if (hosts.includes(target.host) && `${target.pathname}/`.startsWith(`${path}/`))
      return out.refuse(`${field}/redirect`, siteMessages.ruleLoops({ path }))
    return { redirect: { status: 302, location: redirect, keepQuery: true } }
  }
  if (pool !== undefined)
    return document.pools.some(({ name }) => name === pool)
      ? { pool }
      : out.refuse(`${field}/pool`, siteMessages.noPool({ name: pool }))
  const read = serversAt(draft, servers!, `${field}/servers`)
  if (read.length === 0) return undefined
  const name = poolNameFor(hosts[0]!, path, document.pools)
  out.trace(`/pools/${document.pools.length}`, `${field}/servers`)
  draft.set({
    pools: [...document.pools, poolAtLevel(poolOf(document, {}, hosts, read, out, name), draft.level) as Pool],
  })
  return { pool: name }
}

/** The pool that was created for the rule goes with it, unless something else uses it. */
export function* removeRule(draft: SiteDraft, text: string, field: string, bypass: Bypass): Steps {
  const { hosts, out } = draft
  const path = readPath(draft, text, field)
  if (path === undefined) return
  const isRule = (route: Route): boolean => ruleOf(route, hosts)?.path === path
  const found = draft.routes.filter(({ route }) => isRule(route))
  if (found.length === 0) return out.refuse(field, siteMessages.noRule({ path }))
  if (found.length === draft.routes.length) return out.refuse(field, siteMessages.lastRule({ path }))
  for (const { listener, route } of found) {
    const routes = listener.routes.filter((one) => !isRule(one))
    if (yield* opensPath(listener, route, path)) bypass(route, listener)
    draft.setListener(listener.name, { routes })
    out.steps.push(siteMessages.removesRule({ path, listener: listener.name }))
  }
  const name = found[0]!.route.pool
  if (
    name === undefined ||
    !hosts.some((host) => poolNameFor(host, path, []) === name) ||
    isUsed(draft.document, 'pool', name)
  )
    return
  draft.set({ pools: draft.document.pools.filter((pool) => pool.name !== name) })
  out.steps.push(siteMessages.removesPool({ name }))
}

/** Whether requests that a rule refuses would be served without it. */
function* opensPath({ routes }: Listener, rule: Route, path: string): Steps<boolean> {
  const index = routes.indexOf(rule)
  const hosts = namesOf(rule)
  if (!serves(rule) && routes.slice(0, index).some((route) => serves(route) && overlaps(route, hosts, path)))
    return true
  const parents = [...(yield* parentsOf(routes.slice(index + 1), hosts, path)).keys()]
  return (parents.length === 0 ? [undefined] : parents).some((parent) => losesGuard(rule, parent))
}
