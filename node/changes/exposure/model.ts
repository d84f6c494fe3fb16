/** One document, indexed by name and by server. Each index is built at its first use. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { EffectiveDocument, ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { mayReroute, type RuleOwner } from '../../config/schema/rule-parts.ts'
import { derivedGuardsOf, unknownHost, type DerivedGuards } from '../../config/sites/derived-guards.ts'
import { coveredHosts, isUnconditional, namesOf } from '../../config/sites/route-hosts.ts'
import { RouteServers } from '../../config/sites/route-servers.ts'
import { asRoute, changesHosts, conditionsIn, routedHosts } from '../../config/sites/rule-effects.ts'
import { siteIndexOf, type SiteIndex } from '../../config/sites/site-index.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import { entriesWith, perPart } from '../../config/values/per-part.ts'
import { compileMap } from '../../traffic/proxy/maps/compile.ts'
import type { Prefixes } from './clients.ts'
import { examplesOf } from './probes.ts'
import { defaultRouteOf, View, viewKey } from './view.ts'
import type { Revision } from '../../config/revision/revision.ts'

/** The names that a route lists, and examples of its pattern. */
export const listedNames = perPart((route: Route): readonly string[] => {
  const examples = route.match?.hostRegex === undefined ? [] : examplesOf(route.match.hostRegex)
  const valid = examples
    .map((name) => name.toLowerCase().replace(/^\.|\.$/, 'x.x'))
    .filter((name) => /^[\w.-]+$/.test(name))
  return [...namesOf(route), ...coveredHosts(route, valid)]
})

/** The names that rules single out. */
export function testedNames({ rules = [] }: RuleOwner): string[] {
  return rules.flatMap(conditionsIn).flatMap((condition) => {
    const { headers = [], values = [] } = condition.match ?? {}
    const tests = [
      ...headers.filter(({ name }) => name.toLowerCase() === 'host'),
      ...values.filter(({ value }) => /^\$\{?(host|header\.host)\}?$/i.test(value)),
    ]
    const names = tests.flatMap(({ equals, regex }) => equals ?? (regex === undefined ? [] : examplesOf(regex)))
    const valid = names
      .map((name) => name.toLowerCase().replace(/:\d*$/, ''))
      .filter((name) => /^\w[\w.-]*\w$/.test(name))
    return [...listedNames(asRoute(condition)), ...valid]
  })
}

const testedByRoute = perPart((route: Route) => coveredHosts(route, testedNames(route)))
const testedOn = perPart(
  (listener: Listener): ReadonlySet<string> =>
    new Set([
      ...testedNames(listener),
      ...entriesWith(listener.routes, 'rules').flatMap(([, one]) => testedByRoute(one)),
    ]),
)

export const takesOtherNames = ({ hosts, match }: Route): boolean =>
  hosts.length === 0 || match?.hostRegex !== undefined

const takesAll = perPart((route: Route): boolean => isUnconditional(route) && !mayReroute(route))

function append<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  if (lists.get(key)?.push(item) === undefined) lists.set(key, [item])
}

const routeIndexOf = perPart((routes: readonly Route[]) => {
  const byName = new Map<string, number[]>()
  const unnamed: number[] = []
  routes.forEach((route, at) => {
    if (!isEnabled(route)) return
    for (const name of listedNames(route)) append(byName, name, at)
    if (takesOtherNames(route)) unnamed.push(at)
  })
  return { byName, unnamed }
})

type RouteIndex = ReturnType<typeof routeIndexOf>
type Use = readonly [Listener, Route]

/** A search costs a fraction of an index, and a small change needs only a few. */
const searchesBeforeIndex = 8
const routesPerStep = 256

export class Model {
  /** As stored, because the effective form does not tell stored copies from other routes. */
  readonly document: ExpandedDocument
  readonly effective: EffectiveDocument
  readonly listeners: readonly Listener[]
  readonly derived: DerivedGuards
  readonly sites: SiteIndex
  readonly servers: RouteServers
  readonly lists: ReadonlyMap<string, Prefixes>
  readonly providers: ReadonlySet<string>
  traces: number = 0
  readonly #indexes = new Map<Listener, RouteIndex>()
  /** The first views of the servers that have many. */
  readonly #crowded = new Map<string, ReadonlyMap<string, View>>()
  #byServer: Map<string, Use[]> | undefined
  #searches = 0;

  static *of(revision: Revision): Steps<Model> {
    for (const map of revision.expanded.maps ?? []) yield* compileMap(map)
    return new Model(revision, yield* derivedGuardsOf(revision.effective))
  }

  private constructor({ expanded: document, effective }: Revision, derived: DerivedGuards) {
    this.effective = effective
    this.document = document
    this.derived = derived
    this.listeners = document.listeners.filter(isEnabled)
    this.sites = siteIndexOf(effective.sites)
    this.servers = new RouteServers(effective)
    this.lists = new Map(document.accessLists?.map(({ name, prefixes }) => [name, prefixes]))
    const providers = Object.values<readonly { readonly name: string }[]>(document.authProviders ?? {})
    this.providers = new Set(providers.flat().map(({ name }) => name))
  }

