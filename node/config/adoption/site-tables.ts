/** The routes that belong to a site which is not an entry yet. Pure. */
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import type { Message } from '../../../messages/message.ts'
import type { Route } from '../schema/document.ts'
import { isServing } from '../schema/maintenance.ts'
import { aliasesOf, coveringRoutes, listenersOf, namesOn, reachedRoutes, type HttpListener } from '../sites/reach.ts'
import { isCatchAll, isUpgrade, listsAny, namesOf } from '../sites/route-hosts.ts'
import { isEnabled } from '../values/guards.ts'
import { routeHostCovers } from '../values/host-patterns.ts'
import type { Expansion } from '../expansion/expand.ts'
import { originOf } from '../expansion/origins.ts'
import { yieldsToSites } from '../expansion/route-positions.ts'
import { haveSameEffect } from './same-routing.ts'

/** The routes of a site on one listener. */
export interface Table {
  readonly listener: HttpListener
  /** In order, with copies of the routes for other hosts, and of the default pool, that serve the site behind its own. */
  readonly routes: readonly Route[]
  /** Routes of the site that remain the listener's, because another site depends on them. */
  readonly left: readonly Route[]
  /** The route for other hosts that they must stay in front of, although a site usually goes behind it. */
  readonly before: string | undefined
  /** The site's routes also match all other names. */
  readonly isDefault: boolean
  /** It ends with a redirect to HTTPS. */
  readonly isUpgraded: boolean
}

/** A copy of such a route would have a budget of its own. */
export const hasBudget = ({ rateLimit, access, ban }: Pick<Route, 'rateLimit' | 'access' | 'ban'>): boolean =>
  isEnabled(rateLimit) || isEnabled(ban) || access?.maxRequestsPerSource !== undefined

/**
 * @param copiesMain whether the site gets its own copy of a route that serves it without listing it
 * @param copiesFront whether it also gets copies of a wildcard's routes in front of its own
 * @returns a message: why no entry can have these routes
 */
export function tablesOf(
  expansion: Expansion,
  hosts: readonly string[],
  copiesMain: boolean,
  copiesFront: boolean = false,
): Table[] | Message {
  const { document } = expansion
  const tables: Table[] = []
  for (const listener of new Set(hosts.flatMap((host) => listenersOf(document, host)))) {
    const refuse = (route: Route, cause: Message): Message =>
      siteRuleMessages.routeStays({ route: route.name, listener: listener.name, cause })
    if (listener.managedBy !== undefined)
      return siteRuleMessages.listenerStays({ listener: listener.name, owner: listener.managedBy })
    const listing = coveringRoutes(listener, hosts[0]!).filter((route) => listsAny(route, hosts))
    const own = listing.slice(listing.findLastIndex((route) => isNeededBelow(expansion, listener, route, hosts)) + 1)
    const isDefault = own.some(({ match }) => match?.hostRegex !== undefined)
    for (const route of new Set(hosts.flatMap((host) => coveringRoutes(listener, host)))) {
      if (!listsAny(route, hosts)) continue
      const names = namesOf(route)
      const isShared = names.some((name) => !hosts.includes(name))
      if (route.passthrough === true) return refuse(route, siteRuleMessages.causePassthrough())
      if (!appliesToAll(listener, route, hosts)) return refuse(route, siteRuleMessages.causeSomeHosts())
      if (route.match?.hostRegex !== (isDefault ? '.*' : undefined) || (isShared && isDefault))
        return refuse(route, siteRuleMessages.causeHostPattern())
      if (isShared && hasBudget(route)) return refuse(route, siteRuleMessages.causeSharedLimit())
    }
    const end = own.findIndex(isCatchAll)
    const isUpgraded = listener.protocol === 'http' && end >= 0 && isUpgrade(own[end]!)
    const { routes, before } = ownRun(expansion, listener, hosts, own, copiesFront)
    const last = routes.at(-1)
    const keepsMain =
      last === undefined || own.includes(last) || (copiesMain && !isDefault && isCatchAll(last) && isServing(last))
    const kept = routes.slice(0, keepsMain ? undefined : routes.findLastIndex((route) => own.includes(route)) + 1)
    // The routes behind a redirect to HTTPS are copies that wait for it to end.
    const live = isUpgraded ? kept.slice(0, kept.indexOf(own[end]!) + 1) : kept
    tables.push({
      listener,
      routes: live.filter((route) => own.includes(route) || !hasBudget(route)),
      left: listing.filter((route) => !own.includes(route)),
      before,
      isDefault,
      isUpgraded,
    })
  }
  return tables.sort((a, b) => Number(b.listener.protocol === 'https') - Number(a.listener.protocol === 'https'))
}

/** Whether a site goes before a route without naming it. The routes of a wildcard do not count, because they may go. */
export const marksEnd = (route: Route, host: string): boolean =>
  yieldsToSites(route, host) && (route.hosts.length === 0 || route.match?.hostRegex === '.*')

/** Whether each name has the route or an equal one. Up to 0.7.0, a new name got copies of a wildcard's routes. */
const appliesToAll = (listener: HttpListener, route: Route, hosts: readonly string[]): boolean =>
  hosts.every((host) => coveringRoutes(listener, host).some((one) => haveSameEffect(one, route)))

/**
 * Whether a wildcard's route stands in front of a site below it that cannot get a copy: one that is an entry already,
 * or has further names to which the route does not apply. No entry of a wildcard goes before such a site.
 */
function isNeededBelow(expansion: Expansion, listener: HttpListener, route: Route, hosts: readonly string[]): boolean {
  const wildcards = hosts.filter((host) => host.startsWith('*.'))
  if (wildcards.length === 0 || isCatchAll(route)) return false
  return namesOn(listener).some((name) => {
    if (hosts.includes(name) || !wildcards.some((one) => routeHostCovers(one, name))) return false
    const reached = reachedRoutes(listener, name)
    const behind = reached.slice(reached.indexOf(route) + 1 || reached.length).filter((one) => listsAny(one, [name]))
    if (behind.length === 0 || behind.some((one) => haveSameEffect(one, route))) return false
    return (
      originOf(expansion, behind[0]) !== undefined ||
      !appliesToAll(listener, route, aliasesOf(expansion.document, name))
    )
  })
}

/** The site's own routes, and those of others that its requests reach between and behind them. */
function ownRun(
  expansion: Expansion,
  listener: HttpListener,
  hosts: readonly string[],
  own: readonly Route[],
  copiesFront: boolean,
): Pick<Table, 'routes' | 'before'> {
  const host = hosts[0]!
  const isDerived = (route: Route): boolean => originOf(expansion, route) !== undefined
  const covering = coveringRoutes(listener, host)
  const reached = new Set(reachedRoutes(listener, host))
  const start = covering.findIndex((route) => own.includes(route) || yieldsToSites(route, host) || isDerived(route))
  const front = copiesFront ? covering.slice(0, Math.max(start, 0)).filter((route) => route.hosts.length > 0) : []
  const copied = front.filter((route) => appliesToAll(listener, route, hosts))
  // The site stays behind a route that only some of its names have.
  const first = copied.length > 0 && copied.length === front.length ? covering.indexOf(copied[0]!) : start
  const run = first < 0 ? [] : covering.slice(first)
  const other = run.find((route) => !own.includes(route) && !isDerived(route) && isEnabled(route))
  return {
    routes: [...copied.filter((route) => !run.includes(route)), ...run].filter(
      (route) => own.includes(route) || reached.has(route),
    ),
    before: other === undefined || marksEnd(other, host) ? undefined : other.name,
  }
}
