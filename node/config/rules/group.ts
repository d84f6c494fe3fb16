/** What groups of VIPs must fulfil beyond their shape: what is said of a group has to mean something. */
import type { ProblemList } from '../schema/complete.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { nearest } from '../values/suggest.ts'

/** Stands for the VIPs without a group. */
const reserved = 'default'

export function checkGroups({ vips, failover }: ConfigurationDocument, out: ProblemList): void {
  const names = new Set<string>()
  for (const [index, { group, mode }] of vips.entries()) {
    if (group !== undefined && mode !== 'active-passive')
      out.add(`/vips/${index}/group`, 'all nodes hold an active-active VIP at once: leave the group out')
    if (group === reserved)
      out.add(
        `/vips/${index}/group`,
        'the name "default" stands for the VIPs without a group: leave the field out, or choose another name',
      )
    else if (group !== undefined) names.add(group)
  }
  const seen = new Map<string, number>()
  for (const [index, { name }] of (failover?.groups ?? []).entries()) {
    const field = `/failover/groups/${index}/name`
    const first = seen.get(name)
    seen.set(name, first ?? index)
    if (first !== undefined)
      out.add(field, `the group ${JSON.stringify(name)} is listed already, by /failover/groups/${first}`)
    else if (!names.has(name)) {
      const guess = nearest(name, [...names])
      out.add(
        field,
        `no VIP is in the group ${JSON.stringify(name)}${guess === undefined ? ': set `group` of a VIP' : `; did you mean ${JSON.stringify(guess)}?`}`,
      )
    }
  }
  if (failover?.spread === true && names.size === 0)
    out.add('/failover/spread', 'no VIP is in a group: set `group` of the VIPs that are to be spread')
}
