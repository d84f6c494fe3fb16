/** Finds the machines that an appliance reaches through another interface after a change of its gateways. Pure. */
import { BlockList, isIP } from 'node:net'
import { applianceMessages } from '../../../../messages/en/appliance.ts'
import type { Message } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { byGatewayPreference, gatewayOf, hasDynamicGateway } from '../../../config/values/gateways.ts'
import type { InterfaceAddressing, MachineNetwork } from '../../contract/network-types.ts'

/** Another machine of the cluster, or a member. */
export interface Destination {
  readonly name: string
  readonly address?: string | undefined
}

type Interface = InterfaceAddressing & { readonly name: string }

const maxNamed = 3
const addressesPerStep = 500

const interfacesOf = ({ cards, bonds = [], vlans = [] }: MachineNetwork): Interface[] => [
  ...cards.map((one) => ({ ...one, name: one.mac ?? `card${one.card}` })),
  ...bonds.map((one) => ({ ...one, name: `bond${one.bond}` })),
  ...vlans.map((one) => ({ ...one, name: `${one.parent}.${one.id}` })),
]

const preferredOf = (all: readonly Interface[], family: 4 | 6): Interface | undefined =>
  byGatewayPreference(all, family)[0] ?? all.find((one) => hasDynamicGateway(one, family))

/** The addresses that need no default route. */
function routedNetworks(all: readonly Interface[], leased: readonly string[]): BlockList {
  const listed = all.flatMap(({ addresses, routes, onLinkRoutes = [] }) => [
    ...addresses,
    ...[...routes, ...onLinkRoutes].map(({ to }) => to),
  ])
  const networks = new BlockList()
  for (const prefix of ['127.0.0.0/8', '::1/128', ...listed, ...leased]) {
    const [address = '', length] = prefix.split('/')
    const family = isIP(address)
    const bits = Number(length ?? (family === 4 ? 32 : 128))
    if (family !== 0 && bits > 0) networks.addSubnet(address, bits, family === 4 ? 'ipv4' : 'ipv6')
  }
  return networks
}

/**
 * Both settings must be valid.
 * @param leased the present addresses of the interfaces with DHCP or SLAAC, with prefix lengths
 */
export function* gatewayWarnings(
  before: MachineNetwork,
  after: MachineNetwork,
  leased: readonly string[],
  destinations: readonly Destination[],
): Steps<Message[]> {
  const all = interfacesOf(after)
  const warnings: Message[] = []
  for (const family of [4, 6] as const) {
    const [was, now] = [preferredOf(interfacesOf(before), family), preferredOf(all, family)]
    if (was === undefined || was.name === now?.name) continue
    // The same router on another interface, as when a card joins a bond.
    if (now !== undefined && gatewayOf(was, family) !== undefined && gatewayOf(was, family) === gatewayOf(now, family))
      continue
    const routed = routedNetworks(all, leased)
    const moved = new Map<string, string>()
    for (const [at, { name, address = '' }] of destinations.entries()) {
      if (at % addressesPerStep === 0) yield
      if (isIP(address) !== family || moved.has(address) || routed.check(address, `ipv${family}`)) continue
      moved.set(address, `${name} (${address})`)
      if (moved.size > maxNamed) break
    }
    const names = [...moved.values()].map((text, at) => (at < maxNamed ? text : '…'))
    if (names.length > 0) warnings.push(applianceMessages.gatewayMoves({ name: was.name, names: names.join(', ') }))
  }
  return warnings
}
