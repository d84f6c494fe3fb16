/** Serves the peers that have lost their log. `../recovery/repair.ts` is the other side. */
import { clusterMessages } from '../../messages/en/cluster.ts'
import type { ConsensusOptions, ProposeResult } from '../contract/consensus.ts'
import type { Clock, LogReport, RepairReply } from '../contract/environment.ts'
import { find } from '../core/membership.ts'
import type { Raft } from '../core/raft.ts'
import { longestPromiseMs } from '../core/timing.ts'
import type { NodeId, Peer } from '../core/types.ts'
import type { LogStorage } from '../storage/storage.ts'

/** A peer in repair repeats its request within this time, even while another member keeps it waiting. */
const requestIntervalMs = 15_000

interface Options {
  readonly raft: Raft
  readonly storage: LogStorage
  readonly clock: Clock
  readonly log: ConsensusOptions['log']
  readonly isForked: () => boolean
  readonly demote: (peer: Peer) => Promise<ProposeResult>
  /** Called at each request of a peer whose earlier leases have all expired. */
  readonly settled: (id: NodeId) => void
}

export class Repairs {
  readonly #options: Options
  readonly #peers: Map<NodeId, { readonly firstMs: number; readonly lastMs: number }> = new Map()

  constructor(options: Options) {
    this.#options = options
  }

  /** Whether `id` waits for a repair. It is then connected, but neither votes nor serves. */
  has(id: NodeId): boolean {
    return this.#options.clock.now() - (this.#peers.get(id)?.lastMs ?? -Infinity) < requestIntervalMs
  }

  /** Call when `id` disconnects or sends a message, which a member in repair never does. */
  ended(id: NodeId): void {
    this.#peers.delete(id)
  }

  /** Demotes `from` to a learner if this member leads and can commit that. Otherwise reports this member's log. */
  async serve(from: NodeId, fingerprint: string): Promise<RepairReply> {
    const { raft, storage, clock, log, demote, settled } = this.#options
    const peer = find(raft.membership, from)
    const isMember = peer !== undefined && (peer.fingerprint ?? fingerprint) === fingerprint
    if (!isMember && raft.role === 'leader')
      return { ok: false, code: 'not-a-member', detail: clusterMessages.noLongerMember({ node: from }).text }
    const now = clock.now()
    const known = this.has(from) ? this.#peers.get(from) : undefined
    if (known === undefined)
      log('warn', `${from} has lost its log and is to be repaired: it cannot serve until it has caught up`, {
        peer: from,
      })
    const firstMs = known?.firstMs ?? now
    this.#peers.set(from, { firstMs, lastMs: now })
    const isSettled = isMember && now - firstMs >= longestPromiseMs
    if (isSettled) {
      raft.forgetAcknowledgements(from, now)
      settled(from)
    }
    const result = isMember && raft.role === 'leader' ? await demote(peer) : undefined
    if (result?.ok === true) {
      const { index, term } = result
      return { ok: true, index, term: Math.max(term, raft.term), membership: storage.membershipAt(index) }
    }
    return {
      ok: false,
      code: result?.code === 'invalid' ? 'invalid' : 'not-leader',
      detail: result?.detail ?? clusterMessages.notLeader().text,
      log: raft.isLogRestored && !raft.lostEntries ? this.#report(isSettled) : 'damaged',
    }
  }

  #report(isSettled: boolean): LogReport {
    const { raft, storage, clock } = this.#options
    const { term, membership, membershipIndex } = raft
    // A crash could lose any later entry, and the peer would then wait for a log that no member has.
    const lastIndex = Math.max(raft.stableIndex, raft.commitIndex)
    const isCommitted = Math.max(raft.commitIndex, storage.commitIndex) >= membershipIndex
    return {
      term,
      lastIndex,
      lastTerm: raft.termAt(lastIndex) ?? 0,
      membership,
      committed: isCommitted ? membership : raft.certainMembership,
      isAnchor: raft.lacksMajority(clock.now()),
      isSettled,
      isForked: this.#options.isForked(),
    }
  }
}
