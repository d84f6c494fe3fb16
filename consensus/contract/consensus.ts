/**
 * The interface that the rest of Haechi uses for consensus. `../driver/driver.ts` implements it. Consensus deals in
 * bytes and peers, and knows nothing about load balancing or VIPs. `../README.md` defines the terms.
 */
import type { Coded, Message } from '../../messages/message.ts'
import type { Preference } from '../core/options.ts'
import type {
  Entry,
  Membership,
  NodeId,
  NodeRole,
  Peer,
  Role,
  SnapshotMeta,
  Timing,
  TimingProfile,
} from '../core/types.ts'
import type { OldestPeer, Versions } from './versions.ts'

export type { Preference } from '../core/options.ts'

/** One network path to a peer, as this node sees it. */
export interface PathStatus {
  /** Name of the local network interface; `main` if the listen address belongs to no single interface. */
  readonly name: string
  readonly address: string
  readonly up: boolean
  /** Milliseconds since the last probe reply. */
  readonly lastHeardAgoMs: number
  /** The shortest round-trip time of the last two seconds. */
  readonly roundTripMs: number
}

/** The right to serve VIPs until `untilMs`, a time on this node's `performance.now()` clock. */
export interface Lease {
  readonly term: number
  readonly untilMs: number
  /** The resources, such as VIPs, that the lease covers (see `Consensus.hold`). Absent if it covers all of them. */
  readonly names?: ReadonlySet<string>
  /** Set if the survivor of a two-node cluster took this lease without a majority (`Consensus.standAlone`). */
  readonly alone?: true
}

export interface PeerStatus {
  readonly peer: Peer
  readonly voter: boolean
  /** Whether the log stream to this peer is connected. */
  readonly connected: boolean
  /** The peer has lost its log and waits for a repair. It is connected, but neither votes nor serves. */
  readonly repairing?: true
  /** Milliseconds since the peer's last authenticated datagram or stream message; null if there was none. */
  readonly lastHeardAgoMs: number | null
  /** Since its last message, the peer's machine has refused a connection: the process has ended, and is not just paused. */
  readonly hasStopped?: true
  /** The networks shared with this peer; heartbeats use all of them. Empty if the peer announces no addresses. */
  readonly paths?: readonly PathStatus[]
  /** Highest index known to be durable on the peer; null when this node is not the leader. */
  readonly matchIndex: number | null
  /** Protocol version of the stream to this peer; null without a stream. */
  readonly protocol?: number | null
  /** The versions that the peer announced in its last handshake, even if incompatible; null before the first. */
  readonly versions?: Versions | null
}

/**
 * The state of dynamic quorum, in which one voter, the anchor, can keep its lease without a majority. `anchored`: no
 * leader is elected without the anchor. `alone`: this node is the anchor and has lost the majority, so nothing commits.
 * `blocked`: no leader is known and the anchor is unreachable (see `Consensus.overrideAnchor`).
 */
export interface QuorumStatus {
  readonly state: 'anchored' | 'alone' | 'blocked'
  readonly anchor: NodeId
}

/**
 * Members whose committed history differs from this member's (safety rule 12). They stay connected, but exchange no
 * votes, leases or entries with it. A member that goes offline stays listed.
 */
export interface ForkStatus {
  /** Never empty. The histories differ at `index` or before it. `commitIndex` is the last one that the peer reported. */
  readonly peers: readonly { readonly id: NodeId; readonly index: number; readonly commitIndex: number }[]
}

/** A machine with another history that this member does not list, or that does not list this member. Only for display. */
export interface UnlistedFork {
  readonly id: NodeId
  /** Set if this member does not list it, so its name is not verified: where it calls from, or empty if unknown. */
  readonly host?: string
}

export type Outcome = { readonly ok: true } | ({ readonly ok: false } & Coded<'detail'>)

/** The operator's override that gives a node a lease without a quorum. The operator guarantees that no other serves. */
export interface ServeAlone {
  /** Starts watching the other voters. Returns why the override is refused, or undefined. */
  begin(): Message | undefined
  /**
   * Call every 50 ms after `begin`. With `untilMs`, at most 300 ms ahead, it requests the lease until then. A message
   * says why the override has ended: the lease is then released, and only `begin` starts the override again.
   */
  step(untilMs?: number): 'waiting' | 'serving' | Message
  end(reason: Message): void
}

