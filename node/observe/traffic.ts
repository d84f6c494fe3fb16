/**
 * What the workers count by listener, route, pool and member: requests by status class, errors, bytes, and how long they took. Rows in memory
 * that all threads share, one writer each: every worker has a row for each of them, and the main thread sums the rows up. Rows
 * cost address space only until they are used.
 */
import { grpcCells, GrpcCounters, type GrpcResponses } from './grpc-counters.ts'
import { bucketCount, emptyHistogram, histogramStride, type Histogram } from './histogram.ts'
import type { TraceReport } from './span-queue.ts'

/** Places by kind. */
export interface TrafficSizes {
  /** The codes of failures, in the order of their numbers. */
  readonly codes: readonly string[]
  readonly listeners: number
  readonly routes: number
  readonly pools: number
  readonly members: number
}
export type TrafficKind = 'listeners' | 'routes' | 'pools' | 'members'

/** Fields of a row: counts by status class; bytes; server errors; two histograms, of the time to the first byte of an answer and of the whole; failures by code. */
const Field = {
  class1: 0,
  bytesIn: 5,
  bytesOut: 6,
  serverErrors: 7,
  firstByte: 8,
  duration: 8 + histogramStride,
  failures: 8 + 2 * histogramStride,
} as const

/** Running totals of a listener, route, pool or member on one node (since its child's start). */
export interface TrafficCounters {
  /** By status class that the client got: index 0 = 1xx … 4 = 5xx. */
  readonly responsesTotal: readonly [number, number, number, number, number]
  /** Requests and sessions that ended in an error (`docs/observability.md`), by its code; only those that came to pass. */
  readonly failuresTotal: Readonly<Record<string, number>>
  /** Requests and sessions that failed on the server side, each counted once. Absent: none. */
  readonly serverErrorsTotal?: number
  readonly bytesInTotal: number
  readonly bytesOutTotal: number
  /** From the request's head to the answer's head; http only. */
  readonly firstByte: Histogram
  /** From the request's head (or the connection) to the end. */
  readonly duration: Histogram
  /** Only of listeners and pools that have had gRPC calls. */
  readonly grpcResponsesTotal?: GrpcResponses
}

/** All of that on one node. `counters` may be read from shared memory at each access (`Traffic.lazy`). */
export interface TrafficReport {
  readonly listeners: readonly { readonly listener: string; readonly counters: TrafficCounters }[]
  readonly routes: readonly { readonly listener: string; readonly route: string; readonly counters: TrafficCounters }[]
  /** `waiting`: requests in the queue of the pool now. */
  readonly pools: readonly { readonly pool: string; readonly waiting: number; readonly counters: TrafficCounters }[]
  readonly members: readonly { readonly pool: string; readonly member: string; readonly counters: TrafficCounters }[]
  /** Lines of the access log that were dropped because the disk was slower than the traffic. */
  readonly logLinesDroppedTotal: number
  /** Only once `tracing` has been configured. */
  readonly tracing?: TraceReport | undefined
}

const noTraffic: TrafficCounters = {
  responsesTotal: [0, 0, 0, 0, 0],
  failuresTotal: {},
  bytesInTotal: 0,
  bytesOutTotal: 0,
  firstByte: emptyHistogram,
  duration: emptyHistogram,
}

export function allocateTraffic(workers: number, sizes: TrafficSizes): SharedArrayBuffer {
  return new SharedArrayBuffer(8 * workers * (rowsOf(sizes) * strideOf(sizes) + grpcCells(sizes)))
}

function hasGrpc(kind: TrafficKind): kind is 'listeners' | 'pools' {
  return kind === 'listeners' || kind === 'pools'
}

function strideOf(sizes: TrafficSizes): number {
  return Field.failures + sizes.codes.length
}

function rowsOf(sizes: TrafficSizes): number {
  return sizes.listeners + sizes.routes + sizes.pools + sizes.members
}

export class Traffic {
  /** Its rows follow those of all workers in the same buffer. */
  readonly grpc: GrpcCounters
  readonly #rows: Float64Array
  readonly #stride: number
  readonly #codes: readonly string[]
  readonly #workers: number
  readonly #perWorker: number
  readonly #own: number
  readonly #first: Readonly<Record<TrafficKind, number>>
  /** Main thread: what a place had counted for an earlier name. */
  readonly #base = new Map<number, Float64Array>()
  /** The result of `#sums`, valid until its next call. */
  readonly #scratch: Float64Array

