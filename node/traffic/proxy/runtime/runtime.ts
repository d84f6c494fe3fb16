/**
 * The state of one worker: the active listeners; the transport; shared memory; the coarse clock; and the list of
 * everything that has a deadline.
 */
import { wordBuffer } from '../../../base/bytes/words.ts'
import type { Message } from '../../../../messages/message.ts'
import { GeoAccess } from '../geo/access.ts'
import { Locator, type GeoChannel } from '../geo/locator.ts'
import { Backlog } from './backlog.ts'
import { Admission, type AdmissionContext } from './admission.ts'
import { alpnChallengeResponses, HttpChallengeResponses } from './challenge-responses.ts'
import type { Challenges } from './challenges.ts'
import { WorkerChannels } from './channels.ts'
import { ClusterRates } from './cluster-rates.ts'
import { WorkQueue, WorkScheduler } from './work-queue.ts'
import { mapSourceOf } from '../maps/source.ts'
import { WindowBudget } from '../shared/window-budget.ts'
import { LoopLag } from './loop-lag.ts'
import { mapsOf } from './maps.ts'
import { MemoryPressure } from './memory-pressure.ts'
import { SlowReaders } from './slow-readers.ts'
import { OpenConnections } from './open-connections.ts'
import { Refusals } from './refusals.ts'
import { sharedClockMs } from '../shared/clock.ts'
import { Observer, ObserverWorker } from '../telemetry/observer.ts'
import { probeMark } from '../../../state/sessions/keys.ts'
import { ascii } from '../http/message/bytes.ts'
import { ErrorPages } from '../http/message/errors.ts'
import { FailureLog } from '../telemetry/failure-log.ts'
import { LogFields } from '../telemetry/log-fields.ts'
import { RequestScope } from '../route/request-scope.ts'
import { ReplayTap, type ReplayChannel } from '../telemetry/replay-tap.ts'
import { Head } from '../http/message/head.ts'
import { IdleConnections } from '../pool/idle-connections.ts'
import type { PoolSet } from '../pool/pool-set.ts'
import { Queues } from '../pool/queue.ts'
import { LinkedList } from '../shared/linked-list.ts'
import { Matcher, noRoute, RuleCache } from '../route/matcher.ts'
import { ConnectionMatcher, undecided, type RoutedConnection } from '../route/connection-matcher.ts'
import { ServerNames } from '../route/server-names.ts'
import type { RoutePlan } from '../route/plan.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import { PoolUsage } from './pool-usage.ts'
import { Split } from './split.ts'
import type { ListenerPlan, MemberPlan } from '../route/table.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { Shared } from '../shared/memory.ts'
import type { UncoveredChannel } from '../tls/uncovered-clients.ts'
import { TlsContexts } from '../tls/contexts.ts'
import type { ClientTls, Connection, ConnectionFacts, ServerTls, Transport } from '../transport/transport.ts'
import { livePoolHealth } from './pool-health.ts'
import { RequestRules } from '../rules/request-rules.ts'
import { SiteMatcher } from '../route/site-matcher.ts'
import type { SiteIndex } from '../../../config/sites/site-index.ts'
import { Destinations } from './destinations.ts'

/** Largest piece that is copied and written at once: a read of the transport and a head. */
export const scratchBytes = 64 * 1024 + 70 * 1024

/** Deadlines are checked this often; a timeout is late by at most this, unless thousands are due at once. */
export const sweepEveryMs = 100
/**
 * Closing a connection takes about 50 µs. Thousands that time out together are closed in turns of this length with
 * pauses between them, so that other work waits for one turn at most.
 */
export const sweepTurnMs = 0.2
export const sweepPauseMs = 1

const noAddress = new Uint8Array(0)

/** Something with a deadline. */
export interface Timed {
  /** Called at every sweep with the coarse clock. */
  sweep(nowMs: number): void
}

