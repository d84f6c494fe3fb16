/** What the names of a new site mean for the routes that a listener has for them now. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import { inheritedFields } from '../../../config/inheritance/fields.ts'
import { clearedBy, settingOf } from '../../../config/inheritance/inherit.ts'
import { guardForSite } from '../../../config/inheritance/write.ts'
import { yieldsToSites } from '../../../config/expansion/route-positions.ts'
import type { Listener, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { setsHost } from '../../../config/schema/rule-parts.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { coveredHosts, isCatchAll, isUpgrade, poolsOf } from '../../../config/sites/route-hosts.ts'
import { rulesFor } from '../../../config/sites/rule-effects.ts'
import { guardsOf, isGuard, refusesByRule } from '../../../config/values/guards.ts'
import type { SiteDraft } from '../edit/draft.ts'
import { siteMessages } from '../messages/en.ts'

/** The usual responses to an unknown host. */
const unknownHostStatuses = [404, 421]
const maxNames = 10

/**
 * Warns of the routes and rules that stay in front, and asks for a confirmation of each guard that the names would skip.
 * No effect reports that, because the new site has other servers than the guard protects.
 * @returns the guards of the route that serves the names now, which a new site gets too
 */
export function* checkPlacement(draft: SiteDraft, listener: Listener, hosts: readonly string[]): Steps<Partial<Route>> {
  const { out } = draft
  const [earlier, overtaken, guards] = [new Set<Route>(), new Set<Route>(), {}]
  const clear = new Set<string>()
  for (const host of hosts) {
    yield
    const routes = reachedRoutes(listener, host)
    const at = routes.findIndex(
      (route) => yieldsToSites(route, host) || !draft.stored.listeners.some((one) => one.routes.includes(route)),
    )
    const front = at < 0 ? routes : routes.slice(0, at)
    for (const route of front) earlier.add(route)
    for (const route of routes.slice(front.length).filter(isCatchAll)) {
      overtaken.add(route)
      const own = Object.fromEntries(
        Object.keys(guardsOf(route)).map((name) => [name, guardForSite(name, route, listener)]),
      )
      const isDefaultServer = route.hosts.length > 0 && route.match?.hostRegex === '.*'
      if (isDefaultServer) continue
      if (refusesByRule(route) || denies(route, front.some(isServing))) draft.skipGuard(route.name, listener.name)
      else if (Object.keys(own).length > 0) {
        out.warnings.push(
          siteMessages.copiesGuards({ route: route.name, fields: Object.keys(Object.assign(guards, own)) }),
        )
        for (const path of clearedBy(route))
          if (settingOf(path) in own && inheritedFields[settingOf(path)]!.by === 'all') clear.add(path)
      }
    }
  }
  // A wildcard's route can put one of the names before a guard that holds for the others.
  for (const route of [...earlier].filter(isGuard))
    if (coveredHosts(route, hosts).some((host) => !reachedRoutes(listener, host).includes(route)))
      draft.skipGuard(route.name, listener.name)
  if (earlier.size > 0)
    out.warnings.push(
      siteMessages.earlierRoutes({
        listener: listener.name,
        routes: [...earlier].slice(0, maxNames).map(({ name }) => name),
      }),
    )
  for (const route of overtaken)
    if (listener.routes.includes(route))
      out.warnings.push(siteMessages.replacesRoute({ listener: listener.name, route: route.name }))
    else out.warnings.push(siteMessages.replacesPool({ listener: listener.name, pool: route.pool! }))
  warnOfRules(draft, listener, hosts)
  return clear.size === 0 ? guards : { ...guards, clear: [...clear] }
}

/** Behind a route that forwards only some requests, any response or redirect refuses the rest. */
function denies(route: Route, hasAllowRoute: boolean): boolean {
  if (poolsOf(route).length > 0 || (isUpgrade(route) && !hasAllowRoute)) return false
  const status = route.respond?.status ?? 0
  const isForEveryHost = route.hosts.length === 0 && (route.match?.hostRegex ?? '.*') === '.*'
  return hasAllowRoute || (status >= 400 && !(isForEveryHost && unknownHostStatuses.includes(status)))
}

/** Names the listener's rules that can keep requests from the site. */
function warnOfRules({ out }: SiteDraft, { name: listener, rules = [] }: Listener, hosts: readonly string[]): void {
  const own = new Set(hosts.flatMap((host) => rulesFor(rules, host)))
  const numbers = rules.flatMap((rule, at) =>
    own.has(rule) && ((rule.respond ?? rule.redirect ?? rule.setPath) || setsHost(rule)) ? String(at + 1) : [],
  )
  if (numbers.length > 0)
    out.warnings.push(siteMessages.earlierRules({ listener, numbers: numbers.slice(0, maxNames) }))
}
