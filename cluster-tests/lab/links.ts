/** The networks of a lab, and the links that connect hosts to them. Pure. */

/** Each network is a bridge, with the addresses 10.NUMBER.0.0 and fdNUMBER::/64. `tag` begins the names of its ports. */
export const networks = {
  service: { number: 77, bridge: 'br0', tag: '' },
  management: { number: 78, bridge: 'br1', tag: 'm-' },
  'server-a': { number: 81, bridge: 'br2', tag: 'a-' },
  'server-b': { number: 82, bridge: 'br3', tag: 'b-' },
  clients: { number: 90, bridge: 'br4', tag: 'c-' },
  office: { number: 91, bridge: 'br5', tag: 'o-' },
} as const
export type Network = keyof typeof networks

/** The networks that nodes can be on. */
export const labPaths = ['service', 'management', 'server-a', 'server-b'] as const
export type LabPath = (typeof labPaths)[number]

/** Name of a host's port at the bridge of that network. */
export const portOf = (host: string, network: Network): string => `${networks[network].tag}${host}`

export interface LinkPlan {
  readonly network: Network
  readonly address: string
  readonly prefixLength: number
  readonly address6: string
  /** Fixed, so that a packet capture reads well: the last byte shows the last number of the address. */
  readonly mac: string
}

/** The link of host `number` (1 to 99) in a network. */
export function linkTo(network: Network, number: number, prefixLength = 24): LinkPlan {
  const net = networks[network].number
  return {
    network,
    address: `10.${net}.0.${number}`,
    prefixLength,
    address6: `fd${net}::${number}`,
    mac: `02:00:00:${net}:00:${String(number).padStart(2, '0')}`,
  }
}

/** The name of a tap's interface and of its bridge port. See `HostPlan.hasTap`. */
export const tap = 'tap0'
