/**
 * Decides whether a member that has lost its log may return as a voter, when no leader can demote it. It then gets a
 * term in which it cannot vote again, and votes only for a log that is as new as the newest one that it was told of.
 * docs/internals/raft.md has the safety argument. Pure.
 */
import type { LogReport } from '../contract/environment.ts'
import { isVoter } from '../core/membership.ts'
import { majority } from '../core/quorum.ts'
import type { Membership, NodeId, NodeRole, Peer } from '../core/types.ts'

/** What a peer said about its own log. */
export type PeerLog = LogReport | 'damaged'

/** The initial state of the new, empty log. */
export interface RepairStart {
  /** The leader, or the member with the newest log. */
  readonly source: NodeId
  /** See `RaftOptions.demotedAtIndex`. */
  readonly index: number
  /** See `RaftOptions.restoreTerm`. */
  readonly restoreTerm?: number
  readonly term: number
  readonly vote: NodeId
  readonly membership: Membership
}

export interface RepairProgress {
  /**
   * `repairing`: no action is needed. `waiting`: members must be started, or a fork resolved. `needs-consent`: the log
   * of `source` may lack committed entries, so an operator must agree. `no-copy`: every member has lost its log.
   */
  readonly state: 'repairing' | 'waiting' | 'needs-consent' | 'no-copy'
  /** The member with the newest intact log. */
  readonly source?: NodeId
  readonly members: readonly {
    readonly id: NodeId
    readonly role: NodeRole
    readonly state: 'whole' | 'damaged' | 'unreachable'
    readonly lastIndex?: number
    readonly lastTerm?: number
  }[]
}

export interface Survey {
  readonly self: NodeId
  /** The members that this one knew before the loss. */
  readonly known: readonly Peer[]
  readonly logs: ReadonlyMap<NodeId, PeerLog>
  /** An index that was committed in the lost log, or 0. */
  readonly committedIndex: number
  readonly hasConsent: boolean
}

export interface Verdict {
  readonly progress: RepairProgress
  /** The other members, including those that only the newest log lists. */
  readonly peers: readonly Peer[]
  /** Set if this member may return as a voter. */
  readonly start?: RepairStart
}

export function judgeSurvey({ self, known, logs, committedIndex, hasConsent }: Survey): Verdict {
  const reports = [...logs]
    .flatMap(([id, log]) => (typeof log === 'string' ? [] : { ...log, id }))
    .sort((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex || Number(b.isAnchor) - Number(a.isAnchor))
  const [newest] = reports
  const memberships = newest === undefined ? [] : [newest.committed, newest.membership]
  const intact = ({ voters }: Membership): number => voters.filter(({ id }) => typeof logs.get(id) === 'object').length
  // The removal of a `leaving` node commits without it.
  const isInEveryMajority = memberships.every(
    (one) => one.voters.length - intact(one) < majority(one.voters.length) && (one.leaving ?? self) === self,
  )
  // A reverted member may still list machines that have been removed since, and must not wait for them.
  const isBehind = committedIndex > 0 && committedIndex < (newest?.lastIndex ?? 0)
  const isKnownOutdated = isBehind && isInEveryMajority && known.some(({ id }) => id === newest?.id)
  const listed = [
    ...(isKnownOutdated ? [] : known),
    ...memberships.flatMap(({ voters, learners }) => [...voters, ...learners]),
  ]
  const peers = [...new Map(listed.map((peer) => [peer.id, peer])).values()].filter(({ id }) => id !== self)
  const members: RepairProgress['members'] = peers.map(({ id, role }) => {
    const log = logs.get(id) ?? 'unreachable'
    if (typeof log === 'string') return { id, role, state: log }
    return { id, role, state: 'whole', lastIndex: log.lastIndex, lastTerm: log.lastTerm }
  })
  const verdict = (state: RepairProgress['state']): Verdict => ({
    progress: { state, ...(newest && { source: newest.id }), members },
    peers,
  })
  const allRespond = members.length > 0 && members.every(({ state }) => state === 'whole' || state === 'damaged')
  if (newest === undefined) return verdict(allRespond ? 'no-copy' : 'waiting')
  if (reports.some(({ isForked }) => isForked)) return verdict('waiting')

  const { membership, lastIndex: index, lastTerm: restoreTerm } = newest
  const { anchor = self } = membership
  // The others can elect a leader, which demotes this member.
  if (intact(membership) >= majority(membership.voters.length))
    return verdict(anchor === self || logs.has(anchor) ? 'repairing' : 'waiting')
  if (!allRespond && !newest.isAnchor) return verdict('waiting')
  // This member would vote only for that log, and a learner does not campaign. That needs a forced recovery.
  const candidates = reports.filter(({ id }) => memberships.some((one) => isVoter(one, id)))
  if (candidates[0]?.lastIndex !== index || candidates[0].lastTerm !== restoreTerm) return verdict('waiting')
  const isComplete = index >= committedIndex && (newest.isAnchor || isInEveryMajority)
  // A learner cannot help to elect a leader, so a damaged voter has to return first.
  if (!isVoter(membership, self)) return verdict(isComplete && allRespond ? 'repairing' : 'waiting')
  if (!isComplete && !hasConsent) return verdict('needs-consent')
  if (!reports.every(({ isSettled }) => isSettled)) return verdict('repairing')
  const term = Math.max(...reports.map((report) => report.term))
  return { ...verdict('repairing'), start: { source: newest.id, index, restoreTerm, term, vote: self, membership } }
}

/** Says what a repair that begins at `start` loses, as far as is known. The old log is in the folder `aside`. */
export function describeSource(start: RepairStart, committedIndex: number, aside: string): string {
  const { source, index, restoreTerm } = start
  // A leader's index is that of the demotion, which the old log cannot have had.
  const lacking = committedIndex - (restoreTerm === undefined ? index - 1 : index)
  let check = 'Only its length was checked, which shows no loss'
  if (committedIndex === 0) check = `The logs were not compared, so a revert of ${source} would go unnoticed`
  else if (lacking > 0) check = `It lacks at least ${lacking} of the entries committed here`
  return `this machine fetches the log of ${source}; any changes that it lacks are lost. ${check}. What is left of the old log is in ${aside}`
}

/** Says what a member in repair waits for, and what the operator can do. */
export function describeRepair({ state, source, members }: RepairProgress): string {
  const others = members.map((member) => `${member.id}: ${member.state}`).join(', ') || 'no other machine is known'
  const remedy = {
    repairing: 'it is fetching a new one. If this lasts, run haechi recover',
    waiting: 'it waits for the other machines. Start those that are unreachable; otherwise run haechi recover',
    'needs-consent': `the newest intact log, that of ${source}, may lack the last changes. Run haechi recover`,
    'no-copy': 'no machine has an intact one. Run haechi recover',
  }[state]
  return `this machine's log is damaged, and ${remedy} (${others})`
}
