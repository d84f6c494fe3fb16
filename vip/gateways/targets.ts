/** Chooses the addresses to probe: the gateways on the VIPs' networks, and the addresses that the operator tracks. */
import ipaddr from 'ipaddr.js'
import type { Route } from './routes.ts'

/** Per interface and address family. Those with the widest routes are chosen. */
const maxGatewaysPerNetwork: number = 4

export interface VipNetwork {
  readonly index: number
  readonly isV6: boolean
}

export interface Target {
  readonly address: string
  /** The interface on whose link the address is; 0 if it is on none. */
  readonly index: number
  readonly isTracked: boolean
}

/** `failed`: gateways that do not reply. They stay if their routes are gone, as happens when a link dies. */
export function chooseTargets(
  routes: readonly Route[],
  networks: readonly VipNetwork[],
  tracked: readonly string[],
  failed: readonly Target[],
): Target[] {
  const widestFirst = routes.toSorted((a, b) => a.prefixLength - b.prefixLength)
  const routed = widestFirst.flatMap(({ gateway, index }) =>
    gateway === '' ? [] : { address: gateway, index, isTracked: false },
  )
  const gateways = networks.flatMap(({ index, isV6 }) => {
    const isHere = (one: Target): boolean => one.index === index && one.address.includes(':') === isV6
    return (routed.some(isHere) ? routed : failed).filter(isHere).slice(0, maxGatewaysPerNetwork)
  })
  const connected = widestFirst.filter(({ gateway, network }) => gateway === '' && network !== '')
  const others = tracked.map((text): Target => {
    const address = ipaddr.parse(text)
    const route = connected.findLast(({ network, prefixLength }) => {
      const start = ipaddr.parse(network)
      return start.kind() === address.kind() && address.match(start, prefixLength)
    })
    return { address: address.toString(), index: route?.index ?? 0, isTracked: true }
  })
  return [...gateways, ...others]
}
