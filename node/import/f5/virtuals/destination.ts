/** Which connections a virtual server matches. Pure. */
import ipaddr from 'ipaddr.js'
import { contains, type Network } from '../../../config/values/cidr.ts'
import { isWildcard, readAddress } from '../../../config/values/address.ts'
import { portOf, routedAddress, splitEndpoint } from '../file/addresses.ts'
import { valueOf, type F5Config, type F5Object } from '../file/objects.ts'

export interface Destination {
  readonly object: F5Object
  readonly virtualAddress: F5Object | undefined
  /** Its `ltm traffic-matching-criteria`, which replace `destination` and `source`. */
  readonly criteria: F5Object | undefined
  /** undefined, here and below: it cannot be read. */
  readonly address: string | undefined
  readonly port: number | undefined
  readonly source: Prefix | undefined
  readonly routeDomain: number
  readonly isHost: boolean
  /** `tcp`, `udp`, `any` or another IP protocol. */
  readonly transport: string
}

export interface Prefix extends Network {
  readonly text: string
}

/** The network of `10.0.0.5%2/24`. */
export function prefixOf(text: string): Prefix | undefined {
  const [, host = '', length] = /^([^%/]+)(?:%\d+)?(?:\/(\d{1,3}))?$/.exec(text) ?? []
  const read = readAddress(host === 'any' ? '0.0.0.0' : host === 'any6' ? '::' : host)
  if (!read.ok) return undefined
  const [family, maxBits] = read.address.includes(':') ? ([ipaddr.IPv6, 128] as const) : ([ipaddr.IPv4, 32] as const)
  const bits = Number(length ?? (isWildcard(read.address) ? 0 : maxBits))
  if (bits > maxBits) return undefined
  const network = family.networkAddressFromCIDR(`${read.address}/${bits}`)
  return { bytes: network.toByteArray(), bits, text: `${network.toString()}/${bits}` }
}

export const covers = (outer: Prefix, inner: Prefix): boolean =>
  outer.bits === 0 || (outer.bits <= inner.bits && contains(outer, inner.bytes))

export function destinationOf(object: F5Object, config: F5Config): Destination {
  const criteria = config.find(
    'ltm traffic-matching-criteria',
    valueOf(object, 'traffic-matching-criteria') ?? '',
    object,
  )
  const { host, port } =
    criteria === undefined
      ? splitEndpoint(valueOf(object, 'destination') ?? '')
      : {
          host: valueOf(criteria, 'destination-address-inline') ?? 'any',
          port: portOf(valueOf(criteria, 'destination-port-inline') ?? 'any'),
        }
  const virtualAddress = config.find('ltm virtual-address', host, object)
  const routed = routedAddress(valueOf(virtualAddress, 'address') ?? host, virtualAddress ?? object, config)
  const mask = valueOf(object, 'mask') ?? valueOf(virtualAddress, 'mask')
  const transport = valueOf(object, 'ip-protocol') ?? 'any'
  return {
    object,
    virtualAddress,
    criteria,
    address: routed?.address,
    port,
    source:
      valueOf(criteria, 'source-address-list') === undefined
        ? prefixOf(valueOf(criteria, 'source-address-inline') ?? valueOf(object, 'source') ?? 'any')
        : undefined,
    routeDomain: Number(/%(\d+)$/.exec(host)?.[1] ?? routed?.routeDomain ?? 0),
    isHost:
      routed !== undefined &&
      !isWildcard(routed.address) &&
      /^(?:255(?:\.255){3}|ffff(?::ffff){7})?$/i.test(mask ?? ''),
    transport: transport === '6' ? 'tcp' : transport === '17' ? 'udp' : transport,
  }
}
