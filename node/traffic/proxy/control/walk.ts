/**
 * The walk: the path of one HTTP request through a listener, without sending anything. The route tester, the review,
 * exposure and the check of a site edit interpret its result, and order nothing themselves.
 *
 * The proxy's own matchers make every decision. This file repeats only their order, which `../http/exchange.ts` and
 * `features/filter-order.ts` define. `changes/walk.test.ts` compares the two on drawn configurations.
 *
 *     the listener's rules
 *     one pass for each route that the request enters:
 *       the route, and the layers of its sites
 *       a site's `deny`; `redirectToHttps`; the redirect of a route without rules, or of a listener's rule
 *       the response of a listener's rule
 *       the route's rules                  -> a further pass, if they reroute or lead to a stricter path of a site
 *       the route's redirect or response
 *       a rewrite with `last`              -> a further pass
 *     the pools, and the rewritten target and host
 *
 * The walk continues as if all other guards admitted the request, and runs no scripts. `reachedFilters` lists the guards,
 * so that a caller can ask for their decisions.
 */
import { mapSteps, type Steps } from '../../../base/slices/steps.ts'
import type { EffectiveDocument, Listener, Route } from '../../../config/schema/document.ts'
import type { Rule } from '../../../config/schema/rule.ts'
import { derivedGuardsOf } from '../../../config/sites/derived-guards.ts'
import { partsOf, type Layer } from '../../../config/sites/policy.ts'
import { coveringRoutes, isHttp } from '../../../config/sites/reach.ts'
import { poolsOf } from '../../../config/sites/route-hosts.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { changesUrl, GuardedPaths, isStricter } from '../filters/core/guarded-paths.ts'
import { redirectionOf } from '../filters/redirect.ts'
import { ascii } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'
import { asArrived, maxReroutes } from '../http/message/retarget.ts'
import { compileMap } from '../maps/compile.ts'
import { mappedPool, mapSourceOf } from '../maps/source.ts'
import { hostNameIn, Matcher, refusedPath, RuleCache, ruleReply, type ClientLocator } from '../route/matcher.ts'
import { listenerDefaultsOf, routePlanOf, type ListenerDefaults } from '../route/plan.ts'
import type { RespondPlan, RoutePlan } from '../route/plan.ts'
import type { Policy } from '../route/policy.ts'
import { assumeHealthy, type PoolHealthTest } from '../route/pool-health.ts'
import type { ScopeClient } from '../route/request-scope.ts'
import { predictReroute } from '../route/rerouting.ts'
import { normalTarget, rewritesTarget, rewritesWithVariables, Rewriting } from '../route/rewriting.ts'
import { rulePlansOf } from '../route/rule-plan.ts'
import { SiteMatcher } from '../route/site-matcher.ts'
import type { RuleOutcome } from '../rules/outcome.ts'
import { copyOf } from '../rules/readings.ts'
import { RequestRules } from '../rules/request-rules.ts'
import { mapSetOf } from '../runtime/maps.ts'
import { errorKinds } from '../shared/error-codes.ts'
import type { MapSource } from '../variables/scope.ts'
import { TextTemplate } from '../variables/template.ts'
import { hostOf } from '../variables/url.ts'
import {
  filtersNamed,
  layerOf,
  positionOf,
  resolveFilter,
  resolveFilters,
  type AppliedFilter,
} from '../../../config/filters/resolve.ts'
import { prefixesOfList } from '../../../config/rules/access-lists.ts'
import { compiledSets } from '../guards/address-lists.ts'
import type { GuardContext } from '../guards/guard.ts'

export interface Walk {
  /** Empty: the request was refused before it had a route. */
  readonly passes: readonly Pass[]
  /** How the last pass ends. */
  readonly end: End
  /** The request after all rules and reroutes. */
  readonly head: Head
  /** Set if a rule of the listener ends the request, so that no route is selected. */
  readonly listenerOutcome: RuleOutcome | undefined
}

/** The request passes the guards of a route and of the layers. */
export interface Pass {
  /** Undefined: the listener's default. */
  readonly route: Route | undefined
  readonly layers: readonly Layer[]
  /** Equal passes of one walker have the same array. */
  readonly filters: readonly AppliedFilter[]
  /** The request for which the route was selected. A pass that repeats its route has the head of the pass before it. */
  readonly head: Head
}