export interface ConsensusStatus {
  readonly id: NodeId
  readonly nodeRole: NodeRole
  readonly clusterId: string
  readonly role: Role
  readonly term: number
  /** The current leader's id; empty string when unknown. */
  readonly leader: NodeId
  readonly commitIndex: number
  readonly lastIndex: number
  readonly firstIndex: number
  readonly snapshotIndex: number
  /** Milliseconds until this node's lease on the VIPs expires; 0 if it has no lease. */
  readonly leaseRemainingMs: number
  /** Set while this node serves without a majority, as the survivor of a two-node cluster or by `serveAlone`. */
  readonly alone?: true
  /** Set if there are two voters and dynamic quorum is on: a clean stop of one makes the other the anchor. */
  readonly anchorsOnStop?: true
  /** The dynamic quorum state; absent unless a voter (the anchor) may keep its lease without a majority. */
  readonly quorum?: QuorumStatus
  /** Set on both sides of a fork. */
  readonly fork?: ForkStatus
  /** Never empty. */
  readonly unlistedForks?: readonly UnlistedFork[]
  readonly peers: readonly PeerStatus[]
  readonly membership: Membership
  /** The active timing profile, which the leader chooses. */
  readonly timing: Timing
  /** The versions that this node announces to its peers. */
  readonly versions?: Versions
  /** Number of frames and requests that this process ignored because only newer Haechi versions know their type. */
  readonly unknownFrames?: number
  /** Set while the local disk is stalled or failing. The node keeps its lease, but cannot store anything. */
  readonly storage?: { readonly state: 'stalled' | 'failing'; readonly forMs: number }
  /** How long the last write of the log took, if the disk was slow. */
  readonly slowWriteMs?: number
  /** Why the log cannot be written at the moment; absent when it can. */
  readonly storageError?: string
  readonly storageErrorCoded?: Message
  /** Set when this node cannot participate because the cluster has another certificate on record for its name. */
  readonly identityError?: string
  readonly identityErrorCoded?: Message
}

/** Expected failures of a proposal. The result's `retrySafe` is true only if the entry can never commit. */
export type ProposeErrorCode =
  | 'no-leader'
  | 'not-leader'
  | 'timeout'
  | 'too-large'
  | 'overloaded'
  | 'stopped'
  | 'lost'
  /** The leader runs an older version that does not know this request type. */
  | 'not-supported'
  /** A membership change that is not allowed, such as removing the last voter. */
  | 'invalid'
export type ProposeResult =
  | { readonly ok: true; readonly index: number; readonly term: number }
  | ({ readonly ok: false; readonly code: ProposeErrorCode; readonly retrySafe: boolean } & Coded<'detail'>)

export type ReadIndexResult =
  /** `mayBeStale`: the index is that of a node that serves alone. `readIndex` never sets it. */
  | { readonly ok: true; readonly index: number; readonly mayBeStale?: boolean }
  | ({ readonly ok: false; readonly code: 'no-leader' | 'timeout' | 'overloaded' | 'stopped' } & Coded<'detail'>)

/** Entries of the local log. `termBefore`: the term of the entry that precedes them, if the log has it. */
export type LogPage =
  | {
      readonly ok: true
      readonly entries: readonly Entry[]
      readonly termBefore: number | undefined
      readonly lastIndex: number
    }
  | { readonly ok: false }

