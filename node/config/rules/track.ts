/** Validates `failover.track`. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument } from '../schema/document.ts'
import { kindOf, readAddress } from '../values/address.ts'

export function checkTrack({ vips, failover }: ExpandedDocument, out: ProblemList): void {
  for (const [at, text] of (failover?.track ?? []).entries()) {
    const field = `/failover/track/${at}`
    const read = readAddress(text)
    if (!read.ok) out.add(field, rulesMessages.gatewayAddress())
    else if (kindOf(read.address) !== 'unicast') out.add(field, rulesMessages.trackedNotUnicast())
    else if (vips.some(({ address }) => address === read.address)) out.add(field, rulesMessages.gatewayIsVip())
  }
}
