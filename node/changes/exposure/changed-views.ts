/** Finds the names and listeners whose guards or servers a change may affect. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { mayReroute } from '../../config/schema/rule-parts.ts'
import { unknownHost } from '../../config/sites/derived-guards.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { coveredHosts, isUnconditional } from '../../config/sites/route-hosts.ts'
import { serversOfPool } from '../../config/sites/route-servers.ts'
import { guardingRules, hostsSetBy, setsPath } from '../../config/sites/rule-effects.ts'
import { guardNames } from '../../config/values/guards.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import { commonEnds } from '../../config/values/list-edit.ts'
import { same } from '../../config/values/same.ts'
import { endsInspection } from '../../features/assessments.ts'
import { listenerChanges } from '../effects/predecessors.ts'
import { listedNames, takesOtherNames, testedNames, type Model } from './model.ts'
import { withoutUnreadHeaders } from './untried-rules.ts'
import { defaultRouteOf, type View } from './view.ts'

export interface ViewChange {
  readonly view: View
  /** Undefined: the listener is new. */
  readonly former: View | undefined
  /** Requests may go elsewhere than before. */
  readonly isRerouted: boolean
  /** The changed routes of a name with many, if nothing else has changed. */
  readonly focus: readonly Route[] | undefined
  /** The changed access lists that it uses, if nothing else has changed. */
  readonly onlyLists?: readonly string[]
}

const manyRoutes = 100
const poolsPerStep = 256

/** Whether a change leaves alone all that decides about guards and servers, as a new weight or a drain does. */
export function keepsExposure(before: ExpandedDocument, after: ExpandedDocument): boolean {
  const keeps = (a: readonly object[] = [], b: readonly object[] = []): boolean =>
    a === b || (a.length === b.length && a.every((item, at) => item === b[at]))
  return (
    (['listeners', 'sites', 'accessLists', 'maps'] as const).every((key) => keeps(before[key], after[key])) &&
    before.pools.length === after.pools.length &&
    before.pools.every(
      (pool, at) => pool === after.pools[at] || same(serversOfPool(pool), serversOfPool(after.pools[at]!)),
    )
  )
}

/** The items of both lists that are new, gone, changed or moved. */
function* changedItems<Item extends { readonly name: string }>(
  before: readonly Item[] = [],
  after: readonly Item[] = [],
): Steps<Item[]> {
  const { head, tail } = commonEnds(before, after)
  const old = new Map(before.slice(head, before.length - tail).map((item, at) => [item.name, { item, at }]))
  const changed: Item[] = []
  let latest = -1
  for (const item of after.slice(head, after.length - tail)) {
    const found = old.get(item.name)
    if (found?.item !== item) yield
    if (found !== undefined && found.at > latest && same(found.item, item)) {
      latest = found.at
      old.delete(item.name)
    } else changed.push(item)
  }
  return [...changed, ...Array.from(old.values(), ({ item }) => item)]
}

const routingOf = (one: Listener): unknown => [one.protocol, one.normalizePath, one.redirectToHttps, one.clientAddress]

const settingsOf = (one: Listener): unknown => [
  routingOf(one),
  [one.proxyProtocol, one.trustedSources],
  [one.allow, one.deny, one.tls?.clientAuth, one.maintenance, one.defaultPoolWafExclusions],
  guardNames.map((name) => one[name]),
  guardingRules(one.responseRules),
]

function derivedOn({ derived, sites }: View['model'], { name }: Listener): unknown {
  const guards = [...(derived.byListener.get(name) ?? [])]
  return guards.map(([route, guard]) => [route, guard.formerSites, guard.sites.map((site) => sites.byName.get(site))])
}

