/** Remembers the gateways of each network, and notices those that are new or reply again. Pure. */
import type { GatewayState, VipSpec } from '../kernel/types.ts'

type OnNetwork = Pick<VipSpec, 'interface' | 'address'>

const networkOf = (one: OnNetwork): string => `${one.interface} ${one.address.includes(':')}`
const keyOf = (one: OnNetwork): string => `${one.interface} ${one.address}`

export class Gateways {
  #byNetwork = new Map<string, GatewayState[]>()
  #states = new Map<string, GatewayState['state']>()

  /** The gateways to ask from a VIP. Those that do not reply are included: they may reply only to the VIP. */
  of(vip: OnNetwork): string[] {
    const gateways = this.#byNetwork.get(networkOf(vip)) ?? []
    return gateways.flatMap(({ address, isTracked }) => (isTracked || address === vip.address ? [] : address))
  }

  /** Takes the current gateways, and returns those of `vips` whose announcements one of them may have missed. */
  update(gateways: readonly GatewayState[], vips: readonly VipSpec[]): VipSpec[] {
    const returned = gateways.filter((one) => {
      const before = this.#states.get(keyOf(one))
      return before === undefined || (before === 'down' && one.state === 'up')
    })
    this.#byNetwork = Map.groupBy(gateways, networkOf)
    this.#states = new Map(gateways.map((one) => [keyOf(one), one.state]))
    const networks = new Set(returned.map(networkOf))
    return networks.size === 0 ? [] : vips.filter((vip) => networks.has(networkOf(vip)))
  }
}
