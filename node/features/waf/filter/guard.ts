/** The WAF of one route: what both modes need to submit a request and to report its outcome. */
import type { SettingsOf } from '../../../config/schema/filter-settings.ts'
import { durationMs } from '../../../config/values/duration.ts'
import type { FilterContext, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import { MemberProtocol } from '../../../traffic/proxy/route/member-protocol.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import type { BodyBudget } from '../../../traffic/proxy/filters/core/body-budget.ts'
import type { Inspection } from './engine-queue.ts'
import { BodyExclusions } from './body-exclusions.ts'
import { grpcEncodingOf, type GrpcEncoding } from './grpc-call.ts'
import { decodeRequest, type Failure, type Finding, type Policy, type WorkerEvent } from './protocol.ts'
import { declaredBody, shapeOf, type BodyFacts } from './observation.ts'
import { boundaryOf } from './upload-form.ts'
import { WorkerState } from './worker-state.ts'
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { withoutSecrets } from '../../../traffic/proxy/telemetry/url-secrets.ts'
import { wafMessages } from '../messages/en.ts'
import type { Message } from '../../../../messages/message.ts'
import type { FilterRule } from '../../../traffic/proxy/telemetry/refusal-record.ts'

/** Undefined: the request has passed. */
export type Outcome = Finding | Failure | 'body-too-large' | undefined

type Settings = SettingsOf<'waf'>

const maxExplainedRules = 8
const noRules: Finding = { score: 0, rules: [] }
/** The routes of a listener share its settings. */
const policies = new WeakMap<Settings, string>()

export class Guard {
  readonly settings: Settings
  readonly rule: FilterRule
  readonly policy: string
  readonly timeoutMs: number
  readonly bodies: BodyBudget
  readonly #place: { readonly listener: string; readonly route: string }
  readonly #servesGrpc: boolean
  readonly #worker: WorkerState
  readonly #ruleSet: string
  readonly #ownExclusions: Policy['exclusions'] | undefined
  /** They are built for the first request with a body. */
  #bodyExclusions: BodyExclusions | undefined

  constructor(context: FilterContext, settings: Settings) {
    const { runtime, listener, route, pools } = context
    this.timeoutMs = durationMs(settings.inspectionTimeout)
    const own = route === undefined ? listener.plan.defaultPoolWafExclusions : route.wafExclusions
    if (own !== undefined) this.policy = policyOf(settings, own)
    else policies.set(settings, (this.policy = policies.get(settings) ?? policyOf(settings, [])))
    this.settings = settings
    this.#ownExclusions = own
    this.rule = ruleOf(context, 'waf', ['mode', 'ruleSet', 'paranoiaLevel', 'anomalyThreshold'])
    this.#place = { listener: listener.plan.name, route: route?.name ?? '' }
    // A pool that is chosen later may not speak gRPC, and would get a body that was not inspected.
    const reroutes = route?.rewrite?.last === true || route?.rules?.some(({ next }) => next === 'reroute') === true
    const hasKnownPools = route?.poolMap === undefined && !reroutes
    this.#servesGrpc = hasKnownPools && pools.every((pool) => pool.plan.protocol !== MemberProtocol.http1)
    this.#worker = WorkerState.of(runtime)
    this.#ruleSet = settings.ruleSet ?? ''
    this.#worker.connect(this.#ruleSet)
    this.bodies = this.#worker.bodies[settings.mode]
  }

  /** Whether the request has a body that passes without inspection. */
  hasFile(exchange: FilterExchange, head: Head): boolean {
    return exchange.hasBody && this.#forBodies().isFile(head)
  }

  /** The request's `maxInspectedBytes`. */
  limitOf(exchange: FilterExchange, head: Head): number {
    return exchange.hasBody ? this.#forBodies().limitOf(head) : this.settings.maxInspectedBytes
  }

  #forBodies(): BodyExclusions {
    const { exclusions, maxInspectedBytes } = this.settings
    return (this.#bodyExclusions ??= new BodyExclusions(
      [...exclusions, ...(this.#ownExclusions ?? [])],
      maxInspectedBytes,
    ))
  }

  /** Undefined unless the request is a gRPC call on a route that can serve one. */
  grpcEncoding(head: Head): GrpcEncoding | undefined {
    return this.#servesGrpc ? grpcEncodingOf(head) : undefined
  }

  /** The boundary of a multipart body whose files do not count against `maxInspectedBytes`. */
  uploadBoundary(head: Head, limit: number): string | undefined {
    const mayExceed = head.chunked || head.contentLength > limit
    return mayExceed && this.settings.oversizedBody === 'reject' ? boundaryOf(head) : undefined
  }

  /** @returns why the request cannot be inspected */
  submit(inspection: Inspection): Failure | undefined {
    return this.#worker.submit(this.#ruleSet, inspection)
  }

  cancel(inspection: Inspection): void {
    this.#worker.cancel(this.#ruleSet, inspection)
  }

  /** Reports the outcome of `block` mode. @returns the error for the request; empty: it passes */
  judge(exchange: FilterExchange, frame: Buffer, outcome: Outcome, limit: number): ErrorCode | '' {
    this.report(frame, outcome, limit)
    if (outcome === undefined) return ''
    const code =
      typeof outcome === 'object' ? 'waf-blocked' : outcome === 'body-too-large' ? outcome : 'waf-unavailable'
    if (code === 'waf-unavailable' && this.settings.failurePolicy !== 'closed') {
      exchange.trail.waive(this.rule, 'failed-open')
      return ''
    }
    if (typeof outcome === 'object' || outcome === 'body-too-large')
      this.#observeRefusal(exchange, frame, outcome, limit)
    exchange.trail.explain(this.rule, () => detailOf(outcome, limit))
    return code
  }

  /** Counts the outcome, and records an event for a finding. */
  report(frame: Buffer, outcome: Outcome, limit: number): void {
    if (typeof outcome === 'object') this.#record(frame, 'rules', outcome, limit)
    else if (outcome === 'body-too-large') this.#record(frame, outcome, noRules, limit)
    else this.#worker.count(this.#place.listener, outcome ?? 'passed')
  }

  /** Records a request of `detect` mode for the review. @param status the member's status, or 0 without a response */
  observe(request: Inspection & BodyFacts, outcome: Outcome, status: number): void {
    const evidence = this.#worker.batchOf('evidence')
    if (typeof outcome === 'object' || outcome === 'body-too-large') {
      const shape = shapeOf(request.frame, typeof outcome === 'object' ? outcome : undefined, request)
      evidence.add(this.#place, request.client, { shape, status })
    } else if (outcome !== undefined) evidence.count(this.#place, request.client, 'unrecorded')
    else if (status > 0 && status < 400) evidence.count(this.#place, request.client, 'passed')
  }

  /** Counts a response of `block` mode, by which the review tells users from scanners. */
  countResponse(client: string, status: number): void {
    if (status > 0 && status < 400) this.#worker.batchOf('refusals').count(this.#place, client, 'passed')
  }

  #observeRefusal(exchange: FilterExchange, frame: Buffer, outcome: Finding | 'body-too-large', limit: number): void {
    const finding = typeof outcome === 'object' ? outcome : undefined
    const body = { hasBody: exchange.hasBody, isOversized: finding === undefined, bodyBytes: limit + 1 }
    // No member has judged the request, so it must not count against its client as a failure.
    const observation = { shape: shapeOf(frame, finding, body), status: 200 }
    this.#worker.batchOf('refusals').add(this.#place, clientNameOf(exchange.client.addressText), observation)
  }

  #record(frame: Buffer, reason: WorkerEvent['reason'], finding: Finding, limit: number): void {
    const { client, method, host, target, headers } = decodeRequest(frame)
    this.#worker.record({
      time: Date.now(),
      client,
      ...this.#place,
      method,
      host: host.slice(0, 255),
      // The query can hold credentials.
      path: withoutSecrets(target.split('?', 1)[0]!.slice(0, 512)),
      action: this.settings.mode === 'block' ? 'blocked' : 'detected',
      reason,
      score: finding.score,
      rules: finding.rules,
      ...(reason === 'body-too-large' && declaredBody(headers, limit + 1)),
    })
  }
}

/** @param own the exclusions of the route, beside those of the settings */
function policyOf(settings: Settings, own: Policy['exclusions']): string {
  const { paranoiaLevel, anomalyThreshold, maxArguments } = settings
  const [timeoutMs, exclusions] = [durationMs(settings.inspectionTimeout), [...settings.exclusions, ...own]]
  return JSON.stringify({ paranoiaLevel, anomalyThreshold, maxArguments, timeoutMs, exclusions } satisfies Policy)
}

function detailOf(outcome: NonNullable<Outcome>, limit: number): Message {
  if (outcome === 'body-too-large') return wafMessages.bodyNotInspected({ max: limit })
  if (typeof outcome === 'string') return wafMessages.notInspected({ result: outcome })
  const rules = outcome.rules
    .slice(0, maxExplainedRules)
    .map(({ id, target, message }) => `${id} ${message.slice(0, 100)} (${target.slice(0, 60)})`)
  return wafMessages.rulesMatched({ score: outcome.score, rules })
}
