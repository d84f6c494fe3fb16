/**
 * Virtual servers that share an address. The BIG-IP prefers the narrower source, then the specific port. Haechi has one
 * listener per address and port, which must not serve the clients of the other virtual servers. Pure.
 */
import { bigipMessages } from '../../../../messages/en/bigip.ts'
import type { Context } from '../file/context.ts'
import { listOf, valueOf, type F5Config } from '../file/objects.ts'
import { covers, prefixOf, type Destination } from './destination.ts'

const sourceBits = ({ source }: Destination): number => source?.bits ?? 129

export class Precedence {
  /** Whether route domains separate some virtual servers from others. */
  readonly hasSeveralRouteDomains: boolean
  /** In the order in which they get a port. */
  readonly #byAddress: Map<string | undefined, Destination[]>
  /** Restricted by source, with a list of addresses or one that cannot be read. */
  readonly #withoutAddress: readonly Destination[]
  /** With traffic matching criteria, or a destination that cannot be read. */
  readonly #unreadable: readonly Destination[]

  constructor(all: readonly Destination[]) {
    const sorted = all.toSorted((a, b) => a.routeDomain - b.routeDomain || sourceBits(a) - sourceBits(b))
    this.#byAddress = Map.groupBy(
      sorted.filter(({ isHost }) => isHost),
      ({ address }) => address,
    )
    this.#withoutAddress = all.filter(
      (other) =>
        sourceBits(other) > 0 &&
        (other.address === undefined || valueOf(other.criteria, 'destination-address-list') !== undefined),
    )
    this.#unreadable = all.filter(
      ({ criteria, address, port }) => criteria !== undefined || address === undefined || port === undefined,
    )
    this.hasSeveralRouteDomains = sorted[0]?.routeDomain !== sorted.at(-1)?.routeDomain
  }

  /** The virtual server that gets the listener for this address and port. */
  ownerOf(own: Destination): Destination {
    return (
      this.#byAddress
        .get(own.address)
        ?.find(({ port, transport }) => port === own.port && (transport === 'udp') === (own.transport === 'udp')) ?? own
    )
  }

  /** The ports that other virtual servers take from one for all ports, even if they are locked or not selected. */
  takenPorts(own: Destination): { port: number }[] {
    return (this.#byAddress.get(own.address) ?? []).flatMap(({ port, transport }) =>
      port && (transport === 'any' || (transport === 'udp') === (own.transport === 'udp')) ? { port } : [],
    )
  }

  /** Whether a virtual server that may share the address has ports that are not known, such as a port list. */
  hasUnknownPorts(own: Destination, config: F5Config): boolean {
    return this.#unreadable.some((other) =>
      other.isHost ? other.address === own.address : mayHaveAddress(other, own.address!, config),
    )
  }

  /** The clients that other virtual servers take away. Locks if addresses do not tell them apart. */
  takenSources(own: Destination, context: Context): string[] {
    const taken = new Set<string>()
    const others = [
      ...(this.#byAddress.get(own.address) ?? []).filter(
        (other) => other !== own && other.routeDomain === own.routeDomain,
      ),
      ...this.#withoutAddress.filter((other) => mayHaveAddress(other, own.address!, context.config)),
    ]
    for (const other of others) {
      const { source, port, transport } = other
      const { name } = other.object
      if (port && port !== own.port) continue
      if (transport !== 'any' && (transport === 'udp') !== (own.transport === 'udp')) continue
      if (source !== undefined && own.source !== undefined && !covers(own.source, source)) continue
      if (source !== undefined && source.bits > sourceBits(own)) {
        taken.add(source.text)
        context.note('differs', own.object, bigipMessages.sourceTaken({ name, network: source.text }))
      } else if (source === undefined || port === own.port) {
        context.lock(own.object, bigipMessages.sharedDestination({ name }))
        break
      }
    }
    return [...taken]
  }
}

function mayHaveAddress({ criteria }: Destination, address: string, config: F5Config): boolean {
  const name = valueOf(criteria, 'destination-address-list') ?? ''
  const list =
    config.find('net address-list', name, criteria) ??
    config.find('security shared-objects address-list', name, criteria)
  if (list === undefined || listOf(list, 'address-lists').length > 0) return true
  return listOf(list, 'addresses')
    .map(prefixOf)
    .some((prefix) => prefix === undefined || covers(prefix, prefixOf(address)!))
}
