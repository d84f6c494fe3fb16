/**
 * When a member counts as started, and for whom a stopping member waits. Together they let a tool restart one machine
 * after the other without an interruption. Pure; times are monotonic milliseconds.
 */
import type { ConsensusStatus, PeerStatus } from '../../../consensus/contract/consensus.ts'
import type { NodeId } from '../../../consensus/core/types.ts'
import { tickMs } from '../failover/gossip.ts'
import type { Lifecycle } from './lifecycle-report.ts'

/**
 * The start is reported after this time in any case. A shorter limit would end before a large configuration is loaded.
 * A longer one would hold up the boot of a node with a fault, and the units that follow it.
 */
export const startLimitMs = 60_000
/** The same without a leader, as on the first machine to boot. It outlasts a redial (2.5 s) and several elections. */
export const leaderlessLimitMs = 10_000
/** The longest wait of a stop. A start takes 3 to 9 s. With the default drain, a stop still ends within a minute. */
export const stopWaitMs = 20_000
/** How long after an orderly stop a member may still be loading its code for a restart, unheard. */
const returnMs = 5000
/** A member that has missed four reports is not waited for. With fewer, a busy start would count as a death. */
const silentMs = 4 * tickMs

/** Whether the member votes and, unless it is a witness, could take over. `isStandby`: its data plane is up to date. */
export function isOperational(status: ConsensusStatus, isStandby: boolean): boolean {
  const { id, nodeRole, leader, alone, membership } = status
  const votes = (leader !== '' || alone === true) && membership.voters.some((voter) => voter.id === id)
  return votes && (nodeRole === 'witness' || isStandby)
}

export interface StopInput {
  readonly status: ConsensusStatus
  /** This node serves VIPs. */
  readonly isHolder: boolean
  readonly isReady: (id: NodeId) => boolean
  readonly reports: ReadonlyMap<NodeId, Lifecycle>
  readonly nowMs: number
}

/** The starting members without which a stop of this member would interrupt the service. */
export function awaitedMembers(input: StopInput): NodeId[] {
  const { status, isHolder, isReady } = input
  const forked = new Set(status.fork?.peers.map(({ id }) => id))
  const voters = status.peers.filter(({ peer, voter }) => voter && !forked.has(peer.id))
  const inState = (state: State): PeerStatus[] => voters.filter((voter) => stateOf(voter, input) === state)
  const [starting, running] = [inState('starting'), inState('running')]
  const majority = Math.floor(status.membership.voters.length / 2) + 1
  const needsVotes = running.length < majority && running.length + starting.length >= majority
  const needsStandby = isHolder && !voters.some(({ peer }) => isReady(peer.id))
  return starting.filter(({ peer }) => needsVotes || (needsStandby && peer.role === 'node')).map(({ peer }) => peer.id)
}

type State = 'starting' | 'running' | 'absent'

function stateOf({ peer, connected, lastHeardAgoMs }: PeerStatus, input: StopInput): State {
  const report = input.reports.get(peer.id)
  const ageMs = input.nowMs - (report?.atMs ?? -Infinity)
  const isHeard = connected && (lastHeardAgoMs ?? Infinity) < silentMs
  // A container engine calls a restart complete before the new process has opened its port.
  if (!isHeard) return input.isHolder && report?.phase === 'stopping' && ageMs < returnMs ? 'starting' : 'absent'
  // Its reports have ended and yet it is heard, so this is its next process.
  if (report?.phase === 'stopping' && ageMs < returnMs) return ageMs < 2 * tickMs ? 'absent' : 'starting'
  if (report !== undefined && ageMs < silentMs) return report.phase === 'starting' ? 'starting' : 'running'
  // A process whose first report is on its way.
  return peer.role === 'witness' || input.isReady(peer.id) ? 'running' : 'starting'
}
