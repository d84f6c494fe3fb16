/**
 * The routes of all interfaces. When several have a gateway of one address family, each gets its own routing table,
 * and responses leave by the interface of their source address. Pure. The policy rules, by priority:
 *
 *   1000   to the subnet of an interface without a gateway, or from a transparent socket: the main table
 *   2000+  sent by this machine from an interface's subnet, VIPs included: that interface's table
 *   3000+  marked for a DHCP or SLAAC interface: the main table without its default routes, which has that subnet
 *   4000+  marked for an interface: its table
 *
 * nftables marks packets from addresses outside the static subnets, and the node marks responses of `forward: nat`.
 */
import ipaddr from 'ipaddr.js'
import { deliveryMark } from '../../libc/rtnetlink.ts'
import { familyOf, kindOf } from '../../node/config/values/address.ts'
import {
  byGatewayPreference,
  gatewayOf,
  hasDynamicGateway,
  hasStaticGateway,
} from '../../node/config/values/gateways.ts'
import type { NamedInterface } from './interfaces.ts'
import { ipKeyword } from './nftables.ts'
import { defaultRoute, isDefaultRoute, isNeighbour, networkOf, readInterfaceAddress } from './rules.ts'
import type { Addressing } from './schema.ts'

type Family = 4 | 6
type Keys = Readonly<Record<string, string | number | undefined>>

const families = [4, 6] as const
const mainTableMark = 0x6800_1000
const markOf = ({ rank }: NamedInterface): number => mainTableMark + rank
const tableOf = ({ rank }: NamedInterface): number => 27_000 + rank

export class Routing {
  /** The interfaces with their own table. The first has the machine's default route. */
  readonly #routed: Readonly<Record<Family, readonly NamedInterface[]>>

  constructor(all: readonly NamedInterface[]) {
    this.#routed = { 4: routedInterfaces(all, 4), 6: routedInterfaces(all, 6) }
  }

  /** The metric of a default route that is not preferred. It exceeds those of DHCP and router advertisements. */
  fallbackMetric(one: NamedInterface, family: Family): number | undefined {
    const position = this.#routed[family].indexOf(one)
    return position > 0 ? 2000 + position : undefined
  }

