/**
 * Decides which peers this node connects to and accepts, as the membership in its log changes. A removed member may
 * stay connected for a grace period, so that it learns of its removal.
 */
import { find } from '../core/membership.ts'
import type { Raft } from '../core/raft.ts'
import type { Membership, NodeId, Peer } from '../core/types.ts'

/** A membership change that affects this node itself: it was removed, or its name went to another certificate. */
export type OwnChange = 'removed' | 'replaced'

/** How long a removed member may still connect. */
export const leavingMs = 10_000

export class Members {
  readonly #raft: Raft
  /** Fingerprint of this node's certificate; undefined in the simulator, which has no certificates. */
  readonly #fingerprint: string | undefined
  /** Peers that reject this node because they have another certificate on record for its name. */
  readonly #rejectedBy = new Set<NodeId>()
  #membership: Membership
  /** Whether the log has listed this node's certificate at any time since it was opened. */
  #admitted: boolean
  /** A membership that a peer reported as of `index`. Used only for connections, while the local log is older. */
  #reported: { readonly index: number; readonly membership: Membership } | undefined
  readonly #removed = new Map<NodeId, { readonly peer: Peer; readonly atMs: number }>()

  /** The membership received on joining. It is newer than every log entry before this node's admission. */
  readonly #joinMembership: Membership | undefined

  constructor(
    raft: Raft,
    fingerprint: string | undefined,
    joined?: { readonly membership: Membership; readonly demotedAtIndex?: number },
  ) {
    this.#raft = raft
    this.#fingerprint = fingerprint
    this.#joinMembership = joined?.membership
    if (joined?.demotedAtIndex !== undefined)
      this.#reported = { index: joined.demotedAtIndex, membership: joined.membership }
    this.#membership = raft.membership
    this.#admitted = this.#isListedInLog()
  }

  /**
   * Whether the log gave this node's name to another certificate after it had listed this one. A machine that joins
   * under a reused name first reads its predecessor's record in older entries or a snapshot, and that does not count.
   * (An outdated data directory that starts with such a log is rejected by its peers; see `rejectingVoters`.)
   */
  get replaced(): boolean {
    const recorded = find(this.#raft.membership, this.#raft.id)?.fingerprint
    return this.#admitted && recorded !== undefined && recorded !== this.#fingerprint
  }

  /** Whether the log lists this node's certificate. The initial membership, at index 0, is not part of the log. */
  #isListedInLog(): boolean {
    return (
      this.#fingerprint !== undefined &&
      this.#raft.membershipIndex > 0 &&
      find(this.#raft.membership, this.#raft.id)?.fingerprint === this.#fingerprint
    )
  }

  /** Adopts the core's membership. Returns undefined if it is unchanged, or else how this node is affected. */
  follow(now: number): { readonly own: OwnChange | undefined } | undefined {
    const before = this.#membership
    const after = this.#raft.membership
    if (before === after) return undefined
    this.#membership = after
    this.#admitted ||= this.#isListedInLog()
    for (const peer of [...before.voters, ...before.learners]) {
      if (find(after, peer.id) === undefined) this.#removed.set(peer.id, { peer, atMs: now })
    }
    for (const id of this.#removed.keys()) if (find(after, id) !== undefined) this.#removed.delete(id)
    const { id } = this.#raft
    if (this.replaced) return { own: 'replaced' }
    // A machine that joins under a reused name must not mistake its predecessor's removal for its own.
    const was = this.#fingerprint === undefined || this.#admitted
    return { own: was && find(before, id) !== undefined && find(after, id) === undefined ? 'removed' : undefined }
  }

  /** Records that a peer rejects this node's certificate. Returns false if that was already known. */
  certificateRejected(by: NodeId): boolean {
    if (this.#rejectedBy.has(by)) return false
    this.#rejectedBy.add(by)
    return true
  }

  /** Records that a peer accepted this node's certificate. Returns whether it had rejected it before. */
  certificateAccepted(by: NodeId): boolean {
    return this.#rejectedBy.delete(by)
  }

  /**
   * The voters that reject this node's certificate, if they are a majority or all of the other voters. Otherwise empty,
   * because a minority may simply have stale logs.
   */
  get rejectingVoters(): readonly NodeId[] {
    const { voters } = this.#raft.membership
    const others = voters.filter(({ id }) => id !== this.#raft.id)
    const against = others.filter(({ id }) => this.#rejectedBy.has(id)).map(({ id }) => id)
    const enough = against.length > 0 && (against.length === others.length || against.length > voters.length / 2)
    return enough ? against : []
  }

  /**
   * Records the membership that a peer reports as of `index`, and returns whether it is newer. A node that was down
   * while members were replaced needs it to connect to the new members and get the log from them.
   */
  recordReported(index: number, membership: Membership): boolean {
    if (index <= Math.max(this.#raft.commitIndex, this.#raft.membershipIndex, this.#reported?.index ?? 0)) return false
    this.#reported = { index, membership }
    return true
  }

  /** The current members, the recently removed ones, and those in a newer membership that a peer reported. */
  peersToConnect(now: number): Peer[] {
    const leaving = [...this.#removed.values()].filter(({ atMs }) => now - atMs < leavingMs).map(({ peer }) => peer)
    const peers = new Map(
      [...leaving, ...this.#membership.voters, ...this.#membership.learners].map((peer) => [peer.id, peer]),
    )
    const reported = this.#newerMembership()
    if (reported !== undefined) for (const peer of [...reported.voters, ...reported.learners]) peers.set(peer.id, peer)
    return [...peers.values()]
  }

  /**
   * Whether `id`, which has a valid cluster certificate, may connect. Members and the leader may, even if the local log
   * does not list the leader yet. While no leader is known, the local membership may be stale, so any node may connect
   * unless it is known to have been removed.
   */
  mayConnect(id: NodeId, now: number): boolean {
    const { leader, membership } = this.#raft
    const left = this.#removed.get(id)
    const reported = this.#newerMembership()
    if (
      find(membership, id) !== undefined ||
      id === leader ||
      (reported !== undefined && find(reported, id) !== undefined)
    )
      return true
    if (left !== undefined) return now - left.atMs < leavingMs
    // If this node has never admitted another, that one's certificate shows that this disk was reverted (`forks.ts`).
    return leader === '' || this.#raft.hasAlwaysBeenAlone
  }

  /**
   * A membership newer than the local log, if one is known. A node that is catching up from the start of the log sees
   * only old memberships, which may not list the peers that it gets the log from.
   */
  #newerMembership(): Membership | undefined {
    const reported = this.#reported
    if (reported !== undefined && reported.index > Math.max(this.#raft.commitIndex, this.#raft.membershipIndex))
      return reported.membership
    const joined = this.#joinMembership
    if (this.#admitted || joined === undefined || this.#fingerprint === undefined) return undefined
    return find(joined, this.#raft.id)?.fingerprint === this.#fingerprint ? joined : undefined
  }
}
