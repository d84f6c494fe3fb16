/** Validates the VIP settings that need ARP or neighbour discovery: `detectDuplicates` and `virtualMac`. */
import ipaddr from 'ipaddr.js'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { familyOf, kindOf } from '../values/address.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument } from '../schema/document.ts'

export function checkVipAnnouncements({ vips }: ExpandedDocument, out: ProblemList): void {
  const byMac = new Map<string, string>()
  for (const [index, vip] of vips.entries()) {
    for (const name of ['detectDuplicates', 'virtualMac'] as const) {
      if (vip[name] !== undefined && vip.mode === 'active-active')
        out.add(`/vips/${index}/${name}`, rulesMessages.activeActiveNotAnnounced())
      else if (vip[name] !== undefined && ipaddr.isValid(vip.address) && kindOf(vip.address) === 'loopback')
        out.add(`/vips/${index}/${name}`, rulesMessages.loopbackNotAnnounced())
    }
    if (vip.virtualMac === undefined) continue
    const key = `${familyOf(vip.address)} ${vip.virtualMac}`
    const other = byMac.get(key)
    if (other === undefined) byMac.set(key, vip.name)
    else out.add(`/vips/${index}/virtualMac`, rulesMessages.virtualMacTaken({ name: other }))
  }
}
