/** Predicts what an HTTP listener does with a request, with the proxy's matcher and in the order of its filters. */
import { changesMessages } from '../../../messages/en/changes.ts'
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import {
  predictAction,
  predictDenial,
  predictLayers,
  predictPools,
  siteMatcherOf,
  type PredictedAction,
} from '../../traffic/proxy/control/dry-run.ts'
import type { Listener, Pool, Route } from '../../config/schema/document.ts'
import type { FilterName } from '../../config/schema/filter-settings.ts'
import { afterRedirects, beforeRateLimits } from '../../features/assessments.ts'
import { sourceHash } from '../../traffic/proxy/runtime/split.ts'
import { ascii } from '../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../traffic/proxy/http/message/head.ts'
import { schedule } from '../../traffic/proxy/pool/balance/schedule.ts'
import {
  Matcher,
  refusedPath,
  ruleReply,
  type ClientLocator,
  type RuleCache,
} from '../../traffic/proxy/route/matcher.ts'
import { compileMap } from '../../traffic/proxy/maps/compile.ts'
import { mapSourceOf } from '../../traffic/proxy/maps/source.ts'
import { mapSetOf } from '../../traffic/proxy/runtime/maps.ts'
import { listenerDefaultsOf, routePlanOf, type RoutePlan } from '../../traffic/proxy/route/plan.ts'
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import type { Rule } from '../../config/schema/rule.ts'
import type { Layer } from '../../config/sites/policy.ts'
import { maxReroutes } from '../../traffic/proxy/http/message/retarget.ts'
import type { Policy } from '../../traffic/proxy/route/policy.ts'
import type { SiteMatcher } from '../../traffic/proxy/route/site-matcher.ts'
import { stickyPoolsOf } from '../../config/schema/sticky.ts'
import { doubtsOfLayer, limitOfLayer, ownerOfLayer, settingsAt } from './site-layers.ts'
import { isListed } from '../effects/address-lists.ts'
import { accessOf } from './access-lists.ts'
import type { AnyAssessment, Assessment, AssessmentContext, Doubt, Reply, Verdict } from './model/assessment.ts'
import { limitStages, type Chance, type Limit, type Outcome, type Prediction } from './model/prediction.ts'
import type { SampledRequest } from './model/request.ts'
import { assumedClient } from '../../traffic/proxy/route/assumed-client.ts'
import { assumeHealthy } from '../../traffic/proxy/route/pool-health.ts'
import { rulePlansOf } from '../../traffic/proxy/route/rule-plan.ts'
import type { RuleOutcome } from '../../traffic/proxy/rules/outcome.ts'
import { RequestRules } from '../../traffic/proxy/rules/request-rules.ts'
import { errorKinds } from '../../traffic/proxy/shared/error-codes.ts'

export interface PredictorContext extends AssessmentContext {
  readonly pools: ReadonlyMap<string, Pool>
  /** Both documents share these two, so that an unchanged route is compiled once. */
  readonly plans: Map<Route, RoutePlan>
  readonly rules: RuleCache
  /** Gets the ordered rules that apply during a prediction. */
  readonly applied: Rule[]
  /** A number for each pool of either document. */
  readonly poolSlots: ReadonlyMap<string, number>
}

/** The variables whose values a sampled request has. */
const recordedVariables: ReadonlySet<string> = new Set([
  'client_ip',
  'scheme',
  'method',
  'host',
  'hostCapture',
  'path',
  'raw_path',
  'var',
  'capture',
  'geo_country',
  'geo_asn',
])

/** The reply of a pool that its configuration keeps from serving. */
export function poolRefusal(
  { name, maintenance, members, discover = [] }: Pool,
  skipsMaintenance: boolean = false,
): Reply | undefined {
  if (maintenance?.enabled === true && !skipsMaintenance)
    return { status: maintenance.status, cause: reviewMessages.maintenance({ name }), isMaintenance: true }
  const canServe = [...members, ...discover].some(({ state }) => state === 'enabled')
  return canServe ? undefined : { status: 503, cause: reviewMessages.emptyPool({ name }), isOutage: true }
}

/** The prediction for a request that is refused before it has a route. */
export function refused(request: SampledRequest, outcome: Reply): Prediction {
  return {
    request,
    route: undefined,
    layers: [],
    chances: [{ outcome, share: 1 }],
    limits: [],
    limited: [],
    doubts: [],
  }
}

