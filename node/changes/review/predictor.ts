/** Predicts what an HTTP listener does with a sampled request: it judges the guards of each pass of the walk. */
import { changesMessages } from '../../../messages/en/changes.ts'
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { Listener, Pool, Route } from '../../config/schema/document.ts'
import type { FilterName } from '../../config/schema/filter-settings.ts'
import type { Rule } from '../../config/schema/rule.ts'
import { stickyPoolsOf } from '../../config/schema/sticky.ts'
import type { Layer } from '../../config/sites/policy.ts'
import { afterRedirects, beforeRateLimits } from '../../features/assessments.ts'
import { Walker, type End, type Pass, type RoutePlans } from '../../traffic/proxy/control/walk.ts'
import { ascii } from '../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../traffic/proxy/http/message/head.ts'
import { schedule } from '../../traffic/proxy/pool/balance/schedule.ts'
import { assumedClient } from '../../traffic/proxy/route/assumed-client.ts'
import type { ClientLocator } from '../../traffic/proxy/route/matcher.ts'
import { assumeHealthy } from '../../traffic/proxy/route/pool-health.ts'
import { sourceHash } from '../../traffic/proxy/runtime/split.ts'
import { isListed } from '../../traffic/proxy/control/address-lists.ts'
import { accessOf } from './access-lists.ts'
import type { AnyAssessment, Assessment, AssessmentContext, Doubt, Reply, Verdict } from './model/assessment.ts'
import { limitStages, type Chance, type Limit, type Outcome, type Prediction } from './model/prediction.ts'
import type { SampledRequest } from './model/request.ts'
import { doubtsOfLayer, limitOfLayer, ownerOfLayer, settingsAt } from './site-layers.ts'

export interface PredictorContext extends AssessmentContext {
  readonly pools: ReadonlyMap<string, Pool>
  /** Both documents share them. */
  readonly plans: RoutePlans
  /** Gets the ordered rules that apply during a prediction. */
  readonly applied: Rule[]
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
  readonly #refusalOf: (client: string) => Reply | undefined
  #walker!: Walker
  /** By the settings of a filter. */
  readonly #judges = new WeakMap<object, (request: SampledRequest) => Verdict>()
  readonly #schedules = new Map<Route, Uint32Array>()
  #skipsMaintenance = false
  #pathRoutes: string | undefined
  /** Of the current request. */
  #stickyPools: readonly string[] | undefined
  #doubts: Doubt[] = [];

