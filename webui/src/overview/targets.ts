/** What can be handed over, and to whom. Pure. */
import type { ClusterOverview } from '../../../node/api/contract/types.ts'

/** VIPs that one node holds: those of all nodes stay where they are. */
export const movable = (overview: ClusterOverview): ClusterOverview['vips'] =>
  overview.vips.filter((vip) => vip.holders === undefined)

/** Nodes that can take over: serving, reachable and not holding everything already. The healthiest come first. */
export function targetsOf(overview: ClusterOverview): ClusterOverview['nodes'] {
  const held = movable(overview).filter((vip) => vip.holder !== '')
  return overview.nodes
    .filter((node) => node.role === 'node' && node.reachable && held.some((vip) => vip.holder !== node.id))
    .toSorted((a, b) => (a.faults?.length ?? 0) - (b.faults?.length ?? 0))
}
