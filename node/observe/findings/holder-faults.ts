/** The measured faults of the nodes that hold or drain VIPs, as far as clients notice them. Pure. */
import { coded } from '../../../messages/message.ts'
import { type ComparedNode, type Fault, scopeOf, weightOf } from '../../base/ipc/measurements.ts'
import type { ClusterOverview, OverviewState, VipView } from '../schemas.ts'

interface HolderFaults {
  readonly reasons: OverviewState['traffic']['reasons']
  /** The VIPs none of whose holders reaches a gateway. */
  readonly cutOff: ReadonlySet<string>
}

export function vipsHeldBy(node: string, vips: readonly VipView[]): VipView[] {
  return vips.filter(({ holder, holders }) => holders?.includes(node) ?? holder === node)
}

/** Includes the VIPs that it still reports as held: its report of a drain arrives up to a second after the hand-over. */
function vipsWithClientsOn(node: string, { nodes, vips }: ClusterOverview): VipView[] {
  const reported = nodes.find(({ id }) => id === node)?.report?.vips ?? []
  const active = reported.filter(({ state, drain }) => state === 'held' || (drain?.connections ?? 0) > 0)
  const names = new Set([...vipsHeldBy(node, vips), ...active].map(({ name }) => name))
  return vips.filter(({ name }) => names.has(name))
}

function affects(fault: Fault, holder: string, vip: VipView): boolean {
  // A node that is about to restart still serves.
  if (fault.kind === 'leaving' || fault.kind === 'unspecified') return false
  return weightOf(fault, scopeOf(vip)) > 0 && (fault.kind !== 'vip' || vip.error.includes(`${holder}: `))
}

/** `used`: the names of the VIPs that have a listener. `closed`: the nodes whose closed listeners clients notice, which is a reason of their own. */
export function holderFaults(
  nodes: readonly ComparedNode[],
  overview: ClusterOverview,
  used: ReadonlySet<string | undefined>,
  closed: ReadonlySet<string>,
): HolderFaults {
  const reasons: HolderFaults['reasons'][number][] = []
  const cutOffHolders = new Map<string, number>()
  for (const { id, faults } of nodes) {
    if (faults.length === 0) continue
    const served = vipsWithClientsOn(id, overview).filter(({ name }) => used.has(name))
    for (const fault of faults) {
      if (fault.kind === 'listener' && closed.has(id)) continue
      if (served.some((vip) => affects(fault, id, vip)))
        reasons.push({ code: 'holder-fault', object: id, ...coded('detail', fault.reason) })
    }
    const gateways = faults.filter(({ kind }) => kind === 'gateway')
    for (const [scope, list] of Map.groupBy(vipsHeldBy(id, overview.vips), scopeOf)) {
      const affected = gateways.reduce((sum, fault) => sum + weightOf(fault, scope), 0)
      if (affected >= list.length)
        for (const { name } of list) cutOffHolders.set(name, (cutOffHolders.get(name) ?? 0) + 1)
    }
  }
  const cutOff = overview.vips.filter(({ name, holders }) => cutOffHolders.get(name) === (holders?.length ?? 1))
  return { reasons, cutOff: new Set(cutOff.map(({ name }) => name)) }
}
