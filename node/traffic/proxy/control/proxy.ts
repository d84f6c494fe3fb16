/**
 * The data plane as the node's main thread sees it (and `haechi run`, which has no cluster). Implemented by
 * `manager.ts`: it compiles the document into a RouteTable, owns the shared memory and the workers.
 */
import type { Message } from '../../../../messages/message.ts'
import type { PersistenceNames } from '../../../config/change/persistence-names.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Traffic, TrafficReport } from '../../../observe/traffic/traffic.ts'
import type {
  ConcurrencyCounters,
  ListenerCounters,
  MemberCounters,
  MemberHealth,
  PoolCircuit,
  TransportReport,
} from '../../../observe/counters.ts'
import type { RequestFeed } from '../../../observe/requests/feed.ts'
import type { TransportName } from '../transport/names.ts'
import type { Shared } from '../shared/memory.ts'
import type { Challenges } from '../runtime/challenges.ts'
import type { RouteTable } from '../route/table.ts'
import type { ServiceChannels } from './channels.ts'
import type { TlsMaterial } from '../tls/material.ts'
import type { SessionKeeper, SessionUpdate } from '../../../state/sessions/keeper.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import type { WorkerLoad } from './worker-load.ts'
import type { PortUse } from '../../../config/values/port-use.ts'
import type { ListenerFailure } from '../worker/worker-listeners.ts'
import type { Relay } from '../worker/worker.ts'

/** Makes the kernel deliver members' responses to transparent sockets (`node/traffic/forward/transparent`). */
export interface Interception {
  /** @returns why transparent listeners cannot be served; undefined: they can */
  enable(hasUdp: boolean): Promise<Message | undefined>
  disable(): Promise<void>
}

export interface ProxyOptions {
  /** For transparent listeners; default: the kernel is not prepared for them. */
  readonly interception?: Interception
  /** Worker threads; default: one per core, within CPU and memory limits. */
  readonly workers?: number
  /** Pseudonym in `Via` (RFC 9110 §7.6.3) and in error responses. */
  readonly nodeId: string
  /** The transport. Default: HAECHI_TRANSPORT, or else `auto`, which uses io_uring where it is available. */
  readonly transport?: TransportName
  /** The access log file, created on the first write. Default: `access.log` in the working directory. */
  readonly accessLogPath?: string
  /** Leaves the rotation of that file to a program such as logrotate. */
  readonly isAccessLogRotatedExternally?: boolean
  readonly log: (level: 'debug' | 'info' | 'warn' | 'error', message: string, fields?: Record<string, unknown>) => void
  /** Called when a worker has exhausted its restart budget, so the node cannot serve. */
  readonly failed: (reason: string, reasonCoded: Message) => void
  /** Awaited before a document is compiled. */
  readonly beforeDocument?: (document: EffectiveDocument) => Promise<void>
  /** The slow work that `onDocument` depends on. */
  readonly prepareDocument?: (document: EffectiveDocument) => Steps
  /** A document has been compiled, and its table is about to go to the workers. */
  readonly onDocument?: (document: EffectiveDocument) => void
  /** Returns the document to compile, with the secrets of filters in clear. */
  readonly openSecrets?: (document: EffectiveDocument) => EffectiveDocument
  /** Returns the table that the workers get. Default: the compiled one. */
  readonly extendTable?: (document: EffectiveDocument, table: RouteTable) => RouteTable
  /** Called when a worker has exited or serves again, so `absence` may have changed. */
  readonly workersChanged?: () => void
  /** Secret of the cluster for persistence (`sessions/keys.ts`); default: a random one. */
  readonly persistenceSecret?: Uint8Array
  /** Called with each session entry that this node has set or refreshed, to send it to the other nodes. */
  readonly replicate?: (update: SessionUpdate) => void
  /** No listener may bind it, even while the API does not. */
  readonly apiPort?: PortUse | undefined
  /** For the notifier of `../worker/parent-death.ts`, which the first worker starts before `start` resolves. */
  readonly sentinelDescriptor?: number
  /** New pools or members have session entries: the cluster's entries for them must be passed to `sessions`. */
  readonly sessionsWanted?: () => void
}

export interface ApplyReport {
  readonly revision: number
  /** Listeners that failed to open, with the reason. They keep their old table, if they had one. */
  readonly failures: readonly ListenerFailure[]
}

