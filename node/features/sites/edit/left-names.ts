/** Deals with what depends on the names that a site gives up. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import { poolsIn } from '../../../config/expansion/expanded-site.ts'
import { firstExactHost } from '../../../config/expansion/own-pools.ts'
import type { Listener, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { mayReroute } from '../../../config/schema/rule-parts.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { derivedGuardsOf, guardsText, restricts, unknownHost } from '../../../config/sites/derived-guards.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { referencesIn } from '../../../config/sites/references.ts'
import { RouteServers } from '../../../config/sites/route-servers.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { siteGuardsOf } from '../../../config/sites/policy.ts'
import { sameValue } from '../../../config/values/compare.ts'
import { without } from '../../../config/values/fields.ts'
import { freeName, listsAny } from '../../../config/sites/route-hosts.ts'
import { changesHosts, keepsRefusals, rulesFor } from '../../../config/sites/rule-effects.ts'
import { isDenyRoute, isGuard } from '../../../config/values/guards.ts'
import { routeHostsCovering } from '../../../config/values/host-patterns.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { namesBelow } from './entries.ts'
import { ownServers } from './former-pools.ts'

/** Points the monitors and the redirects of other sites that use a removed name at one that remains. */
export function retarget(draft: SiteDraft, removed: readonly string[]): void {
  const { stored, out } = draft
  const host = firstExactHost(draft.entry!)
  const monitors = stored.monitors?.map((monitor) => {
    const url = URL.parse(monitor.url)
    if (url === null || !removed.includes(url.hostname)) return monitor
    if (host === undefined) return out.refuse('/hosts', siteMessages.monitorNeedsHost()) ?? monitor
    url.hostname = host
    out.steps.push(siteMessages.movesMonitor({ name: monitor.name, host }))
    return { ...monitor, url: url.href }
  })
  if (monitors !== undefined) draft.set({ monitors })
  for (const site of host === undefined
    ? []
    : stored.sites!.filter(({ redirect }) => removed.includes(redirect?.host ?? ''))) {
    draft.replaceEntry(site, { ...site, redirect: { ...site.redirect!, host: host! } })
    out.steps.push(siteMessages.movesRedirect({ hosts: site.hosts, host: host! }))
  }
}

/** Whether a name that a site has given up would now reach the site's servers without its guards. */
function* opensServers(
  draft: SiteDraft,
  entry: SiteEntry,
  listener: Listener,
  hosts: readonly string[],
): Steps<boolean> {
  const { document, original } = draft
  const [was, now] = [new RouteServers(original.document), new RouteServers(document)]
  // No route leads to the servers of a redirected site.
  const named = [...referencesIn(entry, 'pool'), ...poolsIn(entry), ...(entry.formerPools ?? [])]
  const own = ownServers(original, isServing).union(new Set(named.flatMap((name) => was.ofPool(name))))
  for (const host of hosts)
    for (const route of reachedRoutes(listener, host).filter(isServing)) {
      if (!mayReroute(route) && !changesHosts(listener) && !now.of(route, host).some((one) => own.has(one))) continue
      if (entry.routes?.some(isGuard)) return true
      const kept = Object.entries(siteGuardsOf(entry)).flatMap(([field, value]) =>
        sameValue(value, route[field as keyof Route]) ? field : [],
      )
      if (!restricts(without(entry, ...kept))) continue
      // The name may be below a wildcard with the same guards, or be an unknown host that must pass them.
      const { byListener } = yield* derivedGuardsOf(draft.revision.effective)
      const derived = byListener.get(listener.name)?.get(listener.routes.includes(route) ? route.name : '')
      const names = routeHostsCovering(host).some((one) => derived?.owners.has(one)) ? [] : (derived?.sites ?? [])
      const sites = siteIndexOf(document.sites)
      const guarding = [...sites.covering(host, listener.name), ...names.map((name) => sites.byName.get(name)!)]
      if (guarding.every((site) => guardsText(site) !== guardsText(entry))) return true
    }
  return false
}

/**
 * Call after a site has left some names or listeners. Where another route would take these names to the site's servers
 * without its guards, the listener gets a route that responds with 404.
 * @param entry before the change; undefined: it gets one wherever they are still served
 * @param mayFallThrough asked for each such listener
 */
export function* closeNames(
  draft: SiteDraft,
  entry: SiteEntry | undefined,
  hosts: readonly string[],
  left: readonly Listener[],
  mayFallThrough: (listener: string) => boolean = () => false,
): Steps {
  const { out } = draft
  for (const listener of draft.document.listeners.filter(({ name }) => left.some((one) => one.name === name))) {
    const { name, routes, rules } = listener
    const served = hosts.filter((host) => reachedRoutes(listener, host).some(isServing))
    if (served.length === 0) continue
    const isGuarded = entry === undefined || (yield* opensServers(draft, entry, listener, served))
    // The listener's rules may exempt a name from refusals that protect the routes for unknown hosts.
    const skipsRefusals = served.some(
      (host) => !keepsRefusals({ rules: rulesFor(rules, unknownHost) }, { rules: rulesFor(rules, host) }),
    )
    if (!(isGuarded || skipsRefusals) || mayFallThrough(name)) {
      out.warnings.push(siteMessages.fallsThrough({ hosts: served, listener: name }))
      continue
    }
    const blocker = {
      name: freeName(`${served[0]}-removed`, new Set(routes.map((route) => route.name))),
      hosts: served,
      paths: [],
      respond: { status: 404 },
    } as unknown as Route
    // A wildcard must stay behind the sites below it.
    const below = namesBelow({ document: draft.document, hosts: served })
    const position = routes.findLastIndex((route) => listsAny(route, below) && !isDenyRoute(route)) + 1
    const next = { ...listener, routes: routes.toSpliced(position, 0, blocker) }
    draft.setExpanded({ listeners: draft.document.listeners.map((one) => (one.name === name ? next : one)) })
    out.warnings.push(siteMessages.blocksNames({ hosts: served, listener: name }))
  }
}
