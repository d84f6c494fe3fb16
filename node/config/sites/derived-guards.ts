/**
 * Derives which sites' guards apply to unknown hosts: the IP address, a missing Host header, and any name that reaches a
 * site's servers only because a route takes every host. Such a route is an *entrance*. Its *owners* are the names
 * that are meant to reach its servers. They keep their own policies, and every other host must pass all their guards.
 * Nothing of this is stored. Pure.
 */
import type { Steps } from '../../base/slices/steps.ts'
import type { EffectiveDocument, Listener, Route } from '../schema/document.ts'
import { isServing } from '../schema/maintenance.ts'
import { mayReroute } from '../schema/rule-parts.ts'
import type { SitePolicy } from '../schema/site.ts'
import { isEnabled } from '../values/guards.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'
import { entriesWith, incremental, perPart } from '../values/per-part.ts'
import { keptRoutes } from './kept-routes.ts'
import { partsOf, siteGuardsOf, type PolicySettings } from './policy.ts'
import { isHttp, listenersByRoutes, reachedRoutes, routesWithDefault, siteNames } from './reach.ts'
import { coveredHosts, isCatchAll, isUnconditional } from './route-hosts.ts'
import { RouteServers } from './route-servers.ts'
import { changesHosts, routedHosts } from './rule-effects.ts'
import { holdsOn, siteIndexOf, type SiteIndex } from './site-index.ts'

/** A name of no site. */
export const unknownHost = 'haechi-probe.invalid'

/** Bounds the work for one request. With more different policies at one entrance, unknown hosts get 403 there. */
export const maxDerivedSites = 32

export interface DerivedGuard {
  /** Names of sites. Of several with equal guards, only the first is listed. */
  readonly sites: readonly string[]
  /** Those of `sites` that apply only by their `formerPools`. */
  readonly formerSites?: readonly string[]
  /** The hosts and wildcards that are not unknown here. */
  readonly owners: ReadonlySet<string>
  /** There are more than `maxDerivedSites`, and `sites` is empty. */
  readonly refusesAll: boolean
}

/** By route name; the default pool has the empty name. */
export type ListenerGuards = ReadonlyMap<string, DerivedGuard>

export interface DerivedGuards {
  readonly byListener: ReadonlyMap<string, ListenerGuards>
  /** Guarded sites that no route lists, and that reach different servers on different listeners. Nothing is derived. */
  readonly ambiguous: readonly SitePolicy[]
}

interface Entrance {
  readonly listener: Listener
  readonly route: Route
  readonly owners: Set<string>
  /** The names that use it as a common service, such as `/api` for all hosts. */
  readonly users: Set<string>
  /** The sites that have left its servers. */
  readonly formerSites: SitePolicy[]
}

const nothing: DerivedGuards = { byListener: new Map(), ambiguous: [] }
const namesPerStep = 64
const results = new WeakMap<EffectiveDocument, DerivedGuards>()

/** A text that is equal for sites with the same guards. Empty: it has none. */
export const guardsText = perPart((site: SitePolicy): string => {
  const hasGuards = (part: PolicySettings): boolean => Object.keys(siteGuardsOf(part)).length > 0
  if (!partsOf(site).some(hasGuards)) return ''
  // A path that only has servers of its own makes no difference.
  const paths = site.paths?.filter((path) => hasGuards(path) || path.except !== undefined) ?? []
  return JSON.stringify([
    siteGuardsOf(site),
    paths.map((path) => [path.path, path.exact, path.match, path.except, siteGuardsOf(path)]),
  ])
})

/** Whether a site has a guard other than maintenance. */
export const restricts = perPart((site: SitePolicy): boolean =>
  partsOf(site).some((part) => Object.keys(siteGuardsOf(part)).some((guard) => guard !== 'maintenance')),
)

/** Whether a route takes some requests of every host, such as those for `/api`. */
export const isCommonService = (route: Route): boolean =>
  route.hosts.length === 0 && route.match?.hostRegex === undefined && !isUnconditional(route)

const routesForUnknownHosts = perPart((listener: Listener): readonly Route[] => {
  if (listener.redirectToHttps !== undefined && listener.clientAddress === undefined) return []
  const routes = routesWithDefault(listener).filter(
    (route) =>
      (route.hosts.length === 0 || route.match?.hostRegex !== undefined) &&
      isEnabled(route) &&
      coveredHosts(route, [unknownHost]).length > 0,
  )
  const direct = routes.slice(0, routes.findIndex(isCatchAll) + 1 || routes.length)
  return [...new Set([...direct, ...routesByRules(listener, unknownHost)])].filter(isServing)
})