export interface ConsensusHooks {
  /**
   * Delivers committed entries in index order, including no-op and membership entries, also during the replay after a
   * start. Never called concurrently. The promise provides backpressure: resolve it when the entries have been passed
   * on to the state machine, without waiting until they are applied.
   */
  committed(entries: readonly Entry[]): Promise<void>
  /** Replaces the whole state machine with a snapshot, either received from the leader or read from disk. */
  restore(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>): Promise<void>
  /** Called whenever the lease is acquired or renewed, and with null as soon as it is known to be lost. */
  lease(lease: Lease | null): void
  /** Must resolve once this node has stopped serving every VIP that its latest lease does not cover. */
  settled?(): Promise<void>
  /**
   * Called when this voter's grants of per-resource leases change, or two heartbeats later on a leader that has just
   * stalled. `holders` maps each resource to its node.
   */
  promised?(holders: ReadonlyMap<string, NodeId>): void
  /**
   * Called just before a planned leadership transfer, while this node still holds the lease, so that it can finish work
   * in progress. The transfer waits for this hook, so it must return quickly.
   */
  leaving?(): Promise<void>
  /** Must block this node's VIP traffic before it resolves. Called before a leadership transfer (safety rule 4). */
  closeFence(): Promise<void>
  /**
   * Asks the leader's application to transfer leadership. `why` is `asked` for a `requestTransfer` call, whose `what`
   * is passed on; `preferred` when the preferred node is ready to lead again; `storage` when the local disk is stalled
   * or full and `to` can win an election. At most one `preferred` or `storage` request runs at a time.
   */
  transferRequested(to: NodeId | '', why: 'asked' | 'preferred' | 'storage', what: string): Promise<Outcome>
  /** Called when the role, term, leader, membership, quorum state or an error in the status changes. */
  changed(status: ConsensusStatus): void
  /** Receives a peer's broadcast: opaque data of at most 256 KiB. Broadcasts may be lost or reordered. */
  gossip(from: NodeId, data: Uint8Array): void
  /**
   * Handles a join request from a machine that has no certificate yet (`../transport/join.ts`). Absent on a witness.
   */
  join?(request: JoinRequest): Promise<JoinResult>
}

export type JoinResult =
  | { readonly ok: true; readonly response: JoinResponse }
  | { readonly ok: false; readonly error: string }

export interface JoinRequest {
  readonly secret: string
  readonly peer: Peer
  /** PEM PKCS#10 certificate signing request for the joiner's own key, which never leaves its machine. */
  readonly csr: string
  /** Newest version of the replicated command set that the joining machine supports. Default: 1. */
  readonly commandLevel?: number
}
export interface JoinResponse {
  readonly clusterId: string
  readonly caCertificate: string
  readonly certificate: string
  /** The CA's private key (PEM), so that every node can admit further members. Empty for a witness. */
  readonly caKey: string
  readonly membership: Membership
  /** Number of times the cluster was recovered with `haechi recover`. Default: 0. */
  readonly generation?: number
  /** Index of the membership entry that admitted the new member. It must not vote until its log has that entry. */
  readonly joinedAtIndex?: number
}

/** This node's TLS certificate, its key and the cluster's CA certificate, in PEM. */
export interface Credentials {
  readonly certificate: string
  readonly key: string
  readonly ca: string
}

/** Credentials that can be renewed while the node runs. Consensus sets `onChange`. */
export interface LiveCredentials {
  readonly current: Credentials
  onChange?: (() => void) | undefined
}

export interface RepairRecord {
  /** The member whose log replaces this one's. */
  readonly source: NodeId
  /** The folder in the data directory that keeps the old log. */
  readonly aside: string
}

/** The state of a running member's data directory (`../recovery/keeper.ts`). */
export interface FilesStatus {
  /** Files are missing or damaged, and not yet rewritten. */
  readonly isDamaged: boolean
  /** The disk is full, and the log uses its reserve. */
  readonly isFull: boolean
  /** The log has no reserve, so a full disk would prevent votes. */
  readonly lacksReserve?: boolean
  /** How often this process has rewritten damaged files. */
  readonly rewrites: number
}

export interface ConsensusOptions {
  /** Data directory, created by `initCluster` or `joinCluster` in `../identity/identity.ts`. */
  readonly directory: string
  /** Overrides the listen address in identity.json, host:port. */
  readonly listen?: string
  /** The versions announced to peers. Default: this build's protocols, and version 1 of the command set. */
  readonly versions?: Versions
  /** Peers below its command level are refused. */
  readonly oldestPeer?: OldestPeer
  /** Default: those in `directory` at the start. */
  readonly credentials?: LiveCredentials
  readonly hooks: ConsensusHooks
  /** Aborts a log repair that runs while the node is being opened. Has no effect afterwards. */
  readonly signal?: AbortSignal
  /** Awaited while the node is being opened, just before a repair creates its empty log. */
  readonly onRepair?: (record: RepairRecord) => Promise<void>
  /** Called when the state of the data directory changes. */
  readonly onFiles?: (status: FilesStatus) => void
  /** Structured log sink; must not block. */
  readonly log: (level: 'debug' | 'info' | 'warn' | 'error', message: string, fields?: Record<string, unknown>) => void
}

