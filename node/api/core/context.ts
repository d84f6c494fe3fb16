/** What the API needs from the node; `node/child/api-context.ts` implements it. */
import type { Assessment } from '../../observe/findings/assess.ts'
import type { Message } from '../../../messages/message.ts'
import type { ProposeResult } from '../../../consensus/contract/consensus.ts'
import type { NodeId } from '../../../consensus/core/types.ts'
import type { ExpandedDocument, Member, Pool, Problem } from '../../config/schema/document.ts'
import type { ProbeResult } from '../../traffic/health/probes.ts'
import type { HeartStatus } from '../../base/ipc/link.ts'
import type { History } from '../../observe/history/history.ts'
import type { AccessSearch } from '../../observe/access-search/search.ts'
import type { ClusterRequests } from '../../observe/requests/cluster.ts'
import type { Scrapes } from '../../observe/scrape/scrapes.ts'
import type { Services } from '../../services/services.ts'
import type { SessionKeeper } from '../../state/sessions/keeper.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { Actor, Submission, SubmitResult } from '../../state/types.ts'
import type { Witnesses } from '../../operations/updates/witnesses.ts'
import type { AuthContext } from '../auth/context.ts'
import type { People } from './presence.ts'
import type { AlarmHistoryItem, AlarmsView, ClusterOverview } from '../contract/types.ts'
import type { Revision } from '../../config/revision/revision.ts'

export type { Submission, SubmitResult }

export type ReadBarrier =
  | { readonly ok: true; readonly mayBeStale?: true }
  /** `no-quorum`: no majority confirmed the leader. `not-ready`: it did, but this node is too far behind. */
  | {
      readonly ok: false
      readonly code: 'no-quorum' | 'not-ready' | 'overloaded' | 'stopping'
      readonly detail: string
      /** The node cannot catch up until it is upgraded. */
      readonly isOutdated?: true
    }

