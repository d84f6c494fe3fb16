/** One name on one listener. It lists the guards and servers on the walk of a request. Pure. */
import { atOnce } from '../../base/slices/steps.ts'
import type { EffectiveDocument, ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { isServing } from '../../config/schema/maintenance.ts'
import { mayReroute } from '../../config/schema/rule-parts.ts'
import type { Rule } from '../../config/schema/rule.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { unknownHost, type DerivedGuards } from '../../config/sites/derived-guards.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { isHttp } from '../../config/sites/reach.ts'
import { coveredHosts, isUnconditional, matchesAllPaths, poolsOf } from '../../config/sites/route-hosts.ts'
import { overlaps } from '../../config/sites/route-paths.ts'
import type { RouteServers } from '../../config/sites/route-servers.ts'
import { conditionsIn, hostsSetBy, rulesFor, setsPath } from '../../config/sites/rule-effects.ts'
import type { SiteIndex } from '../../config/sites/site-index.ts'
import { isDenyRoute, isEnabled, isGuard } from '../../config/values/guards.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import { entriesWhere, perPart } from '../../config/values/per-part.ts'
import { endsInspection } from '../../features/assessments.ts'
import { reachedFilters, targetIn, Walker, withoutQuery } from '../../traffic/proxy/control/walk.ts'
import { Head } from '../../traffic/proxy/http/message/head.ts'
import { assumedClient } from '../../traffic/proxy/route/assumed-client.ts'
import { hostNameIn } from '../../traffic/proxy/route/matcher.ts'
import { assumeHealthy } from '../../traffic/proxy/route/pool-health.ts'
import type { ScopeClient } from '../../traffic/proxy/route/request-scope.ts'
import type { Client, Prefixes } from './clients.ts'
import { connectionGuards, originOf, prefixesOf, requestGuards, type Guard } from './guards.ts'
import { requestText, unnamed, type Probe } from './probes.ts'
import { compiledSets } from '../../traffic/proxy/guards/address-lists.ts'
import { pathsAsRoutes } from './path-samples.ts'

interface Indexes {
  readonly document: ExpandedDocument
  readonly effective: EffectiveDocument
  readonly derived: DerivedGuards
  readonly sites: SiteIndex
  readonly servers: RouteServers
  readonly lists: ReadonlyMap<string, Prefixes>
  /** The names of the authentication providers. */
  readonly providers: ReadonlySet<string>
  /** How many requests its views have followed. */
  traces: number
  view(listener: Listener, host: string, routedAs?: string): View
}

/** What happens to one request of one client. */
export interface Trace {
  readonly view: View
  readonly probe: Probe
  readonly client: Client
  /** What its route does if all guards let it pass. `none`: there is nothing at this path. */
  readonly action: 'forward' | 'respond' | 'redirect' | 'refuse' | 'none'
  readonly route: Route | undefined
  /** The routes that it took, in order. */
  readonly passed: readonly Route[]
  readonly guards: readonly Guard[]
  readonly pools: readonly string[]
  /** For a route that refuses: those that it protects. */
  readonly servers: ReadonlySet<string>
  /** The path that the servers get, or that is refused. */
  readonly target: string
}

/** Whether the client gets content, if it has the credentials and stays within the limits. */
export const isServed = ({ action, guards }: Trace): boolean =>
  (action === 'forward' || action === 'respond') && guards.every(({ verdict }) => verdict !== 'refuses')

export const defaultRouteOf = ({ pool }: Listener): Route[] =>
  pool === undefined ? [] : [{ name: '', hosts: [], paths: [], pool }]

/** The conditions by which a route takes only some clients. */
export const clientConditionsOf = (route: Route | undefined): string[] =>
  (['sources', 'countries', 'asns', 'headers', 'cookies', 'query'] as const).filter((kind) =>
    route?.match?.[kind]?.some((rule) => typeof rule !== 'object' || rule.name.toLowerCase() !== 'host'),
  )

/** Whether a route takes only clients with a listed address or a secret. */
export const selectsClients = ({ match }: Route): boolean =>
  match !== undefined &&
  (match.sources.length > 0 || [...match.headers, ...match.cookies, ...match.query].some(({ secret }) => secret))

const isGuardedRoute = (route: Route): boolean =>
  isGuard(route) || isEnabled(route.maintenance) || selectsClients(route)
const guardedRoutes = entriesWhere(isGuardedRoute)

const isGuardedListener = perPart(
  (listener: Listener): boolean =>
    isGuard(listener) ||
    isEnabled(listener.maintenance) ||
    (listener.allow ?? listener.deny) !== undefined ||
    listener.tls?.clientAuth?.mode === 'required',
)

/** False: no request meets a guard. */
export const hasGuards = ({ sites = [], listeners }: ExpandedDocument): boolean =>
  sites.length > 0 ||
  listeners.some((listener) => isGuardedListener(listener) || guardedRoutes(listener.routes).length > 0)

export const viewKey = ({ listener, host }: Pick<View, 'listener' | 'host'>): string => `${listener.name} ${host}`

/** A trusted proxy can state that its client used HTTPS. */
const withoutHttpsRedirect = ({ redirectToHttps: _port, ...listener }: Listener): Listener => listener

const noServers: ReadonlySet<string> = new Set()
const head = new Head()

const reroutesToHost = (route: Route): boolean =>
  (route.rewrite?.last === true && route.rewrite.host !== undefined) ||
  hostsSetBy(
    route.rules?.slice(
      0,
      route.rewrite?.last ? Infinity : route.rules.findLastIndex(({ next }) => next === 'reroute') + 1,
    ) ?? [],
  ).length > 0

export class View {
  readonly model: Indexes
  readonly listener: Listener
  readonly host: string
  /** Those that match the host. The others cannot change a result. */
  readonly routes: readonly Route[]
  /** A route of the listener lists this very name. */
  readonly isListed: boolean
  /** Its own, and those whose guards it gets as an unknown host. */
  readonly sites: readonly SitePolicy[]
  readonly servers: ReadonlySet<string>
  /** Those that can apply to the host. `rules` has those of the routes too. */
  readonly listenerRules: readonly Rule[]
  readonly rules: readonly Rule[]
  /** The fixed names that rules give its requests. */
  readonly hostsByRules: readonly string[]
  /** The rules that have applied to a traced request. */
  appliedRules: Set<Rule> = new Set()
  /** By host. Undefined: no rule of the listener computes one. */
  #computed: Map<string, View> | undefined
  /** The listener as it serves the samples. */
  readonly #served: Listener
  readonly #keepsHost: boolean
  readonly #reached: readonly Route[]
  #mainServers: ReadonlySet<string> | undefined
  #walker: Walker | undefined
  #match: Probe['match']

  constructor(model: Indexes, listener: Listener, host: string, routes: readonly Route[], isListed: boolean) {
    this.model = model
    this.listener = listener
    this.#served = listener.clientAddress === undefined ? listener : withoutHttpsRedirect(listener)
    this.host = host
    this.isListed = isListed
    const all = [...routes, ...defaultRouteOf(listener)]
    this.listenerRules = rulesFor(listener.rules, host)
    const routedAs = hostsSetBy(this.listenerRules)
    if (routedAs.some((name) => name.includes('$'))) this.#computed = new Map()
    const last = routedAs.length > 0 ? -1 : all.findIndex((route) => isUnconditional(route) && !isDenyRoute(route))
    // It is chosen before the handshake.
    const passthrough = routes.find((route) => route.passthrough && coveredHosts(route, [host]).length > 0)
    this.#reached = passthrough ? [passthrough] : all.slice(0, last + 1 || all.length)
    const changesHost = this.#reached.some(reroutesToHost)
    this.routes = changesHost ? listener.routes.filter(isEnabled) : this.#reached.filter(({ name }) => name !== '')
    this.#keepsHost = !changesHost && routedAs.length === 0
    this.rules = [listener, ...this.routes].flatMap((owner) => this.rulesOf(owner))
    this.hostsByRules = hostsSetBy(this.rules).filter((name) => !name.includes('$'))
    this.servers = new Set(this.#reached.flatMap((route) => this.#serversOf(route)))
    const derived = [...(changesHost ? this.routes : []), ...this.#reached]
      .flatMap(({ name }) => model.derived.byListener.get(listener.name)?.get(name) ?? [])
      .filter(({ owners }) => !routeHostsCovering(host).some((name) => owners.has(name)))
      .flatMap(({ sites }) => sites.map((name) => model.sites.byName.get(name)!))
    const own = changesHost
      ? model.sites.byName.values()
      : [host, ...this.hostsByRules].flatMap((name) => model.sites.covering(name, listener.name))
    this.sites = isHttp(listener) ? [...new Set([...own, ...derived])] : []
  }

  rulesOf(owner: Listener | Route): readonly Rule[] {
    if (owner === this.listener) return this.listenerRules
    return this.#keepsHost ? rulesFor(owner.rules, this.host) : (owner.rules ?? [])
  }

  /** Its routes, and the exact and conditional paths of its sites in the form of routes. */
  get selectors(): readonly Route[] {
    const ofPaths = this.sites.flatMap(pathsAsRoutes)
    return ofPaths.length === 0 ? this.routes : [...this.routes, ...ofPaths]
  }

  /** False: no request meets a guard. */
  get hasGuards(): boolean {
    const { listener, sites, host, model } = this
    return (
      sites.length > 0 || (host === unknownHost && model.derived.byListener.has(listener.name)) || this.hasOwnGuards
    )
  }

  /** Whether its listener or one of its routes has a guard. */
  get hasOwnGuards(): boolean {
    return isGuardedListener(this.listener) || this.routes.some(isGuardedRoute)
  }

  /** Equal for the names of one document whose requests all get the same results, such as aliases. */
  get behaviorKey(): string {
    const { listener, routes, host, model } = this
    const mayReadHost = this.selectors.some(
      ({ match, rewrite, poolMap }) => (match?.values ?? rewrite ?? poolMap ?? match?.headers[0]) !== undefined,
    )
    if (
      mayReadHost ||
      this.rules.length > 0 ||
      host === unknownHost ||
      this.wafGaps.some((one) => one.host !== undefined)
    )
      return viewKey(this)
    const isOwner = [...(model.derived.byListener.get(listener.name)?.values() ?? [])].map(({ owners }) =>
      routeHostsCovering(host).some((name) => owners.has(name)),
    )
    const names = [routes, model.sites.covering(host, listener.name)].map((list) => list.map(({ name }) => name))
    return JSON.stringify([listener.name, this.isListed, isOwner, names])
  }

  /** The address lists that can decide about a request. */
  get prefixes(): Prefixes[] {
    const { listener, routes, sites, model } = this
    return [
      ...[listener, ...routes, ...sites.flatMap(partsOf)].flatMap((owner) => prefixesOf(owner, model.lists)),
      ...[...this.selectors, ...this.rules.flatMap(conditionsIn)].flatMap(({ match }) =>
        match === undefined ? [] : [match.sources],
      ),
      ...[...(listener.allow ?? []), ...(listener.deny ?? [])].map((name) => model.lists.get(name) ?? []),
    ]
  }

  /** The WAF exclusions that can turn inspection off for a request. */
  get wafGaps(): NonNullable<Route['wafExclusions']> {
    const { listener, routes, sites } = this
    return [
      ...[listener, ...routes, ...sites.flatMap(partsOf)].flatMap(({ waf }) => waf?.exclusions ?? []),
      ...routes.flatMap(({ wafExclusions }) => wafExclusions ?? []),
      ...(listener.defaultPoolWafExclusions ?? []),
    ].filter(endsInspection)
  }

  /** Those of its routes for all paths. */
  get mainServers(): ReadonlySet<string> {
    return (this.#mainServers ??= new Set(this.#reached.filter(matchesAllPaths).flatMap((one) => this.#serversOf(one))))
  }

  get serversByRoute(): (readonly string[])[] {
    return this.#reached.map((route) => this.#serversOf(route))
  }

  /** The lists whose clients cannot connect. */
  get refused(): Prefixes[] {
    return (this.listener.deny ?? []).map((name) => this.model.lists.get(name) ?? [])
  }

  /** @param client from `clientsFor`, which got this view's `prefixes` */
  trace(probe: Probe, client: Client): Trace {
    const { listener, model } = this
    model.traces++
    const host = this.host.replace('*', unnamed)
    const peer = assumedClient(listener, client.address, `${host}:${probe.match?.ports?.[0] ?? listener.port}`)
    const accessList = (name: string) => compiledSets(model.lists.get(name))
    const context = { listener: this.#served, route: undefined, accessList, client: peer, host, path: probe.path }
    const passthrough = this.routes[0]?.passthrough === true ? this.routes[0] : undefined
    const guards = connectionGuards(passthrough !== undefined, context)
    const passed: Route[] = []
    const base = { view: this, probe, client, passed, guards, pools: [], servers: noServers, target: probe.path }
    const nothing: Trace = { ...base, action: 'none', route: undefined }
    const buffer = Buffer.from(requestText(host, probe))
    if (head.parseRequest(buffer, 0, buffer.length, 1000) !== 0) return nothing
    if (passthrough !== undefined) {
      const [servers, pools] = [new Set(this.#serversOf(passthrough)), poolsOf(passthrough)]
      return { ...base, action: 'forward', route: passthrough, passed: [passthrough], servers, pools }
    }
    this.#match = probe.match
    const walker = (this.#walker ??= this.#compile())
    const other = this.#viewByRules(walker, peer)
    if (other !== undefined) return { ...other.trace(probe, client), view: this }
    const walk = walker.walk(head, peer)
    const { passes, end, head: last } = walk
    for (const pass of passes)
      guards.push(...requestGuards(reachedFilters(walk, pass), { ...context, route: pass.route }))
    for (const [at, { route, head: routed }] of passes.entries())
      if (route !== undefined && routed !== passes[at - 1]?.head) passed.push(route)
    const route = passes.at(-1)?.route
    if (end.kind === 'redirect') return { ...base, action: 'redirect', route }
    if (end.kind !== 'respond' && end.kind !== 'forward') return nothing
    const local = (): Trace => ({ ...nothing, route, target: withoutQuery(targetIn(last)) })
    if (end.rule !== undefined) return this.#ruleResponse(local(), end.rule)
    const serving = route ?? defaultRouteOf(listener)[0]
    if (serving === undefined || isDenyRoute(route)) return this.#refusal(local())
    const servers = new Set(this.#serversOf(serving))
    if (end.kind === 'respond') return { ...base, action: 'respond', route, servers }
    // A host or a map key that the sample lacks does not close the route, because a client can send it.
    const target = withoutQuery(end.rewrite().target)
    if (target === '' || servers.size === 0) return nothing
    return { ...base, action: 'forward', route, servers, pools: end.pools.map(({ pool }) => pool), target }
  }

  /** A view with the routes for a host that a rule computes from the parsed request. Undefined: this one has them. */
  #viewByRules({ rules }: Walker, peer: ScopeClient): View | undefined {
    if (this.#computed === undefined) return undefined
    const edited = head.retain()
    const host = rules.run(edited, peer) === undefined ? hostNameIn(edited) : this.host
    if (host === this.host) return undefined
    if (!this.#computed.has(host)) {
      const view = this.model.view(this.listener, this.host, host)
      view.#computed = undefined
      view.appliedRules = this.appliedRules
      this.#computed.set(host, view)
    }
    return this.#computed.get(host)
  }

  #ruleResponse(trace: Trace, index: number): Trace {
    const { route, target } = trace
    const rule = (route?.rules ?? this.listenerRules)[index]!
    const { status, body } = rule.respond!
    if (status < 400) return { ...trace, action: 'respond', servers: new Set([`reply ${body}`]) }
    const key = String((route ?? this.listener).rules!.indexOf(rule) + 1)
    const guard: Guard = { kind: 'deny', key, verdict: 'refuses', ...originOf(this.listener, route) }
    const routes = route === undefined ? this.#reached.filter((one) => overlaps(one, target)) : [route]
    const own = new Set(routes.flatMap((one) => this.#serversOf(one)))
    // Without the refusal, later rules could have led the request to any route.
    const isKnown =
      own.size > 0 && !routes.some(mayReroute) && (route !== undefined || !this.listenerRules.some(setsPath))
    return { ...trace, action: 'refuse', servers: isKnown ? own : this.servers, guards: [guard, ...trace.guards] }
  }

  /** Tells a refusal that protects something from one that only says that nothing is there. */
  #refusal(trace: Trace): Trace {
    const { route, probe, target } = trace
    const status = route?.respond?.status ?? 404
    const others = this.#reached.filter((one) => isServing(one) && (overlaps(one, probe.path) || overlaps(one, target)))
    const isFallback = route === undefined || (isUnconditional(route) && (status === 404 || route.hosts.length === 0))
    const isIdle = isFallback && (status === 404 ? !others.some(isUnconditional) : others.length === 0)
    const gate = isIdle ? others.find(selectsClients) : undefined
    if (isIdle && gate === undefined) return trace
    const kind = gate !== undefined ? 'condition' : status === 503 ? 'maintenance' : 'deny'
    const guard: Guard = { kind, verdict: 'refuses', ...originOf(this.listener, gate ?? route) }
    const servers = others.length === 0 ? this.servers : new Set(others.flatMap((one) => this.#serversOf(one)))
    return { ...trace, action: 'refuse', route: gate ?? route, servers, guards: [guard, ...trace.guards] }
  }

  #serversOf(route: Route): readonly string[] {
    if (!isServing(route)) return []
    return route.respond === undefined ? this.model.servers.of(route, this.host) : [`reply ${route.respond.body}`]
  }

  #compile(): Walker {
    return atOnce(
      Walker.of(this.model.effective, this.#served, {
        routes: this.routes,
        rules: this.listenerRules,
        passesDeny: true,
        locator: {
          ofClient: () => ({
            country: this.#match?.countries?.[0]?.toUpperCase() ?? '',
            asn: this.#match?.asns?.[0] ?? 0,
          }),
        },
        poolHealth: (rules) => assumeHealthy(rules) !== Boolean(this.#match?.poolHealth?.length),
        onRule: (index, route) => void this.appliedRules.add((route?.rules ?? this.listenerRules)[index]!),
      }),
    )
  }
}
