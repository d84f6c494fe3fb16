/**
 * The memory that the workers and the main thread share. Each worker writes its own counter rows, and the main thread
 * sums them. Values with several writers use Atomics: active connections, cursors, connection limits.
 */
import { randomBytes } from 'node:crypto'
import type { MemberHealth } from '../../../observe/counters.ts'
import { errorCodes, type ErrorCode } from './error-codes.ts'
import { descriptorLimits, idleLimit, type DescriptorLimits } from './descriptors.ts'
import { allocateRing, type LogRings } from '../../../observe/rings/line-ring.ts'
import { allocateTraffic, Traffic, type TrafficSizes } from '../../../observe/traffic/traffic.ts'
import { KeyHash } from './rate-table.ts'
import { allocateConnectionTurns, ConnectionTurns } from './connection-turns.ts'
import { allocateSourceConnections, SourceConnections } from './source-connections.ts'
import { allocateOtherNodes, OtherNodes, type OtherCounts, type OtherNodesBuffers } from './other-nodes.ts'
import { allocateFailedClients, FailedClients } from './failed-clients.ts'
import { allocateFailedPaths, FailedPaths } from './failed-paths.ts'
import { allocateStickyClients, StickyClients } from './sticky-clients.ts'
import { circuitCells } from '../../health/circuit.ts'
import { estimateBytesPerMember, Estimates } from '../pool/balance/estimates.ts'
import { failureUs, faded, peakEwma } from '../pool/balance/least-response-time.ts'
import { sixteenths } from '../pool/balance/weights.ts'

/** Twice what a document may have, so that a new document finds slots beside those of the previous one. */
export const maxListeners = 8192
export const maxMembers = 102_400
export const maxPools = 20_480
export const maxRoutes = 40_960

/** The number of the queue in which a member's persistent clients wait. The numbers below it are the pools' slots. */
export const memberQueue = (memberSlot: number): number => maxPools + memberSlot

/** What a listener's QUIC sockets count, as `../transport/quic/quic.ts` names it. */
export const quicFields = [
  'packetsReceived',
  'packetsSent',
  'packetsDropped',
  'packetsLost',
  'retries',
  'statelessResets',
  'migrations',
] as const

/** Fields of a listener's row, in this order; error counts follow. */
export const ListenerField = {
  connectionsTotal: 0,
  requests: 1,
  status1: 2,
  bytesIn: 7,
  bytesOut: 8,
  retries: 9,
  retriesRefused: 10,
  copies: 11,
  copiesSkipped: 12,
  http2Connections: 13,
  http2Requests: 14,
  http3Connections: 15,
  http3Requests: 16,
  transparentTimeouts: 17,
  unusableSources: 18,
  requestRuleReplies: 19,
  responseRuleReplies: 20,
  /** The first of `quicFields`. */
  quic: 21,
  errors: 21 + quicFields.length,
} as const
/** `answers`, `latencyUs`: only where the pool's balancing asks for them (`PoolRuntime.measures`). */
export const MemberField = {
  requests: 0,
  connectFailures: 1,
  errors: 2,
  answers: 3,
  latencyUs: 4,
  transparentTimeouts: 5,
  transparentResponses: 6,
  /** HTTP responses of any status and pool, and the sum of their times to first byte. */
  timedResponses: 7,
  firstByteMs: 8,
  /** TLS alerts about the pool's client certificate. */
  certificateRejections: 9,
  /** Handshakes in which the pool did not accept the member's certificate. */
  unverifiedCertificates: 10,
  /** By the rules of passive health checks, and only where they compare members. */
  successes: 11,
} as const

const fullTrafficSizes: TrafficSizes = {
  codes: errorCodes,
  listeners: maxListeners,
  routes: maxRoutes,
  pools: maxPools,
  members: maxMembers,
}

const listenerStride = ListenerField.errors + errorCodes.length
const memberStride = Object.keys(MemberField).length

export const healthValues: readonly MemberHealth[] = ['checking', 'up', 'down', 'draining', 'disabled', 'ejected']

