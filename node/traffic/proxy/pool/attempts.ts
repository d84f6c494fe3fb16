/**
 * The attempts of one request, connection or UDP session to get a member: circuit breaker, persistence, queue, pick,
 * connect, retry and passive health. The owner speaks the protocol and reports the outcome. Reusable.
 */
import { failsVerification, rejectsCertificate } from '../../../config/values/tls-remedy.ts'
import type { Circuit } from '../../health/circuit.ts'
import { isLocalError } from '../../health/probe/local-errors.ts'
import type { Head } from '../http/message/head.ts'
import type { RetriesPlan } from '../route/plan.ts'
import type { RetryBudget } from '../route/retry-budget.ts'
import { isHandedOver, sharesPorts, type SourceAddress } from '../route/source-plan.ts'
import type { MemberPlan } from '../route/table.ts'
import { clientNameOf } from '../shared/client-name.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { RequestSource } from '../shared/failed-paths.ts'
import { ListenerField, maxMembers, MemberField, type Shared } from '../shared/memory.ts'
import { clientHash } from '../shared/sticky-clients.ts'
import { proxyHeader } from '../transport/proxy-protocol.ts'
import { withTlsFacts } from '../transport/proxy-tls-facts.ts'
import { ownSource } from '../transport/transparent-socket.ts'
import type { ClientTls, Connection, ConnectionFacts, ConnectionOwner, Transport } from '../transport/transport.ts'
import { canReach, isUsableSource } from './client-source.ts'
import type { IdleConnections } from './idle-connections.ts'
import { Stick } from './stick.ts'
import type { PoolRuntime } from './pool.ts'
import type { PoolQueue, Queues, Waiter } from './queue.ts'
import { rebaseIndex, rebaseStick } from './rebase.ts'
import { requestedName } from './requested-name.ts'
import { isLost, nodeAddress } from './source-addresses.ts'
import { SourceWatch } from './source-watch.ts'
import type { Ticket } from './wait-queue.ts'
import { GatedConnection, type GateHost } from './gated-connection.ts'

/** What attempts need of their worker. */
export interface AttemptsHost extends GateHost {
  readonly shared: Shared
  readonly queues: Queues
  readonly idle: IdleConnections
  readonly transport: Transport
  readonly nowMs: number
  memberTls(member: MemberPlan): ClientTls | undefined
}

/** Receives the outcome of a wait in the pool's queue. */
export interface QueueOwner {
  /** A member has been picked. */
  onDequeued(): void
  onQueueFailure(code: ErrorCode): void
}

/** The retry settings of an HTTP route. */
export interface RetryPolicy {
  /** Undefined: the pool's `retries` apply, to failed connections only. */
  readonly retries: RetriesPlan | undefined
  readonly budget: RetryBudget | undefined
  /** Where retries are counted. */
  readonly listenerSlot: number
}

/** The code for the error of a connection that could not be made. */
export function connectErrorCode(error: string): ErrorCode {
  if (error === 'EMFILE' || error === 'ENFILE') return 'descriptor-limit'
  if (isLocalError(error)) return 'resource-limit'
  return error.startsWith('tls ') ? 'member-tls-failed' : 'member-connect-failed'
}

/** Whether a code reports a shortage on this node, which is never counted against a member. */
export function isShortage(code: ErrorCode | undefined): boolean {
  return code === 'descriptor-limit' || code === 'resource-limit'
}

/** How often one request connects again because idle connections have made room. */
const maxShortageRetries = 3
/** While a draining node shares the source address, a connection that takes this long starts again from another port. */
const portConflictMs = 1000
const maxPortChanges = 2
/** How often one pick starts over because another request of the same client has chosen first. */
const maxConflicts = 4
/**
 * The delay of a pool without `retryDelay`, where a member on standby may not take the retry. It is HAProxy's: with
 * less, the retries would end before a server has restarted or its checks have failed.
 */
const standbyRetryDelayMs = 1000

/** Tells apart the pooled connections of members. One without a port has some for each port that clients use. */
export function connectionKey({ slot, port }: MemberPlan, clientPort: number): number {
  return port === 0 ? slot + clientPort * maxMembers : slot
}

