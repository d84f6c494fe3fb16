/**
 * One request and its response, whatever the HTTP version: route, request filters, attempts, response filters, finish.
 * A client codec owns it and uses it for one request after the other. As a `Stream` it receives the member's response.
 * Filters see only `FilterExchange` (`filter.ts`), where the members that they use are documented.
 *
 * This is one state machine, and every transition of `phase` is in this file. A failure, retry or timeout in any phase
 * affects the request, the attempt and the response together. Decisions that need no phase belong in other files.
 */
import { performance } from 'node:perf_hooks'
import { statusClass } from '../../../observe/traffic/traffic.ts'
import { Attempts, type QueueOwner } from '../pool/attempts.ts'
import { preferMember } from '../pool/rebase.ts'
import { takeReportFromHead, takeReportFromTrailers } from '../pool/load-report-fields.ts'
import { Permit } from '../pool/limit/permit.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import { Priority } from '../route/filter-plan.ts'
import { refusedPath, ruleReply } from '../route/matcher.ts'
import { MemberProtocol } from '../route/member-protocol.ts'
import type { SourceKey } from '../runtime/admission.ts'
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import { isDeparture, type ErrorCode } from '../shared/error-codes.ts'
import { ListenerField } from '../shared/memory.ts'
import type { Finished, Observer } from '../telemetry/observer.ts'
import { noteRequest, noteRequestLine, releaseNote, type ExchangeNote } from '../telemetry/request-note.ts'
import type { Connection } from '../transport/transport.ts'
import type { Action } from './action.ts'
import {
  CollectedBody,
  sendContinue,
  type BodyCallback,
  type BodyStore,
  type GrowthCallback,
} from './collected-body.ts'
import {
  clientRetriesOnClose,
  mayReuseConnection,
  proxyRetriesOnClose,
  proxyRetriesOnReset,
} from './connection-reuse.ts'
import { BodyChain, chainFor, withRemaining, type EntryPoint, type FilterChain } from './filter-chain.ts'
import { Verdict, type FilterExchange } from './filter.ts'
import { memberHost } from './forwarding.ts'
import { GrpcCall } from './grpc-call.ts'
import { GuardedTunnel } from './guarded-tunnel.ts'
import { filterLocalReply, logFailure, recordCutResponse, recordMemberError, sendLocalReply } from './local-reply.ts'
import { asksForMember, isProbe, nameMember } from './member-question.ts'
import type { LocalReply } from './message/errors.ts'
import { isIdempotent, Method, type Head } from './message/head.ts'
import { maxReroutes, retarget } from './message/retarget.ts'
import { QueuedRequest } from './queued-request.ts'
import { RequestBody } from './request-body.ts'
import type { RequestTrace } from './request-trace.ts'
import type { Router } from './router.ts'
import { Serving, type ServedResponse } from './serving.ts'
import type { BodyStream, Downstream, Upstream, UpstreamOwner } from './stream.ts'
import { Trail } from './trail.ts'
import { UpstreamSet } from './upstream-set.ts'
import { ClientIdentity } from './client-identity.ts'
import { hashValueOf, RequestVariables } from './variables.ts'
import { liftMs } from '../transport/unsent-limit.ts'
import type { Policy } from '../route/policy.ts'
import { exceedsBodyLimit } from '../guards/core-guards.ts'

/**
 * `none`: between exchanges. `paused`: by a request filter, or in the worker's queue. `connecting`: includes the pool's
 * queue. `awaited`: the request is being sent and the response has not begun.
 * `flushing`: the member is done, but a body filter is not.
 * `collecting`: paused, but the request body is read. From `awaited` on, the client's codec delivers that body.
 */
export const Phase = { none: 0, paused: 1, connecting: 2, awaited: 3, body: 4, flushing: 5, collecting: 6 } as const

const nothing = Buffer.alloc(0)
const noRoutes: FilterExchange['earlierRoutes'] = []
const discard: BodyStream = { data: () => true, trailers: () => undefined }

/** Size of the replay buffer for an HTTP/2 member, which may refuse a stream. */
const refusableBytes = 65_536
/** An upload that pauses this long can run into a timeout of its member. */
const stalledUploadMs = 1000

export class Exchange implements FilterExchange, UpstreamOwner, QueueOwner, Finished {
  readonly client: Downstream
  readonly attempts: Attempts
  readonly trail = new Trail()
  phase: number = Phase.none
  id = 0
  /** From the table that the request began with. */
  action: Action
  /** The action's filters, plus the remaining hooks of earlier routes. */
  filters: FilterChain
  earlierRoutes = noRoutes
  earlierPolicy: Policy | undefined = undefined
  chosenPool: PoolRuntime | undefined = undefined
  chosenMember = -1
  ruleReply: FilterExchange['ruleReply'] = undefined
  persistenceKey: Buffer | undefined = undefined
  leftPools = 0
  variables: RequestVariables | undefined = undefined
  source: SourceKey | undefined = undefined
  /** The response waits until the client has taken what was written. */
  responsePaused = false
  /** The response is complete, and the rest of the request still goes to the member. */
  awaitsRequest = false
  method: number = Method.other
  hasBody = false
  served = false
  adoptResponse: FilterExchange['adoptResponse'] = undefined
  slots: unknown[] | undefined = undefined
  trace: RequestTrace | undefined = undefined
  /** Set while the request waits for a worker that is behind. */
  queued: QueuedRequest | undefined = undefined

  // The values that are counted and logged at the end: see `Finished`.
  route = -1
  status = 0
  member = -1
  arrivedMs = 0
  chosenMs = 0
  connectedMs = 0
  answeredMs = 0
  bytesIn = 0
  bytesOut = 0
  isProbe = false
  sampleWeight = 0
  reference: Uint8Array | undefined = undefined
  note: ExchangeNote | undefined = undefined