  static *of(listener: Listener, context: PredictorContext): Steps<Predictor> {
    const predictor = new Predictor(listener, context, yield* accessOf(listener, context.document))
    const walker = (predictor.#walker = yield* Walker.of(context.document, listener, {
      plans: context.plans,
      locator: { ofClient: (address) => predictor.#locate(address) },
      poolHealth(rules) {
        predictor.#doubts.push({ reason: reviewMessages.poolHealth(), settings: rules })
        return assumeHealthy(rules)
      },
      onRule: (index, route) => void context.applied.push((route ?? listener).rules![index]!),
    }))
    walker.matcher.scope.onRead = (variable, plan) => {
      const doubts = predictor.#doubts
      // With the position, because the order of such routes matters too.
      const settings = [doubts.length, plan ? walker.routes.get(plan) : listener.rules]
      if (!recordedVariables.has(variable)) doubts.push({ reason: reviewMessages.unknownVariables(), settings })
    }
    return predictor
  }

  private constructor(listener: Listener, context: PredictorContext, refusalOf: (client: string) => Reply | undefined) {
    this.#listener = listener
    this.#context = context
    this.#refusalOf = refusalOf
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
    const { passes, end } = this.#walker.walk(head, assumedClient(this.#listener, request.client, ''))
    for (const [at, pass] of passes.entries()) {
      const next = passes[at + 1]
      this.#doubts.push(...pass.layers.flatMap(doubtsOfLayer))
      const early = this.#judge(beforeRateLimits, pass, request)
      const endsEarly = next === undefined && (end.kind === 'deny' || (end.kind === 'redirect' && end.isEarly))
      const reply = early ?? (endsEarly ? undefined : this.#judge(afterRedirects, pass, request))
      if (reply === undefined && next !== undefined) {
        if (next.head !== pass.head) this.#doubts.push({ reason: reviewMessages.rerouted(), settings: this.#listener })
        continue
      }
      const ending = reply ?? this.#endOf(end, pass, request)
      return {
        request,
        route: pass.route,
        layers: pass.layers,
        chances: Array.isArray(ending) ? ending : [{ outcome: ending, share: 1 }],
        limits: early === undefined ? this.#limitsOf(pass, request) : [],
        limited: [],
        doubts: this.#doubts,
        stickyPools: this.#stickyPools,
      }
    }
    return refused(request, this.#errorOf(end, undefined))
  }

  /** It leaves out the final rewrite, which may read values that the sample lacks. */
  #endOf(end: End, pass: Pass, request: SampledRequest): Reply | Chance[] {
    const { route } = pass
    const { status, rule } = end
    if (end.kind === 'deny') return { status, cause: ownerOfLayer(end.layer) }
    const owner = this.#ownerOf(route)
    const cause = rule === undefined ? owner : reviewMessages.rule({ number: rule + 1, owner })
    if (end.kind === 'respond') {
      const { contentType, body, variables = false } = end.response
      return { status, cause, ...(status < 400 && { content: `${contentType} ${variables} ${body}` }) }
    }
    if (end.kind === 'redirect' && end.location !== '') {
      const { redirectToHttps: port } = this.#listener
      if (port !== undefined) return { status, cause: reviewMessages.httpsRedirect(), content: String(port) }
      const { redirect } = rule === undefined ? route! : (route ?? this.#listener).rules![rule]!
      return { status, cause, content: `${end.location} ${redirect!.keepQuery}` }
    }
    if (end.kind !== 'forward' || status === 400) return this.#errorOf(end, route)
    return this.#serveFiles(route) ?? this.#limitBody(pass, request) ?? this.#forward(end.pools, route, request)
  }

  #errorOf({ kind, status }: End, route: Route | undefined): Reply {
    return { status, cause: kind === 'ambiguous-path' ? reviewMessages.ambiguousPath() : this.#ownerOf(route) }
  }

  #locate(address: Uint8Array): ReturnType<ClientLocator['ofClient']> {
    const { canLocate, services, document } = this.#context
    if (!canLocate) this.#doubts.push({ reason: reviewMessages.otherGeoDatabase(), settings: document.geoDatabases })
    return services.call('locate', String.fromCharCode(...address))[0] ?? { country: '', asn: 0 }
  }

  /** The first reply. Later filters still add their doubts, because a refused client may return with credentials. */
  #judge(assessments: readonly AnyAssessment[], { route, layers }: Pass, request: SampledRequest): Reply | undefined {
    let first: Reply | undefined
    for (const assessment of assessments as readonly Assessment<FilterName>[]) {
      for (const { settings, owner } of settingsAt(assessment.filter, this.#listener, route, layers)) {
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

  #ownerOf(route: Route | undefined): Message {
    const { name } = route ?? this.#listener
    return route === undefined ? changesMessages.listener({ name }) : changesMessages.route({ name })
  }

  #limitsOf({ route, layers }: Pass, request: SampledRequest): Limit[] {
    const isCounted = (owner: Layer | 'route'): boolean => !this.#isExempt('limitExempt', owner, route, request)
    return [
      ...layers.filter(isCounted).map(limitOfLayer),
      route && isCounted('route') ? this.#limitOf(route) : undefined,
      this.#limitOf(undefined),
    ].filter((limit) => limit !== undefined)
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

  #limitBody({ route, layers }: Pass, { bodyBytes }: SampledRequest): Reply | undefined {
    const limit = Math.min(
      (route?.maxRequestBodyBytes ?? this.#listener.maxRequestBodyBytes) || Infinity,
      ...layers.map(({ settings }) => settings.maxRequestBodyBytes ?? Infinity),
    )
    if (limit === Infinity) return undefined
    if (bodyBytes < 0) this.#doubts.push({ reason: reviewMessages.unknownLength(), settings: limit })
    return bodyBytes > limit ? { status: 413, cause: reviewMessages.bodyLimit() } : undefined
  }

  #forward(pools: NonNullable<Route['pools']>, route: Route | undefined, { client }: SampledRequest): Chance[] {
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
