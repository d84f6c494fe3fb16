/**
 * A member with a new, empty log does not vote until it has the entry that admitted it. After disks were reverted,
 * that entry may never arrive, although the others count on the member's vote. It must then be repaired again.
 */
import type { ReadIndexResult } from '../contract/consensus.ts'
import type { Clock, Network } from '../contract/environment.ts'
import type { Raft } from '../core/raft.ts'
import type { NodeId } from '../core/types.ts'

const checkEveryMs = 2000

interface Options {
  readonly raft: Pick<Raft, 'id' | 'leader' | 'membership' | 'isLogRestored'>
  /** The index of the committed entry that made this member a learner. */
  readonly admittedAtIndex: number
  readonly clock: Clock
  readonly network: Pick<Network, 'request'>
  readonly readIndex: () => Promise<ReadIndexResult>
  readonly isStopped: () => boolean
  readonly isForked: () => boolean
  readonly repair: () => void
}

/** Calls `repair` once if there is proof that the member cannot catch up. Slowness is no proof. */
export function watchCatchUp(options: Options): void {
  const { raft, admittedAtIndex, clock, network } = options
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
  const check = (): void => {
    if (isOver()) return
    clock.after(checkEveryMs, check, true)
    for (const { id } of raft.membership.voters) if (id !== raft.id) void wasPromoted(id).then(conclude)
    // A linearizable read covers every committed entry, unless the cluster has lost it.
    if (raft.leader !== '') void options.readIndex().then((read) => conclude(read.ok && read.index < admittedAtIndex))
  }
  clock.after(checkEveryMs, check, true)
}
