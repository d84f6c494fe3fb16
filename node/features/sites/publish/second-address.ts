/** A name that is published on a further address or port takes its guards and path rules with it. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { RuleOwner } from '../../../config/schema/rule-parts.ts'
import type { SitePolicy } from '../../../config/schema/site.ts'
import { type HttpListener, listenersOf, reachedRoutes } from '../../../config/sites/reach.ts'
import { isUnconditional, listsAny, matchesAllPaths, namesOf, poolsOf } from '../../../config/sites/route-hosts.ts'
import { keepsRefusals, rulesFor } from '../../../config/sites/rule-effects.ts'
import { holdsOn, siteIndexOf } from '../../../config/sites/site-index.ts'
import { guardNames, guardsOf, isEnabled, isGuard, refusesByRule } from '../../../config/values/guards.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'
import { same } from '../../../config/values/same.ts'
import { without } from '../../../config/values/fields.ts'
import { siteMessages } from '../messages/en.ts'
import type { Server } from './addresses.ts'
import type { Findings } from './findings.ts'
import type { Target } from './listeners.ts'

/** How some of the published names are served today. */
export interface Model {
  readonly listener: HttpListener
  readonly hosts: string[]
  readonly routes: readonly Route[]
  readonly main: Route
}

export const actionFields = ['pool', 'pools', 'poolMap', 'split', 'static', 'respond']

/** The guards that a route can have, and maintenance. */
const restrictionsOf = (owner: Route | Listener): Partial<Route> => ({
  ...(without(guardsOf(owner), 'clientAddress') as Partial<Route>),
  ...(isEnabled(owner.maintenance) && { maintenance: owner.maintenance! }),
  ...(!('routes' in owner) && refusesByRule(owner) && copiedRules(owner)),
})

/** A redirect to HTTPS belongs to the old port, and could loop on the new one. */
function copiedRules({ rules = [], responseRules }: RuleOwner): RuleOwner {
  const kept = rules.filter((rule) => {
    const { scheme, host, path, location = '' } = rule.redirect ?? {}
    return !(scheme === 'https' && (host ?? path) === undefined) && !/^https:\/\/\$[^/]*$/.test(location)
  })
  return { ...(kept.length > 0 && { rules: kept }), ...(responseRules && { responseRules }) }
}

/** Of several listeners, the one with the most guards counts. A new name follows the first known one. */
export function modelsOf(document: ConfigurationDocument, hosts: readonly string[], target: Target): Model[] {
  const models: Model[] = []
  const weigh = ({ listener, routes }: Model): number =>
    2 * [listener, ...routes].filter(isGuard).length + Number(listener.protocol === target.protocol)
  const added = hosts.filter((host) => {
    const [model] = listenersOf({ listeners: document.listeners }, host)
      .flatMap((listener): Model[] => {
        const routes = reachedRoutes(listener, host)
        const serving = routes.filter((route) => isServing(route) && route.passthrough !== true)
        const main = serving.findLast(matchesAllPaths) ?? serving.findLast((route) => listsAny(route, [host]))
        return main === undefined || listener.name === target.name ? [] : [{ listener, hosts: [host], routes, main }]
      })
      .sort((a, b) => weigh(b) - weigh(a))
    if (model === undefined) return true
    const known = models.find(({ listener, routes }) => listener === model.listener && same(routes, model.routes))
    if (known === undefined) models.push(model)
    else known.hosts.push(host)
    return false
  })
  models[0]?.hosts.push(...added)
  return models
}

/** The site's pool, if it has exactly these servers. */
export function presentPool(
  { pools }: ConfigurationDocument,
  [model]: readonly Model[],
  servers: readonly Server[],
): string | undefined {
  const pool = pools.find(({ name }) => name === model?.main.pool)
  if (pool === undefined || pool.managedBy !== undefined) return undefined
  const [present, wanted] = [pool.members, servers].map((list) =>
    list.map((one) => `${one.address} ${one.port}`).sort(),
  )
  return same(present, wanted) && (pool.tls === undefined) === (servers[0]!.scheme === 'http') ? pool.name : undefined
}

