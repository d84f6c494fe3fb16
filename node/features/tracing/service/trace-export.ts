/** Starts, configures and stops the thread that exports spans. Without `tracing` there is no thread or queue. */
import { Thread } from '../../../base/threads/thread.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Contact, Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { Tracing } from '../schema.ts'
import {
  allocateSpanQueue,
  TraceCounters,
  type CollectorSettings,
  type ExporterData,
  type FromExporter,
  type SpanQueue,
  type ToExporter,
} from '../../../observe/rings/span-queue.ts'
import type { ListenerPlan, RouteTable } from '../../../traffic/proxy/route/table.ts'
import type { TlsMaterial } from '../../../traffic/proxy/tls/material.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'

/** How long the last export may delay a shutdown. */
const flushMs = 2000
const restartMs = 5000
/** A shorter failure loses no spans, and causes no finding. */
const toleratedMs = 10_000

export class TraceExport implements Service {
  readonly #context: ServiceContext
  #counters: TraceCounters | undefined
  #active: { tracing: Tracing; readonly queue: SpanQueue } | undefined
  /** While `tracing` is unchanged, an unchanged listener keeps its plan object. */
  #plans = new WeakMap<ListenerPlan, ListenerPlan>()
  #material: TlsMaterial | undefined
  #thread: Thread<ToExporter, FromExporter> | undefined
  #restart: NodeJS.Timeout | undefined
  /** Why exports fail now, and since when. */
  #failure: { readonly cause: string; readonly sinceMs: number } | undefined
  #contact: Omit<Contact, 'isFailing'> = {}
  /** The names of the listeners that record spans. */
  #traced: readonly string[] = []
  #seen = { exported: 0, failed: 0 }

  constructor(context: ServiceContext) {
    this.#context = context
  }

  /** @returns the table, in which the listeners with `trace` record spans */
  extendTable({ tracing }: EffectiveDocument, table: RouteTable): RouteTable {
    if (tracing === undefined) {
      void this.stop()
      return table
    }
    const { workers } = this.#context.channels
    const queue = this.#active?.queue ?? allocateSpanQueue(workers, (this.#counters ??= new TraceCounters()))
    if (tracing !== this.#active?.tracing) {
      this.#plans = new WeakMap()
      this.#active = { tracing, queue }
      this.#update()
    }
    const perSecond = { new: tracing.maxNewTracesPerSecond ?? 1000, client: tracing.maxClientTracesPerSecond ?? 100 }
    const spans = { queue, perSecond }
    const listeners = table.listeners.map((plan) => {
      if (plan.filters.traceShare === undefined) return plan
      if (!this.#plans.has(plan)) this.#plans.set(plan, { ...plan, filters: { ...plan.filters, spans } })
      return this.#plans.get(plan)!
    })
    this.#traced = listeners.filter(({ filters }) => filters.traceShare !== undefined).map(({ name }) => name)
    return { ...table, listeners }
  }

  useCertificates(material: TlsMaterial): void {
    this.#material = material
    this.#update()
  }

  everySecond(): void {
    if (this.#active === undefined) return
    const { exportedTotal: exported, droppedTotal } = this.#counters!.report()
    const failed = droppedTotal['export-failed']
    if (exported > this.#seen.exported) this.#contact = { ...this.#contact, lastSuccessEpochMs: Date.now() }
    if (failed > this.#seen.failed && this.#failure !== undefined) this.#noteFailure(this.#failure.cause)
    this.#seen = { exported, failed }
  }

  dependencies(): Dependency[] {
    if (this.#active === undefined) return []
    const isFailing = this.#failure !== undefined && performance.now() - this.#failure.sinceMs >= toleratedMs
    const affects = () => ({ listeners: this.#traced })
    return [{ kind: 'tracing', name: 'collector', contact: { ...this.#contact, isFailing }, affects }]
  }

  #noteFailure(cause: string): void {
    this.#failure = { cause, sinceMs: this.#failure?.sinceMs ?? performance.now() }
    this.#contact = { ...this.#contact, lastFailure: { atEpochMs: Date.now(), cause } }
  }

  metrics(page: Page): void {
    if (this.#counters === undefined) return
    const { exportedTotal, droppedTotal, limitedTotal } = this.#counters.report()
    page.counter('haechi_trace_spans_exported_total', 'Spans that the collector has accepted.', exportedTotal)
    page.counter(
      'haechi_trace_spans_dropped_total',
      'Spans that were lost, by reason: queue-full, export-failed, or rejected by the collector.',
      Object.entries(droppedTotal).map(([reason, count]) => [{ reason }, count]),
    )
    page.counter(
      'haechi_trace_requests_limited_total',
      'Requests that were not recorded because of a limit per second, by the origin of their trace: new or client.',
      Object.entries(limitedTotal).map(([origin, count]) => [{ origin }, count]),
    )
  }

  #update(): void {
    if (this.#active === undefined) return
    const settings = this.#settingsOf(this.#active.tracing)
    if (this.#thread === undefined) this.#start({ queue: this.#active.queue, nodeId: this.#context.nodeId, settings })
    else this.#thread.post({ type: 'settings', settings })
  }

  #settingsOf({ endpoint, serviceName = 'haechi', headers = [], authority, certificate }: Tracing): CollectorSettings {
    let fault = ''
    const opened = headers.map(({ name, secret }): [string, string] => {
      const value = openPassword(secret, this.#context.sealer, 'trace-header')
      if (value === undefined) fault = `the secret of header ${name} was sealed by another cluster`
      return [name, value ?? '']
    })
    const ca = this.#material?.authorities.find(({ name }) => name === authority)
    const pair = this.#material?.keyPairs.find(({ name }) => name === certificate)
    if (authority !== undefined && ca === undefined) fault = `there is no authority ${authority} to verify with`
    if (certificate !== undefined && pair === undefined) fault = `there is no key pair ${certificate}`
    const tls = { ...(ca && { ca: ca.certificates }), ...(pair && { cert: pair.chain, key: pair.key }) }
    return { endpoint, serviceName, headers: Object.fromEntries(opened), tls, fault }
  }

  #start(workerData: ExporterData): void {
    const { log } = this.#context
    const thread: Thread<ToExporter, FromExporter> = new Thread(new URL('./export-thread.ts', import.meta.url), {
      workerData,
      name: 'trace-export',
      resourceLimits: { maxOldGenerationSizeMb: 128, maxYoungGenerationSizeMb: 16 },
      onMessage: ({ failure }) => {
        if (failure === '') this.#failure = undefined
        else this.#noteFailure(failure)
        if (failure === '') log('info', 'trace export works again')
        else log('warn', 'trace export fails', { cause: failure })
      },
      onError: (error) => log('error', 'trace export fails', { cause: error.message }),
      onExit: () => {
        if (this.#thread !== thread) return
        this.#thread = undefined
        this.#restart = setTimeout(() => this.#update(), restartMs).unref()
      },
    })
    this.#failure = undefined
    this.#thread = thread
  }

  /** Sends what is queued, without retries. */
  async stop(): Promise<void> {
    const thread = this.#thread
    this.#active = this.#thread = undefined
    clearTimeout(this.#restart)
    await thread?.finish({ type: 'stop' }, flushMs)
  }
}
