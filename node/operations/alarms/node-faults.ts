/** The alarms for what a node has measured that it lacks, and for its dead networks. Pure. */
import { clauses } from '../../../messages/en/common.ts'
import { coded, messageAt } from '../../../messages/message.ts'
import type { Condition } from '../../observe/conditions.ts'
import type { NodeTrouble } from '../../observe/report.ts'
import type { ClusterOverview, NodeView } from '../../observe/schemas.ts'
import { deadNetworks } from '../../observe/takeover/networks.ts'

function conditionOf({ kind, shared }: NonNullable<NodeView['faults']>[number]): Condition | undefined {
  if (kind === 'gateway' || kind === 'tracked') return 'gateway-down'
  if (kind === 'loss') return 'packet-loss'
  if (kind === 'workers') return 'workers-missing'
  // Also when the previous holder has stopped.
  if (kind === 'move') return 'node-fault'
  // What all nodes lack has other alarms. Here it would hide a later fault of one node.
  return shared || kind === 'leaving' ? undefined : 'node-fault'
}

/** A fault is critical while clients notice it. */
export function measuredTroubles(node: NodeView, { nodes, state }: ClusterOverview): NodeTrouble[] {
  const { id: object, faults = [] } = node
  const noticed = (state?.traffic.reasons ?? [])
    .filter((reason) => reason.object === object)
    .map(({ detail }) => detail)
  const troubles = [...Map.groupBy(faults, conditionOf)].flatMap(([condition, list]): NodeTrouble[] => {
    if (condition === undefined) return []
    const isCritical = list.some(({ kind, text }) => kind === 'workers' || noticed.includes(text))
    const detail = clauses(list.map((fault) => messageAt(fault, 'text')))
    return [{ condition, object, severity: isCritical ? 'critical' : 'warning', ...coded('detail', detail) }]
  })
  const networks = deadNetworks(node, nodes)
  if (networks !== undefined)
    troubles.push({ condition: 'network-down', object, severity: 'warning', ...coded('detail', networks) })
  return troubles
}