export interface Proxy {
  /** For the services (`node/services`). */
  readonly channels: ServiceChannels
  start(): Promise<void>
  /** Builds the RouteTable, swaps it on every worker, binds and closes listeners. Never cuts a connection of a listener
   *  that stays. Resolves when every worker has applied it. Calls are serialised; only the newest waiting one runs. */
  apply(revision: number, document: EffectiveDocument, names?: PersistenceNames): Promise<ApplyReport>
  /** Applies another expansion of the last document, under the same revision. Workers get only the changed members. */
  applyMembers(document: EffectiveDocument): Promise<unknown>
  /**
   * Bind mode only: the VIP addresses on which this node may listen; resolves when it listens there, and no longer on
   * any other VIP. `undefined` (kernel mode, the default): listen on every VIP at all times; the fence guards them.
   */
  setHeld(addresses: readonly string[] | undefined): Promise<ApplyReport>
  /**
   * Replaces all certificates, authorities and ticket keys. Resolves when every worker uses them for new handshakes.
   * Existing connections stay open.
   */
  setTlsMaterial(material: TlsMaterial): Promise<void>
  /**
   * Replaces the pending ACME challenges, also for restarted workers. Resolves when every worker responds to them. May
   * be called before `start`.
   */
  setChallenges(challenges: Challenges): Promise<void>
  /** Inserted cookies that were signed with these secrets (base64) are accepted too. May be called before `start`. */
  setRestoredSecrets(secrets: readonly string[]): void
  /** From the health monitor; written to shared memory, and applies to the next pick. */
  setMemberHealth(pool: string, member: string, health: MemberHealth): void
  /** Closes the connections of a member that is down because it is no longer the primary, if its pool allows that. */
  setDemoted(pool: string, member: string): void
  /** The result of a member's latest probe, whenever it differs from the one before. */
  setCheckResult(pool: string, member: string, hasPassed: boolean): void
  /** From the member's agent: the percentage of its weight that it gets, rounded up to sixteenths. */
  setMemberWeight(pool: string, member: string, percent: number): void
  /** The session table; undefined while no pool has needed one. */
  readonly sessions: SessionKeeper | undefined
  /** The transport in use; undefined until the workers have started. */
  readonly transport: TransportReport | undefined
  /** Problems that keep this node from serving all clients, apart from failed listeners. */
  problems(): readonly Message[]
  /** The problem that a failover could solve: workers that are not serving. Undefined if all are. */
  absence(): Message | undefined
  /** How many running workers have made no progress for a second. */
  silentWorkers(): number
  workerLoads(): readonly WorkerLoad[]
  listeners(): readonly ListenerCounters[]
  /** Counters and histograms by route, pool and member. A row's counters are read on access. */
  traffic(): TrafficReport
  /** The counters of single routes, by their slot in the table. */
  readonly routeCounters: Pick<Traffic, 'version' | 'routeTotals'>
  /** What connection limits count: on this node, and on the others. */
  readonly limitCounts: Pick<Shared, 'active' | 'poolActive' | 'waiting' | 'hasWaiters' | 'sources' | 'setOtherNodes'>
  listenerTraffic(): TrafficReport['listeners']
  /** A row stays the same object until its counters change. */
  poolTraffic(): TrafficReport['pools']
  /** Takes descriptors out of the connections' budget. A negative amount gives them back. */
  reserveDescriptors(amount: number): void
  /** Closes the access log's file, if it is open, and opens its path again. */
  reopenAccessLog(): void
  /** A `LineRing` per worker that gets all access log lines while its `isWanted` is set, whatever the disk does. */
  readonly accessLogCopies: readonly SharedArrayBuffer[]
  /**
   * Subscribes to the access log. Each buffer holds whole lines and is valid only during the call.
   * @returns a function that unsubscribes
   */
  watchAccessLog(told: (piece: Buffer) => void): () => void
  /** For the top lists and the live request view. */
  readonly requests: RequestFeed
  /** Without the fields of the health monitor (`health` as last set, or `ejected`, since then; `lastProbe` empty). */
  members(): readonly MemberCounters[]
  /** Like `members`, but reads each one when the iteration reaches it. */
  eachMember(): Iterable<MemberCounters>
  /** All members of those `pools` in which a member is down or ejected, or has ever failed to connect. */
  membersAfterFailures(pools: ReadonlySet<string>): Iterable<MemberCounters>
  /** The circuit breakers of the pools that have one. */
  circuits(): readonly PoolCircuit[]
  /** The adaptive concurrency limits of the pools that have one. */
  concurrencyLimits(): readonly ConcurrencyCounters[]
  /**
   * Before VIPs move to another node: drains their connections. Resolves when the active requests are done, or after
   * `limitMs`. Later clients are served as usual.
   * @param addresses the VIPs that move, if not all do
   * @param relay the idle connections of other VIPs are closed now
   */
  finish(limitMs: number, addresses?: readonly string[], relay?: Relay): Promise<void>
  /** Closes the HTTP/3 connections to a local address. Resolves when their clients have been notified. */
  closeHttp3(address: string): Promise<void>
  /**
   * Stops accepting, lets exchanges finish until the deadline, then ends the workers. A later call can only shorten the drain.
   * @param lost local addresses that no longer work. Their connections are closed at once
   */
  stop(drainMs: number, lost?: readonly string[]): Promise<void>
}