export class Predictor {
  readonly #listener: Listener
  readonly #context: PredictorContext
  readonly #matcher: Matcher
  readonly #rules: RequestRules
  readonly #hasRules: boolean
  readonly #sites: SiteMatcher | undefined
  readonly #refusalOf: (client: string) => Reply | undefined
  /** By the settings of a filter. */
  readonly #judges = new WeakMap<object, (request: SampledRequest) => Verdict>()
  readonly #schedules = new Map<Route, Uint32Array>()
  #skipsMaintenance = false
  /** Of the current request. */
  #pathRoutes: string | undefined
  #layers: readonly Layer[] = []
  #stickyPools: readonly string[] | undefined
  #doubts: Doubt[] = [];

  static *of(listener: Listener, context: PredictorContext): Steps<Predictor> {
    const routes = yield* mapSteps(listener.routes, (route) => {
      const plan = context.plans.get(route) ?? routePlanOf(route, 0, context.poolSlots)
      context.plans.set(route, plan)
      // The matcher would otherwise compile all rules in one step.
      context.rules.rulesOf(plan, listener.normalizePath ?? 'match', ascii)
      return plan
    })
    for (const map of context.document.maps ?? []) yield* compileMap(map)
    const sites = yield* siteMatcherOf(context.document, listener, routes)
    return new Predictor(listener, context, routes, sites, yield* accessOf(listener, context.document))
  }