/** An active listener. The object stays while the listener does; `plan` and `matcher` follow the newest table. */
export class ListenerRuntime {
  plan: ListenerPlan
  /** The revision of the table that `plan` came with. */
  revision: number
  matcher: Matcher
  rules: RequestRules
  /** Undefined: the table has no sites. */
  sites: SiteMatcher | undefined
  /** For passthrough routes that test nothing but the server name. */
  serverNames: ServerNames | undefined
  pools: PoolSet
  /** Access lists and limits, and what is counted and logged; they follow the table too. */
  admission: Admission
  observer: Observer
  errorPages: ErrorPages
  readonly #runtime: Runtime
  #connectionMatcher: ConnectionMatcher | undefined
  #splits: WeakMap<RoutePlan, Split> | undefined
  /** For new handshakes; undefined: the plan has none, or it could not be prepared. */
  tls: ServerTls | undefined
  /** Why the TLS of the newest plan could not be applied. The previous settings stay. */
  tlsError: Message | undefined
  /** Absent if the listener has never had TLS. */
  handshakes: WorkQueue | undefined
  /** Absent until one of its requests has to wait for the worker. */
  requests: WorkQueue | undefined
  /** The UDP port on which this worker serves HTTP/3 for it now; 0: none. */
  http3Port = 0
  /** The listener was removed, and its connections drain. */
  closing = false
  /** Set while open connections may be ones that a change has shut out (`listener/recheck.ts`). */
  recheck: { refusalOf(connection: ConnectionFacts): ErrorCode | '' } | undefined = undefined
  /** Its upgraded HTTP requests. */
  readonly tunnels = new LinkedList<{ recheck(): void }>()
  /** Called after each `update`. */
  onUpdate: (() => void) | undefined

  constructor(plan: ListenerPlan, pools: PoolSet, runtime: Runtime) {
    this.#runtime = runtime
    this.revision = runtime.revision
    this.admission = runtime.admissionOf(plan)
    this.observer = runtime.observerOf(plan)
    this.errorPages = new ErrorPages(plan.errorPages)
    this.plan = plan
    this.pools = pools
    this.matcher = new Matcher(plan, ascii, runtime.locator, runtime.rules)
    this.matcher.scope.maps = runtime.maps
    this.rules = new RequestRules(plan, this.matcher)
    this.matcher.poolHealth = livePoolHealth(pools, runtime.shared)
    this.serverNames = serverNamesOf(plan)
    this.#matchSites()
    this.#prepareTls()
  }