export interface Consensus {
  status(): ConsensusStatus
  /**
   * Resolves when the entry is committed; a follower forwards it to the leader. `normal` proposals (up to 16 MiB) go
   * ahead of `bulk` ones (up to 256 KiB), which are meant for session-table batches.
   */
  propose(data: Uint8Array, priority: 'normal' | 'bulk'): Promise<ProposeResult>
  /**
   * ReadIndex (dissertation §6.4): a state machine that has applied up to the returned `index` reflects every entry
   * that was committed before this call. Asks the leader, and gives up after a few seconds.
   */
  readIndex(): Promise<ReadIndexResult>
  /** About 1 MiB of the entries after index `after`, including those that are not committed or not yet durable. */
  readLog(after: number): Promise<LogPage>
  /**
   * Feeds a new state machine after the child process has restarted: calls `restore` with the stored snapshot, if any,
   * and then `committed` with every later entry.
   */
  replay(): Promise<void>
  /** Reports that the state machine has applied the entries up to `index`. */
  applied(index: number): void
  /** True when the log since the last snapshot is long enough that a new snapshot should be taken. */
  wantsSnapshot(): boolean
  /** Stores a snapshot of the state machine at `index` (≤ the applied index) and compacts the log before it. */
  storeSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void>
  /** Stops serving VIPs and transfers leadership to `to` (default: best candidate). Refused if `to` cannot win. */
  transfer(to?: NodeId): Promise<Outcome>
  /** Asks the leader to hand over, through its `transferRequested` hook. `what` is a VIP group; empty means all. */
  requestTransfer(to: NodeId | '', what?: string): Promise<Outcome>
  /** Sets the preferred leader. Not persisted: call it after every start and whenever the preference changes. */
  prefer(preference: Preference): void
  /**
   * Sets the timing profile that this node uses as leader. Not persisted. Followers always use their leader's profile,
   * so a witness need not call this.
   */
  setTiming(profile: TimingProfile): void
  /**
   * Sets which resources, such as VIPs, this node should lease: at most 2,048 `names`, without spaces.
   * @param divided true: resources are spread over the nodes, and even a follower gets a lease on each of `names` once
   * its previous holder has dropped it. False (the default): the leader leases them all, and `names` must list all.
   */
  hold(divided: boolean, names: readonly string[]): void
  /**
   * Gives the survivor of a two-node cluster a lease without a majority until `untilMs` on the `performance.now()`
   * clock (`pair: availability-first`). Call again to renew. The caller must have established that the peer is dead.
   * Returns false while the peer may still hold a lease, if the cluster is not exactly two nodes, or if the peer has
   * reported that this node is no longer a member.
   */
  standAlone(untilMs: number): boolean
  /** Immediately ends the lease that `standAlone` granted without a majority. */
  letGo(): void
  readonly serveAlone: ServeAlone
  /**
   * Sets how long a voter must be silent before the leader becomes the anchor, which keeps its lease without a
   * majority. Undefined disables this. Not persisted. Call it only once every member's version supports anchors.
   */
  setDynamicQuorum(afterMs: number | undefined): void
  /**
   * Lets the reachable voters elect a leader without `anchor`, whose vote dynamic quorum otherwise requires. Resolves
   * once they have. Refused unless the quorum state is `blocked`. The caller guarantees that the anchor is powered off,
   * because an anchor that is only partitioned still holds its lease.
   */
  overrideAnchor(anchor: NodeId): Promise<Outcome>
  /** Adds a learner, which the leader promotes to voter once it has caught up. Followers forward the request. */
  addPeer(peer: Peer): Promise<ProposeResult>
  removePeer(id: NodeId): Promise<ProposeResult>
  /** Sends `data` to all connected peers, without any delivery guarantee. */
  gossip(data: Uint8Array): void
  /** Transfers leadership if this node leads (waiting up to 1 s), stops serving VIPs, then closes sockets and log. */
  stop(): Promise<void>
}
