/**
 * The path rules of a site: routes with one prefix and no other condition. A new one goes directly before its parent,
 * the first route that takes all its requests, and inherits that route's filters. Pure.
 */
import type { Message } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import type { Listener, Pool, Route } from '../../../config/schema/document.ts'
import { mayReroute } from '../../../config/schema/rule-parts.ts'
import { type HttpListener, reachedRoutes, routesWithDefault } from '../../../config/sites/reach.ts'
import {
  hasConditions,
  listsAny,
  listsOnly,
  matchesAllPaths,
  poolsOf,
  withoutNames,
} from '../../../config/sites/route-hosts.ts'
import { hasPattern, ignoresCase, isBelow, overlaps, prefixOf, takesAll } from '../../../config/sites/route-paths.ts'
import { RouteServers } from '../../../config/sites/route-servers.ts'
import { guardingRules, keepsRefusals, setsPath } from '../../../config/sites/rule-effects.ts'
import { appliesToRoute } from '../../../config/rules/route-fields.ts'
import { guardsOf, isDenyRoute } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'
import { without } from '../../../config/values/fields.ts'
import type { PathRule } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { freeName } from '../publish/findings.ts'
import { warnOfRules } from '../publish/listeners.ts'
import { serves } from '../publish/placement.ts'
import { poolOf } from '../publish/publish.ts'
import { type Claim, type PlacedRoute, routesFor, type SiteDraft } from './draft.ts'
import { usesEntry } from './entries.ts'
import { carryGuards } from './mounts.ts'
import { withPrefixInResponses } from './mounted-responses.ts'
import type { Bypass } from './names.ts'
import { unnamed } from '../../../changes/exposure/probes.ts'
import { originFields, originText } from './redirect-routes.ts'
import { openPath, putRefusal, removeRefusal } from './refusals.ts'
import { addsSlash, ruleOf } from './rule-routes.ts'
import { refuseLabels } from '../publish/addresses.ts'
import { serversAt } from './servers.ts'
import { nestedAt, routedAround } from './split.ts'
import { isUsed } from './usage.ts'
import { losesGuard } from './withdrawal.ts'

/** The fields that say what a route matches and where its requests go. A rule inherits all others. */
const ownFields =
  'name description enabled hosts paths match pool pools poolMap split redirect respond rewrite static mirror'.split(
    ' ',
  )

