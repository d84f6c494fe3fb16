/**
 * On an appliance with several gateways, a response must leave by the interface of its VIP. The kernel routes a
 * forwarded response before it restores the VIP as its source, so a packet mark selects that interface's table.
 */
import { polledInterfaces } from '../../../../libc/last-known.ts'
import { interfaceFinder } from '../../../../vip/kernel/addresses.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { routeMarksFile } from '../../../config/values/appliance-network.ts'
import { isStorageStalled } from '../../../base/threads/storage-flag.ts'
import { disk } from '../../../base/disk/disk.ts'

/** The mark for each VIP address that needs one. */
export type RouteMarks = Readonly<Record<string, number>>

/** Undefined if the appliance's file cannot be read now, for example without a free descriptor. */
export async function readRouteMarks({ vips, listeners }: EffectiveDocument): Promise<RouteMarks | undefined> {
  // The rules must not wait for the time limit. /run is not always a tmpfs.
  if (isStorageStalled()) return undefined
  let marks: Map<string | undefined, number>
  try {
    marks = new Map(Object.entries(JSON.parse(await disk.readFile(routeMarksFile, 'utf8')) as Record<string, number>))
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? {} : undefined
  }
  if (marks.size === 0) return {}
  const forwarded = new Set(listeners.filter(({ forward }) => forward === 'nat').map(({ vip }) => vip))
  const find = interfaceFinder(polledInterfaces())
  return Object.fromEntries(
    vips
      .filter(({ name }) => forwarded.has(name))
      .flatMap((vip) => {
        const mark = marks.get(vip.interface || find(vip.address)?.interface)
        return mark === undefined ? [] : [[vip.address, mark]]
      }),
  )
}
