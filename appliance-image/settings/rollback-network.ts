/** The network settings for a release that knows no roles and accepts one gateway per address family. Pure. */
import { familyOf } from '../../node/config/values/address.ts'
import { allInterfaces, primaryInterface } from './interfaces.ts'
import { hasStaticGateway } from '../../node/config/values/gateways.ts'
import { isDefaultRoute } from './rules.ts'
import type { Addressing, NetworkSettings } from './schema.ts'

/** Prefers the gateways of the interface with the console, so that the operator can still reach the machine. */
export function rollbackNetwork(network: NetworkSettings): NetworkSettings {
  const { allowedSources: _, ...copy } = structuredClone(network)
  const all: Addressing[] = [...new Set([primaryInterface(copy), ...allInterfaces(copy)])]
  for (const one of all) {
    delete one.role
    delete one.preferGateway
  }
  for (const family of [4, 6] as const) {
    for (const one of all.filter((entry) => hasStaticGateway(entry, family)).slice(1)) {
      delete one[family === 4 ? 'gateway' : 'gateway6']
      one.onLinkRoutes &&= one.onLinkRoutes.filter(({ to }) => familyOf(to) !== family || !isDefaultRoute(to))
    }
  }
  return copy
}