/** Accepts `/api`, `/api/` and `/api/*`. */
export function readPath({ out }: SiteDraft, text: string, field: string): string | undefined {
  const typed = text.trim().replace(/\/\*$/, '')
  if (!/^\/+[^/]/.test(typed) || /[?#*]|\/\.\.?(\/|$)/.test(typed) || !typed.isWellFormed())
    return out.refuse(field, siteMessages.invalidPath({ text }))
  return prefixOf(typed.replaceAll(/[^!-~]+/g, (part) => encodeURIComponent(part)))
}

interface NewRule {
  readonly path: string
  readonly action: Partial<Route>
  readonly replacePrefix: string | undefined
  readonly bypass: Bypass
}

export function* putRule(draft: SiteDraft, given: PathRule, field: string, bypass: Bypass): Steps {
  const { hosts, out } = draft
  const path = readPath(draft, given.path, `${field}/path`)
  const action = path === undefined ? undefined : actionOf(draft, given, path, field)
  if (path === undefined || action === undefined) return
  const { replacePrefix } = given
  if (replacePrefix !== undefined && action.pool === undefined)
    return out.refuse(`${field}/replacePrefix`, siteMessages.prefixNeedsPool())
  if (replacePrefix !== undefined && !/^\/[!-~]*$/.test(replacePrefix.replace(/[?#*]|\/\.\.?(\/|$)/, ' ')))
    return out.refuse(`${field}/replacePrefix`, siteMessages.invalidPath({ text: replacePrefix }))
  const rule = { path, action, replacePrefix, bypass }
  const listeners = listenersFor(draft, path)
  if (listeners.length === 0) return out.refuse(field, siteMessages.noMainRoute())
  if (given.status !== undefined && usesEntry(draft) && putRefusal(draft, path, given.status))
    return void draft.results.push(resultOf(rule))
  // A redirect opens no server. A route that was behind a refusal does not pass its rewrite on.
  const wasRefused =
    given.status === undefined && openPath(draft, path, field, action.pool === undefined ? () => {} : bypass)
  const placed = wasRefused ? { ...rule, replacePrefix: replacePrefix ?? path } : rule
  for (const listener of listeners) {
    for (const [parent, own] of Map.groupBy(hosts, (host) =>
      reachedRoutes(listener, host).find((route) => takesAll(route, path)),
    )) {
      if (parent !== undefined) insertRule(draft, draft.listener(listener.name), own, placed)
      yield
    }
  }
  if (isDenyRoute(action)) draft.refusedPaths.push(path)
  if (action.pool !== undefined) {
    draft.forwardedPaths.set(path, field)
    yield* carryGuards(draft, path, bypass)
  }
  draft.claims.push(ruleClaim(draft, rule, field, listeners))
}

/** The listeners that serve the site's own content. Its rules do not belong where it gets only a redirect or another site. */
function listenersFor({ listeners, host, main }: SiteDraft, path: string): HttpListener[] {
  const isOwn = (route: Route): boolean => listsAny(route, [host]) || same(poolsOf(route), poolsOf(main.route))
  return listeners.filter((listener) =>
    reachedRoutes(listener, host).some(
      (route) => takesAll(route, path) && serves(route) && route.passthrough !== true && isOwn(route),
    ),
  )
}

/** @param hosts names with the same parent */
function insertRule(draft: SiteDraft, listener: HttpListener, hosts: string[], rule: NewRule): void {
  const { path, action, bypass } = rule
  const reached = routesFor(listener, hosts).flatMap((one) => (one.hosts.length > 0 ? one.route : []))
  const takers = reached.filter((route) => takesAll(route, path))
  const parent = takers[0]!
  const old = ruleOf(parent)?.path === path ? parent : undefined
  // `^/api` stays for `/apix`.
  const isReplaced = old !== undefined && listsOnly(old, hosts) && !takesAll(old, path + unnamed)
  // A refusal also goes before patterns such as `\.php$`. Another action in its place goes behind them again.
  const anchor = isDenyRoute(action)
    ? reached.find((route) => route === parent || (hasPattern(route) && serves(route) && !hasConditions(route)))!
    : ((isReplaced && isDenyRoute(old) ? takers[1] : undefined) ?? parent)
  const earlier = reached.slice(0, reached.indexOf(anchor)).filter((route) => route !== old && overlaps(route, path))
  const sources = old?.pool === undefined ? sourcesIn(takers, hosts) : [old]
  if (action.pool !== undefined) {
    const allowsSome = earlier.some(serves)
    for (const source of sources) if (isDenyRoute(source) || (!serves(source) && allowsSome)) bypass(source, listener)
  }
  const inherited = inheritedFrom(sources, action)
  const guards = without(guardsOf(old ?? {}), 'maxRequestBodyBytes')
  const base =
    old?.pool !== undefined && action.pool !== undefined ? without(old, 'match') : { ...inherited, ...guards }
  const first = isReplaced && !isDenyRoute(action) ? old : anchor
  const nested = nestedAt(listener, draft.hosts, first)
  const [front, rest] = routedAround(listener, routesWithDefault(listener).indexOf(first), nested)
  const name = isReplaced ? old.name : freeName(`${hosts[0]}${path.toLowerCase()}`, [...front, ...rest])
  const isCaseless = old === undefined || isDenyRoute(old) ? keepsServers(draft, anchor, rule) : ignoresCase(old)
  const match = isCaseless && { match: { ignoreCase: true } }
  const plain = withPrefix({ ...base, name, hosts, paths: [path], ...match, ...action } as Route, rule)
  const route = action.pool === undefined ? plain : withPrefixInResponses(draft, listener, plain, sources.at(-1)!)
  // A redirect has no use for a refusing rule, but a later change could forward the path again.
  const replaced = action.pool !== undefined ? sources : isReplaced && !isDenyRoute(action) ? [old] : []
  for (const source of replaced) if (!keepsRefusals(source, route)) bypass(source, listener)
  if (route.rules?.some(setsPath))
    draft.out.warnings.push(siteMessages.rulesChangePath({ route: name, listener: listener.name }))
  warnOfRules(listener, hosts, draft.out)
  const at = listener.routes.includes(anchor) ? rest.findIndex((one) => one.name === anchor.name) : rest.length
  draft.setListener(listener.name, {
    routes: [...front, ...rest.toSpliced(at, 0, route).filter((one) => !isReplaced || one !== old)],
  })
  describeRule(
    draft,
    { path, route: name, listener: listener.name },
    old === undefined ? Object.keys(inherited) : [],
    earlier,
  )
}

/**
 * Whether the parent sends every spelling of the path to the rule's servers. The rule can then ignore letter case without
 * moving a request, and a guard that it gets later cannot be evaded by `/Admin`.
 */
function keepsServers(
  { document }: SiteDraft,
  parent: Route,
  { path, action, replacePrefix = path }: NewRule,
): boolean {
  if (
    parent.rewrite !== undefined ||
    parent.rules?.some(setsPath) ||
    replacePrefix !== path ||
    !(matchesAllPaths(parent) || ignoresCase(parent))
  )
    return false
  const servers = new RouteServers(document)
  const own = servers.of(action as Route, '')
  return servers.of(parent, '').some((server) => own.includes(server))
}

function describeRule(
  { out }: SiteDraft,
  names: Record<'path' | 'route' | 'listener', string>,
  fields: string[],
  earlier: readonly Route[],
): void {
  const { path, listener } = names
  out.steps.push(siteMessages.putsRule(names))
  if (fields.length > 0) out.steps.push(siteMessages.ruleInherits({ path, fields }))
  if (earlier.length > 0)
    out.warnings.push(siteMessages.earlierRoutes({ listener, routes: earlier.slice(0, 10).map(({ name }) => name) }))
}

/** Drops the ordered rules that do what `rewrite` does, unless a refusal depends on them. */
function withoutPathChanges<Part extends Partial<Route>>(route: Part): Part {
  const guarding = guardingRules(route.rules)
  const rules = route.rules?.filter((one, at) => at < guarding.length || !(setsPath(one) || one.next === 'reroute'))
  return rules?.length ? { ...route, rules } : without(route, 'rules')
}

function withPrefix(given: Route, { path, replacePrefix: prefix }: NewRule): Route {
  if (prefix === undefined) return given
  const route = withoutPathChanges(given)
  const rewrite = {
    ...without(route.rewrite ?? {}, 'prefix', 'regex', 'replacement', 'target', 'last'),
    ...(prefixOf(prefix) !== path && { prefix }),
  }
  return Object.keys(rewrite).length === 0 ? without(route, 'rewrite') : { ...route, rewrite }
}

/** More specific routes keep their requests, but the rule must get an ordinary request below its path. */
function ruleClaim({ hosts }: SiteDraft, rule: NewRule, field: string, listeners: readonly Listener[]): Claim {
  const { path, action } = rule
  return {
    field,
    text: resultOf(rule),
    covers: (seen) =>
      hosts.includes(seen.host) &&
      listeners.some(({ name }) => name === seen.listener.name) &&
      isBelow(seen.path.toLowerCase(), prefixOf(path.toLowerCase())),
    holds({ after: { route }, ...seen }) {
      if (route === undefined || !isBelow(seen.path, path)) return true
      if (takesAll(route, path))
        return (
          route.pool === action.pool &&
          route.redirect?.location === action.redirect?.location &&
          route.redirect?.prefix === action.redirect?.prefix &&
          route.respond?.status === action.respond?.status
        )
      return !serves(route) || seen.path !== `${path}/${unnamed}` || seen.match !== undefined
    },
  }
}

function resultOf({ path, action: { pool, redirect, respond }, replacePrefix }: NewRule): Message {
  if (respond !== undefined) return siteMessages.resultRefused({ path, status: respond.status })
  if (redirect?.prefix !== undefined) {
    const target = originText(redirect) + prefixOf(redirect.prefix)
    return siteMessages.resultMoved({ path, target, status: redirect.status })
  }
  if (pool === undefined) return siteMessages.resultRedirected({ path, target: redirect!.location! })
  if (replacePrefix === undefined) return siteMessages.resultForwarded({ path, name: pool })
  return siteMessages.resultRewritten({ path, name: pool, target: `${prefixOf(replacePrefix)}/page` })
}

const onlyReroutes = (route: Route): boolean =>
  route.rewrite?.last === true || (mayReroute(route) && poolsOf(route).length === 0)

/**
 * The parent and, unless that is a forwarding route of the site, the routes behind it up to one that is. Their guards
 * were not needed while the parent kept the requests away from the site's servers.
 */
function sourcesIn(takers: readonly Route[], hosts: readonly string[]): Route[] {
  const last = takers.findIndex((route) => listsAny(route, hosts) && serves(route) && !onlyReroutes(route))
  return takers.slice(0, last + 1 || takers.length)
}

function inheritedFrom(sources: readonly Route[], { pool, redirect }: Partial<Route>): Partial<Route> {
  const guards: Partial<Route> = Object.assign({}, ...sources.toReversed().map(guardsOf))
  if (pool !== undefined) return { ...withoutPathChanges(without(sources.at(-1)!, ...ownFields)), ...guards }
  return redirect === undefined
    ? {}
    : Object.fromEntries(Object.entries(guards).filter(([name]) => appliesToRoute(name, 'redirect')))
}

const poolNameFor = (host: string, path: string, taken: readonly Pool[]): string =>
  freeName(host + path.toLowerCase(), taken)

/** Adds the pool of a rule with `servers`. */
function actionOf(
  draft: SiteDraft,
  { pool, servers, redirect, status, permanent, keepPath }: PathRule,
  path: string,
  field: string,
): Partial<Route> | undefined {
  const { document, hosts, out } = draft
  if ([pool, servers, redirect, status].filter((one) => one !== undefined).length !== 1)
    return out.refuse(field, siteMessages.exactlyOne({ fields: ['pool', 'servers', 'redirect', 'status'] }))
  if (redirect === undefined && (permanent || keepPath)) return out.refuse(field, siteMessages.needsRedirect())
  // Members such as IIS serve a path in any letter case.
  if (status !== undefined) return { match: { ignoreCase: true }, respond: { status } } as Partial<Route>
  if (redirect !== undefined) {
    const target = /^(\/|https?:\/\/)[!-~]*$/.test(redirect) ? URL.parse(redirect, `https://${draft.host}`) : null
    if (target === null) return out.refuse(`${field}/redirect`, siteMessages.invalidTarget({ text: redirect }))
    if (hosts.includes(target.host) && `${target.pathname}/`.startsWith(`${path}/`))
      return out.refuse(`${field}/redirect`, siteMessages.ruleLoops({ path }))
    const common = { status: permanent ? 301 : 302, keepQuery: true } as const
    if (!keepPath) return { redirect: { ...common, location: redirect } }
    if (/[?#*]/.test(redirect) || target.username !== '')
      return out.refuse(`${field}/redirect`, siteMessages.invalidPath({ text: redirect }))
    return {
      redirect: { ...common, ...(!/^\/(?!\/)/.test(redirect) && originFields(target)), prefix: target.pathname },
    }
  }
  if (pool !== undefined)
    return document.pools.some(({ name }) => name === pool)
      ? { pool }
      : out.refuse(`${field}/pool`, siteMessages.noPool({ name: pool }))
  refuseLabels(servers!, `${field}/servers`, out)
  const read = serversAt(draft, servers!, `${field}/servers`)
  if (read.length === 0) return undefined
  const name = poolNameFor(hosts[0]!, path, document.pools)
  out.trace(`/pools/${document.pools.length}`, `${field}/servers`)
  draft.set({ pools: [...document.pools, poolOf(document, {}, hosts, read, out, name) as Pool] })
  return { pool: name }
}

/** The pool that was created for the rule goes with it, unless something else uses it. */
export function* removeRule(draft: SiteDraft, text: string, field: string, bypass: Bypass): Steps {
  const { hosts, out } = draft
  const path = readPath(draft, text, field)
  if (path === undefined) return
  const isRule = (route: Route): boolean => ruleOf(route)?.path === path
  const isPart = (route: Route): boolean => isRule(route) || addsSlash(route, path)
  const { routes } = draft
  const found = routes.filter(({ route }) => isRule(route))
  if (removeRefusal(draft, path, bypass) && found.length === 0)
    return void draft.results.push(siteMessages.resultNoRule({ path }))
  if (found.length === 0) return out.refuse(field, siteMessages.noRule({ path }))
  if (routes.every(({ route }) => isPart(route))) return out.refuse(field, siteMessages.lastRule({ path }))
  for (const one of found) if (opensPath(one, path, isPart)) bypass(one.route, one.listener)
  for (const listener of new Set(found.map((one) => one.listener))) {
    draft.setListener(listener.name, { routes: routesWithoutRule(listener, hosts, isPart) })
    out.steps.push(siteMessages.removesRule({ path, listener: listener.name }))
    yield
  }
  draft.claims.push({
    field,
    text: siteMessages.resultNoRule({ path }),
    covers: ({ host, before: { route } }) => hosts.includes(host) && route !== undefined && isPart(route),
    holds: ({ after: { route } }) => route === undefined || !isRule(route),
  })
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

/** A rule for all hosts stays for the others, so the site gets the routes behind it in front of it. */
function routesWithoutRule(
  listener: HttpListener,
  hosts: readonly string[],
  isPart: (route: Route) => boolean,
): Route[] {
  const firstIn = (one: HttpListener): PlacedRoute | undefined =>
    routesFor(one, hosts).find((placed) => placed.hosts.length > 0 && isPart(placed.route))
  const first = firstIn(listener)?.route ?? listener.routes.find(isPart)!
  const nested = nestedAt(listener, hosts, first)
  const routes = routedAround(listener, listener.routes.indexOf(first), nested)
    .flat()
    .flatMap((route) => (isPart(route) ? withoutNames(route, hosts) : route))
  const shared = firstIn({ ...listener, routes })
  return shared === undefined
    ? routes
    : routedAround(shared.listener, routes.indexOf(shared.route), shared.hosts, isPart).flat()
}

/** Whether requests that a rule refuses would be served without it. */
function opensPath(
  { listener, route: rule, hosts }: PlacedRoute,
  path: string,
  isPart: (route: Route) => boolean,
): boolean {
  return hosts.some((host) => {
    const routes = reachedRoutes(listener, host)
    const index = routes.indexOf(rule)
    const allowsSome = routes.slice(0, index).some((route) => serves(route) && overlaps(route, path))
    return (
      (!serves(rule) && allowsSome) ||
      losesGuard(
        rule,
        routes.slice(index).find((route) => !isPart(route) && takesAll(route, path)),
      )
    )
  })
}
