/** A former holder keeps its connections only while their VIP stays on its interface and in its mode. Pure. */
import { clauses } from '../../../messages/en/common.ts'
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Vip } from '../../config/schema/document.ts'
import type { VipView } from '../../observe/schemas.ts'
import { keptConnections } from '../../observe/takeover/kept-connections.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'

/** @param interfaceOf the interface that a VIP names, or else the one whose subnet contains it */
export function replacedVips(
  before: readonly Vip[],
  after: readonly Vip[],
  live: readonly Pick<VipView, 'address' | 'draining'>[],
  interfaceOf: (vip: Vip) => string | undefined,
): Hazard[] {
  const hazards = live.flatMap((vip): Hazard[] => {
    const kept = keptConnections([vip])
    if (kept.length === 0) return []
    const [was, now] = [before, after].map((vips) => vips.find(({ address }) => address === vip.address))
    if (was === undefined || now === undefined) return []
    if (was.mode === now.mode && (was.interface === now.interface || interfaceOf(was) === interfaceOf(now))) return []
    const message = reviewMessages.vipReplaced({ name: was.name, impact: clauses(kept.map(({ warning }) => warning)) })
    const connections = kept.reduce((sum, one) => sum + one.connections, 0)
    return [{ kind: 'address-gone', object: was.name, isHard: true, identity: '', connections, withinMs: 0, message }]
  })
  return hazards.slice(0, maxHazards)
}