export interface SharedBuffers {
  readonly workers: number
  readonly listeners: SharedArrayBuffer
  readonly members: SharedArrayBuffer
  readonly connections: SharedArrayBuffer
  readonly active: SharedArrayBuffer
  readonly poolActive: SharedArrayBuffer
  /** Each worker's part of `connections`, `active` and `poolActive`. The main thread releases a dead worker's. */
  readonly connectionParts: SharedArrayBuffer
  readonly activeParts: SharedArrayBuffer
  readonly poolActiveParts: SharedArrayBuffer
  readonly health: SharedArrayBuffer
  readonly outages: SharedArrayBuffer
  readonly cursors: SharedArrayBuffer
  readonly versions: SharedArrayBuffer
  /** The tick count of each worker's timer, for the watchdog. */
  readonly turns: SharedArrayBuffer
  /** How long each worker's event loop has waited for events, in milliseconds. */
  readonly idleTimes: SharedArrayBuffer
  /** Descriptors in use: of all workers, then each worker's own part. */
  readonly descriptors: SharedArrayBuffer
  readonly descriptorLimits: DescriptorLimits
  readonly traffic: SharedArrayBuffer
  /** The number of rows of each kind in `traffic`. */
  readonly trafficSizes: TrafficSizes
  readonly sources: SharedArrayBuffer
  readonly otherNodes: OtherNodesBuffers
  readonly connectionTurns: SharedArrayBuffer
  /** Queued requests by pool, in total and by worker; and how often a connection slot was freed while some waited. */
  readonly waiting: SharedArrayBuffer
  /** By queue (see `memberQueue`) and worker: the rank of its next request. A higher one goes first; 0: it has none. */
  readonly queueRanks: SharedArrayBuffer
  /** Lines of the access log on their way to the main thread, by worker. */
  readonly logToFile: readonly SharedArrayBuffer[]
  readonly logToStdout: readonly SharedArrayBuffer[]
  readonly logCopies: readonly SharedArrayBuffer[]
  /** The secret of key hashes, so that a client cannot choose keys that collide. */
  readonly hashSeeds: readonly [number, number]
  /** Per member: peak EWMA of its latency in microseconds, and when it was written. */
  readonly latencies: SharedArrayBuffer
  /** Per member: what adaptive balancing knows of it. */
  readonly estimates: SharedArrayBuffer
  /** Per member and `Factor`: what its weight is reduced by, sixteenths. */
  readonly reductions: SharedArrayBuffer
  /** Per member: failures in a row, of all workers; and behind all of them, per member: failures in all. */
  readonly failures: SharedArrayBuffer
  /** Per member, 1: its remaining connections must be closed. */
  readonly cuts: SharedArrayBuffer
  readonly stickyClients: SharedArrayBuffer
  readonly failedClients: SharedArrayBuffer
  readonly failedPaths: SharedArrayBuffer
  /** Per member, 1: its latest failure was a refused connection. */
  readonly refusals: SharedArrayBuffer
  /** Per pool: the cells of its circuit breaker. */
  readonly circuits: SharedArrayBuffer
  /** Per pool, 1: a member has failed since the main thread last looked. */
  readonly failedPools: SharedArrayBuffer
}

/** What the weight of a member is multiplied by; written by the main thread. */
export const Factor = { slowStart: 0, dynamic: 1 } as const

/** From this thread's clock to one that all threads share: milliseconds since the machine started. */
const sharedClockOffsetMs = Number(process.hrtime.bigint() / 1000n) / 1000 - performance.now()
export function sharedNowMs(): number {
  // In 32 bits it wraps after 49 days, so only differences are used.
  return (performance.now() + sharedClockOffsetMs) | 0
}

/** Increments a counter that is below `limit`. Adding first and undoing it later could get another worker refused. */
function addBelow(counts: Int32Array, at: number, limit: number): boolean {
  for (;;) {
    const seen = Atomics.load(counts, at)
    if (seen >= limit) return false
    if (Atomics.compareExchange(counts, at, seen, seen + 1) === seen) return true
  }
}

