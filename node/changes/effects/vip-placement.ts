/** Asks the nodes whether a new or changed VIP fits one of their interfaces. */
import { networkInterfaces } from '../../../libc/last-known.ts'
import { reviewMessages } from '../../../messages/en/review.ts'
import { interfaceFinder } from '../../../vip/kernel/addresses.ts'
import { interfaceIndex } from '../../../vip/kernel/syscalls.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { mapSteps } from '../../base/slices/steps.ts'
import type { Vip } from '../../config/schema/document.ts'
import { kindOf } from '../../config/values/address.ts'
import type { Service, ServiceContext } from '../../services/context.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'

type Place = readonly [address: string, device: string]

const topic = 'vip-placement'

const placeOf = (vip: Vip): Place => [vip.address, vip.interface]
const keyOf = (vip: Vip): string => `${vip.address} ${vip.interface} ${vip.mode}`
/** Routers deliver the traffic of an active-active VIP, wherever its address is. */
const needsInterface = ({ mode, address }: Vip): boolean => mode !== 'active-active' && kindOf(address) !== 'loopback'

/** Finds the interface of this node whose subnet contains an address. */
function subnetFinder(): ReturnType<typeof interfaceFinder> {
  // The VIPs that this node holds are many, and have no subnet.
  const subnets = Object.fromEntries(
    Object.entries(networkInterfaces()).map(([name, list]) => [
      name,
      list?.filter(({ cidr, family }) => !cidr?.endsWith(family === 'IPv6' ? '/128' : '/32')),
    ]),
  )
  return interfaceFinder(subnets)
}

/** The interface that the VIP has on this node. */
export const interfaceOf = (vip: Vip): string | undefined => vip.interface || subnetFinder()(vip.address)?.interface

export class VipPlacement implements Service {
  readonly #context: ServiceContext

  constructor(context: ServiceContext) {
    this.#context = context
  }

  start(): void {
    this.#context.peers.listen(topic, (_from, places) =>
      this.fit((places as unknown[][]).map(([address, device]) => [String(address), String(device)])),
    )
  }

  /** For each place, whether this node has an interface for it. */
  fit(places: readonly Place[]): Promise<boolean[]> {
    const find = subnetFinder()
    return inSlices(
      mapSteps(places, ([address, device]) =>
        device === '' ? find(address) !== undefined : interfaceIndex(device) !== 0,
      ),
    )
  }

  /** The other nodes are asked only about VIPs that do not fit this one. */
  async hazards(before: readonly Vip[], after: readonly Vip[]): Promise<Hazard[]> {
    const known = new Set(before.map(keyOf))
    const changed = after.filter((vip) => !known.has(keyOf(vip)) && needsInterface(vip))
    if (changed.length === 0) return []
    const fitsHere = await this.fit(changed.map(placeOf))
    const doubtful = changed.filter((_vip, at) => !fitsHere[at])
    if (doubtful.length === 0) return []
    const { byNode } = await this.#context.peers.query(topic, doubtful.map(placeOf))
    const nodes = [this.#context.nodeId, ...byNode.keys()].sort()
    return doubtful
      .filter((_vip, at) => ![...byNode.values()].some((fits) => Array.isArray(fits) && fits[at] === true))
      .slice(0, maxHazards)
      .map((vip) => {
        const { name, address, interface: device } = vip
        const message =
          device === ''
            ? reviewMessages.noSubnet({ name, address, nodes })
            : reviewMessages.noInterface({ name, device, nodes })
        return {
          kind: 'vip-without-interface',
          object: name,
          field: `/vips/${after.indexOf(vip)}`,
          // A new VIP has no clients yet.
          isHard: before.some((old) => old.name === name || old.address === address),
          identity: keyOf(vip),
          message,
        }
      })
  }
}
