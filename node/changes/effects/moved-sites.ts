/** Reports the sites that name no place, and would follow the first VIP to another one. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Home } from '../../config/expansion/homes.ts'
import type { Vip } from '../../config/schema/document.ts'
import { isWildcard } from '../../config/values/address.ts'
import { placesOf } from '../../config/values/listener-address.ts'
import { same } from '../../config/values/same.ts'
import type { Hazard } from '../review/model/hazard.ts'
import { pathList } from './managed-objects.ts'
import type { Revision } from '../../config/revision/revision.ts'

const isOn = (homes: readonly Home[], { name }: Vip): boolean =>
  homes.some(({ listener }) => placesOf(listener).some(({ vip, address }) => vip === name || isWildcard(address)))

/** A VIP that keeps its name or its address is the same one. */
export function movedSites(before: Revision, after: Revision): Hazard[] {
  const [from, to] = [before, after].map(({ stored }) => stored.vips.find(({ managedBy }) => managedBy === undefined))
  if (from === undefined || to === undefined || from.name === to.name || from.address === to.address) return []
  const kept = after.stored.vips.find(({ name, address }) => name === from.name || address === from.address)
  const old = before.expansion.sites
  const moved = [...after.expansion.sites].filter(([name, { site, homes }]) => {
    const former = old.get(name)
    if (former === undefined || !same(former.site.entry.listen, site.entry.listen)) return false
    const isLeft = kept === undefined ? !isOn(former.homes, to) : !isOn(homes, kept)
    return isOn(former.homes, from) && isOn(homes, to) && isLeft
  })
  if (moved.length === 0) return []
  const message = reviewMessages.sitesMove({
    from: from.name,
    to: to.name,
    sites: pathList(moved.map(([name]) => name)),
  })
  return [{ kind: 'listener-moved', object: from.name, field: '/vips', isHard: true, message }]
}