  #indexOf(listener: Listener): RouteIndex {
    return this.#indexes.getOrInsertComputed(listener, () => routeIndexOf(listener.routes))
  }

  /** The names that the routes and rules of a listener and their maps list. */
  namesOn(listener: Listener): string[] {
    const mapped = listener.routes.filter(({ poolMap }) => poolMap !== undefined)
    const { byName } = this.#indexOf(listener)
    return [
      ...byName.keys(),
      ...testedOn(listener).difference(byName),
      ...mapped.flatMap((route) => this.servers.mappedHosts(route)),
    ]
  }

  /** The same without those whose requests all take an earlier route of their own. @param route default: the default pool */
  namesReaching(listener: Listener, route?: Route): string[] {
    const { routes } = listener
    if (changesHosts(listener)) return this.namesOn(listener)
    const end = route === undefined || route.name === '' ? routes.length : routes.indexOf(route)
    const { byName } = this.#indexOf(listener)
    return this.namesOn(listener).filter((name) => !byName.get(name)?.some((at) => at < end && takesAll(routes[at]!)))
  }

  /** The listeners with a route or rule for a name, or for a wildcard that covers it. */
  homesOf(host: string): Listener[] {
    const patterns = routeHostsCovering(host)
    return this.listeners.filter(
      (one) =>
        (one.routes.length > 0 || one.rules !== undefined) &&
        patterns.some((name) => this.#indexOf(one).byName.has(name) || testedOn(one).has(name)),
    )
  }

  /** @param routedAs a name that the listener's rules compute from the request */
  view(listener: Listener, host: string, routedAs?: string): View {
    const { byName, unnamed } = this.#indexOf(listener)
    const hosts = routedAs === undefined ? routedHosts(listener, host) : [routedAs]
    const positions = new Set([
      ...hosts.flatMap((one) => routeHostsCovering(one)).flatMap((name) => byName.get(name) ?? []),
      ...unnamed.filter((at) => coveredHosts(listener.routes[at]!, hosts).length > 0),
    ])
    const routes = [...positions].sort((a, b) => a - b).map((at) => listener.routes[at]!)
    return new View(this, listener, host, routes, byName.has(host))
  }

  /** A name where it is listed, and where it reaches the same servers. One that no route lists is everywhere. */
  *viewsOf(host: string, isEverywhere: boolean = false): Steps<View[]> {
    const homes = this.homesOf(host)
    const views = homes.map((listener) => this.view(listener, host))
    const own = new Set(views.flatMap(({ servers }) => [...servers]))
    for (const listener of this.listeners) {
      if (!listener.protocol.startsWith('http') || homes.includes(listener)) continue
      const routes = [...this.#indexOf(listener).unnamed.map((at) => listener.routes[at]!), ...defaultRouteOf(listener)]
      if (
        changesHosts(listener) ||
        routes.some(
          (route) => isEverywhere || own.size === 0 || this.servers.of(route, host).some((server) => own.has(server)),
        )
      )
        yield void views.push(this.view(listener, host))
    }
    return views
  }

  /** The names, and unknown hosts, whose routes lead to one of these servers. @param limit for each server */
  *viewsReaching(servers: ReadonlySet<string>, limit: number): Steps<View[]> {
    const isIndexed = ++this.#searches > searchesBeforeIndex
    const byServer = isIndexed ? (this.#byServer ??= yield* this.#usesOf()) : yield* this.#usesOf(servers)
    const views = new Map<string, View>()
    let previous: readonly Use[] = []
    for (const server of servers) {
      const uses = byServer.get(server) ?? []
      // The members of a pool usually have the same routes.
      if (uses.length === previous.length && uses.every((use, at) => use === previous[at] && !use[1].poolMap)) continue
      previous = uses
      const known = this.#crowded.get(server)
      const found = known?.size === limit ? known : yield* this.#viewsOfServer(server, uses, limit)
      if (found.size === limit) this.#crowded.set(server, found)
      for (const [key, view] of found) views.set(key, view)
    }
    return [...views.values()]
  }

  *#viewsOfServer(server: string, uses: readonly Use[], limit: number): Steps<Map<string, View>> {
    const views = new Map<string, View>()
    for (const [listener, route] of uses)
      for (const host of this.#hostsOf(listener, route)) {
        const key = viewKey({ listener, host })
        if (views.has(key)) continue
        const view = this.view(listener, host)
        if (view.servers.has(server)) views.set(key, view)
        if (views.size === limit) return views
        yield
      }
    return views
  }

  *#hostsOf(listener: Listener, route: Route): Generator<string> {
    if (route.hosts.length > 0) {
      yield* listedNames(route)
      yield* testedByRoute(route)
      return yield* changesHosts(listener) ? [unknownHost, ...testedOn(listener)] : []
    }
    yield unknownHost
    yield* this.derived.byListener.get(listener.name)?.get(route.name)?.owners ?? []
    yield* this.namesReaching(listener, route)
  }

  *#usesOf(wanted?: ReadonlySet<string>): Steps<Map<string, Use[]>> {
    const uses = new Map<string, Use[]>()
    const isCandidate = wanted && this.servers.mayLeadTo(wanted)
    let count = 0
    for (const listener of this.listeners)
      for (const route of listener.routes.concat(defaultRouteOf(listener))) {
        if (count++ % routesPerStep === 0) yield
        if (isCandidate?.(route) === false) continue
        const use: Use = [listener, route]
        for (const server of this.servers.ofAllHosts(route))
          if (wanted?.has(server) !== false) append(uses, server, use)
      }
    return uses
  }
}
