/** What a service gets from its node, and the hooks that the node calls on it. */
import type { Message } from '../../messages/message.ts'
import type { VipStatus } from '../../vip/kernel/types.ts'
import type { AlarmView, CriticalPeriod } from '../operations/alarms/schemas.ts'
import type { ConfigurationDocument, EffectiveDocument } from '../config/schema/document.ts'
import type { Sources } from '../traffic/discovery/source/source.ts'
import type { ListenerCounters, MemberHealth } from '../observe/counters.ts'
import type { History } from '../observe/history/history.ts'
import type { Log } from '../observe/node-log/log.ts'
import type { Page } from '../observe/metrics/metrics.ts'
import type { NodeReport, NodeTrouble } from '../observe/report.ts'
import type { ClusterOverview } from '../observe/schemas.ts'
import type { HealthMonitor } from '../traffic/health/monitor.ts'
import type { ServiceChannels } from '../traffic/proxy/control/channels.ts'
import type { Proxy } from '../traffic/proxy/control/proxy.ts'
import type { Locator } from '../traffic/proxy/geo/locator.ts'
import type { RouteTable } from '../traffic/proxy/route/table.ts'
import type { Certificates, TlsMaterial } from '../traffic/proxy/tls/material.ts'
import type { Sealer } from '../traffic/certificates/seal.ts'
import type { ClusterState } from '../state/machine/state.ts'
import type { RecordStore, RecordWrite, TableWrites } from '../state/records.ts'
import type { Actor, Submission, SubmitResult } from '../state/types.ts'
import type { ExternalAccounts } from './accounts.ts'
import type { Peers } from './peers.ts'
import type { Services } from './services.ts'
import type { Steps } from '../base/slices/steps.ts'
import type { Deadline, Dependency } from '../observe/dependencies/dependency.ts'
import type { Finding } from '../observe/findings/finding.ts'

export interface ServiceCluster {
  /** Call it again after each `await`: a snapshot replaces the object. */
  state(): ClusterState
  /** Whether this node has applied the whole log. */
  isCurrent(): boolean
  /** Whether this node leads and is current. A passive cluster has a leader only for work that stays inside it. */
  isLeader(when?: 'even-if-passive'): boolean
  isStopping(): boolean
  /** In `X-Haechi-Who-Answers`, it keeps a request to the cluster's own listeners out of the clients' figures. */
  readonly probeMark: string
  /**
   * `ok`: this node has applied everything that the cluster had committed at the time of the call.
   * @param orAlone also succeeds on a node that serves without a majority; `mayBeStale` unless it is the anchor
   */
  readBarrier(
    orAlone?: boolean,
  ): Promise<{ readonly ok: boolean; readonly code?: string; readonly mayBeStale?: boolean }>
  /** The state to check credentials against, with every revocation that this node knew at `confirmAccess`. */
  accessState(): ClusterState
  /** Brings `accessState()` up to date, as the API does for each request. False: the node must authorize nobody. */
  confirmAccess(): Promise<boolean>
  /** This node's data directory. */
  readonly directory: string
  readonly systemActor: Actor
  submit(submission: Submission): Promise<SubmitResult>
  /** Sends this node's status report early. */
  reportChanged(): void
  readonly history: Pick<History, 'has' | 'read'>
}

export type KeptTable = 'logouts' | 'active-members'

/** The records that `haechi run` has in place of replicated ones. Their values are JSON. */
export interface KeptRecords {
  /** They start with what earlier processes have kept. */
  readonly tables: Readonly<Record<KeptTable, RecordStore>>
  /** Saves writes that a table has accepted, for the next process. Works in the background, and never fails. */
  keep(table: KeptTable, writes: readonly RecordWrite[]): void
}

export interface Nftables {
  /** Runs a script as one transaction. @returns why it was refused, if it was */
  commit(script: string): Promise<Message | undefined>
  /** Whether an nftables table of the family `inet` exists. */
  tableExists(name: string): boolean
}

