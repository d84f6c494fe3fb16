/** Which VIPs a node may be unable to serve once it has handed its source VIPs over. Pure. */
import { poolsOfRoutes } from '../../config/rules/pool-maps.ts'
import type { EffectiveDocument, ExpandedDocument, Listener, Pool } from '../../config/schema/document.ts'
import { vipNamesOf, wildcardOf } from '../../config/values/listener-address.ts'

/** The pools whose sources are all VIPs, and whose members may refuse the node's own address. */
export function poolsWithoutFallback({ vips, pools }: ExpandedDocument): Pool[] {
  const addresses = new Set(vips.map(({ address }) => address))
  const hasOnlyVips = ({ sourceAddresses = [] }: Pool): boolean =>
    sourceAddresses.length > 0 && sourceAddresses.every((address) => addresses.has(address))
  return pools.filter((pool) => hasOnlyVips(pool) && !checksNodeAddress(pool))
}

/** @returns the addresses of the VIPs with an HTTP listener that may use such a pool */
export function vipsWithoutFallback(document: EffectiveDocument): string[] {
  const addresses = document.vips.map(({ address }) => address)
  const pools = new Set<string | undefined>(poolsWithoutFallback(document).map(({ name }) => name))
  if (pools.size === 0) return []
  const poolsOf = ({ pool, routes }: Listener): (string | undefined)[] => [pool, ...poolsOfRoutes(routes, document)]
  // A site or a script may use such a pool on any listener.
  if (!pools.isSubsetOf(new Set(document.listeners.flatMap(poolsOf)))) return addresses
  const listeners = document.listeners.filter(
    (listener) => listener.protocol.startsWith('http') && poolsOf(listener).some((name) => pools.has(name)),
  )
  if (listeners.some((listener) => wildcardOf(listener) !== undefined)) return addresses
  const names = new Set(listeners.flatMap(vipNamesOf))
  return document.vips.filter(({ name }) => names.has(name)).map(({ address }) => address)
}

/** Health checks come from the node's own address. Only an HTTP check that rejects 403 shows that members serve it. */
function checksNodeAddress({ healthCheck: { type, address, port, expectStatus } }: Pool): boolean {
  return type.startsWith('http') && (address ?? port) === undefined && !/[45]\d\d/.test(expectStatus)
}
