/**
 * The levels from which a route, site or path inherits a filter. A request has one chain of levels, but a document gives a
 * level several: a site holds on several listeners, and a route can serve several sites. Pure; the console loads it.
 */
import { guardFields } from '../values/guard-fields.ts'
import { narrowerRouteHost, routeHostsCovering } from '../values/host-patterns.ts'
import { perPart } from '../values/per-part.ts'
import { coversUrls, hasPathConditions, leastSpecificFirst, type PathSelector } from '../values/site-path.ts'
import { inheritedFields } from './fields.ts'
import { concerns, type Level } from './inherit.ts'

export interface RouteLevel {
  readonly hosts?: readonly string[]
  readonly match?: { readonly hostRegex?: string }
  readonly redirect?: object
}

export interface ListenerLevel {
  readonly name: string
  readonly protocol?: string
  readonly pool?: string
  readonly redirectToHttps?: number
  readonly routes?: readonly RouteLevel[]
}

export interface PathLevel extends PathSelector {
  readonly except?: readonly string[]
}

export interface SiteLevel {
  readonly hosts: readonly string[]
  readonly listeners?: readonly string[]
  readonly paths?: readonly PathLevel[]
  readonly routes?: readonly object[]
}

export interface LevelsOfDocument {
  readonly listeners?: readonly ListenerLevel[]
  readonly sites?: readonly SiteLevel[]
}

/** The levels above another one, the outermost first. */
export type Chain = readonly Level[]

/** The paths of a site that match every request for the URLs of `path`, the least specific first. */
export const coveringPaths = <Path extends PathLevel>(
  site: { readonly paths?: readonly Path[] },
  path: PathSelector,
): Path[] => leastSpecificFirst(site.paths?.filter((one) => !hasPathConditions(one) && coversUrls(one, path)))

/** The same without the path itself: those from which it inherits. */
export const shorterPaths = <Path extends PathLevel>(
  site: { readonly paths?: readonly Path[] },
  path: PathSelector,
): Path[] => coveringPaths(site, path).filter((one) => hasPathConditions(path) || !coversUrls(path, one))

/** Stands for every host. */
const anyHost = '*'

const hostsOf = ({ hosts = [], match }: RouteLevel): readonly string[] =>
  hosts.length === 0 || match?.hostRegex !== undefined ? [anyHost] : hosts

class HostIndex<Item extends RouteLevel> {
  readonly #byHost = new Map<string, Item[]>()

