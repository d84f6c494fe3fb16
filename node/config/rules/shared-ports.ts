/** A wildcard listener beside listeners on specific addresses of the same TCP port. Pure. */
import type { EffectiveDocument, Listener } from '../schema/document.ts'
import { isWildcard } from '../values/address.ts'
import { disabledListenersOf } from '../schema/effective.ts'
import { hasHttp3 } from './http3.ts'
import { addressesOf, coversAddress, wildcardOf } from '../values/listener-address.ts'

/** The address and ports of a more specific listener. `0.0.0.0` stands for all IPv4 addresses. */
export interface ReservedPorts {
  readonly address: string
  readonly port: number
  readonly portEnd: number
}

/**
 * Only the proxy's TCP sockets check the destination of what they accept. A Kubernetes object must not take traffic from
 * the operator's wildcard listener, and so past its guards.
 */
export function maySharePort(listener: Listener, address: string): boolean {
  const { protocol, forward = 'proxy' } = listener
  if (listener.managedBy !== undefined) return false
  return protocol !== 'udp' && protocol !== 'dns' && forward === 'proxy' && !(isWildcard(address) && hasHttp3(listener))
}

/** The destinations that a wildcard listener must leave to other listeners, even to disabled ones. */
export function reservedPortsOf(listener: Listener, document: EffectiveDocument): ReservedPorts[] {
  const wildcard = wildcardOf(listener)
  const reserved: ReservedPorts[] = []
  if (wildcard === undefined || !maySharePort(listener, wildcard)) return reserved
  for (const other of [...document.listeners, ...disabledListenersOf(document)]) {
    const { port, portEnd = port } = other
    if (portEnd < listener.port || port > (listener.portEnd ?? listener.port)) continue
    for (const address of addressesOf(other, document))
      if (address !== wildcard && coversAddress(wildcard, address) && maySharePort(other, address))
        reserved.push({ address, port, portEnd })
  }
  return reserved
}
