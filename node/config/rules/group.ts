/** Validates VIP groups: every group setting must have an effect. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument } from '../schema/document.ts'
import { nearest, withSuggestion } from '../values/suggest.ts'

/** The name of the implicit group of all VIPs that have no other. */
const reserved = 'default'

export function checkGroups({ vips, failover }: ExpandedDocument, out: ProblemList): void {
  const names = new Set<string>()
  for (const [index, { group, mode }] of vips.entries()) {
    if (group !== undefined && mode !== 'active-passive')
      out.add(`/vips/${index}/group`, rulesMessages.activeActiveGroup())
    if (group === reserved) out.add(`/vips/${index}/group`, rulesMessages.groupReserved())
    else if (group !== undefined) names.add(group)
  }
  const seen = new Map<string, number>()
  for (const [index, { name }] of (failover?.groups ?? []).entries()) {
    const field = `/failover/groups/${index}/name`
    const first = seen.get(name)
    seen.set(name, first ?? index)
    if (first !== undefined) out.add(field, rulesMessages.groupTwice({ name, index: first }))
    else if (!names.has(name)) {
      const guess = nearest(name, [...names])
      out.add(
        field,
        guess === undefined
          ? rulesMessages.emptyGroupUnset({ name })
          : withSuggestion(rulesMessages.emptyGroup({ name }), guess),
      )
    }
  }
  if (failover?.spread === true && names.size === 0) out.add('/failover/spread', rulesMessages.nothingToSpread())
}
