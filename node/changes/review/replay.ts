/** Replays the sampled requests of listeners against the active document and a draft. Nothing is sent. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { same } from '../../config/values/same.ts'
import { ascii } from '../../traffic/proxy/http/message/bytes.ts'
import { Head } from '../../traffic/proxy/http/message/head.ts'
import { RuleCache } from '../../traffic/proxy/route/matcher.ts'
import { RoutePlans } from '../../traffic/proxy/control/walk.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { compileLists } from './access-lists.ts'
import { Assumptions } from './assumptions.ts'
import { disabledListenersOf, isDisabled } from '../../config/schema/effective.ts'
import { differencesOf, notAssessed, type Difference } from './comparison.ts'
import { byName } from './coverage.ts'
import { markHarmless, type Circumstances } from './harmless-refusals.ts'
import type { AssessmentContext } from './model/assessment.ts'
import type { Prediction } from './model/prediction.ts'
import type { SampledRequest } from './model/request.ts'
import { Predictor, refused, type PredictorContext } from './predictor.ts'
import { applyRateLimits } from './rate-limits.ts'
import { Outlook } from './outlook.ts'
import { addressesOf, wildcardOf } from '../../config/values/listener-address.ts'
import { renamedObjects } from '../../config/change/renamed-objects.ts'

type Pair = readonly [before: Prediction, after: Prediction]

export interface Replayed {
  readonly listener: Listener
  readonly differences: Map<SampledRequest, readonly Difference[]>
  /** The added, changed and removed routes that no request took. */
  readonly untestedRoutes: readonly string[]
  /** The ids of the sites and paths that some request matched. */
  readonly layers: ReadonlySet<string>
  /** The requests that could be predicted. */
  readonly pairs: readonly Pair[]
}

export class Replay {
  readonly outlook = new Outlook()
  readonly #assumptions = new Assumptions()
  readonly #head = new Head()
  readonly #active: PredictorContext
  readonly #draft: PredictorContext
  readonly #circumstances: Circumstances
  readonly #renamedPools: ReadonlyMap<string, string>