export class Attempts implements Waiter {
  /** A pick moves on to the pool's current version. */
  pool: PoolRuntime | undefined = undefined
  /** The member at which a connection slot is held: an index into the pool's members; -1: none. */
  index = -1
  /** The input of hash balancing. */
  key = 0
  /** Names a member for the first pick to prefer. It is asked at the pick, which may follow a wait in the queue. */
  preferred: { pinnedMember(pool: PoolRuntime): number } | undefined = undefined
  /** The client's persistence state; only where the pool has persistence. */
  stick: Stick | undefined = undefined
  /** The client's address where connections are made from it (transparent mode); else empty. */
  source = ''
  /** The address of the SNAT pool that the current connection comes from. */
  snat: SourceAddress | undefined = undefined
  /** When a delayed retry is due, by the worker's clock; 0: none is waiting. */
  retryAtMs = 0
  /** How many were in the queue when this one joined it; -1: it has not. */
  queuedBehind = -1
  /** From `requestedName`, if the pool uses TLS; else empty. */
  #requestedName = ''
  /** The SNAT addresses that have failed for the current member. */
  #failedSnat: string[] | undefined = undefined
  /** From `SourceAddresses.keyOf`. */
  #snatKey = 0
  #sourceListenerSlot = 0
  /** How many of `#tried` do not count: `source` cannot reach them, or they are `#ownRetries`. */
  #skipped = 0
  /** How often a persistent client has waited for its own member. */
  #ownRetries = 0
  readonly #host: AttemptsHost
  /** HTTP: the request that the member has got. Passive health checks compare members by its path. */
  request: RequestSource | undefined = undefined
  readonly #isLayer4: boolean
  /** Indexes into the pool's members; -1 for one that has left the pool or may be picked again. */
  #tried: number[] = []
  #policy: RetryPolicy | undefined
  /** A client address whose persistence entry is looked up at the next pick. */
  #address: Uint8Array | undefined
  #persistent = false
  /** The client's address, for counting the clients of a draining or failing member. */
  #client: Uint8Array | undefined = undefined
  /** The member replaces the client's own, and gets its persistence entry at `confirmMember`. */
  #isReplacement = false
  /** The replacement's `Shared.outages` when it was picked. */
  #outagesBefore = 0
  #ticket: Ticket<Waiter> | undefined
  /** The queue of the version that the wait began with. */
  #poolQueue: PoolQueue | undefined
  /** Where the ticket is: that queue, or one of its members'. */
  #queue: PoolQueue | undefined
  /** Set during a pick whose owner can wait. Retries and UDP sessions cannot, and take another member. */
  #canWait = false
  #owner: QueueOwner | undefined
  /** The start time for the member's latency. */
  #startedMs = 0
  /** The member's requests in flight at that time; set only if the pool measures latency. */
  #load = 1
  /** `IdleConnections.closed` at the last `connect`. */
  #closedBefore = 0
  #shortageRetries = 0
  #portChanges = 0
  /** The half-open circuit that awaits the verdict of this request. */
  #trialOf: Circuit | undefined = undefined

  constructor(host: AttemptsHost, layer: 'http' | 'layer4' = 'http') {
    this.#host = host
    this.#isLayer4 = layer === 'layer4'
  }