/** `status` is that of the local reply; 0: there is none. `rule` is an index into the last route's rules, or the listener's. */
export type End = { readonly status: number; readonly rule?: number } & (
  | { readonly kind: 'ambiguous-path' | 'error' }
  | { readonly kind: 'deny'; readonly layer: Layer }
  /** `isEarly`: the request does not reach the filters after `redirect`. An empty `location` is invalid, and gives 400. */
  | { readonly kind: 'redirect'; readonly location: string; readonly isEarly: boolean }
  | { readonly kind: 'respond'; readonly response: RespondPlan }
  /** Also for static files. Call `rewrite` before the next walk. */
  | { readonly kind: 'forward'; readonly pools: NonNullable<Route['pools']>; rewrite(): Forwarded }
)

/** What the member gets. A part that cannot be built is empty, and `status` is then that of the error. */
interface Forwarded {
  readonly status: number
  readonly target: string
  readonly host: string
}

interface WalkOptions {
  /** The routes and listener rules that can apply to the caller's requests. Left out: all. */
  readonly routes?: readonly Route[]
  readonly rules?: readonly Rule[]
  readonly plans?: RoutePlans
  readonly locator?: ClientLocator
  readonly poolHealth?: PoolHealthTest | undefined
  /** A site's `deny` is left to the caller, like the other guards. */
  readonly passesDeny?: boolean
  /** Called for each rule that applies. @param route undefined: a rule of the listener. @param head after the rule */
  onRule?(index: number, route: Route | undefined, head: Head): void
}

/** Compiled routes. Walkers that share them compile an unchanged route only once. */
export class RoutePlans {
  readonly rules: RuleCache
  readonly #plans = new Map<Route, RoutePlan>()
  readonly #slots = new Map<string, number>()

  constructor(rules: RuleCache = new RuleCache()) {
    this.rules = rules
  }

