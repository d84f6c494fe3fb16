/**
 * Records each finished request and session: counts and histograms by listener, route, pool and member, and an
 * access-log line if enabled. There is one object per listener and table, and one for each route with a log of its own.
 */
import {
  AccessLines,
  maxLineBytes,
  type AccessRecord,
  type RefusedHandshake,
} from '../../../observe/access-log/access-line.ts'
import { bucketOf } from '../../../observe/traffic/histogram.ts'
import { LineRing, type LogRings } from '../../../observe/rings/line-ring.ts'
import type { Traffic } from '../../../observe/traffic/traffic.ts'
import { ascii } from '../http/message/bytes.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import type { LogPlan } from '../route/filter-plan.ts'
import type { ListenerPlan } from '../route/table.ts'
import { errorCodes, type ErrorCode } from '../shared/error-codes.ts'
import type { Shared } from '../shared/memory.ts'
import type { ConnectionFacts } from '../transport/transport.ts'
import { HandshakeLog } from './handshake-log.ts'
import type { FieldValues, LogFields } from './log-fields.ts'
import type { ExchangeNote } from './request-note.ts'
import { HaproxyFacts } from './haproxy-fields.ts'
import { RandomWords } from './random-words.ts'
import { RequestTap } from './request-tap.ts'
import { isRedirectOrRefusal, isServerError } from './server-error.ts'

/** Reused for the traffic rows that one request counts in: listener, route, pool and member. */
const rows = [0, 0, 0, 0]

/** A finished request or session. Times are this worker's `performance.now()` in ms; 0: stage not reached. */
export interface Finished {
  /** Index into the listener plan's `routes`, -1: none. */
  readonly route: number
  readonly pool: PoolRuntime | undefined
  /** Index into the pool's members; -1: none. */
  readonly member: number
  readonly status: number
  /** For a gRPC call: its status, from the member or from Haechi; -1: it is no such call. */
  readonly grpcStatus: number
  readonly arrivedMs: number
  /** A member was chosen, after the queue. */
  readonly chosenMs: number
  readonly connectedMs: number
  readonly answeredMs: number
  readonly bytesIn: number
  readonly bytesOut: number
  readonly retries: number
  /** How many were in the pool's queue when it joined; -1 or left out: it was not queued. */
  readonly queuedBehind?: number | undefined
  /** The request's part of the access-log record; undefined for sessions. */
  readonly note: ExchangeNote | undefined
  /** A drill, a monitor or a test request has sent it. */
  readonly isProbe?: boolean | undefined
  /** The reference id of a refusal. */
  readonly reference?: Uint8Array | undefined
  /** The SNI of a TLS passthrough connection. */
  readonly serverName?: string
  /** The further fields of a session; a request has them in its `note`. */
  readonly fields?: FieldValues | undefined
}

/** Collects the log and counter data of a TCP or UDP session. */
export class SessionFacts implements Finished {
  readonly route: number
  pool: PoolRuntime | undefined
  member = -1
  readonly status = 0
  readonly grpcStatus = -1
  readonly arrivedMs: number
  chosenMs = 0
  connectedMs = 0
  readonly answeredMs = 0
  bytesIn = 0
  bytesOut = 0
  retries = 0
  queuedBehind = -1
  readonly note = undefined
  /** Why it ended; empty for a normal close. */
  code: ErrorCode | '' = ''
  readonly serverName: string
  fields: FieldValues | undefined = undefined
  readonly #observer: Observer

  /** `route`, `serverName`: of a TLS passthrough connection. */
  constructor(
    pool: PoolRuntime | undefined,
    observer: Observer,
    route = -1,
    serverName = '',
    arrivedMs = performance.now(),
  ) {
    this.pool = pool
    this.#observer = observer
    this.route = route
    this.serverName = serverName
    this.arrivedMs = arrivedMs
  }

  /** Call while the connection is open, because a closed one has no endpoints. */
  readFields(connection: ConnectionFacts, address: Uint8Array): void {
    this.fields = this.#observer.fields?.read(undefined, { connection, address, secure: connection.tls !== undefined })
  }

