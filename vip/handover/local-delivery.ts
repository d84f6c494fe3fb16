/**
 * Delivers a draining VIP's packets to this node's sockets, without making the VIP a local address. The node's own new
 * connections to the VIP, such as health checks and monitors, therefore reach the holder. Its ARP requests and neighbor
 * solicitations never have the VIP as their source, which the fence would drop.
 *
 * `../fence/delivery-rules.ts` marks the drain's packets, and a policy route delivers those. The marks end with this
 * process, so a route that outlives it has no effect.
 */
import { deliveryMark, routeAnchor, RTM } from '../../libc/rtnetlink.ts'
import { AF } from '../../libc/sockets.ts'
import { textOf } from '../../messages/message.ts'
import { deliverFlows, deliverTo, deliveryTable, stopDeliveringTo } from '../fence/delivery-rules.ts'
import type { Fence } from '../fence/fence.ts'
import { deleteTable } from '../fence/nftables.ts'
import { addressLifetimeS, renewMsPerAddress, type Addresses } from '../kernel/addresses.ts'
import { bytesOf, sharePrefix } from '../kernel/parsed-addresses.ts'
import { localRoute, localTable, loopbackIndex, markRule } from '../kernel/policy-routes.ts'
import type { VipSpec } from '../kernel/types.ts'

const routingTable = 0x6862
const familyOf = (address: string): number => (address.includes(':') ? AF.INET6 : AF.INET)
const hostPrefix = (address: string): number => (address.includes(':') ? 128 : 32)
const routeOf = (address: string, table: number): Buffer => localRoute(familyOf(address), table, bytesOf(address))
const ruleOf = (family: number): Buffer => markRule(family, deliveryMark, routingTable)

/** Whether the interface keeps an address from which it can reach the clients when the VIP leaves it. A drain needs one. */
export function hasOwnAddress(
  addresses: Pick<Addresses, 'foreign'>,
  { address, prefixLength }: VipSpec,
  index: number,
): boolean {
  const isHost = prefixLength === hostPrefix(address)
  return addresses
    .foreign()
    .filter((own) => own.address !== routeAnchor)
    .some((own) => own.index === index && sharePrefix(own.address, address, isHost ? 0 : own.prefixLength))
}

export class LocalDelivery {
  readonly #addresses: Addresses
  readonly #fence: Fence
  readonly #table: string
  /** The delivered addresses, each with the time until which it needs no renewal. */
  readonly #dueMs = new Map<string, number>()

  /** @param table prefix of the nftables table's name */
  constructor(addresses: Addresses, fence: Fence, table: string) {
    this.#addresses = addresses
    this.#fence = fence
    this.#table = `${table}_drain`
  }

  /** Starts the delivery, or renews it for at least `forMs`. Returns an error, or empty. */
  keep(address: string, forMs: number): string {
    const dueMs = this.#dueMs.get(address)
    if (performance.now() < (dueMs ?? 0)) return ''
    const spareMs = this.#dueMs.size * renewMsPerAddress
    if (dueMs === undefined) {
      const table = this.#dueMs.size === 0 ? deliveryTable(this.#table) : []
      const code = this.#fence.changeOtherTables([...table, ...deliverTo(this.#table, address)])
      if (code !== '') return code
    }
    // A network manager may delete rules and routes that it does not know, so each renewal adds them again.
    const error =
      this.#addresses.changeRouting(RTM.NEWRULE, ruleOf(familyOf(address))) ||
      this.#addresses.changeRouting(RTM.NEWROUTE, routeOf(address, routingTable)) ||
      this.#allowAsSource(address, forMs + spareMs)
    this.#dueMs.set(address, error === '' ? performance.now() + spareMs : 0)
    if (error !== '' && dueMs === undefined) this.remove(address)
    return error
  }

  /** Keeps those connections on this host that it opened to the VIP while it held it. @param keys see `flowKey` */
  keepOwnConnections(address: string, keys: readonly Buffer[]): void {
    const own = [address, ...this.#addresses.foreign().map((one) => one.address)]
      .filter((one) => familyOf(one) === familyOf(address))
      .map(bytesOf)
    const fromHost = keys.filter((key) => own.some((bytes) => bytes.compare(key, 0, bytes.length) === 0))
    this.#fence.changeOtherTables(deliverFlows(this.#table, address, fromHost))
  }

  remove(address: string): void {
    if (!this.#dueMs.delete(address)) return
    const isLast = this.#dueMs.size === 0
    this.#fence.changeOtherTables(isLast ? [deleteTable('inet', this.#table)] : stopDeliveringTo(this.#table, address))
    this.#addresses.changeRouting(RTM.DELROUTE, routeOf(address, routingTable))
    if (familyOf(address) === AF.INET) this.#addresses.remove(address, hostPrefix(address), loopbackIndex)
    if (isLast) for (const family of [AF.INET, AF.INET6]) this.#addresses.changeRouting(RTM.DELRULE, ruleOf(family))
  }

  /**
   * IPv4 sends only from an address that is on an interface, so the VIP goes on `lo`, but without its local route.
   * IPv6 has no such check, and would choose the VIP as the source of connections to it.
   */
  #allowAsSource(address: string, forMs: number): string {
    if (familyOf(address) === AF.INET6) return ''
    const error = this.#addresses.put(address, hostPrefix(address), 'lo', addressLifetimeS(forMs), loopbackIndex)
    return textOf(error) || this.#addresses.changeRouting(RTM.DELROUTE, routeOf(address, localTable))
  }
}