  readonly #router: Router
  readonly #runtime: Runtime
  readonly #listener: ListenerRuntime
  readonly #upstreams: UpstreamSet
  /** The codec of the current or last request. */
  #upstream: Upstream
  #observer: Observer
  /** `#finish` has not run yet. */
  #open = false
  /** The end of the route's request timeout; Infinity: it has none. */
  #deadlineMs = Infinity
  /** The timeout that `timeOut` has put off until `#deadlineMs`. */
  #overdue: { readonly id: number; readonly code: ErrorCode } | undefined
  /** Set if the current or last request is a gRPC call. */
  #grpc: GrpcCall | undefined
  #reusedGrpc: GrpcCall | undefined
  /** A copy of the request head; only for rules, once a filter has paused it, or for `onForwarded`. */
  #retained: Head | undefined
  /** Only rules have needed the copy, so it is released as soon as the member's codec has the request. */
  #isOnlyEdited = false
  #upgrade = false
  /** The head of an upgrade request as it arrived, for `GuardedTunnel`. */
  #upgradeHead = ''
  /** The worker's revision at that time. A listener's own stays the same when only its users change. */
  #upgradeRevision = 0
  /** The response names the member (`member-question.ts`). */
  #namesMember = false
  /** Data that a body without Content-Length may still have, in bytes. */
  #bodyAllowance = Infinity
  #body: RequestBody | undefined
  #requestChain: BodyChain | undefined
  #responseChain: BodyChain | undefined
  #responseSink: BodyStream | undefined
  #collected: CollectedBody | undefined
  #serving: Serving | undefined
  #identity: ClientIdentity | undefined
  /** Made for the first request to a pool with a concurrency limit. */
  #permit: Permit | undefined
  /** The body filters have passed the end of the response on. */
  #delivered = false
  #readsAhead = false
  /** The client has given up before the response began. Its request is not sent again. */
  #isAbandoned = false
  /** The `id` of the last request that was sent again after the reset of a new connection. */
  #resentId = 0
  /** The client has kept the member waiting, so a member that gives up is not at fault. */
  #hasStalled = false
  /** The response has no announced length. It may be a stream that is quiet while its member is healthy. */
  #isOpenEnded = false

  constructor(router: Router, client: Downstream) {
    this.#router = router
    this.#runtime = router.runtime
    this.#listener = router.listener
    this.#observer = router.listener.observer
    this.client = client
    this.action = router.actionOf(-1)
    this.filters = this.action.filters
    this.attempts = new Attempts(router.runtime)
    this.#upstreams = new UpstreamSet(router.upstreams, this, this.attempts, client)
    this.#upstream = this.#upstreams.http1
  }

  get pool(): PoolRuntime | undefined {
    return this.attempts.pool
  }
  get maxHeadBytes(): number {
    return this.#listener.plan.maxHeadBytes
  }
  get maxHeaders(): number {
    return this.#listener.plan.maxHeaders
  }
  /** The worker's coarse clock. */
  get nowMs(): number {
    return this.#runtime.nowMs
  }
  get isInProgress(): boolean {
    return this.phase !== Phase.none
  }
  get isGrpc(): boolean {
    return this.#grpc !== undefined
  }
  get grpcStatus(): number {
    return this.#grpc?.status ?? -1
  }
  get reroutes(): number {
    return this.earlierRoutes.length
  }
  get queuedBehind(): number {
    return this.attempts.queuedBehind
  }
  get retries(): number {
    return Math.max(0, this.attempts.count - 1)
  }

  // — the request, from the client's codec —

  /** Begins an exchange. The codec then sends the body to `requestBody`, once the phase is `awaited` or later. */
  begin(head: Head, last: boolean): void {
    const lapse = this.#listener.recheck?.refusalOf(this.client.connection) ?? ''
    if (lapse !== '') return this.#turnAway(lapse, head)
    if (head.upgrade) {
      this.#upgradeHead = head.buffer.toString('latin1', head.start, head.end)
      this.#upgradeRevision = this.#runtime.revision
    } else this.#upgradeHead = ''
    const refusal = this.#clientIdentity()?.admit(head) ?? ''
    if (refusal !== '') return this.refuse(refusal, head)
    this.hasBody = !last
    const challenge = this.#runtime.httpChallenges?.responseFor(head)
    if (challenge !== undefined) {
      this.#arrive(-1, head)
      return this.reply(challenge)
    }
    const { matcher, sites, rules, plan } = this.#listener
    const current = plan.rules === undefined ? head : this.editableHead(head)
    const outcome = plan.rules && rules.run(current, this.client)
    if (outcome?.kind === 'error') return this.#refuseAtSite(outcome.code, head)
    this.ruleReply = outcome?.kind === 'reroute' ? undefined : outcome
    const route = outcome === undefined ? rules.match(current, this.client) : ruleReply
    const policy = route === refusedPath ? matcher.refusal : sites?.match(current, matcher, route, this.client)
    if (typeof policy === 'string') return this.#refuseAtSite(policy, head)
    this.#arrive(Math.max(-1, route), head, policy, current)
    this.#sample(head)
    if (this.#runtime.isBehind || this.#runtime.backlog.isOverdue(this.arrivedMs)) this.#awaitWorker(current)
    else this.#filterRequest(current, 0)
  }

  /** The connection is no longer admitted. A client that has a new certificate may retry on another one. */
  #turnAway(code: ErrorCode, head: Head): void {
    this.#arrive(-1, head)
    if (this.client.refuseStream === undefined) return this.#drop(code)
    this.abort(code)
    this.client.refuseStream()
  }