/** The model's routes for another listener. Those to its main servers go to `pool`; other sites' services stay behind. */
export function copiedRoutes({ listener, hosts, routes, main }: Model, pool: string, isSameSite: boolean): Route[] {
  const restrictions = (route: Route): Partial<Route> => ({
    ...without(restrictionsOf(listener), ...Object.keys(route)),
    ...restrictionsOf(route),
  })
  const copies = routes.flatMap((route): Route[] => {
    const { name, paths, match, redirect } = route
    if (route.passthrough === true || (redirect?.scheme === 'https' && (redirect.host ?? redirect.path) === undefined))
      return []
    const conditions = {
      name: route === main ? hosts[0]! : name,
      hosts,
      paths,
      ...(match && { match: without(match, 'hostRegex') }),
    }
    // A guard that is turned off would lift the one of the other listener.
    const turnedOff = guardNames.filter((field) => !isEnabled(route[field as keyof Route]))
    const copy = { ...without(route, ...turnedOff), ...conditions }
    if (!isServing(route)) return [copy]
    const isMain = route === main || (poolsOf(route).length > 0 && same(poolsOf(route), poolsOf(main)))
    if (isMain) return [{ ...(isSameSite ? without(copy, ...actionFields) : conditions), ...restrictions(route), pool }]
    if (route.respond !== undefined || (isSameSite && listsAny(route, hosts)))
      return [{ ...copy, ...restrictions(route) }]
    return isGuard(route) ? [{ ...conditions, ...restrictions(main), ...restrictionsOf(route), pool }] : []
  })
  const last = { name: hosts[0]!, hosts, paths: [], ...restrictions(main), pool }
  // Without a route for the other clients, a route with conditions is itself the guard.
  const all = copies.some(matchesAllPaths) ? copies : [...copies, last]
  return isSameSite || all.some((route) => isGuard(route) || route.maintenance) || !all.some(isOpenEnd) ? all : [last]
}

const isOpenEnd = (route: Route): boolean => isUnconditional(route) && route.pool !== undefined

/** A new listener gets the restrictions that only a listener can have. An existing one must have them. */
export function withListenerGuards(
  { listeners }: ConfigurationDocument,
  target: Target,
  models: readonly Model[],
  bypass: readonly string[],
  out: Findings,
): Target {
  const isNew = !listeners.some(({ name }) => name === target.name)
  let next = target
  for (const { listener, hosts } of models.filter((one) => !bypass.includes(one.listener.name))) {
    const { name, allow = [], deny = [], tls } = listener
    const clientAuth = tls?.clientAuth.mode === 'none' ? undefined : tls?.clientAuth
    const rulesOf = (one: Target): RuleOwner => {
      const own = new Set(hosts.flatMap((host) => rulesFor(one.rules, host)))
      return copiedRules({ ...one, rules: one.rules?.filter((rule) => own.has(rule)) ?? [] })
    }
    const needed = { ...copiedRules(listener), ...(allow.length > 0 && { allow }), ...(deny.length > 0 && { deny }) }
    if (isNew)
      next = { ...needed, ...(clientAuth && next.protocol === 'https' && { tls: { clientAuth } }), ...next } as Target
    const fields = [
      ...(['allow', 'deny'] as const).filter((field) => field in needed && !same(listener[field], next[field])),
      ...(keepsRefusals(rulesOf(listener), rulesOf(next)) ? [] : ['rules']),
      ...(clientAuth && !same(clientAuth, next.tls?.clientAuth) ? ['tls.clientAuth'] : []),
    ]
    const copied = [...Object.keys(needed), ...(clientAuth ? ['tls.clientAuth'] : [])]
    if (fields.length > 0)
      out.refuse('/bypass', siteMessages.listenerGuardsLost({ route: name, listener: next.name, fields }))
    else if (isNew && copied.length > 0)
      out.warnings.push(siteMessages.copiesListenerGuards({ name, listener: next.name, fields: copied }))
  }
  return next
}

/** The entries of `sites`, extended to the listener and to the new names that are published with a known one. */
export function entriesWithListener(
  document: ConfigurationDocument,
  hosts: readonly string[],
  models: readonly Model[],
  { name }: Target,
): Pick<ConfigurationDocument, 'sites'> {
  if (document.sites === undefined) return {}
  const index = siteIndexOf(document.sites)
  const changed = new Map<SitePolicy, SitePolicy>()
  for (const host of hosts) {
    const home = models.find((model) => model.hosts.includes(host))?.listener.name
    for (const entry of home === undefined ? (index.byHost.get(host)?.slice(0, 1) ?? []) : index.covering(host, home)) {
      const isHeld = namesOf(entry).some(
        (one) => routeHostCovers(one, host) && index.byHost.get(one)!.some((other) => holdsOn(other, name)),
      )
      if (!isHeld) changed.set(entry, { ...entry, listeners: [...entry.listeners!, name] })
    }
  }
  const added = hosts.filter((host) => !index.byHost.has(host) && listenersOf(document, host).length === 0)
  for (const entry of hosts.map((host) => index.byHost.get(host)).find(Boolean) ?? [])
    changed.set(entry, { ...(changed.get(entry) ?? entry), hosts: [...entry.hosts, ...added] })
  return { sites: document.sites.map((entry) => changed.get(entry) ?? entry) }
}
