/** Which nodes announce an active-active VIP and can serve it, and what clients lose if some of them stop. Pure. */
import { about, clauses } from '../../../messages/en/common.ts'
import { faultsMessages } from '../../../messages/en/faults.ts'
import { coded, type Message, messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import { type ComparedNode, scopeOf, weightOf } from '../../base/ipc/measurements.ts'
import type { AnnouncerProblem } from '../comparison-schemas.ts'
import type { NodeReport } from '../report.ts'
import type { ClusterOverview, VipView } from '../schemas.ts'

/** Adds `announcerProblems` to the active-active VIPs. */
export function withAnnouncerProblems(
  { nodes, vips }: ClusterOverview,
  compared: readonly ComparedNode[],
): readonly VipView[] {
  if (vips.every(({ holders }) => holders === undefined)) return vips
  const running = nodes.flatMap(({ id, report }) => {
    if (report === null) return []
    const faults = compared.find((node) => node.id === id)?.faults.filter(({ shared }) => !shared) ?? []
    return { id, bgp: report.bgp, faults, reported: new Map(report.vips.map((vip) => [vip.name, vip])) }
  })
  return vips.map((vip) => {
    const { holders } = vip
    if (holders === undefined) return vip
    const announcerProblems = running.flatMap(({ id, bgp, faults, reported }): AnnouncerProblem[] => {
      const reason =
        bgp?.draining === true
          ? faultsMessages.drained()
          : holders.includes(id)
            ? faults.find((fault) => weightOf(fault, scopeOf(vip)) > 0)?.reason
            : whyNotAnnounced(reported.get(vip.name), bgp)
      return reason === undefined ? [] : [{ node: id, ...coded('text', reason) }]
    })
    return announcerProblems.length === 0 ? vip : { ...vip, announcerProblems }
  })
}

function whyNotAnnounced(vip: NodeReport['vips'][number] | undefined, bgp: NodeReport['bgp']): Reason {
  if (vip === undefined || bgp === undefined) return faultsMessages.notApplied()
  const version = vip.address.includes(':') ? 6 : 4
  return messageAt(vip, 'error') || messageAt(bgp, 'error') || faultsMessages.noSession({ version })
}

/** The nodes that announce a VIP, and lack nothing that another node has. */
export function fullAnnouncers({ holders = [], announcerProblems = [] }: VipView): string[] {
  return holders.filter((id) => !announcerProblems.some(({ node }) => node === id))
}

/**
 * What clients of a VIP lose if `holder` withdraws its route; undefined if nothing.
 * @param stays whether another node keeps its route
 */
export function withdrawalWarning(vip: VipView, holder: string, stays: (node: string) => boolean): Message | undefined {
  const { name, holders = [], announcerProblems = [] } = vip
  if (!holders.includes(holder) || fullAnnouncers(vip).some(stays)) return undefined
  const others = announcerProblems.filter(({ node }) => node !== holder)
  const worse = others.find(({ node }) => holders.includes(node) && stays(node))
  if (worse !== undefined)
    return faultsMessages.servesWorse({ name: worse.node, holder, reason: messageAt(worse, 'text') })
  const causes = others.map((problem) => about(problem.node, messageAt(problem, 'text')))
  return clauses([faultsMessages.lastAnnouncer({ holder, name }), ...causes])
}