  update(plan: ListenerPlan, pools: PoolSet): void {
    this.revision = this.#runtime.revision
    if (plan !== this.plan) {
      this.admission = this.#runtime.admissionOf(plan)
      this.observer = this.#runtime.observerOf(plan)
      this.errorPages = new ErrorPages(plan.errorPages)
      this.plan = plan
      this.matcher = new Matcher(plan, ascii, this.#runtime.locator, this.#runtime.rules)
      this.matcher.scope.maps = this.#runtime.maps
      this.rules = new RequestRules(plan, this.matcher)
      this.serverNames = serverNamesOf(plan)
      this.#connectionMatcher = undefined
      this.sites = undefined
    }
    this.#matchSites()
    this.usePools(pools)
    this.#prepareTls()
  }

  /** Takes the worker's newest sites and keeps the plan. */
  followSites(): void {
    if (this.#matchSites()) this.onUpdate?.()
  }

  /** @returns whether `sites` was replaced */
  #matchSites(): boolean {
    const index = this.plan.protocol === 'http' ? this.#runtime.sites : undefined
    this.rules.keepsArrival = index?.hasConditions === true
    if (index === this.sites?.index) return false
    this.sites = index && new SiteMatcher(this.plan, index)
    return true
  }

  /** The route of a tcp connection. Without a client: of a udp listener, which has at most one. */
  connectionRoute(client?: RoutedConnection): number {
    const { routes } = this.plan
    if (routes.length === 0) return noRoute
    return client === undefined
      ? 0
      : (this.#connectionMatcher ??= new ConnectionMatcher(routes)).find(client, this.matcher.poolHealth)
  }

  /** The split of a route for connections or UDP sessions; undefined: it has no weighted pools. */
  splitOf(route: number): Split | undefined {
    const plan = route < 0 ? undefined : this.plan.routes[route]!
    if (plan === undefined || plan.pools.length === 0) return undefined
    let split = (this.#splits ??= new WeakMap()).get(plan)
    if (split?.isCurrent(this.pools) !== true)
      this.#splits.set(plan, (split = new Split(plan, this.pools, this.#runtime)))
    return split
  }

  /**
   * The pool for a new connection or UDP session. For a new client, each call takes a turn of a split.
   * @param address of the client, as text
   */
  choosePool(route: number, address: Uint8Array | string): PoolRuntime | undefined {
    if (route === undecided) return undefined
    const split = this.splitOf(route)
    if (split === undefined) return this.pools.get(route === noRoute ? this.plan.pool : this.plan.routes[route]!.pool)
    return split.choose(typeof address !== 'string' ? address : split.isSticky ? ascii(address) : noAddress)
  }

  /** Replaces the pools and keeps the plan. */
  usePools(pools: PoolSet): void {
    this.pools = pools
    this.matcher.poolHealth = livePoolHealth(pools, this.#runtime.shared)
    this.onUpdate?.()
  }

  #prepareTls(): void {
    const { tls, name } = this.plan
    if (tls !== undefined) (this.handshakes ??= new WorkQueue(this.#runtime.handshakes)).limit = tls.maxHandshakes
    const prepared = tls === undefined ? undefined : this.#runtime.tls.forListener(tls, name)
    this.tlsError = prepared === undefined || prepared.ok ? undefined : prepared.error
    if (prepared === undefined || prepared.ok) this.tls = prepared?.tls
  }
}

function serverNamesOf({ protocol, routes }: ListenerPlan): ServerNames | undefined {
  if (routes.some(({ alpn, notTls }) => (alpn ?? notTls) !== undefined)) return undefined
  return protocol === 'tls-passthrough' || routes.some((route) => route.passthrough)
    ? new ServerNames(routes)
    : undefined
}

export class Runtime {
  readonly transport: Transport
  readonly shared: Shared
  readonly #via3: Buffer
  readonly #via2: Buffer
  readonly #via11: Buffer
  readonly #via10: Buffer
  /** Coarse: milliseconds, moved on by every sweep. */
  nowMs: number
  readonly windows = new WindowBudget()
  readonly lag = new LoopLag()
  /** The revision of the newest table. */
  revision = 0
  /** The sites of the newest table; undefined: it has none. */
  sites: SiteIndex | undefined = undefined
  /** Follows the listeners of the newest table. */
  poolUsage: PoolUsage = new PoolUsage([])
  readonly timed = new LinkedList<Timed>()
  readonly tls = new TlsContexts(undefined, this.timed)
  readonly rules = new RuleCache()
  readonly channels = new WorkerChannels()
  readonly maps = mapSourceOf(mapsOf(this.channels))
  readonly clusterRates = new ClusterRates(this.channels)
  readonly destinations = new Destinations(this.channels)
  readonly openConnections = new OpenConnections(this.channels)
  readonly locator = new Locator(this.channels.get<GeoChannel>('geo'))
  /** Undefined while no ACME challenge of that type is pending. */
  httpChallenges: HttpChallengeResponses | undefined = undefined
  alpnChallenges: ReadonlyMap<string, ServerTls> | undefined = undefined
  readonly requestHead = new Head()
  readonly responseHead = new Head()
  /** Holds the fields that filters add to a local reply. */
  readonly replyHead = new Head(0)
  readonly replay = new ReplayTap(this.channels.get<ReplayChannel>('replay'))
  readonly failures = new FailureLog()
  readonly refusals: Refusals
  readonly observers: ObserverWorker
  readonly queues: Queues
  readonly handshakes: WorkScheduler
  /** New HTTP requests wait here while `isBehind`. */
  readonly requests: WorkScheduler
  isBehind = false
  readonly backlog = new Backlog(threadCpuMs)
  readonly idle: IdleConnections
  readonly memory: MemoryPressure
  readonly slowReaders: SlowReaders = new SlowReaders()
  readonly #filtering: AdmissionContext
  /** The entries that the current sweep has not checked yet. */
  #unswept: Iterator<Timed> | undefined
  /** For building what is written at once. Replaced when the kernel did not take it. */
  scratch: Buffer = wordBuffer(scratchBytes)
  /** A request that carries this value gets the member's name in its response; empty: off. */
  readonly memberQuestion: Uint8Array
  /** A request that carries this value is a drill's or a monitor's; empty: off. */
  readonly probeMark: Uint8Array

  constructor(transport: Transport, shared: Shared, nodeId: string, nowMs: number, memberQuestion: string = '') {
    this.transport = transport
    this.memberQuestion = ascii(memberQuestion)
    this.probeMark = ascii(memberQuestion && probeMark(memberQuestion))
    this.shared = shared
    this.#via3 = ascii(`3 ${nodeId}`)
    this.#via2 = ascii(`2 ${nodeId}`)
    this.#via11 = ascii(`1.1 ${nodeId}`)
    this.#via10 = ascii(`1.0 ${nodeId}`)
    this.nowMs = nowMs
    this.refusals = new Refusals(this.channels, nodeId)
    this.tls.onUncovered = this.channels.get<UncoveredChannel>('uncovered-clients').post
    this.queues = new Queues(shared)
    this.handshakes = new WorkScheduler(this, shared.keyHash)
    this.requests = new WorkScheduler(this, shared.keyHash)
    this.idle = new IdleConnections(shared, transport)
    this.memory = new MemoryPressure(this.channels, this.idle, this.timed)
    const [a, b, c, d] = crypto.getRandomValues(new Uint32Array(4))
    this.observers = new ObserverWorker(shared, [a!, b!, c!, d! | 1])
    const { clusterRates } = this
    this.#filtering = {
      hash: shared.keyHash,
      sources: shared.sources,
      otherNodes: shared.otherNodes,
      zeroMs: sharedClockMs(0),
      clusterRates,
    }
  }

  setChallenges({ http, alpn }: Challenges): void {
    this.httpChallenges = http.length === 0 ? undefined : new HttpChallengeResponses(http)
    const byHost = alpnChallengeResponses(alpn, (host, error) =>
      this.failures.add(`the TLS-ALPN-01 certificate for ${host} cannot be loaded: ${error.message}`),
    )
    this.alpnChallenges = byHost.size === 0 ? undefined : byHost
  }

  /** This node's entry in `Via`, with the version that the message came with (RFC 9110 §7.6.3). */
  viaFor(head: Head): Buffer {
    if (head.major === 1) return head.minor === 0 ? this.#via10 : this.#via11
    return head.major === 2 ? this.#via2 : this.#via3
  }

  /** A random start for this worker in a sequence that all workers follow. */
  randomOffset(): number {
    return Math.floor(Math.random() * 65_536)
  }

  observerOf(plan: ListenerPlan): Observer {
    return Observer.of(plan, this.observers, (log) => {
      if (!log?.fields?.length) return undefined
      const scope = new RequestScope(plan.normalizePath, this.locator)
      scope.maps = this.maps
      return new LogFields(log.fields, scope)
    })
  }

  admissionOf(plan: ListenerPlan): Admission {
    const isHttp = plan.protocol === 'http'
    const { geo } = plan.settings
    const geoAccess =
      isHttp || geo === undefined || geo.enabled === false ? undefined : new GeoAccess(geo, this.locator)
    return new Admission(plan.filters, plan, isHttp, this.#filtering, geoAccess)
  }

  /** How connections to a member are secured; undefined: they are plain. */
  memberTls(member: MemberPlan): ClientTls | undefined {
    return member.tls === undefined ? undefined : this.tls.forPool(member.tls)
  }

  /** The scratch buffer, with room for a head of this size. The largest heads plus route headers need it to grow. */
  scratchFor(bytes: number): Buffer {
    if (this.scratch.length < bytes) this.scratch = wordBuffer(bytes)
    return this.scratch
  }

  /**
   * Moves the coarse clock on and looks at every deadline, or continues with the sweep in progress.
   * @param turnMs how long that may take before it returns, milliseconds
   * @returns whether the sweep is complete; if not, call `sweepOn`
   */
  sweep(nowMs: number, turnMs = Infinity): boolean {
    this.nowMs = nowMs
    this.observers.flush(nowMs)
    this.queues.sweep(nowMs)
    this.replay.sweep(nowMs)
    this.idle.makeRoom()
    this.memory.sweep()
    this.windows.sweep(nowMs, this.memory.isCritical)
    this.refusals.sweep()
    this.openConnections.sweep()
    if (this.#unswept === undefined && this.slowReaders.haveLeft(nowMs)) this.memory.release(this.transport)
    this.#unswept ??= this.timed[Symbol.iterator]()
    return this.sweepOn(turnMs)
  }

  /** Continues an incomplete sweep. */
  sweepOn(turnMs: number): boolean {
    const untilMs = performance.now() + turnMs
    for (let looked = 1; this.#unswept !== undefined; looked++) {
      const { done, value } = this.#unswept.next()
      if (done === true) this.#unswept = undefined
      else {
        value.sweep(this.nowMs)
        if (looked % 4 === 0 && performance.now() >= untilMs) return false
      }
    }
    return true
  }

  /** Writes `[0, length)` of the scratch buffer. */
  writeScratch(connection: Connection, length: number): boolean {
    // While a connection has bytes queued, each further small piece would hold a whole scratch buffer.
    if (connection.writePart !== undefined) return connection.writePart(this.scratch, 0, length)
    if (connection.copies === true) return connection.write(this.scratch.subarray(0, length))
    if (!connection.flushed) return connection.write(Buffer.from(this.scratch.subarray(0, length)))
    const ok = connection.write(this.scratch.subarray(0, length))
    if (!connection.flushed) this.scratch = wordBuffer(scratchBytes)
    return ok
  }

  /** Copies a piece that is valid only now and writes it. Pieces are at most one read of the transport. */
  forward(connection: Connection, buffer: Buffer, start: number, end: number): boolean {
    if (connection.writePart !== undefined) return connection.writePart(buffer, start, end)
    if (connection.copies === true) return connection.write(buffer.subarray(start, end))
    let ok = true
    for (let at = start; at < end;) {
      const to = Math.min(end, at + scratchBytes)
      buffer.copy(this.scratch, 0, at, to)
      ok = this.writeScratch(connection, to - at)
      at = to
    }
    return ok
  }

  /** Whether the process and this thread have room for another client. Idle member connections give way. */
  mayAccept(): boolean {
    if (this.memory.shedsClients) return false
    const hasEvicted = this.idle.makeRoom()
    return this.shared.mayAccept() && (hasEvicted || this.transport.isCrowded !== true)
  }

  /** Why `mayAccept` has refused. */
  get shortage(): ErrorCode {
    return this.memory.shedsClients ? 'resource-limit' : 'descriptor-limit'
  }

  error(listener: ListenerRuntime, code: ErrorCode): void {
    this.shared.addError(listener.plan.slot, code)
  }
}

export function sameMember(a: MemberPlan, b: MemberPlan): boolean {
  return a.slot === b.slot && a.address === b.address && a.port === b.port
}

function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}
