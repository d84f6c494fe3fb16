/**
 * The types of the Raft core's inputs (messages, proposals, time) and of its output (`Ready`).
 *
 * All times are **milliseconds on the local monotonic clock** (`performance.now()` in production, virtual time in
 * simulation). Times of different nodes are never compared.
 *
 * Sources: Ongaro, "Consensus: Bridging Theory and Practice" (2014), §3 (basic), §4 (membership), §6.4.1 (leases), §9.6
 * (pre-vote); the 2015 raft-dev correction for single-server membership changes.
 */

/** A stable node name, unique in the cluster: 1 to 63 characters of `[a-z0-9-]`. */
export type NodeId = string

/** `node` may hold VIPs and stay leader; a `witness` votes with the full log but hands leadership over at once. */
export type NodeRole = 'node' | 'witness'

/** A cluster participant as recorded in membership entries. */
export interface Peer {
  readonly id: NodeId
  readonly role: NodeRole
  /** host:port of the consensus listener (TCP for the log, UDP on the same port for heartbeats). */
  readonly address: string
  /** host:port of the node's API and console; empty for a witness. */
  readonly apiAddress: string
  /** SHA-256 of the member's certificate, as 64 lower-case hex digits. Absent in records of earlier versions. */
  readonly fingerprint?: string
}

/** The members of the cluster. Stored in log entries of type `membership` and in snapshot metadata. */
export interface Membership {
  readonly voters: readonly Peer[]
  /** Learners receive the log but do not vote or count for a quorum. The leader promotes them once caught up. */
  readonly learners: readonly Peer[]
  /** The node of a two-node cluster that is about to be removed, and so must not serve without a majority. */
  readonly leaving?: NodeId
  /** Dynamic quorum: this voter's lease needs no other voter, and no election succeeds without it (`anchor.ts`). */
  readonly anchor?: NodeId
}

/** `noop` starts a term or probes disks. `command` is for the state machine. `membership` is a JSON `Membership`. */
export type EntryType = 'noop' | 'command' | 'membership'

export interface Entry {
  readonly index: number
  readonly term: number
  readonly type: EntryType
  readonly data: Uint8Array
}

/** Term and vote, persisted as one checksummed record (safety rule 7). */
export interface HardState {
  readonly term: number
  /** Whom this node voted for in `term`; empty string for nobody. */
  readonly vote: NodeId
}

/** Identifies an entry and the earlier ones of its term (`history.ts`). A digest of 0 is unknown. */
export type Checkpoint = readonly [index: number, term: number, digest: number]

export interface SnapshotMeta {
  readonly index: number
  readonly term: number
  readonly membership: Membership
  /** Size of the snapshot's payload. */
  readonly bytes: number
  /** A sample of the covered entries, ending at `index`. Absent in snapshots of earlier versions. */
  readonly history?: readonly Checkpoint[]
}

interface Envelope {
  readonly from: NodeId
  readonly to: NodeId
  readonly term: number
}

/**
 * The Raft messages. Heartbeats and their acknowledgements carry a sequence number, by which the leader looks up the
 * send time. So a late acknowledgement extends the lease only from that time (safety rule 2).
 */
export type Message =
  | (Envelope & { readonly type: 'pre-vote'; readonly lastIndex: number; readonly lastTerm: number })
  | (Envelope & { readonly type: 'pre-vote-reply'; readonly granted: boolean })
  /** `transfer`: the old leader gave up its lease and asked for this election, so voters need not wait for expiry. */
  | (Envelope & {
      readonly type: 'vote'
      readonly lastIndex: number
      readonly lastTerm: number
      readonly transfer: boolean
    })
  /** `hasPromised`: the voter may have granted a per-resource lease to a node other than the candidate. */
  | (Envelope & { readonly type: 'vote-reply'; readonly granted: boolean; readonly hasPromised?: boolean })
  /** `profile` (default `balanced`): the timing to adopt. The receiver must not vote for `minElectionMs` from now. */
  | (Envelope & {
      readonly type: 'heartbeat'
      readonly sequence: number
      readonly commit: number
      readonly profile?: TimingProfile
    })
  /** `profile` (default `balanced`): the timing that the sender adopted, which sets how long it refuses votes. */
  | (Envelope & {
      readonly type: 'heartbeat-ack'
      readonly sequence: number
      readonly lastIndex: number
      readonly profile?: TimingProfile
    })
  /**
   * Replicates the entries `(prevIndex, prevIndex + count]`. The core keeps no payloads: in an outgoing message
   * `entries` is empty, and the driver loads `count` entries from its cache or from storage. If it cannot, it drops the
   * message and the core retries. In an incoming message `count === entries.length`.
   */
  | (Envelope & {
      readonly type: 'append'
      readonly prevIndex: number
      readonly prevTerm: number
      /** The digest at `prevIndex` (`history.ts`). Older versions omit it. */
      readonly prevDigest?: number
      readonly count: number
      readonly entries: readonly Entry[]
      readonly commit: number
    })
  /** In a rejection, `matchIndex` is the rejected `prevIndex`, and the hint says where the logs may match. */
  | (Envelope & {
      readonly type: 'append-reply'
      readonly ok: boolean
      readonly matchIndex: number
      readonly hintIndex: number
      readonly hintTerm: number
    })
  /** Asks the driver to stream its latest stored snapshot to `to`. The transport sends the payload in chunks. */
  | (Envelope & { readonly type: 'snapshot'; readonly meta: SnapshotMeta })
  | (Envelope & { readonly type: 'snapshot-reply'; readonly ok: boolean; readonly index: number })
  /** Tells the target of a leadership transfer to start an election. The sender has given up this term's lease. */
  | (Envelope & { readonly type: 'timeout-now' })
  /** A node without a state machine (witness) whose log has grown too long asks the leader for a snapshot. */
  | (Envelope & { readonly type: 'snapshot-request' })

