/**
 * Cluster membership: the allowed changes, their encoding and their history. A membership entry takes effect when it is
 * *appended* (dissertation §4.1) and is undone when it is truncated, so the history since the snapshot is kept. Pure.
 */
import { roleName } from '../../messages/en/audit.ts'
import { clusterMessages } from '../../messages/en/cluster.ts'
import { coded, type Coded, type Message } from '../../messages/message.ts'
import type { Membership, NodeId, Peer } from './types.ts'

/** The limit on voters plus learners. More would slow down every quorum without adding safety. */
export const maxPeers = 15

const idPattern = /^[a-z0-9-]{1,63}$/
const fingerprintPattern = /^[0-9a-f]{64}$/
const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true })

/** The membership of a machine that has not heard from a cluster yet. Not valid in an entry or a snapshot. */
export const emptyMembership: Membership = { voters: [], learners: [] }

/**
 * One membership change. `update` changes a member's addresses or role, but not whether it votes. `demote` turns a
 * member that has lost its log into a learner. For a learner, it only makes the leader reset its replication progress.
 */
export type MembershipChange =
  | { readonly type: 'add-learner'; readonly peer: Peer }
  | { readonly type: 'promote'; readonly id: NodeId }
  | { readonly type: 'remove'; readonly id: NodeId }
  | { readonly type: 'update'; readonly peer: Peer }
  | { readonly type: 'demote'; readonly peer: Peer }

/** The membership after one change, or why it is not allowed. */
export function changed(
  membership: Membership,
  change: MembershipChange,
): { readonly ok: true; readonly membership: Membership } | ({ readonly ok: false } & Coded<'detail'>) {
  const { voters, learners } = membership
  const refuse = (reason: Message) => ({ ok: false, ...coded('detail', reason) }) as const
  const allow = (nextVoters: readonly Peer[], nextLearners: readonly Peer[]) =>
    ({ ok: true, membership: anchoredAt({ voters: nextVoters, learners: nextLearners }, membership.anchor) }) as const
  switch (change.type) {
    case 'add-learner':
      if (!isPeer(change.peer)) return refuse(clusterMessages.invalidPeer())
      if (find(membership, change.peer.id) !== undefined)
        return refuse(clusterMessages.alreadyMember({ node: change.peer.id }))
      if (voters.length + learners.length >= maxPeers) return refuse(clusterMessages.tooManyMembers({ max: maxPeers }))
      return allow(voters, [...learners, change.peer])
    case 'promote': {
      const learner = learners.find((peer) => peer.id === change.id)
      if (learner === undefined) return refuse(clusterMessages.notLearner({ node: change.id }))
      return allow(
        [...voters, learner],
        learners.filter((peer) => peer.id !== change.id),
      )
    }
    case 'remove':
      if (find(membership, change.id) === undefined) return refuse(clusterMessages.notMember({ node: change.id }))
      if (voters.length === 1 && isVoter(membership, change.id))
        return refuse(clusterMessages.lastVoter({ node: change.id }))
      return allow(
        voters.filter((peer) => peer.id !== change.id),
        learners.filter((peer) => peer.id !== change.id),
      )
    case 'update': {
      if (!isPeer(change.peer)) return refuse(clusterMessages.invalidPeer())
      if (find(membership, change.peer.id) === undefined)
        return refuse(clusterMessages.notMember({ node: change.peer.id }))
      const replace = (peer: Peer) => (peer.id === change.peer.id ? change.peer : peer)
      return allow(voters.map(replace), learners.map(replace))
    }
    case 'demote': {
      const { peer } = change
      if (!isPeer(peer)) return refuse(clusterMessages.invalidPeer())
      const known = find(membership, peer.id)
      if (known === undefined) return refuse(clusterMessages.notMember({ node: peer.id }))
      if (known.role !== peer.role)
        return refuse(
          clusterMessages.otherRole({ node: peer.id, role: roleName(known.role), other: roleName(peer.role) }),
        )
      const remaining = voters.filter((voter) => voter.id !== peer.id)
      if (remaining.length === 0) return refuse(clusterMessages.lastVoter({ node: peer.id }))
      return allow(remaining, [...learners.filter((learner) => learner.id !== peer.id), peer])
    }
  }
}

/** Sets the voter that every election needs (dynamic quorum). Clears the field if `anchor` is not a voter. */
export function anchoredAt({ anchor: _before, ...members }: Membership, anchor: NodeId | undefined): Membership {
  return anchor !== undefined && isVoter(members, anchor) ? { ...members, anchor } : members
}

/** Whether two memberships differ by at most one voter, so that their majorities intersect (dissertation §4.1). */
export function isSingleChange(before: Membership, after: Membership): boolean {
  let differences = 0
  for (const voter of before.voters) if (!isVoter(after, voter.id)) differences += 1
  for (const voter of after.voters) if (!isVoter(before, voter.id)) differences += 1
  return differences <= 1 && after.voters.length > 0
}