  /** A member was chosen. */
  chosen(pool: PoolRuntime, member: number): void {
    if (this.member >= 0) this.retries++
    this.pool = pool
    this.member = member
    this.chosenMs = performance.now()
  }

  /** The session is over; called once. */
  finish(connection: ConnectionFacts | undefined, client: Uint8Array): void {
    this.#observer.finished(this, this.code, connection, client, performance.now())
  }
}

const batchBytes = 32 * 1024

/** Batches one worker's log lines for one ring buffer. */
class LogSink {
  readonly #lines = new AccessLines(Buffer.allocUnsafeSlow(batchBytes + maxLineBytes))
  readonly #ring: LineRing
  readonly #copy: LineRing

  constructor(buffer: SharedArrayBuffer, copy: SharedArrayBuffer) {
    this.#ring = new LineRing(buffer)
    this.#copy = new LineRing(copy)
  }
  /** The buffer for the next line, with enough room for it. */
  get lines(): AccessLines {
    if (!this.#lines.room) this.flush()
    return this.#lines
  }
  flush(): void {
    if (this.#lines.length === 0) return
    this.#ring.write(this.#lines.buffer, this.#lines.length, this.#lines.lines)
    if (this.#copy.isWanted) this.#copy.write(this.#lines.buffer, this.#lines.length, this.#lines.lines)
    this.#lines.clear()
  }
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] }

const none = new Uint8Array(0)

/** What the observers of a worker share. */
export class ObserverWorker {
  readonly traffic: Traffic
  readonly random: RandomWords
  readonly tap: RequestTap
  readonly haproxy: HaproxyFacts
  readonly handshakes = new HandshakeLog()
  /** The wall clock (ms since the epoch) when `performance.now()` was zero. It follows clock changes. */
  epochMs = Date.now() - performance.now()
  /** Sinks by destination, made when the first listener wants one. */
  readonly #rings: LogRings
  #file: LogSink | undefined
  #stdout: LogSink | undefined
  readonly record: Mutable<AccessRecord> = {
    atEpochMs: 0,
    protocol: '',
    listener: none,
    client: none,
    route: none,
    pool: none,
    member: none,
    note: undefined,
    status: 0,
    grpcStatus: -1,
    bytesIn: 0,
    bytesOut: 0,
    queueMs: 0,
    connectMs: 0,
    firstByteMs: -1,
    totalMs: 0,
    error: '',
    reference: undefined,
    retries: 0,
    tlsVersion: '',
    sni: '',
    haproxy: undefined,
    fields: undefined,
  }

  constructor(shared: Shared, seed: readonly [number, number, number, number]) {
    this.traffic = shared.traffic
    this.#rings = shared.logRings
    this.record.haproxy = this.haproxy = new HaproxyFacts(shared)
    this.random = new RandomWords(seed)
    this.tap = new RequestTap(this.random)
  }

  sink(destination: 'file' | 'stdout'): LogSink {
    if (destination === 'file') return (this.#file ??= new LogSink(this.#rings.file, this.#rings.copy))
    return (this.#stdout ??= new LogSink(this.#rings.stdout, this.#rings.copy))
  }

  /** Hands over what has been gathered: at every sweep, and with `Infinity` at the end. */
  flush(nowMs: number): void {
    this.epochMs = Date.now() - performance.now()
    this.handshakes.sweep(nowMs)
    this.#file?.flush()
    this.#stdout?.flush()
  }
}

/** What the observers of one listener share. */
interface Listening {
  readonly plan: ListenerPlan
  readonly worker: ObserverWorker
  readonly fieldsOf: (log: LogPlan | undefined) => LogFields | undefined
  /** Filled as routes are logged. */
  readonly routeNames: (Uint8Array | undefined)[]
  readonly routeRows: readonly number[]
  /** Names of pools and their members, as bytes. */
  readonly names: WeakMap<object, Uint8Array>
  readonly byLog: Map<LogPlan | undefined, Observer>
}

export class Observer {
  /** Undefined: the log is off. */
  readonly log: LogPlan | undefined
  /** Whether each request head must be copied into an access-log record (`note`). */
  readonly notes: boolean
  /** Undefined: the access log has no further fields. */
  readonly fields: LogFields | undefined
  readonly #worker: ObserverWorker
  readonly #plan: ListenerPlan
  readonly #name: Uint8Array
  readonly #row: number
  readonly #routeRows: readonly number[]
  readonly #listening: Listening

  /** The observer with the listener's own log. */
  static of(plan: ListenerPlan, worker: ObserverWorker, fieldsOf: Listening['fieldsOf']): Observer {
    worker.haproxy.listenerSlots = Math.max(worker.haproxy.listenerSlots, plan.slot + 1)
    const routeNames = plan.routes.map(() => undefined)
    const routeRows = plan.routes.map((route) => worker.traffic.row('routes', route.slot))
    const listening: Listening = {
      plan,
      worker,
      fieldsOf,
      routeNames,
      routeRows,
      names: new WeakMap(),
      byLog: new Map(),
    }
    return new Observer(listening, plan.filters.accessLog)
  }

  private constructor(listening: Listening, log: LogPlan | undefined) {
    const { plan, worker } = listening
    this.log = log
    this.notes = log !== undefined || plan.filters.requestId?.respond === true
    this.fields = listening.fieldsOf(log)
    this.#worker = worker
    this.#plan = plan
    this.#name = ascii(plan.name)
    this.#row = worker.traffic.row('listeners', plan.slot)
    this.#routeRows = listening.routeRows
    this.#listening = listening
    listening.byLog.set(log, this)
  }

  /** The observer that counts in the same rows, with another log. */
  withLog(log: LogPlan | undefined): Observer {
    return this.#listening.byLog.get(log) ?? new Observer(this.#listening, log)
  }

  /** The observer of a route's requests. @param route undefined: the listener's default */
  ofRoute(route: { readonly name: string } | undefined): Observer {
    const { routeLogs } = this.#plan.filters
    return route !== undefined && routeLogs?.has(route.name) ? this.withLog(routeLogs.get(route.name)) : this
  }

  /** Whether this request is among those that are logged. */
  sampled(): boolean {
    const share = this.log?.share ?? 0
    return share >= 1 || (share > 0 && this.#worker.random.next() < share * 0x1_0000_0000)
  }

  /**
   * Counts a request or session that is over; called exactly once for each.
   * @param code '' when all went well
   * @param endMs now, on the clock of its other times
   */
  finished(
    what: Finished,
    code: ErrorCode | '',
    connection: ConnectionFacts | undefined,
    client: Uint8Array,
    endMs: number,
  ): void {
    const { traffic } = this.#worker
    const totalMs = Math.max(0, endMs - what.arrivedMs)
    const firstByteMs = what.answeredMs > 0 ? Math.max(0, what.answeredMs - what.arrivedMs) : -1
    const totalBucket = bucketOf(totalMs)
    const firstByteBucket = firstByteMs < 0 ? 0 : bucketOf(firstByteMs)
    const failure = code === '' ? -1 : errorCodes.indexOf(code)
    const { status, bytesIn, bytesOut, route, pool, member } = what
    this.#worker.tap.finished(this.#plan, what, code, client, totalMs)
    let count = 0
    rows[count++] = this.#row
    if (route >= 0 && route < this.#routeRows.length) rows[count++] = this.#routeRows[route]!
    // Listeners and routes count only clients. A pool and its member have done the work of a probe too.
    if (what.isProbe === true) while (count > 0) traffic.addLeftOut(rows[--count]!, 'probes')
    if (pool !== undefined) {
      rows[count++] = traffic.row('pools', pool.plan.slot)
      if (member >= 0) rows[count++] = traffic.row('members', pool.plan.members[member]!.slot)
    }
    for (let i = 0; i < count; i++)
      traffic.add(rows[i]!, status, failure, bytesIn, bytesOut, firstByteMs, firstByteBucket, totalMs, totalBucket)
    if (isServerError(status, what.grpcStatus, code)) this.#countServerError(what, count, failure, endMs)
    else if (isRedirectOrRefusal(status, code, firstByteMs >= 0))
      for (let i = 0; i < count; i++) traffic.addRedirectOrRefusal(rows[i]!)
    else if (firstByteMs < 0 && status >= 200)
      for (let i = 0; i < count; i++) traffic.addLeftOut(rows[i]!, 'localReplies')
    if (what.grpcStatus >= 0) {
      traffic.grpc.add('listeners', this.#plan.slot, what.grpcStatus)
      if (pool !== undefined) traffic.grpc.add('pools', pool.plan.slot, what.grpcStatus)
    }
    const { log } = this
    if (log === undefined) return
    if (failure < 0 && !(what.note === undefined ? this.sampled() : what.note.sampled)) return
    this.#write(log, what, code, connection, client, firstByteMs, totalMs, endMs)
  }

  /** Logs a failure of a connection, without counting a request. */
  logConnection(code: ErrorCode, connection: ConnectionFacts, client: Uint8Array): void {
    if (this.log !== undefined)
      this.#write(this.log, new SessionFacts(undefined, this), code, connection, client, -1, 0, performance.now())
  }

  /** Logs a refused TLS handshake, within the limits of `HandshakeLog`. @param nowMs the worker's coarse clock */
  logHandshake(line: RefusedHandshake, nowMs: number): void {
    if (this.log !== undefined) this.#worker.handshakes.add(this.#plan.name, this, line, nowMs)
  }

  writeHandshake(line: RefusedHandshake): void {
    const { format, destination } = this.log!
    const atEpochMs = performance.now() + this.#worker.epochMs
    this.#worker.sink(destination).lines.addHandshake(format, atEpochMs, this.#name, line)
  }

  #write(
    accessLog: LogPlan,
    what: Finished,
    code: ErrorCode | '',
    connection: ConnectionFacts | undefined,
    client: Uint8Array,
    firstByteMs: number,
    totalMs: number,
    endMs: number,
  ): void {
    const { record } = this.#worker
    const { protocol } = this.#plan
    record.atEpochMs = endMs + this.#worker.epochMs
    record.protocol = protocol
    record.listener = this.#name
    record.client = client
    const route = what.route < 0 ? undefined : this.#plan.routes[what.route]
    record.route = route === undefined ? none : (this.#listening.routeNames[what.route] ??= ascii(route.name))
    record.pool = this.#nameOf(what.pool?.plan)
    record.member = this.#nameOf(what.member < 0 ? undefined : what.pool?.plan.members[what.member])
    record.note = what.note
    record.status = what.status
    record.grpcStatus = what.grpcStatus
    record.bytesIn = what.bytesIn
    record.bytesOut = what.bytesOut
    record.queueMs = what.chosenMs > 0 ? what.chosenMs - what.arrivedMs : 0
    record.connectMs = what.connectedMs > 0 && what.chosenMs > 0 ? what.connectedMs - what.chosenMs : 0
    record.firstByteMs = firstByteMs
    record.totalMs = totalMs
    record.error = code
    record.reference = what.reference
    record.retries = what.retries
    const tls = connection?.tls
    record.tlsVersion = tls?.version ?? ''
    record.sni = tls?.serverName ?? what.serverName ?? ''
    record.fields = this.fields && (what.note?.fields ?? what.fields)?.list()
    if (accessLog.format === 'haproxy') {
      const { haproxy } = this.#worker
      haproxy.clientPort = connection?.endpoints.sourcePort ?? 0
      haproxy.setTimers(what, code, totalMs)
      haproxy.setState(what, code, protocol === 'http')
      haproxy.setCounters(what, this.#plan.slot)
    }
    this.#worker.sink(accessLog.destination).lines.add(accessLog.format, record)
  }

  /** @param count of `rows` */
  #countServerError({ pool, member, status }: Finished, count: number, failure: number, endMs: number): void {
    const { traffic, epochMs } = this.#worker
    if (pool !== undefined && member >= 0) traffic.setLastError(rows[count - 1]!, status, failure, endMs + epochMs)
    for (let i = 0; i < count; i++) traffic.addServerError(rows[i]!)
  }

  #nameOf(plan: { readonly name: string } | undefined): Uint8Array {
    if (plan === undefined) return none
    const { names } = this.#listening
    let name = names.get(plan)
    if (name === undefined) names.set(plan, (name = ascii(plan.name)))
    return name
  }
}