  constructor(
    active: EffectiveDocument,
    draft: EffectiveDocument,
    services: AssessmentContext['services'],
    circumstances: Circumstances,
  ) {
    this.#circumstances = circumstances
    this.#renamedPools = renamedObjects(active.pools, draft.pools)
    const plans = new RoutePlans(new RuleCache((valueRules) => this.#assumptions.matcherOf(valueRules)))
    const contextOf = (document: EffectiveDocument): PredictorContext => {
      const canLocate = same(document.geoDatabases, active.geoDatabases)
      return { document, services, plans, applied: this.#assumptions.applied, canLocate, pools: byName(document.pools) }
    }
    this.#active = contextOf(active)
    this.#draft = contextOf(draft)
  }

  /** @param samples by the listeners of the active document */
  *run(samples: ReadonlyMap<Listener, readonly SampledRequest[]>): Steps<Replayed[]> {
    for (const { document } of [this.#active, this.#draft]) yield* compileLists(document)
    const results: Replayed[] = []
    for (const [listener, requests] of samples) results.push(yield* this.#predict(listener, requests))
    // A site's rate limit is one budget for all listeners.
    const all = results.flatMap(({ pairs }) => pairs).sort((a, b) => a[0].request.atMs - b[0].request.atMs)
    yield* applyRateLimits(all.map((pair) => pair[0]))
    yield* applyRateLimits(all.map((pair) => pair[1]))
    for (const { listener, pairs, differences } of results) {
      const next = this.#successorOf(listener)
      for (const pair of pairs) {
        const found = differencesOf(...pair).map((one) => markHarmless(one, pair[0], this.#circumstances))
        differences.set(pair[0].request, found)
        this.outlook.add(next ?? listener, ...pair, found)
        yield
      }
    }
    return results
  }

  *#predict(listener: Listener, requests: readonly SampledRequest[]): Steps<Replayed> {
    const layers = new Set<string>()
    const next = this.#successorOf(listener)
    if (next !== undefined && next.protocol !== listener.protocol) {
      const unknown = [notAssessed(reviewMessages.otherProtocol({ protocol: next.protocol }))]
      return {
        listener,
        differences: new Map(requests.map((request) => [request, unknown])),
        untestedRoutes: [],
        layers,
        pairs: [],
      }
    }
    const before = yield* Predictor.of(listener, this.#active)
    const after = next && (yield* Predictor.of(next, this.#draft))
    const closed = { status: 0, cause: reviewMessages.closedPort({ port: listener.port }), isOutage: true }
    const differences = new Map<SampledRequest, readonly Difference[]>()
    const taken = new Set<string | undefined>()
    const pairs: Pair[] = []
    for (const request of requests) {
      yield
      if (!this.#parse(request)) {
        differences.set(request, [notAssessed(reviewMessages.truncated())])
        continue
      }
      const cases = this.#assumptions.cases(request, (): Pair => [
        withPoolNames(before.predictThroughMaintenance(request, this.#head), this.#renamedPools),
        after?.predict(request, this.#head) ?? refused(request, closed),
      ])
      for (const prediction of cases?.flat() ?? []) {
        taken.add(prediction.route?.name)
        for (const { id } of prediction.layers) layers.add(id)
      }
      if (cases !== undefined && agree(cases)) pairs.push(cases[0]!)
      else
        differences.set(request, [notAssessed(reviewMessages.unknownValues({ names: [...this.#assumptions.names] }))])
    }
    const changed = yield* changedRoutes(listener, next ?? listener)
    return { listener, differences, layers, pairs, untestedRoutes: changed.filter((name) => !taken.has(name)) }
  }

  /**
   * Clients connect to an address and a port, whatever the listener is called. A sample does not tell a listener's
   * addresses apart, so `connections.ts` reports the clients of one that is removed from several.
   */
  #successorOf(listener: Listener): Listener | undefined {
    const { document } = this.#draft
    const addresses = addressesOf(listener, this.#active.document)
    const onPort = [...document.listeners, ...disabledListenersOf(document)].filter(
      ({ protocol, port, portEnd = port }) =>
        protocol !== 'udp' && port <= (listener.portEnd ?? listener.port) && listener.port <= portEnd,
    )
    const onAddress = onPort.filter((other) => addressesOf(other, document).some((one) => addresses.includes(one)))
    const successor =
      onAddress.find(({ name }) => name === listener.name) ??
      onAddress[0] ??
      onPort.find((other) => (wildcardOf(other) ?? wildcardOf(listener)) !== undefined)
    return successor === undefined || isDisabled(successor) ? undefined : successor
  }

  /** As HTTP/1.0, which may have no host. @returns false: the request cannot be replayed */
  #parse({ method, path, host, isTruncated }: SampledRequest): boolean {
    const buffer = ascii(`${method} ${path} HTTP/1.0\r\n${host === '' ? '' : `Host: ${host}\r\n`}\r\n`)
    return !isTruncated && this.#head.parseRequest(buffer, 0, buffer.length, 10) === 0
  }
}

/** A request to a renamed pool does not move, so the active document's prediction gets the draft's names. */
function withPoolNames(prediction: Prediction, names: ReadonlyMap<string, string>): Prediction {
  if (names.size === 0) return prediction
  const chances = prediction.chances.map(({ outcome, share }) => ({
    outcome: 'pool' in outcome ? { pool: names.get(outcome.pool) ?? outcome.pool } : outcome,
    share,
  }))
  return { ...prediction, chances }
}

/** Whether the draft makes the same difference to a request, whichever values it had. */
function agree(cases: readonly Pair[]): boolean {
  if (cases.length === 1) return true
  const [first, ...others] = cases.map(([before, after]) => [
    differencesOf(before, after),
    same(before.limits, after.limits) || [before.limits, after.limits],
  ])
  return others.every((other) => same(first, other))
}

function* changedRoutes(before: Listener, after: Listener): Steps<string[]> {
  const old = byName(before.routes)
  const names: string[] = []
  for (const route of after.routes) {
    if (!same(route, old.get(route.name))) names.push(route.name)
    old.delete(route.name)
    yield
  }
  return [...names, ...old.keys()]
}
