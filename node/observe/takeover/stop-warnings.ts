/** What clients would lose if a node stopped now. Restarts and rolling updates read it. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import type { Message } from '../../../messages/message.ts'
import type { Takeover } from '../comparison-schemas.ts'
import type { ClusterOverview } from '../schemas.ts'
import { withdrawalWarning } from './announcers.ts'
import { handOverWarnings } from './hand-over-warnings.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'

/** Many VIPs usually have one cause. */
const maxWarnings = 5

export function stopWarnings(id: string, overview: ClusterOverview): Message[] {
  const { takeovers = [], vips } = overview
  // Each group goes to its own best standby.
  const ofGroup = (takeover: Takeover): Message[] =>
    takeover.standbys.length === 0
      ? [faultsMessages.noSuccessor({ holder: id })]
      : handOverWarnings([takeover], '', takeover.group)
  const withdrawals = vips.flatMap((vip) => {
    const warning = withdrawalWarning(vip, id, (node) => node !== id)
    return warning !== undefined && vipListeners(overview).of(vip.name).length > 0 ? warning : []
  })
  const warnings = [...takeovers.filter(({ holder }) => holder === id).flatMap(ofGroup), ...withdrawals]
  return [...new Map(warnings.map((warning) => [warning.text, warning])).values()].slice(0, maxWarnings)
}
