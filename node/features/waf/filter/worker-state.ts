/** What a worker's WAF filters share: a queue per rule set, and the results not yet reported to the service. */
import { wafEngineDefaults } from '../values.ts'
import type { WorkerChannel } from '../../../traffic/proxy/runtime/channels.ts'
import type { Runtime } from '../../../traffic/proxy/runtime/runtime.ts'
import { BodyBudget } from '../../../traffic/proxy/filters/core/body-budget.ts'
import { EngineQueue, type Inspection } from './engine-queue.ts'
import { EvidenceBatch } from './evidence-batch.ts'
import type { Failure, Result, WafChannel, WorkerEvent } from './protocol.ts'

const tickMs = 100
/** Further events are only counted, so that a flood of attacks does not load the main thread. */
const maxEventsPerTick = 50

const byRuntime = new WeakMap<Runtime, WorkerState>()

export class WorkerState {
  /** One for each mode, so that requests in `detect` mode cannot displace others. */
  readonly bodies: Readonly<Record<'block' | 'detect', BodyBudget>>
  readonly #channel: WorkerChannel<WafChannel>
  readonly #queues = new Map<string, EngineQueue>()
  #counts = new Map<string, Partial<Record<Result, number>>>()
  #events: WorkerEvent[] = []
  readonly #batches = new Map<'evidence' | 'refusals', EvidenceBatch>()
  /** Only while there is something to wait for or to report. */
  #isTicking = false

  static of(runtime: Runtime): WorkerState {
    const state = byRuntime.get(runtime) ?? new WorkerState(runtime.channels.get<WafChannel>('waf'))
    byRuntime.set(runtime, state)
    return state
  }

  private constructor(channel: WorkerChannel<WafChannel>) {
    this.#channel = channel
    const maxBytes = (): number => (channel.state ?? wafEngineDefaults).maxQueuedBytes
    this.bodies = { block: new BodyBudget(maxBytes), detect: new BodyBudget(maxBytes) }
    channel.onState = () => {
      for (const [name, queue] of this.#queues) queue.update(channel.state?.ruleSets.get(name))
      this.#dropUnusedQueues()
    }
  }

  /** The number of rule sets that have a queue. */
  get queueCount(): number {
    return this.#queues.size
  }

  /**
   * Connects to the engines before the first request needs them.
   * @param ruleSet empty: the installed one
   */
  connect(ruleSet: string): void {
    this.#queueOf(ruleSet)
  }

  #dropUnusedQueues(): void {
    for (const [name, queue] of this.#queues)
      if (this.#channel.state?.ruleSets.has(name) !== true && queue.isClosed) this.#queues.delete(name)
  }

  #queueOf(ruleSet: string): EngineQueue {
    let queue = this.#queues.get(ruleSet)
    if (queue === undefined) {
      this.#queues.set(ruleSet, (queue = new EngineQueue((path) => this.#channel.post({ type: 'stuck', path }))))
      queue.update(this.#channel.state?.ruleSets.get(ruleSet))
    }
    return queue
  }

  /** @returns why the request cannot be inspected */
  submit(ruleSet: string, inspection: Inspection): Failure | undefined {
    const limits = this.#channel.state
    this.#keepTicking()
    return limits === undefined ? 'unavailable' : this.#queueOf(ruleSet).add(inspection, limits)
  }

  cancel(ruleSet: string, inspection: Inspection): void {
    this.#queues.get(ruleSet)?.remove(inspection)
  }

  count(listener: string, result: Result): void {
    let counts = this.#counts.get(listener)
    if (counts === undefined) this.#counts.set(listener, (counts = {}))
    counts[result] = (counts[result] ?? 0) + 1
    this.#keepTicking()
  }

  record(event: WorkerEvent): void {
    if (this.#events.length < maxEventsPerTick) this.#events.push(event)
    this.count(event.listener, event.action)
  }

  /** The batch that the next tick reports. */
  batchOf(type: 'evidence' | 'refusals'): EvidenceBatch {
    let batch = this.#batches.get(type)
    if (batch === undefined) this.#batches.set(type, (batch = new EvidenceBatch()))
    this.#keepTicking()
    return batch
  }

  #keepTicking(): void {
    if (this.#isTicking) return
    this.#isTicking = true
    setTimeout(() => this.#tick(), tickMs).unref()
  }

  #tick(): void {
    for (const [ruleSet, queue] of this.#queues)
      if (queue.sweep(performance.now())) this.#channel.post({ type: 'slow', ruleSet })
    this.#dropUnusedQueues()
    for (const [type, { reports }] of this.#batches) this.#channel.post({ type, reports })
    this.#batches.clear()
    if (this.#counts.size > 0) {
      this.#channel.post({ type: 'report', counts: this.#counts, events: this.#events })
      this.#counts = new Map()
      this.#events = []
    }
    this.#isTicking = false
    if ([...this.#queues.values()].some((queue) => queue.isBusy)) this.#keepTicking()
  }
}
