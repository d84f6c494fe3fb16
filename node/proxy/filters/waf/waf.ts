/** The WAF filter: pauses a request until an engine process has inspected it (`node/edge/waf/README.md`). */
import type { SettingsOf } from '../../../config/schema/filter-settings.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { ExchangeSlot } from '../../http/exchange-slot.ts'
import type { Exchange } from '../../http/exchange.ts'
import { Verdict, type FilterContext, type FilterFactory } from '../../http/filter.ts'
import type { Head } from '../../http/message/head.ts'
import type { ErrorCode } from '../../shared/memory.ts'
import { settingsOf } from '../core/settings.ts'
import type { EngineQueue, Inspection } from './engine-queue.ts'
import { decodeRequest, encodeRequest, type Failure, type Finding, type Policy, type WorkerEvent } from './protocol.ts'
import { WorkerState } from './worker-state.ts'

type Settings = SettingsOf<'waf'>

const noBody = Buffer.alloc(0)
const noRules: Finding = { score: 0, rules: [] }
const pending = new ExchangeSlot<Inspection>()
/** The routes of a listener share its settings. */
const policies = new WeakMap<Settings, string>()

export const waf: FilterFactory = (context) => {
  const settings = settingsOf(context, 'waf')
  if (settings === undefined) return undefined
  const guard = new Guard(context, settings)
  return {
    onRequestHead: (exchange, head) => guard.begin(exchange, head),
    onFinish: (exchange) => guard.cancel(exchange),
  }
}

/** The WAF of one route. */
class Guard {
  readonly policy: string
  readonly timeoutMs: number
  readonly #settings: Settings
  readonly #listener: string
  readonly #route: string
  readonly #worker: WorkerState
  readonly #queue: EngineQueue

  constructor({ runtime, listener, route }: FilterContext, settings: Settings) {
    const { paranoiaLevel, anomalyThreshold, maxArguments, exclusions } = settings
    const timeoutMs = (this.timeoutMs = durationMs(settings.inspectionTimeout))
    const policy: Policy = { paranoiaLevel, anomalyThreshold, maxArguments, timeoutMs, exclusions }
    policies.set(settings, (this.policy = policies.get(settings) ?? JSON.stringify(policy)))
    this.#settings = settings
    this.#listener = listener.plan.name
    this.#route = route?.name ?? ''
    this.#worker = WorkerState.of(runtime)
    this.#queue = this.#worker.queueOf(settings.ruleSet ?? '')
  }

  begin(exchange: Exchange, head: Head): number {
    const { maxInspectedBytes } = this.#settings
    let code: ErrorCode | '' | undefined
    // A gRPC stream may wait for a response before it ends, and the rules cannot read its messages.
    if (!exchange.hasBody || head.grpc) code = this.#submit(exchange, head, noBody, false)
    else if (head.contentLength > maxInspectedBytes && this.#rejectsOversized)
      code = this.#submit(exchange, head, noBody, true)
    else {
      const { id } = exchange
      exchange.collectBody(maxInspectedBytes, (body, complete) => {
        const early = this.#submit(exchange, exchange.pausedHead(id)!, body, !complete)
        // Not while the codec is delivering the body.
        if (early !== undefined) setImmediate(proceed, exchange, id, early)
      })
    }
    if (code === undefined) return Verdict.pause
    if (code === '') return Verdict.continue
    exchange.fail(code)
    return Verdict.replied
  }

  cancel(exchange: Exchange): void {
    const inspection = pending.get(exchange)
    if (inspection !== undefined) this.#queue.remove(inspection)
  }

  get #rejectsOversized(): boolean {
    return this.#settings.oversizedBody === 'reject' && this.#settings.mode === 'block'
  }

  /** @returns undefined: an engine decides. Otherwise the error for the request; empty: it passes. */
  #submit(exchange: Exchange, head: Head, body: Buffer, isPartial: boolean): ErrorCode | '' | undefined {
    const frame = encodeRequest(head, exchange.client.address, body, isPartial)
    if (isPartial && this.#rejectsOversized) {
      this.#record(frame, 'body-too-large', noRules)
      return 'body-too-large'
    }
    const inspection = new PausedRequest(this, exchange, frame, isPartial)
    const failure = this.#worker.submit(this.#queue, inspection)
    if (failure !== undefined) return this.judge(inspection, failure)
    pending.set(exchange, inspection)
    return undefined
  }

  /** Counts the outcome. @returns the error for the request; empty: it passes */
  judge({ frame, isPartial }: PausedRequest, outcome: Finding | Failure | undefined): ErrorCode | '' {
    const { mode, failurePolicy, oversizedBody } = this.#settings
    if (typeof outcome === 'object') {
      this.#record(frame, 'rules', outcome)
      return mode === 'block' ? 'waf-blocked' : ''
    }
    if (outcome === undefined && isPartial && oversizedBody === 'reject') this.#record(frame, 'body-too-large', noRules)
    else this.#worker.count(this.#listener, outcome ?? 'passed')
    return outcome !== undefined && mode === 'block' && failurePolicy === 'closed' ? 'waf-unavailable' : ''
  }

  #record(frame: Buffer, reason: WorkerEvent['reason'], finding: Finding): void {
    const { client, method, host, target } = decodeRequest(frame)
    this.#worker.record({
      time: Date.now(),
      client,
      listener: this.#listener,
      route: this.#route,
      method,
      host: host.slice(0, 255),
      // The query can hold credentials.
      path: target.split('?', 1)[0]!.slice(0, 512),
      action: this.#settings.mode === 'block' ? 'blocked' : 'detected',
      reason,
      ...finding,
    })
  }
}

class PausedRequest implements Inspection {
  readonly frame: Buffer
  readonly isPartial: boolean
  readonly policy: string
  readonly timeoutMs: number
  readonly #guard: Guard
  readonly #exchange: Exchange
  readonly #id: number

  constructor(guard: Guard, exchange: Exchange, frame: Buffer, isPartial: boolean) {
    this.frame = frame
    this.isPartial = isPartial
    this.policy = guard.policy
    this.timeoutMs = guard.timeoutMs
    this.#guard = guard
    this.#exchange = exchange
    this.#id = exchange.id
  }

  finish(outcome: Finding | Failure | undefined): void {
    // A long response must not keep the frame.
    pending.set(this.#exchange, undefined)
    proceed(this.#exchange, this.#id, this.#guard.judge(this, outcome))
  }
}

function proceed(exchange: Exchange, id: number, code: ErrorCode | ''): void {
  if (code === '') exchange.resume(id)
  else if (exchange.pausedHead(id) !== undefined) exchange.fail(code)
}
