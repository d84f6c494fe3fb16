/** The ports and addresses that listeners need from their host. Pure. */
import { listenerPorts } from '../../config/ports.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { isWildcard, kindOf } from '../../config/values/address.ts'
import type { ConfiguredPort, PortUse } from '../../config/values/port-use.ts'

export interface Place extends ConfiguredPort {
  readonly listener: string
  readonly isVip: boolean
}

/** The kernel forwards the packets of the other listeners, which so need neither a socket nor a local address. */
export function placesOf(document: ExpandedDocument): Place[] {
  const vips = new Set(document.vips.map(({ address }) => address))
  return listenerPorts(document)
    .filter(({ isForwarded }) => !isForwarded)
    .map((use) => ({
      ...use,
      listener: document.listeners[Number(use.field.split('/')[2])]!.name,
      isVip: vips.has(use.address),
    }))
}

/** The addresses that something other than Haechi must put on a node. */
export const hostAddressesOf = (places: readonly Place[]): string[] => [
  ...new Set(places.flatMap(({ address, isVip }) => (!isVip && kindOf(address) === 'unicast' ? address : []))),
]

/** Who gets the clients that both sockets could accept. */
export type Winner = 'both' | 'other' | 'haechi'

/** Linux prefers a specific address to a wildcard, and `0.0.0.0` to `::`. Among equals, it distributes the clients. */
export function winnerOf(own: PortUse, other: PortUse): Winner {
  if (own.address === other.address) return 'both'
  return own.address === '::' || !isWildcard(other.address) ? 'other' : 'haechi'
}