  of(route: Route): RoutePlan {
    if (!this.#plans.has(route)) this.#plans.set(route, routePlanOf(route, 0, this.slotsWith(poolsOf(route))))
    return this.#plans.get(route)!
  }

  /** Plans compare pools by number. */
  slotsWith(pools: readonly string[]): ReadonlyMap<string, number> {
    for (const pool of pools) if (!this.#slots.has(pool)) this.#slots.set(pool, this.#slots.size)
    return this.#slots
  }
}

/** A walk in progress. */
interface State extends Omit<Walk, 'end'> {
  readonly client: ScopeClient
  readonly passes: Pass[]
  head: Head
  policy: Policy | undefined
}

/** `reroute`: a route is selected. `repeat`: the request passes its route again, for further guards. */
type Next = End | 'reroute' | 'repeat'

export const targetIn = ({ buffer, targetStart, targetEnd, targetEmpty }: Head): string =>
  (targetEmpty ? '/' : '') + buffer.toString('latin1', targetStart, targetEnd)

export const withoutQuery = (target: string): string => target.split('?', 1)[0]!

/** The filters of a pass, without those that follow a site's `deny` or an early redirect. */
export function reachedFilters({ passes, end }: Pick<Walk, 'passes' | 'end'>, pass: Pass): readonly AppliedFilter[] {
  const endsEarly = end.kind === 'deny' || (end.kind === 'redirect' && end.isEarly)
  if (pass !== passes.at(-1) || !endsEarly) return pass.filters
  return pass.filters.filter(({ name }) => positionOf(name) < positionOf('redirect'))
}

const noLayers: readonly Layer[] = []

function afterRule(outcome: RuleOutcome, isEarly: boolean): Next {
  const { kind, rule } = outcome
  if (kind === 'reroute') return kind
  if (kind === 'error') return { kind, rule, status: errorKinds[outcome.code].status! }
  return kind === 'redirect' ? { ...outcome, isEarly } : { kind, rule, status: outcome.status, response: outcome }
}

export class Walker {
  readonly matcher: Matcher
  readonly rules: RequestRules
  /** The route of each plan, in order. */
  readonly routes: ReadonlyMap<RoutePlan, Route>
  readonly plans: RoutePlans
  readonly #document: EffectiveDocument
  readonly #listener: Listener
  readonly #options: WalkOptions
  readonly #routePlans: readonly RoutePlan[]
  readonly #sites: SiteMatcher | undefined
  readonly #filters = new WeakMap<readonly Layer[], Map<Route | undefined, readonly AppliedFilter[]>>()
  readonly #maps: MapSource;

  /** Compiles in steps, because a listener can have thousands of routes. */
  static *of(document: EffectiveDocument, listener: Listener, options: WalkOptions = {}): Steps<Walker> {
    const { name, normalizePath = 'match' } = listener
    const { routes = listener.routes.filter(isEnabled), plans = new RoutePlans() } = options
    const byPlan = new Map(
      yield* mapSteps(routes, (route) => {
        plans.rules.rulesOf(plans.of(route), normalizePath, ascii)
        return [plans.of(route), route] as const
      }),
    )
    for (const map of document.maps ?? []) yield* compileMap(map)
    const derivedGuards = (yield* derivedGuardsOf(document)).byListener.get(name)
    const rules = listener.rules?.length ? listener.rules : undefined
    const sites =
      document.sites !== undefined && isHttp(listener)
        ? new SiteMatcher(
            { name, routes: [...byPlan.keys()], rules, normalizePath, derivedGuards },
            siteIndexOf(document.sites),
          )
        : undefined
    return new Walker(document, listener, { ...options, plans }, byPlan, sites)
  }

  private constructor(
    document: EffectiveDocument,
    listener: Listener,
    options: WalkOptions & { readonly plans: RoutePlans },
    routes: ReadonlyMap<RoutePlan, Route>,
    sites: SiteMatcher | undefined,
  ) {
    const { plans, rules = listener.rules, onRule } = options
    this.#document = document
    this.#listener = listener
    this.#options = options
    this.plans = plans
    this.#routePlans = [...routes.keys()]
    this.#sites = sites
    this.#maps = mapSourceOf(mapSetOf(document.maps))
    this.routes = routes
    const defaults = listenerDefaultsOf(listener, plans.slotsWith(listener.pool === undefined ? [] : [listener.pool]))
    this.matcher = this.matcherOf(this.#routePlans, defaults)
    this.rules = new RequestRules({ ...defaults, routes: this.#routePlans, rules: rulePlansOf(rules) }, this.matcher)
    this.rules.keepsArrival = sites?.index.hasConditions === true
    this.rules.onApplied = onRule && ((index, plan, head) => onRule(index, plan && routes.get(plan), head))
  }

  /** A matcher for other routes, with the same maps, locator and pool health. */
  matcherOf(routes: readonly RoutePlan[], defaults?: ListenerDefaults): Matcher {
    const { normalizePath = 'match' } = this.#listener
    const { locator, poolHealth = assumeHealthy } = this.#options
    const matcher = new Matcher({ routes, normalizePath, ...defaults }, ascii, locator, this.plans.rules)
    matcher.scope.maps = this.#maps
    matcher.poolHealth = poolHealth
    return matcher
  }

  /** What the decisions of a pass need. A long access list must have gone through `setsOf`. */
  guardContextOf({ route }: Pass): GuardContext {
    const { authProviders } = this.#document
    const accessList: GuardContext['accessList'] = (name) => compiledSets(prefixesOfList(this.#document, name))
    return { listener: this.#listener, route, accessList, authProviders }
  }

  /** @param arrived it stays unchanged */
  walk(arrived: Head, client: ScopeClient): Walk {
    const head = (this.#options.rules ?? this.#listener.rules)?.length ? arrived.retain() : arrived
    const listenerOutcome = this.rules.run(head, client)
    const state: State = { client, head, listenerOutcome, passes: [], policy: undefined }
    let next: Next = listenerOutcome?.kind === 'error' ? afterRule(listenerOutcome, true) : 'reroute'
    while (typeof next === 'string') next = this.#pass(state, next === 'repeat')
    return { passes: state.passes, head: state.head, listenerOutcome, end: next }
  }

  /** @param isRepeated the request keeps its route, whose rules have already run */
  #pass(state: State, isRepeated: boolean): Next {
    const { matcher, rules } = this
    const { client, head, passes, listenerOutcome } = state
    if (passes.length > maxReroutes) return { kind: 'error', status: errorKinds['reroute-limit'].status! }
    const repeated = isRepeated ? passes.at(-1) : undefined
    let index = ruleReply
    if (repeated !== undefined) index = rules.keep(this.plans.of(repeated.route!), head)
    else if (listenerOutcome === undefined) index = rules.match(head, client)
    const policy =
      index === refusedPath ? 'bad-request' : this.#sites?.match(head, matcher, index, client, state.policy)
    if (policy === 'bad-request') return { kind: 'ambiguous-path', status: 400 }
    state.policy = policy
    const plan = this.#routePlans[index]
    const layers = this.#layersOf(state)
    const route = plan && this.routes.get(plan)
    const filters = this.#filters
      .getOrInsertComputed(layers, () => new Map())
      .getOrInsertComputed(route, () => resolveFilters(this.#listener, route, layers))
    passes.push({ route, layers, filters, head: repeated?.head ?? head })

    const layer = this.#options.passesDeny ? undefined : filtersNamed(filters, 'deny').map(layerOf)[0]
    if (layer !== undefined) return { kind: 'deny', layer, status: layer.settings.status ?? 403 }
    const redirect = this.#redirect(state, plan?.rules === undefined ? plan : undefined, true)
    if (redirect !== undefined) return redirect
    if (listenerOutcome !== undefined) return afterRule(listenerOutcome, true)
    if (plan?.rules !== undefined && !isRepeated) {
      // Rules edit a copy, so that the pass keeps its head.
      state.head = Object.assign(copyOf(head), { readings: head.readings })
      const outcome = rules.run(state.head, client, plan)
      if (outcome !== undefined) return afterRule(outcome, false)
      if (changesUrl(plan.rules) && isStricter(policy, this.#sites?.match(state.head, matcher, index, client, policy)))
        return 'repeat'
    }
    return this.#redirect(state, plan, false) ?? this.#act(state, plan)
  }

  /** The callback and logout paths of an OIDC login come before `deny` and `maintenance`. */
  #layersOf({ policy, head, client }: State): readonly Layer[] {
    const listener = this.#listener
    const layers = policy?.layers ?? noLayers
    if (layers.length === 0 || this.#options.passesDeny || this.#isUpgraded(client)) return layers
    const guardsHost = (provider: string): boolean =>
      [
        ...[undefined, ...coveringRoutes(listener, hostNameIn(head))].map(
          (route) => resolveFilter('auth', listener, route, [])[0]?.settings,
        ),
        ...layers.flatMap(({ site }) => partsOf(site)).map(({ auth }) => auth),
      ].some((auth) => isEnabled(auth) && auth?.provider === provider)
    const isLogin = this.#document.authProviders?.oidc?.some(
      ({ name, callbackPath, logoutPath }) =>
        [callbackPath, logoutPath].includes(withoutQuery(targetIn(head))) && guardsHost(name),
    )
    if (isLogin !== true) return layers
    return layers.map(({ settings: { deny: _deny, maintenance: _maintenance, ...settings }, ...layer }) => ({
      ...layer,
      settings,
    }))
  }

  #isUpgraded({ secure }: ScopeClient): boolean {
    return this.#listener.redirectToHttps !== undefined && !secure
  }

  /** The listener's `redirectToHttps`, else the redirect of `plan`. */
  #redirect({ head, client }: State, plan: RoutePlan | undefined, isEarly: boolean): End | undefined {
    const { tls, redirectToHttps = 0 } = this.#listener
    const redirection = redirectionOf({ tls, redirectToHttps }, plan, client.secure)
    if (redirection === undefined) return undefined
    const scope = this.matcher.scope.use(head, client, plan)
    const location = redirection.location(this.#isUpgraded(client) ? asArrived(head) : head, this.matcher, scope)
    return { kind: 'redirect', status: location ? redirection.status : 400, location: location ?? '', isEarly }
  }

  #act(state: State, plan: RoutePlan | undefined): Next {
    const { matcher } = this
    const { head, client, passes } = state
    if (plan?.respond !== undefined) return { kind: 'respond', status: plan.respond.status, response: plan.respond }
    const scope = matcher.scope.use(head, client, plan)
    const next = predictReroute(plan?.rewrite, matcher.mode, head, matcher, passes.length - 1)
    if (typeof next === 'number') return { kind: 'error', status: next }
    if (next !== undefined) {
      state.head = next
      return 'reroute'
    }
    const { route } = passes.at(-1)!
    const mapped = mappedPool(route?.poolMap, scope)
    const pool = mapped || (route ?? this.#listener).pool
    const pools = mapped === undefined ? [] : pool === undefined ? (route?.pools ?? []) : [{ pool, weight: 1 }]
    const status = mapped === undefined ? 400 : pools.length > 0 || route?.static !== undefined ? 0 : 404
    return { kind: 'forward', status, pools, rewrite: () => this.#rewrite(state, plan) }
  }

  #rewrite({ head, client, policy }: State, route: RoutePlan | undefined): Forwarded {
    const { matcher } = this
    const { buffer, hostStart, hostEnd } = head
    const plan = route?.rewrite
    const host = plan?.host
      ? hostOf(new TextTemplate(plan.host).text(matcher.scope))
      : buffer.toString('latin1', hostStart, hostEnd)
    let target: ReturnType<Rewriting['target']>
    if (plan !== undefined && rewritesTarget(plan)) {
      target = new Rewriting(plan, matcher.mode).target(head, buffer, matcher, matcher.scope)
      const paths = rewritesWithVariables(plan)
        ? GuardedPaths.of({ listener: { sites: this.#sites, matcher }, policy, route })
        : undefined
      if (typeof target === 'object' && paths?.isGuarded(head, client, target)) target = 'bad-request'
    } else if (matcher.pathChanged) target = normalTarget(head, buffer, matcher)
    if (typeof target === 'string') return { status: errorKinds[target].status!, target: '', host: '' }
    return {
      status: host === undefined ? 400 : 0,
      target: target?.toString('latin1') ?? targetIn(head),
      host: host ?? '',
    }
  }
}
