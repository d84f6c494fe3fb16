/** The settings of a site's paths besides their targets: their policies, and the limits that only a route can hold. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { Route } from '../../../config/schema/document.ts'
import type { SitePath, SitePolicy } from '../../../config/schema/site.ts'
import { entryOf, type HttpListener, reachedRoutes, routesWithDefault } from '../../../config/sites/reach.ts'
import { listsOnly, matchesAllPaths, poolsOf } from '../../../config/sites/route-hosts.ts'
import { ignoresCase, isBelow, prefixOf, startsOf, takesAll } from '../../../config/sites/route-paths.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { without } from '../../../config/values/fields.ts'
import { same } from '../../../config/values/same.ts'
import type { EditBody, SiteSettings } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { freeName } from '../publish/findings.ts'
import type { SiteDraft } from './draft.ts'
import { changeEntries, changeEntry } from './entries.ts'
import { readPath } from './path-rules.ts'
import { ruleOf } from './rule-routes.ts'
import { nestedAt, routedAround } from './split.ts'

type Limits = NonNullable<EditBody['pathLimits']>

const field = '/pathLimits'

const forwards = (route: Route | undefined): route is Route =>
  route !== undefined && poolsOf(route).length > 0 && route.passthrough !== true

/** Undefined: it does not forward exactly one prefix. A split counts too, although it is no rule. */
const pathOf = (route: Route): string | undefined =>
  forwards(route) ? ruleOf({ ...route, pool: poolsOf(route)[0]! })?.path : undefined

export function forwardedPathsOf({ main, host }: SiteDraft): SiteSettings['forwardedPaths'] {
  return [...Map.groupBy(reachedRoutes(main.listener, host), pathOf)].flatMap(([path, [route]]) => {
    if (path === undefined) return []
    const { timeouts, maxRequestBodyBytes } = route!
    const timeout = timeouts?.serverIdle ?? timeouts?.request
    return {
      path,
      pools: [...poolsOf(route!)],
      ...(timeout !== undefined && { timeout }),
      ...(maxRequestBodyBytes !== undefined && { maxRequestBodyBytes }),
    }
  })
}

export function setPathPolicies(draft: SiteDraft, paths: NonNullable<EditBody['pathPolicies']>): void {
  const change = (entry: SitePolicy): SitePolicy =>
    paths.length === 0 ? without(entry, 'paths') : { ...entry, paths: paths as SitePath[] }
  const entry = entryOf(draft.document, draft.host)
  if (entry === undefined) changeEntry(draft, change)
  else changeEntries(draft, [entry], change)
}

/** Runs after the rules of the request, so that a new rule gets the limits too. */
export function* setPathLimits(draft: SiteDraft, limits: Limits, { rules = [], removeRules = [] }: EditBody): Steps {
  const path = readPath(draft, limits.path, `${field}/path`)
  if (path === undefined) return
  const changed = new Set<string>()
  let isForwarded = false
  for (const listener of draft.listeners) {
    const takerOf = (host: string) => reachedRoutes(listener, host).find((route) => takesAll(route, path))
    for (const [taker, hosts] of Map.groupBy(draft.hosts, takerOf)) {
      if (!forwards(taker)) continue
      isForwarded = true
      const name = putLimits(draft, draft.listener(listener.name), hosts, { ...limits, path })
      if (name !== undefined) changed.add(`${listener.name}/${name}`)
      yield
    }
  }
  if (!isForwarded && limits.timeout) return draft.out.refuse(field, siteMessages.notForwarded({ path }))
  if (changed.size === 0) return
  const text = limits.timeout
    ? siteMessages.resultPathTimeout({ path, timeout: limits.timeout })
    : siteMessages.resultPathLimits({ path })
  // A new target has its own claim.
  if (rules.some((rule) => rule.path === limits.path)) return void draft.results.push(text)
  draft.claims.push({
    field,
    text,
    covers: ({ listener, after }) => changed.has(`${listener.name}/${after.route?.name}`),
    holds: ({ before, after }) =>
      removeRules.includes(limits.path) ||
      same(
        before.pools.map(({ name }) => name),
        after.pools.map(({ name }) => name),
      ),
  })
}

/**
 * @param hosts names for which the same route takes the path
 * @returns the name of the route that has changed or is new
 */
function putLimits(draft: SiteDraft, listener: HttpListener, hosts: string[], limits: Limits): string | undefined {
  const { path } = limits
  const takers = reachedRoutes(listener, hosts[0]!).filter((route) => takesAll(route, path))
  const taker = takers[0]!
  const hasPath = pathOf(taker) === path
  const limited = withLimits(taker, hasPath ? takers[1] : taker, listener, limits)
  if (same(limited, taker)) return undefined
  const nested = nestedAt(listener, draft.hosts, taker)
  const [front, rest] = routedAround(listener, routesWithDefault(listener).indexOf(taker), nested)
  const isReplaced = hasPath && listsOnly(taker, hosts)
  const name = isReplaced ? taker.name : freeName(hosts[0] + path.toLowerCase(), [...front, ...rest])
  const route = { ...(hasPath ? limited : narrowed(limited, path)), name, hosts }
  const at = listener.routes.includes(taker) ? rest.findIndex((one) => one.name === taker.name) : rest.length
  draft.setListener(listener.name, { routes: [...front, ...rest.toSpliced(at, isReplaced ? 1 : 0, route)] })
  draft.out.steps.push(siteMessages.putsRule({ path, route: name, listener: listener.name }))
  return name
}

/** A copy for one path, whose requests reach the servers as before. */
function narrowed(route: Route, path: string): Route {
  const copy: Route = { ...without(route, 'description', 'match'), paths: [path] }
  const { rewrite } = route
  const start =
    startsOf(route)
      .map(prefixOf)
      .find((one) => isBelow(path.toLowerCase(), one.toLowerCase())) ?? ''
  return {
    ...copy,
    // A guard that the route gets later cannot be evaded by another letter case then.
    ...((matchesAllPaths(route) || ignoresCase(route)) && { match: { ignoreCase: true } }),
    ...(rewrite?.prefix !== undefined && {
      rewrite: { ...rewrite, prefix: rewrite.prefix.replace(/\/$/, '') + path.slice(start.length) },
    }),
  } as Route
}

/** @param outer the route that would serve the path without one of its own */
function withLimits(route: Route, outer: Route | undefined, listener: HttpListener, limits: Limits): Route {
  const { timeout, maxRequestBodyBytes: wanted } = limits
  const next: Record<string, unknown> = { ...route }
  if (wanted !== undefined) {
    const inherited = outer?.maxRequestBodyBytes ?? listener.maxRequestBodyBytes
    next['maxRequestBodyBytes'] = inherited && inherited < wanted ? wanted : outer?.maxRequestBodyBytes
  }
  if (timeout !== undefined) {
    const { request } = route.timeouts ?? {}
    const own =
      timeout === ''
        ? { serverIdle: outer?.timeouts?.serverIdle, request: outer?.timeouts?.request }
        : { serverIdle: timeout }
    // A shorter limit for the whole request would end it first.
    const isCut = timeout !== '' && request !== undefined && durationMs(request) < durationMs(timeout)
    const timeouts = defined({ ...route.timeouts, ...own, ...(isCut && { request: timeout }) })
    next['timeouts'] = Object.keys(timeouts).length === 0 ? undefined : timeouts
  }
  return defined(next) as Route
}

const defined = (fields: object): object =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
