/** Checks whether the traffic would survive the failure of a node. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { coded, messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { Advisory, Severity } from '../conditions.ts'
import type { ClusterOverview, NodeView, redundancyReasons, VipView } from '../schemas.ts'
import { fullAnnouncers } from '../takeover/announcers.ts'
import { isActivePair, survivorObstacle } from '../takeover/pair.ts'
import { storesVotes } from '../takeover/takeovers.ts'
import { type Evidence, type Finding, finding } from './finding.ts'

type Code = Extract<Advisory, (typeof redundancyReasons)[number] | 'takeover-impaired'>

function risk(severity: Severity, code: Code, object: string, detail?: Reason): Finding {
  const reason = code === 'takeover-impaired' ? 'node-fault' : code
  const redundancy = [{ code: reason, object, ...(detail && coded('detail', detail)) }] as const
  const dueTo = code === 'anchor-node' || code === 'pair-blocked' ? ['voters'] : [`node/${object}`]
  return finding(severity, code, object, { detail, redundancy, dueTo })
}

export function checkRedundancy(evidence: Evidence): { findings: Finding[]; survivesFailure: boolean } {
  const { overview, document } = evidence
  const fragile = (...findings: Finding[]) => ({ findings, survivesFailure: false })
  if ((evidence.measured?.fork ?? evidence.measured?.consensus?.unlistedForks) !== undefined) return fragile()
  const voters = overview.nodes.filter(({ voter }) => voter)
  if (voters.filter(({ role }) => role === 'node').length < 2) return fragile(risk('info', 'single-node', ''))
  const running = voters.filter(({ reachable }) => reachable)
  const ready = running.filter((node) => isReady(node, evidence))
  const findings = running.filter((one) => !ready.includes(one)).map(({ id }) => risk('warning', 'node-not-ready', id))
  if (!overview.quorum) return fragile(...findings)
  const isPair = isActivePair(overview.nodes, document)
  const keepsQuorum =
    isPair ||
    running.filter(({ storage, repairing }) => storesVotes(storage) && !repairing).length - 1 > voters.length / 2
  if (ready.length === voters.length && !keepsQuorum) return fragile(risk('info', 'no-witness', ''))
  const anchor = overview.dynamicQuorum?.anchor
  if (anchor !== undefined) findings.push(risk('warning', 'anchor-node', anchor))
  // Either node of a pair can be the survivor: the holder, too, loses its majority when the standby fails.
  const blocked = isPair && anchor === undefined ? ready.filter(survivorObstacle) : []
  findings.push(...blocked.map((node) => risk('warning', 'pair-blocked', node.id, survivorObstacle(node))))
  const canElect = keepsQuorum && anchor === undefined && blocked.length === 0
  const standbys = overview.takeovers?.flatMap((takeover) => takeover.standbys) ?? []
  for (const node of running) {
    const breakages = standbys.flatMap(({ id, wouldBreak }) => (id === node.id ? wouldBreak : []))
    const worst = node.faults?.find((one) => !one.shared) ?? breakages.find(({ kind }) => canElect || kind !== 'quorum')
    if (worst !== undefined) findings.push(risk('warning', 'takeover-impaired', node.id, messageAt(worst, 'text')))
    else if (ready.includes(node)) findings.push(...checkAnnouncements(node, overview.vips))
  }
  return { findings, survivesFailure: canElect && hasStandbys(overview, ready) }
}

/** A missing relay path costs no redundancy: a failover resets the open connections anyway. */
export function* checkDrains({ overview }: Evidence): Generator<Finding> {
  for (const { holder, standbys } of overview.takeovers ?? []) {
    for (const { id, noDrain } of standbys) {
      if (noDrain === undefined) continue
      const dueTo = [id, holder].flatMap((node) => [`network-fault/${node}`, `network-down/${node}`])
      yield finding('warning', 'drain-unavailable', id, { detail: messageAt(noDrain, 'text'), dueTo })
    }
  }
}

/** Without BFD, a router notices a dead node only after the hold time. A missing BGP session has its own finding. */
export function* checkBfd({ overview, document }: Evidence): Generator<Finding> {
  if (document.bgp?.bfd === undefined) return
  for (const { id, report } of overview.nodes) {
    const routers = report?.bgp?.routers.filter(({ state, bfd }) => state === 'established' && bfd === 'down') ?? []
    const detail = routers.map(({ name, address }) => `${name} (${address})`).join(', ')
    if (routers.length > 0) yield finding('warning', 'bfd-down', id, { detail, dueTo: [`node/${id}`] })
  }
}

/** Whether a reachable node can vote and, unless it is a witness, take over the traffic. */
function isReady(
  { id, role, report, storage, repairing }: NodeView,
  { overview, measured, outdated }: Evidence,
): boolean {
  if (repairing || !storesVotes(storage)) return false
  if (report === null) return role === 'witness'
  if (outdated?.includes(id)) return false
  const compared = measured?.comparison?.nodes.find((node) => node.id === id)
  const failed = new Set(report.vips.filter(({ state }) => state === 'failed').map(({ name }) => name))
  return (
    compared?.ready !== false &&
    !report.troubles?.some(({ condition, severity }) => condition === 'workers-missing' && severity === 'critical') &&
    // The comparison covers active-passive VIPs, and ignores one that no node can hold.
    !overview.vips.some(({ name, holders }) => failed.has(name) && (holders !== undefined || !compared?.measured)) &&
    !overview.listeners.some(({ problemNodes }) => problemNodes?.includes(id))
  )
}

/** Whether each VIP has a further node among `ready` that would serve it as well as it is served now. */
function hasStandbys({ takeovers = [], vips }: ClusterOverview, ready: readonly NodeView[]): boolean {
  const ids = new Set(ready.filter(({ role }) => role === 'node').map(({ id }) => id))
  return (
    ids.size >= 2 &&
    takeovers.every(({ standbys }) => standbys.some(({ id, wouldBreak }) => ids.has(id) && wouldBreak.length === 0)) &&
    vips.every((vip) => vip.holders === undefined || fullAnnouncers(vip).filter((id) => ids.has(id)).length >= 2)
  )
}

/** Whether the node announces all active-active VIPs, and is not about to withdraw them. */
function checkAnnouncements({ id, report }: NodeView, vips: readonly VipView[]): Finding[] {
  const isDrained = report?.bgp?.draining === true
  const [first, ...others] = vips.flatMap(({ name, holders, announcerProblems }) => {
    const problem = announcerProblems?.find(({ node }) => node === id)
    return problem && (isDrained || !holders?.includes(id)) ? { name, reason: messageAt(problem, 'text') } : []
  })
  if (first === undefined) return []
  const more = others.length
  const detail = more === 0 ? faultsMessages.notAnnounced(first) : faultsMessages.notAnnouncedMore({ ...first, more })
  return [risk(isDrained ? 'info' : 'warning', 'not-announcing', id, detail)]
}