/** @param slots fewer slots than the limits are only for a single worker */
export function allocate(
  workers: number,
  limits: DescriptorLimits = descriptorLimits(Infinity, workers),
  trafficSizes: TrafficSizes = fullTrafficSizes,
  slots: TrafficSizes = fullTrafficSizes,
): SharedBuffers {
  return {
    workers,
    listeners: new SharedArrayBuffer(8 * workers * slots.listeners * listenerStride),
    members: new SharedArrayBuffer(8 * workers * slots.members * memberStride),
    connections: new SharedArrayBuffer(4 * slots.listeners),
    active: new SharedArrayBuffer(4 * slots.members),
    connectionParts: new SharedArrayBuffer(4 * workers * slots.listeners),
    activeParts: new SharedArrayBuffer(4 * workers * slots.members),
    poolActive: new SharedArrayBuffer(4 * slots.pools),
    poolActiveParts: new SharedArrayBuffer(4 * workers * slots.pools),
    health: new SharedArrayBuffer(slots.members),
    outages: new SharedArrayBuffer(slots.members),
    cursors: new SharedArrayBuffer(4 * slots.pools),
    versions: new SharedArrayBuffer(4),
    turns: new SharedArrayBuffer(4 * workers),
    idleTimes: new SharedArrayBuffer(8 * workers),
    descriptors: new SharedArrayBuffer(4 * (workers + 1)),
    descriptorLimits: limits,
    traffic: allocateTraffic(workers, trafficSizes),
    trafficSizes,
    sources: allocateSourceConnections(workers),
    otherNodes: allocateOtherNodes(slots),
    connectionTurns: allocateConnectionTurns(workers, slots.listeners),
    waiting: new SharedArrayBuffer(4 * (2 + maxPools * (1 + workers))),
    queueRanks: new SharedArrayBuffer((maxPools + slots.members) * workers),
    logToFile: Array.from({ length: workers }, allocateRing),
    logToStdout: Array.from({ length: workers }, allocateRing),
    logCopies: Array.from({ length: workers }, allocateRing),
    hashSeeds: [randomBytes(4).readInt32LE(), randomBytes(4).readInt32LE()],
    latencies: new SharedArrayBuffer(2 * 4 * slots.members),
    estimates: new SharedArrayBuffer(estimateBytesPerMember * slots.members),
    reductions: new SharedArrayBuffer(2 * slots.members),
    failures: new SharedArrayBuffer(2 * 4 * slots.members),
    cuts: new SharedArrayBuffer(slots.members),
    stickyClients: allocateStickyClients(),
    failedClients: allocateFailedClients(slots.members),
    failedPaths: allocateFailedPaths(slots.members, slots.pools),
    refusals: new SharedArrayBuffer(slots.members),
    circuits: new SharedArrayBuffer(4 * circuitCells * slots.pools),
    failedPools: new SharedArrayBuffer(slots.pools),
  }
}

