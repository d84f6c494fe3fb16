/** Groups the members of a forked cluster by their history, and decides whether a history can be kept. Pure. */
import { forkMessages } from '../../messages/en/fork.ts'
import type { Message } from '../../messages/message.ts'
import type { Membership, NodeId, Peer } from '../core/types.ts'

/** What one member reports about itself during a fork. */
export interface ForkReport {
  readonly peer: Peer
  readonly membership: Membership
  /** The members whose committed history differs from this member's. */
  readonly differs: readonly NodeId[]
  readonly leader: NodeId
  readonly commitIndex: number
}

const leads = ({ peer, leader }: ForkReport): boolean => peer.id === leader
const conflict = (a: ForkReport, b: ForkReport): boolean =>
  a.differs.includes(b.peer.id) || b.differs.includes(a.peer.id)

/**
 * The members of each history. The first one is its leader, or else has the most of it. A member whose log ends before
 * the fork fits several histories, and is listed with its leader.
 */
export function groupByHistory<Report extends ForkReport>(reports: readonly Report[]): Report[][] {
  const ranked = reports.toSorted(
    (a, b) => Number(leads(b)) - Number(leads(a)) || b.commitIndex - a.commitIndex || (a.peer.id < b.peer.id ? -1 : 1),
  )
  const groups: Report[][] = []
  for (const report of ranked) {
    const fitting = groups.filter((group) => !group.some((other) => conflict(report, other)))
    const group = fitting.find(([first]) => first!.peer.id === report.leader) ?? fitting[0]
    if (group === undefined) groups.push([report])
    else group.push(report)
  }
  return groups
}

/** The members of any history that have sent no report. */
export function missingMembers(reports: readonly ForkReport[]): NodeId[] {
  const listed = reports.flatMap(({ membership: { voters, learners }, differs }) => [
    ...[...voters, ...learners].map(({ id }) => id),
    ...differs,
  ])
  return [...new Set(listed).difference(new Set(reports.map(({ peer }) => peer.id)))].sort()
}

/**
 * Why the history of `kept` cannot be kept now, or undefined. Without a leader, the repair of the other members needs
 * every member. They would otherwise give up their logs, and perhaps the VIPs, for a history that cannot serve.
 */
export function keepObstacle(
  kept: readonly ForkReport[],
  historyCount: number,
  missing: readonly NodeId[],
): Message | undefined {
  const [first] = kept
  if (!leads(first!) && missing.length > 0) return forkMessages.needsAll({ nodes: missing, source: first!.peer.id })
  return historyCount < 2 ? forkMessages.otherSideMissing({ nodes: missing }) : undefined
}
