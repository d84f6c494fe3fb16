/** Exchanges the members' reports during a fork, and assembles the histories from them. */
import { coded } from '../../../messages/message.ts'
import type { Consensus, ConsensusStatus } from '../../../consensus/contract/consensus.ts'
import { isMembership } from '../../../consensus/core/membership.ts'
import type { NodeId, Peer } from '../../../consensus/core/types.ts'
import { type ForkReport, groupByHistory, keepObstacle, missingMembers } from '../../../consensus/recovery/histories.ts'
import { type ForkView, isRevisionNote, type RevisionNote } from '../../base/ipc/fork.ts'
import { gossipTag, tagged, tickMs } from '../failover/gossip.ts'
import { loggedRevisions } from './logged-revisions.ts'

const validMs = 6 * tickMs
const rereadLogMs = 10_000

interface Report extends ForkReport {
  readonly serving: boolean
  /** Undefined until the member has read them. */
  readonly revisions: readonly RevisionNote[] | undefined
}

interface Options {
  readonly self: Peer
  readonly consensus: () => Pick<Consensus, 'status' | 'gossip' | 'readLog'>
  readonly now: () => number
}

export class ForkSurvey {
  /** On a node, the child keeps this up to date. */
  revisions: readonly RevisionNote[] | undefined
  readonly #options: Options
  readonly #heard = new Map<NodeId, { readonly report: Report; readonly atMs: number }>()
  #logRead = { commitIndex: -1, atMs: -Infinity }

  constructor(options: Options) {
    this.#options = options
  }

  /** Call it every `tickMs`. */
  tick(): void {
    const [own] = this.reports()
    if (own === undefined) return
    if (own.peer.role === 'witness') this.#readLog(own.commitIndex)
    this.#options.consensus().gossip(tagged(gossipTag.forkReport, Buffer.from(JSON.stringify(own))))
  }

  heard(from: NodeId, data: Uint8Array): void {
    const report = parse(data)
    if (report?.peer.id === from) this.#heard.set(from, { report, atMs: this.#options.now() })
  }

  /** The recent reports, this member's first. Empty unless one of them names a fork. */
  reports(status: ConsensusStatus = this.#options.consensus().status()): Report[] {
    for (const [id, { atMs }] of this.#heard) if (this.#options.now() - atMs > validMs) this.#heard.delete(id)
    if (status.fork === undefined && this.#heard.size === 0) return []
    const { membership, leader, commitIndex, leaseRemainingMs, peers } = status
    const differs = status.fork?.peers.map(({ id }) => id) ?? []
    const own = { peer: this.#options.self, membership, differs, leader, commitIndex }
    const known = [...differs, ...peers.flatMap(({ peer, repairing }) => (repairing === true ? [] : peer.id))]
    const reports = [
      { ...own, serving: leaseRemainingMs > 0, revisions: this.revisions },
      ...[...this.#heard].flatMap(([id, { report }]) => (known.includes(id) ? report : [])),
    ]
    return reports.some((report) => report.differs.length > 0) ? reports : []
  }

  /** Undefined without a fork. */
  view(status: ConsensusStatus = this.#options.consensus().status()): ForkView | undefined {
    const reports = this.reports(status)
    if (reports.length === 0) return undefined
    const statusOf = (id: NodeId) => status.peers.find(({ peer }) => peer.id === id)
    const unreachable = missingMembers(reports).filter((id) => statusOf(id)?.repairing !== true)
    const groups = groupByHistory(reports)
    // The other side is in repair, and the report that names it is out of date.
    if (groups.length === 1 && unreachable.length === 0) return undefined
    const histories = groups.map((group) => ({
      members: group.map(({ peer }) => peer.id),
      serving: group.some(({ serving }) => serving),
      revisions: revisionsOf(group),
      ...coded('obstacle', keepObstacle(group, groups.length, unreachable)),
    }))
    const complete =
      reports.every(({ revisions }) => revisions !== undefined) && !unreachable.some((id) => statusOf(id)?.connected)
    const alone = reports.find(({ membership: { voters, learners } }) => voters.length + learners.length === 1)
    return { histories, unreachable, complete, ...(alone && { chooseOn: alone.peer.id }) }
  }

  #readLog(commitIndex: number): void {
    const atMs = this.#options.now()
    if (commitIndex === this.#logRead.commitIndex || atMs - this.#logRead.atMs < rereadLogMs) return
    this.#logRead = { commitIndex, atMs }
    void loggedRevisions(this.#options.consensus()).then((revisions) => (this.revisions = revisions))
  }
}

/** The list that reaches furthest. A node's is preferred, because a witness's may have gaps. */
function revisionsOf(group: readonly Report[]): readonly RevisionNote[] {
  const rank = ({ peer, revisions }: Report): number =>
    2 * (revisions?.[0]?.revision ?? 0) + Number(peer.role === 'node')
  return group.reduce((best, report) => (rank(report) > rank(best) ? report : best)).revisions ?? []
}

function parse(data: Uint8Array): Report | undefined {
  try {
    const report = JSON.parse(Buffer.from(data).toString()) as Report
    const isValid =
      isMembership({ voters: [report.peer], learners: [] }) &&
      isMembership(report.membership) &&
      report.differs.every((id) => typeof id === 'string') &&
      Number.isSafeInteger(report.commitIndex) &&
      (report.revisions ?? []).every(isRevisionNote)
    return isValid ? report : undefined
  } catch {
    return undefined
  }
}
