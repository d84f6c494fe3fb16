/** Takes host names off all routes. Requests that a guard has covered never fall through to a broader route. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { Listener, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { HttpListener } from '../../../config/sites/reach.ts'
import { listsAny, poolsOf, withoutNames } from '../../../config/sites/route-hosts.ts'
import { guardsOf, isDenyRoute, isEnabled } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'
import { siteMessages } from '../messages/en.ts'
import { freeName } from '../publish/findings.ts'
import { placementOf } from '../publish/placement.ts'
import { routesListing, type SiteDraft } from './draft.ts'
import { restricts, unknownHost } from '../../../config/sites/derived-guards.ts'
import { keepsRefusals, rulesFor } from '../../../config/sites/rule-effects.ts'
import { coveringEntries, namesBelow, removeFromEntries } from './entries.ts'
import { nestedAt, notFound, routedAround } from './split.ts'

/** Whether `successor` admits requests that `route` refuses. Undefined stands for the listener's default pool. */
export function losesGuard(route: Route, successor: Route | undefined): boolean {
  const kept: Readonly<Record<string, unknown>> = successor ?? {}
  return (
    isDenyRoute(route) ||
    !keepsRefusals(route, successor) ||
    Object.entries(guardsOf(route)).some(([field, value]) => !same(value, kept[field]))
  )
}

/** @param mayFallThrough asked for each listener that would otherwise keep a route with 404 for the names */
export function* withdrawNames(
  draft: SiteDraft,
  hosts: readonly string[],
  mayFallThrough: (listener: string) => boolean = () => false,
): Steps {
  const { out } = draft
  for (const listener of draft.listeners) keepNestedSites(draft, listener, hosts)
  const placed = routesListing(draft.document, hosts)
  const all = placed.map(({ route }) => route).filter(isEnabled)
  const hasPolicy = coveringEntries({ document: draft.document, hosts }).some(
    (entry) => listsAny(entry, hosts) && restricts(entry),
  )
  removeFromEntries(draft, hosts)
  // A policy has also covered the routes for all hosts. A wildcard must stay behind the sites below it.
  const goesFirst = hasPolicy && namesBelow({ document: draft.document, hosts }).length === 0
  for (const listener of new Set([...placed.map((one) => one.listener), ...(goesFirst ? draft.listeners : [])])) {
    const { name } = listener
    const routes = listener.routes.flatMap((route) => withoutNames(route, hosts))
    out.steps.push(siteMessages.removesNames({ hosts, listener: name }))
    const first = goesFirst ? 0 : listener.routes.findIndex((route) => listsAny(route, hosts))
    const successors = yield* successorsOf(listener, routes.slice(first), hosts)
    const own = all.filter((route) => listener.routes.includes(route))
    const isOpened = successors.some((successor) => {
      const pools = successor === undefined ? [listener.pool] : poolsOf(successor)
      // The guards on HTTPS count for HTTP too, if its requests would reach the same servers.
      const hasSameServers = all.some((route) => poolsOf(route).some((pool) => pools.includes(pool)))
      return (
        hasPolicy ||
        skipsRefusals(listener, hosts) ||
        redirectsOthers(own) ||
        (hasSameServers ? all : own).some((route) => losesGuard(route, successor))
      )
    })
    if (isOpened && !mayFallThrough(name)) {
      routes.splice(first, 0, {
        name: freeName(`${hosts[0]}-removed`, routes),
        hosts: [...hosts],
        paths: [],
        respond: notFound,
      })
      out.warnings.push(siteMessages.blocksNames({ hosts, listener: name }))
    } else if (successors.length > 0) out.warnings.push(siteMessages.fallsThrough({ hosts, listener: name }))
    draft.setListener(name, { routes })
  }
  draft.claims.push({
    field: '/hosts',
    text: siteMessages.resultRemoved({ hosts }),
    covers: ({ host }) => hosts.includes(host),
    holds: ({ after: { route } }) => route === undefined || isDenyRoute(route) || !listsAny(route, hosts),
  })
}

/** Whether the listener's rules exempt a name from refusals that protect the routes for unknown hosts. */
const skipsRefusals = ({ rules }: Listener, hosts: readonly string[]): boolean =>
  hosts.some((host) => !keepsRefusals({ rules: rulesFor(rules, unknownHost) }, { rules: rulesFor(rules, host) }))

/** A site below a wildcard may rely on the wildcard's routes for some of its paths. */
function keepNestedSites(draft: SiteDraft, listener: HttpListener, hosts: readonly string[]): void {
  const first = listener.routes.findIndex((route) =>
    listsAny(
      route,
      hosts.filter((host) => host.startsWith('*.')),
    ),
  )
  const nested = nestedAt(listener, hosts, listener.routes[first]!)
  if (nested.length > 0) draft.setListener(listener.name, { routes: routedAround(listener, first, nested).flat() })
}

/** A redirect or fixed response behind a route for some clients is a guard against the others. */
function redirectsOthers(routes: readonly Route[]): boolean {
  const allowAt = routes.findIndex((route) => route.match !== undefined && isServing(route))
  return allowAt >= 0 && routes.slice(allowAt + 1).some(({ redirect, respond }) => (redirect ?? respond) !== undefined)
}

/** The routes that would serve the hosts. Undefined stands for the listener's default pool. */
function* successorsOf(
  listener: Listener,
  routes: readonly Route[],
  hosts: readonly string[],
): Steps<(Route | undefined)[]> {
  if (listener.redirectToHttps !== undefined && listener.clientAddress === undefined) return []
  const { earlier, overtaken, unmatched } = yield* placementOf(routes.filter(isEnabled), hosts)
  const serving = [...earlier, ...overtaken].filter(isServing)
  return listener.pool !== undefined && unmatched.length > 0 ? [...serving, undefined] : serving
}