export function isVoter(membership: Membership, id: NodeId): boolean {
  return membership.voters.some((peer) => peer.id === id)
}

/** Whether the cluster is exactly two voting nodes. Only then may a survivor serve without a majority. */
export function isPair({ voters, learners }: Membership): boolean {
  return voters.length === 2 && learners.length === 0 && voters.every(({ role }) => role === 'node')
}

/** The node of a cluster whose voters are one node and one witness. Every majority includes it. */
export function onlyNodeOf({ voters }: Membership): NodeId | undefined {
  if (voters.length !== 2 || voters[0]!.role === voters[1]!.role) return undefined
  return voters.find(({ role }) => role === 'node')!.id
}

/** The node that may keep its lease without a majority, because no election succeeds without its vote. */
export function anchorOf(membership: Membership): NodeId | undefined {
  return membership.anchor ?? onlyNodeOf(membership)
}

export function find(membership: Membership, id: NodeId): Peer | undefined {
  return membership.voters.find((peer) => peer.id === id) ?? membership.learners.find((peer) => peer.id === id)
}

/** Encodes a membership as the payload of a log entry: UTF-8 JSON. */
export function encodeMembership(membership: Membership): Uint8Array {
  return encoder.encode(JSON.stringify(membership))
}

/** Returns undefined if the data, which may come from the network, is not a valid membership. */
export function decodeMembership(data: Uint8Array): Membership | undefined {
  let value: unknown
  try {
    value = JSON.parse(decoder.decode(data))
  } catch {
    return undefined
  }
  return isMembership(value) ? value : undefined
}

/** Checks a value from the network or the disk: peers well formed, ids unique, at least one voter. */
export function isMembership(value: unknown): value is Membership {
  if (typeof value !== 'object' || value === null) return false
  const { voters, learners, leaving, anchor } = value as Partial<Membership>
  if (!Array.isArray(voters) || !Array.isArray(learners)) return false
  if (voters.length === 0 || voters.length + learners.length > maxPeers) return false
  if (!voters.every(isPeer) || !learners.every(isPeer)) return false
  if ([leaving, anchor].some((id) => id !== undefined && !voters.some((peer) => peer.id === id))) return false
  return new Set([...voters, ...learners].map((peer) => peer.id)).size === voters.length + learners.length
}

function isPeer(value: unknown): value is Peer {
  if (typeof value !== 'object' || value === null) return false
  const { id, role, address, apiAddress, fingerprint } = value as Partial<Peer>
  return (
    typeof id === 'string' &&
    idPattern.test(id) &&
    (role === 'node' || role === 'witness') &&
    typeof address === 'string' &&
    typeof apiAddress === 'string' &&
    (fingerprint === undefined || (typeof fingerprint === 'string' && fingerprintPattern.test(fingerprint)))
  )
}

interface Stage {
  /** Log index of this membership's entry; for the oldest membership in the history, the snapshot's index. */
  readonly index: number
  readonly membership: Membership
}

/** The memberships since the snapshot, kept so that a log truncation can restore an earlier one. */
export class MembershipHistory {
  /** The memberships in log order, starting with that of the snapshot. */
  #stages: Stage[]

  constructor(index: number, membership: Membership) {
    this.#stages = [{ index, membership }]
  }

  /** The active membership: the newest one, committed or not. */
  get current(): Membership {
    return this.#stages[this.#stages.length - 1]!.membership
  }

  /** Index of the entry that holds the current membership. */
  get index(): number {
    return this.#stages[this.#stages.length - 1]!.index
  }

  committed(commitIndex: number): Membership {
    let at = this.#stages.length - 1
    while (at > 0 && this.#stages[at]!.index > commitIndex) at -= 1
    return this.#stages[at]!.membership
  }

  /** Whether `id` votes in the newest membership known to be committed or in any of the later ones. */
  mayVote(id: NodeId, commitIndex: number): boolean {
    for (let i = this.#stages.length - 1; i >= 0; i -= 1) {
      const stage = this.#stages[i]!
      if (isVoter(stage.membership, id)) return true
      if (stage.index <= commitIndex) return false
    }
    return false
  }

  append(index: number, membership: Membership): void {
    this.#stages.push({ index, membership })
  }

  /** Drops the memberships from `index` on. Returns whether the current membership changed. */
  truncateFrom(index: number): boolean {
    const before = this.#stages.length
    while (this.#stages.length > 1 && this.index >= index) this.#stages.pop()
    return this.#stages.length !== before
  }

  /** Drops the memberships that were superseded at or before `index`, up to which the log was compacted. */
  compact(index: number): void {
    while (this.#stages.length > 1 && this.#stages[1]!.index <= index) this.#stages.shift()
  }

  reset(index: number, membership: Membership): void {
    this.#stages = [{ index, membership }]
  }
}
