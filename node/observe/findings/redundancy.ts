/** Whether the traffic would survive the failure of a node. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { coded, messageAt } from '../../../messages/message.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { ComparedNode } from '../../base/ipc/measurements.ts'
import type { ClusterOverview, NodeView, OverviewState, VipView } from '../schemas.ts'
import { fullAnnouncers } from '../takeover/announcers.ts'
import { deadNetworks } from '../takeover/networks.ts'
import { isActivePair, survivorObstacle } from '../takeover/pair.ts'

type Redundancy = OverviewState['redundancy']

/** Whether a reachable node can vote and, unless it is a witness, take over the traffic. */
function isReady(
  { id, role, report, storage }: NodeView,
  { listeners, vips }: ClusterOverview,
  compared: ComparedNode | undefined,
): boolean {
  if (storage !== undefined) return false
  if (role === 'witness') return true
  const failed = new Set(report?.vips.filter(({ state }) => state === 'failed').map(({ name }) => name))
  // The comparison covers active-passive VIPs, and ignores one that no node can hold.
  const isMeasured = compared?.measured === true
  return (
    report !== null &&
    compared?.ready !== false &&
    report.troubles?.some(({ condition, severity }) => condition === 'workers-missing' && severity === 'critical') !==
      true &&
    !vips.some(({ name, holders }) => failed.has(name) && (holders !== undefined || !isMeasured)) &&
    !listeners.some(({ problems }) => problems.some((problem) => problem.startsWith(`${id}: `)))
  )
}

/** `overview` must have its `takeovers`, the nodes' `faults` and the VIPs' `announcerProblems`. */
export function redundancyOf(
  overview: ClusterOverview,
  document: ConfigurationDocument,
  compared: readonly ComparedNode[],
): Redundancy {
  const voters = overview.nodes.filter(({ voter }) => voter)
  if (voters.filter(({ role }) => role === 'node').length < 2)
    return { state: 'none', reasons: [{ code: 'single-node', object: '' }] }
  const ready = voters.filter(
    (node) =>
      node.reachable &&
      isReady(
        node,
        overview,
        compared.find(({ id }) => id === node.id),
      ),
  )
  const reasons: Redundancy['reasons'][number][] = voters
    .filter((node) => !ready.includes(node))
    .map(({ id, reachable }) => ({ code: reachable ? 'node-not-ready' : 'node-unreachable', object: id }))
  if (!overview.quorum) return { state: 'lost', reasons: [...reasons, { code: 'no-quorum', object: '' }] }
  const voting = voters.filter(({ reachable, storage }) => reachable && storage === undefined).length
  const isPair = isActivePair(overview.nodes, document)
  const keepsQuorum = isPair || voting - 1 > voters.length / 2
  const hasStandby = isCovered(overview, new Set(ready.filter(({ role }) => role === 'node').map(({ id }) => id)))
  if (reasons.length === 0 && !keepsQuorum) return { state: 'none', reasons: [{ code: 'no-witness', object: '' }] }
  // No leader is elected without the anchor node, so its failure is not survived.
  const anchor = overview.dynamicQuorum?.anchor
  const blocked = isPair && anchor === undefined ? blockedSurvivors(ready) : []
  const measured = measuredReasons(overview, keepsQuorum && anchor === undefined && blocked.length === 0)
  // A node that has withdrawn its routes because of a fault is listed once.
  const faultless = ready.filter(
    ({ id }) => !measured.some(({ code, object }) => code === 'node-fault' && object === id),
  )
  reasons.push(...blocked, ...measured, ...notAnnouncing(faultless, overview.vips))
  if (anchor !== undefined) return { state: 'lost', reasons: [...reasons, { code: 'anchor-node', object: anchor }] }
  if (!keepsQuorum || !hasStandby || blocked.length > 0) return { state: 'lost', reasons }
  return { state: reasons.length === 0 ? 'redundant' : 'reduced', reasons }
}

/** Whether each VIP has a further node among `ready` that would serve it as well as it is served now. */
function isCovered({ takeovers = [], vips }: ClusterOverview, ready: ReadonlySet<string>): boolean {
  return (
    ready.size >= 2 &&
    takeovers.every(({ standbys }) =>
      standbys.some(({ id, wouldBreak }) => ready.has(id) && wouldBreak.length === 0),
    ) &&
    vips.every((vip) => vip.holders === undefined || fullAnnouncers(vip).filter((id) => ready.has(id)).length >= 2)
  )
}

/** The nodes that do not announce all active-active VIPs, or are about to withdraw them. */
function notAnnouncing(nodes: readonly NodeView[], vips: readonly VipView[]): Redundancy['reasons'] {
  return nodes.flatMap(({ id, report }) => {
    const [first, ...others] = vips.flatMap(({ name, holders = [], announcerProblems = [] }) => {
      const problem = announcerProblems.find(({ node }) => node === id)
      const isAnnounced = holders.includes(id) && report?.bgp?.draining !== true
      return problem === undefined || isAnnounced ? [] : { name, reason: messageAt(problem, 'text') }
    })
    if (first === undefined) return []
    const more = others.length
    const detail = more === 0 ? faultsMessages.notAnnounced(first) : faultsMessages.notAnnouncedMore({ ...first, more })
    return { code: 'not-announcing', object: id, ...coded('detail', detail) } as const
  })
}

/** Either node of a pair can be the survivor: the holder, too, loses its majority when the standby fails. */
function blockedSurvivors(nodes: readonly NodeView[]): Redundancy['reasons'] {
  return nodes.flatMap((node) => {
    const obstacle = survivorObstacle(node)
    return obstacle === undefined
      ? []
      : ({ code: 'pair-blocked', object: node.id, ...coded('detail', obstacle) } as const)
  })
}

/** What each node lacks that another has, then the dead networks. `withElections`: also why it could not be elected. */
function measuredReasons({ nodes, takeovers = [] }: ClusterOverview, withElections: boolean): Redundancy['reasons'] {
  const voters = nodes.filter(({ voter, reachable }) => voter && reachable)
  const standbys = takeovers.flatMap((takeover) => takeover.standbys)
  const lacking = voters.flatMap(({ id, faults = [] }) => {
    const breakages = standbys.flatMap((standby) => (standby.id === id ? standby.wouldBreak : []))
    const worst =
      faults.find(({ shared }) => !shared) ?? breakages.find(({ kind }) => withElections || kind !== 'quorum')
    return worst ? [{ code: 'node-fault', object: id, ...coded('detail', messageAt(worst, 'text')) } as const] : []
  })
  const networks = voters.flatMap((node) => {
    const detail = deadNetworks(node, nodes)
    return detail ? [{ code: 'network-down', object: node.id, ...coded('detail', detail) } as const] : []
  })
  return [...lacking, ...networks]
}
