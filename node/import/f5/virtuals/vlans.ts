/**
 * The VLAN list of a virtual server as client networks. Haechi does not know on which VLAN a client arrives, so it
 * admits the addresses that the BIG-IP reaches through those VLANs. Pure.
 */
import ipaddr from 'ipaddr.js'
import { bigipMessages } from '../../../../messages/en/bigip.ts'
import { routedAddress } from '../file/addresses.ts'
import type { Context } from '../file/context.ts'
import { shortName, valueOf, type F5Object } from '../file/objects.ts'
import type { Properties } from '../file/properties.ts'
import { covers, prefixOf, type Destination, type Prefix } from './destination.ts'

interface Reached {
  readonly network: Prefix
  readonly isAdmitted: boolean
}

const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1)
const includes = (outer: Prefix, inner: Prefix): boolean =>
  outer.bytes.length === inner.bytes.length && covers(outer, inner)
const isPublic = ({ bytes }: Prefix): boolean => ipaddr.fromByteArray([...bytes]).range() === 'unicast'

/** undefined: all clients are admitted, or the virtual server has been locked. */
export function vlanNetworks(
  virtual: Properties,
  { routeDomain, address = '' }: Destination,
  context: Context,
): Prefix[] | undefined {
  const { config } = context
  const vlans = virtual.list('vlans').map(shortName)
  const isAllowList = virtual.entry('vlans-enabled') !== undefined
  if (virtual.entry('vlans-disabled') !== undefined && isAllowList) virtual.invalid('vlans-disabled')
  // No client arrives through these built-in tunnels.
  if (!isAllowList && vlans.every((name) => /^(http|socks)-tunnel$/.test(name))) return undefined
  if (vlans.length === 0) return []
  // Either name may be relative to its partition.
  const admits = (vlan: string): boolean =>
    isAllowList ? vlans.includes(shortName(vlan)) : !vlans.some((name) => baseName(name) === baseName(vlan))
  const isInDomain = (text: string, owner: F5Object): boolean =>
    routedAddress(text.split('/')[0]!, owner, config)?.routeDomain === routeDomain

  const connected = config.all('net self').flatMap((self): Reached[] => {
    const text = valueOf(self, 'address') ?? ''
    const [network, isAdmitted] = [prefixOf(text), admits(valueOf(self, 'vlan') ?? '')]
    return network && (isInDomain(text, self) || (isAllowList && isAdmitted)) ? [{ network, isAdmitted }] : []
  })
  const vip = prefixOf(address)
  // With Auto Last Hop, clients can arrive on an excluded VLAN that has no route.
  const excludesOutside = connected.some(
    ({ network, isAdmitted }) => !isAdmitted && (isPublic(network) || (vip !== undefined && includes(network, vip))),
  )
  const routed = config.all('net route').flatMap((route): Reached[] => {
    const text = (valueOf(route, 'network') ?? shortName(route.name))
      .replace('default-inet6', '::')
      .replace('default', '0.0.0.0')
    const [network, gateway] = [prefixOf(text), prefixOf(valueOf(route, 'gw') ?? '')]
    if (network === undefined || !isInDomain(text, route)) return []
    const vlan = valueOf(route, 'interface')
    const links = connected.filter((self) => gateway !== undefined && includes(self.network, gateway))
    const isAdmitted = vlan === undefined ? links.length > 0 && links.every((link) => link.isAdmitted) : admits(vlan)
    return [{ network, isAdmitted: isAdmitted && !(network.bits === 0 && excludesOutside) }]
  })

  const all = [...connected, ...routed]
  const excluded = all.filter(({ isAdmitted }) => !isAdmitted).map(({ network }) => network)
  const networks = all.flatMap(({ network, isAdmitted }) => (isAdmitted ? subtract(network, excluded) : []))
  return networks.length > 0 ? networks : void context.lock(virtual.at('vlans'), bigipMessages.vlansUnknown())
}

/** The parts of a network that remain without the networks inside it. */
function subtract(network: Prefix, others: readonly Prefix[]): Prefix[] {
  const { bytes, bits } = network
  const inside = others.filter((other) => includes(network, other))
  // `covers` reads a length of 0 as both address families, so a default route is always split.
  if (inside.length === 0 && bits > 0) return [network]
  if (inside.some((other) => other.bits === bits)) return []
  const upper = [...bytes].with(bits >> 3, bytes[bits >> 3]! | (0x80 >> (bits & 7)))
  return [[...bytes], upper].flatMap((half) =>
    subtract(prefixOf(`${ipaddr.fromByteArray(half).toString()}/${bits + 1}`)!, inside),
  )
}
