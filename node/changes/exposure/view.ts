/** One name on one listener. It follows requests through the proxy's own matchers, and sends nothing. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../../config/schema/document.ts'
import { isServing } from '../../config/schema/maintenance.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { unknownHost, type DerivedGuards } from '../../config/sites/derived-guards.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { isHttp } from '../../config/sites/reach.ts'
import { isUnconditional, poolsOf } from '../../config/sites/route-hosts.ts'
import { overlaps } from '../../config/sites/route-paths.ts'
import type { RouteServers } from '../../config/sites/route-servers.ts'
import type { SiteIndex } from '../../config/sites/site-index.ts'
import { isDenyRoute, isEnabled, isGuard } from '../../config/values/guards.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import { entriesWhere, perPart } from '../../config/values/per-part.ts'
import { endsInspection } from '../../features/assessments.ts'
import { predictAction, predictPools } from '../../traffic/proxy/control/dry-run.ts'
import { ascii } from '../../traffic/proxy/http/message/bytes.ts'
import { Head } from '../../traffic/proxy/http/message/head.ts'
import { mapSourceOf } from '../../traffic/proxy/maps/source.ts'
import { assumedClient } from '../../traffic/proxy/route/assumed-client.ts'
import { Matcher, refusedPath } from '../../traffic/proxy/route/matcher.ts'
import { listenerDefaultsOf, routePlanOf, type RoutePlan } from '../../traffic/proxy/route/plan.ts'
import type { Policy } from '../../traffic/proxy/route/policy.ts'
import { assumeHealthy } from '../../traffic/proxy/route/pool-health.ts'
import { rewritesTarget, Rewriting } from '../../traffic/proxy/route/rewriting.ts'
import { SiteMatcher } from '../../traffic/proxy/route/site-matcher.ts'
import { mapSetOf } from '../../traffic/proxy/runtime/maps.ts'
import type { Client, Prefixes } from './clients.ts'
import { connectionGuards, originOf, prefixesOf, requestGuards, type Guard } from './guards.ts'
import { requestText, unnamed, type Probe } from './probes.ts'

interface Indexes {
  readonly document: ConfigurationDocument
  readonly derived: DerivedGuards
  readonly sites: SiteIndex
  readonly servers: RouteServers
  readonly lists: ReadonlyMap<string, Prefixes>
  /** The names of the authentication providers. */
  readonly providers: ReadonlySet<string>
  /** How many requests its views have followed. */
  traces: number
}

/** What happens to one request of one client. */
export interface Trace {
  readonly view: View
  readonly probe: Probe
  readonly client: Client
  /** What its route does if all guards let it pass. `none`: there is nothing at this path. */
  readonly action: 'forward' | 'respond' | 'redirect' | 'refuse' | 'none'
  readonly route: Route | undefined
  readonly guards: readonly Guard[]
  readonly pools: readonly string[]
  /** For a route that refuses: those that it protects. */
  readonly servers: ReadonlySet<string>
  /** The path that the servers get. */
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
export const hasGuards = ({ sites = [], listeners }: ConfigurationDocument): boolean =>
  sites.length > 0 ||
  listeners.some((listener) => isGuardedListener(listener) || guardedRoutes(listener.routes).length > 0)

export const viewKey = ({ listener, host }: Pick<View, 'listener' | 'host'>): string => `${listener.name} ${host}`

const noServers: ReadonlySet<string> = new Set()
const firstHead = new Head()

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
  readonly #reached: readonly Route[]
  #matchers: { readonly plans: RoutePlan[]; readonly matcher: Matcher; readonly sites: SiteMatcher } | undefined
  #match: Probe['match']

