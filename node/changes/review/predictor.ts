/** Predicts what an HTTP listener does with a sampled request: it judges the guards of each pass of the walk. */
import { changesMessages } from '../../../messages/en/changes.ts'
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { Listener, Pool, Route } from '../../config/schema/document.ts'
import type { FilterName } from '../../config/schema/filter-settings.ts'
import type { Rule } from '../../config/schema/rule.ts'
import { stickyPoolsOf } from '../../config/schema/sticky.ts'
import { assessments } from '../../features/assessments.ts'
import { reachedFilters, Walker, type End, type Pass, type RoutePlans } from '../../traffic/proxy/control/walk.ts'
import { ascii } from '../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../traffic/proxy/http/message/head.ts'
import { schedule } from '../../traffic/proxy/pool/balance/schedule.ts'
import { assumedClient } from '../../traffic/proxy/route/assumed-client.ts'
import type { ClientLocator } from '../../traffic/proxy/route/matcher.ts'
import { assumeHealthy } from '../../traffic/proxy/route/pool-health.ts'
import { sourceHash } from '../../traffic/proxy/runtime/split.ts'
import { accessOf } from './access-lists.ts'
import type { Assessment, AssessmentContext, Doubt, Judge, Reply } from './model/assessment.ts'
import type { Chance, Limit, Outcome, Prediction } from './model/prediction.ts'
import { hasName, type SampledRequest } from './model/request.ts'
import { doubtsOfLayer, ownerOfLayer } from './site-layers.ts'
import { bodyLimitOf, layerOf, positionOf, specificityOf, type AppliedFilter } from '../../config/filters/resolve.ts'
import { bodyLimitGuard, rateLimitGuard } from '../../traffic/proxy/guards/core-guards.ts'
import { oncePerGroup, type GuardClient, type RequestFacts } from '../../traffic/proxy/guards/guard.ts'
import { groupBucketsOf } from '../../traffic/proxy/route/filter-plan.ts'

export interface PredictorContext extends AssessmentContext {
  readonly pools: ReadonlyMap<string, Pool>
  /** Both documents share them. */
  readonly plans: RoutePlans
  /** Gets the ordered rules that apply during a prediction. */
  readonly applied: Rule[]
}

/** A sampled request, as guards see it. */
interface Facts {
  readonly client: GuardClient
  readonly request: SampledRequest & RequestFacts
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
  readonly #judges = new WeakMap<AppliedFilter, Judge>()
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
    const client = assumedClient(this.#listener, request.client, '')
    const facts: Facts = { client, request: { ...request, has: (kind, name) => hasName(request, kind, name) } }
    const walk = this.#walker.walk(head, client)
    const { passes, end } = walk
    const limits: Limit[] = []
    for (const [at, pass] of passes.entries()) {
      const next = passes[at + 1]
      this.#doubts.push(...pass.layers.flatMap(doubtsOfLayer))
      const reply = this.#judge(reachedFilters(walk, pass), pass, facts, limits)
      if (reply === undefined && next !== undefined) {
        if (next.head !== pass.head) this.#doubts.push({ reason: reviewMessages.rerouted(), settings: this.#listener })
        continue
      }
      const ending = reply ?? this.#endOf(end, pass, facts)
      return {
        request,
        route: pass.route,
        layers: pass.layers,
        chances: Array.isArray(ending) ? ending : [{ outcome: ending, share: 1 }],
        limits,
        limited: [],
        doubts: this.#doubts,
        stickyPools: this.#stickyPools,
      }
    }
    return refused(request, this.#errorOf(end, undefined))
  }

  /** It leaves out the final rewrite, which may read values that the sample lacks. */
  #endOf(end: End, pass: Pass, facts: Facts): Reply | Chance[] {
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
    return this.#serveFiles(route) ?? this.#limitBody(pass, facts) ?? this.#forward(end.pools, route, facts.request)
  }

  #errorOf({ kind, status }: End, route: Route | undefined): Reply {
    return { status, cause: kind === 'ambiguous-path' ? reviewMessages.ambiguousPath() : this.#ownerOf(route) }
  }

  #locate(address: Uint8Array): ReturnType<ClientLocator['ofClient']> {
    const { canLocate, services, document } = this.#context
    if (!canLocate) this.#doubts.push({ reason: reviewMessages.otherGeoDatabase(), settings: document.geoDatabases })
    return services.call('locate', String.fromCharCode(...address))[0] ?? { country: '', asn: 0 }
  }

  /**
   * The first reply. Later filters still add their doubts, because a refused client may return with credentials.
   * @param limits gets the rate limits that the request reaches
   */
  #judge(filters: readonly AppliedFilter[], pass: Pass, facts: Facts, limits: Limit[]): Reply | undefined {
    let first: Reply | undefined
    for (const filter of filters) {
      const { name, owner } = filter
      if (name === 'rateLimit') this.#addLimit(filter as AppliedFilter<'rateLimit'>, pass, facts, limits)
      if (name === 'maintenance' && this.#skipsMaintenance) continue
      const { reply, doubt } = this.#judgeOf(filter, pass)(facts.client, facts.request)
      if (doubt !== undefined) this.#doubts.push(doubt)
      if (reply === undefined) continue
      if (typeof owner === 'string') first ??= reply
      else first ??= { ...reply, cause: reviewMessages.siteCause({ cause: reply.cause, owner: ownerOfLayer(owner) }) }
      // Such a client is refused for its address or certificate, and uses up no rate limit.
      if (positionOf(name) < positionOf('rateLimit')) break
    }
    return first
  }

  #judgeOf(filter: AppliedFilter, pass: Pass): Judge {
    return this.#judges.getOrInsertComputed(filter, () => {
      const assessment = assessments.find((one) => one.filter === filter.name) as Assessment<FilterName> | undefined
      const context = { ...this.#context, ...this.#walker.guardContextOf(pass) }
      return assessment?.prepare(filter as AppliedFilter<FilterName>, context) ?? (() => ({}))
    })
  }

  #ownerOf(route: Route | undefined): Message {
    const { name } = route ?? this.#listener
    return route === undefined ? changesMessages.listener({ name }) : changesMessages.route({ name })
  }

  /** A request that is routed again counts once against each limit. */
  #addLimit(filter: AppliedFilter<'rateLimit'>, pass: Pass, { client }: Facts, limits: Limit[]): void {
    const decide = oncePerGroup(rateLimitGuard, filter, pass, this.#walker.guardContextOf(pass))
    if (decide(client) === 'admit') return
    const { settings, access, owner } = filter
    const layer = layerOf(filter)
    const cause = reviewMessages.rateLimit({
      owner: layer === undefined ? this.#ownerOf(owner === 'route' ? pass.route : undefined) : ownerOfLayer(layer),
    })
    if (limits.some((earlier) => earlier.cause.text === cause.text)) return
    const group = groupBucketsOf(access, settings)
    const stage = -(specificityOf(owner) + (layer?.path?.path.length ?? 0))
    limits.push({ settings, cause, buckets: group ?? cause.text, stage, isShared: (layer ?? group) !== undefined })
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

  #limitBody(pass: Pass, { client, request }: Facts): Reply | undefined {
    const limit = bodyLimitOf(pass.filters)
    if (limit === undefined) return undefined
    const decision = bodyLimitGuard.prepare(limit, this.#walker.guardContextOf(pass))(client, request)
    if (decision === 'unknown') this.#doubts.push({ reason: reviewMessages.unknownLength(), settings: limit.settings })
    return decision === 'refuse' ? { status: 413, cause: reviewMessages.bodyLimit() } : undefined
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
