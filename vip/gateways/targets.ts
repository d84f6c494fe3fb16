/** Chooses the addresses to probe: the gateways on the VIPs' networks, and the addresses that the operator tracks. */
import ipaddr from 'ipaddr.js'
import { sharePrefix } from '../kernel/parsed-addresses.ts'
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
  /** Whether a default route leads through this gateway. Two routes with a prefix of one bit make one too. */
  readonly isDefault?: boolean
}

/** Whether `source`, the host's own address towards a target on its link, is missing or in another subnet. */
export function isOffSubnet({ address, index }: Target, source: string | undefined, routes: readonly Route[]): boolean {
  if (index === 0 || address.startsWith('fe80:')) return false
  const connected = routes.filter((route) => route.index === index && route.gateway === '' && route.network !== '')
  return (
    source === undefined ||
    !connected.some(({ network, prefixLength }) =>
      [address, source].every((one) => sharePrefix(one, network, prefixLength)),
    )
  )
}

/** `failed`: gateways that do not reply. They stay if their routes are gone, as happens when a link dies. */
export function chooseTargets(
  routes: readonly Route[],
  networks: readonly VipNetwork[],
  tracked: readonly string[],
  failed: readonly Target[],
): Target[] {
  const widestFirst = routes.toSorted((a, b) => a.prefixLength - b.prefixLength)
  const routed = widestFirst.flatMap(({ gateway, index, prefixLength }) =>
    gateway === '' ? [] : { address: gateway, index, isTracked: false, isDefault: prefixLength <= 1 },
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