/** The routes that a name reaches because the listener's rules give it another. */
const routesByRules = (listener: Listener, name: string): Route[] =>
  routedHosts(listener, name)
    .slice(1)
    .flatMap((host) => reachedRoutes(listener, host))

const routesOfName = (listener: Listener, name: string): Route[] =>
  changesHosts(listener)
    ? [...reachedRoutes(listener, name), ...routesByRules(listener, name)]
    : reachedRoutes(listener, name)

type ServerTest = (servers: readonly string[]) => boolean

/** The servers of entrances rarely change, so the result for each pool is kept across revisions. */
const testForAnyOf = incremental<ReadonlySet<string>, ServerTest>((wanted, previous) =>
  previous?.input.symmetricDifference(wanted).size === 0
    ? previous.result
    : perPart((servers: readonly string[]) => servers.some((server) => wanted.has(server))),
)

/** @param document an effective document, which must not be modified later */
export function* derivedGuardsOf(document: EffectiveDocument): Steps<DerivedGuards> {
  if (document.sites === undefined || document.sites.length === 0) return nothing
  if (!results.has(document)) results.set(document, yield* new Derivation(document).run())
  return results.get(document)!
}

class Derivation {
  readonly #document: EffectiveDocument
  readonly #sites: SiteIndex
  readonly #servers: RouteServers
  readonly #entrances = new Map<Listener, Entrance[]>()
  readonly #byServer = new Map<string, Entrance[]>()
  readonly #byServers = new Map<readonly string[], readonly Entrance[]>()
  #hasEntrance: ServerTest = () => false
  /** The listeners whose pool maps list a host. */
  readonly #mapped = new Map<string, Listener[]>()

  constructor(document: EffectiveDocument) {
    this.#document = document
    this.#sites = siteIndexOf(document.sites)
    this.#servers = new RouteServers(document)
  }

