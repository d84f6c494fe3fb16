/** Takes batches of records from the workers' rings and sends them to the collector, one batch at a time. */
import { isDeepStrictEqual } from 'node:util'
import { LineRing } from '../../../observe/rings/line-ring.ts'
import {
  TraceCounters,
  type CollectorSettings,
  type ExporterData,
  type RequestRecord,
} from '../../../observe/rings/span-queue.ts'
import { Collector } from './collector.ts'
import { sourceOf, spansOf, type Span } from './spans.ts'

/** Of records. Their spans stay well below the 4 MiB that receivers commonly accept. */
const batchBytes = 256 * 1024
/** No record is longer: it has 6 KiB of a client's bytes at most, each of which may take six, and the attempts. */
const maxRecordBytes = 64 * 1024

export interface ExportTiming {
  /** The pause after the rings were emptied. */
  readonly idleMs: number
  /** The wait before a retry doubles from the first to the longest. */
  readonly firstRetryMs: number
  readonly longestRetryMs: number
  /** A batch is dropped when its next retry would be later than this after its first request. */
  readonly giveUpMs: number
  readonly requestMs: number
}

const defaultTiming: ExportTiming = {
  idleMs: 500,
  firstRetryMs: 1000,
  longestRetryMs: 15_000,
  giveUpMs: 60_000,
  requestMs: 10_000,
}

export class Exporter {
  readonly #rings: LineRing[]
  readonly #counters: TraceCounters
  readonly #nodeId: string
  readonly #onState: (failure: string) => void
  readonly #timing: ExportTiming
  readonly #buffer = Buffer.allocUnsafeSlow(batchBytes)
  #collector: Collector
  #failing = false
  #stopping = false
  #wake: (() => void) | undefined

  /** @param onState called with the cause when exports begin to fail, and with an empty text when they work again */
  constructor({ queue, nodeId, settings }: ExporterData, onState: (failure: string) => void, timing = defaultTiming) {
    this.#rings = queue.rings.map((buffer) => new LineRing(buffer))
    this.#counters = new TraceCounters(queue.counters)
    this.#nodeId = nodeId
    this.#onState = onState
    this.#timing = timing
    this.#collector = new Collector(settings)
  }

  /** A batch that waits for a retry goes to the new collector at once. */
  configure(settings: CollectorSettings): void {
    if (isDeepStrictEqual(settings, this.#collector.settings)) return
    this.#collector.close()
    this.#collector = new Collector(settings)
    this.#wake?.()
  }

  /** Makes `run` send what is queued, without retries, and return. */
  stop(): void {
    this.#stopping = true
    this.#wake?.()
  }

  async run(): Promise<void> {
    for (;;) {
      const spans = this.#takeBatch()
      const isBehind = this.#rings.some((ring) => !ring.empty)
      if (spans.length > 0) await this.#export(spans)
      else if (this.#stopping) return this.#collector.close()
      if (!isBehind) await this.#sleep(this.#timing.idleMs)
    }
  }

  #takeBatch(): Span[] {
    let length = 0
    for (const ring of this.#rings)
      if (batchBytes - length >= maxRecordBytes) length += ring.read(this.#buffer.subarray(length))
    if (length === 0) return []
    // The rings take turns at being first, so that a busy worker cannot starve the others.
    this.#rings.push(this.#rings.shift()!)
    const source = sourceOf(this.#collector.settings.serviceName, this.#nodeId)
    const lines = this.#buffer.toString('utf8', 0, length - 1).split('\n')
    return lines.flatMap((line) => spansOf(JSON.parse(line) as RequestRecord, source))
  }

  /** Retries with exponential backoff and jitter, and not before the time that `Retry-After` asks for. */
  async #export(spans: Span[]): Promise<void> {
    const { firstRetryMs, longestRetryMs, giveUpMs, requestMs } = this.#timing
    const deadlineMs = performance.now() + giveUpMs
    for (let backoffMs = firstRetryMs; ; backoffMs = Math.min(2 * backoffMs, longestRetryMs)) {
      const result = await this.#collector.send(spans, requestMs)
      if (this.#failing === result.ok) this.#onState(result.ok ? '' : result.cause)
      this.#failing = !result.ok
      if (result.ok) {
        this.#counters.add('rejected', result.rejected)
        return this.#counters.add('exported', spans.length - result.rejected)
      }
      const waitMs = Math.max(result.retryAfterMs, backoffMs * (0.8 + 0.4 * Math.random()))
      if (!result.retryable || this.#stopping || performance.now() + waitMs > deadlineMs) {
        this.#counters.add('export-failed', spans.length)
        // The next batch must respect the throttling too.
        return this.#sleep(Math.min(result.retryAfterMs, giveUpMs))
      }
      await this.#sleep(waitMs)
    }
  }

  #sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, this.#stopping ? 0 : durationMs)
      this.#wake = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }
}