  /** The [Route] and [RoutingPolicyRule] sections of an interface's file (systemd.network(5)). */
  sections(one: NamedInterface): string {
    return families.flatMap((family) => [...this.#mainRoutes(one, family), ...this.#policy(one, family)]).join('')
  }

  /** The packet mark that selects each interface's table, by interface name. */
  marks(): Record<string, number> {
    return Object.fromEntries(families.flatMap((family) => this.#routed[family].map((one) => [one.name, markOf(one)])))
  }

  /**
   * The body of an nftables table; empty with one gateway. It learns an interface's other addresses (DHCP, SLAAC, VIPs
   * outside its subnets) from the packets that arrive for them. The preferred interface needs no marks for those.
   */
  markingRules(): string {
    const [sets, input, output]: [string[], string[], string[]] = [[], [], []]
    for (const family of families) {
      const ip = ipKeyword[family]
      for (const one of this.#routed[family].slice(1)) {
        const set = `own${family}-${one.rank}`
        const known = [...subnetsOf(one, family), ...(family === 6 ? ['fe80::/10'] : [])]
        const isOther = known.map((subnet) => `${ip} daddr != ${subnet} `).join('')
        sets.push(`set ${set} { type ipv${family}_addr; size 4096; flags dynamic, timeout; timeout 1h; }`)
        // A VIP whose connections this node keeps is not on the interface, but its packets have a mark.
        for (const isOwn of ['fib daddr . iif type local', `meta mark ${deliveryMark}`])
          input.push(`iifname "${one.name}" ${isOther}${isOwn} update @${set} { ${ip} daddr }`)
        output.push(`${ip} saddr @${set} meta mark set ${markOf(one)}`)
      }
    }
    if (sets.length === 0) return ''
    // A transparent connection to a member has the client's address, which may be in one of the subnets.
    output.push(`socket transparent 1 fib saddr type != local meta mark set ${mainTableMark}`)
    return [
      ...sets,
      `chain input {\ntype filter hook input priority 20\n${input.join('\n')}\n}`,
      `chain output {\ntype route hook output priority -140\n${output.join('\n')}\n}`,
    ].join('\n')
  }

  #mainRoutes(one: NamedInterface, family: Family): string[] {
    const Metric = this.fallbackMetric(one, family)
    const subnets = family === 4 ? subnetsOf(one, 4).filter((subnet) => !subnet.endsWith('/32')) : []
    return [
      ...subnets.map((subnet) => ({ ...linkRoute(subnet), Metric: one.rank })),
      ...gatewayRoute(one, family),
      ...listedRoutes(one, family),
    ].map((route: Keys) =>
      section('Route', {
        ...withOnLinkGateway(one, route),
        PreferredSource: sourceOf(one, route),
        ...(isDefaultRoute(String(route['Destination'])) && { Metric }),
      }),
    )
  }

  #policy(one: NamedInterface, family: Family): string[] {
    const routed = this.#routed[family]
    if (routed.length === 0) return []
    const rule = (Priority: number, keys: Keys): string =>
      section('RoutingPolicyRule', { Family: `ipv${family}`, Priority, ...keys })
    const subnets = subnetsOf(one, family)
    if (!routed.includes(one)) return subnets.map((To) => rule(1000, { To, Table: 'main' }))
    const [Table, FirewallMark] = [tableOf(one), markOf(one)]
    const routes = [
      ...subnets.map(linkRoute),
      ...gatewayRoute(one, family),
      ...listedRoutes(one, family),
      ...(hasStaticGateway(one, family) ? [] : [{ Gateway: family === 4 ? '_dhcp4' : '_ipv6ra' }]),
    ]
    return [
      ...routes.map((route) => section('Route', { ...withOnLinkGateway(one, route), Table })),
      rule(1000 + one.rank, { FirewallMark: mainTableMark, Table: 'main' }),
      ...subnets.map((From) => rule(2000 + one.rank, { From, IncomingInterface: 'lo', Table })),
      hasDynamicGateway(one, family)
        ? rule(3000 + one.rank, { FirewallMark, Table: 'main', SuppressPrefixLength: 0 })
        : '',
      rule(4000 + one.rank, { FirewallMark, Table }),
    ]
  }
}

/** In order of preference; empty unless there are several. */
function routedInterfaces(all: readonly NamedInterface[], family: Family): NamedInterface[] {
  const routed = byGatewayPreference(all, family)
  return routed.length < 2 ? [] : routed
}

function subnetsOf({ addresses }: Addressing, family: Family): string[] {
  const subnets = addresses
    .map(readInterfaceAddress)
    .flatMap((read) =>
      'address' in read && read.family === family && kindOf(read.address) === 'unicast'
        ? `${ipaddr.fromByteArray([...networkOf(read).bytes]).toString()}/${read.prefix}`
        : [],
    )
  return [...new Set(subnets)]
}

/**
 * When a static IPv4 address is replaced, a VIP in its subnet becomes the primary address. The kernel then has no route
 * to the subnet, and would choose the VIP as the source. So the subnet's route is explicit, and routes name their source.
 */
function sourceOf({ addresses }: Addressing, route: Keys): string | undefined {
  const target = String(route['Gateway'] ?? route['Destination']).split('/')[0]!
  return familyOf(target) === 4 ? addresses.find((own) => isNeighbour([own], target))?.split('/')[0] : undefined
}

/**
 * While an interface with a VIP is reconfigured, systemd-networkd may add a route before that of its gateway's subnet.
 * Without this flag the kernel refuses it, and the interface stays without the route. This affects systemd 252.
 */
function withOnLinkGateway({ addresses }: Addressing, route: Keys): Keys {
  const gateway = route['Gateway']
  if (typeof gateway !== 'string' || !ipaddr.IPv4.isValid(gateway)) return route
  // The kernel refuses the flag for a route through the interface's own address.
  const isOwn = addresses.some((own) => own.startsWith(`${gateway}/`))
  return !isOwn && isNeighbour(addresses, gateway) ? { ...route, GatewayOnLink: 'yes' } : route
}

const linkRoute = (to: string): Keys => ({ Destination: to, Scope: familyOf(to) === 4 ? 'link' : undefined })

function gatewayRoute(one: Addressing, family: Family): Keys[] {
  const Gateway = gatewayOf(one, family)
  return Gateway === undefined ? [] : [{ Destination: defaultRoute[family], Gateway }]
}

function listedRoutes({ routes, onLinkRoutes = [] }: Addressing, family: Family): Keys[] {
  const isOfFamily = ({ to }: { readonly to: string }): boolean => familyOf(to) === family
  return [
    ...routes.filter(isOfFamily).map(({ to, via }) => ({ Destination: to, Gateway: via })),
    ...onLinkRoutes
      .filter(isOfFamily)
      .map(({ to, via }) =>
        via === undefined ? linkRoute(to) : { Destination: to, Gateway: via, GatewayOnLink: 'yes' },
      ),
  ]
}

function section(name: string, keys: Keys): string {
  const lines = Object.entries(keys).map(([key, value]) => (value === undefined ? '' : `${key}=${value}\n`))
  return `\n[${name}]\n${lines.join('')}`
}
