/** Members such as `10.0.0.21-22`, which the schema accepts as DNS names. */
import { addressMessages } from '../../../messages/en/address.ts'
import { coded } from '../../../messages/message.ts'
import type { ExpandedDocument, Pool, Problem } from '../schema/document.ts'
import { entriesWhere, perPart } from '../values/per-part.ts'
import { isAddressRange } from '../values/server-url.ts'

const poolsWithRanges = entriesWhere(
  perPart(({ members }: Pool) => members.some(({ address }) => isAddressRange(address))),
)

/** @param current the applied document, whose ranges are not reported */
export function addressRanges({ pools }: ExpandedDocument, current?: ExpandedDocument): Problem[] {
  const found = poolsWithRanges(pools)
  if (found.length === 0) return []
  const stored = new Set(current?.pools.flatMap(({ members }) => members.map(({ address }) => address)))
  return found.flatMap(([index, { members }]) =>
    members.flatMap(({ address }, at) =>
      isAddressRange(address) && !stored.has(address)
        ? { field: `/pools/${index}/members/${at}/address`, ...coded('message', addressMessages.range({ address })) }
        : [],
    ),
  )
}
