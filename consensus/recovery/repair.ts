/**
 * Repairs a node whose log is damaged. The node has lost its term, its vote and the entries that it acknowledged, so it
 * must not count towards any majority. It asks the leader to demote it to a learner, and restarts with an empty log
 * only after that has committed. It then catches up and is promoted like any other learner.
 *
 * Safety: until the demotion commits, the node sends nothing but this request. The demotion takes effect on the leader
 * when it is appended, so a majority of the *other* voters commits it, along with every earlier entry. Any election in
 * which the forgotten vote could matter needs a voter from that majority, and each of those has a longer log than a
 * candidate that still counts this node as a voter.
 *
 * If the others cannot commit without this node, as in a pair, they report their logs instead, and `survey.ts` decides.
 */
import { find, isMembership, isVoter } from '../core/membership.ts'
import type { NodeId, Peer } from '../core/types.ts'
import type { ConsensusOptions } from '../contract/consensus.ts'
import { pause, type Clock, type LogReport, type Network, type NetworkParts } from '../contract/environment.ts'
import { refusal } from '../driver/proposals.ts'
import { describeRepair, judgeSurvey, type PeerLog, type RepairProgress, type RepairStart } from './survey.ts'

export interface RepairOptions {
  readonly id: NodeId
  /** SHA-256 (hex) of this node's certificate. */
  readonly fingerprint: string
  /** The last known members, to ask for the repair. Any peer that connects to this node is asked too. */
  readonly members: readonly Peer[]
  readonly clock: Clock
  readonly log: ConsensusOptions['log']
  readonly connect: (parts: NetworkParts) => Network | Promise<Network>
  readonly signal?: AbortSignal | undefined
  /** An index that is known to have been committed in the lost log. */
  readonly committedIndex?: number
  /** Whether an operator has agreed to a repair from a log that may lack committed entries. */
  readonly hasConsent?: () => boolean
  readonly report?: (progress: RepairProgress) => void
}

const askEveryMs = 250
/** Timeout of one repair request. It exceeds the leader's timeout for committing the demotion. */
const replyTimeoutMs = 12_000
/** A running peer connects within this time, so none is reported as unreachable before. */
const connectMs = 2000
/** How long a repair waits before it logs an error; `errorEveryMs` is the repeat interval. */
const firstErrorMs = 5000
const errorEveryMs = 60_000

/**
 * Asks every reachable peer until this node may start with an empty log. Rejects if the node is no longer a member or
 * `signal` aborts. Otherwise it waits indefinitely, and reports what it waits for.
 */
export async function askForRepair(options: RepairOptions): Promise<RepairStart> {
  const { id: self, members: known, committedIndex = 0, clock, log, signal } = options
  const reached = new Set<NodeId>()
  const network = await options.connect({
    join: undefined,
    // The current membership is unknown, so accept any cluster certificate.
    mayConnect: () => true,
    handlers: {
      message: () => undefined,
      gossip: () => undefined,
      request: async () => ({ ...refusal('not-leader', true, 'this node is being repaired'), log: 'damaged' }),
      snapshot: () => undefined,
      connected: (peer) => void reached.add(peer),
      disconnected: (peer) => void reached.delete(peer),
    },
  })
  const sinceMs = clock.now()
  let errorAtMs = sinceMs + firstErrorMs
  let passedBefore = false
  try {
    network.setPeers(known.filter(({ id }) => id !== self))
    while (signal?.aborted !== true) {
      const logs = new Map<NodeId, PeerLog>()
      for (const peer of reached) {
        const reply = await ask(network, peer, options)
        if (typeof reply === 'object' && 'vote' in reply) return reply
        if (reply !== undefined) logs.set(peer, reply)
      }
      const hasConsent = options.hasConsent?.() === true
      const { progress, peers, start } = judgeSurvey({ self, known, logs, committedIndex, hasConsent })
      // During the first round, a leader could still commit an entry with an acknowledgement from before the loss.
      if (start !== undefined && passedBefore) return start
      passedBefore = start !== undefined
      network.setPeers(peers)
      const waitingMs = Math.round(clock.now() - sinceMs)
      if (progress.state !== 'waiting' || waitingMs >= connectMs) options.report?.(progress)
      if (clock.now() >= errorAtMs) {
        errorAtMs = clock.now() + errorEveryMs
        log('error', describeRepair(progress), { waitingMs })
      }
      if (!passedBefore) await pause(clock, askEveryMs)
    }
    throw new Error('stopped while the log was being repaired')
  } finally {
    await network.close(false)
  }
}

/** Sends one repair request. Returns undefined if the reply is missing or malformed. */
async function ask(
  network: Network,
  peer: NodeId,
  { id, fingerprint, clock }: RepairOptions,
): Promise<RepairStart | PeerLog | undefined> {
  const sent = network.request(peer, { type: 'repair', fingerprint })
  if (sent === 'not-sent') return undefined
  const { promise, resolve } = Promise.withResolvers<undefined>()
  const timer = clock.after(replyTimeoutMs, () => resolve(undefined))
  const value = await Promise.race([sent, promise])
  clock.cancel(timer)
  const { ok, index, term, membership, code, detail, log } = (value ?? {}) as Record<string, unknown>
  if (ok === true && isCount(index) && isCount(term) && isMembership(membership)) {
    const isLearner = find(membership, id) !== undefined && !isVoter(membership, id)
    return isLearner ? { source: peer, index, term, vote: '', membership } : undefined
  }
  if (ok !== false || typeof detail !== 'string') return undefined
  if (code === 'not-a-member') {
    throw new Error(
      `the log is damaged and cannot be repaired: ${detail}. Delete this data directory; the machine can join as a new node`,
    )
  }
  return log === 'damaged' || isLogReport(log) ? log : undefined
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value > 0
}

function isLogReport(value: unknown): value is LogReport {
  const { term, lastIndex, lastTerm, membership, committed, ...flags } = (value ?? {}) as Partial<LogReport>
  return (
    [term, lastIndex, lastTerm].every(isCount) &&
    [membership, committed].every(isMembership) &&
    [flags.isAnchor, flags.isSettled, flags.isForked].every((flag) => typeof flag === 'boolean')
  )
}