/**
 * A request for per-resource leases (`claims.ts`). It lists every resource that the sender wants, and releases any
 * other. `life` is a random id of the sender's process, and `voter` is that of the receiver's process (0 if unknown).
 */
export interface Claim extends Envelope {
  readonly type: 'claim'
  readonly life: number
  readonly sequence: number
  readonly voter: number
  /** From the leader: `whole` requests one lease on all resources; `divided` allows per-resource leases. Else empty. */
  readonly lease: '' | 'whole' | 'divided'
  /** Identifies the set of voters from which the sender needs a majority. */
  readonly voters: string
  readonly names: readonly string[]
  /** How many of the first `names` the sender already leased when it sent this request. Older versions omit it. */
  readonly held?: number
}

/**
 * A voter's reply to a lease request. The granted leases last `leaseMs` from the sending of the request. `clear`: the
 * voter has granted nothing to other nodes, and will not until this term's leader allows per-resource leases.
 */
export interface ClaimReply extends Envelope {
  readonly type: 'claim-reply'
  /** `life` and `sequence` are copied from the request. `voter` is the random id of the replying process. */
  readonly life: number
  readonly sequence: number
  readonly voter: number
  readonly leaseMs: number
  readonly clear: boolean
  readonly refused: readonly string[]
  /** The dynamic quorum anchor in the voter's log. This reply counts only if the anchor grants the same leases. */
  readonly anchor?: NodeId
}

export type ClaimMessage = Claim | ClaimReply

/** Any one-way message between members, as opposed to a `Request`. */
export type PeerMessage = Message | ClaimMessage

/** Small, idempotent messages that are sent as authenticated datagrams. All others use the log stream. */
export const datagramTypes: ReadonlySet<PeerMessage['type']> = new Set([
  'pre-vote',
  'pre-vote-reply',
  'vote',
  'vote-reply',
  'heartbeat',
  'heartbeat-ack',
  'timeout-now',
  'claim',
  'claim-reply',
])

/** `fast` suits a LAN with round trips of about 1 ms; `wan` suits round trips of tens of milliseconds. */
export type TimingProfile = 'balanced' | 'fast' | 'wan'

/** Invariants (`checkTiming`): heartbeat < lease < minElection ≤ maxElection, with a margin for clock drift. */
export interface Timing {
  readonly profile: TimingProfile
  readonly heartbeatMs: number
  readonly minElectionMs: number
  readonly maxElectionMs: number
  /** Length of the lease, counted from the sending of the heartbeat that a majority acknowledged. */
  readonly leaseMs: number
}

export const balancedTiming: Timing = {
  profile: 'balanced',
  heartbeatMs: 40,
  minElectionMs: 240,
  maxElectionMs: 320,
  leaseMs: 200,
}

/**
 * The result of a `read`. If `ok`, a node that has applied up to `index` may serve the read. Otherwise leadership was
 * lost before a majority confirmed it, and the read must be retried with the next leader.
 */
export interface ReadResult {
  readonly id: number
  readonly index: number
  readonly ok: boolean
}

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader'

/**
 * The core's output. The driver persists `hardState`, `append` and `install`, and then sends `afterPersist`. It may
 * send `immediate` and apply `committed` without waiting for that write, but holds `immediate` back while an earlier
 * `hardState` is being written.
 */
export interface Ready {
  /** The term and vote to persist; undefined if they are unchanged since the last `Ready`. */
  readonly hardState: HardState | undefined
  /** Entries to write. Stored entries from the first index on must be truncated in the same atomic write. */
  readonly append: readonly Entry[]
  /** A received snapshot that replaces the whole log. */
  readonly install: SnapshotMeta | undefined
  /** Messages that depend on no unwritten state. They leave at once, even while a term or vote is being written. */
  readonly independent: readonly Message[]
  readonly immediate: readonly Message[]
  readonly afterPersist: readonly Message[]
  /** Newly committed range to hand to the state machine, or undefined. Only ever covers durable entries. */
  readonly committed: { readonly from: number; readonly to: number } | undefined
  /** Results of reads. Every accepted read appears exactly once. */
  readonly reads: readonly ReadResult[]
  /** Asks the driver to transfer leadership to this peer, because it is preferred or the local disk is stalled. */
  readonly transferWanted: NodeId | undefined
  /**
   * True in one `Ready`, when a heartbeat proves that this node has lost entries that it acknowledged. From then on the
   * core sends nothing and does not vote. The node must be demoted to learner and restarted with an empty log.
   */
  readonly lostEntries: boolean
  /** Set if the role, term or leader changed. */
  readonly change: { readonly role: Role; readonly term: number; readonly leader: NodeId } | undefined
}
