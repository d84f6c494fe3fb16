/** Whether each node of an availability-first pair would serve alone, as that node reports it. Pure. */
import { messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import type { NodeView } from '../schemas.ts'

/** Whether `failover.pair` applies. It does not while a third member joins. */
export function isActivePair(nodes: readonly NodeView[], { failover }: EffectiveDocument): boolean {
  return failover?.pair !== undefined && nodes.length === 2 && nodes.every(({ voter }) => voter)
}

/** Why a node would not serve after its peer has failed; undefined if no obstacle is known. */
export function survivorObstacle({ report }: NodeView): Reason | undefined {
  return (report?.asSurvivor && messageAt(report.asSurvivor, 'obstacle')) || undefined
}
