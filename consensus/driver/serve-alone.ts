/**
 * The operator's override that lets a node serve without a quorum, and the rules that end it. The caller probes the
 * network; this file watches the other voters. docs/internals/leases.md has the safety argument.
 */
import { clusterMessages } from '../../messages/en/cluster.ts'
import type { Message } from '../../messages/message.ts'
import type { ServeAlone } from '../contract/consensus.ts'
import type { Clock, Network } from '../contract/environment.ts'
import { isVoter } from '../core/membership.ts'
import { isQuorum } from '../core/quorum.ts'
import type { Raft } from '../core/raft.ts'
import type { NodeId, PeerMessage } from '../core/types.ts'
import { isNewer, type LogEnd } from './dynamic-quorum.ts'

/** A voter counts as running for this long after its last message. */
const presentMs = 2000
/** How long one of two nodes keeps serving after its peer's return, so that a regular lease follows without a gap. */
const rejoinMs = 3000

/** `serving`: the voter knows a leader or serves alone. `probing`: it is about to serve alone. */
type Activity = 'idle' | 'probing' | 'serving'

interface Options {
  readonly raft: Raft
  readonly clock: Clock
  readonly network: () => Network
  /** Whether the node is stopping, or its peers do not accept it as a member. */
  readonly isExcluded: () => boolean
  readonly hasRegularLease: () => boolean
  readonly standAlone: (untilMs: number) => boolean
  readonly letGo: () => void
}

/** The state of one use of the override. */
interface Attempt {
  readonly heardMs: Map<NodeId, number>
  readonly asking: Set<NodeId>
  /** The newest log end that another voter has reported, if it is newer than this node's. */
  newer?: LogEnd
  quorumSinceMs?: number | undefined
  hasServed: boolean
}

export class ServeAloneOverride implements ServeAlone {
  readonly #options: Options
  #attempt: Attempt | undefined
  #ended: Message = clusterMessages.aloneCancelled()

  constructor(options: Options) {
    this.#options = options
  }

  /** What this voter tells another one that uses the override. */
  get activity(): Activity {
    const { raft, clock } = this.#options
    if (raft.leader !== '' || raft.inSoloPeriod(clock.now())) return 'serving'
    return this.#attempt === undefined ? 'idle' : 'probing'
  }

  begin(): Message | undefined {
    const { raft, clock } = this.#options
    if (raft.leader !== '') return clusterMessages.aloneHasLeader()
    if (this.#attempt !== undefined || raft.alone(clock.now()) !== undefined) return clusterMessages.aloneAlready()
    this.#attempt = { heardMs: new Map(), asking: new Set(), hasServed: false }
    return undefined
  }

  step(untilMs?: number): 'waiting' | 'serving' | Message {
    this.#check()
    const attempt = this.#attempt
    if (attempt === undefined) return this.#ended
    const { raft, network, standAlone } = this.#options
    for (const { id } of raft.membership.voters)
      if (id !== raft.id && network().connected(id) && !attempt.asking.has(id)) void this.#ask(id, attempt)
    if (untilMs === undefined || !standAlone(untilMs)) return 'waiting'
    attempt.hasServed = true
    return 'serving'
  }

  end(reason: Message): void {
    const attempt = this.#attempt
    if (attempt === undefined) return
    this.#attempt = undefined
    this.#ended = reason
    if (attempt.hasServed) this.#options.letGo()
  }

  /** Call before the core handles `message`, so that the lease ends before this node takes part in an election. */
  heard({ type, from }: PeerMessage): void {
    if (this.#attempt === undefined) return
    if (type === 'heartbeat' || type === 'append' || type === 'snapshot')
      return this.end(clusterMessages.aloneHasLeader())
    this.#attempt.heardMs.set(from, this.#options.clock.now())
    this.#check()
  }

  async #ask(id: NodeId, attempt: Attempt): Promise<void> {
    const { raft, clock, network } = this.#options
    attempt.asking.add(id)
    const reply = await network().request(id, { type: 'anchor' })
    attempt.asking.delete(id)
    const { anchor, lastTerm, lastIndex, activity } = (reply ?? {}) as Record<string, unknown>
    // A voter that waits for the repair of its log is connected, but sends no log end and cannot vote.
    if (attempt !== this.#attempt || typeof lastTerm !== 'number' || typeof lastIndex !== 'number') return
    const isHarmless = activity === 'idle' || (activity === 'probing' && attempt.hasServed)
    if (!isHarmless && raft.role !== 'leader') return this.end(clusterMessages.alonePeerServes({ node: id }))
    const end = { anchor: typeof anchor === 'string' ? anchor : undefined, lastTerm, lastIndex }
    const own = { lastIndex: raft.lastIndex, lastTerm: raft.termAt(raft.lastIndex) ?? 0 }
    if (isNewer(end, attempt.newer ?? own)) attempt.newer = end
    attempt.heardMs.set(id, clock.now())
    this.#check()
  }

  #check(): void {
    const attempt = this.#attempt
    if (attempt === undefined) return
    const { raft, clock, isExcluded, hasRegularLease } = this.#options
    const { voters, leaving } = raft.membership
    if (isExcluded() || raft.nodeRole !== 'node' || !isVoter(raft.membership, raft.id) || leaving === raft.id)
      return this.end(clusterMessages.aloneNotVoter())
    const now = clock.now()
    const { anchor } = attempt.newer ?? raft.membership
    const isPresent = (id: NodeId): boolean =>
      id === raft.id || now - (attempt.heardMs.get(id) ?? -Infinity) < presentMs
    const mayElect = isQuorum({ voters, learners: [], ...(anchor === undefined ? {} : { anchor }) }, isPresent)
    attempt.quorumSinceMs = mayElect || raft.leader !== '' ? (attempt.quorumSinceMs ?? now) : undefined
    if (attempt.quorumSinceMs === undefined) return
    // The peer of a pair gets no lease while this node serves, and votes for it unless its own log is newer.
    const mayRejoin = attempt.hasServed && raft.isNeededByPeer && attempt.newer === undefined
    if (!mayRejoin || hasRegularLease() || now - attempt.quorumSinceMs >= rejoinMs)
      this.end(clusterMessages.aloneQuorumBack())
  }
}
