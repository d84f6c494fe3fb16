/** Reads the routes of a site as path rules. Pure. */
import { clientConditionsOf } from '../../../changes/exposure/view.ts'
import { originOf } from '../../../config/expansion/origins.ts'
import type { Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { EntryRoute } from '../../../config/schema/site-routing.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { asRoute, conditionsIn, rulesFor, setsPath } from '../../../config/sites/rule-effects.ts'
import { hasConditions, matchesAllPaths, poolsOf } from '../../../config/sites/route-hosts.ts'
import { literalStarts } from '../../../config/overlap/pattern-starts.ts'
import { hasPattern, overlaps, prefixOf, startsOf, takesAll } from '../../../config/sites/route-paths.ts'
import { isDenyRoute, isEnabled } from '../../../config/values/guards.ts'
import type { PathRule } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { originText } from './redirect-origin.ts'
import type { SiteDraft } from './draft.ts'
import { namesBelow, withPath } from './entries.ts'

/** The prefix of a route that has no other condition. */
export function prefixOfRule(written: Route | EntryRoute): string | undefined {
  const route = { hosts: [], ...written }
  const [start = '/', ...others] = startsOf(route)
  const isPlain = others.length === 0 && !route.match?.pathsExact?.length && !hasPattern(route) && !hasConditions(route)
  return isPlain && isEnabled(route) && prefixOf(start) !== '' ? prefixOf(start) : undefined
}

/** A route with one prefix and no other condition, as a rule. */
export function ruleOf(route: Route): Omit<PathRule, 'servers'> | undefined {
  const path = prefixOfRule(route)
  if (path === undefined) return undefined
  const { prefix: rewritten, regex, replacement = '$' } = route.rewrite ?? {}
  const replacePrefix =
    rewritten ??
    (literalStarts(regex).map(prefixOf).join() === path && !replacement.includes('$') ? replacement : undefined)
  if (route.pool !== undefined) return { path, pool: route.pool, ...(replacePrefix !== undefined && { replacePrefix }) }
  const { location, prefix, status } = route.redirect ?? {}
  const kind = (status === 301 || status === 308) && { permanent: true }
  if (location !== undefined) return { path, redirect: location, ...kind }
  if (prefix !== undefined) return { path, redirect: originText(route.redirect!) + prefix, ...kind, keepPath: true }
  return isDenyRoute(route) ? { path, status: route.respond!.status } : undefined
}

/** nginx's redirect from `/api` to `/api/`, which belongs to the rule for that path. */
export const addsSlash = ({ match, redirect }: Route | EntryRoute, path: string): boolean =>
  redirect?.path === `${path}/` && match?.pathsExact?.join() === path

/** The rewrite of the rule that a site has from a route for other hosts too. It stays when the path gets other servers. */
export function sharedRewrite({ expansion, main, host, entry }: SiteDraft, path: string): Route['rewrite'] {
  const taker = main && reachedRoutes(main.listener, host).find((route) => takesAll(route, path))
  const isShared = taker && prefixOfRule(taker) === path && originOf(expansion, taker)?.site !== entry!.name
  return isShared ? taker.rewrite : undefined
}

/** Puts the target of a path before the routes of its listeners that would take all its requests. */
export function overtake(draft: SiteDraft, path: string): void {
  // The path of a wildcard would also take the requests of the sites below it.
  if (namesBelow(draft).length > 0) return
  const before = new Set<string>()
  for (const listener of draft.listeners)
    for (const host of draft.hosts) {
      const routes = reachedRoutes(listener, host)
      const taker = routes.find((route) => takesAll(route, path))
      if (taker === undefined || originOf(draft.expansion, taker) !== undefined) continue
      if (!routes.some((route) => route !== taker && isServing(route))) continue
      before.add(taker.name)
    }
  if (before.size > 0)
    draft.edit((entry) => withPath(entry, path, (old) => ({ ...old, before: [...before.union(new Set(old.before))] })))
}

/** The listener's own routes come first. They may keep some requests of the path, but not all, and none of a refused one. */
export function checkReached(draft: SiteDraft, path: string, field: string): void {
  const { host, expansion, out } = draft
  for (const listener of draft.listeners) {
    const routes = reachedRoutes(listener, host)
    const isOwn = (route: Route): boolean => originOf(expansion, route)?.site === draft.entry!.name
    const own = routes.findIndex((route) => isOwn(route) && prefixOfRule(route) === path)
    const isRewritten = rulesFor(listener.rules, host).some(
      (one) =>
        setsPath(one) &&
        conditionsIn(one).every((part) => matchesAllPaths(asRoute(part)) && !hasConditions(asRoute(part))),
    )
    if (isRewritten) return out.refuse(field, siteMessages.pathRewritten({ path, listener: listener.name }))
    const earlier = routes.slice(0, Math.max(own, 0)).filter((route) => overlaps(route, path))
    const refuses = own >= 0 && isDenyRoute(routes[own]!)
    const taker = routes
      .slice(0, Math.max(own, 0))
      .find(
        (route) =>
          takesAll(route, path) ||
          (refuses && !isOwn(route) && isServing(route) && (overlaps(route, path) || hasPattern(route))),
      )
    if (taker !== undefined)
      return out.refuse(field, siteMessages.noEffect({ url: host + path, route: taker.name, listener: listener.name }))
    const names = earlier.filter((route) => poolsOf(route).length > 0 || !isOwn(route)).map(({ name }) => name)
    if (names.length > 0)
      out.warnings.push(siteMessages.earlierRoutes({ listener: listener.name, routes: names.slice(0, 10) }))
  }
}

/** Behind a route for some clients, the redirect of a path keeps the others out. Effects do not count it as a guard. */
export function confirmLostRedirect(draft: SiteDraft, path: string): void {
  for (const listener of draft.listeners) {
    const routes = reachedRoutes(listener, draft.host)
    const at = routes.findIndex((route) => route.redirect !== undefined && prefixOfRule(route) === path)
    const admitsSome = (route: Route): boolean =>
      isServing(route) && clientConditionsOf(route).length > 0 && overlaps(route, path)
    if (at >= 0 && routes.slice(0, at).some(admitsSome)) draft.skipGuard(routes[at]!.name, listener.name)
  }
}
