/** The shared memory between the workers, which record sampled requests, and the thread that exports their spans. */
import { allocateRing } from './line-ring.ts'

/** Times are milliseconds since the request arrived; -1: it did not happen. */
export type AttemptRecord = [
  spanId: string,
  member: string,
  address: string,
  port: number,
  secure: boolean,
  startMs: number,
  /** Equal to `startMs` for a pooled connection. */
  connectedMs: number,
  /** Of the member's response; 0: there was none. */
  status: number,
  grpcStatus: number,
  httpVersion: string,
  error: string,
]

/** One request, as a line of JSON in a ring. Times as in `AttemptRecord`; an empty text or status 0: there is none. */
export type RequestRecord = [
  context: [traceId: string, parentId: string, flags: number, state: string],
  place: [listener: string, route: string, pool: string, client: string, port: number, secure: boolean],
  request: [method: string, host: string, path: string, memberPath: string, httpVersion: string, userAgent: string],
  times: [arrivedEpochMs: number, queuedMs: number, respondedMs: number, endMs: number],
  /** `grpcStatus` is -1 unless it is a gRPC call. */
  outcome: [status: number, grpcStatus: number, error: string, bytesIn: number, bytesOut: number],
  attempts: AttemptRecord[],
]

export interface SpanQueue {
  /** A `LineRing` for each worker. */
  readonly rings: readonly SharedArrayBuffer[]
  /** `TraceCounters`. */
  readonly counters: SharedArrayBuffer
}

export function allocateSpanQueue(workers: number, counters: TraceCounters): SpanQueue {
  return { rings: Array.from({ length: workers }, allocateRing), counters: counters.buffer }
}

/** Totals of one node since its start. */
export interface TraceReport {
  readonly exportedTotal: number
  /** Spans, by reason. */
  readonly droppedTotal: Readonly<Record<'queue-full' | 'export-failed' | 'rejected', number>>
  /** Requests that a limit per second kept from being recorded, by who started the trace. */
  readonly limitedTotal: Readonly<Record<TraceOrigin, number>>
}

export type TraceOrigin = 'new' | 'client'

const Cell = { exported: 0, 'queue-full': 1, 'export-failed': 2, rejected: 3, new: 4, client: 5 } as const
/** Each holds a second in its upper bits, and the requests admitted in that second in its lower ones. */
const WindowCell = { new: 6, client: 7 } as const
const countBits = 20n

/** Counters and rate limits that all threads of a node share. */
export class TraceCounters {
  readonly buffer: SharedArrayBuffer
  readonly #cells: BigInt64Array

  constructor(buffer = new SharedArrayBuffer(64)) {
    this.buffer = buffer
    this.#cells = new BigInt64Array(buffer)
  }

  add(counter: keyof typeof Cell, count: number): void {
    Atomics.add(this.#cells, Cell[counter], BigInt(count))
  }

  /** Whether one more request may be recorded in this second. Counts those that may not. */
  admit(origin: TraceOrigin, perSecond: number, nowEpochMs: number): boolean {
    const second = BigInt(Math.floor(nowEpochMs / 1000))
    const empty = second << countBits
    for (;;) {
      const before = Atomics.load(this.#cells, WindowCell[origin])
      // Another worker may have read the clock a moment later. A larger difference means that the clock was set.
      const ahead = (before >> countBits) - second
      const next = (ahead === 0n || ahead === 1n ? before : empty) + 1n
      if (BigInt.asUintN(Number(countBits), next) > perSecond) break
      if (Atomics.compareExchange(this.#cells, WindowCell[origin], before, next) === before) return true
    }
    this.add(origin, 1)
    return false
  }

  report(): TraceReport {
    const read = (counter: keyof typeof Cell): number => Number(Atomics.load(this.#cells, Cell[counter]))
    return {
      exportedTotal: read('exported'),
      droppedTotal: {
        'queue-full': read('queue-full'),
        'export-failed': read('export-failed'),
        rejected: read('rejected'),
      },
      limitedTotal: { new: read('new'), client: read('client') },
    }
  }
}

/** How many spans the exporter makes of a record. */
export function spanCount([, , , [, queuedMs, respondedMs], , attempts]: RequestRecord): number {
  let count = 1 + (queuedMs < 0 ? 0 : 1) + (respondedMs < 0 ? 0 : 1)
  for (const [, , , , , startMs, connectedMs] of attempts) count += connectedMs === startMs ? 1 : 2
  return count
}

/** Where and how spans are sent. It has secrets in clear, and is never logged. */
export interface CollectorSettings {
  readonly endpoint: string
  readonly serviceName: string
  readonly headers: Readonly<Record<string, string>>
  /** PEM. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string }
  /** Why nothing can be sent, such as a missing certificate; otherwise empty. */
  readonly fault: string
}

export interface ExporterData {
  readonly queue: SpanQueue
  readonly nodeId: string
  readonly settings: CollectorSettings
}

export type ToExporter = { readonly type: 'settings'; readonly settings: CollectorSettings } | { readonly type: 'stop' }

/** From the exporter, when exports begin to fail and when they work again (empty). */
export type FromExporter = { readonly failure: string }
