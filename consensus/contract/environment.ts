/**
 * The driver's dependencies: clock, random numbers and network. The driver gets them only through these interfaces, so
 * the same code runs in production and in the deterministic simulator. For the disk, see `../storage/store.ts`.
 */
import { performance } from 'node:perf_hooks'
import type { ConsensusHooks, PathStatus } from './consensus.ts'
import type { NodeId, Peer, PeerMessage, Membership, Message } from '../core/types.ts'
import type { Versions } from './versions.ts'

export type Timer = object

export interface Clock {
  /** Milliseconds on a monotonic clock, like `performance.now()`. */
  now(): number
  /** Calls `run` once, after at least `ms` milliseconds. A `background` timer does not keep the process alive. */
  after(ms: number, run: () => void, background?: boolean): Timer
  /** Does nothing if the timer has already fired or is undefined. */
  cancel(timer: Timer | undefined): void
  /** Calls `run` after pending I/O has been processed, like `setImmediate`. */
  soon(run: () => void): void
}

export interface World {
  readonly clock: Clock
  /** Returns a uniformly distributed random number in [0, 1). */
  readonly random: () => number
  /** Called for a broken invariant or an unreadable log. Stops this node; in production it ends the process. */
  readonly crash: (error: Error) => void
  /** Whether a write that is late needs only CPU time. It is then no disk stall. */
  readonly diskWaitsForCpu?: () => boolean
}

export function pause(clock: Clock, ms: number): Promise<void> {
  return new Promise((resolve) => void clock.after(ms, resolve))
}

export const realClock: Clock = {
  now: () => performance.now(),
  after: (ms, run, background = false) => {
    const timer = setTimeout(run, ms)
    if (background) timer.unref()
    return timer
  },
  cancel: (timer) => clearTimeout(timer as NodeJS.Timeout | undefined),
  soon: (run) => void setImmediate(run),
}

export const realWorld: World = {
  clock: realClock,
  random: Math.random,
  crash: (error) =>
    void setImmediate(() => {
      throw error
    }),
}

/** A request that one node sends to another over the log stream. */
export type Request =
  | { readonly type: 'propose'; readonly data: Uint8Array; readonly priority: 'normal' | 'bulk' }
  | { readonly type: 'add-peer'; readonly peer: Peer }
  | { readonly type: 'remove-peer'; readonly id: NodeId }
  /** The sender has moved. The leader ignores `id`, and takes the name from the sender's certificate. */
  | { readonly type: 'set-address'; readonly id: NodeId; readonly address: string; readonly apiAddress: string }
  | { readonly type: 'transfer'; readonly to: NodeId; readonly what?: string }
  | { readonly type: 'read-index' }
  /** The sender has lost its log and asks the leader to demote it to a learner (`../recovery/repair.ts`). */
  | { readonly type: 'repair'; readonly fingerprint: string }
  /** Asks for the receiver's committed membership, because the sender's log may be out of date. */
  | { readonly type: 'members' }
  /** Describes the sender's committed history, and asks for the receiver's (`../driver/forks.ts`). */
  | { readonly type: 'history'; readonly report: unknown }
  /**
   * Asks whose vote elections need (the anchor). `override`: an operator confirmed that this anchor is off.
   * `stopping`: the sender, one of two voters, is about to stop and asks the leader to become the anchor.
   */
  | { readonly type: 'anchor'; readonly override?: NodeId; readonly stopping?: true }

/** What a member with an intact log tells one that has lost its own. */
export interface LogReport {
  readonly term: number
  /** The last entry that is durable or committed. */
  readonly lastIndex: number
  readonly lastTerm: number
  /** The newest membership, and the newest one that is known to be committed. */
  readonly membership: Membership
  readonly committed: Membership
  /** The sender leads as the anchor without a majority, so it has every committed entry. */
  readonly isAnchor: boolean
  /** The sender no longer counts anything that the requester acknowledged before its loss. */
  readonly isSettled: boolean
  /** Another member has a different committed history. */
  readonly isForked: boolean
}

export type RepairReply =
  /** `index`: the entry that made the requester a learner. `term`: the Raft term to store in its new, empty log. */
  | { readonly ok: true; readonly index: number; readonly term: number; readonly membership: Membership }
  | {
      readonly ok: false
      readonly code: 'not-leader' | 'not-a-member' | 'invalid'
      readonly detail: string
      readonly log?: LogReport | 'damaged'
    }

