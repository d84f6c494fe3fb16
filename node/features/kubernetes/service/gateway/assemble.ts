/** Builds a Gateway's VIPs, and one Haechi listener per address and port from the listeners that share the port. */
import type { Steps } from '../../../../base/slices/steps.ts'
import { objectName } from '../model/names.ts'
import type { Draft } from '../model/pools.ts'
import { portKey } from '../model/ports.ts'
import type { CheckedGateway } from './gateways.ts'
import { specificityOf } from './hostnames.ts'
import { portOf, type CheckedListener } from './listeners.ts'
import type { Placement } from './placement.ts'
import { portRoutes } from './port-routes.ts'
import type { AttachedRoute } from './routes.ts'

export type GatewayObjects = Record<'vips' | 'pools' | 'listeners', Draft[]>

/** Each listener's routes, in the given order. */
export function routesByListener(
  routes: readonly AttachedRoute[],
): (listener: CheckedListener) => readonly AttachedRoute[] {
  const lists = new Map<CheckedListener, AttachedRoute[]>()
  for (const route of routes) {
    for (const listener of route.placements.keys()) {
      lists.getOrInsert(listener, []).push(route)
    }
  }
  return (listener) => lists.get(listener) ?? []
}

/** @param listeners the valid ones of one port, which have the same client authentication */
function tlsOf(listeners: readonly CheckedListener[]): object {
  // The first certificate is the default, for names that no certificate has.
  const byDefault = listeners.filter(({ hostname }) => hostname === '')
  const certificates = [...new Set([...byDefault, ...listeners].flatMap((listener) => listener.certificates))]
  const authority = listeners.find((listener) => listener.authority !== undefined)?.authority
  return { certificates, ...(authority !== undefined && { clientAuth: { mode: 'required', authority } }) }
}

/** @param routes oldest first */
export function* assembleGateways(
  gateways: readonly CheckedGateway[],
  routes: readonly AttachedRoute[],
): Steps<GatewayObjects> {
  const routesOf = routesByListener(routes)
  const placementsOf = (listener: CheckedListener): Placement[] =>
    routesOf(listener).map(({ placements }) => placements.get(listener)!)
  const pools = new Map<string, Draft>()
  const vips: Draft[] = []
  const listeners: Draft[] = []
  for (const gateway of gateways) {
    const { owner: managedBy, addresses } = gateway
    vips.push(...addresses.map((address) => ({ name: objectName(managedBy, address), managedBy, address })))
    if (gateway.refusal !== undefined || addresses.length === 0) continue
    const sorted = gateway.listeners
      .filter(({ refusal }) => refusal?.reason !== 'UnsupportedProtocol')
      .sort((a, b) => specificityOf(b.hostname) - specificityOf(a.hostname))
    for (const [key, onPort] of Map.groupBy(sorted, ({ spec }) => portKey(portOf(spec)))) {
      const valid = onPort.filter(({ isValid }) => isValid)
      if (valid.length === 0) continue
      const { protocol, certificates, spec } = valid.find((one) => one.protocol === 'https') ?? valid[0]!
      const { pools: used, ...routing } = yield* portRoutes(onPort, protocol, managedBy, placementsOf)
      for (const pool of used) pools.set(pool.name, pool)
      for (const address of addresses) {
        listeners.push({
          name: objectName(managedBy, `${key} ${address}`),
          managedBy,
          vip: objectName(managedBy, address),
          protocol,
          port: spec.port,
          ...routing,
          ...(protocol === 'http' && { http2: { cleartext: true } }),
          ...(certificates.length > 0 && { tls: tlsOf(valid) }),
        })
      }
    }
  }
  return { vips, listeners, pools: [...pools.values()] }
}
