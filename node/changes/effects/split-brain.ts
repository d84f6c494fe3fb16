/** Finds the changes after which two nodes may serve an active-passive VIP. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { ClusterOverview } from '../../observe/schemas.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'

/** None is hard: an unreachable node is usually off, and a pair's operator has chosen the risk. */
export function splitBrainRisks(
  before: ExpandedDocument,
  after: ExpandedDocument,
  { nodes }: Pick<ClusterOverview, 'nodes'>,
): Hazard[] {
  const hazards: Hazard[] = []
  const add = (object: string, field: string, message: Hazard['message']): void => {
    hazards.push({ kind: 'split-brain', object, field, isHard: false, message })
  }
  if (before.failover?.pair === undefined && after.failover?.pair !== undefined)
    add('', '/failover/pair', reviewMessages.pairSplitBrain())
  // An active-active VIP needs no lease, so a node that does not get the change keeps announcing it.
  const away = nodes.flatMap(({ id, role, reachable, self }) => (role === 'node' && !reachable && !self ? id : []))
  if (away.length === 0) return hazards
  const announced = new Set(before.vips.flatMap(({ address, mode }) => (mode === 'active-active' ? address : [])))
  for (const [index, { name, address, mode }] of after.vips.entries())
    if (mode !== 'active-active' && announced.has(address))
      add(name, `/vips/${index}/mode`, reviewMessages.vipStillAnnounced({ name, nodes: away }))
  return hazards.slice(0, maxHazards)
}