export type SnapshotMessage = Extract<Message, { type: 'snapshot' }>

export interface SnapshotPayload {
  /** SHA-256 of the whole payload, in hex. */
  readonly sha256: string
  /** Reads the chunks, starting at `fromChunk` (counted from 0). */
  readonly open: (fromChunk: number) => AsyncIterable<Uint8Array>
}

/** Stores the chunks of an incoming snapshot. */
export interface SnapshotSink {
  /** Called once, before any write. Resolves with the number of chunks already stored, which the sender skips. */
  start(): Promise<number>
  /** Stores the next chunk. Calls must not overlap. */
  write(data: Uint8Array): Promise<void>
  /** Called after the last chunk. Rejects if the snapshot differs from what was announced, or cannot be stored. */
  end(): Promise<void>
  /** Called if the snapshot transfer is interrupted. The stored chunks are kept for a while, so that it can resume. */
  abort(): void
}

/** Callbacks from the network to the driver. */
export interface NetworkHandlers {
  /** Handles a message from a peer. The network has already verified that `message.from` is the sender. */
  message(message: PeerMessage): void
  gossip(from: NodeId, data: Uint8Array): void
  /** Handles a peer's request. The result is sent back as the reply. */
  request(from: NodeId, request: Request): Promise<unknown>
  /** Returns the sink for an incoming snapshot with this SHA-256 (hex), or undefined to refuse the snapshot. */
  snapshot(from: NodeId, message: SnapshotMessage, sha256: string): SnapshotSink | undefined
  connected(id: NodeId): void
  /** A new stream has replaced the one to `id`, which stays connected. */
  reconnected?(id: NodeId): void
  disconnected(id: NodeId): void
  /** Peer `id` rejected this node, because it has another certificate on record for this node's name. */
  certificateRejected?(id: NodeId): void
  /** Peer `id` rejected this node, because its membership does not include this node. */
  membershipRejected?(id: NodeId): void
  /** This node rejected `id` because its own log, which may be stale, lists another certificate for that name. */
  certificateMismatch?(id: NodeId): void
  /** Gives the verdict for `Network.compare`. The caller has a certificate of the cluster, but need not be a member. */
  compare?(id: NodeId, host: string, report: unknown): boolean | undefined
}

export interface NetworkParts {
  readonly handlers: NetworkHandlers
  /** Whether `id`, which has a valid certificate, may connect. Undefined before this node starts or once replaced. */
  readonly mayConnect: (id: NodeId) => boolean | undefined
  readonly join: ConsensusHooks['join']
}

/** The network as the driver sees it. Messages may be lost, but a stream never duplicates or misattributes one. */
export interface Network {
  readonly port: number
  connected(id: NodeId): boolean
  /** See `PeerStatus.hasStopped`. */
  hasStopped?(id: NodeId): boolean
  readonly versions?: Versions
  /** Number of frames and requests that were ignored because only newer Haechi versions know their type. */
  readonly unknownFrames?: number
  /** The protocol version used with `id`; undefined while `id` is not connected. */
  protocol?(id: NodeId): number | undefined
  /** The versions that `id` announced in its last handshake, even if they were incompatible. */
  announced?(id: NodeId): Versions | undefined
  /** The state of each network path to `id`. */
  paths?(id: NodeId): readonly PathStatus[]
  /** Time of the last authenticated message from `id`; undefined if there was none. */
  lastHeardMs(id: NodeId): number | undefined
  /** Sets the peers to stay connected to. Disconnects unlisted peers that `mayConnect` no longer allows. */
  setPeers(peers: readonly Peer[]): void
  /** Returns false if the message was definitely not sent. True does not guarantee delivery. */
  send(message: PeerMessage): boolean
  /** Resolves with the peer's reply, or with undefined if the stream broke first and the outcome is unknown. */
  request(to: NodeId, request: Request): Promise<unknown> | 'not-sent'
  /** Sends `report` to a peer that has refused a stream. Calls `done` only if the peer gives a verdict. */
  compare?(to: NodeId, report: unknown, done: (differs: boolean) => void): void
  gossip(data: Uint8Array): void
  /** Sends the snapshot chunks that the receiver lacks. Resolves with true once it has stored the whole snapshot. */
  sendSnapshot(message: SnapshotMessage, payload: SnapshotPayload): Promise<boolean>
  close(abruptly: boolean): Promise<void>
}
