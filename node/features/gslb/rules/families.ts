/** Warns of a site that would take a dual-stack name over with IPv6 only. Pure. */
import { coded } from '../../../../messages/message.ts'
import type { ExpandedDocument, Problem } from '../../../config/schema/document.ts'
import { gslbMessages } from '../messages/en.ts'
import type { GslbTarget } from '../schema.ts'

const isIpv6 = ({ address }: GslbTarget): boolean => address.includes(':')

/** A target without a site can share a machine with any IPv4 target, so it is not judged. */
export function ipv6OnlySites({ gslb }: ExpandedDocument): Problem[] {
  return (gslb?.zones ?? []).flatMap(({ names }, zone) =>
    names.flatMap(({ name, targets }, index) => {
      const withIpv4 = new Set(targets.filter((target) => !isIpv6(target)).map(({ site }) => site))
      if (withIpv4.size === 0 || withIpv4.has(undefined)) return []
      const without = new Set(targets.flatMap(({ site }) => (site === undefined || withIpv4.has(site) ? [] : site)))
      return [...without].map((site) => ({
        field: `/gslb/zones/${zone}/names/${index}/targets`,
        ...coded('message', gslbMessages.siteWithoutIpv4({ site, name })),
      }))
    }),
  )
}