function* changeOf(
  former: View | undefined,
  view: View,
  changedLists: ReadonlySet<string>,
): Steps<ViewChange | undefined> {
  if (former === undefined) return { view, former, isRerouted: true, focus: undefined }
  const keeps = (partOf: (one: View) => unknown): boolean => same(partOf(former), partOf(view))
  const serversOf = ({ model, host }: View, routes: readonly Route[]): unknown =>
    routes.map((route) => model.servers.of(route, host))
  const routes = yield* changedItems(former.routes, view.routes)
  const changed = new Set(routes)
  const keepsServers = keeps((one) => [
    serversOf(
      one,
      one.routes.filter((route) => !changed.has(route)),
    ),
    one.routes.some(isUnconditional) || serversOf(one, defaultRouteOf(one.listener)),
  ])
  const keepsRules = keeps(({ listenerRules }) => listenerRules)
  const keepsGuards =
    keepsRules &&
    keeps(({ listener, sites, host, model }) => [
      settingsOf(listener),
      sites,
      host === unknownHost && derivedOn(model, listener),
    ]) &&
    ((view.rules.length === 0 &&
      view.selectors.every(({ match, rewrite }) => (match?.values ?? rewrite) === undefined)) ||
      keeps(({ model }) => model.document.maps))
  const owners = [view.listener, ...view.routes, ...view.sites.flatMap(partsOf)]
  const lists = [...changedLists.intersection(new Set(owners.flatMap(listsOf)))]
  if (keepsServers && keepsGuards && routes.length === 0)
    return lists.length === 0 ? undefined : { view, former, isRerouted: false, focus: undefined, onlyLists: lists }
  const isRerouted = !keepsServers || !keepsRules || routes.length > 0 || !keeps(({ listener }) => routingOf(listener))
  const isLocal =
    keepsServers &&
    keepsGuards &&
    lists.length === 0 &&
    !view.routes.some(mayReroute) &&
    !view.listenerRules.some(setsPath)
  return { view, former, isRerouted, focus: isLocal && view.routes.length > manyRoutes ? routes : undefined }
}

type ListUser = Pick<Listener, 'access' | 'allow' | 'clientAddress'> & { readonly deny?: Listener['deny'] | boolean }

const listsOf = ({ access, allow, deny, clientAddress }: ListUser): string[] =>
  [access?.allowLists, access?.denyLists, allow, deny, clientAddress?.trustedLists].flatMap((names) =>
    typeof names === 'object' ? names : [],
  )

const usesAny = (user: ListUser, lists: ReadonlySet<string>): boolean =>
  lists.size > 0 && listsOf(user).some((name) => lists.has(name))

/** The pools that come or go, or that gain or lose a server of another pool. Other servers lead to no other content. */
function* changedPools(before: ExpandedDocument, after: ExpandedDocument): Steps<Set<string>> {
  const names = new Set<string>()
  const poolByServer = new Map<string, string>()
  const changed = yield* changedItems(before.pools, after.pools)
  for (const [name, versions] of Map.groupBy(changed, (pool) => pool.name)) {
    const [one, other] = versions.map((pool) => new Set(serversOfPool(pool)))
    if (other === undefined) names.add(name)
    else
      for (const server of one!.symmetricDifference(other)) {
        if (poolByServer.has(server)) names.add(name)
        else poolByServer.set(server, name)
      }
    yield
  }
  if (poolByServer.size === 0) return names
  for (const [at, pool] of [...after.pools, ...changed].entries()) {
    if (at % poolsPerStep === 0) yield
    for (const server of serversOfPool(pool)) {
      const name = poolByServer.get(server)
      if (name !== undefined && name !== pool.name) names.add(name)
    }
  }
  return names
}

const uninspectedHosts = (exclusions: Route['wafExclusions'] = []): string[] =>
  exclusions.filter(endsInspection).flatMap(({ host }) => host?.toLowerCase() ?? [])

/** The hosts of the changed sites, by the listeners on which they are served. */
function* changedSiteHosts(before: Model, after: Model, lists: ReadonlySet<string>): Steps<Map<Listener, string[]>> {
  const sites = yield* changedItems(before.document.sites, after.document.sites)
  if (lists.size > 0)
    sites.push(...(after.document.sites ?? []).filter((site) => partsOf(site).some((part) => usesAny(part, lists))))
  if (!same(before.document.maps, after.document.maps))
    sites.push(...(after.document.sites ?? []).filter(({ paths }) => paths?.some(({ match }) => match?.values)))
  const hosts = new Set(sites.flatMap((site) => site.hosts.map((host) => host.toLowerCase())))
  for (const { waf } of sites.flatMap(partsOf)) for (const host of uninspectedHosts(waf?.exclusions)) hosts.add(host)
  const wildcards = new Set([...hosts].filter((host) => host.startsWith('*.')))
  const names =
    wildcards.size === 0 ? [] : [...after.listeners.flatMap((one) => after.namesOn(one)), ...after.sites.byHost.keys()]
  for (const name of names) if (routeHostsCovering(name).some((one) => wildcards.has(one))) yield void hosts.add(name)
  const byListener = new Map<Listener, string[]>()
  for (const host of hosts) {
    for (const { listener } of yield* after.viewsOf(host))
      if (byListener.get(listener)?.push(host) === undefined) byListener.set(listener, [host])
    yield
  }
  return byListener
}