  constructor(model: Indexes, listener: Listener, host: string, routes: readonly Route[], isListed: boolean) {
    this.model = model
    this.listener = listener
    this.host = host
    this.isListed = isListed
    const all = [...routes, ...defaultRouteOf(listener)]
    const last = all.findIndex((route) => isUnconditional(route) && !isDenyRoute(route))
    // It is chosen before the handshake.
    const passthrough = routes.find((route) => route.passthrough)
    this.#reached = passthrough ? [passthrough] : all.slice(0, last + 1 || all.length)
    const changesHost = this.#reached.some(({ rewrite }) => rewrite?.last === true && rewrite.host !== undefined)
    this.routes = changesHost ? listener.routes.filter(isEnabled) : this.#reached.filter(({ name }) => name !== '')
    this.servers = new Set(this.#reached.flatMap((route) => this.#serversOf(route)))
    const derived = [...(changesHost ? this.routes : []), ...this.#reached]
      .flatMap(({ name }) => model.derived.byListener.get(listener.name)?.get(name) ?? [])
      .filter(({ owners }) => !routeHostsCovering(host).some((name) => owners.has(name)))
      .flatMap(({ sites }) => sites.map((name) => model.sites.byName.get(name)!))
    const own = changesHost ? model.sites.byName.values() : model.sites.covering(host, listener.name)
    this.sites = isHttp(listener) ? [...new Set([...own, ...derived])] : []
  }

  /** False: no request meets a guard. */
  get hasGuards(): boolean {
    const { listener, routes, sites, host, model } = this
    return (
      sites.length > 0 ||
      (host === unknownHost && model.derived.byListener.has(listener.name)) ||
      isGuardedListener(listener) ||
      routes.some(isGuardedRoute)
    )
  }

  /** Equal for the names of one document whose requests all get the same results, such as aliases. */
  get behaviorKey(): string {
    const { listener, routes, host, model } = this
    const mayReadHost = routes.some(
      ({ match, rewrite, poolMap }) => (match?.values ?? rewrite ?? poolMap ?? match?.headers[0]) !== undefined,
    )
    if (mayReadHost || host === unknownHost || this.wafGaps.some((one) => one.host !== undefined)) return viewKey(this)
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
      ...routes.flatMap(({ match }) => (match === undefined ? [] : [match.sources])),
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
    const { plans, matcher, sites } = (this.#matchers ??= this.#compile())
    const host = this.host.replace('*', unnamed)
    const context = { address: client.address, host, path: probe.path, lists: model.lists }
    const isPassthrough = this.routes[0]?.passthrough === true
    const guards = connectionGuards(listener, isPassthrough, context)
    const base = { view: this, probe, client, guards, pools: [], servers: noServers, target: probe.path }
    const nothing: Trace = { ...base, action: 'none', route: undefined }
    const buffer = Buffer.from(requestText(host, probe))
    let head = firstHead
    if (head.parseRequest(buffer, 0, buffer.length, 1000) !== 0) return nothing
    this.#match = probe.match
    const peer = assumedClient(listener, client.address, `${host}:${probe.match?.ports?.[0] ?? listener.port}`)
    // A trusted proxy can state that its client used HTTPS.
    const secure = peer.secure || listener.clientAddress !== undefined
    let policy: Policy | undefined
    for (let reroutes = 0; ; reroutes++) {
      const index = matcher.match(head, head.buffer, peer.address, peer)
      if (index === refusedPath) return nothing
      const [route, plan] = [this.routes[index], plans[index]]
      if (isHttp(listener) && !isPassthrough) {
        const found = sites.match(head, matcher, index, peer, policy)
        if (found === 'bad-request') return nothing
        policy = found
      }
      if (!isPassthrough) guards.push(...requestGuards(listener, route, policy?.layers ?? [], context))
      const scope = matcher.scopeOf(head, peer, index)
      const step = isPassthrough ? undefined : predictAction({ listener, plan, matcher, head, secure, reroutes })
      if (step?.kind === 'reroute') {
        head = step.head
        continue
      }
      if (step?.kind === 'error') return nothing
      if (step?.kind === 'redirect') return { ...base, action: 'redirect', route }
      const serving = route ?? defaultRouteOf(listener)[0]
      if (serving === undefined || isDenyRoute(route)) return this.#refusal({ ...nothing, route })
      const servers = new Set(this.#serversOf(serving))
      if (step?.kind === 'respond') return { ...base, action: 'respond', route, servers }
      const rewritten =
        plan?.rewrite !== undefined && rewritesTarget(plan.rewrite)
          ? new Rewriting(plan.rewrite, listener.normalizePath ?? 'match').target(head, head.buffer, matcher, scope)
          : undefined
      if (typeof rewritten === 'string' || servers.size === 0) return nothing
      const target = (rewritten ?? head.buffer.subarray(head.targetStart, head.targetEnd)).toString('latin1')
      const pools = (predictPools(listener, route, matcher) ?? []).map(({ pool }) => pool)
      return { ...base, action: 'forward', route, servers, pools, target: target.split('?')[0]! }
    }
  }

  /** Tells a refusal that protects something from one that only says that nothing is there. */
  #refusal(trace: Trace): Trace {
    const { route, probe } = trace
    const status = route?.respond?.status ?? 404
    const others = this.#reached.filter((one) => isServing(one) && overlaps(one, probe.path))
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

  #compile(): { plans: RoutePlan[]; matcher: Matcher; sites: SiteMatcher } {
    const { listener, model } = this
    const { name, normalizePath = 'match' } = listener
    const slots = new Map([...this.routes, ...defaultRouteOf(listener)].flatMap(poolsOf).map((pool, at) => [pool, at]))
    const plans = this.routes.map((route) => routePlanOf(route, 0, slots))
    const plan = { name, routes: plans, normalizePath, ...listenerDefaultsOf(listener, slots) }
    const matcher = new Matcher(plan, ascii, {
      ofClient: () => ({ country: this.#match?.countries?.[0]?.toUpperCase() ?? '', asn: this.#match?.asns?.[0] ?? 0 }),
    })
    matcher.scope.maps = mapSourceOf(mapSetOf(model.document.maps))
    matcher.poolHealth = (rules) => assumeHealthy(rules) !== Boolean(this.#match?.poolHealth?.length)
    const derivedGuards = model.derived.byListener.get(name)
    return { plans, matcher, sites: new SiteMatcher({ ...plan, derivedGuards }, model.sites) }
  }
}