export interface ServiceContext {
  readonly nodeId: string
  readonly log: Log
  readonly channels: ServiceChannels
  readonly proxy: Pick<
    Proxy,
    | 'setChallenges'
    | 'closeHttp3'
    | 'routeCounters'
    | 'limitCounts'
    | 'reserveDescriptors'
    | 'accessLogCopies'
    | 'workerLoads'
  >
  readonly services: Pick<Services, 'get' | 'call' | 'wait'>
  /** Without a cluster, there are no other nodes. */
  readonly peers: Peers
  /** Undefined in `haechi run`. */
  readonly cluster: ServiceCluster | undefined
  /** Only in `haechi run`: an absolute path. */
  readonly configurationFile?: string
  /** Only in `haechi run`. */
  readonly kept?: KeptRecords
  /** For `openPassword`; undefined in `haechi run`, whose secrets are in clear. */
  readonly sealer: Sealer | undefined
  /** Only a cluster node changes the kernel's rules. */
  readonly nftables?: Nftables
  /**
   * Replaces the certificates that `owner` gives to this node's workers and health checks, without a revision. Their
   * names contain a colon, so that no document can refer to them. Resolves when the workers have them.
   */
  supplyCertificates(owner: string, certificates: Certificates): Promise<void>
  /** 32 secret bytes for one purpose, the same on all nodes of a cluster. */
  key(purpose: string): Uint8Array
  /** The current status reports of all nodes, including this one. `haechi run` manages no VIPs. */
  reports(): readonly (Pick<NodeReport, 'id' | 'listeners' | 'members'> &
    Partial<Pick<NodeReport, 'vips' | 'memory' | 'listenerChecks'>>)[]
}

/** For the services that only a cluster node has. */
export interface ClusterServiceContext extends ServiceContext {
  readonly cluster: ServiceCluster
  readonly sealer: Sealer
  reports(): readonly NodeReport[]
}

export interface AppliedPools {
  readonly revision: number
  readonly document: EffectiveDocument
  /** The document's pools with their discovered members. */
  readonly pools: ConfigurationDocument['pools']
  /** By this node's active checks. Undefined: the member has been removed since. */
  readonly healthOf: (pool: string, member: string) => MemberHealth | undefined
  readonly health: Pick<HealthMonitor, 'statusOf' | 'roleOf' | 'setReplacedPrimaries' | 'tryMember'>
}

/** An enabled synthetic monitor, as a guard sees it. */
export interface MonitorState {
  /** Changes with the monitor's settings. */
  readonly id: string
  readonly name: string
  readonly listener: string | undefined
  readonly host: string
  /** False also before its first run. */
  readonly isPassing: boolean
  /** Consecutive failed runs, and how many of them raise its alarm. */
  readonly failures: number
  readonly fall: number
  readonly cause: Message | string
  /** Brings its next run forward. */
  readonly runWithin: (ms: number) => void
}