  /** The response has the error page and headers of the host's site, unless that is not served on this address. */
  #refuseAtSite(code: ErrorCode, head: Head): void {
    this.#arrive(-1, head, code === 'no-route' ? undefined : this.#listener.sites?.policyOfHost(head))
    this.#sample(head)
    this.fail(code)
  }

  #sample(head: Head): void {
    if (this.sampleWeight > 0)
      this.#runtime.replay.add(this.#listener.plan, head, this.hasBody, this.client, this.sampleWeight)
  }

  #awaitWorker(head: Head): void {
    this.queued = QueuedRequest.enter(this, this.#listener, this.#runtime)
    if (this.queued === undefined) return this.#filterRequest(head, 0)
    this.retainHead(head)
    this.phase = Phase.paused
    this.client.pauseRequest()
    this.client.watchForEnd?.()
  }

  /** Begins and fails an exchange that gets no route. @param head undefined: not parsed, because of the `Fault` */
  refuse(code: ErrorCode, head?: Head, fault = 0): void {
    this.#clientIdentity()?.identify(head)
    this.#arrive(-1, head)
    this.trail.fault = fault
    this.fail(code)
  }

  #clientIdentity(): ClientIdentity | undefined {
    if (this.#listener.admission.proxies === undefined) return this.#identity
    return (this.#identity ??= new ClientIdentity(this, this.#router, this.#upstreams))
  }

  /** @param current `head` after the listener's rules */
  #arrive(route: number, head: Head | undefined, policy?: Policy, current = head): void {
    const action = (this.action = this.#router.actionOf(route, policy))
    const observer = (this.#observer = action.observer)
    this.id++
    this.#open = true
    this.trail.begin(current, this.#listener.revision)
    this.route = route
    this.status = 0
    this.member = -1
    this.chosenMs = this.arrivedMs = performance.now()
    this.connectedMs = 0
    this.answeredMs = 0
    this.bytesIn = head === undefined ? 0 : head.end - head.start
    this.bytesOut = 0
    this.isProbe = head !== undefined && head.question >= 0 && isProbe(head, this.#runtime)
    this.#deadlineMs = action.requestMs === 0 ? Infinity : this.#runtime.nowMs + action.requestMs
    this.method = head === undefined ? Method.other : head.method
    this.#grpc = head?.grpc === true ? (this.#reusedGrpc ??= new GrpcCall()).begin(head, this.arrivedMs) : undefined
    const { tap } = this.#runtime.observers
    this.sampleWeight = tap.sample()
    if (head !== undefined && (observer.notes || this.sampleWeight > 0 || tap.isWatched))
      this.note = noteRequest(head, observer.sampled())
    this.#enter(chainFor(action.filters, current), current, head)
  }

  #enter(filters: FilterChain, head: Head | undefined, arrived: Head | undefined): void {
    const { usesVariables, onArrival } = (this.filters = filters)
    if (usesVariables) (this.variables ??= new RequestVariables(this.client)).capture(head)
    for (let i = 0; i < onArrival.length; i++) onArrival[i]!(this, head, arrived)
  }

  reroute(head: Head, target: Uint8Array | undefined, host?: Uint8Array): number {
    // Logs and explanations show what the client asked for.
    this.note ??= noteRequestLine(head)
    const next = this.reroutes < maxReroutes ? retarget(head, target, host) : 'reroute-limit'
    if (typeof next === 'string') this.fail(next)
    else this.#changeRoute(next)
    return Verdict.replied
  }

  reenter(head: Head, route?: Action['route']): number {
    if (this.reroutes < maxReroutes) this.#changeRoute(head, route)
    else this.fail('reroute-limit')
    return Verdict.replied
  }

  continueWith(head: Head): number {
    this.#filterRequest(head, this.trail.nextFilter)
    return Verdict.replied
  }

  #changeRoute(head: Head, kept?: Action['route']): void {
    const { matcher, sites, rules } = this.#listener
    const route = kept === undefined ? rules.match(head, this.client) : rules.keep(kept, head)
    this.earlierPolicy = this.action.policy
    const policy =
      route === refusedPath ? matcher.refusal : sites?.match(head, matcher, route, this.client, this.earlierPolicy)
    if (typeof policy === 'string') return this.fail(policy)
    const remaining = this.filters.onReroute.flatMap((hook) => hook(this) ?? [])
    this.earlierRoutes = [...this.earlierRoutes, this.action.route]
    const { requestMs, maxRequestBodyBytes } = (this.action = this.#router.actionOf(route, policy))
    const filters = chainFor(this.action.filters, head)
    this.route = route
    // The log has what the client asked for, so the first route decides how it is logged.
    this.#observer = this.#listener.observer.withLog(this.#observer.log)
    this.#deadlineMs = requestMs === 0 ? Infinity : this.#runtime.nowMs + requestMs
    this.trail.begin((this.#retained = head), this.#listener.revision)
    if (this.phase !== Phase.none) this.phase = Phase.connecting
    this.#enter(remaining.length === 0 ? filters : withRemaining(filters, remaining), head, undefined)
    this.#collected?.want(0, undefined)
    this.#bodyAllowance = (maxRequestBodyBytes || Infinity) - (this.#collected?.length ?? 0)
    if (this.#bodyAllowance < 0) this.fail('body-too-large')
    else this.#filterRequest(head, 0)
  }

  #filterRequest(head: Head, from: number): void {
    const hooks = this.filters.onRequestHead
    for (let i = from; i < hooks.length; i++) {
      this.trail.nextFilter = i + 1
      const verdict = hooks[i]!(this, head)
      if (verdict === Verdict.continue) continue
      if (verdict === Verdict.replied) return
      this.retainHead(head)
      this.phase = Phase.paused
      this.client.activeMs = this.#runtime.nowMs
      return this.#collected?.isWanted === true ? this.#collect() : this.client.pauseRequest()
    }
    this.trail.nextFilter++
    this.#forward(head)
  }

  /** After an earlier pause `head` is already the copy, but a rewritten target is in a shared buffer. */
  retainHead(head: Head): Head {
    this.#isOnlyEdited = false
    if (this.#retained === undefined) this.trail.head = this.#retained = head.retain()
    else if (head.target !== undefined) head.target = Buffer.from(head.target)
    return this.#retained
  }

  editableHead(head: Head): Head {
    if (this.#retained !== undefined) return this.#retained
    this.#isOnlyEdited = true
    return (this.trail.head = this.#retained = head.retain())
  }

  #releaseHead(): void {
    this.#retained?.release()
    this.#retained = undefined
    this.#isOnlyEdited = false
  }

  pausedHead(id: number): Head | undefined {
    return (this.phase === Phase.paused || this.phase === Phase.collecting) && id === this.id
      ? this.#retained
      : undefined
  }

  resume(id: number): void {
    const head = this.pausedHead(id)
    if (head === undefined) return
    this.#collected?.want(0, undefined)
    // Until the next verdict, `collectBody` must not take the exchange for paused.
    this.phase = Phase.connecting
    // The matcher holds the path of the latest request, and later filters read it.
    this.action.matcher.rematch(this.action.route, head, this.client)
    this.#filterRequest(head, this.trail.resume())
  }

  collectBody(limit: number, callback: BodyCallback, onGrowth?: GrowthCallback): void {
    if (this.#collected === undefined) {
      this.#bodyAllowance = this.action.maxRequestBodyBytes || Infinity
      this.#collected = new CollectedBody(this.hasBody, () => {
        this.phase = Phase.paused
        this.client.pauseRequest()
      })
    }
    this.#collected.want(limit, callback, onGrowth)
    if (this.phase === Phase.paused) this.#collect()
  }

  storeBody(store: BodyStore): void {
    this.phase = Phase.collecting
    this.#collected!.store = store
    if (this.#collected!.passTo(store)) this.onDrained()
  }

  #collect(): void {
    const head = this.#retained!
    const limit = this.action.maxRequestBodyBytes
    if (exceedsBodyLimit(limit, head.contentLength)) return this.fail('body-too-large')
    if (this.#collected!.check()) return
    sendContinue(this.client, head)
    this.phase = Phase.collecting
    this.client.activeMs = this.#runtime.nowMs
    this.client.resumeRequest()
  }

  #forward(head: Head): void {
    const { action, attempts, client } = this
    const limit = action.maxRequestBodyBytes
    if (exceedsBodyLimit(limit, head.contentLength)) return this.fail('body-too-large')
    const pool = this.choosePool(head)?.current
    if (pool === undefined) return this.fail('no-route')
    const upstream = (this.#upstream = this.#upstreams.select(pool, head))
    this.attempts.request = upstream
    attempts.begin(pool, action)
    if (pool.plan.abortOnClose && client.hasEnded === true) return this.#drop('client-closed')
    const { layer4, slot } = this.#listener.plan
    if (layer4.transparent) attempts.useSource(client.addressText, slot)
    const { limiter } = pool
    if (limiter !== undefined && !(this.#permit ??= new Permit()).acquire(limiter, action.priority ?? Priority.normal))
      return this.fail('concurrency-limit')
    const refusal = attempts.admit()
    if (refusal !== '') return this.fail(refusal)
    attempts.identifyRequest(head, client.address)
    if (pool.hashValue !== undefined) attempts.key = hashValueOf(this, pool, head) ?? attempts.key
    if (this.persistenceKey !== undefined) attempts.useKey(this.persistenceKey)
    attempts.preferred = this.chosenMember < 0 ? upstream : preferMember(this.chosenMember, this.chosenPool!.plan)
    const acquired = attempts.acquire()
    if (!acquired && !attempts.mayQueue) return this.fail('no-member-available')
    this.#upgrade = head.upgrade
    this.#namesMember = head.question >= 0 && asksForMember(head, this.#runtime.memberQuestion)
    // A request that is queued has no member yet, and gets the first one's address.
    if (head.hostField < 0) head.host ??= memberHost(pool.plan.members[Math.max(0, attempts.index)]!, client)
    if (this.#listener.plan.via) head.via = this.#runtime.viaFor(head)
    if (this.hasBody) this.#beginBody(head)
    if (this.filters.onForwarded.length > 0) this.retainHead(head)
    upstream.head(head, !this.hasBody)
    this.trail.leaveHead(head)
    action.budget?.request(this.#runtime.nowMs)
    if (acquired && this.#isOnlyEdited) this.#releaseHead()
    if (acquired) return this.#firstAttempt()
    this.phase = Phase.connecting
    client.pauseRequest()
    client.watchForEnd?.()
    this.trace?.onQueued()
    attempts.enqueue(this, client.addressText, action.priority, head)
  }

  usePool(pool: PoolRuntime, member = -1): void {
    this.chosenPool = pool
    this.chosenMember = member
  }

  choosePool(head: Head): PoolRuntime | undefined {
    this.leftPools = 0
    return this.chosenPool ?? this.action.choose(this.client.address, head, this)
  }

  pinnedMember(pool: PoolRuntime | undefined): number {
    return this.#upstreams.pinnedMember(pool)
  }

  #beginBody(head: Head): void {
    const { replayBytes, maxRequestBodyBytes } = this.action
    const body = (this.#body ??= this.#newBody())
    const isRefusable = this.pool!.plan.protocol !== MemberProtocol.http1
    body.begin(this.#upstream, isRefusable ? refusableBytes : replayBytes, isRefusable)
    if (this.#collected === undefined) this.#bodyAllowance = maxRequestBodyBytes || Infinity
    const hooks = this.filters.requestBody
    if (hooks.length > 0) this.#requestChain = BodyChain.of(hooks, hooks.length, this, head, body)
    head.framed = head.chunked && this.#requestChain === undefined && this.relaysRequestChunks
  }

  #newBody(): RequestBody {
    return new RequestBody(() => this.#forwarded())
  }

  /** Whether the codec is to deliver a chunked request body with its framing. */
  get relaysRequestChunks(): boolean {
    return (
      this.#requestChain === undefined &&
      this.#collected === undefined &&
      this.client.relaysChunks &&
      this.#upstream.relaysChunks &&
      this.action.relaysChunks
    )
  }

  /** Where the codec writes the request body. */
  get requestBody(): BodyStream {
    return this.served ? discard : (this.#collected ?? this.#requestChain?.first ?? this.#body!)
  }

  /** Call before writing a piece of the body. @returns false: the body is too large, and the exchange has failed */
  admitBody(dataBytes: number): boolean {
    if (this.served) return true
    if (this.pool !== undefined) this.attempts.startClock()
    if ((this.#bodyAllowance -= dataBytes) >= 0) return true
    this.client.lastExchange = true
    this.fail('body-too-large')
    return false
  }

  /**
   * Whether the member gets the rest of the body even after its response has ended. An NTLM challenge often comes that
   * early, and the handshake needs the same member connection. Otherwise the client's codec discards the rest.
   */
  get forwardsWholeBody(): boolean {
    return this.#upstream.isPrivate && this.#upstream.reusable
  }

  /** To be called after the last piece of the body was written. */
  requestEnded(): void {
    if (this.awaitsRequest) this.#responseEnded()
  }

  #forwarded(): void {
    const hooks = this.filters.onForwarded
    if (hooks.length === 0) return
    const body = !this.hasBody ? nothing : this.#body!.copy.whole ? this.#body!.copy.bytes : undefined
    for (const hook of hooks) hook(this, this.#retained!, body)
  }

  // — attempts —

  onDequeued(): void {
    this.client.pauseRequest()
    this.chosenMs = performance.now()
    this.#firstAttempt()
  }

  onQueueFailure(code: ErrorCode): void {
    this.fail(code)
  }

  #firstAttempt(): void {
    if (!this.hasBody) this.#forwarded()
    this.#attempt()
  }

  #attempt(): void {
    this.member = this.attempts.index
    this.trace?.onAttempt(this.pool!, this.#upstream, this.client.port)
    if (!this.#upstream.open(mayReuseConnection(this, this.pool!))) return this.#awaitConnection()
    this.phase = Phase.awaited
    this.#upstream.start()
  }

  #awaitConnection(): void {
    this.phase = Phase.connecting
    this.client.activeMs = this.#runtime.nowMs
    this.client.pauseRequest()
  }

  onConnected(): void {
    this.attempts.connected()
    this.attempts.reached()
    this.attempts.startClock()
    this.connectedMs = this.phase === Phase.connecting ? performance.now() : this.chosenMs
    this.phase = Phase.awaited
    this.client.activeMs = this.#runtime.nowMs
    if (!this.#replayable) return this.fail('member-closed')
    if (!this.hasBody) return this.onDrained()
    const flows = this.#body!.replay()
    if (this.#collected?.passTo(this.#requestChain?.first ?? this.#body!) !== false && flows) this.onDrained()
  }

  onProgress(): void {
    this.client.activeMs = this.#runtime.nowMs
  }

  resumeRequest(): void {
    if (this.phase >= Phase.awaited) this.onDrained()
  }

  onDrained(): void {
    this.client.activeMs = this.#runtime.nowMs
    if (this.#requestChain?.drained() !== false) {
      this.client.resumeRequest()
      if (this.#hasStoredBody) this.#sendStored()
    }
    if (this.#collected?.store !== undefined && !this.#hasStoredBody) this.requestEnded()
  }

  /** A `BodyStore` has a part of the body, and the member is ready for it. */
  get #hasStoredBody(): boolean {
    if (this.#collected?.store === undefined || this.served) return false
    return (this.phase === Phase.awaited || this.phase === Phase.body) && !this.#body!.isComplete
  }

  #sendStored(): void {
    this.attempts.startClock()
    this.#collected!.store!.sendTo(this.#requestChain?.first ?? this.#body!)
  }

  /** Sends the request to another member if that is safe (RFC 9110 §9.2.2) and allowed. @returns whether it has */
  #retry(unhealthy: boolean, outcome: ErrorCode | number): boolean {
    if (this.#upgrade || !isIdempotent(this.method)) return false
    return this.#canReplay(this.action.retries!.maxBodyBytes) && this.#tryAnother(unhealthy, outcome)
  }

  #canReplay(maxBodyBytes: number): boolean {
    return !this.hasBody || this.#body!.copy.isWithin(maxBodyBytes)
  }

  /** The replay buffer has everything that was sent, whatever its size. */
  get #replayable(): boolean {
    return !this.hasBody || this.#body!.copy.whole
  }

  #tryAnother(unhealthy: boolean, outcome: ErrorCode | number): boolean {
    const { member } = this.attempts
    if (this.#isAbandoned || !this.attempts.retry(unhealthy)) return false
    this.trail.addFailure(member, this.chosenMs, outcome)
    this.#upstream.reset('member-closed')
    this.chosenMs = performance.now()
    this.#attempt()
    return true
  }

  #connectFailed(code: ErrorCode, cause: string): void {
    this.trace?.onFailure(code)
    this.#upstream.reset(code)
    this.trail.addFailure(this.attempts.member, this.chosenMs, code, cause)
    if (!this.#isAbandoned && this.attempts.delayRetry(code)) return
    if (code === 'member-tls-failed') this.attempts.countRejection(cause)
    this.attempts.connectFailed(code)
    if (this.#isAbandoned || !this.attempts.reconnect()) {
      logFailure(this, this.#router, code, cause)
      return this.fail(code)
    }
    this.chosenMs = performance.now()
    this.#attempt()
  }

  #resumeRetry(): void {
    if (!this.attempts.resumeRetry()) return this.fail('no-member-available')
    this.chosenMs = performance.now()
    this.#attempt()
  }

  /** Called when the member's codec fails. */
  reset(code: ErrorCode): void {
    const upstream = this.#upstream
    if (this.awaitsRequest) {
      // The client's authentication is lost with the member connection.
      this.client.lastExchange = true
      return this.#responseEnded()
    }
    this.trace?.onFailure(code)
    if (this.phase === Phase.connecting && this.attempts.reclaim(code)) {
      this.#awaitConnection()
      return upstream.reopen()
    }
    if (code === 'descriptor-limit') return this.fail(code)
    if (this.phase === Phase.connecting) return this.#connectFailed(code, upstream.cause)
    if (code === 'resource-limit') {
      logFailure(this, this.#router, code, upstream.cause)
      return this.fail(code)
    }
    if (code !== 'member-closed') return this.#memberFailed(code, upstream.cause, true)
    const { stale, rejected, cause } = upstream
    // With TLS 1.3, a member rejects the client certificate after the handshake.
    if (this.attempts.countRejection(cause)) {
      if (this.phase === Phase.awaited && this.action.retries?.onReset === true && this.#retry(true, code)) return
      return this.#memberFailed('member-tls-failed', cause, true)
    }
    const unprocessed = upstream.refused && this.#replayable
    if (unprocessed && !stale) return this.#connectFailed(code, cause)
    if (stale && (unprocessed || proxyRetriesOnClose(this))) return this.#resend()
    if (!stale && this.#hasStalled && (this.phase === Phase.body || !this.client.requestComplete))
      return this.#failWithoutBlame(code, cause)
    if (this.phase === Phase.awaited && this.action.retries?.onReset === true && this.#retry(!rejected, code)) return
    // A stale connection or an unfinished request says nothing about the member's health.
    const unhealthy = !stale && !rejected && this.#isRequestSent
    if (this.#resentId !== this.id && proxyRetriesOnReset(this, upstream)) return this.#resend()
    if (!clientRetriesOnClose(this, upstream)) return this.#memberFailed(code, cause, unhealthy)
    this.attempts.failed(unhealthy)
    logFailure(this, this.#router, code, cause)
    this.#leaveRetryToClient(code)
  }

  /** Sends the request to the same member again. */
  #resend(): void {
    if (this.#isAbandoned) return this.#drop('client-closed')
    if (!this.#upstream.stale) this.#resentId = this.id
    this.#awaitConnection()
    this.#upstream.reopen()
  }

  #leaveRetryToClient(code: ErrorCode): void {
    this.#permit?.ended(code)
    if (this.client.refuseStream === undefined) return this.#drop(code)
    this.abort(code)
    this.client.refuseStream()
  }

  /** A filter may still hold a part of a body that the client has finished. */
  get #isRequestSent(): boolean {
    if (this.#hasStoredBody) return false
    return this.client.requestComplete && (this.#requestChain === undefined || this.#body!.isComplete)
  }

  #memberFailed(code: ErrorCode, cause: string, unhealthy: boolean): void {
    this.attempts.failed(unhealthy)
    logFailure(this, this.#router, code, cause)
    this.fail(code)
  }

  /** As `#memberFailed`, but neither passive health nor balancing learns of it. */
  #failWithoutBlame(code: ErrorCode, cause: string): void {
    this.attempts.countError()
    this.attempts.returnTrial()
    this.#permit?.ended('')
    logFailure(this, this.#router, code, cause)
    this.fail(code)
  }

  // — the response, from the member's codec —

  head(head: Head, last: boolean): void {
    const { status } = head
    const { action, attempts, client } = this
    if (this.#listener.plan.via || this.#namesMember) head.via = this.#runtime.viaFor(head)
    if (this.pool?.isAdaptive === true) takeReportFromHead(this.#runtime.shared, attempts.member.slot, head)
    if (status < 200 && status !== 101) return client.head(head, false)
    const grpc = this.#grpc
    const outcome = grpc?.onHead(head, last) ?? status
    this.trace?.onResponse(head, grpc?.headStatus ?? -1)
    const isClientsFault = outcome >= 400 && this.#hasStalled && !client.requestComplete
    if (isClientsFault) attempts.returnTrial()
    // A call that continues has its outcome in the trailers.
    else if (grpc === undefined || status !== 200 || last) attempts.responded(outcome)
    if (status === 101 && !(this.#upgrade && head.upgrade))
      return this.#memberFailed('bad-member-response', 'status 101 without an agreed upgrade', true)
    if (!isClientsFault) {
      if (action.retriesStatus(status) && this.#retry(false, status)) return
      const retriesCall = grpc?.wantsRetry(action.retries) === true && this.#canReplay(refusableBytes)
      if (retriesCall && this.#tryAnother(false, outcome)) return
      attempts.accepted(outcome)
    } else this.#permit?.ended('')
    this.#permit?.responded(outcome)
    if (status >= 500 && status < 600) recordMemberError(this, this.#router, this.#upstream, status)
    if (status === 401 && client.needsHttp1?.(head) === true) return this.fail('http1-required')
    if (this.filters.replaceResponse.length > 0 && status !== 101 && this.#replaceResponse(head, last)) return
    grpc?.acceptHead()
    this.#isOpenEnded = head.contentLength < 0
    this.phase = Phase.body
    this.answeredMs = performance.now()
    attempts.countFirstByte(this.answeredMs)
    if (!this.#filterResponseHead(head, 0)) return
    const { responseBody } = this.filters
    if (this.#namesMember) nameMember(head, attempts.pool!.plan.name, attempts.member.name)
    if (responseBody.length > 0 && !last && status !== 101) this.#filterResponseBody(head, responseBody.length)
    head.framed =
      head.chunked && this.#responseChain === undefined && client.relaysChunks && this.#upstream.relaysChunks
    client.head(head, last)
    if (last) this.#responseEnded()
    else if (this.#responseChain?.sharesHeadWrite === false) this.flush()
  }

  /** @returns false: a filter has replied in place of this response */
  #filterResponseHead(head: Head, from: number): boolean {
    const { id } = this
    const hooks = this.filters.onResponseHead
    this.status = head.status
    for (let i = from; i < hooks.length; i++) {
      hooks[i]!(this, head)
      if (this.hasEnded(id)) return false
    }
    this.#respond(head.status)
    return true
  }

  #respond(status: number): void {
    this.status = status
    this.#runtime.shared.addListener(this.#listener.plan.slot, ListenerField.status1 + statusClass(status), 1)
  }

  /** @param count how many of the `responseBody` hooks apply */
  #filterResponseBody(head: Head, count: number): void {
    this.#delivered = false
    this.#responseSink ??= this.#newResponseSink()
    this.#responseChain = BodyChain.of(this.filters.responseBody, count, this, head, this.#responseSink)
  }

  #newResponseSink(): BodyStream {
    const { client } = this
    const delivered = (): void => {
      this.#delivered = true
      if (this.phase === Phase.flushing) this.#complete()
    }
    return {
      data: (bytes, start, end, last) => {
        client.activeMs = this.#runtime.nowMs
        const ok = client.data(bytes, start, end, last)
        if (last) delivered()
        else if (!ok) this.pauseResponse()
        return ok
      },
      trailers: (fields) => {
        client.trailers(fields)
        delivered()
      },
    }
  }

  flush(): void {
    if (this.#responseChain?.sharesHeadWrite === true) this.client.flushSoon?.()
    else if (!this.client.flush()) this.pauseResponse()
  }

  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    // A body filter may fail the exchange, here or with an earlier piece of the same read.
    if (this.phase !== Phase.body) return false
    const chain = this.#responseChain
    const ok =
      chain === undefined ? this.client.data(bytes, start, end, last) : chain.first.data(bytes, start, end, last)
    if (this.phase !== Phase.body) return false
    // The head is still held if the stages have written nothing.
    if (chain !== undefined && !this.#delivered) this.flush()
    if (last) this.#responseEnded()
    else if (!ok) this.pauseResponse()
    return ok
  }

  trailers(fields: Buffer): void {
    const next = this.#responseChain?.first ?? this.client
    if (this.phase !== Phase.body) return
    if (this.#grpc !== undefined && this.status === 200) {
      const outcome = this.#grpc.onTrailers(fields)
      this.attempts.responded(outcome)
      if (outcome >= 500) this.attempts.failed(false)
    }
    if (this.pool?.isAdaptive === true)
      fields = takeReportFromTrailers(this.#runtime.shared, this.attempts.member.slot, fields)
    next.trailers(fields)
    if (this.phase === Phase.body) this.#responseEnded()
  }

  pauseResponse(): void {
    if (this.responsePaused) return
    this.responsePaused = true
    if (!this.#readsAhead) this.#upstream.pause()
  }

  readAhead(on: boolean): void {
    if (this.#readsAhead && !on && this.responsePaused) this.#upstream.pause()
    this.#readsAhead = on
  }

  /** The client's codec calls it too, when the client has taken everything. */
  resumeResponse(): void {
    // A stage may hold output for the next one after the member's last piece, which has paused nothing.
    if (!this.responsePaused && this.phase !== Phase.flushing) return
    if (this.#responseChain?.drained() === false || !this.responsePaused) return
    this.responsePaused = false
    if (this.served) this.#serving!.pump()
    else this.#upstream.resume()
  }

  onUpgrade(connection: Connection, bytes: Buffer, start: number, end: number): void {
    if (end > start) this.client.data(bytes, start, end, false)
    this.phase = Phase.none
    const guarded = new GuardedTunnel(this, this.#router, this.#upgradeHead, connection)
    const entry = this.#listener.tunnels.add(guarded)
    const isOutdated = this.#upgradeRevision !== this.#runtime.revision
    // The connection slot is held until the tunnel ends.
    this.client.tunnel(connection, this.attempts.member.slot, (error) => {
      const code = guarded.refusal || error
      entry.remove()
      if (code !== '') this.#runtime.error(this.#listener, code)
      this.attempts.release()
      this.#finish(code)
    })
    if (isOutdated && this.#open) guarded.recheck()
  }

  /** The longest silence of a tunnel, milliseconds. */
  get tunnelMs(): number {
    return this.action.tunnelMs === 0 ? this.#listener.plan.tunnelMs : this.action.tunnelMs
  }

  // — a response from a filter —

  serve(response: ServedResponse): void {
    this.#serve(response, this.filters.onRequestHeadEntries[this.trail.nextFilter - 1]!)
  }

  get hasResponseBodyFilter(): boolean {
    return this.#responseChain !== undefined
  }

  continueServing(id: number): void {
    if (this.served && id === this.id) this.#serving!.pump()
  }

  #replaceResponse(head: Head, last: boolean): boolean {
    const { replaceResponse: hooks, replaceResponseEntries: entries } = this.filters
    for (let i = 0; i < hooks.length; i++) {
      const response = hooks[i]!(this, head)
      if (response === undefined) continue
      // Waiting for the member's body would delay the response, so only a connection without one is pooled.
      if (last) this.#upstream.release()
      else this.#upstream.reset('client-closed')
      this.attempts.release()
      this.#serve(response, entries[i]!)
      return true
    }
    return false
  }

  #replaceFailure(code: ErrorCode): boolean {
    const { replaceFailure: hooks, replaceFailureEntries: entries } = this.filters
    for (let i = 0; i < hooks.length; i++) {
      const response = hooks[i]!(this, code)
      if (response === undefined) continue
      this.#recordWait()
      this.#upstream.reset(code)
      this.attempts.release()
      this.#deadlineMs = Infinity
      this.#serve(response, entries[i]!)
      return true
    }
    return false
  }

  #serve(response: ServedResponse, { headFrom, bodyTo }: EntryPoint): void {
    const { client, id } = this
    const serving = (this.#serving ??= new Serving(this))
    const head = serving.begin(response)
    const last = !serving.hasMore
    this.served = true
    this.phase = Phase.body
    this.answeredMs = performance.now()
    if (this.#listener.plan.via) head.via = this.#runtime.viaFor(head)
    if (!this.#filterResponseHead(head, headFrom)) return
    if (bodyTo > 0 && !last) this.#filterResponseBody(head, bodyTo)
    client.head(head, last)
    if (last) return this.#complete()
    if (this.#responseChain?.sharesHeadWrite === false) this.flush()
    serving.pump()
    // A client may read only after it has sent its body, which is discarded.
    if (this.served && id === this.id && !client.requestComplete) client.resumeRequest()
  }

  // — ending the exchange —

  #responseEnded(): void {
    const { client } = this
    this.awaitsRequest =
      (!client.requestComplete || this.#hasStoredBody) && !client.lastExchange && this.forwardsWholeBody
    if (this.awaitsRequest) return
    this.#upstream.release()
    this.attempts.release()
    if (this.#responseChain === undefined || this.#delivered) this.#complete()
    else this.phase = Phase.flushing
  }

  #complete(): void {
    this.#finish('')
    this.client.done()
  }

  hasEnded(id: number): boolean {
    return !this.#open || id !== this.id
  }

  reply(original: LocalReply, code: ErrorCode | '' = '', lines?: Uint8Array): void {
    const reply = filterLocalReply(this, this.#runtime.replyHead, original, code, lines)
    if (reply === undefined) return
    this.#respond(reply.status)
    this.#grpc?.onLocalReply(code, reply.status)
    sendLocalReply(this, this.#router, this.#upstream, reply, code)
    this.abort(code)
    this.client.done()
  }

  fail(code: ErrorCode): void {
    // The whole response has been written, and must not be lost to a reset.
    if (this.awaitsRequest) return this.#drop(code)
    this.#permit?.ended(code)
    const pages = this.action.errorPages ?? this.#listener.errorPages
    const reply = this.status === 0 ? (this.pool?.health.replyFor(code, pages) ?? pages.responseFor(code)) : undefined
    if (reply !== undefined) {
      if (reply.status >= 500 && this.pool !== undefined && this.#replaceFailure(code)) return
      return this.reply(reply, code)
    }
    // The request of a filter's own response is no longer known.
    if (this.#open && this.status >= 200 && !this.served) recordCutResponse(this, this.#router, this.#upstream, code)
    this.resetClient(code)
  }

  /**
   * An HTTP/1.x client has sent its FIN, which looks the same for a close and a half-close.
   * @param hasGivenUp the FIN came long after the request
   */
  onClientEnd(hasGivenUp: boolean): void {
    if (!this.isInProgress) return
    const aborts = this.pool?.plan.abortOnClose === true
    if (this.status !== 0) {
      // A response that the member has completed is still delivered.
      if (aborts && this.attempts.index >= 0 && !this.awaitsRequest) this.resetClient('client-closed')
      return
    }
    const isWaiting = this.phase === Phase.paused || this.attempts.retryAtMs > 0
    if (aborts || (hasGivenUp && isWaiting)) this.#drop('client-closed')
    else this.#isAbandoned = hasGivenUp
  }

  closeWithoutReply(status: number): void {
    this.#respond(status)
    this.abort('')
    this.client.reset('client-closed')
  }

  resetClient(code: ErrorCode): void {
    this.abort(code)
    this.client.reset(code)
  }

  /** Closes the connection without a response, as an idle one may be closed at any time: the client then retries. */
  #drop(code: ErrorCode): void {
    this.abort(code)
    this.client.lastExchange = true
    this.client.done()
  }

  /** Ends the exchange without telling the client's codec. The member sees the request abort. */
  abort(code: ErrorCode | ''): void {
    if (code !== '') this.#runtime.error(this.#listener, code)
    if (this.attempts.queued) this.chosenMs = performance.now()
    this.#recordWait()
    if (isDeparture(code)) this.attempts.returnTrial()
    if (this.adoptResponse?.(code, this.#upstream) === true) this.#upstream = this.#upstreams.replace(this.#upstream)
    this.#upstream.reset(code === '' ? 'client-closed' : code)
    this.attempts.release()
    this.#finish(code)
  }

  /** The time of an unfinished upload is the client's, and says nothing about the member. */
  #recordWait(): void {
    if (this.phase === Phase.connecting) this.attempts.recordWait(Math.max(this.chosenMs, this.client.activeMs))
    else if (this.phase === Phase.awaited && this.#isRequestSent) this.attempts.recordWait()
  }

  /** Counts and logs the exchange exactly once, then lets go of its table and buffers. */
  #finish(code: ErrorCode | ''): void {
    if (!this.#open) return
    this.#open = false
    this.queued?.leave()
    this.#identity?.release()
    this.#permit?.ended(code)
    this.#grpc?.onFinish(code, this.status)
    this.phase = Phase.none
    this.responsePaused = false
    this.awaitsRequest = false
    this.#requestChain?.close()
    this.#responseChain?.close()
    let counted = this.served ? this.#serving!.end(code) : code
    if (this.#isAbandoned && counted === '') this.#runtime.error(this.#listener, (counted = 'client-closed'))
    this.#collected?.want(0, undefined)
    const hooks = this.filters.onFinish
    for (let i = 0; i < hooks.length; i++) hooks[i]!(this, code)
    if (counted === '' && this.client.holdRecord?.(this.#observer) === true) this.note = undefined
    else this.#observer.finished(this, counted, this.client.connection, this.client.address, performance.now())
    if (this.note !== undefined) releaseNote(this.note)
    this.#releaseHead()
    this.trail.end()
    this.note = this.reference = this.#requestChain = this.#responseChain = this.#collected = undefined
    this.served = this.#readsAhead = this.#isAbandoned = this.#hasStalled = false
    if (this.slots !== undefined) for (let i = 0; i < this.slots.length; i++) this.slots[i] = undefined
    this.action = this.#router.actionOf(-1)
    this.filters = this.action.filters
    this.earlierRoutes = noRoutes
    this.chosenPool = this.persistenceKey = this.earlierPolicy = this.ruleReply = undefined
    this.chosenMember = -1
    this.#body?.copy.rest()
    this.attempts.rest()
    this.#upstream.rest()
  }

  /** No exchange will follow. */
  close(): void {
    this.#upstreams.close()
  }

  // — deadlines —

  /** Fails the exchange, unless only the limit on unsent bytes keeps the rest of its response from the kernel. */
  timeOut(code: ErrorCode): void {
    const { nowMs } = this.#runtime
    if (this.#overdue?.id === this.id) {
      if (nowMs >= this.#deadlineMs) this.fail(this.#overdue.code)
    } else if (this.status !== 0 && this.client.liftLimit?.() === true) {
      this.#overdue = { id: this.id, code }
      this.#deadlineMs = nowMs + liftMs
    } else this.fail(code)
  }

  /** Ends the exchange if the route's time is over, or its member is drained or down. @returns whether it has */
  expire(nowMs: number): boolean {
    const { shared } = this.#runtime
    const { attempts } = this
    if (this.responsePaused) this.#runtime.slowReaders.count()
    if (this.phase === Phase.awaited) this.#permit?.setUploading(!this.#isRequestSent)
    this.#hasStalled ||= this.responsePaused || this.#isUploadStalled(nowMs)
    if (attempts.index >= 0 && shared.isCut(attempts.member.slot)) {
      this.client.lastExchange = true
      this.fail(shared.cutReason(attempts.member.slot))
    } else if (nowMs >= this.#deadlineMs) this.timeOut('route-timeout')
    else if (this.#grpc !== undefined && nowMs >= this.#grpc.deadlineMs) this.fail('grpc-timeout')
    else return false
    return true
  }

  #isUploadStalled(nowMs: number): boolean {
    if (this.isGrpc || (this.phase !== Phase.awaited && this.phase !== Phase.body)) return false
    return !this.client.requestComplete && nowMs - this.client.activeMs >= stalledUploadMs
  }

  /** The idle timeouts while the exchange waits for a member or a filter. */
  sweep(nowMs: number): void {
    const { activeMs } = this.client
    if (this.queued !== undefined) return this.queued.sweep(nowMs)
    if (this.attempts.queued || this.#collected?.store?.isBusy === true) return
    if (this.phase === Phase.paused || this.phase >= Phase.flushing || this.served) {
      if (nowMs - activeMs >= this.#listener.plan.clientIdleMs) this.fail('route-timeout')
      return
    }
    const { connectMs, serverIdleMs } = this.pool!.plan
    const lagMs = this.#runtime.lag.since(activeMs)
    if (this.attempts.retryAtMs > 0) {
      if (nowMs >= this.attempts.retryAtMs) this.#resumeRetry()
    } else if (this.phase === Phase.connecting) {
      if (nowMs - activeMs >= connectMs + lagMs)
        this.#connectFailed('member-connect-timeout', `no connection within ${connectMs} ms`)
    } else if (this.#upstream.isIdle(activeMs, nowMs, (this.action.serverIdleMs || serverIdleMs) + lagMs))
      this.#memberTimedOut()
  }

  #memberTimedOut(): void {
    const { hasEnded = false, requestComplete } = this.client
    const hasBegun = this.status !== 0
    if (hasEnded && hasBegun) return this.resetClient('client-closed')
    this.trace?.onFailure('member-timeout')
    const cause = hasBegun ? 'silent during the response' : 'no response'
    if (this.#isAbandoned) return this.#drop('client-closed')
    const isStream = hasBegun ? this.#isOpenEnded : this.isGrpc && !requestComplete
    // A client that ended right after its request may have left a long poll, or may still await a response.
    const mayRetry = !hasEnded && this.phase === Phase.awaited && this.action.retries?.onTimeout === true
    if (mayRetry && this.#retry(!isStream, 'member-timeout')) return
    if (hasEnded || isStream) this.#failWithoutBlame('member-timeout', cause)
    else this.#memberFailed('member-timeout', cause, true)
  }
}