  private constructor(
    listener: Listener,
    context: PredictorContext,
    routes: readonly RoutePlan[],
    sites: SiteMatcher | undefined,
    refusalOf: (client: string) => Reply | undefined,
  ) {
    this.#listener = listener
    this.#context = context
    this.#sites = sites
    this.#refusalOf = refusalOf
    const plan = {
      routes,
      normalizePath: listener.normalizePath ?? 'match',
      ...listenerDefaultsOf(listener, context.poolSlots),
    }
    this.#matcher = new Matcher(plan, ascii, { ofClient: (address) => this.#locate(address) }, context.rules)
    this.#matcher.scope.maps = mapSourceOf(mapSetOf(context.document.maps))
    this.#matcher.poolHealth = (rules) => {
      this.#doubts.push({ reason: reviewMessages.poolHealth(), settings: rules })
      return assumeHealthy(rules)
    }
    const routeOf = new Map(routes.map((one, index) => [one, listener.routes[index]]))
    this.#hasRules = [listener, ...listener.routes].some(({ rules }) => rules !== undefined)
    this.#rules = new RequestRules({ ...plan, rules: rulePlansOf(listener.rules) }, this.#matcher)
    this.#rules.onApplied = (index, route) =>
      void context.applied.push((route ? routeOf.get(route)! : listener).rules![index]!)
    this.#matcher.scope.onRead = (variable, route) => {
      // With the position, because the order of such routes matters too.
      const settings = [this.#doubts.length, route ? routeOf.get(route) : listener.rules]
      if (!recordedVariables.has(variable)) this.#doubts.push({ reason: reviewMessages.unknownVariables(), settings })
    }
  }

  /** As `predict`, and for a request that gets a maintenance page also what is behind that page. */
  predictThroughMaintenance(request: SampledRequest, head: Head): Prediction {
    const prediction = this.predict(request, head)
    if (!prediction.chances.some(({ outcome }) => 'status' in outcome && outcome.isMaintenance)) return prediction
    this.#skipsMaintenance = true
    const { chances } = this.predict(request, head)
    this.#skipsMaintenance = false
    return { ...prediction, withoutMaintenance: chances }
  }

  predict(request: SampledRequest, head: Head): Prediction {
    const refusal = this.#refusalOf(request.client)
    if (refusal !== undefined) return refused(request, refusal)
    this.#doubts = []
    this.#stickyPools = undefined
    this.#context.applied.length = 0
    return this.#route(request, this.#hasRules ? head.retain() : head, 0)
  }

  #route(request: SampledRequest, head: Head, reroutes: number, earlier?: Policy): Prediction {
    const client = assumedClient(this.#listener, request.client, '')
    const ofListener = reroutes === 0 ? this.#rules.run(head, client) : undefined
    const index = ofListener === undefined ? this.#rules.match(head, client) : ruleReply
    let policy = index === refusedPath ? 'bad-request' : this.#sites?.match(head, this.#matcher, index, client, earlier)
    const route = this.#listener.routes[index]
    const plan = route && this.#context.plans.get(route)
    const isUpgraded = this.#listener.redirectToHttps !== undefined && !client.secure
    const runsRules = plan?.rules !== undefined && !isUpgraded
    const outcome = runsRules ? this.#rules.run(head, client, plan) : isUpgraded ? undefined : ofListener
    if (runsRules && outcome === undefined && policy !== 'bad-request')
      policy = this.#sites?.match(head, this.#matcher, index, client, policy)
    if (policy === 'bad-request') return refused(request, { status: 400, cause: reviewMessages.ambiguousPath() })
    const matched = { listener: this.#listener, head, secure: client.secure }
    const layers = (this.#layers = predictLayers(this.#context.document, matched, policy))
    this.#doubts.push(...layers.flatMap(doubtsOfLayer))
    const early = this.#judge(beforeRateLimits, route, request)
    this.#matcher.scopeOf(head, client, index)
    // Only a redirect of the listener's rules, or of a route without rules, comes before these guards.
    const isLate = runsRules || outcome?.kind === 'respond'
    const judge = (): Reply | undefined => this.#judge(afterRedirects, route, request)
    const step =
      early ??
      this.#deny() ??
      (isLate ? judge() : undefined) ??
      (outcome && this.#stepOf(outcome, route, head, reroutes)) ??
      predictAction<Reply>(
        { ...matched, plan, matcher: this.#matcher, reroutes },
        {
          afterRedirect: () => (isLate ? undefined : judge()),
          beforeRewrite: () => this.#serveFiles(route) ?? this.#limitBody(route, request),
        },
      )
    if ('kind' in step && step.kind === 'error')
      return refused(request, { status: step.status, cause: this.#ownerOf(route) })
    if ('kind' in step && step.kind === 'reroute') {
      this.#doubts.push({ reason: reviewMessages.rerouted(), settings: this.#listener })
      return this.#route(request, step.head, reroutes + 1, policy)
    }
    const reply = 'kind' in step ? this.#replyOf(step, route) : step
    const isCounted = (owner: Layer | 'route'): boolean => !this.#isExempt('limitExempt', owner, route, request)
    const limits = [
      ...layers.filter(isCounted).map(limitOfLayer),
      route && isCounted('route') ? this.#limitOf(route) : undefined,
      this.#limitOf(undefined),
    ]
    return {
      request,
      route,
      layers,
      chances: reply === undefined ? this.#forward(route, request) : [{ outcome: reply, share: 1 }],
      limits: early === undefined ? limits.filter((limit) => limit !== undefined) : [],
      limited: [],
      doubts: this.#doubts,
      stickyPools: this.#stickyPools,
    }
  }

  #stepOf(outcome: RuleOutcome, route: Route | undefined, head: Head, reroutes: number): PredictedAction | Reply {
    if (outcome.kind === 'error') return { kind: 'error', status: errorKinds[outcome.code].status! }
    if (outcome.kind === 'reroute')
      return reroutes < maxReroutes
        ? { kind: 'reroute', head }
        : { kind: 'error', status: errorKinds['reroute-limit'].status! }
    const cause = reviewMessages.rule({ number: outcome.rule + 1, owner: this.#ownerOf(route) })
    if (outcome.kind === 'respond') return { ...this.#replyOf({ kind: 'respond', response: outcome }, route)!, cause }
    const { keepQuery } = (route ?? this.#listener).rules![outcome.rule]!.redirect!
    return { status: outcome.status, cause, content: `${outcome.location} ${keepQuery}` }
  }

  #locate(address: Uint8Array): ReturnType<ClientLocator['ofClient']> {
    const { canLocate, services, document } = this.#context
    if (!canLocate) this.#doubts.push({ reason: reviewMessages.otherGeoDatabase(), settings: document.geoDatabases })
    return services.call('locate', String.fromCharCode(...address))[0] ?? { country: '', asn: 0 }
  }

  /** The first reply. Later filters still add their doubts, because a refused client may return with credentials. */
  #judge(assessments: readonly AnyAssessment[], route: Route | undefined, request: SampledRequest): Reply | undefined {
    let first: Reply | undefined
    for (const assessment of assessments as readonly Assessment<FilterName>[]) {
      for (const { settings, owner } of settingsAt(assessment.filter, this.#listener, route, this.#layers)) {
        if (assessment.filter === 'maintenance' && this.#skipsMaintenance) continue
        if (assessment.filter === 'auth' && this.#isExempt('authExempt', owner, route, request)) continue
        if (!this.#judges.has(settings)) this.#judges.set(settings, assessment.prepare(settings, this.#context))
        const { reply, doubt } = this.#judges.get(settings)!(request)
        if (doubt !== undefined) this.#doubts.push(doubt)
        if (reply === undefined || typeof owner === 'string') first ??= reply
        else first ??= { ...reply, cause: reviewMessages.siteCause({ cause: reply.cause, owner: ownerOfLayer(owner) }) }
      }
    }
    return first
  }

  /** An `access` setting exempts clients only from the guards beside it. */
  #isExempt(
    field: 'authExempt' | 'limitExempt',
    owner: Layer | string,
    route: Route | undefined,
    { client }: SampledRequest,
  ): boolean {
    const access = typeof owner === 'string' ? (route?.access ?? this.#listener.access) : owner.settings.access
    return access !== undefined && access.enabled !== false && isListed(access[field], client)
  }

  #deny(): Reply | undefined {
    const denial = predictDenial(this.#layers)
    return denial && { status: denial.status, cause: ownerOfLayer(denial.layer) }
  }

  #ownerOf(route: Route | undefined): Message {
    const { name } = route ?? this.#listener
    return route === undefined ? changesMessages.listener({ name }) : changesMessages.route({ name })
  }

  #limitOf(route: Route | undefined): Limit | undefined {
    const settings = (route ?? this.#listener).rateLimit
    return (
      settings && {
        settings,
        cause: reviewMessages.rateLimit({ owner: this.#ownerOf(route) }),
        stage: limitStages[route ? 'route' : 'listener'],
        isShared: false,
      }
    )
  }

  #replyOf(action: PredictedAction, route: Route | undefined): Reply | undefined {
    if (action.kind === 'respond') {
      const { status, contentType, body, variables = false } = action.response
      const content = status < 400 && { content: `${contentType} ${variables} ${body}` }
      return { status, cause: this.#ownerOf(route), ...content }
    }
    if (action.kind !== 'redirect') return undefined
    const { status, location } = action
    const { redirectToHttps } = this.#listener
    const cause = redirectToHttps === undefined ? this.#ownerOf(route) : reviewMessages.httpsRedirect()
    if (location === undefined) return { status: 400, cause }
    if (redirectToHttps !== undefined) return { status, cause, content: String(redirectToHttps) }
    const { keepQuery } = this.#context.plans.get(route!)!.redirect!
    return { status, cause, content: `${location} ${keepQuery}` }
  }

  /** The files are unknown here, and any route with a path condition may protect an index file. */
  #serveFiles(route: Route | undefined): Reply | undefined {
    if (route?.static === undefined) return undefined
    this.#pathRoutes ??= JSON.stringify(
      this.#listener.routes.filter(({ paths, match }) => paths.length > 0 || match !== undefined),
    )
    this.#doubts.push({ reason: reviewMessages.staticFiles(), settings: this.#pathRoutes })
    const hasPool = (route.pool ?? route.pools ?? route.poolMap) !== undefined
    return hasPool ? undefined : { status: 200, cause: this.#ownerOf(route) }
  }

  #limitBody(route: Route | undefined, { bodyBytes }: SampledRequest): Reply | undefined {
    const limit = Math.min(
      (route?.maxRequestBodyBytes ?? this.#listener.maxRequestBodyBytes) || Infinity,
      ...this.#layers.map(({ settings }) => settings.maxRequestBodyBytes ?? Infinity),
    )
    if (limit === Infinity) return undefined
    if (bodyBytes < 0) this.#doubts.push({ reason: reviewMessages.unknownLength(), settings: limit })
    return bodyBytes > limit ? { status: 413, cause: reviewMessages.bodyLimit() } : undefined
  }

  #forward(route: Route | undefined, { client }: SampledRequest): Chance[] {
    const pools = predictPools(this.#listener, route, this.#matcher)
    if (pools === undefined) return [{ outcome: { status: 400, cause: this.#ownerOf(route) }, share: 1 }]
    if (pools.length <= 1) return [{ outcome: this.#outcomeOf(pools[0]?.pool), share: 1 }]
    this.#stickyPools = stickyPoolsOf(pools, (name) => this.#context.pools.get(name))
    const weights = pools.map(({ weight }) => weight)
    if (route?.split === 'source') {
      const order = this.#schedules.get(route) ?? schedule(weights)
      this.#schedules.set(route, order)
      const chosen = pools[order[sourceHash(ascii(client)) % order.length]!]
      return [{ outcome: this.#outcomeOf(chosen?.pool), share: 1 }]
    }
    const total = weights.reduce((sum, weight) => sum + weight, 0)
    return pools.map(({ pool, weight }) => ({ outcome: this.#outcomeOf(pool), share: weight / total }))
  }

  #outcomeOf(pool: string | undefined): Outcome {
    if (pool === undefined) return { status: 404, cause: reviewMessages.noRoute(), isOutage: true }
    return poolRefusal(this.#context.pools.get(pool)!, this.#skipsMaintenance) ?? { pool }
  }
}
