/** Groups the VIPs of wildcard listeners, so that work and gossip do not grow with VIPs times pools. Pure. */
import { scopeOf } from '../../base/ipc/measurements.ts'
import type { EffectiveDocument, Vip } from '../../config/schema/document.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { addressBytes, maskAt } from '../../config/values/cidr.ts'
import { allPoolsOfListener } from './serving-pools.ts'

/** With more services of wildcard listeners, VIPs share them by zone; and with more of those, pools are folded. */
const maxWildcardServices = { byVip: 1024, byZone: 20_000 }

/** See `ServiceList.zones`. */
export function wildcardZones(document: EffectiveDocument): { zones: Vip[][]; isFolded: boolean } {
  const index = vipListeners(document)
  const classes = [...Map.groupBy(document.vips, ({ name }) => index.wildcardsOf(name))].flatMap(
    ([listeners, vips]) => {
      const services = listeners.reduce((sum, one) => sum + 1 + allPoolsOfListener(one, document.maps).length, 0)
      return services === 0 ? [] : { services, vips }
    },
  )
  const split = (by: (vip: Vip) => string): { zones: Vip[][]; services: number } => {
    const zones = classes.map(({ vips }) => [...Map.groupBy(vips, by).values()])
    return {
      zones: zones.flat(),
      services: zones.reduce((sum, { length }, at) => sum + length * classes[at]!.services, 0),
    }
  }
  const exact = split(({ name }) => name)
  const { zones, services } =
    exact.services <= maxWildcardServices.byVip ? exact : split((vip) => `${scopeOf(vip)} ${networkOf(vip)}`)
  return { zones, isFolded: services > maxWildcardServices.byZone }
}

/** Only the document is the same on all nodes. A host address is taken to be in a /24 or a /64. */
function networkOf({ address, prefixLength = Infinity, interface: device }: Vip): string {
  const bytes = addressBytes(address) ?? []
  if (device) return `${device} ${bytes.length}`
  const bits = prefixLength < 8 * bytes.length ? prefixLength : bytes.length === 4 ? 24 : 64
  return bytes.map((byte, at) => byte & maskAt(at, bits)).join()
}