  constructor(items: readonly Item[]) {
    for (const item of items)
      for (const host of hostsOf(item)) {
        if (!this.#byHost.has(host)) this.#byHost.set(host, [])
        this.#byHost.get(host)!.push(item)
      }
  }

  /** The items that get every request for a host, the least specific first. */
  covering(host: string): Item[] {
    const patterns = new Set([anyHost, ...routeHostsCovering(host).reverse()])
    return [...patterns].flatMap((pattern) => this.#byHost.get(pattern) ?? [])
  }

  /** A host, and for a wildcard also the hosts below it that have items. */
  hostsWithin(host: string): string[] {
    if (!host.startsWith('*')) return [host]
    return [host, ...[...this.#byHost.keys()].filter((one) => host === anyHost || narrowerRouteHost(host, one) === one)]
  }

  /** The items that get some requests for a host. */
  overlapping(host: string): Item[] {
    return this.hostsWithin(host).flatMap((one) => this.covering(one))
  }
}

const servingRoutes = perPart(
  (routes: readonly RouteLevel[]) => new HostIndex(routes.filter(({ redirect }) => redirect === undefined)),
)

const mayServe = ({ pool, redirectToHttps, routes = [] }: ListenerLevel, host: string): boolean =>
  redirectToHttps === undefined && (pool !== undefined || servingRoutes(routes).overlapping(host).length > 0)

const holdsOn = ({ listeners }: SiteLevel, listener: ListenerLevel | undefined): boolean =>
  listener === undefined || (listeners?.includes(listener.name) ?? true)

/** Finds the chains for one filter. They have only the levels that set or clear it. */
export class Levels {
  readonly #name: string
  readonly #isExpanded: boolean
  readonly #listeners: readonly ListenerLevel[]
  /** The listeners that concern the filter, themselves or in a route, with those routes. */
  readonly #routes = new Map<ListenerLevel, HostIndex<RouteLevel>>()
  readonly #sites: HostIndex<SiteLevel>

  /** @param isExpanded the listeners have the routes of the sites. Otherwise any listener may serve a site. */
  constructor({ listeners = [], sites = [] }: LevelsOfDocument, name: string, isExpanded: boolean) {
    const has = (level: Level): boolean => concerns(level, name)
    this.#name = name
    this.#isExpanded = isExpanded
    this.#listeners = listeners.filter(({ protocol = 'http' }) => protocol.startsWith('http'))
    for (const listener of this.#listeners) {
      const routes = listener.routes?.filter(has) ?? []
      if (has(listener) || routes.length > 0) this.#routes.set(listener, new HostIndex(routes))
    }
    const areInChain = inheritedFields[name]!.by === 'all'
    this.#sites = new HostIndex(areInChain ? sites.filter((site) => has(site) || site.paths?.some(has)) : [])
  }

  aboveRoute(listener: ListenerLevel, route: RouteLevel): Chain[] {
    const hosts = hostsOf(route).flatMap((host) => this.#sites.hostsWithin(host))
    return this.#distinct(hosts.map((host) => [listener, ...this.#sitesOf(host, listener)]))
  }

  aboveSite(site: SiteLevel): Chain[] {
    return this.#distinct(
      this.#ways(site).map(({ listener, sites }) => [listener, ...sites.filter((one) => one !== site)]),
    )
  }

  /** For one of the `routes` of a site. */
  aboveRouteOf(site: SiteLevel): Chain[] {
    return this.#distinct(this.#ways(site).map(({ listener, sites }) => [listener, ...sites]))
  }

  abovePath(site: SiteLevel, path: PathLevel): Chain[] {
    const own = [site, ...shorterPaths(site, path)]
    // A path's `except` lifts the guard of its site and of the shorter paths.
    const lifted = own.slice(
      0,
      [...own, path].findLastIndex((one) => (one as PathLevel).except?.includes(this.#name) ?? one === site),
    )
    const chains = this.#ways(site).flatMap(({ listener, host, sites }) => {
      const ofListener = (listener && this.#routes.get(listener)?.overlapping(host)) ?? []
      const paths = sites.flatMap((one) => (one === site ? own.slice(1) : coveringPaths(one, path)))
      return [undefined, ...ofListener, ...(site.routes ?? [])].map((route) => [listener, ...sites, route, ...paths])
    })
    return this.#distinct(chains.map((chain) => chain.filter((level) => !lifted.some((one) => one === level))))
  }

  #sitesOf(host: string, listener: ListenerLevel | undefined): SiteLevel[] {
    return [...new Set(this.#sites.covering(host))].filter((site) => holdsOn(site, listener))
  }

  /** How requests reach a site. The listener is undefined if it makes no difference. */
  #ways(site: SiteLevel): { listener: ListenerLevel | undefined; host: string; sites: SiteLevel[] }[] {
    const possible = this.#routes.size === 0 ? [] : this.#listeners.filter((listener) => holdsOn(site, listener))
    const serving = this.#isExpanded ? possible.filter((one) => site.hosts.some((host) => mayServe(one, host))) : []
    const listeners = [serving, possible].find(({ length }) => length > 0) ?? [undefined]
    return listeners.flatMap((listener) =>
      site.hosts.map((host) => ({ listener, host, sites: this.#sitesOf(host, listener) })),
    )
  }

  /** A guard that is turned off passes its settings on only from a listener. */
  #counts(level: Level): boolean {
    const isOff = Reflect.get(level, this.#name)?.enabled === false
    if (isOff && this.#name in guardFields) return this.#routes.has(level as ListenerLevel)
    return concerns(level, this.#name)
  }

  /** Never empty. */
  #distinct(all: readonly (readonly (Level | undefined)[])[]): Chain[] {
    const chains: Chain[] = []
    /** Only chains that end with the same level can be equal. */
    const byLast = new Map<Level | undefined, Chain[]>()
    for (const levels of all) {
      const chain = levels.filter((level): level is Level => level !== undefined && this.#counts(level))
      const known = byLast.get(chain.at(-1)) ?? []
      if (known.some((one) => one.length === chain.length && one.every((level, at) => level === chain[at]))) continue
      byLast.set(chain.at(-1), [...known, chain])
      chains.push(chain)
    }
    return chains.length === 0 ? [[]] : chains
  }
}
