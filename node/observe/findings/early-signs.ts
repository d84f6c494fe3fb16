/** Shows an outage in the traffic state before it has lasted long enough to move VIPs or raise an alarm. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { coded } from '../../../messages/message.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { ClusterOverview, OverviewState, PoolView } from '../schemas.ts'
import { vipsHeldBy } from './holder-faults.ts'

/** At most one reason for each node. Only listeners that the node serves now count. */
export function earlySigns(
  { nodes, vips }: ClusterOverview,
  { listeners }: ConfigurationDocument,
  poolsByListener: ReadonlyMap<string, readonly PoolView[]>,
): OverviewState['traffic']['reasons'] {
  return nodes.flatMap(({ id, report }) => {
    if (report?.earlySigns === undefined) return []
    const held = new Set(vipsHeldBy(id, vips).map(({ name }) => name))
    const served = listeners.filter(({ vip }) => vip === undefined || held.has(vip))
    const failingPools = new Set(report.earlySigns.failingPools)
    const pool = served
      .flatMap(({ name }) => poolsByListener.get(name)!)
      .find(({ name, maintenance }) => failingPools.has(name) && maintenance === undefined)
    if (pool === undefined && (served.length === 0 || report.earlySigns.silentWorkers === 0)) return []
    const detail = pool === undefined ? faultsMessages.silentWorkers() : faultsMessages.failingPool({ name: pool.name })
    return { code: 'holder-fault', object: id, ...coded('detail', detail) } as const
  })
}