  *run(): Steps<DerivedGuards> {
    const listeners = this.#document.listeners.filter(isHttp)
    for (const listener of listeners) yield this.#addEntrances(listener)
    if (this.#entrances.size === 0) return nothing
    this.#hasEntrance = testForAnyOf(new Set(this.#byServer.keys()))
    const unlisted = yield* this.#claimListed(listeners)
    const ambiguous: SitePolicy[] = []
    for (const site of unlisted) {
      if (!this.#claimUnlisted(site) && guardsText(site) !== '') ambiguous.push(site)
      yield
    }
    for (const [, site] of entriesWith(this.#document.sites!, 'formerPools')) yield this.#claimFormer(site)
    const byListener = new Map<string, ListenerGuards>()
    for (const [listener, entrances] of this.#entrances) {
      const guards = new Map<string, DerivedGuard>()
      for (const entrance of entrances) {
        const guard = this.#guardOf(entrance, entrances)
        if (guard !== undefined) guards.set(listener.routes.includes(entrance.route) ? entrance.route.name : '', guard)
        yield
      }
      if (guards.size > 0) byListener.set(listener.name, guards)
    }
    return { byListener, ambiguous }
  }

  #addEntrances(listener: Listener): void {
    for (const route of routesForUnknownHosts(listener)) {
      if (this.#servers.hidesHosts(route)) continue
      const entrance = { listener, route, owners: new Set<string>(), users: new Set<string>(), formerSites: [] }
      this.#entrances.getOrInsert(listener, []).push(entrance)
      for (const server of this.#servers.of(route, unknownHost)) this.#byServer.getOrInsert(server, []).push(entrance)
      for (const host of this.#servers.mappedHosts(route)) this.#mapped.getOrInsert(host, []).push(listener)
    }
  }

  /** Follows each name on the listeners that list it. @returns the sites of which no name is listed */
  *#claimListed(listeners: readonly Listener[]): Steps<Set<SitePolicy>> {
    const document = this.#document
    const listed = new Set(siteNames(document))
    yield
    const withPatterns = listeners.filter(({ routes }) => routes.some(({ match }) => match?.hostRegex !== undefined))
    // Sharing only a common service with another listener does not make a name an owner of its default pool.
    const isOwn = (route: Route): boolean => !isCommonService(route)
    const routesOf = (name: string): Route[] | null => {
      const homes = routeHostsCovering(name).flatMap((pattern) => [
        ...(listed.has(pattern) ? listenersByRoutes(document, pattern, isOwn) : []),
        ...(this.#mapped.get(pattern) ?? []),
      ])
      if (homes.length === 0) homes.push(...withPatterns.filter((listener) => hasPatternFor(listener, name)))
      return homes.length === 0 ? null : homes.flatMap((listener) => routesOfName(listener, name))
    }
    const known = keptRoutes(document)
    const names = new Set(listed)
    for (const others of [this.#mapped, this.#sites.byHost]) for (const name of others.keys()) names.add(name)
    const unlisted = new Set<SitePolicy>()
    let count = 0
    for (const name of names) {
      if (count++ % namesPerStep === 0) yield
      let routes = known.get(name)
      if (routes === undefined) known.set(name, (routes = routesOf(name)))
      if (routes !== null) this.#claim(name, routes)
      else for (const site of this.#sites.byHost.get(name) ?? []) unlisted.add(site)
    }
    if (known.size > names.size) for (const name of known.keys()) if (!names.has(name)) known.delete(name)
    for (const name of names) {
      if (unlisted.size === 0) break
      if (count++ % namesPerStep === 0) yield
      if (known.get(name) !== null) for (const site of this.#sites.covering(name)) unlisted.delete(site)
    }
    return unlisted
  }

  /** A site that only default pools serve. @returns false: it is not clear which servers are its own */
  #claimUnlisted(site: SitePolicy): boolean {
    const homes = [...this.#entrances].filter(([{ name }]) => holdsOn(site, name))
    const [first, ...others] = homes
      .map(([, entrances]) => new Set(entrances.flatMap(({ route }) => this.#servers.of(route, unknownHost))))
      .filter((servers) => servers.size > 0)
    if (site.listeners === undefined && others.some((servers) => servers.isDisjointFrom(first!))) return false
    for (const [listener] of homes)
      for (const name of site.hosts.map((host) => host.toLowerCase())) this.#claim(name, routesOfName(listener, name))
    return true
  }

  #claimFormer(site: SitePolicy): void {
    if (!restricts(site)) return
    for (const pool of site.formerPools!)
      for (const { listener, formerSites } of this.#entrancesTo(this.#servers.ofPool(pool)))
        if (holdsOn(site, listener.name)) formerSites.push(site)
  }

  #claim(name: string, routes: readonly Route[]): void {
    for (const route of routes) {
      if (!isServing(route) || (route.hosts.length === 0 && this.#servers.hidesHosts(route))) continue
      const isCommon = isCommonService(route)
      for (const entrance of this.#entrancesTo(this.#servers.of(route, name)))
        (isCommon ? entrance.users : entrance.owners).add(name)
    }
  }

  #entrancesTo(servers: readonly string[]): readonly Entrance[] {
    const known = this.#byServers.get(servers)
    if (known !== undefined) return known
    if (!this.#hasEntrance(servers)) return []
    const entrances = [...new Set(servers.flatMap((server) => this.#byServer.get(server) ?? []))]
    this.#byServers.set(servers, entrances)
    return entrances
  }

  #guardOf(entrance: Entrance, siblings: readonly Entrance[]): DerivedGuard | undefined {
    const { listener, route } = entrance
    // A request that is routed again must pass the guards for its first path too.
    const sources = mayReroute(route) ? siblings : [entrance]
    const sitesOf = (name: string): SitePolicy[] => this.#sites.covering(name, listener.name)
    const owners = sources.flatMap((one) => [...one.owners])
    // A user of a common service is no owner of the default pool, even if that has the same servers.
    const users = isUnconditional(route) ? [] : [...entrance.users]
    // Closing a common service protects nothing while another name offers it without a guard.
    // Maintenance closes it only if no other site uses it.
    const isOfOneSite = (): boolean =>
      sitesOf(users[0]!).some((site) => users.every((name) => sitesOf(name).includes(site)) && guardsText(site) !== '')
    const guarding =
      owners.length === 0 && (users.every((name) => sitesOf(name).some(restricts)) || isOfOneSite()) ? users : owners
    const present = new Set(guarding.flatMap(sitesOf))
    const distinct = Map.groupBy([...present, ...sources.flatMap((one) => one.formerSites)], guardsText)
    distinct.delete('')
    if (distinct.size === 0) return undefined
    const refusesAll = distinct.size > maxDerivedSites
    const sites = refusesAll ? [] : [...distinct.values()].map(([site]) => site!)
    const formerSites = sites.filter((site) => !present.has(site)).map(({ name }) => name)
    return {
      sites: sites.map(({ name }) => name),
      ...(formerSites.length > 0 && { formerSites }),
      owners: new Set([...owners, ...users, ...this.#servers.mappedHosts(route)]),
      refusesAll,
    }
  }
}

/** Whether a `hostRegex` selects the name, as opposed to every host. */
const hasPatternFor = (listener: Listener, name: string): boolean =>
  reachedRoutes(listener, name).some((route) => coveredHosts(route, [unknownHost]).length === 0)
