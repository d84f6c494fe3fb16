/** The ports that a document opens on a node. */
import { featureRules } from './feature-rules.ts'
import type { NodeHost } from './rules/feature.ts'
import { hasHttp3 } from './rules/http3.ts'
import type { ExpandedDocument, Listener } from './schema/document.ts'
import { isDisabled } from './schema/effective.ts'
import { familyOf } from './values/address.ts'
import { addressesOf } from './values/listener-address.ts'
import type { ConfiguredPort, PortUse } from './values/port-use.ts'

/** The ports of the enabled listeners, which are the same on every node. */
export function listenerPorts(document: ExpandedDocument): ConfiguredPort[] {
  return document.listeners.flatMap((listener, index) =>
    addressesOf(listener, document).flatMap((address) =>
      transportsOf(listener).map((transport) => ({
        field: `/listeners/${index}/port`,
        transport,
        address,
        port: listener.port,
        portEnd: listener.portEnd,
        isForwarded: (listener.forward ?? 'proxy') !== 'proxy',
      })),
    ),
  )
}

function transportsOf(listener: Listener): PortUse['transport'][] {
  if (isDisabled(listener)) return []
  if (listener.protocol === 'udp') return ['UDP']
  return listener.protocol === 'dns' || hasHttp3(listener) ? ['TCP', 'UDP'] : ['TCP']
}

/** The ports of everything but listeners. */
export function servicePorts(document: ExpandedDocument, node: NodeHost): ConfiguredPort[] {
  return [...routingPorts(document, node), ...featureRules.flatMap(({ ports }) => ports?.(document, node) ?? [])]
}

/** BIRD listens on all addresses of each IP version in which the node has a neighbor. */
function routingPorts({ bgp }: ExpandedDocument, { id }: NodeHost): ConfiguredPort[] {
  if (bgp === undefined) return []
  const neighbors = bgp.neighbors.filter(({ nodes }) => nodes?.includes(id) ?? true)
  const wildcards = new Set(neighbors.map(({ address = '::' }) => (familyOf(address) === 4 ? '0.0.0.0' : '::')))
  return [...wildcards].flatMap((address): ConfiguredPort[] => {
    const session = { field: '/bgp', transport: 'TCP', address, port: 179, isIpv6Only: address === '::' } as const
    return bgp.bfd === undefined
      ? [session]
      : [session, { ...session, field: '/bgp/bfd', transport: 'UDP', port: 3784 }]
  })
}