export interface NodeContext extends Pick<AuthContext, 'accessState' | 'confirmAccess' | 'awaitReplay'> {
  readonly selfId: NodeId
  readonly version: string
  readonly directory: string
  log?(level: 'info' | 'warn', message: string): void
  /** The replicated state as applied on this node. Read only. */
  state(): ClusterState
  /** Proposes, and resolves once this node has applied it, so that the caller reads its own write. `id`: at most 64
   *  characters, default a new one; a command id is applied only once, whichever node proposes it. */
  submit(submission: Submission, id?: string): Promise<SubmitResult>
  /** Resolves when this node has applied everything that was committed anywhere when it was called: what is read of
   * `state()` from then on is linearizable. Refused without a quorum, or if this node cannot catch up in time. */
  readBarrier(limitMs?: number): Promise<ReadBarrier>
  heart(): HeartStatus | undefined
  /** `history`: with the last five minutes of traffic. */
  overview(history: boolean): ClusterOverview
  /** Like `overview`, without blocking the event loop. For frequent callers. */
  overviewInSlices(history: boolean): Promise<ClusterOverview>
  /** That overview with all its findings. */
  assessment(): Promise<Assessment>
  /** The traffic history on this node's disk. */
  readonly history: Pick<History, 'has' | 'read'>
  /** Planned switchover, of everything or of one group of VIPs. Empty `to`: the best other node. */
  handOver(to: NodeId, group?: string): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }>
  removeNode(id: NodeId): Promise<ProposeResult>
  /** Hands over this node's VIPs and restarts it, at the addresses in identity.json. */
  restart(): void
  /** Declares the other node of a pair lost for good. No majority can agree, so `detail` is audited separately. */
  goOnAlone(
    actor: Actor,
    detail: Message,
  ): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }>
  /** The audited override that serves the VIPs from this node without a quorum. */
  readonly serveAlone: {
    start(actor: Actor): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }>
    end(actor: Actor): Promise<void>
    /** Keeps an audit entry until the cluster has a quorum. */
    record(actor: Actor, action: string, detail: Message): Promise<void>
  }
  /** Ends a fork with the history of `node`, whose audit log gets `detail`. */
  keepHistory(
    node: NodeId,
    actor: Actor,
    detail: Message,
  ): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }>
  /** Elects a leader without the anchor node, which an operator has confirmed to be off. */
  overrideAnchor(anchor: NodeId): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }>
  /** SHA-256 fingerprint of the cluster CA, hex, and the consensus addresses: what a join token pins. */
  joinAnchor(): { readonly caFingerprint: string; readonly addresses: readonly string[] }
  /** The shared session table of this node; undefined while no pool has needed it. */
  sessionTable(): Pick<SessionKeeper, 'remainingMs' | 'keyOfValue' | 'groupOf'> | undefined
  /** Who has the console open through this node; a part of its report. */
  readonly people: People
  /** The machine status of the witnesses, which send no status reports. */
  readonly witnesses: Witnesses
  /** Alarms as this node sees them. */
  alarms(): AlarmsView
  /** Newest first. */
  alarmHistory(): readonly AlarmHistoryItem[]
  /** Sends a test message from this node on behalf of `by`; undefined: there is no such destination. */
  testAlarms(destination: string, by: string): Promise<{ readonly ok: boolean; readonly text: string } | undefined>
  readonly logs: NodeLogs
  /** The top lists and the live request view of all nodes. */
  readonly requests: ClusterRequests
  readonly accessSearch: AccessSearch
  readonly services: Pick<Services, 'get' | 'call'>
  /** The settings that a running node's memory cannot hold. */
  memoryWarnings(revision: Revision): Problem[]
  /** Probes the member of a pool once as its check would, applied or not. `limitMs`: longest time, milliseconds. */
  tryMember(pool: Pool, member: Member, limitMs: number): Promise<ProbeResult>
  /** The addresses of the document's VIPs on which another machine responds. It takes up to three seconds. */
  vipsInUse(document: ExpandedDocument): Promise<readonly string[]>
  /** Value of `X-Haechi-Who-Answers` for requests through the cluster's own listeners. */
  readonly memberQuestion: string
  /** Prometheus text, made piece by piece as it is iterated. Read it through `scrapes`. */
  metrics(): Iterable<string>
  readonly scrapes: Scrapes
  /** Called when the overview changed in a way that should not wait for the next second. Returns the unsubscriber. */
  onChange(listener: () => void): () => void
}

/** The logs of this node. Listeners run inside the logger, so they must not block or log. */
export interface NodeLogs {
  /** The newest lines, oldest first: JSON, also of the heart and of processes before this one. */
  readonly lines: readonly string[]
  /** Calls `listener` with each new line. Returns the function that unsubscribes. */
  watch(listener: (line: string) => void): () => void
  /** The last complete lines of the access log file. */
  accessTail(): Promise<string>
  /** Calls `listener` with buffers of complete lines, which are valid only during the call. */
  watchAccess(listener: (piece: Buffer) => void): () => void
}

/** How the API is reached. Plain HTTP is served on loopback addresses only. */
export interface ApiListenOptions {
  readonly host: string
  readonly port: number
  /** PEM; absent: plain HTTP, refused unless `host` is a loopback address. */
  readonly tls?: {
    readonly certificate: string
    readonly key: string
    /** The currently configured certificate (PEM) for clients that send SNI; undefined: use the one above. */
    readonly named?: () => { readonly chain: string; readonly key: string } | undefined
  }
  /** Called when the TCP port cannot be opened. True: try again. The unix socket serves meanwhile. */
  readonly shouldRetry?: (error: Error) => Promise<boolean>
  /** Path of the unix socket for local administration. Absent: there is none. */
  readonly socketPath?: string
  /** Whether the group of this process may use that socket, too. */
  readonly isSocketForGroup?: boolean
  /** Directory of the built console. */
  readonly consoleDirectory: string
}