  /** `worker`: whose rows `add` writes. */
  constructor(buffer: SharedArrayBuffer, sizes: TrafficSizes, worker: number) {
    this.#stride = strideOf(sizes)
    this.#scratch = new Float64Array(this.#stride)
    this.#codes = sizes.codes
    this.#perWorker = rowsOf(sizes) * this.#stride
    this.#workers = buffer.byteLength / 8 / (this.#perWorker + grpcCells(sizes))
    this.#rows = new Float64Array(buffer, 0, this.#workers * this.#perWorker)
    this.grpc = new GrpcCounters(new Float64Array(buffer, this.#rows.byteLength), sizes, worker)
    this.#own = worker * this.#perWorker
    const { listeners, routes, pools } = sizes
    this.#first = { listeners: 0, routes: listeners, pools: listeners + routes, members: listeners + routes + pools }
  }

  /** Where a place's row begins, to be given to `add`. */
  row(kind: TrafficKind, slot: number): number {
    return this.#own + (this.#first[kind] + slot) * this.#stride
  }

  /**
   * Counts one request or session.
   * @param status 0: the client got none
   * @param failure number of the code of its failure; -1: none
   * @param firstByteMs negative: there was no answer
   */
  add(
    row: number,
    status: number,
    failure: number,
    bytesIn: number,
    bytesOut: number,
    firstByteMs: number,
    firstByteBucket: number,
    totalMs: number,
    totalBucket: number,
  ): void {
    const rows = this.#rows
    if (status >= 100) rows[row + statusClass(status)]! += 1
    if (failure >= 0) rows[row + Field.failures + failure]! += 1
    rows[row + Field.bytesIn]! += bytesIn
    rows[row + Field.bytesOut]! += bytesOut
    if (firstByteMs >= 0) {
      const first = row + Field.firstByte
      rows[first + firstByteBucket]! += 1
      rows[first + bucketCount]! += firstByteMs
    }
    const whole = row + Field.duration
    rows[whole + totalBucket]! += 1
    rows[whole + bucketCount]! += totalMs
  }

  /** Counts the request that was just given to `add` as a server error. */
  addServerError(row: number): void {
    this.#rows[row + Field.serverErrors]! += 1
  }

  read(kind: TrafficKind, slot: number): TrafficCounters {
    const sums = this.#sums(kind, slot)
    const base = this.#base.get(this.#first[kind] + slot)
    if (base !== undefined) for (let i = 0; i < sums.length; i++) sums[i]! -= base[i]!
    const counters = isZero(sums) ? noTraffic : this.#countersOf(sums)
    const grpcResponsesTotal = hasGrpc(kind) ? this.grpc.read(kind, slot) : undefined
    return grpcResponsesTotal === undefined ? counters : { ...counters, grpcResponsesTotal }
  }

  /** `fields`, with a `counters` property that calls `read` at each access. */
  lazy<Fields extends object>(
    kind: TrafficKind,
    slot: number,
    fields: Fields,
  ): Fields & { readonly counters: TrafficCounters } {
    return Object.assign(new LazyRow(this, kind, slot), fields)
  }

  #countersOf(sums: Float64Array): TrafficCounters {
    const failuresTotal: Record<string, number> = {}
    for (let i = 0; i < this.#codes.length; i++) {
      const count = sums[Field.failures + i]!
      if (count > 0) failuresTotal[this.#codes[i]!] = count
    }
    const counters: TrafficCounters = {
      responsesTotal: numbersAt(sums, Field.class1, 5) as unknown as TrafficCounters['responsesTotal'],
      failuresTotal,
      bytesInTotal: sums[Field.bytesIn]!,
      bytesOutTotal: sums[Field.bytesOut]!,
      firstByte: histogramAt(sums, Field.firstByte),
      duration: histogramAt(sums, Field.duration),
    }
    const serverErrorsTotal = sums[Field.serverErrors]!
    return serverErrorsTotal === 0 ? counters : { ...counters, serverErrorsTotal }
  }

  /** Requests and sessions of a place, and those of them that failed: a few numbers, where `read` makes whole histograms. */
  taken(kind: TrafficKind, slot: number): { readonly requests: number; readonly failures: number } {
    const place = this.#first[kind] + slot
    return {
      requests: this.#sum(place, Field.duration, bucketCount),
      failures: this.#sum(place, Field.failures, this.#codes.length),
    }
  }

  serverErrors(kind: TrafficKind, slot: number): number {
    return this.#sum(this.#first[kind] + slot, Field.serverErrors, 1)
  }

  /** The sum of `count` adjacent fields over all workers. */
  #sum(place: number, from: number, count: number): number {
    const base = this.#base.get(place)
    const rows = this.#rows
    let total = 0
    for (let at = place * this.#stride + from; at < rows.length; at += this.#perWorker)
      for (let i = 0; i < count; i++) total += rows[at + i]!
    if (base !== undefined) for (let i = 0; i < count; i++) total -= base[from + i]!
    return total
  }

  /** Totals of this place begin at zero again: it has another name now. The rows stay as they are, as each has one writer. */
  renew(kind: TrafficKind, slot: number): void {
    const sums = this.#sums(kind, slot)
    if (!isZero(sums)) this.#base.set(this.#first[kind] + slot, sums.slice())
    if (hasGrpc(kind)) this.grpc.renew(kind, slot)
  }

  #sums(kind: TrafficKind, slot: number): Float64Array {
    const stride = this.#stride
    const sums = this.#scratch.fill(0)
    const first = (this.#first[kind] + slot) * stride
    for (let worker = 0; worker < this.#workers; worker++) {
      const at = worker * this.#perWorker + first
      for (let i = 0; i < stride; i++) sums[i]! += this.#rows[at + i]!
    }
    return sums
  }
}

class LazyRow {
  readonly #traffic: Traffic
  readonly #kind: TrafficKind
  readonly #slot: number

  constructor(traffic: Traffic, kind: TrafficKind, slot: number) {
    this.#traffic = traffic
    this.#kind = kind
    this.#slot = slot
  }

  get counters(): TrafficCounters {
    return this.#traffic.read(this.#kind, this.#slot)
  }
}

function isZero(sums: Float64Array): boolean {
  for (let i = 0; i < sums.length; i++) if (sums[i] !== 0) return false
  return true
}

/** Several times faster than `Array.from` of a subarray. */
function numbersAt(sums: Float64Array, at: number, count: number): number[] {
  const numbers = Array<number>(count)
  for (let i = 0; i < count; i++) numbers[i] = sums[at + i]!
  return numbers
}

function histogramAt(sums: Float64Array, at: number): Histogram {
  return { counts: numbersAt(sums, at, bucketCount), sumMs: sums[at + bucketCount]! }
}

/** 0 for 1xx up to 4 for 5xx. A status above 599 counts as a server error (RFC 9110 §15). */
export function statusClass(status: number): number {
  return status < 500 ? ((status / 100) | 0) - 1 : 4
}