/** Views on the shared memory; `worker`: whose rows `add…` writes. */
export class Shared {
  readonly traffic: Traffic
  readonly sources: SourceConnections
  readonly otherNodes: OtherNodes
  readonly connectionTurns: ConnectionTurns
  readonly keyHash: KeyHash
  readonly estimates: Estimates
  readonly stickyClients: StickyClients
  /** This worker's log rings to the main thread. */
  readonly logRings: LogRings
  readonly #listeners: Float64Array
  readonly #members: Float64Array
  readonly #connections: Int32Array
  readonly #active: Int32Array
  readonly #connectionParts: Int32Array
  readonly #activeParts: Int32Array
  readonly #poolActive: Int32Array
  readonly #poolActiveParts: Int32Array
  readonly #health: Uint8Array
  readonly #outages: Uint8Array
  readonly #cursors: Int32Array
  readonly #versions: Int32Array
  readonly #turns: Int32Array
  readonly #idleTimes: Float64Array
  /** Slots freed while requests were queued; then queued requests in total, by pool, and by worker and pool. */
  readonly #waiting: Int32Array
  readonly #queueRanks: Uint8Array
  readonly #descriptors: Int32Array
  readonly #idleLimit: number
  readonly #descriptorLimits: DescriptorLimits
  readonly #latencies: Int32Array
  readonly #reductions: Uint8Array
  /** Failures in a row per member: `PoolHealth` counts, `MemberWatch` decides. */
  readonly failures: Int32Array
  /** Failures in all per member. It wraps, so only differences are used. */
  readonly failuresTotal: Int32Array
  readonly failedClients: FailedClients
  readonly failedPaths: FailedPaths
  readonly refusals: Uint8Array
  readonly circuits: Int32Array
  readonly #failedPools: Buffer
  readonly #cuts: Uint8Array
  /** A coarse reading of the clock that all threads share. */
  #nowMs = sharedNowMs()
  readonly #workers: number
  readonly #listenerRow: number
  readonly #memberRow: number
  /** Main thread only: what a slot had counted for its previous name. */
  readonly #listenerBase = new Map<number, readonly number[]>()
  readonly #memberBase = new Map<number, readonly number[]>()
  readonly #worker: number
  /** The index of the worker that this view belongs to. */
  get worker(): number {
    return this.#worker
  }