/** No hook may throw or block the main thread. A service that the document does not use costs nothing. */
export interface Service {
  /** After the workers have started. */
  start?(): void
  /** Waits until the disk serves the files that `configure` or the workers will load synchronously for the first time. */
  probeFiles?(document: EffectiveDocument): Promise<void>
  /** Does the slow part of `configure` ahead, and caches it. */
  prepare?(document: EffectiveDocument): Steps
  /** Before the table of this document goes to the workers. The document has only the proxy's listeners. */
  configure?(document: EffectiveDocument): void
  /** Returns the table that the workers get. Also called when only members have changed. */
  extendTable?(document: EffectiveDocument, table: RouteTable): RouteTable
  /** Opens and closes the service's own listeners, after `configure`. `held`: as in `setHeld`; undefined: all. */
  listen?(document: EffectiveDocument, held?: readonly string[]): Promise<void>
  /** The VIP addresses to listen on have changed. */
  setHeld?(held: readonly string[]): Promise<void>
  useCertificates?(material: TlsMaterial): void
  /** After the health checks have got a revision or changed members. */
  usePools?(applied: AppliedPools): void
  /** For each member of the pool that is new or whose health has changed. */
  healthChanged?(pool: string): void
  /** The pending DNS-01 challenges. Resolves when they are served. */
  setDnsChallenges?(records: readonly { readonly name: string; readonly value: string }[]): Promise<void>
  /** The replicated state has changed. Called often, so it compares before it works. */
  stateChanged?(): void
  /** Each status of the heart. */
  useVips?(vips: readonly VipStatus[], hasLeader: boolean): void
  /** Idle clients of these VIPs stay during a drain. Removes the VIPs whose later requests could fail here. */
  limitIdleClients?(addresses: Set<string>): void
  /** A hand-over of these VIPs begins; undefined: of all. Connections that start from them later are not drained. */
  vipsLeaving?(addresses: readonly string[] | undefined): void
  /** BFD has lost the node. That also happens when only its BIRD has ended. */
  peerLost?(node: string): Promise<void>
  everySecond?(): void
  /** Each line of this node's own log, as JSON without a line end. It must not log. */
  useLogLine?(line: string): void
  /** Every second on a cluster node, after the alarms have been evaluated. */
  useOverview?(
    overview: ClusterOverview,
    activeAlarms: () => readonly AlarmView[],
    criticalPeriods: () => readonly CriticalPeriod[],
  ): void
  /** The service may take at most `roomBytes` more memory. */
  limitGrowth?(roomBytes: number, nowMs: number): void
  /** Memory is near its limit. */
  shrink?(nowMs: number): void
  /** `haechi run` has received SIGUSR2. */
  emptyCache?(): Promise<void>
  /** The discovery sources that it implements. Called once. */
  sources?(): Sources
  /** For `/explain/ID` of `haechi run`. Undefined: the reference id is not known. */
  explain?(reference: string): Promise<object | undefined>
  /** For the explanation of a failed request: what the service knows about the error `cause` in this pool. */
  poolFault?(pool: string, cause: string): { readonly setting: string; readonly detail: Message | string } | undefined
  /** For sign-ins with a password that another system checks. */
  accounts?(): ExternalAccounts
  /** Before a backup: records that may be newer than the replicated ones, as without a quorum. Never rejects. */
  recordsToBackUp?(): Promise<TableWrites>
  /** For guarded changes. */
  monitors?(): readonly MonitorState[]
  /** For the route test. */
  locate?(address: string): ReturnType<Locator['locate']>
  /** The status of its own listeners. One with an error counts against the node's readiness. */
  ownListeners?(): readonly ListenerCounters[]
  /** By name: listeners whose requests the service cannot handle on this node. Their VIPs move to a node that can. */
  failedListeners?(): ReadonlyMap<string, Message>
  /** Pools that this node cannot use. Their VIPs move to a node that can. */
  failedPools?(): readonly FailedPools[]
  /** Shown as reasons why the node is degraded. They do not move its VIPs. */
  problems?(): readonly Message[]
  /** Conditions that raise an alarm of their own. A critical one fails `/health` of `haechi run`. */
  troubles?(): readonly NodeTrouble[]
  /** Findings without an alarm that follow from the replicated state, so that no node needs to report them. */
  advisories?(): readonly Finding[]
  /** What it uses that expires, and the outside services that it needs. Called every second. */
  dependencies?(): readonly Dependency[]
  /** When it is due to renew a key pair in the store. Undefined: it does not. */
  renewalDue?(kind: 'certificate', name: string): number | undefined
  /** The most urgent date of an authority's revocation lists, if it refreshes any of them. */
  revocationDeadline?(name: string): Deadline | undefined
  /** Its fields of this node's status report. */
  report?(): Partial<NodeReport>
  metrics?(page: Page): void
  stop?(): void | Promise<void>
}

export interface FailedPools {
  readonly pools: readonly string[]
  readonly reason: Message
  /** Since the list last changed. */
  readonly forMs: number
}