  /**
   * Whether a retry may go to a member on standby. A connection would stay there for hours beside those to the active
   * member, so that a database's clients would write to two servers.
   */
  get #usesSpares(): boolean {
    return !this.#isLayer4 && this.pool!.plan.retryOnBackup
  }

  /** How many members have been picked. */
  get count(): number {
    return this.#tried.length - this.#skipped
  }
  /** The member at `index`. */
  get member(): MemberPlan {
    return this.pool!.plan.members[this.index]!
  }
  /** The server name that the request gives to its connection to `member`; empty: that of the member's TLS settings. */
  get serverName(): string {
    return this.#requestedName !== '' && this.member.tls?.followsHost === true ? this.#requestedName : ''
  }
  get queued(): boolean {
    return this.#ticket !== undefined
  }

  /** @param pool its current version */
  begin(pool: PoolRuntime, policy?: RetryPolicy): void {
    this.pool = pool
    this.#policy = policy
    this.#persistent = false
    this.#isReplacement = false
    this.#shortageRetries = this.#portChanges = this.#ownRetries = 0
    this.source = this.#requestedName = ''
    this.snat = undefined
  }

  /** After `begin`, on a transparent listener: connections are made from the client's address. */
  useSource(address: string, listenerSlot: number): void {
    this.source = address
    this.#sourceListenerSlot = listenerSlot
  }

  /** Checks maintenance and the circuit breaker, which counts the call if half-open. @returns why not, or empty */
  admit(): ErrorCode | '' {
    const { health } = this.pool!
    if (!health.gated) return ''
    const refusal = health.refuses()
    if (refusal === '') this.#trialOf = health.halfOpenCircuit
    return refusal
  }

  /** The request ends without a verdict on its member. A half-open circuit admits another one in its place. */
  returnTrial(): void {
    this.#trialOf?.returnTrial()
    this.#trialOf = undefined
  }

  /** Notes the client for the choice of a SNAT address. `identifyRequest` and `identifyAddress` include this. */
  identifyForSnat(address: Uint8Array): void {
    const { sources } = this.pool!
    if (sources !== undefined) this.#snatKey = sources.keyOf(address)
  }

  /** Notes the Host that the member will get, as the TLS server name. `identifyRequest` includes this. */
  identifyHost(head: Head): void {
    if (this.pool!.plan.members[0]?.tls !== undefined) this.#requestedName = requestedName(head)
  }

  /** Reads what the pick depends on from a request. Persistence may remove its cookie from the head. */
  identifyRequest(head: Head, address: Uint8Array): void {
    const pool = this.pool!
    this.key = pool.keyOf(head, head.buffer, address)
    this.identifyForSnat(address)
    this.identifyHost(head)
    this.#client = address
    this.#persistent = pool.persistence !== undefined
    pool.persistence?.read((this.stick ??= new Stick()), head, head.buffer, address)
  }

  /** The same for a client of which only the address is known (as ASCII text). */
  identifyAddress(address: Uint8Array): void {
    this.key = this.pool!.keyOfAddress(address)
    this.identifyForSnat(address)
    this.#persistent = this.pool!.persistence !== undefined
    this.#address = this.#client = address
  }

  /** After `identifyAddress`: persists on this key instead of the address. */
  persistOn(key: Buffer): void {
    this.#address = undefined
    this.pool!.persistence?.readKey?.((this.stick ??= new Stick()), key)
  }

  /** After `identifyRequest`: replaces what it has taken from the request. */
  useKey(key: Buffer): void {
    this.key = this.pool!.keyOfAddress(key)
    this.pool!.persistence?.readKey?.(this.stick!, key)
  }

  /** Takes a connection slot at an untried member. @returns false: there is none; `pool` and `index` are unchanged */
  pick(): boolean {
    const { pool, stick } = this
    const { current } = pool!
    if (current === pool) return this.source === '' ? this.#pickAny() : this.#pickReachable()
    const [tried, skipped, persistent] = [this.#tried, this.#skipped, this.#persistent]
    this.#moveTo(current)
    if (this.pick()) return true
    // The owner still deals with its last member, by that member's index.
    this.pool = pool
    this.stick = stick
    this.#tried = tried
    this.#skipped = skipped
    this.#persistent = persistent
    return false
  }

  #moveTo(pool: PoolRuntime): void {
    if (pool === this.pool) return
    const { plan } = this.pool!
    this.pool = pool
    this.#tried = this.#tried.map((index) => rebaseIndex(index, plan, pool.plan))
    if (pool.persistence === undefined) this.#persistent = false
    else this.stick = rebaseStick(this.stick, plan, pool.plan)
  }

  /** Never falls back to the node's own address, which members may trust. */
  #pickReachable(): boolean {
    const { source, index } = this
    if (!this.#hasReachableMember()) {
      this.#host.shared.addListener(this.#sourceListenerSlot, ListenerField.unusableSources, 1)
      return false
    }
    while (this.#pickAny()) {
      if (canReach(source, this.member.address)) return true
      this.pool!.release(this.index)
      this.index = index
      this.#skipped++
    }
    return false
  }

  #hasReachableMember(): boolean {
    const { members } = this.pool!.plan
    if (!isUsableSource(this.source)) return false
    for (let i = 0; i < members.length; i++) if (canReach(this.source, members[i]!.address)) return true
    return members.length === 0
  }

  #pickAny(): boolean {
    const pool = this.pool!
    const pinned = this.preferred?.pinnedMember(pool) ?? -1
    let index = pinned
    if (index < 0 || this.#tried.length > 0 || !pool.take(index)) {
      if (this.#canWait && this.#tried.length === 0 && pinned >= 0 && pool.keeps(pinned)) return false
      index = this.#persistent
        ? this.#pickPersistent(pool)
        : pool.pick(this.#tried, this.key, undefined, this.#usesSpares)
    }
    if (index < 0) return false
    this.index = index
    this.#tried.push(index)
    this.#failedSnat = undefined
    if (this.#persistent || index === pinned) this.#noteIfDraining()
    return true
  }

  #noteIfDraining(): void {
    const { shared } = this.#host
    const { slot } = this.member
    if (shared.health(slot) !== 'draining') return
    const hash = this.#persistent && this.stick!.keyed ? this.stick!.low : this.#client && clientHash(this.#client)
    shared.stickyClients.note(slot, hash ?? 0, shared.nowMs)
  }

  #lookUp(): Stick {
    const stick = (this.stick ??= new Stick())
    if (this.#address !== undefined) this.pool!.persistence!.readAddress(stick, this.#address)
    this.#address = undefined
    return stick
  }

  #pickPersistent(pool: PoolRuntime): number {
    const persistence = pool.persistence!
    const stick = this.#lookUp()
    for (let conflicts = 0; ; conflicts++) {
      const index = this.#pickFor(stick, pool)
      if (index < 0) return index
      // A backup only stands in. The client returns to its own member, which may still have its session.
      const { members } = pool.plan
      if (members[index]!.backup && stick.named >= 0 && !members[stick.named]!.backup) stick.stays = true
      // A node that has lost its link to all members must not move their clients, which another node will serve.
      this.#isReplacement = !stick.stays && index !== stick.named && this.#hasMember(stick)
      if (this.#isReplacement) this.#outagesBefore = this.#host.shared.outages(pool.plan.members[index]!.slot)
      if (stick.stays || this.#isReplacement || persistence.chosen(stick, index) || conflicts === maxConflicts)
        return index
      pool.release(index)
    }
  }

  /** Takes the client's member if possible, and otherwise balances. */
  #pickFor(stick: Stick, pool: PoolRuntime): number {
    const { named } = stick
    stick.stays = false
    if (named >= 0 && !this.#tried.includes(named) && pool.holdsSessions(named)) {
      if (pool.take(named)) return named
      stick.stays = true
      if (this.#canWait) return -1
    }
    // The cookie goes on naming the client's own member, so that member's index chooses among the backups.
    const backupSeeds = named >= 0 && !stick.keyed ? pool.backupSeeds : undefined
    if (backupSeeds !== undefined) return pool.pick(this.#tried, named, backupSeeds, this.#usesSpares)
    const persistence = pool.persistence!
    // Until the entry has moved, only a hash makes the client's concurrent requests agree on the replacement.
    const isMoving = !stick.stays && this.#hasMember(stick)
    const seeds = isMoving ? persistence.replacementSeeds : stick.keyed ? persistence.seeds : undefined
    return pool.pick(this.#tried, seeds === undefined ? this.key : stick.low, seeds, this.#usesSpares)
  }

  /** Whether the client has an entry for one of the pool's members, from an earlier request or attempt. */
  #hasMember(stick: Stick): boolean {
    return stick.keyed && (stick.named >= 0 || this.count > 0)
  }

  /** The member can be reached: if it replaces the client's own, the client stays with it from now on. */
  confirmMember(): void {
    if (!this.#isReplacement) return
    this.#isReplacement = false
    if (this.index < 0 || !this.pool!.holdsSessions(this.index)) return
    // After an outage of the member, the response is late, as when a lost link returns. Another node may serve the client now.
    if (this.#host.shared.outages(this.member.slot) !== this.#outagesBefore) return
    this.pool!.persistence?.chosen(this.stick!, this.index)
  }

  // — the queue, while all members or the client's own are at their limits —

  /** The first pick. It overtakes no queued request that could use the same connection slot. */
  acquire(): boolean {
    const { queue, plan, current } = this.pool!
    if (queue === undefined) return this.pick()
    if (!queue.waits) return this.#pickOrWait()
    if (plan.maxConnections > 0 || queue.hasWaiters) return false
    current.yieldsToWaiters = true
    const isPicked = this.#pickOrWait()
    current.yieldsToWaiters = false
    return isPicked
  }

  #pickOrWait(): boolean {
    this.#canWait = true
    const isPicked = this.pick()
    this.#canWait = false
    return isPicked
  }

  /** The index of the member that the client must wait for; -1: any will do. */
  #ownMember(): number {
    const pool = this.pool!
    const pinned = this.preferred?.pinnedMember(pool) ?? -1
    if (pinned >= 0 && this.#tried.length === 0 && pool.keeps(pinned)) return pinned
    const named = this.#persistent ? this.#lookUp().named : -1
    return named >= 0 && !this.#tried.includes(named) && pool.holdsSessions(named) ? named : -1
  }

  #chooseQueue(): PoolQueue {
    const own = this.#ownMember()
    const member = own < 0 ? undefined : this.pool!.plan.members[own]!
    return member === undefined || member.maxConnections === 0
      ? this.#poolQueue!
      : this.#poolQueue!.ofMember(member.slot)
  }

  /** After `acquire` has failed: whether waiting can help. */
  get mayQueue(): boolean {
    const { queue, full } = this.pool!
    return queue !== undefined && (full || this.#ownMember() >= 0) && (this.source === '' || this.#hasReachableMember())
  }

  /** Joins the queue. @param priority of the route. @param head of a request, for the priority header */
  enqueue(owner: QueueOwner, clientAddress: string, priority: number | undefined, head?: Head): void {
    this.#poolQueue = this.pool!.queue!
    const queue = (this.#queue = this.#chooseQueue())
    this.#owner = owner
    this.queuedBehind = this.#host.shared.waiting(this.pool!.plan.slot)
    const client = clientNameOf(clientAddress)
    this.#ticket = this.#host.queues.join(queue, this, client, queue.priorityOf(priority, head), this.#host.nowMs)
    if (this.#ticket === undefined) owner.onQueueFailure('queue-full')
  }

  takeSlot(): boolean {
    if (this.refusal() === 'maintenance') return false
    if (!this.#pickOrWait()) {
      // The client's member may have left service, or another of its requests may have given it one.
      const queue = this.#chooseQueue()
      if (queue !== this.#queue) this.#ticket = this.#host.queues.move(this.#queue!, this.#ticket!, queue)
      this.#queue = queue
      return false
    }
    this.#ticket = this.#queue = this.#poolQueue = undefined
    this.#owner!.onDequeued()
    return true
  }

  onQueueFailure(code: ErrorCode): void {
    this.#owner!.onQueueFailure(code)
  }

  onDisplaced(ticket: Ticket<Waiter>): void {
    // A reply may begin its connection's next request, which would overwrite the head being processed.
    queueMicrotask(() => {
      if (this.#ticket === ticket) this.onQueueFailure('queue-full')
    })
  }

  refusal(): ErrorCode | '' {
    this.#moveTo(this.pool!.current)
    if (this.pool!.plan.health.maintenance?.enabled === true) return 'maintenance'
    return this.pool!.full || this.#ownMember() >= 0 ? '' : 'no-member-available'
  }

  // — one attempt —

  /** Connects to the member, with the pool's TLS and PROXY header. @param client whom that header names, if anybody */
  connect(
    owner: ConnectionOwner,
    port: number,
    client: ConnectionFacts | undefined,
    tls: ClientTls | undefined = this.#host.memberTls(this.member),
  ): Connection {
    const { member, serverName } = this
    const { proxyVersion, sendsTlsFacts, tcpKeepalive } = this.pool!.plan
    let header = proxyVersion === 0 ? undefined : proxyHeader(proxyVersion, client?.endpoints)
    if (sendsTlsFacts && client?.tls !== undefined) header = withTlsFacts(header!, client.tls)
    const { idle } = this.#host
    this.#closedBefore = idle.closed
    idle.makeRoom()
    const connection = this.#host.transport.connect(
      member.address,
      port,
      owner,
      // A certificate for the member itself is as good as one for the site.
      tls && serverName !== '' ? { ...tls, serverName, otherName: tls.serverName || member.address } : tls,
      header,
      this.nextSource(),
      tcpKeepalive,
    )
    const { gate } = this.pool!.plan
    const gated = gate === undefined ? connection : new GatedConnection(connection, gate, this.index, this.#host)
    if (this.snat !== undefined) this.#watchSource(connection, this.snat)
    return gated
  }

  #watchSource(connection: Connection, source: SourceAddress): void {
    const mayConflict = sharesPorts(source) && this.#portChanges < maxPortChanges
    const limitMs = mayConflict ? Math.min(portConflictMs, this.pool!.plan.connectMs / 2) : Infinity
    void new SourceWatch(connection, source, this.#host, limitMs)
  }

  /** The source of a new connection, as `Transport.connect` takes it. */
  nextSource(): string {
    const { sources } = this.pool!
    this.snat = sources?.take(this.index, this.#failedSnat, this.#snatKey)
    return sources === undefined || this.source !== '' || this.snat === nodeAddress
      ? this.source
      : ownSource(this.snat?.address)
  }

  /** The SNAT address that a shared connection must have. undefined: any. */
  get requiredSnat(): string | undefined {
    return this.pool!.sources?.required(this.index, this.#failedSnat, this.#snatKey)
  }

  /** Takes the source address of a pooled connection. @returns false: the pool or the node no longer has it */
  adoptSource(snat: SourceAddress | undefined): boolean {
    const { sources } = this.pool!
    this.snat = snat
    return sources === undefined ? snat === undefined : sources.allows(snat)
  }

  /** After a failed connection: whether its source address is missing, handed over or out of ports, and another address or port can be tried. */
  switchSource(code: ErrorCode): boolean {
    if (this.snat === undefined || (code !== 'resource-limit' && !isLost(this.snat))) return false
    if (isHandedOver(this.snat)) return true
    const failed = [...(this.#failedSnat ?? []), this.snat.address]
    this.#failedSnat = this.pool!.sources?.hasAnother(this.index, failed) === true ? failed : undefined
    // `sharesPorts` may have ended since the connection began.
    const changesPort = code === 'resource-limit' && this.#portChanges++ < maxPortChanges
    return changesPort || this.#failedSnat !== undefined
  }

  /** The member has got the request, connection or session. */
  connected(): void {
    this.#host.shared.addMember(this.member.slot, MemberField.requests, 1)
  }

  /** A packet of the member has arrived, so its return path works. */
  reached(): void {
    if (this.source !== '') this.#host.shared.addMember(this.member.slot, MemberField.transparentResponses, 1)
  }

  /**
   * The member has not responded in time.
   * @returns whether a missing return path may be the cause: the client's address was used, and health checks pass
   */
  suspectReturnPath(): boolean {
    if (this.source === '') return false
    const { shared } = this.#host
    const { slot } = this.member
    if (this.pool!.plan.health.returnPathGraceMs === 0 || shared.health(slot) !== 'up') return false
    shared.addMember(slot, MemberField.transparentTimeouts, 1)
    shared.addListener(this.#sourceListenerSlot, ListenerField.transparentTimeouts, 1)
    return true
  }

  /** The member's latency counts from now. */
  startClock(): void {
    this.#startedMs = performance.now()
    if (this.pool!.measures && this.index >= 0) this.#load = Math.max(1, this.#host.shared.active(this.member.slot))
  }

  /** Counts a response head for the latency in the member's status. */
  countFirstByte(nowMs: number): void {
    const { shared } = this.#host
    const { slot } = this.member
    shared.addMember(slot, MemberField.firstByteMs, nowMs - this.#startedMs)
    shared.addMember(slot, MemberField.timedResponses, 1)
  }

  /** @param status of an HTTP response below 500 */
  recordLatency(status = 200): void {
    if (!this.pool!.measures) return
    const { shared } = this.#host
    const { slot } = this.member
    const latencyUs = Math.round((performance.now() - this.#startedMs) * 1000)
    shared.recordLatency(slot, latencyUs)
    if (!this.pool!.isAdaptive) return
    // A member that rejects requests at once must not look fast.
    if (status === 429) shared.estimates.recordFailure(slot, shared.nowMs)
    else if (status >= 400) shared.estimates.recordSuccess(slot, shared.nowMs)
    else shared.estimates.recordLatency(slot, latencyUs, this.#load, shared.nowMs)
  }

  /**
   * The client or a deadline has ended the wait for the member. Without this, a hung member would keep its low latency.
   * @param sinceMs when the wait began, if not at `startClock`
   */
  recordWait(sinceMs = this.#startedMs): void {
    if (this.index < 0 || !this.pool!.isAdaptive) return
    const { shared } = this.#host
    const { slot } = this.member
    const load = Math.max(1, shared.active(slot))
    shared.estimates.recordWait(slot, (performance.now() - sinceMs) * 1000, load, shared.nowMs)
  }

  /** Passive health: the member works. */
  succeeded(): void {
    const { health } = this.pool!
    this.#trialOf = undefined
    if (health.counts) health.succeeded(this.member.slot)
  }

  /** Passive health: the member has sent a response with this status. */
  responded(status: number): void {
    // A replacement that fails too is no reason to give up the client's own member.
    if (status < 500) this.confirmMember()
    const { health } = this.pool!
    this.#trialOf = undefined
    if (health.counts) health.answered(this.member.slot, status, this.#client, this.request)
  }

  /** The response is not retried: counts it for the member's errors or latency. */
  accepted(status: number): void {
    if (status >= 500) this.failed(false)
    else this.recordLatency(status)
  }

  /** The member has failed after it was connected. @param unhealthy it counts for passive health, too */
  failed(unhealthy: boolean): void {
    this.#countFailure(this.member.slot, MemberField.errors, unhealthy)
  }

  /** Counts an error in the member's statistics only, because the client may have caused it. */
  countError(): void {
    this.#host.shared.addMember(this.member.slot, MemberField.errors, 1)
  }

  /** Counts a failure that either side's certificate has caused. @returns whether the member rejected the pool's */
  countRejection(cause: string): boolean {
    if (failsVerification(cause)) this.#host.shared.addMember(this.member.slot, MemberField.unverifiedCertificates, 1)
    if (!rejectsCertificate(cause)) return false
    this.#host.shared.addMember(this.member.slot, MemberField.certificateRejections, 1)
    return true
  }

  #countFailure(slot: number, field: number, unhealthy: boolean, code?: ErrorCode): void {
    if (unhealthy && isLost(this.snat)) return
    const { shared } = this.#host
    const { health, measures } = this.pool!
    shared.addMember(slot, field, 1)
    if (measures) shared.recordFailure(slot)
    if (this.pool!.isAdaptive) shared.estimates.recordFailure(slot, shared.nowMs)
    const request = field === MemberField.connectFailures ? undefined : this.request
    if (unhealthy && health.counts) health.failed(slot, this.#client, request, code === 'member-connect-failed')
  }

  /**
   * Call before `connectFailed`: moves to another source address, or closes idle connections after a shortage.
   * @returns whether either has happened since the failed attempt began, so the owner should retry the same member
   */
  reclaim(code: ErrorCode): boolean {
    if (this.switchSource(code)) return true
    if (!isShortage(code) || this.#shortageRetries === maxShortageRetries) return false
    const { idle } = this.#host
    idle.reclaim(code === 'resource-limit' ? this.member : undefined)
    if (idle.evictions === this.#closedBefore) return false
    this.#shortageRetries++
    return true
  }

  /** No connection could be made. Releases the slot. */
  connectFailed(code?: ErrorCode): void {
    if (!isShortage(code)) this.#countConnectFailure(code)
    this.release()
  }

  #countConnectFailure(code: ErrorCode | undefined): void {
    // Any client can ask for a name that the member does not have.
    const mayBeName = code === 'member-tls-failed' && this.serverName !== ''
    const isExcused = mayBeName || (code === 'member-connect-timeout' && this.suspectReturnPath())
    this.#countFailure(this.member.slot, MemberField.connectFailures, !isExcused, code)
  }

  // — retries —

  /** After `connectFailed`: whether another member may be tried. Nothing was sent, so that is always safe. */
  mayReconnect(): boolean {
    return this.#hasConnectRetries() && (this.#policy?.retries === undefined || this.#takeBudget())
  }

  #hasConnectRetries(): boolean {
    const retries = this.#policy?.retries
    if (retries === undefined) return this.count <= this.pool!.plan.retries
    return retries.onConnectFailure && this.count <= retries.attempts
  }

  /**
   * Call before `connectFailed`: schedules a retry of the same member if no other member is left, and the pool has
   * `retryDelay` or a member on standby that may not be used. A persistent client first waits for its own member. The connection slot stays taken, so that limits and the
   * order of the queue hold during the wait.
   * @returns true: the failure is counted, and the owner calls `resumeRetry` at `retryAtMs`
   */
  delayRetry(code: ErrorCode): boolean {
    const pool = this.pool!
    const retryDelayMs = pool.plan.retryDelayMs || (!this.#usesSpares && pool.hasSpares ? standbyRetryDelayMs : 0)
    if (retryDelayMs === 0 || (code !== 'member-connect-failed' && code !== 'member-connect-timeout')) return false
    if (!this.#hasConnectRetries()) return false
    const hasOthers = this.#hasUntriedMember()
    if (hasOthers && !this.#waitsForOwnMember(code)) return false
    const { nowMs } = this.#host
    if (this.#policy?.retries !== undefined && !this.#policy.budget!.take(nowMs)) return false
    if (hasOthers) {
      this.#ownRetries++
      this.#skipped++
    }
    this.#countConnectFailure(code)
    // A timeout has paced the attempts already.
    this.retryAtMs = nowMs + (code === 'member-connect-timeout' ? 1 : retryDelayMs)
    return true
  }

  /**
   * A server refuses connections for a moment when it restarts, and another member does not have the client's session.
   * After a timeout the client has waited long enough. As with HAProxy's `option redispatch`, the last of several retries
   * goes to another member.
   */
  #waitsForOwnMember(code: ErrorCode): boolean {
    const pool = this.pool!
    const { retries, retryDelayMs } = pool.plan
    if (code !== 'member-connect-failed' || retryDelayMs === 0) return false
    if (this.#ownRetries >= (retries > 1 ? retries - 1 : retries)) return false
    return this.#persistent && this.stick!.named === this.index && pool.isEligible(this.index, this.#usesSpares)
  }

  #hasUntriedMember(): boolean {
    const { pool, source } = this
    return pool!.plan.members.some(
      ({ address }, index) =>
        pool!.isEligible(index, this.#usesSpares) &&
        !pool!.isAtLimit(index) &&
        !this.#tried.includes(index) &&
        (source === '' || canReach(source, address)),
    )
  }

  /** Ends the delay. Picks again if the pool has changed or the member has left service. @returns false: no member */
  resumeRetry(): boolean {
    const pool = this.pool!
    this.retryAtMs = 0
    if (pool.current === pool && pool.isEligible(this.index, this.#usesSpares)) this.#tried.push(this.index)
    else {
      this.release()
      this.#tried.fill(-1)
      if (!this.pick()) return false
    }
    this.#countRetry(ListenerField.retries)
    return true
  }

  /** After `connectFailed`: picks another member, if that is allowed. */
  reconnect(): boolean {
    if (!this.mayReconnect() || !this.pick()) return false
    this.#countRetry(ListenerField.retries)
    return true
  }

  /**
   * Moves a request that is safe to send again to another member, if the route's limits allow it.
   * @param unhealthy as in `failed`, for the member that is given up
   * @returns false: nothing has changed
   */
  retry(unhealthy: boolean): boolean {
    const { pool, index, member } = this
    if (this.count > this.#policy!.retries!.attempts || !this.#takeBudget() || !this.pick()) return false
    this.#countFailure(member.slot, MemberField.errors, unhealthy)
    pool!.release(index)
    this.#countRetry(ListenerField.retries)
    return true
  }

  #takeBudget(): boolean {
    if (this.#policy!.budget!.take(this.#host.nowMs)) return true
    this.#countRetry(ListenerField.retriesRefused)
    return false
  }

  #countRetry(field: number): void {
    if (this.#policy !== undefined) this.#host.shared.addListener(this.#policy.listenerSlot, field, 1)
  }

  /** Gives the connection slot back, or leaves the queue. */
  release(): void {
    if (this.#ticket !== undefined) this.#host.queues.leave(this.#queue!, this.#ticket)
    this.#ticket = this.#queue = this.#poolQueue = undefined
    if (this.index >= 0) this.pool!.release(this.index)
    this.index = -1
    this.retryAtMs = 0
  }

  /** Between requests: drops all references to the table. */
  rest(): void {
    this.pool = undefined
    this.#policy = this.#trialOf = undefined
    this.#skipped = 0
    this.queuedBehind = -1
    // Setting the length would free the array's memory, and the next request would allocate it again.
    while (this.#tried.length > 0) this.#tried.pop()
  }
}