  constructor(buffers: SharedBuffers, worker: number) {
    this.#listeners = new Float64Array(buffers.listeners)
    this.#members = new Float64Array(buffers.members)
    this.stickyClients = new StickyClients(buffers.stickyClients)
    this.#connections = new Int32Array(buffers.connections)
    this.#active = new Int32Array(buffers.active)
    this.#connectionParts = new Int32Array(buffers.connectionParts)
    this.#activeParts = new Int32Array(buffers.activeParts)
    this.#poolActive = new Int32Array(buffers.poolActive)
    this.#poolActiveParts = new Int32Array(buffers.poolActiveParts)
    this.#health = new Uint8Array(buffers.health)
    this.#outages = new Uint8Array(buffers.outages)
    this.#cursors = new Int32Array(buffers.cursors)
    this.#versions = new Int32Array(buffers.versions)
    this.#turns = new Int32Array(buffers.turns)
    this.#idleTimes = new Float64Array(buffers.idleTimes)
    this.#waiting = new Int32Array(buffers.waiting)
    this.#queueRanks = new Uint8Array(buffers.queueRanks)
    this.#descriptors = new Int32Array(buffers.descriptors)
    this.#descriptorLimits = buffers.descriptorLimits
    this.#idleLimit = idleLimit(buffers.descriptorLimits)
    this.#latencies = new Int32Array(buffers.latencies)
    this.estimates = new Estimates(buffers.estimates)
    this.#reductions = new Uint8Array(buffers.reductions)
    this.failures = new Int32Array(buffers.failures, 0, this.#active.length)
    this.failuresTotal = new Int32Array(buffers.failures, 4 * this.#active.length)
    this.failedClients = new FailedClients(buffers.failedClients)
    this.failedPaths = new FailedPaths(buffers.failedPaths, this.#poolActive.length)
    this.refusals = new Uint8Array(buffers.refusals)
    this.circuits = new Int32Array(buffers.circuits)
    this.#failedPools = Buffer.from(buffers.failedPools)
    this.#cuts = new Uint8Array(buffers.cuts)
    this.traffic = new Traffic(buffers.traffic, buffers.trafficSizes, worker)
    this.sources = new SourceConnections(buffers.sources, worker)
    this.otherNodes = new OtherNodes(buffers.otherNodes)
    this.connectionTurns = new ConnectionTurns(buffers.connectionTurns, buffers.workers, worker)
    this.keyHash = new KeyHash(...buffers.hashSeeds)
    this.logRings = {
      file: buffers.logToFile[worker]!,
      stdout: buffers.logToStdout[worker]!,
      copy: buffers.logCopies[worker]!,
    }
    this.#workers = buffers.workers
    this.#worker = worker
    this.#listenerRow = worker * maxListeners * listenerStride
    this.#memberRow = worker * maxMembers * memberStride
  }

  // — one writer each —

  addListener(slot: number, field: number, amount: number): void {
    const at = this.#listenerRow + slot * listenerStride + field
    this.#listeners[at]! += amount
  }
  addError(slot: number, code: ErrorCode): void {
    this.addListener(slot, ListenerField.errors + errorCodes.indexOf(code), 1)
  }
  addMember(slot: number, field: number, amount: number): void {
    const at = this.#memberRow + slot * memberStride + field
    this.#members[at]! += amount
  }
  listenerTotal(slot: number, field: number): number {
    let sum = 0
    for (let worker = 0; worker < this.#workers; worker++)
      sum += this.#listeners[(worker * maxListeners + slot) * listenerStride + field]!
    return sum - (this.#listenerBase.get(slot)?.[field] ?? 0)
  }
  /** A number that grows whenever one of the listener's totals does. Exact below 2^53, which is 9 PB of traffic. */
  listenerVersion(slot: number): number {
    let sum = 0
    for (let worker = 0; worker < this.#workers; worker++) {
      const start = (worker * maxListeners + slot) * listenerStride
      for (let at = start; at < start + listenerStride; at++) sum += this.#listeners[at]!
    }
    return sum
  }
  memberTotal(slot: number, field: number): number {
    let sum = 0
    for (let worker = 0; worker < this.#workers; worker++)
      sum += this.#members[(worker * maxMembers + slot) * memberStride + field]!
    return sum - (this.#memberBase.get(slot)?.[field] ?? 0)
  }
  /**
   * For `SlotRows`: `totals` grow with every request, response, connect failure and error. The reads are not atomic,
   * which is several times faster; a write that they miss is seen by the next report.
   */
  measureMembers(slots: Int32Array, totals: Float64Array, active: Int32Array): void {
    this.traffic.addVersions('members', slots, totals)
    const cells = this.#members
    for (let worker = 0; worker < this.#workers; worker++) {
      for (let i = 0; i < slots.length; i++) {
        const at = (worker * maxMembers + slots[i]!) * memberStride
        totals[i]! +=
          cells[at + MemberField.requests]! +
          cells[at + MemberField.timedResponses]! +
          cells[at + MemberField.connectFailures]! +
          cells[at + MemberField.errors]!
      }
    }
    for (let i = 0; i < slots.length; i++) active[i] = this.#active[slots[i]!]!
  }
  /** Like `measureMembers`. */
  measurePools(slots: Int32Array, totals: Float64Array, waiting: Int32Array): void {
    this.traffic.addVersions('pools', slots, totals)
    for (let i = 0; i < slots.length; i++) waiting[i] = this.#waiting[2 + slots[i]!]!
  }
  /** Restarts the totals of this slot at zero. The rows stay as they are: each has one writer, and that is a worker. */
  renewListener(slot: number): void {
    const base = this.#listenerBase.get(slot)
    this.#listenerBase.set(
      slot,
      Array.from({ length: listenerStride }, (_, field) => this.listenerTotal(slot, field) + (base?.[field] ?? 0)),
    )
  }
  renewMember(slot: number): void {
    this.restartMemberCounts(slot)
    this.#latencies[2 * slot] = 0
    this.estimates.clear(slot)
    this.setFactor(slot, Factor.slowStart, sixteenths)
    this.setFactor(slot, Factor.dynamic, sixteenths)
    this.setHealth(slot, 'checking')
  }

  restartMemberCounts(slot: number): void {
    const base = this.#memberBase.get(slot)
    this.#memberBase.set(
      slot,
      Array.from({ length: memberStride }, (_, field) => this.memberTotal(slot, field) + (base?.[field] ?? 0)),
    )
  }

  // — several writers —

  /** Counts a new client connection; false if the limit is reached. */
  openConnection(slot: number, limit: number): boolean {
    if (!addBelow(this.#connections, slot, limit)) return false
    this.#connectionParts[this.#worker * maxListeners + slot]! += 1
    return true
  }
  closeConnection(slot: number): void {
    Atomics.sub(this.#connections, slot, 1)
    this.#connectionParts[this.#worker * maxListeners + slot]! -= 1
    this.connectionTurns.wake(slot)
  }
  connections(slot: number): number {
    return Atomics.load(this.#connections, slot)
  }
  active(slot: number): number {
    return Atomics.load(this.#active, slot)
  }
  /** Increments the count if it still equals `seen`, so that two workers cannot both take the last connection slot. */
  claim(slot: number, seen: number): boolean {
    if (Atomics.compareExchange(this.#active, slot, seen, seen + 1) !== seen) return false
    this.#activeParts[this.#worker * maxMembers + slot]! += 1
    return true
  }
  /** Counts one more if there are fewer than `limit`, with those of the other nodes. */
  claimBelow(slot: number, limit: number): boolean {
    if (!addBelow(this.#active, slot, limit - this.otherNodes.ofMember(slot))) return false
    this.#activeParts[this.#worker * maxMembers + slot]! += 1
    return true
  }
  /** Counts one more for a pool as a whole; false when `limit` (0: none) is reached. */
  claimPool(poolSlot: number, limit: number): boolean {
    if (!addBelow(this.#poolActive, poolSlot, limit > 0 ? limit - this.otherNodes.ofPool(poolSlot) : Infinity))
      return false
    this.#poolActiveParts[this.#worker * maxPools + poolSlot]! += 1
    return true
  }
  releasePool(poolSlot: number): void {
    Atomics.sub(this.#poolActive, poolSlot, 1)
    this.#poolActiveParts[this.#worker * maxPools + poolSlot]! -= 1
  }
  /** Requests (tcp, udp: sessions) that members of a pool have, on all workers. */
  poolActive(poolSlot: number): number {
    return Atomics.load(this.#poolActive, poolSlot)
  }
  addActive(slot: number, amount: number): void {
    Atomics.add(this.#active, slot, amount)
    this.#activeParts[this.#worker * maxMembers + slot]! += amount
    if (amount < 0 && this.#waiting[1] !== 0) this.#wakeQueues()
  }
  /** Main thread only. */
  setOtherNodes(counts: OtherCounts): void {
    this.otherNodes.replace(counts)
    if (this.#waiting[1] !== 0) this.#wakeQueues()
  }

  // — the queues in front of pools —

  /** Wakes the workers with queued requests after a connection slot was freed. */
  #wakeQueues(): void {
    Atomics.add(this.#waiting, 0, 1)
    Atomics.notify(this.#waiting, 0)
  }
  /** Resolves when a connection slot is freed; undefined: one was just freed. */
  placeFreed(): Promise<unknown> | undefined {
    const result = Atomics.waitAsync(this.#waiting, 0, Atomics.load(this.#waiting, 0))
    return result.async ? result.value : undefined
  }
  addWaiting(poolSlot: number, amount: number): void {
    Atomics.add(this.#waiting, 1, amount)
    Atomics.add(this.#waiting, 2 + poolSlot, amount)
    this.#waiting[2 + maxPools * (1 + this.#worker) + poolSlot]! += amount
  }
  /**
   * Publishes the rank of this worker's next queued request, and wakes the workers that may have yielded to it.
   * @param queue a pool's slot, or `memberQueue` of a member's
   */
  setQueueRank(queue: number, rank: number): void {
    const before = Atomics.exchange(this.#queueRanks, queue * this.#workers + this.#worker, rank)
    if (rank < before && this.#waiting[1] !== 0) this.#wakeQueues()
  }
  /** Whether another worker has a queued request of a higher rank. */
  isOutranked(queue: number, rank: number): boolean {
    for (let worker = 0; worker < this.#workers; worker++)
      if (worker !== this.#worker && Atomics.load(this.#queueRanks, queue * this.#workers + worker) > rank) return true
    return false
  }
  /** Whether any worker has a request in this queue. */
  hasWaiters(queue: number): boolean {
    return this.#queueRanks[queue * this.#workers + this.#worker] !== 0 || this.isOutranked(queue, 0)
  }
  /** The number of requests in the pool's queue. */
  waiting(poolSlot: number): number {
    return Atomics.load(this.#waiting, 2 + poolSlot)
  }

  /** Subtracts a dead worker's share from the shared counters. */
  giveBack(worker: number): void {
    Atomics.sub(this.#descriptors, 0, this.#descriptors[1 + worker]!)
    this.#descriptors[1 + worker] = 0
    this.sources.clear(worker)
    this.connectionTurns.clear(worker)
    for (let pool = 0; pool < maxPools; pool++) {
      const part = worker * maxPools + pool
      Atomics.sub(this.#poolActive, pool, this.#poolActiveParts[part]!)
      this.#poolActiveParts[part] = 0
      const at = 2 + maxPools * (1 + worker) + pool
      Atomics.sub(this.#waiting, 1, this.#waiting[at]!)
      Atomics.sub(this.#waiting, 2 + pool, this.#waiting[at]!)
      this.#waiting[at] = 0
    }
    for (let at = worker; at < this.#queueRanks.length; at += this.#workers)
      if (this.#queueRanks[at] !== 0) Atomics.store(this.#queueRanks, at, 0)
    for (let slot = 0; slot < maxListeners; slot++) {
      const at = worker * maxListeners + slot
      Atomics.sub(this.#connections, slot, this.#connectionParts[at]!)
      this.#connectionParts[at] = 0
    }
    for (let slot = 0; slot < maxMembers; slot++) {
      const at = worker * maxMembers + slot
      Atomics.sub(this.#active, slot, this.#activeParts[at]!)
      this.#activeParts[at] = 0
    }
  }

  /** A descriptor has been opened (1) or closed (-1): a connection, a session, a socket that listens. */
  countDescriptors(amount: number): void {
    Atomics.add(this.#descriptors, 0, amount)
    this.#descriptors[1 + this.#worker]! += amount
  }
  /** Counts descriptors that belong to no worker. */
  reserveDescriptors(amount: number): void {
    Atomics.add(this.#descriptors, 0, amount)
  }
  descriptors(): number {
    return Atomics.load(this.#descriptors, 0)
  }
  /** Descriptors in use above the level at which idle member connections are closed; otherwise 0. */
  excessDescriptors(): number {
    const used = Atomics.load(this.#descriptors, 0)
    return used > this.#idleLimit ? used - this.#idleLimit : 0
  }
  /** Whether one more client can be served. */
  mayAccept(): boolean {
    return Atomics.load(this.#descriptors, 0) <= this.#descriptorLimits.accept
  }
  /** Whether there is a descriptor for a member. */
  mayConnect(): boolean {
    return Atomics.load(this.#descriptors, 0) < this.#descriptorLimits.connect
  }

  /** Asks the main thread to look at the pool's failure counts and its circuit breaker. */
  markFailed(poolSlot: number): void {
    Atomics.store(this.#failedPools, poolSlot, 1)
  }
  /** The slots of the pools that were marked since the last call. */
  *takeFailedPools(): Generator<number> {
    for (let slot = this.#failedPools.indexOf(1); slot >= 0; slot = this.#failedPools.indexOf(1, slot + 1)) {
      Atomics.store(this.#failedPools, slot, 0)
      yield slot
    }
  }

  nextCursor(poolSlot: number): number {
    return Atomics.add(this.#cursors, poolSlot, 1) >>> 0
  }

  /** Counts a tick of the worker's timer, for the watchdog. */
  turn(): void {
    Atomics.add(this.#turns, this.#worker, 1)
    this.#nowMs = sharedNowMs()
  }
  /** `sharedNowMs` at the last turn. */
  get nowMs(): number {
    return this.#nowMs
  }
  turns(worker: number): number {
    return Atomics.load(this.#turns, worker)
  }
  /** A number that changes whenever the worker accepts a client of these listeners, or reads from or writes to one. */
  work(worker: number, listeners: readonly { readonly slot: number }[]): number {
    const { connectionsTotal, requests, bytesIn, bytesOut } = ListenerField
    const cells = this.#listeners
    let sum = 0
    for (const { slot } of listeners) {
      const at = (worker * maxListeners + slot) * listenerStride
      sum += cells[at + connectionsTotal]! + cells[at + requests]! + cells[at + bytesIn]! + cells[at + bytesOut]!
    }
    return sum
  }
  setIdleMs(idleMs: number): void {
    this.#idleTimes[this.#worker] = idleMs
  }
  idleMs(worker: number): number {
    return this.#idleTimes[worker]!
  }

  // — latency: written by all workers, without locks, because a lost sample does not matter —

  /** Records a member's response time (TCP: connect time) in microseconds. */
  recordLatency(slot: number, us: number): void {
    const latencies = this.#latencies
    latencies[2 * slot] = peakEwma(latencies[2 * slot]!, (this.#nowMs - latencies[2 * slot + 1]!) | 0, us)
    latencies[2 * slot + 1] = this.#nowMs
    this.addMember(slot, MemberField.answers, 1)
    this.addMember(slot, MemberField.latencyUs, us)
  }
  /** Records a failure as a high latency, so that a member that fails quickly does not look fast. */
  recordFailure(slot: number): void {
    this.#latencies[2 * slot] = Math.max(failureUs, this.latencyUs(slot))
    this.#latencies[2 * slot + 1] = this.#nowMs
  }
  /** Peak EWMA of the latency, faded to now, microseconds; 0: nothing is known. */
  latencyUs(slot: number): number {
    return faded(this.#latencies[2 * slot]!, (this.#nowMs - this.#latencies[2 * slot + 1]!) | 0)
  }

  // — health and factors: written by the main thread —

  /** Sets whether the member's connections must close: its drain has timed out, or it is down with `closeOnDown`. */
  cut(slot: number, now: boolean): void {
    this.#cuts[slot] = now ? 1 : 0
  }
  /** Whether sticky clients may still use this member: not if it is down, ejected, disabled or past its drain. */
  keepsClients(slot: number): boolean {
    const health = this.health(slot)
    return health !== 'down' && health !== 'ejected' && health !== 'disabled' && !this.isCut(slot)
  }
  isCut(slot: number): boolean {
    return this.#cuts[slot] === 1
  }
  /** The error code for a connection that is closed because `isCut`. */
  cutReason(slot: number): 'member-down' | 'member-drained' {
    return this.health(slot) === 'down' ? 'member-down' : 'member-drained'
  }

  /** @param factor one of `Factor`. @param value 1 to 16 sixteenths of the weight */
  setFactor(slot: number, factor: number, value: number): void {
    if (this.factor(slot, factor) === value) return
    Atomics.store(this.#reductions, 2 * slot + factor, sixteenths - value)
    Atomics.add(this.#versions, 0, 1)
  }
  /** The factor, in sixteenths. */
  factor(slot: number, factor: number): number {
    return sixteenths - Atomics.load(this.#reductions, 2 * slot + factor)
  }

  setHealth(slot: number, health: MemberHealth): void {
    if (health === 'down' || health === 'ejected') Atomics.add(this.#outages, slot, 1)
    Atomics.store(this.#health, slot, healthValues.indexOf(health))
    Atomics.add(this.#versions, 0, 1)
  }
  health(slot: number): MemberHealth {
    return healthValues[Atomics.load(this.#health, slot)]!
  }
  /** Changes whenever the member is marked down or ejected. */
  outages(slot: number): number {
    return Atomics.load(this.#outages, slot)
  }
  /** Changes whenever any health or factor does. */
  healthVersion(): number {
    return Atomics.load(this.#versions, 0)
  }
}