function changesRules(former: Listener, { rules, routes }: Listener, { maps }: ExpandedDocument): boolean {
  return (
    !same(former.rules, rules) &&
    !same(withoutUnreadHeaders(former.rules, maps, routes), withoutUnreadHeaders(rules, maps, routes))
  )
}

/** Calls `visit` for each, so that only one pair of matchers exists at a time. */
export function* visitChangedViews(before: Model, after: Model, visit: (change: ViewChange) => Steps): Steps {
  const lists = new Set(
    (yield* changedItems(before.document.accessLists, after.document.accessLists)).map(({ name }) => name),
  )
  const siteHosts = yield* changedSiteHosts(before, after, lists)
  const pools = yield* changedPools(before.document, after.document)
  const hasChangedPool = (route: Route): boolean =>
    pools.has(route.pool!) || route.poolMap !== undefined || route.pools?.some(({ pool }) => pools.has(pool)) === true
  const keepsMaps = same(before.document.maps, after.document.maps)
  const [from, to] = [before, after].map(({ document, listeners }) => ({ ...document, listeners: [...listeners] }))
  const byName = new Map(before.listeners.map((one) => [one.name, one]))
  let unlisted: string[] | undefined
  for (const { listener, former: paired } of yield* listenerChanges(from!, to!)) {
    const former = paired && byName.get(paired.name)
    const routes = paired === listener ? [] : yield* changedItems(former?.routes, listener.routes)
    if (pools.size > 0) routes.push(...listener.routes.filter(hasChangedPool))
    if (lists.size > 0) routes.push(...listener.routes.filter((route) => usesAny(route, lists)))
    if (!keepsMaps)
      routes.push(
        ...listener.routes.filter(
          ({ poolMap, match, rewrite, rules }) => (poolMap ?? match?.values ?? rewrite ?? rules) !== undefined,
        ),
      )
    const hostsByRules = hostsSetBy(listener.rules ?? [])
    const affectsAll =
      former === undefined ||
      usesAny(listener, lists) ||
      changesRules(former, listener, after.document) ||
      (listener.rules !== undefined && !keepsMaps) ||
      routes.some((route) => coveredHosts(route, hostsByRules).length > 0) ||
      (paired !== listener && !same(settingsOf(former), settingsOf(listener))) ||
      routes.some((route) => takesOtherNames(route) || route.hosts.some((host) => host.startsWith('*.')))
    let hosts = [...routes.flatMap(listedNames), ...(siteHosts.get(listener) ?? [])]
    hosts.push(...[...routes, ...(affectsAll && former ? [former] : [])].flatMap(testedNames))
    const affectsDefault = affectsAll || former.pool !== listener.pool || pools.has(listener.pool!)
    if (affectsDefault) {
      unlisted ??= [
        ...new Set(after.sites.byHost.keys()).difference(new Set(after.listeners.flatMap((one) => after.namesOn(one)))),
      ]
      hosts = hosts.concat(affectsAll ? after.namesOn(listener) : after.namesReaching(listener), unlisted)
    }
    // An exclusion can name a host that only a wildcard route or the default pool serves.
    if (affectsAll)
      hosts.push(...uninspectedHosts(listener.waf?.exclusions), ...uninspectedHosts(listener.defaultPoolWafExclusions))
    for (const { waf, wafExclusions } of routes)
      hosts.push(...uninspectedHosts(waf?.exclusions), ...uninspectedHosts(wafExclusions))
    if (affectsDefault || !same(derivedOn(before, former), derivedOn(after, listener))) hosts.push(unknownHost)
    for (const host of new Set(hosts)) {
      const change = yield* changeOf(former && before.view(former, host), after.view(listener, host), lists)
      if (change !== undefined) yield* visit(change)
      yield
    }
  }
}
