/**
 * A member with a new, empty log does not vote until it has the entry that admitted it. After disks were reverted,
 * that entry may never arrive, although the others count on the member's vote. It must then be repaired again.
 */
import type { ReadIndexResult } from '../contract/consensus.ts'
import type { Clock, Network } from '../contract/environment.ts'
import type { Raft } from '../core/raft.ts'
import type { NodeId } from '../core/types.ts'
import type { Identity } from '../identity/identity.ts'
import { isNewer } from './dynamic-quorum.ts'

const checkEveryMs = 2000

interface Options {
  readonly raft: Pick<Raft, 'id' | 'leader' | 'isLogRestored'>
  readonly identity: Pick<Identity, 'membership' | 'demotedAtIndex' | 'restoreTerm'>
  readonly clock: Clock
  readonly network: Pick<Network, 'request'>
  /** The members that have asked for a pre-vote. Each check empties it. */
  readonly candidates: Set<NodeId>
  readonly readIndex: () => Promise<ReadIndexResult>
  readonly isStopped: () => boolean
  readonly isForked: () => boolean
  readonly repair: () => void
}

/** Calls `repair` once if there is proof that the member cannot catch up. Slowness is no proof. */
export function watchCatchUp(options: Options): void {
  const { raft, clock, network } = options
  const { membership, demotedAtIndex: admittedAtIndex = 0, restoreTerm } = options.identity
  const voters = membership.voters.map(({ id }) => id).filter((id) => id !== raft.id)
  let hasFired = false
  const isOver = (): boolean => hasFired || raft.isLogRestored || options.isStopped()
  const conclude = (isStuck: boolean): void => {
    if (!isStuck || isOver() || options.isForked()) return
    hasFired = true
    options.repair()
  }
  /** A promotion shows that this member has had the entry, and has lost it. */
  const wasPromoted = async (peer: NodeId): Promise<boolean> => {
    const { index, isSenderVoter } = ((await network.request(peer, { type: 'members' })) ?? {}) as Record<
      string,
      unknown
    >
    return Number(index) >= admittedAtIndex && isSenderVoter === true
  }
  /** After a repair without a leader: whether `peer` lacks the log that this member waits for. */
  const isBehind = async (peer: NodeId): Promise<boolean> => {
    const { lastTerm, lastIndex, log } = ((await network.request(peer, { type: 'anchor' })) ?? {}) as Record<
      string,
      unknown
    >
    if (typeof lastTerm !== 'number' || typeof lastIndex !== 'number') return log === 'damaged'
    return isNewer({ lastTerm: restoreTerm!, lastIndex: admittedAtIndex }, { lastTerm, lastIndex })
  }
  const check = (): void => {
    if (isOver()) return
    clock.after(checkEveryMs, check, true)
    if (restoreTerm !== undefined) {
      // A member whose removal is uncommitted is no voter here, but may have the log, and lead or campaign.
      const sources = [...new Set([...voters, raft.leader, ...options.candidates])].filter((id) => id !== '')
      options.candidates.clear()
      return void Promise.all(sources.map(isBehind)).then((behind) =>
        conclude(behind.length > 0 && behind.every(Boolean)),
      )
    }
    for (const id of voters) void wasPromoted(id).then(conclude)
    // A linearizable read covers every committed entry, unless the cluster has lost it.
    if (raft.leader !== '') void options.readIndex().then((read) => conclude(read.ok && read.index < admittedAtIndex))
  }
  clock.after(checkEveryMs, check, true)
}
