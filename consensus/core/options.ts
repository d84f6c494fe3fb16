/** The options and result types of `Raft`. */
import type { Coded } from '../../messages/message.ts'
import type { ProgressState } from './progress.ts'
import type { EntryType, HardState, Membership, NodeId, SnapshotMeta, Timing } from './types.ts'

export interface StoredEntry {
  readonly index: number
  readonly term: number
  readonly type: EntryType
  readonly bytes: number
  /** `RaftOptions.checksum` of the payload. */
  readonly checksum?: number
  /** The payload; required only for membership entries. */
  readonly data?: Uint8Array
}

export interface RaftOptions {
  readonly id: NodeId
  /** The initial timing profile, used until a leader's heartbeat or `setTiming` replaces it. */
  readonly timing: Timing
  /** How long to refuse votes after the start, because a leader's lease may rely on this node's previous process. */
  readonly promisedMs: number
  /** Returns a uniform random number in [0, 1), used to randomize election timeouts. */
  readonly random: () => number
  readonly now: number
  readonly hardState: HardState
  /** The initial membership. Ignored if there is a snapshot. */
  readonly membership: Membership
  readonly snapshot: SnapshotMeta | undefined
  /** The stored log in order. Entries that the snapshot covers are skipped. */
  readonly entries: readonly StoredEntry[]
  /** The stored commit index. Entries up to it are never replaced (safety rule 12). */
  readonly commitIndex?: number
  /** A 32-bit checksum of a payload, the same on all members. Without it, histories are compared by their terms only. */
  readonly checksum?: (data: Uint8Array) => number
  /**
   * For a node that started with an empty log under a name that the cluster may already know (it lost its disk, or was
   * removed and rejoined): the index of the committed entry that made it a learner. The stored term must be at least
   * that entry's term. The node neither votes nor campaigns until its log reaches this index, because it may have
   * acknowledged entries that it no longer has. Pass it at every start; it has no effect once the log has caught up.
   */
  readonly demotedAtIndex?: number
  /**
   * Set if no leader could demote the node, so that it returns as a voter. `demotedAtIndex` and this term are then the
   * end of a log with every committed entry. Until its own log is as new, the node votes only for a log that is.
   */
  readonly restoreTerm?: number | undefined
}

/** Which node should lead when it can. Every node gets the same value from the configuration. */
export interface Preference {
  /** The node that should lead; empty string if no node is preferred. */
  readonly preferred: NodeId
  /** Whether another leader hands over once the preferred node has responded continuously for `preemptDelayMs`. */
  readonly preempt: boolean
  readonly preemptDelayMs: number
}

export type ProposeRefusal =
  | 'not-leader'
  | 'transferring'
  /** The leader keeps its lease through dynamic quorum, but has no majority to commit entries. */
  | 'no-majority'
  /** Too many entries or bytes are waiting to be committed. */
  | 'overloaded'
  /** A membership change must wait: the previous one is uncommitted, or a lease without a majority may be active. */
  | 'membership-pending'
  /** A membership change must wait until an entry of this term has committed (safety rule 8). Retry shortly. */
  | 'term-not-committed'
  /** The membership change is malformed, changes more than one voter, or is not allowed. */
  | 'invalid-membership'

export type CoreProposeResult =
  | { readonly ok: true; readonly firstIndex: number; readonly term: number }
  | ({ readonly ok: false; readonly code: ProposeRefusal } & Coded<'detail'>)

export type ReadRefusal =
  | 'not-leader'
  /** No entry of this term has committed, so the leader does not know the commit index yet. Retry shortly. */
  | 'term-not-committed'
  /** Too many reads are waiting for a majority. */
  | 'overloaded'

/** `id` identifies the read in `Ready.reads`, and is unique within one `Raft`. */
export type ReadAcceptance =
  | { readonly ok: true; readonly id: number }
  | ({ readonly ok: false; readonly code: ReadRefusal } & Coded<'detail'>)

export interface ProgressStatus {
  readonly state: ProgressState
  readonly matchIndex: number
  readonly nextIndex: number
  /** Number of unacknowledged append messages. */
  readonly inflight: number
  /** Send time of the newest heartbeat that the peer acknowledged; `-Infinity` if none. */
  readonly ackedSentMs: number
}
